package org.asaman.apps.sync;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import org.asaman.engine.store.Deletion;
import org.asaman.engine.store.WholeFile;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.project.ProjectFiles;
import org.asaman.formats.project.RealPath;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.requirements.Release;
import org.asaman.proof.check.installed.EnvironmentDrift;
import org.asaman.proof.check.installed.VirtualEnvironment;
import org.asaman.proof.model.Finding;

/// Removes what a stopped installation, or an old form of one, left in an environment.
record EnvironmentCleanup(VirtualEnvironment environment, InstallManifest manifest) {
  private static final Pattern TEMPORARY_OF_UV =
      Pattern.compile("(.*/)?\\.tmp[A-Za-z0-9]{6}(/.*)?");
  private static final int MOST_BYTES = 1 << 20;

  /// It lists the folders of `setup.py develop`. Installers leave it behind when they remove its
  /// last line.
  private static final String PATH_FILE = "easy-install.pth";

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

  /// Removes the links that `setup.py develop` made into these folders, and returns the folders
  /// that had one.
  List<Path> removeEggLinks(Collection<Path> projects) {
    List<Path> linked = new ArrayList<>();
    for (Path link : ProjectFiles.matching(environment.sitePackages(), "*.egg-link")) {
      // The second line leads from the modules to the project.
      List<String> lines = ProjectFiles.start(link, MOST_BYTES).lines().toList();
      ProjectTool.path(String.join("/", lines))
          .map(environment.sitePackages()::resolve)
          .map(RealPath::of)
          .filter(projects::contains)
          .ifPresent(project -> {
            removeFromPath(lines.getFirst());
            delete(
                link.resolveSibling(
                    String.valueOf(link.getFileName()).replace(".egg-link", "-nspkg.pth")));
            delete(link);
            linked.add(project);
          });
    }
    return linked;
  }

  private void removeFromPath(String folder) {
    Path file = environment.sitePackages().resolve(PATH_FILE);
    if (!Files.isRegularFile(file, LinkOption.NOFOLLOW_LINKS)) {
      return;
    }
    try {
      List<String> lines = new ArrayList<>(Files.readAllLines(file));
      boolean changed = lines.removeIf(line -> line.strip().equals(folder));
      if (lines.stream().allMatch(String::isBlank)) {
        delete(file);
      } else if (changed) {
        WholeFile.replace(
            file, out -> out.write((String.join("\n", lines) + "\n").getBytes(UTF_8)));
      }
    } catch (IOException e) {
      throw AsamanException.badFile(file, "cannot be changed", e, "delete it");
    }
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
          || TEMPORARY_OF_UV.matcher(stray.member()).matches()
          || (file.endsWith(PATH_FILE) && ProjectFiles.start(file, MOST_BYTES).isEmpty())) {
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
        .flatMap(folder -> ProjectTool.path(folder).stream())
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
