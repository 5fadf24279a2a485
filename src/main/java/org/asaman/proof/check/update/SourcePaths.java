package org.asaman.proof.check.update;

import java.util.Comparator;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.asaman.formats.archive.ArchiveMemberPaths;
import org.asaman.formats.problem.ExceptionTranslator;
import org.asaman.formats.requirements.Release;
import org.asaman.proof.buildsystem.PredictedWheelContents;
import org.asaman.proof.buildsystem.StaticallyAnalyzedProject;
import org.asaman.proof.compare.filetree.FileTree;
import org.asaman.proof.compare.filetree.FileTreeWithRenamedPaths;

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

  /// Returns the path that the build settings give the file. The sdist may lack that file.
  Optional<String> find(String installedPath) {
    return layout.flatMap(contents -> contents.findSourcePath(installedPath));
  }

  /// Like [#find], but a build script may take a file from elsewhere. So if the settings name no
  /// candidate, this returns one whose path ends in the installed path. That is only a guess, so
  /// the caller must compare the content too.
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

  /// Returns the sdist's files under their installed paths. They stand in for a wheel that only a
  /// build could give.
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
