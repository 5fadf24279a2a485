package org.asaman.proof.project;

import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.asaman.formats.toml.TomlTableReader;
import org.asaman.proof.tree.ArchiveMemberPaths;

/// What a project of setuptools declares to compile.
record SetuptoolsExtensionModuleFinder(
    BuildSimulationContext build, MergedSetuptoolsOptions options) {
  /// @param custom whether the project has build commands of its own
  void declare(boolean custom) {
    DeclaredCompileTargets compiled = build.plan().compiled;
    SetupPyValueToListConverter values = new SetupPyValueToListConverter(build.folder());
    build
        .pyproject()
        .tableAt("tool.setuptools")
        .tables("ext-modules")
        .forEach(module -> compiled.modules.add(module.string("name").replace('.', '/')));
    TomlTableReader rust = build.pyproject().tableAt("tool.setuptools-rust");
    compiled.unnamed =
        rust.has("ext-modules")
            || rust.has("bins")
            || Stream.of("cffi_modules", "rust_extensions", "libraries", "milksnake_tasks")
                .anyMatch(options::names);
    rust.tables("bins").stream()
        .filter(program -> program.isString("target"))
        .forEach(program -> compiled.programs.add(program.string("target")));
    String outer = options.get("ext_package").asText().map(name -> name + ".").orElse("");
    SetupPyExpressionValue modules = options.get("ext_modules");
    compiled.unnamed |= options.names("ext_modules") && values.leaves(modules).open();
    for (SetupPyExpressionValue value : values.all(modules)) {
      if (value
          instanceof
          SetupPyExpressionValue.Compiles(
              String kind,
              SetupPyExpressionValue name,
              SetupPyExpressionValue sources)) {
        PartiallyKnownList<String> names = values.strings(name);
        names.possible().forEach(text -> compiled.modules.add((outer + text).replace('.', '/')));
        compiled.unnamed |=
            names.open()
                || name.isNothing()
                || names.possible().stream().anyMatch(BoundedGlobMatcher::isPattern);
        compiled.mypyc |= kind.equals("mypycify");
        if (kind.equals("mypycify") && values.strings(sources).open()) {
          CompiledPythonModuleFinder.all(build);
        }
        fromPython(values.inputs(sources));
        values.inputs(sources).stream()
            .map(ArchiveMemberPaths::normal)
            .forEach(compiled.sources::add);
      }
    }
    if (custom) {
      compiled.assumeFromSources(build.folder());
    }
    if (compiled.unnamed) {
      CompiledPythonModuleFinder.byFiles(build);
    }
  }

  private void fromPython(List<String> sources) {
    Set<String> paths =
        sources.stream()
            .filter(path -> path.endsWith(".py") || path.endsWith(".pyx"))
            .flatMap(path -> build.folder().globFiles(path, false).stream())
            .collect(Collectors.toSet());
    if (!paths.isEmpty()) {
      build.folder().spend(20L * build.plan().files().size());
      build
          .plan()
          .files()
          .forEach((installed, entry) -> {
            if (paths.contains(entry.source())) {
              ArchiveMemberPaths.module(installed).ifPresent(build.plan().compiled.fromPython::add);
            }
          });
    }
  }
}
