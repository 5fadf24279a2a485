package org.asaman.host.index.auth;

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
import org.asaman.formats.applock.PackageManager;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.problem.MachineSetupException;
import org.asaman.formats.problem.Message;
import org.asaman.formats.problem.ProblemFormatter;
import org.asaman.host.index.http.Urls;
import org.asaman.host.index.settings.ConfiguredPackageIndex;
import org.asaman.host.index.settings.IndexUrl;
import org.asaman.host.index.settings.PackageIndexSelector;
import org.asaman.host.process.ChildProcess;
import org.asaman.host.process.ExecutableSearchPath;

/// Fetches credentials from the `keyring` command, and caches the result for each index.
public final class Keyring {
  public static final Keyring NONE = new Keyring(Map.of(), PackageIndexSelector.NONE);

  private final Map<String, String> environment;
  private final PackageIndexSelector indexSelector;
  private final Map<URI, Optional<String>> credentialsByIndex = new ConcurrentHashMap<>();

  public Keyring(Map<String, String> environment, PackageIndexSelector indexSelector) {
    this.environment = environment;
    this.indexSelector = indexSelector;
  }

  /// Returns the `user:password` that an earlier lookup found, without running `keyring`.
  Optional<String> cachedCredentials(URI indexUrl) {
    return credentialsByIndex.getOrDefault(indexUrl, Optional.empty());
  }

  Optional<String> fetchCredentials(URI indexUrl) {
    return credentialsByIndex.computeIfAbsent(indexUrl, this::queryIndex);
  }

  /// Adds `user:password@` from the keyring to an index URL. Returns the URL unchanged if no
  /// credentials are found.
  ///
  /// Runs the `keyring` command only if the URL has a user but no password, as in
  /// `https://user@host/`. For other URLs, only the in-memory cache is consulted.
  public URI addCredentials(URI indexUrl) {
    boolean lacksPassword =
        Urls.credentials(indexUrl).filter(credentials -> credentials.endsWith(":")).isPresent();
    return (lacksPassword ? fetchCredentials(indexUrl) : cachedCredentials(indexUrl))
        .map(credentials -> Urls.withUserInfo(Urls.withoutUserInfo(indexUrl), credentials))
        .orElse(indexUrl);
  }

  private Optional<String> queryIndex(URI indexUrl) {
    String user = Urls.credentials(indexUrl).orElse(":").split(":", 2)[0];
    if (user.startsWith("-")) {
      return Optional.empty(); // keyring would parse the user name as an option.
    }
    String redactedUrl = Urls.redact(indexUrl);
    List<String> services =
        new ArrayList<>(
            List.of(
                redactedUrl,
                Urls.withoutUserInfo(indexUrl).getRawAuthority(),
                redactedUrl.replaceFirst("/$", "")));
    for (ConfiguredPackageIndex configuredIndex : indexSelector.configuredIndexes()) {
      if (!configuredIndex.name().isEmpty()
          && configuredIndex.index().map(IndexUrl::url).equals(Optional.of(indexUrl))) {
        PackageManager.lockAdapters()
            .forEach(
                adapter -> adapter.keyringService(configuredIndex.name()).ifPresent(services::add));
      }
    }
    return findExecutable()
        .flatMap(program ->
            services.stream()
                .flatMap(service -> queryService(program, service, user).stream())
                .findFirst());
  }

  private Optional<String> queryService(Path program, String service, String user) {
    List<String> command =
        user.isEmpty()
            ? List.of(program.toString(), "--mode=creds", "get", service)
            : List.of(program.toString(), "get", service, user);
    Map<String, String> variables = new HashMap<>(environment);
    variables.put("PYTHONIOENCODING", "utf-8");
    try {
      ChildProcess.ProcessResult result =
          new ChildProcess(
                  command, variables, program.resolveSibling(""), "", Duration.ofMinutes(1))
              .run();
      List<String> lines =
          Stream.concat(Stream.of(user).filter(name -> !name.isEmpty()), result.stdout().lines())
              .toList();
      return result.exitCode() == 0 && lines.size() == 2
          ? Optional.of(String.join(":", lines))
          : Optional.empty();
    } catch (IOException | TimeoutException e) {
      throw new MachineSetupException(
          AsamanException.badTool(
              program.toString(),
              Message.of(
                      "failed to look up the index credentials",
                      Hint.of("check that `keyring` works, or set `PIP_KEYRING_PROVIDER=disabled`"))
                  .withCause(
                      e instanceof IOException cause
                          ? ProblemFormatter.describe(cause)
                          : "timed out after 1 minute"),
              e));
    }
  }

  /// Finds `keyring` on `PATH`, skipping the active virtualenv or conda environment. That
  /// environment may hold the untrusted packages that asaman is verifying, and their code must not
  /// run.
  private Optional<Path> findExecutable() {
    List<Path> activeEnvironments =
        Stream.of("VIRTUAL_ENV", "CONDA_PREFIX")
            .map(name -> Path.of(environment.getOrDefault(name, "")))
            .toList();
    return ExecutableSearchPath.of(environment)
        .candidates("keyring")
        .filter(Path::isAbsolute)
        .filter(path -> activeEnvironments.stream().noneMatch(path::startsWith))
        .filter(ExecutableSearchPath::isExecutableFile)
        .findFirst();
  }
}
