package org.asaman.proof.check.rebuild;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.Problem;
import org.asaman.formats.problem.ProblemFormatter;
import org.asaman.proof.input.HostedWheels;
import org.asaman.proof.input.Original;
import org.asaman.proof.model.Artifact;
import org.asaman.proof.model.Cause;
import org.asaman.proof.model.Failure;
import org.asaman.proof.model.Publication;
import org.asaman.proof.model.Result;
import org.asaman.proof.model.VerificationResult;
import org.asaman.proof.model.WheelOutcome;
import org.asaman.proof.recipe.RebuildAttempt;
import org.asaman.proof.recipe.Rebuilt;

/// How far the work on one wheel came. Its result says so, even if a step fails.
final class RebuildState {
  final Original original;
  final HostedWheels hostedWheels;
  private final long began = System.nanoTime();
  Optional<HostedWheel> asked = Optional.empty();
  Optional<Instant> uploaded = Optional.empty();
  Optional<BuildDate> buildDate = Optional.empty();
  boolean published = true;
  int tries;
  Optional<String> unstableRust = Optional.empty();
  Optional<String> image = Optional.empty();

  /// The Python to install, if the tools of the wheel's time failed and only newer ones are here.
  Optional<String> olderPython = Optional.empty();

  RebuildState(Original original, HostedWheels hostedWheels) {
    this.original = original;
    this.hostedWheels = hostedWheels;
  }

  Optional<Instant> lockedTime() {
    return original instanceof Original.Published listed ? listed.lockedTime() : Optional.empty();
  }

  /// What is said where there is nothing to compare.
  VerificationResult failed(Problem problem) {
    if (problem instanceof Problem.BadInterpreter && original instanceof Original.ByRecipe) {
      throw new AsamanException(problem);
    }
    Failure failure = Failure.of(problem);
    Cause cause = failure.cause();
    boolean other = failure.contradicts();
    published &= !(other && original instanceof Original.Published);
    List<String> lines = new ArrayList<>(ProblemFormatter.lines(problem));
    olderPython
        .filter(_ -> cause == Cause.BUILD_FAILS || cause == Cause.NO_TOOLS)
        .ifPresent(minor ->
            lines.set(
                0, lines.getFirst() + "; it is older than your Python, so " + howToGet(minor)));
    unstableRust
        .filter(_ -> cause == Cause.BUILD_FAILS)
        .ifPresent(why -> lines.set(0, lines.getFirst() + "; " + why));
    buildDate.flatMap(BuildDate::remark).ifPresent(lines::add);
    return notCompared(cause, other, lines);
  }

  static String howToGet(String minor) {
    return "run uv python install " + minor + " (if you pass --python, name that one too)";
  }

  VerificationResult notCompared(Cause cause, boolean isOther, List<String> lines) {
    boolean other = isOther;
    List<String> remarks = new ArrayList<>();
    if (original instanceof Original.OnDisk file) {
      Optional<String> own = Optional.of(file.digest().hash());
      // Whether it is the published one needs no source to be told.
      try {
        Optional<String> hosted = hostedWheels.sha256(file);
        if (!hosted.equals(own)) {
          published = false;
          remarks.add(Publication.mismatch(hosted));
          other = other || hosted.isPresent();
        }
      } catch (AsamanException _) {
        // The index does not answer, which is told.
      }
    }
    remarks.addAll(lines);
    return result(
        WheelOutcome.of(
            original.release(),
            other ? Result.DIFFERS : Result.UNKNOWN,
            List.of(cause),
            remarks,
            List.of()),
        Optional.empty());
  }

  VerificationResult result(WheelOutcome outcome, Optional<Rebuild> nearest) {
    nearest.ifPresent(found -> hostedWheels.store().indexBySha256(found.judged().made().digest()));
    Artifact artifact =
        asked
            .map(wheel -> Artifact.of(wheel.name(), wheel.digest().hash()))
            .orElseGet(() ->
                switch (original) {
                  case Original.Published wheel -> Artifact.of(wheel.name(), wheel.sha256());
                  case Original.OnDisk wheel -> Artifact.of(wheel.name(), "");
                  case Original.ByRecipe _ -> Artifact.of(original.release());
                });
    return VerificationResult.of(artifact, outcome)
        .with(
            new Publication(
                published ? Publication.Status.PUBLISHED : Publication.Status.ALTERED,
                asked.filter(_ -> published).flatMap(wheel -> hostedWheels.publisher(wheel.name())),
                uploaded))
        .with(
            new RebuildAttempt(
                asked.flatMap(wheel -> wheel.facts().generator()).map(Object::toString).orElse(""),
                nearest.map(Rebuild::recipe),
                nearest.map(found -> Rebuilt.of(found.judged().made())),
                image,
                tries,
                Duration.ofNanos(System.nanoTime() - began)));
  }
}
