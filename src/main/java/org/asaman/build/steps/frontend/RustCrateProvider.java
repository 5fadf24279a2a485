package org.asaman.build.steps.frontend;

import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import org.asaman.build.buildenv.BuildEnvironmentVariables;
import org.asaman.build.buildenv.BuildVariant;
import org.asaman.build.buildenv.resolver.ExcludeNewerCutoff;
import org.asaman.build.source.crates.CrateUpdate;
import org.asaman.build.source.crates.CrateUpdater;
import org.asaman.build.source.crates.CrateVendorer;
import org.asaman.build.source.crates.CrateVersionConstraints;
import org.asaman.build.source.crates.LockedCrates;
import org.asaman.build.source.crates.VendoredCrates;
import org.asaman.build.source.fetch.SourcePackage;
import org.asaman.formats.config.InstallerBuildSettings;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.problem.Message;
import org.asaman.formats.problem.OnlineCheck;
import org.asaman.formats.problem.PinnedBuildInputsFile;
import org.asaman.formats.problem.Problem;
import org.asaman.formats.problem.SyncedProjectHints;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.host.cache.DiskCacheStore;
import org.asaman.host.event.ProgressEvent;
import org.asaman.host.event.ProgressListener;
import org.asaman.host.pins.BuildToolWheel;
import org.asaman.host.pins.HermeticBuildRules;
import org.asaman.host.pins.RegistryCrate;

/// Downloads and vendors the Rust crates that a package needs, so that Cargo can build offline.
/// This happens once per package in each run.
public final class RustCrateProvider {
  /// The Python build tools that invoke Cargo.
  private static final List<String> RUST_BUILD_TOOLS = List.of("maturin", "setuptools-rust");

  private final DiskCacheStore store;
  private final Function<SourcePackage, CrateVendorer> vendorerFactory;
  private final Optional<ExcludeNewerCutoff> excludeNewer;
  private final HermeticBuildRules rules;
  private final boolean writesLock;
  private final ProgressListener listener;
  private final Map<CrateVendorer.Request, VendoredCrates> cratesByRequest =
      new ConcurrentHashMap<>();
  private final Set<String> warnedPackages = ConcurrentHashMap.newKeySet();

  /// Creates a provider of Rust crates. The provider warns about unpinned crates if a package has
  /// no `Cargo.lock`.
  ///
  /// @param writesLock true if this run writes the build lock. That file pins the crates, so the
  ///   warning is skipped
  public RustCrateProvider(
      DiskCacheStore store,
      Function<SourcePackage, CrateVendorer> vendorerFactory,
      Optional<ExcludeNewerCutoff> excludeNewer,
      HermeticBuildRules rules,
      boolean writesLock,
      ProgressListener listener) {
    this.rules = rules;
    this.excludeNewer = excludeNewer;
    this.writesLock = writesLock;
    this.store = store;
    this.vendorerFactory = vendorerFactory;
    this.listener = listener;
  }

  private static boolean hasRustBuildTool(List<BuildToolWheel> toolWheels) {
    return toolWheels.stream().anyMatch(tool -> isRustBuildTool(tool.name()));
  }

  public static boolean isRustBuildTool(ProjectName name) {
    return RUST_BUILD_TOOLS.contains(name.value());
  }

  /// Returns the vendored Rust crates for a build, or empty if the build does not run Cargo. A
  /// build runs Cargo if it has a Cargo project, and a pinned Rust or a tool such as maturin.
  ///
  /// @param installedTools the installed build tools. Pass an empty `Optional` to assume that a
  ///   Rust build tool is installed
  Optional<VendoredCrates> vendorIfNeeded(
      SourcePackage source,
      BuildRequirementProvider provider,
      Optional<List<BuildToolWheel>> installedTools,
      BuildVariant variant)
      throws InterruptedException {
    boolean needsCrates =
        !source.cargo().isEmpty()
            && ((rules.providesCratesToScripts() && source.pins().hasRust())
                || installedTools.map(RustCrateProvider::hasRustBuildTool).orElse(true));
    // The crates pinned in the build lock file appear in the wheel's SBOM. So validate them even if
    // this build needs no crates.
    if (provider instanceof BuildRequirementProvider.Locked locked
        && locked.crates().isPresent()
        && (needsCrates || !locked.crates().get().isEmpty())) {
      return Optional.of(vendorLocked(source, locked.crates().get(), locked.pinFile()))
          .filter(_ -> needsCrates);
    }
    if (!needsCrates) {
      return Optional.empty();
    }
    CrateVersionConstraints constraints =
        variant.crateConstraints().equals(CrateVersionConstraints.NEWEST)
            ? new CrateVersionConstraints(List.of(), cutoff(source.installer()))
            : variant.crateConstraints();
    VendoredCrates vendoredCrates =
        vendor(source, createRequest(source, LockedCrates.NONE, constraints));
    if (!writesLock
        && !vendoredCrates.generatedLocks().isEmpty()
        && warnedPackages.add(source.subject())) {
      listener.warn(
          source.subject() + " has no Cargo.lock, so the versions of its Rust crates may change",
          pinningHint(source));
    }
    return Optional.of(vendoredCrates);
  }

  /// Returns the time after which no crate may have been published: `--exclude-newer`, or else the
  /// cooldown of uv or pip.
  private Optional<Instant> cutoff(InstallerBuildSettings installer) {
    return excludeNewer
        .filter(ExcludeNewerCutoff::isExplicit)
        .map(ExcludeNewerCutoff::instant)
        .or(() -> ExcludeNewerCutoff.latestAllowedUpload(installer.excludeNewer(), Instant.now()));
  }

  /// Updates the named crates in the `Cargo.lock` files of a package. It changes neither the source
  /// nor the build lock.
  public CrateUpdate update(
      SourcePackage source,
      LockedCrates lockedCrates,
      Set<ProjectName> names,
      InstallerBuildSettings installer)
      throws InterruptedException {
    listener.onEvent(new ProgressEvent.Phase(source.subject(), "crates"));
    CrateVersionConstraints constraints = new CrateVersionConstraints(List.of(), cutoff(installer));
    return new CrateUpdater(
            vendorerFactory.apply(source), createRequest(source, lockedCrates, constraints))
        .update(lockedCrates, names);
  }

  /// Returns advice on how to pin Rust crate versions.
  ///
  /// The crates of third-party packages are pinned in the build lock. The user's own project must
  /// use a `Cargo.lock` instead, so that changing a crate needs no update to the build lock file.
  private static Hint pinningHint(SourcePackage source) {
    return switch (source.kind()) {
      case ARCHIVE, UNVERSIONED_ARCHIVE, COMMIT, UNVERSIONED_COMMIT ->
          SyncedProjectHints.syncOrLock(
              "to lock them, list the package in a requirements file and run");
      case FOLDER -> Hint.of("to lock them, run `cargo generate-lockfile` and commit Cargo.lock");
      case PROJECT_SDIST -> Hint.of("to lock them, include Cargo.lock in your source distribution");
    };
  }

  /// The files that a bundle needs to vendor a package's crates.
  ///
  /// @param gitCommits the archive of each commit that has a crate, by commit id
  public record CrateArchives(
      Map<RegistryCrate, Digest> registryCrates, Map<String, Digest> gitCommits) {}

  public CrateArchives fetchCrateArchives(
      SourcePackage source, LockedCrates lockedCrates, PinnedBuildInputsFile pinFile)
      throws InterruptedException {
    Map<RegistryCrate, Digest> files = new TreeMap<>();
    VendoredCrates vendoredCrates = vendorLocked(source, lockedCrates, pinFile);
    vendoredCrates
        .crates()
        .forEach(crate -> files.put(crate, store.findBySha256(crate.sha256()).orElseThrow()));
    if (!vendoredCrates.usesGit()) {
      return new CrateArchives(files, Map.of());
    }
    CrateVendorer.Request request =
        createRequest(source, lockedCrates, CrateVersionConstraints.NEWEST);
    return new CrateArchives(files, vendorerFactory.apply(source).packGitCrates(request));
  }

  private VendoredCrates vendorLocked(
      SourcePackage source, LockedCrates lockedCrates, PinnedBuildInputsFile pinFile)
      throws InterruptedException {
    CrateVendorer.Request request =
        createRequest(source, lockedCrates, CrateVersionConstraints.NEWEST);
    if (vendorerFactory.apply(source).offlineLocation().isPresent()) {
      if (!lockedCrates.generatedLocks().isEmpty()) {
        listener.skippedOffline(OnlineCheck.CRATES, source.subject());
      }
    } else if (pinFile.strict()
        && pinFile.kind() == PinnedBuildInputsFile.Kind.REQUIREMENTS_LOCK
        && !cratesByRequest.containsKey(request)) {
      vendorerFactory.apply(source).refetch(request);
    }
    VendoredCrates vendoredCrates = vendor(source, request);
    boolean omitsOtherCrates =
        lockedCrates.otherCrates().isEmpty() && !vendoredCrates.otherCrates().isEmpty();
    if (omitsOtherCrates
        && writesLock
        && pinFile.kind() == PinnedBuildInputsFile.Kind.REQUIREMENTS_LOCK) {
      listener.warn(
          Message.of("the build lock does not list its vendored crates, or those from git")
              .at(source.subject())
              .withDetail("`asaman sbom` and `asaman affected` cannot name them")
              .withHints(
                  SyncedProjectHints.syncOrLock(
                      "to list them, run", "--upgrade", source.name().value())));
    }
    boolean hasSameCrates = vendoredCrates.crates().equals(lockedCrates.crates());
    if (!hasSameCrates
        || !(omitsOtherCrates || vendoredCrates.otherCrates().equals(lockedCrates.otherCrates()))) {
      throw AsamanException.staleLock(
          pinFile,
          "%s: its %s does not match the locked Rust crates"
              .formatted(source.subject(), hasSameCrates ? "source" : "Cargo.lock"),
          source.name().value());
    }
    return vendoredCrates;
  }

  private VendoredCrates vendor(SourcePackage source, CrateVendorer.Request request)
      throws InterruptedException {
    VendoredCrates vendoredCrates = cratesByRequest.get(request);
    if (vendoredCrates == null) {
      listener.onEvent(new ProgressEvent.Phase(source.subject(), "crates"));
      try {
        vendoredCrates = vendorerFactory.apply(source).vendor(request);
      } catch (AsamanException e) {
        // An InvalidInput error means that the user should fix the file. That is impossible for a
        // Cargo file in a third-party sdist, so report a bad archive instead.
        throw e.problem() instanceof Problem.InvalidInput invalidInput && !source.isLocalProject()
            ? AsamanException.badArchive(
                invalidInput.file() + ":" + invalidInput.line(),
                "",
                invalidInput.message().oneLine())
            : e;
      }
      cratesByRequest.put(request, vendoredCrates);
    }
    return vendoredCrates;
  }

  private CrateVendorer.Request createRequest(
      SourcePackage source, LockedCrates lockedCrates, CrateVersionConstraints constraints) {
    SortedMap<String, Digest> lockDigests = new TreeMap<>();
    lockedCrates
        .generatedLocks()
        .forEach((path, text) -> lockDigests.put(path, store.putText(text)));
    return new CrateVendorer.Request(
        source.subject(),
        source.sdist().fileName(),
        source.tree(),
        source.cargo(),
        lockDigests,
        constraints,
        BuildEnvironmentVariables.rustFlags(source.release()));
  }

  /// Converts vendored crates to the form saved in lock files: the list of crates and the text of
  /// each generated `Cargo.lock`.
  public static LockedCrates toLockedCrates(
      Optional<VendoredCrates> vendoredCrates, DiskCacheStore store) {
    if (vendoredCrates.isEmpty()) {
      return LockedCrates.NONE;
    }
    VendoredCrates crates = vendoredCrates.get();
    SortedMap<String, String> lockContents = new TreeMap<>();
    crates
        .generatedLocks()
        .forEach((path, digest) -> lockContents.put(path, store.readText(digest)));
    return new LockedCrates(crates.crates(), crates.otherCrates(), lockContents);
  }
}
