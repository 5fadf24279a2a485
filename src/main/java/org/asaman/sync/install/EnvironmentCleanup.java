package org.asaman.sync.install;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import org.asaman.engine.store.Deletion;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.project.RealPath;
import org.asaman.formats.requirements.PortablePath;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.requirements.Release;
import org.asaman.proof.check.installed.EnvironmentDrift;
import org.asaman.proof.check.installed.VirtualEnvironment;
import org.asaman.proof.model.Finding;

/// Removes what a stopped installation left in an environment.
record EnvironmentCleanup(VirtualEnvironment environment, InstallManifest manifest) {
  private static final Pattern TEMPORARY_OF_UV =
      Pattern.compile("(.*/)?\\.tmp[A-Za-z0-9]{6}(/.*)?");

  /// Removes the `.dist-info` folders that no installer can read. Their files then belong to no
  /// package.
  ///
  /// @param planned whether this run installs a package
  /// @return whether there was one
  boolean removeBroken(Predicate<ProjectName> planned) {
    List<Path> broken = new ArrayList<>();
    for (Release release : environment.releases()) {
      Path info = environment.info(release);
      boolean whole =
          Files.exists(info.resolve("METADATA")) && !environment.recorded(release).isEmpty();
      if (!whole
          && (planned.test(release.name())
              || manifest.files().contains(info.getFileName() + "/METADATA"))) {
        manifest.expect(List.of(), environment.recorded(release));
        broken.add(info);
      }
    }
    broken.forEach(EnvironmentCleanup::delete);
    try (var infos = Files.newDirectoryStream(environment.sitePackages(), "*.dist-info")) {
      infos.forEach(info -> removeEmpty(info.resolve("RECORD")));
    } catch (IOException e) {
      throw AsamanException.unreadable(environment.root(), e);
    }
    return !broken.isEmpty();
  }

  /// Removes outdated bytecode, and the files of no package that asaman or uv wrote.
  ///
  /// @return the files of no package that stay
  List<Finding> removeStrays(EnvironmentDrift drift) {
    List<Finding> others = new ArrayList<>();
    List<Path> going = new ArrayList<>(drift.bytecode());
    for (Finding stray : drift.stray()) {
      Path file = environment.sitePackages().resolve(stray.member()).normalize();
      if (manifest.files().contains(stray.member())
          || TEMPORARY_OF_UV.matcher(stray.member()).matches()) {
        going.add(file);
      } else {
        others.add(stray);
      }
    }
    going.forEach(EnvironmentCleanup::delete);
    going.forEach(this::removeEmpty);
    return others;
  }

  /// Python imports an empty folder as a package.
  void removeEmptyFolders() {
    manifest.files().stream()
        .map(member -> member.substring(0, member.lastIndexOf('/') + 1))
        .distinct()
        .flatMap(folder -> PortablePath.parse(folder).stream())
        .forEach(folder ->
            removeEmpty(environment.sitePackages().resolve(folder).resolve("__pycache__/x")));
  }

  /// Removes the empty folders above a file.
  private void removeEmpty(Path file) {
    Path site = environment.sitePackages();
    for (Path folder = file.normalize().resolveSibling("");
        folder.startsWith(site) && !folder.equals(site);
        folder = folder.resolveSibling("")) {
      if (Files.exists(folder, LinkOption.NOFOLLOW_LINKS)
          && !(Files.isDirectory(folder)
              && RealPath.of(folder).equals(folder)
              && folder.toFile().delete())) {
        return;
      }
    }
  }

  private static void delete(Path path) {
    try {
      Deletion.of(path);
    } catch (IOException e) {
      throw AsamanException.badFile(path, "is outdated, and cannot be removed", e, "delete it");
    }
  }
}
