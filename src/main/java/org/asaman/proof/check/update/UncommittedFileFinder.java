package org.asaman.proof.check.update;

import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.asaman.formats.archive.ArchiveMemberPaths;
import org.asaman.proof.check.commit.ReleaseToCommitComparer.ComparisonResult;
import org.asaman.proof.check.rules.FindingCollector;
import org.asaman.proof.check.update.PackageUpdate.WheelOrigin;
import org.asaman.proof.compare.filetree.FileContentClassifier;
import org.asaman.proof.compare.filetree.FileTree;
import org.asaman.proof.compare.filetree.FileTreeWithRenamedPaths;
import org.asaman.proof.compare.filetree.SdistOrWheelWithGitBlobIds;
import org.asaman.proof.compare.filetree.WheelFileTree;
import org.asaman.proof.result.FindingType;
import org.asaman.proof.result.VerificationFinding;
import org.asaman.proof.result.VerificationFindingDetail;

/// Finds the files that an update installs or compiles, but that are neither in its commit nor in
/// the previous release.
final class UncommittedFileFinder {
  private final PackageUpdate update;
  private final SdistOrWheelWithGitBlobIds wheel;
  private final WheelFileTree wheelFiles;
  private final FileTreeWithRenamedPaths installed;
  private final Map<String, String> installedPaths;
  private final PreviousRelease previous;
  private final UpdateCheck.Resources resources;
  private final CompilerInputFinder compilerInputs;

  UncommittedFileFinder(
      PackageUpdate update,
      SdistOrWheelWithGitBlobIds wheel,
      PreviousRelease previous,
      UpdateCheck.Resources resources) {
    this.update = update;
    this.wheel = wheel;
    this.wheelFiles = (WheelFileTree) wheel.files();
    this.installed = wheelFiles.toInstalledLayout(update.name().release());
    this.installedPaths =
        installed.paths().stream().collect(Collectors.toMap(installed::originalPath, path -> path));
    this.previous = previous;
    this.resources = resources;
    this.compilerInputs = new CompilerInputFinder(wheelFiles, previous);
  }

  /// Returns a finding for each uncommitted file. The finding for a generated asset, such as a
  /// JavaScript bundle, is only a note.
  List<VerificationFinding> find(CommitComparison comparison) throws InterruptedException {
    if (comparison.differences().isEmpty()) {
      return List.of();
    }
    ComparisonResult sourceDifferences = comparison.differences().get();
    if (explainsWheel(sourceDifferences)) {
      return List.of();
    }
    Optional<ComparisonResult> wheelDifferences =
        update.source().isWheel()
            ? comparison.differences()
            : comparison.compare(wheel, List.of(), resources.config());
    if (wheelDifferences.isEmpty()) {
      VerificationFinding failure =
          FindingCollector.createRemark(
              FindingType.NOT_CHECKED,
              wheel.fileName(),
              "it could not be compared with the commit");
      return Stream.concat(findInSource(sourceDifferences).stream(), Stream.of(failure)).toList();
    }
    try (SdistOrWheelWithGitBlobIds source =
        SdistOrWheelWithGitBlobIds.read(
            update.source().filename(), comparison.archive(), resources.store())) {
      return findWithBuilds(comparison, source, sourceDifferences, wheelDifferences.get());
    }
  }

  /// Builds an sdist and then a wheel from the commit, to see if the build generates the differing
  /// files. Each build runs only if some files are still unexplained.
  private List<VerificationFinding> findWithBuilds(
      CommitComparison comparison,
      SdistOrWheelWithGitBlobIds source,
      ComparisonResult sourceDifferences,
      ComparisonResult wheelDifferences)
      throws InterruptedException {
    List<VerificationFinding> findings = select(source, sourceDifferences, wheelDifferences);
    if (!source.isWheel() && !areNotes(findings) && !findInSource(sourceDifferences).isEmpty()) {
      sourceDifferences =
          comparison
              .compare(source, resources.builders().get(), resources.config())
              .orElse(sourceDifferences);
      findings = select(source, sourceDifferences, wheelDifferences);
    }
    // Do not compile a published wheel's source: users choose `only-binary` to avoid compiling.
    boolean mayBuildWheel =
        update.origin() == WheelOrigin.BUILT || compilerInputs.machineCode().isEmpty();
    if (mayBuildWheel
        && !areNotes(findings)
        && compilerInputs.find(source, findInSource(sourceDifferences)).isEmpty()) {
      findings =
          select(
              source,
              sourceDifferences,
              comparison
                  .compare(wheel, resources.builders().get(), resources.config())
                  .orElse(wheelDifferences));
    }
    return findings;
  }

  /// Whether asaman has built the wheel from an sdist that has nothing but the commit's files.
  private boolean explainsWheel(ComparisonResult sourceDifferences) {
    return update.origin() == WheelOrigin.BUILT && findInSource(sourceDifferences).isEmpty();
  }

  private static boolean areNotes(List<VerificationFinding> findings) {
    return findings.stream().allMatch(VerificationFinding::isNote);
  }

  private List<VerificationFinding> findInSource(ComparisonResult differences) {
    return Stream.concat(
            differences.allFindings().filter(finding -> !finding.isNote()),
            differences.uncommittedFileDetector().findUncommittedFiles(wheelFiles).stream())
        .toList();
  }

  private List<VerificationFinding> select(
      SdistOrWheelWithGitBlobIds source,
      ComparisonResult sourceDifferences,
      ComparisonResult wheelDifferences) {
    if (explainsWheel(sourceDifferences)) {
      return List.of();
    }
    List<VerificationFinding> sourceFindings = findInSource(sourceDifferences);
    Set<String> changedSources =
        sourceFindings.stream().map(VerificationFinding::path).collect(Collectors.toSet());
    // Report an installed copy of an sdist file under its path in the sdist, so that the findings
    // that the user accepted for `--repository` apply to it.
    Map<List<String>, VerificationFinding> findingsByCopy = new HashMap<>();
    sourceFindings.stream()
        .filter(finding -> source.files().hasFile(finding.path()))
        .forEach(finding ->
            Stream.concat(
                    identifyCopies(finding.path(), hashOf(source.files(), finding.path())),
                    identifyCopies(
                        finding.path(),
                        update.build().patchedFiles().getOrDefault(finding.path(), "")))
                .forEach(copy -> findingsByCopy.put(copy, finding)));
    Set<List<String>> committedFiles =
        sourceDifferences.explainedPaths().stream()
            .flatMap(path -> identifyCopies(path, hashOf(source.files(), path)))
            .collect(Collectors.toSet());
    Stream<VerificationFinding> installedFindings =
        wheelDifferences
            .allFindings()
            .filter(finding -> !finding.isNote() && wheelFiles.hasFile(finding.path()))
            .filter(finding -> !isCompilerOutput(finding))
            .filter(finding -> !committedFiles.contains(identify(finding)))
            .filter(finding -> !isInherited(finding))
            .filter(finding -> !isPatched(finding, changedSources))
            .map(finding ->
                isNewAsset(finding)
                    ? finding.asNote()
                    : findingsByCopy.getOrDefault(identify(finding), nameNewDeclarations(finding)));
    return Stream.concat(installedFindings, compilerInputs.find(source, sourceFindings).stream())
        .distinct()
        .sorted(VerificationFinding.WORST_FIRST)
        .toList();
  }

  /// Returns the paths at which a build may install a source file, each with its hash. For
  /// `src/demo/a.py`, these are `src/demo/a.py` and `demo/a.py`.
  private static Stream<List<String>> identifyCopies(String path, String hash) {
    String pathInPackage = path.substring(path.indexOf('/') + 1);
    return Stream.of(path, pathInPackage).map(copy -> List.of(copy, hash));
  }

  private List<String> identify(VerificationFinding finding) {
    return List.of(installedPath(finding), hashOf(wheelFiles, finding.path()));
  }

  private static String hashOf(FileTree files, String path) {
    return files.fingerprint(path).normalizedSha256();
  }

  private String installedPath(VerificationFinding finding) {
    return installedPaths.getOrDefault(finding.path(), finding.path());
  }

  /// Machine code has no counterpart in a commit. [CompilerInputFinder] judges its source instead.
  private boolean isCompilerOutput(VerificationFinding finding) {
    return compilerInputs.machineCode().contains(finding.path())
        && (update.origin() == WheelOrigin.BUILT
            || finding.type() == FindingType.NOT_CHECKED
            || finding.type() == FindingType.BUNDLED_LIBRARY);
  }

  private boolean isInherited(VerificationFinding finding) {
    String path = installedPath(finding);
    return WheelDeclarations.isIn(path)
        ? findNewDeclarations(path).isEmpty()
        : previous
            .installedFiles()
            .filter(old ->
                old.hasFile(path)
                    && (hashOf(old, path).equals(hashOf(wheelFiles, finding.path()))
                        || differsOnlyInVersion(old, path)))
            .isPresent();
  }

  /// Whether the file differs from the previous release's file only in the version number.
  private boolean differsOnlyInVersion(FileTree old, String path) {
    return old.readBytes(path)
        .filter(_ -> old.fingerprint(path).isText() && installed.hasFile(path))
        .map(FileContentClassifier::decodeLatin1)
        .map(text ->
            text.replace(
                previous.version().orElseThrow().toString(), update.release().version().toString()))
        .filter(text ->
            installed
                .readBytes(path)
                .map(FileContentClassifier::decodeLatin1)
                .equals(Optional.of(text)))
        .isPresent();
  }

  private List<String> findNewDeclarations(String path) {
    Map<Object, String> declarations = new LinkedHashMap<>(WheelDeclarations.read(installed, path));
    previous
        .installedFiles()
        .ifPresent(
            old -> declarations.keySet().removeAll(WheelDeclarations.read(old, path).keySet()));
    return List.copyOf(declarations.values());
  }

  /// Adds the names of the new requirements or entry points to a finding. If a build script
  /// computes them, the comparison with the commit reports only that they differ.
  private VerificationFinding nameNewDeclarations(VerificationFinding finding) {
    String path = installedPath(finding);
    return finding.type() == FindingType.NOT_CHECKED && WheelDeclarations.isIn(path)
        ? finding
            .withType(FindingType.NOT_DECLARED_IN_COMMIT)
            .withMessageDetail(
                new VerificationFindingDetail.ChangedDeclaration(
                    FindingCollector.sanitizeDetail(String.join(", ", findNewDeclarations(path)))))
        : finding;
  }

  /// Whether the user's patch produced the file. Returns false if the sdist's version of the file
  /// also differs from the commit.
  private boolean isPatched(VerificationFinding finding, Set<String> changedSources) {
    String path = installedPath(finding);
    String suffix = "/" + (path.startsWith(".") ? ArchiveMemberPaths.fileName(path) : path);
    return update.build().patchedFiles().entrySet().stream()
            .filter(file -> file.getValue().equals(wheelFiles.fingerprint(finding.path()).sha256()))
            .anyMatch(file -> !changedSources.contains(file.getKey()))
        && changedSources.stream().noneMatch(source -> ("/" + source).endsWith(suffix));
  }

  private boolean isNewAsset(VerificationFinding finding) {
    return !finding.existsInReference()
        && installedPaths.containsKey(finding.path())
        && GeneratedAssets.isAsset(installed, installedPath(finding))
        && previous
            .generatedAssets()
            .filter(old -> old.coversPlaceOf(installedPath(finding)))
            .isPresent();
  }
}
