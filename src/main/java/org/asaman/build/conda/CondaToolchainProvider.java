package org.asaman.build.conda;

import java.nio.file.Path;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.asaman.build.conda.cross.NativeOrCrossBuildStrategy;
import org.asaman.build.execution.action.MerkleTreeStore;
import org.asaman.build.execution.sandbox.RootfsDirectory;
import org.asaman.formats.config.PackageBuildConfig;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.graph.Graphs;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.problem.Message;
import org.asaman.formats.problem.Problem;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.requirements.Release;
import org.asaman.formats.requirements.Version;
import org.asaman.host.cache.CachePolicy;
import org.asaman.host.cache.DiskCacheStore;
import org.asaman.host.cache.JsonCache;
import org.asaman.host.concurrent.ComputeOnceMap;
import org.asaman.host.concurrent.ParallelTasks;
import org.asaman.host.concurrent.PerKeyMutex;
import org.asaman.host.event.ProgressListener;
import org.asaman.host.pins.CondaPackage;
import org.asaman.host.pins.PackagePins;
import org.asaman.host.pins.PinnedToolchain;
import org.asaman.host.pins.ToolchainSpec;
import org.asaman.host.platform.LinuxTargetPlatform;

/// Resolves, downloads and installs toolchains from conda-forge or a mirror. Every download is
/// verified against its hash.
public final class CondaToolchainProvider {
  private static final String CUTOFF_PREFIX = "@before ";

  private final DiskCacheStore store;
  private final RattlerCondaClient client;
  private final Optional<String> offlineSource;
  private final CondaFileLocator fileLocator;
  private final CondaPackageDownloader downloader;
  private final PerKeyMutex<Digest> queryLocks = new PerKeyMutex<>();
  private final Supplier<Optional<Instant>> cutoff;
  private final ComputeOnceMap<PinnedToolchain, InstalledToolchain> installedToolchains =
      new ComputeOnceMap<>();
  private final ComputeOnceMap<PinnedToolchain, RootfsDirectory> rootfsDirectories =
      new ComputeOnceMap<>();

  /// Creates a provider, or throws if this machine is not x86-64 Linux.
  ///
  /// @param offlineSource the `--bundle` archive of an offline build, as text for error messages.
  ///   Downloads are allowed only if this is empty
  /// @param cutoff conda packages published after this date are ignored
  public CondaToolchainProvider(
      DiskCacheStore store,
      RattlerCondaClient client,
      Optional<String> offlineSource,
      Supplier<Optional<Instant>> cutoff,
      ProgressListener listener) {
    AsamanException.throwUsageIf(
        !LinuxTargetPlatform.BUILD_HOST.isCurrent(),
        "building with locked compilers from conda-forge works on x86-64 Linux only",
        Hint.of("build with this machine's compilers, or pass a container image with `--root`"));
    this.store = store;
    this.client = client;
    this.offlineSource = offlineSource;
    this.fileLocator = new CondaFileLocator(store);
    this.downloader =
        new CondaPackageDownloader(store, client, fileLocator, offlineSource, listener);
    this.cutoff = cutoff;
  }

  /// Returns the available versions of a tool such as GCC or Rust, oldest first. The list is cached
  /// for the day.
  public List<Version> listVersions(ToolchainSpec.Component component) {
    List<String> names =
        Stream.of(ToolchainSpec.Component.values())
            .filter(candidate -> candidate != ToolchainSpec.Component.PYTHON)
            .map(candidate -> candidate.packageName)
            .toList();
    String prefix = component.packageName + " ";
    return query(RattlerCondaClient.Task.VERSIONS, names, today(), CachePolicy.USE).stream()
        .filter(line -> line.startsWith(prefix))
        .map(line -> line.substring(prefix.length()))
        .filter(ToolchainSpec::isVersion)
        .map(Version::parse)
        .sorted()
        .toList();
  }

  /// Returns the versions of a conda package, oldest first. Respects `--exclude-newer`.
  public List<Version> listVersions(String name, LinuxTargetPlatform platform) {
    List<String> arguments = withPlatform(platform, withCutoff(List.of(name), List.of()));
    return query(RattlerCondaClient.Task.VERSIONS, arguments, today(), CachePolicy.USE).stream()
        .flatMap(line -> Version.tryParse(line.substring(line.indexOf(' ') + 1)).stream())
        .sorted()
        .toList();
  }

  /// Resolves a spec such as `gcc=14.2` to exact conda packages, without downloading them. Ignores
  /// `--exclude-newer`. The result is cached.
  public PinnedToolchain resolve(ToolchainSpec spec) {
    return solve(spec, arguments -> arguments, CachePolicy.USE);
  }

  /// Resolves a spec such as `gcc=14.2` to exact conda packages. Respects `--exclude-newer`.
  public PinnedToolchain resolve(ToolchainSpec spec, CachePolicy cachePolicy) {
    return solve(spec, arguments -> withCutoff(arguments, List.of()), cachePolicy);
  }

  /// Describes the user's `--exclude-newer` date, for use at the end of a "package not found"
  /// error. Returns an empty string if no date is set.
  public String describeCutoff() {
    return cutoff
        .get()
        .map(cutoffDate -> " before " + cutoffDate + " (your cooldown or `--exclude-newer`)")
        .orElse("");
  }

  /// Appends solver arguments that exclude packages published after the user's `exclude-newer`
  /// date, if one is set. The given pinned packages stay allowed.
  private List<String> withCutoff(List<String> arguments, List<CondaPackage> pinnedPackages) {
    List<String> allArguments = new ArrayList<>(arguments);
    cutoff
        .get()
        .ifPresent(date -> cutoffArguments(date, pinnedPackages).forEach(allArguments::add));
    return allArguments;
  }

  private static Stream<String> cutoffArguments(
      Instant cutoffDate, List<CondaPackage> pinnedPackages) {
    return Stream.concat(
        Stream.of(CUTOFF_PREFIX + cutoffDate.getEpochSecond()),
        pinnedPackages.stream().map(pin -> "@pinned " + pin.exactRequirement()));
  }

  /// Runs the conda solver once per platform. A cross-build has two platforms, and both get exactly
  /// the same Python version.
  private PinnedToolchain solve(
      ToolchainSpec spec, UnaryOperator<List<String>> applyCutoff, CachePolicy cachePolicy) {
    List<String> outputLines = new ArrayList<>();
    for (LinuxTargetPlatform platform : spec.platforms()) {
      Stream<String> pythonRequirement =
          CondaPackage.parseAll(outputLines).stream()
              .filter(pkg -> pkg.name().equals("python"))
              .map(pkg -> "python ==" + pkg.version().orElse(""));
      List<String> arguments =
          Stream.concat(sharedRequirements(spec, platform), pythonRequirement).toList();
      outputLines.addAll(
          query(
              RattlerCondaClient.Task.SOLVE,
              withPlatform(platform, applyCutoff.apply(arguments)),
              spec.isHermetic() ? today() : "",
              cachePolicy));
    }
    return parseOrThrow(() -> new PinnedToolchain(spec, CondaPackage.parseAll(outputLines)));
  }

  /// Resolves the conda packages for building one sdist. Python and glibc stay at their versions in
  /// `sharedToolchain`.
  ///
  /// The cached result expires daily, so that libraries pick up security fixes.
  public CondaSolverResult resolve(
      PinnedToolchain sharedToolchain,
      Collection<CondaRequirement> requirements,
      CachePolicy cachePolicy) {
    ToolchainSpec spec = sharedToolchain.spec();
    List<String> outputLines = new ArrayList<>();
    for (LinuxTargetPlatform platform : spec.platforms()) {
      List<CondaPackage> pins = sharedToolchain.packagesFor(platform);
      Stream<String> exactRequirements =
          pins.stream()
              .filter(pkg -> pkg.name().matches("python|sysroot_.*"))
              .map(CondaPackage::exactRequirement);
      List<String> arguments = new ArrayList<>();
      Stream.concat(sharedRequirements(spec, platform), exactRequirements)
          .forEach(text -> arguments.add(CondaRequirement.Kind.SHARED.of(text).toString()));
      forPlatform(requirements, platform, spec)
          .forEach(requirement -> arguments.add(requirement.toString()));
      if (spec.rules().avoidsIcu()) {
        arguments.add("avoid icu");
      }
      outputLines.addAll(
          query(
              RattlerCondaClient.Task.CHOOSE,
              withPlatform(platform, withCutoff(arguments, pins)),
              today(),
              cachePolicy));
    }
    CondaSolverResult solution = CondaSolverResult.parse(outputLines);
    PinnedToolchain _ = parseOrThrow(() -> new PinnedToolchain(spec, solution.packages()));
    return solution;
  }

  /// Upgrades the given conda packages to the newest compatible versions. A version must satisfy
  /// the requirements, and work with the toolchain's Python and compilers.
  ///
  /// @return the changed packages, and those that were held back at an older version
  public CondaSolverResult upgrade(
      PinnedToolchain toolchain,
      Collection<CondaRequirement> requirements,
      List<CondaPackage> packages) {
    return queryUpgrade(toolchain, requirements, packages, "move ");
  }

  /// Checks which of the given packages have a newer version on the conda channel. Returns those
  /// packages, each with the constraint that blocks its upgrade, if known.
  public List<CondaSolverResult.HeldBackPackage> findHeldBack(
      PinnedToolchain toolchain,
      Collection<CondaRequirement> requirements,
      List<CondaPackage> packages) {
    return queryUpgrade(toolchain, requirements, packages, "check ").heldBack();
  }

  private CondaSolverResult queryUpgrade(
      PinnedToolchain toolchain,
      Collection<CondaRequirement> requirements,
      List<CondaPackage> packages,
      String commandPrefix) {
    ToolchainSpec spec = toolchain.spec();
    List<String> outputLines = new ArrayList<>();
    for (LinuxTargetPlatform platform : spec.platforms()) {
      List<CondaPackage> pins = toolchain.packagesFor(platform);
      List<String> arguments = new ArrayList<>();
      pins.stream()
          .filter(packages::contains)
          .forEach(pin -> arguments.add(commandPrefix + pin.name()));
      if (!arguments.isEmpty()) {
        pinArguments(toolchain, platform).forEach(arguments::add);
        Stream.concat(sharedRequirements(spec, platform), compilerRequirements(spec, platform))
            .forEach(requirement -> arguments.add("bound " + requirement));
        constraintArguments(requirements, platform, spec).forEach(arguments::add);
        outputLines.addAll(
            query(
                RattlerCondaClient.Task.UPGRADE,
                withPlatform(platform, withCutoff(arguments, pins)),
                today(),
                CachePolicy.REFRESH));
      }
    }
    CondaSolverResult solution = CondaSolverResult.parse(outputLines);
    PinnedToolchain _ =
        parseOrThrow(() -> toolchain.with(new PackagePins(solution.packages(), List.of())));
    return solution;
  }

  private static Stream<String> compilerRequirements(
      ToolchainSpec spec, LinuxTargetPlatform platform) {
    return Stream.of(
            ToolchainSpec.Component.GCC,
            ToolchainSpec.Component.BINUTILS,
            ToolchainSpec.Component.RUST)
        .flatMap(compiler ->
            NativeOrCrossBuildStrategy.of(spec.platform())
                .translateToolRequirement(platform, spec.requirement(compiler)));
  }

  /// Adds an argument such as `@platform linux-aarch64`, which tells the conda solver the target
  /// platform. Only cross-builds need it.
  private static List<String> withPlatform(LinuxTargetPlatform platform, List<String> arguments) {
    return platform == LinuxTargetPlatform.BUILD_HOST
        ? arguments
        : Stream.concat(arguments.stream(), Stream.of("@platform " + platform.condaSubdir()))
            .toList();
  }

  /// Returns the conda requirements that every build has, such as Python and bash. With
  /// `--hermetic`, also adds `__glibc`, a pseudo-package that tells the conda solver which glibc
  /// version is available.
  private static Stream<String> sharedRequirements(
      ToolchainSpec spec, LinuxTargetPlatform platform) {
    List<String> requirements = new ArrayList<>(spec.sharedRequirements());
    if (spec.isHermetic()) {
      requirements.add("__glibc " + spec.versions().get(ToolchainSpec.Component.SYSROOT));
    }
    return requirements.stream()
        .flatMap(requirement ->
            NativeOrCrossBuildStrategy.of(spec.platform())
                .translateToolRequirement(platform, requirement));
  }

  /// Returns the shared libraries and pkg-config modules in each of the target platform's packages.
  /// Downloads a package only if this information is not cached yet.
  public SequencedMap<CondaPackage, CondaPackageContents> readContents(PinnedToolchain toolchain) {
    Function<CondaPackage, Digest> key =
        pkg -> Digest.ofLines("conda contents 1", origin(), pkg.toString());
    SequencedMap<CondaPackage, CondaPackageContents> contentsByPackage =
        new TreeMap<>(Comparator.comparing(CondaPackage::path));
    List<CondaPackage> uncachedPackages = new ArrayList<>();
    for (CondaPackage pkg : toolchain.packagesFor(toolchain.spec().platform())) {
      JsonCache.find(store, key.apply(pkg), CondaPackageContents.class)
          .ifPresentOrElse(
              contents -> contentsByPackage.put(pkg, contents), () -> uncachedPackages.add(pkg));
    }
    downloader
        .unpack(toolchain.spec(), uncachedPackages)
        .forEach((pkg, tree) -> {
          CondaPackageContents contents = CondaPackageContents.read(tree, store, fileLocator);
          contentsByPackage.put(pkg, JsonCache.put(store, key.apply(pkg), contents));
        });
    return contentsByPackage;
  }

  /// Looks up a Python package on conda-forge, and returns the native libraries that it depends on
  /// there, such as `libxml2` for lxml.
  ///
  /// Uses the nearest version if the exact one is missing. Returns an empty list for an unknown
  /// project.
  public List<String> findLibraries(Release release) {
    return query(
        RattlerCondaClient.Task.LIBRARIES,
        List.of(release.name().value(), release.version().toString()),
        today(),
        CachePolicy.USE);
  }

  /// Returns the native libraries that any version of a Python package depends on, according to
  /// conda-forge. The result is cached and does not expire.
  public List<String> findLibrariesOfAnyRelease(ProjectName project, CachePolicy cachePolicy) {
    return query(RattlerCondaClient.Task.LIBRARIES, List.of(project.value()), "", cachePolicy);
  }

  /// Returns the pinned conda packages that nothing requires, directly or transitively.
  ///
  /// This method follows the dependencies of all versions of a package, not just the pinned
  /// version. conda-forge edits dependency lists after publishing, so the pinned version may no
  /// longer list a dependency that it had when it was locked.
  public List<CondaPackage> findUnneeded(
      PinnedToolchain toolchain,
      Collection<CondaRequirement> requirements,
      CachePolicy cachePolicy) {
    List<CondaPackage> unneededPackages = new ArrayList<>(toolchain.packages());
    for (LinuxTargetPlatform platform : toolchain.spec().platforms()) {
      Stream<String> baseRequirements = sharedRequirements(toolchain.spec(), platform);
      Set<String> reachableNames =
          findTransitiveClosure(toolchain, platform, baseRequirements, requirements, cachePolicy);
      unneededPackages.removeIf(pkg -> pkg.runsOn(platform) && reachableNames.contains(pkg.name()));
    }
    return unneededPackages;
  }

  /// Returns the requirements that no package in the toolchain satisfies.
  public List<String> findUnsatisfied(
      PinnedToolchain toolchain, Collection<CondaRequirement> requirements) {
    ToolchainSpec spec = toolchain.spec();
    List<String> unsatisfiedRequirements = new ArrayList<>();
    for (LinuxTargetPlatform platform : spec.platforms()) {
      List<String> constraints = constraintArguments(requirements, platform, spec).toList();
      if (!constraints.isEmpty()) {
        List<String> arguments =
            Stream.concat(constraints.stream(), pinArguments(toolchain, platform)).toList();
        unsatisfiedRequirements.addAll(
            query(RattlerCondaClient.Task.UNMET, arguments, "", CachePolicy.USE));
      }
    }
    return unsatisfiedRequirements;
  }

  /// Returns the pinned packages whose timestamp in the channel index is after `cutoffDate`.
  public List<CondaPackage> findPublishedAfter(Instant cutoffDate, PinnedToolchain toolchain) {
    Set<CondaPackage> recentPackages = new LinkedHashSet<>();
    for (LinuxTargetPlatform platform : toolchain.spec().platforms()) {
      List<CondaPackage> pins = toolchain.packagesFor(platform);
      List<String> arguments = withPlatform(platform, cutoffArguments(cutoffDate, pins).toList());
      List<String> recentBuilds =
          query(RattlerCondaClient.Task.TOO_RECENT, arguments, today(), CachePolicy.USE);
      pins.stream()
          .filter(pin -> recentBuilds.contains(pin.exactRequirement()))
          .forEach(recentPackages::add);
    }
    return List.copyOf(recentPackages);
  }

  /// Checks that the toolchain's libraries have the required versions, and returns an error message
  /// for each mismatch. Downloads the conda packages unless the result is cached.
  public List<String> findViolations(
      PinnedToolchain toolchain, Collection<CondaRequirement> requirements) {
    Digest key =
        Digest.ofLines(
            "conda violations 1", origin(), toolchain.toString(), requirements.toString());
    Optional<String> cachedText = store.findText(key);
    if (cachedText.isPresent()) {
      return cachedText.get().lines().toList();
    }
    ToolchainSpec spec = toolchain.spec();
    List<String> violations = new ArrayList<>();
    for (LinuxTargetPlatform platform : spec.platforms()) {
      SequencedMap<CondaPackage, Digest> trees =
          downloader.unpack(spec, toolchain.packagesFor(platform));
      NativeLibraryVersionCheck versionCheck =
          new NativeLibraryVersionCheck(
              new MerkleTreeStore(store), fileLocator, spec, trees, this::satisfies);
      forPlatform(requirements, platform, spec)
          .flatMap(versionCheck::findViolations)
          .forEach(violations::add);
    }
    store.putValue(key, String.join("\n", violations));
    return List.copyOf(violations);
  }

  private boolean satisfies(CondaPackage pin, String requirement) {
    List<String> arguments = List.of("bound " + requirement, "pin " + pin.exactRequirement());
    return query(RattlerCondaClient.Task.UNMET, arguments, "", CachePolicy.USE).isEmpty();
  }

  private static Stream<String> pinArguments(
      PinnedToolchain toolchain, LinuxTargetPlatform platform) {
    return toolchain.packagesFor(platform).stream().map(pin -> "pin " + pin.exactRequirement());
  }

  private static Stream<String> constraintArguments(
      Collection<CondaRequirement> requirements, LinuxTargetPlatform platform, ToolchainSpec spec) {
    return forPlatform(requirements, platform, spec)
        .filter(requirement -> requirement.kind() != CondaRequirement.Kind.GUESSED)
        .map(requirement -> "bound " + requirement.requirement());
  }

  private static Stream<CondaRequirement> forPlatform(
      Collection<CondaRequirement> requirements, LinuxTargetPlatform platform, ToolchainSpec spec) {
    return requirements.stream()
        .flatMap(requirement ->
            requirement.forPlatform(platform, NativeOrCrossBuildStrategy.of(spec.platform())));
  }

  /// Returns the names of the conda packages that a wheel may bundle: the given libraries and their
  /// transitive dependencies.
  public Set<String> findLinkablePackages(
      PinnedToolchain toolchain, Collection<CondaRequirement> libraries) {
    return findTransitiveClosure(
        toolchain, toolchain.spec().platform(), Stream.empty(), libraries, CachePolicy.USE);
  }

  private Set<String> findTransitiveClosure(
      PinnedToolchain toolchain,
      LinuxTargetPlatform platform,
      Stream<String> sharedRequirements,
      Collection<CondaRequirement> requirements,
      CachePolicy cachePolicy) {
    List<String> names = toolchain.packagesFor(platform).stream().map(CondaPackage::name).toList();
    Map<String, List<String>> dependencies = new HashMap<>();
    for (String line :
        query(
            RattlerCondaClient.Task.DEPENDENCIES, withPlatform(platform, names), "", cachePolicy)) {
      String[] pair = line.split(" ", 2);
      dependencies.computeIfAbsent(pair[0], _ -> new ArrayList<>()).add(pair[1]);
    }
    Stream<String> ownRequirements =
        forPlatform(requirements, platform, toolchain.spec())
            .flatMap(CondaRequirement::namesWithHeaders);
    return Graphs.findReachable(
        Stream.concat(sharedRequirements, ownRequirements).map(PackageBuildConfig::libraryName),
        name ->
            dependencies.getOrDefault(name, List.of()).stream()
                .map(PackageBuildConfig::libraryName));
  }

  private static String today() {
    return LocalDate.now(ZoneOffset.UTC).toString();
  }

  /// Downloads the toolchain's conda packages for an offline build. Also downloads py-rattler, the
  /// library that unpacks them. Returns the downloaded files' names by digest.
  public Map<Digest, String> downloadOfflineFiles(PinnedToolchain toolchain) {
    downloader.download(toolchain);
    RattlerCondaClient.SolverWheel solver = client.fetchWheel();
    Map<Digest, String> files = new HashMap<>(Map.of(solver.digest(), solver.fileName()));
    toolchain.packages().forEach(pkg -> files.put(pkg.content(), pkg.fileName()));
    return files;
  }

  /// Installs a toolchain into the cache, downloading and unpacking any missing packages.
  public InstalledToolchain install(PinnedToolchain toolchain) {
    return installedToolchains.get(
        toolchain,
        () -> {
          List<Digest> trees =
              List.copyOf(downloader.unpack(toolchain.spec(), toolchain.packages()).values());
          return new InstalledToolchain(
              fileLocator, new ToolchainFolderAssembler(store).buildTree(trees));
        });
  }

  /// Returns the digest of the root file system that is assembled from the toolchain's packages.
  /// Downloads nothing if the digest is cached.
  public Digest rootfsDigest(PinnedToolchain toolchain) {
    return store
        .findDigest(rootfsKey(toolchain))
        .orElseGet(() -> materializeRootfs(toolchain).digest());
  }

  /// Downloads and unpacks what [#rootfsDigest] needs, but does not assemble the packages.
  public void fetchForRootfs(PinnedToolchain toolchain) {
    if (store.findDigest(rootfsKey(toolchain)).isEmpty()) {
      var _ = downloader.unpack(toolchain.spec(), toolchain.packages());
    }
  }

  /// Returns a folder with the root file system that is assembled from the toolchain's packages.
  /// Creates the folder if it is missing or corrupt.
  public RootfsDirectory materializeRootfs(PinnedToolchain toolchain) {
    return rootfsDirectories.get(
        toolchain,
        () ->
            store
                .findDigest(rootfsKey(toolchain))
                .flatMap(this::findRootfs)
                .orElseGet(() -> assembleRootfs(toolchain)));
  }

  private Optional<RootfsDirectory> findRootfs(Digest digest) {
    return fileLocator
        .directoryCache("roots")
        .find(digest.hash())
        .map(folder -> new RootfsDirectory(folder, digest));
  }

  private RootfsDirectory assembleRootfs(PinnedToolchain toolchain) {
    Digest digest =
        new CondaRootfsAssembler(store, fileLocator, toolchain.spec())
            .buildTree(downloader.unpack(toolchain.spec(), toolchain.packages()));
    Path folder = fileLocator.materializeTree(digest, "roots");
    store.putValue(rootfsKey(toolchain), digest);
    return new RootfsDirectory(folder, digest);
  }

  private Digest rootfsKey(PinnedToolchain toolchain) {
    return Digest.ofLines(
        "pinned root 1",
        new CondaRootfsAssembler(store, fileLocator, toolchain.spec()).addedFilesFingerprint(),
        origin(),
        toolchain.toString());
  }

  /// Returns true if all packages come from a bundle, so that the channel cannot be asked.
  public boolean isOffline() {
    return offlineSource.isPresent();
  }

  private String origin() {
    return offlineSource.isPresent() ? "a bundle" : client.redactedLocation();
  }

  /// Runs a query with the conda client, and returns the lines of its output. Caches the output if
  /// it is valid.
  ///
  /// @param cacheDate part of the cache key. Pass today's date to make the cached output expire
  ///   tomorrow, or `""` to keep it valid forever
  private List<String> query(
      RattlerCondaClient.Task task,
      List<String> arguments,
      String cacheDate,
      CachePolicy cachePolicy) {
    Digest key =
        Digest.ofLines(
            cacheDate.isEmpty() ? "conda 1" : "conda of a day 1",
            client.redactedLocation(),
            task.name(),
            arguments.toString(),
            cacheDate);
    // Lock per key, so that concurrent identical queries wait for the first one's cached result.
    return ParallelTasks.withLock(
        queryLocks.forKey(key),
        () ->
            store
                .findText(key)
                .filter(_ -> cachePolicy == CachePolicy.USE)
                .map(text -> text.lines().toList())
                .orElseGet(() -> queryAndCache(key, task, arguments)));
  }

  private List<String> queryAndCache(
      Digest key, RattlerCondaClient.Task task, List<String> arguments) {
    if (isOffline() && task == RattlerCondaClient.Task.UNMET) {
      return client.queryOffline(task, arguments);
    }
    downloader.requireNetwork("the compiler toolchain");
    try {
      List<String> lines = client.query(task, arguments);
      // Parse the solver's output now, so that a malformed package list is never cached.
      var _ =
          switch (task) {
            case SOLVE -> parseOrThrow(() -> CondaPackage.parseAll(lines));
            case CHOOSE, UPGRADE -> parseOrThrow(() -> CondaSolverResult.parse(lines));
            default -> lines;
          };
      store.putValue(key, String.join("\n", lines));
      return lines;
    } catch (AsamanException e) {
      if (e.problem() instanceof Problem.NotFound missing
          && arguments.stream().anyMatch(item -> item.startsWith(CUTOFF_PREFIX))) {
        throw new AsamanException(
            new Problem.NotFound(
                missing.description(),
                missing.location() + describeCutoff(),
                Stream.concat(
                        Stream.of(Hint.of("pass a later date with `--exclude-newer`")),
                        missing.hints().stream())
                    .toList(),
                Optional.empty(),
                missing.cause(),
                Optional.empty()),
            e);
      }
      throw e;
    }
  }

  private <T> T parseOrThrow(Supplier<T> parser) {
    try {
      return parser.get();
    } catch (IllegalArgumentException e) {
      throw new AsamanException(
          new Problem.IndexFailed(
              client.redactedLocation(),
              Message.of("the conda channel lists an unusable package")
                  .withCause(String.valueOf(e.getMessage()))
                  .withDetail("asaman gets the compilers and libraries for builds from there")
                  .withHints(RattlerCondaClient.OTHER_VERSIONS_HINT)),
          e);
    }
  }
}
