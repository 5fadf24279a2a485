package org.asaman.proof.compare;

import java.util.List;
import java.util.Locale;
import java.util.Optional;

/// What the names of files and members say of what they hold.
final class FileNameClassifier {
  private static final List<String> ZIPS = List.of(".whl", ".zip", ".jar", ".egg");
  private static final List<String> TARS =
      List.of(".tar.gz", ".tgz", ".tar.bz2", ".tar.xz", ".tar");

  static final String DIST_INFO = "[^/]*\\.dist-info/";

  private FileNameClassifier() {}

  /// Whether a name ends so, in upper or lower case.
  static boolean endsWith(String name, String suffix) {
    return name.toLowerCase(Locale.ROOT).endsWith(suffix);
  }

  static boolean isZip(String name) {
    return ZIPS.stream().anyMatch(suffix -> endsWith(name, suffix));
  }

  static Optional<String> tarSuffix(String name) {
    return TARS.stream().filter(suffix -> endsWith(name, suffix)).findFirst();
  }

  static boolean isRecord(String path) {
    return path.matches(DIST_INFO + "RECORD");
  }
}
