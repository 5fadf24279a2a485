package org.asaman.cli.commands;

import static org.asaman.formats.problem.AsamanException.throwUsageIf;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import org.asaman.build.request.RemoteServerOptions;
import org.asaman.cli.terminal.CommandHelpFormatter;
import org.asaman.formats.config.RemoteExecutionConfig;
import picocli.CommandLine.Option;

/// The `--remote*` options, which configure servers for remote execution and remote caching of
/// builds.
final class RemoteExecutionOptions {
  private static final String VARIABLE_PREFIX = "ASAMAN_REMOTE";

  @Option(
      names = "--remote",
      paramLabel = "URL",
      order = CommandHelpFormatter.SERVER_SECTION,
      description =
          "Build on a Remote Execution API server: grpc://HOST:PORT[/INSTANCE], or grpcs://"
              + " for TLS.")
  List<String> serverUrls = List.of();

  @Option(
      names = "--remote-cache",
      paramLabel = "URL",
      order = CommandHelpFormatter.SERVER_SECTION,
      description =
          "Build locally, and share the results through this Remote Execution API server.")
  Optional<String> cacheUrl = Optional.empty();

  @Option(
      names = "--remote-header",
      paramLabel = "NAME=VALUE",
      order = CommandHelpFormatter.SERVER_SECTION,
      description =
          "Send this header with every request, such as 'authorization=Bearer TOKEN'. To"
              + " hide it from other users, set ASAMAN_REMOTE_HEADER instead.")
  List<String> headers = List.of();

  @Option(
      names = "--remote-property",
      paramLabel = "NAME=VALUE",
      order = CommandHelpFormatter.SERVER_SECTION,
      description = "Choose workers by a platform property, such as OSFamily=linux.")
  List<String> properties = List.of();

  @Option(
      names = "--remote-ca",
      paramLabel = "FILE",
      order = CommandHelpFormatter.SERVER_SECTION,
      description = "Verify the server with these CA certificates (PEM).")
  Optional<Path> caCertificatesFile = Optional.empty();

  @Option(
      names = "--remote-cert",
      paramLabel = "FILE",
      order = CommandHelpFormatter.SERVER_SECTION,
      description = "The TLS client certificate (PEM).")
  Optional<Path> clientCertificateFile = Optional.empty();

  @Option(
      names = "--remote-key",
      paramLabel = "FILE",
      order = CommandHelpFormatter.SERVER_SECTION,
      description = "The private key of the client certificate (PEM).")
  Optional<Path> clientKeyFile = Optional.empty();

  @Option(
      names = "--remote-jobs",
      paramLabel = "N",
      order = CommandHelpFormatter.SERVER_SECTION,
      description =
          "Send up to N builds to the server at once (default: "
              + RemoteServerOptions.DEFAULT_JOBS
              + ").")
  Optional<Integer> jobs = Optional.empty();

  RemoteServerOptions toServerOptions(Map<String, String> environment) {
    return new RemoteServerOptions(
        serverUrls,
        cacheUrl,
        new RemoteExecutionConfig(
            RemoteExecutionConfig.NONE.origin(),
            Optional.empty(),
            Optional.empty(),
            parseNameValuePairs("--remote-header", headers),
            parseNameValuePairs("--remote-property", properties),
            caCertificatesFile,
            clientCertificateFile,
            clientKeyFile,
            jobs.stream().mapToLong(jobCount -> jobCount).findFirst()),
        readEnvironmentConfig(environment));
  }

  /// Reads the remote execution settings from the `ASAMAN_REMOTE*` environment variables.
  private static RemoteExecutionConfig readEnvironmentConfig(Map<String, String> environment) {
    Function<String, Optional<String>> readVariable =
        suffix ->
            Optional.ofNullable(environment.get(VARIABLE_PREFIX + suffix))
                .filter(value -> !value.isEmpty());
    // `ASAMAN_REMOTE_HEADER` and `ASAMAN_REMOTE_PROPERTY` hold one `NAME=VALUE` pair per line.
    Function<String, SortedMap<String, String>> readPairs =
        suffix ->
            parseNameValuePairs(
                VARIABLE_PREFIX + suffix,
                readVariable.apply(suffix).stream()
                    .flatMap(String::lines)
                    .filter(line -> !line.isBlank())
                    .toList());
    Optional<String> jobCountText = readVariable.apply("_JOBS");
    throwUsageIf(
        !jobCountText.orElse("0").matches("[0-9]{1,9}"),
        VARIABLE_PREFIX + "_JOBS must be a whole number, but is '" + jobCountText.orElse("") + "'");
    return new RemoteExecutionConfig(
        "the environment",
        readVariable.apply(""),
        readVariable.apply("_CACHE"),
        readPairs.apply("_HEADER"),
        readPairs.apply("_PROPERTY"),
        readVariable.apply("_CA").map(Path::of),
        readVariable.apply("_CERT").map(Path::of),
        readVariable.apply("_KEY").map(Path::of),
        jobCountText.stream().mapToLong(Long::parseLong).findFirst());
  }

  private static SortedMap<String, String> parseNameValuePairs(
      String settingName, List<String> assignments) {
    SortedMap<String, String> pairs = new TreeMap<>();
    for (String assignment : assignments) {
      int equalsIndex = assignment.indexOf('=');
      // Never print the value, which may be a secret.
      throwUsageIf(equalsIndex < 1, "invalid value for `" + settingName + "`: expected NAME=VALUE");
      pairs.put(assignment.substring(0, equalsIndex), assignment.substring(equalsIndex + 1));
    }
    return pairs;
  }
}
