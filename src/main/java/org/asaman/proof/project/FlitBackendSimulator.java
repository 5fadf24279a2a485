package org.asaman.proof.project;

import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;
import org.asaman.formats.toml.TomlTableReader;
import org.asaman.formats.wheel.EntryPoints;

/// flit installs one module or package whole, and a folder of external data.
final class FlitBackendSimulator implements BuildBackendSimulator {
  @Override
  public DeclaredProjectMetadata read(BuildSimulationContext build) {
    TrackingProjectFileReader folder = build.folder();
    TomlTableReader flit = build.pyproject().tableAt("tool.flit");
    TomlTableReader old = flit.tableAt("metadata");
    String name =
        build.name().replaceFirst("-stubs$", "").replace('-', '_')
            + (build.name().endsWith("-stubs") ? "-stubs" : "");
    String module =
        flit.tableAt("module")
            .optionalString("name")
            .or(() -> old.optionalString("module"))
            .orElse(name)
            .replace('.', '/');
    build
        .findModule(module)
        .ifPresent(path ->
            build.copy(
                path,
                module + (path.endsWith(".py") ? ".py" : ""),
                file -> !BuildSimulationContext.isBytecode(file)));
    flit.tableAt("external-data")
        .optionalString("directory")
        .ifPresent(data -> build.copy(data, ".data/data", file -> !file.contains("/__pycache__/")));
    List<BoundedGlobMatcher> excluded =
        flit.tableAt("sdist").strings("exclude").stream().map(folder::pattern).toList();
    build.plan().unpacked = path -> excluded.stream().anyMatch(glob -> glob.covers(path));

    return DeclaredProjectMetadata.of(
        build.pyproject(),
        new DeclaredProjectMetadata(
            old.optionalString("dist-name").or(() -> old.optionalString("module")),
            Optional.empty(),
            old.optionalString("requires-python").flatMap(DeclaredRequirement::specifiers),
            PartiallyKnownList.of(
                Stream.of(
                        old.strings("requires").stream().map(DeclaredRequirement::parse),
                        old.strings("dev-requires").stream()
                            .map(line -> DeclaredRequirement.parse(line).forExtra("dev")),
                        DeclaredRequirement.ofExtras(old.tableAt("requires-extra")))
                    .flatMap(Function.identity())
                    .toList()),
            PartiallyKnownList.of(
                Stream.of(
                        EntryPoints.toLines(
                            "console_scripts", flit.tableAt("scripts").toStringMap()),
                        EntryPoints.toLines(flit.tableAt("entrypoints")),
                        EntryPoints.parseLeniently(
                            folder.text(
                                old.optionalString("entry-points-file")
                                    .orElse("entry_points.txt"))))
                    .flatMap(Function.identity())
                    .toList())));
  }
}
