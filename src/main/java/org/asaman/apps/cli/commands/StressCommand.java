package org.asaman.apps.cli.commands;

import static org.asaman.formats.problem.AsamanException.throwUsageIf;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.asaman.apps.cli.terminal.Help;
import org.asaman.apps.cli.terminal.ResultFiles;
import org.asaman.apps.cli.terminal.VerdictReport;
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
import org.asaman.proof.evidence.EvidenceFolder;
import org.asaman.proof.stress.Stress;
import org.asaman.proof.stress.Variation;
import org.asaman.proof.stress.Verdict;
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
  @Mixin SourceOptions what = new SourceOptions();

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
      order = Help.RARE,
      description = "Ignore earlier results and rebuild everything.")
  boolean fresh;

  @Mixin ResultFiles files = new ResultFiles();

  @Mixin EvidenceOptions evidence = new EvidenceOptions();

  @Mixin RepairOptions repair = new RepairOptions();

  @Mixin CommonOptions common = new CommonOptions();

  @Mixin RemoteOptions remote = new RemoteOptions();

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
    Stress stress = new Stress(variations(), naked, fresh ? CachePolicy.REFRESH : CachePolicy.USE);
    Optional<SigningKey> key = evidence.key(console);
    List<Verdict> verdicts =
        engine(
            common,
            (service, progress) -> {
              List<Verdict> all = stress.run(service, request, false, progress);
              key.ifPresent(_ ->
                  sign(
                      all,
                      new EvidenceFolder(evidence.folder(), EvidenceOptions.author(key)),
                      service.store()));
              return all;
            });
    return new VerdictReport(console, common.quiet, files, what.projects).of(verdicts);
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

  private static void sign(List<Verdict> verdicts, EvidenceFolder folder, DiskCacheStore store) {
    verdicts.stream()
        .filter(Verdict::isReproducible)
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

  private Set<Variation> variations() {
    return vary.isEmpty()
        ? Variation.ALL
        : vary.stream()
            .filter(name -> !name.equals("nothing"))
            .map(this::variation)
            .collect(Collectors.toCollection(() -> EnumSet.noneOf(Variation.class)));
  }

  private Variation variation(String name) {
    Variation variation =
        Variation.named(name)
            .orElseThrow(() ->
                AsamanException.usage(
                    "--vary " + name + " is unknown", Hint.of("see asaman stress --help")));
    throwUsageIf(
        !naked && !Variation.DECIDING.contains(variation),
        "--vary " + name + " changes what asaman always sets to one value",
        Hint.of("add --without-asaman"));
    return variation;
  }
}
