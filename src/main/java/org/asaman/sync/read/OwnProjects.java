package org.asaman.sync.read;

import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.asaman.build.buildenv.resolver.ExcludeNewerCutoff;
import org.asaman.build.lock.file.MultiTargetBuildLock;
import org.asaman.build.plan.BuildLockStalenessReport;
import org.asaman.build.plan.OwnProject;
import org.asaman.formats.applock.DependencyFileReader;
import org.asaman.formats.applock.PackageManager;
import org.asaman.formats.project.FirstPartyProjectDetector;
import org.asaman.formats.project.PathCanonicalizer;
import org.asaman.formats.requirements.LocalProjectFolder;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.requirements.RequirementLine;
import org.asaman.formats.requirements.RequirementTarget;
import org.asaman.formats.snapshot.FileAccessTracker;
import org.asaman.formats.toml.TomlTableReader;
import org.asaman.host.index.settings.PackageManagerConfigReader;
import org.asaman.host.packagemanager.ProjectCooldown;
import org.asaman.host.packagemanager.UvConfigFiles;

/// Lists the user's own projects whose build tools the build lock pins.
public final class OwnProjects {
  private OwnProjects() {}

  /// Returns the projects of one target, whether or not this sync installs them.
  public static List<OwnProject> list(SyncProject project, SyncTarget target) {
    return list(project.request(), project.input(), target);
  }

  private static List<OwnProject> list(
      SyncRequest request, DependencyFileReader.ParsedFile input, SyncTarget target) {
    List<Path> folders = new ArrayList<>();
    for (RequirementLine line :
        input.selectEntries(request.build().packages().selection(), target.markers())) {
      if (line.target() instanceof RequirementTarget.WorkspaceProject project) {
        project.folder().map(LocalProjectFolder::path).ifPresent(folders::add);
      }
    }
    if (installsUnlistedRoot(request)
        && (!request.installer().lockAdapter().needsNoDefaultBackend()
            || PackageManagerConfigReader.readTomlIfExists(request.root().resolve("pyproject.toml"))
                .filter(file -> file.has("build-system"))
                .isPresent())) {
      folders.add(request.root());
    }
    if (folders.isEmpty()) {
      return List.of();
    }
    TomlTableReader uv =
        new UvConfigFiles(
                PackageManagerConfigReader.forInputFile(request.input(), Map.of(), Map.of()))
            .readProjectSettings();
    return folders.stream()
        .filter(folder ->
            Stream.of("pyproject.toml", "setup.py")
                .anyMatch(name -> FileAccessTracker.exists(folder.resolve(name))))
        .map(PathCanonicalizer::of)
        .distinct()
        .map(folder -> OwnProject.read(folder, target.input()))
        // A build without isolation uses the packages of the environment.
        .filter(project ->
            !uv.isTrue("no-build-isolation")
                && !uv.parseEach("no-build-isolation-package", ProjectName::of)
                    .contains(project.name()))
        .toList();
  }

  /// Returns the date up to which releases have outlived the project's cooldown.
  public static Instant findCooledDate(SyncRequest request) {
    return ExcludeNewerCutoff.today(Instant.now())
        .instant()
        .minus(ProjectCooldown.read(request.input(), request.readVerifyConfig().verify()).period());
  }

  /// Whether the package manager installs the root project although its lock does not list it.
  public static boolean installsUnlistedRoot(SyncRequest request) {
    PackageManager tool = request.installer();
    return tool.lockAdapter().installsUnlistedRoot()
        && FirstPartyProjectDetector.readName(request.root()).isPresent()
        && tool.readPackageMode(
                PackageManagerConfigReader.readToolTable(request.root(), tool.executableName()))
            .orElse(true);
  }

  /// Returns the reasons why pins are out of date. Missing pins are no such reason.
  static List<BuildLockStalenessReport.Difference> findOutdated(
      SyncRequest request,
      DependencyFileReader.ParsedFile input,
      SyncTarget target,
      MultiTargetBuildLock lock) {
    if (lock.projects().isEmpty()) {
      return List.of();
    }
    return list(request, input, target).stream()
        .flatMap(project ->
            lock.findProject(project.path(), target.key()).stream()
                .map(pins ->
                    BuildLockStalenessReport.compare(pins, project, request.build().settings())))
        .flatMap(List::stream)
        .toList();
  }

  /// Returns why a sync would add pins to a build lock that is otherwise up to date.
  public static List<BuildLockStalenessReport.Difference> findUnpinned(SyncProject project) {
    if (!project.request().mayPin() || project.committedLock().isEmpty()) {
      return List.of();
    }
    return project.targets().stream()
        .flatMap(target ->
            list(project, target).stream()
                .filter(own -> project.findPins(own, target.key()).isEmpty()))
        .map(own ->
            new BuildLockStalenessReport.Difference(
                BuildLockStalenessReport.Reason.PACKAGES,
                "the build dependencies of your project " + own.name() + " are not locked"))
        .distinct()
        .toList();
  }
}
