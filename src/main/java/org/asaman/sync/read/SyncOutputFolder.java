package org.asaman.sync.read;

import java.io.File;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.asaman.build.request.BuildRequest;
import org.asaman.formats.config.ProjectConfig;
import org.asaman.formats.config.SettingKey;
import org.asaman.formats.config.SyncCommandConfig;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.ExceptionTranslator;
import org.asaman.formats.project.BuildLockPaths;
import org.asaman.formats.project.PathCanonicalizer;
import org.asaman.formats.project.ProjectDependencyFiles;
import org.asaman.formats.project.ProjectRootFinder;
import org.asaman.formats.requirements.Hash;
import org.asaman.host.checkout.GeneratedDirectoryDetector;
import org.asaman.host.files.SettingsFiles;
import org.asaman.host.project.BuildOutputFolders;
import org.asaman.host.project.WheelWithBuildRecord;
import org.asaman.sync.verifiedfile.OutputFormat;

/// The wheel output folder of a synced project. asaman searches for the project from the current
/// folder, and then from the output folder's parent. It ignores settings inside the output folder.
///
/// @param projects the lock or requirements files whose wheels are in this folder
/// @param isSynced true if `asaman sync` wrote the folder, so that every file in it must belong to
///   a project. If `asaman build` wrote it, each wheel is verified by itself
public record SyncOutputFolder(
    Path folder, Path root, List<ProjectLayout> projects, boolean isSynced) {
  private static final int MAX_SEARCH_DEPTH = 4;

  /// Finds the wheel folder at `path`, and the project's other wheel folders. `path` may be missing
  /// or a plain file, so that a pull request cannot skip the check by replacing the folder.
  public static List<SyncOutputFolder> find(Path path) {
    Path folder = path.normalize();
    boolean isLikelyOutput =
        folder.endsWith("wheels") || BuildOutputFolders.hasBuildRecords(folder);
    try {
      // Trust the settings first, as edited generated files could otherwise select a weaker check.
      Optional<SyncOutputFolder> found = findByTable(folder, isLikelyOutput);
      return found.isPresent()
          ? Stream.concat(
                  Stream.of(found.get().folder),
                  outputs(found.get().root).stream()
                      .filter(other -> !isSamePath(other, found.get().folder)))
              .flatMap(output -> withTables(output, found.get().root).stream())
              .toList()
          : findByGeneratedFiles(folder, isLikelyOutput).stream().toList();
    } catch (AsamanException e) {
      if (isLikelyOutput) {
        throw e;
      }
      // Broken settings in a parent folder must not stop the check of an unrelated path.
      return List.of();
    }
  }

  /// Returns the verified files that may list the wheels of a folder: those of its projects, and
  /// those beside it.
  public static List<Path> verifiedFilesOf(Path folder) {
    return Stream.concat(
            ExceptionTranslator.tryGet(() -> find(folder)).orElse(List.of()).stream()
                .flatMap(found -> found.projects.stream())
                .map(ProjectLayout::verifiedFile)
                .filter(Files::isRegularFile),
            ProjectDependencyFiles.glob(folder.resolve("..").normalize(), "verified-*.txt")
                .stream())
        .distinct()
        .toList();
  }

  /// Returns the wheel folders that the settings of the enclosing project name. They need not
  /// exist.
  public static List<Path> ofCurrentProject() {
    return ProjectRootFinder.ancestorsInRepository(Path.of("")).stream()
        .filter(root -> Files.isReadable(root) && ProjectRootFinder.hasSettings(root))
        .findFirst()
        .map(SyncOutputFolder::outputs)
        .orElse(List.of());
  }

  private static Optional<SyncOutputFolder> findByTable(Path folder, boolean isLikelyOutput) {
    Path parent = folder.resolve("..").normalize();
    Optional<Path> currentRoot =
        ancestors(Path.of(""), folder).stream().filter(SyncOutputFolder::hasSyncTable).findFirst();
    boolean mayBeShared =
        isLikelyOutput || (Files.isDirectory(folder) && ProjectRootFinder.isInRepository(parent));
    return currentRoot
        .flatMap(root -> withTables(folder, root))
        .or(() ->
            ancestors(parent, folder).stream()
                .filter(SyncOutputFolder::hasSyncTable)
                .findFirst()
                .flatMap(root -> withTables(folder, root)))
        // When run in a subfolder, a missing path such as `wheels` is relative to the project root.
        .or(() ->
            currentRoot
                .filter(_ -> Files.notExists(folder, LinkOption.NOFOLLOW_LINKS))
                .flatMap(root -> withTables(root.resolve(folder).normalize(), root)))
        .or(() ->
            mayBeShared
                ? descendants(parent, folder, MAX_SEARCH_DEPTH).stream()
                    .filter(ProjectRootFinder::hasSettings)
                    // Ignore errors here, as the invalid settings may belong to another project in
                    // the repository.
                    .flatMap(root ->
                        ExceptionTranslator.tryFind(() -> withTables(folder, root)).stream())
                    .findFirst()
                : Optional.empty());
  }

  private static Optional<SyncOutputFolder> withTables(Path folder, Path root) {
    return outputs(root).stream().noneMatch(output -> isSamePath(output, folder))
        ? Optional.empty()
        : Optional.of(
            new SyncOutputFolder(
                folder,
                root,
                ProjectFinder.withTables(root).stream()
                    .filter(project -> isSamePath(project.output(), folder))
                    .toList(),
                /* isSynced= */ true));
  }

  private static Optional<SyncOutputFolder> findByGeneratedFiles(
      Path folder, boolean isLikelyOutput) {
    Path parent = folder.resolve("..").normalize();
    return Stream.of(ancestors(Path.of(""), folder), ancestors(parent, folder))
        .flatMap(roots -> roots.stream().takeWhile(root -> !hasSyncTable(root)))
        .filter(root ->
            !verifiedFiles(root).isEmpty() || !BuildLockPaths.findLockedInputs(root).isEmpty())
        .flatMap(root -> withoutTables(folder, root).stream())
        .findFirst()
        .or(() -> isLikelyOutput ? findInSubprojects(folder, parent) : Optional.empty());
  }

  /// Finds subprojects such as `services/api`, that have no table, and wheels at the top level.
  private static Optional<SyncOutputFolder> findInSubprojects(Path folder, Path parent) {
    List<SyncOutputFolder> found =
        descendants(parent, folder, 2).stream()
            .filter(root -> !verifiedFiles(root).isEmpty() && !hasSyncTable(root))
            .flatMap(root -> withoutTables(folder, root).stream())
            .filter(candidate ->
                candidate.projects.stream()
                    .anyMatch(project -> isSamePath(project.output(), folder)))
            .toList();
    return found.stream()
        .findFirst()
        .map(first ->
            new SyncOutputFolder(
                folder,
                first.root,
                found.stream().flatMap(candidate -> candidate.projects.stream()).toList(),
                /* isSynced= */ true));
  }

  private static Optional<SyncOutputFolder> withoutTables(Path folder, Path root) {
    ProjectConfig settings = SettingsFiles.in(root);
    List<ProjectLayout> synced =
        ProjectFinder.in(root).stream().filter(ProjectLayout::isSynced).toList();
    boolean isDefault =
        isSamePath(
            settings.option(SettingKey.OUTPUT).map(Path::of).orElse(root.resolve("wheels")),
            folder);
    // Without a table, `--output` is not saved, so recognise the folder by the wheels in it.
    return (isDefault && !verifiedFiles(root).isEmpty())
            || synced.stream()
                .anyMatch(project ->
                    isSamePath(project.output(), folder)
                        || (BuildOutputFolders.hasBuildRecords(folder)
                            && hasAllWheels(folder, project.verifiedFile())))
        ? Optional.of(new SyncOutputFolder(folder, root, synced, !synced.isEmpty()))
        : Optional.empty();
  }

  /// Returns `start` and its readable ancestors, except for the wheel folder and its subfolders.
  private static List<Path> ancestors(Path start, Path wheels) {
    return ProjectRootFinder.ancestorsInRepository(start).stream()
        .filter(root ->
            !root.toAbsolutePath().normalize().startsWith(wheels.toAbsolutePath().normalize())
                && Files.isReadable(root))
        .toList();
  }

  private static List<Path> descendants(Path top, Path wheels, int levels) {
    List<Path> found = new ArrayList<>();
    if (levels > 0) {
      subfolders(top)
          .filter(
              child -> !isSamePath(child, wheels) && !GeneratedDirectoryDetector.isGenerated(child))
          .forEach(child -> {
            found.add(child);
            found.addAll(descendants(child, wheels, levels - 1));
          });
    }
    return found;
  }

  /// Returns the wheel folders that the settings in `root` name. They need not exist.
  public static List<Path> outputs(Path root) {
    return ProjectFinder.settingsIn(root).stream()
        .flatMap(config ->
            config.syncConfigs().stream()
                .map(table -> config.forInput(table.input()).output().normalize()))
        .distinct()
        .toList();
  }

  private static boolean hasSyncTable(Path root) {
    return !tables(root).isEmpty();
  }

  private static boolean isSamePath(Path first, Path second) {
    return PathCanonicalizer.of(first).equals(PathCanonicalizer.of(second));
  }

  /// Whether a build would add wheels to this folder that `verify wheels` rejects, because they are
  /// not from one of the synced lock or requirements files.
  public boolean rejectsWheelsOf(BuildRequest build) {
    return isSynced
        && isSamePath(folder, build.settings().output())
        && (!build.projects().isEmpty()
            || !build.sdists().isEmpty()
            || build.requirements().stream().anyMatch(file -> !isSyncedInput(file)));
  }

  private boolean isSyncedInput(Path file) {
    return projects.stream().anyMatch(project -> isSamePath(project.input(), file));
  }

  /// Returns the path from which to search for the project's settings. The file need not exist.
  public Path settings() {
    return root.resolve("pyproject.toml");
  }

  /// Returns the verified files that belong to no synced lock or requirements file.
  public List<Path> otherVerifiedFiles() {
    Set<Path> known =
        Stream.concat(
                tables(root).stream().map(SyncCommandConfig::input).filter(Files::isRegularFile),
                projects.stream().map(ProjectLayout::input))
            .flatMap(input ->
                Stream.concat(
                    Stream.of(OutputFormat.values()).map(format -> format.beside(input)),
                    OutputFormat.productionFileOf(input).stream()))
            .map(PathCanonicalizer::resolveParent)
            .collect(Collectors.toSet());
    return Stream.concat(
            Stream.of(root), tables(root).stream().map(table -> table.input().resolveSibling("")))
        .flatMap(parent -> verifiedFiles(parent).stream())
        .distinct()
        .filter(file -> !known.contains(PathCanonicalizer.resolveParent(file)))
        .toList();
  }

  /// Returns the folder that holds all wheels of a verified file; by default, this folder.
  public Path folderOf(Path verified) {
    return Stream.concat(Stream.of(folder), Stream.concat(subfolders(root), subfolders(folder)))
        .filter(candidate -> hasAllWheels(candidate, verified))
        .findFirst()
        .orElse(folder);
  }

  private static boolean hasAllWheels(Path folder, Path verified) {
    try {
      Set<Hash> listed = VerifiedFileIndex.read(verified, folder).allHashes();
      return !listed.isEmpty()
          && ProjectDependencyFiles.glob(folder, "*.whl").stream()
              .map(wheel -> Hash.sha256(WheelWithBuildRecord.hashWheel(wheel).hash()))
              .collect(Collectors.toSet())
              .containsAll(listed);
    } catch (AsamanException _) {
      return false; // The verified file's own check reports this error.
    }
  }

  private static List<SyncCommandConfig> tables(Path root) {
    return ProjectFinder.settingsIn(root).stream()
        .flatMap(config -> config.syncConfigs().stream())
        .toList();
  }

  private static List<Path> verifiedFiles(Path root) {
    return Stream.of(root, root.resolve("requirements"))
        .flatMap(parent ->
            ProjectDependencyFiles.glob(parent, "{verified-*.txt,pylock.verified*.toml}").stream())
        .toList();
  }

  private static Stream<Path> subfolders(Path folder) {
    return Stream.ofNullable(folder.toAbsolutePath().toFile().listFiles(File::isDirectory))
        .flatMap(Stream::of)
        .filter(child -> child.canRead() && !child.isHidden())
        .map(child -> folder.resolve(child.getName()))
        .sorted();
  }
}
