package org.asaman.sync.read;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.asaman.engine.host.files.UnixFileOwnership;
import org.asaman.engine.lock.file.BuildLockFile;
import org.asaman.engine.lock.file.BuildLockOptions;
import org.asaman.engine.lock.file.DependencySelectionOptions;
import org.asaman.engine.plan.ParsedProjectFileCache;
import org.asaman.formats.config.ProjectConfig;
import org.asaman.formats.config.SyncCommandConfig;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.problem.Message;
import org.asaman.formats.project.InlineScriptMetadata;
import org.asaman.formats.project.PathCanonicalizer;
import org.asaman.formats.project.ProjectDependencyFiles;
import org.asaman.formats.project.ProjectRootFinder;
import org.asaman.formats.project.VenvRedirect;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.requirements.RequirementLine;
import org.asaman.formats.requirements.RequirementTarget;
import org.asaman.formats.snapshot.FileAccessTracker;
import org.asaman.proof.result.DependencyToVerify;
import org.asaman.sync.verifiedfile.OutputFormat;
import org.asaman.sync.verifiedfile.VerifiedComments;

/// The paths and settings that belong to one lock or requirements file of a project.
///
/// It also knows where older asaman versions kept their files and options.
///
/// @param input the application's lock or requirements file
/// @param settings the effective settings for that file
/// @param rootSettings the settings file that has its `[tool.asaman.sync]` table, or would get it
public record ProjectLayout(
    Path input, ProjectConfig settings, ProjectConfig rootSettings, ChoiceSource source) {
  private static final int MOST_BYTES = 1 << 20;

  /// Where the project stores its sync options: Python versions, groups and `only-binary`.
  public enum ChoiceSource {
    /// The options are in a `[tool.asaman.sync]` table of the settings.
    TABLE,
    /// An older asaman version synced the project, and stored the options only in the build lock.
    LOCK,
    /// The options were in a `[tool.asaman.sync]` table that has since been deleted.
    DELETED_TABLE,
    /// The project was never synced. The first sync reuses the options of an earlier `asaman lock`.
    NONE
  }

  /// Creates the layout from parsed settings, which need not be saved on disk.
  public static ProjectLayout of(Path input, ProjectConfig parsed) {
    ProjectConfig root = BuildLockOptions.withLockedPythonOrder(parsed, input);
    ChoiceSource source =
        root.findSyncConfig(input).isPresent() ? ChoiceSource.TABLE : sourceWithoutTable(input);
    boolean besideInput =
        (source == ChoiceSource.LOCK && root.syncConfigs().isEmpty())
            || InlineScriptMetadata.readForLock(input).isPresent();
    ProjectConfig settings =
        besideInput ? UnixFileOwnership.readConfigBeside(input) : root.orDefaultIfFileMissing();
    return new ProjectLayout(input, settings.forInput(input), root, source);
  }

  public static ProjectLayout of(Path input) {
    return of(input, UnixFileOwnership.readConfigIn(ProjectRootFinder.settingsFolder(input)));
  }

  private static ChoiceSource sourceWithoutTable(Path input) {
    return switch (BuildLockFile.readSelection(BuildLockFile.pathFor(input)).createdBy()) {
      case SYNC -> ChoiceSource.DELETED_TABLE;
      case EARLIER_SYNC -> ChoiceSource.LOCK;
      // Older syncs left no trace in the build lock, so look for their comments in the verified
      // file.
      case LOCK ->
          FileAccessTracker.exists(BuildLockFile.pathFor(input))
                  && !VerifiedComments.inputs(
                          ProjectDependencyFiles.readPrefix(
                              OutputFormat.REQUIREMENTS.beside(input), MOST_BYTES))
                      .isEmpty()
              ? ChoiceSource.LOCK
              : ChoiceSource.NONE;
    };
  }

  /// Whether the settings have a `[tool.asaman.sync]` table for this lock or requirements file.
  boolean hasTable() {
    return source == ChoiceSource.TABLE;
  }

  /// Whether `asaman sync` has ever run for this lock or requirements file.
  public boolean isSynced() {
    return source != ChoiceSource.NONE;
  }

  /// Whether `asaman sync` still manages this file. Deleting its table in the settings ends that.
  public boolean isManaged() {
    return source == ChoiceSource.TABLE || source == ChoiceSource.LOCK;
  }

  /// Whether the settings choose the published wheel of this `only-binary` package. In an older
  /// project, the build lock alone may do so.
  public boolean choosesPublished(ProjectName name) {
    return hasTable() || settings.onlyBinary().contains(name);
  }

  /// Whether a requirement leaves its version to the build lock, although this project makes all
  /// its choices in reviewed files.
  public boolean lacksPin(RequirementLine line) {
    return hasTable()
        && line.target() instanceof RequirementTarget.Named
        && DependencyToVerify.of(line).isEmpty();
  }

  /// Whether another revision of the project keeps its choices in the same file: the settings, or
  /// the build lock.
  public boolean storesChoicesLike(Path otherInput, ProjectConfig otherSettings) {
    return hasTable() == otherSettings.findSyncConfig(otherInput).isPresent();
  }

  /// Whether no sync has written files for the project yet. Its settings may have tables that were
  /// written by hand.
  boolean isNewProject() {
    return Stream.concat(
            Stream.of(input), rootSettings.syncConfigs().stream().map(SyncCommandConfig::input))
        .allMatch(file ->
            sourceWithoutTable(file) == ChoiceSource.NONE
                && !FileAccessTracker.exists(OutputFormat.REQUIREMENTS.beside(file)));
  }

  /// The folder that holds the project's `.venv`.
  public Path root() {
    Path beside = ProjectDependencyFiles.projectFolderOf(input);
    return source == ChoiceSource.LOCK
            || FileAccessTracker.isDirectory(VenvRedirect.follow(beside.resolve(".venv")))
        ? beside
        : ProjectRootFinder.find(input);
  }

  /// The default folder of the wheels. Older asaman versions kept them in the current folder.
  public Path output() {
    Path atRoot =
        (source == ChoiceSource.LOCK ? root() : ProjectRootFinder.find(input)).resolve("wheels");
    Path here = Path.of("wheels");
    boolean olderLayout =
        source == ChoiceSource.LOCK
            && !FileAccessTracker.exists(atRoot)
            && (FileAccessTracker.exists(here) || !input.startsWith(".."));
    return settings
        .option("--output")
        .map(Path::of)
        .orElse(olderLayout ? here : atRoot)
        .normalize();
  }

  /// Returns the saved groups, extras and `only-binary` packages, ignoring the command line.
  public DependencySelectionOptions storedChoice() {
    return switch (source) {
      case TABLE ->
          DependencySelectionOptions.of(rootSettings.findSyncConfig(input).orElseThrow(), settings);
      case DELETED_TABLE -> DependencySelectionOptions.DEFAULT;
      case LOCK, NONE -> choiceInLock();
    };
  }

  /// Returns the groups, extras and `only-binary` packages stored in the build lock. If `asaman
  /// lock` wrote that lock, every package with a pinned published wheel also counts as
  /// `only-binary`.
  private DependencySelectionOptions choiceInLock() {
    DependencySelectionOptions inLock = BuildLockFile.readSelection(BuildLockFile.pathFor(input));
    ParsedProjectFileCache files = new ParsedProjectFileCache(Map.of(), inLock.selection());
    return inLock.isSynced()
        ? inLock
        : files
            .lockOf(input)
            .tryRead()
            .filter(lock ->
                lock.locks().stream().anyMatch(target -> !target.publishedWheels().isEmpty()))
            .map(lock -> inLock.withOnlyBinaryFrom(lock.locks(), files.parse(input).allEntries()))
            .orElse(inLock);
  }

  public Path verifiedFile() {
    return OutputFormat.REQUIREMENTS.beside(input);
  }

  /// Rejects a name such as `uv.lock.txt`, whose outputs would overwrite those of `uv.lock`.
  public void requireOwnFiles() {
    List<Path> others =
        Stream.concat(
                rootSettings.syncConfigs().stream().map(SyncCommandConfig::input),
                BuildLockFile.findLockedInputs(input.resolveSibling("")).stream())
            .toList();
    for (Path other : others) {
      if (FileAccessTracker.exists(other)
          && !isSame(other, input)
          && (isSame(BuildLockFile.pathFor(other), BuildLockFile.pathFor(input))
              || isSame(OutputFormat.REQUIREMENTS.beside(other), verifiedFile()))) {
        throw AsamanException.badFile(
            input,
            Message.of("this file would share its generated files with " + other)
                .withDetail(
                    "asaman would write " + BuildLockFile.pathFor(input) + " and " + verifiedFile())
                .withHints(Hint.of("rename " + input + " or " + other)));
      }
    }
  }

  private static boolean isSame(Path file, Path other) {
    return PathCanonicalizer.resolveParent(file).equals(PathCanonicalizer.resolveParent(other));
  }
}
