package org.asaman.sync.install;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import org.asaman.check.input.venv.VirtualEnvironment;
import org.asaman.check.venv.VenvDifferences;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.project.PathCanonicalizer;
import org.asaman.formats.requirements.PortablePath;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.requirements.Release;
import org.asaman.gate.facts.VerificationFinding;
import org.asaman.host.files.AtomicFile;
import org.asaman.host.files.RecursiveDeleter;

/// Removes the files that an interrupted install left in an environment.
record EnvironmentCleanup(VirtualEnvironment environment, InstallManifest manifest) {
  private static final Pattern UV_TEMP_FILE = Pattern.compile("(.*/)?\\.tmp[A-Za-z0-9]{6}(/.*)?");

  /// Deletes incomplete `.dist-info` folders, which no installer can read, and returns whether it
  /// found any. [#removeStrays] then deletes the files of those packages.
  ///
  /// @param planned tests whether this run installs a package
  boolean removeBrokenMetadata(Predicate<ProjectName> planned) {
    List<Path> broken = new ArrayList<>();
    for (Release release : environment.releases()) {
      Path info = environment.distInfoDirectory(release);
      boolean complete =
          environment.files().hasFile(environment.distInfo(release).distInfoPath() + "METADATA")
              && !environment.listInstalledFiles(release).isEmpty();
      if (!complete
          && (planned.test(release.name())
              || manifest.files().contains(info.getFileName() + "/METADATA"))) {
        manifest.begin(List.of(), environment.listInstalledFiles(release));
        broken.add(info);
      }
    }
    broken.forEach(EnvironmentCleanup::delete);
    try (var infos = Files.newDirectoryStream(environment.sitePackages(), "*.dist-info")) {
      for (Path info : infos) {
        if (environment
            .files()
            .pathsUnder(environment.sitePackagesPath() + info.getFileName() + "/")
            .isEmpty()) {
          removeEmptyParents(info.resolve("RECORD"));
        }
      }
    } catch (IOException e) {
      throw AsamanException.unreadable(environment.root(), e);
    }
    return !broken.isEmpty();
  }

  /// Deletes stale bytecode, and the files that asaman or uv wrote but no installed package owns.
  ///
  /// @return the other files that no package owns
  List<VerificationFinding> removeStrays(VenvDifferences drift) {
    List<VerificationFinding> remaining = new ArrayList<>();
    List<Path> obsolete = new ArrayList<>(drift.staleBytecode());
    for (VerificationFinding stray : drift.strayFiles()) {
      Path file = environment.sitePackages().resolve(stray.path()).normalize();
      if (isLeftover(stray)) {
        obsolete.add(file);
      } else {
        remaining.add(stray);
      }
    }
    obsolete.forEach(EnvironmentCleanup::delete);
    obsolete.forEach(this::removeEmptyPackages);
    return remaining;
  }

  /// Whether asaman or uv wrote this file, which belongs to no installed package.
  boolean isLeftover(VerificationFinding stray) {
    return manifest.files().contains(stray.path())
        || AtomicFile.isTemporary(environment.sitePackages().resolve(stray.path()))
        || UV_TEMP_FILE.matcher(stray.path()).matches();
  }

  /// Deletes empty package folders, which Python would import as namespace packages.
  void removeEmptyFolders() {
    manifest.files().stream()
        .filter(file -> !environment.files().hasFile(environment.sitePackagesPath() + file))
        .flatMap(file -> PortablePath.parse(file).stream())
        .forEach(file -> removeEmptyPackages(environment.sitePackages().resolve(file)));
  }

  /// Deletes the folders above a deleted file while they are empty. An empty `__pycache__` beside
  /// the file is deleted first.
  private void removeEmptyPackages(Path file) {
    removeEmptyParents(file.resolveSibling("__pycache__/x"));
  }

  /// Deletes the empty parent folders of a file, up to `site-packages`.
  private void removeEmptyParents(Path file) {
    Path site = environment.sitePackages();
    for (Path folder = file.normalize().resolveSibling("");
        folder.startsWith(site) && !folder.equals(site);
        folder = folder.resolveSibling("")) {
      if (Files.exists(folder, LinkOption.NOFOLLOW_LINKS)
          && !(Files.isDirectory(folder)
              && PathCanonicalizer.of(folder).equals(folder)
              && folder.toFile().delete())) {
        return;
      }
    }
  }

  static void delete(Path path) {
    try {
      RecursiveDeleter.delete(path);
    } catch (IOException e) {
      throw AsamanException.badFile(
          path,
          "failed to remove this leftover of an earlier install",
          e,
          Hint.of("delete it yourself"));
    }
  }
}
