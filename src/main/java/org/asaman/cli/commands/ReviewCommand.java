package org.asaman.cli.commands;

import static org.asaman.formats.problem.AsamanException.throwUsageIf;

import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.asaman.build.plan.VerificationPythonFinder;
import org.asaman.build.request.BuildRequest;
import org.asaman.build.request.RemoteServerOptions;
import org.asaman.build.service.WheelBuildService;
import org.asaman.check.input.ChangedDependencyFileFinder;
import org.asaman.check.input.ChangedDependencyFiles;
import org.asaman.check.input.LockedReleaseFinder;
import org.asaman.check.input.SinceReference;
import org.asaman.check.input.VerifyCommandArgumentParser;
import org.asaman.check.input.VerifyTargets;
import org.asaman.check.result.UnreviewedFile;
import org.asaman.check.result.policy.VerificationPolicy;
import org.asaman.check.result.policy.VerificationRunResult;
import org.asaman.check.review.UpdateReviewService;
import org.asaman.cli.commands.ProjectReviews.ProjectReview;
import org.asaman.cli.terminal.ExitCode;
import org.asaman.cli.terminal.ProgressDisplay;
import org.asaman.formats.config.BooleanVerificationSetting;
import org.asaman.formats.config.OptionSetting;
import org.asaman.formats.config.ProjectConfig;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.ExceptionTranslator;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.problem.Message;
import org.asaman.formats.problem.Problem;
import org.asaman.formats.problem.ProblemFormatter;
import org.asaman.formats.project.PathCanonicalizer;
import org.asaman.formats.project.ProjectDependencyFiles;
import org.asaman.formats.project.ProjectRootFinder;
import org.asaman.gate.facts.WheelMatchLevel;
import org.asaman.host.concurrent.Lazy;
import org.asaman.host.event.ProgressEvent;
import org.asaman.host.event.ProgressListener;
import org.asaman.host.files.SettingsFiles;
import org.asaman.host.git.LocalGitRevision;
import org.asaman.rebuild.service.CheckFactory;
import org.asaman.report.VerificationReport;
import org.asaman.report.VerifyCommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// Implements `asaman review`, which checks the package versions that were added to a lock file
/// since a git revision.
@Command(
    name = "review",
    customSynopsis = "asaman review [FILE...] [--since REF] [OPTIONS]",
    header = "Check the updates in a lock file, and show what they change.",
    description =
        "Compares each new release with its commit and with the release that it replaces, in any"
            + " group or extra and for any Python or platform. Builds nothing, and runs no code of"
            + " any package.",
    exitCodeList = {
      "0:no update was stopped",
      "1:an update was stopped, or a file could not be reviewed"
    },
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
          "A lock file, requirements file or directory (default: all changed files of the project).")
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
          "Also fail if an update has generated files, or a new dependency has no pinned"
              + " release on an index.")
  boolean strict;

  @Mixin AcceptFindingsOptions acceptOptions = new AcceptFindingsOptions();
  @Mixin VerificationReportPrinter reportPrinter = new VerificationReportPrinter();
  @Mixin CommonCommandOptions commonOptions = new CommonCommandOptions();

  private final Supplier<VerifyTargets> lockFiles = new Lazy<>(this::findLockFiles);

  @Override
  protected void adaptSharedOptions() {
    removeBuildOptions("--no-hash", "--exclude-newer", "--html");
    setOptionDescription(
        "--verbose", "Show every finding, each file's reason, and the wheels read.");
    setOptionDescription(
        "--python",
        "Read the wheels for this Python: a version such as 3.15, or a path (default: the"
            + " project's, or python3).");
    // Move `--python` to the "Options" section of the help. It would otherwise be listed under
    // "Build options", although a review builds nothing.
    OptionSpec python = spec.findOption("--python");
    spec.remove(python);
    spec.addOption(python.toBuilder().order(0).build());
  }

  private Path settingsLookupPath() {
    return ExceptionTranslator.tryGet(() -> lockFiles.get().dependencyFiles().getFirst())
        .map(ProjectDependencyFiles::settingsLookupPath)
        .orElseGet(() -> ChangedDependencyFiles.findRoot().resolve("pyproject.toml"));
  }

  /// Ignores the settings that apply only to builds, such as `[tool.asaman.sync]`.
  @Override
  List<OptionSetting> readSettings() {
    return SettingsFiles.beside(settingsLookupPath()).options();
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
            ? VerifyCommandArgumentParser.findProjectTargets(ChangedDependencyFiles.findRoot())
            : toTargets(files);
    throwUsageIf(
        !targets.hasOnlyDependencyFiles(),
        "`asaman review` needs a lock file or a requirements file",
        Hint.of("to check wheels or a virtual environment, use `asaman verify`"));
    return targets;
  }

  @Override
  public Integer call() throws InterruptedException {
    commonOptions.checkUsage();
    reportPrinter.prepare(console);
    acceptOptions.checkUsage(List.of());
    List<Path> roots =
        files.isEmpty()
            ? List.of(ChangedDependencyFiles.findRoot())
            : files.stream().filter(Files::isDirectory).toList();
    Optional<VerifyTargets> main = ExceptionTranslator.tryGet(lockFiles);
    if (main.isEmpty()
        && (roots.size() < files.size() || !ProjectRootFinder.isInRepository(roots.getFirst()))) {
      main = Optional.of(lockFiles.get());
    }
    List<Path> mainFiles = main.map(VerifyTargets::dependencyFiles).orElse(List.of());
    Path directory =
        mainFiles.isEmpty()
            ? roots.getFirst().toAbsolutePath()
            : mainFiles.getFirst().toAbsolutePath().resolveSibling("");
    SinceReference baseline = findBaseline(directory);
    Optional<LocalGitRevision> mergeBase = baseline.findMergeBase(directory);
    Optional<ChangedDependencyFileFinder> finder =
        mergeBase
            .filter(_ -> !roots.isEmpty())
            .map(base -> new ChangedDependencyFileFinder(base, mainFiles));
    if (finder.filter(found -> found.hasFilesIn(roots)).isEmpty()) {
      main = Optional.of(lockFiles.get());
    } else if (main.isPresent()) {
      // Pass the files instead of their directory. For a directory, the review would also warn
      // about requirements files that have not changed.
      main = Optional.of(toTargets(mainFiles));
    }
    boolean isUntouched =
        !acceptOptions.enabled
            && !mainFiles.isEmpty()
            && finder.filter(found -> found.leavesUntouched(mainFiles)).isPresent();
    if (isUntouched) {
      baseline.requireUnambiguousReference(mergeBase.orElseThrow().git());
    }
    return review(
        main,
        isUntouched,
        finder.map(found -> found.find(roots, files.isEmpty())).orElse(ChangedDependencyFiles.NONE),
        baseline);
  }

  private static VerifyTargets toTargets(List<Path> dependencyFiles) {
    return VerifyCommandArgumentParser.parse(
        dependencyFiles.stream().map(Path::toString).toList(), InputStream.nullInputStream());
  }

  /// Reviews the changed files, prints the report and returns the exit code.
  ///
  /// @param main the files from the command line, or by default the root project's lock files. An
  ///   error in one of these aborts the review, whereas it goes on after another unreadable file,
  ///   and fails at the end
  /// @param isMainUntouched whether nothing has changed for `main`, which then need not be read
  private int review(
      Optional<VerifyTargets> main,
      boolean isMainUntouched,
      ChangedDependencyFiles changes,
      SinceReference baseline)
      throws InterruptedException {
    List<Path> mainFiles = main.map(VerifyTargets::dependencyFiles).orElse(List.of());
    List<Path> realMainFiles = mainFiles.stream().map(PathCanonicalizer::resolveParent).toList();
    List<Path> otherFiles =
        changes.files().stream()
            .filter(file -> !realMainFiles.contains(PathCanonicalizer.resolveParent(file)))
            .toList();
    List<Path> allFiles = Stream.concat(mainFiles.stream(), otherFiles.stream()).toList();
    ProjectConfig config = SettingsFiles.withWaivers(settingsLookupPath());
    VerifyCommand.checkSamePolicy(mainFiles.stream(), config);
    if (!commonOptions.quiet && !allFiles.isEmpty()) {
      console.status(
          allFiles.stream()
              .map(Path::toString)
              .collect(Collectors.joining(", ", "comparing ", " with " + baseline)));
    }
    List<UnreviewedFile> leftOut = new ArrayList<>(changes.leftOut());
    ProjectReviews reviews =
        runWithBuildService(
            commonOptions,
            (buildService, progress) -> {
              UpdateReviewService service = new UpdateReviewService();
              ProgressListener listener =
                  ProgressListener.withoutRepeats(event -> showProgress(event, progress));
              List<ProjectReview> results = new ArrayList<>();
              if (main.isPresent() && !isMainUntouched) {
                VerifyTargets targets = main.get().withBaseline(baseline);
                results.add(
                    reviewProject(
                        service, buildService, listener, targets, commonOptions, changes));
              }
              for (Path file : otherFiles) {
                try {
                  VerifyTargets targets = toTargets(List.of(file)).withBaseline(baseline);
                  CommonCommandOptions options = resolveOptionsFor(file);
                  results.add(
                      reviewProject(service, buildService, listener, targets, options, changes));
                } catch (AsamanException e) {
                  leftOut.add(describeUnreadable(file, e));
                }
              }
              return new ProjectReviews(results);
            });
    if (acceptOptions.enabled) {
      reviews.accept(acceptOptions, console);
    }
    // `Gate.decideRelease` gives each file of an update its verdict here. Merging drops no stop.
    List<VerificationRunResult> evaluations = reviews.evaluate();
    VerificationRunResult verification =
        UpdateReviewService.merge(
            evaluations,
            leftOut,
            changes.changedSettings(),
            baseline,
            strict || config.verify().isEnabled(BooleanVerificationSetting.STRICT));
    VerifyCommandLine command =
        new VerifyCommandLine(
            VerifyCommandLine.Subcommand.REVIEW,
            repeatableArguments().withTargets(files.stream().map(Path::toString).toList()),
            Optional.empty(),
            /* isSynced= */ false,
            wheel -> reviews.findAcceptedFindingsFile(evaluations, wheel),
            repeatableArguments().forDiff(reviews.findFilesToDiff(evaluations, verification)));
    VerificationReport report =
        VerificationReport.ofReview(verification, config.settingsFile(), command);
    reportPrinter.print(report, console, commonOptions);
    return verification.passes() ? ExitCode.OK : ExitCode.FAILED;
  }

  /// Passes an event to the progress display. Without `-v`, notes and "downloading" lines are not
  /// printed, because they would clutter the review.
  private void showProgress(ProgressEvent event, ProgressDisplay progress) {
    if (event instanceof ProgressEvent.Note) {
      progress.onEvent(new ProgressEvent.VerboseMessage(event));
    } else if (event instanceof ProgressEvent.Download && !commonOptions.verbose) {
      progress.onEventQuietly(event);
    } else {
      progress.onEvent(event);
    }
  }

  /// Returns the report's entry for a file that could not be reviewed. Rethrows an error that a
  /// retry may fix.
  private static UnreviewedFile describeUnreadable(Path file, AsamanException error) {
    if (!isFaultOfRepository(error.problem(), file)) {
      error.rethrowIfTransient();
    }
    String detail = ProblemFormatter.message(error.problem()).withoutHints().oneLine();
    return new UnreviewedFile(file.toString(), UnreviewedFile.Reason.UNREADABLE, detail);
  }

  /// Returns true if `problem` is about an invalid file inside the git repository, such as an empty
  /// lock file. Returns false for a file elsewhere, such as in asaman's cache.
  private static boolean isFaultOfRepository(Problem problem, Path dependencyFile) {
    Path repository =
        PathCanonicalizer.of(
            ProjectRootFinder.ancestorsInRepository(dependencyFile.resolveSibling("")).getLast());
    return problem.rootCause() instanceof Problem.BadFile(String file, _, _)
        && ExceptionTranslator.tryParse(() -> Path.of(file))
            .filter(path -> PathCanonicalizer.resolveParent(path).startsWith(repository))
            .isPresent();
  }

  private ProjectReview reviewProject(
      UpdateReviewService service,
      WheelBuildService engine,
      ProgressListener listener,
      VerifyTargets targets,
      CommonCommandOptions options,
      ChangedDependencyFiles changes)
      throws InterruptedException {
    Path file = targets.dependencyFiles().getFirst();
    VerificationPolicy policy =
        new VerificationPolicy(
            WheelMatchLevel.COMPILED,
            SettingsFiles.forChecksOf(file)
                .verify()
                .withFlagIf(BooleanVerificationSetting.STRICT, strict));
    BuildRequest request =
        options.createRequest(targets.dependencyFiles(), RemoteServerOptions.NONE);
    CheckFactory checks = new CheckFactory(engine, request, listener);
    try (WheelBuildService.RebuildSession session =
        engine.openRebuildSession(
            request,
            LockedReleaseFinder.ALL_GROUPS_AND_EXTRAS,
            VerificationPythonFinder.Scope.TARGET_OR_DEFAULT,
            listener)) {
      return new ProjectReview(
          service.review(
              targets,
              checks.createSession(session),
              checks.createUpdateCheck(session.index(), /* builders= */ List::of, policy.config()),
              allPlatforms,
              changes.locksOfChangedManifests()),
          policy);
    }
  }

  /// Returns the options for reviewing `file`: those that the user typed, plus the settings of the
  /// project that contains `file`. The root project's settings are left out.
  private CommonCommandOptions resolveOptionsFor(Path file) {
    CommonCommandOptions options = new CommonCommandOptions();
    CommandSpec fields = CommandSpec.forAnnotatedObject(options);
    for (OptionSpec typed : parseResult().matchedOptionsSet()) {
      Optional.ofNullable(fields.findOption(typed.longestName()))
          .ifPresent(field -> field.setValue(typed.getValue()));
    }
    ProjectConfig config = SettingsFiles.beside(ProjectDependencyFiles.settingsLookupPath(file));
    try {
      SettingsBinder.bind(selectSettings(config.options()), fields);
    } catch (IllegalArgumentException e) {
      throw AsamanException.badFile(file, "its project has an invalid setting: " + e.getMessage());
    }
    return options;
  }

  private SinceReference findBaseline(Path directory) {
    Hint sinceHint = Hint.of("pass a Git revision or an older lock file, as in `--since main`");
    throwUsageIf(reference.filter(String::isBlank).isPresent(), "`--since` is empty", sinceHint);
    try {
      Optional<String> base =
          reference.or(() -> LocalGitRevision.findDefaultBranch(directory, console.environment()));
      throwUsageIf(
          base.isEmpty(),
          "this clone has no default branch, such as origin/main",
          Hint.command(
              "if the branch is `main` and the clone is shallow, run",
              "git",
              "fetch",
              "origin",
              "main:refs/remotes/origin/main"));
      return new SinceReference(base.orElseThrow(), console.environment());
    } catch (AsamanException e) {
      Message message = Message.of("cannot tell which updates are new");
      throw AsamanException.usage(
          ProjectRootFinder.isInRepository(directory)
              ? message.withCause(ProblemFormatter.message(e.problem())).withHints(sinceHint)
              : message
                  .withCause("the project is not in a Git repository")
                  .withHints(
                      Hint.of("pass an older copy of the lock file, as in `--since uv.lock.old`")));
    }
  }
}
