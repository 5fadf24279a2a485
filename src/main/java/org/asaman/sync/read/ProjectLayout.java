package org.asaman.sync.read;

import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.asaman.build.lock.file.DependencySelectionOptions;
import org.asaman.formats.config.ProjectConfig;
import org.asaman.formats.config.SettingKey;
import org.asaman.formats.config.SyncCommandConfig;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.problem.Message;
import org.asaman.formats.project.BuildLockPaths;
import org.asaman.formats.project.InlineScriptMetadata;
import org.asaman.formats.project.PathCanonicalizer;
import org.asaman.formats.project.ProjectDependencyFiles;
import org.asaman.formats.project.ProjectRootFinder;
import org.asaman.formats.project.VenvRedirect;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.snapshot.FileAccessTracker;
import org.asaman.host.files.SettingsFiles;
import org.asaman.host.pins.BuildLockOptions;
import org.asaman.sync.verifiedfile.OutputFormat;

/// The paths and settings that belong to one lock or requirements file of a project.
///
/// @param input the application's lock or requirements file
/// @param settings the effective settings for that file
/// @param rootSettings the settings file that has its `[tool.asaman.sync]` table, or would get it
public record ProjectLayout(
    Path input,
    ProjectConfig settings,
    ProjectConfig rootSettings,
    ChoiceSource source,
    DefaultGroups defaultGroups) {
  /// Where the project stores its sync options: Python versions, groups and `only-binary`.
  public enum ChoiceSource {
    /// The options are in a `[tool.asaman.sync]` table of the settings.
    TABLE,
    /// The project was synced without a table, so [SyncTableConverter] derives one.
    DERIVED_TABLE,
    /// The options were in a `[tool.asaman.sync]` table that has since been deleted.
    DELETED_TABLE,
    /// The project was never synced. The first sync reuses the options of an earlier `asaman lock`.
    NONE
  }

  /// Creates the layout from parsed settings, which need not be saved on disk.
  public static ProjectLayout of(Path input, ProjectConfig parsed) {
    ProjectConfig root = BuildLockOptions.withLockedPythonOrder(parsed, input);
    ChoiceSource source =
        root.findSyncConfig(input).isPresent()
            ? ChoiceSource.TABLE
            : SyncTableConverter.findSource(input);
    boolean besideInput =
        (source == ChoiceSource.DERIVED_TABLE && root.syncConfigs().isEmpty())
            || InlineScriptMetadata.readForLock(input).isPresent();
    ProjectConfig settings =
        besideInput ? SettingsFiles.beside(input) : root.orDefaultIfFileMissing();
    return new ProjectLayout(
        input,
        settings.forInput(input),
        root,
        source,
        new DefaultGroups(input, root.findSyncConfig(input)));
  }

  public static ProjectLayout of(Path input) {
    return of(input, SettingsFiles.in(ProjectRootFinder.settingsFolder(input)));
  }

  /// Returns the choices of a file that `asaman sync` manages, and the defaults for any other.
  public static DependencySelectionOptions readSyncChoice(Path input) {
    ProjectLayout layout = of(input, SettingsFiles.beside(input));
    return layout.isManaged() ? layout.storedChoice() : DependencySelectionOptions.DEFAULT;
  }

  /// Whether the settings have a `[tool.asaman.sync]` table for this lock or requirements file.
  boolean hasTable() {
    return source == ChoiceSource.TABLE;
  }

  /// Whether the effective settings come from the file to which a sync saves its options.
  public boolean savesToOwnSettings() {
    return isSame(Path.of(settings.file()), Path.of(rootSettings.file()));
  }

  /// Whether `asaman sync` has ever run for this lock or requirements file.
  public boolean isSynced() {
    return source != ChoiceSource.NONE;
  }

  /// Whether `asaman sync` still manages this file. Deleting its table in the settings ends that.
  public boolean isManaged() {
    return source == ChoiceSource.TABLE || source == ChoiceSource.DERIVED_TABLE;
  }

  /// Whether the settings choose the published wheel of this `only-binary` package, which then gets
  /// a weaker check. A derived table does not count, because it comes from a generated file.
  public boolean choosesPublished(ProjectName name) {
    return hasTable() || settings.onlyBinary().contains(name);
  }

  /// Whether no sync has written files for the project yet. Its settings may have tables that were
  /// written by hand.
  boolean isNewProject() {
    return Stream.concat(
            Stream.of(input), rootSettings.syncConfigs().stream().map(SyncCommandConfig::input))
        .allMatch(SyncTableConverter::isNeverSynced);
  }

  /// The folder that holds the project's `.venv`.
  public Path root() {
    Path beside = ProjectDependencyFiles.projectFolderOf(input);
    return FileAccessTracker.isDirectory(VenvRedirect.follow(beside.resolve(".venv")))
        ? beside
        : ProjectRootFinder.find(input);
  }

  /// The default folder of the wheels.
  public Path output() {
    return settings
        .option(SettingKey.OUTPUT)
        .map(Path::of)
        .orElseGet(() ->
            source == ChoiceSource.DERIVED_TABLE
                ? SyncTableConverter.deriveOutput(input)
                : ProjectRootFinder.find(input).resolve("wheels"))
        .normalize();
  }

  /// Returns the saved groups, extras and `only-binary` packages, ignoring the command line. The
  /// groups include the [DefaultGroups].
  public DependencySelectionOptions storedChoice() {
    DependencySelectionOptions stated = statedChoice();
    return stated.with(stated.selection().plusGroups(defaultGroups.names()), stated.onlyBinary());
  }

  /// Like [#storedChoice], but with only the groups that the project names.
  DependencySelectionOptions statedChoice() {
    return switch (source) {
      case TABLE ->
          DependencySelectionOptions.of(rootSettings.findSyncConfig(input).orElseThrow(), settings);
      case DELETED_TABLE -> DependencySelectionOptions.DEFAULT;
      case DERIVED_TABLE -> SyncTableConverter.derive(this);
      case NONE -> SyncTableConverter.readSelection(input);
    };
  }

  public Path verifiedFile() {
    return OutputFormat.REQUIREMENTS.beside(input);
  }

  /// Rejects a name such as `uv.lock.txt`, whose outputs would overwrite those of `uv.lock`.
  public void requireOwnFiles() {
    List<Path> others =
        Stream.concat(
                rootSettings.syncConfigs().stream().map(SyncCommandConfig::input),
                BuildLockPaths.findLockedInputs(input.resolveSibling("")).stream())
            .toList();
    for (Path other : others) {
      if (FileAccessTracker.exists(other)
          && !isSame(other, input)
          && (isSame(BuildLockPaths.pathFor(other), BuildLockPaths.pathFor(input))
              || isSame(OutputFormat.REQUIREMENTS.beside(other), verifiedFile()))) {
        throw AsamanException.badFile(
            input,
            Message.of("this file would share its generated files with " + other)
                .withDetail(
                    "asaman would write "
                        + BuildLockPaths.pathFor(input)
                        + " and "
                        + verifiedFile())
                .withHints(Hint.of("rename " + input + " or " + other)));
      }
    }
  }

  private static boolean isSame(Path file, Path other) {
    return PathCanonicalizer.resolveParent(file).equals(PathCanonicalizer.resolveParent(other));
  }
}
