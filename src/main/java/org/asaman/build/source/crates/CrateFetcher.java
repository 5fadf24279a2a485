package org.asaman.build.source.crates;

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
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.asaman.build.conda.InstalledToolchain;
import org.asaman.build.execution.action.BuildAction;
import org.asaman.build.execution.action.BuildActionCommand;
import org.asaman.build.execution.action.BuildActionResult;
import org.asaman.build.execution.action.MerkleTreeBuilder;
import org.asaman.build.execution.action.SandboxExecutionSettings;
import org.asaman.build.execution.sandbox.LocalActionExecutor;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.ExceptionTranslator;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.problem.Message;
import org.asaman.formats.problem.Problem;
import org.asaman.formats.resource.ClasspathResources;
import org.asaman.formats.toml.TomlTableReader;
import org.asaman.host.cache.DiskCacheStore;
import org.asaman.host.pins.RegistryCrate;
import tools.jackson.databind.json.JsonMapper;

/// Downloads crates by running Cargo in a sandbox with network access. Callers must treat the
/// output as untrusted.
///
/// The proxy settings and the Cargo configuration come from the user's environment variables. Both
/// may contain passwords.
record CrateFetcher(
    CrateVendorer vendorer,
    CrateVendorer.Request request,
    Optional<InstalledToolchain> rustToolchain) {
  private static final String WORK_DIRECTORY = "tmp/asaman-crates";
  private static final String OUTPUT_DIRECTORY = "out";
  private static final Duration TIMEOUT = Duration.ofMinutes(30);
  private static final int LOG_TAIL_LINES = 6;
  private static final List<String> PROXY_VARIABLES =
      List.of("http_proxy", "https_proxy", "all_proxy", "no_proxy");
  private static final long MAX_CONFIG_BYTES = 1L << 20;
  private static final Set<String> REGISTRY_TABLES =
      Set.of("source", "registry", "registries", "http", "net");
  private static final Set<String> SECRET_KEYS =
      Set.of("token", "secret-key", "credential-provider", "global-credential-providers");
  private static final Pattern URL_CREDENTIALS_PATTERN = Pattern.compile("://[^\\s\"']*@");
  private static final JsonMapper JSON = new JsonMapper();

  /// Downloads the dependencies of the given `Cargo.toml` files as `.crate` archives.
  ///
  /// @param manifestsToLock the `Cargo.toml` files to generate a `Cargo.lock` for. The result has
  ///   `0.lock` for the first one, `1.lock` for the second, and so on
  BuildActionResult fetch(Digest sourceTree, List<String> manifests, List<String> manifestsToLock)
      throws InterruptedException {
    CrateVersionConstraints constraints = request.constraints();
    return run(
        sourceTree,
        "fetch.py",
        Map.of(
            "manifests",
            manifests,
            "without_lock",
            manifestsToLock,
            "date",
            constraints.asOf().map(Instant::toString).orElse(""),
            "wanted",
            constraints.versions().stream()
                .map(crate -> crate.replaceFirst(RegistryCrate.FOLDER_REGEX, "$1 $2"))
                .toList()));
  }

  /// Updates crates in the `Cargo.lock` files of these manifests. The docstring of `update.py`
  /// lists the output files.
  ///
  /// Releases that were published after the request's cutoff date are not used.
  BuildActionResult update(List<String> manifests, List<String> crates)
      throws InterruptedException {
    String cutoff = request.constraints().asOf().map(Instant::toString).orElse("");
    return run(
        vendorer.withGeneratedLocks(request.sourceTree(), request.generatedLocks()),
        "update.py",
        Map.of("manifests", manifests, "crates", crates, "date", cutoff));
  }

  private BuildActionResult run(Digest sourceTree, String script, Map<String, ?> arguments)
      throws InterruptedException {
    DiskCacheStore store = vendorer.store();
    LocalActionExecutor executor = vendorer.executor().get();
    MerkleTreeBuilder inputRoot = new MerkleTreeBuilder();
    inputRoot.addDirectory(
        WORK_DIRECTORY + "/input",
        new CargoWorkspaceSanitizer(store).sanitize(request.subject(), sourceTree));
    for (String name : List.of("fetch.py", "update.py")) {
      inputRoot.addFile(
          WORK_DIRECTORY + "/" + name,
          store.putText(ClasspathResources.text("engine/crates/" + name)));
    }
    inputRoot.addFile(
        WORK_DIRECTORY + "/request.json",
        store.put(JSON.writeValueAsBytes(new TreeMap<>(arguments))));
    SortedMap<String, String> variables = vendorer.libraryPath().addTo(baseVariables());
    rustToolchain.ifPresent(toolchain -> {
      toolchain.addTo(inputRoot, WORK_DIRECTORY);
      // Let the executor mount the installed Rust toolchain, instead of copying it for each run.
      executor.registerInput(toolchain);
      variables.put(
          "PATH", InstalledToolchain.pathEntry(WORK_DIRECTORY) + ":" + variables.get("PATH"));
    });
    vendorer
        .certificates()
        .get()
        .filter(Files::isRegularFile)
        .ifPresent(file -> {
          Path realPath = ExceptionTranslator.read(file, () -> file.toRealPath());
          inputRoot.addFile(WORK_DIRECTORY + "/certificates.pem", store.putFile(realPath));
          variables.put("CARGO_HTTP_CAINFO", "/" + WORK_DIRECTORY + "/certificates.pem");
        });
    BuildActionCommand command =
        new BuildActionCommand(
            List.of(vendorer.python(), script),
            variables,
            WORK_DIRECTORY,
            List.of(OUTPUT_DIRECTORY));
    BuildActionResult result =
        executor.execute(
            new BuildAction(
                store.put(command.toBytes()),
                inputRoot.store(store),
                "",
                SandboxExecutionSettings.DEFAULT.with(SandboxExecutionSettings.NETWORK, "host"),
                TIMEOUT),
            JSON.writeValueAsString(
                Map.of(
                    "environment",
                    proxyVariables(),
                    "configuration",
                    readRegistryConfig().orElse(""))));
    if (result.exitCode() != 0) {
      throw fetchError(request.subject(), store.readText(result.log()));
    }
    return result;
  }

  /// Returns a cache key for the registry configuration and the Rust toolchain. Credentials are
  /// stripped from URLs, so the key contains no passwords.
  String cacheKey() {
    return readRegistryConfig().map(text -> URL_CREDENTIALS_PATTERN.matcher(text).replaceAll("://"))
        + rustToolchain.map(toolchain -> " " + toolchain.directory()).orElse("");
  }

  /// Returns the registry and network settings of the user's Cargo configuration as TOML, without
  /// tokens and credential providers.
  private Optional<String> readRegistryConfig() {
    String cargoHome = vendorer.environment().getOrDefault("CARGO_HOME", "");
    String userHome = vendorer.environment().getOrDefault("HOME", "");
    Path folder = cargoHome.isEmpty() ? Path.of(userHome, ".cargo") : Path.of(cargoHome);
    return Stream.of("config", "config.toml")
        .map(folder::resolve)
        .filter(file -> file.isAbsolute() && Files.isReadable(file))
        .findFirst()
        .map(file ->
            TomlTableReader.read(
                    file, MAX_CONFIG_BYTES, Hint.of("correct this Cargo configuration file"))
                .toToml(REGISTRY_TABLES, SECRET_KEYS));
  }

  /// Finds a file such as `itoa-1.0.11.crate` in the result of [#fetch], and returns its digest.
  static Optional<Digest> findOutput(BuildActionResult result, String name) {
    return result
        .findOutput(OUTPUT_DIRECTORY + "/" + name)
        .map(BuildActionResult.OutputFile::digest);
  }

  private SortedMap<String, String> baseVariables() {
    return new TreeMap<>(
        Map.of(
            "PATH", "/usr/local/bin:/usr/bin:/bin",
            "HOME", "/" + WORK_DIRECTORY,
            "CARGO_HOME", "/" + WORK_DIRECTORY + "/cargo",
            "CARGO_TERM_PROGRESS_WHEN", "never",
            "CARGO_TERM_COLOR", "never",
            "PYTHONDONTWRITEBYTECODE", "1",
            "LC_ALL", "C.UTF-8"));
  }

  private SortedMap<String, String> proxyVariables() {
    SortedMap<String, String> proxies = new TreeMap<>(vendorer.environment());
    proxies.keySet().removeIf(name -> !PROXY_VARIABLES.contains(name.toLowerCase(Locale.ROOT)));
    return proxies;
  }

  private static AsamanException fetchError(String subject, String log) {
    List<String> lines =
        log.lines().map(String::stripTrailing).filter(line -> !line.isEmpty()).toList();
    List<String> logTail = lines.subList(Math.max(0, lines.size() - LOG_TAIL_LINES), lines.size());
    return new AsamanException(
        new Problem.BuildFailed(subject, diagnose(log), logTail, "", Optional.empty()));
  }

  private static Message diagnose(String log) {
    Message failure = Message.of("failed to fetch its Rust crates");
    if (log.contains("asaman: cargo is not installed")) {
      return failure.withHints(
          Hint.of(
              "unless the build is hermetic, install Rust so that `cargo` and `rustc` are on PATH"));
    }
    if (log.contains("--locked")) {
      return failure
          .withCause("its Cargo.lock does not match its Cargo.toml")
          .withHints(
              Hint.of("report this to its maintainers, or fix it with the `patches` setting"));
    }
    if (log.contains("lock file version")) {
      return failure
          .withCause("its Cargo.lock requires a newer Cargo")
          .withHints(Hint.of("install a newer Rust"));
    }
    if (log.contains("specified without providing")) {
      return failure
          .withCause("a crate comes from git without a Cargo.lock, or from a private registry")
          .withHints(Hint.of("use a release whose crates come from Cargo's default registry"));
    }
    if (log.contains("failed to select a version")) {
      return failure
          .withCause("a required crate version is missing from Cargo's registry")
          .withHints(Hint.of("check the registry in your Cargo configuration"));
    }
    return failure.withHints(
        Hint.of("if Cargo reports a network error, check your connection and proxy"));
  }
}
