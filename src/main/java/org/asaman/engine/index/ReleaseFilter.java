package org.asaman.engine.index;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.asaman.formats.requirements.Version;

/// Recognizes files of other releases by their names. Some projects list 20,000 files, and a run
/// needs ten.
///
/// @param numbers those of the wanted versions, without trailing zeros; empty if all are wanted
record ReleaseFilter(Set<String> numbers) {
  static final ReleaseFilter ALL = new ReleaseFilter(Set.of());

  /// Only names that every installer reads alike. All others are kept.
  private static final Pattern PLAIN =
      Pattern.compile(
          // An old sdist's name has hyphens, but no version can begin at those.
          "[\\w.]++(?:-(?![vV]\\d|.*\\.whl)[a-zA-Z][\\w.]*+){0,8}"
              + "-((?:0|[1-9]\\d*+)(?:\\.(?:0|[1-9]\\d*+)){0,8})(?:(?:a|b|rc|\\.dev|\\.post)\\d++)?"
              + "(?:-[\\w.]++-\\w++-[\\w.]+\\.whl|\\.tar\\.gz|\\.zip|(?:-py|\\.win)[\\w.-]+\\.(?:egg|exe))");

  static ReleaseFilter of(List<Version> versions) {
    return new ReleaseFilter(
        versions.stream()
            .map(version -> withoutZeros(version.toString().replaceFirst("\\.?[^\\d.].*", "")))
            .collect(Collectors.toSet()));
  }

  /// Whether both the name and the address say that it is a file of another release.
  boolean skips(String filename, String address) {
    return !numbers.isEmpty()
        && filename(address).equals(filename)
        && number(filename).filter(number -> !numbers.contains(number)).isPresent();
  }

  /// Whether the files hold a wanted release. If not, a message may need the others.
  boolean isMetBy(List<DistributionFile> files) {
    return numbers.isEmpty()
        || files.stream()
            .flatMap(file -> number(file.filename()).stream())
            .anyMatch(numbers::contains);
  }

  /// Empty for an address with a query.
  static String filename(String address) {
    String path = address.split("#", 2)[0];
    return path.contains("?") ? "" : path.substring(path.lastIndexOf('/') + 1);
  }

  private static Optional<String> number(String filename) {
    Matcher plain = PLAIN.matcher(filename);
    return plain.matches() ? Optional.of(withoutZeros(plain.group(1))) : Optional.empty();
  }

  private static String withoutZeros(String number) {
    int end = number.length();
    while (number.startsWith(".0", end - 2)) {
      end -= 2;
    }
    return number.substring(0, end);
  }
}
