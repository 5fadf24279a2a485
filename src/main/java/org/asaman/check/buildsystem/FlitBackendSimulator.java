package org.asaman.check.buildsystem;

import java.util.List;
import java.util.Optional;
import org.asaman.check.buildsystem.metadata.DeclaredProjectMetadata;
import org.asaman.check.buildsystem.metadata.DeclaredRequirement;
import org.asaman.check.buildsystem.metadata.PartiallyKnownList;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.toml.TomlTableReader;
import org.asaman.formats.wheel.EntryPoints;
import org.asaman.formats.wheel.FileKind;
import org.asaman.formats.wheel.InstalledLayout;

/// Predicts the files and metadata of the wheel that flit would build for a project.
final class FlitBackendSimulator implements BuildBackendSimulator {
  @Override
  public DeclaredProjectMetadata simulate(BuildSimulationContext context) {
    ProjectFileReader projectFiles = context.projectFiles();
    TomlTableReader flitSettings = context.pyproject().tableAt("tool.flit");
    TomlTableReader legacyMetadata = flitSettings.tableAt("metadata");
    String defaultModuleName =
        context.projectName().replaceFirst("-stubs$", "").replace('-', '_')
            + (context.projectName().endsWith("-stubs") ? "-stubs" : "");
    String modulePath =
        flitSettings
            .tableAt("module")
            .optionalString("name")
            .or(() -> legacyMetadata.optionalString("module"))
            .orElse(defaultModuleName)
            .replace('.', '/');
    context
        .findModule(modulePath)
        .ifPresent(path ->
            context.addFilesToWheel(
                path,
                modulePath + (path.endsWith(".py") ? ".py" : ""),
                file -> !FileKind.isPycOrInPycache(file)));
    flitSettings
        .tableAt("external-data")
        .optionalString("directory")
        .ifPresent(dataDirectory ->
            context.addFilesToWheel(
                dataDirectory,
                InstalledLayout.ENVIRONMENT_ROOT,
                file -> !file.contains("/__pycache__/")));
    List<PathGlobMatcher> sdistExcludes =
        flitSettings.tableAt("sdist").strings("exclude").stream()
            .map(projectFiles::compileGlob)
            .toList();
    context.predictedContents().sdistOmissionFilter =
        path -> sdistExcludes.stream().anyMatch(glob -> glob.matchesPathOrAncestor(path));

    return DeclaredProjectMetadata.fromPyproject(
        context.pyproject(), readLegacyMetadata(flitSettings, projectFiles));
  }

  /// Reads the metadata from `[tool.flit.metadata]`, which flit used before `[project]`.
  private static DeclaredProjectMetadata readLegacyMetadata(
      TomlTableReader flitSettings, ProjectFileReader projectFiles) {
    TomlTableReader metadata = flitSettings.tableAt("metadata");
    return new DeclaredProjectMetadata(
        metadata.optionalString("dist-name").or(() -> metadata.optionalString("module")),
        Optional.empty(),
        metadata.optionalString("requires-python").flatMap(DeclaredRequirement::tryParseSpecifiers),
        PartiallyKnownList.ofAll(
            metadata.strings("requires").stream().map(DeclaredRequirement::parse),
            metadata.strings("dev-requires").stream()
                .map(line -> DeclaredRequirement.parse(line).forExtra("dev")),
            DeclaredRequirement.parseExtrasTable(metadata.tableAt("requires-extra"))),
        PartiallyKnownList.ofAll(
            EntryPoints.toLines("console_scripts", flitSettings.tableAt("scripts").toStringMap()),
            EntryPoints.toLines(flitSettings.tableAt("entrypoints")),
            EntryPoints.parseLeniently(
                projectFiles.readText(
                    metadata.optionalString("entry-points-file").orElse("entry_points.txt")))));
  }

  @Override
  public List<Hint> hintsToExclude(BuildSimulationContext context, UnwantedFolder folder) {
    ProjectFileReader projectFiles = context.projectFiles();
    boolean isIncluded =
        context.pyproject().tableAt("tool.flit.sdist").strings("include").stream()
            .flatMap(pattern -> projectFiles.glob(pattern, false).stream())
            .flatMap(path -> projectFiles.listFiles(path).stream())
            .anyMatch(path ->
                folder.contains(path)
                    && !context.predictedContents().sdistOmissionFilter.test(path));
    return isIncluded
        ? List.of(folder.patternHint(context, "tool.flit.sdist", "exclude", folder.path()))
        : List.of();
  }
}
