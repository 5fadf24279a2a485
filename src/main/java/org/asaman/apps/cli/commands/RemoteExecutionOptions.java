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

/// What the command line and the environment say of remote execution servers.
final class RemoteExecutionOptions {
  private static final String VARIABLE = "ASAMAN_REMOTE";

  @Option(
      names = "--remote",
      paramLabel = "ADDRESS",
      order = CommandHelpFormatter.SERVER,
      description =
          "Build on a server of the Remote Execution API: grpc://HOST:PORT[/INSTANCE], or grpcs:// with TLS.")
  List<String> addresses = List.of();

  @Option(
      names = "--remote-cache",
      paramLabel = "ADDRESS",
      order = CommandHelpFormatter.SERVER,
      description = "Build here, and share results with others over such a server.")
  Optional<String> cache = Optional.empty();

  @Option(
      names = "--remote-header",
      paramLabel = "NAME=VALUE",
      order = CommandHelpFormatter.SERVER,
      description =
          "Send this with every call, such as authorization=Bearer .... Set ASAMAN_REMOTE_HEADER instead to hide it from other users.")
  List<String> headers = List.of();

  @Option(
      names = "--remote-property",
      paramLabel = "NAME=VALUE",
      order = CommandHelpFormatter.SERVER,
      description = "Choose workers by a platform property, such as OSFamily=linux.")
  List<String> properties = List.of();

  @Option(
      names = "--remote-ca",
      paramLabel = "FILE",
      order = CommandHelpFormatter.SERVER,
      description = "Check the server's certificate against these authorities (PEM).")
  Optional<Path> authorities = Optional.empty();

  @Option(
      names = "--remote-cert",
      paramLabel = "FILE",
      order = CommandHelpFormatter.SERVER,
      description = "Present this certificate to the server (PEM).")
  Optional<Path> certificate = Optional.empty();

  @Option(
      names = "--remote-key",
      paramLabel = "FILE",
      order = CommandHelpFormatter.SERVER,
      description = "The private key of your certificate (PEM).")
  Optional<Path> key = Optional.empty();

  @Option(
      names = "--remote-jobs",
      paramLabel = "N",
      order = CommandHelpFormatter.SERVER,
      description =
          "Send up to N builds to the server at once (default: "
              + RemoteServerOptions.DEFAULT_JOBS
              + ").")
  Optional<Integer> jobs = Optional.empty();

  RemoteServerOptions choice(Map<String, String> environment) {
    return new RemoteServerOptions(
        addresses,
        cache,
        new RemoteExecutionConfig(
            RemoteExecutionConfig.NONE.origin(),
            Optional.empty(),
            Optional.empty(),
            pairs("--remote-header", headers),
            pairs("--remote-property", properties),
            authorities,
            certificate,
            key,
            jobs.stream().mapToLong(number -> number).findFirst()),
        variables(environment));
  }

  /// What the environment says; several pairs are lines of one variable.
  private static RemoteExecutionConfig variables(Map<String, String> environment) {
    Function<String, Optional<String>> variable =
        name -> Optional.ofNullable(environment.get(VARIABLE + name)).filter(v -> !v.isEmpty());
    Function<String, SortedMap<String, String>> lines =
        name ->
            pairs(
                VARIABLE + name,
                variable.apply(name).stream()
                    .flatMap(String::lines)
                    .filter(line -> !line.isBlank())
                    .toList());
    Optional<String> number = variable.apply("_JOBS");
    throwUsageIf(!number.orElse("0").matches("[0-9]{1,9}"), VARIABLE + "_JOBS is not a number");
    return new RemoteExecutionConfig(
        "the environment",
        variable.apply(""),
        variable.apply("_CACHE"),
        lines.apply("_HEADER"),
        lines.apply("_PROPERTY"),
        variable.apply("_CA").map(Path::of),
        variable.apply("_CERT").map(Path::of),
        variable.apply("_KEY").map(Path::of),
        number.stream().mapToLong(Long::parseLong).findFirst());
  }

  private static SortedMap<String, String> pairs(String what, List<String> texts) {
    SortedMap<String, String> pairs = new TreeMap<>();
    for (String text : texts) {
      int equals = text.indexOf('=');
      throwUsageIf(equals < 1, what + " holds no NAME=VALUE"); // it may be a secret
      pairs.put(text.substring(0, equals), text.substring(equals + 1));
    }
    return pairs;
  }
}
