package org.asaman.engine.source.crates;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.asaman.engine.execution.action.Action;
import org.asaman.engine.execution.action.ActionResult;
import org.asaman.engine.execution.action.ActionCommand;
import org.asaman.engine.execution.action.ExecutionProperties;
import org.asaman.engine.execution.sandbox.LocalExecutor;
import org.asaman.engine.execution.action.MerkleTreeBuilder;
import org.asaman.engine.toolchain.python.PythonLibraryPath;
import org.asaman.engine.host.cache.CacheStore;
import org.asaman.engine.toolchain.conda.InstalledToolchain;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.ExceptionTranslator;
import org.asaman.formats.problem.Problem;
import org.asaman.formats.resource.Resource;
import org.asaman.formats.toml.TomlTableReader;
import tools.jackson.databind.json.JsonMapper;

/// Fetches crates with Cargo, in a sandbox that has the network; what comes out is untrusted.
///
/// @param environment the caller's environment, of which Cargo gets the proxies, and which tells
///   where Cargo is configured; both may hold passwords
record CrateFetcher(
    CacheStore store,
    String python,
    PythonLibraryPath libraryPath,
    Map<String, String> environment,
    Supplier<Optional<Path>> certificates,
    Optional<InstalledToolchain> rust) {
  private static final String WORK = "tmp/asaman-crates";
  private static final String OUTPUT = "out";
  private static final Duration LIMIT = Duration.ofMinutes(30);
  private static final int LINES = 6;
  private static final List<String> PROXIES =
      List.of("http_proxy", "https_proxy", "all_proxy", "no_proxy");
  private static final long CONFIGURATION_LIMIT = 1L << 20;
  private static final Set<String> REGISTRIES =
      Set.of("source", "registry", "registries", "http", "net");
  private static final Set<String> SECRETS =
      Set.of("token", "secret-key", "credential-provider", "global-credential-providers");
  private static final Pattern LOGIN = Pattern.compile("://[^\\s\"']*@");
  private static final JsonMapper JSON = new JsonMapper();

  /// Every file that Cargo brought, by its name, and every lock that it made, by its number.
  ///
  /// @param withoutLock the manifests that a lock is made for first
  /// @param wanted the versions that those locks should have
  ActionResult run(
      LocalExecutor executor,
      String subject,
      Digest source,
      List<String> manifests,
      List<String> withoutLock,
      CrateVersionConstraints wanted)
      throws InterruptedException {
    MerkleTreeBuilder root = new MerkleTreeBuilder();
    root.addDirectory(WORK + "/input", new SanitizedCargoWorkspace(store).of(subject, source));
    String script = Resource.text("engine/crates/fetch.py");
    root.addFile(WORK + "/fetch.py", store.putText(script));
    byte[] request =
        JSON.writeValueAsBytes(
            new TreeMap<>(
                Map.of(
                    "manifests",
                    manifests,
                    "without_lock",
                    withoutLock,
                    "date",
                    wanted.asOf().map(Instant::toString).orElse(""),
                    "wanted",
                    wanted.versions().stream()
                        .map(crate -> crate.replaceFirst(Crate.FOLDER, "$1 $2"))
                        .toList())));
    root.addFile(WORK + "/request.json", store.put(request));
    SortedMap<String, String> variables = libraryPath.addTo(variables());
    rust.ifPresent(tools -> {
      tools.addTo(root, WORK);
      executor.registerInput(tools); // all actions share one copy on disk
      variables.put("PATH", InstalledToolchain.pathEntry(WORK) + ":" + variables.get("PATH"));
    });
    certificates
        .get()
        .filter(Files::isRegularFile)
        .ifPresent(file -> {
          root.addFile(WORK + "/certificates.pem", store.putFile(real(file)));
          variables.put("CARGO_HTTP_CAINFO", "/" + WORK + "/certificates.pem");
        });
    ActionCommand command = new ActionCommand(List.of(python, "fetch.py"), variables, WORK, List.of(OUTPUT));
    ActionResult result =
        executor.execute(
            new Action(
                store.put(command.toBytes()),
                root.store(store),
                "",
                ExecutionProperties.DEFAULT.with(ExecutionProperties.NETWORK, "host"),
                LIMIT),
            JSON.writeValueAsString(
                Map.of("environment", proxies(), "configuration", registries().orElse(""))));
    if (result.exitCode() != 0) {
      throw failed(subject, store.readText(result.log()));
    }
    return result;
  }

  private static Path real(Path file) {
    return ExceptionTranslator.read(file, () -> file.toRealPath());
  }

  /// What tells the registries from others; no password goes into a key.
  String identity() {
    return registries().map(text -> LOGIN.matcher(text).replaceAll("://"))
        + rust.map(tools -> " " + tools.directory()).orElse("");
  }

  /// What the caller's own configuration of Cargo says of registries and of the way to them.
  private Optional<String> registries() {
    String home = environment.getOrDefault("CARGO_HOME", "");
    String user = environment.getOrDefault("HOME", "");
    Path folder = home.isEmpty() ? Path.of(user, ".cargo") : Path.of(home);
    return Stream.of("config", "config.toml")
        .map(folder::resolve)
        .filter(file -> file.isAbsolute() && Files.isReadable(file))
        .findFirst()
        .map(file ->
            TomlTableReader.read(file, CONFIGURATION_LIMIT, "correct it").toToml(REGISTRIES, SECRETS));
  }

  /// A file that the fetch left.
  static Optional<Digest> file(ActionResult result, String name) {
    return result.findOutput(OUTPUT + "/" + name).map(ActionResult.OutputFile::digest);
  }

  private SortedMap<String, String> variables() {
    return new TreeMap<>(
        Map.of(
            "PATH", "/usr/local/bin:/usr/bin:/bin",
            "HOME", "/" + WORK,
            "CARGO_HOME", "/" + WORK + "/cargo",
            "CARGO_TERM_PROGRESS_WHEN", "never",
            "CARGO_TERM_COLOR", "never",
            "PYTHONDONTWRITEBYTECODE", "1",
            "LC_ALL", "C.UTF-8"));
  }

  private SortedMap<String, String> proxies() {
    SortedMap<String, String> proxies = new TreeMap<>(environment);
    proxies.keySet().removeIf(name -> !PROXIES.contains(name.toLowerCase(Locale.ROOT)));
    return proxies;
  }

  private static AsamanException failed(String subject, String log) {
    List<String> lines = log.lines().map(String::stripTrailing).filter(l -> !l.isEmpty()).toList();
    List<String> last = lines.subList(Math.max(0, lines.size() - LINES), lines.size());
    return new AsamanException(
        new Problem.BuildFailed(subject, "could not fetch its crates", last, "", hint(log)));
  }

  private static String hint(String log) {
    if (log.contains("asaman: cargo is not installed")) {
      return "install Rust so that cargo and rustc are on PATH";
    }
    if (log.contains("--locked")) {
      return "its Cargo.lock does not fit its Cargo.toml: tell its maintainers, or correct it with a"
          + " patch in asaman.toml";
    }
    if (log.contains("lock file version")) {
      return "its Cargo.lock wants a newer Cargo: install a newer Rust";
    }
    if (log.contains("specified without providing")) {
      return "one of its crates comes from git without a Cargo.lock, or from a private registry: use a release whose"
          + " crates come from Cargo's own registry";
    }
    return log.contains("failed to select a version")
        ? "Cargo's registry lacks a crate that its Cargo.lock lists; check your Cargo configuration"
        : "";
  }
}
