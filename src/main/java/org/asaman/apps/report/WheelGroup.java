package org.asaman.apps.report;

import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.asaman.formats.config.Accepted;
import org.asaman.formats.requirements.Origin;
import org.asaman.proof.model.FileRole;
import org.asaman.proof.model.Finding;
import org.asaman.proof.model.RepositoryOutcome;
import org.asaman.proof.model.Result;
import org.asaman.proof.model.ResultText;
import org.asaman.proof.model.Rule;
import org.asaman.proof.model.VerificationResult;
import org.asaman.proof.model.Votes;
import org.asaman.proof.verify.Decision;
import org.asaman.proof.verify.Objection;
import org.asaman.proof.verify.RepositoryDecision;
import org.asaman.proof.verify.Review;
import org.asaman.proof.verify.Verification;

/// Wheels of one release with the same result and findings. Reports show them once.
///
/// @param repository present if the group is about the repository, and not about the wheels
record WheelGroup(List<Verification.Entry> entries, Optional<RepositoryDecision> repository) {
  private WheelGroup(List<Verification.Entry> entries) {
    this(entries, Optional.empty());
  }

  /// All that needs a look. What was found comes before what could not be checked.
  static List<WheelGroup> failures(Verification verification) {
    return Stream.concat(
            of(verification.failures()).stream(),
            ofRepositories(verification).stream().filter(group -> group.decision().isFailure()))
        .sorted(
            Comparator.comparing((WheelGroup group) -> !group.differs())
                .thenComparing(group -> !group.wheel().isAltered())
                .thenComparing(WheelGroup::worst, Finding.WORST_FIRST))
        .toList();
  }

  /// A group for each comparison with a repository, the worst first.
  static List<WheelGroup> ofRepositories(Verification verification) {
    return verification.entries().stream()
        .filter(entry -> entry.repository().isPresent())
        .collect(
            Collectors.groupingBy(
                entry -> List.of(entry.wheel().artifact().subject(), entry.repository()),
                LinkedHashMap::new,
                Collectors.toList()))
        .values()
        .stream()
        .map(same -> new WheelGroup(same, same.getFirst().repository()))
        .sorted(
            Comparator.comparing(group ->
                group.files().stream()
                    .map(Finding::role)
                    .min(Comparator.naturalOrder())
                    .orElse(FileRole.CODE)))
        .toList();
  }

  /// What fails without a finding, such as a moved tag, may hold any code.
  private Finding worst() {
    return Stream.concat(
            files().stream(), repository.isPresent() ? Stream.empty() : wheel().findings().stream())
        .findFirst()
        .orElseGet(() -> Finding.of(Rule.MACHINE_CODE, "", Optional.empty()));
  }

  private boolean differs() {
    return open()
        .map(outcome -> outcome.status() == RepositoryOutcome.Status.DIFFERS)
        .orElse(
            wheel().result() == Result.DIFFERS
                || (wheel().result() == Result.UNKNOWN && !wheel().findings().isEmpty()));
  }

  /// What the comparison with the repository leaves open.
  Optional<RepositoryOutcome> open() {
    return repository.map(RepositoryDecision::open);
  }

  String word() {
    return open().map(RepositoryOutcome::word).orElse(wheel().word());
  }

  /// The repository and commit, in words.
  Optional<String> source() {
    return open()
        .flatMap(RepositoryOutcome::source)
        .map(source -> "repository: " + source.sentence());
  }

  /// The hashes that exceptions name; empty texts for unknown ones.
  List<String> hashes() {
    return open()
        .map(outcome ->
            List.of(outcome.compared().map(RepositoryOutcome.Compared::sha256).orElse("")))
        .orElseGet(() -> entries.stream().map(entry -> entry.wheel().artifact().sha256()).toList());
  }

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
        alone.files().stream().map(file -> file.identified(Optional.empty())).toList());
  }

  VerificationResult wheel() {
    return entries.getFirst().wheel();
  }

  Review review() {
    return repository.map(RepositoryDecision::review).orElse(entries.getFirst().review());
  }

  Decision decision() {
    return repository.map(RepositoryDecision::decision).orElse(entries.getFirst().decision());
  }

  String summary() {
    if (repository.isPresent()) {
      return repository.get().open().summary();
    }
    List<Objection> open = review().open();
    boolean restated =
        !review().accepted().isEmpty()
            || files().stream()
                .anyMatch(file ->
                    file.rule() == Rule.CHANGED_SINCE_ACCEPTED
                        || file.rule() == Rule.NEW_IN_UPDATE);
    if (restated && !open.isEmpty() && open.stream().allMatch(one -> one.finding().isPresent())) {
      return CodeText.headline(files().getFirst()) + ResultText.andMore(files().size() - 1);
    }
    if (decision().isFailure()
        && wheel()
            .quick()
            .filter(contents -> contents.isTraced() || (restated && files().isEmpty()))
            .isPresent()) {
      return "only a rebuild can give the result that you require: run without --quick";
    }
    String votes =
        wheel()
            .votes()
            .filter(all -> !all.suffice() && (!all.agreeing().isEmpty() || !all.fromHere()))
            .map(Votes::toString)
            .orElse("");
    return Stream.of(
            wheel().summary(),
            wheel().publication().earlierSdist().map(version -> version + " had one").orElse(""),
            votes)
        .filter(text -> !text.isEmpty())
        .collect(Collectors.joining("; "));
  }

  /// The findings that are not accepted, the worst first.
  List<Finding> files() {
    if (repository.isPresent()) {
      return repository.get().open().files();
    }
    Set<Finding> accepted = review().acceptedFindings();
    return Stream.concat(
            wheel().findings().stream(),
            review().open().stream()
                .filter(one -> one.check() == Accepted.Check.UPDATE)
                .flatMap(one -> one.finding().stream()))
        .filter(finding -> !finding.isNote() && !accepted.contains(finding))
        .filter(finding ->
            wheel().result() != Result.DIFFERS || finding.concern().result() != Result.REPACKED)
        .sorted(Finding.WORST_FIRST)
        .toList();
  }

  /// Names the first wheel and counts the others.
  String names() {
    if (repository.isPresent()) {
      return repository
          .get()
          .open()
          .compared()
          .map(RepositoryOutcome.Compared::filename)
          .orElse("");
    }
    int more = entries.size() - 1;
    return wheel().artifact().filename()
        + (more == 0 ? "" : " and " + more + (more == 1 ? " more wheel" : " more wheels"));
  }
}
