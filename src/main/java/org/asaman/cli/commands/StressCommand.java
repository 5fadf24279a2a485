package org.asaman.cli.commands;

import static org.asaman.formats.problem.AsamanException.throwUsageIf;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.asaman.build.execution.sandbox.SandboxKind;
import org.asaman.build.request.BuildRequest;
import org.asaman.build.request.OutputFolderLayout;
import org.asaman.build.request.RemoteServerOptions;
import org.asaman.cli.terminal.CommandHelpFormatter;
import org.asaman.cli.terminal.ReportFileWriter;
import org.asaman.cli.terminal.ReproducibilityReportPrinter;
import org.asaman.evidence.AttestationDirectory;
import org.asaman.formats.config.OptionSetting;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.evidence.SigningKey;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.problem.Problem;
import org.asaman.formats.toml.TomlTableReader;
import org.asaman.host.cache.CachePolicy;
import org.asaman.host.cache.DiskCacheStore;
import org.asaman.host.pins.BuildLockOptions;
import org.asaman.host.sdist.PyprojectBuildSystem;
import org.asaman.rebuild.reproducibility.BuildConditionVariation;
import org.asaman.rebuild.reproducibility.WheelReproducibilityResult;
import org.asaman.stress.ReproducibilityCheckRunner;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// Implements `asaman stress`, which tests reproducibility by rebuilding wheels under varied
/// conditions, such as a different system time or CPU count.
@Command(
    name = "stress",
    customSynopsis = "asaman stress [TARGET...] [OPTIONS]",
    header = "Test whether wheels build reproducibly.",
    description =
        "Rebuilds each wheel with a different clock, CPU count and more, and reports the"
            + " cause of every difference. For a project directory, it also tests the source"
            + " distribution, and shows what would change the wheel in a build without asaman,"
            + " and how to fix that.",
    exitCodeList = {"0:every build is reproducible", "1:a build failed or is not reproducible"},
    footer = {"asaman stress .", "asaman stress requirements.txt --html report.html"})
public final class StressCommand extends AbstractCliCommand {
  @Mixin BuildInputOptions inputOptions = new BuildInputOptions();

  @Option(
      names = "--vary",
      paramLabel = "LIST",
      split = ",",
      description =
          "Vary only these conditions (comma-separated): clock, cpu-count, jobs, kernel,"
              + " caller (who starts the build), or nothing. With `--without-asaman` also: path,"
              + " home, user, hostname, umask, locale, timezone, hash-seed, file-order, mtimes,"
              + " terminal, environment.")
  List<String> variationNames = List.of();

  @Option(
      names = "--without-asaman",
      description =
          "Also show what would change the wheel in a build without asaman (the default for"
              + " project directories whose build backend is not asaman.backend).")
  boolean testWithoutAsaman;

  @Option(
      names = "--fresh",
      order = CommandHelpFormatter.ADVANCED_SECTION,
      description = "Ignore cached results, and rebuild everything.")
  boolean ignoreCachedResults;

  @Mixin ReportFileWriter reportWriter = new ReportFileWriter();

  @Mixin AttestationSigningOptions signingOptions = new AttestationSigningOptions();

  @Mixin WheelRepairOptions repairOptions = new WheelRepairOptions();

  @Mixin KeepFailedOption keepFailedOption = new KeepFailedOption();

  @Mixin CommonCommandOptions commonOptions = new CommonCommandOptions();

  @Mixin RemoteExecutionOptions remoteOptions = new RemoteExecutionOptions();

  @Override
  List<OptionSetting> readSettings() {
    return inputOptions.readSettings(true);
  }

  @Override
  public Integer call() throws InterruptedException {
    reportWriter.prepare(console);
    inputOptions.resolveTargets(true);
    noteUnlessQuiet(commonOptions, inputOptions.describeDefaultFile());
    boolean usesLocalSandbox =
        commonOptions.sandbox != SandboxKind.NONE && remoteOptions.serverUrls.isEmpty();
    testWithoutAsaman |=
        usesLocalSandbox
            && variationNames.isEmpty()
            && !inputOptions.projectDirectories.stream().allMatch(StressCommand::usesAsamanBackend);
    repairOptions.checkUsage(false);
    throwUsageIf(
        testWithoutAsaman && commonOptions.sandbox == SandboxKind.NONE,
        "`--without-asaman` needs a sandbox",
        Hint.of("remove `--sandbox none`"));
    throwUsageIf(
        !remoteOptions.serverUrls.isEmpty() && (testWithoutAsaman || !variationNames.isEmpty()),
        "`--remote` cannot be combined with `--vary` or `--without-asaman`",
        Hint.of("remove `--remote` to rebuild on this machine"));
    BuildRequest request = keepFailedOption.applyTo(createRequest());
    repairOptions.requireRepairForPlat(request, BuildLockOptions.DEFAULT);
    adaptHintsToProject(request);
    ReproducibilityCheckRunner checkRunner =
        new ReproducibilityCheckRunner(
            parseVariations(),
            testWithoutAsaman,
            ignoreCachedResults ? CachePolicy.REFRESH : CachePolicy.USE);
    Optional<SigningKey> key = signingOptions.readKey(console);
    List<WheelReproducibilityResult> reproducibilityResults =
        runWithBuildService(
            commonOptions,
            keepFailedOption.wrap(
                (service, progress) -> {
                  List<WheelReproducibilityResult> results =
                      checkRunner.run(service, request, false, progress);
                  if (key.isPresent()) {
                    signReproducibleWheels(
                        results, signingOptions.openDirectory(key.get()), service.store());
                  }
                  return results;
                },
                StressCommand::listProblems));
    return new ReproducibilityReportPrinter(
            console, commonOptions.quiet, reportWriter, inputOptions.projectDirectories)
        .printResults(reproducibilityResults);
  }

  static Stream<Problem> listProblems(List<WheelReproducibilityResult> results) {
    return results.stream().flatMap(result -> result.problem().stream());
  }

  private BuildRequest createRequest() {
    // A single project is built the same way as with `asaman build --release`, so that the check
    // covers the files that would be uploaded.
    RemoteServerOptions servers = remoteOptions.toServerOptions(console.environment());
    return inputOptions.isSingleProject() && !inputOptions.noIsolation
        ? commonOptions.createRequest(
            inputOptions,
            inputOptions.defaultReleaseDirectory(),
            false,
            OutputFolderLayout.RELEASE_TRIAL,
            repairOptions.toSettings(),
            servers)
        : commonOptions.createRequest(inputOptions, repairOptions.toSettings(), servers);
  }

  private static void signReproducibleWheels(
      List<WheelReproducibilityResult> results,
      AttestationDirectory attestationDirectory,
      DiskCacheStore store) {
    results.stream()
        .filter(WheelReproducibilityResult::isReproducible)
        .flatMap(result -> result.buildRecord().stream())
        .forEach(record ->
            attestationDirectory.addBuildProvenance(
                record,
                store.verifiedPath(new Digest(record.wheel().sha256(), record.wheel().size()))));
  }

  /// Returns true if the project's `pyproject.toml` sets `build-backend` to `asaman.backend`.
  private static boolean usesAsamanBackend(Path project) {
    Path file = project.resolve("pyproject.toml");
    return Files.isRegularFile(file)
        && TomlTableReader.read(file, 1L << 20)
            .tableOrEmpty("build-system")
            .optionalString("build-backend")
            .filter(PyprojectBuildSystem.ASAMAN_BACKEND::equals)
            .isPresent();
  }

  private Set<BuildConditionVariation> parseVariations() {
    return variationNames.isEmpty()
        ? BuildConditionVariation.ALL
        : variationNames.stream()
            .filter(name -> !name.equals("nothing"))
            .map(this::parseVariation)
            .collect(Collectors.toCollection(() -> EnumSet.noneOf(BuildConditionVariation.class)));
  }

  private BuildConditionVariation parseVariation(String name) {
    BuildConditionVariation variation =
        BuildConditionVariation.findByName(name)
            .orElseThrow(() ->
                AsamanException.usage(
                    "invalid value '" + name + "' for `--vary`",
                    Hint.command("to list the valid values, run", "asaman", "stress", "--help")));
    throwUsageIf(
        !testWithoutAsaman
            && !BuildConditionVariation.REQUIRED_FOR_REPRODUCIBILITY.contains(variation),
        "`--vary " + name + "` has no effect, as asaman keeps this the same in every build",
        Hint.of("to test its effect on builds without asaman, pass `--without-asaman`"));
    return variation;
  }
}
