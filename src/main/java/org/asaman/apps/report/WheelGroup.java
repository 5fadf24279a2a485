package org.asaman.apps.report;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.asaman.formats.requirements.Origin;
import org.asaman.proof.model.ContentOutcome;
import org.asaman.proof.model.Finding;
import org.asaman.proof.model.Result;
import org.asaman.proof.model.VerificationResult;
import org.asaman.proof.model.Votes;
import org.asaman.proof.verify.Decision;
import org.asaman.proof.verify.Verification;

/// Wheels of one release with the same result and findings. Reports show them once.
record WheelGroup(List<Verification.Entry> entries) {
  private record Key(
      String subject,
      String word,
      String summary,
      Decision decision,
      Optional<Origin> listedAt,
      List<Finding> files) {}

  /// Keeps the order of the entries.
  static List<WheelGroup> of(List<Verification.Entry> entries) {
    return entries.stream()
        .collect(Collectors.groupingBy(WheelGroup::key, LinkedHashMap::new, Collectors.toList()))
        .values()
        .stream()
        .map(WheelGroup::new)
        .toList();
  }

  private static Key key(Verification.Entry entry) {
    WheelGroup alone = new WheelGroup(List.of(entry));
    VerificationResult wheel = entry.wheel();
    return new Key(
        wheel.artifact().subject(),
        wheel.word(),
        alone.summary(),
        entry.decision(),
        wheel.listedAt(),
        alone.files());
  }

  VerificationResult wheel() {
    return entries.getFirst().wheel();
  }

  Decision decision() {
    return entries.getFirst().decision();
  }

  String summary() {
    if (decision().isFailure() && wheel().quick().filter(ContentOutcome::isTraced).isPresent()) {
      return "only a rebuild can give the result that you require: run without --quick";
    }
    String votes =
        wheel()
            .votes()
            .filter(all -> !all.suffice() && (!all.agreeing().isEmpty() || !all.fromHere()))
            .map(Votes::toString)
            .orElse("");
    return Stream.of(wheel().summary(), votes)
        .filter(text -> !text.isEmpty())
        .collect(Collectors.joining("; "));
  }

  /// The findings that an exception would accept, the worst first.
  List<Finding> files() {
    return wheel().findings().stream()
        .filter(finding ->
            wheel().result() != Result.DIFFERS || finding.concern().result() != Result.REPACKED)
        .sorted(Finding.WORST_FIRST)
        .toList();
  }

  /// Names the first wheel and counts the others.
  String names() {
    int more = entries.size() - 1;
    return wheel().artifact().filename()
        + (more == 0 ? "" : " and " + more + (more == 1 ? " more wheel" : " more wheels"));
  }
}
