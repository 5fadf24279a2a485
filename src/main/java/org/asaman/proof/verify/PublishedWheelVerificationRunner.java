package org.asaman.proof.verify;

import static org.asaman.formats.problem.AsamanException.throwUsageIf;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;
import org.asaman.engine.build.rebuild.PublishedWheelRebuilder;
import org.asaman.engine.host.concurrent.ParallelTasks;
import org.asaman.engine.plan.InterpreterFilteredRequirements;
import org.asaman.engine.service.WheelBuildService;
import org.asaman.engine.service.event.ProgressEvent;
import org.asaman.engine.service.event.ProgressListener;
import org.asaman.engine.toolchain.python.PythonInterpreter;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.problem.Problem;
import org.asaman.formats.requirements.Release;
import org.asaman.proof.check.installed.VenvBaseInterpreter;
import org.asaman.proof.check.installed.VirtualEnvironment;
import org.asaman.proof.check.update.NewRiskyBehaviorDetector;
import org.asaman.proof.compare.JvmHeapTrimmer;
import org.asaman.proof.evidence.TrustedBuilderVoteCollector;
import org.asaman.proof.input.InstallableWheelFinder;
import org.asaman.proof.input.PublishedDistributionFetcher;
import org.asaman.proof.input.SkippedRequirementCollector;
import org.asaman.proof.input.VerifyTargets;
import org.asaman.proof.input.WheelToVerify;
import org.asaman.proof.model.DependencyToVerify;
import org.asaman.proof.model.VerificationCoverage;
import org.asaman.proof.model.VerificationFinding;
import org.asaman.proof.model.WheelVerificationResult;

/// Verifies the published wheels of one run: selects them, then checks each release.
final class PublishedWheelVerificationRunner {
  private static final int COMPARISONS_AT_ONCE = 2;

  private final VerifyTargets targets;
  private final VerifyOptions options;
  private final InstallableWheelFinder selector;
  private final ProgressListener listener;
  private final PythonInterpreter python;
  private final PublishedDistributionFetcher hosted;
  private final InstallableWheelListCache selections;
  private final WheelVerificationPipeline checks;
  private final List<VerificationCoverage.LeftOut> leftOut = new ArrayList<>();

  PublishedWheelVerificationRunner(
      VerifyTargets targets,
      WheelBuildService.RebuildSession builds,
      WheelVerificationPipeline checks,
      VerifyOptions options,
      ProgressListener listener) {
    this.targets = targets;
    this.options = options;
    this.listener = listener;
    this.checks = checks;
    this.python = interpreter(builds, targets.environments());
    this.hosted = checks.index();
    this.selector =
        new InstallableWheelFinder(
            hosted.store(), hosted.index(), python, options.kind(), options.allPlatforms());
    this.selections =
        new InstallableWheelListCache(
            selector,
            List.of(
                    options.program(),
                    python.fingerprint(),
                    python.libc(),
                    options.allPlatforms(),
                    options.kind(),
                    hosted.index().describeLocations())
                .toString());
  }

  /// @param basePython finds the Python that an environment runs on
  List<WheelVerificationResult> run(Function<VirtualEnvironment, VenvBaseInterpreter> basePython)
      throws InterruptedException {
    int releases =
        targets.dependencies().size()
            + targets.originals().size()
            + targets.environments().stream().mapToInt(one -> one.fromIndex().size()).sum();
    listener.onEvent(new ProgressEvent.WorkPlanned(releases));
    // The comparison with the repository also reads earlier releases.
    if (options.quick() && checks.sources().isEmpty()) {
      hosted
          .index()
          .filterToReleases(
              Stream.of(
                      targets.dependencies().stream().map(DependencyToVerify::release),
                      targets.dependencies().stream()
                          .flatMap(one -> before(one.release()).stream())
                          .map(DependencyToVerify::release),
                      targets.originals().stream().map(WheelToVerify::release),
                      targets.environments().stream().flatMap(one -> one.fromIndex().stream()))
                  .flatMap(some -> some)
                  .toList());
    }
    List<ReleaseVerificationPlan> plans =
        new ArrayList<>(
            ParallelTasks.mapIo(
                targets.dependencies(),
                dependency ->
                    ReleaseVerificationPlan.of(dependency, this::select).onlyNew(targets.diff())));
    targets.originals().forEach(wheel -> plans.add(ReleaseVerificationPlan.of(wheel)));
    leftOut.addAll(targets.leftOut());
    plans.forEach(plan -> leftOut.addAll(plan.leftOut()));
    plans.stream()
        .filter(ReleaseVerificationPlan::isEmpty)
        .forEach(plan ->
            listener.onEvent(
                new ProgressEvent.Finished(
                    plan.release().displayName(), ProgressEvent.Outcome.CACHED, "unchanged")));
    plans.removeIf(ReleaseVerificationPlan::isEmpty);
    List<WheelVerificationResult> results =
        new ArrayList<>(withNews(plans, checks.run(plans, this::depth, listener)));
    for (VirtualEnvironment environment : targets.environments()) {
      VenvToPublishedWheelsComparer installed =
          new VenvToPublishedWheelsComparer(
              environment, basePython.apply(environment), hosted, python, listener);
      Map<Release, Path> seeds = new VenvSeedPackageDetector(installed).installed();
      seeds
          .keySet()
          .forEach(seed ->
              listener.onEvent(
                  new ProgressEvent.Finished(
                      seed.displayName(), ProgressEvent.Outcome.CACHED, "came with your Python")));
      List<ReleaseVerificationPlan> own =
          ParallelTasks.mapIo(
              environment.fromIndex().stream().filter(one -> !seeds.containsKey(one)).toList(),
              release ->
                  ReleaseVerificationPlan.of(
                      DependencyToVerify.of(release),
                      dependency -> installed.installed(release, selections.select(dependency))));
      results.addAll(
          installed.check(checks.run(own, this::depth, rebuilding(listener)), seeds, leftOut::add));
    }
    checks
        .rebuilds()
        .witnesses()
        .filter(_ -> releases > 0)
        .ifPresent(TrustedBuilderVoteCollector::warnOfUseless);
    selections.warning().ifPresent(listener::onEvent);
    return results.stream()
        .map(new PreviouslyAcceptedFileComparer(hosted, options.policy())::applyTo)
        .toList();
  }

  private InstallableWheelFinder.Selected select(DependencyToVerify dependency) {
    InstallableWheelFinder.Selected selected = selections.select(dependency);
    return targets.resolution().noBinary().contains(dependency.release().name())
            && selected.wheels().stream().allMatch(wheel -> wheel.source().isPresent())
        ? selected.withoutWheels()
        : selected;
  }

  private Optional<DependencyToVerify> before(Release release) {
    return targets.diff().flatMap(diff -> diff.before(release));
  }

  /// Adds what each wheel of an update can do that the release before could not.
  private List<WheelVerificationResult> withNews(
      List<ReleaseVerificationPlan> plans, List<WheelVerificationResult> results)
      throws InterruptedException {
    if (targets.diff().isEmpty()) {
      return results;
    }
    Map<String, WheelToVerify.Published> wheels = new HashMap<>();
    plans.stream()
        .flatMap(plan -> plan.wheels().stream())
        .forEach(wheel -> {
          if (wheel instanceof WheelToVerify.Published published) {
            wheels.put(published.sha256(), published);
          }
        });
    return ParallelTasks.map(
        COMPARISONS_AT_ONCE,
        results,
        result -> {
          WheelToVerify.Published wheel = wheels.get(result.artifact().sha256());
          List<VerificationFinding> news =
              wheel == null || result.isAltered()
                  ? List.of()
                  : before(wheel.release())
                      .map(old ->
                          new NewRiskyBehaviorDetector(hosted)
                              .compare(wheel, old.release(), () -> selections.select(old).wheels()))
                      .orElse(List.of());
          JvmHeapTrimmer.trim();
          return result.with(result.publication().with(result.publication().yanked(), news));
        });
  }

  /// Complete once [#run] has returned.
  VerificationCoverage coverage(
      List<InterpreterFilteredRequirements> inputs, List<WheelVerificationResult> results) {
    return new SkippedRequirementCollector(inputs, python, hosted, listener)
        .report(results, leftOut);
  }

  private WheelVerificationPipeline.Depth depth(WheelToVerify wheel) {
    boolean elsewhere =
        options.allPlatforms()
            && wheel instanceof WheelToVerify.Published published
            && (selector.isForOtherPlatform(published)
                || targets.resolution().behindMarkers().contains(wheel.release()));
    return options.quick() || elsewhere
        ? WheelVerificationPipeline.Depth.SCREEN
        : WheelVerificationPipeline.Depth.REBUILD;
  }

  /// Does not call a package of an environment good before its files are compared.
  private ProgressListener rebuilding(ProgressListener shown) {
    return event ->
        shown.onEvent(
            event
                        instanceof
                        ProgressEvent.Finished(String subject, ProgressEvent.Outcome outcome, _)
                    && outcome == ProgressEvent.Outcome.REPRODUCIBLE
                ? new ProgressEvent.Finished(subject, outcome, options.quick() ? "read" : "rebuilt")
                : event);
  }

  /// The one that wheels are installed for: that of the virtual environment, if one is named.
  static PythonInterpreter interpreter(
      WheelBuildService.RebuildSession builds, List<VirtualEnvironment> environments) {
    List<PythonInterpreter> all =
        builds.rebuilders().stream().map(PublishedWheelRebuilder::interpreter).toList();
    if (environments.isEmpty()) {
      return all.getFirst();
    }
    VirtualEnvironment first = environments.getFirst();
    throwUsageIf(
        environments.stream().anyMatch(other -> !other.python().equals(first.python())),
        "the virtual environments are of different Pythons",
        Hint.of("verify them one by one"));
    return all.stream()
        .filter(interpreter -> interpreter.name().minor().equals(first.python()))
        .findFirst()
        .orElseThrow(() ->
            new AsamanException(
                new Problem.BadInterpreter(
                    "Python " + first.python(),
                    "is what " + first.root() + " uses, and was not found",
                    Hint.of("pass its path with --python"))));
  }
}
