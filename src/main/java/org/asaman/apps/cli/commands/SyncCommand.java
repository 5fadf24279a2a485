package org.asaman.apps.cli.commands;

import static org.asaman.formats.problem.AsamanException.throwUsageIf;

import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.asaman.apps.cli.terminal.CommandHelpFormatter;
import org.asaman.apps.cli.terminal.ExitCode;
import org.asaman.apps.cli.terminal.ProgressDisplay;
import org.asaman.apps.cli.terminal.SyncChangeFormatter;
import org.asaman.apps.cli.terminal.SyncReportFormatter;
import org.asaman.engine.host.concurrent.Lazy;
import org.asaman.engine.index.settings.PackageIndexOptions;
import org.asaman.engine.lock.file.BuildLockOptions;
import org.asaman.engine.service.event.ProgressEvent;
import org.asaman.engine.service.request.BuildDepsInstallMode;
import org.asaman.engine.service.request.OutputFolderLayout;
import org.asaman.formats.applock.PackageInstallFilter;
import org.asaman.formats.problem.ExceptionTranslator;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.problem.SecretRedactor;
import org.asaman.sync.Sync;
import org.asaman.sync.SyncPreview;
import org.asaman.sync.SyncReport;
import org.asaman.sync.log.SyncChange;
import org.asaman.sync.read.ProjectLayout;
import org.asaman.sync.read.SyncRequest;
import org.asaman.sync.read.UvSettings;
import org.asaman.sync.read.WheelSources;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/// Implements `asaman sync`, which builds the packages of a lock file from source and installs the
/// wheels into the project's environment.
@Command(
    name = "sync",
    customSynopsis = "asaman sync [FILE] [OPTIONS]",
    header = "Build the wheels of your lock from source, and install them.",
    description =
        "Locks what changed, builds what is missing, lists the hashes, installs and checks. A new lock is hermetic. Your choices, such as --group, --extra, --only-binary and --python, go into your settings. Name others to change them, or :none: to drop groups, extras or published wheels.",
    exitCodeList = {
      "0:the wheels and the environment fit your lock",
      "1:a build or the check failed, or with --locked a file is out of date"
    },
    footer = {
      "asaman sync                after each change of your lock",
      "asaman sync --fix          after a package failed",
      "asaman sync --locked       a colleague, CI, a deployment",
      "asaman sync --no-install   a bot's pull request",
      "asaman verify wheels       rebuild these wheels, and compare"
    })
public final class SyncCommand extends ProgramCommand {
  @Spec CommandSpec spec = CommandSpec.create();

  @Mixin SingleRequirementsFileOption inputFileOption = new SingleRequirementsFileOption();

  @Option(
      names = "--locked",
      description =
          "Fail if a committed file would change. --group and --extra then install a part of what is built.")
  boolean locked;

  @Option(
      names = "--fix",
      description =
          "Try asaman's advice on the packages that fail, and write the settings that help.")
  boolean applySuggestedFixes;

  @Option(
      names = "--wheels-from",
      paramLabel = "WHEELHOUSE",
      description =
          "Fetch missing wheels from this index, folder or address, by the hashes in the verified file. May be repeated.")
  List<String> wheelhouses = List.of();

  @Option(names = "--no-build", description = "Fail instead of building a wheel.")
  boolean noBuild;

  @Option(
      names = "--no-install",
      description = "Write the lock, the wheels and their hashes, and use no environment.")
  boolean noInstall;

  @Option(names = "--no-dev", description = "Install without the group dev.")
  boolean noDev;

  @Option(
      names = "--no-install-project",
      description = "Install the dependencies, and not the project itself.")
  boolean noInstallProject;

  @Option(
      names = "--package",
      paramLabel = "NAME",
      description = "Install only this member of a uv workspace. May be repeated.")
  List<String> workspaceMembers = List.of();

  @Option(
      names = "--dry-run",
      description =
          "Show what would change, and change nothing. With --upgrade, it resolves the new pins.")
  boolean dryRun;

  @Mixin UpgradePackagesOption upgradeOption = new UpgradePackagesOption();

  @Option(
      names = {"-o", "--output"},
      paramLabel = "DIR",
      description = "Keep the wheels here (default: wheels in the project's root).")
  Optional<Path> outputDirectory = Optional.empty();

  @Option(
      names = "--build-deps",
      paramLabel = "FROM",
      order = CommandHelpFormatter.ADVANCED_SECTION,
      description =
          "Install build tools from wheels (binary), or build them too (source). Default: as in your settings, else binary.")
  Optional<BuildDepsInstallMode> buildDeps = Optional.empty();

  @Mixin PackageSelectionOptions packageOptions = new PackageSelectionOptions();
  @Mixin CompilerPinningOptions toolchainOptions = new CompilerPinningOptions();
  @Mixin WheelRepairOptions repairOptions = new WheelRepairOptions();
  @Mixin CommonCommandOptions commonOptions = new CommonCommandOptions();
  @Mixin RemoteExecutionOptions remoteOptions = new RemoteExecutionOptions();

  private final Supplier<ProjectLayout> projectLayout = new Lazy<>(this::findProjectLayout);

  /// Returns the project's settings as arguments. Omits `--output`, because [ProjectLayout#output]
  /// supplies the default output directory.
  @Override
  public List<String> readDefaultArguments() {
    return projectLayout.get().settings().options().stream()
        .filter(argument -> !argument.startsWith("--output="))
        .toList();
  }

  @Override
  public Integer call() throws InterruptedException {
    upgradeOption.moveFileArgumentsTo(inputFileOption);
    repairOptions.checkUsage(false);
    throwUsageIf(
        locked && !upgradeOption.packageNames.isEmpty(),
        "--locked and --upgrade cannot be combined",
        Hint.of("use one"));
    throwUsageIf(
        locked && applySuggestedFixes, "--locked and --fix cannot be combined", Hint.of("use one"));
    throwUsageIf(
        noBuild && (applySuggestedFixes || !upgradeOption.packageNames.isEmpty()),
        "--no-build cannot be combined with --fix or --upgrade",
        Hint.of("leave it out"));
    throwUsageIf(
        noInstall && !createInstallFilter().equals(PackageInstallFilter.ALL),
        "--no-dev, --no-install-project and --package choose what is installed, not what is built",
        Hint.of("leave them out, or --no-install"));
    if (dryRun) {
      SyncChangeFormatter.formatDryRun(
              this.<SyncPreview>runWithBuildService(
                  commonOptions,
                  (service, progress) ->
                      SyncPreview.of(
                          createSyncRequest(projectLayout.get()),
                          service,
                          event -> showProgressEvent(event, progress))))
          .forEach(console::printLine);
      return ExitCode.OK;
    }
    List<SyncChange> changes = new ArrayList<>();
    SyncReport report;
    boolean finished = false;
    try {
      report =
          runWithBuildService(
              commonOptions,
              (service, progress) ->
                  new Sync(
                          service,
                          event -> showProgressEvent(event, progress),
                          changes::add,
                          commonOptions.quiet,
                          this::createSyncRequest,
                          redactedCommandLine())
                      .run(
                          projectLayout.get(),
                          List.of(
                              spec.commandLine().getParseResult().originalArgs(),
                              commonOptions.excludeNewer)));
      finished = true;
    } finally {
      if (!commonOptions.quiet) {
        SyncChangeFormatter.formatChanges(changes, finished).forEach(console::printWrapped);
      }
    }
    if (!commonOptions.quiet) {
      console.printWrapped(SyncReportFormatter.format(report));
      for (SyncChange change : changes) {
        if (change instanceof SyncChange.ToCommit filesToCommit) {
          console.printWrapped(SyncChangeFormatter.formatCommitReminder(filesToCommit));
          SyncChangeFormatter.ignoredFilesWarning(filesToCommit).ifPresent(console::warning);
        }
      }
    }
    return ExitCode.OK;
  }

  private PackageInstallFilter createInstallFilter() {
    return PackageInstallFilter.of(
        noDev,
        noInstallProject,
        Set.copyOf(CommonCommandOptions.parseProjectNames(workspaceMembers)));
  }

  private ProjectLayout findProjectLayout() {
    upgradeOption.moveFileArgumentsTo(inputFileOption);
    return inputFileOption.resolveProjectLayout();
  }

  private SyncRequest createSyncRequest(ProjectLayout layout) {
    BuildInputOptions inputOptions = new BuildInputOptions();
    inputOptions.requirementsFiles = List.of(layout.input());
    inputOptions.toolchainOptions = toolchainOptions;
    inputOptions.packageOptions = packageOptions;
    packageOptions.savedSelection = Optional.of(layout.storedChoice());
    SyncRequest request =
        new SyncRequest(
            layout,
            commonOptions.createRequest(
                inputOptions,
                outputDirectory.orElseGet(layout::output),
                false,
                OutputFolderLayout.WHEELS,
                repairOptions.toSettings(),
                remoteOptions.toServerOptions(console.environment())),
            upgradeOption.toLockUpdateOptions(buildDeps, List.of(), List.of()),
            BuildLockOptions.DEFAULT,
            locked
                ? SyncRequest.Mode.LOCKED
                : applySuggestedFixes ? SyncRequest.Mode.FIX : SyncRequest.Mode.DEFAULT,
            noInstall
                ? Optional.empty()
                : Optional.of(
                    UvSettings.of(layout.input(), console.environment())
                        .narrow(
                            createInstallFilter(),
                            packageOptions.selectionOptions.toSelection(
                                List.of(layout.input()), false))),
            new WheelSources(
                wheelhouses.stream().map(SyncCommand::parseWheelhouseUrl).toList(), !noBuild));
    return locked ? request.withSelectionAsPart() : request;
  }

  /// Returns the command that the user typed, shell-quoted and with credentials redacted.
  private List<String> redactedCommandLine() {
    return Stream.concat(
            Stream.of("asaman"),
            spec.commandLine().getParseResult().originalArgs().stream()
                .filter(argument -> !readDefaultArguments().contains(argument))
                .map(SecretRedactor::redact))
        .toList();
  }

  static URI parseWheelhouseUrl(String text) {
    URI url =
        ExceptionTranslator.parseArgument(
            () -> PackageIndexOptions.parseLocation(text),
            "--wheels-from: ",
            Hint.of("name an index, a folder or an address"));
    // Reject a mistyped URL that was parsed as a local path. Messages print paths in full, which
    // would leak credentials in the URL.
    throwUsageIf(
        PackageIndexOptions.localPath(url)
            .filter(path ->
                !SecretRedactor.redact(text).equals(text)
                    || (text.contains("?") && Files.notExists(path)))
            .isPresent(),
        "--wheels-from: '"
            + SecretRedactor.redact(text).replaceFirst("\\?.*", "?TOKEN")
            + "' has a login or a query, but is no web address",
        Hint.of("start it with https://"));
    return url;
  }

  /// Forwards an event to the progress display. Without `--verbose`, successful builds are only
  /// counted, because the final summary lists them.
  private void showProgressEvent(ProgressEvent event, ProgressDisplay progress) {
    switch (event) {
      case ProgressEvent.Finished finishedEvent
          when (finishedEvent.outcome() == ProgressEvent.Outcome.FAILED && !applySuggestedFixes)
              || (commonOptions.verbose
                  && finishedEvent.outcome() != ProgressEvent.Outcome.LOCKED) ->
          progress.onEvent(
              new ProgressEvent.Finished(finishedEvent.subject(), finishedEvent.outcome(), ""));
      case ProgressEvent.Finished finishedEvent -> progress.onEventQuietly(finishedEvent);
      case ProgressEvent.Download _ when !commonOptions.verbose -> progress.onEventQuietly(event);

      default -> progress.onEvent(event);
    }
  }
}
