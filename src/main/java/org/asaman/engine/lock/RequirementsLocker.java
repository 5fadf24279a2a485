package org.asaman.engine.lock;

import static org.asaman.formats.problem.AsamanException.refuseIf;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import org.asaman.engine.build.wheel.PublishedWheelDownloader;
import org.asaman.engine.source.fetch.SdistRequest;
import org.asaman.engine.index.DistributionFile;
import org.asaman.engine.lock.file.BuildLock;
import org.asaman.engine.lock.file.BuildLockAssembler;
import org.asaman.engine.lock.file.LockedPackage;
import org.asaman.engine.lock.file.LockedRequirement;
import org.asaman.engine.build.output.WheelOutputHandler;
import org.asaman.engine.plan.LockPlan;
import org.asaman.engine.plan.PackagePlan;
import org.asaman.engine.plan.PinSource;
import org.asaman.engine.plan.PublishedWheelPlan;
import org.asaman.engine.host.concurrent.ParallelTasks;
import org.asaman.engine.host.concurrent.ValueOrProblem;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.Problem;
import org.asaman.formats.requirements.Hash;
import org.asaman.formats.requirements.Release;

/// Makes the lock of a requirements file: asks every backend, and if the chain is wanted that of
/// every build requirement, of theirs, and so on.
public final class RequirementsLocker {
  private final SortedMap<Release, LockedPackage> packages = new TreeMap<>();
  private final LockPlan plan;
  private final PackagePinner pinner;
  private final PublishedWheelDownloader publishedWheels;

  public RequirementsLocker(LockPlan plan, PackagePinner pinner, PublishedWheelDownloader publishedWheels) {
    this.plan = plan;
    this.pinner = pinner;
    this.publishedWheels = publishedWheels;
  }

  /// Pins the packages, and builds the wanted wheels on the way.
  public TargetBuildResult run(PackagePinner.Builds builds, int jobs) throws InterruptedException {
    for (PackagePlan kept : plan.requested()) {
      LockedPackage entry = kept.locked().orElseThrow().entry();
      packages.put(entry.release(), entry.withRequested(true));
    }
    List<PackagePlan> wanted = new ArrayList<>(plan.unlocked().packages());
    // An upgrade may still change the pins of a kept package, so its wheel must wait for the lock.
    if (plan.upgrade().isEmpty()) {
      plan.requested().stream().filter(builds::wants).forEach(wanted::add);
    }
    List<PublishedWheelPlan> taken = plan.unlocked().published();
    List<ValueOrProblem<DistributionFile>> published = new ArrayList<>();
    List<PackagePinner.Pinned> pinned = new ArrayList<>();
    ParallelTasks.runAll(
        () -> published.addAll(publishedWheels.fetchEach(taken)),
        () -> pinned.addAll(pin(wanted, builds, jobs)));
    for (List<PackagePlan> tools = missing();
        isComplete(pinned) && !tools.isEmpty();
        tools = missing()) {
      pinned.addAll(pin(tools, builds, jobs));
    }

    upgradeKept();
    List<WheelOutputHandler.Pending> pending = new ArrayList<>();
    pinned.forEach(result -> result.outcome().ifPresent(pending::add));
    List<PublishedWheelPlan> fetched = new ArrayList<>();
    for (int i = 0; i < taken.size(); i++) {
      PublishedWheelPlan wheel = taken.get(i);
      Optional<DistributionFile> file = published.get(i).value();
      published
          .get(i)
          .problem()
          .ifPresent(problem -> pending.add(() -> WheelOutputHandler.failure(wheel, problem)));
      if (file.isPresent() && builds.wheels().published().contains(wheel)) {
        fetched.add(new PublishedWheelPlan(wheel.line(), file, wheel.lock()));
      }
    }
    List<DistributionFile> files =
        published.stream().flatMap(result -> result.value().stream()).toList();
    return new TargetBuildResult(
        isComplete(pinned) && files.size() == taken.size()
            ? Optional.of(make(files))
            : Optional.empty(),
        builds.output().finish(pending, fetched, jobs));
  }

  /// Gives the kept entries the libraries and compilers that `--upgrade` names. Their other pins
  /// stay, so no backend runs.
  private void upgradeKept() throws InterruptedException {
    List<LockedPackage> entries =
        packages.values().stream()
            .filter(entry ->
                plan.kept().containsKey(entry.release())
                    && plan.upgrade().filter(upgrade -> upgrade.mayChange(entry)).isPresent())
            .toList();
    for (LockedPackage entry : entries) {
      PackagePlan source =
          plan.requested().stream()
              .filter(kept -> kept.locked().orElseThrow().entry().release().equals(entry.release()))
              .findFirst()
              .orElseGet(() -> forBuild(entry.release()));
      packages.put(entry.release(), pinner.upgrade(source, entry));
    }
  }

  private static boolean isComplete(List<PackagePinner.Pinned> pinned) {
    return pinned.stream().allMatch(one -> one.entry().isPresent());
  }

  private List<PackagePinner.Pinned> pin(
      List<PackagePlan> wanted, PackagePinner.Builds builds, int atOnce)
      throws InterruptedException {
    List<PackagePinner.Pinned> pinned =
        pinner.pin(
            wanted,
            builds,
            packages.values().stream()
                .flatMap(one -> one.sdist().uploadTime().stream())
                .max(Comparator.naturalOrder()),
            atOnce);
    pinned.stream()
        .flatMap(one -> one.entry().stream())
        .forEach(entry -> packages.merge(entry.release(), entry, (a, b) -> a.requested() ? a : b));
    return pinned;
  }

  private BuildLock make(List<DistributionFile> published) {
    SortedMap<Release, LockedRequirement> files = new TreeMap<>(plan.old());
    pinner
        .requirements()
        .forEach((release, now) -> files.merge(release, now, LockedRequirement::with));
    return BuildLockAssembler.make(
            plan.unlocked().python(),
            plan.fromSource(),
            packages,
            files,
            plan.config().seeds(),
            plan.config().allowBinary())
        .with(plan.unlocked().system().toolchain())
        .withPublished(published);
  }

  /// The build requirements that have no package yet; those that were locked before are kept.
  private List<PackagePlan> missing() {
    Map<Release, PackagePlan> missing = new LinkedHashMap<>();
    Deque<LockedPackage> users = new ArrayDeque<>(packages.values());
    while (!users.isEmpty()) {
      for (Release release : users.remove().buildRequirements()) {
        LockedPackage kept = plan.kept().get(release);
        if (packages.containsKey(release) || !needsPackage(release)) {
          continue;
        }
        if (kept == null) {
          missing.computeIfAbsent(release, this::forBuild);
        } else {
          packages.put(release, kept);
          users.add(kept);
        }
      }
    }
    AsamanException.throwIfAny(
        missing.keySet().stream()
            .filter(tool -> sdistHashes(tool).isEmpty())
            .<Problem>map(tool ->
                new Problem.ForBuild(
                    tool.subject(),
                    Problem.NotFound.sdistOf(
                        tool.subject(),
                        "on the index",
                        "use its wheel with --allow-binary " + tool.name())))
            .toList());
    return List.copyOf(missing.values());
  }

  /// A tool from a folder of the project changes with each commit, so no lock describes its build.
  private boolean needsPackage(Release tool) {
    if (!requirement(tool).isSource()) {
      return plan.fromSource() && !plan.config().allowBinary().contains(tool.name());
    }
    boolean folder = requirement(tool).isFromProject();
    refuseIf(
        folder && plan.fromSource(),
        "--build-deps=source cannot pin the source of " + tool.name(),
        "leave that option out");
    return !folder;
  }

  private LockedRequirement requirement(Release release) {
    return Objects.requireNonNull(
        pinner.requirements().getOrDefault(release, plan.old().get(release)));
  }

  private List<Hash> sdistHashes(Release tool) {
    return requirement(tool).files().stream()
        .filter(file -> !file.isWheel())
        .flatMap((DistributionFile file) -> file.hashes().stream())
        .toList();
  }

  private PackagePlan forBuild(Release release) {
    LockedRequirement requirement = requirement(release);
    return new PackagePlan(
        new SdistRequest.ForBuild(
            release,
            sdistHashes(release),
            plan.config(),
            requirement.files().stream().findFirst().filter(_ -> requirement.isSource())),
        new PinSource.None(),
        plan.unlocked().inputs().getFirst().installer());
  }
}
