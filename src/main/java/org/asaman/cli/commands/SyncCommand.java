package org.asaman.cli.commands;

import static org.asaman.cli.commands.CommonCommandOptions.rejectConflict;
import static org.asaman.formats.problem.AsamanException.throwUsageIf;

import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.asaman.build.request.BuildDepsInstallMode;
import org.asaman.build.service.WheelBuildService;
import org.asaman.check.result.PackageChange;
import org.asaman.check.result.VerificationScope;
import org.asaman.check.result.policy.VerificationRunResult;
import org.asaman.check.result.policy.WheelVerificationVerdict;
import org.asaman.cli.terminal.CommandHelpFormatter;
import org.asaman.cli.terminal.Console;
import org.asaman.cli.terminal.ExitCode;
import org.asaman.cli.terminal.LongBuildPrompt;
import org.asaman.cli.terminal.ProgressDisplay;
import org.asaman.cli.terminal.SyncChangeFormatter;
import org.asaman.cli.terminal.SyncReportFormatter;
import org.asaman.cli.terminal.SyncUpdatePrinter;
import org.asaman.evidence.TrustedAttestationFetcher;
import org.asaman.formats.applock.GroupAndExtraSelection;
import org.asaman.formats.applock.PackageInstallFilter;
import org.asaman.formats.config.OptionSetting;
import org.asaman.formats.config.SettingKey;
import org.asaman.formats.problem.ExceptionTranslator;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.problem.Message;
import org.asaman.formats.problem.SecretRedactor;
import org.asaman.formats.snapshot.FileAccessTracker;
import org.asaman.host.concurrent.Lazy;
import org.asaman.host.event.ProgressEvent;
import org.asaman.host.event.SkippedCheckCollector;
import org.asaman.host.index.settings.PackageIndexOptions;
import org.asaman.host.pins.BuildLockOptions;
import org.asaman.rebuild.service.VerifyOptions;
import org.asaman.rebuild.service.WheelVerificationService;
import org.asaman.sync.DryRun;
import org.asaman.sync.Sync;
import org.asaman.sync.SyncReport;
import org.asaman.sync.SyncResult;
import org.asaman.sync.SyncStoppedException;
import org.asaman.sync.build.LongBuildPolicy;
import org.asaman.sync.build.LongBuildsException;
import org.asaman.sync.log.SyncChange;
import org.asaman.sync.read.EmptyRequirementsCheck;
import org.asaman.sync.read.ProjectFinder;
import org.asaman.sync.read.ProjectLayout;
import org.asaman.sync.read.SyncRequest;
import org.asaman.sync.read.UvSettings;
import org.asaman.sync.read.WheelSources;
import org.asaman.sync.update.UpdateScope;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// Implements `asaman sync`, which builds the packages of a lock file from source and installs the
/// wheels into the project's environment.
@Command(
    name = "sync",
    customSynopsis = "asaman sync [FILE] [OPTIONS]",
    header = "Build and install your dependencies from source.",
    description =
        "Locks the build dependencies, builds missing wheels, records their hashes,"
            + " installs them and checks the virtual environment. By default, a new project"
            + " builds with Python and compilers from conda-forge. Options such as `--group`,"
            + " `--extra`, `--only-binary` and `--python` are saved in your settings. Pass new"
            + " values to change them, or `:none:` to clear one of the first three.",
    exitCodeList = {
      "0:the wheels and the virtual environment match your lock file",
      "1:a build or the environment check failed, the sync was stopped, or `--locked` found an outdated file"
    },
    footer = {
      "asaman sync                update after your lock file changed",
      "asaman sync --fix          try to fix a failed build",
      "asaman sync --locked       install what was committed, as in CI",
      "asaman sync --no-install   update the wheels and hashes only",
      "asaman verify wheels       rebuild your wheels, and compare the results"
    })
public sealed class SyncCommand extends AbstractCliCommand permits RunCommand {

  @Mixin SingleRequirementsFileOption inputFileOption = new SingleRequirementsFileOption();

  @Option(
      names = "--locked",
      description =
          "Fail if the build lock, wheel hashes or settings would change. `--group` and"
              + " `--extra` then only select what to install.")
  boolean locked;

  @Option(
      names = "--fix",
      description =
          "Retry failed builds with the suggested settings, and save those that work. A first sync always does this.")
  boolean applySuggestedFixes;

  @Option(
      names = "--wheels-from",
      paramLabel = "WHEELHOUSE",
      description =
          "Download missing wheels from this index, directory or URL, if they match the"
              + " hashes in verified-*.txt. May be repeated.")
  List<String> wheelhouses = List.of();

  @Option(
      names = "--bundle",
      paramLabel = "FILE",
      description = "Build offline from a file that `asaman bundle` created.")
  Optional<Path> bundle = Optional.empty();

  @Option(names = "--no-build", description = "Fail instead of building a wheel.")
  boolean noBuild;

  @Option(names = "--no-install", description = "Lock and build, but do not install anything.")
  boolean noInstall;

  @Option(
      names = "--no-dev",
      description =
          "Do not install the `dev` dependency group. A first sync also saves that choice, and does not build the group.")
  boolean noDev;

  @Option(
      names = "--allow-empty-requirements",
      order = CommandHelpFormatter.ADVANCED_SECTION,
      description = "Sync a requirements file that lists nothing, which removes all packages.")
  boolean allowEmptyRequirements;

  @Option(names = "--no-install-project", description = "Do not install the project itself.")
  boolean noInstallProject;

  @Option(
      names = "--package",
      paramLabel = "NAME",
      description = "Install only this member of a uv workspace. May be repeated.")
  List<String> workspaceMembers = List.of();

  @Option(
      names = "--dry-run",
      description =
          "Show what would change, without changing it. With `--upgrade`, also resolve the"
              + " new versions.")
  boolean dryRun;

  @Mixin CheckAllOption checkAllOption = new CheckAllOption();

  @Mixin AcceptFindingsOptions acceptOptions = new AcceptFindingsOptions();

  @Mixin UpgradePackagesOption upgradeOption = new UpgradePackagesOption();

  @Option(
      names = {"-o", "--output"},
      paramLabel = "DIR",
      description = "The directory for the wheels (default: wheels/ in the project root).")
  Optional<Path> outputDirectory = Optional.empty();

  @Option(
      names = "--build-deps",
      paramLabel = "FROM",
      order = CommandHelpFormatter.ADVANCED_SECTION,
      description =
          "Install build dependencies from wheels (binary), or build them too (source)."
              + " Default: as in your settings, or binary.")
  Optional<BuildDepsInstallMode> buildDeps = Optional.empty();

  @Mixin PackageSelectionOptions packageOptions = new PackageSelectionOptions();
  @Mixin NoBinaryOption noBinaryOption = new NoBinaryOption();
  @Mixin CompilerPinningOptions toolchainOptions = new CompilerPinningOptions();
  @Mixin WheelRepairOptions repairOptions = new WheelRepairOptions();
  @Mixin KeepFailedOption keepFailedOption = new KeepFailedOption();

  @Mixin CommonCommandOptions commonOptions = new CommonCommandOptions();
  @Mixin RemoteExecutionOptions remoteOptions = new RemoteExecutionOptions();

  final Supplier<ProjectLayout> projectLayout = new Lazy<>(this::findProjectLayout);

  private LongBuildPolicy longBuilds = LongBuildPolicy.ANNOUNCE;

  @Override
  List<OptionSetting> readSettings() {
    console.suggestSyncCommandInHints();
    // Ignore `locked`, because it is the job of a sync to update the build lock.
    return projectLayout.get().settings().options().stream()
        .filter(setting -> setting.key() != SettingKey.LOCKED)
        .toList();
  }

  /// Returns the command that `asaman run` starts after the sync. It is empty for `asaman sync`.
  List<String> commandToRun() {
    return List.of();
  }

  /// Returns the arguments of the `asaman sync` command that hints start from.
  Stream<String> syncArguments() {
    return parseResult().originalArgs().stream();
  }

  /// Returns the typed options that a sync would save, if this command must not save them.
  List<String> unsavableOptions() {
    return List.of();
  }

  /// Runs after a successful sync.
  void onSynced(SyncReport report) {}

  /// Runs the sync. If it stops and `--accept` is set, saves the user's decision and syncs once
  /// more.
  @Override
  public Integer call() throws InterruptedException {
    for (boolean mayAccept = acceptOptions.enabled; ; mayAccept = false) {
      try {
        return askAndSync();
      } catch (SyncStoppedException e) {
        Path input = projectLayout.get().input();
        if (!mayAccept) {
          createUpdatePrinter().printStopped(e);
          e.warning().ifPresent(console::warning);
          return ExitCode.FAILED;
        }
        acceptOptions.updateAcceptedFindings(
            AcceptedFindingsStore.forUpdates(input, e.policy()), e.run(), console);
      }
    }
  }

  /// Runs the sync. On a terminal, it first asks whether to compile for more than ten minutes,
  /// unless `--no-binary` has just said so.
  private int askAndSync() throws InterruptedException {
    if (longBuilds == LongBuildPolicy.ANNOUNCE
        && !commonOptions.quiet
        && noBinaryOption.values.isEmpty()
        && LongBuildPrompt.canAsk(console)) {
      longBuilds = LongBuildPolicy.ASK;
    }
    try {
      return sync();
    } catch (LongBuildsException e) {
      if (LongBuildPrompt.confirmsCompiling(e, console)) {
        longBuilds = LongBuildPolicy.ANSWERED;
      } else if (e.offers().isEmpty()) {
        return ExitCode.FAILED;
      } else {
        // The other builds may still take long enough for a second question.
        packageOptions.onlyBinary =
            Stream.concat(
                    packageOptions.onlyBinary.stream(), e.offers().stream().map(Object::toString))
                .toList();
      }
      return askAndSync();
    }
  }

  private SyncUpdatePrinter createUpdatePrinter() {
    Path input = projectLayout.get().input();
    return new SyncUpdatePrinter(
        console,
        input,
        redactCommandLine(),
        repeatableArguments().forDiff(List.of(input)),
        commonOptions.verbose);
  }

  private int sync() throws InterruptedException {
    acceptOptions.checkUsage(List.of());
    rejectConflict(
        acceptOptions.enabled && (locked || dryRun),
        "`--accept` cannot be combined with `--locked` or `--dry-run`, which check no update");
    upgradeOption.moveFileArgumentsTo(inputFileOption);
    repairOptions.checkUsage(false);
    rejectConflict(
        locked && !upgradeOption.packageNames.isEmpty(),
        "`--locked` and `--upgrade` cannot be combined");
    rejectConflict(locked && applySuggestedFixes, "`--locked` and `--fix` cannot be combined");
    throwUsageIf(
        noBuild && (applySuggestedFixes || !upgradeOption.packageNames.isEmpty()),
        "`--no-build` cannot be combined with `--fix` or `--upgrade`",
        Hint.of("remove `--no-build`"));
    throwUsageIf(
        noInstall
            && (noInstallProject
                || !workspaceMembers.isEmpty()
                || (noDev && !isFirstSync(projectLayout.get()))),
        "`--no-install` cannot be combined with `--no-dev`, `--no-install-project` or `--package`",
        Hint.of("remove those options, as they select what is installed, not what is built"));
    throwUsageIf(
        bundle.isPresent() && (applySuggestedFixes || !upgradeOption.packageNames.isEmpty()),
        "`--bundle` cannot be combined with `--fix` or `--upgrade`",
        Hint.of("run that on a machine that is online, and then run `asaman bundle` there"));
    bundle.ifPresent(BundleCommand::requireExists);
    if (!allowEmptyRequirements) {
      EmptyRequirementsCheck.run(
          projectLayout.get(), !noInstall, console.environment(), redactCommandLine());
    }
    checkAllOption.checkUsage(locked || dryRun, bundle.isPresent(), projectLayout.get());
    noteUnlessQuiet(
        commonOptions,
        noBinaryOption.checkUsage(
            projectLayout.get(), packageOptions.onlyBinary, console.environment()));
    if (commandToRun().isEmpty()) {
      noteUnlessQuiet(commonOptions, inputFileOption.describeChoice(projectLayout.get().input()));
    }
    if (dryRun) {
      DryRun result =
          runWithBuildService(
              commonOptions,
              keepFailedOption.wrap((service, progress) ->
                  DryRun.of(
                      createSyncRequest(projectLayout.get()),
                      redactCommandLine(),
                      service,
                      event -> showProgressEvent(event, progress))));
      SyncChangeFormatter.formatDryRun(result.preview()).forEach(console::printLine);
      if (!commonOptions.quiet) {
        result.notes().forEach(console::note);
      }
      if (result.failure().isPresent()) {
        throw result.failure().get();
      }
      return ExitCode.OK;
    }
    List<SyncChange> changes = new ArrayList<>();
    Optional<SyncReport> report = Optional.empty();
    try {
      report =
          Optional.of(
              runWithBuildService(
                  commonOptions,
                  keepFailedOption.wrap((service, progress) -> run(service, progress, changes))));
    } finally {
      boolean isIdle = changes.isEmpty() && report.filter(SyncReport::isAllKept).isPresent();
      if (!commonOptions.quiet && (commandToRun().isEmpty() || !isIdle)) {
        printSummary(changes, report);
      }
    }
    report.ifPresent(this::onSynced);
    return ExitCode.OK;
  }

  /// Prints the checked updates, the changes and the files to commit.
  ///
  /// @param report the summary of the sync, or empty if it failed. A failed sync may still have
  ///   written files to commit
  private void printSummary(List<SyncChange> changes, Optional<SyncReport> report) {
    List<WheelVerificationVerdict> updates = new ArrayList<>();
    List<PackageChange> lockChanges = new ArrayList<>();
    for (SyncChange change : changes) {
      if (change instanceof SyncChange.Checked(VerificationRunResult run)) {
        updates.addAll(run.evaluatedWheels());
        lockChanges.addAll(run.coverage().changes());
      }
    }
    if (!updates.isEmpty()) {
      VerificationScope scope = VerificationScope.NONE.withChanges(lockChanges);
      createUpdatePrinter().printPassed(new VerificationRunResult(updates, scope));
    }
    SyncChangeFormatter.formatChanges(changes, report.isPresent()).forEach(console::printWrapped);
    report.map(SyncReportFormatter::formatLines).orElse(List.of()).forEach(console::printWrapped);
    for (SyncChange change : changes) {
      if (change instanceof SyncChange.ToCommit filesToCommit) {
        SyncChangeFormatter.formatCommitReminder(filesToCommit).forEach(console::printWrapped);
        SyncChangeFormatter.createIgnoredFilesWarning(filesToCommit).ifPresent(console::warning);
      }
    }
  }

  private SyncReport run(
      WheelBuildService service, ProgressDisplay progress, List<SyncChange> changes)
      throws InterruptedException {
    SkippedCheckCollector skippedChecks =
        new SkippedCheckCollector(event -> showProgressEvent(event, progress));
    SyncResult result =
        new Sync(
                service,
                (wheels, config, policy, mayBuild) ->
                    new WheelVerificationService(
                            service,
                            VerifyOptions.forProject(
                                service.program(),
                                wheels.buildRequest(),
                                config,
                                TrustedAttestationFetcher::new,
                                policy),
                            _ -> {})
                        .checkPublishedWheels(wheels, mayBuild),
                skippedChecks,
                change -> reportChange(change, progress, changes),
                commonOptions.quiet,
                this::createSyncRequest,
                redactCommandLine(),
                unsavableOptions(),
                checkAllOption.enabled
                    ? UpdateScope.ALL
                    : commandToRun().isEmpty() ? UpdateScope.PENDING : UpdateScope.NEW,
                longBuilds)
            .run(projectLayout.get(), /* silentIfIdle= */ !commandToRun().isEmpty());
    if (result.nextRun().isPresent()) {
      SyncResult.NextRun next = result.nextRun().get();
      boolean isExact =
          next.report()
              .environment()
              .filter(environment -> environment.kept().isExact())
              .isPresent();
      SyncReplay.of(
              next.inputs(),
              RunCommand.Launch.of(next.report()),
              isExact,
              console,
              output -> printNextRun(next, output))
          .save(service.store(), next.repeatsSync(), /* forRun= */ !noInstall);
    }
    if (!skippedChecks.isEmpty()) {
      progress.warn(
          Message.of("an offline sync cannot confirm:")
              .withDetails(skippedChecks.result(bundle.orElseThrow()).describe())
              .withHints(
                  Hint.of(
                      "use the wheels only if `asaman verify wheels` has passed online for this commit")));
    }
    return result.report();
  }

  /// Prints what this command would print if it ran again, with nothing to do.
  private void printNextRun(SyncResult.NextRun run, Console output) {
    if (!commonOptions.quiet) {
      inputFileOption.describeChoice(projectLayout.get().input()).ifPresent(output::note);
      run.messages().forEach(message -> ProgressDisplay.print(message, output));
      SyncReportFormatter.formatLines(run.report()).forEach(output::printWrapped);
    }
  }

  /// Prints a change to the project's settings immediately, and collects any other change in
  /// `summaryChanges` for the final summary.
  private static void reportChange(
      SyncChange change, ProgressDisplay progress, List<SyncChange> summaryChanges) {
    // Print edits to the settings file immediately, so that the user sees them even if the run is
    // interrupted.
    if (change instanceof SyncChange.Chosen settingsChange) {
      SyncChangeFormatter.formatSettingsChange(settingsChange)
          .forEach(line -> progress.onEvent(new ProgressEvent.Overview(line)));
    } else {
      summaryChanges.add(change);
    }
  }

  private PackageInstallFilter createInstallFilter() {
    return PackageInstallFilter.of(
        noDev,
        noInstallProject,
        Set.copyOf(CommonCommandOptions.parseProjectNames(workspaceMembers)));
  }

  private ProjectLayout findProjectLayout() {
    upgradeOption.moveFileArgumentsTo(inputFileOption);
    return commonOptions.noHash
        ? inputFileOption.resolveProjectLayout()
        : inputFileOption.resolveProjectLayout(
            folder -> ProjectFinder.findWithHashes(folder, console.environment()));
  }

  SyncRequest createSyncRequest(ProjectLayout layout) {
    BuildInputOptions inputOptions = new BuildInputOptions();
    inputOptions.requirementsFiles = List.of(layout.input());
    inputOptions.toolchainOptions = toolchainOptions;
    inputOptions.bundle = bundle;
    inputOptions.packageOptions = packageOptions;
    packageOptions.selectionFromSettings =
        Optional.of(noBinaryOption.applyTo(layout.storedChoice()));
    GroupAndExtraSelection named =
        packageOptions.selectionOptions.toSelection(List.of(layout.input()), false);
    PackageInstallFilter part =
        UvSettings.of(layout.input(), console.environment()).narrow(createInstallFilter(), named);
    SyncRequest request =
        new SyncRequest(
            noBinaryOption.applyTo(layout),
            keepFailedOption.applyTo(
                commonOptions.createRequest(
                    inputOptions,
                    outputDirectory.orElseGet(layout::output),
                    repairOptions.toSettings(),
                    remoteOptions.toServerOptions(console.environment()))),
            upgradeOption.toLockUpdateOptions(buildDeps, List.of(), List.of()),
            BuildLockOptions.DEFAULT,
            locked
                ? SyncRequest.Mode.LOCKED
                : applySuggestedFixes ? SyncRequest.Mode.FIX : SyncRequest.Mode.DEFAULT,
            noInstall ? Optional.empty() : Optional.of(part),
            new WheelSources(
                wheelhouses.stream().map(SyncCommand::parseWheelhouseUrl).toList(), !noBuild));
    repairOptions.requireRepairForPlat(
        request.build(), BuildLockOptions.newHermetic(List.of(), List.of()));
    if (!locked && !commandToRun().isEmpty()) {
      return request.forRun();
    }
    if (isFirstSync(layout)) {
      return request.withoutDefaultGroups(
          part.excludedGroups().stream()
              .filter(group -> !named.hasGroup(group))
              .collect(Collectors.toSet()));
    }
    return locked ? request.withSelectionAsPart() : request;
  }

  /// Whether this run may write the project's first verified file. Earlier runs may have failed.
  private boolean isFirstSync(ProjectLayout layout) {
    return !locked && !FileAccessTracker.exists(layout.verifiedFile());
  }

  /// Returns the command line that the user typed, with credentials redacted.
  private List<String> redactCommandLine() {
    return Stream.concat(Stream.of("asaman"), syncArguments().map(SecretRedactor::redact)).toList();
  }

  static URI parseWheelhouseUrl(String text) {
    URI url =
        ExceptionTranslator.parseArgument(
            () -> PackageIndexOptions.parseLocation(text),
            "invalid `--wheels-from`: ",
            Hint.of("pass a directory, or the URL of an index or a wheel directory"));
    // Reject a mistyped URL that was parsed as a local path. Messages print paths in full, which
    // would leak credentials in the URL.
    throwUsageIf(
        PackageIndexOptions.localPath(url)
            .filter(path ->
                !SecretRedactor.redact(text).equals(text)
                    || (text.contains("?") && Files.notExists(path)))
            .isPresent(),
        "`--wheels-from`: '"
            + SecretRedactor.redact(text).replaceFirst("\\?.*", "?TOKEN")
            + "' has credentials or a query, but is not an HTTP URL",
        Hint.of("start the URL with https://"));
    return url;
  }

  /// Forwards an event to the progress display. Downloads and finished builds are logged only with
  /// `--verbose`.
  private void showProgressEvent(ProgressEvent event, ProgressDisplay progress) {
    // Finished builds need no line of their own, because the final summary and the error messages
    // list them.
    switch (event) {
      case ProgressEvent.Finished finishedEvent
          when commonOptions.verbose && finishedEvent.outcome() != ProgressEvent.Outcome.LOCKED ->
          progress.onEvent(
              new ProgressEvent.Finished(finishedEvent.subject(), finishedEvent.outcome(), ""));
      case ProgressEvent.Finished finishedEvent -> progress.onEventQuietly(finishedEvent);
      case ProgressEvent.Download _ when !commonOptions.verbose -> progress.onEventQuietly(event);

      default -> progress.onEvent(event);
    }
  }
}
