package org.asaman.formats.wheel;

import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.asaman.formats.archive.ArchiveMemberPaths;

/// A path inside a wheel, and where an installer puts the file. For example,
/// `demo-1.0.data/scripts/tool` is installed as `tool` in the directory for scripts.
///
/// Like pip, this class accepts any `*.data` directory. [InstalledLayout] follows uv, which accepts
/// only the `.data` directory whose prefix matches the wheel's `.dist-info` directory.
///
/// @param path the name of the ZIP entry
/// @param installedPath the path relative to the directory of `scheme`
public record WheelPath(String path, Scheme scheme, String installedPath) {
  /// The directory into which an installer puts a file.
  public enum Scheme {
    /// `site-packages`, for a file that is in no subdirectory of `.data`.
    ROOT,
    PURELIB,
    PLATLIB,
    SCRIPTS,
    HEADERS,
    /// The root of the environment.
    DATA,
    /// A subdirectory of `.data` that the wheel specification does not define.
    UNKNOWN
  }

  static final String DATA_DIRECTORY_REGEX = "[^/]+\\.data/";
  static final String DIST_INFO_REGEX = "[^/]+\\.dist-info/.*";

  private static final Pattern SCHEME_PATTERN = Pattern.compile(DATA_DIRECTORY_REGEX + "([^/]+)/");
  private static final Pattern DIST_INFO_PATTERN = Pattern.compile(DIST_INFO_REGEX);
  private static final Pattern PACKAGE_DIRECTORY_PATTERN = Pattern.compile("\\w+/");
  private static final Pattern INTERPRETER_FILE_PATTERN =
      Pattern.compile(
          "(?i)[^/]*\\.data/(.*/)?((scripts|bin)/+(python|pypy)[\\d.t]*(\\.exe)?|pyvenv\\.cfg)");

  public static WheelPath of(String path) {
    Matcher matcher = SCHEME_PATTERN.matcher(path);
    if (!matcher.lookingAt()) {
      return new WheelPath(path, Scheme.ROOT, path);
    }
    Scheme scheme =
        switch (matcher.group(1)) {
          case "purelib" -> Scheme.PURELIB;
          case "platlib" -> Scheme.PLATLIB;
          case "scripts" -> Scheme.SCRIPTS;
          case "headers" -> Scheme.HEADERS;
          case "data" -> Scheme.DATA;
          default -> Scheme.UNKNOWN;
        };
    return new WheelPath(path, scheme, path.substring(matcher.end()));
  }

  public boolean isInPurelibOrPlatlib() {
    return scheme == Scheme.PURELIB || scheme == Scheme.PLATLIB;
  }

  /// Returns the path relative to `site-packages`. Returns empty for [Scheme#DATA], even for a path
  /// such as `x.data/data/lib/python3.12/site-packages/a.py`.
  public Optional<String> inSitePackages() {
    return Optional.of(installedPath).filter(_ -> scheme == Scheme.ROOT || isInPurelibOrPlatlib());
  }

  /// Returns the wheel's directory for the top-level package that contains this file, such as
  /// `demo/` or `demo-1.0.data/purelib/demo/`.
  public Optional<String> packageDirectory() {
    return inSitePackages()
        .map(ArchiveMemberPaths::topLevelDirectory)
        .filter(PACKAGE_DIRECTORY_PATTERN.asMatchPredicate())
        .map(directory -> path.substring(0, path.length() - installedPath.length()) + directory);
  }

  /// Like [#inSitePackages], but also covers other directories that Python may import from: the
  /// scripts directory, and `site-packages` or `dist-packages` under [Scheme#DATA].
  public Optional<String> onImportPath() {
    return switch (scheme) {
      case ROOT, PURELIB, PLATLIB, SCRIPTS -> Optional.of(installedPath);
      case DATA ->
          Optional.of(installedPath.replaceFirst("^(bin|.*?(site|dist)-packages)/", ""))
              .filter(relativePath -> !relativePath.equals(installedPath));
      case HEADERS, UNKNOWN -> Optional.empty();
    };
  }

  /// Returns a key that is equal for files that may be installed to the same location, such as
  /// `x.data/data/bin/tool` and `x.data/scripts/tool`. Unlike [#of], it also accepts a directory
  /// that is named just `.data`.
  public static String installLocationKey(String path) {
    String topLevelDirectory = ArchiveMemberPaths.topLevelDirectory(path);
    if (!topLevelDirectory.endsWith(".data/")) {
      return "purelib/" + path;
    }
    // Treat `lib64` as `lib`, because virtual environments link the two.
    return path.substring(topLevelDirectory.length())
        .replaceFirst("^data/lib64/", "data/lib/")
        .replaceFirst("^(platlib|data/lib/(([^/]+/)?(site|dist)-packages|python))/", "purelib/")
        .replaceFirst("^data/(bin|scripts)/", "scripts/")
        .replaceFirst("^data/include/(site/)?(python|pypy)[^/]*/[^/]+/", "headers/");
  }

  /// Returns true if the file could overwrite an environment's Python or its `pyvenv.cfg`. Unlike
  /// [#of], this ignores case and looks in every subdirectory of `.data`.
  public static boolean mayReplaceInterpreter(String path) {
    return INTERPRETER_FILE_PATTERN.matcher(path).matches();
  }

  /// Returns true if the path is in a `*.data/scripts/` directory at any depth. [Scheme#SCRIPTS]
  /// applies only to a top-level `.data` directory.
  public static boolean mayBeScript(String path) {
    return path.contains(".data/scripts/");
  }

  /// Returns true if any directory in the path ends in `.data`. This is deliberately broader than
  /// installers, which look only at the top-level directory.
  public static boolean mayBeInDataDirectory(String path) {
    return path.contains(".data/");
  }

  /// Returns true for a path in any top-level `.dist-info` directory, even that of another release.
  public static boolean isInDistInfo(String path) {
    return DIST_INFO_PATTERN.matcher(path).matches();
  }

  /// Returns true if `path` is `fileName`, such as `METADATA`, directly inside a top-level
  /// `.dist-info` directory.
  public static boolean isDistInfoFile(String path, String fileName) {
    String suffix = ".dist-info/" + fileName;
    return path.endsWith(suffix) && path.matches("[^/]+" + Pattern.quote(suffix));
  }
}
