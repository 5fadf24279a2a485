package org.asaman.proof.check.venv;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import org.asaman.engine.host.process.OperatingSystem;
import org.asaman.proof.compare.filetree.ArchiveMemberPaths;

/// The locations from which a virtual environment can load code. Every file in these locations must
/// be verified.
final class VenvImportLocations {
  /// Matches the paths in a virtual environment from which Python may import code. Includes `bin`,
  /// because a script's directory is on `sys.path`, and `local`, where Debian's Python looks for
  /// `dist-packages`.
  private static final Pattern CODE_DIRECTORY_PATTERN =
      Pattern.compile("(?is)(bin|scripts|lib|lib64|local)(/.*)?");

  /// Matches modules and startup files in the environment's root directory, from which Python
  /// imports on Windows.
  private static final Pattern WINDOWS_ROOT_CODE_PATTERN =
      Pattern.compile("(?i)[^/]+\\.(_?pth|start|py[cwd]?)|[^/]+/__init__\\.[^/]+");

  private final VirtualEnvironment environment;
  private final List<Path> pthEntries;
  private final Set<String> modules = new HashSet<>();
  private final Set<String> packages = new HashSet<>();

  /// Collects the modules and `.pth` entries of the installed wheels.
  ///
  /// @param pathsInstalledByWheels the paths of all files that the wheels install
  VenvImportLocations(VirtualEnvironment environment, Set<String> pathsInstalledByWheels) {
    this.environment = environment;
    this.pthEntries =
        pathsInstalledByWheels.stream()
            .flatMap(path -> PthFile.read(environment, path).stream())
            .flatMap(PthFile::listSysPathEntries)
            .distinct()
            .sorted()
            .toList();
    for (String path : pathsInstalledByWheels) {
      toModulePath(path)
          .ifPresent(module -> {
            modules.add(module);
            packages.addAll(ArchiveMemberPaths.ancestorDirectories(module));
          });
    }
  }

  boolean includes(String path) {
    return CODE_DIRECTORY_PATTERN.matcher(path).matches()
        || (OperatingSystem.isWindows() && WINDOWS_ROOT_CODE_PATTERN.matcher(path).matches())
        || pthEntries.stream()
            .anyMatch(entry ->
                entry.startsWith(environment.realRoot())
                    && (environment.files().toDiskPath(path).startsWith(entry)
                        || entry.startsWith(environment.files().toDiskPath(path))));
  }

  /// Returns true if a `.pth` file adds `file` to `sys.path`, so that Python would import from it
  /// as a zip archive.
  boolean isAddedByPthFile(Path file) {
    return pthEntries.stream().anyMatch(entry -> entry.startsWith(file));
  }

  /// Returns the existing paths outside the environment that the wheels' `.pth` files add to
  /// `sys.path`.
  List<Path> listExternalEntries() {
    return pthEntries.stream()
        .filter(entry -> !entry.startsWith(environment.realRoot()) && Files.exists(entry))
        .toList();
  }

  /// Returns true if the file could shadow a module or namespace package that a wheel installed.
  boolean shadowsWheelModule(String path) {
    return toModulePath(path)
        .filter(module -> modules.contains(module) || packages.contains(module + "/"))
        .isPresent();
  }

  private Optional<String> toModulePath(String path) {
    return environment
        .findContainingSitePackages(path)
        .flatMap(sitePackagesPath ->
            ArchiveMemberPaths.toModulePath(path.substring(sitePackagesPath.length())));
  }
}
