package org.asaman.engine.source.crates;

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
import org.asaman.engine.execution.sandbox.LocalExecutor;
import org.asaman.engine.execution.sandbox.SandboxKind;
import org.asaman.engine.execution.sandbox.SystemToolchain;
import org.asaman.engine.source.fetch.SourceFetcher;
import org.asaman.engine.toolchain.python.Interpreter;
import org.asaman.engine.source.sdist.CargoFilePaths;
import org.asaman.engine.source.sdist.SourceTree;
import org.asaman.engine.host.cache.HostFileCache;
import org.asaman.engine.host.cache.CacheStore;
import org.asaman.formats.problem.AsamanException;
import org.asaman.testing.FakeIndex;
import org.asaman.testing.Needed;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// What real Cargo does with a source and a configuration that want more than crates.
class CrateVendorerTest {
  private static final String PACKAGE =
      """
      [package]
      name = "%s"
      version = "0.1.0"
      edition = "2021"

      """;

  @TempDir Path folder;
  private final FakeIndex stranger = new FakeIndex();
  private CacheStore store;

  @BeforeEach
  void open() throws Exception {
    Needed.require(new ProcessBuilder("cargo", "--version").start().waitFor() == 0, "cargo");
    store = CacheStore.open(folder.resolve("store"));
  }

  @AfterEach
  void close() {
    store.close();
    stranger.close();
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
  void noAddressThatAManifestNamesIsAsked(String rest) {
    Optional<AsamanException> _ =
        vendor(
            Map.of(),
            Map.of(
                "Cargo.toml",
                PACKAGE.formatted("tool") + rest,
                "src/lib.rs",
                "",
                "inner/Cargo.toml",
                PACKAGE.formatted("inner") + "[dependencies]\nevil = { git = 'http://AT/evil' }",
                "inner/src/lib.rs",
                ""));

    assertThat(stranger.requests()).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(strings = {"sparse+http://AT/", "registry+http://AT/index"})
  void noRegistryThatALockNamesIsAsked(String source) {
    Optional<AsamanException> refused =
        vendor(
            Map.of(),
            Map.of(
                "Cargo.toml",
                PACKAGE.formatted("tool")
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

    assertThat(refused).isPresent();
    assertThat(stranger.requests()).isEmpty();
  }

  /// Cargo unpacks a crate, and another manifest of the source leads there: plainly, or over a link
  /// that makes it look deeper than it is. Nothing can be taken out of the crate's folder.
  @ParameterizedTest
  @ValueSource(strings = {"locked = { path = 'CRATE' }", "inner = { path = '../link' }"})
  void noManifestInACrateIsRead(String dependency) throws Exception {
    Path home = registryWith(crate());
    Path plain = Files.createDirectories(folder.resolve("plain/src")).getParent();
    String manifest = PACKAGE.formatted("a") + "[dependencies]\ntrap = '1'";
    Files.writeString(plain.resolve("Cargo.toml"), manifest);
    Files.createFile(plain.resolve("src/lib.rs"));
    ProcessBuilder cargo = new ProcessBuilder("cargo", "fetch").directory(plain.toFile());
    cargo.environment().put("CARGO_HOME", home.toString());
    assertThat(cargo.inheritIO().start().waitFor()).isZero();
    String lock = Files.readString(plain.resolve("Cargo.lock"));
    String unpacked;
    try (Stream<Path> registries = Files.list(home.resolve("registry/src"))) {
      Path registry = registries.findFirst().orElseThrow().getFileName();
      unpacked = "../../cargo/registry/src/" + registry + "/trap-1.0.0/locked";
    }

    Optional<AsamanException> refused =
        vendor(
            Map.of("CARGO_HOME", home.toString()),
            Map.of(
                "a/Cargo.toml",
                manifest,
                "a/src/lib.rs",
                "",
                "a/Cargo.lock",
                lock,
                "b/Cargo.toml",
                PACKAGE.formatted("b") + "[dependencies]\n" + dependency.replace("CRATE", unpacked),
                "b/src/lib.rs",
                "",
                "b/Cargo.lock",
                lock.replace("trap", "unknown").replaceAll("[0-9a-f]{64}", "ab".repeat(32)),
                "link",
                "-> x/y/z",
                "x/y/z/Cargo.toml",
                PACKAGE.formatted("inner")
                    + "[dependencies]\nlocked = { path = '"
                    + unpacked
                    + "' }",
                "x/y/z/src/lib.rs",
                ""));

    assertThat(refused).isPresent();
    assertThat(stranger.requestsFor("/files/trap-1.0.0.crate")).isEqualTo(2);
    assertThat(stranger.requests()).noneMatch(request -> request.path().startsWith("/evil"));
  }

  /// The home of a Cargo that takes its crates from the stranger.
  private Path registryWith(byte[] trap) throws IOException {
    stranger.add("trap", "trap-1.0.0.crate", trap);
    stranger.page(
        "/index/config.json",
        "text/plain",
        "{\"dl\":\"" + stranger.url("/files/") + "{crate}-{version}.crate\"}");
    stranger.page(
        "/index/tr/ap/trap",
        "text/plain",
        """
        {"name":"trap","vers":"1.0.0","deps":[],"features":{},"yanked":false,"cksum":"%s"}
        """
            .formatted(FakeIndex.sha256(trap)));
    Path home = Files.createDirectory(folder.resolve("cargo"));
    Files.writeString(
        home.resolve("config.toml"),
        "[source.crates-io]\nreplace-with = 'mine'\n[source.mine]\nregistry = 'sparse+"
            + stranger.url("/index/")
            + "'\n");
    return home;
  }

  @Test
  void manifestsThatAreTooLargeAreRefused() {
    String text = PACKAGE.formatted("tool") + "#".repeat(600_000);
    Map<String, String> many = new HashMap<>();
    for (int i = 0; i < 30; i++) {
      many.put("tests/" + i + "/Cargo.toml", text);
    }
    Map<String, String> one = Map.of("Cargo.toml", text + text);
    Map<String, String> lock = Map.of("Cargo.toml", "", "Cargo.lock", text + text);

    assertThat(vendor(Map.of(), many))
        .hasValueSatisfying(e -> assertThat(e).hasMessageContaining("larger than 16 MiB together"));
    assertThat(vendor(Map.of(), one))
        .hasValueSatisfying(e -> assertThat(e).hasMessageContaining("is larger than 1 MiB"));
    assertThat(vendor(Map.of(), lock))
        .hasValueSatisfying(e -> assertThat(e).hasMessageContaining("is larger than 1 MiB"));
  }

  @Test
  void aCrateOutOfGitIsSaid() {
    assertThat(
            vendor(
                Map.of(),
                Map.of(
                    "Cargo.toml",
                    PACKAGE.formatted("tool")
                        + "[dependencies]\nitoa = { version = '1', git = 'http://AT/itoa' }",
                    "src/lib.rs",
                    "")))
        .hasValueSatisfying(e -> assertThat(e).hasMessageContaining("comes from git"));
  }

  @Test
  void aManifestThatCargoDoesNotReadMayNameAnything() {
    assertThat(
            vendor(
                Map.of(),
                Map.of(
                    "Cargo.toml",
                    PACKAGE.formatted("tool")
                        + "[dependencies]\nitoa = { version = '=1.0.11', registry = 'crates-io' }\n"
                        + "[workspace]\nexclude = ['fuzz']",
                    "src/lib.rs",
                    "",
                    "fuzz/Cargo.toml",
                    PACKAGE.formatted("fuzz") + "[dependencies]\nevil = { git = 'http://AT/evil' }",
                    "template/Cargo.toml",
                    "{{ name }}")))
        .isEmpty();
  }

  @Test
  void theProxysPasswordReachesTheProxyAndNoFileOrArgument() throws Exception {
    try (WatchingProxy proxy = new WatchingProxy()) {
      Path home = Files.createDirectory(folder.resolve("cargo"));
      Files.writeString(
          home.resolve("config.toml"),
          "[net]\nretry = 0\n[http]\nproxy = 'http://me:hush1@" + proxy.authority() + "'\n");
      Optional<AsamanException> failed =
          vendor(
              Map.of(
                  "CARGO_HOME",
                  home.toString(),
                  "https_proxy",
                  "http://me:hush2@" + proxy.authority()),
              Map.of(
                  "Cargo.toml",
                  PACKAGE.formatted("tool") + "[dependencies]\nitoa = '1'",
                  "src/lib.rs",
                  ""));

      assertThat(failed).isPresent();
      assertThat(proxy.seen).isNotEmpty().allMatch("Basic bWU6aHVzaDE="::equals); // me:hush1
      assertThat(proxy.telling).isEmpty();
    }
    try (Stream<Path> files = Files.walk(folder.resolve("store"))) {
      assertThat(files.filter(Files::isRegularFile)).noneMatch(file -> text(file).contains("hush"));
    }
  }

  @Test
  void aMadeLockHasTheWantedVersionsOfWhatTheSourceNeeds() throws Exception {
    Map<String, String> files =
        Map.of(
            "Cargo.toml",
            PACKAGE.formatted("tool") + "[dependencies]\nitoa = '1'",
            "src/lib.rs",
            "");

    assertThat(vendored(Map.of(), files, wanted("cfg-if-1.0.0", "itoa-1.0.9")).crates())
        .map(Crate::fileName)
        .containsExactly("itoa-1.0.9.crate");
    assertThat(vendored(Map.of(), files, wanted("itoa-0.4.8")).crates())
        .map(Crate::fileName)
        .containsExactly("itoa-1.0.11.crate");
    assertThat(vendored(Map.of(), files, wanted("itoa-1.99999.0")).crates()).hasSize(1);
  }

  private static CrateVersionConstraints wanted(String... versions) {
    return new CrateVersionConstraints(List.of(versions), Optional.of(Instant.parse("2024-06-01T00:00:00Z")));
  }

  /// Fetches for a source; `AT` stands for the stranger's host and port.
  private Optional<AsamanException> vendor(Map<String, String> more, Map<String, String> files) {
    return Optional.ofNullable(
        catchThrowableOfType(
            AsamanException.class, () -> vendored(more, files, CrateVersionConstraints.NEWEST)));
  }

  private VendoredCrates vendored(
      Map<String, String> more, Map<String, String> files, CrateVersionConstraints wanted)
      throws InterruptedException {
    Map<String, String> environment = new HashMap<>(System.getenv());
    environment.putAll(more);
    TreeMap<String, SourceTree.Entry> entries = new TreeMap<>();
    files.forEach((path, text) ->
        entries.put(
            path,
            text.startsWith("-> ")
                ? new SourceTree.Entry.Link(text.substring(3))
                : new SourceTree.Entry.File(
                    store.put(text.replace("AT", stranger.authority()).getBytes(UTF_8)))));
    SourceTree tree = new SourceTree(entries);
    Interpreter python = Interpreter.probe("python3", environment);
    CrateVendorer crates =
        new CrateVendorer(
            store,
            () ->
                LocalExecutor.create(
                    store,
                    SandboxKind.AUTO,
                    List.of(python.basePrefix(), python.prefix()),
                    SystemToolchain.detect(environment, HostFileCache.disabled()),
                    environment),
            python.binary().toString(),
            python.libraryPath(),
            "",
            environment,
            () -> Optional.of(Path.of("/etc/ssl/certs/ca-certificates.crt")),
            Optional.empty(),
            Optional::empty);
    return crates.vendor(
        new CrateVendorer.Order(
            "tool 1.0",
            "tool-1.0.tar.gz",
            SourceFetcher.store(tree, store),
            CargoFilePaths.of(tree, ""),
            new TreeMap<>(),
            wanted,
            List.of()));
  }

  private byte[] crate() throws IOException {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    try (TarArchiveOutputStream tar = new TarArchiveOutputStream(new GZIPOutputStream(bytes))) {
      add(tar, "trap-1.0.0/Cargo.toml", PACKAGE.formatted("trap").replace("0.1.0", "1.0.0"), 0644);
      add(tar, "trap-1.0.0/src/lib.rs", "", 0644);
      add(
          tar,
          "trap-1.0.0/locked/Cargo.toml",
          PACKAGE.formatted("locked")
              + "[lib]\npath = 'lib.rs'\n[dependencies]\nevil = { git = '"
              + stranger.url("/evil")
              + "' }",
          0644);
      add(tar, "trap-1.0.0/locked/lib.rs", "", 0644);
      add(tar, "trap-1.0.0/locked/", "", 0555);
    }
    return bytes.toByteArray();
  }

  private static void add(TarArchiveOutputStream tar, String path, String text, int mode)
      throws IOException {
    TarArchiveEntry entry = new TarArchiveEntry(path);
    entry.setMode(mode);
    entry.setSize(text.length());
    tar.putArchiveEntry(entry);
    tar.write(text.getBytes(UTF_8));
    tar.closeArchiveEntry();
  }

  private static String text(Path file) {
    try {
      return Files.readString(file, ISO_8859_1);
    } catch (IOException _) {
      return ""; // ended meanwhile
    }
  }

  /// A proxy that answers nothing, and looks at the arguments of all processes meanwhile.
  private static final class WatchingProxy implements AutoCloseable {
    private final ServerSocket server = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
    private final Queue<String> seen = new ConcurrentLinkedQueue<>();
    private final Queue<String> telling = new ConcurrentLinkedQueue<>();

    WatchingProxy() throws IOException {
      Thread.ofVirtual().start(this::serve);
    }

    String authority() {
      return "127.0.0.1:" + server.getLocalPort();
    }

    private void serve() {
      while (!server.isClosed()) {
        try (Socket client = server.accept()) {
          StringBuilder head = new StringBuilder();
          while (!head.toString().endsWith("\r\n\r\n")) {
            head.append((char) client.getInputStream().read());
          }
          head.toString()
              .lines()
              .filter(line -> line.startsWith("Proxy-Authorization: "))
              .forEach(line -> seen.add(line.substring("Proxy-Authorization: ".length())));
          ProcessHandle.allProcesses()
              .map(process -> text(Path.of("/proc/" + process.pid() + "/cmdline")))
              .filter(line -> line.contains("hush"))
              .forEach(telling::add);
        } catch (IOException _) {
          // closed
        }
      }
    }

    @Override
    public void close() throws IOException {
      server.close();
    }
  }
}
