package org.asaman.check.buildsystem;

import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.asaman.check.buildsystem.metadata.DeclaredProjectMetadata;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.toml.TomlTableReader;
import org.asaman.formats.wheel.InstalledLayout;

/// Predicts the wheel that `uv_build` builds: the configured modules and data directories, minus
/// the excluded files.
final class UvBackendSimulator implements BuildBackendSimulator {
  private static final String SETTINGS_TABLE = "tool.uv.build-backend";

  @Override
  public DeclaredProjectMetadata simulate(BuildSimulationContext context) {
    TomlTableReader settings = context.pyproject().tableAt(SETTINGS_TABLE);
    boolean usesDefaultExcludes =
        !settings.has("default-excludes") || settings.isTrue("default-excludes");
    List<PathGlobMatcher> excludeGlobs =
        Stream.of(
                usesDefaultExcludes ? List.of("__pycache__", "*.pyc", "*.pyo") : List.<String>of(),
                settings.strings("wheel-exclude"),
                settings.strings("source-exclude"))
            .flatMap(List::stream)
            .map(pattern -> compileExclude(context, pattern))
            .toList();
    Predicate<String> isIncluded =
        path -> excludeGlobs.stream().noneMatch(glob -> glob.matchesPathOrAncestor(path));
    String moduleRoot = settings.optionalString("module-root").orElse("src");
    List<String> modules =
        settings.has("module-name")
            ? settings.stringOrStrings("module-name")
            : List.of(
                settings.isTrue("namespace")
                    ? context.moduleName()
                    : context.moduleName().replaceFirst("_stubs$", "-stubs"));
    modules.stream()
        .map(name -> name.replace('.', '/'))
        .forEach(path -> context.addFilesToWheel(moduleRoot + "/" + path, path, isIncluded));
    settings
        .tableAt("data")
        .toStringMap()
        .forEach((scheme, sourceDirectory) ->
            context.addFilesToWheel(sourceDirectory, InstalledLayout.DATA + scheme, isIncluded));
    return context.readProjectTable();
  }

  @Override
  public List<Hint> hintsToExclude(BuildSimulationContext context, UnwantedFolder folder) {
    TomlTableReader settings = context.pyproject().tableAt(SETTINGS_TABLE);
    List<PathGlobMatcher> includes =
        settings.strings("source-include").stream()
            .map(context.projectFiles()::compileGlob)
            .toList();
    List<PathGlobMatcher> excludes =
        settings.strings("source-exclude").stream()
            .map(pattern -> compileExclude(context, pattern))
            .toList();
    boolean isInSdist =
        context.projectFiles().listFiles(folder.path()).stream()
            .anyMatch(path ->
                includes.stream().anyMatch(glob -> glob.matches(path))
                    && excludes.stream().noneMatch(glob -> glob.matchesPathOrAncestor(path)));
    return isInSdist || folder.isInWheel(context)
        ? List.of(
            folder.patternHint(context, SETTINGS_TABLE, "source-exclude", "/" + folder.path()))
        : List.of();
  }

  private static PathGlobMatcher compileExclude(BuildSimulationContext context, String pattern) {
    return context.projectFiles().compileGlob(pattern.startsWith("/") ? pattern : "**/" + pattern);
  }
}
