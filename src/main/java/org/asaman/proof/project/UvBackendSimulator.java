package org.asaman.proof.project;

import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.asaman.formats.toml.TomlTableReader;

/// uv's backend installs its modules whole, and folders of data.
final class UvBackendSimulator implements BuildBackendSimulator {
  @Override
  public DeclaredProjectMetadata read(BuildSimulationContext build) {
    TomlTableReader settings = build.pyproject().tableAt("tool.uv.build-backend");
    boolean defaults = !settings.has("default-excludes") || settings.isTrue("default-excludes");
    List<BoundedGlobMatcher> excluded =
        Stream.of(
                defaults ? List.of("__pycache__", "*.pyc", "*.pyo") : List.<String>of(),
                settings.strings("wheel-exclude"),
                settings.strings("source-exclude"))
            .flatMap(List::stream)
            .map(text -> build.folder().pattern(text.startsWith("/") ? text : "**/" + text))
            .toList();
    Predicate<String> wanted = path -> excluded.stream().noneMatch(glob -> glob.covers(path));
    String root = settings.optionalString("module-root").orElse("src");
    List<String> modules =
        settings.has("module-name")
            ? settings.stringOrStrings("module-name")
            : List.of(
                settings.isTrue("namespace")
                    ? build.moduleName()
                    : build.moduleName().replaceFirst("_stubs$", "-stubs"));
    modules.stream()
        .map(name -> name.replace('.', '/'))
        .forEach(path -> build.copy(root + "/" + path, path, wanted));
    settings
        .tableAt("data")
        .toStringMap()
        .forEach((kind, from) -> build.copy(from, ".data/" + kind, wanted));
    return DeclaredProjectMetadata.of(build.pyproject(), DeclaredProjectMetadata.UNKNOWN);
  }
}
