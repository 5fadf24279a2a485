package org.asaman.check.buildsystem;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import org.asaman.check.compare.filetree.FileTree;
import org.asaman.formats.archive.ArchiveMemberPaths;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.problem.Message;
import org.asaman.formats.requirements.Release;
import org.asaman.formats.text.WildcardMatcher;
import org.asaman.formats.toml.TomlTableReader;

/// Reads and searches the files of an untrusted project. Limits the total work, so that a malicious
/// glob cannot hang the process.
final class ProjectFileReader {
  private static final long MAX_STEPS = 1_000_000_000;

  final FileTree tree;
  final Release release;

  /// The paths that were passed to [#readText], including those of missing files.
  final Set<String> requestedPaths = new TreeSet<>();

  private final Map<String, List<String>> directoryListingCache = new HashMap<>();
  private long stepCount;

  ProjectFileReader(FileTree tree, Release release) {
    this.tree = tree;
    this.release = release;
  }

  void consumeSteps(long count) {
    stepCount += count;
    if (stepCount > MAX_STEPS) {
      throw createLimitException(
          "",
          "has build settings that exceed the limit of work for their patterns",
          "matching the file patterns in its build settings (such as MANIFEST.in) takes too long");
    }
  }

  AsamanException createBadSourceException(String path, String message) {
    return AsamanException.badArchive("the source of " + release.displayName(), path, message);
  }

  private AsamanException createLimitException(String path, String reportText, String cause) {
    String subject = "the source of " + release.displayName();
    Message explanation =
        Message.of("cannot analyze " + subject)
            .withCause(cause)
            .withHints(Hint.of("review this release by hand, or use another version"));
    return AsamanException.badArchive(subject, path, reportText, explanation);
  }

  boolean hasFile(String path) {
    return tree.hasFile(ArchiveMemberPaths.normalize(path));
  }

  boolean hasDirectory(String path) {
    return tree.hasDirectory(ArchiveMemberPaths.toDirectoryPath(path));
  }

  /// Returns the file's text, or an empty string if the file is missing.
  String readText(String path) {
    String normalizedPath = ArchiveMemberPaths.normalize(path);
    requestedPaths.add(normalizedPath);
    if (tree.hasFile(normalizedPath) && tree.readBytes(normalizedPath).isEmpty()) {
      throw createLimitException(
          normalizedPath,
          "exceeds the limit of 4 MiB for build settings",
          "its build reads '" + normalizedPath + "', which is over asaman's limit of 4 MiB");
    }
    String text = tree.readText(normalizedPath);
    consumeSteps(10_000 + 10L * text.length());
    return text;
  }

  TomlTableReader readToml(String path) {
    return TomlTableReader.parse(path, readText(path));
  }

  /// Returns all files below a directory, recursively. If the path is a file, returns only that
  /// file.
  List<String> listFiles(String path) {
    List<String> files =
        hasFile(path)
            ? List.of(ArchiveMemberPaths.normalize(path))
            : List.copyOf(tree.pathsUnder(ArchiveMemberPaths.toDirectoryPath(path)));
    consumeSteps(100L * files.size());
    return files;
  }

  /// Returns the paths of the files and subdirectories directly inside a directory.
  List<String> listChildren(String path) {
    List<String> childPaths =
        directoryListingCache.computeIfAbsent(
            ArchiveMemberPaths.toDirectoryPath(path), this::computeChildren);
    consumeSteps(100L * childPaths.size());
    return childPaths;
  }

  private List<String> computeChildren(String directory) {
    NavigableSet<String> descendants = tree.pathsUnder(directory);
    List<String> children = new ArrayList<>();
    for (String nextPath = descendants.ceiling(directory); nextPath != null; ) {
      int slashIndex = nextPath.indexOf('/', directory.length());
      children.add(slashIndex < 0 ? nextPath : nextPath.substring(0, slashIndex));
      nextPath =
          slashIndex < 0
              ? descendants.higher(nextPath)
              : descendants.ceiling(children.getLast() + "0");
    }
    return List.copyOf(children);
  }

  PathGlobMatcher compileGlob(String glob) {
    return new PathGlobMatcher(List.of(ArchiveMemberPaths.normalize(glob).split("/")), this);
  }

  boolean matchesAny(Collection<String> patterns, String text) {
    return patterns.stream().anyMatch(pattern -> fnmatch(pattern, text));
  }

  /// Returns true if the text matches the pattern. As in Python's `fnmatch`, `*` also matches a
  /// slash.
  boolean fnmatch(String pattern, String text) {
    return new WildcardMatcher(pattern, WildcardMatcher.Dialect.FNMATCH, this::consumeSteps)
        .matches(text);
  }

  /// Returns the files and directories that match a glob.
  ///
  /// @param includeHidden true if wildcards should also match names that start with a dot, as in
  ///   Python's `pathlib` but not in its `glob` module
  Set<String> glob(String pattern, boolean includeHidden) {
    Set<String> matches = new TreeSet<>(Set.of(""));
    for (String segment : ArchiveMemberPaths.normalize(pattern).split("/")) {
      Set<String> nextMatches = new TreeSet<>();
      Deque<String> pendingPaths = new ArrayDeque<>(matches);
      while (!pendingPaths.isEmpty()) {
        String directory = pendingPaths.pop();
        consumeSteps(100);
        if (!PathGlobMatcher.containsWildcard(segment)) {
          Optional.of(ArchiveMemberPaths.join(directory, segment))
              .filter(path -> hasFile(path) || hasDirectory(path))
              .ifPresent(nextMatches::add);
        } else if (!segment.equals("**") || nextMatches.add(directory)) {
          listChildren(directory).stream()
              .filter(child ->
                  includeHidden
                      || segment.startsWith(".")
                      || !ArchiveMemberPaths.fileName(child).startsWith("."))
              .filter(child -> fnmatch(segment, ArchiveMemberPaths.fileName(child)))
              .forEach(segment.equals("**") ? pendingPaths::add : nextMatches::add);
        }
      }

      matches = nextMatches;
    }
    return matches;
  }

  List<String> globFiles(String pattern, boolean includeHidden) {
    return glob(pattern, includeHidden).stream().filter(this::hasFile).toList();
  }

  /// Returns the path relative to the directory. A path outside the directory is returned
  /// unchanged.
  static String relativize(String directory, String path) {
    String prefix = ArchiveMemberPaths.toDirectoryPath(directory);
    return path.startsWith(prefix) ? path.substring(prefix.length()) : path;
  }
}
