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
  private static final Pattern FOLDERS =
      Pattern.compile("(?is)(bin|scripts|lib|lib64|local)(/.*)?");

  /// On Windows, Python also imports from the top of an environment.
  private static final Pattern AT_TOP =
      Pattern.compile("(?i)[^/]+\\.(_?pth|start|py[cwd]?)|[^/]+/__init__\\.[^/]+");

  private final VirtualEnvironment environment;
  private final List<Path> added;
  private final Set<String> modules = new HashSet<>();
  private final Set<String> packages = new HashSet<>();

  /// @param wheelFiles the paths of all files that wheels install
  VenvImportPath(VirtualEnvironment environment, Set<String> wheelFiles) {
    this.environment = environment;
    this.added =
        wheelFiles.stream()
            .flatMap(path -> PthFile.at(environment, path).stream())
            .flatMap(PthFile::entries)
            .distinct()
            .sorted()
            .toList();
    for (String path : wheelFiles) {
      module(path)
          .ifPresent(module -> {
            modules.add(module);
            packages.addAll(ArchiveMemberPaths.above(module));
          });
    }
  }

  boolean includes(String path) {
    return FOLDERS.matcher(path).matches()
        || (OperatingSystem.isWindows() && AT_TOP.matcher(path).matches())
        || added.stream()
            .anyMatch(entry ->
                entry.startsWith(environment.realRoot())
                    && (environment.files().file(path).startsWith(entry)
                        || entry.startsWith(environment.files().file(path))));
  }

  /// Whether a `.pth` file adds this very file, which Python then reads as an archive.
  boolean isOnPath(Path file) {
    return added.stream().anyMatch(entry -> entry.startsWith(file));
  }

  /// What the `.pth` files of wheels add from outside the environment.
  List<Path> outside() {
    return added.stream()
        .filter(entry -> !entry.startsWith(environment.realRoot()) && Files.exists(entry))
        .toList();
  }

  /// Whether Python could import a file in place of a module or a namespace package of a wheel.
  boolean hidesModule(String path) {
    return module(path)
        .filter(module -> modules.contains(module) || packages.contains(module + "/"))
        .isPresent();
  }

  private Optional<String> module(String path) {
    return environment
        .siteOf(path)
        .flatMap(site -> ArchiveMemberPaths.module(path.substring(site.length())));
  }
}
