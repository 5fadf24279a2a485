package org.asaman.sync.install;

import static org.asaman.formats.problem.AsamanException.refuseIf;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.asaman.engine.installer.Installer;
import org.asaman.formats.otherlocks.InstallPart;
import org.asaman.formats.project.LocalProjects;
import org.asaman.formats.project.RealPath;
import org.asaman.formats.requirements.LocalFolder;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.requirements.Release;
import org.asaman.formats.requirements.RequirementLine;
import org.asaman.formats.requirements.Target;
import org.asaman.proof.check.installed.EnvironmentDrift;
import org.asaman.proof.check.installed.OwnProject;
import org.asaman.proof.check.installed.VirtualEnvironment;
import org.asaman.sync.read.SyncRequest;

/// The user's own projects, which their installer would install from their folders.
///
/// @param unlisted the project itself, which may be installed though the lock does not list it.
///   Only uv always lists it
record OwnFolders(Optional<Path> unlisted, List<LocalFolder> all) {
  static OwnFolders of(SyncRequest request, InstallPart part, List<RequirementLine> lines) {
    List<LocalFolder> all = new ArrayList<>();
    for (RequirementLine line : lines) {
      if (line.target() instanceof Target.OwnProject own && !part.skips(line, request.root())) {
        own.folder().ifPresent(all::add);
      }
    }
    if (!part.noProject() && request.installer().installsUnlisted(request.root())) {
      all.add(new LocalFolder(request.root(), true));
    }
    return new OwnFolders(
        (part.noProject() || request.input().endsWith("uv.lock"))
            ? Optional.empty()
            : Optional.of(RealPath.of(request.root())),
        all.stream()
            .map(one -> new LocalFolder(RealPath.of(one.path()), one.editable()))
            .distinct()
            .toList());
  }

  /// Throws if only Poetry can install the project, and is missing.
  void requireTool(ProjectEnvironment place) {
    Path project = RealPath.of(place.request().root());
    List<LocalFolder> root = all.stream().filter(one -> one.path().equals(project)).toList();
    refuseIf(
        place.request().installer() == Installer.POETRY
            && place.tool().isEmpty()
            && !root.isEmpty()
            && Installer.needsPoetry(project)
            && (!place.exists()
                || installed(VirtualEnvironment.of(place.folder()), root).isEmpty()),
        "only Poetry can install your project, and it is not on PATH",
        "install Poetry, or add --no-install-project");
  }

  private List<Path> paths() {
    return Stream.concat(unlisted.stream(), all.stream().map(LocalFolder::path)).toList();
  }

  /// The same with the project itself, if it is among these older editable installs.
  OwnFolders keeping(List<Path> editable) {
    Stream<LocalFolder> more =
        editable.stream()
            .filter(path -> unlisted.equals(Optional.of(path)))
            .filter(path -> all.stream().noneMatch(one -> one.path().equals(path)))
            .map(path -> new LocalFolder(path, true));
    return new OwnFolders(unlisted, Stream.concat(all.stream(), more).toList());
  }

  boolean names(ProjectName name) {
    return all.stream().anyMatch(one -> LocalProjects.name(one.path()).equals(Optional.of(name)));
  }

  /// The files and folders whose change needs a new installation.
  Stream<Path> allSettings() {
    return all.stream()
        .flatMap(folder -> folder.editable() ? settings(folder) : Stream.of(folder.path()));
  }

  private static Stream<Path> settings(LocalFolder folder) {
    return Stream.of("pyproject.toml", "setup.py", "setup.cfg").map(folder.path()::resolve);
  }

  boolean has(VirtualEnvironment environment, Release release) {
    return environment
        .origin(release)
        .map(LocalFolder::path)
        .filter(paths()::contains)
        .filter(path -> LocalProjects.name(path).map(release.name()::equals).orElse(true))
        .isPresent();
  }

  List<LocalFolder> toInstall(VirtualEnvironment environment, EnvironmentDrift drift) {
    return all.stream()
        .filter(folder ->
            installed(environment, List.of(folder)).stream()
                .noneMatch(release ->
                    !drift.changed().containsKey(release)
                        && lastChange(folder)
                            <= environment.info(release).resolve("RECORD").toFile().lastModified()))
        .toList();
  }

  /// A copy also depends on every file. The time of a folder shows that one was added or removed.
  private static long lastChange(LocalFolder folder) {
    return (folder.editable() ? settings(folder) : OwnProject.entries(folder.path()))
        .mapToLong(file -> file.toFile().lastModified())
        .max()
        .orElse(0);
  }

  static List<Release> installed(VirtualEnvironment environment, List<LocalFolder> folders) {
    return environment.releases().stream()
        .filter(release -> environment.origin(release).filter(folders::contains).isPresent())
        .toList();
  }
}
