package org.asaman.engine.buildenv.resolver;

import java.io.IOException;
import java.net.URI;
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
import org.asaman.engine.index.settings.IndexUrl;
import org.asaman.engine.index.IndexConfiguration;
import org.asaman.engine.index.IndexProxyServer;
import org.asaman.engine.index.LoopbackServer;
import org.asaman.engine.index.IndexClient;
import org.asaman.engine.host.process.ChildProcess;
import org.asaman.engine.host.process.OperatingSystem;
import org.asaman.engine.host.process.ExecutionContext;
import org.asaman.engine.host.process.ExecutionContext.Shown;
import org.asaman.engine.toolchain.python.PythonLibraryPath;
import org.asaman.engine.host.cache.HostFileCache;
import org.asaman.engine.host.cache.CacheStore;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.Problem;

/// uv, the resolver and installer of build requirements: a program of its own, run without any
/// configuration but ours.
///
/// @param binary where the launcher put it
/// @param version which one it put there
/// @param indexes where packages come from; asked for only when uv or its memory is needed
/// @param environment the caller's environment, of which uv gets next to nothing
public record UvRunner(
    Path binary,
    String version,
    CacheStore store,
    Supplier<IndexConfiguration> indexes,
    Map<String, String> environment) {
  private static final Pattern DENIED =
      Pattern.compile("401 Unauthorized|403 Forbidden|Missing credentials");
  private static final Duration LIMIT = Duration.ofMinutes(15);

  /// The uv at a path, which is asked for its version.
  public static UvRunner of(
      Path binary,
      CacheStore store,
      Supplier<IndexConfiguration> indexes,
      Map<String, String> environment) {
    ChildProcess process =
        new ChildProcess(
            List.of(binary.toString(), "--version"),
            Map.of("UV_NO_CONFIG", "1"),
            store.root(),
            "",
            Duration.ofSeconds(30));
    String version =
        HostFileCache.remembered(store)
            .answer(
                "version of " + binary,
                () -> {
                  try {
                    String said = process.run().output().strip();
                    return new HostFileCache.Answer(said, Optional.of(List.of(binary)));
                  } catch (IOException | TimeoutException e) {
                    throw cannotStart(binary, e);
                  }
                });
    return new UvRunner(binary, version, store, indexes, environment);
  }

  /// Resolves `requirements`, the lines of a requirements file.
  ///
  /// Addresses of indexes and find-links may hold credentials, so they are in the environment and
  /// the input, never among the arguments, which every user of the machine can see.
  ///
  /// uv cannot pin indirect requirements, and treats status 401 and 403 in its own way. In those
  /// cases it gets its packages through `index`.
  ChildProcess.Ended compile(
      IndexClient index,
      PythonLibraryPath libraryPath,
      List<String> options,
      List<String> requirements) {
    if (!indexes.get().needsRouting() && !indexes.get().hasStoredLogin(environment)) {
      ChildProcess.Ended ended = compile(Optional.empty(), libraryPath, options, requirements);
      if (ended.exitCode() == 0
          || isWithoutIndex(indexes.get())
          || !DENIED.matcher(ended.errors().replaceAll("\\s+", " ")).find()) {
        return ended;
      }
    }
    try (LoopbackServer relay = new IndexProxyServer(index, store).start()) {
      ChildProcess.Ended ended =
          compile(Optional.of(relay.address()), libraryPath, options, requirements);
      if (relay.fault().isPresent()) {
        throw relay.fault().get();
      }
      return ended;
    }
  }

  private ChildProcess.Ended compile(
      Optional<IndexUrl> relay,
      PythonLibraryPath libraryPath,
      List<String> options,
      List<String> requirements) {
    IndexConfiguration configuration = indexes.get().withLogins(environment);
    List<String> arguments = new ArrayList<>(List.of(binary.toString(), "pip", "compile"));
    arguments.addAll(List.of("--only-binary", ":all:"));
    arguments.addAll(
        List.of("--index-strategy", "first-index", "--no-progress", "--color", "never"));
    configuration
        .trustedHosts()
        .forEach(host -> arguments.addAll(List.of("--allow-insecure-host", host)));
    if (isWithoutIndex(configuration)) {
      arguments.add("--no-index");
    }
    arguments.addAll(options);
    Path home = store.temporaryFolder("uv");
    UvEnvironmentVariables clean = new UvEnvironmentVariables(configuration, environment);
    ChildProcess process =
        new ChildProcess(
            arguments,
            libraryPath.addTo(
                relay
                    .map(address -> clean.through(address, home))
                    .orElseGet(() -> clean.variables(home, store.root().resolve("uv")))),
            home,
            input(configuration, requirements),
            LIMIT);
    try {
      return run(process, ExecutionContext.HOST, List.of());
    } finally {
      store.discard(home);
    }
  }

  /// Whether uv accepts a project's settings. After one wrong value it ignores them all.
  public boolean readsSettingsBeside(Path file) {
    ChildProcess process =
        new ChildProcess(
            List.of(
                binary.toString(),
                "cache",
                "dir",
                "--offline",
                "--cache-dir",
                store.root().resolve("uv").toAbsolutePath().toString()),
            Map.of(),
            file.toAbsolutePath().resolveSibling(""),
            "",
            Duration.ofSeconds(30));
    return !run(process, ExecutionContext.HOST, List.of()).errors().contains("Failed to parse");
  }

  /// Installs wheel files into an environment, with nothing of uv's own beside them; no network is
  /// used, and no index is known.
  ///
  /// @param site where the interpreter runs, and so uv, which starts it
  public ChildProcess.Ended install(
      ExecutionContext site, PythonLibraryPath libraryPath, Path environment, Path wheels, List<String> names) {
    Path home = store.temporaryFolder("uv");
    List<String> arguments =
        new ArrayList<>(List.of(site.inside(binary).toString(), "pip", "install"));
    String python =
        site.inside(environment).resolve(OperatingSystem.current().script("python")).toString();
    arguments.addAll(List.of("--python", python, "--no-deps", "--no-cache"));
    arguments.addAll(List.of("--no-index", "--offline", "--no-progress", "--color", "never"));
    names.forEach(name -> arguments.add(site.inside(wheels).resolve(name).toString()));
    ChildProcess process =
        new ChildProcess(
            arguments,
            libraryPath.addTo(UvEnvironmentVariables.offline(site.inside(home))),
            home,
            "",
            LIMIT);
    List<Shown> shown =
        List.of(
            Shown.readOnly(binary),
            Shown.writable(home),
            Shown.writable(environment),
            Shown.readOnly(wheels));
    try {
      return run(process, site, shown);
    } finally {
      store.discard(home);
    }
  }

  private ChildProcess.Ended run(ChildProcess process, ExecutionContext site, List<Shown> shown) {
    try {
      return site.run(process.limited(), shown);
    } catch (IOException e) {
      throw cannotStart(binary, e);
    } catch (TimeoutException e) {
      throw new AsamanException(
          new Problem.BadTool("uv", e.getMessage() + " and was ended", "run the command again"), e);
    }
  }

  static AsamanException cannotStart(Path binary, Exception e) {
    return new AsamanException(
        new Problem.BadTool(
            binary.toString(),
            "cannot be started (" + e.getMessage() + ")",
            "reinstall uv, or remove the folder .tools of your checkout of asaman"),
        e);
  }

  /// Without an index of ours uv would take one of its own.
  static boolean isWithoutIndex(IndexConfiguration configuration) {
    return configuration.noIndex() || configuration.indexes().isEmpty();
  }

  private static String input(IndexConfiguration configuration, List<String> requirements) {
    String findLinks =
        configuration.linksForUv().stream()
            .map(URI::toString)
            .map(link -> "--find-links " + link + "\n")
            .collect(Collectors.joining());
    return findLinks + requirements.stream().map(r -> r + "\n").collect(Collectors.joining());
  }

  /// The variables that give uv the user's proxies and certificates. Other clients read them too.
  public SortedMap<String, String> networkVariables() {
    return new UvEnvironmentVariables(indexes.get(), environment).network();
  }

  /// The same with the user's indexes, for a project whose installer is not uv.
  public SortedMap<String, String> indexVariables() {
    UvEnvironmentVariables all = new UvEnvironmentVariables(indexes.get().withLogins(environment), environment);
    SortedMap<String, String> variables = all.network();
    all.indexes(variables);
    indexes
        .get()
        .linksForUv()
        .forEach(link ->
            variables.merge("UV_FIND_LINKS", link.toString(), (first, next) -> first + "," + next));
    return variables;
  }
}
