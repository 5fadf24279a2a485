package org.asaman.formats.applock;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.asaman.formats.requirements.Marker;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.requirements.Requirement;
import org.asaman.formats.requirements.VersionSpecifier;
import org.asaman.formats.requirements.VersionSpecifierSet;
import org.asaman.formats.toml.TomlTableReader;

/// The requirements of a `pyproject.toml`, arranged as `uv.lock` records them.
record UvDeclaredRequirements(TomlTableReader pyproject) {
  private static final int MAX_GROUPS = 500;
  private static final int MAX_REQUIREMENTS = 10_000;
  private static final Group EMPTY_GROUP = new Group(List.of(), VersionSpecifierSet.ANY);

  /// A dependency group, together with the groups that it includes.
  ///
  /// @param requiresPython what `[tool.uv.dependency-groups]` demands for all these groups
  record Group(List<Requirement> requirements, VersionSpecifierSet requiresPython) {}

  /// Returns the main dependencies and those of the extras, which get a marker such as `extra ==
  /// "db"`.
  List<Requirement> requiresDist() {
    List<Requirement> requirements =
        new ArrayList<>(pyproject.tableAt("project").parseEach("dependencies", Requirement::parse));
    for (String extra : extrasTable().keys()) {
      Marker isSelected = Marker.Comparison.of("extra", "==", extra);
      extrasTable()
          .parseEach(extra, Requirement::parse)
          .forEach(requirement -> requirements.add(restrict(requirement, isSelected)));
    }
    return requirements;
  }

  /// Like [#requiresDist], but replaces a requirement on the project itself, such as `app[db]`,
  /// with the requirements of those extras. Build backends do that, and uv asks the backend if the
  /// project's version is dynamic.
  List<Requirement> flatRequiresDist(ProjectName project) {
    return flatten(requiresDist(), project, new HashMap<>());
  }

  /// @param flatExtras the results so far, in which an extra that is being expanded is empty
  private List<Requirement> flatten(
      List<Requirement> requirements,
      ProjectName project,
      Map<String, List<Requirement>> flatExtras) {
    List<Requirement> flat = new ArrayList<>();
    for (Requirement requirement : requirements) {
      if (!requirement.name().equals(project)) {
        flat.add(requirement);
        continue;
      }
      for (String extra : GroupAndExtraSelection.normalize(requirement.extras().stream())) {
        if (flatExtras.putIfAbsent(extra, List.of()) == null) {
          requireWithinLimit(flatExtras.size(), MAX_GROUPS);
          List<Requirement> declared =
              PyprojectDependencies.matchingKeys(extrasTable(), extra).stream()
                  .flatMap(key -> extrasTable().parseEach(key, Requirement::parse).stream())
                  .toList();
          flatExtras.put(extra, flatten(declared, project, flatExtras));
        }
        flatExtras
            .getOrDefault(extra, List.of())
            .forEach(included ->
                flat.add(
                    requirement
                        .marker()
                        .map(marker -> restrict(included, marker))
                        .orElse(included)));
        requireWithinLimit(flat.size(), MAX_REQUIREMENTS);
      }
    }
    return flat;
  }

  Set<String> extras() {
    return GroupAndExtraSelection.normalize(extrasTable().keys().stream());
  }

  /// Returns the dependency groups by their normalized names.
  Map<String, Group> groups() {
    Map<String, Group> groups = new TreeMap<>();
    for (String key : pyproject.tableOrEmpty("dependency-groups").keys()) {
      var _ = expandGroup(ProjectName.normalize(key), groups);
    }
    if (pyproject.tableAt("tool.uv").has("dev-dependencies")) {
      Group dev = groups.getOrDefault("dev", EMPTY_GROUP);
      List<Requirement> requirements = new ArrayList<>(dev.requirements());
      requirements.addAll(
          pyproject.tableAt("tool.uv").parseEach("dev-dependencies", Requirement::parse));
      groups.put("dev", new Group(requirements, dev.requiresPython()));
    }
    return groups;
  }

  /// @param expanded the results so far, in which a group that is being expanded is empty
  private Group expandGroup(String name, Map<String, Group> expanded) {
    Group known = expanded.putIfAbsent(name, EMPTY_GROUP);
    if (known != null) {
      return known;
    }
    requireWithinLimit(expanded.size(), MAX_GROUPS);
    TomlTableReader groups = pyproject.tableOrEmpty("dependency-groups");
    TomlTableReader settings = pyproject.tableAt("tool.uv.dependency-groups");
    VersionSpecifierSet ownPython =
        PyprojectDependencies.matchingKeys(settings, name).stream()
            .flatMap(key ->
                settings
                    .table(key)
                    .parseOptional("requires-python", VersionSpecifierSet::parse)
                    .stream())
            .reduce(VersionSpecifierSet.ANY, VersionSpecifierSet::and);
    List<Group> parts =
        PyprojectDependencies.matchingKeys(groups, name).stream()
            .flatMap(key ->
                groups
                    .mapStringsAndTables(
                        key,
                        text ->
                            new Group(
                                List.of(groups.parseValue(key, text, Requirement::parse)),
                                VersionSpecifierSet.ANY),
                        include ->
                            expandGroup(
                                ProjectName.normalize(include.string("include-group")), expanded))
                    .stream())
            .toList();
    List<Requirement> requirements =
        parts.stream().flatMap(part -> part.requirements().stream()).distinct().toList();
    requireWithinLimit(requirements.size(), MAX_REQUIREMENTS);
    for (VersionSpecifier clause : ownPython.clauses()) {
      if (clause.operator() != VersionSpecifier.Operator.NOT_EQUAL) {
        Marker python =
            Marker.Comparison.of(
                "python_full_version", clause.operator().symbol(), clause.version());
        requirements = requirements.stream().map(each -> restrict(each, python)).toList();
      }
    }
    Group group =
        new Group(
            requirements,
            parts.stream().map(Group::requiresPython).reduce(ownPython, VersionSpecifierSet::and));
    expanded.put(name, group);
    return group;
  }

  private static void requireWithinLimit(int count, int limit) {
    if (count > limit) {
      throw new IllegalArgumentException(
          "the project has more than %s groups or extras, or one with more than %s requirements"
              .formatted(MAX_GROUPS, MAX_REQUIREMENTS));
    }
  }

  private TomlTableReader extrasTable() {
    return pyproject.tableAt("project.optional-dependencies");
  }

  private static Requirement restrict(Requirement requirement, Marker condition) {
    return requirement.withMarker(
        Optional.of(
            requirement
                .marker()
                .<Marker>map(own -> new Marker.Compound(List.of(own, condition), List.of("and")))
                .orElse(condition)));
  }
}
