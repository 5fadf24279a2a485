package org.asaman.apps.cli.commands;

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
import org.asaman.apps.cli.terminal.CommandHelpFormatter;
import org.asaman.engine.buildenv.resolver.ExcludeNewerCutoff;
import org.asaman.engine.execution.action.BuildTimeouts;
import org.asaman.engine.execution.sandbox.SandboxKind;
import org.asaman.engine.host.process.OperatingSystem;
import org.asaman.engine.service.request.BuildRequest;
import org.asaman.engine.service.request.BuildSettings;
import org.asaman.engine.service.request.CommandLineIndexOptions;
import org.asaman.engine.service.request.OutputFolderLayout;
import org.asaman.engine.service.request.RemoteServerOptions;
import org.asaman.engine.service.request.ToolchainOptions;
import org.asaman.engine.toolchain.WheelRepairSettings;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.ExceptionTranslator;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.requirements.ProjectName;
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
          "Set SOURCE_DATE_EPOCH: seconds, or an ISO date (default: "
              + BuildSettings.DEFAULT_EPOCH
              + ").")
  long sourceDateEpoch = BuildSettings.DEFAULT_EPOCH;

  @Option(
      names = "--no-hash",
      order = CommandHelpFormatter.INDEX_SECTION,
      description =
          "Accept lines without a hash or an exact version. The index then decides what you build.")
  boolean noHash;

  @Option(
      names = {"-i", "--index-url"},
      paramLabel = "URL",
      order = CommandHelpFormatter.INDEX_SECTION,
      description = "Use this index (default: those that your installer is configured to use).")
  Optional<String> indexUrl = Optional.empty();

  @Option(
      names = "--extra-index-url",
      paramLabel = "URL",
      order = CommandHelpFormatter.ADVANCED_SECTION,
      description = "Look in this index too.")
  List<String> extraIndexUrls = List.of();

  @Option(
      names = "--with-index",
      paramLabel = "URL",
      order = CommandHelpFormatter.ADVANCED_SECTION,
      description = "Use another index for build tools.")
  Optional<String> buildToolIndexUrl = Optional.empty();

  @Option(
      names = "--trusted-host",
      paramLabel = "HOST",
      order = CommandHelpFormatter.ADVANCED_SECTION,
      description = "Do not check the certificate of this index host.")
  List<String> trustedHosts = List.of();

  @Option(
      names = {"-j", "--jobs"},
      paramLabel = "N",
      order = CommandHelpFormatter.GENERAL_SECTION,
      description = "Run up to N builds at once (default: the number of processors).")
  int jobs = Runtime.getRuntime().availableProcessors();

  @Option(
      names = "--python",
      paramLabel = "PYTHON",
      order = CommandHelpFormatter.BUILD_SECTION,
      description =
          "Build for this Python: a version such as 3.12, or a path (default: those of a hermetic lock, or python3). Repeat it for several.")
  List<String> pythons = List.of();

  @Option(
      names = {"--exclude-newer", "--as-of"},
      paramLabel = "DATE",
      converter = AsOfDateOptionConverter.class,
      order = CommandHelpFormatter.BUILD_SECTION,
      description =
          "Use build tools released before this date (default: the day each package was uploaded).")
  Optional<ExcludeNewerCutoff> excludeNewer = Optional.empty();

  @Option(
      names = "--sandbox",
      paramLabel = "FORM",
      order = CommandHelpFormatter.ADVANCED_SECTION,
      description =
          "Choose the sandbox: ${COMPLETION-CANDIDATES}; none gives no protection (default: auto).")
  SandboxKind sandbox = SandboxKind.AUTO;

  @Option(
      names = "--root",
      paramLabel = "IMAGE",
      order = CommandHelpFormatter.BUILD_SECTION,
      description =
          "Build inside a container image or another root file system: a folder, a tar or oci://HOST/NAME@sha256:...")
  Optional<String> rootfs = Optional.empty();

  @Option(
      names = "--timeout",
      paramLabel = "SECONDS",
      order = CommandHelpFormatter.BUILD_SECTION,
      description =
          "Stop a build that takes longer (default: after an hour without output, or 12 hours).")
  Optional<Long> timeoutSeconds = Optional.empty();

  @Option(
      names = "--find-links",
      paramLabel = "DIR",
      order = CommandHelpFormatter.INDEX_SECTION,
      description = "Look here first: a folder, or a page with links to archives.")
  List<String> findLinks = List.of();

  @Option(
      names = "--no-index",
      order = CommandHelpFormatter.INDEX_SECTION,
      description = "Use no index, only --find-links.")
  boolean noIndex;

  @Option(
      names = "--toolchain-mirror",
      paramLabel = "URL",
      order = CommandHelpFormatter.ADVANCED_SECTION,
      description = "Get toolchains from this mirror of conda-forge: an address or a folder.")
  Optional<String> toolchainMirror = Optional.empty();

  @Option(
      names = {"--cache-dir", "--store"},
      paramLabel = "DIR",
      order = CommandHelpFormatter.GENERAL_SECTION,
      description =
          "Keep downloads and results here (default: asaman in your system's folder for caches, such as ~/.cache).")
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

    throwUsageIf(
        rootfs.isPresent() && system != OperatingSystem.LINUX,
        "builds run in a root on Linux only",
        Hint.of("leave --root out on " + system));
    throwUsageIf(jobs < 1, "--jobs " + jobs + " is too few", Hint.of("use 1 or more"));
    long seconds = timeoutSeconds.orElse(1L);
    throwUsageIf(
        seconds < 1, "--timeout " + seconds + " is too short", Hint.of("use 1 second or more"));
    throwUsageIf(
        seconds > MAX_TIMEOUT_SECONDS,
        "--timeout " + seconds + " is too long",
        Hint.of("use " + MAX_TIMEOUT_SECONDS + " or less"));
    throwUsageIf(
        rootfs.isPresent() && sandbox == SandboxKind.NONE,
        "--root and --sandbox none cannot be combined",
        Hint.of("use one"));
    throwUsageIf(verbose && quiet, "--verbose and --quiet cannot be combined", Hint.of("use one"));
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
        () -> ProjectName.of(name), "", Hint.of("name one project"));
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
                "neither " + variable + " nor HOME says where to remember things",
                Hint.of("name a folder with " + option)));
  }

  /// Creates a build request whose only inputs are the given requirements files.
  public BuildRequest createRequest(List<Path> requirementsFiles, RemoteServerOptions servers) {
    BuildInputOptions inputOptions = new BuildInputOptions();
    inputOptions.requirementsFiles = requirementsFiles;
    return createRequest(inputOptions, WheelRepairSettings.NONE, servers);
  }

  /// Creates a build request with default output settings, for commands that write no wheels, such
  /// as `asaman lock`.
  public BuildRequest createRequest(
      BuildInputOptions inputOptions, WheelRepairSettings repair, RemoteServerOptions servers) {
    return createRequest(
        inputOptions, Path.of("wheels"), false, OutputFolderLayout.WHEELS, repair, servers);
  }

  /// Creates a build request from the shared command-line options and the given input and output
  /// settings.
  ///
  /// @param keepRawWheels whether to keep each wheel exactly as the build backend wrote it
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
        inputOptions.findOptionRequiringLock(),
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
                inputOptions.toolchainOptions.platforms)),
        pythons,
        sandbox,
        rootfs,
        new CommandLineIndexOptions(
            indexUrl,
            extraIndexUrls,
            buildToolIndexUrl,
            trustedHosts,
            findLinks,
            noIndex,
            localServerPort),
        servers,
        inputOptions.packageOptions.resolveSelection(inputOptions.requirementsFiles));
  }
}
