package org.asaman.apps.cli.commands;

import static org.asaman.formats.problem.AsamanException.throwUsageIf;

import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.asaman.apps.cli.terminal.AsamanVersion;
import org.asaman.apps.cli.terminal.Console;
import org.asaman.apps.cli.terminal.ExitCode;
import org.asaman.apps.cli.terminal.ReportFileWriter;
import org.asaman.apps.report.VerificationReport;
import org.asaman.apps.report.VerifyCommandLine;
import org.asaman.engine.host.concurrent.Lazy;
import org.asaman.engine.host.files.UnixFileOwnership;
import org.asaman.engine.request.RemoteServerOptions;
import org.asaman.engine.source.git.LocalGitRevision;
import org.asaman.formats.config.BooleanVerificationSetting;
import org.asaman.formats.config.ProjectConfig;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.ExceptionTranslator;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.problem.Message;
import org.asaman.formats.problem.ProblemFormatter;
import org.asaman.formats.project.ProjectDependencyFiles;
import org.asaman.formats.project.ProjectRootFinder;
import org.asaman.proof.input.LockFileBaseline;
import org.asaman.proof.input.VerifyCommandArgumentParser;
import org.asaman.proof.input.VerifyTargets;
import org.asaman.proof.result.UpdateSummary;
import org.asaman.proof.result.WheelMatchLevel;
import org.asaman.proof.result.policy.MultiProjectVerificationPolicy;
import org.asaman.proof.result.policy.VerificationPolicy;
import org.asaman.proof.result.policy.VerificationRunResult;
import org.asaman.proof.service.UpdateReviewService;
import org.asaman.proof.service.VerifyOptions;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/// Implements `asaman review`, which checks the releases that a lock file has gained.
@Command(
    name = "review",
    customSynopsis = "asaman review [FILE...] [--since REF] [OPTIONS]",
    header = "Check the updates in a lock file, and show what they change.",
    description =
        "Compares each new release with its commit and with the release that it replaces, in any"
            + " group or extra and for any Python or platform. Builds nothing, and runs no code of"
            + " any package.",
    exitCodeList = {"0:no update was stopped", "1:at least one update was stopped"},
    footer = {
      "asaman review                 check the updates on this branch",
      "asaman review --since HEAD    check the updates that you have not committed",
      "asaman review --accept        accept the stopped updates that you trust"
    })
public final class ReviewCommand extends AbstractCliCommand {
  @Parameters(
      paramLabel = "FILE",
      arity = "0..*",
      description =
          "A lock file, requirements file or project directory (default: the current directory).")
  List<Path> files = List.of();

  @Option(
      names = "--since",
      paramLabel = "REF",
      description =
          "Compare with this Git revision or older lock file (default: the point where your"
              + " branch left the default branch).")
  Optional<String> reference = Optional.empty();

  @Option(
      names = "--all-platforms",
      description = "Read every wheel, even if the release has unchecked machine code.")
  boolean allPlatforms;

  @Option(
      names = "--strict",
      description =
          "Also fail if an update has generated files, a code host does not answer, or a new"
              + " requirement pins no release of an index.")
  boolean strict;

  @Mixin AcceptFindingsOptions acceptOptions = new AcceptFindingsOptions();
  @Mixin VerificationReportPrinter reportPrinter = new VerificationReportPrinter();
  @Mixin ReportFileWriter reportWriter = new ReportFileWriter();
  @Mixin CommonCommandOptions commonOptions = new CommonCommandOptions();
  @Spec CommandSpec spec = CommandSpec.create();

  private final Supplier<VerifyTargets> lockFiles = new Lazy<>(this::findLockFiles);

  @Override
  public CommandLine createCommandLine(Console commandConsole) {
    CommandLine commandLine =
        removeOptions(
            super.createCommandLine(commandConsole),
            "--sde",
            "--no-hash",
            "--as-of",
            "--jobs",
            "--sandbox",
            "--root",
            "--timeout",
            "--toolchain-mirror",
            "--html");
    CommandSpec command = commandLine.getCommandSpec();
    setOptionDescription(
        command, "--verbose", "Show every finding, each file's reason, and the wheels read.");
    setOptionDescription(
        command,
        "--python",
        "Read the wheels for this Python: a version such as 3.12, or a path (default: the"
            + " project's, or python3).");
    // A review builds nothing, so its help has no section for build options.
    OptionSpec python = command.findOption("--python");
    command.remove(python);
    command.addOption(python.toBuilder().order(0).build());
    return commandLine;
  }

  @Override
  public Optional<Path> settingsLookupPath() {
    return Optional.of(
        ExceptionTranslator.tryGet(() -> lockFiles.get().dependencyFiles().getFirst())
            .map(ProjectDependencyFiles::settingsLookupPath)
            .orElse(Path.of("pyproject.toml")));
  }

  /// Leaves out `[tool.asaman.sync]` and the other settings that only a build has.
  @Override
  public List<String> readDefaultArguments() {
    return UnixFileOwnership.readConfigBeside(settingsLookupPath().orElseThrow()).options().stream()
        .filter(option -> spec.findOption(option.split("=", 2)[0]) != null)
        .toList();
  }

  private VerifyTargets findLockFiles() {
    for (Path file : files) {
      throwUsageIf(
          Files.notExists(file),
          "'" + file + "' not found",
          Hint.of("pass the path of an existing lock or requirements file"));
    }
    VerifyTargets targets =
        files.isEmpty()
            ? VerifyCommandArgumentParser.findProjectTargets(Path.of(""))
            : VerifyCommandArgumentParser.parse(
                files.stream().map(Path::toString).toList(), InputStream.nullInputStream());
    throwUsageIf(
        !targets.hasOnlyDependencyFiles(),
        "`asaman review` needs a lock file or a requirements file",
        Hint.of("to check wheels or a virtual environment, use `asaman verify`"));
    return targets;
  }

  @Override
  public Integer call() throws InterruptedException {
    commonOptions.checkUsage();
    reportPrinter.checkUsage(reportWriter);
    reportWriter.prepare(console);
    acceptOptions.checkUsage(List.of());
    LockFileBaseline baseline = findBaseline();
    VerifyTargets targets = lockFiles.get().withBaseline(baseline);
    Path projectFile = targets.dependencyFiles().getFirst();
    ProjectConfig config = UnixFileOwnership.readVerifyConfig(settingsLookupPath().orElseThrow());
    VerifyCommand.checkSamePolicy(targets.dependencyFiles().stream(), config);
    VerificationPolicy policy =
        new VerificationPolicy(
            WheelMatchLevel.COMPILED,
            config.verify().withFlagIf(BooleanVerificationSetting.STRICT, strict));
    Supplier<AcceptedFindingsStore> acceptedFindings =
        () -> AcceptedFindingsStore.read(targets, projectFile, policy);
    VerifyOptions options =
        VerifyOptions.forReview(
            AsamanVersion.nameAndVersion(),
            commonOptions.createRequest(targets.dependencyFiles(), RemoteServerOptions.NONE),
            allPlatforms,
            acceptedFindings.get().createProjectPolicies(targets).createSharedPolicy());
    if (!commonOptions.quiet) {
      console.status(
          targets.dependencyFiles().stream()
              .map(Path::toString)
              .collect(Collectors.joining(", ", "comparing ", " with " + baseline)));
    }
    UpdateReviewService.Review review =
        runWithBuildService(
            commonOptions,
            (service, progress) ->
                new UpdateReviewService(service, options, progress).review(targets));
    Supplier<MultiProjectVerificationPolicy> policies =
        () -> acceptedFindings.get().createProjectPolicies(review.targets()).keepingAllEntries();
    if (acceptOptions.enabled) {
      acceptOptions.updateAcceptedFindings(
          policies.get(), policies.get().evaluate(review.verification()), console);
    }
    VerificationRunResult verification = policies.get().evaluate(review.verification());
    UpdateSummary.of(verification.results()).createWarning().ifPresent(console::warning);
    reportPrinter.print(
        VerificationReport.ofReview(
            verification,
            review.uncheckable(),
            config.settingsFile(),
            new VerifyCommandLine(
                VerifyCommandLine.Subcommand.REVIEW,
                RepeatableVerifyArguments.of(
                    files.stream().map(Path::toString).toList(),
                    spec.commandLine().getParseResult(),
                    readDefaultArguments()),
                Optional.empty(),
                /* isSynced= */ false,
                policies.get()::findAcceptedFindingsFile,
                RepeatableVerifyArguments.forDiff(
                    targets.dependencyFiles(),
                    spec.commandLine().getParseResult(),
                    readDefaultArguments()))),
        console,
        commonOptions,
        reportWriter);
    return verification.passes() ? ExitCode.OK : ExitCode.FAILED;
  }

  private LockFileBaseline findBaseline() {
    Hint sinceHint = Hint.of("pass a Git revision or an older lock file, as in `--since main`");
    throwUsageIf(reference.filter(String::isBlank).isPresent(), "`--since` is empty", sinceHint);
    Path directory =
        lockFiles.get().dependencyFiles().getFirst().toAbsolutePath().resolveSibling("");
    try {
      return new LockFileBaseline(
          reference
              .or(() -> LocalGitRevision.findDefaultBranch(directory, console.environment()))
              .orElseThrow(() ->
                  AsamanException.usage(
                      Message.of(
                          "this clone has no default branch, such as origin/main",
                          Hint.command(
                              "if the branch is `main` and the clone is shallow, run",
                              "git",
                              "fetch",
                              "origin",
                              "main:refs/remotes/origin/main")))),
          console.environment());
    } catch (AsamanException e) {
      Message message = Message.of("cannot tell which updates are new");
      throw AsamanException.usage(
          Files.exists(ProjectRootFinder.ancestorsInRepository(directory).getLast().resolve(".git"))
              ? message.withCause(ProblemFormatter.message(e.problem())).withHints(sinceHint)
              : message
                  .withCause("the project is not in a Git repository")
                  .withHints(
                      Hint.of("pass an older copy of the lock file, as in `--since uv.lock.old`")));
    }
  }
}
