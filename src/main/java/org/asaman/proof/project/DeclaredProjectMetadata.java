package org.asaman.proof.project;

import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;
import org.asaman.formats.requirements.VersionSpecifierSet;
import org.asaman.formats.toml.TomlTableReader;
import org.asaman.formats.wheel.EntryPoints;

/// What a project declares about itself.
///
/// @param name empty if code computes it; so are the version and the Pythons
/// @param entryPoints each as `[group] name = target`
/// @param openExtras whether code may add requirements, but only those of extras
public record DeclaredProjectMetadata(
    Optional<String> name,
    Optional<String> version,
    Optional<VersionSpecifierSet> pythons,
    PartiallyKnownList<DeclaredRequirement> requirements,
    PartiallyKnownList<String> entryPoints,
    boolean openExtras) {
  DeclaredProjectMetadata(
      Optional<String> name,
      Optional<String> version,
      Optional<VersionSpecifierSet> pythons,
      PartiallyKnownList<DeclaredRequirement> requirements,
      PartiallyKnownList<String> entryPoints) {
    this(name, version, pythons, requirements, entryPoints, false);
  }

  static final DeclaredProjectMetadata UNKNOWN =
      new DeclaredProjectMetadata(
          Optional.empty(),
          Optional.empty(),
          Optional.empty(),
          PartiallyKnownList.unknown(),
          PartiallyKnownList.unknown());

  /// Reads `[project]`. The backend's own settings give what that table leaves dynamic.
  static DeclaredProjectMetadata of(TomlTableReader pyproject, DeclaredProjectMetadata dynamic) {
    if (!pyproject.has("project")) {
      return dynamic;
    }
    TomlTableReader project = pyproject.table("project");
    List<String> open = project.strings("dynamic");

    PartiallyKnownList<DeclaredRequirement> requirements =
        PartiallyKnownList.of(
            Stream.concat(
                    project.strings("dependencies").stream().map(DeclaredRequirement::parse),
                    DeclaredRequirement.ofExtras(project.tableAt("optional-dependencies")))
                .toList());
    PartiallyKnownList<String> entryPoints =
        PartiallyKnownList.of(
            Stream.of(
                    EntryPoints.toLines(
                        "console_scripts", project.tableAt("scripts").toStringMap()),
                    EntryPoints.toLines(
                        "gui_scripts", project.tableAt("gui-scripts").toStringMap()),
                    EntryPoints.toLines(project.tableAt("entry-points")))
                .flatMap(Function.identity())
                .toList());
    boolean always = open.contains("dependencies");
    boolean optional = open.contains("optional-dependencies");
    PartiallyKnownList<DeclaredRequirement> more =
        dynamic.requirements.flatMap(
            line -> Stream.of(line).filter(_ -> line.isOptional() ? optional : always));
    return new DeclaredProjectMetadata(
        project.optionalString("name").or(dynamic::name),
        open.contains("version") ? dynamic.version : project.optionalString("version"),
        open.contains("requires-python")
            ? dynamic.pythons
            : project.optionalString("requires-python").flatMap(DeclaredRequirement::specifiers),
        requirements.plus(always ? more : more.closed()),
        Stream.of("scripts", "gui-scripts", "entry-points").anyMatch(open::contains)
            ? entryPoints.plus(dynamic.entryPoints)
            : entryPoints,
        optional && (dynamic.openExtras || more.open()));
  }

  DeclaredProjectMetadata plus(
      PartiallyKnownList<DeclaredRequirement> more, PartiallyKnownList<String> points) {
    return new DeclaredProjectMetadata(
        name, version, pythons, requirements.plus(more), entryPoints.plus(points), openExtras);
  }

  DeclaredProjectMetadata withoutVersion() {
    return new DeclaredProjectMetadata(
        name, Optional.empty(), pythons, requirements, entryPoints, openExtras);
  }
}
