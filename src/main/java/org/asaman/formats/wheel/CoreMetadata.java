package org.asaman.formats.wheel;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.asaman.formats.requirements.PackageMetadataHeaders;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.requirements.Requirement;
import org.asaman.formats.requirements.VersionSpecifierSet;

/// The fields of METADATA or PKG-INFO that decide what gets installed, such as `Requires-Dist`.
///
/// Two equal instances may still install differently, because this class normalizes the values
/// while installers read the original text.
///
/// @param interpretations the possible ways to parse the file, strictest first. A malformed file
///   can have several, because pip and uv parse it differently
public record CoreMetadata(List<Interpretation> interpretations) {
  /// Matches one line of printable ASCII without backslashes. Other values are ambiguous: for
  /// example, pip decodes the escape `\x33` and uv does not.
  private static final Pattern PLAIN_VALUE_PATTERN = Pattern.compile("[ -\\[\\]-~]*");

  /// The prefix that asaman adds to a metadata value if pip and uv may read it differently. Such a
  /// value is never parsed or normalized, so it matches only identical text.
  private static final String AMBIGUOUS_PREFIX = "(in an unusual form)";

  /// The normalized fields that one parser finds in a metadata file.
  ///
  /// @param extras the extras that are both declared in `Provides-Extra` and used in
  ///   `Requires-Dist`. pip ignores undeclared extras
  public record Interpretation(
      Set<String> names,
      Set<String> requirements,
      Set<String> requiresPython,
      Set<String> extras) {}

  public static CoreMetadata parse(byte[] content) {
    String headerText = new String(content, UTF_8).split("\n\r?\n", 2)[0];
    return new CoreMetadata(
        Stream.of(
                PackageMetadataHeaders.parse(content),
                parseLeniently(headerText),
                parseLeniently(headerText.replaceAll("\r\n?", "\n")))
            .distinct()
            .map(CoreMetadata::interpret)
            .distinct()
            .toList());
  }

  /// Parses headers, skipping malformed lines instead of stopping at the first one.
  private static PackageMetadataHeaders parseLeniently(String headerText) {
    return new PackageMetadataHeaders(
        Stream.of(headerText.split("\n(?![ \t])"))
            .map(line -> line.split(":", 2))
            .filter(parts -> parts.length == 2)
            .map(parts -> new PackageMetadataHeaders.Field(parts[0].strip(), parts[1]))
            .toList());
  }

  private static Interpretation interpret(PackageMetadataHeaders headers) {
    Set<String> requirements = normalizedValues(headers, "Requires-Dist", Requirement::parse);
    Set<String> extras = normalizedValues(headers, "Provides-Extra", ProjectName::normalize);
    Set<String> referencedNames =
        requirements.stream()
            .flatMap(requirement -> Stream.of(requirement.split("[\"' ,]")).skip(1))
            .map(ProjectName::normalize)
            .collect(Collectors.toSet());
    extras.removeIf(extra ->
        !referencedNames.contains(extra)
            && !extra.startsWith(AMBIGUOUS_PREFIX)
            && requirements.stream()
                .noneMatch(requirement -> requirement.startsWith(AMBIGUOUS_PREFIX)));
    return new Interpretation(
        normalizedValues(headers, "Name", ProjectName::normalize),
        requirements,
        normalizedValues(headers, "Requires-Python", VersionSpecifierSet::parse),
        extras);
  }

  private static Set<String> normalizedValues(
      PackageMetadataHeaders headers, String fieldName, Function<String, Object> parser) {
    Set<String> values = new TreeSet<>();
    for (PackageMetadataHeaders.Field header : headers.fields()) {
      if (!header.name().equalsIgnoreCase(fieldName)) {
        continue;
      }
      String value = header.value().replaceAll("\r(?=\n|\\z)", "");
      // A value with `=?` is ambiguous: uv decodes MIME words such as `=?utf-8?q?3?=`, and pip does
      // not.
      try {
        values.add(
            PLAIN_VALUE_PATTERN.matcher(value).matches() && !value.contains("=?")
                ? parser.apply(value.strip()).toString()
                : AMBIGUOUS_PREFIX + value);
      } catch (IllegalArgumentException _) {
        values.add(value.strip());
      }
    }
    return values;
  }
}
