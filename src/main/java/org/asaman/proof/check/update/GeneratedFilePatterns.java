package org.asaman.proof.check.update;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.asaman.formats.archive.ArchiveMemberPaths;
import org.asaman.formats.config.PathGlob;
import org.asaman.formats.wheel.InstalledLayout;

/// Finds the narrowest patterns for the files that a package generates for every release, so that
/// one decision also covers the next release. The patterns are only a suggestion to the user.
///
/// A path is either a file's path in the sdist or its installed path, as in a decision.
final class GeneratedFilePatterns {
  /// Up to this many files of one kind are listed by name, if the previous release had them all.
  private static final int MAX_LISTED_FILES = 3;

  /// The sdist's directories that are installed as `site-packages`, such as `src/`.
  private final Set<String> sourceRoots;

  private final Set<String> committedDirectories;
  private final Set<String> generatedDirectories;
  private final Map<Group, NavigableSet<String>> oldGroups;

  /// The files with one extension in one directory. A directory without committed files includes
  /// its subdirectories.
  private record Group(String directory, String extension) {}

  /// Takes the files of the previous release.
  ///
  /// @param generatedPaths the files that the release's commit lacks
  GeneratedFilePatterns(
      Set<String> sourcePaths, Set<String> installedPaths, Set<String> generatedPaths) {
    this.sourceRoots =
        generatedPaths.stream()
            .filter(path -> installedPaths.contains(path.substring(path.indexOf('/') + 1)))
            .filter(path -> !installedPaths.contains(path))
            .map(ArchiveMemberPaths::topLevelDirectory)
            .collect(Collectors.toSet());
    this.committedDirectories =
        findDirectories(
            Stream.concat(sourcePaths.stream(), installedPaths.stream())
                .filter(path -> !generatedPaths.contains(path)));
    this.generatedDirectories = findDirectories(generatedPaths.stream());
    this.oldGroups = group(generatedPaths);
  }

  private static Set<String> findDirectories(Stream<String> paths) {
    return paths
        .flatMap(path -> ArchiveMemberPaths.ancestorDirectories(path).stream())
        .collect(Collectors.toSet());
  }

  /// Returns patterns for those of the update's files that are in the same place, and have the same
  /// extension, as generated files of the previous release.
  ///
  /// @param addedPaths the update's files that its commit lacks
  List<PathGlob> find(Collection<String> addedPaths) {
    Map<String, NavigableSet<String>> pathsByPattern = new TreeMap<>();
    group(addedPaths)
        .forEach((group, paths) -> {
          NavigableSet<String> oldPaths = oldGroups.get(group);
          if (oldPaths != null) {
            findPatterns(oldPaths, paths).forEach(pattern -> pathsByPattern.put(pattern, paths));
          }
        });
    List<PathGlob> patterns = new ArrayList<>();
    List<PathGlob> directoryPatterns = new ArrayList<>();
    // A pattern for a whole directory sorts before the other patterns in that directory.
    pathsByPattern.forEach((text, paths) -> {
      if (directoryPatterns.stream().noneMatch(glob -> paths.stream().allMatch(glob::matches))) {
        patterns.add(new PathGlob(text));
        if (text.endsWith("*")) {
          directoryPatterns.add(patterns.getLast());
        }
      }
    });
    return patterns;
  }

  /// Whether a pattern with the path as its text matches only that path.
  static boolean isLiteral(String path) {
    return !path.contains("*") && ArchiveMemberPaths.hasOnlyPlainSegments(path);
  }

  private Map<Group, NavigableSet<String>> group(Collection<String> paths) {
    return paths.stream()
        .filter(GeneratedFilePatterns::isLiteral)
        .collect(Collectors.groupingBy(this::groupOf, Collectors.toCollection(TreeSet::new)));
  }

  private Group groupOf(String path) {
    String name = ArchiveMemberPaths.fileName(path);
    return new Group(
        ArchiveMemberPaths.ancestorDirectories(path).stream()
            .filter(directory ->
                generatedDirectories.contains(directory)
                    && !committedDirectories.contains(directory)
                    && !isShared(directory))
            .min(Comparator.comparingInt(String::length))
            .orElse(ArchiveMemberPaths.parentDirectory(path)),
        name.contains(".") ? name.substring(name.lastIndexOf('.')) : "");
  }

  private Stream<String> findPatterns(
      NavigableSet<String> oldPaths, NavigableSet<String> newPaths) {
    NavigableSet<String> paths = new TreeSet<>(oldPaths);
    paths.addAll(newPaths);
    String directory =
        ArchiveMemberPaths.ancestorDirectories(paths.first()).stream()
            .filter(paths.last()::startsWith)
            .findFirst()
            .orElse("");
    if ((oldPaths.containsAll(newPaths) && paths.size() <= MAX_LISTED_FILES)
        || isShared(directory)) {
      return newPaths.stream().filter(oldPaths::contains);
    }
    String suffix = findCommonSuffix(paths);
    boolean isFlat = paths.stream().allMatch(path -> path.indexOf('/', directory.length()) < 0);
    return Stream.of(directory + (isFlat ? "*" : suffix.isEmpty() ? "**" : "**/*") + suffix);
  }

  /// Whether other packages install files into this directory too, as with `site-packages` itself.
  /// A wildcard there would let a release replace their files.
  private boolean isShared(String directory) {
    return directory.isEmpty()
        || (directory.startsWith(InstalledLayout.DATA)
            && !InstalledLayout.isInEnvironmentDirectory(directory, "share"))
        || sourceRoots.contains(directory);
  }

  /// Returns the longest common end of the file names that starts with `.` or `_`, such as
  /// `_pb2.py`.
  private static String findCommonSuffix(NavigableSet<String> paths) {
    String name = ArchiveMemberPaths.fileName(paths.first());
    for (int start = 0; start < name.length(); start++) {
      String suffix = name.substring(start);
      if ("._".indexOf(suffix.charAt(0)) >= 0
          && paths.stream().allMatch(path -> path.endsWith(suffix))) {
        return suffix;
      }
    }
    return "";
  }
}
