package org.asaman.engine.toolchain;

import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.asaman.engine.execution.remote.RemoteCluster;
import org.asaman.engine.execution.sandbox.LocalExecutor;
import org.asaman.engine.execution.sandbox.RootfsDirectory;
import org.asaman.engine.execution.sandbox.RootfsExecutionContext;
import org.asaman.engine.execution.sandbox.SandboxKind;
import org.asaman.engine.execution.sandbox.SystemLibraries;
import org.asaman.engine.execution.sandbox.SystemToolchain;
import org.asaman.engine.host.cache.CachePolicy;
import org.asaman.engine.host.cache.CacheStore;
import org.asaman.engine.host.concurrent.Lazy;
import org.asaman.engine.host.process.ExecutionContext;
import org.asaman.engine.index.IndexClient;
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
import org.asaman.engine.toolchain.hermetic.CondaPinCheck;
import org.asaman.engine.toolchain.hermetic.CondaPinUpgrader;
import org.asaman.engine.toolchain.hermetic.CondaUpgradeScope;
import org.asaman.engine.toolchain.platform.DistroPackageNames;
import org.asaman.engine.toolchain.python.Interpreter;
import org.asaman.formats.buildrecord.BuildRecord;
import org.asaman.formats.config.PackageSettings;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.problem.PinFile;

/// The system that builds run in: its Python, compilers, libraries and root file system. The
/// planner selects an implementation once, and no other code checks which one it is.
///
/// The default methods describe a system that pins nothing and uses the same rootfs for every
/// package.
public sealed interface TargetSystem
    permits HostSystem, ContainerImageSystem, PinnedToolchainSystem, HermeticSystem {
  /// Returns the system that the interpreter belongs to: the host or a container image.
  static TargetSystem of(Interpreter python, BuildContext context, SandboxKind sandbox) {
    return python.context() instanceof RootfsExecutionContext image
        ? new ContainerImageSystem(
            python, image, new Lazy<>(new RootfsInfoReader(image.rootfs())::read))
        : new HostSystem(
            python,
            sandbox,
            context.environment(),
            new Lazy<>(
                () -> SystemToolchain.detect(context.environment(), context.hostFileCache())));
  }

  /// Returns this system extended with conda-forge packages. If the packages include Python, they
  /// replace this system entirely with a hermetic one.
  default TargetSystem withToolchain(
      PinnedToolchain packages,
      CondaToolchainProvider conda,
      BuildContext context,
      SandboxKind sandbox) {
    return packages.spec().isHermetic()
        ? new HermeticSystem(packages, conda, context, sandbox)
        : new PinnedToolchainSystem(
            this, packages, conda, new CondaPinCheck(context.store(), conda, python().markers()));
  }

  /// Returns the interpreter that the wheels are built for.
  Interpreter python();

  /// Returns the interpreter that runs the build tools. It differs from [#python] when
  /// cross-compiling.
  default Interpreter toolPython() {
    return python();
  }

  default PlatformBuildStrategy buildStrategy() {
    return toolchain()
        .map(toolchain -> toolchain.spec().buildStrategy())
        .orElse(PlatformBuildStrategy.NATIVE);
  }

  /// Returns the pinned conda-forge packages shared by all builds, if any.
  default Optional<PinnedToolchain> toolchain() {
    return Optional.empty();
  }

  default HermeticBuildRules rules() {
    return toolchain().map(toolchain -> toolchain.spec().rules()).orElse(HermeticBuildRules.FIRST);
  }

  /// Returns the source with its package-specific compilers and libraries pinned. Uses `lockedPins`
  /// if present, and resolves new pins otherwise.
  default SourcePackage withPins(
      SourcePackage source,
      Optional<PackagePins> lockedPins,
      IndexClient index,
      CachePolicy cachePolicy,
      ProgressListener listener) {
    return source;
  }

  /// Returns an upgrader for one package's pinned compilers and libraries, or empty if this system
  /// has no per-package pins.
  default Optional<CondaPinUpgrader> pinUpgrader(
      CondaUpgradeScope scope,
      LockedPackage entry,
      SourcePackage source,
      ProgressListener listener) {
    return Optional.empty();
  }

  /// Throws if `file` has toolchain pins that neither the source nor the settings require.
  default void checkPins(PinFile file, SourcePackage source, ProgressListener listener) {}

  /// Returns the packages of a hermetic build that conda-forge published after `cutoff`.
  default List<CondaPackage> packagesPublishedAfter(Instant cutoff, PackagePins pins) {
    return List.of();
  }

  /// Returns true if every hermetic build includes this package, because Python or the shell
  /// depends on it.
  default boolean isBasePackage(CondaPackage pin) {
    return false;
  }

  /// Returns true if a project's build lock pins its native libraries. The lock must then match the
  /// project's library settings, and is included in the sdist for verifiers.
  default boolean locksLibraries() {
    return false;
  }

  /// Returns the conda package files that an offline bundle needs for a build with these pins, as a
  /// map from digest to name.
  default Map<Digest, String> condaFiles(PackagePins pins) {
    return Map.of();
  }

  /// Returns the root file system for a build with these pins, or empty if builds use the host's.
  Optional<RootfsExecutionContext> rootfs(PackagePins pins);

  /// Returns the base rootfs, without any package-specific pins.
  default Optional<RootfsExecutionContext> rootfs() {
    return rootfs(PackagePins.NONE);
  }

  /// Returns the digest of a build's rootfs, if possible without materializing its files.
  default Optional<Digest> rootfsDigest(PackagePins pins) {
    return rootfs(pins).map(rootfs -> rootfs.rootfs().digest());
  }

  /// Returns the environment variables that this system's programs need.
  default SortedMap<String, String> variables() {
    return rootfs().orElseThrow().rootfs().readEnvironment();
  }

  /// Returns the pinned compilers that are added to each action as an input folder, if any. They
  /// are downloaded on first use.
  default Optional<Supplier<InstalledToolchain>> compilers() {
    return Optional.empty();
  }

  /// Returns the compilers and libraries that builds take from the host or the remote workers, and
  /// not from the action's inputs.
  default SystemToolchain unpinnedTools(Optional<RemoteCluster> cluster) {
    return SystemToolchain.NONE;
  }

  /// Returns the cache key component that identifies the Cargo installation used by a build.
  default String cargoCacheKey(PackagePins pins) {
    return python().fingerprint();
  }

  default LocalExecutor startExecutor(CacheStore store, PackagePins pins) {
    return LocalExecutor.create(store, rootfs(pins).orElseThrow());
  }

  /// Returns the interpreter files or the rootfs that remote workers must have in common with this
  /// machine.
  default RemoteCluster.WorkerRequirements workerRequirements(PackagePins pins) {
    Optional<RootfsDirectory> rootfs = rootfs(pins).map(RootfsExecutionContext::rootfs);
    List<Path> files =
        rootfs.isPresent()
            ? List.of()
            : Stream.concat(Stream.of(python().binary()), python().libraries().stream()).toList();
    return new RemoteCluster.WorkerRequirements(
        python().binary().toString(), python().libraryPath(), files, rootfs);
  }

  /// Returns true if wheels must bundle their shared libraries, because users' systems lack them.
  /// Every platform wheel is then repaired, as by auditwheel.
  default boolean bundlesLibraries() {
    return false;
  }

  /// Returns glob patterns for the shared libraries that a wheel loads from the user's system
  /// instead of bundling them: the NVIDIA driver and the system libraries in the package's
  /// settings.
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

  /// Returns the native libraries available to a build with these pins.
  default SystemLibraries libraries(PackagePins pins) {
    return new SystemLibraries(
        rootfs(pins).<ExecutionContext>map(rootfs -> rootfs).orElse(ExecutionContext.HOST));
  }

  /// Returns the description of the rootfs for the build record, if any.
  default Optional<BuildRecord.Root> rootfsForRecord() {
    return Optional.empty();
  }

  /// Returns the lines that describe the unpinned system tools in the build record.
  default List<String> toolsForRecord(Supplier<SystemToolchain> usedToolchain) {
    return List.of();
  }

  /// Returns the package names of this system's distribution, for hints about missing dependencies.
  default DistroPackageNames packageNames() {
    return DistroPackageNames.detect(
        path -> rootfs().map(rootfs -> rootfs.rootfs().resolve(path)).orElse(Path.of(path)));
  }
}
