package org.asaman.engine.toolchain;

import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.asaman.engine.execution.remote.RemoteBuildClient;
import org.asaman.engine.execution.sandbox.LocalActionExecutor;
import org.asaman.engine.execution.sandbox.RootfsDirectory;
import org.asaman.engine.execution.sandbox.RootfsExecutionContext;
import org.asaman.engine.execution.sandbox.SandboxKind;
import org.asaman.engine.execution.sandbox.SystemLibraryInspector;
import org.asaman.engine.execution.sandbox.SystemToolchain;
import org.asaman.engine.host.cache.CachePolicy;
import org.asaman.engine.host.cache.CacheStore;
import org.asaman.engine.host.concurrent.Lazy;
import org.asaman.engine.host.process.ProcessExecutionContext;
import org.asaman.engine.index.PackageIndexClient;
import org.asaman.engine.lock.file.LockedPackage;
import org.asaman.engine.service.event.ProgressListener;
import org.asaman.engine.source.fetch.SourcePackage;
import org.asaman.engine.toolchain.conda.CondaPackage;
import org.asaman.engine.toolchain.conda.CondaToolchainProvider;
import org.asaman.engine.toolchain.conda.HermeticBuildRules;
import org.asaman.engine.toolchain.conda.InstalledToolchain;
import org.asaman.engine.toolchain.conda.PackagePins;
import org.asaman.engine.toolchain.conda.PinnedToolchain;
import org.asaman.engine.toolchain.cross.PlatformBuildStrategy;
import org.asaman.engine.toolchain.hermetic.CondaPinUpgrader;
import org.asaman.engine.toolchain.hermetic.CondaPinValidator;
import org.asaman.engine.toolchain.hermetic.CondaUpgradeScope;
import org.asaman.engine.toolchain.platform.DistroPackageNames;
import org.asaman.engine.toolchain.python.PythonInterpreter;
import org.asaman.formats.buildrecord.BuildRecord;
import org.asaman.formats.config.PackageSettings;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.problem.PinnedBuildInputsFile;

/// Provides the Python, compilers, libraries and root file system that builds use. They come from
/// the host, a container image or conda-forge. Callers must not depend on which implementation they
/// have.
///
/// The default methods suit a container image: there are no conda packages, and all builds share
/// one root file system.
public sealed interface TargetSystem
    permits HostTargetSystem,
        ContainerImageTargetSystem,
        PinnedCompilerTargetSystem,
        HermeticTargetSystem {
  /// Returns the implementation for the place where `python` is installed: the host or a container
  /// image.
  static TargetSystem of(
      PythonInterpreter python, ProcessWideBuildContext context, SandboxKind sandbox) {
    return python.context() instanceof RootfsExecutionContext image
        ? new ContainerImageTargetSystem(
            python, image, new Lazy<>(new RootfsInfoReader(image.rootfs())::read))
        : new HostTargetSystem(
            python,
            sandbox,
            context.environment(),
            new Lazy<>(
                () -> SystemToolchain.detect(context.environment(), context.hostFileCache())));
  }

  /// Returns a copy that builds with the given conda-forge toolchain. If the toolchain includes
  /// Python, builds are hermetic: they use nothing from the host or container image.
  default TargetSystem withToolchain(
      PinnedToolchain packages,
      CondaToolchainProvider conda,
      ProcessWideBuildContext context,
      SandboxKind sandbox) {
    return packages.spec().isHermetic()
        ? new HermeticTargetSystem(packages, conda, context, sandbox)
        : new PinnedCompilerTargetSystem(
            this,
            packages,
            conda,
            new CondaPinValidator(context.store(), conda, python().markers()));
  }

  /// Returns the interpreter that the wheels are built for.
  PythonInterpreter python();

  /// Returns the interpreter that runs the build tools. It differs from [#python] when
  /// cross-compiling.
  default PythonInterpreter toolPython() {
    return python();
  }

  default PlatformBuildStrategy buildStrategy() {
    return toolchain()
        .map(toolchain -> toolchain.spec().buildStrategy())
        .orElse(PlatformBuildStrategy.NATIVE);
  }

  /// Returns the conda-forge packages that every build gets, or empty if builds do not use
  /// conda-forge.
  default Optional<PinnedToolchain> toolchain() {
    return Optional.empty();
  }

  default HermeticBuildRules rules() {
    return toolchain().map(toolchain -> toolchain.spec().rules()).orElse(HermeticBuildRules.FIRST);
  }

  /// Pins the conda packages (compilers and libraries) needed to build a package, and returns a
  /// copy of `source` with those pins. Systems that do not use conda return `source` unchanged.
  ///
  /// @param lockedPins existing pins to reuse; if empty, the conda packages are resolved
  default SourcePackage withPinnedCondaPackages(
      SourcePackage source,
      Optional<PackagePins> lockedPins,
      PackageIndexClient index,
      CachePolicy cachePolicy,
      ProgressListener listener) {
    return source;
  }

  /// Returns an upgrader for the conda compilers and libraries in a package's build lock entry.
  /// Returns empty unless builds use `--hermetic`.
  default Optional<CondaPinUpgrader> pinUpgrader(
      CondaUpgradeScope scope,
      LockedPackage entry,
      SourcePackage source,
      ProgressListener listener) {
    return Optional.empty();
  }

  /// Throws if a pinned conda package is not needed. Each one must be required by the package being
  /// built or by the user's settings.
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

  /// Returns true if asaman's lock file pins the native libraries that a project links against. If
  /// so, changing the `libraries` setting makes the lock file stale. The lock file is also added to
  /// the sdist, so that others can reproduce the build.
  default boolean locksLibraries() {
    return false;
  }

  /// Downloads the conda files that are needed to run a build offline. Returns a map from each
  /// file's digest to its name.
  default Map<Digest, String> condaFiles(PackagePins pins) {
    return Map.of();
  }

  /// Returns the root file system for a build, or empty if builds use the host's file system.
  ///
  /// @param pins the additional conda packages that this build needs
  Optional<RootfsExecutionContext> rootfs(PackagePins pins);

  /// Returns the root file system that all builds start from, before a build's own compilers and
  /// libraries are added.
  default Optional<RootfsExecutionContext> rootfs() {
    return rootfs(PackagePins.NONE);
  }

  /// Returns the digest of a build's root file system. Implementations avoid writing that file
  /// system to disk if they can.
  default Optional<Digest> rootfsDigest(PackagePins pins) {
    return rootfs(pins).map(rootfs -> rootfs.rootfs().digest());
  }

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

  /// Returns the preinstalled compilers and libraries that builds take from this machine or from
  /// the remote workers. Returns `NONE` if builds run in their own root file system.
  default SystemToolchain unpinnedTools(Optional<RemoteBuildClient> cluster) {
    return SystemToolchain.NONE;
  }

  /// Returns a cache key for the system that Cargo runs on. By default, the system is identified by
  /// its Python installation.
  default String cargoCacheKey(PackagePins pins) {
    return python().fingerprint();
  }

  default LocalActionExecutor startExecutor(CacheStore store, PackagePins pins) {
    return LocalActionExecutor.create(store, rootfs(pins).orElseThrow());
  }

  /// Returns what a remote build worker must have in common with this machine. That is the root
  /// file system if builds use one, and otherwise the Python binary and its libraries.
  default RemoteBuildClient.WorkerRequirements workerRequirements(PackagePins pins) {
    Optional<RootfsDirectory> rootfs = rootfs(pins).map(RootfsExecutionContext::rootfs);
    List<Path> files =
        rootfs.isPresent()
            ? List.of()
            : Stream.concat(Stream.of(python().binary()), python().libraries().stream()).toList();
    return new RemoteBuildClient.WorkerRequirements(
        python().binary().toString(), python().libraryPath(), files, rootfs);
  }

  /// Returns true if builds link against shared libraries that users will not have. These libraries
  /// must then be copied into each wheel, as `auditwheel repair` does.
  default boolean bundlesLibraries() {
    return false;
  }

  /// Returns glob patterns, such as `libcuda.so*`, for shared libraries that must not be copied
  /// into the wheel. They cover the NVIDIA driver and the package's `system-libraries` setting.
  default List<String> unbundledLibraryPatterns(SourcePackage source) {
    return Stream.concat(
            Stream.of("libcuda", "libnvidia-*"),
            source.config().get(PackageSettings.SYSTEM_LIBRARIES).orElse(List.of()).stream()
                .flatMap(name ->
                    Stream.concat(
                        Stream.of(name),
                        libraries(source.pins()).listCondaLibraries(name).stream())))
        .map(name -> name.replaceFirst("\\.so\\b.*", ""))
        .flatMap(stem -> Stream.of(stem + ".so*", stem + "-[0-9]*.so*"))
        .distinct()
        .toList();
  }

  /// Returns the native libraries that a build can link against.
  ///
  /// @param pins the additional conda packages that this build needs
  default SystemLibraryInspector libraries(PackagePins pins) {
    return new SystemLibraryInspector(
        rootfs(pins)
            .<ProcessExecutionContext>map(rootfs -> rootfs)
            .orElse(ProcessExecutionContext.HOST));
  }

  /// Returns the digest, OS name and compiler packages of the container image, to document where a
  /// wheel was built. Returns empty if builds use no image.
  default Optional<BuildRecord.Root> describeRootfs() {
    return Optional.empty();
  }

  /// Returns one line for each preinstalled tool, such as `cc` or `ld`, to document how a wheel was
  /// built.
  default List<String> describeSystemTools(Supplier<SystemToolchain> usedToolchain) {
    return List.of();
  }

  /// Detects which Linux distribution the builds run on, and returns its table of package names.
  /// The table is used for hints such as `apt install zlib1g-dev`.
  default DistroPackageNames packageNames() {
    return DistroPackageNames.detect(
        path -> rootfs().map(rootfs -> rootfs.rootfs().resolve(path)).orElse(Path.of(path)));
  }
}
