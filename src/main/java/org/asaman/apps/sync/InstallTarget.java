package org.asaman.apps.sync;

import static org.asaman.formats.problem.AsamanException.refuseIf;

import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.asaman.engine.event.Event;
import org.asaman.engine.plan.Planner;
import org.asaman.engine.platform.Platform;
import org.asaman.engine.python.Interpreter;
import org.asaman.formats.otherlocks.InputReader;
import org.asaman.formats.otherlocks.InstallPart;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.project.RealPath;
import org.asaman.formats.requirements.RequirementLine;

/// Where a run installs, and which part of the plan. It is known before anything is built.
///
/// @param lines those of that part
record InstallTarget(
    ProjectEnvironment environment,
    Interpreter python,
    InstallPart part,
    List<RequirementLine> lines,
    OwnFolders own) {

  static InstallTarget of(SyncPlan plan, Planner planner, ProjectEnvironment environment) {
    SyncRequest request = plan.request();
    InputReader.Parsed input = planner.files().parsed(request.input());
    Path here = RealPath.of(Path.of(""));
    InstallPart part =
        request
            .install()
            .orElseThrow()
            .in(input, here.startsWith(RealPath.of(request.project())) ? here : request.project());
    Interpreter python =
        new SyncPythons(request, planner)
            .toInstall(environment, plan.targets().stream().map(SyncTarget::python).toList());
    List<Platform> platforms = request.kind().platforms();
    refuseIf(
        Platform.BUILDER.isThisMachine() && !platforms.contains(Platform.BUILDER),
        "this machine cannot install wheels for " + platforms.getFirst(),
        "add --no-install, or name both with --platform "
            + Platform.BUILDER
            + " --platform "
            + platforms.getFirst());
    List<RequirementLine> lines =
        part.lines(input, request.build().packages().selection(), python.markers());
    OwnFolders own = OwnFolders.of(request, part, lines);
    own.requireTool(environment);
    return new InstallTarget(environment, python, part, lines, own);
  }

  /// The same part of the lines that are built.
  List<RequirementLine> select(List<RequirementLine> built) {
    Set<List<?>> chosen = lines.stream().map(InstallTarget::key).collect(Collectors.toSet());
    return built.stream().filter(line -> !part.isNarrow() || chosen.contains(key(line))).toList();
  }

  private static List<?> key(RequirementLine line) {
    return List.of(line.origin(), line.project());
  }

  /// The environment, which is made if it is missing.
  ProjectEnvironment open(Planner planner) {
    if (environment.exists()) {
      return environment;
    }
    SyncRequest request = environment.request();
    Optional<ProjectTool> tool = environment.tool();
    ProjectEnvironment made = environment;
    if (tool.isPresent()) {
      EnvironmentInstaller.require(
          tool.get().create(python.binary()),
          request.input(),
          request.installer().program() + " cannot make its environment",
          "correct that, and run asaman sync again");
      made = ProjectEnvironment.find(request, planner.host());
    }
    // A tool that is set to make none still uses a .venv that it finds.
    if (!made.exists()) {
      new ProjectEnvironment(request, Optional.of(made.folder()), tool).requireFree();
      new EnvironmentInstaller(planner.host(), made, python).create();
      made = ProjectEnvironment.find(request, planner.host());
    }
    if (!made.exists()) {
      throw AsamanException.badFile(
          request.input(),
          request.installer().program()
              + " uses no virtual environment here, and asaman installs nowhere else",
          "activate one");
    }
    planner.listener().on(new Event.Note("set up " + made.folder() + " with " + python.binary()));
    return made;
  }
}
