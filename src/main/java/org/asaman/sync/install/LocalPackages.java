package org.asaman.sync.install;

import static org.asaman.formats.problem.AsamanException.throwUsageIf;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.asaman.check.input.venv.VirtualEnvironment;
import org.asaman.formats.applock.PackageInstallFilter;
import org.asaman.formats.applock.PackageManager;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.project.FirstPartyProjectDetector;
import org.asaman.formats.project.PathCanonicalizer;
import org.asaman.formats.requirements.LocalProjectFolder;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.requirements.Release;
import org.asaman.formats.requirements.RequirementLine;
import org.asaman.formats.requirements.RequirementTarget;
import org.asaman.sync.read.OwnProjects;
import org.asaman.sync.read.SyncRequest;

/// The user's own projects, which are installed from local folders instead of from wheels.
///
/// @param root the project's own folder, unless the lock already lists it, as `uv.lock` does, or
///   `--no-install-project` excludes it
record LocalPackages(Optional<Path> root, List<LocalProjectFolder> folders) {
  static LocalPackages of(
      SyncRequest request,
      PackageInstallFilter part,
      List<RequirementLine> lines,
      boolean editable) {
    List<LocalProjectFolder> folders = new ArrayList<>();
    for (RequirementLine line : lines) {
      if (line.target() instanceof RequirementTarget.WorkspaceProject project
          && !part.isExcludedProject(line, request.root())) {
        project.folder().ifPresent(folders::add);
      }
    }
    if (!part.noInstallProject() && OwnProjects.installsUnlistedRoot(request)) {
      folders.add(LocalProjectFolder.editableAt(request.root()));
    }
    return new LocalPackages(
        (part.noInstallProject() || PackageManager.UV.isProjectLock(request.input()))
            ? Optional.empty()
            : Optional.of(PathCanonicalizer.of(request.root())),
        folders.stream()
            .map(folder ->
                new LocalProjectFolder(
                    PathCanonicalizer.of(folder.path()), editable && folder.editable()))
            .distinct()
            .toList());
  }

  /// Throws if only the package manager can install the root project, and it is not on `PATH`.
  void requireIfNeeded(EnvironmentAdapter.RootInstaller installer, ProjectEnvironment environment) {
    Path project = PathCanonicalizer.of(environment.request().root());
    List<LocalProjectFolder> roots =
        folders.stream().filter(folder -> folder.path().equals(project)).toList();
    throwUsageIf(
        environment.tool().isEmpty()
            && !roots.isEmpty()
            && installer.isRequired().test(project)
            && (!environment.exists()
                || installed(VirtualEnvironment.of(environment.folder()), roots).isEmpty()),
        "only " + installer.name() + " can install your project, and it is not on PATH",
        Hint.of("install " + installer.name() + ", or pass `--no-install-project`"));
  }

  private List<Path> paths() {
    return Stream.concat(root.stream(), folders.stream().map(LocalProjectFolder::path)).toList();
  }

  /// Returns a copy that includes the root project if `setup.py develop` has installed it.
  LocalPackages withLegacy(List<Path> projects) {
    Stream<LocalProjectFolder> legacy =
        projects.stream()
            .filter(path -> root.equals(Optional.of(path)))
            .filter(path -> folders.stream().noneMatch(folder -> folder.path().equals(path)))
            .map(LocalProjectFolder::editableAt);
    return new LocalPackages(root, Stream.concat(folders.stream(), legacy).toList());
  }

  boolean hasName(ProjectName name) {
    return folders.stream()
        .anyMatch(
            folder -> FirstPartyProjectDetector.readName(folder.path()).equals(Optional.of(name)));
  }

  boolean has(VirtualEnvironment environment, Release release) {
    return environment
        .findSourceDirectory(release)
        .map(LocalProjectFolder::path)
        .filter(paths()::contains)
        .filter(path ->
            FirstPartyProjectDetector.readName(path).map(release.name()::equals).orElse(true))
        .isPresent();
  }

  static List<Release> installed(VirtualEnvironment environment, List<LocalProjectFolder> folders) {
    return environment.releases().stream()
        .filter(release ->
            environment.findSourceDirectory(release).filter(folders::contains).isPresent())
        .toList();
  }
}
