package org.asaman.proof.project;

import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.asaman.engine.host.concurrent.Lazy;
import org.asaman.formats.toml.TomlTableReader;
import org.asaman.proof.model.FileExecutionRisk;
import org.asaman.proof.tree.ArchiveMemberPaths;
import org.asaman.proof.tree.FileTree;
import org.asaman.proof.tree.PathMappedFileTree;
import org.asaman.proof.tree.SdistFileTree;

/// hatchling reads `[tool.hatch]`, `hatch.toml`, `.gitignore` and `.hgignore`.
final class HatchlingBackendSimulator implements BuildBackendSimulator {
  /// These hooks write a version file or a description, and nothing else.
  private static final Set<String> PLAIN_HOOKS =
      Set.of(
          "vcs", "version", "fancy-pypi-readme", "docstring-description", "versioningit-onbuild");

  @Override
  public DeclaredProjectMetadata read(BuildSimulationContext build) {
    TomlTableReader file = build.folder().toml("hatch.toml");
    TomlTableReader settings = section(file, build.pyproject(), "build");
    HatchlingFileSelector wheel = new HatchlingFileSelector(build, settings, "wheel", false);
    PredictedWheelContents plan = build.plan();
    Map<String, String> selected = wheel.selected();
    selected.forEach(plan::install);
    if (wheel.hasExceptions()) {
      new HatchlingFileSelector(build, settings, "wheel", true)
          .selected()
          .forEach(
              (path, source) -> plan.install(path, source, PredictedWheelContents.Need.OPTIONAL));
    }
    if (build.folder().tree instanceof SdistFileTree
        && Stream.of("sources", "packages").noneMatch(settings.tableAt("targets.sdist")::has)
        && selected.keySet().stream().noneMatch(path -> path.endsWith(".py"))) {
      installMoved(build, settings, wheel);
    }
    Map.of(
            "shared-data",
            ".data/data/",
            "shared-scripts",
            ".data/scripts/",
            "extra-metadata",
            ".dist-info/extra_metadata/")
        .forEach((key, place) ->
            wheel
                .explicit(settings.tableAt("targets.wheel." + key).toStringMap())
                .forEach((path, source) -> plan.install(place + path, source)));
    Supplier<Set<String>> packed =
        new Lazy<>(() ->
            new HashSet<>(
                new HatchlingFileSelector(build, settings, "sdist", false).selected().values()));
    plan.unpacked = path -> !packed.get().contains(path);
    for (TomlTableReader hooks :
        List.of(settings.tableAt("hooks"), settings.tableAt("targets.wheel.hooks"))) {
      hooks.keys().forEach(name -> hook(build, name, hooks.table(name)));
    }
    plan.versionFiles.stream()
        .filter(build.folder()::has)
        .forEach(path ->
            plan.install(wheel.installed(path), path, PredictedWheelContents.Need.OPTIONAL));
    List.copyOf(plan.versionFiles).forEach(path -> plan.versionFiles.add(wheel.installed(path)));
    if (plan.isOpen()) {
      if (plan.files().isEmpty()) {
        ConventionalPackageLayout.install(build);
      }
      plan.widen(build.folder(), path -> !wheel.isExcludedByName(path));
    }
    TomlTableReader hooks = section(file, build.pyproject(), "metadata").tableAt("hooks");
    if (hooks.has("custom")) {
      build.code().add(hooks.tableAt("custom").optionalString("path").orElse("hatch_build.py"));
    }
    DeclaredProjectMetadata metadata =
        DeclaredProjectMetadata.of(
            build.pyproject(),
            DeclaredProjectMetadata.UNKNOWN.plus(
                listed(build, hooks.tableAt("requirements_txt")), PartiallyKnownList.unknown()));
    // A build hook can add requirements too.
    return build.code().hasLiteral("dependencies")
        ? metadata.plus(PartiallyKnownList.unknown(), PartiallyKnownList.of(List.of()))
        : metadata;
  }

  /// General `sources` and `packages` move the files of the sdist too, so that a build of it misses
  /// them. The published wheel then comes from the former layout.
  private static void installMoved(
      BuildSimulationContext build, TomlTableReader settings, HatchlingFileSelector wheel) {
    FileTree sdist = build.folder().tree;
    TreeMap<String, String> origins =
        new TreeMap<>(new HatchlingFileSelector(build, settings, "sdist", false).moved(wheel));
    sdist.paths().forEach(path -> origins.put(path, path));
    PathMappedFileTree former = new PathMappedFileTree(sdist, origins);
    new HatchlingFileSelector(build.withFiles(former), settings, "wheel", false)
        .selected()
        .forEach((path, source) -> {
          if (!FileExecutionRisk.runsAtStart(path)) {
            build.plan().install(path, former.origin(source));
          }
        });
  }

  /// A section of `hatch.toml` replaces that of `[tool.hatch]`.
  static TomlTableReader section(TomlTableReader file, TomlTableReader pyproject, String name) {
    return (file.has(name) ? file : pyproject.tableAt("tool.hatch")).tableAt(name);
  }

  private static void hook(BuildSimulationContext build, String name, TomlTableReader hook) {
    PredictedWheelContents plan = build.plan();
    if (PLAIN_HOOKS.contains(name)) {
      hook.optionalString(name.equals("version") ? "path" : "version-file")
          .map(ArchiveMemberPaths::normal)
          .ifPresent(plan.versionFiles::add);
      if (name.equals("vcs")) {
        plan.addVersionTemplate(
            hook.optionalString("version-file"), hook.optionalString("template"));
      }
      return;
    }
    plan.open();
    build.code().addPlugIn(name);
    if (name.equals("mypyc")) {
      plan.compiled.mypyc = true;
      GitignorePatterns included =
          GitignorePatterns.of(hook.strings("include").stream(), build.folder());
      GitignorePatterns excluded =
          GitignorePatterns.of(hook.strings("exclude").stream(), build.folder());
      plan.files()
          .forEach((path, entry) ->
              ArchiveMemberPaths.module(path)
                  .filter(_ ->
                      (included.lines().isEmpty() || included.matches(entry.source()))
                          && !excluded.matches(entry.source()))
                  .ifPresent(plan.compiled.fromPython::add));
      return;
    }
    if (name.equals("custom")) {
      build.code().add(hook.optionalString("path").orElse("hatch_build.py"));
    }
    plan.compiled.assumeFromSources(build.folder());
  }

  /// What the plug-in hatch-requirements-txt reads.
  private static PartiallyKnownList<DeclaredRequirement> listed(
      BuildSimulationContext build, TomlTableReader hook) {
    Function<String, Stream<DeclaredRequirement>> lines =
        file -> DeclaredRequirement.lines(build.folder().text(file));
    return PartiallyKnownList.of(
        Stream.concat(
                Stream.concat(
                        hook.strings("files").stream(), hook.stringOrStrings("filename").stream())
                    .flatMap(lines),
                DeclaredRequirement.ofExtras(hook.tableAt("optional-dependencies"), lines))
            .toList());
  }
}
