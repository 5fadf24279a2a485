package org.asaman.apps.sync;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.asaman.engine.python.Interpreter;
import org.asaman.formats.otherlocks.InputReader;
import org.asaman.formats.project.LocalProjects;
import org.asaman.formats.project.RealPath;
import org.asaman.formats.requirements.LocalFolder;
import org.asaman.formats.requirements.Release;
import org.asaman.proof.check.installed.EnvironmentDrift;
import org.asaman.proof.check.installed.VirtualEnvironment;

/// The user's own projects, which their installer would install from their folders.
record OwnFolders(Optional<Path> unlisted, List<LocalFolder> all) {
  static OwnFolders of(SyncRequest request, InputReader.Parsed input, Interpreter python) {
    List<LocalFolder> all =
        new ArrayList<>(input.folders(request.build().packages().selection(), python.markers()));
    if (request.installer().installsUnlisted(request.project())) {
      all.add(new LocalFolder(request.project(), true));
    }
    return new OwnFolders(
        Optional.of(RealPath.of(request.project()))
            .filter(_ -> !request.input().endsWith("uv.lock")),
        all.stream()
            .map(one -> new LocalFolder(RealPath.of(one.path()), one.editable()))
            .distinct()
            .toList());
  }

  /// The files whose change needs a new installation.
  Stream<Path> allSettings() {
    return all.stream()
        .flatMap(folder -> folder.editable() ? settings(folder) : Stream.of(folder.path()));
  }

  private static Stream<Path> settings(LocalFolder folder) {
    return Stream.of("pyproject.toml", "setup.py", "setup.cfg").map(folder.path()::resolve);
  }

  /// The project itself counts even if the lock does not list it. Only uv always lists it.
  boolean has(VirtualEnvironment environment, Release release) {
    return environment
        .origin(release)
        .map(LocalFolder::path)
        .filter(path ->
            unlisted.equals(Optional.of(path))
                || all.stream().anyMatch(one -> one.path().equals(path)))
        .filter(path -> LocalProjects.name(path).map(release.name()::equals).orElse(true))
        .isPresent();
  }

  List<LocalFolder> toInstall(VirtualEnvironment environment, EnvironmentDrift drift) {
    return all.stream()
        .filter(folder ->
            installed(environment, List.of(folder)).stream()
                .noneMatch(release ->
                    !drift.changed().containsKey(release)
                        && settings(folder)
                            .allMatch(file ->
                                file.toFile().lastModified()
                                    <= environment
                                        .info(release)
                                        .resolve("RECORD")
                                        .toFile()
                                        .lastModified())))
        .toList();
  }

  static List<Release> installed(VirtualEnvironment environment, List<LocalFolder> folders) {
    return environment.releases().stream()
        .filter(release -> environment.origin(release).filter(folders::contains).isPresent())
        .toList();
  }
}
