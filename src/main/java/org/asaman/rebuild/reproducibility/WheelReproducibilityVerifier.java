package org.asaman.rebuild.reproducibility;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.asaman.build.execution.remote.BuildServer;
import org.asaman.build.steps.rebuild.VariedConditionsWheelRebuilder;
import org.asaman.build.steps.rebuild.VariedConditionsWheelRebuilder.RebuildResult;
import org.asaman.build.steps.scheduler.BuildCompletionCallback;
import org.asaman.build.steps.scheduler.PackageBuildOutcome;
import org.asaman.build.steps.wheel.BuiltWheel;
import org.asaman.check.compare.diff.BuildDifferenceCause;
import org.asaman.check.compare.diff.BuildInputComparer;
import org.asaman.check.compare.diff.BuildInputDifference;
import org.asaman.formats.requirements.Release;
import org.asaman.gate.facts.ArchiveDifference;
import org.asaman.host.event.ProgressEvent;
import org.asaman.host.event.ProgressListener;
import org.asaman.host.project.WheelWithBuildRecord;
import org.asaman.rebuild.reproducibility.WheelReproducibilityResult.RebuildSummary;

/// Checks whether a wheel is reproducible, by rebuilding it under different conditions, such as
/// another date or CPU count.
///
/// @param checksWithoutAsaman true to also check whether the wheel would be reproducible with an
///   ordinary build frontend, such as pip
/// @param isSandboxed whether builds run in a sandbox, which is required to vary most conditions
/// @param expectedWheels existing wheels that the rebuilds must match, if any
/// @param remoteBuilders the build servers to rebuild on, or an empty list to rebuild locally
public record WheelReproducibilityVerifier(
    VariedConditionsWheelRebuilder rebuilder,
    Set<BuildConditionVariation> requestedVariations,
    boolean checksWithoutAsaman,
    boolean isSandboxed,
    Map<Release, WheelWithBuildRecord> expectedWheels,
    List<BuildServer> remoteBuilders,
    ProgressListener listener)
    implements BuildCompletionCallback<List<WheelReproducibilityResult>> {

  @Override
  public List<WheelReproducibilityResult> onFailure(PackageBuildOutcome.Failed failure) {
    return List.of(WheelReproducibilityResult.fromBuildFailure(failure));
  }

  @Override
  public List<WheelReproducibilityResult> onBuilt(BuiltWheel builtWheel)
      throws InterruptedException {
    List<WheelReproducibilityResult> results =
        new ArrayList<>(List.of(new SingleWheelCheck(builtWheel, builtWheel.release()).run()));
    Optional<BuiltWheel> sdist =
        rebuilder.findProjectSdist(builtWheel).filter(_ -> remoteBuilders.isEmpty());
    if (sdist.isPresent()) {
      results.add(new SingleWheelCheck(sdist.get(), builtWheel.release()).run());
    }
    listener.onEvent(
        new ProgressEvent.Finished(
            builtWheel.subject(),
            results.stream().allMatch(WheelReproducibilityResult::isReproducible)
                ? ProgressEvent.Outcome.REPRODUCIBLE
                : ProgressEvent.Outcome.DIFFERENT,
            results.stream()
                .filter(result -> !result.differsFromConsistentRebuilds())
                .flatMap(result -> result.causes().stream())
                .map(finding -> finding.cause().toString())
                .distinct()
                .collect(Collectors.joining(", "))));
    return results;
  }

  private static Set<BuildConditionVariation> withoutVariation(
      BuildConditionVariation excludedVariation, Set<BuildConditionVariation> variations) {
    Set<BuildConditionVariation> remainingVariations = new TreeSet<>(variations);
    remainingVariations.remove(excludedVariation);
    return remainingVariations;
  }

  /// Returns the likely causes of the differences between two wheels: one for each build input that
  /// changed, such as the compiler.
  ///
  /// @param fallbackCause the cause to report if no build input changed
  private static List<NondeterminismFinding> explainDifferences(
      List<BuildInputDifference> inputDifferences,
      BuildDifferenceCause fallbackCause,
      Map<String, ArchiveDifference> differences) {
    List<ArchiveDifference> wheelDifferences = List.copyOf(differences.values());
    return inputDifferences.isEmpty()
        ? List.of(new NondeterminismFinding(fallbackCause, Set.of(), wheelDifferences))
        : inputDifferences.stream()
            .map(input ->
                new NondeterminismFinding(
                    input.input(), Set.of(), List.of(input), wheelDifferences))
            .toList();
  }

  /// Runs the reproducibility check for one wheel, and collects the rebuilds and notes for the
  /// result.
  private final class SingleWheelCheck {
    private final long startNanos = System.nanoTime();
    private final BuiltWheel builtWheel;
    private final Release release;
    private final RebuildResult.Wheel originalBuild;
    private final RebuiltWheelPairComparer comparer =
        new RebuiltWheelPairComparer(rebuilder.store(), false);

    /// The rebuilds to list in the wheel's reproducibility report.
    private final List<RebuildSummary> rebuildsToReport = new ArrayList<>();

    /// Warnings for the reproducibility report, such as "building at another date was not tested".
    private final List<String> notes = new ArrayList<>();

    /// True if rebuilds can use libfaketime to freeze the clock. Becomes false if the package fails
    /// to build that way.
    private boolean canFreezeClock;

    SingleWheelCheck(BuiltWheel builtWheel, Release release) {
      this.release = release;
      this.builtWheel = builtWheel;
      this.originalBuild =
          new RebuildResult.Wheel(
              builtWheel.fileName(), builtWheel.digest(), builtWheel.rawDigest());
    }

    WheelReproducibilityResult run() throws InterruptedException {
      WheelWithBuildRecord expectedWheel = expectedWheels.get(builtWheel.release());
      if (expectedWheel == null) {
        return remoteBuilders.isEmpty() ? checkWithVariations() : checkOnRemoteBuilders();
      }
      String fileName = String.valueOf(expectedWheel.wheel().getFileName());
      return expectedWheel.digest().equals(builtWheel.digest())
              && fileName.equals(builtWheel.fileName())
          ? confirmMatchingBuild()
          : explainMismatch(expectedWheel, fileName);
    }

    /// Confirms that the expected wheel was really reproduced, by building it again if the matching
    /// build came from the cache.
    private WheelReproducibilityResult confirmMatchingBuild() throws InterruptedException {
      // One fresh, matching build is enough. A cached build proves nothing, because it may be the
      // very build that produced the expected wheel.
      if (!builtWheel.isBackendResultCached()) {
        rebuilder.cacheAsUnchangedRebuild(builtWheel);
      } else {
        reportPhase("rebuild");
        if (!comparer.areIdentical(originalBuild, rebuilder.rebuildUnchanged(builtWheel))) {
          return checkWithVariations();
        }
      }
      rebuildsToReport.add(new RebuildSummary("nothing", builtWheel.digest().hash()));
      notes.addAll(builtWheel.recordedWarnings());
      return createResult(originalBuild, List.of(), Optional.empty());
    }

    private WheelReproducibilityResult createResult(
        RebuildResult.Wheel wheel,
        List<NondeterminismFinding> causes,
        Optional<List<NondeterminismFinding>> causesWithoutAsaman) {
      return new WheelReproducibilityResult(
          release.name().toString(),
          release.version().toString(),
          wheel.fileName(),
          wheel.digest().hash(),
          rebuildsToReport,
          causes,
          causesWithoutAsaman,
          notes,
          builtWheel.source().isFolder()
              ? Optional.empty()
              : Optional.of(rebuilder.createRecord(builtWheel)),
          Optional.empty(),
          Duration.ofNanos(System.nanoTime() - startNanos));
    }

    /// Returns the result for a build that did not reproduce `expectedWheel`, including the likely
    /// causes.
    private WheelReproducibilityResult explainMismatch(
        WheelWithBuildRecord expectedWheel, String fileName) throws InterruptedException {
      // The result lists a second rebuild too, to show whether the rebuilds at least agree with
      // each other.
      RebuildResult.Wheel expectedBuild =
          new RebuildResult.Wheel(
              fileName, rebuilder.store().putFile(expectedWheel.wheel()), builtWheel.rawDigest());
      rebuildsToReport.add(new RebuildSummary("nothing", builtWheel.digest().hash()));
      rebuildsToReport.add(
          comparer.summarizeRebuild("nothing", rebuilder.rebuildUnchanged(builtWheel)));
      List<NondeterminismFinding> causes =
          explainDifferences(
              BuildInputComparer.findDifferences(
                  expectedWheel.record(), rebuilder.createRecord(builtWheel)),
              BuildDifferenceCause.RANDOMNESS,
              comparer.findDifferences(expectedBuild, originalBuild));
      return createResult(
          expectedBuild, NondeterminismFinding.mergeByCause(causes), Optional.empty());
    }

    /// Checks reproducibility by rebuilding the wheel on the remote build servers.
    private WheelReproducibilityResult checkOnRemoteBuilders() throws InterruptedException {
      List<NondeterminismFinding> causes = new ArrayList<>();
      // Skip the first of several servers if that server has just built the original wheel.
      boolean wasBuiltOnFirstRemote =
          remoteBuilders.size() > 1 && !builtWheel.isBackendResultCached();
      for (BuildServer remoteBuilder :
          wasBuiltOnFirstRemote
              ? remoteBuilders.subList(1, remoteBuilders.size())
              : remoteBuilders) {
        String builderLabel = "on " + remoteBuilder.name();
        RebuildResult rebuildResult =
            rebuilder.rebuildOn(
                remoteBuilder,
                builtWheel,
                phaseName -> reportPhase(builderLabel + ": " + phaseName));
        rebuildsToReport.add(comparer.summarizeRebuild(builderLabel, rebuildResult));
        causes.addAll(
            explainDifferences(
                BuildInputComparer.findDifferences(
                    rebuilder.createRecord(builtWheel),
                    rebuilder.createRecord(builtWheel, remoteBuilder)),
                BuildDifferenceCause.MACHINE,
                comparer.findDifferences(originalBuild, rebuildResult)));
      }
      notes.addAll(builtWheel.recordedWarnings());
      return createResult(
          originalBuild, NondeterminismFinding.mergeByCause(causes), Optional.empty());
    }

    /// Checks reproducibility by rebuilding the wheel on this machine under different conditions,
    /// such as another date.
    private WheelReproducibilityResult checkWithVariations() throws InterruptedException {
      if (!isSandboxed) {
        return checkWithVariations(
            Set.of(BuildConditionVariation.JOBS),
            "only the number of parallel jobs was varied: the other tests need a sandbox");
      }
      Optional<String> fakeClockUnavailableReason =
          builtWheel.usesRust()
              ? Optional.of("Rust's compiler does not run with libfaketime")
              : rebuilder.fakeClockUnavailableReason();
      try {
        if (fakeClockUnavailableReason.isEmpty()) {
          return checkWithVariations(BuildConditionVariation.REQUIRED_FOR_REPRODUCIBILITY, "");
        }
      } catch (VariedConditionsWheelRebuilder.FakeClockTimeoutException _) {
        rebuildsToReport.clear();
        notes.clear();
        fakeClockUnavailableReason = Optional.of("its build hangs with libfaketime");
      }
      return checkWithVariations(
          withoutVariation(
              BuildConditionVariation.CLOCK, BuildConditionVariation.REQUIRED_FOR_REPRODUCIBILITY),
          "building at another date was not tested: " + fakeClockUnavailableReason.get());
    }

    /// Checks reproducibility by rebuilding the wheel under different conditions, such as another
    /// date.
    ///
    /// @param supportedVariations the conditions that can be varied for this package on this
    ///   machine
    /// @param skippedVariationsNote tells the user why the other conditions are skipped, or is
    ///   empty
    private WheelReproducibilityResult checkWithVariations(
        Set<BuildConditionVariation> supportedVariations, String skippedVariationsNote)
        throws InterruptedException {
      canFreezeClock = supportedVariations.contains(BuildConditionVariation.CLOCK);
      if (!skippedVariationsNote.isEmpty()
          && (!isSandboxed || requestedVariations.contains(BuildConditionVariation.CLOCK))) {
        notes.add(skippedVariationsNote);
      }
      Set<BuildConditionVariation> variations = new TreeSet<>(supportedVariations);
      variations.retainAll(requestedVariations);
      List<NondeterminismFinding> causes = findNondeterminismCauses(variations);
      Optional<List<NondeterminismFinding>> causesWithoutAsaman =
          checksWithoutAsaman && !builtWheel.source().isFolder()
              ? Optional.of(findCausesWithoutAsaman())
              : Optional.empty();
      notes.addAll(builtWheel.recordedWarnings());
      return createResult(originalBuild, causes, causesWithoutAsaman);
    }

    /// Rebuilds the wheel under varied conditions, such as another date, and returns the causes of
    /// any differences from the original build.
    List<NondeterminismFinding> findNondeterminismCauses(Set<BuildConditionVariation> variations)
        throws InterruptedException {
      ReproducibilityTestRebuilder variationRunner =
          new ReproducibilityTestRebuilder(rebuilder, builtWheel, false);
      Optional<RebuildResult> firstDifferingRebuild = Optional.empty();
      int roundNumber = 0;
      for (ReproducibilityCheckRound round : ReproducibilityCheckRound.values()) {
        roundNumber++;
        reportPhase("rebuild " + roundNumber + "/" + ReproducibilityCheckRound.values().length);
        RebuildResult rebuildResult =
            variationRunner.rebuildWith(variations, round, false, roundNumber);
        rebuildsToReport.add(
            comparer.summarizeRebuild(
                BuildConditionVariation.describe(variations, round), rebuildResult));
        firstDifferingRebuild =
            firstDifferingRebuild.or(() ->
                comparer.areIdentical(originalBuild, rebuildResult)
                    ? Optional.empty()
                    : Optional.of(rebuildResult));
      }
      if (firstDifferingRebuild.isEmpty()) {
        return List.of();
      }
      reportPhase("causes");
      // The extra rebuilds that search for the cause are left out of the report.
      NondeterminismCauseFinder causeFinder =
          new NondeterminismCauseFinder(variationRunner, comparer, originalBuild, canFreezeClock);
      if (canFreezeClock && causeFinder.baseline instanceof RebuildResult.Failure) {
        canFreezeClock = false;
        notes.add("building at another date was not tested: the build fails with libfaketime");
        return findNondeterminismCauses(
            withoutVariation(BuildConditionVariation.CLOCK, variations));
      }
      List<NondeterminismFinding> variationFindings = causeFinder.findCauses(variations);
      if (!causeFinder.findEnvironmentLeaks(variationFindings).isEmpty()) {
        notes.add(
            "the number of jobs was not tested: the wheel contains environment variables of its build");
        return findNondeterminismCauses(withoutVariation(BuildConditionVariation.JOBS, variations));
      }
      List<NondeterminismFinding> findings =
          new ArrayList<>(causeFinder.findBaselineNondeterminism());
      findings.addAll(variationFindings);
      List<NondeterminismFinding> causes = NondeterminismFinding.mergeByCause(findings);
      if (causes.isEmpty()) {
        // No variation reproduces the difference, so the cause is either the real passage of time
        // or a rare random event.
        boolean isCausedByTime =
            canFreezeClock && !comparer.areIdentical(originalBuild, causeFinder.baseline);
        causes =
            List.of(
                new NondeterminismFinding(
                    isCausedByTime ? BuildDifferenceCause.TIME : BuildDifferenceCause.RANDOMNESS,
                    Set.of(),
                    comparer.findDifferences(originalBuild, firstDifferingRebuild.get()).values()));
      }
      return causes;
    }

    /// Returns the reasons why the wheel would not be reproducible with an ordinary build frontend,
    /// such as pip.
    List<NondeterminismFinding> findCausesWithoutAsaman() throws InterruptedException {
      reportPhase("without protection");
      // A build cannot observe the process that starts its sandbox.
      Set<BuildConditionVariation> variations =
          withoutVariation(BuildConditionVariation.CALLER, requestedVariations);
      if (!canFreezeClock) {
        variations.remove(BuildConditionVariation.CLOCK);
      }
      if (!rebuilder.supportsTerminal(builtWheel)
          && variations.remove(BuildConditionVariation.TERMINAL)) {
        notes.add("building in a terminal was not tested: the Landlock sandbox has none");
      }
      // To simulate an ordinary build, allow random temporary file names and compare the backend's
      // output before normalization.
      ReproducibilityTestRebuilder variationRunner =
          new ReproducibilityTestRebuilder(rebuilder, builtWheel, true);
      RebuiltWheelPairComparer rawWheelComparer =
          new RebuiltWheelPairComparer(rebuilder.store(), true);
      boolean allRebuildsMatch = true;
      for (ReproducibilityCheckRound round : ReproducibilityCheckRound.values()) {
        allRebuildsMatch =
            allRebuildsMatch
                && rawWheelComparer.areIdentical(
                    originalBuild, variationRunner.rebuildWith(variations, round, false, 0));
      }
      if (allRebuildsMatch) {
        return List.of();
      }
      reportPhase("causes, unprotected");
      NondeterminismCauseFinder causeFinder =
          new NondeterminismCauseFinder(
              variationRunner, rawWheelComparer, originalBuild, canFreezeClock);
      List<NondeterminismFinding> findings =
          new ArrayList<>(causeFinder.findBaselineNondeterminism());
      if (findings.stream()
          .anyMatch(finding -> finding.cause() == BuildDifferenceCause.RANDOMNESS)) {
        // Random differences mask other causes, so search again with deterministic temporary file
        // names.
        causeFinder =
            new NondeterminismCauseFinder(
                new ReproducibilityTestRebuilder(rebuilder, builtWheel, false),
                rawWheelComparer,
                originalBuild,
                canFreezeClock);
      }
      List<NondeterminismFinding> variationFindings = causeFinder.findCauses(variations);
      // Many variations work by setting environment variables. If even a meaningless variable
      // causes a difference, blame the environment instead of those variations.
      Map<String, ArchiveDifference> environmentLeaks =
          causeFinder.findEnvironmentLeaks(variationFindings);
      findings.add(
          new NondeterminismFinding(
              BuildDifferenceCause.ENVIRONMENT,
              Set.of(BuildConditionVariation.ENVIRONMENT),
              environmentLeaks.values()));
      variationFindings.forEach(
          finding -> findings.add(finding.withoutDifferences(environmentLeaks.keySet())));
      return NondeterminismFinding.mergeByCause(findings);
    }

    private void reportPhase(String name) {
      listener.onEvent(
          new ProgressEvent.Phase(
              release.displayName(), builtWheel.source().isFolder() ? "sdist: " + name : name));
    }
  }
}
