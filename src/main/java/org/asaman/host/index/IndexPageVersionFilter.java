package org.asaman.host.index;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.asaman.formats.archive.ArchiveMemberPaths;
import org.asaman.formats.requirements.Version;

/// Filters the files on an index page by the version in each file name. This speeds up parsing,
/// because some pages list 20,000 files.
///
/// @param releaseNumbers the versions to keep, without suffixes or trailing zeros: `1.2.0rc1`
///   becomes `1.2`. An empty set keeps all files
record IndexPageVersionFilter(Set<String> releaseNumbers) {
  static final IndexPageVersionFilter ALL = new IndexPageVersionFilter(Set.of());

  /// Extracts the version from the name of a wheel, sdist or egg. Deliberately does not match
  /// unusual names, from which different installers might read different versions.
  private static final Pattern UNAMBIGUOUS_FILENAME =
      Pattern.compile(
          // Match the project name first. In an sdist it may contain hyphens: foo-bar-1.0.tar.gz.
          // Do not match "foo-v1", because "v1" could also be read as the version.
          "[\\w.]++(?:-(?![vV]\\d|.*\\.whl)[a-zA-Z][\\w.]*+){0,8}"
              + "-((?:0|[1-9]\\d*+)(?:\\.(?:0|[1-9]\\d*+)){0,8})(?:(?:a|b|rc|\\.dev|\\.post)\\d++)?"
              + "(?:-[\\w.]++-\\w++-[\\w.]+\\.whl|\\.tar\\.gz|\\.zip|(?:-py|\\.win)[\\w.-]+\\.(?:egg|exe))");

  static IndexPageVersionFilter of(List<Version> versions) {
    return new IndexPageVersionFilter(
        versions.stream()
            .map(
                version -> stripTrailingZeros(version.toString().replaceFirst("\\.?[^\\d.].*", "")))
            .collect(Collectors.toSet()));
  }

  /// Whether this filter keeps every file that `other` keeps.
  boolean includes(IndexPageVersionFilter other) {
    return releaseNumbers.isEmpty()
        || (!other.releaseNumbers.isEmpty() && releaseNumbers.containsAll(other.releaseNumbers));
  }

  /// Returns true if a file on an index page can be skipped because its version is not needed. A
  /// file is skipped only if its listed name equals the file name in its URL.
  boolean skips(String filename, String url) {
    return !releaseNumbers.isEmpty()
        && filenameFromUrl(url).equals(filename)
        && parseReleaseNumber(filename)
            .filter(number -> !releaseNumbers.contains(number))
            .isPresent();
  }

  /// Returns true if this filter accepts the version of at least one file.
  ///
  /// If no file matches, [IndexPageReader] parses the index page again without a filter. The error
  /// message can then list the available versions.
  boolean matchesAny(List<DistributionFile> files) {
    return releaseNumbers.isEmpty()
        || files.stream()
            .flatMap(file -> parseReleaseNumber(file.filename()).stream())
            .anyMatch(releaseNumbers::contains);
  }

  /// Returns the last path segment of a URL, or an empty string if the URL has a query.
  static String filenameFromUrl(String url) {
    String path = url.split("#", 2)[0];
    return path.contains("?") ? "" : ArchiveMemberPaths.fileName(path);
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
