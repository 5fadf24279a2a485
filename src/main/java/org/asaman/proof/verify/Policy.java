package org.asaman.proof.verify;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.asaman.formats.config.VerifyConfig;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.requirements.Release;
import org.asaman.proof.model.Artifact;
import org.asaman.proof.model.Cause;
import org.asaman.proof.model.ContentOutcome;
import org.asaman.proof.model.Coverage;
import org.asaman.proof.model.RepositoryOutcome;
import org.asaman.proof.model.Result;
import org.asaman.proof.model.VerificationResult;
import org.asaman.proof.model.Votes;

/// Decides which results are good enough, for exit codes and for what a server offers. It reads and
/// writes nothing.
///
/// @param require the worst result that passes
public record Policy(Result require, VerifyConfig config) {
  /// These are or may be faults of the run, or files that the index has withdrawn.
  private static final Set<Cause> NEVER_ACCEPTED =
      Set.of(Cause.NO_ANSWER, Cause.UNREADABLE, Cause.NOT_IN_INDEX, Cause.OLD_PYTHON);

  /// The policy of the settings; a `require` from the command line overrides theirs.
  public static Policy of(Optional<String> require, VerifyConfig config) {
    return new Policy(require.or(config::require).map(Result::of).orElse(Result.COMPILED), config);
  }

  public Verification decide(List<VerificationResult> results, Coverage coverage) {
    return new Verification(results.stream().map(this::entry).toList(), coverage);
  }

  /// Whether notes fail. They do for all who ask for more than the default.
  public boolean isStrict() {
    return config.strict() || require != Result.COMPILED;
  }

  /// The result with the notes as this policy counts them.
  public VerificationResult view(VerificationResult wheel) {
    return isStrict() ? wheel.strictly() : wheel;
  }

  /// Whether releases must also agree with their repositories.
  public boolean requiresRepository() {
    return config.repository().enabled();
  }

  /// Decides on the wheel and on its repository.
  public Verification.Entry entry(VerificationResult result) {
    VerificationResult wheel = view(result);
    Decision plain = byExceptions(wheel);
    boolean acceptable =
        plain.equals(new Decision.Fails(true))
            && wheel.rebuild().causes().stream().noneMatch(NEVER_ACCEPTED::contains)
            && (!wheel.artifact().sha256().isEmpty()
                || wheel.rebuild().causes().contains(Cause.DIRECT_REFERENCE));
    Review review =
        plain.isFailure() && !acceptable
            ? Review.NONE
            : Review.of(
                wheel,
                Stream.of(
                        acceptable ? Objection.ofWheel(wheel, require) : List.<Objection>of(),
                        config.strict() ? Objection.ofUpdate(wheel) : List.<Objection>of())
                    .flatMap(List::stream)
                    .toList(),
                config.accepted());
    Decision decision =
        review.isSettled()
            ? new Decision.Settled()
            : review.open().isEmpty() ? plain : new Decision.Fails(true);
    return new Verification.Entry(wheel, decision, review, decideRepository(wheel));
  }

  private Optional<RepositoryDecision> decideRepository(VerificationResult wheel) {
    return wheel
        .repository()
        .filter(_ -> requiresRepository())
        .flatMap(outcome ->
            wheel
                .artifact()
                .release()
                .map(release -> RepositoryDecision.of(wheel, release, outcome, config)));
  }

  /// A wheel without a source distribution that the commit explains ranks like a traced one.
  private boolean passesByCommit(VerificationResult wheel) {
    return wheel.isComparedWithCommit()
        && wheel.votes().map(Votes::suffice).orElse(true)
        && (wheel.artifact().filename().endsWith("-none-any.whl")
                    ? Result.REPACKED
                    : Result.COMPILED)
                .compareTo(require)
            <= 0
        && decideRepository(wheel)
            .filter(one -> one.open().status() == RepositoryOutcome.Status.VERIFIED)
            .isPresent();
  }

  /// Decides on the link between the wheel and its source alone.
  public Decision decide(VerificationResult wheel) {
    return entry(wheel).decision();
  }

  private Decision byExceptions(VerificationResult wheel) {
    if (wheel.rebuild().causes().contains(Cause.QUARANTINED)) {
      return new Decision.Fails(false);
    }
    if (passesByCommit(wheel)) {
      return new Decision.Passes();
    }
    if (wheel.rebuild().causes().contains(Cause.NO_WHEEL)) {
      return new Decision.NotCounted();
    }
    if (wheel.quick().isPresent()) {
      return decide(wheel.artifact(), wheel.quick().get());
    }
    Result result = wheel.result();
    boolean good = result.compareTo(require) <= 0;
    boolean unconfirmed =
        wheel
            .votes()
            .filter(votes ->
                !votes.suffice() && (good || (result == Result.UNKNOWN && !votes.fromHere())))
            .isPresent();
    if (good && !unconfirmed) {
      return new Decision.Passes();
    }
    // That nothing is known is no answer to builders who object.
    boolean disputed =
        result == Result.UNKNOWN
            && wheel.votes().filter(votes -> !votes.objections().isEmpty()).isPresent();
    Optional<Release> allowable =
        wheel.artifact().release().filter(_ -> !wheel.isAltered() && !disputed);
    Optional<ProjectName> direct =
        wheel.rebuild().causes().contains(Cause.DIRECT_REFERENCE)
            ? Optional.of(ProjectName.of(wheel.artifact().name()))
            : Optional.empty();
    return allowable
        .flatMap(release -> config.exception(release, result.toString(), wheel.artifact().sha256()))
        .or(() ->
            allowable.flatMap(release ->
                config.exception(
                    release, result.withoutProof().toString(), wheel.artifact().sha256())))
        .or(() -> direct.flatMap(config::exceptionWithoutVersion))
        .<Decision>map(Decision.Allowed::new)
        .orElse(
            unconfirmed
                ? new Decision.Unconfirmed()
                : new Decision.Fails(allowable.isPresent() || direct.isPresent()));
  }

  /// Without a build, a wheel ranks as `repacked` at best, and with machine code as `compiled`. An
  /// exception for its rank covers it too.
  private Decision decide(Artifact wheel, ContentOutcome contents) {
    Result traced = contents.hasMachineCode() ? Result.COMPILED : Result.REPACKED;
    Result rank = contents.isTraced() ? traced : Result.DIFFERS;
    if (rank.compareTo(require) <= 0) {
      return new Decision.Passes();
    }
    return Stream.of(contents.word(), rank.toString(), Result.DIFFERS.toString())
        .flatMap(word ->
            wheel
                .release()
                .flatMap(release -> config.exception(release, word, wheel.sha256()))
                .stream())
        .findFirst()
        .<Decision>map(Decision.Allowed::new)
        .orElse(new Decision.Fails(true));
  }
}
