package org.asaman.cli.commands;

import static org.asaman.formats.problem.AsamanException.throwUsageIf;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.asaman.build.buildenv.resolver.ExcludeNewerCutoff;
import org.asaman.build.execution.action.BuildTimeouts;
import org.asaman.build.execution.sandbox.SandboxKind;
import org.asaman.build.request.BuildRequest;
import org.asaman.build.request.BuildSettings;
import org.asaman.build.request.CommandLineIndexOptions;
import org.asaman.build.request.FailedBuildPolicy;
import org.asaman.build.request.OutputFolderLayout;
import org.asaman.build.request.RemoteServerOptions;
import org.asaman.build.request.ToolchainOptions;
import org.asaman.cli.terminal.CommandHelpFormatter;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.ExceptionTranslator;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.problem.Message;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.wheel.WheelTimes;
import org.asaman.host.pins.WheelRepairSettings;
import org.asaman.host.process.OperatingSystem;
import picocli.CommandLine.Option;
import picocli.CommandLine.TypeConversionException;

/// The options shared by most commands, such as the package index, Python interpreter, sandbox and
/// cache directory.
public final class CommonCommandOptions {
  /// The largest allowed `--timeout`: one year.
  private static final long MAX_TIMEOUT_SECONDS = 31_536_000;

  @Option(
      names = {"--source-date-epoch", "--sde"},
      paramLabel = "TIME",
      converter = SourceDateEpochConverter.class,
      order = CommandHelpFormatter.BUILD_SECTION,
      description =
          "Set SOURCE_DATE_EPOCH for builds, as Unix seconds or an ISO date (default: "
              + WheelTimes.DEFAULT_EPOCH
              + ").")
  long sourceDateEpoch = WheelTimes.DEFAULT_EPOCH;

  @Option(
      names = "--no-hash",
      order = CommandHelpFormatter.INDEX_SECTION,
      description =
          "Allow requirements without a hash or an exact version. This trusts whatever the"
              + " index serves.")
  boolean noHash;

  @Option(
      names = {"-i", "--index-url"},
      paramLabel = "URL",
      order = CommandHelpFormatter.INDEX_SECTION,
      description = "The URL of the package index (default: from your installer's configuration).")
  Optional<String> indexUrl = Optional.empty();

  @Option(
      names = "--extra-index-url",
      paramLabel = "URL",
      order = CommandHelpFormatter.ADVANCED_SECTION,
      description = "The URL of an additional package index.")
  List<String> extraIndexUrls = List.of();

  @Option(
      names = "--with-index",
      paramLabel = "URL",
      order = CommandHelpFormatter.ADVANCED_SECTION,
      description = "Use a different index for build dependencies.")
  Optional<String> buildDependencyIndexUrl = Optional.empty();

  @Option(
      names = "--trusted-host",
      paramLabel = "HOST",
      order = CommandHelpFormatter.ADVANCED_SECTION,
      description = "Skip TLS certificate checks for this index host.")
  List<String> trustedHosts = List.of();

  @Option(
      names = {"-j", "--jobs"},
      paramLabel = "N",
      order = CommandHelpFormatter.GENERAL_SECTION,
      description = "Run up to N builds at once (default: CPU count).")
  int jobs = Runtime.getRuntime().availableProcessors();

  @Option(
      names = "--python",
      paramLabel = "PYTHON",
      order = CommandHelpFormatter.BUILD_SECTION,
      description =
          "The Python to build for: a version such as 3.15, or a path (default: the"
              + " versions locked from conda-forge, or python3). May be repeated.")
  List<String> pythons = List.of();

  @Option(
      names = "--exclude-newer",
      paramLabel = "DATE",
      converter = ExcludeNewerOptionConverter.class,
      order = CommandHelpFormatter.BUILD_SECTION,
      description =
          "Only use build dependencies released before this date (default: the day each"
              + " package was uploaded).")
  Optional<ExcludeNewerCutoff> excludeNewer = Optional.empty();

  @Option(
      names = "--sandbox",
      paramLabel = "FORM",
      order = CommandHelpFormatter.ADVANCED_SECTION,
      description =
          "The sandbox for builds: ${COMPLETION-CANDIDATES} (default: auto). With none,"
              + " builds have full access to your machine.")
  SandboxKind sandbox = SandboxKind.AUTO;

  @Option(
      names = "--root",
      paramLabel = "IMAGE",
      order = CommandHelpFormatter.BUILD_SECTION,
      description =
          "Build inside a container image or root file system: oci://HOST/NAME@sha256:HASH,"
              + " a directory or a tar file.")
  Optional<String> rootfs = Optional.empty();

  @Option(
      names = "--timeout",
      paramLabel = "SECONDS",
      order = CommandHelpFormatter.BUILD_SECTION,
      description =
          "The time limit for each build (default: 12 hours, or one hour without output).")
  Optional<Long> timeoutSeconds = Optional.empty();

  @Option(
      names = "--find-links",
      paramLabel = "DIR",
      order = CommandHelpFormatter.INDEX_SECTION,
      description = "Look for packages in this directory or HTML page first.")
  List<String> findLinks = List.of();

  @Option(
      names = "--no-index",
      order = CommandHelpFormatter.INDEX_SECTION,
      description = "Ignore all indexes, and only use `--find-links`.")
  boolean noIndex;

  @Option(
      names = "--toolchain-mirror",
      paramLabel = "URL",
      order = CommandHelpFormatter.ADVANCED_SECTION,
      description = "Download compilers from this conda-forge mirror, a URL or a directory.")
  Optional<String> toolchainMirror = Optional.empty();

  @Option(
      names = "--cache-dir",
      paramLabel = "DIR",
      order = CommandHelpFormatter.GENERAL_SECTION,
      description = "The cache directory (default: your system's, such as ~/.cache/asaman).")
  Optional<Path> cacheDirectory = Optional.empty();

  @Option(
      names = {"-v", "--verbose"},
      order = CommandHelpFormatter.GENERAL_SECTION,
      description = "Show every step.")
  boolean verbose;

  @Option(
      names = {"-q", "--quiet"},
      order = CommandHelpFormatter.GENERAL_SECTION,
      description = "Show errors only.")
  public boolean quiet;

  /// The port that this process listens on when running as `asaman serve`. Empty for all other
  /// commands.
  OptionalInt localServerPort = OptionalInt.empty();

  void checkUsage() {
    OperatingSystem system = OperatingSystem.current();

    if (rootfs.isPresent() && system != OperatingSystem.LINUX) {
      throw AsamanException.usage(
          "`--root` is only supported on Linux, not on " + system, Hint.of("remove `--root`"));
    }
    throwUsageIf(jobs < 1, "`--jobs` must be at least 1, but is " + jobs);
    long seconds = timeoutSeconds.orElse(1L);
    throwUsageIf(seconds < 1, "`--timeout` must be at least 1 second, but is " + seconds);
    throwUsageIf(
        seconds > MAX_TIMEOUT_SECONDS,
        "`--timeout` must be at most " + MAX_TIMEOUT_SECONDS + " seconds, but is " + seconds);
    rejectConflict(
        rootfs.isPresent() && sandbox == SandboxKind.NONE,
        "`--root` and `--sandbox none` cannot be combined");
    rejectConflict(verbose && quiet, "`--verbose` and `--quiet` cannot be combined");
  }

  /// Throws a usage error for two options that exclude each other, if `hasBoth` is true.
  static void rejectConflict(boolean hasBoth, String message) {
    throwUsageIf(hasBoth, message, Hint.of("remove one of them"));
  }

  /// Runs `parser`, and rethrows an `IllegalArgumentException` as a picocli conversion error.
  /// Picocli then adds the option's name to the message.
  static <T> T parseOptionValue(Supplier<T> parser) {
    try {
      return parser.get();
    } catch (IllegalArgumentException e) {
      throw new TypeConversionException(String.valueOf(e.getMessage()));
    }
  }

  static ProjectName parseProjectName(String name) {
    return ExceptionTranslator.parseArgument(
        () -> ProjectName.of(name),
        "",
        Hint.of("pass one package name without a version, such as setuptools"));
  }

  static Set<ProjectName> parseProjectNames(List<String> names) {
    return names.stream()
        .map(CommonCommandOptions::parseProjectName)
        .collect(Collectors.toCollection(TreeSet::new));
  }

  /// Returns the `--cache-dir` value, or the platform's default, such as `~/.cache/asaman`.
  Path resolveCacheDirectory(Map<String, String> environment) {
    return cacheDirectory.orElseGet(
        () -> defaultCacheDirectory(environment, OperatingSystem.current()));
  }

  static Path defaultCacheDirectory(Map<String, String> environment, OperatingSystem system) {
    return resolveAsamanSubdirectory(
        system.cacheHome(environment), "XDG_CACHE_HOME", "--cache-dir");
  }

  /// Returns the default directory for the results and signing key of `asaman serve`, such as
  /// `~/.local/share/asaman`.
  static Path defaultDataDirectory(Map<String, String> environment) {
    return resolveAsamanSubdirectory(
        OperatingSystem.current().dataHome(environment), "XDG_DATA_HOME", "--data");
  }

  private static Path resolveAsamanSubdirectory(
      Optional<Path> baseDirectory, String variable, String option) {
    return baseDirectory
        .map(directory -> directory.resolve("asaman"))
        .orElseThrow(() ->
            AsamanException.usage(
                Message.of("cannot determine the default directory for `" + option + "`")
                    .withCause("neither " + variable + " nor HOME is set to a usable path")
                    .withHints(
                        Hint.of("set one of them, or pass a directory with `" + option + "`"))));
  }

  /// Creates a build request whose only inputs are the given requirements files.
  public BuildRequest createRequest(List<Path> requirementsFiles, RemoteServerOptions servers) {
    BuildInputOptions inputOptions = new BuildInputOptions();
    inputOptions.requirementsFiles = requirementsFiles;
    return createRequest(inputOptions, WheelRepairSettings.NONE, servers);
  }

  /// Creates a build request for a command that writes no wheels to an output directory.
  public BuildRequest createRequest(
      BuildInputOptions inputOptions, WheelRepairSettings repair, RemoteServerOptions servers) {
    return createRequest(inputOptions, Path.of("wheels"), repair, servers);
  }

  /// Creates a request that writes normalized wheels, but no sdists, to `outputDirectory`.
  BuildRequest createRequest(
      BuildInputOptions inputOptions,
      Path outputDirectory,
      WheelRepairSettings repair,
      RemoteServerOptions servers) {
    return createRequest(
        inputOptions, outputDirectory, false, OutputFolderLayout.WHEELS, repair, servers);
  }

  /// Creates a build request from the command-line options.
  ///
  /// @param keepRawWheels true to skip normalizing the built wheels (timestamps, file order and so
  ///   on)
  public BuildRequest createRequest(
      BuildInputOptions inputOptions,
      Path outputDirectory,
      boolean keepRawWheels,
      OutputFolderLayout layout,
      WheelRepairSettings repair,
      RemoteServerOptions servers) {
    return new BuildRequest(
        inputOptions.requirementsFiles,
        inputOptions.listSdists(),
        inputOptions.projectDirectories,
        noHash,
        inputOptions.findArgumentRequiringLock(),
        inputOptions.bundle,
        new BuildSettings(
            sourceDateEpoch,
            outputDirectory,
            jobs,
            excludeNewer,
            timeoutSeconds
                .map(Duration::ofSeconds)
                .map(BuildTimeouts::of)
                .orElse(BuildTimeouts.DEFAULT),
            keepRawWheels,
            !inputOptions.noIsolation,
            inputOptions.buildDeps,
            layout,
            repair,
            new ToolchainOptions(
                inputOptions.toolchainOptions.spec,
                toolchainMirror,
                inputOptions.toolchainOptions.hermetic
                    || !inputOptions.toolchainOptions.platforms.isEmpty(),
                inputOptions.noHermetic && inputOptions.toolchainOptions.platforms.isEmpty(),
                inputOptions.toolchainOptions.platforms),
            FailedBuildPolicy.DELETE),
        pythons,
        sandbox,
        rootfs,
        new CommandLineIndexOptions(
            indexUrl,
            extraIndexUrls,
            buildDependencyIndexUrl,
            trustedHosts,
            findLinks,
            noIndex,
            localServerPort),
        servers,
        inputOptions.packageOptions.resolveSelection(inputOptions.requirementsFiles));
  }
}
