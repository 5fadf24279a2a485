package org.asaman.proof.check.rebuild;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.Problem;
import org.asaman.formats.problem.ProblemFormatter;
import org.asaman.proof.input.PublishedDistributionFetcher;
import org.asaman.proof.input.WheelToVerify;
import org.asaman.proof.model.DistributionFileId;
import org.asaman.proof.model.MismatchOrFailureCause;
import org.asaman.proof.model.VerificationErrorClassification;
import org.asaman.proof.model.WheelMatchLevel;
import org.asaman.proof.model.WheelPublicationInfo;
import org.asaman.proof.model.WheelToSdistStageResult;
import org.asaman.proof.model.WheelVerificationResult;
import org.asaman.proof.recipe.LocalRebuildSummary;
import org.asaman.proof.recipe.RebuiltWheelInfo;

/// How far the work on one wheel came. Its result says so, even if a step fails.
final class RebuildResultCollector {
  final WheelToVerify original;
  final PublishedDistributionFetcher hostedWheels;
  private final long began = System.nanoTime();
  Optional<InspectedPublishedWheel> asked = Optional.empty();
  Optional<Instant> uploaded = Optional.empty();
  Optional<EstimatedWheelBuildDate> buildDate = Optional.empty();
  boolean published = true;
  int tries;
  Optional<String> unstableRust = Optional.empty();
  Optional<String> image = Optional.empty();

  /// The Python to install, if the tools of the wheel's time failed and only newer ones are here.
  Optional<String> olderPython = Optional.empty();

  RebuildResultCollector(WheelToVerify original, PublishedDistributionFetcher hostedWheels) {
    this.original = original;
    this.hostedWheels = hostedWheels;
  }

  Optional<Instant> lockedTime() {
    return original instanceof WheelToVerify.Published listed
        ? listed.lockedTime()
        : Optional.empty();
  }

  /// What is said where there is nothing to compare.
  WheelVerificationResult failed(Problem problem) {
    if (problem instanceof Problem.BadInterpreter && original instanceof WheelToVerify.ByRecipe) {
      throw new AsamanException(problem);
    }
    VerificationErrorClassification failure = VerificationErrorClassification.of(problem);
    MismatchOrFailureCause cause = failure.cause();
    boolean other = failure.contradicts();
    published &= !(other && original instanceof WheelToVerify.Published);
    List<String> lines = new ArrayList<>(ProblemFormatter.lines(problem));
    olderPython
        .filter(_ ->
            cause == MismatchOrFailureCause.BUILD_FAILS || cause == MismatchOrFailureCause.NO_TOOLS)
        .ifPresent(minor ->
            lines.set(
                0, lines.getFirst() + "; it is older than your Python, so " + howToGet(minor)));
    unstableRust
        .filter(_ -> cause == MismatchOrFailureCause.BUILD_FAILS)
        .ifPresent(why -> lines.set(0, lines.getFirst() + "; " + why));
    buildDate.flatMap(EstimatedWheelBuildDate::remark).ifPresent(lines::add);
    return notCompared(cause, other, lines);
  }

  static String howToGet(String minor) {
    return "run uv python install " + minor + " (if you pass --python, name that one too)";
  }

  WheelVerificationResult notCompared(
      MismatchOrFailureCause cause, boolean isOther, List<String> lines) {
    boolean other = isOther;
    List<String> remarks = new ArrayList<>();
    if (original instanceof WheelToVerify.OnDisk file) {
      Optional<String> own = Optional.of(file.digest().hash());
      // Whether it is the published one needs no source to be told.
      try {
        Optional<String> hosted = hostedWheels.sha256(file);
        if (!hosted.equals(own)) {
          published = false;
          remarks.add(WheelPublicationInfo.mismatch(hosted));
          other = other || hosted.isPresent();
        }
      } catch (AsamanException _) {
        // The index does not answer, which is told.
      }
    }
    remarks.addAll(lines);
    return result(
        WheelToSdistStageResult.of(
            original.release(),
            other ? WheelMatchLevel.DIFFERS : WheelMatchLevel.UNKNOWN,
            List.of(cause),
            remarks,
            List.of()),
        Optional.empty());
  }

  WheelVerificationResult result(
      WheelToSdistStageResult outcome, Optional<RebuildRecipeWithResult> nearest) {
    nearest.ifPresent(found -> hostedWheels.store().indexBySha256(found.judged().made().digest()));
    DistributionFileId artifact =
        asked
            .map(wheel -> DistributionFileId.of(wheel.name(), wheel.digest().hash()))
            .orElseGet(() ->
                switch (original) {
                  case WheelToVerify.Published wheel ->
                      DistributionFileId.of(wheel.name(), wheel.sha256());
                  case WheelToVerify.OnDisk wheel -> DistributionFileId.of(wheel.name(), "");
                  case WheelToVerify.ByRecipe _ -> DistributionFileId.of(original.release());
                });
    return WheelVerificationResult.of(artifact, outcome)
        .with(
            new WheelPublicationInfo(
                published
                    ? WheelPublicationInfo.Status.PUBLISHED
                    : WheelPublicationInfo.Status.ALTERED,
                asked.filter(_ -> published).flatMap(wheel -> hostedWheels.publisher(wheel.name())),
                uploaded))
        .with(
            new LocalRebuildSummary(
                asked.flatMap(wheel -> wheel.facts().generator()).map(Object::toString).orElse(""),
                nearest.map(RebuildRecipeWithResult::recipe),
                nearest.map(found -> RebuiltWheelInfo.of(found.judged().made())),
                image,
                tries,
                Duration.ofNanos(System.nanoTime() - began)));
  }
}
