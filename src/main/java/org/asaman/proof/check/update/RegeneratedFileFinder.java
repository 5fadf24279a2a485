package org.asaman.proof.check.update;

import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.asaman.engine.source.sdist.SourceTree;
import org.asaman.formats.config.PathGlob;
import org.asaman.formats.wheel.FileKind;
import org.asaman.formats.wheel.InstalledLayout;
import org.asaman.proof.check.commit.ReleaseToCommitComparer.ComparisonResult;
import org.asaman.proof.check.rules.NonRuntimeFileDetector;
import org.asaman.proof.compare.filetree.FileTree;
import org.asaman.proof.result.FindingFingerprint;
import org.asaman.proof.result.VerificationFinding;

/// Finds the files that both an update and the previous release generate, and describes them with
/// patterns that the user may accept.
///
/// @param installed the update's files, by installed path
record RegeneratedFileFinder(FileTree installed, InheritedFiles inherited) {
  /// Returns no pattern unless such a file stops the update.
  List<PathGlob> findPatterns(List<VerificationFinding> findings) {
    List<FindingFingerprint> files =
        findings.stream()
            .filter(finding ->
                !finding.isNote() && finding.existsInPublished() && finding.isFileOutsideDistInfo())
            .flatMap(finding -> finding.fingerprint().stream())
            .toList();
    Optional<ComparisonResult> oldDifferences =
        files.isEmpty() ? Optional.empty() : inherited.oldSourceDifferences();
    if (oldDifferences.isEmpty()) {
      return List.of();
    }
    Map<String, VerificationFinding> oldSourceFindings =
        oldDifferences.get().unexplainedFiles().findings();
    Map<String, VerificationFinding> oldFindings = new HashMap<>(inherited.findOldWheelFindings());
    Set<String> unchangedPaths =
        findUnchangedFiles(oldFindings.keySet(), oldSourceFindings.keySet());
    oldFindings.putAll(oldSourceFindings);
    Set<String> oldAddedPaths = findAddedPaths(oldFindings);
    Set<String> addedPaths = new HashSet<>(unchangedPaths);
    addedPaths.retainAll(oldAddedPaths);

    // No wildcard matches a committed file, so name each one that both releases edit.
    Set<String> editedPaths = new TreeSet<>();
    for (FindingFingerprint file : files) {
      if (file.source().isEmpty()) {
        addedPaths.add(file.path());
      } else if (oldFindings.containsKey(file.path())) {
        editedPaths.add(file.path());
      }
    }
    if (!editedPaths.isEmpty()) {
      unchangedPaths.stream()
          .filter(path -> !oldAddedPaths.contains(path))
          .forEach(editedPaths::add);
    }
    List<PathGlob> patterns =
        Stream.concat(
                describeOldRelease(oldAddedPaths).find(addedPaths).stream(),
                editedPaths.stream().filter(GeneratedFilePatterns::isLiteral).map(PathGlob::new))
            .distinct()
            .toList();
    boolean isUseful =
        files.stream()
            .anyMatch(file -> patterns.stream().anyMatch(pattern -> pattern.matches(file.path())));
    return isUseful ? patterns : List.of();
  }

  private GeneratedFilePatterns describeOldRelease(Set<String> generatedPaths) {
    SourceTree source = inherited.oldSource();
    return new GeneratedFilePatterns(
        source.entries().keySet().stream()
            .filter(path -> source.findFile(path).isPresent())
            .collect(Collectors.toSet()),
        inherited.oldWheel().<Set<String>>map(FileTree::paths).orElse(Set.of()),
        generatedPaths);
  }

  private static Set<String> findAddedPaths(Map<String, VerificationFinding> findings) {
    return findings.entrySet().stream()
        .filter(file -> !file.getValue().existsInReference())
        .map(Map.Entry::getKey)
        .collect(Collectors.toSet());
  }

  /// Returns the generated files that pass now because they have not changed, but may stop the next
  /// update. A copy of an sdist file has its path in the sdist, as its finding would.
  private Set<String> findUnchangedFiles(
      Set<String> oldInstalledPaths, Set<String> oldSourcePaths) {
    Map<String, String> sourcePaths = new HashMap<>();
    for (String path : oldSourcePaths) {
      sourcePaths.put(path, path);
      sourcePaths.putIfAbsent(path.substring(path.indexOf('/') + 1), path);
    }
    return oldInstalledPaths.stream()
        .filter(path ->
            installed.hasFile(path)
                && installed
                    .fingerprint(path)
                    .equals(inherited.oldWheel().orElseThrow().fingerprint(path))
                && needsPattern(path))
        .map(path -> sourcePaths.getOrDefault(path, path))
        .collect(Collectors.toSet());
  }

  /// Returns false for a file whose change would be a note, or which no pattern may accept.
  private boolean needsPattern(String path) {
    return installed.fingerprint(path).size() > 0
        && !path.startsWith(InstalledLayout.DIST_INFO)
        && !FileKind.mayRunAtPythonStartup(path)
        && !NonRuntimeFileDetector.isStubOrCompilerInput(path)
        && !GeneratedAssets.isAsset(installed, path)
        && !installed.isMachineCode(path);
  }
}
