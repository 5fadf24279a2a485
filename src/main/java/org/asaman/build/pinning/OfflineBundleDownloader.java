package org.asaman.build.pinning;

import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.asaman.build.buildenv.resolver.BuildToolWheelProvider;
import org.asaman.build.lock.bundle.OfflineBundle;
import org.asaman.build.lock.file.BuildLock;
import org.asaman.build.lock.file.LockedPackage;
import org.asaman.build.plan.BuildPlan;
import org.asaman.build.plan.PackageBuildPlan;
import org.asaman.build.plan.WheelDownloadPlan;
import org.asaman.build.request.BuildSettings;
import org.asaman.build.source.fetch.SourceFetcher;
import org.asaman.build.source.fetch.SourcePackage;
import org.asaman.build.steps.frontend.RustCrateProvider;
import org.asaman.build.steps.repair.AuditwheelDownloader;
import org.asaman.build.steps.wheel.BuildToolSelector;
import org.asaman.build.steps.wheel.PublishedWheelDownloader;
import org.asaman.build.steps.wheel.SourceCodePreparer;
import org.asaman.formats.config.PackageBuildConfig.ExtraSource;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.PinnedBuildInputsFile;
import org.asaman.formats.requirements.Hash;
import org.asaman.formats.requirements.Release;
import org.asaman.formats.requirements.RequirementLine;
import org.asaman.formats.requirements.RequirementTarget;
import org.asaman.formats.wheel.WheelName;
import org.asaman.host.concurrent.ParallelTasks;
import org.asaman.host.concurrent.ValueOrProblem;
import org.asaman.host.event.ProgressEvent;
import org.asaman.host.event.ProgressListener;
import org.asaman.host.index.DistributionFile;
import org.asaman.host.index.SdistFinder;
import org.asaman.host.pins.BuildToolWheel;
import org.asaman.host.pins.MesonWrapArchive;
import org.asaman.host.pins.PackagePins;
import org.asaman.host.pins.PinnedBuildRequirement;

/// Downloads the files that `asaman bundle` packs for offline builds: sdists, extra source
/// archives, published wheels, build tools, conda packages and Rust crates.
///
/// With `--build-deps=source`, build tools are downloaded as sdists. The user can still allow a
/// tool's prebuilt wheel with `--seed` or `--allow-binary`.
///
/// @param files collects the digest of each file by its path in the bundle. Must be thread-safe
public record OfflineBundleDownloader(
    BuildPlan plan,
    SourceCodePreparer sourcePreparer,
    BuildToolSelector toolSelector,
    PublishedWheelDownloader wheelDownloader,
    AuditwheelDownloader auditwheelDownloader,
    RustCrateProvider crateProvider,
    Map<String, Digest> files,
    ProgressListener listener) {

  /// Downloads all files needed to build the locked packages into the cache, and adds them to
  /// `files`.
  ///
  /// @param targetLock the bundle's lock. If another Python builds the plan's packages, their pins
  ///   come from the locks that it refers to
  public void fetchAll(BuildLock targetLock, PinnedBuildInputsFile pinFile)
      throws InterruptedException {
    List<BuildLock> locks =
        plan.packages().stream()
            .map(packagePlan -> targetLock.builderOf(packagePlan.lockEntry().release()))
            .distinct()
            .toList();
    for (BuildLock lock : locks) {
      addPackages(lock, pinFile);
    }
    addPublishedWheels(pinFile);
    addToolchain(locks);
  }

  private void addPublishedWheels(PinnedBuildInputsFile pinFile) throws InterruptedException {
    for (WheelDownloadPlan wheel : plan.publishedWheels()) {
      if (wheel.lockedWheel().isEmpty()) {
        throw AsamanException.staleLock(
            pinFile, "the published wheel of " + wheel.subject() + " is not locked");
      }
    }
    List<ValueOrProblem<DistributionFile>> downloads =
        wheelDownloader.fetchEach(plan.publishedWheels());
    ValueOrProblem.throwIfAnyFailed(downloads.stream());
    downloads.stream()
        .flatMap(download -> download.value().stream())
        .forEach(wheel -> add("wheels", wheel.filename(), wheel.digest().orElseThrow()));
    if (plan.request().packages().isSynced()) {
      ValueOrProblem.throwIfAnyFailed(
          ParallelTasks.mapIo(
              plan.publishedWheels(),
              wheel -> ValueOrProblem.capture(wheel.subject(), listener, () -> addSdistOf(wheel)))
              .stream());
    }
  }

  /// Adds the sdist that `verify wheels` compares a published wheel with, and returns its path. An
  /// offline run can use it only if the application's lock has its hash.
  private Optional<String> addSdistOf(WheelDownloadPlan wheel) {
    RequirementLine line = wheel.line();
    Release release =
        WheelName.parse(wheel.lockedWheel().orElseThrow().filename()).release().withoutLocal();
    SdistFinder finder = new SdistFinder(sourcePreparer.sourceFetcher().index());
    List<Hash> hashes = line.sdistHashes();
    if (hashes.isEmpty()
        || !(line.target() instanceof RequirementTarget.Named)
        || (line.files().isEmpty() && !finder.hasSdistCandidate(release.name(), line))) {
      return Optional.empty();
    }
    SdistFinder.FetchedSdist sdist =
        finder.fetch(
            finder.findPinned(release.name(), release.version(), hashes),
            hashes,
            sourcePreparer.sourceFetcher().store());
    return Optional.of(add("sdists", sdist.sdist().normalizedFileName(), sdist.digest()));
  }

  /// Adds the sources, build tools and crates of the packages that `lock` builds.
  private void addPackages(BuildLock lock, PinnedBuildInputsFile pinFile)
      throws InterruptedException {
    List<PackageBuildPlan> requestedPackages =
        plan.packages().stream()
            .filter(packagePlan -> lock.packages().containsKey(packagePlan.lockEntry().release()))
            .toList();
    BuildSettings settings = plan.request().settings();

    List<PackageBuildPlan> packages = new ArrayList<>(requestedPackages);
    Set<PinnedBuildRequirement> pins = new LinkedHashSet<>();
    for (LockedPackage entry : lock.packages().values()) {
      pins.addAll(lock.toolPins(entry));
      if (requestedPackages.stream()
          .noneMatch(packagePlan -> packagePlan.lockEntry().release().equals(entry.release()))) {
        packages.add(requestedPackages.getFirst().planBuildTool(entry.release()));
      }
    }
    pins.removeIf(pin -> lock.requirement(pin.release()).isSourceOnly());
    if (settings.buildsToolsFromSource()) {
      pins.removeIf(pin -> lock.requirement(pin.release()).prebuiltWheelReason().isEmpty());
    }
    List<Fetch> fetches = new ArrayList<>();
    packages.forEach(packagePlan -> queueSourceFetches(packagePlan, fetches));

    BuildToolWheelProvider wheelProvider =
        toolSelector.wheelProviderFor(requestedPackages.getFirst());
    for (PinnedBuildRequirement pin : pins) {
      fetches.add(new Fetch(pin.release().displayName(), () -> addToolWheel(wheelProvider, pin)));
    }
    listener.onEvent(new ProgressEvent.WorkPlanned(fetches.size()));
    ValueOrProblem.throwIfAnyFailed(ParallelTasks.mapIo(fetches, this::fetchWithProgress).stream());
    packages.removeIf(packagePlan -> !mayUseCrates(packagePlan.lockEntry()));
    ValueOrProblem.throwIfAnyFailed(
        ParallelTasks.map(
            settings.jobs(),
            packages,
            packagePlan ->
                ValueOrProblem.capture(
                    packagePlan.sdistRequest().subject(),
                    listener,
                    () -> addCrates(packagePlan, pinFile)))
            .stream());
  }

  /// The lock does not list crates from git, so Rust or a Rust build tool counts too.
  private static boolean mayUseCrates(LockedPackage entry) {
    return !entry.crates().crates().isEmpty()
        || entry.pins().hasRust()
        || entry.buildRequirements().stream()
            .map(Release::name)
            .anyMatch(RustCrateProvider::isRustBuildTool);
  }

  /// Adds the pinned conda packages, such as compilers, to the offline bundle. If the builds copy
  /// shared libraries into their wheels, also adds the tools for that, such as auditwheel.
  private void addToolchain(List<BuildLock> locks) {
    Set<PackagePins> allPins = new LinkedHashSet<>(List.of(PackagePins.NONE));
    locks.forEach(lock -> lock.packages().values().forEach(entry -> allPins.add(entry.pins())));
    for (PackagePins pins : allPins) {
      plan.system().condaFiles(pins).forEach((digest, name) -> add("toolchain", name, digest));
    }
    if (plan.system().bundlesLibraries()
        || (plan.request().packages().isSynced() && !plan.request().settings().repair().isNone())) {
      auditwheelDownloader
          .fetchWheels()
          .forEach(wheel -> add("wheels", wheel.fileName(), wheel.digest()));
    }
  }

  /// A download for the package `subject`. The step returns the file's path in the bundle.
  private record Fetch(String subject, ValueOrProblem.Step<String> step) {}

  private ValueOrProblem<String> fetchWithProgress(Fetch fetch) throws InterruptedException {
    String subject = fetch.subject();
    listener.onEvent(new ProgressEvent.Phase(subject, "fetch"));
    return ValueOrProblem.capture(
        subject,
        listener,
        () -> {
          String path = fetch.step().run();
          listener.onEvent(
              new ProgressEvent.Finished(subject, ProgressEvent.Outcome.FETCHED, path));
          return path;
        });
  }

  /// Adds download tasks to `fetches`: one for the package's sdist, and one for each URL in the
  /// package's `sources` setting.
  private void queueSourceFetches(PackageBuildPlan packagePlan, List<Fetch> fetches) {
    String subject = packagePlan.sdistRequest().subject();
    Release release = packagePlan.lockEntry().release();
    fetches.add(new Fetch(subject, () -> addSdistAndWraps(packagePlan)));
    for (ExtraSource source :
        packagePlan.installer().config().forPackage(release.name(), release.version()).sources()) {
      fetches.add(new Fetch(subject, () -> addExtraSource(source)));
    }
  }

  private String addSdistAndWraps(PackageBuildPlan packagePlan) throws InterruptedException {
    SourcePackage.SdistFile sdist =
        sourcePreparer.withPins(packagePlan, sourcePreparer.fetch(packagePlan)).sdist();
    for (MesonWrapArchive wrap : packagePlan.lockEntry().pins().wraps()) {
      add("sources", wrap.name(), wrap.content());
    }
    return add("sdists", sdist.fileName(), sdist.digest());
  }

  private String addExtraSource(ExtraSource source) {
    String name = SourceFetcher.safeFileName(source.url());
    return add("sources", name, sourcePreparer.sourceFetcher().fetchExtraSource(source));
  }

  private String addToolWheel(BuildToolWheelProvider wheelProvider, PinnedBuildRequirement pin) {
    BuildToolWheel wheel = wheelProvider.fetch(pin.release().displayName(), pin);
    return add("wheels", wheel.fileName(), wheel.digest());
  }

  /// Adds the Rust crates of a package, and returns how many come from a registry.
  private int addCrates(PackageBuildPlan packagePlan, PinnedBuildInputsFile pinFile)
      throws InterruptedException {
    LockedPackage entry = packagePlan.lockEntry();
    SourcePackage source = sourcePreparer.fetch(packagePlan).with(entry.pins());
    if (source.cargo().isEmpty()) {
      return 0;
    }
    RustCrateProvider.CrateArchives crates =
        crateProvider.fetchCrateArchives(source, entry.crates(), pinFile);
    crates.registryCrates().forEach((crate, digest) -> add("crates", crate.fileName(), digest));
    crates
        .gitCommits()
        .forEach((commit, digest) -> add(OfflineBundle.COMMITS_FOLDER, commit + ".tar.gz", digest));
    return crates.registryCrates().size();
  }

  /// Adds a file to the bundle and returns its path there.
  private String add(String folder, String name, Digest digest) {
    String path = OfflineBundle.memberPath(folder, name, digest);
    files.put(path, digest);
    return path;
  }
}
