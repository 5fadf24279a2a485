package org.asaman.check.compare.diff;

import java.util.List;
import java.util.Locale;
import java.util.Optional;

/// Recognizes zip archives, tar archives and wheel `RECORD` files by name.
final class ArchiveFileNameMatcher {
  private static final List<String> ZIP_SUFFIXES = List.of(".whl", ".zip", ".jar", ".egg");
  private static final List<String> TAR_SUFFIXES =
      List.of(".tar.gz", ".tgz", ".tar.bz2", ".tar.xz", ".tar");

  static final String DIST_INFO_REGEX = "[^/]*\\.dist-info/";

  private ArchiveFileNameMatcher() {}

  static boolean endsWithIgnoreCase(String name, String suffix) {
    return name.toLowerCase(Locale.ROOT).endsWith(suffix);
  }

  static boolean isZip(String name) {
    return ZIP_SUFFIXES.stream().anyMatch(suffix -> endsWithIgnoreCase(name, suffix));
  }

  static Optional<String> findTarSuffix(String name) {
    return TAR_SUFFIXES.stream().filter(suffix -> endsWithIgnoreCase(name, suffix)).findFirst();
  }

  static boolean isRecordFile(String path) {
    return path.matches(DIST_INFO_REGEX + "RECORD");
  }
}
