package org.asaman.proof.verify;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.asaman.engine.plan.buildrecord.WheelRebuildRequest;
import org.asaman.engine.plan.buildrecord.WheelWithBuildRecord;
import org.asaman.formats.archive.ZipArchive;
import org.asaman.formats.problem.Hint;
import org.asaman.proof.model.ArchiveDifference;
import org.asaman.proof.model.FindingHeadlineDetail;
import org.asaman.proof.model.FindingType;
import org.asaman.proof.model.MismatchOrFailureCause;
import org.asaman.proof.model.ResultAndFindingFormatter;
import org.asaman.proof.model.VerificationFinding;
import org.asaman.proof.model.WheelMatchLevel;
import org.asaman.proof.model.WheelToSdistStageResult;
import org.asaman.proof.stress.WheelReproducibilityResult;

/// Tells an own wheel that somebody changed from one whose build is not reproducible.
final class TamperedWheelDetector {

  private TamperedWheelDetector() {}

  /// Two rebuilds agree, and no other compiler or Python can explain the difference.
  static boolean isShownBy(WheelRebuildRequest build, WheelReproducibilityResult verdict) {
    return verdict.differsFromEqualRebuilds()
        && (build.plan().toolchain().filter(pinned -> pinned.spec().isHermetic()).isPresent()
            || verdict.causes().stream().allMatch(cause -> cause.inputs().isEmpty()));
  }

  static WheelToSdistStageResult outcome(
      WheelWithBuildRecord wheel, WheelReproducibilityResult verdict, Optional<Hint> hint) {
    return WheelToSdistStageResult.of(
        WheelMatchLevel.DIFFERS,
        wheel.wheel()
            + " was changed: two rebuilds agree with each other, and not with it"
            + hint.map(Hint::oneLine).map("; "::concat).orElse(""),
        List.of(MismatchOrFailureCause.CHANGED),
        List.of(),
        findings(wheel, verdict));
  }

  /// A record can falsely claim another Python or compiler, so what the wheel adds is shown all the
  /// same.
  static Optional<String> addition(WheelWithBuildRecord wheel, WheelReproducibilityResult verdict) {
    List<VerificationFinding> added =
        findings(wheel, verdict).stream()
            .filter(one -> one.fact().isPresent() || one.rule() == FindingType.ADDED_FILE)
            .toList();
    return (added.isEmpty() || !verdict.differsFromEqualRebuilds())
        ? Optional.empty()
        : Optional.of(ResultAndFindingFormatter.worst(added));
  }

  private static List<VerificationFinding> findings(
      WheelWithBuildRecord wheel, WheelReproducibilityResult verdict) {
    List<VerificationFinding> files = new ArrayList<>();
    Set<String> members = Set.copyOf(ZipArchive.listFileNames(wheel.wheel()).orElse(List.of()));
    verdict.causes().stream()
        .flatMap(cause -> cause.differences().stream())
        .distinct()
        .filter(one ->
            one.kind() != ArchiveDifference.Kind.ARCHIVE
                && one.kind() != ArchiveDifference.Kind.RECORD)
        .collect(
            Collectors.groupingBy(ArchiveDifference::member, TreeMap::new, Collectors.toList()))
        .forEach((path, lines) -> files.add(finding(path, lines, members.contains(path))));
    return files;
  }

  private static VerificationFinding finding(
      String path, List<ArchiveDifference> lines, boolean inWheel) {
    return lines.getFirst().kind() == ArchiveDifference.Kind.MEMBER
        ? new VerificationFinding(
            inWheel ? FindingType.ADDED_FILE : FindingType.MISSING_CONTENT,
            path,
            inWheel,
            !inWheel,
            List.of())
        : new VerificationFinding(FindingType.CHANGED_FILE, path, true, true, lines)
            .naming(VerificationFinding.added(lines).map(FindingHeadlineDetail.AddedLine::new));
  }
}
