package org.asaman.proof.service;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ExecutorService;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.asaman.engine.event.ProgressEvent;
import org.asaman.engine.event.ProgressListener;
import org.asaman.engine.host.concurrent.ParallelTasks;
import org.asaman.engine.index.DistributionFile;
import org.asaman.engine.plan.VerificationPythonFinder;
import org.asaman.engine.python.PythonInterpreter;
import org.asaman.engine.service.WheelBuildService;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.requirements.Release;
import org.asaman.proof.check.update.PackageUpdate;
import org.asaman.proof.compare.diff.JvmHeapTrimmer;
import org.asaman.proof.input.InstallableWheelFinder;
import org.asaman.proof.input.InstallableWheelNameMatcher;
import org.asaman.proof.input.LockFileChangeDetector;
import org.asaman.proof.input.PublishedDistributionFetcher;
import org.asaman.proof.input.UpdateFileSelector;
import org.asaman.proof.input.VerifyTargets;
import org.asaman.proof.input.VerifyTargetsResolver;
import org.asaman.proof.input.WheelToVerify;
import org.asaman.proof.result.DependencyToVerify;
import org.asaman.proof.result.UpdateCheckResult;
import org.asaman.proof.result.VerificationErrorClassification;
import org.asaman.proof.result.VerificationResultCause;
import org.asaman.proof.result.VerificationScope;
import org.asaman.proof.result.WheelVerificationResult;
import org.asaman.proof.result.policy.VerificationRunResult;

/// The entry point of `asaman review`. It runs the quick check and the [UpdateCheck] on what lock
/// files have gained, and builds nothing.
public record UpdateReviewService(
    WheelBuildService buildService, VerifyOptions options, ProgressListener listener) {
  private static final int MAX_CONCURRENT_DOWNLOADS = 8;

  /// The results of one run.
  ///
  /// @param uncheckable the new requirements that pin no release of an index, and do not fail
  public record Review(
      VerificationRunResult verification,
      VerifyTargets targets,
      List<WheelVerificationResult> uncheckable) {}

  /// What is known of a release before the update check runs.
  private record ScreenedRelease(
      List<WheelVerificationResult> results,
      List<PackageUpdate> updates,
      List<VerificationScope.SkippedItem> skippedFiles) {}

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
      List<ScreenedRelease> releases = screenAll(targets, session);
      Map<Release, UpdateCheckResult> updates =
          new UpdateCheckRunner(
                  buildService,
                  session.index(),
                  List::of,
                  session.config(),
                  options.policy().config(),
                  listener)
              .run(releases.stream().flatMap(release -> release.updates().stream()).toList());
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
                              .map(result -> result.withUpdateFrom(updates)),
                          unverifiable.getOrDefault(false, List.of()).stream())
                      .toList(),
                  describeScope(targets, session.python(), releases)),
          targets,
          unverifiable.getOrDefault(true, List.of()));
    }
  }

  private List<ScreenedRelease> screenAll(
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
    UpdateFileSelector selector =
        new UpdateFileSelector(finder, session.python(), targets.resolvedInputs());
    WheelToSdistQuickCheck quickCheck =
        new WheelToSdistQuickCheck(fetcher, options.asamanVersion());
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
    return ParallelTasks.map(
        MAX_CONCURRENT_DOWNLOADS,
        targets.dependencies(),
        dependency -> screen(dependency, targets, selector, quickCheck));
  }

  private ScreenedRelease screen(
      DependencyToVerify dependency,
      VerifyTargets targets,
      UpdateFileSelector selector,
      WheelToSdistQuickCheck quickCheck)
      throws InterruptedException {
    Release release = dependency.release();
    InstallableWheelFinder finder = selector.finder();
    Optional<DependencyToVerify> replaced =
        targets.changeDetector().orElseThrow().findReplacedDependency(release);
    try {
      UpdateFileSelector.Selection files = selector.select(dependency, replaced);
      Optional<DistributionFile> sdist = files.sdist();
      ReleaseVerificationPlan plan =
          ReleaseVerificationPlan.forDependency(dependency, _ -> files.wheels());
      PublishedUpdateFactory factory =
          new PublishedUpdateFactory(
              new PublishedDistributionFetcher(finder.store(), finder.indexClient()),
              finder::select,
              finder::isForOtherPlatform);
      List<WheelVerificationResult> results = new ArrayList<>(plan.knownResults());
      results.removeIf(result -> result.hasCause(VerificationResultCause.NO_WHEEL));
      List<PackageUpdate> updates = new ArrayList<>();
      quickCheck
          .check(plan.wheels())
          .forEach((wheel, result) -> {
            results.add(result);
            if (result.isScreened()) {
              updates.add(
                  factory
                      .ofWheel((WheelToVerify.Published) wheel, replaced)
                      .withQuickFindings(result.wheelComparison().findings()));
            }
          });
      if (sdist.isPresent()) {
        updates.add(
            factory.ofSdist(
                release,
                sdist.get(),
                replaced,
                replaced.stream().allMatch(old -> selector.buildsSdist(old, dependency))));
        results.addAll(ReleaseVerificationPlan.forSdistOnly(dependency).knownResults());
      }
      return new ScreenedRelease(
          results.stream()
              .map(plan::addLocationAndYankReason)
              .map(result -> markUnread(result, replaced))
              .toList(),
          updates,
          plan.skippedItems());
    } catch (AsamanException e) {
      WheelVerificationResult failure =
          VerificationErrorClassification.classify(e.problem())
              .toVerificationResult(release, e.problem())
              .withRequirementLocation(dependency.listedAt());
      return new ScreenedRelease(List.of(markUnread(failure, replaced)), List.of(), List.of());
    }
  }

  /// Gives a result the old version, for the case that the update check reads no file.
  private static WheelVerificationResult markUnread(
      WheelVerificationResult result, Optional<DependencyToVerify> replaced) {
    return result.withUpdate(
        UpdateCheckResult.ofUnread(replaced.map(old -> old.release().version())));
  }

  private static VerificationScope describeScope(
      VerifyTargets targets, PythonInterpreter python, List<ScreenedRelease> releases) {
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
