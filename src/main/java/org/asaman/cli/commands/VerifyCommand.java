package org.asaman.cli.commands;

import static org.asaman.cli.commands.CommonCommandOptions.rejectConflict;
import static org.asaman.formats.problem.AsamanException.throwUsageIf;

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
import org.asaman.build.plan.buildrecord.RecordedBuild;
import org.asaman.build.request.RemoteServerOptions;
import org.asaman.build.service.WheelBuildService;
import org.asaman.check.input.AvailableWheelInventory;
import org.asaman.check.input.PublishedDistributionFetcher;
import org.asaman.check.input.SinceReference;
import org.asaman.check.input.VerifyCommandArgumentParser;
import org.asaman.check.input.VerifyTargets;
import org.asaman.check.input.venv.VirtualEnvironment;
import org.asaman.check.result.VerificationScope;
import org.asaman.check.result.WheelVerificationResult;
import org.asaman.check.result.policy.ObsoleteAllowlistEntry;
import org.asaman.check.result.policy.VerificationPolicy;
import org.asaman.check.result.policy.VerificationRunResult;
import org.asaman.check.result.recipe.RebuildRecipe;
import org.asaman.cli.terminal.AsamanVersion;
import org.asaman.cli.terminal.CommandHelpFormatter;
import org.asaman.cli.terminal.ExitCode;
import org.asaman.cli.terminal.ProgressDisplay;
import org.asaman.cli.terminal.ReportFileWriter;
import org.asaman.evidence.TrustedAttestationFetcher;
import org.asaman.evidence.VerificationAttestationWriter;
import org.asaman.formats.applock.GroupAndExtraSelection;
import org.asaman.formats.applock.PackageInstallFilter;
import org.asaman.formats.config.BooleanVerificationSetting;
import org.asaman.formats.config.OptionSetting;
import org.asaman.formats.config.PackageSettingsFile;
import org.asaman.formats.config.ProjectConfig;
import org.asaman.formats.config.TrustedBuildersConfig;
import org.asaman.formats.config.VerificationResultLabel;
import org.asaman.formats.evidence.SigningKey;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.ExceptionTranslator;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.problem.Message;
import org.asaman.formats.problem.SkippedOnlineChecks;
import org.asaman.formats.problem.SyncedProjectHints;
import org.asaman.formats.project.PathCanonicalizer;
import org.asaman.formats.project.ProjectDependencyFiles;
import org.asaman.formats.requirements.Hash;
import org.asaman.formats.requirements.PipedInputBuffer;
import org.asaman.formats.requirements.PortablePath;
import org.asaman.host.concurrent.Lazy;
import org.asaman.host.event.SkippedCheckCollector;
import org.asaman.host.files.SettingsFiles;
import org.asaman.host.index.FileHasher;
import org.asaman.rebuild.service.VerifyOptions;
import org.asaman.rebuild.service.WheelVerificationService;
import org.asaman.rebuild.service.WhenToRebuildWheelLocally;
import org.asaman.report.VerificationFixSuggester;
import org.asaman.report.VerificationReport;
import org.asaman.report.VerifyCommandLine;
import org.asaman.sync.read.ProjectFinder;
import org.asaman.sync.read.ProjectLayout;
import org.asaman.sync.read.SyncOutputFolder;
import org.asaman.sync.read.UvSettings;
import org.asaman.sync.verifiedfile.VerifiedComments;
import org.asaman.sync.verify.ProjectVerifier;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// Implements `asaman verify`, which checks that wheels match their sdists and, optionally, their
/// git repositories.
@Command(
    name = "verify",
    customSynopsis = "asaman verify [TARGET...] [OPTIONS]",
    header = "Check that wheels match their source distributions.",
    description =
        "Rebuilds each published wheel from its source distribution (sdist) and compares"
            + " the two. With `--repository`, also compares the sdist with its Git repository.",
    exitCodeList = {
      "0:every wheel passed (see `--require`)",
      "1:at least one wheel failed verification"
    },
    footer = {
      "asaman verify                 verify the packages in your lock file",
      "asaman verify --quick         check them in seconds, without building",
      "asaman verify --accept        review the findings, and accept harmless ones",
      "asaman verify six==1.16.0     verify one release",
      "asaman verify .venv           verify what is installed, and find later edits"
    })
public class VerifyCommand extends AbstractCliCommand {

  @Parameters(
      paramLabel = "TARGET",
      arity = "0..*",
      description =
          "A lock or requirements file, project directory, script, NAME or NAME==VERSION,"
              + " wheel, directory of wheels, virtual environment, or - for requirements on"
              + " standard input (default: the lock or requirements file in the current"
              + " directory). A source distribution is compared with the wheels of its release.")
  List<String> targets = List.of();

  @Option(
      names = "--quick",
      description =
          "Compare each wheel with its source distribution without building. Needs no sandbox.")
  boolean quick;

  @Option(
      names = "--repository",
      description =
          "Also compare each release with a commit in its source repository. Requires Git.")
  boolean compareWithRepository;

  @Option(
      names = "--check-updates",
      description = "With `--since`, also check each update as `asaman review` does.")
  boolean checkUpdates;

  @Option(
      names = "--all-platforms",
      description =
          "Also compare the wheels for other platforms and Python versions, without"
              + " building them.")
  boolean allPlatforms;

  @Option(
      names = "--require",
      paramLabel = "RESULT",
      description =
          "The weakest result that passes: match (same bytes), repacked (harmless"
              + " differences), equivalent (proven machine code) or compiled (unproven, the"
              + " default).")
  Optional<String> requiredResultName = Optional.empty();

  @Option(
      names = "--strict",
      description =
          "Also fail on notes (minor findings), and on generated files of an update. After a"
              + " rebuild, the wheel must install exactly what its source builds.")
  boolean strict;

  @Option(
      names = "--bundle",
      paramLabel = "FILE",
      description =
          "Verify the wheels of a synced project offline, from a file that `asaman bundle`"
              + " created. The report lists what this cannot confirm.")
  Optional<Path> bundle = Optional.empty();

  @Option(
      names = "--bundle-hash",
      paramLabel = "HASH",
      description =
          "The hash that `asaman bundle` printed, as sha256:DIGEST. Without it, `--bundle` fails"
              + " if only the build lock vouches for a build tool.")
  Optional<String> bundleHash = Optional.empty();

  @Mixin VerifyMachineCodeOption machineCodeOption = new VerifyMachineCodeOption();
  @Mixin DependencyGroupsAndExtrasOptions selectionOptions = new DependencyGroupsAndExtrasOptions();

  @Option(names = "--no-dev", description = "Do not verify the `dev` dependency group by default.")
  boolean noDev;

  @Mixin AcceptFindingsOptions acceptOptions = new AcceptFindingsOptions();

  @Option(
      names = "--since",
      paramLabel = "REF",
      description = "Only verify files added since this Git revision or older lock file.")
  Optional<String> since = Optional.empty();

  @Mixin VerificationReportPrinter reportPrinter = new VerificationReportPrinter();

  @Mixin AttestationSigningOptions signingOptions = new AttestationSigningOptions();

  @Option(
      names = "--rebuild",
      order = CommandHelpFormatter.ADVANCED_SECTION,
      description =
          "Rebuild every wheel locally, even if enough trusted builders have signed a"
              + " result for it.")
  boolean alwaysRebuild;

  @Option(
      names = "--no-rebuild",
      order = CommandHelpFormatter.ADVANCED_SECTION,
      description =
          "Do not rebuild. Rely on the signed results of the builders in `[tool.asaman.trust]`.")
  boolean noRebuild;

  @Option(
      names = "--recipes",
      paramLabel = "DIR",
      order = CommandHelpFormatter.ADVANCED_SECTION,
      description =
          "Save how each wheel was rebuilt in this directory, as NAME.recipe.json. Pass"
              + " such a file as TARGET to repeat the rebuild on another machine.")
  Optional<Path> recipeDirectory = Optional.empty();

  @Option(
      names = "--tries",
      paramLabel = "N",
      defaultValue = "" + VerifyOptions.DEFAULT_MAX_BUILD_ATTEMPTS,
      order = CommandHelpFormatter.ADVANCED_SECTION,
      description = "Try up to N ways to build each wheel (default: ${DEFAULT-VALUE}).")
  int maxBuildAttempts = VerifyOptions.DEFAULT_MAX_BUILD_ATTEMPTS;

  @Option(
      names = "--wheels",
      paramLabel = "DIR|KIND",
      description =
          "DIR: compare a virtual environment with your own wheels in this directory. KIND:"
              + " select the published wheels to verify: best (all that an installer could pick"
              + " here, the default), pure (platform-independent) or native (specific to this"
              + " platform).")
  String wheelKindOrDirectory = "best";

  @Mixin CommonCommandOptions commonOptions = new CommonCommandOptions();

  @Override
  protected void adaptSharedOptions() {
    adaptOptionsForPublishedWheels();
    setOptionDescription("--verbose", "Show every difference.");
  }

  /// The directories of locally built wheels, keyed by the command-line argument that selects them.
  private final Supplier<Map<String, List<SyncOutputFolder>>> outputDirectoriesByTarget =
      new Lazy<>(() -> {
        Map<String, List<SyncOutputFolder>> directoriesByTarget = new LinkedHashMap<>();
        targets.stream()
            .filter(target -> !target.matches("(?s).*[<>=|*?\"\\p{Cc}].*"))
            .forEach(
                target -> directoriesByTarget.put(target, SyncOutputFolder.find(Path.of(target))));
        return directoriesByTarget;
      });

  private List<SyncOutputFolder> listOutputDirectories() {
    Set<Path> seenPaths = new HashSet<>();
    return outputDirectoriesByTarget.get().values().stream()
        .flatMap(List::stream)
        .filter(outputDirectory -> seenPaths.add(PathCanonicalizer.of(outputDirectory.folder())))
        .toList();
  }

  private Stream<SyncOutputFolder> listSyncOutputDirectories() {
    return listOutputDirectories().stream().filter(SyncOutputFolder::isSynced);
  }

  private boolean hasSyncOutputDirectory() {
    return listSyncOutputDirectories().findAny().isPresent();
  }

  /// Returns the positional arguments, except for the output directories of `asaman sync`, which
  /// `ProjectVerifier` checks.
  private List<String> listTargetsExceptSyncOutputs() {
    return targets.stream()
        .filter(target ->
            outputDirectoriesByTarget.get().getOrDefault(target, List.of()).stream()
                .noneMatch(SyncOutputFolder::isSynced))
        .toList();
  }

  private Path defaultSettingsLookupPath() {
    return listSyncOutputDirectories()
        .findFirst()
        .map(SyncOutputFolder::settings)
        .orElse(Path.of("pyproject.toml"));
  }

  @Override
  List<OptionSetting> readSettings() {
    // Ignore `[tool.asaman.sync]`, which configures local builds and does not apply to published
    // wheels.
    return SettingsFiles.beside(settingsLookupPath()).options();
  }

  private Path settingsLookupPath() {
    return listTargetsExceptSyncOutputs().stream()
        .filter(name -> !name.endsWith(".whl") && !name.endsWith(RebuildRecipe.FILE_SUFFIX))
        .filter(name -> !VerifyCommandArgumentParser.isSdist(name))
        .map(Path::of)
        .flatMap(path ->
            Files.isDirectory(path)
                ? VerifyCommandArgumentParser.findDependencyFiles(path).stream()
                : Stream.of(path))
        .filter(path -> Files.isRegularFile(path) && !PipedInputBuffer.isPipe(path))
        .findFirst()
        .map(ProjectDependencyFiles::resolveDependencyFile)
        .map(ProjectDependencyFiles::settingsLookupPath)
        .orElseGet(this::defaultSettingsLookupPath);
  }

  @Override
  public Integer call() throws InterruptedException {
    commonOptions.checkUsage();
    checkConflictingOptions();
    reportPrinter.prepare(console);
    throwUsageIf(maxBuildAttempts < 1, "`--tries` must be at least 1, but is " + maxBuildAttempts);
    Optional<VerificationResultLabel> requiredResult = parseRequiredResult();
    acceptOptions.checkUsage(targets);
    bundle.ifPresent(this::checkBundleUsage);
    if (hasSyncOutputDirectory() || targets.stream().anyMatch(VerifyCommand::isSyncedWheel)) {
      console.suggestSyncCommandInHints();
    }
    VerificationPlan plan = createPlan(parseTargets(), requiredResult);
    if (!plan.config().syncConfigs().isEmpty()) {
      console.suggestSyncCommandInHints();
    }
    if (!quick) {
      machineCodeOption.checkEnabledIfRequired(plan.options().policy());
    }
    ResultWithTargets result =
        runWithBuildService(commonOptions, (service, progress) -> verify(plan, service, progress));
    recipeDirectory.ifPresent(directory -> writeRecipes(result.verification(), directory));
    VerificationRunResult verification =
        acceptOptions.enabled ? acceptFindings(plan, result) : result.verification();
    printReport(plan, verification);
    return verification.passes() ? ExitCode.OK : ExitCode.FAILED;
  }

  /// Returns true if the command-line argument names a wheel in an output directory of `asaman
  /// sync`.
  private static boolean isSyncedWheel(String argument) {
    return argument.endsWith(".whl")
        && PortablePath.parse(argument)
            .flatMap(wheel ->
                ExceptionTranslator.tryGet(
                    () -> SyncOutputFolder.find(wheel.toAbsolutePath().resolveSibling(""))))
            .orElse(List.of())
            .stream()
            .anyMatch(SyncOutputFolder::isSynced);
  }

  private void checkConflictingOptions() {
    throwUsageIf(bundleHash.isPresent() && bundle.isEmpty(), "`--bundle-hash` requires `--bundle`");
    throwUsageIf(
        checkUpdates && since.isEmpty(),
        "`--check-updates` requires `--since`",
        Hint.of("name the revision before the update, as in `--since origin/main`"));
    rejectConflict(
        quick && signingOptions.keyFile.isPresent(),
        "`--sign` requires a rebuild, but `--quick` builds nothing");
    rejectConflict(
        quick && (alwaysRebuild || noRebuild || recipeDirectory.isPresent()),
        "`--quick` cannot be combined with `--rebuild`, `--no-rebuild` or `--recipes`");
    throwUsageIf(
        allPlatforms && (noRebuild || signingOptions.keyFile.isPresent()),
        "`--all-platforms` cannot be combined with `--no-rebuild` or `--sign`",
        Hint.of("check the other platforms in a separate run, with `--all-platforms --quick`"));
    rejectConflict(
        quick && machineCodeOption.enabled,
        "`--machine-code` requires a rebuild, but `--quick` builds nothing");
  }

  private void checkBundleUsage(Path file) {
    throwUsageIf(
        targets.isEmpty() || !listTargetsExceptSyncOutputs().isEmpty(),
        "`--bundle` can only verify the wheel directory of a synced project",
        Hint.command("to verify that, run", "asaman", "verify", "wheels", "--bundle", file));
    rejectConflict(
        signingOptions.keyFile.isPresent(),
        "`--sign` cannot be combined with `--bundle`, which proves less");
    throwUsageIf(
        compareWithRepository || machineCodeOption.enabled,
        "`--repository` and `--machine-code` need a network, but `--bundle` is offline",
        Hint.of("remove them, or `--bundle`"));
    BundleCommand.requireExists(file);
    if (bundleHash.isPresent()) {
      Hash expected =
          ExceptionTranslator.parse(
              () -> Hash.parse(bundleHash.get()),
              reason ->
                  AsamanException.usage(
                      Message.of("invalid value for `--bundle-hash`").withCause(reason)));
      FileHasher.verify(file.toString(), file, List.of(expected));
    }
  }

  private Optional<VerificationResultLabel> parseRequiredResult() {
    Optional<VerificationResultLabel> requiredResult =
        VerificationResultLabel.validForRequire().stream()
            .filter(label -> requiredResultName.equals(Optional.of(label.toString())))
            .findFirst();
    throwUsageIf(
        requiredResultName.isPresent() && requiredResult.isEmpty(),
        "invalid value '" + requiredResultName.orElse("") + "' for `--require`",
        Hint.of(
            VerificationResultLabel.validForRequire().stream()
                .map(VerificationResultLabel::toString)
                .collect(Collectors.joining(", ", "use one of: ", ""))));
    return requiredResult;
  }

  /// The validated inputs of one `asaman verify` run.
  ///
  /// @param localWheels the locally built wheels in the `--wheels` directory
  /// @param baseline the git revision or older lock file passed to `--since`
  /// @param projectFile the project's lock file, requirements file or `pyproject.toml`
  private record VerificationPlan(
      VerifyTargets targets,
      Optional<AvailableWheelInventory> localWheels,
      Optional<SinceReference> baseline,
      Path projectFile,
      ProjectConfig config,
      Optional<SigningKey> key,
      AcceptedFindingsStore acceptedFindings,
      VerifyOptions options) {}

  private VerificationPlan createPlan(
      VerifyTargets parsedTargets, Optional<VerificationResultLabel> requiredResult) {
    Optional<PublishedDistributionFetcher.WheelFilter> wheelFilter =
        Stream.of(PublishedDistributionFetcher.WheelFilter.values())
            .filter(candidate -> candidate.name().equalsIgnoreCase(wheelKindOrDirectory))
            .findFirst();
    Optional<AvailableWheelInventory> localWheels =
        wheelFilter.isPresent() ? Optional.empty() : Optional.of(scanLocalWheels(parsedTargets));
    Optional<SinceReference> baseline = resolveBaseline(parsedTargets);
    VerifyTargets selectedTargets =
        parsedTargets.dependencyFiles().isEmpty()
            ? parsedTargets
            : baseline.map(parsedTargets::withBaseline).orElse(parsedTargets);
    Path projectFile =
        selectedTargets.dependencyFiles().isEmpty()
            ? defaultSettingsLookupPath()
            : selectedTargets.dependencyFiles().getFirst();
    ProjectConfig config = SettingsFiles.forChecksOf(projectFile);
    checkRebuildMode(config);
    Optional<SigningKey> key = signingOptions.readKey(console);
    checkSamePolicy(
        Stream.concat(
            selectedTargets.dependencyFiles().stream(),
            listSyncOutputDirectories().map(SyncOutputFolder::settings)),
        config);
    // Remove the local signing key from the trusted builders, so that this machine is not counted
    // twice.
    Optional<TrustedBuildersConfig> trustedBuilders =
        config
            .trust()
            .map(builders ->
                key.map(SigningKey::verifyingKey)
                    .map(builders::withoutLocalBuilder)
                    .orElse(builders));
    AcceptedFindingsStore acceptedFindings =
        AcceptedFindingsStore.read(
            selectedTargets,
            projectFile,
            VerificationPolicy.of(
                requiredResult,
                config
                    .verify()
                    .withFlagIf(BooleanVerificationSetting.REPOSITORY, compareWithRepository)
                    .withFlagIf(BooleanVerificationSetting.CHECK_UPDATES, checkUpdates)
                    .withFlagIf(BooleanVerificationSetting.STRICT, strict)));
    VerifyOptions options =
        new VerifyOptions(
            AsamanVersion.nameAndVersion(),
            commonOptions
                .createRequest(selectedTargets.dependencyFiles(), RemoteServerOptions.NONE)
                .withBundle(bundle),
            selectGroupsAndExtras(selectedTargets.dependencyFiles()),
            wheelFilter.orElse(PublishedDistributionFetcher.WheelFilter.BEST),
            quick,
            allPlatforms,
            machineCodeOption.prover(),
            requiredResult.or(config.verify()::require).isPresent(),
            maxBuildAttempts,
            selectRebuildPolicy(),
            trustedBuilders.map(
                trust -> new VerifyOptions.Trust(trust, TrustedAttestationFetcher::new)),
            acceptedFindings.createProjectPolicies(selectedTargets).createSharedPolicy());
    return new VerificationPlan(
        selectedTargets,
        localWheels,
        baseline,
        projectFile,
        config,
        key,
        acceptedFindings,
        options);
  }

  /// Selects what the command line names, and the groups that the installer takes by default.
  private GroupAndExtraSelection selectGroupsAndExtras(List<Path> dependencyFiles) {
    GroupAndExtraSelection named = selectionOptions.toSelection(dependencyFiles, true);
    PackageInstallFilter part = noDev ? PackageInstallFilter.WITHOUT_DEV : PackageInstallFilter.ALL;
    // uv's variables must not take a group out of another installer's lock.
    if (dependencyFiles.size() == 1) {
      part = UvSettings.of(dependencyFiles.getFirst(), console.environment()).narrow(part, named);
    }
    return selectionOptions.clearsGroups()
        ? named
        : named.withDefaultGroupsExcept(part.excludedGroups());
  }

  private Optional<SinceReference> resolveBaseline(VerifyTargets parsedTargets) {
    throwUsageIf(
        since.isPresent() && parsedTargets.dependencyFiles().isEmpty() && !hasSyncOutputDirectory(),
        "`--since` requires a lock file, a requirements file or wheels from `asaman sync`",
        Hint.of("pass the path of a file such as uv.lock or requirements.txt"));
    throwUsageIf(
        since.filter(String::isBlank).isPresent(),
        "`--since` is empty",
        Hint.of("pass a Git revision or an older lock file, such as `--since main`"));
    return since.map(name -> new SinceReference(name, console.environment()));
  }

  private void checkRebuildMode(ProjectConfig config) {
    rejectConflict(alwaysRebuild && noRebuild, "`--rebuild` and `--no-rebuild` cannot be combined");
    throwUsageIf(
        noRebuild && config.trust().isEmpty(),
        "`--no-rebuild` relies on signed results, but no trusted builder is configured",
        Hint.of("remove `--no-rebuild` to rebuild the wheels on this machine"),
        trustedBuilderHint(config.settingsFile()));
  }

  private static Hint trustedBuilderHint(PackageSettingsFile file) {
    String table = String.join(".", file.keyPath("trust"));
    return Hint.snippet(
        "or, to trust a builder, add its details to " + file.path(),
        List.of(
            "[" + table + "]",
            "quorum = 1",
            "[[" + table + ".builder]]",
            "name = \"example\"",
            "key = \"PUBLIC KEY\"",
            "evidence = \"https://evidence.example.org/\""));
  }

  static void checkSamePolicy(Stream<Path> projectFiles, ProjectConfig config) {
    List<String> conflicts =
        projectFiles
            .map(ProjectDependencyFiles::settingsLookupPath)
            .filter(path -> !SettingsFiles.withWaivers(path).hasSameVerifyPolicy(config))
            .map(path -> "the settings differ for " + path)
            .distinct()
            .toList();
    if (!conflicts.isEmpty()) {
      throw AsamanException.usage(
          Message.of("the targets belong to projects with different verification settings")
              .withAbbreviatedDetails(conflicts)
              .withHints(Hint.of("run the command once for each target")));
    }
  }

  /// The verdicts of a run, together with the files and releases that it has verified.
  private record ResultWithTargets(VerificationRunResult verification, VerifyTargets targets) {}

  private ResultWithTargets verify(
      VerificationPlan plan, WheelBuildService service, ProgressDisplay progress)
      throws InterruptedException {
    VerifyTargets selectedTargets = plan.targets();
    if (targets.isEmpty() || targets.stream().map(Path::of).anyMatch(Files::isDirectory)) {
      selectedTargets.dependencyFiles().forEach(file -> progress.note("verifying " + file));
    }
    SkippedCheckCollector listener = new SkippedCheckCollector(progress);
    WheelVerificationService verifier =
        new WheelVerificationService(
            service,
            plan.options(),
            quick && acceptOptions.enabled ? progress::onEventQuietly : listener);
    if (plan.localWheels().isPresent()) {
      return new ResultWithTargets(
          adaptHints(
              verifier.compareVenvWithWheelhouse(
                  selectedTargets.environments().getFirst(), plan.localWheels().get())),
          selectedTargets);
    }
    if (targets.isEmpty() || (isForAudit() && !hasSyncOutputDirectory())) {
      noteOwnWheelsAreSkipped(selectedTargets.dependencyFiles(), progress);
    }
    ProjectVerifier.Result projectResult =
        new ProjectVerifier(service, plan.options(), plan.baseline(), listener)
            .run(listOutputDirectories(), selectedTargets);
    WheelVerificationService.Findings findings =
        verifier.verify(projectResult.targets(), projectResult.synced());
    VerifyTargets resolvedTargets = findings.targets();
    VerificationScope scope = findings.scope();
    if (bundle.isPresent()) {
      SkippedOnlineChecks skipped = listener.result(bundle.get());
      scope = scope.withOffline(bundleHash.isPresent() ? skipped.withKnownHash() : skipped);
    }
    VerificationRunResult finalResult =
        adaptHints(
            plan.acceptedFindings()
                .createProjectPolicies(resolvedTargets)
                .evaluate(findings.results(), scope));
    exportResults(
        service,
        progress,
        finalResult,
        new VerificationAttestationWriter(
            findings.results(),
            projectResult.synced().locallyBuiltWheels(resolvedTargets),
            service.store()),
        plan.config(),
        plan.key());
    return new ResultWithTargets(finalResult, resolvedTargets);
  }

  private void noteOwnWheelsAreSkipped(List<Path> dependencyFiles, ProgressDisplay progress) {
    List<Path> realFiles = dependencyFiles.stream().map(PathCanonicalizer::of).toList();
    for (ProjectLayout layout : ProjectFinder.withTables(Path.of(""))) {
      if (targets.isEmpty() || realFiles.contains(PathCanonicalizer.of(layout.input()))) {
        progress.note(
            "checking the published wheels, not those that `asaman sync` built",
            ownWheelsHint(layout.output()));
        return;
      }
    }
  }

  /// Whether the results go to an auditor. A user who names a synced lock file then gets a note
  /// that the run does not cover the project's own wheels.
  boolean isForAudit() {
    return false;
  }

  Hint ownWheelsHint(Path wheels) {
    return Hint.command("to check your own wheels, run", "asaman", "verify", wheels);
  }

  /// Adapts the hints to a synced project for the outputs that the console does not format, such as
  /// JSON, Markdown and SARIF.
  private VerificationRunResult adaptHints(VerificationRunResult run) {
    return console.isSyncedProject() ? run.mapExplanations(SyncedProjectHints::adapt) : run;
  }

  /// Lets the user accept findings, and returns an updated result in which the accepted findings no
  /// longer count as failures.
  private VerificationRunResult acceptFindings(VerificationPlan plan, ResultWithTargets result) {
    VerifyTargets resolvedTargets = result.targets();
    acceptOptions.updateAcceptedFindings(
        plan.acceptedFindings().createProjectPolicies(resolvedTargets),
        result.verification(),
        console);
    VerificationRunResult verification =
        AcceptedFindingsStore.read(resolvedTargets, plan.projectFile(), plan.options().policy())
            .createProjectPolicies(resolvedTargets)
            .evaluate(result.verification().results(), result.verification().coverage());
    VerificationFixSuggester.createWarnings(createReport(plan, verification, List.of()))
        .forEach(console::warning);
    return verification;
  }

  private void printReport(VerificationPlan plan, VerificationRunResult verification) {
    List<ObsoleteAllowlistEntry> obsoleteEntries =
        plan.localWheels().isPresent()
            ? List.of()
            : ObsoleteAllowlistEntry.findAll(
                plan.config().verify(), verification, plan.targets().dependencyFiles());
    reportPrinter.print(createReport(plan, verification, obsoleteEntries), console, commonOptions);
  }

  private VerificationReport createReport(
      VerificationPlan plan,
      VerificationRunResult verification,
      List<ObsoleteAllowlistEntry> obsoleteEntries) {
    List<VirtualEnvironment> environments = plan.targets().environments();
    VerifyCommandLine command =
        new VerifyCommandLine(
            VerifyCommandLine.Subcommand.VERIFY,
            repeatableArguments().withTargets(targets),
            environments.size() == 1
                ? Optional.of(environments.getFirst().root())
                : Optional.empty(),
            console.isSyncedProject(),
            _ -> AcceptedFindingsStore.resolveFindingsFile(plan.projectFile()),
            plan.baseline().isEmpty()
                ? List.of()
                : repeatableArguments().forDiff(plan.targets().dependencyFiles()));
    return VerificationReport.of(
        verification, obsoleteEntries, plan.config().settingsFile(), command);
  }

  private VerifyTargets parseTargets() {
    VerifyTargets parsed =
        targets.isEmpty()
            ? VerifyCommandArgumentParser.findProjectTargets(Path.of(""))
            : VerifyCommandArgumentParser.parse(listTargetsExceptSyncOutputs(), System.in);
    parsed.wheelsWithRecords().forEach(RecordedBuild::requireValid);
    return parsed;
  }

  private AvailableWheelInventory scanLocalWheels(VerifyTargets selectedTargets) {
    throwUsageIf(
        !Files.isDirectory(Path.of(wheelKindOrDirectory)),
        "invalid value '" + wheelKindOrDirectory + "' for `--wheels`",
        Hint.of("pass an existing directory of wheels, or one of: best, pure, native"));
    throwUsageIf(
        targets.size() != 1 || selectedTargets.environments().size() != 1,
        "`--wheels DIR` requires exactly one virtual environment as the target",
        Hint.command(
            "to check .venv, run", "asaman", "verify", ".venv", "--wheels", wheelKindOrDirectory));
    List<String> conflictingOptions =
        Stream.of(
                Map.entry("--rebuild", alwaysRebuild),
                Map.entry("--no-rebuild", noRebuild),
                Map.entry("--repository", compareWithRepository),
                Map.entry("--all-platforms", allPlatforms),
                Map.entry("--machine-code", machineCodeOption.enabled),
                Map.entry("--accept", acceptOptions.enabled),
                Map.entry("--sign", signingOptions.keyFile.isPresent()),
                Map.entry("--html", reportPrinter.reportWriter.htmlFile.isPresent()),
                Map.entry("--recipes", recipeDirectory.isPresent()))
            .filter(Map.Entry::getValue)
            .map(Map.Entry::getKey)
            .toList();
    if (!conflictingOptions.isEmpty()) {
      // `asaman evidence` always rebuilds, and has no option for that.
      String conflict = isForAudit() ? "asaman evidence" : String.join("`, `", conflictingOptions);
      throw AsamanException.usage(
          Message.of("`--wheels DIR` cannot be used with `" + conflict + "`")
              .withCause("it compares a virtual environment with wheels, and reads no source")
              .withHints(
                  Hint.of(
                      "to check the wheels themselves, pass their directory as the target instead")));
    }
    return AvailableWheelInventory.scan(
        Path.of(wheelKindOrDirectory),
        selectedTargets.environments().getFirst().root(),
        VerifiedComments.readBuiltWheels(
            SyncOutputFolder.verifiedFilesOf(Path.of(wheelKindOrDirectory))));
  }

  /// Exports the verification results as signed attestations, if the user passed `--sign`. `asaman
  /// evidence` overrides this method to write a zip file instead.
  void exportResults(
      WheelBuildService service,
      ProgressDisplay progress,
      VerificationRunResult verification,
      VerificationAttestationWriter attestationWriter,
      ProjectConfig config,
      Optional<SigningKey> key)
      throws InterruptedException {
    if (key.isPresent()) {
      attestationWriter.writeTo(signingOptions.openDirectory(key.get()));
      if (!commonOptions.quiet) {
        console.status("wrote the signed results to " + signingOptions.resolveDirectory());
      }
    }
  }

  private static void writeRecipes(VerificationRunResult verification, Path directory) {
    for (WheelVerificationResult wheel : verification.results()) {
      Optional<RebuildRecipe> recipe = wheel.localRebuild().recipe();
      if (recipe.isPresent()) {
        createDirectory(directory, Hint.of("pass a writable directory with `--recipes`"));
        Path file = directory.resolve(recipe.get().wheel().filename() + RebuildRecipe.FILE_SUFFIX);
        ReportFileWriter.writeFile(file, recipe.get().toFileContent(), "--recipes");
      }
    }
  }

  private WhenToRebuildWheelLocally selectRebuildPolicy() {
    return alwaysRebuild
        ? WhenToRebuildWheelLocally.ALWAYS
        : noRebuild ? WhenToRebuildWheelLocally.NEVER : WhenToRebuildWheelLocally.MISSING;
  }
}
