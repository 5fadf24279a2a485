package org.asaman.host.packagemanager;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.asaman.formats.applock.DependencyFileReader;
import org.asaman.formats.applock.GroupAndExtraSelection;
import org.asaman.formats.applock.PackageManager;
import org.asaman.formats.config.ProjectConfig;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.problem.Message;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.requirements.Requirement;
import org.asaman.formats.requirements.RequirementLine;
import org.asaman.formats.requirements.RequirementTarget;
import org.asaman.formats.snapshot.FileAccessTracker;
import org.asaman.host.index.settings.PackageManagerConfigReader;

/// Implements `match-runtime`, which pins a build tool to the version that the application uses at
/// run time.
///
/// @param input a lock or requirements file, or the `pyproject.toml` of a project that is being
///   built
/// @param requirements the requirements of `input` for one Python and platform
record RuntimeVersionMatcher(
    Path input,
    List<RequirementLine> requirements,
    PackageManagerConfigReader settingsReader,
    UvConfigFiles uvFiles,
    UnsupportedSettingDetector ignoredSettings) {

  /// Turns `torch` into `torch==2.5` if the project runs with torch 2.5. Warns and returns empty if
  /// the project lacks that tool.
  ///
  /// @param builtPackage the package whose build needs the tool
  /// @param settingsFile the file that asks for the match
  Optional<Requirement> match(Requirement tool, ProjectName builtPackage, String settingsFile) {
    Optional<Requirement> match =
        findLine(runtimeRequirements(), tool.name())
            .map(line ->
                line.target() instanceof RequirementTarget.Named(Requirement runtimePin)
                    ? tool.withoutUrl().withSpecifier(runtimePin.specifier())
                    : tool);
    if (match.isEmpty() && (isProjectBuild() || findLine(requirements, builtPackage).isPresent())) {
      ignoredSettings.warn(
          Message.of(
                  "asaman does not apply `match-runtime` for " + builtPackage,
                  Hint.of(
                      "add " + tool.name() + " to your dependencies, and update your lock file"))
              .at(settingsFile)
              .withCause(tool.name() + " has no locked version"));
    }
    return match;
  }

  /// Returns true if a package's settings table applies. For a table such as `demo==1.0`, the
  /// application's lock must pin a matching version. No sdist is downloaded yet, so the version
  /// cannot come from there.
  boolean appliesToLockedVersion(ProjectConfig.PackageEntry table) {
    return table.versions().clauses().isEmpty()
        || findLine(requirements, table.name())
            .flatMap(PackageManagerBuildConfig::exactVersion)
            .filter(table.versions()::contains)
            .isPresent();
  }

  private boolean isProjectBuild() {
    return input.endsWith("pyproject.toml");
  }

  private List<RequirementLine> runtimeRequirements() {
    Path lock = PackageManager.UV.lockIn(uvFiles.workspaceProjects().getFirst());
    return isProjectBuild() && FileAccessTracker.isRegularFile(lock)
        ? new DependencyFileReader(
                settingsReader.environment(),
                settingsReader::markerEnvironment,
                GroupAndExtraSelection.BUILD_DEFAULTS)
            .read(lock, new ArrayList<>())
            .lines()
        : requirements;
  }

  private static Optional<RequirementLine> findLine(List<RequirementLine> lines, ProjectName name) {
    return lines.stream().filter(line -> line.project().equals(Optional.of(name))).findFirst();
  }
}
