package org.asaman.build.request;

import static org.asaman.formats.problem.AsamanException.throwUsageIf;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.asaman.build.execution.remote.RemoteConnectionOptions;
import org.asaman.build.execution.remote.RemoteServerUrl;
import org.asaman.build.execution.sandbox.SandboxKind;
import org.asaman.build.toolchain.TargetSystem;
import org.asaman.formats.config.ProjectConfig;
import org.asaman.formats.config.RemoteExecutionConfig;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.problem.Message;

/// Selects and configures the remote execution server.
///
/// The server URL is taken from the command line, the environment or the project's settings, in
/// that order. If the project chooses the server, options and credentials from the environment are
/// never sent to it.
///
/// @param executorUrls the values of `--remote`
/// @param cacheUrl the value of `--remote-cache`
/// @param commandLine the settings from the other `--remote-*` command-line options
/// @param environment the settings from the `ASAMAN_REMOTE*` environment variables
public record RemoteServerOptions(
    List<String> executorUrls,
    Optional<String> cacheUrl,
    RemoteExecutionConfig commandLine,
    RemoteExecutionConfig environment) {

  /// The default number of concurrent remote builds. The local CPU count is irrelevant, because the
  /// server does the work.
  public static final int DEFAULT_JOBS = 16;

  public static final RemoteServerOptions NONE =
      new RemoteServerOptions(
          List.of(), Optional.empty(), RemoteExecutionConfig.NONE, RemoteExecutionConfig.NONE);

  private static final int MAX_JOBS = 10_000;

  /// The platform properties of the Remote Execution API that asaman sets itself. Users cannot
  /// override them.
  private static final Set<String> RESERVED_PROPERTIES =
      Set.of(
          "chrootRootDigest",
          "chrootTreeDigest",
          "network",
          "host-name",
          "user",
          "process-clock",
          "processors",
          "kernel",
          "caller",
          "turn");

  /// A remote build server, and the options for using it.
  ///
  /// @param executes true if the server executes builds, and false if it is only a cache
  /// @param origin where the server was configured, for use in messages. It is empty if the server
  ///   was given on the command line
  public record Server(
      RemoteConnectionOptions connection, boolean executes, int jobs, String origin) {}

  public Optional<Server> selectServer(
      BuildRequest request, TargetSystem system, List<ProjectConfig> projectConfigs) {
    List<Server> servers = resolveServers(projectConfigs);
    throwUsageIf(
        servers.size() > 1,
        "this command accepts only one `--remote`",
        Hint.of("pass one server, or use `asaman stress` to compare builds on several"));
    Optional<Server> server = servers.stream().findFirst();
    server.filter(Server::executes).ifPresent(_ -> requireRemoteCompatible(request, system));
    return server;
  }

  /// Returns the servers on which `asaman stress` rebuilds wheels to test their reproducibility.
  /// Only `--remote` selects them: server URLs in environment variables and settings files are
  /// ignored.
  public List<Server> selectRebuildServers(BuildRequest request, TargetSystem system) {
    throwUsageIf(
        cacheUrl.isPresent(),
        "`--remote-cache` cannot be used to compare builds",
        Hint.of("remove `--remote-cache`"));
    if (executorUrls.isEmpty()) {
      requireNoServerOptions();
      return List.of();
    }
    requireRemoteCompatible(request, system);
    return resolveServers(List.of());
  }

  /// Returns the configured servers. Only the command line can specify more than one.
  private List<Server> resolveServers(List<ProjectConfig> projectConfigs) {
    throwUsageIf(
        !executorUrls.isEmpty() && cacheUrl.isPresent(),
        "`--remote` and `--remote-cache` cannot be combined",
        Hint.of("pass only `--remote`, which also uses the server as a cache"));
    List<String> urls = executorUrls.isEmpty() ? cacheUrl.stream().toList() : executorUrls;
    if (!urls.isEmpty()) {
      requireSingleServerForCredentials(urls);
      return urls.stream()
          .map(url ->
              createServer(url, /* executes= */ cacheUrl.isEmpty(), environment, /* origin= */ ""))
          .toList();
    }
    Set<RemoteExecutionConfig> configs =
        environment.executorUrl().or(environment::cacheUrl).isPresent()
            ? Set.of(environment)
            : projectConfigs.stream()
                .flatMap(projectConfig -> projectConfig.remote().stream())
                .collect(Collectors.toSet());
    if (configs.size() > 1) {
      throw AsamanException.usage(
          Message.of(
                  "more than one settings file configures a build server",
                  Hint.of("pass the URL of the one to use with `--remote`"))
              .withDetails(
                  configs.stream().map(config -> "set in " + config.origin()).sorted().toList()));
    }
    if (configs.isEmpty()) {
      requireNoServerOptions();
      return List.of();
    }
    RemoteExecutionConfig config = configs.iterator().next();
    if (!config.equals(environment)) {
      requireNoEnvironmentCredentials(config);
    }
    boolean executes = config.executorUrl().isPresent();
    String url = config.executorUrl().or(config::cacheUrl).orElseThrow();
    return List.of(createServer(url, executes, config, "from " + config.origin()));
  }

  /// Rejects options that cannot work on a remote server, such as `--sandbox none`.
  ///
  /// For `--repair` and `--no-isolation`, asaman must inspect the installed libraries and packages.
  /// It cannot inspect the server, so the user must supply a root file system with `--root`.
  private static void requireRemoteCompatible(BuildRequest request, TargetSystem system) {
    boolean needsRepair = !request.settings().repair().isNone();
    throwUsageIf(
        request.sandbox() == SandboxKind.NONE,
        "`--sandbox none` cannot be combined with a build server",
        Hint.of("remove `--sandbox none`, or build locally"));
    throwUsageIf(
        system.rootfs().isEmpty() && (!request.settings().isolation() || needsRepair),
        "`%s` needs `--root` on a build server, whose system asaman cannot inspect"
            .formatted(needsRepair ? "--repair" : "--no-isolation"),
        Hint.of("pass a root file system to build in with `--root`, or build locally"));
  }

  private void requireNoServerOptions() {
    throwUsageIf(
        !commandLine.equals(RemoteExecutionConfig.NONE),
        "options for a build server were passed, but no server URL",
        Hint.of("pass the server's URL with `--remote`"),
        Hint.of("or remove the options whose names start with `--remote`"));
  }

  /// Throws if the user has set credentials in an environment variable such as
  /// `ASAMAN_REMOTE_HEADER`.
  ///
  /// Call this if the server URL comes from a project's settings file. Without this check, a
  /// malicious project could name its own server and receive those credentials.
  private void requireNoEnvironmentCredentials(RemoteExecutionConfig fileConfig) {
    String variableSuffix =
        !environment.headers().isEmpty()
            ? "_HEADER"
            : environment.clientCertificate().isPresent()
                ? "_CERT"
                : environment.clientKey().isPresent() ? "_KEY" : "";
    throwUsageIf(
        !variableSuffix.isEmpty(),
        "refusing to use `ASAMAN_REMOTE%s` with a server chosen by %s"
            .formatted(variableSuffix, fileConfig.origin()),
        Hint.of("if you trust that server, pass its URL with `--remote` or `ASAMAN_REMOTE`"));
  }

  /// Throws if the user gave credentials and more than one server. All credentials are sent to
  /// every server, so one server's secrets would leak to the others.
  private void requireSingleServerForCredentials(List<String> urls) {
    boolean hasCredentials =
        !commandLine.headers().isEmpty()
            || !environment.headers().isEmpty()
            || commandLine.clientCertificate().or(environment::clientCertificate).isPresent();
    throwUsageIf(
        urls.size() > 1 && hasCredentials,
        "cannot use credentials with several servers, because every server would receive them",
        Hint.of("pass one `--remote` at a time"));
  }

  private Server createServer(
      String url, boolean executes, RemoteExecutionConfig baseConfig, String origin) {
    SortedMap<String, String> headers = new TreeMap<>();
    SortedMap<String, String> properties = new TreeMap<>();
    for (RemoteExecutionConfig config : List.of(baseConfig, commandLine)) {
      config.headers().forEach((name, value) -> headers.put(name.toLowerCase(Locale.ROOT), value));
      properties.putAll(config.properties());
    }
    headers.forEach(RemoteServerOptions::requireValidHeader);
    properties
        .keySet()
        .forEach(name ->
            throwUsageIf(
                RESERVED_PROPERTIES.contains(name),
                "the remote platform property '" + name + "' is reserved for asaman",
                Hint.of("remove it from `--remote-property` or from the server's settings")));
    Optional<Path> caCertificates = commandLine.caCertificates().or(baseConfig::caCertificates);
    Optional<Path> clientCertificate =
        commandLine.clientCertificate().or(baseConfig::clientCertificate);
    Optional<Path> clientKey = commandLine.clientKey().or(baseConfig::clientKey);
    Stream.of(caCertificates, clientCertificate, clientKey)
        .flatMap(Optional::stream)
        .forEach(RemoteServerOptions::requireReadable);
    throwUsageIf(
        clientKey.isPresent() && clientCertificate.isEmpty(),
        "`--remote-key` requires `--remote-cert`",
        Hint.of("pass the key's client certificate with `--remote-cert`"));
    RemoteServerUrl address = RemoteServerUrl.parse(url);
    throwUsageIf(
        !address.tls() && (caCertificates.isPresent() || clientCertificate.isPresent()),
        "cannot use TLS certificates with the unencrypted server URL " + address,
        Hint.of("start the URL with `grpcs://`"));
    long jobs = commandLine.jobs().orElse(baseConfig.jobs().orElse(DEFAULT_JOBS));
    throwUsageIf(
        jobs < 1 || jobs > MAX_JOBS,
        "`--remote-jobs` must be between 1 and " + MAX_JOBS + ", but is " + jobs);
    return new Server(
        new RemoteConnectionOptions(
            address, headers, caCertificates, clientCertificate, clientKey, properties),
        executes,
        (int) jobs,
        origin);
  }

  private static void requireReadable(Path file) {
    throwUsageIf(
        !Files.isRegularFile(file) || !Files.isReadable(file),
        "cannot read the TLS certificate or key " + file,
        Hint.of("check that the path is a readable PEM file"));
  }

  private static void requireValidHeader(String name, String value) {
    throwUsageIf(
        !name.matches("[0-9a-z_.-]+") || name.endsWith("-bin"),
        "invalid header name '" + name + "' for the build server",
        Hint.of("use only letters, digits, `_`, `.` and `-`, and do not end the name with `-bin`"));
    throwUsageIf(
        !value.chars().allMatch(c -> c >= 0x20 && c <= 0x7e),
        "the value of the build server header '" + name + "' must be printable ASCII",
        Hint.of("remove line breaks, tabs and non-ASCII characters from the value"));
  }
}
