package org.asaman.engine.lock;

import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.stream.Stream;
import org.asaman.engine.build.wheel.BuildToolSelector;
import org.asaman.engine.build.wheel.SourcePreparer;
import org.asaman.engine.build.wheel.PublishedWheelDownloader;
import org.asaman.engine.source.crates.Crate;
import org.asaman.engine.buildenv.resolver.PinnedBuildRequirement;
import org.asaman.engine.buildenv.resolver.BuildToolWheel;
import org.asaman.engine.buildenv.resolver.BuildToolWheelProvider;
import org.asaman.engine.service.event.ProgressEvent;
import org.asaman.engine.service.event.ProgressListener;
import org.asaman.engine.source.fetch.SourcePackage;
import org.asaman.engine.source.fetch.SourceFetcher;
import org.asaman.engine.build.frontend.CrateProvider;
import org.asaman.engine.lock.file.BuildLock;
import org.asaman.engine.lock.file.LockedPackage;
import org.asaman.engine.plan.BuildPlan;
import org.asaman.engine.plan.PackagePlan;
import org.asaman.engine.plan.PinSource;
import org.asaman.engine.plan.PublishedWheelPlan;
import org.asaman.engine.host.concurrent.ParallelTasks;
import org.asaman.engine.host.concurrent.ValueOrProblem;
import org.asaman.engine.build.repair.RepairTools;
import org.asaman.engine.service.request.BuildSettings;
import org.asaman.engine.toolchain.conda.PackagePins;
import org.asaman.formats.config.Config;
import org.asaman.formats.config.PackageConfig.ExtraSource;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.PinFile;

/// Fetches all that the builds of a lock need: every sdist, the extra sources, and the wheels of
/// the build requirements; of these only the seeds and those allowed when the rest is to be built.
public final class BundleCreator {
  private final SortedMap<String, Digest> files = new ConcurrentSkipListMap<>();

  private final BuildPlan plan;
  private final SourcePreparer sources;
  private final BuildToolSelector tools;
  private final PublishedWheelDownloader publishedWheels;
  private final RepairTools repairTools;
  private final CrateProvider packageCrates;
  private final ProgressListener listener;

  public BundleCreator(
      BuildPlan plan,
      SourcePreparer sources,
      BuildToolSelector tools,
      PublishedWheelDownloader publishedWheels,
      RepairTools repairTools,
      CrateProvider packageCrates,
      ProgressListener listener) {
    this.plan = plan;
    this.sources = sources;
    this.tools = tools;
    this.publishedWheels = publishedWheels;
    this.repairTools = repairTools;
    this.packageCrates = packageCrates;
    this.listener = listener;
  }

  /// The files by their names in the bundle.
  public SortedMap<String, Digest> run(BuildLock lock) throws InterruptedException {
    List<PackagePlan> requested = plan.packages();
    List<PublishedWheelPlan> published = plan.published();
    BuildSettings settings = plan.request().settings();
    PinSource.Locked first = requested.getFirst().locked().orElseThrow();

    List<PackagePlan> packages = new ArrayList<>(requested);
    Set<PinnedBuildRequirement> pins = new LinkedHashSet<>();
    for (LockedPackage locked : lock.packages().values()) {
      pins.addAll(lock.pins(locked));
      if (requested.stream()
          .noneMatch(planned -> entry(planned).release().equals(locked.release()))) {
        packages.add(requested.getFirst().ofTool(locked.release()));
      }
    }
    pins.removeIf(pin -> lock.requirement(pin.release()).isSource());
    if (settings.buildsToolsFromSource()) {
      pins.removeIf(pin -> lock.requirement(pin.release()).binary().isEmpty());
    }
    List<ValueOrProblem.Step<ValueOrProblem<String>>> fetches = new ArrayList<>();
    packages.forEach(planned -> sources(planned, fetches));
    for (PublishedWheelPlan wheel : published) {
      if (wheel.locked().isEmpty()) {
        throw AsamanException.staleLock(
            first.pinFile(), "the published wheel of " + wheel.subject() + " is not locked");
      }
    }
    publishedWheels
        .fetchAll(published)
        .forEach(wheel -> add("wheels", wheel.filename(), wheel.digest().orElseThrow()));
    BuildToolWheelProvider wheels = tools.wheelProviderFor(requested.getFirst());
    for (PinnedBuildRequirement pin : pins) {
      fetches.add(() -> fetch(pin.release().subject(), () -> wheel(wheels, pin)));
    }
    listener.onEvent(new ProgressEvent.WorkPlanned(fetches.size()));
    ValueOrProblem.throwIfAnyFailed(ParallelTasks.mapIo(fetches, ValueOrProblem.Step::run).stream());
    toolchain(lock);
    packages.removeIf(planned -> entry(planned).crates().crates().isEmpty());
    ValueOrProblem.throwIfAnyFailed(
        ParallelTasks.map(settings.jobs(), packages, planned -> crates(planned, first.pinFile()))
            .stream());
    return files;
  }

  /// The packages of conda-forge, and the repair tools if every build needs them.
  private void toolchain(BuildLock lock) {
    Stream.concat(
            Stream.of(PackagePins.NONE), lock.packages().values().stream().map(LockedPackage::pins))
        .distinct()
        .forEach(pins ->
            plan.system()
                .condaFiles(pins)
                .forEach((digest, name) -> add("toolchain", name, digest)));
    if (plan.system().bundlesLibraries()) {
      repairTools.fetchWheels().forEach(wheel -> add("wheels", wheel.fileName(), wheel.digest()));
    }
  }

  private ValueOrProblem<String> fetch(String subject, ValueOrProblem.Step<String> step)
      throws InterruptedException {
    listener.onEvent(new ProgressEvent.Phase(subject, "fetch"));
    return ValueOrProblem.capture(
        subject,
        listener,
        () -> {
          String name = step.run();
          listener.onEvent(new ProgressEvent.Finished(subject, ProgressEvent.Outcome.FETCHED, name));
          return name;
        });
  }

  /// The sdist of a package, and the extra sources that its settings name.
  private void sources(
      PackagePlan planned, List<ValueOrProblem.Step<ValueOrProblem<String>>> fetches) {
    Config config = planned.installer().config();
    LockedPackage entry = entry(planned);
    fetches.add(() ->
        fetch(
            planned.wanted().subject(),
            () -> {
              SourcePackage.SdistFile sdist =
                  sources.withPins(planned, sources.fetch(planned)).sdist();
              entry.pins().wraps().forEach(wrap -> add("sources", wrap.name(), wrap.content()));
              return add("sdists", sdist.fileName(), sdist.digest());
            }));
    for (ExtraSource source :
        config.forPackage(entry.release().name(), entry.release().version()).sources()) {
      fetches.add(() ->
          fetch(
              planned.wanted().subject(),
              () -> add("sources", SourceFetcher.fileName(source.url()), sources.sourceFetcher().get(source))));
    }
  }

  private String wheel(BuildToolWheelProvider wheels, PinnedBuildRequirement pin) {
    BuildToolWheel wheel = wheels.fetch(pin.release().subject(), pin);
    return add("wheels", wheel.fileName(), wheel.digest());
  }

  private ValueOrProblem<Integer> crates(PackagePlan planned, PinFile lock)
      throws InterruptedException {
    LockedPackage entry = entry(planned);
    return ValueOrProblem.capture(
        planned.wanted().subject(),
        listener,
        () -> {
          Map<Crate, Digest> crates =
              packageCrates.fetchCrateArchives(sources.fetch(planned).with(entry.pins()), entry.crates(), lock);
          crates.forEach((crate, file) -> add("crates", crate.fileName(), file));
          return crates.size();
        });
  }

  /// Its hash keeps files of one name apart.
  private String add(String folder, String name, Digest digest) {
    String path = folder + "/" + digest.hash() + "/" + name;
    files.put(path, digest);
    return path;
  }

  private static LockedPackage entry(PackagePlan planned) {
    return planned.locked().orElseThrow().entry();
  }
}
