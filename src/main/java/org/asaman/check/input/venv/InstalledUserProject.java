package org.asaman.check.input.venv;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.asaman.check.buildsystem.StaticallyAnalyzedProject;
import org.asaman.check.buildsystem.metadata.PartiallyKnownList;
import org.asaman.check.compare.filetree.DiskFileTree;
import org.asaman.formats.archive.ArchiveMemberPaths;
import org.asaman.formats.project.FirstPartyProjectDetector;
import org.asaman.formats.project.PathCanonicalizer;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.requirements.Release;
import org.asaman.formats.requirements.UrlOrPathRequirement;
import org.asaman.formats.snapshot.FileAccessTracker;
import org.asaman.formats.wheel.FileKind;
import org.asaman.formats.wheel.InstalledLayout;
import org.asaman.host.checkout.GeneratedDirectoryDetector;
import org.asaman.host.concurrent.Lazy;

/// One of the user's own projects, installed into a virtual environment from a local directory.
public record InstalledUserProject(
    InstalledDistInfo distInfo, Path directory, StaticallyAnalyzedProject analyzedProject) {
  /// Returns the installed packages that come from the user's own project directories.
  static List<InstalledUserProject> findAll(VirtualEnvironment environment) {
    // Any package can claim a local directory in its `direct_url.json`, so the user's project files
    // must confirm the directory and the name.
    FirstPartyProjectDetector projectDetector =
        new FirstPartyProjectDetector(Path.of(""), environment.root().normalize());
    Supplier<Optional<LockedProjectDependencies>> lock =
        new Lazy<>(() -> LockedProjectDependencies.findForEnvironment(environment));
    return environment.packages().stream()
        .flatMap(distInfo -> fromDistInfo(distInfo, projectDetector, lock).stream())
        .filter(project -> !project.directory().startsWith(environment.realRoot()))
        .toList();
  }

  private static Optional<InstalledUserProject> fromDistInfo(
      InstalledDistInfo distInfo,
      FirstPartyProjectDetector projectDetector,
      Supplier<Optional<LockedProjectDependencies>> lock) {
    ProjectName name = distInfo.release().name();
    Optional<UrlOrPathRequirement> claimedSource = distInfo.readSourceDirectory();
    boolean isEditable = claimedSource.filter(UrlOrPathRequirement::editable).isPresent();
    return claimedSource
        .flatMap(directUrl -> directUrl.resolveFolder(Path.of("")))
        .map(PathCanonicalizer::of)
        .filter(directory ->
            projectDetector.isInWorkspace(directory)
                || projectDetector.isUvSource(directory)
                || lock.get()
                    .filter(lockedPackages -> lockedPackages.hasLocalProjectAt(name, directory))
                    .isPresent()
                || (projectDetector.isInsideProject(directory)
                    && lock.get()
                        .map(lockedPackages -> lockedPackages.mayInstallFromDirectory(name))
                        .orElse(isEditable)))
        .filter(directory ->
            StaticallyAnalyzedProject.PROJECT_FILE_NAMES.stream()
                .map(directory::resolve)
                .anyMatch(FileAccessTracker::exists))
        .map(directory -> read(distInfo, directory))
        .filter(project ->
            project.analyzedProject.declaresReleaseName()
                || (project.hasDynamicName()
                    && lock.get()
                        .map(lockedPackages -> lockedPackages.findLockedVersions(name).isEmpty())
                        .orElse(true)));
  }

  private static InstalledUserProject read(InstalledDistInfo distInfo, Path directory) {
    DiskFileTree files =
        DiskFileTree.scanTrusted(directory, InstalledUserProject::isGeneratedDirectory);
    return new InstalledUserProject(
        distInfo, directory, StaticallyAnalyzedProject.analyze(files, distInfo.release()));
  }

  /// Lists a project's files and the directories that contain them. Skips `.git`, caches and
  /// virtual environments.
  public static Stream<Path> listFilesAndDirectories(Path directory) {
    DiskFileTree files =
        DiskFileTree.scanTrusted(directory, InstalledUserProject::isGeneratedDirectory);
    return files.paths().stream()
        .map(files::toDiskPath)
        .flatMap(file ->
            Stream.iterate(
                file,
                ancestor -> ancestor != null && ancestor.startsWith(directory),
                Path::getParent))
        .distinct();
  }

  private static boolean isGeneratedDirectory(Path directory) {
    return directory.endsWith(".git") || GeneratedDirectoryDetector.isGenerated(directory);
  }

  private boolean hasDynamicName() {
    return analyzedProject.metadata().name().isEmpty()
        && analyzedProject.files().hasFile("setup.py");
  }

  public Release release() {
    return distInfo.release();
  }

  /// Returns true if `path` is part of the project's source code, as opposed to a virtual
  /// environment, cache or archive in the project directory.
  ///
  /// @param excludedWheelhouse a directory of third-party wheels to treat as outside the project
  public boolean contains(Path path, Optional<Path> excludedWheelhouse) {
    if (!path.isAbsolute()
        || !path.equals(path.normalize())
        || PathCanonicalizer.passesThroughProc(path)
        || Stream.iterate(path, Objects::nonNull, Path::getParent)
            .map(PathCanonicalizer::of)
            .anyMatch(ancestor ->
                !directory.startsWith(ancestor) && VirtualEnvironment.isEnvironment(ancestor))) {
      return false;
    }
    Path realPath =
        PathCanonicalizer.of(
            Stream.iterate(path, Objects::nonNull, Path::getParent)
                .filter(Files::exists)
                .findFirst()
                .orElse(path));
    return realPath.startsWith(directory)
        && (Files.isDirectory(realPath)
            || ArchiveMemberPaths.toModulePath(String.valueOf(realPath.getFileName())).isPresent())
        && Stream.iterate(realPath, ancestor -> !ancestor.equals(directory), Path::getParent)
            .noneMatch(ancestor ->
                isGeneratedDirectory(ancestor)
                    || excludedWheelhouse.map(PathCanonicalizer::of).equals(Optional.of(ancestor)));
  }

  /// Returns true if the project declares the entry point, or if its build script could generate
  /// it.
  ///
  /// @param entryPoint a line such as `[console_scripts] tool = pkg.cli:main`
  public boolean mayDefineEntryPoint(String entryPoint) {
    PartiallyKnownList<String> declaredEntryPoints = analyzedProject.metadata().entryPoints();
    // If a build script computes the entry points, accept any that refers to one of the project's
    // modules.
    String module = entryPoint.replaceFirst("^.*? = ([^:\\[]*).*", "$1").replace('.', '/');
    return declaredEntryPoints.possibleItems().contains(entryPoint)
        || (declaredEntryPoints.mayHaveUnknownItems()
            && Stream.of(".py", "/__init__.py")
                .flatMap(suffix ->
                    analyzedProject.predictedContents().findSourcePath(module + suffix).stream())
                .anyMatch(analyzedProject.files()::hasFile));
  }

  /// Returns the source files that a file in the wheel may have been copied from, such as
  /// `src/pkg/a.py` for `pkg/a.py`.
  public Stream<String> findCandidateSources(String pathInWheel) {
    String pathSuffix = "/" + InstalledLayout.withoutScheme(pathInWheel);
    Optional<String> predictedSource =
        analyzedProject
            .predictedContents()
            .findSourcePath(pathInWheel)
            .filter(analyzedProject.files()::hasFile);
    return predictedSource.isEmpty()
            && analyzedProject.predictedContents().isIncomplete()
            && !FileKind.runsAtPythonStartup(pathInWheel)
        ? analyzedProject.files().paths().stream().filter(path -> ("/" + path).endsWith(pathSuffix))
        : predictedSource.stream();
  }
}
