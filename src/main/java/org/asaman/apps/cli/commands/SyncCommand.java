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

/// `asaman sync`: from your lock to an environment of your own wheels.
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

  @Mixin SingleRequirementsFileOption named = new SingleRequirementsFileOption();

  @Option(
      names = "--locked",
      description =
          "Fail if a committed file would change. --group and --extra then install a part of what is built.")
  boolean locked;

  @Option(
      names = "--fix",
      description =
          "Try asaman's advice on the packages that fail, and write the settings that help.")
  boolean fix;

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
  boolean noProject;

  @Option(
      names = "--package",
      paramLabel = "NAME",
      description = "Install only this member of a uv workspace. May be repeated.")
  List<String> members = List.of();

  @Option(
      names = "--dry-run",
      description =
          "Show what would change, and change nothing. With --upgrade, it resolves the new pins.")
  boolean dryRun;

  @Mixin UpgradePackagesOption upgrade = new UpgradePackagesOption();

  @Option(
      names = {"-o", "--output"},
      paramLabel = "DIR",
      description = "Keep the wheels here (default: wheels in the project's root).")
  Optional<Path> output = Optional.empty();

  @Option(
      names = "--build-deps",
      paramLabel = "FROM",
      order = CommandHelpFormatter.RARE,
      description =
          "Install build tools from wheels (binary), or build them too (source). Default: as in your settings, else binary.")
  Optional<BuildDepsInstallMode> buildDeps = Optional.empty();

  @Mixin PackageSelectionOptions packages = new PackageSelectionOptions();
  @Mixin CompilerPinningOptions toolchain = new CompilerPinningOptions();
  @Mixin WheelRepairOptions repair = new WheelRepairOptions();
  @Mixin CommonCommandOptions common = new CommonCommandOptions();
  @Mixin RemoteExecutionOptions remote = new RemoteExecutionOptions();

  private final Supplier<ProjectLayout> project = new Lazy<>(this::find);

  /// The output folder comes from [ProjectLayout#output].
  @Override
  public List<String> defaults() {
    return project.get().settings().options().stream()
        .filter(word -> !word.startsWith("--output="))
        .toList();
  }

  @Override
  public Integer call() throws InterruptedException {
    upgrade.moveFilesTo(named);
    repair.checkUsage(false);
    throwUsageIf(
        locked && !upgrade.names.isEmpty(),
        "--locked and --upgrade cannot be combined",
        Hint.of("use one"));
    throwUsageIf(locked && fix, "--locked and --fix cannot be combined", Hint.of("use one"));
    throwUsageIf(
        noBuild && (fix || !upgrade.names.isEmpty()),
        "--no-build cannot be combined with --fix or --upgrade",
        Hint.of("leave it out"));
    throwUsageIf(
        noInstall && !part().equals(PackageInstallFilter.ALL),
        "--no-dev, --no-install-project and --package choose what is installed, not what is built",
        Hint.of("leave them out, or --no-install"));
    if (dryRun) {
      SyncChangeFormatter.of(
              this.<SyncPreview>engine(
                  common,
                  (service, progress) ->
                      SyncPreview.of(
                          request(project.get()), service, event -> show(event, progress))))
          .forEach(console::line);
      return ExitCode.OK;
    }
    List<SyncChange> changes = new ArrayList<>();
    SyncReport report;
    boolean finished = false;
    try {
      report =
          engine(
              common,
              (service, progress) ->
                  new Sync(
                          service,
                          event -> show(event, progress),
                          changes::add,
                          common.quiet,
                          this::request,
                          commandLine())
                      .run(
                          project.get(),
                          List.of(
                              spec.commandLine().getParseResult().originalArgs(), common.asOf)));
      finished = true;
    } finally {
      if (!common.quiet) {
        SyncChangeFormatter.of(changes, finished).forEach(console::sentence);
      }
    }
    if (!common.quiet) {
      console.sentence(SyncReportFormatter.format(report));
      for (SyncChange change : changes) {
        if (change instanceof SyncChange.ToCommit files) {
          console.sentence(SyncChangeFormatter.of(files));
          SyncChangeFormatter.ignoredFilesWarning(files).ifPresent(console::warning);
        }
      }
    }
    return ExitCode.OK;
  }

  private PackageInstallFilter part() {
    return PackageInstallFilter.of(
        noDev, noProject, Set.copyOf(CommonCommandOptions.projects(members)));
  }

  private ProjectLayout find() {
    upgrade.moveFilesTo(named);
    return named.layout();
  }

  private SyncRequest request(ProjectLayout layout) {
    BuildInputOptions sources = new BuildInputOptions();
    sources.requirements = List.of(layout.input());
    sources.toolchain = toolchain;
    sources.packages = packages;
    packages.stored = Optional.of(layout.storedChoice());
    SyncRequest request =
        new SyncRequest(
            layout,
            common.request(
                sources,
                output.orElseGet(layout::output),
                false,
                OutputFolderLayout.WHEELS,
                repair.repair(),
                remote.choice(console.environment())),
            upgrade.choice(buildDeps, List.of(), List.of()),
            BuildLockOptions.DEFAULT,
            locked
                ? SyncRequest.Mode.LOCKED
                : fix ? SyncRequest.Mode.FIX : SyncRequest.Mode.DEFAULT,
            noInstall
                ? Optional.empty()
                : Optional.of(
                    UvSettings.of(layout.input(), console.environment())
                        .narrow(part(), packages.selection.of(List.of(layout.input()), false))),
            new WheelSources(wheelhouses.stream().map(SyncCommand::wheelhouse).toList(), !noBuild));
    return locked ? request.withSelectionAsPart() : request;
  }

  /// The command as the user typed it, without logins and tokens.
  private List<String> commandLine() {
    return Stream.concat(
            Stream.of("asaman"),
            spec.commandLine().getParseResult().originalArgs().stream()
                .filter(word -> !defaults().contains(word))
                .map(SecretRedactor::redact))
        .toList();
  }

  static URI wheelhouse(String text) {
    URI address =
        ExceptionTranslator.parseArgument(
            () -> PackageIndexOptions.parseLocation(text),
            "--wheels-from: ",
            Hint.of("name an index, a folder or an address"));
    // Messages show the whole path of a folder, so it must not be a mistyped address with a secret.
    throwUsageIf(
        PackageIndexOptions.localPath(address)
            .filter(path ->
                !SecretRedactor.redact(text).equals(text)
                    || (text.contains("?") && Files.notExists(path)))
            .isPresent(),
        "--wheels-from: '"
            + SecretRedactor.redact(text).replaceFirst("\\?.*", "?TOKEN")
            + "' has a login or a query, but is no web address",
        Hint.of("start it with https://"));
    return address;
  }

  /// Hides the line of each finished wheel, as the list of changes names them at the end.
  private void show(ProgressEvent event, ProgressDisplay progress) {
    switch (event) {
      case ProgressEvent.Finished done
          when (done.outcome() == ProgressEvent.Outcome.FAILED && !fix)
              || (common.verbose && done.outcome() != ProgressEvent.Outcome.LOCKED) ->
          progress.onEvent(new ProgressEvent.Finished(done.subject(), done.outcome(), ""));
      case ProgressEvent.Finished done -> progress.count(done);
      case ProgressEvent.Download _ when !common.verbose -> progress.count(event);

      default -> progress.onEvent(event);
    }
  }
}
