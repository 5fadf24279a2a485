package org.asaman.apps.cli.commands;

import static org.asaman.formats.problem.AsamanException.throwUsageIf;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.asaman.apps.cli.terminal.CommandHelpFormatter;
import org.asaman.apps.cli.terminal.ReportFileWriter;
import org.asaman.apps.cli.terminal.ReproducibilityReportPrinter;
import org.asaman.engine.execution.sandbox.SandboxKind;
import org.asaman.engine.host.cache.CachePolicy;
import org.asaman.engine.host.cache.DiskCacheStore;
import org.asaman.engine.service.request.BuildRequest;
import org.asaman.engine.service.request.OutputFolderLayout;
import org.asaman.engine.service.request.RemoteServerOptions;
import org.asaman.engine.source.sdist.PyprojectBuildSystem;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.evidence.SigningKey;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.toml.TomlTableReader;
import org.asaman.proof.evidence.AttestationFolder;
import org.asaman.proof.stress.BuildConditionVariation;
import org.asaman.proof.stress.ReproducibilityCheckRunner;
import org.asaman.proof.stress.WheelReproducibilityResult;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// `asaman stress`: proves that wheels are reproducible, or names what they depend on.
@Command(
    name = "stress",
    customSynopsis = "asaman stress [TARGET...] [OPTIONS]",
    header = "Rebuild wheels under different conditions and show what changes them.",
    description =
        "Changes the clock, the number of processors and more, and names the cause of every"
            + " difference. For a project folder it tests the source distribution too, and shows what would change the wheel if you"
            + " built it without asaman, and how to fix that.",
    exitCodeList = {"0:all are reproducible", "1:something is not, or was not built"},
    footer = {"asaman stress .", "asaman stress requirements.txt --html report.html"})
public final class StressCommand extends ProgramCommand {
  @Mixin BuildInputOptions what = new BuildInputOptions();

  @Option(
      names = "--vary",
      paramLabel = "LIST",
      split = ",",
      description =
          "Change only these: clock, cpu-count, jobs, kernel, caller (who starts the build), or nothing. With --without-asaman also:"
              + " path, home, user, hostname, umask, locale, timezone, hash-seed, file-order, mtimes,"
              + " terminal, environment.")
  List<String> vary = List.of();

  @Option(
      names = {"--without-asaman", "--naked"},
      description =
          "Also show what would change the wheel without asaman (the default for project folders"
              + " without asaman.backend).")
  boolean naked;

  @Option(
      names = "--fresh",
      order = CommandHelpFormatter.RARE,
      description = "Ignore earlier results and rebuild everything.")
  boolean fresh;

  @Mixin ReportFileWriter files = new ReportFileWriter();

  @Mixin AttestationSigningOptions evidence = new AttestationSigningOptions();

  @Mixin WheelRepairOptions repair = new WheelRepairOptions();

  @Mixin CommonCommandOptions common = new CommonCommandOptions();

  @Mixin RemoteExecutionOptions remote = new RemoteExecutionOptions();

  @Override
  public List<String> defaults() {
    return what.defaults(true);
  }

  @Override
  public Integer call() throws InterruptedException {
    files.prepare(console);
    what.resolve(true);
    boolean here = common.sandbox != SandboxKind.NONE && remote.addresses.isEmpty();
    naked |=
        here && vary.isEmpty() && !what.projects.stream().allMatch(StressCommand::isBuiltByAsaman);
    repair.checkUsage(false);
    throwUsageIf(
        naked && common.sandbox == SandboxKind.NONE,
        "--without-asaman needs a sandbox",
        Hint.of("leave out --sandbox none"));
    throwUsageIf(
        !remote.addresses.isEmpty() && (naked || !vary.isEmpty()),
        "--vary and --without-asaman are for rebuilds here",
        Hint.of("leave out these or --remote"));
    BuildRequest request = request();
    ReproducibilityCheckRunner stress =
        new ReproducibilityCheckRunner(
            variations(), naked, fresh ? CachePolicy.REFRESH : CachePolicy.USE);
    Optional<SigningKey> key = evidence.key(console);
    List<WheelReproducibilityResult> verdicts =
        engine(
            common,
            (service, progress) -> {
              List<WheelReproducibilityResult> all = stress.run(service, request, false, progress);
              key.ifPresent(_ ->
                  sign(
                      all,
                      new AttestationFolder(
                          evidence.folder(), AttestationSigningOptions.author(key)),
                      service.store()));
              return all;
            });
    return new ReproducibilityReportPrinter(console, common.quiet, files, what.projects)
        .of(verdicts);
  }

  /// A project is built as `asaman build --release` builds it, so the verdicts are about the files
  /// that get uploaded.
  private BuildRequest request() {
    RemoteServerOptions servers = remote.choice(console.environment());
    return what.isOneProject() && !what.noIsolation
        ? common.request(
            what, what.releaseFolder(), false, OutputFolderLayout.RELEASE, repair.repair(), servers)
        : common.request(what, repair.repair(), servers);
  }

  private static void sign(
      List<WheelReproducibilityResult> verdicts, AttestationFolder folder, DiskCacheStore store) {
    verdicts.stream()
        .filter(WheelReproducibilityResult::isReproducible)
        .flatMap(verdict -> verdict.record().stream())
        .forEach(record ->
            folder.add(
                record,
                store.verifiedPath(new Digest(record.wheel().sha256(), record.wheel().size()))));
  }

  /// Whether everybody gets the same wheel of a project, by `asaman.backend`.
  private static boolean isBuiltByAsaman(Path project) {
    Path file = project.resolve("pyproject.toml");
    return Files.isRegularFile(file)
        && TomlTableReader.read(file, 1L << 20)
            .tableOrEmpty("build-system")
            .optionalString("build-backend")
            .filter(PyprojectBuildSystem.ASAMAN_BACKEND::equals)
            .isPresent();
  }

  private Set<BuildConditionVariation> variations() {
    return vary.isEmpty()
        ? BuildConditionVariation.ALL
        : vary.stream()
            .filter(name -> !name.equals("nothing"))
            .map(this::variation)
            .collect(Collectors.toCollection(() -> EnumSet.noneOf(BuildConditionVariation.class)));
  }

  private BuildConditionVariation variation(String name) {
    BuildConditionVariation variation =
        BuildConditionVariation.named(name)
            .orElseThrow(() ->
                AsamanException.usage(
                    "--vary " + name + " is unknown", Hint.of("see asaman stress --help")));
    throwUsageIf(
        !naked && !BuildConditionVariation.DECIDING.contains(variation),
        "--vary " + name + " changes what asaman always sets to one value",
        Hint.of("add --without-asaman"));
    return variation;
  }
}
