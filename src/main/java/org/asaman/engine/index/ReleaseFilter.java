package org.asaman.engine.index;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.asaman.formats.requirements.Version;

/// Skips the files of unneeded releases by name while an index page is parsed. Some projects list
/// 20,000 files, of which a run needs ten.
///
/// @param releaseNumbers the numeric parts of the requested versions without trailing zeros, such
///   as `1.2` for `1.2.0rc1`. An empty set keeps all files
record ReleaseFilter(Set<String> releaseNumbers) {
  static final ReleaseFilter ALL = new ReleaseFilter(Set.of());

  /// Matches the file names that every installer parses the same way. Files with other names are
  /// never skipped.
  private static final Pattern UNAMBIGUOUS_FILENAME =
      Pattern.compile(
          // The project name of an old sdist may contain hyphens. Allow only those that cannot
          // start a version.
          "[\\w.]++(?:-(?![vV]\\d|.*\\.whl)[a-zA-Z][\\w.]*+){0,8}"
              + "-((?:0|[1-9]\\d*+)(?:\\.(?:0|[1-9]\\d*+)){0,8})(?:(?:a|b|rc|\\.dev|\\.post)\\d++)?"
              + "(?:-[\\w.]++-\\w++-[\\w.]+\\.whl|\\.tar\\.gz|\\.zip|(?:-py|\\.win)[\\w.-]+\\.(?:egg|exe))");

  static ReleaseFilter of(List<Version> versions) {
    return new ReleaseFilter(
        versions.stream()
            .map(
                version -> stripTrailingZeros(version.toString().replaceFirst("\\.?[^\\d.].*", "")))
            .collect(Collectors.toSet()));
  }

  /// Returns true if the file name and the URL agree that the file belongs to a release that was
  /// not requested.
  boolean skips(String filename, String url) {
    return !releaseNumbers.isEmpty()
        && filenameFromUrl(url).equals(filename)
        && parseReleaseNumber(filename)
            .filter(number -> !releaseNumbers.contains(number))
            .isPresent();
  }

  /// Returns true if one of the files belongs to a requested release. If none does, an error
  /// message may need the unfiltered list.
  boolean matchesAny(List<DistributionFile> files) {
    return releaseNumbers.isEmpty()
        || files.stream()
            .flatMap(file -> parseReleaseNumber(file.filename()).stream())
            .anyMatch(releaseNumbers::contains);
  }

  /// Returns the last path segment of a URL, or an empty string if the URL has a query.
  static String filenameFromUrl(String url) {
    String path = url.split("#", 2)[0];
    return path.contains("?") ? "" : path.substring(path.lastIndexOf('/') + 1);
  }

  private static Optional<String> parseReleaseNumber(String filename) {
    Matcher matcher = UNAMBIGUOUS_FILENAME.matcher(filename);
    return matcher.matches() ? Optional.of(stripTrailingZeros(matcher.group(1))) : Optional.empty();
  }

  private static String stripTrailingZeros(String number) {
    int end = number.length();
    while (number.startsWith(".0", end - 2)) {
      end -= 2;
    }
    return number.substring(0, end);
  }
}
