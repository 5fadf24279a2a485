package org.asaman.engine.index.auth;

import org.asaman.engine.index.http.Urls;
import org.asaman.engine.index.settings.IndexUrl;
import org.asaman.engine.index.settings.IndexRouter;
import org.asaman.engine.index.settings.ConfiguredIndex;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeoutException;
import java.util.stream.Stream;
import org.asaman.engine.host.process.ChildProcess;
import org.asaman.engine.host.process.ExecutableSearchPath;
import org.asaman.formats.applock.PackageManager;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.Problem;
import org.asaman.formats.problem.SetupException;

/// Gets logins from the `keyring` program, once for each index.
public final class Keyring {
  public static final Keyring NONE = new Keyring(Map.of(), IndexRouter.NONE);

  private final Map<String, String> environment;
  private final IndexRouter routes;
  private final Map<URI, Optional<String>> logins = new ConcurrentHashMap<>();

  public Keyring(Map<String, String> environment, IndexRouter routes) {
    this.environment = environment;
    this.routes = routes;
  }

  /// The `user:password` that an earlier call found.
  Optional<String> known(URI index) {
    return logins.getOrDefault(index, Optional.empty());
  }

  Optional<String> login(URI index) {
    return logins.computeIfAbsent(index, this::ask);
  }

  /// Completes an address that has a user but no password, or that has demanded a login.
  public URI into(URI index) {
    boolean incomplete = Urls.login(index).filter(login -> login.endsWith(":")).isPresent();
    return (incomplete ? login(index) : known(index))
        .map(login -> Urls.withUserInfo(Urls.withoutUserInfo(index), login))
        .orElse(index);
  }

  private Optional<String> ask(URI index) {
    String user = Urls.login(index).orElse(":").split(":", 2)[0];
    if (user.startsWith("-")) {
      return Optional.empty(); // keyring would read it as an option
    }
    String address = Urls.shown(index);
    List<String> services =
        new ArrayList<>(
            List.of(
                address,
                Urls.withoutUserInfo(index).getRawAuthority(),
                address.replaceFirst("/$", "")));
    for (ConfiguredIndex source : routes.sources()) {
      if (!source.name().isEmpty() && source.index().map(IndexUrl::url).equals(Optional.of(index))) {
        PackageManager.formats()
            .forEach(format -> format.keyringService(source.name()).ifPresent(services::add));
      }
    }
    return program()
        .flatMap(program ->
            services.stream().flatMap(service -> ask(program, service, user).stream()).findFirst());
  }

  private Optional<String> ask(Path program, String service, String user) {
    List<String> command =
        user.isEmpty()
            ? List.of(program.toString(), "--mode=creds", "get", service)
            : List.of(program.toString(), "get", service, user);
    Map<String, String> variables = new HashMap<>(environment);
    variables.put("PYTHONIOENCODING", "utf-8");
    try {
      ChildProcess.Ended ended =
          new ChildProcess(
                  command, variables, program.resolveSibling(""), "", Duration.ofMinutes(1))
              .run();
      List<String> lines =
          Stream.concat(Stream.of(user).filter(name -> !name.isEmpty()), ended.output().lines())
              .toList();
      return ended.exitCode() == 0 && lines.size() == 2
          ? Optional.of(String.join(":", lines))
          : Optional.empty();
    } catch (IOException | TimeoutException e) {
      throw new SetupException(
          new AsamanException(
              new Problem.BadTool(
                  program.toString(),
                  "gave no answer",
                  "repair it, or set PIP_KEYRING_PROVIDER=disabled"),
              e));
    }
  }

  /// Skips an activated environment, because its code may be what is being verified.
  private Optional<Path> program() {
    List<Path> activated =
        Stream.of("VIRTUAL_ENV", "CONDA_PREFIX")
            .map(name -> Path.of(environment.getOrDefault(name, "")))
            .toList();
    return ExecutableSearchPath.of(environment)
        .places("keyring")
        .filter(Path::isAbsolute)
        .filter(path -> activated.stream().noneMatch(path::startsWith))
        .filter(ExecutableSearchPath::isProgram)
        .findFirst();
  }
}
