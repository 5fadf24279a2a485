package org.asaman.build.pinning;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.asaman.build.buildenv.BuildEnvironmentVariables;
import org.asaman.build.buildenv.BuildVariant;
import org.asaman.build.buildenv.resolver.ExcludeNewerCutoff;
import org.asaman.build.buildenv.resolver.ResolvedBuildRequirements;
import org.asaman.build.lock.file.BuildLock;
import org.asaman.build.lock.file.LockedBuildRequirement;
import org.asaman.build.lock.file.LockedInterpreter;
import org.asaman.build.lock.file.LockedPackage;
import org.asaman.build.lock.file.OwnProjectPins;
import org.asaman.build.plan.BuildPlan;
import org.asaman.build.plan.OwnProject;
import org.asaman.build.plan.PackageBuildPlan;
import org.asaman.build.plan.PinnedVersionsOrigin;
import org.asaman.build.source.crates.LockedCrates;
import org.asaman.build.source.fetch.SdistFetchRequest;
import org.asaman.build.source.fetch.SourcePackage;
import org.asaman.build.steps.frontend.BuildFrontend;
import org.asaman.build.steps.frontend.BuildRequirementProvider;
import org.asaman.build.steps.wheel.BuildToolSelector;
import org.asaman.build.toolchain.SharedBuildResources;
import org.asaman.formats.config.PackageBuildConfig;
import org.asaman.formats.config.PackageSettings;
import org.asaman.formats.config.ProjectConfig;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.ExceptionTranslator;
import org.asaman.formats.problem.PinnedBuildInputsFile;
import org.asaman.formats.problem.Problem;
import org.asaman.formats.requirements.Release;
import org.asaman.formats.requirements.Requirement;
import org.asaman.formats.requirements.RequirementLine;
import org.asaman.formats.snapshot.FileAccessTracker;
import org.asaman.host.checkout.LocalProjectCheckout;
import org.asaman.host.checkout.PackedFileCheck;
import org.asaman.host.pins.BuildToolWheel;
import org.asaman.host.pins.PackagePins;
import org.asaman.host.pins.PinnedBuildRequirement;
import org.asaman.host.process.OperatingSystem;
import org.asaman.host.sdist.CargoFilePaths;
import org.asaman.host.sdist.SourceTree;

/// Pins and downloads the build tools of the user's own projects. It builds no such project, as uv
/// does that when a sync installs it.
public record OwnToolProvider(
    SharedBuildResources resources,
    BuildPlan plan,
    BuildToolSelector toolSelector,
    BuildFrontend frontend,
    LockEntryFactory entryFactory) {
  private static final SourceTree NO_FILES = new SourceTree(new TreeMap<>());

  /// Pins what the project and its backend require for a wheel, editable or not.
  ///
  /// @param dates the `--exclude-newer` dates to try in order
  public OwnProjectPins pin(OwnProject project, List<ExcludeNewerCutoff> dates)
      throws InterruptedException {
    SourcePackage source = toSource(project, NO_FILES, "");
    BuildRequirementProvider.Resolved provider =
        toolSelector.selectForOwnProject(source, dates, project.installerWithUrls());
    boolean needsNothing = isOnlyInUv(project, provider);
    List<String> dynamicRequires = needsNothing ? List.of() : askBackend(project, provider);
    ResolvedBuildRequirements tools =
        needsNothing ? ResolvedBuildRequirements.NONE : resolve(project, dynamicRequires, provider);
    SortedMap<Release, LockedBuildRequirement> files = new TreeMap<>();
    tools.pins().forEach(pin -> files.put(pin.release(), entryFactory.toolEntry(source, pin)));
    LockedPackage entry =
        new LockedPackage(
            SourcePackage.PLACEHOLDER_RELEASE,
            /* source= */ Optional.empty(),
            /* requested= */ true,
            tools.cutoff(),
            tools.undatedProjects(),
            project.buildSystem().backend(),
            project.buildSystem().backendPath(),
            project.requires(),
            dynamicRequires,
            tools.releases(),
            /* settings= */ List.of(),
            LockedCrates.NONE,
            PackagePins.NONE,
            project.toolSettings());
    return new OwnProjectPins(
        project.path(), BuildLock.ofProject(LockedInterpreter.of(plan.python()), entry, files));
  }

  /// Whether the backend is `uv_build`, and the index lacks it. uv contains that backend.
  private static boolean isOnlyInUv(
      OwnProject project, BuildRequirementProvider.Resolved provider) {
    return project.buildSystem().backend().equals("uv_build")
        && ExceptionTranslator.tryGetUnlessTransient(() -> resolve(project, List.of(), provider))
            .isEmpty();
  }

  private static ResolvedBuildRequirements resolve(
      OwnProject project, List<String> more, BuildRequirementProvider.Resolved provider) {
    return provider
        .resolver()
        .apply(
            Stream.concat(project.requires().stream(), more.stream())
                .map(Requirement::parse)
                .toList());
  }

  /// Asks the build backend, in the sandbox, what it needs beyond `build-system.requires`. Returns
  /// an empty list if the backend fails there, as the user's build script may only work outside.
  private List<String> askBackend(OwnProject project, BuildRequirementProvider provider)
      throws InterruptedException {
    // Do not track these reads, or the next edit of any module would cause a full sync.
    Optional<SourcePackage> source =
        FileAccessTracker.runUntracked(() -> ExceptionTranslator.tryGet(() -> readSource(project)));
    if (source.isEmpty()) {
      return List.of();
    }
    BuildVariant query = BuildVariant.NONE.forInstallRequirements();
    // Without system programs, a backend also asks for what only some machines have, such as CMake.
    for (BuildVariant variant :
        List.of(BuildEnvironmentVariables.withoutSystemPrograms(source.get(), query), query)) {
      try {
        return frontend.queryRequirements(source.get(), provider, variant).dynamicRequirements();
      } catch (AsamanException e) {
        if (!(e.problem() instanceof Problem.BuildFailed failure) || failure.wasCutShort()) {
          throw e;
        }
      }
    }
    return List.of();
  }

  private SourcePackage readSource(OwnProject project) {
    Optional<PackedFileCheck> check =
        PackedFileCheck.of(project.folder(), /* forRelease= */ false, resources.environment());
    LocalProjectCheckout checkout =
        LocalProjectCheckout.read(
            project.folder(),
            plan.request().settings().output(),
            /* detachHead= */ false,
            file -> check.filter(files -> files.hides(file)).isPresent(),
            resources.store(),
            resources.environment(),
            _ -> {},
            OperatingSystem.current());
    return toSource(project, checkout.files(), checkout.subdirectory());
  }

  /// A query compiles nothing, so the package names no Rust crates to download.
  private SourcePackage toSource(OwnProject project, SourceTree files, String directory) {
    return entryFactory
        .sourceFetcher()
        .readFolder(
            files,
            Path.of(project.path()),
            PackageBuildConfig.NONE.with(PackageSettings.DIRECTORY, directory),
            project.buildSystem(),
            CargoFilePaths.find(NO_FILES, ""))
        .with(project.settings());
  }

  /// Returns the wheels of the pinned tools. They will run without a sandbox, so the index must
  /// have confirmed each pin to this machine once.
  public List<BuildToolWheel> fetch(OwnProject project, OwnProjectPins pins, Path lockFile) {
    Digest confirmed =
        Digest.ofLines(
            "own build tools 1",
            entryFactory.buildIndex().describeLocations(),
            pins.listFiles() + " " + pins.listHashes());
    PinnedBuildInputsFile file =
        new PinnedBuildInputsFile(
            lockFile,
            PinnedBuildInputsFile.Kind.REQUIREMENTS_LOCK,
            /* strict= */ resources.store().findValue(confirmed).isEmpty());
    SourcePackage source = toSource(project, NO_FILES, "");
    PackageBuildPlan buildPlan =
        new PackageBuildPlan(
            new SdistFetchRequest.LocalFile(project.folder(), ProjectConfig.NONE, source.kind()),
            new PinnedVersionsOrigin.Locked(file, pins.lock(), pins.entry()),
            project.installerWithUrls());
    BuildRequirementProvider.Locked provider =
        (BuildRequirementProvider.Locked) toolSelector.select(buildPlan, source);
    List<PinnedBuildRequirement> tools = provider.requirements().pins();
    List<BuildToolWheel> wheels =
        new ArrayList<>(provider.wheelProvider().fetchAll(source.subject(), tools));
    resources.store().putValue(confirmed, confirmed);
    // uv builds a tool from a URL by itself, and needs the tools of that build too.
    for (RequirementLine url : project.readPinnedUrls()) {
      tools.stream()
          .filter(pin -> url.project().equals(Optional.of(pin.name())))
          .flatMap(pin -> entryFactory.sourceToolBuilder().find(pin).stream())
          .forEach(tool -> wheels.addAll(tool.builtWith()));
    }
    return wheels.stream().distinct().toList();
  }
}
