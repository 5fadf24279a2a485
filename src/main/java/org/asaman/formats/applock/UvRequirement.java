package org.asaman.formats.applock;

import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.asaman.formats.requirements.Marker;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.requirements.Requirement;
import org.asaman.formats.requirements.Specifier;
import org.asaman.formats.requirements.SpecifierSet;
import org.asaman.formats.toml.TomlTableReader;

/// One requirement of a project that applies here, as its `pyproject.toml` or `uv.lock` has it.
///
/// @param list the extra or group that has it; empty for a main dependency
/// @param name with its extras
/// @param versions empty if the lock takes it from no index, and so leaves them out
record UvRequirement(String list, String name, Optional<Set<String>> versions) {
  private static final Pattern EXTRA = Pattern.compile("extra == \"([^\"]*)\"");

  /// Whether this entry of the lock stands for a declared one.
  boolean meets(UvRequirement declared) {
    return list.equals(declared.list)
        && name.equals(declared.name)
        && (versions.isEmpty() || versions.equals(declared.versions));
  }

  ProjectName project() {
    return ProjectName.of(name.replaceFirst("\\[.*", ""));
  }

  SpecifierSet specifier() {
    return SpecifierSet.parse(String.join(",", versions.orElse(Set.of())));
  }

  boolean isOfGroup() {
    return list.startsWith("group ");
  }

  static Set<UvRequirement> declared(TomlTableReader pyproject, Map<String, String> markers) {
    Set<UvRequirement> all = new LinkedHashSet<>();
    BiConsumer<String, List<Requirement>> add =
        (list, needed) -> all.addAll(declared(list, needed, markers));
    TomlTableReader extras = pyproject.at("project.optional-dependencies");
    TomlTableReader groups = pyproject.tableOrEmpty("dependency-groups");
    add.accept("", pyproject.at("project").parsedAll("dependencies", Requirement::parse));
    add.accept(
        "group dev", pyproject.at("tool.uv").parsedAll("dev-dependencies", Requirement::parse));
    extras
        .keys()
        .forEach(name ->
            add.accept(
                "extra " + ProjectName.normalise(name),
                extras.parsedAll(name, Requirement::parse)));
    groups
        .keys()
        .forEach(name ->
            add.accept(
                "group " + ProjectName.normalise(name), ofGroup(groups, name, new HashSet<>())));
    return all;
  }

  static Set<UvRequirement> declared(
      String list, List<Requirement> requirements, Map<String, String> markers) {
    return requirements.stream()
        .flatMap(needed -> of(list, needed, /* withVersions= */ true, markers).stream())
        .collect(Collectors.toCollection(LinkedHashSet::new));
  }

  private static List<Requirement> ofGroup(TomlTableReader groups, String name, Set<String> seen) {
    return PyprojectDependencies.spellings(groups, ProjectName.normalise(name)).stream()
        .filter(seen::add)
        .flatMap(key ->
            groups
                .textsAndTables(
                    key,
                    text -> List.of(groups.parse(key, text, Requirement::parse)),
                    include -> ofGroup(groups, include.text("include-group"), seen))
                .stream())
        .flatMap(List::stream)
        .toList();
  }

  static Set<UvRequirement> locked(TomlTableReader member, Map<String, String> markers) {
    Set<UvRequirement> all = new LinkedHashSet<>();
    BiConsumer<String, List<TomlTableReader>> add =
        (list, entries) -> all.addAll(locked(list, entries, markers));
    add.accept("", member.at("metadata").tables("requires-dist"));
    for (TomlTableReader groups :
        List.of(member.at("metadata.requires-dev"), member.at("metadata.dependency-groups"))) {
      groups.keys().forEach(name -> add.accept("group " + name, groups.tables(name)));
    }
    return all;
  }

  static Set<UvRequirement> locked(String list, List<TomlTableReader> entries, Map<String, String> markers) {
    Set<UvRequirement> all = new LinkedHashSet<>();
    for (TomlTableReader entry : entries) {
      Requirement needed =
          new Requirement(
              entry.parsed("name", ProjectName::of),
              new TreeSet<>(entry.texts("extras")),
              entry.parsedIfAny("specifier", SpecifierSet::parse).orElse(SpecifierSet.ANY),
              entry.parsedIfAny("marker", Marker::parse),
              Optional.empty());
      all.addAll(
          of(
              list,
              needed,
              Stream.of("git", "url", "path", "directory", "editable", "virtual")
                  .noneMatch(entry::has),
              markers));
    }
    return all;
  }

  private static List<UvRequirement> of(
      String list, Requirement needed, boolean withVersions, Map<String, String> markers) {
    if (needed.marker().filter(Marker::ordersText).isPresent()) {
      throw new IllegalArgumentException("uv leaves this condition out of its lock: " + needed);
    }
    String name =
        needed.name()
            + (needed.extras().isEmpty()
                ? ""
                : needed.extras().stream()
                    .map(ProjectName::normalise)
                    .sorted()
                    .collect(Collectors.joining(",", "[", "]")));
    Optional<Set<String>> versions =
        withVersions
            ? Optional.of(
                needed.specifier().clauses().stream()
                    .map(Specifier::canonical)
                    .collect(Collectors.toSet()))
            : Optional.empty();
    return needed.appliesTo(markers, Set.of())
        ? List.of(new UvRequirement(list, name, versions))
        : EXTRA
            .matcher(needed.marker().map(Marker::toString).orElse(""))
            .results()
            .map(found -> found.group(1))
            .filter(extra -> needed.appliesTo(markers, Set.of(extra)))
            .map(extra -> new UvRequirement("extra " + extra, name, versions))
            .toList();
  }
}
