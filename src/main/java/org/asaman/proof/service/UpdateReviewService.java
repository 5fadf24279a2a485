package org.asaman.proof.service;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ExecutorService;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.asaman.engine.event.ProgressEvent;
import org.asaman.engine.event.ProgressListener;
import org.asaman.engine.plan.VerificationPythonFinder;
import org.asaman.engine.python.PythonInterpreter;
import org.asaman.engine.service.WheelBuildService;
import org.asaman.proof.compare.diff.JvmHeapTrimmer;
import org.asaman.proof.input.InstallableWheelFinder;
import org.asaman.proof.input.InstallableWheelNameMatcher;
import org.asaman.proof.input.LockFileChangeDetector;
import org.asaman.proof.input.PublishedDistributionFetcher;
import org.asaman.proof.input.UpdateFileSelector;
import org.asaman.proof.input.VerifyTargets;
import org.asaman.proof.input.VerifyTargetsResolver;
import org.asaman.proof.result.DependencyToVerify;
import org.asaman.proof.result.VerificationScope;
import org.asaman.proof.result.WheelVerificationResult;
import org.asaman.proof.result.policy.VerificationRunResult;

/// The entry point of `asaman review`. It runs the quick check and the [UpdateCheck] on what lock
/// files have gained, and builds nothing.
public record UpdateReviewService(
    WheelBuildService buildService, VerifyOptions options, ProgressListener listener) {

  /// The results of one run.
  ///
  /// @param uncheckable the new requirements that pin no release of an index, and do not fail
  public record Review(
      VerificationRunResult verification,
      VerifyTargets targets,
      List<WheelVerificationResult> uncheckable) {}

  /// Checks each release that the lock files have gained.
  ///
  /// @param lockFiles must have a baseline
  public Review review(VerifyTargets lockFiles) throws InterruptedException {
    try (ExecutorService _ = JvmHeapTrimmer.startTrimming();
        WheelBuildService.RebuildSession session =
            buildService.openRebuildSession(
                options.buildRequest(),
                options.groupsAndExtras(),
                VerificationPythonFinder.Scope.TARGET_OR_DEFAULT,
                listener)) {
      VerifyTargetsResolver resolver = new VerifyTargetsResolver(lockFiles);
      resolver.resolveUpdates(session, options.groupsAndExtras(), buildService.store(), listener);
      VerifyTargets targets = resolver.build();
      List<PublishedUpdateCheck.CheckedRelease> releases = check(targets, session);
      Map<Boolean, List<WheelVerificationResult>> unverifiable =
          targets.unverifiableResults().stream()
              .collect(
                  Collectors.partitioningBy(result ->
                      options.policy().mayStayUnchecked(result) && !resolver.isInvalid(result)));
      return new Review(
          options
              .policy()
              .evaluate(
                  Stream.concat(
                          releases.stream()
                              .flatMap(release -> release.results().stream())
                              .map(result ->
                                  result.withUpdate(
                                      result.update().orElseThrow().coveringQuickCheck())),
                          unverifiable.getOrDefault(false, List.of()).stream())
                      .toList(),
                  describeScope(targets, session.python(), releases)),
          targets,
          unverifiable.getOrDefault(true, List.of()));
    }
  }

  private List<PublishedUpdateCheck.CheckedRelease> check(
      VerifyTargets targets, WheelBuildService.RebuildSession session) throws InterruptedException {
    PublishedDistributionFetcher fetcher =
        new PublishedDistributionFetcher(buildService.store(), session.index());
    InstallableWheelFinder finder =
        new InstallableWheelFinder(
            fetcher.store(),
            fetcher.index(),
            new InstallableWheelNameMatcher(session.python()),
            options.wheelKind(),
            options.checksAllPlatforms());
    // An index page can list thousands of files, of which two releases matter.
    fetcher
        .index()
        .filterToReleases(
            targets.dependencies().stream()
                .map(DependencyToVerify::release)
                .flatMap(release ->
                    targets.changeDetector().orElseThrow().findReplacedDependency(release).stream()
                        .flatMap(old -> Stream.of(release, old.release())))
                .toList());
    listener.onEvent(new ProgressEvent.Stage("comparing wheels with their source distributions"));
    return new PublishedUpdateCheck(
            new UpdateFileSelector(finder, session.python(), targets.resolvedInputs()),
            targets.changeDetector().orElseThrow(),
            new WheelToSdistQuickCheck(fetcher, options.asamanVersion()),
            new UpdateCheckRunner(
                buildService,
                session.index(),
                /* builders= */ List::of,
                session.config(),
                options.policy().config(),
                listener))
        .run(targets.dependencies());
  }

  private static VerificationScope describeScope(
      VerifyTargets targets,
      PythonInterpreter python,
      List<PublishedUpdateCheck.CheckedRelease> releases) {
    return new VerificationScope(
            Optional.of(python.version()),
            releases.stream().flatMap(release -> release.skippedFiles().stream()).toList(),
            List.of(),
            /* hasNoDependencies= */ false)
        .withLoosenedSettingsAndQuickMode(
            targets.changeDetector().map(LockFileChangeDetector::loosenedSettings),
            /* isQuickMode= */ true);
  }
}
