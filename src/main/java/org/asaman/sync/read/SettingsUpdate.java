package org.asaman.sync.read;

import java.nio.file.Path;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.asaman.build.buildenv.resolver.ExcludeNewerCutoff;
import org.asaman.build.lock.file.MultiTargetBuildLock;
import org.asaman.build.request.BuildSettings;
import org.asaman.formats.applock.GroupAndExtraSelection;
import org.asaman.formats.config.BooleanVerificationSetting;
import org.asaman.formats.config.PackageSettingsFile;
import org.asaman.formats.config.ProjectConfig;
import org.asaman.formats.config.SettingKey;
import org.asaman.formats.config.SyncCommandConfig;
import org.asaman.formats.problem.ExceptionTranslator;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.problem.Message;
import org.asaman.formats.project.PathCanonicalizer;
import org.asaman.formats.project.ProjectRootFinder;
import org.asaman.formats.requirements.PortablePath;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.requirements.RequirementLine;
import org.asaman.formats.snapshot.FileAccessTracker;
import org.asaman.formats.snapshot.InputFile;
import org.asaman.formats.toml.TomlEdit;
import org.asaman.formats.toml.TomlTableReader;
import org.asaman.host.event.ProgressListener;
import org.asaman.host.pins.BuildLockOptions;
import org.asaman.host.pins.BuildToolWheel;
import org.asaman.host.pins.ToolchainSpec;
import org.asaman.host.pins.WheelRepairSettings;
import org.asaman.host.platform.LinuxTargetPlatform;

/// The options of this sync that the settings file lacks, and that must be saved to it.
///
/// @param table the keys to add to `[tool.asaman.sync."FILE"]`
/// @param topLevel the keys to add to `[tool.asaman]`
public record SettingsUpdate(Path file, TomlEdit table, TomlEdit topLevel) {
  private static final long LIMIT = 4L << 20;

  /// Computes the settings to save. For a project without a table, this includes the options that
  /// only the build lock has.
  public static SettingsUpdate of(SyncProject project, SyncRequest request) {
    return of(request, project.committedLock().filter(_ -> !request.layout().hasTable()));
  }

  /// Returns the settings that this sync must save; empty if the file stays unchanged.
  public static Optional<SettingsUpdate> pending(SyncProject project, SyncRequest request) {
    return Optional.of(of(project, request))
        .filter(update -> request.savesFiles() && !update.edits().isEmpty());
  }

  static SettingsUpdate of(SyncRequest request, Optional<MultiTargetBuildLock> lock) {
    ProjectConfig root = request.layout().rootSettings();
    Path file = request.settingsPath();
    Optional<SyncCommandConfig> stored = root.findSyncConfig(request.input());
    PackageSettingsFile settings = PackageSettingsFile.withoutTable(file.toString());
    SettingsUpdate update =
        new SettingsUpdate(
            file,
            new TomlEdit(settings.keyPath("sync", tableName(request)), new LinkedHashMap<>()),
            new TomlEdit(settings.keyPath(), new LinkedHashMap<>()));
    update.comparePackages(request, stored);
    update.compareOptions(request);
    update.topLevel.values().putAll(overriddenLimits(request));
    Set<ProjectName> onlyBinary = request.layout().settings().onlyBinary();
    if (!onlyBinary.equals(root.onlyBinary()) && request.layout().savesToOwnSettings()) {
      update.topLevel.values().put("only-binary", sorted(onlyBinary));
    }
    if (request.addsAutoBuildTag()) {
      update.topLevel.values().put("build-tag", "auto");
    }
    if (request.addsUpdateCheck()) {
      update.table.values().put(BooleanVerificationSetting.CHECK_UPDATES.toString(), true);
    }
    lock.ifPresent(pins -> {
      update.addTools("seed", root.seeds(), pins, BuildToolWheel.Origin.SEED);
      update.addTools("allow-binary", root.allowBinary(), pins, BuildToolWheel.Origin.ALLOWED);
    });
    return update;
  }

  /// Returns the `FILE` in the request's `[tool.asaman.sync."FILE"]` table.
  static String tableName(SyncRequest request) {
    ProjectConfig root = request.layout().rootSettings();
    return root.findSyncConfig(request.input())
        .map(SyncCommandConfig::name)
        .orElseGet(() -> relative(request.settingsPath(), request.input()));
  }

  private void addTools(
      String key,
      Set<ProjectName> stated,
      MultiTargetBuildLock lock,
      BuildToolWheel.Origin origin) {
    Set<ProjectName> names = new HashSet<>(stated);
    lock.allLocks().forEach(target -> names.addAll(target.binaryTools(origin)));
    if (!names.equals(stated)) {
      topLevel.values().put(key, sorted(names));
    }
  }

  public List<TomlEdit> edits() {
    return Stream.of(topLevel, table).filter(edit -> !edit.isEmpty()).toList();
  }

  List<String> lines() {
    return edits().stream().flatMap(edit -> edit.previewLines().stream()).toList();
  }

  private void comparePackages(SyncRequest request, Optional<SyncCommandConfig> stored) {
    ProjectConfig settings = request.layout().settings();
    BuildLockOptions kind = request.kind();
    Optional<BuildLockOptions> stated = stored.map(entry -> BuildLockOptions.of(entry, settings));
    GroupAndExtraSelection now = request.build().packages().selection();
    GroupAndExtraSelection before =
        stored.map(SyncCommandConfig::selection).orElse(GroupAndExtraSelection.BUILD_DEFAULTS);
    set(
        "python",
        kind.pythons(),
        stated.map(BuildLockOptions::pythons).orElse(BuildLockOptions.configuredPython(settings)));
    set(
        "platform",
        names(kind.platforms()),
        names(stated.orElse(BuildLockOptions.DEFAULT).platforms()));
    compareGroups(request, stored, before);
    set("all-groups", now.allGroups(), before.allGroups());
    set("extras", sorted(now.extras()), sorted(before.extras()));
    set("all-extras", now.allExtras(), before.allExtras());
    set(
        "only-binary",
        sorted(request.build().packages().onlyBinary()),
        sorted(stored.map(SyncCommandConfig::onlyBinary).orElse(Set.of())));
    set("hermetic", kind.hermetic(), stated.map(BuildLockOptions::hermetic).orElse(true));
    if (kind.hermetic()) {
      set(
          "build-rules",
          Long.parseLong(kind.rules().toString()),
          stored
              .filter(SyncCommandConfig::hermetic)
              .map(SyncCommandConfig::buildRulesRevision)
              .orElse(0L));
    }
    set(
        "build-deps",
        kind.fromSource() ? "source" : "binary",
        settings.option(SettingKey.BUILD_DEPS).orElse("binary"));
  }

  /// Saves whether the project takes its [DefaultGroups], and the names of its other groups.
  private void compareGroups(
      SyncRequest request, Optional<SyncCommandConfig> stored, GroupAndExtraSelection before) {
    GroupAndExtraSelection now = request.build().packages().selection();
    DefaultGroups defaults = request.layout().defaultGroups();
    boolean takesDefaults = !defaults.isDeclinedBy(now);
    boolean isSaved = takesDefaults && stored.filter(SyncCommandConfig::defaultGroups).isPresent();
    if (defaults.isEnabled() && !isSaved && !request.locked()) {
      table.values().put(DefaultGroups.KEY, takesDefaults);
    }
    List<String> implied =
        defaults.names().stream().filter(name -> takesDefaults && !before.hasGroup(name)).toList();
    set("groups", sorted(now.minusGroups(implied).groups()), sorted(before.groups()));
  }

  private void compareOptions(SyncRequest request) {
    ProjectConfig config = request.layout().settings();
    BuildSettings wanted = request.build().settings();
    BuildSettings stated = wanted.withConfig(config);
    // With --locked, --output and --no-hash apply to this run only, and are not saved.
    if (!request.locked() || !request.layout().hasTable()) {
      Path usual =
          config
              .option(SettingKey.OUTPUT)
              .map(Path::of)
              .orElse(ProjectRootFinder.find(request.input()).resolve("wheels"));
      set("output", relative(file, request.output()), relative(file, usual));
      set("no-hash", request.build().noHash(), config.option(SettingKey.NO_HASH).isPresent());
    }
    set("source-date-epoch", Long.toString(wanted.epoch()), Long.toString(stated.epoch()));
    // A hermetic build always repairs its wheels, so there `plat` needs no `repair`.
    if (!request.kind().hermetic() || wanted.repair().platformTag().isEmpty()) {
      set(
          "repair",
          wanted.repair().platform().isPresent(),
          config.option(SettingKey.REPAIR).isPresent());
    }
    set(
        "plat",
        wanted.repair().platform().orElse(WheelRepairSettings.AUTO),
        stated.repair().platform().orElse(WheelRepairSettings.AUTO));
    set("strip", wanted.repair().strip(), stated.repair().strip());
  }

  /// Returns the command line's `exclude-newer` and `toolchain`, if they differ from the values in
  /// the settings. They must be saved, because `asaman verify wheels` checks the build lock against
  /// the settings.
  private static Map<String, String> overriddenLimits(SyncRequest request) {
    ProjectConfig root = request.layout().rootSettings();
    BuildSettings wanted = request.build().settings();
    Map<String, String> limits = new LinkedHashMap<>();
    if (!request.layout().settings().file().equals(root.file())) {
      return limits;
    }
    // Only a fixed date is replaced. A duration such as `7 days` fails to parse here and stays as
    // it is, because it can never make `asaman verify wheels` fail.
    root.option(SettingKey.EXCLUDE_NEWER)
        .flatMap(text -> ExceptionTranslator.tryParse(() -> ExcludeNewerCutoff.parse(text)))
        .flatMap(stated -> wanted.cutoff().filter(cutoff -> !cutoff.equals(stated)))
        .ifPresent(cutoff -> limits.put("exclude-newer", cutoff.toSetting()));
    root.option(SettingKey.TOOLCHAIN)
        .flatMap(text -> ExceptionTranslator.tryParse(() -> ToolchainSpec.parse(text)))
        .flatMap(stated -> wanted.toolchain().spec().filter(spec -> !spec.equals(stated)))
        .ifPresent(spec -> limits.put("toolchain", spec.toString()));
    return limits;
  }

  private void set(String key, Object wanted, Object stated) {
    if (!wanted.equals(stated)) {
      table.values().put(key, wanted);
    }
  }

  private static List<String> names(List<LinuxTargetPlatform> platforms) {
    return platforms.stream().map(LinuxTargetPlatform::toString).toList();
  }

  private static List<String> sorted(Set<?> names) {
    return names.stream().map(Object::toString).sorted().toList();
  }

  private static String relative(Path file, Path path) {
    return PortablePath.relativize(
        PathCanonicalizer.resolveParent(file).resolveSibling(""),
        PathCanonicalizer.resolveParent(path));
  }

  /// Warns if the `[tool.asaman.sync]` table is derived from the generated files.
  public static void warnOfMissingTable(SyncProject project, ProgressListener listener) {
    if (project.request().layout().hasTable()) {
      return;
    }
    SettingsUpdate update = of(project, project.request());
    if (project.targets().stream()
        .flatMap(target -> target.input().lines().stream())
        .noneMatch(RequirementLine::lacksHash)) {
      update.table.values().remove("no-hash");
    }
    update.warn(project.request().lockFile(), listener);
  }

  /// Prints the `[tool.asaman.sync]` table that the user should add to the settings.
  void warn(Path lock, ProgressListener listener) {
    listener.warn(
        Message.of("some sync options are stored only in the generated file " + lock)
            .withDetail("whoever edits that file can change what is installed")
            .withHints(Hint.snippet("run `asaman sync`, or add to " + file, lines())));
  }

  /// The text that a settings file would have after these edits.
  public static String edited(Path file, List<TomlEdit> edits) {
    // The user may have edited the file since this command read it.
    FileAccessTracker.forget(file);
    return TomlEdit.applyAll(
        edits, file, InputFile.of(file).exists() ? TomlTableReader.readText(file, LIMIT) : "");
  }
}
