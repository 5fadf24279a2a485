package org.asaman.cli.commands;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.StringJoiner;
import org.asaman.build.lock.file.BuildLock;
import org.asaman.build.lock.file.BuildLockFile;
import org.asaman.build.lock.file.DependencyGraphFormat;
import org.asaman.build.lock.file.MultiTargetBuildLock;
import org.asaman.build.request.BuildDepsInstallMode;
import org.asaman.build.request.BuildRequest;
import org.asaman.build.request.LockUpdateOptions;
import org.asaman.build.service.WheelBuildService;
import org.asaman.cli.terminal.ExitCode;
import org.asaman.cli.terminal.SyncChangeFormatter;
import org.asaman.formats.config.OptionSetting;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.problem.Message;
import org.asaman.formats.problem.ProblemFormatter;
import org.asaman.formats.project.BuildLockPaths;
import org.asaman.formats.project.ProjectDependencyFiles;
import org.asaman.host.event.ProgressListener;
import org.asaman.host.files.SettingsFiles;
import org.asaman.host.pins.WheelRepairSettings;
import org.asaman.host.platform.LinuxTargetPlatform;
import org.asaman.host.platform.PythonBuildTarget;
import org.asaman.sync.log.SyncChange;
import org.asaman.sync.read.ProjectReader;
import org.asaman.sync.read.SettingsUpdate;
import org.asaman.sync.verifiedfile.OutputFormat;
import org.asaman.sync.verifiedfile.VerifiedFileConverter;
import org.asaman.sync.write.SettingsWriter;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// Implements `asaman lock`, which pins every build input of a requirements file or project, such
/// as sdists and build dependencies, in a `.build.toml` file.
@Command(
    name = "lock",
    customSynopsis = "asaman lock [FILE | DIR] [OPTIONS]",
    header = "Lock the build dependencies of your packages.",
    description =
        "Writes the build lock, NAME.build.toml, next to your lock or requirements file."
            + " It lists the exact source distributions, build backends, build dependencies and"
            + " Rust crates. Existing entries are kept if they still apply. For a project"
            + " directory, the build lock is pyproject.build.toml.",
    exitCodeList = {
      "0:the build lock was written, or is up to date",
      "1:a package could not be locked"
    })
public final class LockCommand extends AbstractCliCommand {

  @Mixin SingleRequirementsFileOption inputFileOption = new SingleRequirementsFileOption();

  @Option(
      names = "--build-deps",
      paramLabel = "FROM",
      description =
          "How to lock build dependencies. binary: as wheels. source: to be built from"
              + " source. Default: as in the existing build lock, or binary.")
  Optional<BuildDepsInstallMode> buildDeps = Optional.empty();

  @Option(
      names = "--seed",
      paramLabel = "NAME",
      description =
          "Bootstrap from the published wheel of this build dependency, to break a cycle of"
              + " build dependencies. May be repeated.")
  List<String> bootstrapPackages = List.of();

  @Option(
      names = "--allow-binary",
      paramLabel = "NAME",
      description =
          "Use the published wheel of this build dependency, and build the others from"
              + " source. May be repeated.")
  List<String> allowedBinaryPackages = List.of();

  @Mixin UpgradePackagesOption upgradeOption = new UpgradePackagesOption();

  @Option(
      names = "--graph",
      paramLabel = "FORMAT",
      arity = "0..1",
      fallbackValue = "text",
      description = "Print the build lock as a graph: text, json or dot.")
  Optional<DependencyGraphFormat> graphFormat = Optional.empty();

  @Option(
      names = "--why",
      paramLabel = "NAME",
      description = "Show which locked packages need this build dependency.")
  Optional<String> dependencyToExplain = Optional.empty();

  @Mixin PackageSelectionOptions packageOptions = new PackageSelectionOptions();

  @Mixin CompilerPinningOptions toolchainOptions = new CompilerPinningOptions();

  @Mixin KeepFailedOption keepFailedOption = new KeepFailedOption();

  @Mixin CommonCommandOptions commonOptions = new CommonCommandOptions();

  @Mixin RemoteExecutionOptions remoteOptions = new RemoteExecutionOptions();

  @Override
  List<OptionSetting> readSettings() {
    return readSettingsFor(inputFileOption.settingsLookupPath());
  }

  @Override
  public Integer call() throws InterruptedException {
    commonOptions.checkUsage();
    upgradeOption.moveFileArgumentsTo(inputFileOption);
    Path inputPath = inputFileOption.findProjectDirectory().orElseGet(inputFileOption::resolveFile);
    boolean isProjectDirectory = inputFileOption.findProjectDirectory().isPresent();
    noteUnlessQuiet(commonOptions, inputFileOption.describeChoice(inputPath));
    Path lockFile =
        isProjectDirectory
            ? BuildLockPaths.pathForProject(inputPath)
            : BuildLockPaths.pathFor(inputPath);
    if (graphFormat.isPresent() || dependencyToExplain.isPresent()) {
      return printDependencyGraph(inputPath, lockFile);
    }
    BuildInputOptions inputOptions = new BuildInputOptions();
    inputOptions.toolchainOptions = toolchainOptions;
    inputOptions.packageOptions = packageOptions;
    if (isProjectDirectory) {
      inputOptions.projectDirectories.add(inputPath);
    } else {
      inputOptions.requirementsFiles = List.of(inputPath);
    }
    BuildRequest request =
        keepFailedOption.applyTo(
            commonOptions.createRequest(
                inputOptions,
                isProjectDirectory
                    ? WheelRepairSettings.NONE
                    : WheelRepairOptions.readPlatSetting(inputPath),
                remoteOptions.toServerOptions(console.environment())));
    adaptHintsToProject(request);
    LockUpdateOptions updateOptions =
        upgradeOption
            .toLockUpdateOptions(buildDeps, bootstrapPackages, allowedBinaryPackages)
            .withWheels(
                isProjectDirectory
                    ? List.of()
                    : ProjectDependencyFiles.glob(
                        SettingsFiles.beside(inputPath).forInput(inputPath).output(), "*.whl"));
    List<String> droppedOptions =
        BuildLockFile.readSelection(lockFile).options().stream()
            .filter(option -> !request.packages().options().contains(option))
            .toList();
    List<SyncChange> changes = new ArrayList<>();
    WheelBuildService.LockResult lockResult =
        runWithBuildService(
            commonOptions,
            keepFailedOption.wrap((service, progress) -> {
              WheelBuildService.LockResult result =
                  service.lock(
                      withConfiguredPythons(request),
                      updateOptions,
                      (oldLock, newLock) -> {
                        if (!isProjectDirectory) {
                          upgradeSeals(oldLock, newLock, inputPath, progress);
                        }
                      },
                      progress);
              if (request.packages().syncSettings().isPresent()) {
                SettingsUpdate update =
                    ProjectReader.settingsFor(
                        request, result.lock(), service.newPlanner(request, _ -> {}));
                if (!update.edits().isEmpty()) {
                  changes.add(SettingsWriter.save(update.file(), update.edits()));
                }
              }
              return result;
            }));
    if (!commonOptions.quiet) {
      SyncChangeFormatter.formatChanges(changes, true).forEach(console::status);
      SyncChangeFormatter.formatLockDiff(lockResult.changes()).forEach(console::status);
      if (!droppedOptions.isEmpty() && !request.packages().isSynced()) {
        String options = String.join(" ", droppedOptions);
        console.warning(
            Message.of("the build lock " + lockFile + " no longer includes `" + options + "`")
                .withCause("`asaman lock` does not remember these options from earlier runs")
                .withHints(Hint.of("pass them again, or use `asaman sync`, which saves them")));
      }
      printSummary(
          lockResult.lock(), lockFile + (lockResult.fileChanged() ? ": " : ": did not change: "));
    }
    return ExitCode.OK;
  }

  private static BuildRequest withConfiguredPythons(BuildRequest request) {
    return request.pythons().isEmpty() && request.rootfs().isEmpty()
        ? request
            .packages()
            .syncSettings()
            .map(settings -> request.withPythons(settings.lockOptions().minorVersions()))
            .orElse(request)
        : request;
  }

  private static void upgradeSeals(
      MultiTargetBuildLock oldLock,
      MultiTargetBuildLock newLock,
      Path input,
      ProgressListener listener) {
    Path verifiedFile = OutputFormat.REQUIREMENTS.beside(input);
    if (VerifiedFileConverter.upgradeSeals(verifiedFile, oldLock, newLock)) {
      listener.note(
          Message.of("marked some wheels as outdated in " + verifiedFile)
              .withCause("the build lock now has other files of their build dependencies")
              .withHints(Hint.command("to rebuild them, run", "asaman", "sync")));
    }
  }

  private void printSummary(MultiTargetBuildLock lock, String prefix) {
    StringJoiner summary = new StringJoiner("; ", prefix, "");
    for (BuildLock target : lock.locks()) {
      summary.add(
          formatCounts(target) + (lock.locks().size() > 1 ? " for Python " + target.target() : ""));
    }
    console.printLine(summary.toString());
  }

  private String formatCounts(BuildLock lock) {
    int requestedCount = lock.requestedPackages().size();
    long sourceBuiltDependencyCount =
        lock.packages().values().stream().filter(entry -> !entry.requested()).count();
    String sourceBuiltSuffix = " (" + sourceBuiltDependencyCount + " built from source)";
    return (inputFileOption.findProjectDirectory().isPresent()
            ? ""
            : ProblemFormatter.pluralize(requestedCount, "package") + ", ")
        + ProblemFormatter.pluralize(lock.requirements().size(), "build tool")
        + (lock.fromSource() || sourceBuiltDependencyCount > 0 ? sourceBuiltSuffix : "")
        + (lock.publishedWheels().isEmpty()
            ? ""
            : ", " + ProblemFormatter.pluralize(lock.publishedWheels().size(), "published wheel"));
  }

  private Integer printDependencyGraph(Path inputPath, Path lockFile) {
    Optional<MultiTargetBuildLock> locks =
        inputFileOption.findProjectDirectory().isPresent()
            ? BuildLockFile.readProject(inputPath)
            : BuildLockFile.read(inputPath);
    if (locks.isEmpty()) {
      throw AsamanException.badFile(
          lockFile,
          "the build lock does not exist",
          Hint.command("to create it, run", "asaman", "lock", inputPath));
    }
    String python = commonOptions.pythons.stream().findFirst().orElse("");
    LinuxTargetPlatform platform =
        toolchainOptions.platforms.stream().findFirst().orElse(LinuxTargetPlatform.BUILD_HOST);
    BuildLock lock = locks.get().bestMatch(new PythonBuildTarget(python, platform));
    graphFormat.ifPresent(format -> console.printLines(format.render(lock)));
    dependencyToExplain
        .map(CommonCommandOptions::parseProjectName)
        .map(name -> DependencyGraphFormat.renderDependents(lock, name, lockFile))
        .ifPresent(console::printLines);
    return ExitCode.OK;
  }
}
