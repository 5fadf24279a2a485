package org.asaman.build.steps.wheel;

import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import org.asaman.build.buildenv.resolver.BuildRequirementResolver;
import org.asaman.build.buildenv.resolver.BuildToolConstraints;
import org.asaman.build.buildenv.resolver.BuildToolWheelProvider;
import org.asaman.build.buildenv.resolver.ExcludeNewerDateProvider;
import org.asaman.build.buildenv.resolver.ResolvedBuildRequirements;
import org.asaman.build.buildenv.resolver.UvCommandFailure;
import org.asaman.build.lock.file.BuildLock;
import org.asaman.build.lock.file.LockedBuildRequirement;
import org.asaman.build.lock.file.LockedPackage;
import org.asaman.build.plan.PackageBuildPlan;
import org.asaman.build.plan.PinnedVersionsOrigin;
import org.asaman.build.plan.WheelDownloadPlan;
import org.asaman.build.source.fetch.SdistFetchRequest;
import org.asaman.build.source.fetch.SourceFetcher;
import org.asaman.build.source.fetch.SourcePackage;
import org.asaman.build.toolchain.hermetic.NativeDependencyScanner;
import org.asaman.formats.config.ProjectConfig;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.problem.PinnedBuildInputsFile;
import org.asaman.formats.problem.Problem;
import org.asaman.formats.requirements.ArchiveFileExtensions;
import org.asaman.formats.requirements.DependencyCooldown;
import org.asaman.formats.requirements.Hash;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.requirements.Release;
import org.asaman.formats.requirements.Requirement;
import org.asaman.formats.requirements.RequirementLine;
import org.asaman.formats.requirements.RequirementTarget;
import org.asaman.formats.requirements.Version;
import org.asaman.formats.requirements.VersionSpecifierSet;
import org.asaman.formats.wheel.WheelName;
import org.asaman.host.concurrent.ParallelTasks;
import org.asaman.host.concurrent.ValueOrProblem;
import org.asaman.host.event.ProgressEvent;
import org.asaman.host.event.ProgressListener;
import org.asaman.host.index.DistributionFile;
import org.asaman.host.index.LockedDistributionVerifier;
import org.asaman.host.index.PackageIndexClient;
import org.asaman.host.index.SdistFinder;
import org.asaman.host.packagemanager.PackageManagerBuildConfig;
import org.asaman.host.pins.BuildToolWheel;
import org.asaman.host.pins.PinnedBuildRequirement;
import org.asaman.host.python.PythonInterpreter;

/// Builds a package's build requirements ("tools") from source. This is needed if a tool has no
/// usable wheel, is patched, is listed in `no-binary`, or comes from a folder, git repository or
/// URL.
public final class BuildToolWheelBuilder {
  /// Building a tool from source may require building another tool first. This limits the depth of
  /// that chain, so that one sdist cannot trigger endless builds.
  private static final int MAX_BUILD_DEPTH = 10;

  /// The result of each tool build in this run, so that no tool is built twice. The key is either a
  /// source folder, or a pair of sdist and settings.
  private final Map<Object, ValueOrProblem<BuildToolWheel>> resultsBySource = new HashMap<>();

  private final Map<PinnedBuildRequirement, LocalTool> toolsByPin = new ConcurrentHashMap<>();

  /// The names of the tools being built, each required by the previous one. Used to detect cycles.
  private final List<String> buildStack = new ArrayList<>();

  private final PythonInterpreter interpreter;
  private final BuildRequirementResolver resolver;
  private final SourceFetcher sourceFetcher;
  private final PackageIndexClient buildIndex;
  private final LockedDistributionVerifier sdistIndexCheck;
  private final LockedDistributionVerifier toolIndexCheck;
  private final BuildCallback buildCallback;
  private final boolean buildAllFromSource;
  private final ProgressListener listener;

  public BuildToolWheelBuilder(
      PythonInterpreter interpreter,
      BuildRequirementResolver resolver,
      SourceFetcher sourceFetcher,
      PackageIndexClient buildIndex,
      LockedDistributionVerifier sdistIndexCheck,
      LockedDistributionVerifier toolIndexCheck,
      BuildCallback buildCallback,
      boolean buildAllFromSource,
      ProgressListener listener) {
    this.interpreter = interpreter;
    this.resolver = resolver;
    this.sourceFetcher = sourceFetcher;
    this.buildIndex = buildIndex;
    this.sdistIndexCheck = sdistIndexCheck;
    this.toolIndexCheck = toolIndexCheck;
    this.buildCallback = buildCallback;
    this.buildAllFromSource = buildAllFromSource;
    this.listener = listener;
  }

  /// Builds the wheel of a build tool. The tool may need other tools to be built first, so calls
  /// can be recursive.
  public interface BuildCallback {
    BuiltWheel build(PackageBuildPlan plan) throws InterruptedException;

    BuiltWheel build(Path folder, PackageManagerBuildConfig installer) throws InterruptedException;
  }

  /// What to do if a build tool has no usable wheel: build the tool from source, or fail.
  public enum OnMissingWheel {
    BUILD,
    FAIL
  }

  /// Options for resolving build requirements.
  ///
  /// @param cutoffs the `exclude-newer` dates to try, in order, until resolution succeeds
  public record ResolveOptions(
      ExcludeNewerDateProvider cutoffs,
      PackageManagerBuildConfig installer,
      OnMissingWheel onMissingWheel) {
    boolean buildsTools() {
      return onMissingWheel == OnMissingWheel.BUILD;
    }
  }

  /// A build tool that was built locally or supplied by the user's project.
  ///
  /// @param sdist the sdist that the tool was built from; empty if the tool came from a folder or a
  ///   wheel file
  /// @param builtWith the build tools of its own build
  public record LocalTool(
      BuildToolWheel wheel, Optional<SourcePackage> sdist, List<BuildToolWheel> builtWith) {}

  /// Returns a provider that prefers the wheels built by this class, and uses `fallback` for all
  /// others.
  BuildToolWheelProvider withFallback(BuildToolWheelProvider fallback) {
    return (subject, pin) ->
        find(pin).map(LocalTool::wheel).orElseGet(() -> fallback.fetch(subject, pin));
  }

  public Optional<LocalTool> find(PinnedBuildRequirement pin) {
    return Optional.ofNullable(toolsByPin.get(pin));
  }

  /// Resolves a package's build requirements.
  ///
  /// A required tool may have to be built from source. Its dependencies are unknown until its wheel
  /// exists, so this method builds the tool and then resolves again.
  public ResolvedBuildRequirements resolve(
      SourcePackage requester, List<Requirement> requirements, ResolveOptions options) {
    PackageManagerBuildConfig installer = withDependencySources(requester, options.installer());
    Map<String, String> markers = interpreter.markers();
    SortedMap<ProjectName, BuildToolWheel> builtTools = new TreeMap<>();
    Predicate<ProjectName> needsCustomSource =
        name -> !builtTools.containsKey(name) && hasCustomSource(name, installer);
    Predicate<Release> cannotUseIndexWheel =
        release ->
            needsCustomSource.test(release.name())
                || (!builtTools.containsKey(release.name())
                    && installer.needsSourceBuild(
                        release, requester.installer(), buildAllFromSource));
    for (Requirement requirement : requirements) {
      ProjectName name = requirement.name();
      if (options.buildsTools()
          && needsCustomSource.test(name)
          && requirement.appliesTo(markers, Set.of())) {
        builtTools.put(name, buildFromCustomSource(requester, name, installer, Optional.empty()));
      }
    }
    while (true) {
      BuildToolConstraints constraints =
          new BuildToolConstraints(
              requester.installer(),
              requester.installer().constraints(markers),
              List.copyOf(builtTools.values()),
              requester.config().allBuildRequires());
      // The tool that must be built from source, and the error to throw if that is not possible.
      Requirement missingTool;
      AsamanException failure;
      try {
        ResolvedBuildRequirements resolution =
            resolver.resolve(requester.subject(), requirements, options.cutoffs(), constraints);
        Optional<Release> toolToBuild =
            resolution.releases().stream().filter(cannotUseIndexWheel).findFirst();
        if (toolToBuild.isEmpty()) {
          return resolution;
        }
        missingTool = Requirement.parse(toolToBuild.get().toString());
        failure =
            BuildRequirementResolver.resolutionError(
                requester.subject(),
                toolToBuild.get().displayName() + " must be built from source, but has no sdist",
                Hint.of("remove it from `no-binary`, and remove any `patches` for it"));
      } catch (AsamanException e) {
        missingTool =
            findMissingTool(e.problem(), installer, needsCustomSource).orElseThrow(() -> e);
        failure = e;
      }

      ProjectName name = missingTool.name();
      if (!options.buildsTools() || builtTools.containsKey(name)) {
        throw failure;
      }
      if (needsCustomSource.test(name)) {
        builtTools.put(name, buildFromCustomSource(requester, name, installer, Optional.empty()));
        continue;
      }
      Optional<SdistFetchRequest> sdist = findSdist(missingTool, options, constraints);
      if (sdist.isEmpty()) {
        throw failure;
      }
      PackageBuildPlan plan = new PackageBuildPlan(sdist.get(), Optional.empty(), installer);
      builtTools.put(name, build(requester, name, plan));
    }
  }

  /// Examines a dependency resolution error, and returns the build tool that must be built from
  /// source to fix it, if any. Such a tool has no published wheel, or comes from a path, git
  /// repository or URL.
  private static Optional<Requirement> findMissingTool(
      Problem problem,
      PackageManagerBuildConfig installer,
      Predicate<ProjectName> needsCustomSource) {
    if (!(problem instanceof Problem.UnresolvedBuildRequirements resolutionError)
        || resolutionError.indexUnreachable()) {
      return Optional.empty();
    }
    return installer.nonIndexSources().keySet().stream()
        .filter(name -> UvCommandFailure.mentionsProject(resolutionError, name))
        .filter(needsCustomSource)
        .findFirst()
        .map(name -> Requirement.parse(name.value()))
        .or(() -> UvCommandFailure.findRequirementWithoutWheel(resolutionError));
  }

  /// Builds each build tool that is locked as source code instead of as a wheel. Returns the given
  /// requirements, updated to use the newly built wheels.
  ResolvedBuildRequirements buildLockedTools(
      SourcePackage requester,
      ResolvedBuildRequirements tools,
      PinnedVersionsOrigin.Locked lockedPins,
      PackageManagerBuildConfig installer) {
    List<PinnedBuildRequirement> pins = new ArrayList<>();
    for (PinnedBuildRequirement pin : tools.pins()) {
      LockedTool tool = new LockedTool(lockedPins.pinFile(), lockedPins.lock(), pin.release());
      pins.add(buildLockedTool(requester, pin, tool, installer));
    }
    return new ResolvedBuildRequirements(
        tools.requirements(), pins, tools.cutoff(), tools.undatedProjects());
  }

  private PinnedBuildRequirement buildLockedTool(
      SourcePackage requester,
      PinnedBuildRequirement pin,
      LockedTool lockedTool,
      PackageManagerBuildConfig installer) {
    ProjectName name = pin.name();
    LockedBuildRequirement lockedRequirement = lockedTool.lock().requirement(pin.release());
    if (installer.nonIndexSources().containsKey(name)
        && !isCopyOfIndexSdist(name, installer, line -> isConfirmedByIndex(line, lockedTool))) {
      PinnedBuildRequirement actualPin =
          buildFromCustomSource(requester, name, installer, Optional.of(lockedTool)).toPin();
      if (!actualPin.version().equals(pin.version())) {
        throw lockedTool.staleLockError();
      }
      return actualPin;
    }
    if (!lockedRequirement.isSourceOnly()
        && installer.needsSourceBuild(
            pin.release(), requester.installer(), lockedTool.lock().fromSource())) {
      throw lockedTool.staleLockError();
    }
    // Skip the build if the tool is pinned as a wheel. Also skip it with --build-deps=source,
    // because a separate step then builds all tools.
    if (!lockedRequirement.isSourceOnly() || buildAllFromSource) {
      return pin;
    }
    DistributionFile sdist =
        lockedRequirement.files().stream().findFirst().orElseThrow(lockedTool::staleLockError);
    SdistFetchRequest request =
        new SdistFetchRequest.BuildTool(
            pin.release(), pin.hashes(), installer.config(), Optional.of(sdist));
    PackageBuildPlan plan = new PackageBuildPlan(request, lockedTool.entry(), installer);
    toolIndexCheck.requireListed(
        sourceFetcher.fetch(plan.sdistRequest()).toPin(lockedTool.pinFile(), sdist));
    // This tool is built from source, so it has build requirements of its own. `asaman verify`
    // demands that the build lock file pins them. Unpinned versions would be chosen by that file's
    // `exclude-newer` date, which an attacker could edit.
    if (lockedTool.entry().isEmpty()
        && !requester.isFolder()
        && lockedTool.pinFile().strict()
        && lockedTool.pinFile().kind() == PinnedBuildInputsFile.Kind.REQUIREMENTS_LOCK) {
      throw AsamanException.staleLock(
          lockedTool.pinFile(),
          "it has no entry for building the build dependency " + pin.release().displayName());
    }
    return build(requester, name, plan).toPin();
  }

  /// Returns true if an sdist that is required by URL or path is also published on the package
  /// index.
  ///
  /// The build lock marks an sdist as published by listing its upload time. Without an upload time,
  /// this method returns false. The lock file is untrusted, so an sdist marked as published is
  /// looked up on the index. Throws if it is missing there.
  private boolean isConfirmedByIndex(RequirementLine line, LockedTool lockedTool) {
    Optional<DistributionFile> datedSdist =
        lockedTool.lock().requestedPackages().stream()
            .filter(lockedPackage -> lockedPackage.satisfies(line))
            .map(LockedPackage::sdist)
            .filter(file -> file.uploadTime().isPresent())
            .findFirst();
    datedSdist.ifPresent(file ->
        sdistIndexCheck.requireListed(
            fetchSdist(line, datedSdist).toPin(lockedTool.pinFile(), file)));
    return datedSdist.isPresent();
  }

  private SourcePackage fetchSdist(RequirementLine line, Optional<DistributionFile> lockedSdist) {
    return sourceFetcher.fetch(
        new SdistFetchRequest.FromRequirement(line, ProjectConfig.NONE, lockedSdist));
  }

  /// Identifies one build tool in a build lock.
  private record LockedTool(PinnedBuildInputsFile pinFile, BuildLock lock, Release release) {
    Optional<PinnedVersionsOrigin.Locked> entry() {
      return Optional.ofNullable(lock.packages().get(release))
          .map(lockedPackage -> new PinnedVersionsOrigin.Locked(pinFile, lock, lockedPackage));
    }

    AsamanException staleLockError() {
      return AsamanException.staleLock(
          pinFile,
          "the locked build dependency %s is not the one that your project specifies"
              .formatted(release.displayName()));
    }
  }

  /// If the package comes from git, adds its `[tool.uv.sources]` table to the installer settings.
  /// That table may say where to download the package's build tools.
  private PackageManagerBuildConfig withDependencySources(
      SourcePackage requester, PackageManagerBuildConfig installer) {
    return requester.isCommit()
        ? installer.withSourcesOf(
            new NativeDependencyScanner(requester, sourceFetcher.store()).readPyproject())
        : installer;
  }

  private boolean hasCustomSource(ProjectName name, PackageManagerBuildConfig installer) {
    return installer.nonIndexSources().containsKey(name)
        && !isCopyOfIndexSdist(
            name,
            installer,
            line -> sourceFetcher.findUploadTime(fetchSdist(line, Optional.empty())).isPresent());
  }

  /// Returns true if the user specified a build tool as the URL or path of an sdist, and the
  /// package index has the same sdist. Such a tool is treated as if it came from the index.
  private static boolean isCopyOfIndexSdist(
      ProjectName name, PackageManagerBuildConfig installer, Predicate<RequirementLine> isListed) {
    return installer
        .findRequirement(name)
        .filter(line -> line.target().fileName().filter(ArchiveFileExtensions::isSdist).isPresent())
        .filter(isListed)
        .isPresent();
  }

  private BuildToolWheel buildFromCustomSource(
      SourcePackage requester,
      ProjectName name,
      PackageManagerBuildConfig installer,
      Optional<LockedTool> lockedTool) {
    PackageManagerBuildConfig.NonIndexSource location =
        Objects.requireNonNull(installer.nonIndexSources().get(name));
    if (location.folder().isPresent()) {
      Path folder = location.folder().get();
      listener.onEvent(new ProgressEvent.UncacheableRun());
      return buildOnce(requester, name, folder, () -> buildCallback.build(folder, installer));
    }
    RequirementLine line =
        installer
            .findRequirement(name)
            .filter(candidate -> !(candidate.target() instanceof RequirementTarget.Named))
            .orElseThrow(() ->
                BuildRequirementResolver.resolutionError(
                    requester.subject(),
                    "%s gives %s a URL or path source, which is not among the packages to build"
                        .formatted(location.declaredIn(), name),
                    Hint.of("add its git commit or archive URL to your locked dependencies"),
                    Hint.of("or set its `path` in [tool.uv.sources]")));
    if (line.target().fileName().filter(ArchiveFileExtensions::isWheel).isPresent()) {
      return downloadWheel(
          new WheelDownloadPlan(
              line,
              lockedTool.flatMap(tool -> tool.lock().findPublishedWheel(line)),
              lockedTool.map(LockedTool::pinFile)));
    }
    Optional<PinnedVersionsOrigin.Locked> entry = lockedTool.flatMap(tool -> tool.entry());
    // The build lock could name another archive than the user's requirement does.
    if (entry.filter(pins -> !pins.entry().satisfies(line)).isPresent()) {
      throw lockedTool.orElseThrow().staleLockError();
    }
    SdistFetchRequest request =
        new SdistFetchRequest.FromRequirement(
            line, installer.config(), entry.map(pins -> pins.entry().sdist()));
    return build(requester, name, new PackageBuildPlan(request, entry, installer));
  }

  private BuildToolWheel downloadWheel(WheelDownloadPlan plan) {
    PublishedWheelDownloader downloader =
        new PublishedWheelDownloader(
            sourceFetcher,
            sdistIndexCheck,
            interpreter,
            /* platform= */ Optional.empty(),
            listener);
    DistributionFile file = downloader.fetch(plan);
    WheelName name = WheelName.parse(file.filename());
    BuildToolWheel tool =
        new BuildToolWheel(
            name.name(),
            name.version(),
            file.filename(),
            file.digest().orElseThrow(),
            BuildToolWheel.Origin.ALLOWED);
    toolsByPin.put(tool.toPin(), new LocalTool(tool, Optional.empty(), List.of()));
    return tool;
  }

  /// Chooses the sdist for a build tool that must be built from source.
  ///
  /// If the application pins a version of the tool, and the build constraints allow that version,
  /// uses it. Otherwise uses the newest allowed version that was published before the
  /// `--exclude-newer` date.
  private Optional<SdistFetchRequest> findSdist(
      Requirement requirement, ResolveOptions options, BuildToolConstraints constraints) {
    ProjectConfig config = options.installer().config();
    ProjectName name = requirement.name();
    VersionSpecifierSet allowedVersions =
        constraints
            .constraintsFor(name)
            .map(constraint -> constraint.requirement().specifier())
            .reduce(requirement.specifier(), VersionSpecifierSet::and);
    List<Hash> hashes =
        constraints
            .constraintsFor(name)
            .flatMap(constraint -> constraint.hashes().stream())
            .toList();
    Optional<RequirementLine> line = options.installer().findRequirement(name);
    Optional<Version> pinnedVersion = line.flatMap(found -> found.target().pinnedVersion());
    if (hashes.isEmpty() && pinnedVersion.filter(allowedVersions::contains).isPresent()) {
      return Optional.of(
          new SdistFetchRequest.FromRequirement(line.orElseThrow(), config, Optional.empty()));
    }
    DependencyCooldown cooldown = constraints.settings().excludeNewer(name);
    Version python = Version.parse(interpreter.version());
    SdistFinder finder = new SdistFinder(buildIndex);
    return options.cutoffs().all().stream()
        .map(cutoff -> cutoff.applyCooldown(cooldown, Instant.now()).instant())
        .flatMap(cutoff -> finder.findNewestBefore(name, allowedVersions, python, cutoff).stream())
        .findFirst()
        .map(sdist ->
            new SdistFetchRequest.BuildTool(
                new Release(name, sdist.version()), hashes, config, Optional.of(sdist.file())));
  }

  private BuildToolWheel build(SourcePackage requester, ProjectName name, PackageBuildPlan plan) {
    Object sourceKey = List.of(plan.sdistRequest(), plan.installerSettings(name));
    return buildOnce(requester, name, sourceKey, () -> buildCallback.build(plan));
  }

  /// Builds a tool, or reuses this run's earlier result. Only one thread builds tools at a time, so
  /// that two tools cannot deadlock waiting for each other.
  private synchronized BuildToolWheel buildOnce(
      SourcePackage requester,
      ProjectName name,
      Object sourceKey,
      ValueOrProblem.Step<BuiltWheel> buildStep) {
    boolean isCycle = buildStack.contains(name.value());
    if (isCycle || buildStack.size() == MAX_BUILD_DEPTH) {
      throw new AsamanException(
          new Problem.UnresolvedBuildRequirements(
              requester.subject(),
              List.of(
                  isCycle
                      ? "these build dependencies need each other to be built:"
                      : "source builds of build dependencies are nested more than %d levels deep:"
                          .formatted(MAX_BUILD_DEPTH),
                  String.join(" -> ", buildStack) + " -> " + name),
              Hint.of(
                  "provide a wheel for one of them on your index, and keep it out of `no-binary`")));
    }
    ValueOrProblem<BuildToolWheel> result = resultsBySource.get(sourceKey);
    if (result == null) {
      buildStack.addLast(name.value());
      try {
        result =
            ValueOrProblem.capture(
                name.value(), _ -> {}, () -> rememberBuiltTool(buildStep.run(), name));
        resultsBySource.put(sourceKey, result);
      } catch (InterruptedException _) {
        throw ParallelTasks.cancelled("interrupted while building " + name);
      } finally {
        buildStack.removeLast();
      }
    }
    if (result.problem().isPresent()) {
      throw new AsamanException(
          new Problem.BuildDependencyFailed(name.value(), result.problem().get()));
    }
    return result.value().orElseThrow();
  }

  private BuildToolWheel rememberBuiltTool(BuiltWheel wheel, ProjectName name) {
    if (!wheel.source().name().equals(name)) {
      throw AsamanException.badFile(
          wheel.subject(),
          "found this package where the build dependency " + name + " was expected",
          Hint.of("correct the source of " + name + " in [tool.uv.sources]"));
    }
    listener.onEvent(new ProgressEvent.Waiting(wheel.subject()));
    listener.verbose(
        "the build dependency " + wheel.release().displayName() + " is built from source");
    BuildToolWheel tool = wheel.asBuildTool();
    toolsByPin.put(
        tool.toPin(),
        new LocalTool(
            tool,
            Optional.of(wheel.source()).filter(source -> !source.isFolder()),
            wheel.attempt().toolWheels()));
    return tool;
  }
}
