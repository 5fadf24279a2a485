package org.asaman.proof.service;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ExecutorService;
import java.util.function.Function;
import java.util.stream.Stream;
import org.asaman.engine.event.ProgressEvent;
import org.asaman.engine.event.ProgressListener;
import org.asaman.engine.plan.VerificationPythonFinder;
import org.asaman.engine.plan.packagemanager.UvConfigFiles;
import org.asaman.engine.python.PythonInterpreter;
import org.asaman.engine.service.WheelBuildService;
import org.asaman.formats.applock.DependencyFileReader;
import org.asaman.formats.applock.OutdatedLockCheck;
import org.asaman.formats.applock.PackageManager;
import org.asaman.formats.config.PythonVersionName;
import org.asaman.formats.problem.Message;
import org.asaman.formats.project.PathCanonicalizer;
import org.asaman.proof.compare.diff.JvmHeapTrimmer;
import org.asaman.proof.input.InstallableWheelFinder;
import org.asaman.proof.input.InstallableWheelNameMatcher;
import org.asaman.proof.input.LockFileBaseline;
import org.asaman.proof.input.LockFileChangeDetector;
import org.asaman.proof.input.UpdateFileSelector;
import org.asaman.proof.input.VerifyTargets;
import org.asaman.proof.input.VerifyTargetsResolver;
import org.asaman.proof.result.DependencyToVerify;
import org.asaman.proof.result.LoosenedVerificationSetting;
import org.asaman.proof.result.LoosenedVerificationSettingsReport;
import org.asaman.proof.result.UnreviewedFile;
import org.asaman.proof.result.UpdateOutcome;
import org.asaman.proof.result.VerificationScope;
import org.asaman.proof.result.VerificationStrictness;
import org.asaman.proof.result.WheelVerificationResult;
import org.asaman.proof.result.policy.VerificationRunResult;
import org.asaman.proof.result.policy.WheelVerificationVerdict;

/// The entry point of `asaman review`. It runs the quick check and the [UpdateCheck] on what lock
/// files have gained, and builds nothing.
public final class UpdateReviewService {
  private final WheelBuildService buildService;
  private final ProgressListener listener;

  /// The releases that earlier calls have checked. Several locks often gain the same one.
  private final Map<List<?>, PublishedUpdateCheck.CheckedRelease> checkedReleases = new HashMap<>();

  /// The results for some files of one project.
  ///
  /// @param uncheckable the new requirements that pin no release of an index, and do not fail
  public record Review(
      VerificationRunResult verification,
      VerifyTargets targets,
      List<WheelVerificationResult> uncheckable) {}

  /// What an entry that asaman cannot read means for a review.
  public enum InvalidEntries {
    FAIL,

    /// The file is named as not reviewed, as it may be a test's sample.
    LEAVE_OUT
  }

  public UpdateReviewService(WheelBuildService buildService, ProgressListener listener) {
    this.buildService = buildService;
    this.listener = WheelBuildService.deduplicateMessages(listener);
  }

  /// Checks each release that the lock files have gained.
  ///
  /// @param lockFiles must have a baseline
  /// @param locksOfChangedManifests see [ChangedDependencyFiles]
  public Review review(
      VerifyTargets lockFiles,
      VerifyOptions options,
      Set<Path> locksOfChangedManifests,
      InvalidEntries invalidEntries)
      throws InterruptedException {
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
      List<UnreviewedFile> unreviewed = new ArrayList<>();
      for (Path file : targets.dependencyFiles()) {
        checkUpToDate(
                file,
                session.python(),
                options,
                locksOfChangedManifests.contains(PathCanonicalizer.resolveParent(file)))
            .ifPresent(unreviewed::add);
      }
      List<PublishedUpdateCheck.CheckedRelease> releases = check(targets, session, options);
      List<WheelVerificationResult> results = new ArrayList<>();
      releases.stream()
          .flatMap(release -> release.results().stream())
          .forEach(result ->
              results.add(result.withUpdate(result.update().orElseThrow().coveringQuickCheck())));
      List<WheelVerificationResult> uncheckable = new ArrayList<>();
      for (WheelVerificationResult result : targets.unverifiableResults()) {
        if (!resolver.isInvalid(result)) {
          (options.policy().mayStayUnchecked(result) ? uncheckable : results).add(result);
        } else if (invalidEntries == InvalidEntries.FAIL) {
          results.add(result);
        } else {
          unreviewed.add(
              new UnreviewedFile(
                  targets.dependencyFiles().getFirst().toString(),
                  UnreviewedFile.Reason.UNREADABLE,
                  "some of its entries cannot be read"));
        }
      }
      return new Review(
          options
              .policy()
              .evaluate(
                  results,
                  describeScope(targets, session.python(), releases)
                      .withUnreviewedFiles(unreviewed)),
          targets,
          uncheckable);
    }
  }

  /// Reports an outdated lock. Reviewing it proves nothing, because `uv run` and other tools would
  /// lock again.
  private Optional<UnreviewedFile> checkUpToDate(
      Path file, PythonInterpreter python, VerifyOptions options, boolean hasNewDeclarations) {
    OutdatedLockCheck check =
        new OutdatedLockCheck(
            new DependencyFileReader(
                    buildService.environment(), python::markers, options.groupsAndExtras())
                .parse(file),
            python.markers(),
            () -> UvConfigFiles.listWorkspaceOfLock(file));
    Optional<String> problem = check.describeProblem();
    if (problem.isEmpty()) {
      return Optional.of(
              new UnreviewedFile(
                  file.toString(),
                  UnreviewedFile.Reason.NOT_LOCKED,
                  "the declared dependencies changed, and asaman cannot tell if it has them"))
          .filter(_ -> hasNewDeclarations && !check.detectsAdditions());
    }
    listener.warn(
        Message.of("the lock file is out of date")
            .withCause(problem.get())
            .withHints(
                PackageManager.ownerOf(file)
                    .lockAdapter()
                    .updateLockHints(file, PythonVersionName.of(python.version()).minor()))
            .at(file));
    return Optional.of(
        new UnreviewedFile(
            file.toString(),
            UnreviewedFile.Reason.OUTDATED,
            "it is out of date with " + check.manifestName(),
            options.policy().strictness() == VerificationStrictness.STRICT));
  }

  private List<PublishedUpdateCheck.CheckedRelease> check(
      VerifyTargets targets, WheelBuildService.RebuildSession session, VerifyOptions options)
      throws InterruptedException {
    LockFileChangeDetector changes = targets.changeDetector().orElseThrow();
    Function<DependencyToVerify, List<?>> keyOf =
        dependency ->
            List.of(
                dependency.release(),
                Set.copyOf(dependency.hashes()),
                changes
                    .findReplacedDependency(dependency)
                    .map(old -> List.of(old.release(), Set.copyOf(old.hashes()))),
                options.policy().config().repository(),
                session.python().version(),
                targets.resolvedInputs().noBinaryProjects().contains(dependency.release().name()),
                targets.resolvedInputs().otherPlatformReleases().contains(dependency.release()));
    List<PublishedUpdateCheck.CheckedRelease> releases = new ArrayList<>();
    List<DependencyToVerify> pending = new ArrayList<>();
    for (DependencyToVerify dependency : targets.dependencies()) {
      Optional.ofNullable(checkedReleases.get(keyOf.apply(dependency)))
          .ifPresentOrElse(releases::add, () -> pending.add(dependency));
    }
    if (pending.isEmpty()) {
      return releases;
    }
    // Keep only the old and the new release, because an index page can list thousands of files.
    session
        .index()
        .filterToReleases(
            pending.stream()
                .flatMap(update ->
                    changes.findReplacedDependency(update).stream()
                        .flatMap(old -> Stream.of(update.release(), old.release())))
                .toList());
    listener.onEvent(new ProgressEvent.Stage("comparing wheels with their source distributions"));
    InstallableWheelFinder finder =
        new InstallableWheelFinder(
            buildService.store(),
            session.index(),
            new InstallableWheelNameMatcher(session.python()),
            options.wheelKind(),
            options.checksAllPlatforms());
    for (PublishedUpdateCheck.CheckedRelease release :
        new LockedUpdatesCheck(
                new UpdateFileSelector(finder, session.python(), targets.resolvedInputs()),
                changes,
                new UpdateCheckRunner(
                    buildService,
                    session.index(),
                    /* builders= */ List::of,
                    session.config(),
                    options.policy().config(),
                    listener),
                options.asamanVersion())
            .run(pending)) {
      releases.add(release);
      if (!release.updates().isEmpty() && !release.dependency().hashes().isEmpty()) {
        checkedReleases.put(keyOf.apply(release.dependency()), release);
      }
    }
    return releases;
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

  /// Combines the results of several projects. The worst result of a release comes first, because
  /// its row shows that one.
  ///
  /// @param leftOut the changed files for which there is no result
  public static VerificationRunResult merge(
      List<VerificationRunResult> runs,
      List<UnreviewedFile> leftOut,
      List<LoosenedVerificationSetting> changedSettings,
      LockFileBaseline baseline) {
    List<VerificationScope> scopes = runs.stream().map(VerificationRunResult::coverage).toList();
    return new VerificationRunResult(
        runs.stream()
            .flatMap(run -> run.evaluatedWheels().stream())
            .distinct()
            .sorted(
                Comparator.comparing((WheelVerificationVerdict wheel) -> !wheel.fails())
                    .thenComparing(wheel ->
                        wheel.updatedFiles().stream()
                            .allMatch(file -> file.outcome() == UpdateOutcome.PASSED)))
            .toList(),
        new VerificationScope(
                scopes.stream().flatMap(scope -> scope.pythonVersion().stream()).findFirst(),
                scopes.stream().flatMap(scope -> scope.skippedItems().stream()).distinct().toList(),
                List.of(),
                /* hasNoDependencies= */ false)
            .withLoosenedSettingsAndQuickMode(
                Optional.of(
                    new LoosenedVerificationSettingsReport(
                        baseline.reference(),
                        Stream.concat(
                                scopes.stream()
                                    .flatMap(scope -> scope.loosenedSettings().stream())
                                    .flatMap(report -> report.settings().stream()),
                                changedSettings.stream())
                            .distinct()
                            .toList())),
                /* isQuickMode= */ true)
            .withUnreviewedFiles(
                Stream.concat(
                        scopes.stream().flatMap(scope -> scope.unreviewedFiles().stream()),
                        leftOut.stream())
                    .distinct()
                    .toList()));
  }
}
