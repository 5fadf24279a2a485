package org.asaman.build.buildenv.resolver;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.problem.Message;
import org.asaman.formats.wheel.WheelName;
import org.asaman.host.cache.DiskCacheStore;
import org.asaman.host.cache.FileDependentResultCache;
import org.asaman.host.cache.ScratchFolder;
import org.asaman.host.index.IndexConfiguration;
import org.asaman.host.index.IndexProxyServer;
import org.asaman.host.index.LoopbackServer;
import org.asaman.host.index.PackageIndexClient;
import org.asaman.host.index.settings.IndexUrl;
import org.asaman.host.process.ChildProcess;
import org.asaman.host.process.OperatingSystem;
import org.asaman.host.process.ProgramRunner;
import org.asaman.host.process.ProgramRunner.Mount;
import org.asaman.host.python.PythonLdLibraryPath;

/// Runs uv as a subprocess to resolve and install build requirements. uv's own configuration files
/// are disabled for these commands.
///
/// @param version the output of `uv --version`
/// @param indexes the package index configuration; evaluated lazily
/// @param environment the user's environment variables; only a few, such as proxies, are passed to
///   uv
public record UvRunner(
    Path binary,
    String version,
    DiskCacheStore store,
    Supplier<IndexConfiguration> indexes,
    Map<String, String> environment) {
  private static final Pattern AUTH_ERROR_PATTERN =
      Pattern.compile("401 Unauthorized|403 Forbidden|Missing credentials");
  private static final Pattern BAD_SETTINGS_PATTERN =
      Pattern.compile("Failed to parse|Ignoring unknown setting");

  private static final Duration TIMEOUT = Duration.ofMinutes(15);

  /// Creates a runner for the given uv executable. Runs `uv --version`, unless the version is
  /// already cached.
  public static UvRunner of(
      Path binary,
      DiskCacheStore store,
      Supplier<IndexConfiguration> indexes,
      Map<String, String> environment) {
    String version =
        FileDependentResultCache.backedBy(store)
            .getOrRun(
                "version of " + binary,
                () -> cacheable(binary, readOutput(binary, "--version").strip()));
    return new UvRunner(binary, version, store, indexes, environment);
  }

  /// Marks an answer as valid until the uv executable changes.
  static FileDependentResultCache.ProgramOutput cacheable(Path binary, String answer) {
    return new FileDependentResultCache.ProgramOutput(answer, Optional.of(List.of(binary)));
  }

  /// Runs a uv command that only describes uv itself, and returns its stdout.
  static String readOutput(Path binary, String... arguments) {
    List<String> command =
        Stream.concat(Stream.of(binary.toString()), Stream.of(arguments)).toList();
    try {
      return new ChildProcess(
              command, Map.of("UV_NO_CONFIG", "1"), Path.of(""), "", Duration.ofSeconds(30))
          .run()
          .stdout();
    } catch (IOException | TimeoutException e) {
      throw launchError(binary, e);
    }
  }

  /// Runs `uv pip compile` on the given requirements.
  ///
  /// URLs may contain credentials, so they are never put on the command line, where other users
  /// could read them.
  ///
  /// In two cases, uv downloads through asaman's local proxy:
  /// - The index settings cannot be passed to uv as a list of URLs. For example, they may require a
  ///   transitive dependency to come from a specific index.
  /// - The user has run `uv auth login`, or a first attempt without the proxy failed to
  ///   authenticate. The proxy handles HTTP 401 and 403 in the same way as the rest of asaman.
  ChildProcess.ProcessResult compile(
      PackageIndexClient index,
      PythonLdLibraryPath libraryPath,
      List<String> options,
      List<String> requirements) {
    if (!indexes.get().usesAdvancedIndexFeatures()
        && !indexes.get().hasUvCredentials(environment)) {
      ChildProcess.ProcessResult result =
          runPipCompile(Optional.empty(), libraryPath, options, requirements);
      if (result.exitCode() == 0
          || hasNoIndex(indexes.get())
          || !AUTH_ERROR_PATTERN.matcher(result.stderr().replaceAll("\\s+", " ")).find()) {
        return result;
      }
    }
    try (LoopbackServer proxy = new IndexProxyServer(index, store).start()) {
      ChildProcess.ProcessResult result =
          runPipCompile(Optional.of(proxy.indexUrl()), libraryPath, options, requirements);
      if (proxy.firstError().isPresent()) {
        throw proxy.firstError().get();
      }
      return result;
    }
  }

  private ChildProcess.ProcessResult runPipCompile(
      Optional<IndexUrl> proxyUrl,
      PythonLdLibraryPath libraryPath,
      List<String> options,
      List<String> requirements) {
    IndexConfiguration configuration = indexes.get().withCredentialsInUrls(environment);
    List<String> arguments = new ArrayList<>(List.of(binary.toString(), "pip", "compile"));
    arguments.addAll(List.of("--only-binary", ":all:"));
    arguments.addAll(
        List.of("--index-strategy", "first-index", "--no-progress", "--color", "never"));
    configuration
        .trustedHosts()
        .forEach(host -> arguments.addAll(List.of("--allow-insecure-host", host)));
    if (hasNoIndex(configuration)) {
      arguments.add("--no-index");
    }
    arguments.addAll(options);
    UvEnvironmentVariables uvVariables = new UvEnvironmentVariables(configuration, environment);
    try (ScratchFolder scratch = store.createScratchFolder("uv")) {
      Path home = scratch.path();
      Map<String, String> variables =
          proxyUrl
              .map(url -> uvVariables.forIndexProxy(url, home))
              .orElseGet(() -> uvVariables.forResolve(home, store.root().resolve("uv")));
      String input = formatRequirementsFile(configuration, requirements);
      ChildProcess process =
          new ChildProcess(arguments, libraryPath.addTo(variables), home, input, TIMEOUT);
      return run(process, ProgramRunner.HOST, List.of());
    }
  }

  /// Returns true if uv can parse the uv configuration of the project that contains `file`. A
  /// single invalid value makes uv ignore the whole configuration.
  ///
  /// An unknown key also gives false. asaman's own uv only warns about it, but the user may have uv
  /// 0.13.10, which ignores the whole configuration in that case too.
  public boolean canParseProjectSettings(Path file) {
    String cache = store.root().resolve("uv").toAbsolutePath().toString();
    List<String> command =
        List.of(binary.toString(), "cache", "dir", "--offline", "--cache-dir", cache);
    Path folder = file.toAbsolutePath().resolveSibling("");
    ChildProcess process = new ChildProcess(command, Map.of(), folder, "", Duration.ofSeconds(30));
    return !reportsBadSettings(run(process, ProgramRunner.HOST, List.of()));
  }

  /// Returns true if a run of uv has rejected or skipped one of the user's settings.
  private static boolean reportsBadSettings(ChildProcess.ProcessResult result) {
    return BAD_SETTINGS_PATTERN.matcher(result.stderr()).find();
  }

  /// Installs local wheels into a virtual environment, offline. Tells uv not to write installer
  /// metadata such as `.dist-info/INSTALLER`.
  ///
  /// @param programRunner runs uv on the host or in a container. The virtual environment's Python
  ///   must be available there, because uv starts it
  public ChildProcess.ProcessResult install(
      ProgramRunner programRunner,
      PythonLdLibraryPath libraryPath,
      Path venv,
      Path wheelFolder,
      List<String> wheelNames) {
    List<String> arguments =
        new ArrayList<>(List.of(programRunner.toGuestPath(binary).toString(), "pip", "install"));
    Path python =
        programRunner.toGuestPath(venv).resolve(OperatingSystem.current().scriptPath("python"));
    arguments.addAll(List.of("--python", python.toString(), "--no-deps", "--no-cache"));
    arguments.addAll(List.of("--no-index", "--offline", "--no-progress", "--color", "never"));
    Path guestFolder = programRunner.toGuestPath(wheelFolder);
    for (String fileName : wheelNames) {
      if (BuildToolMetadata.hasInvalidRequirement(wheelFolder.resolve(fileName))) {
        // If a wheel is passed by path, uv 0.14 rejects invalid requirements in its metadata. If it
        // is passed as `name==version`, uv does not read them.
        WheelName name = WheelName.parse(fileName);
        arguments.addAll(
            List.of("--find-links", guestFolder.toString(), name.name() + "==" + name.version()));
      } else {
        arguments.add(guestFolder.resolve(fileName).toString());
      }
    }
    try (ScratchFolder scratch = store.createScratchFolder("uv")) {
      Path home = scratch.path();
      Map<String, String> variables =
          libraryPath.addTo(UvEnvironmentVariables.forInstall(programRunner.toGuestPath(home)));
      List<Mount> mounts =
          List.of(
              Mount.readOnly(binary),
              Mount.writable(home),
              Mount.writable(venv),
              Mount.readOnly(wheelFolder));
      return run(new ChildProcess(arguments, variables, home, "", TIMEOUT), programRunner, mounts);
    }
  }

  private ChildProcess.ProcessResult run(
      ChildProcess process, ProgramRunner programRunner, List<Mount> mounts) {
    try {
      return programRunner.run(process.withResourceLimits(), mounts);
    } catch (IOException e) {
      throw launchError(binary, e);
    } catch (TimeoutException e) {
      throw AsamanException.badTool(
          "uv",
          Message.of(
                  "failed to resolve or install build dependencies",
                  Hint.of("check the network, and try again"))
              .withCause(String.valueOf(e.getMessage())),
          e);
    }
  }

  private static AsamanException launchError(Path binary, Exception e) {
    return AsamanException.badTool(
        binary.toString(),
        Message.of("failed to start uv")
            .withDetail("asaman uses uv to resolve and install build dependencies")
            .withCause(String.valueOf(e.getMessage()))
            .withHints(
                Hint.of("reinstall uv, or delete `.tools` if you run asaman from a checkout")),
        e);
  }

  /// Returns true if uv needs `--no-index`. Given an empty list of indexes, uv would otherwise use
  /// its default index.
  static boolean hasNoIndex(IndexConfiguration configuration) {
    return configuration.noIndex() || configuration.indexes().isEmpty();
  }

  private static String formatRequirementsFile(
      IndexConfiguration configuration, List<String> requirements) {
    return Stream.concat(
            configuration.findLinksForUv().stream().map(link -> "--find-links " + link),
            requirements.stream())
        .map(line -> line + "\n")
        .collect(Collectors.joining());
  }

  /// Returns the user's proxy and certificate settings as standard environment variables, such as
  /// `https_proxy` and `SSL_CERT_FILE`.
  public SortedMap<String, String> networkVariables() {
    return new UvEnvironmentVariables(indexes.get(), environment).networkVariables();
  }
}
