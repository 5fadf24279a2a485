package org.asaman.host.project;

import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.asaman.formats.applock.SkippedDependencyReport;
import org.asaman.formats.config.ProjectConfig;
import org.asaman.formats.requirements.RequirementLine;
import org.asaman.formats.requirements.RequirementsFile;
import org.asaman.formats.requirements.Version;
import org.asaman.host.packagemanager.PackageManagerBuildConfig;

/// The requirements from a file such as `requirements.txt` or `uv.lock`, filtered for one Python
/// interpreter.
///
/// @param config the project's asaman settings
/// @param installer the settings of the project's installer (pip or uv). They are loaded only for
///   commands that build wheels
public record InterpreterFilteredRequirements(
    Path path,
    RequirementsFile file,
    List<RequirementLine> lines,
    ProjectConfig config,
    SkippedDependencyReport omissions,
    PackageManagerBuildConfig installer) {

  /// Returns true if the settings have a patch that may apply to this requirement.
  public boolean isPatched(RequirementLine line) {
    Optional<Version> version = PackageManagerBuildConfig.exactVersion(line);
    return tablesOf(line)
        .filter(entry -> !entry.settings().patches().isEmpty())
        .anyMatch(entry -> version.map(entry.versions()::contains).orElse(true));
  }

  /// Returns the `build-python` setting of this requirement. The Python is chosen before any
  /// download, so a table for some versions counts only if the requirement has an exact one.
  public Optional<String> buildPython(RequirementLine line) {
    return tablesOf(line)
        .filter(entry ->
            PackageManagerBuildConfig.exactVersion(line)
                .map(entry.versions()::contains)
                .orElse(entry.versions().clauses().isEmpty()))
        .flatMap(entry -> entry.settings().buildPython().stream())
        .reduce((_, later) -> later);
  }

  private Stream<ProjectConfig.PackageEntry> tablesOf(RequirementLine line) {
    return config.packageEntries().stream()
        .filter(entry -> line.project().equals(Optional.of(entry.name())));
  }

  public InterpreterFilteredRequirements withLines(List<RequirementLine> newLines) {
    return new InterpreterFilteredRequirements(path, file, newLines, config, omissions, installer);
  }

  InterpreterFilteredRequirements withSourcesOf(List<InterpreterFilteredRequirements> inputs) {
    PackageManagerBuildConfig merged =
        inputs.stream()
            .map(InterpreterFilteredRequirements::installer)
            .reduce(installer, PackageManagerBuildConfig::withSourcesOf);
    return new InterpreterFilteredRequirements(path, file, lines, config, omissions, merged);
  }
}
