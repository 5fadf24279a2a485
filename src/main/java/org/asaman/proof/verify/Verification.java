package org.asaman.proof.verify;

import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.asaman.formats.config.Accepted;
import org.asaman.formats.config.VerifyConfig;
import org.asaman.proof.model.Coverage;
import org.asaman.proof.model.VerificationResult;

/// The results of a run with the policy's decisions. Formats only print it.
public record Verification(List<Entry> entries, Coverage coverage, List<StaleException> stale) {
  public Verification(List<Entry> entries, Coverage coverage) {
    this(entries, coverage, List.of());
  }

  /// One result with the decisions on the wheel and on its repository.
  public record Entry(
      VerificationResult wheel,
      Decision decision,
      Review review,
      Optional<RepositoryDecision> repository) {
    public Entry(VerificationResult wheel, Decision decision) {
      this(wheel, decision, Review.NONE, Optional.empty());
    }

    /// Those of the wheel and of its repository.
    public Stream<Review> reviews() {
      return Stream.concat(Stream.of(review), repository.stream().map(RepositoryDecision::review));
    }

    /// The worse of the two decisions.
    public Decision overall() {
      return repository
          .map(RepositoryDecision::decision)
          .filter(other ->
              !decision.isFailure() && (other.isFailure() || decision instanceof Decision.Passes))
          .orElse(decision);
    }

    private Stream<VerifyConfig.Allowed> exceptions() {
      return Stream.concat(
          decision instanceof Decision.Allowed allowed
              ? Stream.of(allowed.exception())
              : Stream.empty(),
          repository.stream().flatMap(one -> one.exceptions().stream()));
    }
  }

  public boolean passes() {
    return entries.stream().noneMatch(entry -> entry.overall().isFailure());
  }

  public List<VerificationResult> results() {
    return entries.stream().map(Entry::wheel).toList();
  }

  /// The results with one kind of decision.
  public List<VerificationResult> with(Class<? extends Decision> kind) {
    return entries.stream()
        .filter(entry -> kind.isInstance(entry.decision()))
        .map(Entry::wheel)
        .toList();
  }

  /// The wheels that need a look, whatever their repository holds.
  public List<Entry> failures() {
    return entries.stream().filter(entry -> entry.decision().isFailure()).toList();
  }

  /// The exceptions that accept a result, each once.
  public List<VerifyConfig.Allowed> exceptions() {
    return entries.stream().flatMap(Entry::exceptions).distinct().toList();
  }

  /// The decisions that accept something in this run.
  public List<Accepted> accepted() {
    return entries.stream()
        .flatMap(Entry::reviews)
        .flatMap(review -> review.accepted().values().stream())
        .distinct()
        .toList();
  }

  /// Notes the exceptions of the settings that no longer apply.
  ///
  /// @param inputs the lock and requirements files of the run
  public Verification reviewing(VerifyConfig config, List<Path> inputs) {
    List<VerifyConfig.Allowed> used = exceptions();
    return new Verification(
        entries,
        coverage,
        config.allow().stream()
            .filter(exception -> !used.contains(exception))
            .flatMap(exception -> StaleException.of(exception, this, inputs).stream())
            .toList());
  }
}
