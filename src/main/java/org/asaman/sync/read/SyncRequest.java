package org.asaman.sync.read;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.asaman.build.lock.file.DependencySelectionOptions;
import org.asaman.build.request.BuildDepsInstallMode;
import org.asaman.build.request.BuildRequest;
import org.asaman.build.request.BuildSettings;
import org.asaman.build.request.LockUpdateOptions;
import org.asaman.check.result.policy.VerificationPolicy;
import org.asaman.formats.applock.GroupAndExtraSelection;
import org.asaman.formats.applock.PackageInstallFilter;
import org.asaman.formats.applock.PackageManager;
import org.asaman.formats.config.OnlyBinaryOptionValue;
import org.asaman.formats.config.PackageSettingsFile;
import org.asaman.formats.config.ProjectConfig;
import org.asaman.formats.config.SyncCommandConfig;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.project.BuildLockPaths;
import org.asaman.formats.project.InlineScriptMetadata;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.snapshot.FileAccessTracker;
import org.asaman.host.files.SettingsFiles;
import org.asaman.host.pins.BuildLockOptions;
import org.asaman.host.pins.WheelRepairSettings;

/// The options of one sync, combined with the project's settings.
///
/// @param build the options for building wheels
/// @param upgrade the pinned build tools to upgrade
/// @param kind the Python versions and platforms to build for
/// @param install the packages to install; empty with `--no-install`
public record SyncRequest(
    ProjectLayout layout,
    BuildRequest build,
    LockUpdateOptions upgrade,
    BuildLockOptions kind,
    Mode mode,
    Optional<PackageInstallFilter> install,
    WheelSources sources) {
  /// Which of the project's files a run may change.
  public enum Mode {
    /// `verify wheels` changes no file, and fails on a pinned file that the index does not list.
    VERIFY,
    /// `sbom`, `affected` and `asaman-generate` build nothing, and see only the wheels that the
    /// verified file lists.
    DESCRIBE,
    /// `--locked` changes no committed file.
    LOCKED,
    DEFAULT,
    /// `asaman run` saves no option, and keeps what was added to the environment or edited there.
    RUN,
    /// Like [#RUN], with a group or extra that the settings lack. Its wheels stay in the cache.
    RUN_UNSAVED,
    /// `--fix` also changes the settings of packages that fail to build.
    FIX
  }

  /// Creates a request with the defaults: no install, no upgrade and no `--wheels-from`.
  public static SyncRequest of(ProjectLayout layout, BuildRequest build, Mode mode) {
    return new SyncRequest(
        layout,
        build,
        LockUpdateOptions.DEFAULT,
        BuildLockOptions.DEFAULT,
        mode,
        Optional.empty(),
        WheelSources.BUILD_ONLY);
  }

  /// Returns a copy with these Pythons, platforms and `only-binary` packages.
  SyncRequest with(BuildLockOptions newKind, Set<OnlyBinaryOptionValue> onlyBinary) {
    BuildSettings settings = build.settings();
    DependencySelectionOptions packages =
        DependencySelectionOptions.ofSync(
            build.packages().selection(), onlyBinary, newKind, output());
    BuildDepsInstallMode tools =
        newKind.fromSource() ? BuildDepsInstallMode.SOURCE : BuildDepsInstallMode.BINARY;
    return new SyncRequest(
        layout,
        build
            .withPackages(packages)
            .withRequirementsAndSettings(
                List.of(input()),
                settings.forRebuild(output(), settings.epoch(), tools, settings.repair())),
        upgrade,
        newKind,
        mode,
        install,
        sources);
  }

  SyncRequest with(BuildLockOptions newKind) {
    return with(newKind, build.packages().onlyBinary());
  }

  /// Returns a copy that builds all groups and extras of the settings, if it names only some of
  /// them. It installs those.
  public SyncRequest withSelectionAsPart() {
    DependencySelectionOptions packages = build.packages();
    GroupAndExtraSelection stored = layout.storedChoice().selection();
    return stored.equals(packages.selection()) || !stored.includes(packages.selection())
        ? this
        : withSelection(stored, install.map(part -> part.withSelection(packages.selection())));
  }

  /// Returns a copy that does not build these groups, if it takes them only as [DefaultGroups].
  public SyncRequest withoutDefaultGroups(Set<String> names) {
    GroupAndExtraSelection stated = layout.statedChoice().selection();
    List<String> groups =
        layout.defaultGroups().names().stream()
            .filter(name -> names.contains(name) && !stated.hasGroup(name))
            .toList();
    return withSelection(build.packages().selection().minusGroups(groups), install);
  }

  private SyncRequest withSelection(
      GroupAndExtraSelection selection, Optional<PackageInstallFilter> part) {
    DependencySelectionOptions packages = build.packages();
    BuildRequest newBuild = build.withPackages(packages.with(selection, packages.onlyBinary()));
    return new SyncRequest(layout, newBuild, upgrade, kind, mode, part, sources);
  }

  /// Whether failed builds are retried with other settings. `--fix` asks for that. Until a sync has
  /// written the verified file, it does so unasked, as it writes the settings for review anyway.
  public boolean fixesBuilds() {
    return mode == Mode.FIX
        || (savesFiles() && build.bundle().isEmpty() && !FileAccessTracker.exists(verifiedFile()));
  }

  /// Returns a copy that also pins these packages again, as `--upgrade NAME` does.
  public SyncRequest withUpgrades(Set<ProjectName> names) {
    Set<ProjectName> all = new TreeSet<>(upgrade.upgrades());
    all.addAll(names);
    return new SyncRequest(
        layout,
        build,
        new LockUpdateOptions(
            upgrade.buildDeps(),
            upgrade.seeds(),
            upgrade.allowBinary(),
            upgrade.upgradeAll(),
            all,
            upgrade.bundledLibraries()),
        kind,
        mode,
        install,
        sources);
  }

  /// Returns a copy whose oldest Python builds first, and whose settings say so.
  public SyncRequest oldestFirst() {
    return with(kind.oldestFirst());
  }

  /// Whether this sync saves `build-tag = "auto"`. Only the first sync of a project with a
  /// wheelhouse does, as the setting renames all its wheels.
  boolean addsAutoBuildTag() {
    return sources.hasWheelhouse() && startsProject() && !layout.rootSettings().hasAutoBuildTag();
  }

  /// Returns true if this sync adds `check-updates = true` to the settings, as a project's first
  /// sync does. That extends the check of updates to `asaman verify --since`.
  boolean addsUpdateCheck() {
    return startsProject() && layout.rootSettings().verify().omitsUpdateCheck();
  }

  private boolean startsProject() {
    return !locked()
        && layout.isNewProject()
        && InlineScriptMetadata.readForLock(input()).isEmpty();
  }

  public boolean locked() {
    return mode != Mode.DEFAULT && mode != Mode.FIX && !isRun();
  }

  /// Whether this is `asaman run` without `--locked`.
  public boolean isRun() {
    return mode == Mode.RUN || mode == Mode.RUN_UNSAVED;
  }

  /// Whether this run may update the project's settings and generated files.
  public boolean savesFiles() {
    return !locked() && mode != Mode.RUN_UNSAVED;
  }

  /// Returns the request of `asaman run`. It builds all that the settings select, and installs the
  /// groups and extras of this request.
  public SyncRequest forRun() {
    GroupAndExtraSelection stored = layout.storedChoice().selection();
    GroupAndExtraSelection named = build.packages().selection();
    return stored.includes(named)
        ? withSelectionAsPart().with(Mode.RUN)
        : withSelection(stored.union(named), install.map(part -> part.withSelection(named)))
            .with(Mode.RUN_UNSAVED);
  }

  /// Returns a copy without the groups and extras that [Mode#RUN_UNSAVED] adds.
  public SyncRequest withSavedSelection() {
    return mode != Mode.RUN_UNSAVED
        ? this
        : withSelection(
                layout.storedChoice().selection(), install.map(_ -> PackageInstallFilter.ALL))
            .with(Mode.RUN);
  }

  private SyncRequest with(Mode newMode) {
    return new SyncRequest(layout, build, upgrade, kind, newMode, install, sources);
  }

  /// Whether this run may add pins to the build lock.
  public boolean mayPin() {
    return !locked() && sources.mayBuild() && build.bundle().isEmpty();
  }

  public boolean verifies() {
    return mode == Mode.VERIFY;
  }

  /// Returns how wheels get their shared libraries bundled, as `auditwheel repair` does it.
  public WheelRepairSettings repair() {
    WheelRepairSettings repair = build.settings().repair();
    return kind.hermetic() ? repair.withLibraryBundling() : repair;
  }

  public Path input() {
    return layout.input();
  }

  public Path root() {
    return layout.root();
  }

  /// The settings file that has the `[tool.asaman.sync]` table, or that would get it.
  public Path settingsPath() {
    return Path.of(layout.rootSettings().orDefaultIfFileMissing().file());
  }

  /// Reads the settings and accepted findings as they are now, as the sync may have changed them.
  public ProjectConfig readVerifyConfig() {
    return SettingsFiles.forChecksOf(input());
  }

  public VerificationPolicy readPolicy() {
    return VerificationPolicy.of(Optional.empty(), readVerifyConfig().verify());
  }

  /// The file at [#settingsPath], for hints that show which setting to add.
  public PackageSettingsFile settingsFile() {
    return layout.rootSettings().orDefaultIfFileMissing().settingsFile();
  }

  /// Whether the project's syncs save each update's result as a `# checked:` or `# unchecked:`
  /// comment in `verified-*.txt`. The command-line option `--check-updates` has no effect on this.
  public boolean writesCheckComments() {
    return layout.rootSettings().verify().checksUpdates();
  }

  /// Whether the environment refuses other installers' wheels. `guard = false` turns that off.
  public boolean usesGuard() {
    return layout
        .rootSettings()
        .findSyncConfig(input())
        .flatMap(SyncCommandConfig::usesGuard)
        .orElse(layout.rootSettings().usesGuard());
  }

  public Path lockFile() {
    return BuildLockPaths.pathFor(input());
  }

  public Path verifiedFile() {
    return layout.verifiedFile();
  }

  /// The folder of the wheels.
  public Path output() {
    return build.settings().output().normalize();
  }

  public PackageManager installer() {
    return PackageManager.ownerOf(input());
  }

  /// Creates the error for a file that is out of date, and that this run may not write.
  public AsamanException wouldChange(Path file, List<String> differences) {
    return AsamanException.outdated(
        file,
        Files.exists(file) ? "the file is not up to date" : "the file was not found",
        differences,
        updateHint());
  }

  /// Suggests a sync of this lock or requirements file with the given options.
  public Hint syncHint(String text, List<String> options) {
    List<String> command = new ArrayList<>(List.of("asaman", "sync"));
    command.addAll(options);
    command.add(input().toString());
    return Hint.command(text, command);
  }

  /// Adds the saved Pythons to options that name another, as `--python` replaces the saved list.
  public List<String> withSavedPythons(List<String> options) {
    Stream<String> saved =
        layout.rootSettings().findSyncConfig(input()).stream()
            .filter(table ->
                table.hermetic()
                    && options.stream().anyMatch(option -> option.startsWith("--python=")))
            .flatMap(table -> table.pythons().stream())
            .map("--python="::concat);
    return Stream.concat(saved, options.stream()).distinct().toList();
  }

  /// Suggests a sync that passes `option` once for each value.
  public Hint syncHint(String text, String option, List<?> values) {
    return syncHint(
        text, values.stream().flatMap(value -> Stream.of(option, value.toString())).toList());
  }

  /// Suggests a sync that removes a package from the saved `only-binary` lists.
  public Hint noBinaryHint(String text, ProjectName name) {
    return syncHint(text, "--no-binary", List.of(name));
  }

  /// Suggests running `asaman verify` on the folder of the wheels.
  public Hint verifyHint(String text) {
    return Hint.command(text, "asaman", "verify", output());
  }

  /// Says how to update a file that this run may not write.
  public Hint updateHint() {
    return Hint.of(
        "run `asaman sync`"
            + (mode == Mode.LOCKED ? " without `--locked`" : "")
            + ", and commit what it changes");
  }
}
