package org.asaman.formats.requirements;

import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// Lists sample versions for comparing version ranges. Two ranges can differ only near a version
/// that one of them names.
public final class BoundaryVersions {
  public static final Pattern VERSION_PATTERN = Pattern.compile("\\d[\\w.!+-]*");
  private static final Pattern RELEASE_SEGMENT_PATTERN =
      Pattern.compile("\\d{1,9}(\\.\\d{1,9}){0,5}");

  private BoundaryVersions() {}

  /// Returns sample versions at, just below and just above each version number in the text. For
  /// example, the samples for `>=1.2` include `1.1.999`, `1.2` and `1.3`.
  public static Stream<String> of(String text) {
    Set<String> boundaryVersions = new TreeSet<>(Set.of("0.0.1", "99999999"));
    for (Matcher version = VERSION_PATTERN.matcher(text); version.find(); ) {
      boundaryVersions.add(version.group());
      Matcher release = RELEASE_SEGMENT_PATTERN.matcher(version.group());
      if (release.lookingAt()) {
        String prefix = "";
        for (String part : (release.group() + ".0").split("\\.", -1)) {
          long number = Long.parseLong(part);
          boundaryVersions.add(prefix + number);
          boundaryVersions.add(prefix + (number + 1));
          boundaryVersions.add(prefix + number + ".0.0.1");
          boundaryVersions.add(prefix + Math.max(0, number - 1) + ".999");
          prefix += part + ".";
        }
      }
    }
    return boundaryVersions.stream();
  }

  /// Like [#of], but returns final releases with three numbers, as Python has them.
  public static Stream<String> ofPython(String text) {
    return of("3.0 " + text)
        .map(version -> String.join(".", List.of((version + ".0.0").split("\\.")).subList(0, 3)))
        .filter(version -> version.matches("\\d+\\.\\d+\\.\\d+"))
        .distinct();
  }
}
