package org.asaman.build.steps.rebuild;

import java.nio.file.Path;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import org.asaman.build.buildenv.BuildEnvironmentVariables;
import org.asaman.build.buildenv.BuildVariant;
import org.asaman.build.buildenv.resolver.ExcludeNewerCutoff;
import org.asaman.build.buildenv.resolver.UvRunner;
import org.asaman.build.conda.CondaToolchainProvider;
import org.asaman.build.execution.action.BuildAction;
import org.asaman.build.execution.sandbox.RootfsDirectory;
import org.asaman.build.execution.sandbox.RootfsProgramRunner;
import org.asaman.build.plan.BuildPlan;
import org.asaman.build.plan.TargetSystemFactory;
import org.asaman.build.source.fetch.SdistFetchRequest;
import org.asaman.build.source.fetch.SourceFetcher;
import org.asaman.build.source.fetch.SourcePackage;
import org.asaman.build.steps.frontend.BuildBackendResponse;
import org.asaman.build.steps.frontend.BuildFrontend;
import org.asaman.build.steps.frontend.BuildRequirementProvider;
import org.asaman.build.steps.frontend.RustCrateProvider;
import org.asaman.build.steps.project.ReproducibleSdistBuilder;
import org.asaman.build.steps.wheel.BuildToolSelector;
import org.asaman.build.steps.wheel.BuiltWheel;
import org.asaman.build.steps.wheel.CachingWheelCanonicalizer;
import org.asaman.build.steps.wheel.WheelBuilder;
import org.asaman.build.toolchain.hermetic.MesonWrapFetcher;
import org.asaman.build.toolchain.hermetic.NativeDependencyScanner;
import org.asaman.formats.buildrecord.BuildRecord;
import org.asaman.formats.config.PackageBuildConfig;
import org.asaman.formats.config.PackageSettingDefinition;
import org.asaman.formats.config.PackageSettings;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.problem.PinnedBuildInputsFile;
import org.asaman.formats.project.BuildLockPaths;
import org.asaman.formats.requirements.Release;
import org.asaman.formats.wheel.WheelTimes;
import org.asaman.host.cache.DiskCacheStore;
import org.asaman.host.checkout.GeneratedDirectoryDetector;
import org.asaman.host.git.GitCommitTree;
import org.asaman.host.pins.BuildToolWheel;
import org.asaman.host.pins.MesonWrapArchive;
import org.asaman.host.pins.PinnedBuildRequirement;
import org.asaman.host.pins.PinnedToolchain;
import org.asaman.host.pins.WheelRepairSettings;
import org.asaman.host.python.PythonInterpreter;
import org.asaman.host.sdist.GitCommitArchiver;

/// Rebuilds published wheels from source for `asaman verify`. Each instance uses one Python
/// interpreter and one set of compilers. By default, a rebuilt wheel is left exactly as the build
/// backend wrote it.
///
/// @param rebuilderFactory creates another rebuilder, for a plan with different compilers
public record PublishedWheelRebuilder(
    BuildPlan plan,
    UvRunner uv,
    SourceFetcher sourceFetcher,
    BuildToolSelector toolSelector,
    BuildFrontend frontend,
    WheelBuilder wheelBuilder,
    ReproducibleSdistBuilder sdistBuilder,
    TargetSystemFactory systemFactory,
    Function<BuildPlan, PublishedWheelRebuilder> rebuilderFactory) {

  /// Specifies the build tools for a rebuild.
  public sealed interface ToolSelection {
    /// Chooses the build tools by resolving the package's declared build requirements.
    ///
    /// @param pins additional requirements, such as `setuptools==69.0`
    /// @param cutoff the `--exclude-newer` date
    record Resolved(List<String> pins, Instant cutoff) implements ToolSelection {}

    /// Installs exactly the tools in `pins`, ignoring the package's declared build requirements.
    ///
    /// @param recipeFile the file that the pins were read from, for error messages
    record Exact(List<PinnedBuildRequirement> pins, Path recipeFile) implements ToolSelection {}
  }

  /// A rebuilt wheel in the cache, with the inputs of its build.
  ///
  /// @param crates the Rust crates, each as `NAME VERSION sha256:HASH`
  /// @param libraries the shared libraries that auditwheel bundled into the wheel
  public record RebuiltWheel(
      String fileName,
      Digest digest,
      List<BuildToolWheel> toolWheels,
      Digest actionDigest,
      List<String> crates,
      List<BuildRecord.Graft> libraries) {
    public RebuiltWheel withFileName(String newFileName) {
      return new RebuiltWheel(newFileName, digest, toolWheels, actionDigest, crates, libraries);
    }

    private RebuiltWheel withDigest(Digest newDigest) {
      return new RebuiltWheel(fileName, newDigest, toolWheels, actionDigest, crates, libraries);
    }
  }

  public PythonInterpreter interpreter() {
    return plan.python();
  }

  /// Returns the root file system that builds run in, or empty if they use the host's.
  public Optional<RootfsDirectory> rootfs() {
    return plan.system().rootfs().map(RootfsProgramRunner::rootfs);
  }

  /// Returns a fingerprint of the system compilers and libraries that builds use.
  public String toolchainFingerprint() {
    return frontend.runner().systemToolchain().fingerprint();
  }

  /// Returns the provider that lists the available conda-forge compilers, with their versions and
  /// download sizes.
  public CondaToolchainProvider toolchainProvider() {
    return systemFactory.condaProvider(plan);
  }

  /// Returns a rebuilder that uses `toolchain`. Its first build downloads the toolchain.
  public PublishedWheelRebuilder withToolchain(PinnedToolchain toolchain) {
    return rebuilderFactory.apply(systemFactory.pinToolchain(plan, toolchain));
  }

  /// Returns a rebuilder whose sandbox contains nothing but the given toolchain. Any container
  /// image from `--root` is ignored.
  ///
  /// @param epoch the value of `SOURCE_DATE_EPOCH`
  public PublishedWheelRebuilder withHermeticToolchain(PinnedToolchain toolchain, long epoch) {
    return rebuilderFactory.apply(
        systemFactory.pinToolchain(
            plan.withSettings(plan.request().settings().withEpoch(epoch)), toolchain));
  }

  /// Returns the absolute path of a package's source inside the sandbox.
  public static String sourceFolder(SourcePackage source) {
    return BuildEnvironmentVariables.buildDirectory(source.release()) + "/src";
  }

  public SourcePackage fetchSdist(SdistFetchRequest request) {
    return sourceFetcher.fetch(request);
  }

  /// Packs `projectFolder` into an archive that can be built in place of the sdist of `release`.
  /// Temporary files go to `workDirectory`.
  public SourcePackage readFolder(
      Path projectFolder, Release release, PackageBuildConfig config, Path workDirectory) {
    GitCommitArchiver archiver =
        new GitCommitArchiver(
            plan.request().settings().epoch(), GeneratedDirectoryDetector::isGenerated);
    return sourceFetcher.readArchive(
        archiver.pack(projectFolder, workDirectory, "repository.tar.gz"), release, config);
  }

  /// Packs a git commit into an archive that can be built in place of the sdist of `release`. The
  /// archive includes a `.git` folder, and is cached by commit ID and tag.
  public SourcePackage readCommit(
      GitCommitTree commit, Release release, PackageBuildConfig config) {
    String archiveName = "commit.tar.gz";
    List<String> tags = List.of(commit.tag().orElse("v" + release.version()));
    Digest key = Digest.ofUtf8("checkout 1\n" + commit.commit() + tags);
    Digest archive = store().findDigest(key).filter(store()::has).orElse(null);
    if (archive == null) {
      GitCommitArchiver.PackedCommit<Boolean> packedCommit =
          GitCommitArchiver.packCommit(
              store(),
              WheelTimes.DEFAULT_EPOCH,
              GitCommitArchiver.GitDirectory.INCLUDE,
              tree -> commit.checkOut(tree, tags));
      archive = packedCommit.archive();
      // Cache only complete checkouts, because a missing submodule may become available later.
      if (packedCommit.result()) {
        store().putValue(key, archive);
      }
    }
    return sourceFetcher.readArchive(
        SourcePackage.Kind.COMMIT,
        new SourcePackage.SdistFile(
            archiveName, archive, Optional.empty(), Optional.of(commit.time())),
        release,
        config);
  }

  public SourcePackage readCachedSdist(
      String filename, Digest sdist, Release release, PackageBuildConfig config) {
    return sourceFetcher.readArchive(
        SourcePackage.Kind.ARCHIVE,
        new SourcePackage.SdistFile(filename, sdist, Optional.empty(), Optional.empty()),
        release,
        config);
  }

  /// Builds an sdist with the package's backend, and returns its path in `workDirectory`.
  public Path buildSdist(
      SourcePackage source, ToolSelection.Resolved tools, BuildVariant variant, Path workDirectory)
      throws InterruptedException {
    SourcePackage pinnedSource = applyToolSelection(source, tools);
    Instant today = Instant.now().truncatedTo(ChronoUnit.DAYS);
    BuildRequirementProvider provider =
        toolSelector.selectAsOf(pinnedSource, tools.cutoff(), today);
    return sdistBuilder.materialize(
        sdistBuilder.build(pinnedSource, provider, variant), workDirectory);
  }

  public DiskCacheStore store() {
    return sourceFetcher.store();
  }

  /// Validates an untrusted list of pinned build tools. Throws if a tool is missing from the
  /// package index, or if the package does not need the tool.
  ///
  /// @param allowedRequirements additional build requirements that count as needed, along with
  ///   their dependencies
  public void checkUntrustedTools(
      SourcePackage source,
      ToolSelection.Exact tools,
      Set<String> allowedRequirements,
      BuildVariant variant)
      throws InterruptedException {
    frontend.checkPinnedTools(
        source,
        toolSelector.fromRecipe(
            tools.recipeFile(),
            tools.pins(),
            List.copyOf(allowedRequirements),
            /* isTrusted= */ false),
        new BuildVariant(
            variant.buildRoot(),
            variant.variables(),
            new TreeMap<>(),
            variant.executionProperties()));
  }

  /// Builds a wheel, or reuses the cached result of an identical build.
  public RebuiltWheel build(SourcePackage originalSource, ToolSelection tools, BuildVariant variant)
      throws InterruptedException {
    SourcePackage source = applyToolSelection(originalSource, tools);
    BuildFrontend.Attempt attempt =
        frontend.build(source, requirementProvider(source, tools), variant);
    BuildBackendResponse.Built response = frontend.logs().requireWheel(source, attempt.result());
    BuildAction action = frontend.cacheResult(attempt, response.isForAnyPlatform());
    RebuiltWheel rebuiltWheel = toRebuiltWheel(response, attempt, action, List.of());
    if (!source.buildSystem().canonical()) {
      return rebuiltWheel;
    }
    Optional<Long> epoch = variant.variable("SOURCE_DATE_EPOCH").map(Long::valueOf);
    return canonicalize(source, rebuiltWheel, epoch.orElse(WheelTimes.DEFAULT_EPOCH));
  }

  /// Builds, canonicalizes and repairs a wheel with the same steps as `asaman build`.
  public RebuiltWheel buildAndRepair(
      SourcePackage source, ToolSelection tools, WheelRepairSettings repairSettings)
      throws InterruptedException {
    SourcePackage sourceWithTools = applyToolSelection(source, tools);
    PinnedBuildInputsFile pinFile =
        new PinnedBuildInputsFile(
            Path.of(BuildLockPaths.PROJECT_LOCK_NAME), PinnedBuildInputsFile.Kind.RECORD_OR_RECIPE);
    List<MesonWrapArchive> wraps =
        new NativeDependencyScanner(source, store())
            .readProjectLock()
            .map(lock -> lock.bestMatch(plan.python().target()).projectEntry().pins().wraps())
            .orElse(List.of());
    SourcePackage pinnedSource =
        new MesonWrapFetcher(sourceFetcher, sourceWithTools, MesonWrapFetcher.AllowedHosts.PUBLIC)
            .fetchPinned(pinFile, wraps);
    BuiltWheel wheel =
        wheelBuilder.buildExclusively(
            pinnedSource, requirementProvider(pinnedSource, tools), repairSettings);
    return toRebuiltWheel(
        new BuildBackendResponse.Built(wheel.fileName(), wheel.digest()),
        wheel.attempt(),
        wheel.action(),
        wheel.grafts());
  }

  private RebuiltWheel toRebuiltWheel(
      BuildBackendResponse.Built response,
      BuildFrontend.Attempt attempt,
      BuildAction action,
      List<BuildRecord.Graft> libraries) {
    return new RebuiltWheel(
        response.fileName(),
        response.digest(),
        attempt.toolWheels(),
        action.digest(),
        RustCrateProvider.toLockedCrates(attempt.crates(), store()).crates().stream()
            .map(Object::toString)
            .toList(),
        libraries);
  }

  private BuildRequirementProvider requirementProvider(SourcePackage source, ToolSelection tools) {
    return switch (tools) {
      case ToolSelection.Resolved resolved -> toolSelector.selectAsOf(source, resolved.cutoff());
      case ToolSelection.Exact(List<PinnedBuildRequirement> pins, Path recipeFile) -> {
        List<String> names = pins.stream().map(pin -> pin.name().value()).toList();
        yield toolSelector.fromRecipe(recipeFile, pins, names, /* isTrusted= */ true);
      }
    };
  }

  private static SourcePackage applyToolSelection(SourcePackage source, ToolSelection tools) {
    PackageBuildConfig config =
        source
            .config()
            .filterByStage(
                PackageSettingDefinition.Stage.FETCH,
                PackageSettingDefinition.Stage.PREPARE,
                PackageSettingDefinition.Stage.BUILD);
    return source.with(
        switch (tools) {
          case ToolSelection.Resolved(List<String> pins, Instant _) ->
              config.with(PackageSettings.EXTRA_BUILD_REQUIRES, pins);
          case ToolSelection.Exact _ ->
              config
                  .with(PackageSettings.BUILD_REQUIRES, Optional.of(List.of()))
                  .reset(PackageSettings.EXTRA_BUILD_REQUIRES);
        });
  }

  /// Returns the user's `--exclude-newer` date for build tools, if any.
  public Optional<Instant> requestedCutoff() {
    return plan.request().settings().cutoff().map(ExcludeNewerCutoff::instant);
  }

  /// Rewrites a rebuilt wheel in canonical form, with `epoch` as the timestamp of its files.
  public RebuiltWheel canonicalize(SourcePackage source, RebuiltWheel rebuiltWheel, long epoch) {
    BuildBackendResponse.Built wheel =
        new BuildBackendResponse.Built(rebuiltWheel.fileName(), rebuiltWheel.digest());
    return rebuiltWheel.withDigest(
        new CachingWheelCanonicalizer(store(), epoch).canonicalize(source, wheel).digest());
  }
}
