package org.asaman.engine.plan;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.asaman.engine.index.settings.IndexOptions;
import org.asaman.engine.lock.file.LockOptions;
import org.asaman.engine.lock.file.LockedInterpreter;
import org.asaman.engine.lock.file.PackageSelection;
import org.asaman.engine.toolchain.python.Interpreter;
import org.asaman.engine.service.request.BuildRequest;
import org.asaman.engine.service.request.BuildSettings;
import org.asaman.engine.toolchain.TargetSystem;
import org.asaman.formats.config.Config;
import org.asaman.formats.config.PythonName;
import org.asaman.formats.requirements.Prereleases;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.requirements.Requirement;
import org.asaman.formats.requirements.SpecifierSet;
import org.asaman.formats.requirements.RequirementTarget;

/// All that a run does for one Python, decided before the first build.
///
/// @param index where sdists are looked for
/// @param projects folders that first become an sdist, and then one more package
public record BuildPlan(
    BuildRequest request,
    TargetSystem system,
    IndexOptions index,
    List<RequirementsInput> inputs,
    List<PackagePlan> packages,
    List<PublishedWheelPlan> published,
    List<ProjectPlan> projects) {
  static BuildPlan withoutPackages(
      BuildRequest request,
      TargetSystem system,
      IndexOptions index,
      List<RequirementsInput> inputs) {
    return new BuildPlan(request, system, index, inputs, List.of(), List.of(), List.of());
  }

  public BuildPlan {
    inputs = List.copyOf(inputs);
    packages = List.copyOf(packages);
    published = List.copyOf(published);
    projects = List.copyOf(projects);
  }

  /// Whether the request names nothing that applies to this Python.
  public boolean isEmpty() {
    return request.sources().isEmpty()
        && request.projects().isEmpty()
        && inputs.stream().allMatch(input -> input.lines().isEmpty());
  }

  /// Whether the lock of a requirements file pins all that is built.
  public boolean isLocked() {
    return projects.isEmpty() && packages.stream().allMatch(one -> one.locked().isPresent());
  }

  public Interpreter python() {
    return system.python();
  }

  /// Returns the full versions of Python that the settings of a hermetic sync stand for: the newest
  /// patch release, which a new lock gets, and any that they name. Empty for other runs.
  public List<String> statedPythons() {
    String minor = python().name().minor();
    return request
        .packages()
        .stated()
        .map(PackageSelection.Stated::kind)
        .filter(LockOptions::hermetic)
        .stream()
        .flatMap(kind ->
            Stream.concat(
                Stream.of(LockedInterpreter.hermetic(python().target()).version()),
                kind.pythons().stream()
                    .filter(name -> !name.equals(minor))
                    .map(PythonName::of)
                    .filter(name -> name.minor().equals(minor))
                    .map(PythonName::version)))
        .toList();
  }

  /// Its Python, as a run with several names it.
  public String shown() {
    return system.toolPython().equals(python())
        ? python().executable().toString()
        : "Python " + python().target();
  }

  /// The settings beside its requirements files.
  public List<Config> configs() {
    return inputs.stream().map(RequirementsInput::config).toList();
  }

  /// The projects that its inputs install for this Python, each with the versions that its line
  /// allows.
  public Map<ProjectName, SpecifierSet> projectsOfInputs() {
    Map<ProjectName, SpecifierSet> all = new HashMap<>();
    inputs.stream()
        .flatMap(input -> input.lines().stream())
        .forEach(line ->
            line.project()
                .ifPresent(name ->
                    all.put(
                        name,
                        line.target() instanceof RequirementTarget.Named(Requirement named)
                            ? named.specifier()
                            : SpecifierSet.ANY)));
    return all;
  }

  /// Whether a pre-release of a project may be chosen.
  public Prereleases prereleases(ProjectName name) {
    return inputs.stream()
            .anyMatch(input -> input.file().options().prereleases(name) == Prereleases.ALLOW)
        ? Prereleases.ALLOW
        : Prereleases.IF_NEEDED;
  }

  public BuildPlan with(BuildSettings other) {
    return new BuildPlan(
        request.withRequirementsAndSettings(request.requirements(), other),
        system,
        index,
        inputs,
        packages,
        published,
        projects);
  }

  BuildPlan withSystem(TargetSystem other) {
    return new BuildPlan(request, other, index, inputs, packages, published, projects);
  }

  BuildPlan withPackages(
      List<PackagePlan> built, List<PublishedWheelPlan> taken, List<ProjectPlan> folders) {
    return new BuildPlan(request, system, index, inputs, built, taken, folders);
  }
}
