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
record VenvSeedPackageDetector(VenvToPublishedWheelsComparer venvComparer) {
  /// What `python -m venv` and virtualenv put into a new environment.
  private static final Set<String> SEED_PACKAGE_NAMES = Set.of("pip", "setuptools", "wheel");

  /// From this release on, wheel needs packaging, and `uv venv --seed` installs that too.
  private static final Release FIRST_WHEEL_REQUIRING_PACKAGING = Release.parse("wheel==0.46");

  boolean isSeedPackage(Release release) {
    return SEED_PACKAGE_NAMES.contains(release.name().value())
        || (release.hasName("packaging")
            && venvComparer.environment().releasesFromIndex().stream()
                .anyMatch(installedRelease ->
                    installedRelease.hasName("wheel")
                        && installedRelease.compareTo(FIRST_WHEEL_REQUIRING_PACKAGING) >= 0));
  }

  /// Those that are still installed as their Python has them, each with its wheel.
  Map<Release, Path> findUnmodifiedSeedWheels() {
    Map<Release, Path> wheels = new TreeMap<>();
    for (Release release : venvComparer.environment().releasesFromIndex()) {
      if (isSeedPackage(release)) {
        findMatchingBundledWheel(release).ifPresent(wheel -> wheels.put(release, wheel));
      }
    }
    return wheels;
  }

  /// The wheel that a Python of this machine puts into new environments, if that is installed.
  /// Debian and Fedora patch theirs.
  Optional<Path> findMatchingBundledWheel(Release release) {
    PythonInterpreter python = venvComparer.python();
    return Stream.of(
            python.basePrefix().resolve(python.sitePackages()).resolveSibling("ensurepip/_bundled"),
            Path.of("/usr/share/python-wheels"))
        .flatMap(directory ->
            ProjectDependencyFiles.glob(
                directory, release.name() + "-" + release.version() + "-*.whl")
                .stream())
        .map(this::repackWheel)
        .filter(wheel -> venvComparer.matchesInstalledFiles(release, wheel))
        .findFirst();
  }

  /// A patched wheel may have gaps between its files, which asaman's own reader refuses.
  private Path repackWheel(Path wheel) {
    Path repackedWheel =
        venvComparer
            .fetcher()
            .store()
            .createTempFolder("seed")
            .resolve(String.valueOf(wheel.getFileName()));
    try (java.util.zip.ZipFile zip = new java.util.zip.ZipFile(wheel.toFile())) {
      CanonicalZipWriter.write(
          repackedWheel,
          zip.stream()
              .filter(entry -> !entry.isDirectory())
              .map(entry ->
                  new CanonicalZipWriter.Item(entry.getName(), () -> zip.getInputStream(entry)))
              .toList(),
          BuildSettings.DEFAULT_EPOCH);
      return repackedWheel;
    } catch (IOException e) {
      throw AsamanException.unreadable(wheel, e);
    }
  }
}
