package org.asaman.formats.wheel;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.asaman.formats.requirements.MetadataHeaders;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.requirements.Requirement;
import org.asaman.formats.requirements.SpecifierSet;

/// The fields of METADATA or PKG-INFO that decide what gets installed. They are in normal form,
/// which serves a screen or a note, and no proof: an installer may act on the spelling.
///
/// pip and uv disagree on where a line ends and where malformed headers end, so each reading is
/// kept.
///
/// @param readings the strictest first; a well-formed file has one
public record CoreMetadata(List<Reading> readings) {
  /// One line of ASCII without an escape. pip and uv read other text differently: only pip undoes
  /// `\x33`, and only uv `=?utf-8?q?3?=`.
  private static final Pattern PLAIN = Pattern.compile("[ -\\[\\]-~]*");

  /// Starts a value that equals only the same text. No parser takes it for a requirement.
  private static final String UNUSUAL = "(in an unusual form)";

  /// What one parser finds, in normal form.
  ///
  /// @param extras those of `Provides-Extra` that a requirement mentions; pip ignores undeclared
  ///   ones
  public record Reading(
      Set<String> names, Set<String> requirements, Set<String> pythons, Set<String> extras) {}

  public static CoreMetadata parse(byte[] content) {
    String head = new String(content, UTF_8).split("\n\r?\n", 2)[0];
    return new CoreMetadata(
        Stream.of(
                MetadataHeaders.parse(content),
                lenient(head),
                lenient(head.replaceAll("\r\n?", "\n")))
            .distinct()
            .map(CoreMetadata::reading)
            .distinct()
            .toList());
  }

  /// Reads on after a line that is no field.
  private static MetadataHeaders lenient(String head) {
    return new MetadataHeaders(
        Stream.of(head.split("\n(?![ \t])"))
            .map(line -> line.split(":", 2))
            .filter(parts -> parts.length == 2)
            .map(parts -> new MetadataHeaders.Field(parts[0].strip(), parts[1]))
            .toList());
  }

  private static Reading reading(MetadataHeaders headers) {
    Set<String> requirements = values(headers, "Requires-Dist", Requirement::parse);
    Set<String> extras = values(headers, "Provides-Extra", ProjectName::normalize);
    Set<String> mentioned =
        requirements.stream()
            .flatMap(text -> Stream.of(text.split("[\"' ,]")).skip(1))
            .map(ProjectName::normalize)
            .collect(Collectors.toSet());
    extras.removeIf(name ->
        !mentioned.contains(name)
            && !name.startsWith(UNUSUAL)
            && requirements.stream().noneMatch(text -> text.startsWith(UNUSUAL)));
    return new Reading(
        values(headers, "Name", ProjectName::normalize),
        requirements,
        values(headers, "Requires-Python", SpecifierSet::parse),
        extras);
  }

  private static Set<String> values(
      MetadataHeaders headers, String field, Function<String, Object> parser) {
    Set<String> values = new TreeSet<>();
    for (MetadataHeaders.Field found : headers.fields()) {
      if (!found.name().equalsIgnoreCase(field)) {
        continue;
      }
      String value = found.value().replaceAll("\r(?=\n|\\z)", "");
      try {
        values.add(
            PLAIN.matcher(value).matches() && !value.contains("=?")
                ? parser.apply(value.strip()).toString()
                : UNUSUAL + value);
      } catch (IllegalArgumentException _) {
        values.add(value.strip());
      }
    }
    return values;
  }
}
