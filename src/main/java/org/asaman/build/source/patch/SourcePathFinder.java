package org.asaman.build.source.patch;

import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.asaman.formats.archive.ArchiveMemberPaths;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.problem.Message;
import org.asaman.host.sdist.AuxiliaryFiles;
import org.asaman.host.sdist.SourceTree;

/// Finds the files of a patch in an sdist whose layout differs from the repository's.
///
/// For example, the sdist may have `src/demo/core.py` as `demo/core.py`, or hold only the directory
/// `bindings/python` of the repository.
final class SourcePathFinder {
  private final Strictness strictness;
  private final Set<String> entries;
  private final Set<String> directories = new HashSet<>();
  private final Set<String> codeDirectories = new HashSet<>();
  private final Map<String, List<String>> pathsByName = new HashMap<>();

  /// The path in the sdist, by the path in the patch, of each file that is somewhere else.
  private final Map<String, String> movedFiles = new HashMap<>();

  private final Map<String, Set<String>> movedDirectories = new HashMap<>();
  private final Set<String> filesOfPatch = new HashSet<>();
  private final Set<String> createdFiles = new HashSet<>();
  private final Map<String, List<String>> ambiguousFiles = new HashMap<>();

  /// Looks up all existing files first, as their places decide where the new ones go.
  SourcePathFinder(SourceTree source, List<FileChange> changes, Strictness strictness) {
    this.strictness = strictness;
    entries = source.entries().keySet();
    for (String path : entries) {
      for (String directory = ArchiveMemberPaths.parent(path);
          !directory.isEmpty() && directories.add(directory);
          directory = ArchiveMemberPaths.parent(directory)) {
        addName(directory);
      }
      addName(path);
      if (AuxiliaryFiles.isPython(path) || AuxiliaryFiles.isCompiled(path)) {
        codeDirectories.add(ArchiveMemberPaths.parent(path));
      }
    }
    for (FileChange change : changes) {
      change
          .oldPath()
          .filter(path -> !createdFiles.contains(path) && filesOfPatch.add(path))
          .filter(path -> !entries.contains(path))
          .ifPresent(this::search);
      change.newPath().filter(path -> !filesOfPatch.contains(path)).ifPresent(createdFiles::add);
    }
  }

  private void addName(String path) {
    pathsByName
        .computeIfAbsent(ArchiveMemberPaths.fileName(path), _ -> new ArrayList<>())
        .add(path);
  }

  private void search(String path) {
    // If the file's top directory is in its place, a similar file below it is another one, such as
    // a vendored copy.
    String topDirectory = ArchiveMemberPaths.topLevelDirectory(path);
    if (!topDirectory.isEmpty() && entries.contains(topDirectory + "__init__.py")) {
      return;
    }
    List<String> candidates =
        findSimilar(
            path,
            candidate ->
                !directories.contains(candidate)
                    && (topDirectory.isEmpty() || !candidate.startsWith(topDirectory))
                    && AuxiliaryFiles.contains(candidate) == AuxiliaryFiles.contains(path));
    if (strictness == Strictness.STRICT
        && candidates.stream().allMatch(candidate -> isLookAlike(path, candidate))) {
      return;
    }
    if (candidates.size() > 1) {
      ambiguousFiles.put(path, candidates);
    } else if (candidates.size() == 1) {
      String candidate = candidates.getFirst();
      movedFiles.put(path, candidate);
      if (AuxiliaryFiles.mayBeCode(candidate)) {
        addMovedDirectories(path, candidate);
      }
    }
  }

  /// Returns true if `candidate` is probably a different file with a similar path, such as a
  /// vendored copy. This is assumed if the sdist has the directory or package of `path`, because
  /// the file would be there if the sdist included it.
  private boolean isLookAlike(String path, String candidate) {
    String directory = ArchiveMemberPaths.parent(path);
    if (directory.isEmpty()) {
      return false;
    }
    for (String outer = directory; !outer.isEmpty(); outer = ArchiveMemberPaths.parent(outer)) {
      if (entries.contains(outer + "/__init__.py")) {
        return true;
      }
    }
    // The sdist may have the package either at its root or under `src/`.
    String name = directory.replaceFirst("^src/", "");
    return codeDirectories.contains(directory)
        || Stream.of(name, "src/" + name)
            .anyMatch(other ->
                entries.contains(other + "/__init__.py")
                    && !other.equals(ArchiveMemberPaths.parent(candidate)));
  }

  private void addMovedDirectories(String path, String sourcePath) {
    for (int levels = commonSuffixLength(path, sourcePath); levels > 0; levels--) {
      // The top of a repository holds more than code, so only a module at the top says where it
      // went.
      if (levels == 1 || !ancestor(path, levels).isEmpty()) {
        movedDirectories
            .computeIfAbsent(ancestor(path, levels), _ -> new HashSet<>())
            .add(ancestor(sourcePath, levels));
      }
    }
  }

  /// Returns the paths with the longest common end. One path must end with the other, or they must
  /// share a directory as well as the name.
  private List<String> findSimilar(String path, Predicate<String> filter) {
    SortedMap<Integer, List<String>> candidatesByLength = new TreeMap<>();
    for (String candidate :
        pathsByName.getOrDefault(ArchiveMemberPaths.fileName(path), List.of())) {
      int length = commonSuffixLength(path, candidate);
      if (filter.test(candidate)
          && (length > 1 || !path.contains("/") || !candidate.contains("/"))) {
        candidatesByLength.computeIfAbsent(length, _ -> new ArrayList<>()).add(candidate);
      }
    }
    return candidatesByLength.isEmpty()
        ? List.of()
        : candidatesByLength.lastEntry().getValue().stream().distinct().toList();
  }

  /// Returns where a file of the patch is in the sdist, or where it goes if the patch creates it.
  ///
  /// @throws PatchException if that is not certain
  String find(String path) {
    if (createdFiles.contains(path)) {
      return movedDirectories.isEmpty() ? path : placeNewFile(path);
    }
    List<String> candidates = ambiguousFiles.get(path);
    if (candidates != null) {
      throw new PatchException(
          Message.of(
                  "the source has no file '" + path + "', but several like it",
                  Hint.of("in the patch, replace that path with the right one"))
              .withAbbreviatedDetails(candidates));
    }
    String sourcePath = movedFiles.get(path);
    if (sourcePath == null) {
      return path;
    }
    if (filesOfPatch.contains(sourcePath)
        || Collections.frequency(movedFiles.values(), sourcePath) > 1) {
      throw new PatchException(
          "the source has no file '%s', and '%s' could also be another file of the patch"
              .formatted(path, sourcePath),
          Hint.of("remove from the patch the changes to files that this package does not have"));
    }
    return sourcePath;
  }

  /// Places a new file by the nearest of its directories that the sdist has.
  private String placeNewFile(String path) {
    String directory = ArchiveMemberPaths.parent(path);
    while (!directory.isEmpty()
        && !movedDirectories.containsKey(directory)
        && !directories.contains(directory)) {
      directory = ArchiveMemberPaths.parent(directory);
    }
    Set<String> places = movedDirectories.getOrDefault(directory, Set.of());
    if (places.isEmpty() && !directory.isEmpty()) {
      return path;
    }
    if (places.size() != 1
        || (directory.isEmpty() && (path.contains("/") || AuxiliaryFiles.contains(path)))) {
      throw new PatchException(
          "the source has another layout, and no certain place for the new file '" + path + "'",
          Hint.of("in the patch, replace all paths with those of the source distribution"));
    }
    return (places.iterator().next() + "/" + path.substring(directory.length()))
        .replace("//", "/")
        .replaceFirst("^/", "");
  }

  /// Returns the files of the sdist that a path of the patch may stand for.
  List<String> candidates(String path) {
    return ambiguousFiles.getOrDefault(path, List.of(movedFiles.getOrDefault(path, path)));
  }

  /// Returns a directory of the sdist that may be meant, if a new file goes into a missing one.
  Optional<String> findSimilarDirectory(String path) {
    for (String directory = ArchiveMemberPaths.parent(path);
        !directory.isEmpty() && !directories.contains(directory);
        directory = ArchiveMemberPaths.parent(directory)) {
      List<String> candidates =
          findSimilar(
              directory,
              candidate ->
                  directories.contains(candidate)
                      && !AuxiliaryFiles.isInAuxiliaryDirectory(candidate + "/"));
      if (!candidates.isEmpty()) {
        return Optional.of(candidates.getFirst());
      }
    }
    return Optional.empty();
  }

  /// Counts the names that both paths end with.
  static int commonSuffixLength(String first, String second) {
    return Hunk.commonLength(
        List.of(first.split("/", -1)).reversed(), List.of(second.split("/", -1)).reversed());
  }

  private static String ancestor(String path, int levels) {
    return levels == 0 ? path : ancestor(ArchiveMemberPaths.parent(path), levels - 1);
  }
}
