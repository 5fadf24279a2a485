package org.asaman.cli.commands;

import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import org.asaman.build.request.BuildDepsInstallMode;
import org.asaman.build.request.BuildRequest;
import org.asaman.build.request.RemoteServerOptions;
import org.asaman.cli.terminal.ExitCode;
import org.asaman.formats.config.OptionSetting;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.ExceptionTranslator;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.problem.ProblemFormatter;
import org.asaman.formats.snapshot.FileAccessTracker;
import org.asaman.host.index.FileHasher;
import org.asaman.sync.ProjectBundle;
import org.asaman.sync.read.ProjectLayout;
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
        "Writes everything that a locked build needs into one file. In a synced project,"
            + " that covers all Pythons and platforms: pass it to `asaman sync` or `asaman verify"
            + " wheels` with `--bundle`. Otherwise run `asaman lock` first, and then `asaman build"
            + " FILE --bundle BUNDLE`.",
    exitCodeList = {"0:the bundle was written", "1:a download failed"})
public final class BundleCommand extends AbstractCliCommand {
  /// The options that ask for something else than all targets and packages of a synced project.
  private static final Set<String> SELECTING_OPTIONS =
      Set.of(
          "--python",
          "--platform",
          "--toolchain",
          "--hermetic",
          "--build-deps",
          "--only-binary",
          "--group",
          "--extra");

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
  List<OptionSetting> readSettings() {
    return readSettingsFor(
        findSyncedProject()
            .map(ProjectLayout::input)
            .orElseGet(inputFileOption::settingsLookupPath));
  }

  /// Returns the project that `asaman sync` would work on, if it has run there.
  private Optional<ProjectLayout> findSyncedProject() {
    return ExceptionTranslator.tryGet(inputFileOption::resolveProjectLayout)
        .filter(ProjectLayout::isManaged);
  }

  /// Whether the user typed an option that selects a target or packages. One that repeats a setting
  /// does not count.
  private boolean hasSelectingOption() {
    return parseResult().originalArgs().stream()
        .anyMatch(argument ->
            SELECTING_OPTIONS.contains(argument.replaceFirst("=.*", ""))
                && !describeSettings().contains(argument));
  }

  /// Throws if the file that another command got with `--bundle` does not exist.
  static void requireExists(Path bundle) {
    AsamanException.throwUsageIf(
        !FileAccessTracker.isRegularFile(bundle),
        "the bundle '" + bundle + "' was not found",
        Hint.of("pass the path of a file that `asaman bundle` created"));
  }

  @Override
  public Integer call() throws InterruptedException {
    BuildInputOptions inputOptions = new BuildInputOptions();
    inputOptions.toolchainOptions = toolchainOptions;
    inputOptions.packageOptions = packageOptions;
    Optional<ProjectLayout> project = findSyncedProject();
    inputOptions.requirementsFiles =
        List.of(project.map(ProjectLayout::input).orElseGet(inputFileOption::resolveFile));
    noteUnlessQuiet(
        commonOptions, inputFileOption.describeChoice(inputOptions.requirementsFiles.getFirst()));
    inputOptions.buildDeps = buildDeps;
    inputOptions.commandRequiringLock = Optional.of("asaman bundle");
    BuildRequest request =
        commonOptions.createRequest(
            inputOptions,
            WheelRepairOptions.readPlatSetting(inputOptions.requirementsFiles.getFirst()),
            RemoteServerOptions.NONE);
    adaptHintsToProject(request);
    boolean isWholeProject = project.isPresent() && !hasSelectingOption();
    SortedMap<String, Digest> digestsByPath =
        runWithBuildService(
            commonOptions,
            (service, progress) ->
                !isWholeProject
                    ? service.bundle(request, bundleFile, progress)
                    : new ProjectBundle(service, progress)
                        .write(
                            project.get(),
                            commonOptions.createRequest(List.of(), RemoteServerOptions.NONE),
                            bundleFile));
    if (!commonOptions.quiet) {
      double megabytes = digestsByPath.values().stream().mapToLong(Digest::size).sum() / 1e6;
      String fileCount = ProblemFormatter.pluralize(digestsByPath.size(), "file");
      console.printLine(
          String.format(Locale.ROOT, "%s: %s, %.1f MB", bundleFile, fileCount, megabytes));
      // The hash vouches for the pins, which are checked with the index only for a whole project.
      if (isWholeProject) {
        console.printLine("hash: " + FileHasher.hashFile(bundleFile, List.of("sha256")).getFirst());
      }
    }
    return ExitCode.OK;
  }
}
