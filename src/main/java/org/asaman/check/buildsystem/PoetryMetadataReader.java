package org.asaman.check.buildsystem;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.asaman.check.buildsystem.metadata.DeclaredProjectMetadata;
import org.asaman.check.buildsystem.metadata.DeclaredRequirement;
import org.asaman.check.buildsystem.metadata.PartiallyKnownList;
import org.asaman.formats.applock.PoetryVersionConstraint;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.toml.TomlTableReader;
import org.asaman.formats.wheel.EntryPoints;

/// Reads a Poetry project's requirements and entry points from `[tool.poetry]` and `[project]`.
final class PoetryMetadataReader {
  private PoetryMetadataReader() {}

  static DeclaredProjectMetadata read(TomlTableReader pyproject) {
    TomlTableReader poetrySettings = pyproject.tableAt("tool.poetry");
    TomlTableReader project = pyproject.tableAt("project");
    TomlTableReader dependencies = poetrySettings.tableAt("dependencies");
    Map<String, List<String>> extrasByDependency = new HashMap<>();
    TomlTableReader extras = poetrySettings.tableAt("extras");
    for (String extra : extras.keys()) {
      for (String line : extras.strings(extra)) {
        String name = DeclaredRequirement.parse(line).requiredPackage().name();
        extrasByDependency.computeIfAbsent(name, _ -> new ArrayList<>()).add(extra);
      }
    }
    PartiallyKnownList<DeclaredRequirement> requirements =
        PartiallyKnownList.concat(
            dependencies.keys().stream()
                .filter(name -> !name.equalsIgnoreCase("python"))
                .flatMap(name -> readDependency(dependencies, name, extrasByDependency)));
    TomlTableReader scripts = poetrySettings.tableAt("scripts");
    PartiallyKnownList<String> entryPoints =
        PartiallyKnownList.concat(
                scripts.keys().stream().map(name -> readScriptEntryPoints(scripts, name)))
            .plus(PartiallyKnownList.ofAll(EntryPoints.toLines(poetrySettings.tableAt("plugins"))));
    PartiallyKnownList<DeclaredRequirement> legacyRequirements =
        project.has("dependencies") ? PartiallyKnownList.of(List.of()) : requirements;
    DeclaredProjectMetadata legacyMetadata =
        new DeclaredProjectMetadata(
            poetrySettings.optionalString("name"),
            poetrySettings.optionalString("version"),
            Optional.empty(),
            legacyRequirements,
            entryPoints);
    if (!pyproject.has("project")) {
      return legacyMetadata;
    }
    // Merge both tables. Poetry falls back to `[tool.poetry]` even for fields not marked `dynamic`,
    // and Poetry 1.x ignores `[project]`.
    return DeclaredProjectMetadata.fromPyproject(pyproject, legacyMetadata)
        .withAdditional(
            legacyRequirements.filter(
                requirement -> !requirement.isOptional() || !project.has("optional-dependencies")),
            Stream.of("scripts", "gui-scripts", "entry-points").anyMatch(project::has)
                ? entryPoints.asUncertain()
                : entryPoints);
  }

  /// Reads one dependency, which is a version constraint, a table or a list of tables.
  private static Stream<PartiallyKnownList<DeclaredRequirement>> readDependency(
      TomlTableReader dependencies, String name, Map<String, List<String>> extrasByDependency) {
    List<String> extras = extrasByDependency.getOrDefault(ProjectName.normalize(name), List.of());
    if (dependencies.isString(name)) {
      DeclaredRequirement requirement = createRequirement(name, dependencies.string(name));
      return Stream.of(addExtraMarkers(PartiallyKnownList.of(List.of(requirement)), extras, false));
    }
    List<TomlTableReader> tables =
        dependencies.isTable(name) ? List.of(dependencies.table(name)) : dependencies.tables(name);
    return tables.stream()
        .map(table ->
            addExtraMarkers(parseDependencyTable(name, table), extras, table.isTrue("optional")));
  }

  private static PartiallyKnownList<String> readScriptEntryPoints(
      TomlTableReader scripts, String name) {
    PartiallyKnownList<String> targets =
        scripts.isString(name)
            ? PartiallyKnownList.of(List.of(scripts.string(name)))
            : readScriptTargets(scripts.table(name));
    return targets.flatMap(target -> EntryPoints.toLines("console_scripts", Map.of(name, target)));
  }

  /// Returns the entry point targets, such as `pkg.cli:main`, that different Poetry versions
  /// generate for one script in `[tool.poetry.scripts]`.
  private static PartiallyKnownList<String> readScriptTargets(TomlTableReader script) {
    if (script.optionalString("type").equals(Optional.of("file"))) {
      return PartiallyKnownList.of(List.of());
    }
    // Only some Poetry versions append the `extras`, and Poetry 2 ignores `callable`.
    String target = script.optionalString("callable").orElseGet(() -> script.string("reference"));
    return new PartiallyKnownList<>(
        script.has("callable") ? List.of() : List.of(target),
        script.has("extras") ? List.of(target, target + script.strings("extras")) : List.of(target),
        false);
  }

  private static DeclaredRequirement createRequirement(String name, String constraint) {
    DeclaredRequirement bareRequirement = DeclaredRequirement.parse(name);
    return new DeclaredRequirement(
        name + " " + constraint,
        bareRequirement.requiredPackage(),
        PoetryVersionConstraint.parse(constraint).alternatives(),
        List.of());
  }

  private static PartiallyKnownList<DeclaredRequirement> parseDependencyTable(
      String name, TomlTableReader dependencyTable) {
    if (Stream.of("git", "url", "path", "file").anyMatch(dependencyTable::has)) {
      return PartiallyKnownList.unknown();
    }
    DeclaredRequirement requirement =
        createRequirement(
                name + dependencyTable.strings("extras"),
                dependencyTable.optionalString("version").orElse("*"))
            .withMarker(dependencyTable.optionalString("markers").orElse(""))
            .withMarker(
                dependencyTable
                    .optionalString("platform")
                    .map("sys_platform == '%s'"::formatted)
                    .orElse(""));
    // Depending on its version, Poetry translates `python = ">3.8"` to `python_version` or
    // `python_full_version`. Allow both markers.
    DeclaredRequirement withMinorVersionMarker =
        requirement.withMarker(toPythonVersionMarker(dependencyTable, "python_version"));
    DeclaredRequirement withFullVersionMarker =
        requirement.withMarker(toPythonVersionMarker(dependencyTable, "python_full_version"));
    return new PartiallyKnownList<>(
        List.of(
            withMinorVersionMarker.withMarker(
                toPythonVersionMarker(dependencyTable, "python_full_version"))),
        List.of(withMinorVersionMarker, withFullVersionMarker),
        false);
  }

  private static String toPythonVersionMarker(TomlTableReader dependency, String markerVariable) {
    return PoetryVersionConstraint.parsePython(dependency.optionalString("python").orElse("*"))
        .alternatives()
        .stream()
        .map(specifiers ->
            specifiers.clauses().stream()
                .map(clause ->
                    (clause.toString().matches(".*\\d\\.\\d+\\.\\d.*")
                            ? "python_full_version"
                            : markerVariable)
                        + clause.toString().replaceFirst("^(\\D+)(.*)", " $1 '$2'"))
                .collect(Collectors.joining(" and ")))
        .collect(Collectors.joining(" or "));
  }

  /// Returns the `Requires-Dist` entries that Poetry writes for a dependency, such as `requests;
  /// extra == "http"`.
  ///
  /// @param requirements the dependency's entries without markers for extras
  /// @param extras the extras that list the dependency
  /// @param isOptional true if the dependency is installed only through those extras
  private static PartiallyKnownList<DeclaredRequirement> addExtraMarkers(
      PartiallyKnownList<DeclaredRequirement> requirements,
      List<String> extras,
      boolean isOptional) {
    // Old Poetry versions treat every dependency that an extra lists as optional. The requirement
    // without an `extra` marker may therefore be missing.
    PartiallyKnownList<DeclaredRequirement> extraRequirements =
        requirements.flatMap(requirement -> extras.stream().map(requirement::forExtra));
    return isOptional
        ? extraRequirements
        : extraRequirements.plus(extras.isEmpty() ? requirements : requirements.asUncertain());
  }
}
