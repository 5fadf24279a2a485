package org.asaman.proof.check.installed;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.asaman.engine.host.concurrent.Lazy;
import org.asaman.engine.source.checkout.GeneratedDirectoryDetector;
import org.asaman.formats.project.FirstPartyProjectDetector;
import org.asaman.formats.project.PathCanonicalizer;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.requirements.Release;
import org.asaman.formats.requirements.UrlOrPathRequirement;
import org.asaman.proof.model.FileExecutionRisk;
import org.asaman.proof.project.PartiallyKnownList;
import org.asaman.proof.project.StaticallyAnalyzedProject;
import org.asaman.proof.tree.ArchiveMemberPaths;
import org.asaman.proof.tree.DiskFileTree;

/// A project of the user's that is installed from its folder.
public record InstalledFirstPartyProject(
    InstalledDistInfo installed, Path folder, StaticallyAnalyzedProject settings) {
  /// The installer's note only says where to look. The user's files must confirm both the folder
  /// and the name.
  static List<InstalledFirstPartyProject> in(VirtualEnvironment environment) {
    FirstPartyProjectDetector local =
        new FirstPartyProjectDetector(Path.of(""), environment.root().normalize());
    Supplier<Optional<ProjectLockedPackages>> lock =
        new Lazy<>(() -> ProjectLockedPackages.of(environment));
    return environment.packages().stream()
        .flatMap(installed -> of(installed, local, lock).stream())
        .filter(project -> !project.folder().startsWith(environment.realRoot()))
        .toList();
  }

  private static Optional<InstalledFirstPartyProject> of(
      InstalledDistInfo installed,
      FirstPartyProjectDetector local,
      Supplier<Optional<ProjectLockedPackages>> lock) {
    ProjectName name = installed.release().name();
    Optional<UrlOrPathRequirement> origin = installed.origin();
    boolean editable = origin.filter(UrlOrPathRequirement::editable).isPresent();
    return origin
        .flatMap(note -> note.resolveFolder(Path.of("")))
        .map(PathCanonicalizer::of)
        .filter(folder ->
            local.isInWorkspace(folder)
                || local.isUvSource(folder)
                || lock.get().filter(one -> one.hasFolder(name, folder)).isPresent()
                || (local.isInsideProject(folder)
                    && lock.get().map(one -> one.hasOwn(name)).orElse(editable)))
        .filter(folder ->
            StaticallyAnalyzedProject.SETTINGS.stream()
                .map(folder::resolve)
                .anyMatch(Files::exists))
        .map(folder -> read(installed, folder))
        .filter(project ->
            project.settings.declaresRelease()
                || (project.computesName()
                    && lock.get().map(one -> one.pins(name).isEmpty()).orElse(true)));
  }

  private static InstalledFirstPartyProject read(InstalledDistInfo installed, Path folder) {
    DiskFileTree files = DiskFileTree.trusted(folder, InstalledFirstPartyProject::isMadeByTools);
    return new InstalledFirstPartyProject(
        installed, folder, StaticallyAnalyzedProject.read(files, installed.release()));
  }

  /// The files of a project and the folders that hold them, without caches and environments.
  public static Stream<Path> entries(Path folder) {
    DiskFileTree files = DiskFileTree.trusted(folder, InstalledFirstPartyProject::isMadeByTools);
    return files.paths().stream()
        .map(files::file)
        .flatMap(file ->
            Stream.iterate(file, each -> each != null && each.startsWith(folder), Path::getParent))
        .distinct();
  }

  private static boolean isMadeByTools(Path folder) {
    return folder.endsWith(".git") || GeneratedDirectoryDetector.isGenerated(folder);
  }

  private boolean computesName() {
    return settings.metadata().name().isEmpty() && settings.files().has("setup.py");
  }

  Release release() {
    return installed.release();
  }

  /// Whether a path leads to the project's own files, and not into an environment, a cache or an
  /// archive there.
  ///
  /// @param wheels a folder whose content came from somebody else
  boolean contains(Path path, Optional<Path> wheels) {
    if (!path.isAbsolute()
        || !path.equals(path.normalize())
        || PathCanonicalizer.passesThroughProc(path)
        || Stream.iterate(path, Objects::nonNull, Path::getParent)
            .map(PathCanonicalizer::of)
            .anyMatch(each -> !folder.startsWith(each) && VirtualEnvironment.isEnvironment(each))) {
      return false;
    }
    Path real =
        PathCanonicalizer.of(
            Stream.iterate(path, Objects::nonNull, Path::getParent)
                .filter(Files::exists)
                .findFirst()
                .orElse(path));
    return real.startsWith(folder)
        && (Files.isDirectory(real)
            || ArchiveMemberPaths.module(String.valueOf(real.getFileName())).isPresent())
        && Stream.iterate(real, each -> !each.equals(folder), Path::getParent)
            .noneMatch(each ->
                isMadeByTools(each) || wheels.map(PathCanonicalizer::of).equals(Optional.of(each)));
  }

  /// Whether its settings declare an entry point. One that code computes must name a module of the
  /// project.
  boolean declares(String entryPoint) {
    PartiallyKnownList<String> declared = settings.metadata().entryPoints();
    String module = entryPoint.replaceFirst("^.*? = ([^:\\[]*).*", "$1").replace('.', '/');
    return declared.possible().contains(entryPoint)
        || (declared.open()
            && Stream.of(".py", "/__init__.py")
                .flatMap(suffix -> settings.plan().source(module + suffix).stream())
                .anyMatch(settings.files()::has));
  }

  /// The files of the project that a build may copy to a path of its wheel.
  Stream<String> sources(String wheelPath) {
    String ending = "/" + wheelPath.replaceFirst("^\\.data/\\w+/", "");
    Optional<String> planned = settings.plan().source(wheelPath).filter(settings.files()::has);
    return planned.isEmpty()
            && settings.plan().isOpen()
            && !FileExecutionRisk.runsAtStart(wheelPath)
        ? settings.files().paths().stream().filter(path -> ("/" + path).endsWith(ending))
        : planned.stream();
  }
}
