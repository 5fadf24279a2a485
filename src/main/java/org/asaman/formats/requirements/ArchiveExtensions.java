package org.asaman.formats.requirements;

import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// What the end of a file's name says about it, as pip takes it.
public final class ArchiveExtensions {
  private static final Pattern SDIST =
      Pattern.compile("(?is).+\\.(tar\\.gz|tgz|tar\\.bz2|tar\\.xz|zip)");
  private static final Pattern OTHER =
      Pattern.compile("(?is).+\\.(whl|tbz|txz|tlz|tar\\.lz|tar\\.lzma|tar)");

  private ArchiveExtensions() {}

  /// Whether pip would take the file for an archive.
  static boolean isArchive(String fileName) {
    return isSdist(fileName) || OTHER.matcher(fileName).matches();
  }

  /// Whether it is one of the archives that sdists come in.
  public static boolean isSdist(String fileName) {
    return SDIST.matcher(fileName).matches();
  }

  /// A name for an archive on disk that tells how it is packed, as this one does, and nothing else.
  public static String plain(String fileName) {
    Matcher sdist = SDIST.matcher(fileName);
    return sdist.matches() ? "sdist." + sdist.group(1).toLowerCase(Locale.ROOT) : "sdist";
  }

  public static boolean isWheel(String fileName) {
    return isArchive(fileName) && fileName.toLowerCase(Locale.ROOT).endsWith(".whl");
  }
}
