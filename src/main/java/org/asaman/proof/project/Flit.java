package org.asaman.proof.project;

import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;
import org.asaman.formats.toml.TomlTableReader;
import org.asaman.formats.wheel.EntryPoints;

/// flit installs one module or package whole, and a folder of external data.
final class Flit implements Backend {
  @Override
  public Metadata read(Build build) {
    ProjectFolder folder = build.folder();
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
                file -> !Build.isBytecode(file)));
    flit.tableAt("external-data")
        .optionalString("directory")
        .ifPresent(data -> build.copy(data, ".data/data", file -> !file.contains("/__pycache__/")));
    List<Glob> excluded =
        flit.tableAt("sdist").strings("exclude").stream().map(folder::pattern).toList();
    build.plan().unpacked = path -> excluded.stream().anyMatch(glob -> glob.covers(path));

    return Metadata.of(
        build.pyproject(),
        new Metadata(
            old.optionalString("dist-name").or(() -> old.optionalString("module")),
            Optional.empty(),
            old.optionalString("requires-python").flatMap(Requires::specifiers),
            Declared.of(
                Stream.of(
                        old.strings("requires").stream().map(Requires::parse),
                        old.strings("dev-requires").stream()
                            .map(line -> Requires.parse(line).forExtra("dev")),
                        Requires.ofExtras(old.tableAt("requires-extra")))
                    .flatMap(Function.identity())
                    .toList()),
            Declared.of(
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
