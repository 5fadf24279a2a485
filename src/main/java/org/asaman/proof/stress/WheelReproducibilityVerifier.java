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
import org.asaman.proof.stress.WheelReproducibilityResult.Rebuild;

/// Proves that wheels are reproducible, or says why they are not: rebuilds each twice with all
/// varied that must make no difference, and where it does, finds out what.
///
/// @param naked whether what a build fixes is lifted too
/// @param sandbox whether builds run in a box, which can have another clock than the machine
/// @param given the wheels that what is built must be equal to, by release. One equal rebuild is
///   enough for these
/// @param clusters where wheels are built again, instead of here with all varied
public record WheelReproducibilityVerifier(
    VariedConditionsWheelRebuilder rebuilds,
    Set<BuildConditionVariation> asked,
    boolean naked,
    boolean sandbox,
    Map<Release, WheelWithBuildRecord> given,
    List<RemoteBuildClient> clusters,
    ProgressListener listener)
    implements BuildCompletionCallback<List<WheelReproducibilityResult>> {

  @Override
  public List<WheelReproducibilityResult> onFailure(PackageBuildOutcome.Failed why) {
    return List.of(WheelReproducibilityResult.of(why));
  }

  @Override
  public List<WheelReproducibilityResult> onBuilt(BuiltWheel ready) throws InterruptedException {
    List<WheelReproducibilityResult> verdicts =
        new ArrayList<>(List.of(new Judgement(ready, ready.release()).verdict()));
    Optional<BuiltWheel> sdist = rebuilds.findProjectSdist(ready).filter(_ -> clusters.isEmpty());
    if (sdist.isPresent()) {
      verdicts.add(new Judgement(sdist.get(), ready.release()).verdict());
    }
    listener.onEvent(
        new ProgressEvent.Finished(
            ready.subject(),
            verdicts.stream().allMatch(WheelReproducibilityResult::isReproducible)
                ? ProgressEvent.Outcome.REPRODUCIBLE
                : ProgressEvent.Outcome.DIFFERENT,
            verdicts.stream()
                .filter(verdict -> !verdict.differsFromEqualRebuilds())
                .flatMap(verdict -> verdict.causes().stream())
                .map(f -> f.influence().toString())
                .distinct()
                .collect(Collectors.joining(", "))));
    return verdicts;
  }

  private static Set<BuildConditionVariation> without(
      BuildConditionVariation one, Set<BuildConditionVariation> variations) {
    Set<BuildConditionVariation> others = new TreeSet<>(variations);
    others.remove(one);
    return others;
  }

  /// Puts differences down to the inputs that are others, or to something else if there are none.
  private static List<NondeterminismFinding> explained(
      List<BuildInputDifference> inputs,
      BuildDifferenceCause otherwise,
      Map<String, ArchiveDifference> differences) {
    List<ArchiveDifference> all = List.copyOf(differences.values());
    return inputs.isEmpty()
        ? List.of(new NondeterminismFinding(otherwise, Set.of(), all))
        : inputs.stream()
            .map(input -> new NondeterminismFinding(input.input(), Set.of(), List.of(input), all))
            .toList();
  }

  /// The work on one wheel.
  private final class Judgement {
    private final long began = System.nanoTime();
    private final BuiltWheel ready;
    private final Release release;
    private final RebuildResult.Wheel base;
    private final RebuiltWheelPairComparer comparer =
        new RebuiltWheelPairComparer(rebuilds.store(), false);

    /// The rebuilds that decided the verdict.
    private final List<Rebuild> made = new ArrayList<>();

    /// What could not be varied, and why.
    private final List<String> notes = new ArrayList<>();

    /// Whether the package may build with a clock that stands still.
    private boolean clockStops;

    Judgement(BuiltWheel ready, Release release) {
      this.release = release;
      this.ready = ready;
      this.base = new RebuildResult.Wheel(ready.fileName(), ready.digest(), ready.rawDigest());
    }

    WheelReproducibilityResult verdict() throws InterruptedException {
      WheelWithBuildRecord expected = given.get(ready.release());
      if (expected == null) {
        return clusters.isEmpty() ? varied() : elsewhere();
      }
      String fileName = String.valueOf(expected.wheel().getFileName());
      return expected.digest().equals(ready.digest()) && fileName.equals(ready.fileName())
          ? confirmed()
          : otherThan(expected, fileName);
    }

    /// One build proves a given wheel. But a result from the cache may be the very build that made
    /// the wheel, so that does not count.
    private WheelReproducibilityResult confirmed() throws InterruptedException {
      if (!ready.isBackendResultCached()) {
        rebuilds.cacheAsUnchangedRebuild(ready);
      } else {
        phase("rebuild");
        if (!comparer.same(base, rebuilds.rebuildUnchanged(ready))) {
          return varied();
        }
      }
      made.add(new Rebuild("nothing", ready.digest().hash()));
      notes.addAll(ready.warnings());
      return verdict(base, List.of(), Optional.empty());
    }

    private WheelReproducibilityResult verdict(
        RebuildResult.Wheel wheel,
        List<NondeterminismFinding> causes,
        Optional<List<NondeterminismFinding>> unprotected) {
      return new WheelReproducibilityResult(
          release.name().toString(),
          release.version().toString(),
          wheel.fileName(),
          wheel.digest().hash(),
          made,
          causes,
          unprotected,
          notes,
          ready.source().isFolder() ? Optional.empty() : Optional.of(rebuilds.createRecord(ready)),
          Optional.empty(),
          Duration.ofNanos(System.nanoTime() - began));
    }

    /// What is built of the record's inputs is not the wheel that was given.
    private WheelReproducibilityResult otherThan(WheelWithBuildRecord wheel, String fileName)
        throws InterruptedException {
      RebuildResult.Wheel then =
          new RebuildResult.Wheel(
              fileName, rebuilds.store().putFile(wheel.wheel()), ready.rawDigest());
      made.add(new Rebuild("nothing", ready.digest().hash()));
      made.add(comparer.told("nothing", rebuilds.rebuildUnchanged(ready)));
      List<NondeterminismFinding> causes =
          explained(
              BuildRecordInputComparer.between(wheel.record(), rebuilds.createRecord(ready)),
              BuildDifferenceCause.RANDOMNESS,
              comparer.differences(then, base));
      return verdict(then, NondeterminismFinding.merged(causes), Optional.empty());
    }

    /// Holds the wheel against what other machines build of the same inputs; of several the first
    /// one built it, if it was not remembered.
    private WheelReproducibilityResult elsewhere() throws InterruptedException {
      List<NondeterminismFinding> causes = new ArrayList<>();
      boolean fromFirst = clusters.size() > 1 && !ready.isBackendResultCached();
      for (RemoteBuildClient cluster :
          fromFirst ? clusters.subList(1, clusters.size()) : clusters) {
        String on = "on " + cluster.name();
        RebuildResult rebuilt = rebuilds.rebuildOn(cluster, ready, what -> phase(on + ": " + what));
        made.add(comparer.told(on, rebuilt));
        causes.addAll(
            explained(
                BuildRecordInputComparer.between(
                    rebuilds.createRecord(ready), rebuilds.createRecord(ready, cluster)),
                BuildDifferenceCause.MACHINE,
                comparer.differences(base, rebuilt)));
      }
      notes.addAll(ready.warnings());
      return verdict(base, NondeterminismFinding.merged(causes), Optional.empty());
    }

    /// Rebuilds here, with all varied that was asked for and can be.
    private WheelReproducibilityResult varied() throws InterruptedException {
      if (!sandbox) {
        return varied(
            Set.of(BuildConditionVariation.JOBS),
            "only the number of jobs was changed: the rest needs a sandbox");
      }
      Optional<String> noClock =
          ready.usesRust()
              ? Optional.of("Rust's compiler does not run with libfaketime")
              : rebuilds.fakeClockUnavailableReason();
      try {
        if (noClock.isEmpty()) {
          return varied(BuildConditionVariation.DECIDING, "");
        }
      } catch (VariedConditionsWheelRebuilder.FakeClockTimeoutException _) {
        made.clear();
        notes.clear();
        noClock = Optional.of("its build hangs with libfaketime");
      }
      return varied(
          without(BuildConditionVariation.CLOCK, BuildConditionVariation.DECIDING),
          "the clock was not changed: " + noClock.get());
    }

    /// @param missing what is said of variations that are asked for and are not possible, if some
    ///   are
    private WheelReproducibilityResult varied(Set<BuildConditionVariation> possible, String missing)
        throws InterruptedException {
      clockStops = possible.contains(BuildConditionVariation.CLOCK);
      if (!missing.isEmpty() && (!sandbox || asked.contains(BuildConditionVariation.CLOCK))) {
        notes.add(missing);
      }
      Set<BuildConditionVariation> variations = new TreeSet<>(possible);
      variations.retainAll(asked);
      List<NondeterminismFinding> causes = causes(variations);
      Optional<List<NondeterminismFinding>> unprotected =
          naked && !ready.source().isFolder()
              ? Optional.of(causesWithoutProtection())
              : Optional.empty();
      notes.addAll(ready.warnings());
      return verdict(base, causes, unprotected);
    }

    /// What the wheel depends on among these variations; nothing if it is reproducible.
    List<NondeterminismFinding> causes(Set<BuildConditionVariation> variations)
        throws InterruptedException {
      BuildConditionVariationRunner varied =
          new BuildConditionVariationRunner(rebuilds, ready, false);
      Optional<RebuildResult> other = Optional.empty();
      int turn = 0;
      for (ReproducibilityCheckRound round : ReproducibilityCheckRound.values()) {
        turn++;
        phase("rebuild " + turn + "/" + ReproducibilityCheckRound.values().length);
        RebuildResult rebuilt = varied.of(variations, round, false, turn);
        made.add(comparer.told(BuildConditionVariation.describe(variations, round), rebuilt));
        other =
            other.or(() -> comparer.same(base, rebuilt) ? Optional.empty() : Optional.of(rebuilt));
      }
      if (other.isEmpty()) {
        return List.of();
      }
      phase("causes");
      NondeterminismCauseFinder search =
          new NondeterminismCauseFinder(varied, comparer, base, clockStops);
      if (clockStops && search.plain instanceof RebuildResult.Failure) {
        clockStops = false;
        notes.add("the clock was not changed: the build fails with libfaketime");
        return causes(without(BuildConditionVariation.CLOCK, variations));
      }
      List<NondeterminismFinding> found = search.find(variations);
      if (!search.environment(found).isEmpty()) {
        notes.add(
            "the number of jobs was not tested: the wheel contains environment variables of its build");
        return causes(without(BuildConditionVariation.JOBS, variations));
      }
      List<NondeterminismFinding> findings = new ArrayList<>(search.noise());
      findings.addAll(found);
      List<NondeterminismFinding> causes = NondeterminismFinding.merged(findings);
      if (causes.isEmpty()) {
        // No variation matters: what is left is a clock that was not varied, or rare chance.
        boolean byTime = clockStops && !comparer.same(base, search.plain);
        causes =
            List.of(
                new NondeterminismFinding(
                    byTime ? BuildDifferenceCause.TIME : BuildDifferenceCause.RANDOMNESS,
                    Set.of(),
                    comparer.differences(base, other.get()).values()));
      }
      return causes;
    }

    /// What the package would depend on without the protection that builds have here: the backend's
    /// own bytes are held against each other, and temporary files have random names.
    List<NondeterminismFinding> causesWithoutProtection() throws InterruptedException {
      phase("without protection");
      Set<BuildConditionVariation> variations =
          without(BuildConditionVariation.CALLER, asked); // whom no build sees
      if (!clockStops) {
        variations.remove(BuildConditionVariation.CLOCK);
      }
      if (!rebuilds.supportsTerminal(ready)
          && variations.remove(BuildConditionVariation.TERMINAL)) {
        notes.add("a terminal was not tested: the Landlock sandbox has none");
      }
      BuildConditionVariationRunner varied =
          new BuildConditionVariationRunner(rebuilds, ready, true);
      RebuiltWheelPairComparer raw = new RebuiltWheelPairComparer(rebuilds.store(), true);
      boolean same = true;
      for (ReproducibilityCheckRound round : ReproducibilityCheckRound.values()) {
        same = same && raw.same(base, varied.of(variations, round, false, 0));
      }
      if (same) {
        return List.of();
      }
      phase("causes, unprotected");
      NondeterminismCauseFinder search =
          new NondeterminismCauseFinder(varied, raw, base, clockStops);
      List<NondeterminismFinding> findings = new ArrayList<>(search.noise());
      if (findings.stream().anyMatch(one -> one.influence() == BuildDifferenceCause.RANDOMNESS)) {
        // What is random hides what else there is. Temporary names can be fixed.
        search =
            new NondeterminismCauseFinder(
                new BuildConditionVariationRunner(rebuilds, ready, false), raw, base, clockStops);
      }
      List<NondeterminismFinding> found = search.find(variations);
      // Many variations set variables: what any variable changes is none of theirs.
      Map<String, ArchiveDifference> environment = search.environment(found);
      findings.add(
          new NondeterminismFinding(
              BuildDifferenceCause.ENVIRONMENT,
              Set.of(BuildConditionVariation.ENVIRONMENT),
              environment.values()));
      found.forEach(one -> findings.add(one.without(environment.keySet())));
      return NondeterminismFinding.merged(findings);
    }

    private void phase(String name) {
      listener.onEvent(
          new ProgressEvent.Phase(
              release.displayName(), ready.source().isFolder() ? "sdist: " + name : name));
    }
  }
}
