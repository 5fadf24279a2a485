package org.asaman.sync.write;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.asaman.check.buildsystem.StaticallyAnalyzedProject;
import org.asaman.check.buildsystem.UnwantedFolder;
import org.asaman.check.compare.filetree.DiskFileTree;
import org.asaman.check.compare.filetree.FileTree;
import org.asaman.check.compare.filetree.FileTreeWithRenamedPaths;
import org.asaman.formats.applock.PackageManager;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.problem.Message;
import org.asaman.formats.project.FirstPartyProjectDetector;
import org.asaman.formats.project.ProjectDependencyFiles;
import org.asaman.formats.requirements.PortablePath;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.requirements.Release;
import org.asaman.formats.requirements.Version;
import org.asaman.formats.snapshot.FileAccessTracker;
import org.asaman.formats.snapshot.InputFile;
import org.asaman.formats.toml.TomlTableReader;
import org.asaman.host.cache.DiskCacheStore;
import org.asaman.host.checkout.GeneratedDirectoryDetector;
import org.asaman.host.project.ProjectPythonFinder;
import org.asaman.sync.log.SyncLog;
import org.asaman.sync.read.ProjectGit;

/// Predicts whether the wheel folder ends up in the sdist or the wheel of the project around it. It
/// reads the project's build settings, and runs no backend.
public final class OwnPackageCheck {
  /// The files that decide what a backend packs.
  private static final List<String> SETTINGS_FILES =
      Stream.concat(
              StaticallyAnalyzedProject.FILES_TO_PREFETCH.stream(),
              Stream.of("hatch.toml", "Cargo.toml"))
          .toList();

  /// How many levels of the project are listed. That is enough to find `src/NAME/__init__.py`.
  private static final int MAX_DEPTH = 2;

  private final Path project;
  private final Path folder;
  private final ProjectGit git;

  /// The nearest `.gitignore` in the project's folder or above it. hatchling reads no other.
  private final Optional<Path> ignoreFile;

  private OwnPackageCheck(Path project, Path folder, Map<String, String> environment) {
    this.project = project;
    this.folder = folder;
    this.git = new ProjectGit(project, environment);
    this.ignoreFile =
        ProjectPythonFinder.projectFolders(project.resolve("pyproject.toml")).stream()
            .map(parent -> parent.resolve(".gitignore"))
            .filter(FileAccessTracker::isRegularFile)
            .findFirst();
  }

  /// Returns the check for the nearest project that contains the wheel folder, if there is one.
  public static Optional<OwnPackageCheck> of(Path wheelFolder, Map<String, String> environment) {
    Path folder = wheelFolder.toAbsolutePath().normalize();
    return ProjectPythonFinder.projectFolders(folder).stream()
        .filter(parent ->
            Stream.of("pyproject.toml", "setup.py")
                .map(parent::resolve)
                .anyMatch(FileAccessTracker::isRegularFile))
        .findFirst()
        .filter(_ -> Files.isDirectory(folder))
        .map(project -> new OwnPackageCheck(project, folder, environment));
  }

  /// Warns after a sync. A warning is repeated only after the wheels or the build settings have
  /// changed, or while the project cannot be built.
  void warnAfterSync(boolean hasNewWheels, DiskCacheStore store, SyncLog log) {
    Digest key = Digest.ofUtf8("checked build settings 1\n" + folder);
    String settings =
        Digest.ofUtf8(
                Stream.concat(SETTINGS_FILES.stream().map(project::resolve), ignoreFile.stream())
                    .map(file ->
                        FileAccessTracker.isRegularFile(file)
                            ? ProjectDependencyFiles.readText(file)
                            : "")
                    .collect(Collectors.joining("\0")))
            .hash();
    if (hasNewWheels || !store.findText(key).equals(Optional.of(settings))) {
      Findings findings = inspect(GitView.AS_IT_IS);
      findings.all().forEach(log.console()::warn);
      store.putValue(key, findings.brokenBuild().isPresent() ? "" : settings);
    }
  }

  /// Returns a warning for each way in which the folder affects the project's package.
  public List<Message> warnings() {
    return inspect(GitView.AS_IT_IS).all();
  }

  /// Returns the settings that become necessary once git no longer ignores the folder.
  List<Hint> hintsBeforeCommitting() {
    return inspect(GitView.AS_IT_IS).packed().isPresent()
        ? List.of()
        : inspect(GitView.NOTHING_IGNORED).packed().map(Message::hints).orElse(List.of());
  }

  private enum GitView {
    AS_IT_IS,
    NOTHING_IGNORED
  }

  private record Findings(Optional<Message> brokenBuild, Optional<Message> packed) {
    static final Findings NONE = new Findings(Optional.empty(), Optional.empty());

    List<Message> all() {
      return Stream.concat(brokenBuild.stream(), packed.stream()).toList();
    }
  }

  private Findings inspect(GitView view) {
    try {
      if (!isPackage()) {
        return Findings.NONE;
      }
      FileTree files = listFiles(view);
      String path = PortablePath.relativize(project, folder);
      List<String> contents = List.copyOf(files.pathsUnder(path + "/"));
      Set<Path> ignored =
          view == GitView.AS_IT_IS
              ? git.ignored(contents.stream().map(project::resolve).toList()).keySet()
              : Set.of();
      UnwantedFolder unwanted =
          new UnwantedFolder(
              path,
              contents.stream().filter(file -> !ignored.contains(project.resolve(file))).toList());
      StaticallyAnalyzedProject analysis =
          StaticallyAnalyzedProject.analyze(
              files,
              new Release(
                  FirstPartyProjectDetector.readName(project).orElse(ProjectName.of("project")),
                  Version.parse("0")));
      return new Findings(
          analysis.checkPackageDiscovery(unwanted), analysis.checkLeavesOut(unwanted));
    } catch (AsamanException | IllegalArgumentException _) {
      // The backend reports its own invalid settings, and a sync may not need them at all.
      return Findings.NONE;
    }
  }

  /// Whether the project is built at all. A package manager's setting decides, or else the presence
  /// of a build system.
  private boolean isPackage() {
    Path file = project.resolve("pyproject.toml");
    TomlTableReader pyproject =
        InputFile.of(file).isRegularFile()
            ? TomlTableReader.read(file, TomlTableReader.MAX_LOCK_BYTES)
            : TomlTableReader.parse("", "");
    return Stream.of(PackageManager.values())
        .flatMap(manager ->
            manager.readPackageMode(pyproject.tableAt("tool." + manager.executableName())).stream())
        .findFirst()
        .orElseGet(() ->
            pyproject.has("build-system") || Files.isRegularFile(project.resolve("setup.py")));
  }

  /// Lists the top of the project and the wheel folder, with the nearest `.gitignore` as the
  /// project's own.
  private FileTree listFiles(GitView view) {
    Path top = ignoreFile.map(Path::getParent).orElse(project);
    FileTree tree =
        DiskFileTree.scanTrusted(
            top,
            directory ->
                !folder.startsWith(directory)
                    && (!directory.startsWith(project)
                        || directory.getNameCount() > project.getNameCount() + MAX_DEPTH
                        || directory.toFile().isHidden()
                        || GeneratedDirectoryDetector.isGenerated(directory)));
    NavigableMap<String, String> paths =
        new TreeMap<>(
            FileTreeWithRenamedPaths.ofSubdirectory(
                    tree, top.equals(project) ? "" : PortablePath.relativize(top, project) + "/")
                .originalPaths());
    paths.remove(".gitignore");
    if (view == GitView.AS_IT_IS && tree.hasFile(".gitignore")) {
      paths.put(".gitignore", ".gitignore");
    }
    return new FileTreeWithRenamedPaths(tree, paths);
  }
}
