package org.asaman.rebuild.search;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.asaman.build.steps.rebuild.PublishedWheelRebuilder;
import org.asaman.check.input.PublishedDistributionFetcher;
import org.asaman.check.input.WheelToVerify;
import org.asaman.check.result.VerificationErrorClassification;
import org.asaman.check.result.WheelPublicationInfo;
import org.asaman.check.result.WheelVerificationResult;
import org.asaman.check.result.recipe.LocalRebuildSummary;
import org.asaman.check.result.recipe.RebuiltWheelInfo;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.problem.Message;
import org.asaman.formats.problem.Problem;
import org.asaman.gate.facts.DistributionFileId;
import org.asaman.gate.facts.VerificationResultCause;
import org.asaman.gate.facts.WheelMatchLevel;
import org.asaman.gate.facts.WheelToSdistComparisonResult;

/// Builds the verification result for one wheel, from details collected during the rebuild, such as
/// the number of attempts.
final class WheelRebuildResultBuilder {
  final WheelToVerify wheelToVerify;
  final PublishedDistributionFetcher fetcher;
  private final long startNanos = System.nanoTime();
  Optional<PublishedWheelFile> inspectedWheel = Optional.empty();
  Optional<Instant> uploadTime = Optional.empty();
  Optional<EstimatedWheelBuildDate> buildDate = Optional.empty();
  boolean matchesIndex = true;
  int attemptCount;
  Optional<String> unstableRustRemark = Optional.empty();
  Optional<String> suggestedImage = Optional.empty();

  /// The older Python version to suggest installing, if the build may have failed because the
  /// installed interpreters are too new.
  Optional<String> suggestedOlderPython = Optional.empty();

  WheelRebuildResultBuilder(WheelToVerify wheelToVerify, PublishedDistributionFetcher fetcher) {
    this.wheelToVerify = wheelToVerify;
    this.fetcher = fetcher;
  }

  /// Returns the wheel's upload time according to the index, or else according to the lock file.
  Optional<Instant> publicationTime() {
    return uploadTime.isEmpty() && wheelToVerify instanceof WheelToVerify.Published wheel
        ? wheel.lockedTime()
        : uploadTime;
  }

  /// Creates the verification result for a wheel that could not be rebuilt because of `problem`.
  WheelVerificationResult createFailureResult(Problem problem) {
    if (problem instanceof Problem.BadInterpreter
        && wheelToVerify instanceof WheelToVerify.ByRecipe) {
      throw new AsamanException(problem);
    }
    // The details collected so far are reported even though the rebuild failed.
    VerificationErrorClassification failure = VerificationErrorClassification.classify(problem);
    VerificationResultCause cause = failure.cause();
    boolean differs = failure.isIntegrityFailure();
    matchesIndex &= !(differs && wheelToVerify instanceof WheelToVerify.Published);
    Message message = failure.describe(problem);
    if (suggestedOlderPython.isPresent()
        && (cause == VerificationResultCause.BUILD_FAILS
            || cause == VerificationResultCause.NO_TOOLS)) {
      message =
          message
              .withDetail("the release is older than your Python")
              .withHints(suggestOlderPython(suggestedOlderPython.get()));
    }
    if (cause == VerificationResultCause.BUILD_FAILS) {
      message = message.withDetails(unstableRustRemark.stream().toList());
    }
    List<String> lines = new ArrayList<>(message.withoutHints().lines());
    buildDate.flatMap(EstimatedWheelBuildDate::describeUncertainty).ifPresent(lines::add);
    return createNotComparedResult(cause, differs, message, lines);
  }

  static List<Hint> suggestOlderPython(String pythonVersion) {
    return List.of(
        Hint.command("to install an older Python, run", "uv", "python", "install", pythonVersion),
        Hint.of("if you use `--python`, pass that version too"));
  }

  WheelVerificationResult createNotComparedResult(
      VerificationResultCause cause, boolean isKnownToDiffer, Message reason, List<String> lines) {
    Message message = reason;
    boolean differs = isKnownToDiffer;
    List<String> remarks = new ArrayList<>();
    if (wheelToVerify instanceof WheelToVerify.OnDisk file) {
      Optional<String> localSha256 = Optional.of(file.digest().hash());
      // Even without a rebuild, the local file's hash can be compared with the hash on the index.
      try {
        Optional<String> publishedSha256 = fetcher.findExpectedSha256(file);
        if (!publishedSha256.equals(localSha256)) {
          matchesIndex = false;
          message = Message.of(WheelPublicationInfo.formatMismatchMessage(publishedSha256));
          remarks.add(message.summary());
          differs = differs || publishedSha256.isPresent();
        }
      } catch (AsamanException _) {
        // The index lookup failed, so report only the original failure.
      }
    }
    remarks.addAll(lines);
    if (!message.equals(reason)) {
      // The mismatch replaced the failure, so only the remarks can carry the failure's advice.
      reason.hints().forEach(hint -> remarks.add(hint.oneLine()));
    }
    return createResult(
        WheelToSdistComparisonResult.ofFailure(
            differs ? WheelMatchLevel.DIFFERS : WheelMatchLevel.UNKNOWN,
            message,
            List.of(cause),
            remarks),
        Optional.empty());
  }

  WheelVerificationResult createResult(
      WheelToSdistComparisonResult outcome, Optional<WheelRebuildAttempt> closestRebuild) {
    closestRebuild.ifPresent(
        rebuild -> fetcher.store().indexBySha256(rebuild.comparison().rebuiltWheel().digest()));
    DistributionFileId fileId =
        inspectedWheel
            .map(wheel -> DistributionFileId.of(wheel.name(), wheel.digest().hash()))
            .orElseGet(() ->
                switch (wheelToVerify) {
                  case WheelToVerify.Published wheel ->
                      DistributionFileId.of(wheel.name(), wheel.sha256());
                  case WheelToVerify.OnDisk wheel -> DistributionFileId.of(wheel.name(), "");
                  case WheelToVerify.ByRecipe _ -> DistributionFileId.of(wheelToVerify.release());
                });
    return WheelVerificationResult.of(fileId, outcome)
        .withPublication(
            new WheelPublicationInfo(
                matchesIndex
                    ? WheelPublicationInfo.Status.PUBLISHED
                    : WheelPublicationInfo.Status.ALTERED,
                inspectedWheel
                    .filter(_ -> matchesIndex && wheelToVerify.localSdist().isEmpty())
                    .flatMap(wheel -> fetcher.findPublisher(wheel.name())),
                uploadTime))
        .withLocalRebuild(
            new LocalRebuildSummary(
                inspectedWheel
                    .flatMap(wheel -> wheel.properties().generator())
                    .map(Object::toString)
                    .orElse(""),
                closestRebuild.map(WheelRebuildAttempt::recipe),
                closestRebuild.map(rebuild -> describe(rebuild.comparison().rebuiltWheel())),
                suggestedImage,
                attemptCount,
                Duration.ofNanos(System.nanoTime() - startNanos)));
  }

  private static RebuiltWheelInfo describe(PublishedWheelRebuilder.RebuiltWheel rebuiltWheel) {
    return new RebuiltWheelInfo(
        rebuiltWheel.fileName(),
        rebuiltWheel.digest().hash(),
        rebuiltWheel.actionDigest().hash(),
        rebuiltWheel.crates(),
        rebuiltWheel.libraries());
  }
}
