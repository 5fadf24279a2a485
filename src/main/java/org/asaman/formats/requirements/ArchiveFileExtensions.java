package org.asaman.formats.requirements;

import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Classifies files as sdists, wheels or other archives by their extension, as pip does.
public final class ArchiveFileExtensions {
  private static final Pattern SDIST_PATTERN =
      Pattern.compile("(?is).+\\.(tar\\.gz|tgz|tar\\.bz2|tar\\.xz|zip)");
  private static final Pattern OTHER_ARCHIVE_PATTERN =
      Pattern.compile("(?is).+\\.(whl|tbz|txz|tlz|tar\\.lz|tar\\.lzma|tar)");

  private ArchiveFileExtensions() {}

  /// Returns true if pip would treat a file with this name as an archive.
  static boolean isArchive(String fileName) {
    return isSdist(fileName) || OTHER_ARCHIVE_PATTERN.matcher(fileName).matches();
  }

  /// Returns true if the name has a supported sdist extension, such as `.tar.gz` or `.zip`.
  public static boolean isSdist(String fileName) {
    return SDIST_PATTERN.matcher(fileName).matches();
  }

  /// Replaces the archive's base name with `sdist`: `Foo-1.0.tar.gz` becomes `sdist.tar.gz`.
  public static String genericSdistName(String fileName) {
    Matcher matcher = SDIST_PATTERN.matcher(fileName);
    return matcher.matches() ? "sdist." + matcher.group(1).toLowerCase(Locale.ROOT) : "sdist";
  }

  /// Returns true for a wheel with the platform tag `any`, which installs on every platform.
  public static boolean isPureWheel(String fileName) {
    return fileName.endsWith("-any.whl");
  }

  public static boolean isWheel(String fileName) {
    return isArchive(fileName) && fileName.toLowerCase(Locale.ROOT).endsWith(".whl");
  }
}
