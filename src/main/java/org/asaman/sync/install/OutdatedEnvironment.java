package org.asaman.sync.install;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.asaman.check.input.venv.GuardFiles;
import org.asaman.check.input.venv.VirtualEnvironment;
import org.asaman.formats.applock.DependencyFileReader;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.ExceptionTranslator;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.problem.Message;
import org.asaman.formats.problem.ProblemFormatter;
import org.asaman.formats.project.PathCanonicalizer;
import org.asaman.formats.project.VenvRedirect;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.requirements.Release;
import org.asaman.formats.snapshot.FileAccessTracker;
import org.asaman.host.files.RecursiveDeleter;

/// A virtual environment whose Python the project no longer uses.
///
/// uv always deletes such an environment. asaman deletes it only if it is inside the project,
/// asaman has installed into it before, and a sync or the package manager can restore all its
/// files.
///
/// @param input the project's lock or requirements file
record OutdatedEnvironment(ProjectEnvironment environment, DependencyFileReader.ParsedFile input) {
  private static final int MAX_NAMED = 4;

  /// The packages that `python -m venv` and virtualenv put into a new environment.
  private static final Set<String> SEED_PACKAGES = Set.of("pip", "setuptools", "wheel");

  /// The files that uv, `venv` and virtualenv create, and those that Python writes while it runs.
  private static final Pattern GENERATED_FILE =
      Pattern.compile(
          "CACHEDIR\\.TAG|\\.gitignore|\\.lock|lib64|"
              + Pattern.quote(VirtualEnvironment.MANIFEST_FILE_NAME)
              + "|(bin|Scripts)/((python|pypy|\\x{1D70B}thon)[\\d.tw]*(\\.exe)?|pydoc\\.bat)"
              + "|.*/site-packages/(_virtualenv\\.(py|pth)|[^/]+\\.virtualenv)|.*/__pycache__/[^/]+\\.pyc");

  /// The generated files that users edit, for example to set variables.
  private static final Pattern EDITABLE_FILE =
      Pattern.compile("(?i)pyvenv\\.cfg|(bin|Scripts)/(de)?activate(\\.\\w+|_this\\.py)?");

  /// A file such as `bin/activate` is assumed to have been edited by the user if it was modified
  /// more than this long after the virtual environment was created.
  private static final Duration CREATION_TIME = Duration.ofSeconds(2);

  /// Returns why asaman must not delete the environment, or empty if it may.
  Optional<String> findObstacle() {
    Path folder = environment.folder();
    if (!environment.isProjectLocal() || Files.isSymbolicLink(folder)) {
      return Optional.of("other projects may use it");
    }
    Path dotVenv = environment.request().root().resolve(".venv");
    if (Files.isRegularFile(dotVenv)
        && VenvRedirect.follow(dotVenv).equals(PathCanonicalizer.of(folder))) {
      return Optional.of("the file `.venv` points to it");
    }
    if (!FileAccessTracker.isRegularFile(folder.resolve(VirtualEnvironment.MANIFEST_FILE_NAME))) {
      return Optional.of("asaman has never installed into it");
    }
    VirtualEnvironment venv = VirtualEnvironment.of(folder);
    return describeLoss("packages", listForeignPackages(venv))
        .or(() -> describeLoss("files", listForeignFiles(venv)));
  }

  private static Optional<String> describeLoss(String kind, List<String> names) {
    String list = ProblemFormatter.abbreviateList(names, MAX_NAMED);
    return names.isEmpty()
        ? Optional.empty()
        : Optional.of("a sync cannot restore these " + kind + ": " + list);
  }

  private List<String> listForeignPackages(VirtualEnvironment venv) {
    InstallManifest manifest = new InstallManifest(venv.root(), environment.request().input());
    Set<ProjectName> locked =
        input.allEntries().stream()
            .flatMap(line -> line.project().stream())
            .collect(Collectors.toSet());
    Set<Release> fromIndex = Set.copyOf(venv.releasesFromIndex());
    return venv.releases().stream()
        .filter(release ->
            !manifest.isOurs(venv, release)
                && !manifest.belongsToOtherInput(venv, release)
                && !(locked.contains(release.name()) && venv.firstPartyReleases().contains(release))
                && !(fromIndex.contains(release)
                    && (locked.contains(release.name())
                        || SEED_PACKAGES.contains(release.name().value()))))
        .map(Release::displayName)
        .toList();
  }

  private List<String> listForeignFiles(VirtualEnvironment venv) {
    Set<String> installed =
        venv.releases().stream()
            .flatMap(release -> venv.listInstalledFiles(release).stream())
            .collect(Collectors.toSet());
    // Take the environment's creation time from the `python` symlink. If `python` is a copy, it may
    // have the original's modification time, so use `pyvenv.cfg` instead.
    Path datedFile =
        Files.isSymbolicLink(environment.python())
            ? environment.python()
            : venv.root().resolve(VirtualEnvironment.CONFIG_FILE_NAME);
    Instant created = modificationTime(datedFile).plus(CREATION_TIME);
    return venv.files().paths().stream()
        .filter(path ->
            EDITABLE_FILE.matcher(path).matches()
                ? modificationTime(venv.root().resolve(path)).isAfter(created)
                : !GENERATED_FILE.matcher(path).matches()
                    && !GuardFiles.hasPath(venv.relativizeToSitePackages(path))
                    && !installed.contains(venv.relativizeToSitePackages(path)))
        .toList();
  }

  private static Instant modificationTime(Path file) {
    return ExceptionTranslator.read(
        file, () -> Files.getLastModifiedTime(file, LinkOption.NOFOLLOW_LINKS).toInstant());
  }

  /// Deletes the environment. It is renamed first, so that a killed run leaves no half-deleted
  /// environment for the next run to find.
  void delete() {
    Path folder = environment.folder();
    // Check again, because someone may have added a file while the builds ran.
    Optional<String> obstacle = findObstacle();
    if (obstacle.isPresent()) {
      throw AsamanException.badFile(
          folder,
          Message.of("cannot replace the environment", Hint.of("delete it, and sync again"))
              .withCause(obstacle.get()));
    }
    deleteRemains(folder);
    try {
      Files.move(folder, remainsOf(folder));
    } catch (IOException e) {
      throw AsamanException.badFile(
          folder,
          "cannot replace the environment",
          e,
          Hint.of("delete its content, and sync again"));
    }
    deleteRemains(folder);
  }

  /// Deletes what is left of a replaced environment at `folder`.
  static void deleteRemains(Path folder) {
    Path remains = remainsOf(folder);
    ExceptionTranslator.write(
        remains, Hint.of("delete it yourself"), () -> RecursiveDeleter.delete(remains));
  }

  private static Path remainsOf(Path folder) {
    return folder.resolveSibling(folder.getFileName() + ".asaman-replaced");
  }
}
