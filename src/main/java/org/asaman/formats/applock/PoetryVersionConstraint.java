package org.asaman.formats.applock;

import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.asaman.formats.requirements.Marker;
import org.asaman.formats.requirements.Version;
import org.asaman.formats.requirements.VersionSpecifierSet;

/// A version constraint in Poetry's syntax, such as `^1.2 || ~2.0`.
public record PoetryVersionConstraint(List<VersionSpecifierSet> alternatives) {
  private static final Pattern CARET_OR_TILDE_PATTERN =
      Pattern.compile("([~^])(\\d{1,9}(?:\\.\\d{1,9}){0,2}).*");

  /// Parses a constraint. Treats invalid text as "any version", so that a parse error never causes
  /// a dependency to be skipped.
  public static PoetryVersionConstraint parse(String text) {
    try {
      return new PoetryVersionConstraint(
          Stream.of(text.split("\\|\\|?", -1)).map(PoetryVersionConstraint::parseClauses).toList());
    } catch (IllegalArgumentException _) {
      return new PoetryVersionConstraint(List.of(VersionSpecifierSet.ANY));
    }
  }

  /// Parses a constraint on the Python version, where `3.11` means `3.11.*`.
  public static PoetryVersionConstraint parsePython(String text) {
    return parse(text.replaceAll("(^|\\||==) ?(\\d+\\.\\d+) ?(?=$|\\|)", "$1$2.*"));
  }

  boolean allows(Version version) {
    return alternatives.stream().anyMatch(specifiers -> specifiers.contains(version));
  }

  boolean allowsPython(Map<String, String> markers) {
    if (markers.equals(Marker.ANY_PLATFORM)) {
      return true;
    }
    return Version.tryParse(
            markers.getOrDefault("python_full_version", "").replaceFirst("[^\\d.].*", ""))
        .map(this::allows)
        .orElse(true);
  }

  private static VersionSpecifierSet parseClauses(String text) {
    return VersionSpecifierSet.parse(
        Stream.of(text.replaceAll("([<>=~^])\\s+", "$1").split("[,\\s]+"))
            .filter(clause -> !clause.isEmpty() && !clause.equals("*"))
            .map(PoetryVersionConstraint::toPep440)
            .collect(Collectors.joining(",")));
  }

  private static String toPep440(String clause) {
    Matcher matcher = CARET_OR_TILDE_PATTERN.matcher(clause);
    if (!matcher.matches()) {
      return clause.replaceFirst("^=?(?=\\d)", "==");
    }
    List<Integer> parts = Stream.of(matcher.group(2).split("\\.")).map(Integer::valueOf).toList();
    int bumpIndex =
        Math.min(
            parts.size() - 1,
            matcher.group(1).equals("~")
                ? 1
                : (int) parts.stream().takeWhile(part -> part == 0).count());
    String prefix =
        parts.stream().limit(bumpIndex).map(part -> part + ".").collect(Collectors.joining());
    return ">=" + clause.substring(1) + ",<" + prefix + (parts.get(bumpIndex) + 1);
  }
}
