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
import org.asaman.proof.tree.ArchiveMemberPaths;
import org.asaman.proof.tree.CommitFileTree;

/// maturin installs the Python package beside a crate, and one compiled module or the crate's
/// programs.
final class MaturinBackendSimulator implements BuildBackendSimulator {
  @Override
  public DeclaredProjectMetadata read(BuildSimulationContext build) {
    TrackingProjectFileReader folder = build.folder();
    PredictedWheelContents plan = build.plan();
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
    if (folder.tree instanceof CommitFileTree commit) {
      manifest = commit.fromTop(manifest);
      packed = commit::packed;
    }
    TomlTableReader cargo = folder.toml(manifest);
    Predicate<String> own =
        path ->
            !(folder.tree instanceof CommitFileTree commit)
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
    String top = ArchiveMemberPaths.topName(module);
    String source = ArchiveMemberPaths.join(root, top);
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
    plan.own(
        ArchiveMemberPaths.folder(extension),
        ArchiveMemberPaths.join(root, ArchiveMemberPaths.folder(extension)));
    if (!mixed) {
      addGeneratedPackage(build, extension, manifest);
    }
    GitignorePatterns excluded =
        GitignorePatterns.of(patterns(settings, "exclude", "wheel"), folder);
    plan.remove((installed, from) ->
        excluded.matches(installed)
            || excluded.matches(from)
            || !(own.test(from) || from.endsWith(".pyi")));
    plan.unpacked = GitignorePatterns.of(patterns(settings, "exclude", "sdist"), folder)::matches;
    String crate = ArchiveMemberPaths.folder(manifest);
    addPrograms(folder, plan, cargo, crate);
    build.code().add(crate + "build.rs");
    allowGeneratedBindings(plan, settings);
    return DeclaredProjectMetadata.of(build.pyproject(), DeclaredProjectMetadata.UNKNOWN);
  }

  private static String moduleName(
      BuildSimulationContext build,
      TomlTableReader settings,
      TomlTableReader old,
      TomlTableReader cargo) {
    return settings
        .optionalString("module-name")
        .or(() -> old.optionalString("name"))
        .or(() -> cargo.tableAt("lib").optionalString("name"))
        .orElse(build.name())
        .replace('-', '_');
  }

  private static void installPackages(
      TrackingProjectFileReader folder,
      PredictedWheelContents plan,
      String root,
      List<String> packages) {
    Map<String, GitignorePatterns> ignores = new HashMap<>();
    for (String path :
        packages.stream().flatMap(name -> folder.files(root + "/" + name).stream()).toList()) {
      if (!isIgnored(folder, path, ".ignore", ignores)) {
        // `.gitignore` counts only inside a repository, and old versions skip all machine code.
        boolean doubtful =
            isIgnored(folder, path, ".gitignore", ignores)
                || path.matches(".*\\.(so|pyd|pyc|dll|dylib)");
        plan.install(
            TrackingProjectFileReader.inside(root, path),
            path,
            doubtful ? PredictedWheelContents.Need.OPTIONAL : PredictedWheelContents.Need.ALWAYS);
      }
    }
  }

  private static void installIncludes(
      TrackingProjectFileReader folder,
      PredictedWheelContents plan,
      String root,
      TomlTableReader settings) {
    patterns(settings, "include", "wheel")
        .flatMap(pattern ->
            (folder.globFiles(pattern, true).isEmpty()
                    ? folder.globFiles(root + "/" + pattern, true)
                    : folder.globFiles(pattern, true))
                .stream())
        .forEach(path -> {
          // Only newer versions take the folder of Python's sources off an included file.
          String inner = TrackingProjectFileReader.inside(root, path);
          // Some leave out the files of the top folder, and all that are outside that of Python.
          plan.install(
              inner,
              path,
              ArchiveMemberPaths.normal(root).isEmpty() && path.contains("/")
                  ? PredictedWheelContents.Need.ALWAYS
                  : PredictedWheelContents.Need.OPTIONAL);
          plan.install(path, path, PredictedWheelContents.Need.OPTIONAL);
        });
  }

  /// Adds the package that maturin writes around the extension of a pure Rust project.
  private static void addGeneratedPackage(
      BuildSimulationContext build, String extension, String manifest) {
    TrackingProjectFileReader folder = build.folder();
    PredictedWheelContents plan = build.plan();
    String name = ArchiveMemberPaths.name(extension);
    plan.written.put(
        ArchiveMemberPaths.folder(extension) + "__init__.py",
        "from .@ import *\n\n__doc__ = @.__doc__\nif hasattr(@, \"__all__\"):\n    __all__ = @.__all__"
            .replace("@", name));
    // An sdist moves `pyproject.toml` out of a workspace's crate, and leaves the stub there.
    build.copy(
        folder.has(name + ".pyi")
            ? name + ".pyi"
            : ArchiveMemberPaths.folder(manifest) + name + ".pyi",
        ArchiveMemberPaths.folder(extension) + "__init__.pyi",
        _ -> true);
  }

  private static void addPrograms(
      TrackingProjectFileReader folder,
      PredictedWheelContents plan,
      TomlTableReader cargo,
      String crate) {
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
        .forEach(path ->
            plan.compiled.programs.add(ArchiveMemberPaths.topName(ArchiveMemberPaths.name(path))));
  }

  /// cffi and uniffi generate their Python, and name their library, while they build.
  private static void allowGeneratedBindings(
      PredictedWheelContents plan, TomlTableReader settings) {
    if (settings
        .optionalString("bindings")
        .filter(kind -> kind.matches("cffi|uniffi"))
        .isPresent()) {
      plan.open();
      plan.compiled.unnamed = true;
    }
  }

  private static boolean isIgnored(
      TrackingProjectFileReader folder,
      String path,
      String name,
      Map<String, GitignorePatterns> known) {
    return ArchiveMemberPaths.above(path).stream()
        .filter(outer -> folder.has(outer + name))
        .anyMatch(outer ->
            known
                .computeIfAbsent(
                    outer + name, file -> GitignorePatterns.of(folder.text(file).lines(), folder))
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
