package org.asaman.proof.project;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.asaman.formats.toml.TomlTableReader;
import org.asaman.proof.tree.CommitFiles;
import org.asaman.proof.tree.FilePaths;

/// maturin installs the Python package beside a crate, and one compiled module or the crate's
/// programs.
final class Maturin implements Backend {
  @Override
  public Metadata read(Build build) {
    ProjectFolder folder = build.folder();
    Plan plan = build.plan();
    TomlTableReader settings = build.pyproject().tableAt("tool.maturin");
    List<String> packages = new ArrayList<>(settings.strings("python-packages"));
    boolean inSrc =
        folder.has("rust/Cargo.toml")
            && Stream.concat(packages.stream(), Stream.of(build.name().replace('-', '_')))
                .anyMatch(name -> folder.has("src/" + name + "/__init__.py"));
    String manifest =
        manifest(build.pyproject())
            .orElse(
                folder.has("rust/Cargo.toml") && (inSrc || settings.has("python-source"))
                    ? "rust/Cargo.toml"
                    : "Cargo.toml");
    UnaryOperator<String> packed = UnaryOperator.identity();
    if (folder.tree instanceof CommitFiles commit) {
      manifest = commit.fromTop(manifest);
      packed = commit::packed;
    }
    TomlTableReader cargo = folder.toml(manifest);
    Predicate<String> own =
        path ->
            !(folder.tree instanceof CommitFiles commit)
                || !commit.isOutside(path)
                || settings.optionalString("python-source").orElse("").startsWith("..");
    TomlTableReader old = cargo.tableAt("package.metadata.maturin");
    String root =
        settings
            .optionalString("python-source")
            .or(() -> old.optionalString("python-source"))
            .map(packed)
            .orElse(inSrc ? "src" : "");
    String module = moduleName(build, settings, old, cargo);
    String top = FilePaths.topName(module);
    String source = FilePaths.join(root, top);
    boolean mixed =
        folder.hasFolder(source)
            && folder.files(source).stream().anyMatch(own)
            && (folder.has(source + "/__init__.py") || !folder.has(source + "/Cargo.toml"));
    if (mixed) {
      packages.add(top);
    }
    installPackages(folder, plan, root, packages);
    installIncludes(folder, plan, root, settings);
    build.copy(settings.optionalString("data").orElse(module + ".data"), ".data", _ -> true);
    String extension = module.contains(".") ? module.replace('.', '/') : top + "/" + top;
    plan.compiled.modules.add(extension);
    plan.own(FilePaths.folder(extension), FilePaths.join(root, FilePaths.folder(extension)));
    if (!mixed) {
      addGeneratedPackage(build, extension, manifest);
    }
    IgnoreRules excluded = IgnoreRules.of(patterns(settings, "exclude", "wheel"), folder);
    plan.remove((installed, from) ->
        excluded.matches(installed)
            || excluded.matches(from)
            || !(own.test(from) || from.endsWith(".pyi")));
    plan.unpacked = IgnoreRules.of(patterns(settings, "exclude", "sdist"), folder)::matches;
    String crate = FilePaths.folder(manifest);
    addPrograms(folder, plan, cargo, crate);
    build.code().add(crate + "build.rs");
    allowGeneratedBindings(plan, settings);
    return Metadata.of(build.pyproject(), Metadata.UNKNOWN);
  }

  private static String moduleName(
      Build build, TomlTableReader settings, TomlTableReader old, TomlTableReader cargo) {
    return settings
        .optionalString("module-name")
        .or(() -> old.optionalString("name"))
        .or(() -> cargo.tableAt("lib").optionalString("name"))
        .orElse(build.name())
        .replace('-', '_');
  }

  private static void installPackages(
      ProjectFolder folder, Plan plan, String root, List<String> packages) {
    Map<String, IgnoreRules> ignores = new HashMap<>();
    for (String path :
        packages.stream().flatMap(name -> folder.files(root + "/" + name).stream()).toList()) {
      if (!isIgnored(folder, path, ".ignore", ignores)) {
        // `.gitignore` counts only inside a repository, and old versions skip all machine code.
        boolean doubtful =
            isIgnored(folder, path, ".gitignore", ignores)
                || path.matches(".*\\.(so|pyd|pyc|dll|dylib)");
        plan.install(
            ProjectFolder.inside(root, path),
            path,
            doubtful ? Plan.Need.OPTIONAL : Plan.Need.ALWAYS);
      }
    }
  }

  private static void installIncludes(
      ProjectFolder folder, Plan plan, String root, TomlTableReader settings) {
    patterns(settings, "include", "wheel")
        .flatMap(pattern ->
            (folder.globFiles(pattern, true).isEmpty()
                    ? folder.globFiles(root + "/" + pattern, true)
                    : folder.globFiles(pattern, true))
                .stream())
        .forEach(path -> {
          // Only newer versions take the folder of Python's sources off an included file.
          String inner = ProjectFolder.inside(root, path);
          // Some leave out the files of the top folder, and all that are outside that of Python.
          plan.install(
              inner,
              path,
              FilePaths.normal(root).isEmpty() && path.contains("/")
                  ? Plan.Need.ALWAYS
                  : Plan.Need.OPTIONAL);
          plan.install(path, path, Plan.Need.OPTIONAL);
        });
  }

  /// Adds the package that maturin writes around the extension of a pure Rust project.
  private static void addGeneratedPackage(Build build, String extension, String manifest) {
    ProjectFolder folder = build.folder();
    Plan plan = build.plan();
    String name = FilePaths.name(extension);
    plan.written.put(
        FilePaths.folder(extension) + "__init__.py",
        "from .@ import *\n\n__doc__ = @.__doc__\nif hasattr(@, \"__all__\"):\n    __all__ = @.__all__"
            .replace("@", name));
    // An sdist moves `pyproject.toml` out of a workspace's crate, and leaves the stub there.
    build.copy(
        folder.has(name + ".pyi") ? name + ".pyi" : FilePaths.folder(manifest) + name + ".pyi",
        FilePaths.folder(extension) + "__init__.pyi",
        _ -> true);
  }

  private static void addPrograms(
      ProjectFolder folder, Plan plan, TomlTableReader cargo, String crate) {
    cargo
        .tables("bin")
        .forEach(program -> program.optionalString("name").ifPresent(plan.compiled.programs::add));
    cargo
        .tableAt("package")
        .optionalString("name")
        .filter(_ -> folder.has(crate + "src/main.rs"))
        .ifPresent(plan.compiled.programs::add);
    folder
        .children(crate + "src/bin")
        .forEach(path -> plan.compiled.programs.add(FilePaths.topName(FilePaths.name(path))));
  }

  /// cffi and uniffi generate their Python, and name their library, while they build.
  private static void allowGeneratedBindings(Plan plan, TomlTableReader settings) {
    if (settings
        .optionalString("bindings")
        .filter(kind -> kind.matches("cffi|uniffi"))
        .isPresent()) {
      plan.open();
      plan.compiled.unnamed = true;
    }
  }

  private static boolean isIgnored(
      ProjectFolder folder, String path, String name, Map<String, IgnoreRules> known) {
    return FilePaths.above(path).stream()
        .filter(outer -> folder.has(outer + name))
        .anyMatch(outer ->
            known
                .computeIfAbsent(
                    outer + name, file -> IgnoreRules.of(folder.text(file).lines(), folder))
                .matches(path.substring(outer.length())));
  }

  private static Stream<String> patterns(TomlTableReader settings, String key, String format) {
    return settings
        .mapStringsAndTables(
            key,
            path -> path,
            entry ->
                entry.has("from")
                        || (entry.has("format")
                            && !entry.stringOrStrings("format").contains(format))
                    ? ""
                    : entry.string("path"))
        .stream()
        .filter(path -> !path.isEmpty());
  }

  /// The crate's manifest, if the settings name it.
  static Optional<String> manifest(TomlTableReader pyproject) {
    return pyproject.tableAt("tool.maturin").optionalString("manifest-path");
  }
}
