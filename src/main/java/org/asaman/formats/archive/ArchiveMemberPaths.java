package org.asaman.formats.archive;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// Helpers for slash-separated paths inside archives. A directory path ends with a slash, and the
/// root directory is the empty string.
public final class ArchiveMemberPaths {
  private static final Pattern DOCUMENT_NAME_PATTERN =
      Pattern.compile(
          "(?i)(LICEN[CS]E|COPYING|NOTICE|AUTHORS|README|CHANGE(S|LOG)|NEWS|HISTORY)[\\w-]*(\\.(txt|md|rst))?");

  private static final Pattern MODULE_FILE_PATTERN =
      Pattern.compile("(?i)([^.]+)\\.(pyc?|pyw|([\\w-]+\\.)?(so|pyd))");

  private ArchiveMemberPaths() {}

  public static String fileName(String path) {
    return path.substring(path.lastIndexOf('/') + 1);
  }

  public static String parentDirectory(String path) {
    return path.substring(0, path.lastIndexOf('/') + 1);
  }

  /// Like [#parentDirectory], but without the trailing slash.
  public static String parent(String path) {
    return path.substring(0, Math.max(0, path.lastIndexOf('/')));
  }

  /// Returns the first directory of a path, such as `a/` for `a/b/c.py`, or an empty string for a
  /// file in the root.
  public static String topLevelDirectory(String path) {
    return path.substring(0, path.indexOf('/') + 1);
  }

  /// Returns the directories that contain `path`, nearest first. For `a/b/c.py`, returns `a/b/`,
  /// `a/` and the empty string (the root).
  public static List<String> ancestorDirectories(String path) {
    List<String> ancestors = new ArrayList<>();
    for (String currentPath = path; !currentPath.isEmpty(); currentPath = ancestors.getLast()) {
      ancestors.add(
          currentPath.substring(0, currentPath.lastIndexOf('/', currentPath.length() - 2) + 1));
    }
    return ancestors;
  }

  /// Returns the first path segment up to its first dot, such as `pkg` for both `pkg/a.py` and
  /// `pkg.abi3.so`.
  public static String topLevelName(String path) {
    return path.split("/", 2)[0].split("\\.", 2)[0];
  }

  /// Returns the Python module that a file provides, such as `a/b` for `a/b.py`, `a/b.abi3.so` or
  /// `a/b/__init__.py`. Returns empty if the file is not a module.
  public static Optional<String> toModulePath(String path) {
    Matcher matcher = MODULE_FILE_PATTERN.matcher(fileName(path));
    return matcher.matches()
        ? Optional.of(
            join(
                parentDirectory(path), matcher.group(1).equals("__init__") ? "" : matcher.group(1)))
        : Optional.empty();
  }

  /// Returns true for a relative path without empty, `.` or `..` segments.
  public static boolean hasOnlyPlainSegments(String path) {
    return Stream.of(path.split("/", -1)).noneMatch(Set.of("", ".", "..")::contains);
  }

  /// Resolves `.` and `..` segments, and removes leading and trailing slashes. A path that escapes
  /// the root keeps its leading `..`, so it matches no archive member.
  public static String normalize(String path) {
    if (!path.startsWith(".")
        && !path.startsWith("/")
        && !path.endsWith("/")
        && !path.contains("/.")
        && !path.contains("//")) {
      return path;
    }
    Deque<String> parts = new ArrayDeque<>();
    for (String part : path.split("/", -1)) {
      if (part.equals("..") && !parts.isEmpty() && !parts.getLast().equals("..")) {
        parts.removeLast();
      } else if (!part.isEmpty() && !part.equals(".")) {
        parts.add(part);
      }
    }
    return String.join("/", parts);
  }

  public static String join(String directory, String path) {
    return normalize(
        directory.isEmpty() || directory.endsWith("/") ? directory + path : directory + "/" + path);
  }

  public static String toDirectoryPath(String path) {
    String normalizedPath = normalize(path);
    return normalizedPath.isEmpty() ? "" : normalizedPath + "/";
  }

  /// Returns true for the name of a standard project document, such as `LICENSE`, `README.md` or
  /// `CHANGELOG.rst`.
  public static boolean isDocumentName(String fileName) {
    return DOCUMENT_NAME_PATTERN.matcher(fileName).matches();
  }
}
