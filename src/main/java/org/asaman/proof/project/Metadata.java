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
public record Metadata(
    Optional<String> name,
    Optional<String> version,
    Optional<VersionSpecifierSet> pythons,
    Declared<Requires> requirements,
    Declared<String> entryPoints,
    boolean openExtras) {
  Metadata(
      Optional<String> name,
      Optional<String> version,
      Optional<VersionSpecifierSet> pythons,
      Declared<Requires> requirements,
      Declared<String> entryPoints) {
    this(name, version, pythons, requirements, entryPoints, false);
  }

  static final Metadata UNKNOWN =
      new Metadata(
          Optional.empty(),
          Optional.empty(),
          Optional.empty(),
          Declared.unknown(),
          Declared.unknown());

  /// Reads `[project]`. The backend's own settings give what that table leaves dynamic.
  static Metadata of(TomlTableReader pyproject, Metadata dynamic) {
    if (!pyproject.has("project")) {
      return dynamic;
    }
    TomlTableReader project = pyproject.table("project");
    List<String> open = project.strings("dynamic");

    Declared<Requires> requirements =
        Declared.of(
            Stream.concat(
                    project.strings("dependencies").stream().map(Requires::parse),
                    Requires.ofExtras(project.tableAt("optional-dependencies")))
                .toList());
    Declared<String> entryPoints =
        Declared.of(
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
    Declared<Requires> more =
        dynamic.requirements.flatMap(
            line -> Stream.of(line).filter(_ -> line.isOptional() ? optional : always));
    return new Metadata(
        project.optionalString("name").or(dynamic::name),
        open.contains("version") ? dynamic.version : project.optionalString("version"),
        open.contains("requires-python")
            ? dynamic.pythons
            : project.optionalString("requires-python").flatMap(Requires::specifiers),
        requirements.plus(always ? more : more.closed()),
        Stream.of("scripts", "gui-scripts", "entry-points").anyMatch(open::contains)
            ? entryPoints.plus(dynamic.entryPoints)
            : entryPoints,
        optional && (dynamic.openExtras || more.open()));
  }

  Metadata plus(Declared<Requires> more, Declared<String> points) {
    return new Metadata(
        name, version, pythons, requirements.plus(more), entryPoints.plus(points), openExtras);
  }

  Metadata withoutVersion() {
    return new Metadata(name, Optional.empty(), pythons, requirements, entryPoints, openExtras);
  }
}
