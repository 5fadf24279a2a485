package org.asaman.proof.check.installed;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import org.asaman.engine.host.process.OperatingSystem;
import org.asaman.proof.tree.ArchiveMemberPaths;

/// The places from which an environment loads code. Every file there needs an origin.
final class VenvImportPath {
  /// A script imports from its own folder. Debian's Python also looks for `dist-packages` in `lib`
  /// and `local`.
  private static final Pattern CODE_DIRECTORY_PATTERN =
      Pattern.compile("(?is)(bin|scripts|lib|lib64|local)(/.*)?");

  /// On Windows, Python also imports from the top of an environment.
  private static final Pattern WINDOWS_ROOT_CODE_PATTERN =
      Pattern.compile("(?i)[^/]+\\.(_?pth|start|py[cwd]?)|[^/]+/__init__\\.[^/]+");

  private final VirtualEnvironment environment;
  private final List<Path> pthEntries;
  private final Set<String> modules = new HashSet<>();
  private final Set<String> packages = new HashSet<>();

  /// @param wheelFiles the paths of all files that wheels install
  VenvImportPath(VirtualEnvironment environment, Set<String> wheelFiles) {
    this.environment = environment;
    this.pthEntries =
        wheelFiles.stream()
            .flatMap(path -> PthFile.read(environment, path).stream())
            .flatMap(PthFile::sysPathEntries)
            .distinct()
            .sorted()
            .toList();
    for (String path : wheelFiles) {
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

  /// Whether a `.pth` file adds this very file, which Python then reads as an archive.
  boolean isAddedByPthFile(Path file) {
    return pthEntries.stream().anyMatch(entry -> entry.startsWith(file));
  }

  /// What the `.pth` files of wheels add from outside the environment.
  List<Path> listExternalEntries() {
    return pthEntries.stream()
        .filter(entry -> !entry.startsWith(environment.realRoot()) && Files.exists(entry))
        .toList();
  }

  /// Whether Python could import a file in place of a module or a namespace package of a wheel.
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
