package org.asaman.build.pinning;

import static org.asaman.formats.problem.AsamanException.throwUsageIf;

import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.asaman.build.lock.file.BuildLock;
import org.asaman.build.lock.file.BuildLockAssembler;
import org.asaman.build.lock.file.LockedBuildRequirement;
import org.asaman.build.lock.file.LockedPackage;
import org.asaman.build.plan.LockfileUpdatePlan;
import org.asaman.build.plan.PackageBuildPlan;
import org.asaman.build.plan.PinnedVersionsOrigin;
import org.asaman.build.plan.WheelDownloadPlan;
import org.asaman.build.source.fetch.SdistFetchRequest;
import org.asaman.build.steps.output.ValidatingWheelWriter;
import org.asaman.build.steps.wheel.PublishedWheelDownloader;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.problem.Problem;
import org.asaman.formats.requirements.Hash;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.requirements.Release;
import org.asaman.host.concurrent.ParallelTasks;
import org.asaman.host.concurrent.ValueOrProblem;
import org.asaman.host.index.DistributionFile;

/// Creates the build lock for a requirements file, by asking each package's build backend which
/// tools it needs.
///
/// A tool may have to be built from source too, as with `--build-deps=source`. That tool's build
/// requirements are then pinned as well, recursively.
public final class RequirementsLockfileGenerator {
  private final SortedMap<Release, LockedPackage> packages = new TreeMap<>();
  private final LockfileUpdatePlan plan;
  private final BuildRequirementPinner pinner;
  private final PublishedWheelDownloader wheelDownloader;

  public RequirementsLockfileGenerator(
      LockfileUpdatePlan plan,
      BuildRequirementPinner pinner,
      PublishedWheelDownloader wheelDownloader) {
    this.plan = plan;
    this.pinner = pinner;
    this.wheelDownloader = wheelDownloader;
  }

  /// Creates the build lock, and builds the requested wheels in the same pass.
  public LockAndBuildResult run(BuildRequirementPinner.RequestedBuilds builds)
      throws InterruptedException {
    for (PackageBuildPlan packagePlan : plan.lockedPackages()) {
      LockedPackage entry = packagePlan.lockEntry();
      packages.put(entry.release(), entry.withRequested(true));
    }
    List<PackageBuildPlan> packagePlans = new ArrayList<>(plan.unlockedPlan().packages());
    // Packages that are already in the build lock file can be built right away. With --upgrade,
    // they must wait until all versions are resolved, because their pinned compilers or libraries
    // may still change.
    if (plan.upgradeScope().isEmpty()) {
      plan.lockedPackages().stream().filter(builds::includes).forEach(packagePlans::add);
    }
    List<WheelDownloadPlan> publishedPlans = plan.unlockedPlan().publishedWheels();
    List<ValueOrProblem<DistributionFile>> downloads = new ArrayList<>();
    List<BuildRequirementPinner.Result> results = new ArrayList<>();
    ParallelTasks.runAll(
        () -> downloads.addAll(wheelDownloader.fetchEach(publishedPlans)),
        () -> results.addAll(pin(packagePlans)));
    for (List<PackageBuildPlan> tools = planUnpinnedTools();
        areAllPinned(results) && !tools.isEmpty();
        tools = planUnpinnedTools()) {
      results.addAll(pin(tools));
    }

    upgradeReusedEntries();
    List<ValidatingWheelWriter.PendingOutcome> pendingOutcomes = new ArrayList<>();
    results.forEach(result -> result.outcome().ifPresent(pendingOutcomes::add));
    List<WheelDownloadPlan> downloadedWheels = new ArrayList<>();
    for (int i = 0; i < publishedPlans.size(); i++) {
      WheelDownloadPlan wheel = publishedPlans.get(i);
      ValueOrProblem<DistributionFile> download = downloads.get(i);
      if (download.problem().isPresent()) {
        pendingOutcomes.add(
            () -> ValidatingWheelWriter.downloadFailure(wheel, download.problem().orElseThrow()));
      } else if (builds.buildPlan().publishedWheels().contains(wheel)) {
        downloadedWheels.add(
            new WheelDownloadPlan(wheel.line(), download.value(), wheel.lockFile()));
      }
    }
    List<DistributionFile> files =
        downloads.stream().flatMap(result -> result.value().stream()).toList();
    return new LockAndBuildResult(
        areAllPinned(results) && files.size() == publishedPlans.size()
            ? Optional.of(assembleLock(files))
            : Optional.empty(),
        builds.output().finish(pendingOutcomes, downloadedWheels, builds.jobs()));
  }

  /// Applies `--upgrade` to the packages whose entries were copied from the previous build lock
  /// file. Upgrades only the compilers and native libraries pinned for those packages, so no build
  /// backend has to run.
  private void upgradeReusedEntries() throws InterruptedException {
    List<LockedPackage> entries =
        packages.values().stream()
            .filter(entry ->
                plan.retainedEntries().containsKey(entry.release())
                    && plan.upgradeScope().filter(upgrade -> upgrade.mayChange(entry)).isPresent())
            .toList();
    for (LockedPackage entry : entries) {
      PackageBuildPlan sourcePlan =
          plan.lockedPackages().stream()
              .filter(packagePlan -> packagePlan.lockEntry().release().equals(entry.release()))
              .findFirst()
              .orElseGet(() -> planToolBuild(entry.release()));
      packages.put(entry.release(), pinner.upgrade(sourcePlan, entry));
    }
  }

  private static boolean areAllPinned(List<BuildRequirementPinner.Result> results) {
    return results.stream().allMatch(result -> result.entry().isPresent());
  }

  private List<BuildRequirementPinner.Result> pin(List<PackageBuildPlan> packagePlans)
      throws InterruptedException {
    Optional<Instant> latestUpload =
        packages.values().stream()
            .flatMap(entry -> entry.sdist().uploadTime().stream())
            .max(Comparator.naturalOrder());
    List<BuildRequirementPinner.Result> results = pinner.pin(packagePlans, latestUpload);
    results.stream()
        .flatMap(result -> result.entry().stream())
        .forEach(entry ->
            packages.merge(
                entry.release(), entry, (first, second) -> first.requested() ? first : second));
    return results;
  }

  private BuildLock assembleLock(List<DistributionFile> publishedWheels) {
    SortedMap<Release, LockedBuildRequirement> requirements =
        new TreeMap<>(plan.oldBuildRequirements());
    for (LockedBuildRequirement tool : pinner.requirements().values()) {
      requirements.merge(tool.release(), tool, LockedBuildRequirement::merge);
    }
    return BuildLockAssembler.assemble(
            plan.unlockedPlan().python(),
            plan.fromSource(),
            packages,
            requirements,
            plan.config().seeds(),
            plan.config().allowBinary(),
            plan.config().settingsFile())
        .withToolchain(plan.unlockedPlan().system().toolchain())
        .withPublishedWheels(publishedWheels, wheelDownloader.platform());
  }

  /// Returns build plans for the tools that must be built from source and are still missing from
  /// the new lock file. If the old lock file has a valid entry for such a tool, copies that entry
  /// instead of planning a build.
  private List<PackageBuildPlan> planUnpinnedTools() {
    Map<Release, PackageBuildPlan> unpinnedTools = new LinkedHashMap<>();
    Deque<LockedPackage> queue = new ArrayDeque<>(packages.values());
    while (!queue.isEmpty()) {
      for (Release release : queue.remove().buildRequirements()) {
        LockedPackage existingEntry = plan.retainedEntries().get(release);
        if (packages.containsKey(release) || !needsPackageEntry(release)) {
          continue;
        }
        if (existingEntry == null) {
          unpinnedTools.computeIfAbsent(release, this::planToolBuild);
        } else {
          packages.put(release, existingEntry);
          queue.add(existingEntry);
        }
      }
    }
    List<Release> wheelOnlyTools =
        unpinnedTools.keySet().stream().filter(tool -> sdistHashes(tool).isEmpty()).toList();
    AsamanException.throwIfAny(
        wheelOnlyTools.stream()
            .<Problem>map(tool ->
                new Problem.BuildDependencyFailed(
                    tool.displayName(),
                    Problem.NotFound.missingSdist(
                        tool.displayName(), "on the index", allowBinaryHint(wheelOnlyTools))))
            .toList());
    return List.copyOf(unpinnedTools.values());
  }

  /// Suggests the complete `allow-binary` list, because a TOML table can have that key only once.
  private Hint allowBinaryHint(List<Release> tools) {
    Set<ProjectName> allowed = plan.config().allowBinary();
    String purpose =
        (tools.size() == 1 ? "to use its published wheel" : "to use published wheels")
            + (allowed.isEmpty() ? "" : ", remove your old `allow-binary` line, and in its place");
    List<String> names =
        Stream.concat(allowed.stream(), tools.stream().map(Release::name))
            .map(ProjectName::value)
            .distinct()
            .sorted()
            .toList();
    return plan.config().settingsFile().globalHint(purpose, "allow-binary", names);
  }

  /// Returns true if this build tool needs its own `[[packages]]` entry in the build lock file.
  /// Such an entry says how to build the tool from source.
  ///
  /// A tool inside the user's project gets no entry. Its source changes with every commit, so it
  /// cannot be pinned.
  private boolean needsPackageEntry(Release tool) {
    if (!requirement(tool).isSourceOnly()) {
      return plan.fromSource() && !plan.config().allowBinary().contains(tool.name());
    }
    boolean isFromProject = requirement(tool).isFromProject();
    throwUsageIf(
        isFromProject && plan.fromSource(),
        "`--build-deps=source` cannot lock "
            + tool.name()
            + ", a build dependency in a local directory",
        Hint.of("pass `--build-deps=binary` instead"));
    return !isFromProject;
  }

  private LockedBuildRequirement requirement(Release release) {
    return Objects.requireNonNull(
        pinner.requirements().getOrDefault(release, plan.oldBuildRequirements().get(release)));
  }

  private List<Hash> sdistHashes(Release tool) {
    return requirement(tool).files().stream()
        .filter(file -> !file.isWheel())
        .flatMap((DistributionFile file) -> file.hashes().stream())
        .toList();
  }

  private PackageBuildPlan planToolBuild(Release release) {
    LockedBuildRequirement requirement = requirement(release);
    return new PackageBuildPlan(
        new SdistFetchRequest.BuildTool(
            release,
            sdistHashes(release),
            plan.config(),
            requirement.files().stream().findFirst().filter(_ -> requirement.isSourceOnly())),
        new PinnedVersionsOrigin.None(),
        plan.unlockedPlan().inputs().getFirst().installer());
  }
}
