package org.asaman.apps.cli.commands;

import static org.asaman.formats.problem.AsamanException.throwUsageIf;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.asaman.apps.cli.terminal.AsamanVersion;
import org.asaman.apps.cli.terminal.CommandHelpFormatter;
import org.asaman.apps.cli.terminal.Console;
import org.asaman.apps.cli.terminal.ExitCode;
import org.asaman.apps.cli.terminal.ProgressDisplay;
import org.asaman.apps.cli.terminal.ReportFileWriter;
import org.asaman.apps.report.MustFixFailureHints;
import org.asaman.apps.report.VerificationReport;
import org.asaman.engine.build.output.AvailableWheelInventory;
import org.asaman.engine.host.concurrent.Lazy;
import org.asaman.engine.host.files.UnixFileOwnership;
import org.asaman.engine.service.WheelBuildService;
import org.asaman.engine.service.request.RemoteServerOptions;
import org.asaman.formats.config.BooleanVerificationSetting;
import org.asaman.formats.config.ProjectConfig;
import org.asaman.formats.config.TrustedBuildersConfig;
import org.asaman.formats.config.VerificationResultLabel;
import org.asaman.formats.evidence.SigningKey;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.problem.ShellQuoter;
import org.asaman.formats.project.PathCanonicalizer;
import org.asaman.formats.project.ProjectDependencyFiles;
import org.asaman.formats.requirements.PipedInputBuffer;
import org.asaman.proof.evidence.AttestationFolder;
import org.asaman.proof.input.BaselineRevision;
import org.asaman.proof.input.PublishedDistributionFetcher;
import org.asaman.proof.input.VerifyTargets;
import org.asaman.proof.input.VerifyTargetsParser;
import org.asaman.proof.model.WheelVerificationResult;
import org.asaman.proof.policy.ObsoleteAllowEntry;
import org.asaman.proof.policy.VerificationPolicy;
import org.asaman.proof.policy.VerificationRunResult;
import org.asaman.proof.recipe.RebuildRecipe;
import org.asaman.proof.verify.LocalRebuildPolicy;
import org.asaman.proof.verify.VerificationAttestationWriter;
import org.asaman.proof.verify.VerifyOptions;
import org.asaman.proof.verify.WheelVerificationService;
import org.asaman.sync.read.ProjectFinder;
import org.asaman.sync.read.SyncOutputFolder;
import org.asaman.sync.verified.VerifiedNotes;
import org.asaman.sync.verify.ProjectVerifier;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// `asaman verify`: does the wheel I install match its source?
@Command(
    name = "verify",
    customSynopsis = "asaman verify [TARGET...] [OPTIONS]",
    header = "Check that the wheels you install match their source distributions.",
    description =
        "Rebuilds each published wheel from its source distribution and compares the two. With"
            + " --repository, also compares the source distribution with the project's repository.",
    exitCodeList = {"0:every wheel is as good as --require asks", "1:at least one wheel is worse"},
    footer = {
      "asaman verify                 what your lock or requirements file lists",
      "asaman verify --quick         the same in seconds, without building",
      "asaman verify --accept        read the findings, and decide on them once",
      "asaman verify six==1.16.0",
      "asaman verify .venv           what is installed, and what was changed since"
    })
public class VerifyCommand extends ProgramCommand {

  @Parameters(
      paramLabel = "TARGET",
      arity = "0..*",
      description =
          "A lock or requirements file, a project folder, a script, NAME or NAME==VERSION, a wheel, a folder of"
              + " wheels, a virtual environment, or - to read requirements from standard input"
              + " (default: the lock or requirements file in this folder).")
  List<String> targets = List.of();

  @Option(
      names = {"-r", "--requirement"},
      paramLabel = "FILE",
      hidden = true)
  List<String> requirements = List.of();

  @Option(
      names = "--quick",
      description =
          "Compare each wheel with its source distribution, and build nothing. Needs no sandbox.")
  boolean quick;

  @Option(
      names = "--repository",
      description = "Also compare each release with a commit of its repository. Uses git.")
  boolean repository;

  @Option(
      names = "--all-platforms",
      description = "Also compare the wheels for other systems and Pythons, without a build.")
  boolean allPlatforms;

  @Option(
      names = "--require",
      paramLabel = "RESULT",
      description =
          "The worst result that passes: match, repacked, equivalent or compiled (the default).")
  Optional<String> require = Optional.empty();

  @Option(
      names = "--strict",
      description =
          "Fail on notes too. After a rebuild, the wheel must install exactly what its source builds.")
  boolean strict;

  @Mixin VerifyMachineCodeOption machineCode = new VerifyMachineCodeOption();
  @Mixin GroupAndExtraOptions selection = new GroupAndExtraOptions();

  @Mixin AcceptFindingsOptions accept = new AcceptFindingsOptions();
  @Mixin BaselineRevisionOption since = new BaselineRevisionOption();

  @Mixin VerificationReportPrinter report = new VerificationReportPrinter();
  @Mixin ReportFileWriter files = new ReportFileWriter();

  @Mixin AttestationSigningOptions evidence = new AttestationSigningOptions();

  @Option(
      names = "--rebuild",
      order = CommandHelpFormatter.RARE,
      description = "Rebuild every wheel here, even if enough builders that you trust agree on it.")
  boolean rebuild;

  @Option(
      names = {"--no-rebuild", "--offline"},
      order = CommandHelpFormatter.RARE,
      description =
          "Rebuild nothing here: only the signed results of builders that you trust count.")
  boolean noRebuild;

  @Option(
      names = "--recipes",
      paramLabel = "DIR",
      order = CommandHelpFormatter.RARE,
      description =
          "Write down how each wheel was rebuilt, as NAME.recipe.json. Name such a file as TARGET to"
              + " rebuild the wheel on another machine.")
  Optional<Path> recipes = Optional.empty();

  @Option(
      names = "--tries",
      paramLabel = "N",
      defaultValue = "" + VerifyOptions.TRIES,
      order = CommandHelpFormatter.RARE,
      description = "Try up to N ways to build each wheel (default: ${DEFAULT-VALUE}).")
  int tries = VerifyOptions.TRIES;

  @Option(
      names = "--wheels",
      paramLabel = "DIR|KIND",
      description =
          "Compare a virtual environment with your own wheels in this folder. Or choose the published wheels:"
              + " best (the default) means all that an installer could take here, pure those for every platform, native those for this one.")
  String wheels = "best";

  @Mixin CommonCommandOptions common = new CommonCommandOptions();

  /// Without the options whose values this finds out for each wheel, and with its own meaning of
  /// others.
  @Override
  public CommandLine in(Console caller) {
    CommandLine commandLine = forHostedWheels(super.in(caller));
    describe(commandLine.getCommandSpec(), "--verbose", "Show everything that differs.");
    return commandLine;
  }

  static CommandLine forHostedWheels(CommandLine commandLine) {
    CommandSpec command = without(commandLine, "--sde", "--no-hash").getCommandSpec();
    describe(
        command,
        "--as-of",
        "Start with build tools released before this date (default: the day each wheel was uploaded).");
    describe(
        command,
        "--python",
        "Verify the wheels for this Python: a version such as 3.12, or a path (default: the project's, or python3). Others are tried too.");
    return commandLine;
  }

  private static void describe(CommandSpec command, String name, String description) {
    OptionSpec option = command.findOption(name);
    command.remove(option);
    command.addOption(option.toBuilder().description(description).build());
  }

  /// The targets that are the output folder of a project with generated files.
  private final Supplier<Map<String, List<SyncOutputFolder>>> folders =
      new Lazy<>(() -> {
        Map<String, List<SyncOutputFolder>> found = new LinkedHashMap<>();
        targets.stream()
            .filter(word -> !word.matches("(?s).*[<>=|*?\"\\p{Cc}].*"))
            .forEach(word -> found.put(word, SyncOutputFolder.find(Path.of(word))));
        return found;
      });

  private List<SyncOutputFolder> generated() {
    Set<Path> seen = new HashSet<>();
    return folders.get().values().stream()
        .flatMap(List::stream)
        .filter(one -> seen.add(PathCanonicalizer.of(one.folder())))
        .toList();
  }

  private Stream<SyncOutputFolder> synced() {
    return generated().stream().filter(SyncOutputFolder::isSynced);
  }

  /// The targets that no plan covers.
  private List<String> unplanned() {
    return targets.stream()
        .filter(word ->
            folders.get().getOrDefault(word, List.of()).stream()
                .noneMatch(SyncOutputFolder::isSynced))
        .toList();
  }

  private Path usualSettings() {
    return synced().findFirst().map(SyncOutputFolder::settings).orElse(Path.of("pyproject.toml"));
  }

  /// Sync's table says nothing of published wheels.
  @Override
  public List<String> defaults() {
    return UnixFileOwnership.readConfigBeside(project().orElseThrow()).options();
  }

  @Override
  public Optional<Path> project() {
    return Stream.of(unplanned(), requirements)
        .flatMap(List::stream)
        .filter(name -> !name.endsWith(".whl") && !name.endsWith(RebuildRecipe.SUFFIX))
        .map(Path::of)
        .flatMap(path ->
            Files.isDirectory(path) ? VerifyTargetsParser.filesOf(path).stream() : Stream.of(path))
        .filter(path -> Files.isRegularFile(path) && !PipedInputBuffer.isPipe(path))
        .findFirst()
        .map(ProjectDependencyFiles::resolveDependencyFile)
        .map(ProjectDependencyFiles::settingsLookupPath)
        .or(() -> Optional.of(usualSettings()));
  }

  @Override
  public Integer call() throws InterruptedException {
    common.checkUsage();
    checkConflictingOptions();
    report.checkUsage(files);
    files.prepare(console);
    throwUsageIf(tries < 1, "--tries " + tries + " is too few", Hint.of("use 1 or more"));
    Optional<VerificationResultLabel> required = parseRequire();
    checkRequirementsExist();
    targets = Stream.of(targets, requirements).flatMap(List::stream).toList();
    accept.checkUsage(targets);
    Plan plan = plan(parseTargets(), required);
    if (!quick) {
      machineCode.check(plan.options().policy());
    }
    WheelVerificationService.Result result =
        engine(common, (service, progress) -> verify(plan, service, progress));
    writeRecipes(result.verification().results());
    VerificationRunResult verification =
        accept.enabled ? acceptFindings(plan, result) : result.verification();
    printReport(plan, verification);
    return verification.passes() ? ExitCode.OK : ExitCode.FAILED;
  }

  private void checkConflictingOptions() {
    throwUsageIf(
        quick && evidence.key.isPresent(),
        "--quick builds nothing, so there is no rebuild to sign",
        Hint.of("leave out --sign or --quick"));
    throwUsageIf(
        quick && (rebuild || noRebuild || recipes.isPresent()),
        "--quick cannot be combined with --rebuild, --no-rebuild or --recipes",
        Hint.of("use one"));
    throwUsageIf(
        allPlatforms && (noRebuild || evidence.key.isPresent()),
        "--all-platforms cannot be combined with --no-rebuild or --sign",
        Hint.of("run it separately, with --quick"));
    throwUsageIf(
        quick && machineCode.enabled,
        "--machine-code needs a rebuild, and --quick builds nothing",
        Hint.of("use one"));
  }

  private Optional<VerificationResultLabel> parseRequire() {
    Optional<VerificationResultLabel> required =
        VerificationResultLabel.validForRequire().stream()
            .filter(word -> require.equals(Optional.of(word.toString())))
            .findFirst();
    throwUsageIf(
        require.isPresent() && required.isEmpty(),
        "--require " + require.orElse("") + " is not a result",
        Hint.of(
            VerificationResultLabel.validForRequire().stream()
                .map(VerificationResultLabel::toString)
                .collect(Collectors.joining(", ", "use ", ""))));
    return required;
  }

  private void checkRequirementsExist() {
    for (String file : requirements) {
      throwUsageIf(
          !file.equals("-") && !file.contains("==") && Files.notExists(Path.of(file)),
          "'" + file + "' not found",
          Hint.of("name a lock or requirements file"));
    }
  }

  /// What the command line and the settings ask for, after validation.
  ///
  /// @param ownWheels the content of `--wheels DIR`
  /// @param project the file whose settings apply
  private record Plan(
      VerifyTargets targets,
      Optional<AvailableWheelInventory> ownWheels,
      Optional<BaselineRevision> baseline,
      Path project,
      ProjectConfig config,
      Optional<SigningKey> key,
      AcceptedFindingsStore accepted,
      VerifyOptions options) {}

  private Plan plan(VerifyTargets parsed, Optional<VerificationResultLabel> required) {
    Optional<PublishedDistributionFetcher.Kind> kind =
        Stream.of(PublishedDistributionFetcher.Kind.values())
            .filter(one -> one.name().equalsIgnoreCase(wheels))
            .findFirst();
    Optional<AvailableWheelInventory> ours =
        kind.isPresent() ? Optional.empty() : Optional.of(ownWheels(parsed));
    Optional<BaselineRevision> baseline =
        since.baseline(
            !parsed.files().isEmpty() || synced().findAny().isPresent(), console.environment());
    VerifyTargets named =
        parsed.files().isEmpty() ? parsed : baseline.map(parsed::since).orElse(parsed);
    Path project = named.files().isEmpty() ? usualSettings() : named.files().getFirst();
    ProjectConfig config =
        UnixFileOwnership.readVerifyConfig(ProjectDependencyFiles.settingsLookupPath(project));
    checkRebuildMode(config);
    Optional<SigningKey> key = evidence.key(console);
    checkSamePolicy(named, config);
    // Who signs here counts already.
    Optional<TrustedBuildersConfig> trust =
        config
            .trust()
            .map(all -> key.map(own -> all.withoutLocalBuilder(own.verifyingKey())).orElse(all));
    AcceptedFindingsStore accepted =
        AcceptedFindingsStore.read(
            named,
            project,
            VerificationPolicy.of(
                required,
                config
                    .verify()
                    .withFlagIf(BooleanVerificationSetting.REPOSITORY, repository)
                    .withFlagIf(BooleanVerificationSetting.STRICT, strict)));
    VerifyOptions options =
        new VerifyOptions(
            AsamanVersion.text(),
            common.request(named.files(), RemoteServerOptions.NONE),
            selection.of(named.files(), true),
            kind.orElse(PublishedDistributionFetcher.Kind.BEST),
            quick,
            allPlatforms,
            machineCode.enabled,
            required.or(config.verify()::require).isPresent(),
            tries,
            when(),
            trust,
            accepted.projects(named).shared());
    return new Plan(named, ours, baseline, project, config, key, accepted, options);
  }

  private void checkRebuildMode(ProjectConfig config) {
    throwUsageIf(
        rebuild && noRebuild, "--rebuild and --no-rebuild cannot be combined", Hint.of("use one"));
    throwUsageIf(
        noRebuild && config.trust().isEmpty(),
        "--no-rebuild needs builders that you trust",
        Hint.of("name them in [tool.asaman.trust]"));
  }

  private void checkSamePolicy(VerifyTargets named, ProjectConfig config) {
    throwUsageIf(
        Stream.concat(named.files().stream(), synced().map(SyncOutputFolder::settings))
            .map(ProjectDependencyFiles::settingsLookupPath)
            .map(UnixFileOwnership::readVerifyConfig)
            .anyMatch(other -> !other.hasSameVerifyPolicy(config)),
        "the files have different settings of what is good enough",
        Hint.of("verify them one by one"));
  }

  private WheelVerificationService.Result verify(
      Plan plan, WheelBuildService service, ProgressDisplay progress) throws InterruptedException {
    VerifyTargets named = plan.targets();
    if (targets.isEmpty() || targets.stream().map(Path::of).anyMatch(Files::isDirectory)) {
      named.files().forEach(file -> progress.note("verifying " + file));
    }
    WheelVerificationService verifier =
        new WheelVerificationService(
            service, plan.options(), quick && accept.enabled ? progress::count : progress);
    if (plan.ownWheels().isPresent()) {
      return new WheelVerificationService.Result(
          verifier.compare(named.environments().getFirst(), plan.ownWheels().get()), named);
    }
    if (targets.isEmpty()) {
      ProjectFinder.withTables(Path.of("")).stream()
          .findFirst()
          .ifPresent(layout ->
              progress.note(
                  "this checks the published wheels; to check your own, run asaman verify "
                      + ShellQuoter.quote(layout.output())));
    }
    ProjectVerifier.Result outputs =
        new ProjectVerifier(service, plan.options(), plan.baseline(), progress)
            .run(generated(), named);
    WheelVerificationService.Result checked = verifier.verify(outputs.targets(), outputs.synced());
    VerifyTargets resolved = checked.targets();
    VerificationRunResult done = plan.accepted().projects(resolved).decide(checked.verification());
    finish(
        service,
        progress,
        done,
        new VerificationAttestationWriter(
            done.results(), resolved.ownWheels(outputs.synced()), service.store()),
        plan.key());
    return new WheelVerificationService.Result(done, resolved);
  }

  private void writeRecipes(List<WheelVerificationResult> results) {
    recipes.ifPresent(folder ->
        results.forEach(
            wheel -> wheel.attempt().recipe().ifPresent(recipe -> write(recipe, folder))));
  }

  /// Lets the user accept findings, and decides again with the updated files.
  private VerificationRunResult acceptFindings(Plan plan, WheelVerificationService.Result result) {
    VerifyTargets resolved = result.targets();
    accept.run(plan.accepted().projects(resolved), result.verification(), console);
    VerificationRunResult verification =
        AcceptedFindingsStore.read(resolved, plan.project(), plan.options().policy())
            .projects(resolved)
            .decide(result.verification());
    MustFixFailureHints.of(VerificationReport.of(verification)).forEach(console::status);
    return verification;
  }

  private void printReport(Plan plan, VerificationRunResult verification) {
    report.print(
        VerificationReport.of(
            verification,
            plan.ownWheels().isPresent()
                ? List.of()
                : ObsoleteAllowEntry.in(
                    plan.config().verify(), verification, plan.targets().files())),
        console,
        common,
        files);
  }

  private VerifyTargets parseTargets() {
    return targets.isEmpty()
        ? VerifyTargetsParser.parseProject(Path.of(""))
        : VerifyTargetsParser.parse(unplanned(), System.in);
  }

  private AvailableWheelInventory ownWheels(VerifyTargets named) {
    throwUsageIf(
        !Files.isDirectory(Path.of(wheels)),
        "--wheels " + wheels + " is neither a folder nor best, pure or native",
        Hint.of("name the folder of your wheels"));
    throwUsageIf(
        targets.size() != 1 || named.environments().size() != 1,
        "--wheels DIR is for one virtual environment",
        Hint.of("run asaman verify .venv --wheels " + wheels));
    throwUsageIf(
        rebuild
            || noRebuild
            || repository
            || allPlatforms
            || machineCode.enabled
            || accept.enabled
            || evidence.key.isPresent()
            || files.html.isPresent()
            || recipes.isPresent(),
        "--wheels DIR compares with no source, so it has no rebuild, repository, page or evidence, and nothing to accept",
        Hint.of("to check the wheels themselves, name their folder in another run"));
    return AvailableWheelInventory.scan(
        Path.of(wheels),
        named.environments().getFirst().root(),
        VerifiedNotes.noted(
            ProjectDependencyFiles.glob(
                Path.of(wheels).resolve("..").normalize(), "verified-*.txt")));
  }

  /// What is done with the results while the engine is at hand.
  void finish(
      WheelBuildService service,
      ProgressDisplay progress,
      VerificationRunResult verification,
      VerificationAttestationWriter results,
      Optional<SigningKey> key)
      throws InterruptedException {
    key.ifPresent(_ -> {
      results.writeTo(
          new AttestationFolder(evidence.folder(), AttestationSigningOptions.author(key)));
      if (!common.quiet) {
        console.status("the signed results are in " + evidence.folder());
      }
    });
  }

  private static void write(RebuildRecipe recipe, Path folder) {
    try {
      Files.createDirectories(folder);
    } catch (IOException e) {
      throw AsamanException.badFile(folder, "cannot be made", e, Hint.of("name another --recipes"));
    }
    ReportFileWriter.write(
        folder.resolve(recipe.wheel().filename() + RebuildRecipe.SUFFIX),
        recipe.text(),
        "--recipes");
  }

  private LocalRebuildPolicy when() {
    return rebuild
        ? LocalRebuildPolicy.ALWAYS
        : noRebuild ? LocalRebuildPolicy.NEVER : LocalRebuildPolicy.MISSING;
  }
}
