package org.asaman.engine.service.request;

import static org.asaman.formats.problem.AsamanException.refuseIf;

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
import org.asaman.engine.execution.sandbox.SandboxKind;
import org.asaman.engine.execution.remote.RemoteConnectionOptions;
import org.asaman.engine.execution.remote.RemoteAddress;
import org.asaman.engine.toolchain.TargetSystem;
import org.asaman.formats.config.Config;
import org.asaman.formats.config.RemoteConfig;
import org.asaman.formats.problem.ExceptionTranslator;

/// Which remote execution server is used, and how: the command line, the environment, then the
/// settings beside the requirements. The first of them that names a server says all of it; the
/// command line adds to each.
///
/// @param cache one that it names only for sharing results
/// @param options what else it says of them
public record RemoteServerOptions(
    List<String> addresses,
    Optional<String> cache,
    RemoteConfig options,
    RemoteConfig environment) {

  /// How many builds a server of ordinary size is given at once; this machine waits for them
  /// without effort.
  public static final int USUAL_JOBS = 16;

  public static final RemoteServerOptions NONE =
      new RemoteServerOptions(List.of(), Optional.empty(), RemoteConfig.NONE, RemoteConfig.NONE);

  private static final int MOST_JOBS = 10_000;

  /// Properties that say what an action is; nobody else sets them.
  private static final Set<String> OWN =
      Set.of(
          "chrootRootDigest",
          "chrootTreeDigest",
          "network",
          "host-name",
          "user",
          "clock",
          "processors",
          "kernel",
          "caller",
          "turn");

  /// A server as it is to be used.
  ///
  /// @param from what names it, for a note; empty for the command line
  public record Server(RemoteConnectionOptions access, boolean executes, int jobs, String from) {}

  public Optional<Server> one(BuildRequest request, TargetSystem system, List<Config> settings) {
    List<Server> all = all(settings);
    refuseIf(
        all.size() > 1,
        "--remote is given several times, and this takes one",
        "asaman stress takes several");
    Optional<Server> one = all.stream().findFirst();
    one.filter(Server::executes).ifPresent(_ -> requireFit(request, system));
    return one;
  }

  /// The servers that wheels are to be built on again; only the command line names them.
  public List<Server> machines(BuildRequest request, TargetSystem system) {
    refuseIf(
        cache.isPresent(),
        "--remote-cache cannot be used to compare builds",
        "leave --remote-cache out");
    if (addresses.isEmpty()) {
      requireNothingMore();
      return List.of();
    }
    requireFit(request, system);
    return all(List.of());
  }

  /// The servers that are named: several only where the command line names them.
  private List<Server> all(List<Config> settings) {
    refuseIf(
        !addresses.isEmpty() && cache.isPresent(),
        "--remote and --remote-cache cannot be combined",
        "use --remote: such a server shares results too");
    List<String> named = addresses.isEmpty() ? cache.stream().toList() : addresses;
    if (!named.isEmpty()) {
      requireOneForSecrets(named);
      return named.stream()
          .map(text -> server(text, /* executes= */ cache.isEmpty(), environment, /* from= */ ""))
          .toList();
    }
    Set<RemoteConfig> configs =
        environment.address().or(environment::cache).isPresent()
            ? Set.of(environment)
            : settings.stream().flatMap(one -> one.remote().stream()).collect(Collectors.toSet());
    refuseIf(
        configs.size() > 1,
        "two settings files name a server",
        "name the one to use with --remote");
    if (configs.isEmpty()) {
      requireNothingMore();
      return List.of();
    }
    RemoteConfig config = configs.iterator().next();
    if (!config.equals(environment)) {
      requireNoSecrets(config);
    }
    boolean executes = config.address().isPresent();
    String text = config.address().or(config::cache).orElseThrow();
    return List.of(server(text, executes, config, "from " + config.place()));
  }

  /// Refuses what a worker cannot do, or what cannot be said of its system.
  private static void requireFit(BuildRequest request, TargetSystem system) {
    boolean repairs = !request.settings().repair().isNone();
    refuseIf(
        request.sandbox() == SandboxKind.NONE,
        "--sandbox none and a server that builds cannot be combined",
        "use one of them");
    refuseIf(
        system.rootfs().isEmpty() && (!request.settings().isolation() || repairs),
        (repairs ? "--repair" : "--no-isolation") + " on a server needs --root",
        "asaman cannot inspect the workers' own system");
  }

  private void requireNothingMore() {
    refuseIf(
        !options.equals(RemoteConfig.NONE),
        "options of a server are given, and no server",
        "name it with --remote");
  }

  /// No file that came with somebody's project decides who gets the caller's credentials.
  private void requireNoSecrets(RemoteConfig file) {
    String secret =
        !environment.headers().isEmpty()
            ? "_HEADER"
            : environment.certificate().isPresent()
                ? "_CERT"
                : environment.key().isPresent() ? "_KEY" : "";
    refuseIf(
        !secret.isEmpty(),
        file.place() + " names a server, and ASAMAN_REMOTE" + secret + " is set",
        "name the server yourself, with --remote or ASAMAN_REMOTE");
  }

  /// What is meant for one server is not shown to another.
  private void requireOneForSecrets(List<String> named) {
    boolean secrets =
        !options.headers().isEmpty()
            || !environment.headers().isEmpty()
            || options.certificate().or(environment::certificate).isPresent();
    refuseIf(
        named.size() > 1 && secrets,
        "credentials are given for several servers, and each would get those of the others",
        "name one server at a time");
  }

  private Server server(String text, boolean executes, RemoteConfig under, String from) {
    SortedMap<String, String> allHeaders = new TreeMap<>();
    SortedMap<String, String> allProperties = new TreeMap<>();
    for (RemoteConfig config : List.of(under, options)) {
      config
          .headers()
          .forEach((name, value) -> allHeaders.put(name.toLowerCase(Locale.ROOT), value));
      allProperties.putAll(config.properties());
    }
    allHeaders.forEach(RemoteServerOptions::requireHeader);
    allProperties
        .keySet()
        .forEach(name ->
            refuseIf(
                OWN.contains(name),
                "the property " + name + " is one that asaman sets",
                "leave it out"));
    Optional<Path> certificates = options.authorities().or(under::authorities);
    Optional<Path> own = options.certificate().or(under::certificate);
    Optional<Path> ownKey = options.key().or(under::key);
    Stream.of(certificates, own, ownKey).flatMap(Optional::stream).forEach(RemoteServerOptions::readable);
    refuseIf(
        ownKey.isPresent() && own.isEmpty(), "--remote-key is without --remote-cert", "name both");
    // A text with credentials in it is not repeated.
    RemoteAddress address =
        ExceptionTranslator.parseArgument(() -> RemoteAddress.parse(text), "the address of the server ", "");
    refuseIf(
        !address.tls() && (certificates.isPresent() || own.isPresent()),
        address + " is not encrypted, and certificates are given",
        "write grpcs://");
    long atOnce = options.jobs().orElse(under.jobs().orElse(USUAL_JOBS));
    refuseIf(
        atOnce < 1 || atOnce > MOST_JOBS,
        "--remote-jobs " + atOnce + " is not between 1 and " + MOST_JOBS,
        "");
    return new Server(
        new RemoteConnectionOptions(address, allHeaders, certificates, own, ownKey, allProperties),
        executes,
        (int) atOnce,
        from);
  }

  private static void readable(Path file) {
    refuseIf(
        !Files.isRegularFile(file) || !Files.isReadable(file),
        file + " cannot be read",
        "name a PEM file");
  }

  private static void requireHeader(String name, String value) {
    refuseIf(
        !name.matches("[0-9a-z_.-]+") || name.endsWith("-bin"),
        "'" + name + "' is not the name of a header",
        "");
    refuseIf(
        !value.chars().allMatch(c -> c >= 0x20 && c <= 0x7e),
        "the header " + name + " holds what is not plain ASCII",
        "");
  }
}
