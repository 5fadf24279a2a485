package org.asaman.proof.project;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.asaman.formats.applock.PoetryVersionConstraint;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.toml.TomlTableReader;
import org.asaman.formats.wheel.EntryPoints;

/// The requirements and entry points of `[tool.poetry]`.
final class PoetryMetadataReader {
  private PoetryMetadataReader() {}

  static DeclaredProjectMetadata read(TomlTableReader pyproject) {
    TomlTableReader poetry = pyproject.tableAt("tool.poetry");
    TomlTableReader project = pyproject.tableAt("project");
    TomlTableReader all = poetry.tableAt("dependencies");
    Map<String, List<String>> extras = new HashMap<>();
    for (String extra : poetry.tableAt("extras").keys()) {
      poetry
          .tableAt("extras")
          .strings(extra)
          .forEach(name ->
              extras
                  .computeIfAbsent(
                      DeclaredRequirement.parse(name).target().name(), _ -> new ArrayList<>())
                  .add(extra));
    }
    PartiallyKnownList<DeclaredRequirement> requirements =
        PartiallyKnownList.all(
            all.keys().stream()
                .filter(name -> !name.equalsIgnoreCase("python"))
                .flatMap(name -> {
                  List<String> own = extras.getOrDefault(ProjectName.normalize(name), List.of());
                  return all.isString(name)
                      ? Stream.of(
                          inExtras(
                              PartiallyKnownList.of(List.of(requires(name, all.string(name)))),
                              own,
                              false))
                      : (all.isTable(name) ? List.of(all.table(name)) : all.tables(name))
                          .stream()
                              .map(one ->
                                  inExtras(detailed(name, one), own, one.isTrue("optional")));
                }));
    TomlTableReader scripts = poetry.tableAt("scripts");
    PartiallyKnownList<String> points =
        PartiallyKnownList.all(scripts.keys().stream().map(name -> script(scripts, name)))
            .plus(PartiallyKnownList.of(EntryPoints.toLines(poetry.tableAt("plugins")).toList()));
    DeclaredProjectMetadata old =
        new DeclaredProjectMetadata(
            poetry.optionalString("name"),
            poetry.optionalString("version"),
            Optional.empty(),
            requirements,
            points);
    // Poetry falls back to its own table without `dynamic`, and before version 2 ignored
    // `[project]`.
    return !pyproject.has("project")
        ? old
        : DeclaredProjectMetadata.of(
                pyproject,
                project.has("dependencies")
                    ? new DeclaredProjectMetadata(
                        old.name(),
                        old.version(),
                        old.pythons(),
                        PartiallyKnownList.of(List.of()),
                        points)
                    : old)
            .plus(
                project.has("dependencies")
                    ? PartiallyKnownList.of(List.of())
                    : requirements.flatMap(line ->
                        Stream.of(line)
                            .filter(
                                _ -> !line.isOptional() || !project.has("optional-dependencies"))),
                Stream.of("scripts", "gui-scripts", "entry-points").anyMatch(project::has)
                    ? points.doubtful()
                    : points);
  }

  private static PartiallyKnownList<String> script(TomlTableReader scripts, String name) {
    PartiallyKnownList<String> targets =
        scripts.isString(name)
            ? PartiallyKnownList.of(List.of(scripts.string(name)))
            : targets(scripts.table(name));
    return targets.flatMap(target -> EntryPoints.toLines("console_scripts", Map.of(name, target)));
  }

  /// Only some versions write a script's `extras`, and version 2 ignores a `callable`.
  private static PartiallyKnownList<String> targets(TomlTableReader script) {
    if (script.optionalString("type").equals(Optional.of("file"))) {
      return PartiallyKnownList.of(List.of());
    }
    String target = script.optionalString("callable").orElseGet(() -> script.string("reference"));
    return new PartiallyKnownList<>(
        script.has("callable") ? List.of() : List.of(target),
        script.has("extras") ? List.of(target, target + script.strings("extras")) : List.of(target),
        false);
  }

  private static DeclaredRequirement requires(String name, String constraint) {
    DeclaredRequirement named = DeclaredRequirement.parse(name);
    return new DeclaredRequirement(
        name + " " + constraint,
        named.target(),
        PoetryVersionConstraint.parse(constraint).alternatives(),
        List.of());
  }

  private static PartiallyKnownList<DeclaredRequirement> detailed(
      String name, TomlTableReader one) {
    if (Stream.of("git", "url", "path", "file").anyMatch(one::has)) {
      return PartiallyKnownList.unknown();
    }
    DeclaredRequirement line =
        requires(name + one.strings("extras"), one.optionalString("version").orElse("*"))
            .when(one.optionalString("markers").orElse(""))
            .when(one.optionalString("platform").map("sys_platform == '%s'"::formatted).orElse(""));
    // Versions of Poetry disagree on whether `>3.8` means the minor version or the full one.
    DeclaredRequirement minor = line.when(python(one, "python_version"));
    DeclaredRequirement full = line.when(python(one, "python_full_version"));
    return new PartiallyKnownList<>(
        List.of(minor.when(python(one, "python_full_version"))), List.of(minor, full), false);
  }

  private static String python(TomlTableReader dependency, String variable) {
    return PoetryVersionConstraint.parsePython(dependency.optionalString("python").orElse("*"))
        .alternatives()
        .stream()
        .map(set ->
            set.clauses().stream()
                .map(clause ->
                    (clause.toString().matches(".*\\d\\.\\d+\\.\\d.*")
                            ? "python_full_version"
                            : variable)
                        + clause.toString().replaceFirst("^(\\D+)(.*)", " $1 '$2'"))
                .collect(Collectors.joining(" and ")))
        .collect(Collectors.joining(" or "));
  }

  /// Old versions make every requirement optional that an extra lists.
  private static PartiallyKnownList<DeclaredRequirement> inExtras(
      PartiallyKnownList<DeclaredRequirement> lines, List<String> extras, boolean optional) {
    PartiallyKnownList<DeclaredRequirement> listed =
        lines.flatMap(line -> extras.stream().map(line::forExtra));
    return optional ? listed : listed.plus(extras.isEmpty() ? lines : lines.doubtful());
  }
}
