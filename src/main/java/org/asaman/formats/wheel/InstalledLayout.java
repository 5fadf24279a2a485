package org.asaman.formats.wheel;

import java.util.Collection;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.asaman.formats.archive.ArchiveMemberPaths;
import org.asaman.formats.requirements.Release;

/// Maps the paths in a wheel to their install locations, so that a wheel can be compared with its
/// source. A *layout path* is relative to `site-packages`, such as `a.py` for
/// `demo-1.0.data/purelib/a.py`. The layout paths of metadata and of files outside `site-packages`
/// start with [#DIST_INFO] or [#DATA].
///
/// @param prefix the name of the wheel's `.dist-info` and `.data` directories without the suffix,
///   such as `demo-1.0`
public record InstalledLayout(String prefix) {
  public static final String DIST_INFO = ".dist-info/";

  /// The prefix for files installed outside `site-packages`, as in `.data/scripts/tool`.
  public static final String DATA = ".data/";

  public static final String SCRIPTS = DATA + "scripts/";
  public static final String HEADERS = DATA + "headers/";

  /// The prefix for files in `.data/data/`, which are installed into the root of the environment.
  public static final String ENVIRONMENT_ROOT = DATA + "data/";

  /// Creates the layout from the release's `.dist-info` directory in `paths`. If there is no such
  /// directory, derives the prefix from the release's name and version.
  public static InstalledLayout of(Collection<String> paths, Release release) {
    return new InstalledLayout(
        paths.stream()
            .map(ArchiveMemberPaths::topLevelDirectory)
            .filter(directory -> directory.endsWith(DIST_INFO))
            .map(directory -> directory.substring(0, directory.length() - DIST_INFO.length()))
            .filter(release::hasNameAndVersion)
            .findFirst()
            .orElse(release.name().value().replace('-', '_') + "-" + release.version()));
  }

  public String distInfoDirectory() {
    return prefix + DIST_INFO;
  }

  /// Maps each layout path, such as `a.py`, to the file's path in the wheel. Omits files whose
  /// destination depends on the installer or the system.
  public NavigableMap<String, String> place(Collection<String> sortedPaths) {
    NavigableMap<String, String> members = new TreeMap<>();
    for (String path : sortedPaths) {
      String directory = ArchiveMemberPaths.topLevelDirectory(path).toLowerCase(Locale.ROOT);
      if (path.startsWith(distInfoDirectory())) {
        members.put(path.substring(prefix.length()), path);
      } else if (!directory.equals(DIST_INFO) && !directory.endsWith(DATA)) {
        members.put(path, path);
      }
    }
    // Track the scheme of each top-level package, and omit its files from any other scheme. Some
    // systems install `purelib` and `platlib` into different directories.
    Map<String, WheelPath.Scheme> schemesByTopLevelName = new HashMap<>();
    members
        .keySet()
        .forEach(path -> schemesByTopLevelName.put(path.split("/", 2)[0], WheelPath.Scheme.ROOT));
    // uv recognizes a `.data` directory only if its prefix exactly matches that of `.dist-info`.
    for (String path : sortedPaths) {
      if (!path.startsWith(prefix + DATA)) {
        continue;
      }
      WheelPath file = WheelPath.of(path);
      String topLevelName = file.installedPath().split("/", 2)[0];
      if (!file.isInPurelibOrPlatlib() || topLevelName.isEmpty() || topLevelName.startsWith(".")) {
        members.put(path.substring(prefix.length()), path);
      } else if (schemesByTopLevelName.computeIfAbsent(topLevelName, _ -> file.scheme())
          == file.scheme()) {
        members.put(file.installedPath(), path);
      }
    }
    return members;
  }

  /// Turns `demo-1.0.data/scripts/tool` into `.data/scripts/tool`, and does the same for the
  /// wheel's `.dist-info` directory. Returns other paths unchanged.
  public String withoutPrefix(String path) {
    return path.matches(Pattern.quote(prefix) + "\\.(data|dist-info)/.*")
        ? path.substring(prefix.length())
        : path;
  }

  /// Turns a path such as `.data/purelib/a.py` into the layout path `a.py`.
  public static String withoutPurelibOrPlatlib(String path) {
    return path.replaceFirst("^\\.data/(pure|plat)lib/", "");
  }

  /// Removes the leading `.data/NAME/` from a path: `.data/scripts/tool` becomes `tool`.
  public static String withoutScheme(String layoutPath) {
    return layoutPath.replaceFirst("^\\.data/\\w+/", "");
  }

  /// Returns true if the file is in `.data/data/`, and is installed into one of the given
  /// directories of the environment, such as `share`.
  public static boolean isInEnvironmentDirectory(String layoutPath, String... directories) {
    return Stream.of(directories)
        .anyMatch(directory -> layoutPath.startsWith(ENVIRONMENT_ROOT + directory + "/"));
  }
}
