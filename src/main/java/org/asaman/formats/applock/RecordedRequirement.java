package org.asaman.formats.applock;

import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.asaman.formats.requirements.Marker;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.requirements.Requirement;
import org.asaman.formats.requirements.VersionSpecifierSet;
import org.asaman.formats.toml.TomlTableReader;

/// A requirement of the project, as the lock has copied it from the manifest.
///
/// @param hasVersions false if the copy omits the version constraints, as `uv.lock` does for a git,
///   URL or path dependency
record RecordedRequirement(Requirement requirement, boolean hasVersions) {
  /// Parses a table of `uv.lock`, such as `{ name = "idna", specifier = ">=3" }`.
  static RecordedRequirement parse(TomlTableReader entry) {
    return new RecordedRequirement(
        new Requirement(
            entry.parseRequired("name", ProjectName::of),
            new TreeSet<>(entry.strings("extras")),
            entry
                .parseOptional("specifier", VersionSpecifierSet::parse)
                .orElse(VersionSpecifierSet.ANY),
            entry.parseOptional("marker", Marker::parse),
            Optional.empty()),
        Stream.of("git", "url", "path", "directory", "editable", "virtual").noneMatch(entry::has));
  }

  static List<RecordedRequirement> parseAll(TomlTableReader table, String key) {
    return table.tables(key).stream().map(RecordedRequirement::parse).toList();
  }

  ProjectName name() {
    return requirement.name();
  }

  /// Returns the packages of which the two lists require something different, in any environment.
  /// The order and the spelling of the requirements do not matter.
  static List<ProjectName> findChanged(
      List<RecordedRequirement> recorded, List<Requirement> declared, MarkerComparer comparer) {
    Map<ProjectName, List<RecordedRequirement>> recordedByName =
        recorded.stream().collect(Collectors.groupingBy(RecordedRequirement::name));
    Map<ProjectName, List<Requirement>> declaredByName =
        declared.stream().collect(Collectors.groupingBy(Requirement::name));
    return Stream.concat(
            declared.stream().map(Requirement::name),
            recorded.stream().map(RecordedRequirement::name))
        .distinct()
        .filter(name ->
            !areEquivalent(
                recordedByName.getOrDefault(name, List.of()),
                declaredByName.getOrDefault(name, List.of()),
                comparer))
        .toList();
  }

  /// Compares the requirements on one package.
  private static boolean areEquivalent(
      List<RecordedRequirement> recorded, List<Requirement> declared, MarkerComparer comparer) {
    List<Requirement> copies = recorded.stream().map(RecordedRequirement::requirement).toList();
    if (copies.isEmpty() || declared.isEmpty()) {
      return false;
    }
    if (Set.copyOf(copies).equals(Set.copyOf(declared))) {
      return true;
    }
    List<Map<String, String>> environments =
        comparer.listEnvironments(
            Stream.concat(copies.stream(), declared.stream())
                .flatMap(requirement -> requirement.marker().stream()));
    // uv also records a requirement that applies nowhere, such as one for an excluded Python.
    Predicate<Requirement> appliesNowhere =
        requirement ->
            environments.stream().noneMatch(environment -> applies(requirement, environment));
    Stream<Predicate<Requirement>> selections =
        Stream.concat(
            Stream.of(appliesNowhere).filter(_ -> declared.stream().anyMatch(appliesNowhere)),
            environments.stream()
                .map(environment -> requirement -> applies(requirement, environment)));
    return selections
        .map(isSelected ->
            Map.entry(
                recorded.stream().filter(copy -> isSelected.test(copy.requirement)).toList(),
                declared.stream().filter(isSelected).toList()))
        .distinct()
        .allMatch(selected -> requireTheSame(selected.getKey(), selected.getValue(), comparer));
  }

  private static boolean applies(Requirement requirement, Map<String, String> environment) {
    return requirement.marker().stream()
        .allMatch(marker -> MarkerComparer.holds(marker, environment));
  }

  private static boolean requireTheSame(
      List<RecordedRequirement> recorded, List<Requirement> declared, MarkerComparer comparer) {
    List<Requirement> copies = recorded.stream().map(RecordedRequirement::requirement).toList();
    return copies.isEmpty() == declared.isEmpty()
        && extrasOf(copies).equals(extrasOf(declared))
        && (!recorded.stream().allMatch(RecordedRequirement::hasVersions)
            || comparer.allowSameVersions(versionsOf(copies), versionsOf(declared)));
  }

  private static Set<String> extrasOf(Collection<Requirement> requirements) {
    return GroupAndExtraSelection.normalize(
        requirements.stream().flatMap(requirement -> requirement.extras().stream()));
  }

  private static VersionSpecifierSet versionsOf(Collection<Requirement> requirements) {
    return requirements.stream()
        .map(Requirement::specifier)
        .reduce(VersionSpecifierSet.ANY, VersionSpecifierSet::and);
  }
}
