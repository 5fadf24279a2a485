package org.asaman.apps.cli.commands;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import org.asaman.apps.cli.terminal.ExitCode;
import org.asaman.apps.cli.terminal.SyncChangeFormatter;
import org.asaman.engine.host.files.UnixFileOwnership;
import org.asaman.engine.lock.file.BuildLock;
import org.asaman.engine.lock.file.BuildLockFile;
import org.asaman.engine.lock.file.DependencyGraphFormat;
import org.asaman.engine.lock.file.MultiTargetBuildLock;
import org.asaman.engine.service.WheelBuildService;
import org.asaman.engine.service.request.BuildDepsInstallMode;
import org.asaman.engine.service.request.BuildRequest;
import org.asaman.engine.service.request.LockUpdateOptions;
import org.asaman.engine.toolchain.WheelRepairSettings;
import org.asaman.engine.toolchain.platform.LinuxTargetPlatform;
import org.asaman.engine.toolchain.platform.PythonBuildTarget;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.problem.Message;
import org.asaman.formats.problem.ProblemFormatter;
import org.asaman.formats.project.ProjectDependencyFiles;
import org.asaman.sync.log.SyncChange;
import org.asaman.sync.read.ProjectReader;
import org.asaman.sync.read.SettingsUpdate;
import org.asaman.sync.write.SettingsWriter;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// `asaman lock`: writes down every input of the builds of a requirements file.
@Command(
    name = "lock",
    customSynopsis = "asaman lock [FILE | FOLDER] [OPTIONS]",
    header = "Pin the build tools of your project, or of all packages in a requirements file.",
    description =
        "Writes NAME.build.toml beside the requirements file: source distributions, build backends,"
            + " build tools and crates. Keeps what an earlier lock file has and did not change."
            + " For a project folder, writes pyproject.build.toml.",
    exitCodeList = {"0:the lock is written, or did not change", "1:something could not be locked"})
public final class LockCommand extends ProgramCommand {

  @Mixin SingleRequirementsFileOption named = new SingleRequirementsFileOption();

  @Option(
      names = "--build-deps",
      paramLabel = "FROM",
      description =
          "binary: pin the wheels of build tools. source: pin how to build them, too. Default: as in"
              + " the lock file, else binary.")
  Optional<BuildDepsInstallMode> buildDeps = Optional.empty();

  @Option(
      names = "--seed",
      paramLabel = "NAME",
      description =
          "Start with the published wheel of this build tool. Needed if tools require each other to be"
              + " built. May be repeated.")
  List<String> seeds = List.of();

  @Option(
      names = "--allow-binary",
      paramLabel = "NAME",
      description =
          "Take the wheel of this build tool, and build the others from source. May be repeated.")
  List<String> binaries = List.of();

  @Mixin UpgradePackagesOption upgrade = new UpgradePackagesOption();

  @Option(
      names = "--graph",
      paramLabel = "FORMAT",
      arity = "0..1",
      fallbackValue = "text",
      description = "Print the lock file as a graph: text, json or dot.")
  Optional<DependencyGraphFormat> graph = Optional.empty();

  @Option(
      names = "--why",
      paramLabel = "NAME",
      description = "Print which packages need a build tool, as the lock file has it.")
  Optional<String> why = Optional.empty();

  @Mixin PackageSelectionOptions packages = new PackageSelectionOptions();

  @Mixin CompilerPinningOptions toolchain = new CompilerPinningOptions();

  @Mixin CommonCommandOptions common = new CommonCommandOptions();

  @Mixin RemoteExecutionOptions remote = new RemoteExecutionOptions();

  @Override
  public Optional<Path> project() {
    return Optional.of(named.first());
  }

  @Override
  public Integer call() throws InterruptedException {
    common.checkUsage();
    upgrade.moveFilesTo(named);
    Path requirement = named.project().orElseGet(named::file);
    boolean project = named.project().isPresent();
    Path file =
        project ? BuildLockFile.pathForProject(requirement) : BuildLockFile.pathFor(requirement);
    if (graph.isPresent() || why.isPresent()) {
      return print(requirement, file);
    }
    BuildInputOptions what = new BuildInputOptions();
    what.toolchain = toolchain;
    what.packages = packages;
    if (project) {
      what.projects.add(requirement);
    } else {
      what.requirements = List.of(requirement);
    }
    BuildRequest request =
        common.request(what, WheelRepairSettings.NONE, remote.choice(console.environment()));
    LockUpdateOptions choice =
        upgrade
            .choice(buildDeps, seeds, binaries)
            .withWheels(
                project
                    ? List.of()
                    : ProjectDependencyFiles.glob(
                        UnixFileOwnership.readConfigBeside(requirement)
                            .forInput(requirement)
                            .output(),
                        "*.whl"));
    List<String> dropped =
        BuildLockFile.readSelection(file).options().stream()
            .filter(option -> !request.packages().options().contains(option))
            .toList();
    List<SyncChange> changes = new ArrayList<>();
    WheelBuildService.LockResult locked =
        engine(
            common,
            (service, progress) -> {
              WheelBuildService.LockResult made =
                  service.lock(withStatedPython(request), choice, progress);
              if (request.packages().syncSettings().isPresent()) {
                SettingsUpdate update =
                    ProjectReader.settingsFor(
                        request, made.lock(), service.newPlanner(request, _ -> {}));
                if (!update.edits().isEmpty()) {
                  changes.add(SettingsWriter.save(update.file(), update.edits()));
                }
              }
              return made;
            });
    if (!common.quiet) {
      SyncChangeFormatter.of(changes, true).forEach(console::status);
      SyncChangeFormatter.of(locked.changes()).forEach(console::status);
      if (!dropped.isEmpty() && !request.packages().isSynced()) {
        console.warning(
            Message.of(
                "the lock no longer has "
                    + String.join(" ", dropped)
                    + "; repeat such options, or use asaman sync, which keeps them"));
      }
      report(locked.lock(), file + (locked.fileChanged() ? ": " : ": did not change: "));
    }
    return ExitCode.OK;
  }

  private static BuildRequest withStatedPython(BuildRequest request) {
    return request.pythons().isEmpty() && request.rootfs().isEmpty()
        ? request
            .packages()
            .syncSettings()
            .map(stated -> request.withPythons(stated.lockOptions().minorVersions()))
            .orElse(request)
        : request;
  }

  private void report(MultiTargetBuildLock lock, String start) {
    console.line(
        start
            + lock.locks().stream()
                .map(one ->
                    counts(one) + (lock.locks().size() > 1 ? " for Python " + one.target() : ""))
                .collect(Collectors.joining("; ")));
  }

  private String counts(BuildLock lock) {
    int requested = lock.requestedPackages().size();
    int more = lock.packages().size() - requested;
    String chain = " (" + more + " built from source)";
    return (named.project().isPresent()
            ? ""
            : ProblemFormatter.pluralize(requested, "package") + ", ")
        + ProblemFormatter.pluralize(lock.requirements().size(), "build tool")
        + (lock.fromSource() || more > 0 ? chain : "")
        + (lock.publishedWheels().isEmpty()
            ? ""
            : ", " + ProblemFormatter.pluralize(lock.publishedWheels().size(), "published wheel"));
  }

  private Integer print(Path requirement, Path file) {
    BuildLock lock =
        (named.project().isPresent()
                ? BuildLockFile.readProject(requirement)
                : BuildLockFile.read(requirement))
            .map(all ->
                all.bestMatch(
                    new PythonBuildTarget(
                        common.pythons.stream().findFirst().orElse(""),
                        toolchain.platforms.stream()
                            .findFirst()
                            .orElse(LinuxTargetPlatform.BUILD_HOST))))
            .orElseThrow(() ->
                AsamanException.badFile(
                    file, "not found", Hint.of("make it with asaman lock " + requirement)));
    graph.ifPresent(format -> console.lines(format.render(lock)));
    why.ifPresent(name ->
        console.lines(
            DependencyGraphFormat.renderDependents(
                lock, CommonCommandOptions.project(name), file)));
    return ExitCode.OK;
  }
}
