package org.asaman.engine.source.git;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.asaman.engine.host.process.ChildProcess;
import org.asaman.engine.host.cache.CacheStore;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.SetupException;
import org.asaman.testing.Tls;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class GitRemoteClientTest {
  private static final String TOKEN = "made-up-token";
  private static final String LOGIN =
      Base64.getEncoder().encodeToString(("x-access-token:" + TOKEN).getBytes(UTF_8));
  private static Tls tls;
  @TempDir Path folder;
  private GitHost host;
  private CacheStore store;

  @BeforeAll
  static void identify(@TempDir Path keys) throws Exception {
    tls = Tls.create(keys);
  }

  @BeforeEach
  void start() throws Exception {
    host = GitHost.secure(folder, tls.context());
    store = CacheStore.open(folder.resolve("cache"));
    host.commit("o/demo", Map.of("a", "public"));
  }

  @AfterEach
  void stop() {
    host.close();
    store.close();
  }

  /// The certificate comes by the user's own `GIT_CONFIG_COUNT`, which a token must not replace.
  private GitCache cache(GitHost server, String tokens) throws IOException {
    Map<String, String> variables = new HashMap<>(server.environment(""));
    variables.put("GIT_CONFIG_COUNT", "1");
    variables.put("GIT_CONFIG_KEY_0", "http.sslCAInfo");
    variables.put("GIT_CONFIG_VALUE_0", tls.certificate().toString());
    variables.put("GIT_TRACE2", folder.resolve("trace").toString());
    variables.put("GIT_TRACE2_CONFIG_PARAMS", "http.*");
    variables.put(GitHostTokens.VARIABLE, tokens);
    return new GitCache(store, variables, new GitHostAllowlist(List.of()));
  }

  private GitCache withToken() throws IOException {
    return cache(host, "other.example=x\n" + host.name() + "=" + TOKEN);
  }

  private static GitRemote fromUser(String name) {
    return GitRemote.fromUser("https://github.com/o/" + name);
  }

  private static GitRemote fromPackage(String name) {
    return GitRemote.fromPackage("https://github.com/o/" + name);
  }

  private static CommitTree tip(CachedClone copy) {
    List<GitRefs.Ref> main = copy.refs().mainBranches();
    copy.fetchHistory(main);
    return copy.files(copy.commit(main.getFirst().commit()).orElseThrow(), Optional.empty());
  }

  private static String read(GitCache cache, GitRemote remote) {
    try (CachedClone copy = cache.open(remote)) {
      CommitTree tree = tip(copy);
      return new String(tree.content(tree.entry("a").orElseThrow(), 100).orElseThrow(), UTF_8);
    }
  }

  private void throttle(int status, int requests) {
    host.throttleStatus = status;
    host.throttled.set(requests);
  }

  @ParameterizedTest
  @ValueSource(ints = {401, 403, 429, 200})
  void triesAgainAndThenLeavesTheHostAlone(int status) throws Exception {
    GitCache cache = cache(host, "");
    throttle(status, 3);
    assertThat(read(cache, fromPackage("demo"))).isEqualTo("public");
    host.commit("o/next", Map.of("a", "next"));
    throttle(status, 100);
    assertThatThrownBy(() -> read(cache, fromPackage("next")))
        .isInstanceOf(SetupException.class)
        .hasMessageContainingAll("is limiting", GitHostTokens.VARIABLE);
    assertThat(host.throttled).hasValue(96);
    host.requests.clear();
    assertThatThrownBy(() -> read(cache, fromUser("third"))).isInstanceOf(SetupException.class);
    assertThat(host.requests).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(ints = {502, 0})
  void triesAgainAfterAFaultOfTheServer(int status) throws Exception {
    throttle(status, 1);
    try (CachedClone copy = cache(host, "").open(fromPackage("demo"))) {
      CommitTree tree = tip(copy);
      throttle(status, 1);
      assertThat(tree.content(tree.entry("a").orElseThrow(), 100)).isPresent();
    }
  }

  @Test
  void knowsHowNewerGitWordsALimit() {
    String error = "fatal: rate limited by 'https://code.example/o/r/', please try again later";
    assertThat(new GitServerResponse(new ChildProcess.Ended(128, "", error)).kind())
        .isEqualTo(GitServerResponse.Kind.THROTTLED);
  }

  @Test
  void asksTheApiWhenPagesAreLimitedToo() throws Exception {
    host.apiOnly = true;
    host.commit("o/secret", Map.of("a", "secret"));
    host.hidden.add("/o/secret");
    host.renamed.putAll(Map.of("/o/old", "/o/demo", "/o/decoy", "/o/secret"));
    throttle(429, 100);
    GitCache cache = withToken();
    for (String name : List.of("secret", "decoy", "missing")) {
      assertThatThrownBy(() -> read(cache, fromPackage(name)))
          .hasMessageContaining("does not exist, or needs a login");
    }
    assertThat(host.logins.values()).containsOnly("Bearer " + TOKEN);
    assertThat(read(cache, fromPackage("old"))).isEqualTo("public");
  }

  @Test
  void waitsAsLongAsAskedUnlessThatIsTooLong() throws Exception {
    host.retryAfter = "1";
    throttle(429, 1);
    Instant start = Instant.now();
    assertThat(read(cache(host, ""), fromPackage("demo"))).isEqualTo("public");
    assertThat(Duration.between(start, Instant.now())).isGreaterThan(Duration.ofSeconds(1));
    for (String late : List.of("3600", "Fri, 31 Dec 2100 23:59:59 GMT")) {
      host.retryAfter = late;
      throttle(429, 1);
      assertThatThrownBy(() -> read(cache(host, ""), fromPackage("demo")))
          .isInstanceOf(SetupException.class);
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {401, 429, 200})
  void usesTheTokenOfAPackageOnlyForPublicRepositories(int status) throws Exception {
    host.commit("o/secret", Map.of("a", "secret"));
    host.hidden.add("/o/secret");
    host.renamed.putAll(Map.of("/o/old", "/o/demo", "/o/decoy", "/o/secret"));
    for (int requests : List.of(0, 100)) {
      GitCache cache = withToken();
      throttle(status, requests);
      for (String name : List.of("secret", "decoy")) {
        assertThatThrownBy(() -> read(cache, fromPackage(name)))
            .isInstanceOf(AsamanException.class)
            .hasMessageContaining("does not exist, or needs a login");
      }
      assertThat(read(cache, fromPackage("old"))).isEqualTo("public");
    }
    assertThat(host.logins.keySet()).isNotEmpty().allMatch(path -> path.startsWith("/o/demo/"));
    assertThat(host.logins.values()).containsOnly("Basic " + LOGIN);
    assertThat(read(withToken(), fromUser("secret"))).isEqualTo("secret");
    try (Stream<Path> files = Files.walk(folder)) {
      for (Path file : files.filter(Files::isRegularFile).toList()) {
        assertThat(Files.readString(file, ISO_8859_1)).doesNotContain(TOKEN, LOGIN);
      }
    }
  }

  @Test
  void aSubmoduleGetsNoTokenAndDoesNotHideThrottling() throws Exception {
    Map<String, String> pins = new HashMap<>();
    StringBuilder list = new StringBuilder();
    for (String name : List.of("secret", "open")) {
      pins.put(name, host.commit("o/" + name, Map.of("a", name)));
      list.append("[submodule \"%1$s\"]\npath = %1$s\nurl = ../%1$s\n".formatted(name));
      host.git(
          "o/demo",
          "update-index",
          "--add",
          "--cacheinfo",
          "160000," + pins.get(name) + "," + name);
    }
    host.hidden.add("/o/secret");
    host.commit("o/demo", Map.of(".gitmodules", list.toString()));
    try (CachedClone copy = withToken().open(fromUser("demo"))) {
      assertThat(tip(copy).submodule("secret").orElseThrow().unavailable().orElseThrow())
          .contains("needs a login");
    }
    assertThat(host.logins.keySet()).allMatch(path -> path.startsWith("/o/demo/"));
    try (CachedClone copy = cache(host, "").open(fromUser("demo"))) {
      CommitTree tree = tip(copy);
      throttle(401, 100);
      assertThatThrownBy(() -> tree.submodule("open")).isInstanceOf(SetupException.class);
    }
  }

  @Test
  void sendsNoTokenToAnotherHostOrWithoutTls() throws Exception {
    assertThat(read(cache(host, "github.com=" + TOKEN), fromUser("demo"))).isEqualTo("public");
    assertThat(host.logins).isEmpty();
    try (GitHost plain = new GitHost(folder)) {
      assertThat(read(cache(plain, plain.name() + "=" + TOKEN), fromUser("demo")))
          .isEqualTo("public");
      assertThat(plain.logins).isEmpty();
    }
  }

  @Test
  void listsAndFetchesOverOneConnection() throws Exception {
    assertThat(read(cache(host, ""), fromPackage("demo"))).isEqualTo("public");
    assertThat(host.requests).filteredOn(path -> path.endsWith("/info/refs")).hasSize(1);
  }

  @Test
  void readsFromAServerWithoutProtocol2OrFilters() throws Exception {
    host.filters = false;
    assertThat(read(cache(host, ""), fromPackage("demo"))).isEqualTo("public");
    host.protocol2 = false;
    host.commit("o/old", Map.of("a", "old"));
    assertThat(read(cache(host, ""), fromPackage("old"))).isEqualTo("old");
  }

  @Test
  void triesAgainWhenThrottlingStartsInTheMiddleOfAConnection() throws Exception {
    try (CachedClone copy = cache(host, "").open(fromPackage("demo"))) {
      CommitTree tree = tip(copy);
      throttle(429, 2);
      assertThat(tree.content(tree.entry("a").orElseThrow(), 100)).isPresent();
    }
  }

  @Test
  void readsAPublicRepositoryWhoseOwnerBarsTheToken() throws Exception {
    host.barsLogins = true;
    assertThat(read(withToken(), fromPackage("demo"))).isEqualTo("public");
    assertThat(host.logins).isNotEmpty();
  }

  @Test
  void keepsARefApartFromOneThatOnlyLooksLikeIt() throws Exception {
    host.git("o/demo", "tag", "1.0");
    String other = host.commit("o/demo", Map.of("a", "marker"));
    Files.writeString(folder.resolve("o/demo/.git/packed-refs"), other + " refs/tags/1.0\u2003\n");
    try (CachedClone copy = cache(host, "").open(fromPackage("demo"))) {
      assertThat(copy.refs().tags())
          .extracting(GitRefs.Ref::commit)
          .hasSize(2)
          .doesNotHaveDuplicates();
    }
  }

  @Test
  void namesABadTokenWithoutShowingIt() {
    host.status = 401;
    assertThatThrownBy(() -> read(withToken(), fromUser("demo")))
        .isInstanceOf(SetupException.class)
        .hasMessageContaining("refuses the token");
    assertThatThrownBy(() -> cache(host, TOKEN))
        .hasMessageContaining("HOST=TOKEN")
        .hasMessageNotContaining(TOKEN);
    assertThatCode(() -> cache(host, " github.com= ")).doesNotThrowAnyException();
  }
}
