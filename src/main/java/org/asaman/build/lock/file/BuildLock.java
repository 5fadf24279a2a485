package org.asaman.build.lock.file;

import java.nio.file.Path;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.asaman.build.buildenv.resolver.ExcludeNewerCutoff;
import org.asaman.formats.config.BuiltInPackageSettings;
import org.asaman.formats.config.ProjectConfig;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.graph.Graphs;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.problem.Message;
import org.asaman.formats.problem.SyncedProjectHints;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.requirements.Release;
import org.asaman.formats.requirements.RequirementLine;
import org.asaman.formats.requirements.RequirementTarget;
import org.asaman.formats.sbom.KnownNativeLibrary;
import org.asaman.formats.wheel.WheelName;
import org.asaman.host.index.DistributionFile;
import org.asaman.host.pins.BuildToolWheel;
import org.asaman.host.pins.HermeticBuildRules;
import org.asaman.host.pins.PinnedBuildRequirement;
import org.asaman.host.pins.PinnedToolchain;
import org.asaman.host.pins.ToolchainSpec;
import org.asaman.host.platform.LinuxTargetPlatform;
import org.asaman.host.platform.PythonBuildTarget;
import org.asaman.host.project.InterpreterFilteredRequirements;
import org.asaman.host.python.LinuxPlatformTag;
import org.asaman.host.python.PythonInterpreter;

/// The part of the build lock for one Python version on one platform. It pins the sdists to build,
/// and the tools that build them.
///
/// @param fromSource true if the build requirements are also built from source
///   (`--build-deps=source`). They then appear in `packages` too
/// @param requirements the build requirements (such as setuptools) of all packages
/// @param publishedWheels the prebuilt wheels to download for packages that the user marked as
///   `only-binary`
/// @param publishedPlatform the `--plat` tag that those wheels were chosen for, if any
/// @param builders for each package whose pure wheel another Python builds, the lock that pins this
///   build. It belongs to an earlier target, or to the Python of a `build-python` setting
public record BuildLock(
    LockedInterpreter interpreter,
    boolean fromSource,
    SortedMap<Release, LockedPackage> packages,
    SortedMap<Release, LockedBuildRequirement> requirements,
    Optional<PinnedToolchain> toolchain,
    List<DistributionFile> publishedWheels,
    Optional<LinuxPlatformTag> publishedPlatform,
    SortedMap<Release, BuildLock> builders) {
  /// Creates a `BuildLock` that pins no toolchain. Builds then use the system's compilers.
  public BuildLock(
      LockedInterpreter interpreter,
      boolean fromSource,
      SortedMap<Release, LockedPackage> packages,
      SortedMap<Release, LockedBuildRequirement> requirements) {
    this(
        interpreter,
        fromSource,
        packages,
        requirements,
        Optional.empty(),
        List.of(),
        Optional.empty(),
        new TreeMap<>());
  }

  /// Creates the lock of a project folder, which has no toolchain yet.
  public static BuildLock ofProject(
      LockedInterpreter python,
      LockedPackage entry,
      SortedMap<Release, LockedBuildRequirement> tools) {
    return new BuildLock(
        python, /* fromSource= */ false, new TreeMap<>(Map.of(entry.release(), entry)), tools);
  }

  public BuildLock withToolchain(Optional<PinnedToolchain> newToolchain) {
    return copyWith(packages, newToolchain, builders);
  }

  public BuildLock withPublishedWheels(
      List<DistributionFile> wheels, Optional<LinuxPlatformTag> platform) {
    return new BuildLock(
        interpreter,
        fromSource,
        packages,
        requirements,
        toolchain,
        wheels.stream()
            .distinct()
            .sorted(Comparator.comparing(DistributionFile::filename))
            .toList(),
        platform.filter(_ -> !wheels.isEmpty()),
        builders);
  }

  public BuildLock withBuilders(SortedMap<Release, BuildLock> newBuilders) {
    return copyWith(packages, toolchain, newBuilders);
  }

  public BuildLock copyWith(
      SortedMap<Release, LockedPackage> newPackages,
      Optional<PinnedToolchain> newToolchain,
      SortedMap<Release, BuildLock> newBuilders) {
    return new BuildLock(
        interpreter,
        fromSource,
        newPackages,
        requirements,
        newToolchain,
        publishedWheels,
        publishedPlatform,
        newBuilders);
  }

  /// Returns the lock that pins the build of this package, which is usually this one.
  public BuildLock builderOf(Release release) {
    return builders.getOrDefault(release, this);
  }

  /// Returns true if this lock pins the build of `release` with the Python `minorVersion`, for a
  /// requirement of the user.
  boolean builds(Release release, String minorVersion) {
    LockedPackage entry = packages.get(release);
    return entry != null && entry.requested() && python().equals(minorVersion);
  }

  /// Returns a copy that keeps only the packages in `releases`. Build tools that must be built from
  /// source are kept too.
  public BuildLock restrictTo(Collection<Release> releases) {
    SortedMap<Release, LockedPackage> retainedPackages = new TreeMap<>(packages);
    retainedPackages
        .keySet()
        .removeIf(release ->
            !releases.contains(release)
                && !(requirements.containsKey(release)
                    && (fromSource || requirement(release).isSourceOnly())));
    SortedMap<Release, BuildLock> retainedBuilders = new TreeMap<>(builders);
    retainedBuilders.keySet().retainAll(Set.copyOf(releases));
    retainedBuilders.replaceAll((_, builder) -> {
      List<Release> built =
          releases.stream().filter(release -> builder.equals(builders.get(release))).toList();
      BuildLock ownEntries = builder.withBuilders(new TreeMap<>());
      return ownEntries.withPublishedWheels(List.of(), Optional.empty()).restrictTo(built);
    });
    return copyWith(retainedPackages, toolchain, retainedBuilders);
  }

  /// Returns the published wheel that the build lock file pins for a requirement, if any. Such pins
  /// exist for `only-binary` packages, which are downloaded instead of built.
  public Optional<DistributionFile> findPublishedWheel(RequirementLine requirement) {
    return findWheel(publishedWheels, requirement);
  }

  /// Returns [#findPublishedWheel] in a form that is quick for many requirements.
  public Function<RequirementLine, Optional<DistributionFile>> indexPublishedWheels() {
    Map<Optional<ProjectName>, List<DistributionFile>> byName =
        publishedWheels.stream()
            .collect(
                Collectors.groupingBy(
                    wheel -> WheelName.tryParse(wheel.filename()).map(WheelName::name)));
    return requirement ->
        findWheel(byName.getOrDefault(requirement.project(), List.of()), requirement);
  }

  private static Optional<DistributionFile> findWheel(
      List<DistributionFile> wheels, RequirementLine requirement) {
    return wheels.stream()
        .filter(wheel ->
            !(requirement.target() instanceof RequirementTarget.Git)
                && requirement.target().fileName().map(wheel.filename()::equals).orElse(true)
                && requirement
                    .project()
                    .flatMap(wheel::version)
                    .filter(requirement.target()::allows)
                    .isPresent())
        // `torch==2.0` matches both 2.0 and 2.0+cpu. If both wheels are locked, prefer plain 2.0.
        .min(
            Comparator.comparing(wheel ->
                requirement
                    .project()
                    .flatMap(wheel::version)
                    .filter(version -> !version.equals(version.withoutLocal()))
                    .isPresent()));
  }

  /// Returns the entries of the user's requirements, including those that another Python builds.
  public List<LockedPackage> requestedPackages() {
    SortedMap<Release, LockedPackage> entries = new TreeMap<>(packages);
    builders.forEach((release, builder) ->
        entries.put(release, Objects.requireNonNull(builder.packages.get(release))));
    return entries.values().stream().filter(LockedPackage::requested).toList();
  }

  public LockedBuildRequirement requirement(Release release) {
    return Optional.ofNullable(requirements.get(release)).orElseThrow();
  }

  /// Returns the build tools that may be installed from prebuilt wheels for the given reason.
  ///
  /// @param origin `ALLOWED` selects the tools named with `--allow-binary`. `SEED` selects the
  ///   tools named with `--seed`, which allows a prebuilt wheel only to break a dependency cycle
  public Set<ProjectName> binaryTools(BuildToolWheel.Origin origin) {
    return requirements.values().stream()
        .filter(requirement -> requirement.prebuiltWheelReason().filter(origin::equals).isPresent())
        .map(requirement -> requirement.release().name())
        .collect(Collectors.toCollection(TreeSet::new));
  }

  /// Returns the pinned build tools to install in a package's build environment.
  ///
  /// If `exclude-newer-package` sets a date for a tool, the tool's wheels from after that date are
  /// omitted. The date is ignored if it would leave no installable wheel.
  public List<PinnedBuildRequirement> toolPins(LockedPackage entry) {
    return listedToolPins(entry).stream()
        .map(pin ->
            entry
                .findFixedToolCutoff(pin.name())
                .map(cutoff -> requirement(pin.release()).toPin(Optional.of(cutoff)))
                .filter(
                    older -> filesFor(older).orElseThrow().stream().anyMatch(this::fitsToolPython))
                .orElse(pin))
        .toList();
  }

  /// Returns a package's build tools with all the files that the lock file lists for them. Unlike
  /// [#toolPins], this does not filter by a tool's `exclude-newer-package` date.
  List<PinnedBuildRequirement> listedToolPins(LockedPackage entry) {
    return entry.buildRequirements().stream()
        .map(release -> {
          boolean cutoffApplies =
              !entry.undatedTools().contains(release.name())
                  && !entry.installer().excludeNewerByTool().containsKey(release.name());
          return requirement(release)
              .toPin(entry.cutoff().filter(_ -> cutoffApplies).map(ExcludeNewerCutoff::instant));
        })
        .toList();
  }

  /// Returns the wheels and sdist that this lock lists for a build tool, filtered by the hashes in
  /// `pin`. Returns empty if the lock lacks that version of the tool.
  public Optional<List<DistributionFile>> filesFor(PinnedBuildRequirement pin) {
    return Optional.ofNullable(requirements.get(pin.release()))
        .map(requirement ->
            requirement.files().stream()
                .filter(file -> pin.hashes().containsAll(file.hashes()))
                .toList());
  }

  /// Returns the only entry of a local project's lock (`pyproject.build.toml`).
  public LockedPackage projectEntry() {
    return requestedPackages().getFirst();
  }

  /// Returns the pinned conda packages that every build uses, including Python. Returns empty if
  /// this build lock was created without `--hermetic`.
  public Optional<PinnedToolchain> hermeticToolchain() {
    return toolchain.filter(pinnedToolchain -> pinnedToolchain.spec().isHermetic());
  }

  public HermeticBuildRules rules() {
    return toolchain
        .map(pinnedToolchain -> pinnedToolchain.spec().rules())
        .orElse(HermeticBuildRules.FIRST);
  }

  public BuiltInPackageSettings defaults() {
    return toolchain.map(PinnedToolchain::spec).orElse(ToolchainSpec.DEFAULT).defaults();
  }

  /// Returns a warning if the current Python version differs from the one that this build lock was
  /// created with. Never warns for `--hermetic` builds, because they download the pinned Python.
  public Optional<Message> pythonMismatchWarning(Path file, PythonInterpreter currentPython) {
    return Optional.of(
            Message.of(
                    "%s was created with Python %s, but this is Python %s"
                        .formatted(file, interpreter.version(), currentPython.version()),
                    Hint.of("use Python " + interpreter.version() + " to get the same wheels"),
                    SyncedProjectHints.unlessSynced(
                        "or run `asaman lock --hermetic`, which also locks Python and the compilers"))
                .withDetail("wheels with compiled code may get different hashes"))
        .filter(_ ->
            hermeticToolchain().isEmpty()
                && !interpreter.version().equals(currentPython.version()));
  }

  /// Returns true if this build lock stays valid after switching to `newToolchain`.
  ///
  /// A build lock created with `--hermetic` is valid only with its original toolchain, because its
  /// native libraries were resolved for that toolchain.
  public boolean isValidWithToolchain(Optional<PinnedToolchain> newToolchain) {
    return hermeticToolchain().equals(withToolchain(newToolchain).hermeticToolchain());
  }

  /// Returns the minor version of the locked Python, such as `3.14` or `3.14t`.
  public String python() {
    return interpreter.minor();
  }

  public PythonBuildTarget target() {
    return interpreter.target();
  }

  /// Returns the Python that runs the build tools. When cross-compiling for ARM on x86-64, this is
  /// the x86-64 Python.
  LockedInterpreter toolPython() {
    return hermeticToolchain().isEmpty()
        ? interpreter
        : LockedInterpreter.hermetic(
            new PythonBuildTarget(python(), LinuxTargetPlatform.BUILD_HOST));
  }

  /// Returns the package versions that the user's requirements ask for, whether built or
  /// downloaded. Build tools are not included.
  public SortedSet<Release> releases() {
    return Stream.concat(
            requestedPackages().stream().map(LockedPackage::release),
            publishedWheels.stream()
                .flatMap(wheel -> WheelName.tryParse(wheel.filename()).stream())
                .map(WheelName::release))
        .collect(Collectors.toCollection(TreeSet::new));
  }

  public boolean isFor(PythonInterpreter other) {
    return isFor(LockedInterpreter.of(other));
  }

  public boolean isFor(LockedInterpreter other) {
    return supportedInterpreters().anyMatch(other::isCompatibleWith);
  }

  /// Returns true if a build from this lock could produce a wheel with these tags.
  public boolean canProduce(WheelName wheel) {
    return supportedInterpreters().anyMatch(python -> python.matchesAbiAndPlatform(wheel));
  }

  /// Returns the locked interpreter and its free-threaded variant, such as 3.14 and 3.14t. The
  /// variant is included because older asaman versions wrote one build lock file for both.
  ///
  /// For a build lock created with `--hermetic`, returns only the locked interpreter.
  private Stream<LockedInterpreter> supportedInterpreters() {
    return Stream.of(
            interpreter,
            new LockedInterpreter(
                interpreter.implementation(),
                interpreter.version(),
                interpreter.platform(),
                /* freeThreaded= */ true))
        .limit(hermeticToolchain().isPresent() ? 1 : 2);
  }

  /// Returns true if this lock pins a Python package or a build tool with this name.
  public boolean hasProject(ProjectName name) {
    return Stream.concat(packages.values().stream(), requestedPackages().stream())
            .anyMatch(entry -> entry.isOrNeedsAnyOf(Set.of(name)))
        || publishedWheels.stream().anyMatch(wheel -> wheel.version(name).isPresent());
  }

  /// Returns true if the name refers to a pinned conda package, directly or by an alias such as
  /// `postgresql` for `libpq`.
  public boolean hasCondaPackage(ProjectName name) {
    return Stream.concat(
            toolchain.stream().map(PinnedToolchain::packages),
            packages.values().stream().map(entry -> entry.pins().packages()))
        .flatMap(List::stream)
        .anyMatch(pin -> KnownNativeLibrary.matchesPackage(name, pin.name()));
  }

  /// Returns true if this lock and `other` would build `release` from the same inputs. If a build
  /// tool is built from source, its inputs are compared too.
  public boolean hasSamePins(Release release, BuildLock other) {
    if (builders.containsKey(release) || other.builders.containsKey(release)) {
      return builderOf(release).hasSamePins(release, other.builderOf(release));
    }
    for (Release dependency : sourceBuildClosure(release)) {
      LockedPackage entry = packages.get(dependency);
      if (!Objects.equals(entry, other.packages.get(dependency))
          || (entry != null && !toolPins(entry).equals(other.toolPins(entry)))) {
        return false;
      }
    }
    return toolchain.equals(other.toolchain) && fromSource == other.fromSource;
  }

  /// Returns true if the application itself determines a build tool's version, so `exclude-newer`
  /// does not apply. There are two cases:
  /// - The tool is part of the user's project.
  /// - The tool is built from source, and the application depends on the same version.
  public boolean isPinnedByApplication(Release tool) {
    LockedBuildRequirement pin = requirement(tool);
    return pin.isFromProject() || (pin.isSourceOnly() && releases().contains(tool));
  }

  /// Returns the wheels and sdists of build tools that this package's build could install. Omits
  /// the wheels for other platforms or Pythons, and the sdist of a tool that is installed from a
  /// wheel.
  public Stream<DistributionFile> usableToolFiles(LockedPackage entry) {
    return toolPins(entry).stream()
        .flatMap(pin -> {
          LockedBuildRequirement tool = requirement(pin.release());
          Stream<DistributionFile> files = filesFor(pin).orElseThrow().stream();
          return tool.isSourceOnly() || (fromSource && tool.prebuiltWheelReason().isEmpty())
              ? files.filter(file -> !file.isWheel()).limit(1)
              : files.filter(this::fitsToolPython);
        });
  }

  /// Returns true if `file` is a wheel whose tags match the Python that runs the build tools.
  boolean fitsToolPython(DistributionFile file) {
    return WheelName.tryParse(file.filename()).stream()
        .flatMap(name -> name.tags().stream())
        .anyMatch(toolPython()::matchesIgnoringThreading);
  }

  /// Returns a digest of the names and hashes of the build tool files that can affect a package's
  /// wheel. [#canonicalPinsText] includes only the tools' versions, and not their files.
  ///
  /// Never change the formula. `asaman sync` stores this digest in the requirements file that it
  /// generates (`VerifiedFile`).
  public String toolFilesDigest(Release release) {
    BuildLock builder = builderOf(release);
    List<String> files =
        builder
            .sourceBuildEntries(release)
            .flatMap(builder::usableToolFiles)
            .map(file ->
                file.filename()
                    + " "
                    + file.sha256().orElseGet(() -> new TreeSet<>(file.hashes()).toString()))
            .toList();
    return Digest.ofUtf8(files.toString()).hash().substring(0, 16);
  }

  /// Returns a text listing of the pinned inputs that affect a package's wheel.
  ///
  /// Never change the format. `asaman sync` stores a hash of this text in the requirements files
  /// that it generates for users.
  public String canonicalPinsText(Release release) {
    if (builders.containsKey(release)) {
      return builderOf(release).canonicalPinsText(release);
    }
    return List.of(
            toolchain
                .map(sharedToolchain ->
                    sharedToolchain.spec().toString() + sharedToolchain.packageLines())
                .orElse(python()),
            fromSource,
            sourceBuildEntries(release)
                .map(entry ->
                    List.of(
                        entry.sdist().sha256().orElse(""),
                        entry.buildRequirements(),
                        entry.settings(),
                        entry.installer().lockLines(),
                        entry.crates().crates(),
                        entry.pins().packages(),
                        entry.pins().switches(),
                        entry.pins().wrapLines()))
                .toList())
        .toString();
  }

  /// Returns this lock's entries for the releases in [#sourceBuildClosure].
  public Stream<LockedPackage> sourceBuildEntries(Release release) {
    return sourceBuildClosure(release).stream()
        .flatMap(key -> Stream.ofNullable(packages.get(key)));
  }

  /// Returns the given release, plus all its direct and transitive build tools that must be built
  /// from source.
  public SortedSet<Release> sourceBuildClosure(Release release) {
    return new TreeSet<>(
        Graphs.findReachable(
            Stream.of(release),
            dependent ->
                Optional.ofNullable(packages.get(dependent)).stream()
                    .flatMap(entry -> entry.buildRequirements().stream())
                    .filter(tool -> fromSource || requirement(tool).isSourceOnly())));
  }

  /// Returns the project's settings, plus the `--seed` and `--allow-binary` values saved in the
  /// build lock file. Both options name build tools that may be downloaded instead of built.
  ///
  /// If the settings have a `[tool.asaman.sync]` table, it takes precedence, and the saved values
  /// are ignored.
  public ProjectConfig addBinariesTo(InterpreterFilteredRequirements input) {
    ProjectConfig config = input.config();
    return config.findSyncConfig(input.path()).isPresent()
        ? config
        : config.withSeedsAndAllowBinary(
            binaryTools(BuildToolWheel.Origin.SEED), binaryTools(BuildToolWheel.Origin.ALLOWED));
  }
}
