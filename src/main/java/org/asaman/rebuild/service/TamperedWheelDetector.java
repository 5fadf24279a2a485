package org.asaman.rebuild.service;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.asaman.build.plan.buildrecord.WheelRebuildRequest;
import org.asaman.formats.archive.ZipArchive;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.problem.Message;
import org.asaman.gate.facts.ArchiveDifference;
import org.asaman.gate.facts.FindingType;
import org.asaman.gate.facts.VerificationFinding;
import org.asaman.gate.facts.VerificationFindingDetail;
import org.asaman.gate.facts.VerificationMessageFormatter;
import org.asaman.gate.facts.VerificationResultCause;
import org.asaman.gate.facts.WheelMatchLevel;
import org.asaman.gate.facts.WheelToSdistComparisonResult;
import org.asaman.host.project.WheelWithBuildRecord;
import org.asaman.rebuild.reproducibility.WheelReproducibilityResult;

/// Distinguishes a locally built wheel that was modified after the build from a wheel whose build
/// is not reproducible.
final class TamperedWheelDetector {

  private TamperedWheelDetector() {}

  /// Returns true if a locally built wheel appears to have been modified after it was built.
  static boolean isTampered(
      WheelRebuildRequest request, WheelReproducibilityResult reproducibility) {
    // Two rebuilds must match each other but differ from the wheel. A different compiler or Python
    // must also be ruled out as the cause.
    return reproducibility.differsFromConsistentRebuilds()
        && (request
                .plan()
                .toolchain()
                .filter(toolchain -> toolchain.spec().isHermetic())
                .isPresent()
            || reproducibility.causes().stream()
                .allMatch(cause -> cause.inputDifferences().isEmpty()));
  }

  static WheelToSdistComparisonResult createTamperedResult(
      WheelWithBuildRecord wheel, WheelReproducibilityResult reproducibility, List<Hint> hints) {
    Message message =
        Message.of(wheel.wheel() + " was changed")
            .withCause("two rebuilds from source match each other, but not this wheel")
            .withHints(hints);
    return WheelToSdistComparisonResult.ofFailure(
            WheelMatchLevel.DIFFERS, message, VerificationResultCause.CHANGED)
        .withFindings(createFindings(wheel, reproducibility));
  }

  /// Describes the most suspicious file or line that was added to the wheel, compared with two
  /// identical rebuilds. Returns empty if no addition can be shown.
  static Optional<String> describeAddedContent(
      WheelWithBuildRecord wheel, WheelReproducibilityResult reproducibility) {
    // Report additions even if the wheel's build record names a different Python or compiler,
    // because the record could be forged.
    List<VerificationFinding> additions =
        createFindings(wheel, reproducibility).stream()
            .filter(finding ->
                finding.messageDetail().isPresent() || finding.type() == FindingType.ADDED_FILE)
            .toList();
    return (additions.isEmpty() || !reproducibility.differsFromConsistentRebuilds())
        ? Optional.empty()
        : Optional.of(VerificationMessageFormatter.summarizeWorstFinding(additions));
  }

  private static List<VerificationFinding> createFindings(
      WheelWithBuildRecord wheel, WheelReproducibilityResult reproducibility) {
    List<VerificationFinding> findings = new ArrayList<>();
    Set<String> wheelPaths = Set.copyOf(ZipArchive.listFileNames(wheel.wheel()).orElse(List.of()));
    reproducibility.causes().stream()
        .flatMap(cause -> cause.differences().stream())
        .distinct()
        .filter(difference ->
            difference.kind() != ArchiveDifference.Kind.ARCHIVE
                && difference.kind() != ArchiveDifference.Kind.RECORD)
        .collect(
            Collectors.groupingBy(ArchiveDifference::member, TreeMap::new, Collectors.toList()))
        .forEach((path, differences) ->
            findings.add(createFinding(path, differences, wheelPaths.contains(path))));
    return findings;
  }

  private static VerificationFinding createFinding(
      String path, List<ArchiveDifference> differences, boolean isInWheel) {
    return differences.getFirst().kind() == ArchiveDifference.Kind.MEMBER
        ? new VerificationFinding(
            isInWheel ? FindingType.ADDED_FILE : FindingType.MISSING_CONTENT,
            path,
            isInWheel,
            !isInWheel,
            List.of())
        : new VerificationFinding(FindingType.CHANGED_FILE, path, true, true, differences)
            .withMessageDetail(
                VerificationFinding.findFirstAddedLine(differences)
                    .map(VerificationFindingDetail.AddedLine::new));
  }
}
