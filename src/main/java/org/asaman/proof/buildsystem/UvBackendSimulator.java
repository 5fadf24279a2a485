package org.asaman.proof.buildsystem;

import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.asaman.formats.toml.TomlTableReader;
import org.asaman.proof.buildsystem.metadata.DeclaredProjectMetadata;

/// Predicts the wheel that `uv_build` builds: the configured modules and data directories, minus
/// the excluded files.
final class UvBackendSimulator implements BuildBackendSimulator {
  @Override
  public DeclaredProjectMetadata simulate(BuildSimulationContext context) {
    TomlTableReader settings = context.pyproject().tableAt("tool.uv.build-backend");
    boolean usesDefaultExcludes =
        !settings.has("default-excludes") || settings.isTrue("default-excludes");
    List<PathGlobMatcher> excludeGlobs =
        Stream.of(
                usesDefaultExcludes ? List.of("__pycache__", "*.pyc", "*.pyo") : List.<String>of(),
                settings.strings("wheel-exclude"),
                settings.strings("source-exclude"))
            .flatMap(List::stream)
            .map(pattern ->
                context
                    .projectFiles()
                    .compileGlob(pattern.startsWith("/") ? pattern : "**/" + pattern))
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
            context.addFilesToWheel(sourceDirectory, ".data/" + scheme, isIncluded));
    return DeclaredProjectMetadata.fromPyproject(
        context.pyproject(), DeclaredProjectMetadata.UNKNOWN);
  }
}
