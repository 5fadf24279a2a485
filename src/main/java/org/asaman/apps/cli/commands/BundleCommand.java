package org.asaman.apps.cli.commands;

import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.SortedMap;
import org.asaman.apps.cli.terminal.ExitCode;
import org.asaman.engine.service.request.BuildDepsInstallMode;
import org.asaman.engine.service.request.BuildRequest;
import org.asaman.engine.service.request.RemoteServerOptions;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.problem.ProblemFormatter;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// Implements `asaman bundle`, which packs everything that a locked build needs into one archive
/// for offline builds.
@Command(
    name = "bundle",
    customSynopsis = "asaman bundle [FILE] [-o BUNDLE] [OPTIONS]",
    header = "Pack sources and build tools for an offline build.",
    description =
        "Writes everything that a locked build needs into one file. Run `asaman lock`"
            + " first. To build from the bundle, run `asaman build FILE --bundle BUNDLE`.",
    exitCodeList = {"0:the bundle was written", "1:a download failed"})
public final class BundleCommand extends AbstractCliCommand {
  @Mixin SingleRequirementsFileOption inputFileOption = new SingleRequirementsFileOption();

  @Option(
      names = {"-o", "--output"},
      paramLabel = "BUNDLE",
      description = "The output file (default: ${DEFAULT-VALUE}).")
  Path bundleFile = Path.of("bundle.tar");

  @Option(
      names = "--build-deps",
      paramLabel = "FROM",
      description =
          "How to pack build dependencies. binary (the default): as wheels. source: as"
              + " source distributions, except those that are not built.")
  BuildDepsInstallMode buildDeps = BuildDepsInstallMode.BINARY;

  @Mixin PackageSelectionOptions packageOptions = new PackageSelectionOptions();

  @Mixin CompilerPinningOptions toolchainOptions = new CompilerPinningOptions();

  @Mixin CommonCommandOptions commonOptions = new CommonCommandOptions();

  @Override
  public Optional<Path> settingsLookupPath() {
    return Optional.of(inputFileOption.settingsLookupPath());
  }

  @Override
  public Integer call() throws InterruptedException {
    BuildInputOptions inputOptions = new BuildInputOptions();
    inputOptions.toolchainOptions = toolchainOptions;
    inputOptions.packageOptions = packageOptions;
    inputOptions.requirementsFiles = List.of(inputFileOption.resolveFile());
    inputOptions.buildDeps = buildDeps;
    inputOptions.commandRequiringLock = Optional.of("asaman bundle");
    BuildRequest request =
        commonOptions.createRequest(
            inputOptions,
            WheelRepairOptions.readPlatSetting(inputOptions.requirementsFiles.getFirst()),
            RemoteServerOptions.NONE);
    adaptHintsToProject(request);
    SortedMap<String, Digest> digestsByPath =
        runWithBuildService(
            commonOptions, (service, progress) -> service.bundle(request, bundleFile, progress));
    if (!commonOptions.quiet) {
      double megabytes = digestsByPath.values().stream().mapToLong(Digest::size).sum() / 1e6;
      console.printLine(
          String.format(
              Locale.ROOT,
              "%s: %s, %.1f MB",
              bundleFile,
              ProblemFormatter.pluralize(digestsByPath.size(), "file"),
              megabytes));
    }
    return ExitCode.OK;
  }
}
