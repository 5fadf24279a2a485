package org.asaman.sync.verify;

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
import org.asaman.engine.checkout.MadeFolders;
import org.asaman.engine.lockfile.LockFile;
import org.asaman.engine.records.RecordedWheel;
import org.asaman.engine.records.UserLocks;
import org.asaman.engine.store.Owners;
import org.asaman.formats.config.Config;
import org.asaman.formats.config.SyncTable;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.project.ProjectFiles;
import org.asaman.formats.project.ProjectRoot;
import org.asaman.formats.project.RealPath;
import org.asaman.formats.requirements.Hash;
import org.asaman.sync.read.ListedWheels;
import org.asaman.sync.read.ProjectFinder;
import org.asaman.sync.read.ProjectLayout;
import org.asaman.sync.verified.OutputFormat;

/// The output folder of a synced project. The project is found from the current folder, or else
/// from the one around the wheels. Files inside the folder have no say.
///
/// @param projects all inputs that have their wheels here
/// @param hasTables whether the project has a table in its settings
public record SyncedFolder(
    Path folder, Path root, List<ProjectLayout> projects, boolean hasTables) {

  private static final int DEEPEST_PROJECT = 4;

  /// The folder that a path names, and then the project's other output folders. The path may be
  /// missing, or no folder: what lies there must not decide how it is checked.
  public static List<SyncedFolder> find(Path named) {
    Path folder = named.normalize();
    boolean likely = folder.endsWith("wheels") || UserLocks.hasRecords(folder);
    try {
      // Generated files could pose as a project without a table, so the settings come first.
      Optional<SyncedFolder> found = byTable(folder, likely);
      return found.isPresent()
          ? Stream.concat(
                  Stream.of(found.get().folder),
                  outputs(found.get().root).stream()
                      .filter(other -> !isSame(other, found.get().folder)))
              .flatMap(one -> withTables(one, found.get().root).stream())
              .toList()
          : byGeneratedFiles(folder, likely).stream().toList();
    } catch (AsamanException e) {
      if (likely) {
        throw e;
      }
      // The settings of a folder above must not stop the check of another target.
      return List.of();
    }
  }

  private static Optional<SyncedFolder> byTable(Path folder, boolean likely) {
    Path parent = folder.resolve("..").normalize();
    Optional<Path> here =
        above(Path.of(""), folder).stream().filter(SyncedFolder::isRoot).findFirst();
    boolean mayBeShared =
        likely
            || (Files.isDirectory(folder)
                && Files.exists(ProjectRoot.upwards(parent).getLast().resolve(".git")));
    return here.flatMap(root -> withTables(folder, root))
        .or(() ->
            above(parent, folder).stream()
                .filter(SyncedFolder::isRoot)
                .findFirst()
                .flatMap(root -> withTables(folder, root)))
        // In a subfolder, `wheels` means those of the project.
        .or(() ->
            here.filter(_ -> Files.notExists(folder, LinkOption.NOFOLLOW_LINKS))
                .flatMap(root -> withTables(root.resolve(folder).normalize(), root)))
        .or(() ->
            mayBeShared
                ? below(parent, folder, DEEPEST_PROJECT).stream()
                    .filter(ProjectRoot::hasSettings)
                    .flatMap(root -> ofStranger(folder, root).stream())
                    .findFirst()
                : Optional.empty());
  }

  /// Another project of the repository may have settings that asaman cannot read.
  private static Optional<SyncedFolder> ofStranger(Path folder, Path root) {
    try {
      return withTables(folder, root);
    } catch (AsamanException _) {
      return Optional.empty();
    }
  }

  private static Optional<SyncedFolder> withTables(Path folder, Path root) {
    return outputs(root).stream().noneMatch(output -> isSame(output, folder))
        ? Optional.empty()
        : Optional.of(
            new SyncedFolder(
                folder,
                root,
                ProjectFinder.withTables(root).stream()
                    .filter(one -> isSame(one.output(), folder))
                    .toList(),
                true));
  }

  private static Optional<SyncedFolder> byGeneratedFiles(Path folder, boolean likely) {
    Path parent = folder.resolve("..").normalize();
    return Stream.of(above(Path.of(""), folder), above(parent, folder))
        .flatMap(roots -> roots.stream().takeWhile(root -> !isRoot(root)))
        .filter(root -> !verifiedFiles(root).isEmpty() || !LockFile.lockedIn(root).isEmpty())
        .flatMap(root -> withoutTables(folder, root).stream())
        .findFirst()
        .or(() -> likely ? ofServices(folder, parent) : Optional.empty());
  }

  /// Earlier versions kept the wheels of `services/api/uv.lock` in the current folder.
  private static Optional<SyncedFolder> ofServices(Path folder, Path parent) {
    List<SyncedFolder> found =
        below(parent, folder, 2).stream()
            .filter(root -> !verifiedFiles(root).isEmpty() && !isRoot(root))
            .flatMap(root -> withoutTables(folder, root).stream())
            .filter(
                one -> one.projects.stream().anyMatch(project -> isSame(project.output(), folder)))
            .toList();
    return found.stream()
        .findFirst()
        .map(first ->
            new SyncedFolder(
                folder,
                first.root,
                found.stream().flatMap(one -> one.projects.stream()).toList(),
                false));
  }

  private static Optional<SyncedFolder> withoutTables(Path folder, Path root) {
    Config settings = Owners.settingsIn(root);
    List<ProjectLayout> synced =
        ProjectFinder.in(root).stream().filter(ProjectLayout::isSynced).toList();
    boolean usual =
        isSame(settings.option("--output").map(Path::of).orElse(root.resolve("wheels")), folder);
    // Without a table, nothing but its wheels shows which folder an option named.
    return (usual && !verifiedFiles(root).isEmpty())
            || synced.stream()
                .anyMatch(one ->
                    isSame(one.output(), folder)
                        || (UserLocks.hasRecords(folder) && holdsAll(folder, one.verifiedFile())))
        ? Optional.of(new SyncedFolder(folder, root, synced, false))
        : Optional.empty();
  }

  /// A folder and those above it, but for those inside the wheels' own.
  private static List<Path> above(Path start, Path wheels) {
    return ProjectRoot.upwards(start).stream()
        .filter(root ->
            !root.toAbsolutePath().normalize().startsWith(wheels.toAbsolutePath().normalize())
                && Files.isReadable(root))
        .toList();
  }

  private static List<Path> below(Path top, Path wheels, int levels) {
    List<Path> found = new ArrayList<>();
    if (levels > 0) {
      subfolders(top)
          .filter(one -> !isSame(one, wheels) && !MadeFolders.includes(one))
          .forEach(one -> {
            found.add(one);
            found.addAll(below(one, wheels, levels - 1));
          });
    }
    return found;
  }

  private static List<Path> outputs(Path root) {
    return ProjectFinder.settingsIn(root).stream()
        .flatMap(config ->
            config.sync().stream()
                .map(table -> config.forInput(table.input()).output().normalize()))
        .distinct()
        .toList();
  }

  private static boolean isRoot(Path root) {
    return !tables(root).isEmpty();
  }

  private static boolean isSame(Path one, Path other) {
    return RealPath.of(one).equals(RealPath.of(other));
  }

  /// False if `asaman build` and `asaman-generate` made its files. Then each wheel is verified by
  /// itself.
  public boolean hasPlan() {
    return hasTables || !projects.isEmpty();
  }

  /// A path beside the settings that decide its verification.
  public Path settings() {
    return root.resolve("pyproject.toml");
  }

  /// The verified files of the project that no table or synced input accounts for.
  List<Path> otherVerifiedFiles() {
    Set<Path> known =
        Stream.concat(
                tables(root).stream().map(SyncTable::input).filter(Files::isRegularFile),
                projects.stream().map(ProjectLayout::input))
            .flatMap(input -> Stream.of(OutputFormat.values()).map(format -> format.beside(input)))
            .map(RealPath::ofEntry)
            .collect(Collectors.toSet());
    return Stream.concat(
            Stream.of(root), tables(root).stream().map(table -> table.input().resolveSibling("")))
        .flatMap(place -> verifiedFiles(place).stream())
        .distinct()
        .filter(file -> !known.contains(RealPath.ofEntry(file)))
        .toList();
  }

  /// For a file without a table: this folder, unless another one of the project has all its wheels.
  Path folderOf(Path verified) {
    return Stream.concat(Stream.of(folder), Stream.concat(subfolders(root), subfolders(folder)))
        .filter(one -> holdsAll(one, verified))
        .findFirst()
        .orElse(folder);
  }

  private static boolean holdsAll(Path folder, Path verified) {
    try {
      Set<Hash> listed = ListedWheels.read(verified, folder).allHashes();
      return !listed.isEmpty()
          && ProjectFiles.matching(folder, "*.whl").stream()
              .map(wheel -> new Hash("sha256", RecordedWheel.digest(wheel).hash()))
              .collect(Collectors.toSet())
              .containsAll(listed);
    } catch (AsamanException _) {
      return false; // the check of that file reports it
    }
  }

  private static List<SyncTable> tables(Path root) {
    return ProjectFinder.settingsIn(root).stream()
        .flatMap(config -> config.sync().stream())
        .toList();
  }

  private static List<Path> verifiedFiles(Path root) {
    return Stream.of(root, root.resolve("requirements"))
        .flatMap(place ->
            ProjectFiles.matching(place, "{verified-*.txt,pylock.verified*.toml}").stream())
        .toList();
  }

  private static Stream<Path> subfolders(Path folder) {
    return Stream.ofNullable(folder.toAbsolutePath().toFile().listFiles(File::isDirectory))
        .flatMap(Stream::of)
        .filter(one -> one.canRead() && !one.isHidden())
        .map(one -> folder.resolve(one.getName()))
        .sorted();
  }
}
