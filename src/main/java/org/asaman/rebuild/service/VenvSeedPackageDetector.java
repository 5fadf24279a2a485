package org.asaman.rebuild.service;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.asaman.formats.archive.CanonicalZipWriter;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.project.ProjectDependencyFiles;
import org.asaman.formats.requirements.Release;
import org.asaman.formats.wheel.WheelTimes;
import org.asaman.host.python.PythonInterpreter;

/// Detects seed packages, such as pip, that are preinstalled in a new virtual environment. Seed
/// packages come with the Python installation, and may differ from the wheels on PyPI.
record VenvSeedPackageDetector(VenvToPublishedWheelsComparer venvComparer) {
  /// The packages that `python -m venv` or virtualenv preinstalls in a new environment.
  private static final Set<String> SEED_PACKAGE_NAMES = Set.of("pip", "setuptools", "wheel");

  /// The first release of the `wheel` package that depends on `packaging`. From this release on,
  /// `uv venv --seed` installs `packaging` too.
  private static final Release FIRST_WHEEL_REQUIRING_PACKAGING = Release.parse("wheel==0.46");

  boolean isSeedPackage(Release release) {
    return SEED_PACKAGE_NAMES.contains(release.name().value())
        || (release.hasName("packaging")
            && venvComparer.environment().releasesFromIndex().stream()
                .anyMatch(installedRelease ->
                    installedRelease.hasName("wheel")
                        && installedRelease.compareTo(FIRST_WHEEL_REQUIRING_PACKAGING) >= 0));
  }

  /// Maps each unmodified preinstalled package, such as pip, to the wheel that ships with Python.
  Map<Release, Path> findUnmodifiedSeedWheels() {
    Map<Release, Path> wheels = new TreeMap<>();
    for (Release release : venvComparer.environment().releasesFromIndex()) {
      if (isSeedPackage(release)) {
        findMatchingBundledWheel(release).ifPresent(wheel -> wheels.put(release, wheel));
      }
    }
    return wheels;
  }

  /// Returns the wheel that this machine's Python bundles for the release, if the installed files
  /// match that wheel. Debian and Fedora patch their bundled wheels, so the PyPI wheel would not
  /// match.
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

  /// Rewrites a wheel as a clean temporary ZIP file. A wheel patched by a Linux distribution may
  /// have gaps between entries, which asaman's strict ZIP reader rejects.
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
          WheelTimes.DEFAULT_EPOCH);
      return repackedWheel;
    } catch (IOException e) {
      throw AsamanException.unreadable(wheel, e);
    }
  }
}
