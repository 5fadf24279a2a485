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

/// Names a wheel's files by where they are installed, so that a wheel can be compared with its
/// source. A *layout path* is relative to `site-packages`, such as `a.py` for
/// `demo-1.0.data/purelib/a.py`. All other files are under [#DIST_INFO] or [#DATA].
///
/// @param prefix the start of the wheel's `.dist-info` and `.data` directories, such as `demo-1.0`
public record InstalledLayout(String prefix) {
  public static final String DIST_INFO = ".dist-info/";

  /// Holds the files outside `site-packages`, with a subdirectory for each scheme.
  public static final String DATA = ".data/";

  public static final String SCRIPTS = DATA + "scripts/";
  public static final String HEADERS = DATA + "headers/";

  /// The scheme `data`, which is installed into the root of the environment.
  public static final String ENVIRONMENT_ROOT = DATA + "data/";

  /// Finds the release's `.dist-info` directory among a wheel's paths. If it is missing, derives
  /// the prefix from the release's name and version.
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

  /// Returns the path in the wheel for each layout path. A file is omitted if installers or systems
  /// disagree on where it belongs.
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
    // Some systems install `purelib` and `platlib` into different directories, so a package must
    // not be split between the two.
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

  /// Removes the prefix from a path in the wheel's own `.dist-info` or `.data` directory. Returns
  /// other paths unchanged.
  public String withoutPrefix(String path) {
    return path.matches(Pattern.quote(prefix) + "\\.(data|dist-info)/.*")
        ? path.substring(prefix.length())
        : path;
  }

  /// Turns a path such as `.data/purelib/a.py` into the layout path `a.py`.
  public static String withoutPurelibOrPlatlib(String path) {
    return path.replaceFirst("^\\.data/(pure|plat)lib/", "");
  }

  /// Returns a layout path relative to its scheme, such as `tool` for `.data/scripts/tool`.
  public static String withoutScheme(String layoutPath) {
    return layoutPath.replaceFirst("^\\.data/\\w+/", "");
  }

  /// Returns true if the file is installed into one of these directories of the environment, such
  /// as `share`, through the scheme `data`.
  public static boolean isInEnvironmentDirectory(String layoutPath, String... directories) {
    return Stream.of(directories)
        .anyMatch(directory -> layoutPath.startsWith(ENVIRONMENT_ROOT + directory + "/"));
  }
}
