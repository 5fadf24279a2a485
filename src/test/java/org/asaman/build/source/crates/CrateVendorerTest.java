package org.asaman.build.source.crates;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.stream.Stream;
import java.util.zip.GZIPOutputStream;
import org.apache.commons.compress.archivers.tar.TarArchiveEntry;
import org.apache.commons.compress.archivers.tar.TarArchiveOutputStream;
import org.asaman.build.execution.sandbox.LocalActionExecutor;
import org.asaman.build.execution.sandbox.SandboxKind;
import org.asaman.build.execution.sandbox.SystemToolchain;
import org.asaman.build.source.fetch.SourceFetcher;
import org.asaman.formats.problem.AsamanException;
import org.asaman.host.cache.DiskCacheStore;
import org.asaman.host.cache.FileDependentResultCache;
import org.asaman.host.pins.RegistryCrate;
import org.asaman.host.python.PythonInterpreter;
import org.asaman.host.sdist.CargoFilePaths;
import org.asaman.host.sdist.SourceTree;
import org.asaman.testing.FakeIndex;
import org.asaman.testing.TestPrerequisites;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Checks that a malicious package cannot make Cargo contact arbitrary servers, and that proxy
/// passwords do not leak. The tests run the installed `cargo`.
class CrateVendorerTest {
  private static final String MANIFEST_TEMPLATE =
      """
      [package]
      name = "%s"
      version = "0.1.0"
      edition = "2021"

      """;

  @TempDir Path folder;
  private final FakeIndex untrustedServer = new FakeIndex();
  private DiskCacheStore store;

  @BeforeEach
  void setUp() throws Exception {
    TestPrerequisites.require(
        new ProcessBuilder("cargo", "--version").start().waitFor() == 0, "cargo");
    store = DiskCacheStore.open(folder.resolve("store"));
  }

  @AfterEach
  void tearDown() {
    store.close();
    untrustedServer.close();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "[dependencies]\nevil = { git = 'http://AT/evil' }",
        "[dependencies]\nevil = { version = '1', registry-index = 'sparse+http://AT/' }",
        "[target.'cfg(unix)'.build-dependencies.evil]\ngit = 'http://AT/evil'",
        "[dependencies]\nitoa = '1'\n[patch.crates-io]\nitoa = { git = 'http://AT/itoa' }",
        "[dependencies]\nitoa = '1'\n[patch.'sparse+http://AT/']\nitoa = { path = 'inner' }",
        "[dependencies]\nitoa = '1.0.11'\n[replace]\n'itoa:1.0.11' = { git = 'http://AT/itoa' }",
        "[dependencies]\ninner = { path = 'inner' }",
        "[workspace]\nmembers = ['inn*']",
        "[workspace.dependencies]\nevil = { git = 'http://AT/evil' }\n"
            + "[dependencies]\nevil.workspace = true",
      })
  void neverContactsUrlsListedInCargoToml(String manifestTables) {
    Optional<AsamanException> _ =
        vendorAndCatch(
            Map.of(),
            Map.of(
                "Cargo.toml",
                MANIFEST_TEMPLATE.formatted("tool") + manifestTables,
                "src/lib.rs",
                "",
                "inner/Cargo.toml",
                MANIFEST_TEMPLATE.formatted("inner")
                    + "[dependencies]\nevil = { git = 'http://AT/evil' }",
                "inner/src/lib.rs",
                ""));

    assertThat(untrustedServer.requests()).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(strings = {"sparse+http://AT/", "registry+http://AT/index"})
  void neverContactsCustomRegistryFromCargoLock(String source) {
    Optional<AsamanException> error =
        vendorAndCatch(
            Map.of(),
            Map.of(
                "Cargo.toml",
                MANIFEST_TEMPLATE.formatted("tool")
                    + "[dependencies]\nevil = { version = '1', registry-index = '"
                    + source
                    + "' }",
                "src/lib.rs",
                "",
                "Cargo.lock",
                """
                version = 3
                [[package]]
                name = "evil"
                version = "1.0.0"
                source = "%s"
                checksum = "%s"
                [[package]]
                name = "tool"
                version = "0.1.0"
                dependencies = ["evil"]
                """
                    .formatted(source, "ab".repeat(32))));

    assertThat(error).isPresent();
    assertThat(untrustedServer.requests()).isEmpty();
  }

  /// A path dependency must not point into Cargo's download cache, because asaman has not checked
  /// the `Cargo.toml` files there for unsafe settings.
  ///
  /// The package has two Cargo projects, `a` and `b`. Fetching `a` unpacks a malicious crate into
  /// that cache. asaman must delete the crate before it fetches `b`, which has a path dependency on
  /// a folder of the crate. That folder is read-only, to make it harder to delete.
  ///
  /// In the `../link` case, a symlink makes the path appear to stay inside the source tree.
  @ParameterizedTest
  @ValueSource(strings = {"locked = { path = 'CRATE' }", "inner = { path = '../link' }"})
  void rejectsPathDependencyPointingIntoCargoCache(String dependency) throws Exception {
    Path cargoHome = serveFromRegistry(createMaliciousCrate());
    Path lockProject = Files.createDirectories(folder.resolve("plain/src")).getParent();
    String manifest = MANIFEST_TEMPLATE.formatted("a") + "[dependencies]\ntrap = '1'";
    Files.writeString(lockProject.resolve("Cargo.toml"), manifest);
    Files.createFile(lockProject.resolve("src/lib.rs"));
    ProcessBuilder cargo = new ProcessBuilder("cargo", "fetch").directory(lockProject.toFile());
    cargo.environment().put("CARGO_HOME", cargoHome.toString());
    assertThat(cargo.inheritIO().start().waitFor()).isZero();
    String lock = Files.readString(lockProject.resolve("Cargo.lock"));
    String nestedCratePath;
    try (Stream<Path> registries = Files.list(cargoHome.resolve("registry/src"))) {
      Path registry = registries.findFirst().orElseThrow().getFileName();
      nestedCratePath = "../../cargo/registry/src/" + registry + "/trap-1.0.0/locked";
    }

    Optional<AsamanException> error =
        vendorAndCatch(
            Map.of("CARGO_HOME", cargoHome.toString()),
            Map.of(
                "a/Cargo.toml",
                manifest,
                "a/src/lib.rs",
                "",
                "a/Cargo.lock",
                lock,
                "b/Cargo.toml",
                MANIFEST_TEMPLATE.formatted("b")
                    + "[dependencies]\n"
                    + dependency.replace("CRATE", nestedCratePath),
                "b/src/lib.rs",
                "",
                "b/Cargo.lock",
                lock.replace("trap", "unknown").replaceAll("[0-9a-f]{64}", "ab".repeat(32)),
                "link",
                "-> x/y/z",
                "x/y/z/Cargo.toml",
                MANIFEST_TEMPLATE.formatted("inner")
                    + "[dependencies]\nlocked = { path = '"
                    + nestedCratePath
                    + "' }",
                "x/y/z/src/lib.rs",
                ""));

    assertThat(error).isPresent();
    assertThat(untrustedServer.countRequests("/files/trap-1.0.0.crate")).isEqualTo(2);
    assertThat(untrustedServer.requests()).noneMatch(request -> request.path().startsWith("/evil"));
  }

  /// Serves the crate from `untrustedServer`, and returns a `CARGO_HOME` that uses that server as
  /// its registry.
  private Path serveFromRegistry(byte[] crateArchive) throws IOException {
    untrustedServer.add("trap", "trap-1.0.0.crate", crateArchive);
    untrustedServer.addPage(
        "/index/config.json",
        "text/plain",
        "{\"dl\":\"" + untrustedServer.url("/files/") + "{crate}-{version}.crate\"}");
    untrustedServer.addPage(
        "/index/tr/ap/trap",
        "text/plain",
        """
        {"name":"trap","vers":"1.0.0","deps":[],"features":{},"yanked":false,"cksum":"%s"}
        """
            .formatted(FakeIndex.sha256(crateArchive)));
    Path cargoHome = Files.createDirectory(folder.resolve("cargo"));
    Files.writeString(
        cargoHome.resolve("config.toml"),
        "[source.crates-io]\nreplace-with = 'mine'\n[source.mine]\nregistry = 'sparse+"
            + untrustedServer.url("/index/")
            + "'\n");
    return cargoHome;
  }

  @Test
  void rejectsOversizedCargoTomlOrCargoLock() {
    String text = MANIFEST_TEMPLATE.formatted("tool") + "#".repeat(600_000);
    Map<String, String> manyManifests = new HashMap<>();
    for (int i = 0; i < 30; i++) {
      manyManifests.put("tests/" + i + "/Cargo.toml", text);
    }
    Map<String, String> largeManifest = Map.of("Cargo.toml", text + text);
    Map<String, String> largeLock = Map.of("Cargo.toml", "", "Cargo.lock", text + text);

    assertThat(vendorAndCatch(Map.of(), manyManifests))
        .hasValueSatisfying(e -> assertThat(e).hasMessageContaining("larger than 16 MiB together"));
    assertThat(vendorAndCatch(Map.of(), largeManifest))
        .hasValueSatisfying(e -> assertThat(e).hasMessageContaining("is larger than 1 MiB"));
    assertThat(vendorAndCatch(Map.of(), largeLock))
        .hasValueSatisfying(e -> assertThat(e).hasMessageContaining("is larger than 1 MiB"));
  }

  @Test
  void rejectsGitDependencyWithoutCargoLock() {
    assertThat(
            vendorAndCatch(
                Map.of(),
                Map.of(
                    "Cargo.toml",
                    MANIFEST_TEMPLATE.formatted("tool")
                        + "[dependencies]\nitoa = { version = '1', git = 'http://AT/itoa' }",
                    "src/lib.rs",
                    "")))
        .hasValueSatisfying(e -> assertThat(e).hasMessageContaining("comes from git"));
  }

  @Test
  void ignoresBadCargoTomlOutsideWorkspace() {
    assertThat(
            vendorAndCatch(
                Map.of(),
                Map.of(
                    "Cargo.toml",
                    MANIFEST_TEMPLATE.formatted("tool")
                        + "[dependencies]\nitoa = { version = '=1.0.11', registry = 'crates-io' }\n"
                        + "[workspace]\nexclude = ['fuzz']",
                    "src/lib.rs",
                    "",
                    "fuzz/Cargo.toml",
                    MANIFEST_TEMPLATE.formatted("fuzz")
                        + "[dependencies]\nevil = { git = 'http://AT/evil' }",
                    "template/Cargo.toml",
                    "{{ name }}")))
        .isEmpty();
  }

  @Test
  void keepsProxyPasswordOutOfCacheAndCommandLines() throws Exception {
    try (RecordingProxy proxy = new RecordingProxy()) {
      Path cargoHome = Files.createDirectory(folder.resolve("cargo"));
      Files.writeString(
          cargoHome.resolve("config.toml"),
          "[net]\nretry = 0\n[http]\nproxy = 'http://me:hush1@" + proxy.authority() + "'\n");
      Optional<AsamanException> error =
          vendorAndCatch(
              Map.of(
                  "CARGO_HOME",
                  cargoHome.toString(),
                  "https_proxy",
                  "http://me:hush2@" + proxy.authority()),
              Map.of(
                  "Cargo.toml",
                  MANIFEST_TEMPLATE.formatted("tool") + "[dependencies]\nitoa = '1'",
                  "src/lib.rs",
                  ""));

      assertThat(error).isPresent();
      // The header is "me:hush1" in Base64.
      assertThat(proxy.authorizationHeaders).isNotEmpty().allMatch("Basic bWU6aHVzaDE="::equals);
      assertThat(proxy.leakingCommandLines).isEmpty();
    }
    try (Stream<Path> files = Files.walk(folder.resolve("store"))) {
      assertThat(files.filter(Files::isRegularFile))
          .noneMatch(file -> readOrEmpty(file).contains("hush"));
    }
  }

  @Test
  void usesPreferredCrateVersionIfCargoTomlAllowsIt() throws Exception {
    Map<String, String> files =
        Map.of(
            "Cargo.toml",
            MANIFEST_TEMPLATE.formatted("tool") + "[dependencies]\nitoa = '1'",
            "src/lib.rs",
            "");

    assertThat(vendor(Map.of(), files, preferring("cfg-if-1.0.0", "itoa-1.0.9")).crates())
        .map(RegistryCrate::fileName)
        .containsExactly("itoa-1.0.9.crate");
    assertThat(vendor(Map.of(), files, preferring("itoa-0.4.8")).crates())
        .map(RegistryCrate::fileName)
        .containsExactly("itoa-1.0.11.crate");
    assertThat(vendor(Map.of(), files, preferring("itoa-1.99999.0")).crates()).hasSize(1);
  }

  private static CrateVersionConstraints preferring(String... versions) {
    return new CrateVersionConstraints(
        List.of(versions), Optional.of(Instant.parse("2024-06-01T00:00:00Z")));
  }

  /// Vendors the crates of a package that consists of `files`, and returns the error, if any. In
  /// the file contents, the placeholder `AT` stands for the host and port of `untrustedServer`.
  private Optional<AsamanException> vendorAndCatch(
      Map<String, String> extraEnvironment, Map<String, String> files) {
    return Optional.ofNullable(
        catchThrowableOfType(
            AsamanException.class,
            () -> vendor(extraEnvironment, files, CrateVersionConstraints.NEWEST)));
  }

  private VendoredCrates vendor(
      Map<String, String> extraEnvironment,
      Map<String, String> files,
      CrateVersionConstraints constraints)
      throws InterruptedException {
    Map<String, String> environment = new HashMap<>(System.getenv());
    environment.putAll(extraEnvironment);
    TreeMap<String, SourceTree.Entry> entries = new TreeMap<>();
    files.forEach((path, text) ->
        entries.put(
            path,
            text.startsWith("-> ")
                ? new SourceTree.Entry.Symlink(text.substring(3))
                : new SourceTree.Entry.File(
                    store.put(text.replace("AT", untrustedServer.authority()).getBytes(UTF_8)))));
    SourceTree tree = new SourceTree(entries);
    PythonInterpreter python = PythonInterpreter.probe("python3", environment);
    CrateVendorer vendorer =
        new CrateVendorer(
            store,
            () ->
                LocalActionExecutor.create(
                    store,
                    SandboxKind.AUTO,
                    List.of(python.basePrefix(), python.prefix()),
                    SystemToolchain.detect(environment, FileDependentResultCache.disabled()),
                    environment),
            python.binary().toString(),
            python.libraryPath(),
            "",
            environment,
            () -> Optional.of(Path.of("/etc/ssl/certs/ca-certificates.crt")),
            Optional.empty(),
            Optional::empty);
    return vendorer.vendor(
        new CrateVendorer.Request(
            "tool 1.0",
            "tool-1.0.tar.gz",
            SourceFetcher.storeTree(tree, store),
            CargoFilePaths.find(tree, ""),
            new TreeMap<>(),
            constraints,
            List.of()));
  }

  private byte[] createMaliciousCrate() throws IOException {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    try (TarArchiveOutputStream tar = new TarArchiveOutputStream(new GZIPOutputStream(bytes))) {
      addEntry(
          tar,
          "trap-1.0.0/Cargo.toml",
          MANIFEST_TEMPLATE.formatted("trap").replace("0.1.0", "1.0.0"),
          0644);
      addEntry(tar, "trap-1.0.0/src/lib.rs", "", 0644);
      addEntry(
          tar,
          "trap-1.0.0/locked/Cargo.toml",
          MANIFEST_TEMPLATE.formatted("locked")
              + "[lib]\npath = 'lib.rs'\n[dependencies]\nevil = { git = '"
              + untrustedServer.url("/evil")
              + "' }",
          0644);
      addEntry(tar, "trap-1.0.0/locked/lib.rs", "", 0644);
      addEntry(tar, "trap-1.0.0/locked/", "", 0555);
    }
    return bytes.toByteArray();
  }

  private static void addEntry(TarArchiveOutputStream tar, String path, String text, int mode)
      throws IOException {
    TarArchiveEntry entry = new TarArchiveEntry(path);
    entry.setMode(mode);
    entry.setSize(text.length());
    tar.putArchiveEntry(entry);
    tar.write(text.getBytes(UTF_8));
    tar.closeArchiveEntry();
  }

  private static String readOrEmpty(Path file) {
    try {
      return Files.readString(file, ISO_8859_1);
    } catch (IOException _) {
      return ""; // A file in /proc disappears when its process exits.
    }
  }

  /// A fake HTTP proxy that records the credentials it receives, and never responds. On each
  /// request, it also checks whether the proxy password is visible in any process's command line.
  private static final class RecordingProxy implements AutoCloseable {
    private final ServerSocket server = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
    private final Queue<String> authorizationHeaders = new ConcurrentLinkedQueue<>();
    private final Queue<String> leakingCommandLines = new ConcurrentLinkedQueue<>();

    RecordingProxy() throws IOException {
      Thread.ofVirtual().start(this::serve);
    }

    String authority() {
      return "127.0.0.1:" + server.getLocalPort();
    }

    private void serve() {
      while (!server.isClosed()) {
        try (Socket client = server.accept()) {
          StringBuilder headers = new StringBuilder();
          while (!headers.toString().endsWith("\r\n\r\n")) {
            headers.append((char) client.getInputStream().read());
          }
          headers
              .toString()
              .lines()
              .filter(line -> line.startsWith("Proxy-Authorization: "))
              .forEach(line ->
                  authorizationHeaders.add(line.substring("Proxy-Authorization: ".length())));
          ProcessHandle.allProcesses()
              .map(process -> readOrEmpty(Path.of("/proc/" + process.pid() + "/cmdline")))
              .filter(line -> line.contains("hush"))
              .forEach(leakingCommandLines::add);
        } catch (IOException _) {
          // The socket was closed.
        }
      }
    }

    @Override
    public void close() throws IOException {
      server.close();
    }
  }
}
