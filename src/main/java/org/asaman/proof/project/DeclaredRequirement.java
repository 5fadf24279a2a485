package org.asaman.proof.project;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.asaman.formats.problem.ExceptionTranslator;
import org.asaman.formats.requirements.Marker;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.requirements.Requirement;
import org.asaman.formats.requirements.VersionSpecifierSet;
import org.asaman.formats.toml.TomlTableReader;

/// One requirement of a project.
///
/// @param text as a report shows it
/// @param target the name, extras and URL; the whole line if that cannot be read
/// @param versions any of these
/// @param markers all of these must hold
public record DeclaredRequirement(
    String text, Target target, List<VersionSpecifierSet> versions, List<Marker> markers) {
  /// What is required.
  public record Target(String name, Set<String> extras, String url) {}

  public static DeclaredRequirement parse(String line) {
    String text = line.strip();
    try {
      Requirement parsed = Requirement.parse(text);
      return new DeclaredRequirement(
          text,
          new Target(
              parsed.name().value(),
              parsed.extras().stream().map(ProjectName::normalize).collect(Collectors.toSet()),
              parsed.url().orElse("")),
          List.of(parsed.specifier()),
          parsed.marker().stream().map(DeclaredRequirement::normal).toList());
    } catch (IllegalArgumentException _) {
      return new DeclaredRequirement(text, new Target(text, Set.of(), ""), List.of(), List.of());
    }
  }

  /// uv writes `platform_system` as the `sys_platform` that means the same.
  private static Marker normal(Marker marker) {
    return switch (marker) {
      case Marker.Compound(List<Marker> parts, List<String> words) ->
          new Marker.Compound(parts.stream().map(DeclaredRequirement::normal).toList(), words);
      case Marker.Comparison one
          when variable(one).equals("platform_system")
              && one.operator().matches("==|!=")
              && literal(one).matches("Windows|Darwin|Linux|AIX|Emscripten|Android") ->
          Marker.parse(
              "sys_platform %s '%s'"
                  .formatted(
                      one.operator(),
                      literal(one).replace("Windows", "win32").toLowerCase(Locale.ROOT)));
      case Marker.Comparison one -> one;
    };
  }

  /// The lines of a requirements file, without comments and options.
  static Stream<DeclaredRequirement> lines(String text) {
    return text.replace("\\\n", " ")
        .lines()
        .map(line -> line.replaceFirst("(^|\\s)#.*", "").strip())
        .filter(line -> !line.isEmpty() && !line.startsWith("-"))
        .map(DeclaredRequirement::parse);
  }

  /// The requirements of a table of extras.
  ///
  /// @param reader gives those of one item of an extra's list
  static Stream<DeclaredRequirement> ofExtras(
      TomlTableReader extras, Function<String, Stream<DeclaredRequirement>> reader) {
    return extras.keys().stream()
        .flatMap(extra ->
            extras.strings(extra).stream().flatMap(reader).map(line -> line.forExtra(extra)));
  }

  static Stream<DeclaredRequirement> ofExtras(TomlTableReader extras) {
    return ofExtras(extras, line -> Stream.of(parse(line)));
  }

  /// Reads `requires.txt` of an egg-info folder.
  public static List<DeclaredRequirement> ofEgg(String text) {
    List<DeclaredRequirement> all = new ArrayList<>();
    String section = "";
    for (String line : text.lines().map(String::strip).toList()) {
      if (line.startsWith("[") && line.endsWith("]")) {
        section = line.substring(1, line.length() - 1);
      } else if (!line.isEmpty()) {
        all.add(parse(line).forExtra(section));
      }
    }
    return all;
  }

  public static Optional<VersionSpecifierSet> specifiers(String text) {
    return ExceptionTranslator.tryParse(() -> VersionSpecifierSet.parse(text));
  }

  /// @param key an extra, a marker after a colon, or both
  DeclaredRequirement forExtra(String key) {
    String[] parts = key.split(":", 2);
    return when(parts.length > 1 ? parts[1] : "")
        .when(parts[0].isBlank() ? "" : "extra == '" + parts[0].strip().replace(' ', '_') + "'");
  }

  DeclaredRequirement when(String marker) {
    try {
      return marker.isBlank() ? this : when(normal(Marker.parse(marker)));
    } catch (IllegalArgumentException _) {
      return new DeclaredRequirement(text, target, List.of(), markers);
    }
  }

  DeclaredRequirement when(Marker marker) {
    return new DeclaredRequirement(
        text + (markers.isEmpty() ? "; " : " and ") + marker,
        target,
        versions,
        Stream.concat(markers.stream(), Stream.of(marker)).toList());
  }

  /// The extras that its markers name.
  public Stream<String> extras() {
    return comparisons()
        .filter(one -> variable(one).equals("extra"))
        .map(DeclaredRequirement::literal);
  }

  /// Whether some installation without extras may need it.
  public boolean mayApplyWithoutExtras() {
    return markers.stream().allMatch(DeclaredRequirement::mayHoldWithoutExtras);
  }

  private static boolean mayHoldWithoutExtras(Marker marker) {
    return switch (marker) {
      case Marker.Comparison one ->
          !variable(one).equals("extra") || !one.operator().equals("==") || literal(one).isEmpty();
      case Marker.Compound(List<Marker> parts, List<String> words) ->
          words.contains("or")
              ? parts.stream().anyMatch(DeclaredRequirement::mayHoldWithoutExtras)
              : parts.stream().allMatch(DeclaredRequirement::mayHoldWithoutExtras);
    };
  }

  boolean isReadable() {
    return !versions.isEmpty();
  }

  boolean isOptional() {
    return extras().findAny().isPresent();
  }

  Stream<Marker.Comparison> comparisons() {
    return markers.stream().flatMap(DeclaredRequirement::comparisons);
  }

  private static Stream<Marker.Comparison> comparisons(Marker marker) {
    return switch (marker) {
      case Marker.Comparison one -> Stream.of(one);
      case Marker.Compound(List<Marker> parts, _) ->
          parts.stream().flatMap(DeclaredRequirement::comparisons);
    };
  }

  static String variable(Marker.Comparison one) {
    return (one.left().isVariable() ? one.left() : one.right()).text();
  }

  static String literal(Marker.Comparison one) {
    return (one.left().isVariable() ? one.right() : one.left()).text();
  }
}
