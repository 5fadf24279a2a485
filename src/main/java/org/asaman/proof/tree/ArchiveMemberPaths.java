package org.asaman.proof.tree;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Paths inside archives. A folder ends with a slash, and the top folder is empty.
public final class ArchiveMemberPaths {
  private static final Pattern DOCUMENT =
      Pattern.compile(
          "(?i)(LICEN[CS]E|COPYING|NOTICE|AUTHORS|README|CHANGE(S|LOG)|NEWS|HISTORY)[\\w-]*(\\.(txt|md|rst))?");

  private static final Pattern MODULE =
      Pattern.compile("(?i)([^.]+)\\.(pyc?|pyw|([\\w-]+\\.)?(so|pyd))");

  private ArchiveMemberPaths() {}

  public static String name(String path) {
    return path.substring(path.lastIndexOf('/') + 1);
  }

  public static String folder(String path) {
    return path.substring(0, path.lastIndexOf('/') + 1);
  }

  /// The first folder of a path.
  public static String top(String path) {
    return path.substring(0, path.indexOf('/') + 1);
  }

  /// The folders around a file or folder, the nearest first. The last one is the top folder.
  public static List<String> above(String path) {
    List<String> folders = new ArrayList<>();
    for (String inner = path; !inner.isEmpty(); inner = folders.getLast()) {
      folders.add(inner.substring(0, inner.lastIndexOf('/', inner.length() - 2) + 1));
    }
    return folders;
  }

  /// The name under which Python imports the first part of a path.
  public static String topName(String path) {
    return path.split("/", 2)[0].split("\\.", 2)[0];
  }

  /// The module that Python imports from a file, such as `a/b` for `a/b.py`, `a/b.abi3.so` and
  /// `a/b/__init__.py`.
  public static Optional<String> module(String path) {
    Matcher name = MODULE.matcher(name(path));
    return name.matches()
        ? Optional.of(join(folder(path), name.group(1).equals("__init__") ? "" : name.group(1)))
        : Optional.empty();
  }

  /// Resolves `.` and `..`, and drops outer slashes. A path that leaves the tree keeps its `..`,
  /// and so names no file.
  public static String normal(String path) {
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

  public static String join(String folder, String path) {
    return normal(folder.isEmpty() || folder.endsWith("/") ? folder + path : folder + "/" + path);
  }

  public static String asFolder(String path) {
    String normal = normal(path);
    return normal.isEmpty() ? "" : normal + "/";
  }

  /// Whether a name is that of a licence, a readme or the like.
  public static boolean isDocument(String name) {
    return DOCUMENT.matcher(name).matches();
  }
}
