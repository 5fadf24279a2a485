package org.asaman.sync.install;

import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.asaman.engine.index.ToolSettings;
import org.asaman.engine.index.UvFiles;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.toml.Table;
import org.asaman.sync.read.SyncRequest;

/// The uv settings that affect installs. Environment variables override the settings files.
///
/// @param files the parsed settings files; empty unless the project has a `uv.lock`
record UvSettings(Map<String, String> variables, List<Table> files, boolean isUvProject) {
  static UvSettings of(SyncRequest request, Map<String, String> variables) {
    UvFiles uv = new UvFiles(ToolSettings.beside(request.input(), variables, Map.of()));
    boolean isUvProject = request.input().endsWith("uv.lock");
    return new UvSettings(variables, isUvProject ? uv.files(uv.own()) : List.of(), isUvProject);
  }

  boolean hasPreview() {
    return isUvProject
        && (isOn("UV_PREVIEW", "preview")
            || variables.containsKey("UV_PREVIEW_FEATURES")
            || files.stream().anyMatch(file -> file.has("preview-features")));
  }

  boolean compilesBytecode() {
    return isOn("UV_COMPILE_BYTECODE", "compile-bytecode");
  }

  /// Whether `uv run` syncs the environment before it runs a command.
  boolean runSyncs() {
    return isUvProject && !UvFiles.isOn(variables.getOrDefault("UV_NO_SYNC", ""));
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
