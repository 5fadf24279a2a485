package org.asaman.check.venv;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.asaman.check.input.venv.VirtualEnvironment;
import org.asaman.formats.archive.ArchiveMemberPaths;
import org.asaman.host.concurrent.Lazy;
import org.asaman.host.process.OperatingSystem;

/// The locations from which Python can import code in a virtual environment, such as
/// `site-packages` and the directories listed in `.pth` files.
final class VenvImportLocations {
  /// Matches the paths in a virtual environment from which Python may import code.
  private static final Pattern CODE_DIRECTORY_PATTERN =
      Pattern.compile("(?is)(bin|scripts|lib|lib64|local)(/.*)?");

  /// Matches Python code in the virtual environment's root directory. On Windows, that directory is
  /// on `sys.path`.
  private static final Pattern WINDOWS_ROOT_CODE_PATTERN =
      Pattern.compile("(?i)[^/]+\\.(_?pth|start|py[cwd]?)|[^/]+/__init__\\.[^/]+");

  private final VirtualEnvironment environment;
  private final List<Path> pthEntries;

  /// The wheels' modules, such as `a/b`, and their packages, such as `a/`.
  private final Supplier<Set<String>> modulesAndPackages;

  VenvImportLocations(VirtualEnvironment environment, Set<String> pathsInstalledByWheels) {
    this.environment = environment;
    this.pthEntries =
        pathsInstalledByWheels.stream()
            .flatMap(path -> PthFile.read(environment, path).stream())
            .flatMap(PthFile::listSysPathEntries)
            .distinct()
            .sorted()
            .toList();
    // Only a package without a wheel needs these.
    List<String> paths = List.copyOf(pathsInstalledByWheels);
    this.modulesAndPackages =
        new Lazy<>(() ->
            paths.stream()
                .flatMap(path -> toModulePath(path).stream())
                .flatMap(module ->
                    Stream.concat(
                        Stream.of(module), ArchiveMemberPaths.ancestorDirectories(module).stream()))
                .collect(Collectors.toSet()));
  }

  boolean includes(String path) {
    // `bin` counts, because a script's directory is on `sys.path`. `local` counts, because Debian's
    // Python looks for `dist-packages` there.
    return CODE_DIRECTORY_PATTERN.matcher(path).matches()
        || (OperatingSystem.isWindows() && WINDOWS_ROOT_CODE_PATTERN.matcher(path).matches())
        || pthEntries.stream()
            .anyMatch(entry ->
                entry.startsWith(environment.realRoot())
                    && (environment.files().toDiskPath(path).startsWith(entry)
                        || entry.startsWith(environment.files().toDiskPath(path))));
  }

  /// Returns true if a `.pth` file adds `file` to `sys.path`.
  boolean isAddedByPthFile(Path file) {
    // Python imports from any zip archive on `sys.path`, whatever its file extension.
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
        .filter(
            module -> !Collections.disjoint(modulesAndPackages.get(), Set.of(module, module + "/")))
        .isPresent();
  }

  private Optional<String> toModulePath(String path) {
    return environment
        .findContainingSitePackages(path)
        .flatMap(sitePackagesPath ->
            ArchiveMemberPaths.toModulePath(path.substring(sitePackagesPath.length())));
  }
}
