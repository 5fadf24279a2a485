package org.asaman.build.plan;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.asaman.build.lock.file.LockedInterpreter;
import org.asaman.build.request.BuildRequest;
import org.asaman.build.request.BuildSettings;
import org.asaman.build.toolchain.TargetSystem;
import org.asaman.formats.config.ProjectConfig;
import org.asaman.formats.config.PythonVersionName;
import org.asaman.formats.requirements.PrereleaseMode;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.requirements.Requirement;
import org.asaman.formats.requirements.RequirementLine;
import org.asaman.formats.requirements.RequirementTarget;
import org.asaman.formats.requirements.VersionSpecifierSet;
import org.asaman.host.index.settings.PackageIndexOptions;
import org.asaman.host.pins.BuildLockOptions;
import org.asaman.host.project.InterpreterFilteredRequirements;
import org.asaman.host.python.PythonInterpreter;

/// Lists the packages to build or download for one Python and platform. The plan is complete before
/// the first build starts.
///
/// @param indexOptions the package indexes to search for sdists
/// @param projects local project folders. Each is first built into an sdist, and then into a wheel
public record BuildPlan(
    BuildRequest request,
    TargetSystem system,
    PackageIndexOptions indexOptions,
    List<InterpreterFilteredRequirements> inputs,
    List<PackageBuildPlan> packages,
    List<WheelDownloadPlan> publishedWheels,
    List<LocalProjectBuildPlan> projects) {

  public BuildPlan {
    inputs = List.copyOf(inputs);
    packages = List.copyOf(packages);
    publishedWheels = List.copyOf(publishedWheels);
    projects = List.copyOf(projects);
  }

  /// Returns true if there is nothing to build: no sdist, no project folder, and no requirement for
  /// this Python.
  public boolean isEmpty() {
    return request.sdists().isEmpty()
        && request.projects().isEmpty()
        && inputs.stream().allMatch(input -> input.lines().isEmpty());
  }

  /// Returns true if every package has locked build tools. A plan with a local project folder never
  /// counts as locked.
  public boolean isLocked() {
    return projects.isEmpty()
        && packages.stream().allMatch(packagePlan -> packagePlan.lockedPins().isPresent());
  }

  public PythonInterpreter python() {
    return system.python();
  }

  /// Returns the patch versions of this plan's Python that the user's settings select. For example,
  /// the list for Python 3.13 contains:
  /// - `3.13.99`, a placeholder for the newest 3.13 release, which a new build lock file would pin
  /// - each version such as `3.13.2` that the `python` setting names
  ///
  /// Returns an empty list unless the project configures `asaman sync` for `--hermetic` builds.
  public List<String> configuredPythonVersions() {
    String minor = python().name().minor();
    return request.syncLockOptions().filter(BuildLockOptions::hermetic).stream()
        .flatMap(lockOptions ->
            Stream.concat(
                Stream.of(LockedInterpreter.hermetic(python().target()).version()),
                lockOptions.pythons().stream()
                    .filter(name -> !name.equals(minor))
                    .map(PythonVersionName::of)
                    .filter(name -> name.minor().equals(minor))
                    .map(PythonVersionName::version)))
        .toList();
  }

  /// Returns a label for this plan's Python in messages. The label is normally the executable's
  /// path. If that path exists only in a sandbox, or when cross-compiling, it is the target's
  /// Python version and platform.
  public String pythonDisplayName() {
    return python().programRunner().isHost() && system.toolPython().equals(python())
        ? python().executable().toString()
        : "Python " + python().target();
  }

  /// Returns the requirements of all input files that apply to this plan's Python.
  public List<RequirementLine> requirementLines() {
    return inputs.stream().flatMap(input -> input.lines().stream()).toList();
  }

  /// Returns, for each requirements file, the asaman configuration that applies to it.
  public List<ProjectConfig> configs() {
    return inputs.stream().map(InterpreterFilteredRequirements::config).toList();
  }

  /// Returns the version specifier of each required package, such as `==1.16.0` for `six`. A URL or
  /// path requirement allows any version.
  public Map<ProjectName, VersionSpecifierSet> specifiersByProject() {
    Map<ProjectName, VersionSpecifierSet> specifiers = new HashMap<>();
    for (RequirementLine line : requirementLines()) {
      VersionSpecifierSet versions =
          line.target() instanceof RequirementTarget.Named(Requirement requirement)
              ? requirement.specifier()
              : VersionSpecifierSet.ANY;
      line.project().ifPresent(name -> specifiers.put(name, versions));
    }
    return specifiers;
  }

  /// Returns `ALLOW` if any input file allows pre-releases of the project, and `IF_NEEDED`
  /// otherwise.
  public PrereleaseMode prereleaseMode(ProjectName name) {
    return inputs.stream()
            .anyMatch(input -> input.file().options().prereleaseMode(name) == PrereleaseMode.ALLOW)
        ? PrereleaseMode.ALLOW
        : PrereleaseMode.IF_NEEDED;
  }

  public BuildPlan withSettings(BuildSettings settings) {
    BuildRequest newRequest = request.withSettings(settings);
    return new BuildPlan(
        newRequest, system, indexOptions, inputs, packages, publishedWheels, projects);
  }

  BuildPlan withSystem(TargetSystem newSystem) {
    return new BuildPlan(
        request, newSystem, indexOptions, inputs, packages, publishedWheels, projects);
  }

  BuildPlan withPackages(
      List<PackageBuildPlan> newPackages,
      List<WheelDownloadPlan> newPublishedWheels,
      List<LocalProjectBuildPlan> newProjects) {
    return new BuildPlan(
        request, system, indexOptions, inputs, newPackages, newPublishedWheels, newProjects);
  }
}
