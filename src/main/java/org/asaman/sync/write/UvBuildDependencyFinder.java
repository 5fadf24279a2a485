package org.asaman.sync.write;

import java.nio.file.Path;
import java.time.Clock;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.asaman.build.buildenv.resolver.BuildRequirementResolver;
import org.asaman.build.buildenv.resolver.BuildToolConstraints;
import org.asaman.build.buildenv.resolver.ExcludeNewerCutoff;
import org.asaman.build.plan.BuildPlanner;
import org.asaman.build.plan.PackageIndexClients;
import org.asaman.formats.config.InstallerBuildSettings;
import org.asaman.formats.requirements.ArchiveFileExtensions;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.requirements.Requirement;
import org.asaman.formats.requirements.RequirementTarget;
import org.asaman.host.cache.CachePolicy;
import org.asaman.host.index.settings.PackageManagerConfigReader;
import org.asaman.host.pins.PinnedBuildRequirement;
import org.asaman.host.python.PythonInterpreter;
import org.asaman.host.sdist.PyprojectBuildSystem;
import org.asaman.sync.plan.PlannedWheel;
import org.asaman.sync.plan.SyncPlan;

/// Finds the packages that uv installs into build environments when it locks or installs the
/// project. uv applies a block to those environments too, so blocking one would break the build.
record UvBuildDependencyFinder(SyncPlan plan, BuildPlanner planner) {
  /// The packages that hatchling and older versions of setuptools ask for during a build.
  private static final List<ProjectName> DYNAMIC_REQUIREMENTS =
      Stream.of("editables", "wheel").map(ProjectName::of).toList();

  /// Returns true if the package has no published wheel, so that uv may have to build it just to
  /// read its metadata.
  static boolean isBuiltByUv(PlannedWheel planned) {
    return !planned.isFromIndex()
        || planned.line().files().stream()
            .noneMatch(file -> ArchiveFileExtensions.isWheel(file.name()));
  }

  /// Returns direct and indirect build dependencies. Throws if they cannot be resolved.
  Set<ProjectName> find() {
    Set<ProjectName> names = new HashSet<>();
    plan.wheels().stream()
        .filter(UvBuildDependencyFinder::isBuiltByUv)
        .flatMap(planned -> planned.entry().stream())
        .flatMap(entry -> entry.buildRequirements().stream())
        .forEach(tool -> names.add(tool.name()));
    List<Requirement> requirements =
        plan.project().buildableLines().stream()
            .flatMap(line ->
                line.target() instanceof RequirementTarget.WorkspaceProject project
                    ? project.folder().stream()
                    : Stream.empty())
            .flatMap(folder -> readBuildRequirements(folder.path()).stream())
            .toList();
    if (!requirements.isEmpty()) {
      names.addAll(DYNAMIC_REQUIREMENTS);
      requirements.forEach(requirement -> names.add(requirement.name()));
      resolve(requirements).forEach(pin -> names.add(pin.name()));
    }
    return names;
  }

  private static List<Requirement> readBuildRequirements(Path project) {
    return PackageManagerConfigReader.readTomlIfExists(project.resolve("pyproject.toml"))
        .flatMap(pyproject -> pyproject.optionalTable("build-system"))
        .map(table -> table.parseEach("requires", Requirement::parse))
        .orElseGet(
            () -> PyprojectBuildSystem.LEGACY.requires().stream().map(Requirement::parse).toList());
  }

  /// Resolves the requirements that come from an index, as of today.
  private List<PinnedBuildRequirement> resolve(List<Requirement> requirements) {
    Set<ProjectName> nonIndexNames =
        plan.project().targets().getFirst().input().installer().nonIndexSources().keySet();
    PackageIndexClients indexes = plan.project().indexes(planner);
    PythonInterpreter python =
        planner
            .resources()
            .probePython(
                PythonInterpreter.launcher().orElse(Path.of(PythonInterpreter.DEFAULT_PROGRAM)));
    Clock clock = Clock.systemUTC();
    BuildRequirementResolver resolver =
        new BuildRequirementResolver(
            indexes.uv(), indexes.toolIndex(), python, clock, CachePolicy.USE);
    // Workspace members are built separately, so their requirements need not agree.
    return requirements.stream()
        .distinct()
        .filter(tool -> tool.url().isEmpty() && !nonIndexNames.contains(tool.name()))
        .flatMap(tool ->
            resolver
                .resolve(
                    "your project",
                    List.of(tool),
                    () -> List.of(ExcludeNewerCutoff.today(clock.instant())),
                    new BuildToolConstraints(
                        InstallerBuildSettings.NONE, List.of(), List.of(), List.of()))
                .pins()
                .stream())
        .toList();
  }
}
