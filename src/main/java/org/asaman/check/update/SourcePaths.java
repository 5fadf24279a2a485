package org.asaman.check.update;

import java.util.Comparator;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.asaman.check.buildsystem.PredictedWheelContents;
import org.asaman.check.buildsystem.StaticallyAnalyzedProject;
import org.asaman.check.compare.filetree.FileTree;
import org.asaman.check.compare.filetree.FileTreeWithRenamedPaths;
import org.asaman.formats.archive.ArchiveMemberPaths;
import org.asaman.formats.problem.ExceptionTranslator;
import org.asaman.formats.requirements.Release;

/// The map from a file's installed path to its path in the sdist, such as `demo/a.py` to
/// `src/demo/a.py`.
///
/// @param layout where the build settings put each file; empty if they cannot be read
record SourcePaths(FileTree sdist, Optional<PredictedWheelContents> layout) {
  /// Reads the layout from the sdist's own build settings, which its uploader controls.
  static SourcePaths of(FileTree sdist, Release release) {
    return new SourcePaths(
        sdist,
        ExceptionTranslator.tryGet(
            () -> StaticallyAnalyzedProject.analyze(sdist, release).predictedContents()));
  }

  /// Returns the sdist path that the build settings map to `installedPath`. The sdist may lack that
  /// file.
  Optional<String> find(String installedPath) {
    return layout.flatMap(contents -> contents.findSourcePath(installedPath));
  }

  /// Returns the one of `candidates` that gets installed at `installedPath`. If the build settings
  /// map none there, guesses the shortest candidate that ends in `installedPath`, because a build
  /// script may copy files from elsewhere. The caller must confirm the guess by comparing the
  /// content.
  Optional<String> findAmong(Set<String> candidates, String installedPath) {
    String suffix =
        installedPath.startsWith(".") ? ArchiveMemberPaths.fileName(installedPath) : installedPath;
    return find(installedPath)
        .filter(candidates::contains)
        .or(() ->
            candidates.stream()
                .filter(path -> ("/" + path).endsWith("/" + suffix))
                .min(Comparator.comparingInt(String::length)));
  }

  boolean isInPackage(String sourcePath) {
    return layout.filter(contents -> contents.isSourcePathInPackage(sourcePath)).isPresent();
  }

  /// Returns the sdist's files under their installed paths, as an approximation of its wheel that
  /// needs no build.
  ///
  /// @param wheel a wheel of the package, with files that the build settings may not predict
  FileTree toInstalledLayout(FileTree wheel) {
    NavigableMap<String, String> sources = new TreeMap<>();
    layout.ifPresent(contents -> sources.putAll(contents.toInstalledTree(sdist).originalPaths()));
    wheel.paths().forEach(path -> sources.putIfAbsent(path, find(path).orElse(path)));
    sources.values().removeIf(path -> !sdist.hasFile(path));
    return new FileTreeWithRenamedPaths(sdist, sources);
  }
}
