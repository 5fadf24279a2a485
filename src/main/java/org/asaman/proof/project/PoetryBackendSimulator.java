package org.asaman.proof.project;

import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.asaman.formats.toml.TomlTableReader;
import org.asaman.proof.tree.ArchiveMemberPaths;

/// poetry-core reads `[tool.poetry]`. The `setup.py` that its old versions generate says nothing
/// more.
final class PoetryBackendSimulator implements BuildBackendSimulator {
  @Override
  public DeclaredProjectMetadata read(BuildSimulationContext build) {
    TrackingProjectFileReader folder = build.folder();
    PredictedWheelContents plan = build.plan();
    TomlTableReader poetry = build.pyproject().tableAt("tool.poetry");
    Map<String, List<String>> included = includedFiles(build, poetry);
    Set<String> excluded =
        poetry.strings("exclude").stream()
            .flatMap(pattern -> files(folder, pattern))
            .collect(Collectors.toSet());
    Set<String> wheelOnly = new HashSet<>();
    installPackages(build, poetry, excluded, wheelOnly);
    // An included file of a package keeps its place there, even if a pattern excludes it.
    plan.widen(folder, path -> included.containsKey(path) && excluded.contains(path));
    Set<String> placed =
        plan.files().values().stream()
            .map(PredictedWheelContents.Entry::source)
            .collect(Collectors.toSet());
    included.forEach((path, formats) -> {
      if (!placed.contains(path)) {
        // Before version 2, a pattern without a format also applied to the wheel in some cases.
        plan.install(
            path,
            path,
            formats.isEmpty()
                ? PredictedWheelContents.Need.OPTIONAL
                : PredictedWheelContents.Need.ALWAYS);
        if (!formats.contains("sdist")) {
          wheelOnly.add(path);
        }
      }
    });
    plan.unpacked = wheelOnly::contains;
    installScripts(folder, plan, poetry.tableAt("scripts"));
    (poetry.isString("build")
            ? poetry.optionalString("build")
            : poetry.tableAt("build").optionalString("script"))
        .ifPresent(script -> {
          build.code().add(script);
          plan.open();
          plan.compiled.assumeFromSources(folder);
          CompiledPythonModuleFinder.byCode(build);
        });
    DeclaredProjectMetadata metadata = PoetryMetadataReader.read(build.pyproject());
    return build.module().equals("poetry_dynamic_versioning")
        ? metadata.withoutVersion()
        : metadata;
  }

  /// Maps each file that `include` may put in the wheel to the formats that its pattern names.
  private static Map<String, List<String>> includedFiles(
      BuildSimulationContext build, TomlTableReader poetry) {
    TrackingProjectFileReader folder = build.folder();
    Map<String, List<String>> included = new TreeMap<>();
    poetry
        .mapStringsAndTables(
            "include",
            path -> Map.entry(path, List.<String>of()),
            entry -> Map.entry(entry.string("path"), entry.stringOrStrings("format")))
        .stream()
        .filter(entry ->
            (entry.getValue().isEmpty() && mayBeVersionOne(build))
                || entry.getValue().contains("wheel"))
        .forEach(entry ->
            files(folder, entry.getKey()).forEach(path -> included.put(path, entry.getValue())));
    return included;
  }

  /// Installs the listed packages, or else the module that is named after the project.
  ///
  /// @param wheelOnly receives the files that the sdist leaves out
  private static void installPackages(
      BuildSimulationContext build,
      TomlTableReader poetry,
      Set<String> excluded,
      Set<String> wheelOnly) {
    TrackingProjectFileReader folder = build.folder();
    PredictedWheelContents plan = build.plan();
    List<TomlTableReader> packages =
        poetry.tables("packages").stream().filter(entry -> isFor("wheel", entry)).toList();
    for (TomlTableReader entry : packages) {
      String from = entry.optionalString("from").orElse("");
      files(folder, from + "/" + entry.string("include"))
          .filter(path -> !excluded.contains(path))
          .forEach(path -> {
            plan.install(
                entry.optionalString("to").orElse("")
                    + "/"
                    + TrackingProjectFileReader.inside(from, path),
                path);
            if (!isFor("sdist", entry)) {
              wheelOnly.add(path);
            }
          });
    }
    if (packages.isEmpty()) {
      build
          .findModule(build.moduleName())
          .ifPresent(path ->
              build.copy(
                  path,
                  ArchiveMemberPaths.name(path),
                  file -> !excluded.contains(file) && !BuildSimulationContext.isBytecode(file)));
    }
  }

  private static void installScripts(
      TrackingProjectFileReader folder, PredictedWheelContents plan, TomlTableReader scripts) {
    scripts.keys().stream()
        .filter(scripts::isTable)
        .map(scripts::table)
        .filter(script -> script.optionalString("type").equals(Optional.of("file")))
        .map(script -> ArchiveMemberPaths.normal(script.string("reference")))
        .filter(folder::has)
        .forEach(path -> plan.install(".data/scripts/" + ArchiveMemberPaths.name(path), path));
  }

  /// Version 1 needs a name in its own table, and ignores `[project]`.
  private static boolean mayBeVersionOne(BuildSimulationContext build) {
    return build.pyproject().tableAt("tool.poetry").has("name")
        && build.pyproject().tableAt("build-system").strings("requires").stream()
            .map(DeclaredRequirement::parse)
            .filter(
                line -> line.target().name().matches("poetry(-core)?") && line.markers().isEmpty())
            .flatMap(line -> line.versions().stream())
            .allMatch(versions ->
                RequirementSetComparer.probes("2 " + versions)
                    .anyMatch(one -> one.matches("[01](\\..*)?") && versions.contains(one)));
  }

  private static boolean isFor(String format, TomlTableReader entry) {
    return !entry.has("format") || entry.stringOrStrings("format").contains(format);
  }

  private static Stream<String> files(TrackingProjectFileReader folder, String pattern) {
    return folder.glob(pattern, true).stream()
        .flatMap(path -> folder.files(path).stream())
        .filter(path -> !BuildSimulationContext.isBytecode(path));
  }
}
