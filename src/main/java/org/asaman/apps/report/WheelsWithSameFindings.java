package org.asaman.apps.report;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;
import org.asaman.formats.config.AcceptedFinding;
import org.asaman.formats.config.VerificationResultLabel;
import org.asaman.formats.problem.ProblemFormatter;
import org.asaman.formats.requirements.LineLocation;
import org.asaman.proof.model.DistributionFileId;
import org.asaman.proof.model.FindingPreviewLineSelector;
import org.asaman.proof.model.FindingType;
import org.asaman.proof.model.GitRepositoryCheckResult;
import org.asaman.proof.model.MismatchOrFailureCause;
import org.asaman.proof.model.QuickCheckResult;
import org.asaman.proof.model.ResultAndFindingFormatter;
import org.asaman.proof.model.VerificationFinding;
import org.asaman.proof.model.WheelMatchLevel;
import org.asaman.proof.model.WheelToSdistStageResult;
import org.asaman.proof.model.WheelVerificationResult;
import org.asaman.proof.policy.OpenAndAcceptedViolations;
import org.asaman.proof.policy.PolicyDecisionStatus;
import org.asaman.proof.policy.VerificationPolicyDecision;
import org.asaman.proof.policy.WheelWithPolicyDecisions;

/// Wheels of one release with the same decision and findings at one link. Reports show them once.
///
/// @param files the open findings, the worst first
public record WheelsWithSameFindings(
    List<WheelWithPolicyDecisions> wheels,
    VerificationPolicyDecision<?> decision,
    VerificationResultLabel word,
    String summary,
    List<VerificationFinding> files) {
  static final Comparator<WheelsWithSameFindings> WORST_FIRST =
      Comparator.comparing((WheelsWithSameFindings group) -> !group.differs())
          .thenComparing(group -> !group.first().isAltered())
          .thenComparing(WheelsWithSameFindings::worst, VerificationFinding.WORST_FIRST);

  /// Keeps the order of the items.
  static <T> Stream<List<T>> alike(Stream<T> items, Function<T, ?> key) {
    Map<Object, List<T>> groups = new LinkedHashMap<>();
    items.forEach(
        item -> groups.computeIfAbsent(key.apply(item), _ -> new ArrayList<>()).add(item));
    return groups.values().stream();
  }

  static Stream<WheelsWithSameFindings> ofFailingWheels(List<WheelWithPolicyDecisions> all) {
    return alike(all.stream().filter(one -> one.wheel().fails()), one -> of(List.of(one)).key())
        .map(WheelsWithSameFindings::of);
  }

  /// One group for the wheels of a release, even if their findings differ. A finding that reads
  /// like an earlier one is left out.
  static List<WheelsWithSameFindings> byRelease(List<WheelsWithSameFindings> groups) {
    return alike(
            groups.stream(),
            group ->
                group.needsSummary() || group.repository().isPresent()
                    ? group
                    : List.of(group.subject(), group.word))
        .map(WheelsWithSameFindings::joined)
        .toList();
  }

  private static WheelsWithSameFindings joined(List<WheelsWithSameFindings> groups) {
    WheelsWithSameFindings first = groups.getFirst();
    if (groups.size() == 1) {
      return first;
    }
    List<VerificationFinding> files =
        alike(
                groups.stream().flatMap(group -> group.files.stream()),
                file ->
                    List.of(
                        FindingExcerptFormatter.headline(file),
                        FindingPreviewLineSelector.of(file, FindingPreviewLineSelector.STORED)))
            .map(List::getFirst)
            .sorted(VerificationFinding.WORST_FIRST)
            .toList();
    return new WheelsWithSameFindings(
        groups.stream().flatMap(group -> group.wheels.stream()).toList(),
        first.decision,
        first.word,
        FindingExcerptFormatter.headline(files.getFirst())
            + ResultAndFindingFormatter.andMore(files.size() - 1),
        files);
  }

  static List<WheelsWithSameFindings> ofRepositories(List<WheelWithPolicyDecisions> all) {
    return alike(
            all.stream().filter(one -> one.source().isPresent()),
            one -> List.of(one.result().subject(), one.source()))
        .map(same -> {
          VerificationPolicyDecision<GitRepositoryCheckResult> decision =
              same.getFirst().source().orElseThrow();
          GitRepositoryCheckResult open = decision.open();
          return new WheelsWithSameFindings(
              same, decision, open.word(), open.summary(), open.files());
        })
        .sorted(Comparator.comparing(group -> FindingExcerptFormatter.worstRole(group.files)))
        .toList();
  }

  private static WheelsWithSameFindings of(List<WheelWithPolicyDecisions> same) {
    WheelVerificationResult wheel = same.getFirst().result();
    VerificationPolicyDecision<WheelToSdistStageResult> decision = same.getFirst().wheel();
    List<VerificationFinding> files = new ArrayList<>(decision.open().withoutNotes());
    decision.review().open().stream()
        .filter(one -> one.check() == AcceptedFinding.Check.UPDATE)
        .forEach(one -> one.finding().ifPresent(files::add));
    files.removeIf(one ->
        wheel.result() == WheelMatchLevel.DIFFERS
            && one.concern().result() == WheelMatchLevel.REPACKED);
    files.sort(VerificationFinding.WORST_FIRST);
    return new WheelsWithSameFindings(
        same, decision, wheel.outcome().word(), summary(wheel, decision.review(), files), files);
  }

  /// The outcome's own summary may name a file that is accepted by now.
  private static String summary(
      WheelVerificationResult wheel,
      OpenAndAcceptedViolations review,
      List<VerificationFinding> files) {
    boolean restated =
        !review.accepted().isEmpty()
            || files.stream()
                .map(VerificationFinding::rule)
                .anyMatch(
                    Set.of(FindingType.CHANGED_SINCE_ACCEPTED, FindingType.NEW_IN_UPDATE)
                        ::contains);
    if (restated
        && !review.open().isEmpty()
        && review.open().stream().allMatch(one -> one.finding().isPresent())) {
      return FindingExcerptFormatter.headline(files.getFirst())
          + ResultAndFindingFormatter.andMore(files.size() - 1);
    }
    if (wheel.outcome() instanceof QuickCheckResult screening
        && (screening.isTraced() || (restated && files.isEmpty()))) {
      return "only a rebuild can give the result that you require: run without --quick";
    }
    List<String> parts = new ArrayList<>(List.of(wheel.summary()));
    wheel.publication().earlierSdist().ifPresent(version -> parts.add(version + " had one"));
    wheel
        .votes()
        .filter(all -> !all.suffice() && (!all.agreeing().isEmpty() || !all.fromHere()))
        .ifPresent(all -> parts.add(all.toString()));
    parts.remove("");
    return String.join("; ", parts);
  }

  private List<?> key() {
    List<VerificationFinding> shown =
        files.stream().map(file -> file.identified(Optional.empty())).toList();
    return List.of(subject(), word, summary, decision.ruling(), listedAt(), shown);
  }

  /// What fails without a finding, such as a moved tag, may hold any code.
  private VerificationFinding worst() {
    List<VerificationFinding> all =
        files.isEmpty() && repository().isEmpty() ? first().deepestCheck().withoutNotes() : files;
    return all.isEmpty() ? VerificationFinding.of(FindingType.MACHINE_CODE, "") : all.getFirst();
  }

  private boolean differs() {
    return Set.of(
                VerificationResultLabel.DIFFERS,
                VerificationResultLabel.UNEXPLAINED,
                VerificationResultLabel.REPOSITORY_DIFFERS)
            .contains(word)
        || (word == VerificationResultLabel.UNKNOWN
            && !first().deepestCheck().withoutNotes().isEmpty());
  }

  WheelVerificationResult first() {
    return wheels.getFirst().result();
  }

  DistributionFileId artifact() {
    return first().artifact();
  }

  String subject() {
    return first().subject();
  }

  Optional<LineLocation> listedAt() {
    return first().listedAt();
  }

  /// Whether there is no more to say than that the release has no sdist.
  boolean onlyLacksSdist() {
    return repository().isEmpty()
        && first().has(MismatchOrFailureCause.NO_SDIST)
        && files.isEmpty()
        && word == VerificationResultLabel.UNKNOWN
        && !isUnconfirmed();
  }

  /// Says that the sdist has code that may explain the findings of a screen.
  Optional<String> hook() {
    return decision.open() instanceof QuickCheckResult screen && !files.isEmpty()
        ? screen
            .buildHook()
            .map(name ->
                "the source distribution has a build hook ("
                    + name
                    + "), which may write such files")
        : Optional.empty();
  }

  boolean isUnconfirmed() {
    return decision.ruling() == PolicyDecisionStatus.UNCONFIRMED;
  }

  /// Whether the summary already names the first file and what is wrong with it.
  boolean summaryNamesFirstFile() {
    return !files.isEmpty()
        && summary.startsWith(FindingExcerptFormatter.headline(files.getFirst()));
  }

  /// Whether the summary says more than the files do.
  boolean needsSummary() {
    return !summaryNamesFirstFile() || first().votes().isPresent();
  }

  /// What is left open, if the group is about the link to the commit.
  Optional<GitRepositoryCheckResult> repository() {
    return decision.open() instanceof GitRepositoryCheckResult open
        ? Optional.of(open)
        : Optional.empty();
  }

  List<GitRepositoryCheckResult.Obstacle> obstacles() {
    return repository().map(GitRepositoryCheckResult::obstacles).orElse(List.of());
  }

  /// The repository and commit, in words.
  Optional<String> source() {
    return repository()
        .flatMap(GitRepositoryCheckResult::source)
        .map(one -> "repository: " + one.sentence());
  }

  /// That of the file that was compared; empty if it is unknown.
  String sha256() {
    return repository().map(open -> open.file().sha256()).orElse(artifact().sha256());
  }

  /// Names the first file and counts the others.
  String names() {
    String more =
        wheels.size() == 1
            ? ""
            : " and "
                + ProblemFormatter.pluralize(wheels.size() - 1, "more wheel")
                + (wheels.stream().map(one -> of(List.of(one)).key()).distinct().count() > 1
                        && !files.isEmpty()
                    ? ", whose findings are not all the same; -v shows each"
                    : "");
    return repository().map(open -> open.file().filename()).orElse(artifact().filename() + more);
  }
}
