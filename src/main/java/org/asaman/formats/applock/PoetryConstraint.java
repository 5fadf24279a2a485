package org.asaman.formats.applock;

import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.asaman.formats.requirements.Marker;
import org.asaman.formats.requirements.SpecifierSet;
import org.asaman.formats.requirements.Version;

/// A version constraint in Poetry's syntax, such as `^1.2 || ~2.0`.
public record PoetryConstraint(List<SpecifierSet> alternatives) {
  private static final Pattern RANGE = Pattern.compile("([~^])(\\d{1,9}(?:\\.\\d{1,9}){0,2}).*");

  /// A constraint that cannot be read allows every version, so that no package is missed.
  public static PoetryConstraint parse(String text) {
    try {
      return new PoetryConstraint(
          Stream.of(text.split("\\|\\|?", -1)).map(PoetryConstraint::clauses).toList());
    } catch (IllegalArgumentException _) {
      return new PoetryConstraint(List.of(SpecifierSet.ANY));
    }
  }

  /// For Python, `3.11` means every 3.11.x.
  public static PoetryConstraint ofPython(String text) {
    return parse(text.replaceAll("(^|\\||==) ?(\\d+\\.\\d+) ?(?=$|\\|)", "$1$2.*"));
  }

  boolean allows(Version version) {
    return alternatives.stream().anyMatch(one -> one.contains(version));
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

  private static SpecifierSet clauses(String text) {
    return SpecifierSet.parse(
        Stream.of(text.replaceAll("([<>=~^])\\s+", "$1").split("[,\\s]+"))
            .filter(clause -> !clause.isEmpty() && !clause.equals("*"))
            .map(PoetryConstraint::standard)
            .collect(Collectors.joining(",")));
  }

  private static String standard(String clause) {
    Matcher range = RANGE.matcher(clause);
    if (!range.matches()) {
      return clause.replaceFirst("^=?(?=\\d)", "==");
    }
    List<Integer> parts = Stream.of(range.group(2).split("\\.")).map(Integer::valueOf).toList();
    int raised =
        Math.min(
            parts.size() - 1,
            range.group(1).equals("~")
                ? 1
                : (int) parts.stream().takeWhile(part -> part == 0).count());
    String kept =
        parts.stream().limit(raised).map(part -> part + ".").collect(Collectors.joining());
    return ">=" + clause.substring(1) + ",<" + kept + (parts.get(raised) + 1);
  }
}
