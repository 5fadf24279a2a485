package org.asaman.check.update;

import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.asaman.check.buildsystem.StaticallyAnalyzedProject;
import org.asaman.check.commit.ReleaseToCommitComparer.ComparisonResult;
import org.asaman.check.commit.UnexplainedFiles;
import org.asaman.check.compare.filetree.FileTree;
import org.asaman.check.compare.filetree.WheelFileTree;
import org.asaman.check.input.SdistUse;
import org.asaman.formats.archive.ArchiveMemberPaths;
import org.asaman.formats.digest.FileContentFingerprint;
import org.asaman.formats.wheel.FileKind;
import org.asaman.gate.facts.Fact;
import org.asaman.gate.facts.FindingType;
import org.asaman.gate.facts.Observation;
import org.asaman.gate.facts.VerificationFinding;
import org.asaman.host.comparison.ComparisonBuild;
import org.asaman.host.concurrent.Lazy;
import org.asaman.host.sdist.AuxiliaryFiles;

/// Describes each file in a release's sdist that differs from the git commit. Such a file matters
/// if it may have affected the wheel's machine code, or if the lock file lets an installer build
/// the sdist.
final class SdistEvidence {
  private final PackageUpdate update;
  private final FileTracer wheel;

  /// How the sdist differs from the commit. Empty if the update is not a wheel, or has no sdist or
  /// no commit.
  private final Optional<ComparisonResult> differences;

  private final Supplier<PreviousFiles> previousFiles;
  private final Supplier<CompilerInputFinder> compilerInputs;
  private final Supplier<Boolean> hasMachineCode;
  private final Supplier<Set<String>> submoduleHashes = new Lazy<>(this::hashUnreadSubmodules);
  private final Supplier<Map<String, Set<String>>> reportedByFileName =
      new Lazy<>(this::groupReportedByFileName);

  SdistEvidence(PackageUpdate update, FileTracer wheel, PreviousRelease previous) {
    this.update = update;
    this.wheel = wheel;
    this.differences =
        wheel
            .source
            .differences()
            .filter(_ -> wheel.archive.isWheel() && !update.source().isWheel());
    this.previousFiles =
        new Lazy<>(() ->
            new PreviousFiles(
                sdist(),
                previous,
                old -> old.source(/* usesCommit= */ true).flatMap(ReleaseSource::sdist)));
    this.compilerInputs =
        new Lazy<>(() -> new CompilerInputFinder(wheel, previous, previousFiles.get()));
    this.hasMachineCode =
        new Lazy<>(() -> wheel.installed.paths().stream().anyMatch(wheel.installed::isMachineCode));
  }

  private FileTracer sdist() {
    return wheel.source.sdist().orElseThrow();
  }

  boolean hasMachineCode() {
    return hasMachineCode.get();
  }

  /// Whether the sdist has an unexplained difference from its commit. Files that seem to be unused
  /// are ignored, unless the wheel contains a copy.
  boolean hasReportedDifferences() {
    return differences.stream()
        .flatMap(result ->
            Stream.concat(
                result.allFindings(),
                result
                    .uncommittedFileDetector()
                    .findUncommittedFiles((WheelFileTree) wheel.archive.files())
                    .stream()))
        .anyMatch(
            finding -> !finding.isMinor() && sdist().trace(finding.path()).fact() == Fact.DIFFERS);
  }

  /// Returns the differences that neither a rule nor a build of the commit explains.
  private List<VerificationFinding> listUnexplained() {
    return differences.filter(ComparisonResult::hasDifferences).stream()
        .flatMap(_ -> sdist().findDifferences().keySet().stream())
        .flatMap(path -> sdist().trace(path).finding().stream())
        .toList();
  }

  /// Returns the facts on the differing files in the sdist of a published wheel. asaman cannot know
  /// which files the publisher's build read, so it judges each file by its name.
  ///
  /// @param wheelFiles the facts on the wheel's files
  List<Observation> describe(List<Observation> wheelFiles, boolean isBesideMachineCode) {
    SdistUse use = update.ignoresSdist() ? SdistUse.NONE : update.otherFiles().sdistUse();
    List<VerificationFinding> findings =
        use == SdistUse.NONE && !hasMachineCode() ? List.of() : listUnexplained();
    if (findings.isEmpty()) {
      return List.of();
    }
    Set<String> originals =
        wheelFiles.stream()
            .flatMap(file -> wheel.findOriginal(file.path()).stream())
            .collect(Collectors.toSet());
    Set<String> reportedPaths =
        differences
            .orElseThrow()
            .allFindings()
            .filter(finding -> !finding.isMinor() && finding.existsInPublished())
            .map(VerificationFinding::path)
            .collect(Collectors.toSet());
    UnexplainedFiles unexplained = differences.orElseThrow().unexplainedFiles();
    Set<String> inputs =
        hasMachineCode() ? compilerInputs.get().findLikelyInputs(reportedPaths) : Set.of();
    List<Observation> files = new ArrayList<>();
    for (VerificationFinding finding : findings) {
      String path = finding.path();
      boolean isInput = inputs.contains(path);
      if (!isInput && use == SdistUse.NONE) {
        // The lock does not allow the sdist, or it is checked in full as an archive of its own.
        continue;
      }
      Set<Fact> facts = EnumSet.of(Fact.DIFFERS);
      Fact.IS_COPIED_TO_WHEEL.addIf(
          !isInput && originals.contains(path) && FileTracer.isAboutContent(finding), facts);
      Fact.SDIST_IS_SPARE.addIf(use == SdistUse.SPARE, facts);
      Fact.BESIDE_MACHINE_CODE.addIf(isBesideMachineCode, facts);
      Fact.UNUSED_SDIST_FILE.addIf(!isInput && !mayRunOrBeInstalled(path, reportedPaths), facts);
      Fact.IN_UNREAD_SUBMODULE.addIf(unexplained.isInUnreadSubmodule(path), facts);
      // Compare with the old sdist, except for a compiler input if the old release compiled
      // nothing: that file was then never checked.
      boolean isNeverBuilt = facts.containsAll(Set.of(Fact.UNUSED_SDIST_FILE, Fact.SDIST_IS_SPARE));
      if (!isNeverBuilt
          && !facts.contains(Fact.IS_COPIED_TO_WHEEL)
          && (!isInput || compilerInputs.get().wasCompiled())) {
        facts.addAll(previousFiles.get().describe(finding));
      }
      Fact.IS_BUILD_OUTPUT.addIf(isInput && isGeneratedInput(finding, facts), facts);
      files.add(toFile(finding, facts));
    }
    return List.copyOf(files);
  }

  /// Whether a file of an sdist is compiler input that the release process has generated. A file
  /// that may be Cython's output is the only one that a comparison leaves unchecked.
  static boolean isGeneratedInput(VerificationFinding finding, Set<Fact> facts) {
    return !finding.existsInReference()
        && AuxiliaryFiles.isCompiled(finding.path())
        && (finding.type() == FindingType.NOT_CHECKED || facts.contains(Fact.WAS_GENERATED));
  }

  /// Whether the file is part of a package, or is code or settings that a build may use.
  private boolean mayRunOrBeInstalled(String path, Set<String> reportedPaths) {
    FileTree files = sdist().installed;
    if (path.equals("hatch.toml")) {
      // A change to these build settings can put any other file of the sdist into the wheel.
      return true;
    }
    return files.hasFile(path)
        && (reportedPaths.contains(path)
            || differences.orElseThrow().unexplainedFiles().isInUnreadSubmodule(path))
        && (wheel.source.paths().orElseThrow().isInPackage(path)
            || StaticallyAnalyzedProject.PROJECT_FILE_NAMES.contains(path)
            || (!AuxiliaryFiles.isOutsideWheels(path)
                && (hasMachineCode()
                    || !SdistBuildInputs.isForUnusedProgram(files, update.release(), path))
                && (FileKind.of(path) != FileKind.DATA
                    || SdistBuildInputs.isSourceOrSettings(path))));
  }

  private Observation toFile(VerificationFinding finding, Set<Fact> facts) {
    return Observation.ofFile(update.source().filename(), finding.path(), facts, finding);
  }

  /// Returns the differences that may affect the machine code which asaman has compiled.
  List<VerificationFinding> findCandidates() {
    return differences.isEmpty() || !hasMachineCode()
        ? List.of()
        : compilerInputs.get().findCandidates(listUnexplained());
  }

  /// Returns the facts on the differing files in the sdist from which asaman compiled the wheel. It
  /// builds the sdist again with the differences reverted, to see which of them affect the machine
  /// code.
  List<Observation> describeByBuilding() throws InterruptedException {
    List<VerificationFinding> candidates = findCandidates();
    if (candidates.isEmpty()) {
      return List.of();
    }
    Set<VerificationFinding> inputs =
        Set.copyOf(compilerInputs.get().findByBuilding(candidates, createBuilder()));
    return candidates.stream()
        .map(finding ->
            toFile(
                finding,
                inputs.contains(finding)
                    ? EnumSet.of(Fact.DIFFERS)
                    : previousFiles.get().isUnchanged(finding)
                        ? EnumSet.of(Fact.DIFFERS, Fact.EQUALS_OLD)
                        : EnumSet.of(Fact.HAS_NO_EFFECT)))
        .toList();
  }

  /// Tries to explain the wheel's generated files, if the sdist differs from the commit only in
  /// files that seem unused. Builds the sdist with those files reverted, and marks each wheel file
  /// that stays the same as produced by the committed build script.
  ///
  /// @return whether the build ran and succeeded
  boolean buildWithoutUnusedFiles() throws InterruptedException {
    if (!wheel.isBuilt || differences.isEmpty() || hasReportedDifferences()) {
      return false;
    }
    Set<String> paths =
        listUnexplained().stream()
            .filter(VerificationFinding::existsInPublished)
            .map(VerificationFinding::path)
            .collect(Collectors.toSet());
    if (createBuilder().buildWithout(paths, Map.of()).orElse(null)
        instanceof ComparisonBuild.Built built) {
      wheel.markReproduced(Predicate.not(RevertedSourceBuilder.changedPaths(built)::contains));
      return true;
    }
    return false;
  }

  private RevertedSourceBuilder createBuilder() {
    return new RevertedSourceBuilder(
        update.build(), wheel.source.commit().orElseThrow(), wheel.source.resources());
  }

  /// Whether a file of the update is in a submodule that asaman has not read, or is copied from
  /// one.
  boolean mayBeFromUnreadSubmodule(String path) {
    return wheel
        .source
        .differences()
        .map(ComparisonResult::unexplainedFiles)
        .filter(files -> !files.unreadSubmodules().isEmpty() && wheel.archive.files().hasFile(path))
        .filter(files ->
            files.mayBeFromUnreadSubmodule(wheel.findInstalledPath(path).orElse(path))
                || submoduleHashes
                    .get()
                    .contains(wheel.archive.files().fingerprint(path).normalizedSha256()))
        .isPresent();
  }

  private Set<String> hashUnreadSubmodules() {
    return differences.stream()
        .flatMap(result ->
            sdist().installed.paths().stream()
                .filter(result.unexplainedFiles()::isInUnreadSubmodule))
        .map(path -> sdist().installed.fingerprint(path).normalizedSha256())
        .collect(Collectors.toSet());
  }

  /// Returns the finding on the sdist file that the wheel's file at `path` was copied from. The
  /// user's patches may have changed the copy.
  Optional<VerificationFinding> findFindingOfOriginal(String path) {
    return wheel
        .findInstalledPath(path)
        .flatMap(installed ->
            Optional.ofNullable(
                    reportedByFileName.get().get(ArchiveMemberPaths.fileName(installed)))
                .flatMap(paths -> wheel.source.paths().orElseThrow().findAmong(paths, installed)))
        .filter(original -> {
          FileContentFingerprint copy = wheel.archive.files().fingerprint(path);
          return copy.equalsIgnoringLineEndings(sdist().installed.fingerprint(original))
              || copy.sha256().equals(update.build().patchedFiles().get(original));
        })
        .map(original -> sdist().findDifferences().get(original));
  }

  /// Groups by file name the sdist files that `asaman verify --repository` would report as
  /// differing from the commit.
  private Map<String, Set<String>> groupReportedByFileName() {
    if (differences.filter(ComparisonResult::hasDifferences).isEmpty()) {
      return Map.of();
    }
    Set<String> minorPaths =
        differences
            .get()
            .allFindings()
            .filter(VerificationFinding::isMinor)
            .map(VerificationFinding::path)
            .collect(Collectors.toSet());
    return sdist().findDifferences().keySet().stream()
        .filter(path ->
            sdist().installed.hasFile(path)
                && !minorPaths.contains(path)
                && !differences.get().unexplainedFiles().isInUnreadSubmodule(path))
        .collect(Collectors.groupingBy(ArchiveMemberPaths::fileName, Collectors.toSet()));
  }
}
