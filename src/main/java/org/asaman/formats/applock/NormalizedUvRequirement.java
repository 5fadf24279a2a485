package org.asaman.formats.applock;

import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.asaman.formats.requirements.Marker;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.requirements.Requirement;
import org.asaman.formats.requirements.VersionSpecifier;
import org.asaman.formats.requirements.VersionSpecifierSet;
import org.asaman.formats.toml.TomlTableReader;

/// A requirement in a normalized form, so that `pyproject.toml` and `uv.lock` can be compared. Only
/// requirements that apply to the target environment are compared.
///
/// @param section `extra NAME` or `group NAME`; empty for a main dependency
/// @param name the package name with its extras, such as `httpx[http2]`
/// @param versionClauses the version constraints, such as `>=1` and `<2`. `uv.lock` omits them for
///   git, URL and path dependencies
/// @param url the URL of a declared requirement of the form `NAME @ URL`
record NormalizedUvRequirement(
    String section, String name, Optional<Set<String>> versionClauses, Optional<String> url) {
  private static final Pattern EXTRA_MARKER_PATTERN = Pattern.compile("extra == \"([^\"]*)\"");

  /// Returns true if this requirement from `uv.lock` matches the given one from `pyproject.toml`.
  boolean matches(NormalizedUvRequirement declaredRequirement) {
    return section.equals(declaredRequirement.section)
        && name.equals(declaredRequirement.name)
        && (versionClauses.isEmpty() || versionClauses.equals(declaredRequirement.versionClauses));
  }

  ProjectName projectName() {
    return ProjectName.of(name.replaceFirst("\\[.*", ""));
  }

  VersionSpecifierSet specifier() {
    return VersionSpecifierSet.parse(String.join(",", versionClauses.orElse(Set.of())));
  }

  boolean isInGroup() {
    return section.startsWith("group ");
  }

  static Set<NormalizedUvRequirement> fromDeclared(
      TomlTableReader pyproject, Map<String, String> markers) {
    TomlTableReader extras = pyproject.tableAt("project.optional-dependencies");
    TomlTableReader groups = pyproject.tableOrEmpty("dependency-groups");
    List<Requirement> main =
        pyproject.tableAt("project").parseEach("dependencies", Requirement::parse);
    Set<NormalizedUvRequirement> result = fromDeclared("", main, markers);
    List<Requirement> dev =
        pyproject.tableAt("tool.uv").parseEach("dev-dependencies", Requirement::parse);
    result.addAll(fromDeclared("group dev", dev, markers));
    for (String name : extras.keys()) {
      List<Requirement> requirements = extras.parseEach(name, Requirement::parse);
      result.addAll(fromDeclared("extra " + ProjectName.normalize(name), requirements, markers));
    }
    for (String name : groups.keys()) {
      List<Requirement> requirements = expandGroup(groups, name, new HashSet<>());
      result.addAll(fromDeclared("group " + ProjectName.normalize(name), requirements, markers));
    }
    return result;
  }

  static Set<NormalizedUvRequirement> fromDeclared(
      String section, List<Requirement> requirements, Map<String, String> markers) {
    return requirements.stream()
        .flatMap(requirement ->
            normalize(section, requirement, /* withVersions= */ true, markers).stream())
        .collect(Collectors.toCollection(LinkedHashSet::new));
  }

  private static List<Requirement> expandGroup(
      TomlTableReader groups, String name, Set<String> visitedGroups) {
    return PyprojectDependencies.matchingKeys(groups, ProjectName.normalize(name)).stream()
        .filter(visitedGroups::add)
        .flatMap(key ->
            groups
                .mapStringsAndTables(
                    key,
                    text -> List.of(groups.parseValue(key, text, Requirement::parse)),
                    include -> expandGroup(groups, include.string("include-group"), visitedGroups))
                .stream())
        .flatMap(List::stream)
        .toList();
  }

  static Set<NormalizedUvRequirement> fromLocked(
      TomlTableReader member, Map<String, String> markers) {
    Set<NormalizedUvRequirement> result =
        fromLocked("", member.tableAt("metadata").tables("requires-dist"), markers);
    for (TomlTableReader groups :
        List.of(
            member.tableAt("metadata.requires-dev"),
            member.tableAt("metadata.dependency-groups"))) {
      for (String name : groups.keys()) {
        result.addAll(fromLocked("group " + name, groups.tables(name), markers));
      }
    }
    return result;
  }

  static Set<NormalizedUvRequirement> fromLocked(
      String section, List<TomlTableReader> entries, Map<String, String> markers) {
    Set<NormalizedUvRequirement> result = new LinkedHashSet<>();
    for (TomlTableReader entry : entries) {
      Requirement requirement =
          new Requirement(
              entry.parseRequired("name", ProjectName::of),
              new TreeSet<>(entry.strings("extras")),
              entry
                  .parseOptional("specifier", VersionSpecifierSet::parse)
                  .orElse(VersionSpecifierSet.ANY),
              entry.parseOptional("marker", Marker::parse),
              Optional.empty());
      boolean isFromIndex =
          Stream.of("git", "url", "path", "directory", "editable", "virtual").noneMatch(entry::has);
      result.addAll(normalize(section, requirement, /* withVersions= */ isFromIndex, markers));
    }
    return result;
  }

  private static List<NormalizedUvRequirement> normalize(
      String section, Requirement requirement, boolean withVersions, Map<String, String> markers) {
    if (requirement.marker().filter(Marker::hasInvalidVersionOrdering).isPresent()) {
      throw new IllegalArgumentException(
          "uv leaves this condition out of its lock: " + requirement);
    }
    List<String> extras =
        requirement.extras().stream().map(ProjectName::normalize).sorted().toList();
    String name =
        requirement.name() + (extras.isEmpty() ? "" : "[" + String.join(",", extras) + "]");
    Optional<Set<String>> versionClauses =
        withVersions
            ? Optional.of(
                requirement.specifier().clauses().stream()
                    .map(VersionSpecifier::canonical)
                    .collect(Collectors.toSet()))
            : Optional.empty();
    return requirement.appliesTo(markers, Set.of())
        ? List.of(new NormalizedUvRequirement(section, name, versionClauses, requirement.url()))
        : EXTRA_MARKER_PATTERN
            .matcher(requirement.marker().map(Marker::toString).orElse(""))
            .results()
            .map(match -> match.group(1))
            .filter(extra -> requirement.appliesTo(markers, Set.of(extra)))
            .map(extra ->
                new NormalizedUvRequirement(
                    "extra " + extra, name, versionClauses, requirement.url()))
            .toList();
  }
}
