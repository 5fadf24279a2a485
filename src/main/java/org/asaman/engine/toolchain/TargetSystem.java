package org.asaman.engine.toolchain;

import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.asaman.engine.toolchain.cross.PlatformBuildStrategy;
import org.asaman.engine.service.event.ProgressListener;
import org.asaman.engine.execution.sandbox.LocalExecutor;
import org.asaman.engine.execution.sandbox.RootfsDirectory;
import org.asaman.engine.execution.sandbox.RootfsExecutionContext;
import org.asaman.engine.execution.sandbox.SandboxKind;
import org.asaman.engine.execution.sandbox.SystemLibraries;
import org.asaman.engine.execution.sandbox.SystemToolchain;
import org.asaman.engine.source.fetch.SourcePackage;
import org.asaman.engine.toolchain.hermetic.CondaPinCheck;
import org.asaman.engine.toolchain.hermetic.CondaPinUpgrader;
import org.asaman.engine.toolchain.hermetic.CondaUpgradeScope;
import org.asaman.engine.host.concurrent.Lazy;
import org.asaman.engine.index.IndexClient;
import org.asaman.engine.lock.file.LockedPackage;
import org.asaman.engine.toolchain.platform.DistroPackageNames;
import org.asaman.engine.host.process.ExecutionContext;
import org.asaman.engine.toolchain.python.Interpreter;
import org.asaman.engine.execution.remote.RemoteCluster;
import org.asaman.engine.host.cache.CachePolicy;
import org.asaman.engine.host.cache.CacheStore;
import org.asaman.engine.toolchain.conda.HermeticBuildRules;
import org.asaman.engine.toolchain.conda.CondaToolchainProvider;
import org.asaman.engine.toolchain.conda.CondaPackage;
import org.asaman.engine.toolchain.conda.InstalledToolchain;
import org.asaman.engine.toolchain.conda.PackagePins;
import org.asaman.engine.toolchain.conda.PinnedToolchain;
import org.asaman.formats.buildrecord.BuildRecord;
import org.asaman.formats.config.PackageSettings;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.problem.PinFile;

/// The system that builds see. The planner chooses it once, and no other code asks which kind it
/// is.
///
/// The defaults are those of a system that pins nothing, and gives every package the same root.
public sealed interface TargetSystem permits HostSystem, ContainerImageSystem, PinnedToolchainSystem, HermeticSystem {
  /// The system that an interpreter is part of: this machine, or an image.
  static TargetSystem of(Interpreter python, BuildContext host, SandboxKind sandbox) {
    return python.site() instanceof RootfsExecutionContext image
        ? new ContainerImageSystem(python, image, new Lazy<>(new RootfsInfo(image.root())::read))
        : new HostSystem(
            python,
            sandbox,
            host.environment(),
            new Lazy<>(() -> SystemToolchain.find(host.environment(), host.files())));
  }

  /// This system with packages of conda-forge. If they include a Python, they replace it.
  default TargetSystem with(
      PinnedToolchain packages, CondaToolchainProvider channel, BuildContext host, SandboxKind sandbox) {
    return packages.spec().isHermetic()
        ? new HermeticSystem(packages, channel, host, sandbox)
        : new PinnedToolchainSystem(
            this, packages, channel, new CondaPinCheck(host.store(), channel, python().markers()));
  }

  /// The Python that the wheels are for.
  Interpreter python();

  /// The Python that runs the build tools.
  default Interpreter toolPython() {
    return python();
  }

  default PlatformBuildStrategy method() {
    return toolchain().map(pinned -> pinned.spec().method()).orElse(PlatformBuildStrategy.NATIVE);
  }

  /// The packages of conda-forge that all builds get.
  default Optional<PinnedToolchain> toolchain() {
    return Optional.empty();
  }

  default HermeticBuildRules rules() {
    return toolchain().map(pinned -> pinned.spec().rules()).orElse(HermeticBuildRules.FIRST);
  }

  /// The source with the compilers and libraries that only its build gets: those `locked`, or else
  /// new ones.
  default SourcePackage withPins(
      SourcePackage source,
      Optional<PackagePins> locked,
      IndexClient index,
      CachePolicy cachePolicy,
      ProgressListener listener) {
    return source;
  }

  /// Returns what upgrades the compilers and libraries of one build; empty if builds have none of
  /// their own.
  default Optional<CondaPinUpgrader> upgrader(
      CondaUpgradeScope upgrade, LockedPackage entry, SourcePackage source, ProgressListener listener) {
    return Optional.empty();
  }

  /// Refuses pins that neither the source nor the settings ask for.
  default void checkPins(PinFile file, SourcePackage source, ProgressListener listener) {}

  /// Returns the packages of a hermetic build that conda-forge published after `cutoff`.
  default List<CondaPackage> packagesAfter(Instant cutoff, PackagePins pins) {
    return List.of();
  }

  /// Whether all hermetic builds get this package, because Python or the shell needs it.
  default boolean isBasePackage(CondaPackage pin) {
    return false;
  }

  /// Whether a project's lock decides its libraries. Then the lock follows that setting, and goes
  /// into the sdist for verifiers.
  default boolean locksLibraries() {
    return false;
  }

  /// The files of conda-forge that a bundle needs for a build with these pins, and their names.
  default Map<Digest, String> downloads(PackagePins pins) {
    return Map.of();
  }

  /// The root file system of a build with these pins; empty for this machine's own.
  Optional<RootfsExecutionContext> root(PackagePins pins);

  /// The root that all builds start from.
  default Optional<RootfsExecutionContext> root() {
    return root(PackagePins.NONE);
  }

  /// The digest of a build's root, which may be known without its files.
  default Optional<Digest> rootDigest(PackagePins pins) {
    return root(pins).map(root -> root.root().digest());
  }

  /// The environment variables that its programs need.
  default SortedMap<String, String> variables() {
    return root().orElseThrow().root().variables();
  }

  /// A folder of compilers that each action gets. It is downloaded on first use.
  default Optional<Supplier<InstalledToolchain>> compilers() {
    return Optional.empty();
  }

  /// The compilers and libraries that no action names by a digest.
  default SystemToolchain unpinnedTools(Optional<RemoteCluster> workers) {
    return SystemToolchain.NONE;
  }

  /// What identifies the Cargo of a build in the cache.
  default String cargoKey(PackagePins pins) {
    return python().fingerprint();
  }

  default LocalExecutor start(CacheStore store, PackagePins pins) {
    return LocalExecutor.start(store, root(pins).orElseThrow());
  }

  /// What the workers of a server must have in common with this machine.
  default RemoteCluster.Expected expected(PackagePins pins) {
    Optional<RootfsDirectory> root = root(pins).map(RootfsExecutionContext::root);
    List<Path> files =
        root.isPresent()
            ? List.of()
            : Stream.concat(Stream.of(python().binary()), python().libraries().stream()).toList();
    return new RemoteCluster.Expected(python().binary().toString(), python().libraryPath(), files, root);
  }

  /// Whether a wheel must bring its libraries, because no other system has them. Then every
  /// platform wheel is repaired.
  default boolean bundlesLibraries() {
    return false;
  }

  /// Patterns for the names of the libraries that a wheel takes from its user's system: those of
  /// its settings, and NVIDIA's driver.
  default List<String> leftToSystem(SourcePackage source) {
    return Stream.concat(
            Stream.of("libcuda", "libnvidia-*"),
            source.config().get(PackageSettings.SYSTEM_LIBRARIES).orElse(List.of()).stream()
                .flatMap(name ->
                    Stream.concat(
                        Stream.of(name), libraries(source.pins()).ofCondaPackage(name).stream())))
        .map(name -> name.replaceFirst("\\.so\\b.*", ""))
        .flatMap(stem -> Stream.of(stem + ".so*", stem + "-[0-9]*.so*"))
        .distinct()
        .toList();
  }

  /// The libraries that a build with these pins sees.
  default SystemLibraries libraries(PackagePins pins) {
    return new SystemLibraries(root(pins).<ExecutionContext>map(root -> root).orElse(ExecutionContext.HOST));
  }

  /// What a build record says of the root.
  default Optional<BuildRecord.Root> recordedRoot() {
    return Optional.empty();
  }

  /// What a build record says of the unpinned tools.
  default List<String> recordedTools(Supplier<SystemToolchain> used) {
    return List.of();
  }

  /// How hints name the packages that a build lacks.
  default DistroPackageNames packageNames() {
    return DistroPackageNames.in(
        path -> root().map(root -> root.root().at(path)).orElse(Path.of(path)));
  }
}
