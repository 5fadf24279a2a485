package org.asaman.build.plan;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.asaman.build.buildenv.resolver.ExcludeNewerCutoff;
import org.asaman.build.lock.file.BuildLock;
import org.asaman.build.lock.file.DependencySelectionOptions;
import org.asaman.build.lock.file.LockedBuildRequirement;
import org.asaman.build.lock.file.LockedInterpreter;
import org.asaman.build.lock.file.LockedPackage;
import org.asaman.build.lock.file.LockedSettingsTamperCheck;
import org.asaman.build.lock.file.MultiTargetBuildLock;
import org.asaman.build.lock.file.OwnProjectPins;
import org.asaman.build.request.BuildRequest;
import org.asaman.build.request.BuildSettings;
import org.asaman.build.request.ToolchainOptions;
import org.asaman.build.toolchain.TargetSystem;
import org.asaman.formats.config.InstallerBuildSettings;
import org.asaman.formats.config.PackageBuildConfig;
import org.asaman.formats.config.ProjectConfig;
import org.asaman.formats.config.SettingKey;
import org.asaman.formats.config.SettingsListSorter;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.ExceptionTranslator;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.problem.Message;
import org.asaman.formats.problem.PinnedBuildInputsFile;
import org.asaman.formats.problem.Problem;
import org.asaman.formats.problem.SyncedProjectHints;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.requirements.Release;
import org.asaman.formats.requirements.RequirementLine;
import org.asaman.formats.wheel.WheelName;
import org.asaman.host.index.DistributionFile;
import org.asaman.host.packagemanager.PackageManagerBuildConfig;
import org.asaman.host.pins.BuildLockOptions;
import org.asaman.host.pins.BuildToolWheel;
import org.asaman.host.pins.CondaPackage;
import org.asaman.host.pins.PinnedToolchain;
import org.asaman.host.pins.ToolchainSpec;
import org.asaman.host.platform.PythonBuildTarget;
import org.asaman.host.project.InterpreterFilteredRequirements;
import org.asaman.host.python.LinuxPlatformTag;
import org.asaman.host.python.PythonInterpreter;

/// The result of checking whether the build lock file is up to date with the user's requirements
/// and settings. The check covers one Python version, and needs no network or subprocess.
///
/// @param entries the lock file entry for each requirement that is built from source
/// @param publishedWheels the pinned wheel for each requirement that is downloaded as a wheel
public record BuildLockStalenessReport(
    BuildLock lock,
    Map<RequirementLine, LockedPackage> entries,
    Map<RequirementLine, DistributionFile> publishedWheels,
    List<Difference> differences) {
  private static final String NOT_SELECTED = " is locked, but is not in the selected requirements";

  /// The reasons why a build lock can be outdated.
  public enum Reason {
    /// The build lock is missing or cannot be read.
    UNREADABLE,
    /// The selected Python versions, platforms, groups, extras or revision of asaman's build rules
    /// have changed since the build lock file was written.
    LOCK_OPTIONS,
    PYTHON,
    TOOLCHAIN,
    /// A dependency was added or removed since the build lock was created.
    PACKAGES,
    /// A package in the build lock file is still a dependency, but this run does not build it. For
    /// example, the user did not select its dependency group.
    UNSELECTED,
    /// The build lock and the `only-binary` or `plat` setting disagree on which wheels to download.
    PUBLISHED_WHEELS,
    SETTINGS,
    INSTALLER_SETTINGS,
    /// The locked build tools conflict with the date of asaman's `--exclude-newer` option.
    CUTOFF_DATE,
    /// A build tool now comes from another location than when it was locked, or must now be built
    /// from source.
    TOOL_SOURCE
  }

  /// A reason why a build lock is outdated.
  ///
  /// @param release the package whose entry is outdated; empty if the reason is not specific to one
  ///   package
  /// @param changedRequirement the package whose requirement was added, removed or changed, if that
  ///   is the reason
  public record Difference(
      Reason reason,
      Optional<Release> release,
      Optional<ProjectName> changedRequirement,
      String message) {
    public Difference(Reason reason, Optional<Release> release, String message) {
      this(reason, release, Optional.empty(), message);
    }

    public Difference(Reason reason, String message) {
      this(reason, Optional.empty(), message);
    }

    /// Returns true if this mismatch with the build lock file could be caused by the local
    /// machine's setup, such as its Python or `pip.conf`. Verification can ignore such a mismatch,
    /// because rebuilding the wheels reveals any effect on them.
    public boolean mayDependOnMachine(BuildLockOptions lockOptions) {
      return reason == Reason.INSTALLER_SETTINGS
          || reason == Reason.CUTOFF_DATE
          || (reason == Reason.PYTHON && !lockOptions.hermetic());
    }
  }

  /// Checks whether the build lock still matches the requirements, the settings and the Python.
  public static BuildLockStalenessReport of(
      MultiTargetBuildLock multiTargetLock,
      LockedInterpreter python,
      InterpreterFilteredRequirements input,
      BuildRequest request) {
    return of(
        multiTargetLock, python, input, request, PinnedBuildInputsFile.Kind.REQUIREMENTS_LOCK);
  }

  /// The same for a lock that may be a bundle's own, which has only one of the project's targets.
  static BuildLockStalenessReport of(
      MultiTargetBuildLock multiTargetLock,
      LockedInterpreter python,
      InterpreterFilteredRequirements input,
      BuildRequest request,
      PinnedBuildInputsFile.Kind kind) {
    boolean isFromBundle = kind == PinnedBuildInputsFile.Kind.BUNDLE;
    BuildLockStalenessReport report =
        comparePythonAndToolchain(
            multiTargetLock.bestMatch(python.target()), python, request.settings());
    BuildLockOptions lockOptions = multiTargetLock.options();
    BuildLockOptions selected = request.syncLockOptions().orElse(null);
    if (selected != null
        && !isFromBundle
        && (!selected.withPythons(selected.minorVersions()).equals(lockOptions)
            || (lockOptions.hermetic()
                && !lockOptions.targets().equals(multiTargetLock.targets())))) {
      report.addDifference(
          Reason.LOCK_OPTIONS, "it is for " + lockOptions + ", but you selected " + selected);
    }
    if (request.packages().isSynced() && request.settings().toolchain().spec().isEmpty()) {
      report.compareConfiguredToolchain(input.config());
    }
    report.compareRequirements(
        input, request.packages(), python.target(), request.settings().repair().platformTag());
    report.entries.forEach((line, entry) -> {
      BuildLock builder = report.lock.builderOf(entry.release());
      report.inLock(builder).compareEntry(entry, Optional.of(line), input, request);
      report.compareBuildPython(entry, multiTargetLock, input.config(), isFromBundle);
    });
    for (BuildLock builder :
        Stream.concat(Stream.of(report.lock), multiTargetLock.buildPythons().stream()).toList()) {
      builder.packages().values().stream()
          .filter(entry -> !entry.requested())
          .forEach(
              tool -> report.inLock(builder).compareEntry(tool, Optional.empty(), input, request));
    }
    return report;
  }

  /// Returns true if an entry of `lock` has the settings that `input` gives this requirement.
  static boolean hasCurrentSettings(
      BuildLock lock,
      LockedPackage entry,
      RequirementLine line,
      InterpreterFilteredRequirements input,
      BuildRequest request) {
    BuildLockStalenessReport report =
        new BuildLockStalenessReport(lock, Map.of(line, entry), Map.of(), new ArrayList<>());
    report.compareEntry(entry, Optional.of(line), input, request);
    return report.differences.isEmpty();
  }

  /// Returns a view that looks up build tools in another lock, and adds its differences to this
  /// report.
  private BuildLockStalenessReport inLock(BuildLock other) {
    return new BuildLockStalenessReport(other, entries, publishedWheels, differences);
  }

  /// Checks that the settings choose the Python that builds a package. Only without `build-python`
  /// may that be the Python of a target.
  private void compareBuildPython(
      LockedPackage entry, MultiTargetBuildLock file, ProjectConfig config, boolean isFromBundle) {
    Release release = entry.release();
    BuildLock builder = lock.builderOf(release);
    Optional<String> python = config.forPackage(release.name(), release.version()).buildPython();
    // A bundle has only one target, and lists the builders of its shared wheels separately.
    boolean isTarget = file.locks().contains(builder) || isFromBundle;
    Optional<ToolchainSpec> spec = lock.toolchain().map(PinnedToolchain::spec);
    boolean isExpected =
        (python.isPresent() && lock.rules().supportsMultiTargetLock())
            ? builder
                .toolchain()
                .map(PinnedToolchain::spec)
                .equals(spec.map(own -> own.forBuildPython(python.get())))
            : isTarget;
    if (!isExpected) {
      addDifference(
          Reason.SETTINGS,
          entry,
          "the Python or compilers of %s do not match its `build-python` setting"
              .formatted(release.displayName()));
    }
  }

  /// Checks whether a local project's build lock file still matches the current Python and
  /// settings.
  public static BuildLockStalenessReport of(
      LocalProjectBuildPlan project, PythonInterpreter python, BuildSettings settings) {
    BuildLockStalenessReport report =
        comparePythonAndToolchain(
            project.lock().orElseThrow(), LockedInterpreter.of(python), settings);
    LockedPackage entry = report.lock.projectEntry();
    report.compareInstallerSettings(entry, entry.installer(), project.currentInstallerSettings());
    report.compareCutoff(entry, settings);
    report.compareToolSources(entry, project.installer());
    return report;
  }

  /// Returns the reasons why the pins of the user's own project are out of date.
  public static List<Difference> compare(
      OwnProjectPins pins, OwnProject project, BuildSettings settings) {
    BuildLockStalenessReport report =
        new BuildLockStalenessReport(pins.lock(), Map.of(), Map.of(), new ArrayList<>());
    LockedPackage entry = pins.entry();
    if (!entry.backend().equals(project.buildSystem().backend())
        || !entry.backendPath().equals(project.buildSystem().backendPath())
        || !entry.requires().equals(project.requires())) {
      report.addDifference(Reason.SETTINGS, "its build backend or build requirements changed");
    }
    report.compareInstallerSettings(
        entry,
        entry.installer().withoutExcludeNewer(),
        project.toolSettings().withoutExcludeNewer());
    ExcludeNewerChange.of(pins.lock(), entry, project.installer(), settings.cutoff())
        .ifPresent(report::checkPinAges);
    if (project.urls().isEmpty()) {
      report.compareToolSources(entry, project.installer());
    }
    return report.differences.stream()
        .map(difference ->
            new Difference(
                difference.reason(),
                "your project " + project.name() + ": " + difference.message()))
        .toList();
  }

  public boolean has(Reason reason) {
    return differences.stream().anyMatch(difference -> difference.reason() == reason);
  }

  /// Returns true if a package's entry in the build lock can be kept as it is.
  public boolean isUpToDate(LockedPackage entry) {
    return !has(Reason.PYTHON)
        && (!entry.requested() || entries.containsValue(entry))
        && differences.stream()
            .noneMatch(difference -> difference.release().equals(Optional.of(entry.release())));
  }

  List<LockedPackage> upToDateEntries() {
    return lock.packages().values().stream().filter(this::isUpToDate).toList();
  }

  /// Throws if the build lock is too outdated to build from. Minor differences, such as changed pip
  /// or uv settings, are tolerated.
  public void requireUsable(PinnedBuildInputsFile file) {
    Set<Reason> toleratedReasons =
        EnumSet.of(
            Reason.UNSELECTED,
            Reason.PUBLISHED_WHEELS,
            Reason.INSTALLER_SETTINGS,
            Reason.CUTOFF_DATE);
    AsamanException.throwIfAny(
        differences.stream()
            .filter(difference -> !toleratedReasons.contains(difference.reason()))
            .<Problem>map(difference -> new Problem.StaleLock(file, difference.message(), ""))
            .distinct()
            .toList());
  }

  private static BuildLockStalenessReport comparePythonAndToolchain(
      BuildLock lock, LockedInterpreter python, BuildSettings settings) {
    BuildLockStalenessReport report =
        new BuildLockStalenessReport(
            lock, new LinkedHashMap<>(), new LinkedHashMap<>(), new ArrayList<>());
    if (!lock.isFor(python)) {
      report.addDifference(
          Reason.PYTHON, "it is for " + lock.interpreter() + ", but this is " + python);
    }
    if (!settings.toolchain().isSatisfiedBy(lock.toolchain())) {
      report.addDifference(
          Reason.TOOLCHAIN, "it locks a different toolchain (compilers) than you requested");
    }
    return report;
  }

  /// Marks the build lock as outdated if its compilers differ from the project's `toolchain`
  /// setting. This enforces the setting in commands that have no `--toolchain` option, such as
  /// `asaman verify wheels`.
  private void compareConfiguredToolchain(ProjectConfig config) {
    Message error =
        Message.of(
            "invalid `toolchain` setting", Hint.of("correct it, as in `toolchain = \"gcc=14\"`"));
    Optional<ToolchainSpec> configuredSpec =
        ExceptionTranslator.parse(
            () -> config.option(SettingKey.TOOLCHAIN).map(ToolchainSpec::parse),
            reason -> AsamanException.badFile(config.file(), error.withCause(reason)));
    if (!ToolchainOptions.ofCompilers(configuredSpec).isSatisfiedBy(lock.toolchain())) {
      addDifference(Reason.TOOLCHAIN, "its compilers do not match your `toolchain` setting");
    }
  }

  private void compareRequirements(
      InterpreterFilteredRequirements input,
      DependencySelectionOptions selection,
      PythonBuildTarget target,
      Optional<LinuxPlatformTag> platform) {
    Set<DistributionFile> selectedWheels = new HashSet<>();
    Function<RequirementLine, Optional<DistributionFile>> published = lock.indexPublishedWheels();
    List<LockedPackage> requestedEntries = lock.requestedPackages();
    Set<LockedPackage> candidateEntries = Collections.newSetFromMap(new IdentityHashMap<>());
    for (RequirementLine line : input.lines()) {
      if (selection.downloadsWheel(input, line, target)) {
        Optional<DistributionFile> wheel =
            published
                .apply(line)
                .filter(file -> new PinnedWheelValidator(lock, line, file).isPlausible());
        if (wheel.isPresent()) {
          selectedWheels.add(wheel.get());
          comparePlatform(line, wheel.get(), platform);
        } else {
          addChangedRequirement(
              Reason.PUBLISHED_WHEELS,
              line.target().name(),
              findOtherPublished(line)
                  .map(locked -> describeOtherVersion(locked, line))
                  .orElse("it is missing the published wheel of " + line.target()));
        }
        continue;
      }
      List<LockedPackage> candidates =
          requestedEntries.stream().filter(entry -> entry.matchesName(line)).toList();
      candidateEntries.addAll(candidates);
      Optional<LockedPackage> match =
          candidates.stream().filter(entry -> entry.satisfies(line)).findFirst();
      if (match.isPresent()) {
        entries.put(line, match.get());
      } else {
        addChangedRequirement(
            Reason.PACKAGES, line.target().name(), describeMismatch(candidates, line));
      }
    }
    Set<Release> usedReleases =
        entries.values().stream().map(LockedPackage::release).collect(Collectors.toSet());
    for (LockedPackage entry : requestedEntries) {
      boolean isReplaced = candidateEntries.contains(entry) && has(Reason.PACKAGES);
      if (!usedReleases.contains(entry.release()) && !isReplaced) {
        List<RequirementLine> lines = input.lines().stream().filter(entry::matchesName).toList();
        boolean isInInput =
            input.omissions().isOmittedByGroupOrExtra(entry.release()) || !lines.isEmpty();
        addChangedRequirement(
            isInInput ? Reason.UNSELECTED : Reason.PACKAGES,
            Optional.of(entry.release().name()),
            entry.release().displayName()
                + (lines.stream().anyMatch(line -> selection.downloadsWheel(input, line, target))
                    ? " is locked for a build, but you selected its published wheel"
                    : NOT_SELECTED));
      }
    }
    for (DistributionFile wheel : lock.publishedWheels()) {
      if (!selectedWheels.contains(wheel)) {
        Optional<ProjectName> name = WheelName.tryParse(wheel.filename()).map(WheelName::name);
        addChangedRequirement(Reason.PUBLISHED_WHEELS, name, describeUnselected(wheel, input));
      }
    }
  }

  /// Returns the locked published wheel's release, if it is for the same package as `line` but has
  /// a version that `line` does not allow.
  private Optional<Release> findOtherPublished(RequirementLine line) {
    return lock.publishedWheels().stream()
        .flatMap(wheel -> WheelName.tryParse(wheel.filename()).map(WheelName::release).stream())
        .filter(release ->
            line.target().name().equals(Optional.of(release.name())) && !line.allows(release))
        .findFirst();
  }

  private static String describeUnselected(
      DistributionFile wheel, InterpreterFilteredRequirements input) {
    Optional<Release> release = WheelName.tryParse(wheel.filename()).map(WheelName::release);
    List<RequirementLine> lines =
        input.lines().stream()
            .filter(line ->
                release.isPresent() && line.target().name().equals(release.map(Release::name)))
            .toList();
    if (lines.isEmpty()) {
      return release.map(Release::displayName).orElse(wheel.filename()) + NOT_SELECTED;
    }
    return lines.stream().noneMatch(line -> line.allows(release.orElseThrow()))
        ? describeOtherVersion(release.orElseThrow(), lines.getFirst())
        : "it locks the published "
            + wheel.filename()
            + ", but your requirements or `only-binary` now select another file";
  }

  private static String describeOtherVersion(Release locked, RequirementLine line) {
    return "it is for %s, but %s requires %s"
        .formatted(locked.displayName(), line.origin().file(), line.target());
  }

  /// Marks the build lock as outdated if this run's `--plat` may select a different published wheel
  /// than the pinned `wheel`. Otherwise keeps the pin.
  ///
  /// A wheel that was chosen without `--plat` is still the best one on any platform that can
  /// install it. So a lock written without `--plat` is outdated only if `platform` cannot install
  /// the wheel.
  private void comparePlatform(
      RequirementLine line, DistributionFile wheel, Optional<LinuxPlatformTag> platform) {
    if (platform.isPresent() && !platform.get().canInstall(WheelName.parse(wheel.filename()))) {
      addDifference(
          Reason.PUBLISHED_WHEELS,
          "it locks " + wheel.filename() + ", which does not fit " + platform.get());
    } else if (lock.publishedPlatform().isPresent() && !lock.publishedPlatform().equals(platform)) {
      addDifference(
          Reason.PUBLISHED_WHEELS,
          "it locks the published wheel of %s for %s, but `plat` has changed"
              .formatted(line.target(), lock.publishedPlatform().get()));
    } else {
      publishedWheels.put(line, wheel);
    }
  }

  private static String describeMismatch(List<LockedPackage> candidates, RequirementLine line) {
    if (candidates.isEmpty()) {
      return line.target() + " is not locked";
    }
    Release release = candidates.getFirst().release();
    return line.target().allows(release.version())
        ? release.displayName() + " is locked with a different sdist than your requirements specify"
        : describeOtherVersion(release, line);
  }

  /// Compares a package's locked settings and build tools with the current configuration.
  ///
  /// @param line the package's line in the requirements file, which can add options such as
  ///   `--config-settings`
  private void compareEntry(
      LockedPackage entry,
      Optional<RequirementLine> line,
      InterpreterFilteredRequirements input,
      BuildRequest request) {
    Release release = entry.release();

    PackageBuildConfig userConfig = input.config().forDependency(release, line);
    PackageBuildConfig config =
        new SettingsListSorter(entry.settings())
            .applyTo(lock.defaults().mergeWithUserConfig(userConfig, entry.installer(), release));
    List<String> currentSettings = config.lockLines();
    if (!entry.settings().equals(currentSettings)) {
      addDifference(
          Reason.SETTINGS,
          entry,
          release.displayName()
              + " has different settings: "
              + (config.patches().stream()
                      .anyMatch(patch -> patch.differsInLineEndsFrom(entry.settings()))
                  ? "a patch has CRLF line ends, which `*.patch -text` in .gitattributes prevents"
                  : LockedSettingsTamperCheck.describeChanges(entry.settings(), currentSettings)));
    }
    InstallerBuildSettings installerSettings =
        input.installer().forLockedPackage(release.name(), entry.installer());
    if (request.packages().isSynced()) {
      compareInstallerSettings(
          entry, entry.installer().withoutExcludeNewer(), installerSettings.withoutExcludeNewer());
      ExcludeNewerChange.of(lock, entry, input.installer(), request.settings().cutoff())
          .ifPresent(this::checkPinAges);
    } else {
      compareInstallerSettings(entry, entry.installer(), installerSettings);
      compareCutoff(entry, request.settings());
    }
    compareToolSources(entry, input.installer());
    entry.buildRequirements().stream()
        .map(lock::requirement)
        .filter(tool -> tool.prebuiltWheelReason().isPresent())
        .forEach(tool -> checkBinaryAllowed(entry, tool, lock.addBinariesTo(input)));
  }

  /// Marks the build lock as outdated if it pins a prebuilt wheel of this tool without the user's
  /// permission. With `build-deps = "source"`, a prebuilt tool must be listed in the `allow-binary`
  /// or `seed` setting.
  private void checkBinaryAllowed(
      LockedPackage entry, LockedBuildRequirement tool, ProjectConfig config) {
    boolean isSeed = tool.prebuiltWheelReason().equals(Optional.of(BuildToolWheel.Origin.SEED));
    if (!(isSeed ? config.seeds() : config.allowBinary()).contains(tool.release().name())) {
      addDifference(
          Reason.TOOL_SOURCE,
          entry,
          "it locks a wheel of the build dependency %s, which is not in your `%s` setting"
              .formatted(tool.release().displayName(), isSeed ? "seed" : "allow-binary"));
    }
  }

  private void compareInstallerSettings(
      LockedPackage entry, InstallerBuildSettings locked, InstallerBuildSettings current) {
    if (!locked.isEquivalentTo(current)) {
      addDifference(
          Reason.INSTALLER_SETTINGS,
          entry,
          "your pip or uv build settings changed ("
              + LockedSettingsTamperCheck.describeChanges(locked.lockLines(), current.lockLines())
              + ")");
    }
  }

  private void checkPinAges(ExcludeNewerChange change) {
    for (Release tool : change.findExcludedTools()) {
      addExcludedPin(change, "the build dependency " + tool.displayName() + " is");
    }
    for (Release tool : change.findUndatedToolsToPinAgain()) {
      addExcludedPin(change, "the build dependency " + tool.displayName() + " may be");
    }
    if (!change.entry().crates().generatedLocks().isEmpty()
        && change.findEarlierCutoff().isPresent()) {
      addExcludedPin(
          change, "the Rust crates of " + change.entry().release().displayName() + " may be");
    }
  }

  /// Returns a copy of this report that also marks an entry of `builder` as outdated if its conda
  /// packages are newer than `exclude-newer` allows. The lock has no dates for conda packages, so
  /// they are fetched from the channel. This happens only if `exclude-newer` has moved to an
  /// earlier date since the entry was pinned.
  ///
  /// @param system supplies the system that the packages of `builder` are built on
  BuildLockStalenessReport withCondaDates(
      BuildLock builder,
      InterpreterFilteredRequirements input,
      BuildRequest request,
      Supplier<TargetSystem> system) {
    BuildLockStalenessReport report =
        new BuildLockStalenessReport(lock, entries, publishedWheels, new ArrayList<>(differences));
    Optional<ExcludeNewerCutoff> cutoff = request.settings().cutoff();
    List<ExcludeNewerChange> changes =
        builder.packages().values().stream()
            .filter(entry -> request.packages().isSynced() && isUpToDate(entry))
            .flatMap(
                entry -> ExcludeNewerChange.of(builder, entry, input.installer(), cutoff).stream())
            .toList();
    for (ExcludeNewerChange change : changes) {
      for (CondaPackage pin : change.findExcludedCondaPackages(system)) {
        report.addExcludedPin(change, "the conda-forge package " + pin.displayName() + " is");
      }
    }
    return report;
  }

  private void addExcludedPin(ExcludeNewerChange change, String subjectAndVerb) {
    addDifference(
        change.ownLimit().isPresent() ? Reason.CUTOFF_DATE : Reason.INSTALLER_SETTINGS,
        change.entry(),
        subjectAndVerb + " newer than `exclude-newer` allows");
  }

  private void compareCutoff(LockedPackage entry, BuildSettings settings) {
    if (settings.cutoff().isPresent()
        && entry.cutoff().isPresent()
        && !settings.cutoff().equals(entry.cutoff())) {
      addDifference(
          Reason.CUTOFF_DATE,
          entry,
          "its build dependencies were locked with another `--exclude-newer` date");
    }
  }

  private void compareToolSources(LockedPackage entry, PackageManagerBuildConfig installer) {
    for (Release tool : entry.buildRequirements()) {
      if (!lock.requirement(tool).isSourceOnly()
          && installer.needsSourceBuild(tool, entry.installer(), lock.fromSource())) {
        addDifference(
            Reason.TOOL_SOURCE,
            entry,
            "it locks a wheel of the build dependency %s, which you build from source"
                .formatted(tool.displayName()));
      }
    }
    for (Release tool : entry.buildRequirements()) {
      if (hasSourceChanged(lock.requirement(tool), installer)) {
        addDifference(
            Reason.TOOL_SOURCE,
            entry,
            "your project now has another source for the build dependency " + tool.displayName());
      }
    }
  }

  /// Returns true if a build tool's source has changed since locking. For example, the tool came
  /// from the index, but the project now takes it from a local folder.
  private boolean hasSourceChanged(
      LockedBuildRequirement tool, PackageManagerBuildConfig installer) {
    ProjectName name = tool.release().name();
    PackageManagerBuildConfig.NonIndexSource location = installer.nonIndexSources().get(name);
    if (location == null || location.folder().isPresent()) {
      return tool.isFromProject() != (location != null);
    }
    // The project now takes this tool from an sdist URL or path. If the build lock file pins wheels
    // for the tool, the source has changed, unless the index has the same sdist. An sdist has an
    // upload time only if it is on the index.
    return !tool.isSourceOnly()
        && installer
            .findRequirement(name)
            .map(entries::get)
            .flatMap(entry -> entry.sdist().uploadTime())
            .isEmpty();
  }

  private void addChangedRequirement(Reason reason, Optional<ProjectName> name, String message) {
    differences.add(new Difference(reason, Optional.empty(), name, message));
  }

  private void addDifference(Reason reason, String message) {
    differences.add(new Difference(reason, message));
  }

  private void addDifference(Reason reason, LockedPackage entry, String message) {
    differences.add(new Difference(reason, Optional.of(entry.release()), message));
  }

  /// Returns warnings for pip or uv settings that have changed since locking. The build keeps using
  /// the locked values.
  Stream<Message> warnings(Path file) {
    return differences.stream()
        .filter(difference -> difference.reason() == Reason.INSTALLER_SETTINGS)
        .map(difference ->
            Message.of(
                    "using the outdated build settings in " + file,
                    SyncedProjectHints.unlessSynced(
                        "to apply your current settings, run `asaman lock`"))
                .withCause(difference.message()))
        .distinct();
  }
}
