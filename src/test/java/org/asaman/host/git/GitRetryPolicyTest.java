package org.asaman.host.git;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.MachineSetupException;
import org.asaman.host.cache.DiskCacheStore;
import org.asaman.host.process.ChildProcess;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests [GitRetryPolicy#FAIL_FAST] against servers that fail or do not answer.
class GitRetryPolicyTest {
  @TempDir Path folder;
  private FakeGitServer server;
  private DiskCacheStore store;

  @BeforeEach
  void setUp() throws Exception {
    server = new FakeGitServer(folder);
    store = DiskCacheStore.open(folder.resolve("cache"));
    server.commit("o/demo", Map.of("a", "public"));
  }

  @AfterEach
  void tearDown() {
    server.close();
    store.close();
  }

  private GitCloneCache createCache(Map<String, String> environment) {
    return new GitCloneCache(
        store, environment, new GitHostAllowlist(List.of()), GitRetryPolicy.FAIL_FAST);
  }

  private GitCloneCache createCache() throws IOException {
    return createCache(server.createEnvironment(""));
  }

  /// Creates a cache whose git reads from `GIT_CONFIG_COUNT` that `base` replaces GitHub's `o/`.
  private GitCloneCache createRedirectedCache(String base, String config) throws IOException {
    Map<String, String> environment = new HashMap<>(server.createEnvironment(config));
    environment.put("GIT_CONFIG_COUNT", "2");
    environment.put("GIT_CONFIG_KEY_0", "url." + base + ".insteadOf");
    environment.put("GIT_CONFIG_VALUE_0", "https://github.com/o/");
    environment.put("GIT_CONFIG_KEY_1", "url." + base + ".insteadOf");
    environment.put("GIT_CONFIG_VALUE_1", base);
    return createCache(environment);
  }

  private static GitRemote remote(String name) {
    return GitRemote.fromPackage("https://github.com/o/" + name);
  }

  private static void fetch(GitCloneCache cache, String name) {
    try (CachedGitClone clone = cache.open(remote(name))) {
      clone.fetchHistory(clone.refs().mainBranches());
      assertThat(clone.findCommit(clone.refs().mainBranches().getFirst().commit())).isPresent();
    }
  }

  private static AsamanException assertUnreachable(GitCloneCache cache, String name) {
    AsamanException error = catchThrowableOfType(AsamanException.class, () -> fetch(cache, name));
    assertThat(error.problem().isTransient()).isTrue();
    assertThat(remote(name).isNotFoundError(error)).isFalse();
    return error;
  }

  private static void assertNotFound(GitCloneCache cache, String name) {
    AsamanException error = catchThrowableOfType(AsamanException.class, () -> fetch(cache, name));
    assertThat(remote(name).isNotFoundError(error)).as(error.getMessage()).isTrue();
  }

  /// Asserts that after one repository has failed, the whole server counts as down.
  private static void assertServerIsSkipped(GitCloneCache cache) {
    assertUnreachable(cache, "first");
    try (CachedGitClone clone = cache.open(remote("demo"))) {
      assertThat(clone.isServerDown()).isTrue();
    }
    assertThat(GitRemote.isUnansweredError(assertUnreachable(cache, "demo"))).isTrue();
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 503})
  void skipsFailingServerForOneRun(int status) throws Exception {
    server.status = status;
    assertServerIsSkipped(createCache());
    assertThat(server.requests)
        .hasSizeLessThanOrEqualTo(3)
        .noneMatch(path -> path.contains("demo"));
    server.status = 200;
    fetch(createCache(), "demo");
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 403, 500})
  void keepsUsingServerIfOneRepositoryFails(int status) throws Exception {
    server.statusByPathPrefix.put("/o/broken", status);
    GitCloneCache cache = createCache();
    assertUnreachable(cache, "broken");
    assertUnreachable(cache, "broken");
    fetch(cache, "demo");
  }

  @Test
  void keepsUsingServerHoweverManyRepositoriesFail() throws Exception {
    server.statusByPathPrefix.put("/o/broken", 502);
    GitCloneCache cache = createCache();
    for (String name : List.of("broken1", "broken2", "broken3", "broken4")) {
      assertUnreachable(cache, name);
      try (CachedGitClone clone = cache.open(remote(name))) {
        assertThat(clone.isServerDown()).isFalse();
      }
    }
    fetch(cache, "demo");
  }

  @Test
  void skipsServerWithClosedPort() throws Exception {
    try (Socket reservation = new Socket()) {
      reservation.bind(new InetSocketAddress("127.0.0.1", 0));
      assertServerIsSkipped(
          createRedirectedCache("https://127.0.0.1:" + reservation.getLocalPort() + "/", ""));
    }
  }

  @Test
  void skipsSilentServerThatDoesNotUseHttp() throws Exception {
    try (ServerSocket listener = listen()) {
      assertServerIsSkipped(
          createRedirectedCache("git://127.0.0.1:" + listener.getLocalPort() + "/", ""));
    }
  }

  /// With status 200, the proxy accepts the tunnel and then sends nothing.
  @ParameterizedTest
  @ValueSource(ints = {200, 403, 404, 407})
  void doesNotTakeProxyStatusForAnAnswer(int status) throws Exception {
    try (ServerSocket proxy = listen()) {
      var _ =
          ChildProcess.runInBackground(() -> {
            while (true) {
              Socket connection = proxy.accept();
              var _ =
                  ChildProcess.runInBackground(() -> {
                    try (connection) {
                      connection
                          .getOutputStream()
                          .write(("HTTP/1.1 " + status + " X\r\n\r\n").getBytes(UTF_8));
                      return connection.getInputStream().readAllBytes();
                    }
                  });
            }
          });
      assertServerIsSkipped(
          createRedirectedCache(
              "https://" + server.hostAndPort() + "/",
              "[http]\nproxy = http://127.0.0.1:" + proxy.getLocalPort() + "\n"));
    }
  }

  private static ServerSocket listen() throws IOException {
    return new ServerSocket(0, 10, InetAddress.getAllByName("127.0.0.1")[0]);
  }

  @Test
  void waitsForSlowServerOnceItHasAnswered() throws Exception {
    server.nextPostDelay = Duration.ofSeconds(5);
    fetch(createCache(), "demo");
  }

  @Test
  void retriesOnce() throws Exception {
    server.throttleStatus = 502;
    server.requestsToThrottle.set(1);
    fetch(createCache(), "demo");
  }

  @ParameterizedTest
  @ValueSource(ints = {401, 404, 410})
  void reportsMissingRepositoryAsAnAnswer(int status) throws Exception {
    server.statusByPathPrefix.put("/o/gone", status);
    GitCloneCache cache = createCache();
    List.of("gone1", "gone2", "gone3").forEach(name -> assertNotFound(cache, name));
    fetch(cache, "demo");
  }

  @Test
  void doesNotTakeRateLimitWithStatus401ForAnAnswer() throws Exception {
    server.throttleStatus = 401;
    server.requestsToThrottle.set(100);
    GitCloneCache cache = createCache();
    assertThatThrownBy(() -> fetch(cache, "demo"))
        .isInstanceOf(MachineSetupException.class)
        .hasMessageContaining("limiting git requests");
    server.statusByPathPrefix.put("/o/demo/tags", 503);
    assertUnreachable(createCache(), "demo");
  }

  @Test
  void readsLocalCopiesThatTheEnvironmentNames() throws Exception {
    GitCloneCache cache = createRedirectedCache(folder.resolve("o").toUri().toString(), "");
    assertNotFound(cache, "gone");
    fetch(cache, "demo");
    assertThat(server.requests).isEmpty();
  }
}
