package org.asaman.rebuild.search;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import org.asaman.check.buildsystem.StaticallyAnalyzedProject;
import org.asaman.check.compare.diff.AuditwheelBundledLibraries;
import org.asaman.check.compare.diff.JvmHeapTrimmer;
import org.asaman.check.compare.diff.MachineCodeDiffFormatter;
import org.asaman.check.compare.diff.MachineCodeProver;
import org.asaman.check.compare.equivalence.WheelEquivalenceCheck;
import org.asaman.check.compare.filetree.FileTreeWithRenamedPaths;
import org.asaman.check.compare.filetree.WheelFileTree;
import org.asaman.check.rules.AllowDeclaredNativeBinaryRule;
import org.asaman.check.rules.AllowRebuiltBinaryDifferenceRules;
import org.asaman.check.rules.HarmlessDifferenceRuleRegistry;
import org.asaman.check.rules.NonRuntimeFileDetector;
import org.asaman.check.rules.PublishedAndExpectedFileTrees;
import org.asaman.formats.archive.ArchiveMemberPaths;
import org.asaman.formats.requirements.Release;
import org.asaman.formats.wheel.WheelName;
import org.asaman.gate.facts.ElfEquivalenceResult;
import org.asaman.gate.facts.FindingType;
import org.asaman.gate.facts.VerificationFinding;

/// A published wheel and its rebuild, opened for file-by-file comparison.
final class PublishedAndRebuiltWheels {

  final WheelFileTree published;
  final WheelFileTree rebuilt;
  final SdistPathsByHash sdist;
  private final PublishedAndExpectedFileTrees fileTrees;
  private final Release release;
  private final List<String> distInfoDirectories;

  /// Maps each wheel member to the path where it gets installed. Omits members whose destination
  /// depends on the installer or platform.
  private final Map<String, String> installPathsByMember = new HashMap<>();

  PublishedAndRebuiltWheels(
      WheelName name,
      WheelFileTree published,
      WheelFileTree rebuilt,
      SdistPathsByHash sdist,
      Supplier<StaticallyAnalyzedProject> source) {
    this.published = published;
    this.rebuilt = rebuilt;
    this.sdist = sdist;
    release = name.release();
    FileTreeWithRenamedPaths publishedFiles = published.toInstalledLayout(name.release());
    FileTreeWithRenamedPaths rebuiltFiles = rebuilt.toInstalledLayout(name.release());
    fileTrees =
        PublishedAndExpectedFileTrees.forWheelAndRebuild(
            name, publishedFiles, rebuiltFiles, source);
    distInfoDirectories =
        List.of(
            published.findDistInfoDirectory(name.release()),
            rebuilt.findDistInfoDirectory(name.release()));
    rebuiltFiles.originalPaths().forEach((path, member) -> installPathsByMember.put(member, path));
    installPathsByMember.keySet().removeIf(published::hasFile);
    publishedFiles
        .originalPaths()
        .forEach((path, member) -> installPathsByMember.put(member, path));
  }

  Set<WheelEquivalenceCheck.InstallMismatch> findMismatches() {
    return WheelEquivalenceCheck.findMismatches(release, published, rebuilt);
  }

  boolean rebuiltHasDirectory(String topDirectory) {
    return rebuilt.toInstalledLayout(release).hasDirectory(topDirectory)
        || rebuilt.emptyDirectories().stream()
            .anyMatch(directory -> directory.startsWith(topDirectory));
  }

  boolean isBundledLibraryDirectory(String directory) {
    return AllowDeclaredNativeBinaryRule.isInBundledLibraryDirectory(release, directory);
  }

  /// Returns a harmless explanation, such as changed line endings, for why a file differs between
  /// the published and rebuilt wheels. Returns empty if there is none.
  Optional<HarmlessDifferenceRuleRegistry.RuleMatch> findHarmlessExplanation(String pathInWheel) {
    return Optional.ofNullable(installPathsByMember.get(pathInWheel))
        .flatMap(path -> HarmlessDifferenceRuleRegistry.findMatchingRule(fileTrees, path));
  }

  VerificationFinding addFingerprint(VerificationFinding finding) {
    String installPath = installPathsByMember.getOrDefault(finding.path(), finding.path());
    return fileTrees.attachFingerprint(
        fileTrees.attachMatchingSdistPath(finding, installPath), published, installPath);
  }

  boolean isNeverLoaded(String member) {
    return installPathsByMember.containsKey(member)
        && !differsInType(member)
        && NonRuntimeFileDetector.isNeverLoaded(
            fileTrees, installPathsByMember.getOrDefault(member, ""));
  }

  /// Returns the path relative to the wheel's `.dist-info` directory, or an empty string for a file
  /// outside that directory.
  String pathInDistInfo(String path) {
    return distInfoDirectories.contains(ArchiveMemberPaths.topLevelDirectory(path))
        ? path.substring(path.indexOf('/') + 1)
        : "";
  }

  boolean hasSameLines(String path) {
    return published.hasSameLines(rebuilt, path);
  }

  boolean differsInType(String path) {
    return published.isSymlink(path) != rebuilt.isSymlink(path);
  }

  /// Returns descriptions of the suspicious symbols and strings that a binary has in the published
  /// wheel but not in the rebuilt wheel.
  List<String> findSuspiciousSymbolsAndStrings(String path) {
    return AllowRebuiltBinaryDifferenceRules.findSuspiciousAdditions(
        fileTrees, installPathsByMember.getOrDefault(path, ""));
  }

  /// Compares the published and rebuilt machine code of the file that `finding` is about, and
  /// returns the finding with the result attached.
  ///
  /// @param bundledLibraries the paths of the shared libraries that auditwheel added to the
  ///   published wheel
  VerificationFinding compareMachineCode(
      MachineCodeProver prover, VerificationFinding finding, List<String> bundledLibraries) {
    String path = finding.path();
    if (!finding.isUnprovenMachineCode()
        || !published.hasFile(path)
        || !rebuilt.hasFile(path)
        || !AllowRebuiltBinaryDifferenceRules.isCompiledElfInBothWheels(
            fileTrees, installPathsByMember.getOrDefault(path, ""))) {
      return finding;
    }
    JvmHeapTrimmer.collectGarbageIfHeapGrew();
    byte[] publishedBytes =
        published.readBytes(path, AllowRebuiltBinaryDifferenceRules.MAX_BINARY_BYTES).orElseThrow();
    byte[] rebuiltBytes =
        rebuilt.readBytes(path, AllowRebuiltBinaryDifferenceRules.MAX_BINARY_BYTES).orElseThrow();
    List<String> installedPaths =
        published.paths().stream()
            .map(member -> installPathsByMember.getOrDefault(member, member))
            .toList();
    AuditwheelBundledLibraries bundle =
        path.equals(installPathsByMember.get(path))
            ? AuditwheelBundledLibraries.of(path, bundledLibraries, installedPaths)
            : AuditwheelBundledLibraries.NONE;
    ElfEquivalenceResult comparison = prover.compare(publishedBytes, rebuiltBytes, bundle);
    return (comparison.isProven()
            ? new VerificationFinding(FindingType.EQUIVALENT_CODE, path, true, true, List.of())
            : finding)
        .withMachineCodeReport(
            MachineCodeDiffFormatter.createReport(comparison, publishedBytes, rebuiltBytes),
            MachineCodeDiffFormatter.formatFunctionDiffs(path, comparison));
  }
}
