package org.asaman.check.buildsystem.metadata;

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

/// A dependency that a project declares, such as `requests>=2; python_version < "3.12"`.
///
/// @param text the requirement as shown in reports
/// @param requiredPackage the package's name, extras and URL
/// @param versionAlternatives the allowed version ranges; Poetry's `||` syntax can give more than
///   one
/// @param markers the environment markers, all of which must be true
public record DeclaredRequirement(
    String text,
    RequiredPackage requiredPackage,
    List<VersionSpecifierSet> versionAlternatives,
    List<Marker> markers) {
  /// The package that a requirement refers to, without version specifiers or markers.
  public record RequiredPackage(String name, Set<String> extras, String url) {}

  public static DeclaredRequirement parse(String line) {
    String text = line.strip();
    try {
      Requirement requirement = Requirement.parse(text);
      return new DeclaredRequirement(
          text,
          new RequiredPackage(
              requirement.name().value(),
              requirement.extras().stream().map(ProjectName::normalize).collect(Collectors.toSet()),
              requirement.url().orElse("")),
          List.of(requirement.specifier()),
          requirement.marker().stream().map(DeclaredRequirement::normalizeMarker).toList());
    } catch (IllegalArgumentException _) {
      // Keep an invalid requirement, with the whole line as its name and no allowed versions.
      return new DeclaredRequirement(
          text, new RequiredPackage(text, Set.of(), ""), List.of(), List.of());
    }
  }

  /// Rewrites `platform_system` comparisons to the equivalent `sys_platform` comparisons, as uv
  /// does.
  private static Marker normalizeMarker(Marker marker) {
    return switch (marker) {
      case Marker.Compound(List<Marker> operands, List<String> operators) ->
          new Marker.Compound(
              operands.stream().map(DeclaredRequirement::normalizeMarker).toList(), operators);
      case Marker.Comparison comparison
          when comparison.variable().equals("platform_system")
              && comparison.operator().matches("==|!=")
              && comparison.literal().matches("Windows|Darwin|Linux|AIX|Emscripten|Android") -> {
        String platform = comparison.literal().replace("Windows", "win32").toLowerCase(Locale.ROOT);
        yield Marker.parse("sys_platform " + comparison.operator() + " '" + platform + "'");
      }
      case Marker.Comparison comparison -> comparison;
    };
  }

  /// Parses the text of a requirements file, skipping comments and option lines.
  public static Stream<DeclaredRequirement> parseRequirementsFile(String text) {
    return text.replace("\\\n", " ")
        .lines()
        .map(line -> line.replaceFirst("(^|\\s)#.*", "").strip())
        .filter(line -> !line.isEmpty() && !line.startsWith("-"))
        .map(DeclaredRequirement::parse);
  }

  /// Parses a table such as `[project.optional-dependencies]`, adding an `extra` marker to each
  /// requirement.
  ///
  /// @param itemParser converts one item of an extra's list into requirements
  public static Stream<DeclaredRequirement> parseExtrasTable(
      TomlTableReader extrasTable, Function<String, Stream<DeclaredRequirement>> itemParser) {
    return extrasTable.keys().stream()
        .flatMap(extra ->
            extrasTable.strings(extra).stream()
                .flatMap(itemParser)
                .map(requirement -> requirement.forExtra(extra)));
  }

  public static Stream<DeclaredRequirement> parseExtrasTable(TomlTableReader extrasTable) {
    return parseExtrasTable(extrasTable, line -> Stream.of(parse(line)));
  }

  /// Parses the text of the `requires.txt` file in an `.egg-info` directory.
  public static List<DeclaredRequirement> parseEggRequiresTxt(String text) {
    List<DeclaredRequirement> requirements = new ArrayList<>();
    String section = "";
    for (String line : text.lines().map(String::strip).toList()) {
      if (line.startsWith("[") && line.endsWith("]")) {
        section = line.substring(1, line.length() - 1);
      } else if (!line.isEmpty()) {
        requirements.add(parse(line).forExtra(section));
      }
    }
    return requirements;
  }

  public static Optional<VersionSpecifierSet> tryParseSpecifiers(String text) {
    return ExceptionTranslator.tryParse(() -> VersionSpecifierSet.parse(text));
  }

  /// Returns a copy of this requirement that applies only when the given extra is requested.
  ///
  /// @param extrasRequireKey the extra's name with an optional marker, such as `test` or
  ///   `test:os_name=="nt"`
  public DeclaredRequirement forExtra(String extrasRequireKey) {
    // setuptools also allows a marker without an extra's name, as in `:os_name=="nt"`.
    String[] parts = extrasRequireKey.split(":", 2);
    return withMarker(parts.length > 1 ? parts[1] : "")
        .withMarker(
            parts[0].isBlank() ? "" : "extra == '" + parts[0].strip().replace(' ', '_') + "'");
  }

  public DeclaredRequirement withMarker(String marker) {
    if (marker.isBlank()) {
      return this;
    }
    try {
      Marker parsedMarker = normalizeMarker(Marker.parse(marker));
      return new DeclaredRequirement(
          text + (markers.isEmpty() ? "; " : " and ") + parsedMarker,
          requiredPackage,
          versionAlternatives,
          Stream.concat(markers.stream(), Stream.of(parsedMarker)).toList());
    } catch (IllegalArgumentException _) {
      return new DeclaredRequirement(text, requiredPackage, List.of(), markers);
    }
  }

  /// Returns the extra names in this requirement's markers, such as `test` for `extra == 'test'`.
  public Stream<String> findExtraNames() {
    return markers.stream()
        .flatMap(Marker::comparisons)
        .filter(comparison -> comparison.variable().equals("extra"))
        .map(Marker.Comparison::literal);
  }

  /// Returns true if this requirement may apply even when no extras are requested.
  public boolean mayApplyWithoutExtras() {
    return markers.stream().allMatch(DeclaredRequirement::mayHoldWithoutExtras);
  }

  private static boolean mayHoldWithoutExtras(Marker marker) {
    return switch (marker) {
      case Marker.Comparison comparison ->
          !comparison.variable().equals("extra")
              || !comparison.operator().equals("==")
              || comparison.literal().isEmpty();
      case Marker.Compound(List<Marker> operands, List<String> operators) ->
          operators.contains("or")
              ? operands.stream().anyMatch(DeclaredRequirement::mayHoldWithoutExtras)
              : operands.stream().allMatch(DeclaredRequirement::mayHoldWithoutExtras);
    };
  }

  public boolean isValid() {
    return !versionAlternatives.isEmpty();
  }

  public boolean isOptional() {
    return findExtraNames().findAny().isPresent();
  }
}
