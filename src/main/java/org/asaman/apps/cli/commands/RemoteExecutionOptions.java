package org.asaman.apps.cli.commands;

import static org.asaman.formats.problem.AsamanException.throwUsageIf;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import org.asaman.apps.cli.terminal.CommandHelpFormatter;
import org.asaman.engine.service.request.RemoteServerOptions;
import org.asaman.formats.config.RemoteExecutionConfig;
import picocli.CommandLine.Option;

/// The `--remote*` options and `ASAMAN_REMOTE*` environment variables, which configure remote build
/// and cache servers.
final class RemoteExecutionOptions {
  private static final String VARIABLE_PREFIX = "ASAMAN_REMOTE";

  @Option(
      names = "--remote",
      paramLabel = "ADDRESS",
      order = CommandHelpFormatter.SERVER_SECTION,
      description =
          "Build on a server of the Remote Execution API: grpc://HOST:PORT[/INSTANCE], or grpcs:// with TLS.")
  List<String> serverUrls = List.of();

  @Option(
      names = "--remote-cache",
      paramLabel = "ADDRESS",
      order = CommandHelpFormatter.SERVER_SECTION,
      description = "Build here, and share results with others over such a server.")
  Optional<String> cacheUrl = Optional.empty();

  @Option(
      names = "--remote-header",
      paramLabel = "NAME=VALUE",
      order = CommandHelpFormatter.SERVER_SECTION,
      description =
          "Send this with every call, such as authorization=Bearer .... Set ASAMAN_REMOTE_HEADER instead to hide it from other users.")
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
      description = "Check the server's certificate against these authorities (PEM).")
  Optional<Path> caCertificatesFile = Optional.empty();

  @Option(
      names = "--remote-cert",
      paramLabel = "FILE",
      order = CommandHelpFormatter.SERVER_SECTION,
      description = "Present this certificate to the server (PEM).")
  Optional<Path> clientCertificateFile = Optional.empty();

  @Option(
      names = "--remote-key",
      paramLabel = "FILE",
      order = CommandHelpFormatter.SERVER_SECTION,
      description = "The private key of your certificate (PEM).")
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

  /// Reads the `ASAMAN_REMOTE*` environment variables. The header and property variables hold one
  /// `NAME=VALUE` pair per line.
  private static RemoteExecutionConfig readEnvironmentConfig(Map<String, String> environment) {
    Function<String, Optional<String>> readVariable =
        suffix ->
            Optional.ofNullable(environment.get(VARIABLE_PREFIX + suffix))
                .filter(value -> !value.isEmpty());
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
        !jobCountText.orElse("0").matches("[0-9]{1,9}"), VARIABLE_PREFIX + "_JOBS is not a number");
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
      throwUsageIf(equalsIndex < 1, settingName + " holds no NAME=VALUE");
      pairs.put(assignment.substring(0, equalsIndex), assignment.substring(equalsIndex + 1));
    }
    return pairs;
  }
}
