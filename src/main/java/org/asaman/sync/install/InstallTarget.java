package org.asaman.sync.install;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Collectors;
import org.asaman.build.lock.file.MultiTargetBuildLock;
import org.asaman.build.plan.BuildPlanner;
import org.asaman.build.service.WheelBuildService;
import org.asaman.formats.applock.DependencyFileReader;
import org.asaman.formats.applock.PackageInstallFilter;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.problem.Message;
import org.asaman.formats.project.PathCanonicalizer;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.requirements.Release;
import org.asaman.formats.requirements.RequirementLine;
import org.asaman.host.event.ProgressListener;
import org.asaman.host.platform.LinuxTargetPlatform;
import org.asaman.host.python.PythonInterpreter;
import org.asaman.host.python.RequestedPythonVersion;
import org.asaman.sync.plan.SyncPlan;
import org.asaman.sync.read.PythonFinder;
import org.asaman.sync.read.SyncProject;
import org.asaman.sync.read.SyncRequest;
import org.asaman.sync.read.SyncTarget;
import org.asaman.sync.read.UvSettings;

/// The environment to install into and the packages to install, resolved before any build starts.
///
/// @param lines the requirements left after `--no-dev` and `--package` are applied
/// @param replacesEnvironment whether the existing environment must be recreated, because its
///   interpreter no longer exists or differs from `python`
public record InstallTarget(
    ProjectEnvironment environment,
    PythonInterpreter python,
    boolean replacesEnvironment,
    PackageInstallFilter part,
    List<RequirementLine> lines,
    LocalPackages local) {

  /// Finds the environment and the packages to install. Returns empty with `--no-install`.
  public static Optional<InstallTarget> of(
      SyncPlan plan, WheelBuildService engine, ProgressListener listener) {
    return plan.request()
        .install()
        .map(_ -> of(plan, engine.newPlanner(plan.project().files(), listener)));
  }

  private static InstallTarget of(SyncPlan plan, BuildPlanner planner) {
    SyncRequest request = plan.request();
    ProjectEnvironment environment = ProjectEnvironment.find(request, planner.resources());
    environment.requireNotChosenByCommit(planner.resources().environment());
    DependencyFileReader.ParsedFile input = plan.project().input();
    Path cwd = PathCanonicalizer.of(Path.of(""));
    PackageInstallFilter part =
        request
            .install()
            .orElseThrow()
            .resolveMembers(
                input, cwd.startsWith(PathCanonicalizer.of(request.root())) ? cwd : request.root());
    PythonFinder finder = new PythonFinder(request, planner);
    EnvironmentPython choice = EnvironmentPython.of(finder, environment, plan.project());
    PythonInterpreter python = choice.python();

    Optional<RequestedPythonVersion> unmet =
        finder.ofUvVariable().filter(wanted -> !wanted.accepts(python));
    if (unmet.isPresent()) {
      RequestedPythonVersion wanted = unmet.get().narrowedTo(request.kind().minorVersions());
      throw AsamanException.usage(
          Message.of(
                  "UV_PYTHON requests "
                      + wanted.displayName()
                      + ", but the environment uses Python "
                      + python.name().minor())
              .withDetail("`uv run` would replace the environment, including the built wheels")
              .withHints(
                  Hint.of("unset UV_PYTHON"),
                  request.kind().minorVersions().contains(wanted.minor()) && environment.exists()
                      ? Hint.of("or delete " + environment.folder() + ", and sync again")
                      : request.syncHint(
                          "or switch to that version with", List.of("--python", wanted.minor()))));
    }
    List<LinuxTargetPlatform> platforms = request.kind().platforms();
    if (LinuxTargetPlatform.BUILD_HOST.isCurrent()
        && !platforms.contains(LinuxTargetPlatform.BUILD_HOST)) {
      throw AsamanException.usage(
          Message.of(
              "this machine cannot install wheels for " + platforms.getFirst(),
              Hint.of("to only build the wheels, pass `--no-install`"),
              request.syncHint(
                  "to build for this machine too, run",
                  "--platform",
                  List.of(LinuxTargetPlatform.BUILD_HOST, platforms.getFirst()))));
    }
    List<RequirementLine> lines =
        part.selectRequirements(input, request.build().packages().selection(), python.markers());
    UvSettings uv = UvSettings.of(request.input(), planner.resources().environment());
    Optional<Path> newPython =
        Optional.of(PathCanonicalizer.of(python.binary())).filter(_ -> !environment.exists());
    uv.warnings(request.build().packages().selection(), lines, newPython)
        .forEach(planner.listener()::warn);
    input.requireSupportFor(python.markers());
    LocalPackages local = LocalPackages.of(request, part, lines, uv.installsEditable());
    environment
        .adapter()
        .rootInstaller()
        .ifPresent(installer -> local.requireIfNeeded(installer, environment));
    return new InstallTarget(environment, python, choice.replacesEnvironment(), part, lines, local);
  }

  /// Throws if the lock file declares two of the selected dependency groups or extras as
  /// conflicting.
  public void requireNoConflict(SyncPlan plan) {
    // Wheels can be missing here only with `--dry-run`, because a real sync has already built them.
    List<Hint> firstSteps =
        plan.hasAllWheels()
            ? List.of()
            : List.of(
                Hint.of("first build the wheels of all, by running this without `--dry-run`"));
    part.requireNoConflict(
        plan.project().input(), plan.request().build().packages().selection(), firstSteps);
  }

  /// Selects one of the plan's wheels for each package to install. Throws if a package has no
  /// compatible wheel.
  public WheelsToInstall selectWheels(SyncPlan plan) {
    return selectWheels(plan, selectLines(plan));
  }

  /// Like [#selectWheels(SyncPlan)], for only some of the requirements.
  WheelsToInstall selectWheels(SyncPlan plan, List<RequirementLine> selected) {
    SyncProject project = plan.project();
    return WheelsToInstall.of(
        selected,
        new MultiTargetBuildLock(project.targets().stream().map(SyncTarget::lock).toList())
            .bestMatch(python.target()),
        plan.files(),
        python,
        plan.request().installer());
  }

  /// Like [#selectWheels(SyncPlan)], and also for the project's other packages that are installed.
  /// `asaman run` keeps those, so they too must be the project's wheels.
  WheelsToInstall selectWheelsKeeping(SyncPlan plan, List<Release> installed) {
    List<RequirementLine> selected = new ArrayList<>(selectLines(plan));
    Map<Optional<ProjectName>, List<RequirementLine>> others =
        listBuiltLines(plan).stream().collect(Collectors.groupingBy(RequirementLine::project));
    selected.forEach(line -> others.remove(line.project()));
    for (Release release : installed) {
      List<RequirementLine> candidates =
          Objects.requireNonNullElse(others.remove(Optional.of(release.name())), List.of());
      // If conflicting extras lock several versions of the package, take the installed one.
      candidates.stream()
          .filter(line -> candidates.size() == 1 || line.allows(release))
          .findFirst()
          .ifPresent(selected::add);
    }
    return selectWheels(plan, selected);
  }

  private List<RequirementLine> listBuiltLines(SyncPlan plan) {
    return plan.project()
        .files()
        .selectAllowingUnhashed(plan.request().input(), python.markers())
        .lines();
  }

  /// Returns the requirements that are installed from wheels.
  List<RequirementLine> selectLines(SyncPlan plan) {
    return listBuiltLines(plan).stream().filter(part.toPredicate(lines)).toList();
  }

  /// Returns which virtual environment a sync would create or update, for `--dry-run`.
  public EnvironmentPreview preview() {
    if (replacesEnvironment) {
      return new EnvironmentPreview.Replace(environment.folder());
    }
    if (environment.tool().isPresent() && environment.place().isEmpty()) {
      PackageManagerRunner tool = environment.tool().get();
      Optional<Path> parent = tool.adapter().parentOfNewEnvironment(tool);
      if (parent.isPresent()) {
        return new EnvironmentPreview.Create(tool.kind().executableName(), parent.get());
      }
    }
    return new EnvironmentPreview.Update(environment.folder());
  }

  /// Returns the environment, after creating it if it does not exist.
  ProjectEnvironment createIfMissing(BuildPlanner planner) {
    if (environment.exists()) {
      return environment;
    }
    SyncRequest request = environment.request();
    Optional<PackageManagerRunner> tool = environment.tool();
    ProjectEnvironment venv = environment;
    OutdatedEnvironment.deleteRemains(environment.folder());
    if (tool.isPresent()) {
      EnvironmentInstaller.requireSuccess(
          tool.get().create(python.binary()),
          request.input(),
          request.installer().executableName() + " failed to create the virtual environment",
          EnvironmentInstaller.RETRY_HINT);
      venv = ProjectEnvironment.find(request, planner.resources());
    }
    // Poetry or PDM may be configured not to create environments, but still use an existing
    // `.venv`.
    if (!venv.exists()) {
      new ProjectEnvironment(request, Optional.of(venv.folder()), tool).requireCreatable();
      new EnvironmentInstaller(planner.resources(), venv, python).create();
      venv = ProjectEnvironment.find(request, planner.resources());
    }
    if (!venv.exists()) {
      throw AsamanException.badFile(
          request.input(),
          request.installer().executableName()
              + " uses no virtual environment here, but asaman needs one",
          Hint.of("activate a virtual environment, or pass `--no-install`"));
    }
    planner
        .listener()
        .verbose("created the virtual environment " + venv.folder() + " with " + python.binary());
    return venv;
  }
}
