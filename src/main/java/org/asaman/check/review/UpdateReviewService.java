package org.asaman.check.review;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ExecutorService;
import java.util.stream.Stream;
import org.asaman.check.compare.diff.JvmHeapTrimmer;
import org.asaman.check.input.CheckSession;
import org.asaman.check.input.LockedReleaseFinder;
import org.asaman.check.input.OutdatedLockFinder;
import org.asaman.check.input.ProjectDifference;
import org.asaman.check.input.SinceReference;
import org.asaman.check.input.VerifyTargets;
import org.asaman.check.input.VerifyTargetsResolver;
import org.asaman.check.result.LoosenedVerificationSetting;
import org.asaman.check.result.LoosenedVerificationSettingsReport;
import org.asaman.check.result.UnreviewedFile;
import org.asaman.check.result.UpdateCheckResult;
import org.asaman.check.result.VerificationScope;
import org.asaman.check.result.WheelVerificationResult;
import org.asaman.check.result.policy.VerificationRunResult;
import org.asaman.check.result.policy.WheelVerificationVerdict;
import org.asaman.formats.project.PathCanonicalizer;
import org.asaman.gate.Outcome;
import org.asaman.host.event.ProgressListener;
import org.asaman.host.project.DependencyFileCache;
import org.asaman.host.python.PythonInterpreter;

/// The entry point of `asaman review`. Compares each release that was added to a lock file with its
/// sdist, and runs the `UpdateCheck` on it. Builds nothing.
public final class UpdateReviewService {
  /// Caches the results of earlier [#review] calls, because one change often adds the same release
  /// to several lock files.
  private final Map<List<?>, PublishedUpdateCheck.CheckedRelease> checkedReleases = new HashMap<>();

  /// The results of one [#review] call, before a policy decides which of them pass.
  public record Review(
      List<WheelVerificationResult> results, VerificationScope scope, VerifyTargets targets) {}

  /// Checks each release that was added to the lock files since an earlier revision, such as the
  /// base of a pull request.
  ///
  /// @param lockFiles the files to review, together with the earlier revision to compare them with
  /// @param locksOfChangedManifests the absolute paths of the lock files whose manifest, such as
  ///   `pyproject.toml`, declares new dependencies
  public Review review(
      VerifyTargets lockFiles,
      CheckSession session,
      UpdateCheckRunner updateCheck,
      boolean checksAllPlatforms,
      Set<Path> locksOfChangedManifests)
      throws InterruptedException {
    ProgressListener listener = updateCheck.listener();
    try (ExecutorService _ = JvmHeapTrimmer.startTrimming()) {
      VerifyTargetsResolver resolver = new VerifyTargetsResolver(lockFiles);
      resolver.resolveUpdates(session, LockedReleaseFinder.ALL_GROUPS_AND_EXTRAS, listener);
      VerifyTargets targets = resolver.build();
      DependencyFileCache files =
          new DependencyFileCache(
              updateCheck.environment(), LockedReleaseFinder.ALL_GROUPS_AND_EXTRAS);
      OutdatedLockFinder locks = new OutdatedLockFinder(files, session.python(), listener);
      List<UnreviewedFile> unreviewed = new ArrayList<>();
      for (Path file : targets.dependencyFiles()) {
        boolean hasNewDeclarations =
            locksOfChangedManifests.contains(PathCanonicalizer.resolveParent(file));
        locks.find(file, hasNewDeclarations).ifPresent(unreviewed::add);
      }
      ProjectDifference changes = targets.difference().orElseThrow();
      // An index page can list thousands of files, so keep only those of the two releases.
      session
          .index()
          .filterToReleases(
              targets.dependencies().stream()
                  .flatMap(update ->
                      changes.findReplacedDependency(update).stream()
                          .flatMap(old -> Stream.of(update.release(), old.release())))
                  .toList());

      List<PublishedUpdateCheck.CheckedRelease> releases =
          new LockedUpdatesCheck(targets, files, session.python(), updateCheck, checksAllPlatforms)
              .run(targets.dependencies(), checkedReleases);
      List<WheelVerificationResult> results = new ArrayList<>();
      releases.stream()
          .flatMap(release -> release.results().stream())
          .forEach(result ->
              results.add(result.withUpdate(result.update().orElseThrow().coveringQuickCheck())));
      for (WheelVerificationResult result : targets.unverifiableResults()) {
        results.add(
            resolver.isInvalid(result)
                ? result
                : result.withUpdate(UpdateCheckResult.ofUnpinned(resolver.movesToUrl(result))));
      }
      VerificationScope scope =
          describeScope(targets, session.python(), releases)
              .withUnreviewedFiles(unreviewed)
              .withChanges(changes.listChanges());
      return new Review(List.copyOf(results), scope, targets);
    }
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
            targets.difference().map(ProjectDifference::loosenedSettings), /* isQuickMode= */ true);
  }

  /// Merges the results of several projects. Sorts them worst first, because the report shows only
  /// the first result for each release.
  ///
  /// @param leftOut the changed dependency files that were skipped
  public static VerificationRunResult merge(
      List<VerificationRunResult> runs,
      List<UnreviewedFile> leftOut,
      List<LoosenedVerificationSetting> changedSettings,
      SinceReference baseline,
      boolean isStrict) {
    List<VerificationScope> scopes = runs.stream().map(VerificationRunResult::coverage).toList();
    return new VerificationRunResult(
        runs.stream()
            .flatMap(run -> run.evaluatedWheels().stream())
            .distinct()
            .sorted(
                Comparator.comparing((WheelVerificationVerdict wheel) -> !wheel.fails())
                    .thenComparing(wheel ->
                        wheel.fileVerdicts().allMatch(file -> file.outcome() == Outcome.PASSED)))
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
            .withChanges(
                scopes.stream().flatMap(scope -> scope.changes().stream()).distinct().toList())
            .withUnreviewedFiles(
                Stream.concat(
                        scopes.stream().flatMap(scope -> scope.unreviewedFiles().stream()),
                        leftOut.stream())
                    .distinct()
                    .toList()),
        isStrict);
  }
}
