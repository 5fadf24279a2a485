package org.asaman.sync.install;

import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.asaman.engine.index.ToolSettings;
import org.asaman.engine.index.UvFiles;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.toml.Table;
import org.asaman.sync.read.SyncRequest;

/// The settings of uv that concern an environment.
///
/// @param files none unless the project has a `uv.lock`
record UvSettings(Map<String, String> variables, List<Table> files, boolean ofProject) {
  static UvSettings of(SyncRequest request, Map<String, String> variables) {
    UvFiles uv = new UvFiles(ToolSettings.beside(request.input(), variables, Map.of()));
    boolean ofProject = request.input().endsWith("uv.lock");
    return new UvSettings(variables, ofProject ? uv.files(uv.own()) : List.of(), ofProject);
  }

  boolean hasPreview() {
    return ofProject
        && (isOn("UV_PREVIEW", "preview")
            || variables.containsKey("UV_PREVIEW_FEATURES")
            || files.stream().anyMatch(file -> file.has("preview-features")));
  }

  boolean compilesBytecode() {
    return isOn("UV_COMPILE_BYTECODE", "compile-bytecode");
  }

  /// Whether `uv run` brings the environment up to date first.
  boolean runSyncs() {
    return ofProject && !UvFiles.isOn(variables.getOrDefault("UV_NO_SYNC", ""));
  }

  boolean reinstalls(ProjectName name) {
    return files.stream()
        .anyMatch(file ->
            file.isTrue("reinstall")
                || file.parsedAll("reinstall-package", ProjectName::of).contains(name));
  }

  private boolean isOn(String variable, String key) {
    return Stream.concat(
            Stream.ofNullable(variables.get(variable)).map(UvFiles::isOn),
            files.stream().filter(file -> file.has(key)).map(file -> file.isTrue(key)))
        .findFirst()
        .orElse(false);
  }
}
