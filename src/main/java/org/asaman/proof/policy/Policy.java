package org.asaman.proof.policy;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.asaman.formats.config.BooleanVerificationSetting;
import org.asaman.formats.config.VerificationConfig;
import org.asaman.formats.config.VerificationResultLabel;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.requirements.Release;
import org.asaman.proof.model.Artifact;
import org.asaman.proof.model.Cause;
import org.asaman.proof.model.Coverage;
import org.asaman.proof.model.Finding;
import org.asaman.proof.model.NotRun;
import org.asaman.proof.model.Publication;
import org.asaman.proof.model.RebuildOutcome;
import org.asaman.proof.model.RepositoryOutcome;
import org.asaman.proof.model.Result;
import org.asaman.proof.model.Screening;
import org.asaman.proof.model.Strictness;
import org.asaman.proof.model.VerificationResult;
import org.asaman.proof.model.Votes;
import org.asaman.proof.model.WheelOutcome;
import org.asaman.proof.recipe.InputsUsed;

/// Turns outcomes, settings and accepted findings into decisions. Exit codes and the server follow
/// these alone. It reads and writes nothing.
///
/// @param require the worst result that passes
public record Policy(Result require, VerificationConfig config) {
  /// These are or may be faults of the run, files that the index has withdrawn, or own wheels that
  /// somebody changed.
  private static final Set<Cause> NEVER_ACCEPTED =
      Set.of(
          Cause.NO_ANSWER, Cause.UNREADABLE, Cause.NOT_IN_INDEX, Cause.OLD_PYTHON, Cause.CHANGED);

  /// The policy of the settings; a `require` from the command line overrides theirs.
  public static Policy of(Optional<VerificationResultLabel> require, VerificationConfig config) {
    return new Policy(require.or(config::require).map(Result::of).orElse(Result.COMPILED), config);
  }

  public Strictness strictness() {
    return config.isEnabled(BooleanVerificationSetting.STRICT)
        ? Strictness.STRICT
        : require != Result.COMPILED ? Strictness.NOTES_FAIL : Strictness.DEFAULT;
  }

  public boolean requiresRepository() {
    return config.isEnabled(BooleanVerificationSetting.REPOSITORY);
  }

  public Verification decide(List<VerificationResult> results, Coverage coverage) {
    return new Verification(results.stream().map(this::decide).toList(), coverage);
  }

  public DecidedWheel decide(VerificationResult found) {
    VerificationResult result = strictness().apply(found);
    Optional<Decision<RepositoryOutcome>> source =
        switch (result.source()) {
          case NotRun _ -> Optional.empty();
          case RepositoryOutcome outcome ->
              result
                  .artifact()
                  .release()
                  .filter(_ -> requiresRepository())
                  .map(release -> decideSource(result, release, outcome));
        };
    boolean verified = source.filter(one -> one.open().isVerified()).isPresent();
    return new DecidedWheel(result, decideWheel(result, verified), source);
  }

  /// The link from the sdist to the wheel: first the outcome, then exceptions, then accepted
  /// findings.
  private Decision<WheelOutcome> decideWheel(VerificationResult wheel, boolean sourceVerified) {
    Ruling ruling = byOutcome(wheel, sourceVerified);
    WheelOutcome found = wheel.deepestCheck();
    List<VerificationConfig.AllowEntry> exceptions = List.of();
    List<Objection> objections = new ArrayList<>();
    if (ruling == Ruling.FAILS || ruling == Ruling.UNCONFIRMED) {
      exceptions =
          exception(wheel)
              .filter(_ -> mayBeAllowed(wheel))
              // An exception for a release is about its published wheels, and not about any that
              // somebody builds.
              .filter(one ->
                  one.sha256().isPresent()
                      || wheel.attempt().inputs().isEmpty()
                      || wheel.publication().status() == Publication.Status.PUBLISHED)
              .stream()
              .toList();
      if (!exceptions.isEmpty()) {
        ruling = Ruling.ALLOWED;
      } else if (ruling == Ruling.FAILS && mayBeAccepted(wheel)) {
        objections.addAll(Objection.ofWheel(wheel, require, strictness()));
      } else {
        return new Decision<>(ruling, found, List.of(), Review.NONE);
      }
    }
    if (strictness() == Strictness.STRICT) {
      objections.addAll(Objection.ofUpdate(wheel));
    }
    if (objections.isEmpty()) {
      return new Decision<>(ruling, found, exceptions, Review.NONE);
    }
    Review review = Review.of(wheel, objections, config.acceptedFindings());
    Set<Finding> accepted = review.acceptedFindings();
    WheelOutcome open =
        found.with(found.findings().stream().filter(one -> !accepted.contains(one)).toList());
    return new Decision<>(
        review.isSettled() ? Ruling.ACCEPTED : Ruling.FAILS, open, List.of(), review);
  }

  private Ruling byOutcome(VerificationResult wheel, boolean sourceVerified) {
    boolean confirmed = wheel.votes().map(Votes::suffice).orElse(true);
    boolean pure = wheel.artifact().filename().endsWith("-none-any.whl");
    return switch (wheel.outcome()) {
      case RebuildOutcome rebuild
          when !rebuild.result().isAsGoodAs(require) || strictness().refusesProof(rebuild) ->
          Ruling.FAILS;
      case RebuildOutcome _ -> confirmed ? Ruling.PASSES : Ruling.UNCONFIRMED;
      case Screening screening ->
          rank(screening).isAsGoodAs(require) ? Ruling.PASSES : Ruling.FAILS;
      case NotRun _ when wheel.has(Cause.QUARANTINED) -> Ruling.FAILS;
      // The wheel has no sdist, and the commit explains it.
      case NotRun _
          when wheel.isComparedWithCommit()
              && sourceVerified
              && confirmed
              && bestWithoutRebuild(!pure).isAsGoodAs(require) ->
          Ruling.PASSES;
      case NotRun _ when wheel.has(Cause.NO_WHEEL) || wheel.hasInputs(InputsUsed.Kind.HASH_ONLY) ->
          Ruling.NOT_COUNTED;
      case NotRun _ ->
          confirmed || wheel.votes().orElseThrow().fromHere() ? Ruling.FAILS : Ruling.UNCONFIRMED;
    };
  }

  private static Result rank(Screening screening) {
    return screening.isTraced() ? bestWithoutRebuild(screening.hasMachineCode()) : Result.DIFFERS;
  }

  static Result bestWithoutRebuild(boolean hasMachineCode) {
    return hasMachineCode ? Result.COMPILED : Result.REPACKED;
  }

  /// An exception names the wheel's result, or the one that it ranks as.
  private Optional<VerificationConfig.AllowEntry> exception(VerificationResult wheel) {
    List<VerificationResultLabel> words =
        wheel.outcome() instanceof Screening screening
            ? List.of(screening.word(), rank(screening).word(), VerificationResultLabel.DIFFERS)
            : List.of(wheel.result().word(), wheel.result().withoutProof().word());
    Artifact file = wheel.artifact();
    Optional<VerificationConfig.AllowEntry> named =
        file.release().flatMap(release -> exception(release, words, file.sha256()));
    return named.isEmpty() && wheel.has(Cause.DIRECT_REFERENCE)
        ? config.findUnversionedAllowEntry(ProjectName.of(file.name()))
        : named;
  }

  private Optional<VerificationConfig.AllowEntry> exception(
      Release release, List<VerificationResultLabel> words, String sha256) {
    return words.stream()
        .flatMap(word -> config.findAllowEntry(release, word, sha256).stream())
        .findFirst();
  }

  private static boolean mayBeAllowed(VerificationResult wheel) {
    // That nothing is known here is no answer to builders who object.
    boolean disputed =
        wheel.outcome() instanceof NotRun
            && wheel.votes().filter(votes -> !votes.objections().isEmpty()).isPresent();
    return wheel.has(Cause.DIRECT_REFERENCE)
        || (wheel.artifact().release().isPresent()
            && !wheel.has(Cause.QUARANTINED)
            && !wheel.has(Cause.OTHER_INPUTS)
            && !wheel.has(Cause.NOT_IN_PLAN)
            && !wheel.isAltered()
            && !disputed);
  }

  private static boolean mayBeAccepted(VerificationResult wheel) {
    return mayBeAllowed(wheel)
        && NEVER_ACCEPTED.stream().noneMatch(wheel::has)
        && (!wheel.artifact().sha256().isEmpty() || wheel.has(Cause.DIRECT_REFERENCE));
  }

  /// The link from the commit to the sdist: first exceptions for generated paths, then accepted
  /// findings, then an exception for the release.
  private Decision<RepositoryOutcome> decideSource(
      VerificationResult wheel, Release release, RepositoryOutcome outcome) {
    List<VerificationConfig.AllowEntry> used = new ArrayList<>(config.allow());
    used.removeIf(one ->
        !one.name().equals(release.name())
            || outcome.files().stream().noneMatch(file -> allows(one, file)));
    RepositoryOutcome rest =
        outcome.without(file -> used.stream().anyMatch(one -> allows(one, file)), _ -> false);

    // Nobody knows what there is to accept until the release is read, and every host has answered.
    boolean unread = rest.isTemporary() || (rest.compared().isEmpty() && rest.source().isEmpty());
    Review review =
        unread || wheel.isAltered()
            ? Review.NONE
            : Review.of(wheel, Objection.ofRepository(rest), config.acceptedFindings());
    RepositoryOutcome open =
        rest.without(
            review.acceptedFindings()::contains,
            obstacle -> review.accepted().containsKey(Objection.ofObstacle(rest, obstacle)));
    if (review.isSettled()) {
      return new Decision<>(Ruling.ACCEPTED, open, used, review);
    }

    if (!open.isVerified()) {
      Optional<VerificationConfig.AllowEntry> exception =
          exception(
              release,
              List.of(open.word(), VerificationResultLabel.REPOSITORY_DIFFERS),
              open.file().sha256());
      if (exception.isEmpty()) {
        return new Decision<>(Ruling.FAILS, open, used, review);
      }
      used.add(exception.get());
    }
    return new Decision<>(used.isEmpty() ? Ruling.PASSES : Ruling.ALLOWED, open, used, Review.NONE);
  }

  /// A wildcard never allows a change to a file that the commit has.
  private static boolean allows(VerificationConfig.AllowEntry exception, Finding file) {
    return exception.paths().stream()
        .anyMatch(path ->
            file.expected() ? path.text().equals(file.member()) : path.matches(file.member()));
  }
}
