package org.asaman.build.toolchain;

import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.asaman.build.conda.CondaToolchainProvider;
import org.asaman.build.conda.cross.NativeOrCrossBuildStrategy;
import org.asaman.build.execution.sandbox.RootfsProgramRunner;
import org.asaman.build.execution.sandbox.SandboxKind;
import org.asaman.build.lock.file.LockedPackage;
import org.asaman.build.source.fetch.SourcePackage;
import org.asaman.build.toolchain.hermetic.CondaDependencyResolver;
import org.asaman.build.toolchain.hermetic.CondaPackageUpgradeFilter;
import org.asaman.build.toolchain.hermetic.CondaPinUpgrader;
import org.asaman.build.toolchain.hermetic.CondaPinValidator;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.problem.PinnedBuildInputsFile;
import org.asaman.host.cache.CachePolicy;
import org.asaman.host.cache.DiskCacheStore;
import org.asaman.host.concurrent.ComputeOnceMap;
import org.asaman.host.event.ProgressListener;
import org.asaman.host.index.PackageIndexClient;
import org.asaman.host.pins.CondaPackage;
import org.asaman.host.pins.PackagePins;
import org.asaman.host.pins.PinnedToolchain;
import org.asaman.host.platform.DistroPackageLookup;
import org.asaman.host.python.PythonInterpreter;

/// Provides Python, compilers and libraries entirely from pinned conda-forge packages, with nothing
/// from the host.
///
/// Each build gets its own root file system. It holds the base packages, such as Python, plus the
/// compilers and libraries for that build.
final class HermeticTargetSystem implements TargetSystem {
  private final PinnedToolchain sharedToolchain;
  private final CondaToolchainProvider conda;
  private final DiskCacheStore store;
  private final RootfsProgramRunner sharedRootfs;
  private final PythonInterpreter toolPython;
  private final PythonInterpreter python;
  private final CondaPinValidator pinValidator;
  private final ComputeOnceMap<PackagePins, RootfsProgramRunner> rootfsByPins =
      new ComputeOnceMap<>();

  /// Installs the conda packages that every build needs, downloading them if necessary. Then runs
  /// the installed Python to read its properties.
  HermeticTargetSystem(
      PinnedToolchain sharedToolchain,
      CondaToolchainProvider conda,
      SharedBuildResources resources,
      SandboxKind sandbox) {
    this.sharedToolchain = sharedToolchain;
    this.conda = conda;
    this.store = resources.store();
    this.sharedRootfs =
        RootfsProgramRunner.createHermetic(
            store, conda.materializeRootfs(sharedToolchain), sandbox, resources.environment());
    this.toolPython =
        PythonInterpreter.probe(
            "python" + sharedToolchain.spec().python(),
            resources.environment(),
            sharedRootfs,
            resources.fileCache());
    this.python =
        NativeOrCrossBuildStrategy.of(sharedToolchain.spec().platform())
            .targetInterpreter(toolPython);
    this.pinValidator = new CondaPinValidator(store, conda, python.markers());
  }

  @Override
  public PythonInterpreter python() {
    return python;
  }

  @Override
  public PythonInterpreter toolPython() {
    return toolPython;
  }

  @Override
  public Optional<PinnedToolchain> toolchain() {
    return Optional.of(sharedToolchain);
  }

  @Override
  public SourcePackage withPinnedCondaPackages(
      SourcePackage unpinnedSource,
      Optional<PackagePins> lockedPins,
      PackageIndexClient index,
      CachePolicy cachePolicy,
      ProgressListener listener) {
    SourcePackage source = unpinnedSource.withDefaults(sharedToolchain.spec().defaults());
    return source.with(
        lockedPins.orElseGet(() ->
            new CondaDependencyResolver(
                    store, conda, sharedToolchain, index, python.markers(), cachePolicy, listener)
                .resolve(source)));
  }

  @Override
  public Optional<CondaPinUpgrader> pinUpgrader(
      CondaPackageUpgradeFilter upgradeFilter,
      LockedPackage entry,
      SourcePackage source,
      ProgressListener listener) {
    return Optional.of(
        new CondaPinUpgrader(
            store, conda, python.markers(), upgradeFilter, entry, source, listener));
  }

  @Override
  public void checkPins(
      PinnedBuildInputsFile file, SourcePackage source, ProgressListener listener) {
    pinValidator.validate(file, source, sharedToolchain.with(source.pins()), listener);
  }

  @Override
  public List<CondaPackage> packagesPublishedAfter(Instant cutoff, PackagePins pins) {
    return conda.findPublishedAfter(cutoff, sharedToolchain.with(pins));
  }

  @Override
  public boolean isBasePackage(CondaPackage pin) {
    return sharedToolchain.packages().contains(pin)
        && !conda.findUnneeded(sharedToolchain, List.of(), CachePolicy.USE).contains(pin);
  }

  @Override
  public boolean locksLibraries() {
    return true;
  }

  @Override
  public Map<Digest, String> condaFiles(PackagePins pins) {
    return conda.downloadOfflineFiles(sharedToolchain.with(pins));
  }

  @Override
  public Optional<RootfsProgramRunner> rootfs(PackagePins pins) {
    return Optional.of(
        rootfsByPins.get(
            pins,
            () -> sharedRootfs.withRootfs(conda.materializeRootfs(sharedToolchain.with(pins)))));
  }

  @Override
  public Optional<Digest> rootfsDigest(PackagePins pins) {
    return Optional.of(conda.rootfsDigest(sharedToolchain.with(pins)));
  }

  @Override
  public void fetchTools(PackagePins pins) {
    conda.fetchForRootfs(sharedToolchain.with(pins));
  }

  @Override
  public String cargoCacheKey(PackagePins pins) {
    return python.fingerprint() + pins;
  }

  @Override
  public boolean usesFreshProcesses() {
    return rules().usesFreshProcesses();
  }

  @Override
  public boolean usesParallelCompilers() {
    return rules().usesParallelCompilers();
  }

  @Override
  public boolean bundlesLibraries() {
    return true;
  }

  @Override
  public DistroPackageLookup distroPackageLookup() {
    return DistroPackageLookup.CONDA_FORGE;
  }
}
