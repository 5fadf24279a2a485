package org.asaman.proof.verify;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.asaman.engine.service.request.BuildSettings;
import org.asaman.engine.toolchain.python.PythonInterpreter;
import org.asaman.formats.archive.CanonicalZipWriter;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.project.ProjectDependencyFiles;
import org.asaman.formats.requirements.Release;

/// The packages that came with a new virtual environment. They are part of its Python, and need not
/// be the published ones.
record VenvSeedPackageDetector(VenvToPublishedWheelsComparer check) {
  /// What `python -m venv` and virtualenv put into a new environment.
  private static final Set<String> SEEDS = Set.of("pip", "setuptools", "wheel");

  /// From this release on, wheel needs packaging, and `uv venv --seed` installs that too.
  private static final Release WHEEL_WITH_PACKAGING = Release.parse("wheel==0.46");

  boolean isSeed(Release release) {
    return SEEDS.contains(release.name().value())
        || (release.hasName("packaging")
            && check.environment().fromIndex().stream()
                .anyMatch(
                    other -> other.hasName("wheel") && other.compareTo(WHEEL_WITH_PACKAGING) >= 0));
  }

  /// Those that are still installed as their Python has them, each with its wheel.
  Map<Release, Path> installed() {
    Map<Release, Path> wheels = new TreeMap<>();
    for (Release release : check.environment().fromIndex()) {
      if (isSeed(release)) {
        bundled(release).ifPresent(wheel -> wheels.put(release, wheel));
      }
    }
    return wheels;
  }

  /// The wheel that a Python of this machine puts into new environments, if that is installed.
  /// Debian and Fedora patch theirs.
  Optional<Path> bundled(Release release) {
    PythonInterpreter python = check.python();
    return Stream.of(
            python.basePrefix().resolve(python.sitePackages()).resolveSibling("ensurepip/_bundled"),
            Path.of("/usr/share/python-wheels"))
        .flatMap(place ->
            ProjectDependencyFiles.glob(place, release.name() + "-" + release.version() + "-*.whl")
                .stream())
        .map(this::repacked)
        .filter(wheel -> check.isInstalled(release, wheel))
        .findFirst();
  }

  /// A patched wheel may have gaps between its files, which asaman's own reader refuses.
  private Path repacked(Path wheel) {
    Path copy =
        check
            .hosted()
            .store()
            .createTempFolder("seed")
            .resolve(String.valueOf(wheel.getFileName()));
    try (java.util.zip.ZipFile zip = new java.util.zip.ZipFile(wheel.toFile())) {
      CanonicalZipWriter.write(
          copy,
          zip.stream()
              .filter(entry -> !entry.isDirectory())
              .map(entry ->
                  new CanonicalZipWriter.Item(entry.getName(), () -> zip.getInputStream(entry)))
              .toList(),
          BuildSettings.DEFAULT_EPOCH);
      return copy;
    } catch (IOException e) {
      throw AsamanException.unreadable(wheel, e);
    }
  }
}
