package org.asaman.check.update;

import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.asaman.check.commit.ReleaseToCommitComparer;
import org.asaman.check.commit.UnexplainedFiles;
import org.asaman.check.compare.filetree.FileTree;
import org.asaman.check.rules.FindingCollector;
import org.asaman.formats.digest.FileContentFingerprint;
import org.asaman.formats.wheel.WheelPath;
import org.asaman.gate.facts.ArchiveDifference;
import org.asaman.gate.facts.FindingType;
import org.asaman.gate.facts.VerificationFinding;
import org.asaman.host.comparison.ComparisonBuild;
import org.asaman.host.concurrent.Lazy;
import org.asaman.host.sdist.AuxiliaryFiles;
import org.asaman.host.sdist.SourceTree;

/// Finds the differences between an sdist and its commit that may have changed a wheel's machine
/// code. A wheel does not show what its build read, so a difference is harmless only if a build
/// without it gives the same machine code.
final class CompilerInputFinder {
  private final FileTracer tracer;
  private final FileTree wheel;
  private final FileTree sdist;
  private final UnexplainedFiles differences;
  private final PreviousRelease previous;
  private final PreviousFiles previousSources;
  private final Set<String> machineCode;
  private final Supplier<Set<String>> installedSources = new Lazy<>(this::findInstalledSources);
  private final Supplier<Map<String, FileContentFingerprint>> oldMachineCode =
      new Lazy<>(this::findOldMachineCode);

  /// @param tracer traces the files of the update's wheel. The wheel must have machine code, and
  ///   its release must have an sdist and a commit
  /// @param previousSources compares the update's sdist with the previous release's sdist
  CompilerInputFinder(FileTracer tracer, PreviousRelease previous, PreviousFiles previousSources) {
    this.tracer = tracer;
    this.wheel = tracer.archive.files();
    this.sdist = tracer.source.sdist().orElseThrow().archive.files();
    this.differences = tracer.source.differences().orElseThrow().unexplainedFiles();
    this.previous = previous;
    this.previousSources = previousSources;
    this.machineCode = findMachineCode(wheel);
  }

  private static Set<String> findMachineCode(FileTree files) {
    return files.paths().stream().filter(files::isMachineCode).collect(Collectors.toSet());
  }

  private Map<String, FileContentFingerprint> findOldMachineCode() {
    return previous
        .installedFiles()
        .map(old ->
            findMachineCode(old).stream().collect(Collectors.toMap(path -> path, old::fingerprint)))
        .orElse(Map.of());
  }

  /// Whether the previous release also had machine code.
  boolean wasCompiled() {
    return !oldMachineCode.get().isEmpty()
        || (!tracer.isBuilt && previous.hadMachineCode(/* usesCommit= */ true));
  }

  /// Returns the sdist files that differ from the commit and look like compiler inputs, such as
  /// `.c` files. For a published wheel, asaman runs no build to confirm this guess, because the
  /// wheel may not have been compiled from this sdist.
  ///
  /// @param reportedPaths the sdist files that differ from the commit, except those that seem
  ///   unused
  Set<String> findLikelyInputs(Set<String> reportedPaths) {
    Set<String> inputs =
        new HashSet<>(
            SdistBuildInputs.find(
                sdist,
                reportedPaths.stream().filter(this::isLikelyInput).collect(Collectors.toSet())));
    differences.findings().keySet().stream()
        .filter(path -> differences.isInUnreadSubmodule(path) && isLikelyInput(path))
        .forEach(inputs::add);
    return inputs;
  }

  /// Returns the candidates for [#findByBuilding]: the files that the sdist adds, changes or newly
  /// omits compared with its commit, and that only a build can prove harmless.
  ///
  /// @param findings the differences that nothing else explains
  List<VerificationFinding> findCandidates(List<VerificationFinding> findings) {
    List<VerificationFinding> candidates =
        Stream.concat(
                findings.stream()
                    .filter(finding -> finding.existsInPublished() && !isRequirementList(finding)),
                findOmissions())
            .toList();
    return candidates.stream().allMatch(this::isInherited)
            && (candidates.isEmpty() || machineCode.stream().allMatch(this::isOldBinary))
        ? List.of()
        : candidates;
  }

  /// Whether the finding is about the requirements in `PKG-INFO` or `requires.txt`.
  /// [#findByBuilding] never reverts these files, because a build backend reads the version number
  /// from them. The requirements of the built wheel are checked separately.
  private static boolean isRequirementList(VerificationFinding finding) {
    return !finding.path().endsWith("/entry_points.txt")
        && finding.differences().stream()
            .anyMatch(difference -> difference.kind() == ArchiveDifference.Kind.METADATA);
  }

  private Stream<VerificationFinding> findOmissions() {
    return Stream.concat(
            differences.omittedPaths().stream().filter(path -> !wasOmitted(path)),
            findDroppedSubmoduleFiles().keySet().stream())
        .map(path ->
            FindingCollector.attachFingerprint(
                new VerificationFinding(FindingType.ONLY_IN_COMMIT, path, false, true, List.of()),
                sdist,
                path,
                Optional.empty()));
  }

  /// Whether the previous sdist also left out this file of its commit.
  private boolean wasOmitted(String path) {
    return previousSources.old().flatMap(old -> old.source.differences()).stream()
        .anyMatch(old -> old.unexplainedFiles().omittedPaths().contains(path));
  }

  /// Returns the files that the previous sdist had and the new one lacks, inside submodules that
  /// asaman could not read.
  private Map<String, SourceTree.Entry> findDroppedSubmoduleFiles() {
    return differences.unreadSubmodules().isEmpty()
        ? Map.of()
        : findOldFiles(path -> differences.isInUnreadSubmodule(path) && !sdist.hasFile(path));
  }

  private Map<String, SourceTree.Entry> findOldFiles(Predicate<String> filter) {
    Map<String, SourceTree.Entry> files = new TreeMap<>(previous.readSourceTree().entries());
    files
        .entrySet()
        .removeIf(file ->
            !(file.getValue() instanceof SourceTree.Entry.File) || !filter.test(file.getKey()));
    return files;
  }

  /// Builds the sdist with the `candidates` reverted to the commit, and returns the candidates that
  /// may affect the machine code.
  ///
  /// This may take two builds. The first also reverts the differences that the previous sdist
  /// already had, because an attacker could plant an unused file in one release, and activate it in
  /// the next.
  List<VerificationFinding> findByBuilding(
      List<VerificationFinding> candidates, RevertedSourceBuilder builder)
      throws InterruptedException {
    Map<String, SourceTree.Entry> substitutes = new TreeMap<>(findDroppedSubmoduleFiles());
    Optional<ComparisonBuild.Result> result =
        builder.buildWithout(pathsOf(candidates), substitutes);
    if (result.isEmpty()) {
      return candidates;
    }
    if (hasSameMachineCode(result.get())) {
      return List.of();
    }
    if (needsUncommittedFiles(result.get(), builder)) {
      candidates = candidates.stream().filter(finding -> !mayKeep(finding)).toList();
      // If the commit lacks a document or an installed file, build with the previous sdist's copy,
      // because the backend may fail without it. Any other old file could be a build script, and
      // using it would hide a change that takes effect in the next update.
      substitutes.putAll(
          findOldFiles(path -> AuxiliaryFiles.isDocument(path) || isInstalledInPackage(path)));
    }
    // Always report a likely compiler input, even if it has no effect yet. The next update could
    // otherwise pass it as unchanged, and start to compile it.
    List<VerificationFinding> likelyInputs =
        candidates.stream().filter(finding -> isLikelyInput(finding.path())).toList();
    Set<String> otherPaths = new HashSet<>(pathsOf(candidates));
    otherPaths.removeAll(pathsOf(likelyInputs));
    return otherPaths.isEmpty()
            || builder
                .buildWithout(otherPaths, substitutes)
                .filter(this::hasSameMachineCode)
                .isPresent()
        ? likelyInputs
        : candidates;
  }

  private static Set<String> pathsOf(List<VerificationFinding> findings) {
    return findings.stream().map(VerificationFinding::path).collect(Collectors.toSet());
  }

  private boolean hasSameMachineCode(ComparisonBuild.Result result) {
    return result instanceof ComparisonBuild.Built built
        && findChangedBinaries(built).findAny().isEmpty();
  }

  private Stream<String> findChangedBinaries(ComparisonBuild.Built built) {
    return RevertedSourceBuilder.changedPaths(built).stream()
        .filter(
            path -> machineCode.contains(path) || built.wheel().machineCode().containsKey(path));
  }

  /// Whether the package's binaries can be built only with uncommitted files, such as a generated
  /// parser in the sdist. The caller then uses the previous sdist as the reference.
  ///
  /// `result` comes from building the sdist with its differences reverted. Even if that failed,
  /// this method builds the commit too, because an uploader can cause the failure, for example by
  /// omitting a header that their added script writes.
  private boolean needsUncommittedFiles(
      ComparisonBuild.Result result, RevertedSourceBuilder builder) throws InterruptedException {
    return switch (result) {
      case ComparisonBuild.NeedsOtherTools _, ComparisonBuild.Failed _ ->
          builder.commitBuildsAtMost(0);
      case ComparisonBuild.Built built ->
          findChangedBinaries(built)
                  .allMatch(path ->
                      built.wheel().files().containsKey(path)
                          ? isOldBinary(path)
                          : oldMachineCode.get().containsKey(toInstalledPath(path)))
              && builder.commitBuildsAtMost(built.wheel().machineCode().size());
    };
  }

  private boolean isOldBinary(String path) {
    return wheel.hasFile(path)
        && wheel.fingerprint(path).equals(oldMachineCode.get().get(toInstalledPath(path)));
  }

  /// Whether a difference passes without review in a package whose build needs uncommitted files.
  /// It must be unchanged since the previous sdist, and must not edit committed tests or
  /// documentation, which no release process needs to edit.
  private boolean mayKeep(VerificationFinding finding) {
    return isInherited(finding)
        && !(finding.isModifiedFile() && AuxiliaryFiles.isOutsideWheels(finding.path()));
  }

  private boolean isLikelyInput(String path) {
    if (!sdist.hasFile(path)) {
      return false;
    }
    if (sdist.isMachineCode(path) || AuxiliaryFiles.isCompiled(path)) {
      return true;
    }
    // Of the metadata files, only `entry_points.txt` can affect the build: setuptools loads plugins
    // from the project's own entry points.
    if (ReleaseToCommitComparer.isMetadata(path)) {
      return path.endsWith("/entry_points.txt");
    }
    return !AuxiliaryFiles.isOutsideWheels(path) && !isInstalledInPackage(path);
  }

  /// Whether the wheel has an identical copy of this sdist file inside a package. Such a file is
  /// already checked when the wheel is compared with the commit.
  private boolean isInstalledInPackage(String path) {
    return installedSources.get().contains(path);
  }

  private Set<String> findInstalledSources() {
    return wheel.paths().stream()
        .filter(path -> path.contains("/") && !WheelPath.isInDistInfo(path))
        .flatMap(path -> tracer.findOriginal(path).stream())
        .collect(Collectors.toSet());
  }

  /// Whether the file is unchanged since the previous sdist, and the previous release also had
  /// machine code. If that release compiled nothing, the file was never checked as a compiler
  /// input.
  private boolean isInherited(VerificationFinding finding) {
    return sdist.hasFile(finding.path()) && previousSources.isUnchanged(finding) && wasCompiled();
  }

  private String toInstalledPath(String path) {
    return tracer.findInstalledPath(path).orElse(path);
  }
}
