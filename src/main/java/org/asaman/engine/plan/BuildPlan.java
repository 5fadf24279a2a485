package org.asaman.engine.plan;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.asaman.engine.index.settings.IndexOptions;
import org.asaman.engine.lock.file.LockOptions;
import org.asaman.engine.lock.file.LockedInterpreter;
import org.asaman.engine.lock.file.PackageSelection;
import org.asaman.engine.service.request.BuildRequest;
import org.asaman.engine.service.request.BuildSettings;
import org.asaman.engine.toolchain.TargetSystem;
import org.asaman.engine.toolchain.python.Interpreter;
import org.asaman.formats.config.ProjectConfig;
import org.asaman.formats.config.PythonVersionName;
import org.asaman.formats.requirements.PrereleaseMode;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.requirements.Requirement;
import org.asaman.formats.requirements.RequirementTarget;
import org.asaman.formats.requirements.SpecifierSet;

/// The packages that a run builds or downloads for one Python and platform, decided before the
/// first build starts.
///
/// @param indexOptions the indexes to search for sdists
/// @param projects local project folders; each is first built into an sdist, and then treated like
///   any other package
public record BuildPlan(
    BuildRequest request,
    TargetSystem system,
    IndexOptions indexOptions,
    List<RequirementsInput> inputs,
    List<PackagePlan> packages,
    List<PublishedWheelPlan> publishedWheels,
    List<ProjectPlan> projects) {
  static BuildPlan withoutPackages(
      BuildRequest request,
      TargetSystem system,
      IndexOptions indexOptions,
      List<RequirementsInput> inputs) {
    return new BuildPlan(request, system, indexOptions, inputs, List.of(), List.of(), List.of());
  }

  public BuildPlan {
    inputs = List.copyOf(inputs);
    packages = List.copyOf(packages);
    publishedWheels = List.copyOf(publishedWheels);
    projects = List.copyOf(projects);
  }

  /// Returns true if the request has no sdists, no projects and no requirements that apply to this
  /// Python.
  public boolean isEmpty() {
    return request.sdists().isEmpty()
        && request.projects().isEmpty()
        && inputs.stream().allMatch(input -> input.lines().isEmpty());
  }

  /// Returns true if every package to build is pinned by the build lock of a requirements file.
  public boolean isLocked() {
    return projects.isEmpty()
        && packages.stream().allMatch(packagePlan -> packagePlan.lockedPins().isPresent());
  }

  public Interpreter python() {
    return system.python();
  }

  /// Returns the full Python versions that the settings of a hermetic sync allow for this plan's
  /// minor version: the newest patch release, which a new lock gets, and any explicitly configured
  /// ones. Returns an empty list for other runs.
  public List<String> configuredPythonVersions() {
    String minor = python().name().minor();
    return request
        .packages()
        .syncSettings()
        .map(PackageSelection.SyncSettings::lockOptions)
        .filter(LockOptions::hermetic)
        .stream()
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

  /// Returns the label that identifies this plan's Python in the output of a run with several
  /// Pythons.
  public String pythonDisplayName() {
    return system.toolPython().equals(python())
        ? python().executable().toString()
        : "Python " + python().target();
  }

  /// Returns the asaman settings of each requirements file.
  public List<ProjectConfig> configs() {
    return inputs.stream().map(RequirementsInput::config).toList();
  }

  /// Returns the version specifier of each project that the input files require for this Python.
  public Map<ProjectName, SpecifierSet> specifiersByProject() {
    Map<ProjectName, SpecifierSet> specifiers = new HashMap<>();
    inputs.stream()
        .flatMap(input -> input.lines().stream())
        .forEach(line ->
            line.project()
                .ifPresent(name ->
                    specifiers.put(
                        name,
                        line.target() instanceof RequirementTarget.Named(Requirement requirement)
                            ? requirement.specifier()
                            : SpecifierSet.ANY)));
    return specifiers;
  }

  /// Returns `ALLOW` if any input file allows pre-releases of the project, and `IF_NEEDED`
  /// otherwise.
  public PrereleaseMode prereleasePolicy(ProjectName name) {
    return inputs.stream()
            .anyMatch(input -> input.file().options().prereleaseMode(name) == PrereleaseMode.ALLOW)
        ? PrereleaseMode.ALLOW
        : PrereleaseMode.IF_NEEDED;
  }

  public BuildPlan withSettings(BuildSettings settings) {
    return new BuildPlan(
        request.withRequirementsAndSettings(request.requirements(), settings),
        system,
        indexOptions,
        inputs,
        packages,
        publishedWheels,
        projects);
  }

  BuildPlan withSystem(TargetSystem newSystem) {
    return new BuildPlan(
        request, newSystem, indexOptions, inputs, packages, publishedWheels, projects);
  }

  BuildPlan withPackages(
      List<PackagePlan> newPackages,
      List<PublishedWheelPlan> newPublishedWheels,
      List<ProjectPlan> newProjects) {
    return new BuildPlan(
        request, system, indexOptions, inputs, newPackages, newPublishedWheels, newProjects);
  }
}
