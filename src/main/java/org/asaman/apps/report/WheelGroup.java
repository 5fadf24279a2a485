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
import org.asaman.proof.model.Artifact;
import org.asaman.proof.model.Cause;
import org.asaman.proof.model.Finding;
import org.asaman.proof.model.Preview;
import org.asaman.proof.model.RepositoryOutcome;
import org.asaman.proof.model.Result;
import org.asaman.proof.model.ResultText;
import org.asaman.proof.model.Rule;
import org.asaman.proof.model.Screening;
import org.asaman.proof.model.VerificationResult;
import org.asaman.proof.model.WheelOutcome;
import org.asaman.proof.policy.DecidedWheel;
import org.asaman.proof.policy.Decision;
import org.asaman.proof.policy.Review;
import org.asaman.proof.policy.Ruling;

/// Wheels of one release with the same decision and findings at one link. Reports show them once.
///
/// @param files the open findings, the worst first
public record WheelGroup(
    List<DecidedWheel> wheels,
    Decision<?> decision,
    VerificationResultLabel word,
    String summary,
    List<Finding> files) {
  static final Comparator<WheelGroup> WORST_FIRST =
      Comparator.comparing((WheelGroup group) -> !group.differs())
          .thenComparing(group -> !group.first().isAltered())
          .thenComparing(WheelGroup::worst, Finding.WORST_FIRST);

  /// Keeps the order of the items.
  static <T> Stream<List<T>> alike(Stream<T> items, Function<T, ?> key) {
    Map<Object, List<T>> groups = new LinkedHashMap<>();
    items.forEach(
        item -> groups.computeIfAbsent(key.apply(item), _ -> new ArrayList<>()).add(item));
    return groups.values().stream();
  }

  static Stream<WheelGroup> ofFailingWheels(List<DecidedWheel> all) {
    return alike(all.stream().filter(one -> one.wheel().fails()), one -> of(List.of(one)).key())
        .map(WheelGroup::of);
  }

  /// One group for the wheels of a release, even if their findings differ. A finding that reads
  /// like an earlier one is left out.
  static List<WheelGroup> byRelease(List<WheelGroup> groups) {
    return alike(
            groups.stream(),
            group ->
                group.needsSummary() || group.repository().isPresent()
                    ? group
                    : List.of(group.subject(), group.word))
        .map(WheelGroup::joined)
        .toList();
  }

  private static WheelGroup joined(List<WheelGroup> groups) {
    WheelGroup first = groups.getFirst();
    if (groups.size() == 1) {
      return first;
    }
    List<Finding> files =
        alike(
                groups.stream().flatMap(group -> group.files.stream()),
                file -> List.of(CodeText.headline(file), Preview.of(file, Preview.STORED)))
            .map(List::getFirst)
            .sorted(Finding.WORST_FIRST)
            .toList();
    return new WheelGroup(
        groups.stream().flatMap(group -> group.wheels.stream()).toList(),
        first.decision,
        first.word,
        CodeText.headline(files.getFirst()) + ResultText.andMore(files.size() - 1),
        files);
  }

  static List<WheelGroup> ofRepositories(List<DecidedWheel> all) {
    return alike(
            all.stream().filter(one -> one.source().isPresent()),
            one -> List.of(one.result().subject(), one.source()))
        .map(same -> {
          Decision<RepositoryOutcome> decision = same.getFirst().source().orElseThrow();
          RepositoryOutcome open = decision.open();
          return new WheelGroup(same, decision, open.word(), open.summary(), open.files());
        })
        .sorted(Comparator.comparing(group -> CodeText.worstRole(group.files)))
        .toList();
  }

  private static WheelGroup of(List<DecidedWheel> same) {
    VerificationResult wheel = same.getFirst().result();
    Decision<WheelOutcome> decision = same.getFirst().wheel();
    List<Finding> files = new ArrayList<>(decision.open().withoutNotes());
    decision.review().open().stream()
        .filter(one -> one.check() == AcceptedFinding.Check.UPDATE)
        .forEach(one -> one.finding().ifPresent(files::add));
    files.removeIf(
        one -> wheel.result() == Result.DIFFERS && one.concern().result() == Result.REPACKED);
    files.sort(Finding.WORST_FIRST);
    return new WheelGroup(
        same, decision, wheel.outcome().word(), summary(wheel, decision.review(), files), files);
  }

  /// The outcome's own summary may name a file that is accepted by now.
  private static String summary(VerificationResult wheel, Review review, List<Finding> files) {
    boolean restated =
        !review.accepted().isEmpty()
            || files.stream()
                .map(Finding::rule)
                .anyMatch(Set.of(Rule.CHANGED_SINCE_ACCEPTED, Rule.NEW_IN_UPDATE)::contains);
    if (restated
        && !review.open().isEmpty()
        && review.open().stream().allMatch(one -> one.finding().isPresent())) {
      return CodeText.headline(files.getFirst()) + ResultText.andMore(files.size() - 1);
    }
    if (wheel.outcome() instanceof Screening screening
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
    List<Finding> shown = files.stream().map(file -> file.identified(Optional.empty())).toList();
    return List.of(subject(), word, summary, decision.ruling(), listedAt(), shown);
  }

  /// What fails without a finding, such as a moved tag, may hold any code.
  private Finding worst() {
    List<Finding> all =
        files.isEmpty() && repository().isEmpty() ? first().deepestCheck().withoutNotes() : files;
    return all.isEmpty() ? Finding.of(Rule.MACHINE_CODE, "") : all.getFirst();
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

  VerificationResult first() {
    return wheels.getFirst().result();
  }

  Artifact artifact() {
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
        && first().has(Cause.NO_SDIST)
        && files.isEmpty()
        && word == VerificationResultLabel.UNKNOWN
        && !isUnconfirmed();
  }

  /// Says that the sdist has code that may explain the findings of a screen.
  Optional<String> hook() {
    return decision.open() instanceof Screening screen && !files.isEmpty()
        ? screen
            .buildHook()
            .map(name ->
                "the source distribution has a build hook ("
                    + name
                    + "), which may write such files")
        : Optional.empty();
  }

  boolean isUnconfirmed() {
    return decision.ruling() == Ruling.UNCONFIRMED;
  }

  /// Whether the summary already names the first file and what is wrong with it.
  boolean summaryNamesFirstFile() {
    return !files.isEmpty() && summary.startsWith(CodeText.headline(files.getFirst()));
  }

  /// Whether the summary says more than the files do.
  boolean needsSummary() {
    return !summaryNamesFirstFile() || first().votes().isPresent();
  }

  /// What is left open, if the group is about the link to the commit.
  Optional<RepositoryOutcome> repository() {
    return decision.open() instanceof RepositoryOutcome open ? Optional.of(open) : Optional.empty();
  }

  List<RepositoryOutcome.Obstacle> obstacles() {
    return repository().map(RepositoryOutcome::obstacles).orElse(List.of());
  }

  /// The repository and commit, in words.
  Optional<String> source() {
    return repository()
        .flatMap(RepositoryOutcome::source)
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
