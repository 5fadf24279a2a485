package org.asaman.cli.commands;

import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import org.asaman.build.request.BuildRequest;
import org.asaman.build.request.LockUpdateOptions;
import org.asaman.build.request.RemoteServerOptions;
import org.asaman.cli.terminal.AsamanVersion;
import org.asaman.cli.terminal.ExitCode;
import org.asaman.evidence.CycloneDxSbomGenerator;
import org.asaman.evidence.OpenVexDocument;
import org.asaman.evidence.ProjectSbom;
import org.asaman.evidence.SbomPythonPackage;
import org.asaman.formats.applock.PackageInstallFilter;
import org.asaman.formats.config.OptionSetting;
import org.asaman.formats.config.PythonVersionName;
import org.asaman.formats.config.SettingKey;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.problem.Message;
import org.asaman.formats.project.PathCanonicalizer;
import org.asaman.host.concurrent.Lazy;
import org.asaman.host.event.ProgressListener;
import org.asaman.host.pins.BuildLockOptions;
import org.asaman.host.pins.WheelRepairSettings;
import org.asaman.host.platform.LinuxTargetPlatform;
import org.asaman.sync.read.ProjectLayout;
import org.asaman.sync.read.SyncRequest;
import org.asaman.sync.read.WheelSources;
import org.asaman.sync.verifiedfile.OutputFormat;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// Implements `asaman sbom`, which writes a CycloneDX SBOM of the packages, bundled libraries and
/// Rust crates in an application's wheels.
@Command(
    name = "sbom",
    customSynopsis = "asaman sbom [FILE] [OPTIONS]",
    header = "Write a software bill of materials (SBOM).",
    description =
        "Lists your application's packages, bundled libraries and Rust crates as"
            + " CycloneDX 1.6. Reads your lock files and wheels. Covers"
            + " every locked Python and platform, unless you pass `--python` or `--platform`.",
    exitCodeList = {
      "0:the SBOM was written",
      "1:a lock file is out of date, or a wheel is missing"
    },
    footer = "asaman sbom --no-dev -o sbom.cdx.json")
public final class SbomCommand extends AbstractCliCommand {
  @Mixin SingleRequirementsFileOption inputFileOption = new SingleRequirementsFileOption();

  @Option(
      names = {"-o", "--output"},
      paramLabel = "FILE",
      description = "The output file (default: standard output).")
  Optional<Path> outputFile = Optional.empty();

  @Option(
      names = "--vex",
      paramLabel = "FILE",
      description = "Also write the advisories that your patches fix to this file, as OpenVEX.")
  Optional<Path> vexFile = Optional.empty();

  @Option(names = "--no-dev", description = "Exclude the `dev` dependency group.")
  boolean noDev;

  @Option(
      names = "--platform",
      paramLabel = "NAME",
      converter = CompilerPinningOptions.PlatformConverter.class,
      description = "List only the wheels for this platform. May be repeated.")
  List<LinuxTargetPlatform> platforms = List.of();

  @Option(
      names = "--wheels-from",
      paramLabel = "WHEELHOUSE",
      description =
          "Download missing wheels from this index, directory or URL, as `asaman sync` does.")
  List<String> wheelhouses = List.of();

  @Mixin CommonCommandOptions commonOptions = new CommonCommandOptions();

  private final Supplier<ProjectLayout> projectLayout =
      new Lazy<>(() -> inputFileOption.resolveProjectLayout());

  @Override
  protected void adaptSharedOptions() {
    setOptionDescription(
        "--python", "List only the wheels for this Python version, such as 3.15. May be repeated.");
    removeBuildOptions("--exclude-newer");
  }

  @Override
  List<OptionSetting> readSettings() {
    // The `python` setting is meant for builds. Here `--python` filters the content.
    return projectLayout.get().settings().options().stream()
        .filter(setting -> setting.key() != SettingKey.PYTHON)
        .toList();
  }

  @Override
  public Integer call() throws InterruptedException {
    AsamanException.throwUsageIf(
        vexFile.isPresent()
            && vexFile.map(PathCanonicalizer::of).equals(outputFile.map(PathCanonicalizer::of)),
        "`--vex` and `--output` name the same file",
        Hint.of("pass another file to `--vex`, such as vex.json"));
    noteUnlessQuiet(commonOptions, inputFileOption.describeChoice(projectLayout.get().input()));
    if (projectLayout.get().isManaged()) {
      console.suggestSyncCommandInHints();
    }
    List<String> pythons =
        commonOptions.pythons.stream()
            .map(name -> PythonVersionName.parseMinorVersion(name).orElse(name))
            .toList();
    CycloneDxSbomGenerator sbom =
        runWithBuildService(
            commonOptions,
            (service, progress) ->
                new ProjectSbom(
                        service,
                        ProgressListener.withoutRepeats(progress),
                        noDev ? PackageInstallFilter.WITHOUT_DEV : PackageInstallFilter.ALL,
                        pythons,
                        platforms)
                    .describe(createSyncRequest(projectLayout.get())));
    String text = sbom.toJson(AsamanVersion.versionNumber(), Optional.empty());
    vexFile.ifPresent(file -> writeVex(file, sbom.vex()));
    outputFile.ifPresentOrElse(
        file -> OutputFormat.write(file, text), () -> console.printLines(text));
    if (!commonOptions.quiet) {
      printNoteIfAny(
          Message.of(
              "vulnerability scanners cannot match these libraries, which have no CPE identifier",
              Hint.of("check their security advisories yourself")),
          sbom.findLibrariesWithoutCpe());
      printNoteIfAny(
          Message.of(
              "these wheels may contain statically linked code that the SBOM does not list",
              Hint.of("check the security advisories of these packages for the code they include")),
          sbom.findWheelsWithMachineCode().stream()
              .map(SbomPythonPackage::name)
              .distinct()
              .toList());
    }
    return ExitCode.OK;
  }

  /// Also writes a document without statements, so that the file keeps none of an earlier run.
  private void writeVex(Path file, OpenVexDocument vex) {
    OutputFormat.write(file, vex.toJson(AsamanVersion.versionNumber()));
    if (!vex.isEmpty() || commonOptions.quiet) {
      return;
    }
    boolean listsFixes =
        projectLayout.get().settings().packageEntries().stream()
            .flatMap(entry -> entry.settings().patches().stream())
            .anyMatch(patch -> !patch.fixes().isEmpty());
    Message note = Message.of(file + " lists no advisories");
    Hint syntaxHint =
        Hint.snippet(
            "to name the advisories of a patch, write it like this",
            List.of("patches = [{ path = \"fix.patch\", fixes = [\"CVE-2025-27516\"] }]"));
    console.note(
        listsFixes
            ? note.withCause("no wheel in the SBOM is known to contain a patch that has `fixes`")
            : note.withCause("no patch has `fixes`").withHints(syntaxHint));
  }

  private void printNoteIfAny(Message note, List<String> names) {
    if (!names.isEmpty()) {
      console.note(note.withDetail(String.join(", ", names)));
    }
  }

  private SyncRequest createSyncRequest(ProjectLayout layout) {
    BuildInputOptions inputOptions = new BuildInputOptions();
    inputOptions.requirementsFiles = List.of(layout.input());
    inputOptions.packageOptions.selectionFromSettings = Optional.of(layout.storedChoice());
    BuildRequest buildRequest =
        commonOptions
            .createRequest(
                inputOptions, layout.output(), WheelRepairSettings.NONE, RemoteServerOptions.NONE)
            .withPythons(List.of());
    return new SyncRequest(
        layout,
        buildRequest.withRequirementsAndSettings(
            buildRequest.requirements(), buildRequest.settings().withConfig(layout.settings())),
        LockUpdateOptions.DEFAULT,
        BuildLockOptions.DEFAULT,
        SyncRequest.Mode.DESCRIBE,
        Optional.empty(),
        new WheelSources(
            wheelhouses.stream().map(SyncCommand::parseWheelhouseUrl).toList(), false));
  }
}
