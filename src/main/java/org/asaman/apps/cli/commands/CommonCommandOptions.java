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

/// The options that the commands share: the index, the interpreter, how builds run.
public final class CommonCommandOptions {
  /// A year, in seconds.
  private static final long LONGEST_TIMEOUT = 31_536_000;

  @Option(
      names = {"--source-date-epoch", "--sde"},
      paramLabel = "TIME",
      converter = SourceDateEpochConverter.class,
      order = CommandHelpFormatter.BUILD,
      description =
          "Set SOURCE_DATE_EPOCH: seconds, or an ISO date (default: "
              + BuildSettings.DEFAULT_EPOCH
              + ").")
  long epoch = BuildSettings.DEFAULT_EPOCH;

  @Option(
      names = "--no-hash",
      order = CommandHelpFormatter.INDEX,
      description =
          "Accept lines without a hash or an exact version. The index then decides what you build.")
  boolean noHash;

  @Option(
      names = {"-i", "--index-url"},
      paramLabel = "URL",
      order = CommandHelpFormatter.INDEX,
      description = "Use this index (default: those that your installer is configured to use).")
  Optional<String> indexUrl = Optional.empty();

  @Option(
      names = "--extra-index-url",
      paramLabel = "URL",
      order = CommandHelpFormatter.RARE,
      description = "Look in this index too.")
  List<String> extraIndexUrls = List.of();

  @Option(
      names = "--with-index",
      paramLabel = "URL",
      order = CommandHelpFormatter.RARE,
      description = "Use another index for build tools.")
  Optional<String> withIndex = Optional.empty();

  @Option(
      names = "--trusted-host",
      paramLabel = "HOST",
      order = CommandHelpFormatter.RARE,
      description = "Do not check the certificate of this index host.")
  List<String> trustedHosts = List.of();

  @Option(
      names = {"-j", "--jobs"},
      paramLabel = "N",
      order = CommandHelpFormatter.GENERAL,
      description = "Run up to N builds at once (default: the number of processors).")
  int jobs = Runtime.getRuntime().availableProcessors();

  @Option(
      names = "--python",
      paramLabel = "PYTHON",
      order = CommandHelpFormatter.BUILD,
      description =
          "Build for this Python: a version such as 3.12, or a path (default: those of a hermetic lock, or python3). Repeat it for several.")
  List<String> pythons = List.of();

  @Option(
      names = {"--exclude-newer", "--as-of"},
      paramLabel = "DATE",
      converter = AsOfDateOptionConverter.class,
      order = CommandHelpFormatter.BUILD,
      description =
          "Use build tools released before this date (default: the day each package was uploaded).")
  Optional<ExcludeNewerCutoff> asOf = Optional.empty();

  @Option(
      names = "--sandbox",
      paramLabel = "FORM",
      order = CommandHelpFormatter.RARE,
      description =
          "Choose the sandbox: ${COMPLETION-CANDIDATES}; none gives no protection (default: auto).")
  SandboxKind sandbox = SandboxKind.AUTO;

  @Option(
      names = "--root",
      paramLabel = "IMAGE",
      order = CommandHelpFormatter.BUILD,
      description =
          "Build inside a container image or another root file system: a folder, a tar or oci://HOST/NAME@sha256:...")
  Optional<String> root = Optional.empty();

  @Option(
      names = "--timeout",
      paramLabel = "SECONDS",
      order = CommandHelpFormatter.BUILD,
      description =
          "Stop a build that takes longer (default: after an hour without output, or 12 hours).")
  Optional<Long> timeout = Optional.empty();

  @Option(
      names = "--find-links",
      paramLabel = "DIR",
      order = CommandHelpFormatter.INDEX,
      description = "Look here first: a folder, or a page with links to archives.")
  List<String> findLinks = List.of();

  @Option(
      names = "--no-index",
      order = CommandHelpFormatter.INDEX,
      description = "Use no index, only --find-links.")
  boolean noIndex;

  @Option(
      names = "--toolchain-mirror",
      paramLabel = "URL",
      order = CommandHelpFormatter.RARE,
      description = "Get toolchains from this mirror of conda-forge: an address or a folder.")
  Optional<String> toolchainMirror = Optional.empty();

  @Option(
      names = {"--cache-dir", "--store"},
      paramLabel = "DIR",
      order = CommandHelpFormatter.GENERAL,
      description =
          "Keep downloads and results here (default: asaman in your system's folder for caches, such as ~/.cache).")
  Optional<Path> store = Optional.empty();

  @Option(
      names = {"-v", "--verbose"},
      order = CommandHelpFormatter.GENERAL,
      description = "Show every step.")
  boolean verbose;

  @Option(
      names = {"-q", "--quiet"},
      order = CommandHelpFormatter.GENERAL,
      description = "Show errors only.")
  public boolean quiet;

  /// Set by `asaman serve`.
  OptionalInt ownPort = OptionalInt.empty();

  void checkUsage() {
    OperatingSystem system = OperatingSystem.current();

    throwUsageIf(
        root.isPresent() && system != OperatingSystem.LINUX,
        "builds run in a root on Linux only",
        Hint.of("leave --root out on " + system));
    throwUsageIf(jobs < 1, "--jobs " + jobs + " is too few", Hint.of("use 1 or more"));
    long seconds = timeout.orElse(1L);
    throwUsageIf(
        seconds < 1, "--timeout " + seconds + " is too short", Hint.of("use 1 second or more"));
    throwUsageIf(
        seconds > LONGEST_TIMEOUT,
        "--timeout " + seconds + " is too long",
        Hint.of("use " + LONGEST_TIMEOUT + " or less"));
    throwUsageIf(
        root.isPresent() && sandbox == SandboxKind.NONE,
        "--root and --sandbox none cannot be combined",
        Hint.of("use one"));
    throwUsageIf(verbose && quiet, "--verbose and --quiet cannot be combined", Hint.of("use one"));
  }

  /// Parses an option's value in a converter. picocli adds the option's name to the error.
  static <T> T convert(Supplier<T> parser) {
    try {
      return parser.get();
    } catch (IllegalArgumentException e) {
      throw new TypeConversionException(String.valueOf(e.getMessage()));
    }
  }

  static ProjectName project(String name) {
    return ExceptionTranslator.parseArgument(
        () -> ProjectName.of(name), "", Hint.of("name one project"));
  }

  static Set<ProjectName> projects(List<String> names) {
    return names.stream()
        .map(CommonCommandOptions::project)
        .collect(Collectors.toCollection(TreeSet::new));
  }

  /// The folder that was named, else where the system's programs have their caches.
  Path store(Map<String, String> environment) {
    return store.orElseGet(() -> usualStore(environment, OperatingSystem.current()));
  }

  static Path usualStore(Map<String, String> environment, OperatingSystem system) {
    return usual(system.cacheHome(environment), "XDG_CACHE_HOME", "--cache-dir");
  }

  /// Where a server keeps its results and its key.
  static Path usualData(Map<String, String> environment) {
    return usual(OperatingSystem.current().dataHome(environment), "XDG_DATA_HOME", "--data");
  }

  private static Path usual(Optional<Path> folder, String variable, String option) {
    return folder
        .map(found -> found.resolve("asaman"))
        .orElseThrow(() ->
            AsamanException.usage(
                "neither " + variable + " nor HOME says where to remember things",
                Hint.of("name a folder with " + option)));
  }

  /// What is asked of a run that only reads these requirements files.
  public BuildRequest request(List<Path> requirements, RemoteServerOptions servers) {
    BuildInputOptions what = new BuildInputOptions();
    what.requirements = requirements;
    return request(what, WheelRepairSettings.NONE, servers);
  }

  /// What is asked of a run that brings no wheels to the user.
  public BuildRequest request(
      BuildInputOptions what, WheelRepairSettings repair, RemoteServerOptions servers) {
    return request(what, Path.of("wheels"), false, OutputFolderLayout.WHEELS, repair, servers);
  }

  /// What is asked of a run; `output`, `raw` and `layout` are as in [BuildSettings].
  public BuildRequest request(
      BuildInputOptions what,
      Path output,
      boolean raw,
      OutputFolderLayout layout,
      WheelRepairSettings repair,
      RemoteServerOptions servers) {
    return new BuildRequest(
        what.requirements,
        what.sdists(),
        what.projects,
        noHash,
        what.lockOption(),
        what.bundle,
        new BuildSettings(
            epoch,
            output,
            jobs,
            asOf,
            timeout.map(Duration::ofSeconds).map(BuildTimeouts::of).orElse(BuildTimeouts.DEFAULT),
            raw,
            !what.noIsolation,
            what.buildDeps,
            layout,
            repair,
            new ToolchainOptions(
                what.toolchain.spec,
                toolchainMirror,
                what.toolchain.hermetic || !what.toolchain.platforms.isEmpty(),
                what.toolchain.platforms)),
        pythons,
        sandbox,
        root,
        new CommandLineIndexOptions(
            indexUrl, extraIndexUrls, withIndex, trustedHosts, findLinks, noIndex, ownPort),
        servers,
        what.packages.of(what.requirements));
  }
}
