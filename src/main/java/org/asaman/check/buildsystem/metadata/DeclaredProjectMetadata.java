package org.asaman.check.buildsystem.metadata;

import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.asaman.formats.requirements.VersionSpecifierSet;
import org.asaman.formats.toml.TomlTableReader;
import org.asaman.formats.wheel.EntryPoints;

/// The package metadata that a project declares in files such as `pyproject.toml` or `setup.py`. An
/// `Optional` is empty if the value is missing or only known at build time.
///
/// @param entryPoints the entry points, such as `[console_scripts] foo = foo.cli:main`
/// @param hasDynamicExtras true if the build may add optional dependencies
public record DeclaredProjectMetadata(
    Optional<String> name,
    Optional<String> version,
    Optional<VersionSpecifierSet> requiresPython,
    PartiallyKnownList<DeclaredRequirement> requirements,
    PartiallyKnownList<String> entryPoints,
    boolean hasDynamicExtras) {
  public DeclaredProjectMetadata(
      Optional<String> name,
      Optional<String> version,
      Optional<VersionSpecifierSet> requiresPython,
      PartiallyKnownList<DeclaredRequirement> requirements,
      PartiallyKnownList<String> entryPoints) {
    this(name, version, requiresPython, requirements, entryPoints, false);
  }

  public static final DeclaredProjectMetadata UNKNOWN =
      new DeclaredProjectMetadata(
          Optional.empty(),
          Optional.empty(),
          Optional.empty(),
          PartiallyKnownList.unknown(),
          PartiallyKnownList.unknown());

  /// Reads the package metadata from the `[project]` table of `pyproject.toml`.
  ///
  /// @param backendMetadata the metadata from backend-specific settings such as `setup.cfg`, used
  ///   for `dynamic` fields or if the table is missing
  public static DeclaredProjectMetadata fromPyproject(
      TomlTableReader pyproject, DeclaredProjectMetadata backendMetadata) {
    if (!pyproject.has("project")) {
      return backendMetadata;
    }
    TomlTableReader project = pyproject.table("project");
    List<String> dynamicFields = project.strings("dynamic");

    PartiallyKnownList<DeclaredRequirement> requirements =
        PartiallyKnownList.ofAll(
            project.strings("dependencies").stream().map(DeclaredRequirement::parse),
            DeclaredRequirement.parseExtrasTable(project.tableAt("optional-dependencies")));
    PartiallyKnownList<String> entryPoints =
        PartiallyKnownList.ofAll(
            EntryPoints.toLines("console_scripts", project.tableAt("scripts").toStringMap()),
            EntryPoints.toLines("gui_scripts", project.tableAt("gui-scripts").toStringMap()),
            EntryPoints.toLines(project.tableAt("entry-points")));
    boolean areDependenciesDynamic = dynamicFields.contains("dependencies");
    boolean areExtrasDynamic = dynamicFields.contains("optional-dependencies");
    PartiallyKnownList<DeclaredRequirement> additionalRequirements =
        backendMetadata.requirements.filter(
            requirement -> requirement.isOptional() ? areExtrasDynamic : areDependenciesDynamic);
    return new DeclaredProjectMetadata(
        project.optionalString("name").or(backendMetadata::name),
        dynamicFields.contains("version")
            ? backendMetadata.version
            : project.optionalString("version"),
        dynamicFields.contains("requires-python")
            ? backendMetadata.requiresPython
            : project
                .optionalString("requires-python")
                .flatMap(DeclaredRequirement::tryParseSpecifiers),
        requirements.plus(
            areDependenciesDynamic
                ? additionalRequirements
                : additionalRequirements.withoutUnknownItems()),
        Stream.of("scripts", "gui-scripts", "entry-points").anyMatch(dynamicFields::contains)
            ? entryPoints.plus(backendMetadata.entryPoints)
            : entryPoints,
        areExtrasDynamic
            && (backendMetadata.hasDynamicExtras || additionalRequirements.mayHaveUnknownItems()));
  }

  public DeclaredProjectMetadata withAdditional(
      PartiallyKnownList<DeclaredRequirement> additionalRequirements,
      PartiallyKnownList<String> additionalEntryPoints) {
    return new DeclaredProjectMetadata(
        name,
        version,
        requiresPython,
        requirements.plus(additionalRequirements),
        entryPoints.plus(additionalEntryPoints),
        hasDynamicExtras);
  }

  public DeclaredProjectMetadata withoutVersion() {
    return new DeclaredProjectMetadata(
        name, Optional.empty(), requiresPython, requirements, entryPoints, hasDynamicExtras);
  }
}
