package org.asaman.build.toolchain;

import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.asaman.build.conda.CondaToolchainProvider;
import org.asaman.build.conda.InstalledToolchain;
import org.asaman.build.conda.cross.NativeOrCrossBuildStrategy;
import org.asaman.build.execution.remote.BuildServer;
import org.asaman.build.execution.sandbox.LocalActionExecutor;
import org.asaman.build.execution.sandbox.RootfsDirectory;
import org.asaman.build.execution.sandbox.RootfsProgramRunner;
import org.asaman.build.execution.sandbox.SandboxKind;
import org.asaman.build.execution.sandbox.SystemLibraryInspector;
import org.asaman.build.execution.sandbox.SystemToolchain;
import org.asaman.build.lock.file.LockedPackage;
import org.asaman.build.source.fetch.SourcePackage;
import org.asaman.build.toolchain.hermetic.CondaPackageUpgradeFilter;
import org.asaman.build.toolchain.hermetic.CondaPinUpgrader;
import org.asaman.build.toolchain.hermetic.CondaPinValidator;
import org.asaman.formats.buildrecord.BuildRecord;
import org.asaman.formats.config.PackageSettings;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.problem.PinnedBuildInputsFile;
import org.asaman.host.cache.CachePolicy;
import org.asaman.host.cache.DiskCacheStore;
import org.asaman.host.concurrent.Lazy;
import org.asaman.host.event.ProgressListener;
import org.asaman.host.index.PackageIndexClient;
import org.asaman.host.pins.CondaPackage;
import org.asaman.host.pins.HermeticBuildRules;
import org.asaman.host.pins.PackagePins;
import org.asaman.host.pins.PinnedToolchain;
import org.asaman.host.platform.DistroPackageLookup;
import org.asaman.host.process.ProgramRunner;
import org.asaman.host.python.PythonInterpreter;

/// Provides the Python, compilers, libraries and root file system for builds. This interface hides
/// whether they come from the host, a container image or conda-forge.
///
/// The default methods assume that all builds share one root file system and use no conda packages.
public sealed interface TargetSystem
    permits LocalMachineTargetSystem,
        ContainerImageTargetSystem,
        PinnedCompilerTargetSystem,
        HermeticTargetSystem {
  /// Returns a [TargetSystem] that builds where the given Python is installed: on the host or in a
  /// container image.
  static TargetSystem of(
      PythonInterpreter python, SharedBuildResources resources, SandboxKind sandbox) {
    return python.programRunner() instanceof RootfsProgramRunner image
        ? new ContainerImageTargetSystem(
            python, image, new Lazy<>(new RootfsInfoReader(image.rootfs())::read))
        : new LocalMachineTargetSystem(
            python,
            sandbox,
            resources.environment(),
            new Lazy<>(
                () -> SystemToolchain.detect(resources.environment(), resources.fileCache())));
  }

  /// Returns a target system that uses a pinned conda-forge toolchain.
  ///
  /// A `--hermetic` toolchain has its own Python and root file system, so it replaces this system
  /// entirely. Any other toolchain only adds its compilers to this system.
  default TargetSystem withToolchain(
      PinnedToolchain packages,
      CondaToolchainProvider conda,
      SharedBuildResources resources,
      SandboxKind sandbox) {
    return packages.spec().isHermetic()
        ? new HermeticTargetSystem(packages, conda, resources, sandbox)
        : new PinnedCompilerTargetSystem(
            this,
            packages,
            conda,
            new CondaPinValidator(resources.store(), conda, python().markers()));
  }

  /// Returns the interpreter that the wheels are built for.
  PythonInterpreter python();

  /// Returns the interpreter that runs the build tools. It differs from [#python] when
  /// cross-compiling.
  default PythonInterpreter toolPython() {
    return python();
  }

  default NativeOrCrossBuildStrategy buildStrategy() {
    return toolchain()
        .map(toolchain -> NativeOrCrossBuildStrategy.of(toolchain.spec().platform()))
        .orElse(NativeOrCrossBuildStrategy.NATIVE);
  }

  /// Returns the conda-forge packages that every build gets, or empty if builds do not use
  /// conda-forge.
  default Optional<PinnedToolchain> toolchain() {
    return Optional.empty();
  }

  default HermeticBuildRules rules() {
    return toolchain().map(toolchain -> toolchain.spec().rules()).orElse(HermeticBuildRules.FIRST);
  }

  /// Returns the entries of a package's `libraries` setting that are not asaman's defaults.
  default List<String> userLibraries(SourcePackage source) {
    List<String> defaults =
        rules()
            .defaults(python().target().platform())
            .forRelease(source.release())
            .libraries()
            .orElse(List.of());
    return source.config().libraries().orElse(List.of()).stream()
        .filter(library -> !defaults.contains(library))
        .toList();
  }

  /// Returns a copy of the source package with its conda compilers and libraries pinned. The
  /// default implementation pins nothing, for builds without conda.
  ///
  /// @param lockedPins the pins to reuse, or empty to resolve new versions
  default SourcePackage withPinnedCondaPackages(
      SourcePackage source,
      Optional<PackagePins> lockedPins,
      PackageIndexClient index,
      CachePolicy cachePolicy,
      ProgressListener listener) {
    return source;
  }

  /// Returns an object that upgrades the compilers and libraries pinned for one package. Only
  /// `--hermetic` builds have such pins, so the default implementation returns empty.
  default Optional<CondaPinUpgrader> pinUpgrader(
      CondaPackageUpgradeFilter upgradeFilter,
      LockedPackage entry,
      SourcePackage source,
      ProgressListener listener) {
    return Optional.empty();
  }

  /// Checks that each pinned conda package is required by the package being built or by the user's
  /// settings, and throws otherwise. The default implementation checks nothing.
  default void checkPins(
      PinnedBuildInputsFile file, SourcePackage source, ProgressListener listener) {}

  /// Returns the build's conda packages that were published after `cutoff`. Without `--hermetic`,
  /// always returns an empty list.
  default List<CondaPackage> packagesPublishedAfter(Instant cutoff, PackagePins pins) {
    return List.of();
  }

  /// Returns true if this conda package is installed for every build, because Python or the shell
  /// depends on it.
  default boolean isBasePackage(CondaPackage pin) {
    return false;
  }

  /// Returns true if a project's build lock also pins the native libraries to link against. This
  /// has two effects:
  /// - Changing the `libraries` setting makes the build lock outdated.
  /// - The project's sdist includes the build lock, so that others can reproduce the build.
  default boolean locksLibraries() {
    return false;
  }

  /// Downloads the conda files that are needed to run a build offline. Returns a map from each
  /// file's digest to its name.
  default Map<Digest, String> condaFiles(PackagePins pins) {
    return Map.of();
  }

  /// Returns the root file system for a build, including the conda packages listed in `pins`.
  /// Returns empty if builds use the host's file system.
  Optional<RootfsProgramRunner> rootfs(PackagePins pins);

  /// Returns the root file system that all builds start from, before a build's own compilers and
  /// libraries are added.
  default Optional<RootfsProgramRunner> rootfs() {
    return rootfs(PackagePins.NONE);
  }

  /// Returns the digest of a build's root file system. Implementations avoid writing that file
  /// system to disk if they can.
  default Optional<Digest> rootfsDigest(PackagePins pins) {
    return rootfs(pins).map(rootfs -> rootfs.rootfs().digest());
  }

  /// Downloads and unpacks the conda compilers and libraries in `pins`. The default implementation
  /// does nothing, because only hermetic builds have such pins.
  default void fetchTools(PackagePins pins) {}

  /// Returns the environment variables that programs in the build's file system need, such as
  /// `PATH`.
  default SortedMap<String, String> variables() {
    return rootfs().orElseThrow().rootfs().readEnvironment();
  }

  /// Returns the compilers selected by `--toolchain`, if any. They are downloaded on first use, and
  /// given to each build as an input folder.
  default Optional<Supplier<InstalledToolchain>> compilers() {
    return Optional.empty();
  }

  /// Returns the compilers and libraries that are already installed on the local or remote build
  /// machine.
  ///
  /// The default, `NONE`, is for builds that get their compilers from a separate root file system,
  /// such as a container image.
  default SystemToolchain unpinnedTools(Optional<BuildServer> remoteClient) {
    return SystemToolchain.NONE;
  }

  /// Returns a string that identifies this system in the cache keys of generated `Cargo.lock`
  /// files. The default is the fingerprint of the system's Python installation.
  default String cargoCacheKey(PackagePins pins) {
    return python().fingerprint();
  }

  default LocalActionExecutor startExecutor(DiskCacheStore store, PackagePins pins) {
    return LocalActionExecutor.create(store, rootfs(pins).orElseThrow());
  }

  /// Returns the files that must be identical on a remote build worker and on this machine.
  ///
  /// For a build in a container, that is the whole root file system. For a build on the host, it is
  /// the Python binary and its libraries.
  default BuildServer.WorkerRequirements workerRequirements(PackagePins pins) {
    Optional<RootfsDirectory> rootfs = rootfs(pins).map(RootfsProgramRunner::rootfs);
    List<Path> files =
        rootfs.isPresent()
            ? List.of()
            : Stream.concat(Stream.of(python().binary()), python().libraries().stream()).toList();
    return new BuildServer.WorkerRequirements(
        python().binary().toString(), python().libraryPath(), files, rootfs);
  }

  /// Returns true if each PEP 517 hook of a build backend runs in its own process, as with pip.
  /// Hermetic builds with build rules before revision 4 share one process between the hooks,
  /// because their wheels must stay byte-identical.
  default boolean usesFreshProcesses() {
    return true;
  }

  /// Returns true if a setuptools build runs its compilers in parallel. Hermetic builds do so from
  /// revision 5 of the build rules on.
  default boolean usesParallelCompilers() {
    return true;
  }

  /// Returns true if Cython runs in parallel too. That can change its C code, so it needs a lock
  /// that pins the build rules.
  default boolean usesParallelCython() {
    return rules().usesParallelCompilers();
  }

  /// Returns true if builds link against shared libraries that users will not have. These libraries
  /// must then be copied into each wheel, as `auditwheel repair` does.
  default boolean bundlesLibraries() {
    return false;
  }

  /// Returns glob patterns, such as `libcuda.so*`, for shared libraries that must not be copied
  /// into the wheel. These are the NVIDIA driver's libraries, and those listed in the package's
  /// `system-libraries` setting.
  default List<String> unbundledLibraryPatterns(SourcePackage source) {
    return Stream.concat(
            Stream.of("libcuda", "libnvidia-*"),
            source.config().get(PackageSettings.SYSTEM_LIBRARIES).orElse(List.of()).stream()
                .flatMap(name ->
                    Stream.concat(
                        Stream.of(name),
                        libraryInspector(source.pins()).listCondaLibraries(name).stream())))
        .map(name -> name.replaceFirst("\\.so\\b.*", ""))
        .flatMap(stem -> Stream.of(stem + ".so*", stem + "-[0-9]*.so*"))
        .distinct()
        .toList();
  }

  /// Returns an inspector for the native libraries in a build's file system.
  ///
  /// @param pins selects the additional conda packages to install in that file system
  default SystemLibraryInspector libraryInspector(PackagePins pins) {
    return new SystemLibraryInspector(
        rootfs(pins).<ProgramRunner>map(rootfs -> rootfs).orElse(ProgramRunner.HOST));
  }

  /// Returns the digest, OS name and compiler packages of the container image, to document where a
  /// wheel was built. Returns empty if builds use no image.
  default Optional<BuildRecord.Root> describeRootfs() {
    return Optional.empty();
  }

  /// Returns the versions of the system tools that a build used, such as `cc` and `ld`. The default
  /// is an empty list, for builds that use none of the host's tools.
  default List<String> describeSystemTools(Supplier<SystemToolchain> usedToolchain) {
    return List.of();
  }

  /// Detects which Linux distribution the builds run on, and returns its table of package names.
  /// The table is used for hints such as `apt install zlib1g-dev`.
  default DistroPackageLookup distroPackageLookup() {
    return DistroPackageLookup.detect(
        path -> rootfs().map(rootfs -> rootfs.rootfs().resolve(path)).orElse(Path.of(path)));
  }
}
