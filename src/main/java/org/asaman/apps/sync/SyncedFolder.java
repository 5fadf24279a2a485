package org.asaman.apps.sync;

import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.asaman.apps.generate.OutputFormat;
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

/// The output folder of a synced project. The project is found from the current folder, or else
/// from the one around the wheels. Files inside the folder have no say.
///
/// @param projects all inputs that have their wheels here
/// @param stated whether the project has a table in its settings
public record SyncedFolder(Path folder, Path root, List<SyncProject> projects, boolean stated) {

  /// The path may be missing, or no folder: what lies there must not decide how it is checked.
  public static Optional<SyncedFolder> find(Path named) {
    Path folder = named.normalize();
    Path absolute = folder.toAbsolutePath().normalize();
    Path parent = folder.resolve("..").normalize();
    boolean likely = folder.endsWith("wheels") || UserLocks.hasRecords(folder);
    try {
      List<SyncedFolder> found =
          new ArrayList<>(
              Stream.of(nearest(Path.of(""), absolute), nearest(parent, absolute))
                  .flatMap(List::stream)
                  .distinct()
                  .flatMap(root -> of(folder, root).stream())
                  .toList());
      if (likely && found.stream().noneMatch(SyncedFolder::stated)) {
        // Earlier versions kept the wheels of services/api/uv.lock in the current folder.
        below(folder, parent).ifPresent(found::add);
      }
      // Generated files could pose as a project without a table.
      return found.stream().min(Comparator.comparing(one -> !one.stated));
    } catch (AsamanException e) {
      if (likely) {
        throw e;
      }
      // The settings of a folder above must not stop the check of another target.
      return Optional.empty();
    }
  }

  /// The folders with generated files from here upwards, as far as the first that has a table.
  private static List<Path> nearest(Path start, Path outside) {
    List<Path> roots = new ArrayList<>();
    for (Path root : ProjectRoot.upwards(start)) {
      if (root.toAbsolutePath().normalize().startsWith(outside) || !Files.isReadable(root)) {
        continue;
      }
      if (!tables(root).isEmpty()) {
        roots.add(root);
        break;
      }
      if (!verifiedFiles(root).isEmpty() || !LockFile.lockedIn(root).isEmpty()) {
        roots.add(root);
      }
    }
    return roots;
  }

  private static Optional<SyncedFolder> below(Path folder, Path parent) {
    List<SyncedFolder> found =
        subfolders(parent)
            .filter(one -> !RealPath.of(one).equals(RealPath.of(folder)))
            .flatMap(one -> Stream.concat(Stream.of(one), subfolders(one)))
            .filter(root -> !verifiedFiles(root).isEmpty())
            .flatMap(root -> of(folder, root).stream())
            .filter(one ->
                one.projects.stream()
                    .anyMatch(project -> RealPath.of(project.output()).equals(RealPath.of(folder))))
            .toList();
    return found.stream()
        .findFirst()
        .map(first ->
            new SyncedFolder(
                folder,
                first.root,
                found.stream().flatMap(one -> one.projects.stream()).toList(),
                found.stream().anyMatch(SyncedFolder::stated)));
  }

  private static Optional<SyncedFolder> of(Path folder, Path root) {
    Predicate<Path> isFolder = output -> RealPath.of(output).equals(RealPath.of(folder));
    Config settings = Owners.settingsIn(root);
    List<SyncProject> all = SyncProject.in(root, settings);
    if (!tables(root).isEmpty()) {
      boolean named =
          SyncProject.withNested(root, settings).stream()
              .anyMatch(config ->
                  config.sync().stream()
                      .anyMatch(table -> isFolder.test(config.forInput(table.input()).output())));
      return named
          ? Optional.of(
              new SyncedFolder(
                  folder,
                  root,
                  all.stream()
                      .filter(one ->
                          one.basis() == SyncProject.Basis.SETTINGS && isFolder.test(one.output()))
                      .toList(),
                  true))
          : Optional.empty();
    }
    List<SyncProject> synced =
        all.stream().filter(one -> one.basis() != SyncProject.Basis.NEW).toList();
    boolean usual =
        isFolder.test(settings.option("--output").map(Path::of).orElse(root.resolve("wheels")));
    // Without a table, nothing but its wheels shows which folder an option named.
    return (usual && !verifiedFiles(root).isEmpty())
            || synced.stream()
                .anyMatch(one ->
                    isFolder.test(one.output())
                        || (UserLocks.hasRecords(folder) && holdsAll(folder, one.verifiedFile())))
        ? Optional.of(new SyncedFolder(folder, root, synced, false))
        : Optional.empty();
  }

  /// False if `asaman build` and `asaman-generate` made its files. Then each wheel is verified by
  /// itself.
  public boolean hasPlan() {
    return stated || !projects.isEmpty();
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
                projects.stream().map(SyncProject::input))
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
      Set<Hash> listed = ListedWheels.read(verified, folder).all();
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
    return SyncProject.withNested(root, Owners.settingsIn(root)).stream()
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
