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
import org.asaman.proof.model.Cause;
import org.asaman.proof.model.Difference;
import org.asaman.proof.model.Fact;
import org.asaman.proof.model.Finding;
import org.asaman.proof.model.Result;
import org.asaman.proof.model.ResultText;
import org.asaman.proof.model.Rule;
import org.asaman.proof.model.WheelOutcome;
import org.asaman.proof.stress.Verdict;

/// Tells an own wheel that somebody changed from one whose build is not reproducible.
final class ChangedWheel {

  private ChangedWheel() {}

  /// Two rebuilds agree, and no other compiler or Python can explain the difference.
  static boolean isShownBy(WheelRebuildRequest build, Verdict verdict) {
    return verdict.differsFromEqualRebuilds()
        && (build.plan().toolchain().filter(pinned -> pinned.spec().isHermetic()).isPresent()
            || verdict.causes().stream().allMatch(cause -> cause.inputs().isEmpty()));
  }

  static WheelOutcome outcome(WheelWithBuildRecord wheel, Verdict verdict, Optional<Hint> hint) {
    return WheelOutcome.of(
        Result.DIFFERS,
        wheel.wheel()
            + " was changed: two rebuilds agree with each other, and not with it"
            + hint.map(Hint::oneLine).map("; "::concat).orElse(""),
        List.of(Cause.CHANGED),
        List.of(),
        findings(wheel, verdict));
  }

  /// A record can falsely claim another Python or compiler, so what the wheel adds is shown all the
  /// same.
  static Optional<String> addition(WheelWithBuildRecord wheel, Verdict verdict) {
    List<Finding> added =
        findings(wheel, verdict).stream()
            .filter(one -> one.fact().isPresent() || one.rule() == Rule.ADDED_FILE)
            .toList();
    return (added.isEmpty() || !verdict.differsFromEqualRebuilds())
        ? Optional.empty()
        : Optional.of(ResultText.worst(added));
  }

  private static List<Finding> findings(WheelWithBuildRecord wheel, Verdict verdict) {
    List<Finding> files = new ArrayList<>();
    Set<String> members = Set.copyOf(ZipArchive.listFileNames(wheel.wheel()).orElse(List.of()));
    verdict.causes().stream()
        .flatMap(cause -> cause.differences().stream())
        .distinct()
        .filter(
            one -> one.kind() != Difference.Kind.ARCHIVE && one.kind() != Difference.Kind.RECORD)
        .collect(Collectors.groupingBy(Difference::member, TreeMap::new, Collectors.toList()))
        .forEach((path, lines) -> files.add(finding(path, lines, members.contains(path))));
    return files;
  }

  private static Finding finding(String path, List<Difference> lines, boolean inWheel) {
    return lines.getFirst().kind() == Difference.Kind.MEMBER
        ? new Finding(
            inWheel ? Rule.ADDED_FILE : Rule.MISSING_CONTENT, path, inWheel, !inWheel, List.of())
        : new Finding(Rule.CHANGED_FILE, path, true, true, lines)
            .naming(Finding.added(lines).map(Fact.AddedLine::new));
  }
}
