package org.asaman.proof.stress;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.asaman.engine.build.rebuild.VariedConditionsWheelRebuilder;
import org.asaman.engine.build.rebuild.VariedConditionsWheelRebuilder.RebuildResult;
import org.asaman.engine.build.scheduler.BuildCompletionCallback;
import org.asaman.engine.build.scheduler.PackageBuildOutcome;
import org.asaman.engine.build.wheel.BuiltWheel;
import org.asaman.engine.execution.remote.RemoteBuildClient;
import org.asaman.engine.plan.buildrecord.WheelWithBuildRecord;
import org.asaman.engine.service.event.ProgressEvent;
import org.asaman.engine.service.event.ProgressListener;
import org.asaman.formats.requirements.Release;
import org.asaman.proof.compare.BuildDifferenceCause;
import org.asaman.proof.compare.BuildInputDifference;
import org.asaman.proof.compare.BuildRecordInputComparer;
import org.asaman.proof.model.ArchiveDifference;
import org.asaman.proof.stress.WheelReproducibilityResult.RebuildSummary;

/// Proves that wheels are reproducible, or says why they are not: rebuilds each twice with all
/// varied that must make no difference, and where it does, finds out what.
///
/// @param checksWithoutAsaman whether what a build fixes is lifted too
/// @param isSandboxed whether builds run in a box, which can have another clock than the machine
/// @param expectedWheels the wheels that what is built must be equal to, by release. One equal
///   rebuild is enough for these
/// @param remoteBuilders where wheels are built again, instead of here with all varied
public record WheelReproducibilityVerifier(
    VariedConditionsWheelRebuilder rebuilder,
    Set<BuildConditionVariation> requestedVariations,
    boolean checksWithoutAsaman,
    boolean isSandboxed,
    Map<Release, WheelWithBuildRecord> expectedWheels,
    List<RemoteBuildClient> remoteBuilders,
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

  /// Puts differences down to the inputs that are others, or to something else if there are none.
  private static List<NondeterminismFinding> attributeDifferences(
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

  /// The work on one wheel.
  private final class SingleWheelCheck {
    private final long startNanos = System.nanoTime();
    private final BuiltWheel builtWheel;
    private final Release release;
    private final RebuildResult.Wheel originalBuild;
    private final RebuiltWheelPairComparer comparer =
        new RebuiltWheelPairComparer(rebuilder.store(), false);

    /// The rebuilds that decided the verdict.
    private final List<RebuildSummary> completedRebuilds = new ArrayList<>();

    /// What could not be varied, and why.
    private final List<String> notes = new ArrayList<>();

    /// Whether the package may build with a clock that stands still.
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
          ? confirmExpectedWheel()
          : explainMismatch(expectedWheel, fileName);
    }

    /// One build proves a given wheel. But a result from the cache may be the very build that made
    /// the wheel, so that does not count.
    private WheelReproducibilityResult confirmExpectedWheel() throws InterruptedException {
      if (!builtWheel.isBackendResultCached()) {
        rebuilder.cacheAsUnchangedRebuild(builtWheel);
      } else {
        reportPhase("rebuild");
        if (!comparer.areIdentical(originalBuild, rebuilder.rebuildUnchanged(builtWheel))) {
          return checkWithVariations();
        }
      }
      completedRebuilds.add(new RebuildSummary("nothing", builtWheel.digest().hash()));
      notes.addAll(builtWheel.warnings());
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
          completedRebuilds,
          causes,
          causesWithoutAsaman,
          notes,
          builtWheel.source().isFolder()
              ? Optional.empty()
              : Optional.of(rebuilder.createRecord(builtWheel)),
          Optional.empty(),
          Duration.ofNanos(System.nanoTime() - startNanos));
    }

    /// What is built of the record's inputs is not the wheel that was given.
    private WheelReproducibilityResult explainMismatch(
        WheelWithBuildRecord expectedWheel, String fileName) throws InterruptedException {
      RebuildResult.Wheel expectedBuild =
          new RebuildResult.Wheel(
              fileName, rebuilder.store().putFile(expectedWheel.wheel()), builtWheel.rawDigest());
      completedRebuilds.add(new RebuildSummary("nothing", builtWheel.digest().hash()));
      completedRebuilds.add(
          comparer.summarizeRebuild("nothing", rebuilder.rebuildUnchanged(builtWheel)));
      List<NondeterminismFinding> causes =
          attributeDifferences(
              BuildRecordInputComparer.findDifferences(
                  expectedWheel.record(), rebuilder.createRecord(builtWheel)),
              BuildDifferenceCause.RANDOMNESS,
              comparer.findDifferences(expectedBuild, originalBuild));
      return createResult(
          expectedBuild, NondeterminismFinding.mergeByCause(causes), Optional.empty());
    }

    /// Holds the wheel against what other machines build of the same inputs; of several the first
    /// one built it, if it was not remembered.
    private WheelReproducibilityResult checkOnRemoteBuilders() throws InterruptedException {
      List<NondeterminismFinding> causes = new ArrayList<>();
      boolean wasBuiltOnFirstRemote =
          remoteBuilders.size() > 1 && !builtWheel.isBackendResultCached();
      for (RemoteBuildClient remoteBuilder :
          wasBuiltOnFirstRemote
              ? remoteBuilders.subList(1, remoteBuilders.size())
              : remoteBuilders) {
        String builderLabel = "on " + remoteBuilder.name();
        RebuildResult rebuildResult =
            rebuilder.rebuildOn(
                remoteBuilder,
                builtWheel,
                phaseName -> reportPhase(builderLabel + ": " + phaseName));
        completedRebuilds.add(comparer.summarizeRebuild(builderLabel, rebuildResult));
        causes.addAll(
            attributeDifferences(
                BuildRecordInputComparer.findDifferences(
                    rebuilder.createRecord(builtWheel),
                    rebuilder.createRecord(builtWheel, remoteBuilder)),
                BuildDifferenceCause.MACHINE,
                comparer.findDifferences(originalBuild, rebuildResult)));
      }
      notes.addAll(builtWheel.warnings());
      return createResult(
          originalBuild, NondeterminismFinding.mergeByCause(causes), Optional.empty());
    }

    /// Rebuilds here, with all varied that was asked for and can be.
    private WheelReproducibilityResult checkWithVariations() throws InterruptedException {
      if (!isSandboxed) {
        return checkWithVariations(
            Set.of(BuildConditionVariation.JOBS),
            "only the number of jobs was changed: the rest needs a sandbox");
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
        completedRebuilds.clear();
        notes.clear();
        fakeClockUnavailableReason = Optional.of("its build hangs with libfaketime");
      }
      return checkWithVariations(
          withoutVariation(
              BuildConditionVariation.CLOCK, BuildConditionVariation.REQUIRED_FOR_REPRODUCIBILITY),
          "the clock was not changed: " + fakeClockUnavailableReason.get());
    }

    /// @param skippedVariationsNote what is said of variations that are asked for and are not
    ///   possible, if some are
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
      List<NondeterminismFinding> causes = findCauses(variations);
      Optional<List<NondeterminismFinding>> causesWithoutAsaman =
          checksWithoutAsaman && !builtWheel.source().isFolder()
              ? Optional.of(findCausesWithoutAsaman())
              : Optional.empty();
      notes.addAll(builtWheel.warnings());
      return createResult(originalBuild, causes, causesWithoutAsaman);
    }

    /// What the wheel depends on among these variations; nothing if it is reproducible.
    List<NondeterminismFinding> findCauses(Set<BuildConditionVariation> variations)
        throws InterruptedException {
      BuildConditionVariationRunner variationRunner =
          new BuildConditionVariationRunner(rebuilder, builtWheel, false);
      Optional<RebuildResult> firstDifferingRebuild = Optional.empty();
      int roundNumber = 0;
      for (ReproducibilityCheckRound round : ReproducibilityCheckRound.values()) {
        roundNumber++;
        reportPhase("rebuild " + roundNumber + "/" + ReproducibilityCheckRound.values().length);
        RebuildResult rebuildResult =
            variationRunner.rebuildWith(variations, round, false, roundNumber);
        completedRebuilds.add(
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
      NondeterminismCauseFinder causeFinder =
          new NondeterminismCauseFinder(variationRunner, comparer, originalBuild, canFreezeClock);
      if (canFreezeClock && causeFinder.baseline instanceof RebuildResult.Failure) {
        canFreezeClock = false;
        notes.add("the clock was not changed: the build fails with libfaketime");
        return findCauses(withoutVariation(BuildConditionVariation.CLOCK, variations));
      }
      List<NondeterminismFinding> variationFindings = causeFinder.findCauses(variations);
      if (!causeFinder.findEnvironmentLeaks(variationFindings).isEmpty()) {
        notes.add(
            "the number of jobs was not tested: the wheel contains environment variables of its build");
        return findCauses(withoutVariation(BuildConditionVariation.JOBS, variations));
      }
      List<NondeterminismFinding> findings =
          new ArrayList<>(causeFinder.findBaselineNondeterminism());
      findings.addAll(variationFindings);
      List<NondeterminismFinding> causes = NondeterminismFinding.mergeByCause(findings);
      if (causes.isEmpty()) {
        // No variation matters: what is left is a clock that was not varied, or rare chance.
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

    /// What the package would depend on without the protection that builds have here: the backend's
    /// own bytes are held against each other, and temporary files have random names.
    List<NondeterminismFinding> findCausesWithoutAsaman() throws InterruptedException {
      reportPhase("without protection");
      Set<BuildConditionVariation> variations =
          withoutVariation(
              BuildConditionVariation.CALLER, requestedVariations); // whom no build sees
      if (!canFreezeClock) {
        variations.remove(BuildConditionVariation.CLOCK);
      }
      if (!rebuilder.supportsTerminal(builtWheel)
          && variations.remove(BuildConditionVariation.TERMINAL)) {
        notes.add("a terminal was not tested: the Landlock sandbox has none");
      }
      BuildConditionVariationRunner variationRunner =
          new BuildConditionVariationRunner(rebuilder, builtWheel, true);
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
        // What is random hides what else there is. Temporary names can be fixed.
        causeFinder =
            new NondeterminismCauseFinder(
                new BuildConditionVariationRunner(rebuilder, builtWheel, false),
                rawWheelComparer,
                originalBuild,
                canFreezeClock);
      }
      List<NondeterminismFinding> variationFindings = causeFinder.findCauses(variations);
      // Many variations set variables: what any variable changes is none of theirs.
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
