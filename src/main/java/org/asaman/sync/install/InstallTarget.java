package org.asaman.sync.install;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.asaman.engine.event.ProgressListener;
import org.asaman.engine.lock.file.LockedInterpreter;
import org.asaman.engine.plan.BuildPlanner;
import org.asaman.engine.platform.LinuxTargetPlatform;
import org.asaman.engine.python.PythonInterpreter;
import org.asaman.engine.service.WheelBuildService;
import org.asaman.engine.toolchain.SharedBuildResources;
import org.asaman.formats.applock.DependencyFileReader;
import org.asaman.formats.applock.PackageInstallFilter;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.problem.Message;
import org.asaman.formats.project.PathCanonicalizer;
import org.asaman.formats.requirements.RequirementLine;
import org.asaman.proof.input.venv.VirtualEnvironment;
import org.asaman.sync.plan.SyncPlan;
import org.asaman.sync.read.PythonFinder;
import org.asaman.sync.read.SyncRequest;
import org.asaman.sync.read.SyncTarget;
import org.asaman.sync.read.UvSettings;

/// The environment to install into and the packages to install, resolved before any build starts.
///
/// @param lines the requirements left after `--no-dev` and `--package` are applied
public record InstallTarget(
    ProjectEnvironment environment,
    PythonInterpreter python,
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
    DependencyFileReader.ParsedFile input = plan.project().input();
    Path cwd = PathCanonicalizer.of(Path.of(""));
    PackageInstallFilter part =
        request
            .install()
            .orElseThrow()
            .resolveMembers(
                input, cwd.startsWith(PathCanonicalizer.of(request.root())) ? cwd : request.root());
    PythonFinder finder = new PythonFinder(request, planner);
    PythonInterpreter python =
        python(
            finder,
            environment,
            plan.project().targets().stream().map(SyncTarget::python).toList());
    finder
        .ofUvVariable()
        .filter(wanted -> !wanted.accepts(python))
        .ifPresent(wanted -> {
          throw AsamanException.usage(
              Message.of(
                      "UV_PYTHON requests "
                          + wanted.displayName()
                          + ", but the environment uses Python "
                          + python.name().minor())
                  .withDetail("`uv run` would replace the environment, including the built wheels")
                  .withHints(
                      Hint.of("unset UV_PYTHON"),
                      request.kind().minorVersions().contains(wanted.minor())
                              && environment.exists()
                          ? Hint.of("or delete " + environment.folder() + ", and sync again")
                          : request.syncHint(
                              "or switch to that version with",
                              List.of("--python", wanted.minor()))));
        });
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
                      List.of(LinuxTargetPlatform.BUILD_HOST, platforms.getFirst()))))
          .asIncompatibleMachine();
    }
    List<RequirementLine> lines =
        part.selectRequirements(input, request.build().packages().selection(), python.markers());
    UvSettings uv = UvSettings.of(request.input(), planner.resources().environment());
    uv.warnings(input, part, request.build().packages().selection(), !environment.exists())
        .forEach(planner.listener()::warn);
    if (!input.supportsEnvironment(python.markers())) {
      planner
          .listener()
          .warn(
              request.input() + " is not locked for this system, so packages may be missing",
              Hint.of("add this system to `environments` in `[tool.uv]`, then run `uv lock`"));
    }
    LocalPackages local = LocalPackages.of(request, part, lines, uv.installsEditable());
    environment
        .adapter()
        .rootInstaller()
        .ifPresent(installer -> local.requireIfNeeded(installer, environment));
    return new InstallTarget(environment, python, part, lines, local);
  }

  /// Returns the environment's Python, or the Python to create a missing environment with.
  private static PythonInterpreter python(
      PythonFinder finder, ProjectEnvironment environment, List<LockedInterpreter> locked) {
    SyncRequest request = finder.request();
    SharedBuildResources host = finder.planner().resources();
    List<String> chosen =
        finder.planner().resolveLockOptions(request.build(), request.upgrade()).minorVersions();
    List<LockedInterpreter> pythons =
        locked.stream()
            .filter(python -> !request.kind().hermetic() || chosen.contains(python.minor()))
            .toList();
    if (!environment.exists()) {
      environment.requireCreatable();
      return request.build().pythons().stream()
          .map(Path::of)
          .filter(path -> path.getNameCount() > 1)
          .findFirst()
          .map(host::probePython)
          .or(() ->
              finder
                  .uvProgram()
                  .filter(named ->
                      pythons.stream().anyMatch(LockedInterpreter.of(named)::isCompatibleWith)))
          .orElseGet(() ->
              finder.installed(pythons, Hint.of("to only build the wheels, pass `--no-install`")));
    }
    if (!Files.exists(environment.python())) {
      throw AsamanException.badFile(
          environment.folder(),
          "the virtual environment's Python no longer exists",
          Hint.of("delete the environment, then run `asaman sync` again"));
    }
    PythonInterpreter python = host.probePython(PathCanonicalizer.of(environment.python()));
    List<String> minors = pythons.stream().map(LockedInterpreter::minor).distinct().toList();
    if (!minors.contains(python.name().minor())) {
      boolean isRequested =
          request.build().pythons().isEmpty()
              && finder
                  .requested()
                  .anyMatch(version ->
                      !version.file().endsWith(VirtualEnvironment.CONFIG_FILE_NAME)
                          && version.minor().equals(python.name().minor()));
      throw AsamanException.badFile(
              environment.folder(),
              Message.of(
                      "the environment has Python "
                          + python.name().minor()
                          + ", but the wheels are for "
                          + String.join(" and ", minors))
                  .withHints(
                      Hint.onlyIf(
                          !isRequested,
                          (environment.isProjectLocal() ? "delete" : "deactivate")
                              + " the environment, and sync again"))
                  .withHints(
                      request.syncHint(
                          "to build for this Python too, run",
                          "--python",
                          Stream.concat(minors.stream(), Stream.of(python.name().minor()))
                              .toList())))
          .asIncompatibleMachine();
    }
    return python;
  }

  /// Drops the requirements that options such as `--no-dev` exclude from the install.
  List<RequirementLine> select(List<RequirementLine> built) {
    return built.stream().filter(part.toPredicate(lines)).toList();
  }

  /// Returns the environment, after creating it if it does not exist.
  ProjectEnvironment createIfMissing(BuildPlanner planner) {
    if (environment.exists()) {
      return environment;
    }
    SyncRequest request = environment.request();
    Optional<PackageManagerRunner> tool = environment.tool();
    ProjectEnvironment venv = environment;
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
