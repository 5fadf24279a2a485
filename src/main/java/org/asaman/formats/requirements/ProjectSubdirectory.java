package org.asaman.formats.requirements;

import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// Parses the `subdirectory` that locates a Python project inside a Git repository or an archive.
public final class ProjectSubdirectory {
  private static final Pattern URL_PARAMETER_PATTERN =
      Pattern.compile("[?#&]subdirectory=([^&#]*)");

  private ProjectSubdirectory() {}

  /// Returns the normalized path, which is the empty string for the top directory. Returns empty if
  /// the path has `..`, and so could lead outside the source.
  ///
  /// @param url the dependency's URL, which may have `#subdirectory=`
  /// @param field the value of a lock file's own `subdirectory` field, which takes precedence
  public static Optional<String> parse(String url, Optional<String> field) {
    List<String> segments =
        field.or(() -> findInUrl(url)).stream()
            .flatMap(path -> Stream.of(path.split("/")))
            .filter(segment -> !segment.matches("\\.?"))
            .toList();
    return segments.contains("..") ? Optional.empty() : Optional.of(String.join("/", segments));
  }

  private static Optional<String> findInUrl(String url) {
    return URL_PARAMETER_PATTERN
        .matcher(url)
        .results()
        .map(match -> UrlOrPathRequirement.percentDecode(match.group(1)))
        .reduce((_, last) -> last);
  }
}
