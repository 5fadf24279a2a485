package org.asaman.rebuild.service;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.asaman.build.service.WheelBuildService;
import org.asaman.build.steps.rebuild.PublishedWheelRebuilder;
import org.asaman.check.compare.diff.JvmHeapTrimmer;
import org.asaman.check.input.InstallableWheelFinder;
import org.asaman.check.input.InstallableWheelNameMatcher;
import org.asaman.check.input.ProjectDifference;
import org.asaman.check.input.PublishedDistributionFetcher;
import org.asaman.check.input.SkippedRequirementCollector;
import org.asaman.check.input.VerifyTargets;
import org.asaman.check.input.WheelToVerify;
import org.asaman.check.input.venv.VirtualEnvironment;
import org.asaman.check.result.DependencyToVerify;
import org.asaman.check.result.UpdateCheckResult;
import org.asaman.check.result.VerificationScope;
import org.asaman.check.result.WheelPublicationInfo;
import org.asaman.check.result.WheelVerificationResult;
import org.asaman.check.review.LockedUpdatesCheck;
import org.asaman.check.review.PublishedUpdateCheck;
import org.asaman.check.review.UpdateCheckRunner;
import org.asaman.check.update.RiskyPackageUpdateDetector;
import org.asaman.check.venv.VenvBaseInterpreter;
import org.asaman.formats.config.BooleanVerificationSetting;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.problem.Message;
import org.asaman.formats.problem.Problem;
import org.asaman.formats.requirements.Release;
import org.asaman.gate.facts.VerificationFinding;
import org.asaman.gate.facts.VerificationResultCause;
import org.asaman.host.concurrent.ParallelTasks;
import org.asaman.host.event.ProgressEvent;
import org.asaman.host.event.ProgressListener;
import org.asaman.host.project.DependencyFileCache;
import org.asaman.host.project.InterpreterFilteredRequirements;
import org.asaman.host.python.PythonInterpreter;
import org.asaman.rebuild.service.cache.InstallableWheelListCache;

/// Selects and verifies the published wheels for the dependencies, wheel files and virtual
/// environments given to `asaman verify`.
final class PublishedWheelVerificationRunner {
  private static final int MAX_CONCURRENT_COMPARISONS = 2;

  private final VerifyTargets targets;
  private final VerifyOptions options;
  private final InstallableWheelFinder wheelFinder;
  private final ProgressListener listener;
  private final PythonInterpreter python;
  private final PublishedDistributionFetcher fetcher;
  private final InstallableWheelListCache wheelListCache;
  private final WheelVerificationPipeline pipeline;
  private final UpdateCheckRunner updateCheck;
  private final DependencyFileCache parsedFiles;
  private final List<VerificationScope.SkippedItem> skippedItems = new ArrayList<>();

  PublishedWheelVerificationRunner(
      VerifyTargets targets,
      WheelBuildService.RebuildSession session,
      WheelVerificationPipeline pipeline,
      UpdateCheckRunner updateCheck,
      DependencyFileCache parsedFiles,
      VerifyOptions options,
      ProgressListener listener) {
    this.targets = targets;
    this.options = options;
    this.listener = listener;
    this.pipeline = pipeline;
    this.updateCheck = updateCheck;
    this.parsedFiles = parsedFiles;
    this.python = selectTargetInterpreter(session, targets.environments());
    this.fetcher = pipeline.fetcher();
    this.wheelFinder =
        new InstallableWheelFinder(
            fetcher.store(),
            fetcher.index(),
            new InstallableWheelNameMatcher(python),
            options.wheelKind(),
            options.checksAllPlatforms());
    this.wheelListCache =
        new InstallableWheelListCache(
            wheelFinder,
            List.of(
                    options.asamanVersion(),
                    python.fingerprint(),
                    python.libc(),
                    options.checksAllPlatforms(),
                    options.wheelKind(),
                    fetcher.index().describeLocations())
                .toString());
  }

  /// Verifies the requested packages, wheel files and virtual environments, and returns one result
  /// per wheel.
  ///
  /// @param findBaseInterpreter returns the Python installation that a virtual environment was
  ///   created from
  List<WheelVerificationResult> run(
      Function<VirtualEnvironment, VenvBaseInterpreter> findBaseInterpreter)
      throws InterruptedException {
    int releaseCount =
        targets.dependencies().size()
            + targets.wheelsAndRecipes().size()
            + targets.environments().stream()
                .mapToInt(venv -> venv.releasesFromIndex().size())
                .sum();
    listener.onEvent(new ProgressEvent.WorkPlanned(releaseCount));
    // With `--quick`, restrict index pages to the releases being verified. Skip this with
    // `--repository` and `--check-updates`, which also need earlier releases.
    if (options.isQuickCheck() && pipeline.repositoryCheckRunner().isEmpty() && !checksUpdates()) {
      fetcher.index().filterToReleases(listNeededReleases());
    }
    List<ReleaseVerificationPlan> plans =
        new ArrayList<>(
            ParallelTasks.mapIo(
                targets.dependencies(),
                dependency ->
                    ReleaseVerificationPlan.forDependency(dependency, this::selectWheels)
                        .withoutUnchangedWheels(
                            targets.difference().map(ProjectDifference::unchanged))));
    targets.wheelsAndRecipes().forEach(wheel -> plans.add(ReleaseVerificationPlan.forWheel(wheel)));
    skippedItems.addAll(targets.skippedPackages());
    plans.forEach(plan -> skippedItems.addAll(plan.skippedItems()));
    plans.stream()
        .filter(ReleaseVerificationPlan::isEmpty)
        .forEach(plan -> reportSkipped(plan.release(), "unchanged"));
    plans.removeIf(ReleaseVerificationPlan::isEmpty);
    List<WheelVerificationResult> results =
        new ArrayList<>(
            addNewCapabilityFindings(plans, pipeline.run(plans, this::selectCheckMode, listener)));
    if (checksUpdates()) {
      addUpdateResults(results);
    }
    for (VirtualEnvironment environment : targets.environments()) {
      VenvToPublishedWheelsComparer venvComparer =
          new VenvToPublishedWheelsComparer(
              environment, findBaseInterpreter.apply(environment), fetcher, python, listener);
      Map<Release, Path> seedWheels =
          new VenvSeedPackageDetector(venvComparer).findUnmodifiedSeedWheels();
      seedWheels.keySet().forEach(seed -> reportSkipped(seed, "came with your Python"));
      List<ReleaseVerificationPlan> venvPlans =
          ParallelTasks.mapIo(
              environment.releasesFromIndex().stream()
                  .filter(release -> !seedWheels.containsKey(release))
                  .toList(),
              release ->
                  ReleaseVerificationPlan.forDependency(
                      DependencyToVerify.of(release),
                      dependency ->
                          venvComparer.selectInstalledWheel(
                              release, wheelListCache.selectWheels(dependency))));
      results.addAll(
          venvComparer.verifyInstalledFiles(
              pipeline.run(
                  venvPlans, this::selectCheckMode, withProvisionalSuccessLabels(listener)),
              seedWheels,
              skippedItems::add));
    }
    pipeline
        .rebuildProvider()
        .trustedBuilders()
        .filter(_ -> releaseCount > 0)
        .ifPresent(TrustedBuilders::warnOfBuildersWithoutAttestations);
    wheelListCache.createStaleCacheWarning().ifPresent(listener::onEvent);
    return results.stream()
        .map(new FileChangesSinceLastReviewFinder(fetcher, options.policy())::applyTo)
        .toList();
  }

  /// Returns the releases to verify, and the releases that they replace.
  private List<Release> listNeededReleases() {
    List<Release> releases = new ArrayList<>();
    for (DependencyToVerify dependency : targets.dependencies()) {
      releases.add(dependency.release());
      findBaselineDependency(dependency.release()).ifPresent(old -> releases.add(old.release()));
    }
    targets.wheelsAndRecipes().forEach(wheel -> releases.add(wheel.release()));
    targets.environments().forEach(venv -> releases.addAll(venv.releasesFromIndex()));
    return releases;
  }

  private void reportSkipped(Release release, String reason) {
    listener.onEvent(
        new ProgressEvent.Finished(release.displayName(), ProgressEvent.Outcome.CACHED, reason));
  }

  private InstallableWheelFinder.WheelSelection selectWheels(DependencyToVerify dependency) {
    InstallableWheelFinder.WheelSelection selection = wheelListCache.selectWheels(dependency);
    return targets.resolvedInputs().noBinaryProjects().contains(dependency.release().name())
            && selection.wheels().stream().allMatch(wheel -> wheel.source().isPresent())
        ? selection.withAllWheelsSkipped()
        : selection;
  }

  private boolean checksUpdates() {
    return options.policy().config().isEnabled(BooleanVerificationSetting.CHECK_UPDATES)
        && targets.difference().isPresent();
  }

  /// Runs the update check, and attaches its result to the `results` of each updated release. The
  /// update check also reads wheels for other platforms. Those are added to `results` only if they
  /// could not be read, or if `results` has nothing for the release yet.
  private void addUpdateResults(List<WheelVerificationResult> results) throws InterruptedException {
    ProjectDifference changes = targets.difference().orElseThrow();
    LockedUpdatesCheck check =
        new LockedUpdatesCheck(
            targets, parsedFiles, python, updateCheck, options.checksAllPlatforms());
    for (PublishedUpdateCheck.CheckedRelease release :
        check.run(
            targets.dependencies().stream().filter(changes::mayAllowNewFiles).toList(),
            new HashMap<>())) {
      if (release.updates().isEmpty()) {
        // No file of the release was checked as an update, as after a failed lookup. Report why.
        results.addAll(
            release.results().stream().filter(failure -> !isReported(failure, results)).toList());
        continue;
      }
      Release name = release.dependency().release().withoutLocal();
      UpdateCheckResult update = release.results().getFirst().update().orElseThrow();
      results.replaceAll(result -> result.withUpdateFrom(Map.of(name, update)));
      Set<String> fileNames =
          results.stream()
              .filter(result ->
                  result.artifact().release().map(Release::withoutLocal).equals(Optional.of(name)))
              .map(result -> result.artifact().filename())
              .collect(Collectors.toSet());
      release.results().stream()
          .filter(result ->
              fileNames.isEmpty()
                  || !(result.isScreened()
                      || result.hasCause(VerificationResultCause.NO_WHEEL)
                      || fileNames.contains(result.artifact().filename())))
          .forEach(result -> results.add(result.withUpdate(update.coveringQuickCheck())));
    }
  }

  private static boolean isReported(
      WheelVerificationResult failure, List<WheelVerificationResult> results) {
    return results.stream()
        .anyMatch(result ->
            result.artifact().equals(failure.artifact())
                && result.wheelComparison().causes().equals(failure.wheelComparison().causes()));
  }

  private Optional<DependencyToVerify> findBaselineDependency(Release release) {
    return targets.difference().flatMap(diff -> diff.findReplacedDependency(release));
  }

  /// Returns the results with a finding for each risky capability, such as network access, that a
  /// package gained after the `--since` revision.
  private List<WheelVerificationResult> addNewCapabilityFindings(
      List<ReleaseVerificationPlan> plans, List<WheelVerificationResult> results)
      throws InterruptedException {
    if (targets.difference().isEmpty()) {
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
            MAX_CONCURRENT_COMPARISONS,
            results,
            result -> {
              WheelToVerify.Published wheel = wheels.get(result.artifact().sha256());
              return wheel == null || result.isAltered()
                  ? List.of(result)
                  : compareWithBaseline(wheel, result);
            })
        .stream()
        .flatMap(List::stream)
        .toList();
  }

  /// Returns the result with the wheel's new capabilities. If the index does not serve the old
  /// release, returns the unchanged result and an error.
  private List<WheelVerificationResult> compareWithBaseline(
      WheelToVerify.Published wheel, WheelVerificationResult result) {
    try {
      List<VerificationFinding> findings =
          findBaselineDependency(wheel.release())
              .map(old ->
                  new RiskyPackageUpdateDetector(fetcher)
                      .findNewCapabilities(
                          wheel, old.release(), () -> wheelListCache.selectWheels(old).wheels()))
              .orElse(List.of());
      JvmHeapTrimmer.collectGarbageIfHeapGrew();
      WheelPublicationInfo info = result.publication();
      return List.of(
          result.withPublication(info.withYankReasonAndCapabilities(info.yankReason(), findings)));
    } catch (AsamanException e) {
      return List.of(
          result,
          WheelVerificationResult.ofNoAnswer(
              wheel.release(), "cannot compare the wheel with the old release", e.problem()));
    }
  }

  /// Returns a summary of what was verified and what was skipped. Call this only after [#run] has
  /// returned.
  VerificationScope computeCoverage(
      List<InterpreterFilteredRequirements> inputs, List<WheelVerificationResult> results) {
    return new SkippedRequirementCollector(inputs, python, fetcher, listener)
        .reportSkippedItems(results, skippedItems);
  }

  private WheelVerificationPipeline.CheckMode selectCheckMode(WheelToVerify wheel) {
    boolean isForOtherPlatform =
        options.checksAllPlatforms()
            && wheel instanceof WheelToVerify.Published published
            && (wheelFinder.isForOtherPlatform(published)
                || targets.resolvedInputs().otherPlatformReleases().contains(wheel.release()));
    return options.isQuickCheck() || isForOtherPlatform
        ? WheelVerificationPipeline.CheckMode.SCREEN
        : WheelVerificationPipeline.CheckMode.REBUILD;
  }

  /// Wraps a listener so that a passing wheel is shown only as "read" or "rebuilt". The wheel can
  /// still fail later, when its installed files are checked.
  private ProgressListener withProvisionalSuccessLabels(ProgressListener delegate) {
    return ProvisionalProgress.withSuccessLabel(
        options.isQuickCheck() ? "read" : "rebuilt", delegate);
  }

  /// Returns an interpreter for the Python version that all `environments` must share, or the
  /// default interpreter if the list is empty.
  static PythonInterpreter selectTargetInterpreter(
      WheelBuildService.RebuildSession session, List<VirtualEnvironment> environments) {
    List<PythonInterpreter> interpreters =
        session.rebuilders().stream().map(PublishedWheelRebuilder::interpreter).toList();
    if (environments.isEmpty()) {
      return interpreters.getFirst();
    }
    VirtualEnvironment firstEnvironment = environments.getFirst();
    if (environments.stream()
        .anyMatch(
            environment -> !environment.pythonVersion().equals(firstEnvironment.pythonVersion()))) {
      throw AsamanException.usage(
          Message.of("the virtual environments use different Python versions")
              .withDetails(
                  environments.stream()
                      .map(environment ->
                          environment.root() + ": Python " + environment.pythonVersion())
                      .toList())
              .withHints(Hint.of("verify them one by one")));
    }
    return interpreters.stream()
        .filter(interpreter -> interpreter.name().minor().equals(firstEnvironment.pythonVersion()))
        .findFirst()
        .orElseThrow(() ->
            new AsamanException(
                new Problem.BadInterpreter(
                    "Python " + firstEnvironment.pythonVersion(),
                    firstEnvironment.root() + " uses this version, which was not found",
                    Hint.of("install it, or pass its path with `--python`"))));
  }
}
