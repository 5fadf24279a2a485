package org.asaman.proof.check.rebuild;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import org.asaman.formats.requirements.Release;
import org.asaman.formats.wheel.WheelName;
import org.asaman.proof.compare.JvmHeapTrimmer;
import org.asaman.proof.compare.MachineCodeReportFactory;
import org.asaman.proof.machine.AuditwheelBundledLibraries;
import org.asaman.proof.machine.ElfEquivalenceProver;
import org.asaman.proof.machine.ElfEquivalenceResult;
import org.asaman.proof.model.FindingType;
import org.asaman.proof.model.VerificationFinding;
import org.asaman.proof.project.StaticallyAnalyzedProject;
import org.asaman.proof.rules.DeclaredMachineCodeRule;
import org.asaman.proof.rules.HarmlessDifferenceRuleRegistry;
import org.asaman.proof.rules.NeverLoadedFileDetector;
import org.asaman.proof.rules.PublishedAndExpectedFileTrees;
import org.asaman.proof.rules.RebuiltMachineCodeRules;
import org.asaman.proof.same.WheelEquivalenceCheck;
import org.asaman.proof.tree.ArchiveMemberPaths;
import org.asaman.proof.tree.PathMappedFileTree;
import org.asaman.proof.tree.WheelFileTree;

/// A published wheel, its rebuild, and their source distribution.
final class PublishedAndRebuiltWheels {

  final WheelFileTree published;
  final WheelFileTree rebuilt;
  final SdistPathsByHash sdist;
  private final PublishedAndExpectedFileTrees sides;
  private final Release release;
  private final List<String> infoFolders;

  /// Where each file gets installed. One whose place is not clear has no entry.
  private final Map<String, String> places = new HashMap<>();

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
    PathMappedFileTree found = published.installed(name.release());
    PathMappedFileTree expected = rebuilt.installed(name.release());
    sides = PublishedAndExpectedFileTrees.ofRebuild(name, found, expected, source);
    infoFolders = List.of(published.infoFolder(name.release()), rebuilt.infoFolder(name.release()));
    expected.origins().forEach((path, member) -> places.put(member, path));
    places.keySet().removeIf(published::has);
    found.origins().forEach((path, member) -> places.put(member, path));
  }

  Set<WheelEquivalenceCheck.Mismatch> mismatches() {
    return WheelEquivalenceCheck.mismatches(release, published, rebuilt);
  }

  boolean rebuildsFolder(String top) {
    return rebuilt.installed(release).hasFolder(top)
        || rebuilt.emptyFolders().stream().anyMatch(folder -> folder.startsWith(top));
  }

  boolean isForLibraries(String folder) {
    return DeclaredMachineCodeRule.isLibrary(release, folder);
  }

  /// The rule that makes a difference a note.
  Optional<HarmlessDifferenceRuleRegistry.Explanation> excuse(String member) {
    return Optional.ofNullable(places.get(member))
        .flatMap(path -> HarmlessDifferenceRuleRegistry.explain(sides, path));
  }

  VerificationFinding identify(VerificationFinding finding) {
    String place = places.getOrDefault(finding.member(), finding.member());
    return sides.identify(sides.withNamesake(finding, place), published, place);
  }

  boolean isInert(String member) {
    return places.containsKey(member)
        && !differsInType(member)
        && NeverLoadedFileDetector.is(sides, places.getOrDefault(member, ""));
  }

  /// The path within the package's own `.dist-info`; empty for any other file.
  String infoName(String path) {
    return infoFolders.contains(ArchiveMemberPaths.top(path))
        ? path.substring(path.indexOf('/') + 1)
        : "";
  }

  boolean sameLines(String path) {
    return published.has(path)
        && rebuilt.has(path)
        && published.fingerprint(path).sameLines(rebuilt.fingerprint(path));
  }

  boolean differsInType(String path) {
    return published.isLink(path) != rebuilt.isLink(path);
  }

  /// What the published machine code has and the rebuilt one does not explain.
  List<String> unexplainedCode(String path) {
    return RebuiltMachineCodeRules.unexplained(sides, places.getOrDefault(path, ""));
  }

  /// Compares the instructions and data of a file that the rebuild compiled. Other findings stay as
  /// they are.
  ///
  /// @param libraries the bundled libraries that are findings of their own
  VerificationFinding prove(VerificationFinding finding, List<String> libraries) {
    String path = finding.member();
    if (!finding.isMachineCode()
        || !published.has(path)
        || !rebuilt.has(path)
        || !RebuiltMachineCodeRules.isCompiled(sides, places.getOrDefault(path, ""))) {
      return finding;
    }
    JvmHeapTrimmer.trim();
    byte[] left = published.content(path, RebuiltMachineCodeRules.MOST_BYTES).orElseThrow();
    byte[] right = rebuilt.content(path, RebuiltMachineCodeRules.MOST_BYTES).orElseThrow();
    AuditwheelBundledLibraries bundle =
        path.equals(places.get(path))
            ? AuditwheelBundledLibraries.of(
                path,
                libraries,
                published.paths().stream().map(one -> places.getOrDefault(one, one)).toList())
            : AuditwheelBundledLibraries.NONE;
    ElfEquivalenceResult comparison = ElfEquivalenceProver.compare(left, right, bundle);
    return (comparison.proven()
            ? new VerificationFinding(FindingType.EQUIVALENT_CODE, path, true, true, List.of())
            : finding)
        .with(
            MachineCodeReportFactory.of(comparison, left, right),
            MachineCodeReportFactory.listings(path, comparison));
  }
}
