package org.asaman.host.git;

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
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.MachineSetupException;
import org.asaman.host.cache.DiskCacheStore;
import org.asaman.host.process.ChildProcess;
import org.asaman.testing.SelfSignedCertificate;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class GitRemoteClientTest {
  private static final String TOKEN = "made-up-token";
  private static final String BASIC_CREDENTIALS =
      Base64.getEncoder().encodeToString(("x-access-token:" + TOKEN).getBytes(UTF_8));
  private static SelfSignedCertificate tls;
  @TempDir Path folder;
  private FakeGitServer server;
  private DiskCacheStore store;
  private GitRetryPolicy retryPolicy = GitRetryPolicy.PERSISTENT;

  @BeforeAll
  static void createCertificate(@TempDir Path keyFolder) throws Exception {
    tls = SelfSignedCertificate.create(keyFolder);
  }

  @BeforeEach
  void setUp() throws Exception {
    server = FakeGitServer.withTls(folder, tls.sslContext());
    store = DiskCacheStore.open(folder.resolve("cache"));
    server.commit("o/demo", Map.of("a", "public"));
  }

  @AfterEach
  void tearDown() {
    server.close();
    store.close();
  }

  /// Creates a clone cache that trusts the test server's certificate.
  ///
  /// The certificate is configured through `GIT_CONFIG_*` variables. This also tests that asaman
  /// keeps the user's `GIT_CONFIG_*` variables when it adds its own.
  private GitCloneCache createCache(FakeGitServer gitServer, String tokens) throws IOException {
    Map<String, String> environment = new HashMap<>(gitServer.createEnvironment(""));
    environment.put("GIT_CONFIG_COUNT", "1");
    environment.put("GIT_CONFIG_KEY_0", "http.sslCAInfo");
    environment.put("GIT_CONFIG_VALUE_0", tls.certificateFile().toString());
    environment.put("GIT_TRACE2", folder.resolve("trace").toString());
    environment.put("GIT_TRACE2_CONFIG_PARAMS", "http.*");
    environment.put(GitHostTokens.ENVIRONMENT_VARIABLE, tokens);
    return new GitCloneCache(store, environment, new GitHostAllowlist(List.of()), retryPolicy);
  }

  private GitCloneCache createCacheWithToken() throws IOException {
    return createCache(server, "other.example=x\n" + server.hostAndPort() + "=" + TOKEN);
  }

  private static GitRemote fromUser(String name) {
    return GitRemote.fromUser("https://github.com/o/" + name);
  }

  private static GitRemote fromPackage(String name) {
    return GitRemote.fromPackage("https://github.com/o/" + name);
  }

  private static GitCommitTree fetchMainTree(CachedGitClone clone) {
    List<GitRefs.Ref> mainBranches = clone.refs().mainBranches();
    clone.fetchHistory(mainBranches);
    return clone.openTree(
        clone.findCommit(mainBranches.getFirst().commit()).orElseThrow(), Optional.empty());
  }

  private static String fetchTestFile(GitCloneCache cache, GitRemote remote) {
    try (CachedGitClone clone = cache.open(remote)) {
      GitCommitTree tree = fetchMainTree(clone);
      return new String(tree.readBlob(tree.findEntry("a").orElseThrow(), 100).orElseThrow(), UTF_8);
    }
  }

  private void throttle(int status, int requestCount) {
    server.throttleStatus = status;
    server.requestsToThrottle.set(requestCount);
  }

  @ParameterizedTest
  @ValueSource(ints = {401, 403, 429, 200})
  void stopsContactingHostAfterRepeatedRateLimiting(int status) throws Exception {
    GitCloneCache cache = createCache(server, "");
    throttle(status, 3);
    assertThat(fetchTestFile(cache, fromPackage("demo"))).isEqualTo("public");
    server.commit("o/next", Map.of("a", "next"));
    throttle(status, 100);
    assertThatThrownBy(() -> fetchTestFile(cache, fromPackage("next")))
        .isInstanceOf(MachineSetupException.class)
        .hasMessageContainingAll("is limiting", GitHostTokens.ENVIRONMENT_VARIABLE);
    assertThat(server.requestsToThrottle).hasValue(96);
    server.requests.clear();
    assertThatThrownBy(() -> fetchTestFile(cache, fromUser("third")))
        .isInstanceOf(MachineSetupException.class);
    assertThat(server.requests).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(ints = {502, 0})
  void retriesAfterTransientServerError(int status) throws Exception {
    throttle(status, 1);
    try (CachedGitClone clone = createCache(server, "").open(fromPackage("demo"))) {
      GitCommitTree tree = fetchMainTree(clone);
      throttle(status, 1);
      assertThat(tree.readBlob(tree.findEntry("a").orElseThrow(), 100)).isPresent();
    }
  }

  @Test
  void recognizesRateLimitMessageOfNewerGit() {
    String error = "fatal: rate limited by 'https://code.example/o/r/', please try again later";
    assertThat(new GitServerResponse(new ChildProcess.ProcessResult(128, "", error)).kind())
        .isEqualTo(GitServerResponse.Kind.THROTTLED);
  }

  @Test
  void asksGitHubApiWhetherRepositoryIsPublicIfGitIsRateLimited() throws Exception {
    server.servesApiAndThrottlesPages = true;
    server.commit("o/secret", Map.of("a", "secret"));
    server.privateRepositories.add("/o/secret");
    server.redirects.putAll(Map.of("/o/old", "/o/demo", "/o/decoy", "/o/secret"));
    throttle(429, 100);
    GitCloneCache cache = createCacheWithToken();
    for (String name : List.of("secret", "decoy", "missing")) {
      assertThatThrownBy(() -> fetchTestFile(cache, fromPackage(name)))
          .hasMessageContaining("does not exist, or needs a login");
    }
    assertThat(server.authorizationByPath.values()).containsOnly("Bearer " + TOKEN);
    assertThat(fetchTestFile(cache, fromPackage("old"))).isEqualTo("public");
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void readsRenameFromGitHubApiIfPagesAreRateLimited(boolean hasToken) throws Exception {
    server.servesApiAndThrottlesPages = true;
    server.commit("o/new", Map.of("a", "public"));
    server.pageRedirects.put("/o/demo", "/o/new");
    server.pagesToThrottle.set(100);
    GitCloneCache cache = hasToken ? createCacheWithToken() : createCache(server, "");
    try (CachedGitClone clone = cache.open(fromPackage("demo"))) {
      assertThat(clone.relateTo(fromPackage("new"))).isEqualTo(RepositoryRelation.SAME);
      assertThat(clone.relateTo(GitRemote.fromPackage("https://github.com/stranger/demo")))
          .isEqualTo(RepositoryRelation.UNRELATED);
    }
    assertThat(server.pagesToThrottle).hasValue(100);
    assertThat(server.authorizationByPath.get("/api/repos/o/demo"))
        .isEqualTo(hasToken ? "Bearer " + TOKEN : null);
  }

  @Test
  void waitsOnlyOnceForSilentApiWhenFailingFast() throws Exception {
    retryPolicy = GitRetryPolicy.FAIL_FAST;
    server.servesApiAndThrottlesPages = true;
    server.statusByPathPrefix.put("/api/", 0);
    server.privateRepositories.addAll(List.of("/o/first", "/o/second"));
    GitCloneCache cache = createCacheWithToken();
    for (String name : List.of("first", "second")) {
      assertThatThrownBy(() -> fetchTestFile(cache, fromPackage(name)))
          .isInstanceOf(AsamanException.class);
    }
    assertThat(server.requests).filteredOn(path -> path.startsWith("/api/")).hasSize(1);
  }

  @Test
  void abortsRunForRejectedTokenEvenWhenFailingFast() {
    retryPolicy = GitRetryPolicy.FAIL_FAST;
    server.status = 401;
    assertThatThrownBy(() -> fetchTestFile(createCacheWithToken(), fromUser("demo")))
        .isInstanceOf(MachineSetupException.class)
        .hasMessageContaining("refuses the token");
  }

  @Test
  void honorsRetryAfterUnlessTooLong() throws Exception {
    server.retryAfter = "1";
    throttle(429, 1);
    Instant start = Instant.now();
    assertThat(fetchTestFile(createCache(server, ""), fromPackage("demo"))).isEqualTo("public");
    assertThat(Duration.between(start, Instant.now())).isGreaterThan(Duration.ofSeconds(1));
    for (String retryAfter : List.of("3600", "Fri, 31 Dec 2100 23:59:59 GMT")) {
      server.retryAfter = retryAfter;
      throttle(429, 1);
      assertThatThrownBy(() -> fetchTestFile(createCache(server, ""), fromPackage("demo")))
          .isInstanceOf(MachineSetupException.class);
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {401, 429, 200})
  void sendsNoTokenToPrivateRepositoryNamedByUntrustedPackage(int status) throws Exception {
    server.commit("o/secret", Map.of("a", "secret"));
    server.privateRepositories.add("/o/secret");
    server.redirects.putAll(Map.of("/o/old", "/o/demo", "/o/decoy", "/o/secret"));
    for (int requestCount : List.of(0, 100)) {
      GitCloneCache cache = createCacheWithToken();
      throttle(status, requestCount);
      for (String name : List.of("secret", "decoy")) {
        assertThatThrownBy(() -> fetchTestFile(cache, fromPackage(name)))
            .isInstanceOf(AsamanException.class)
            .hasMessageContaining("does not exist, or needs a login");
      }
      assertThat(fetchTestFile(cache, fromPackage("old"))).isEqualTo("public");
    }
    assertThat(server.authorizationByPath.keySet())
        .isNotEmpty()
        .allMatch(path -> path.startsWith("/o/demo/"));
    assertThat(server.authorizationByPath.values()).containsOnly("Basic " + BASIC_CREDENTIALS);
    assertThat(fetchTestFile(createCacheWithToken(), fromUser("secret"))).isEqualTo("secret");
    try (Stream<Path> files = Files.walk(folder)) {
      for (Path file : files.filter(Files::isRegularFile).toList()) {
        assertThat(Files.readString(file, ISO_8859_1)).doesNotContain(TOKEN, BASIC_CREDENTIALS);
      }
    }
  }

  /// Creates a clone cache for a user whose `~/.gitconfig` has `config`. In it, `SERVER/` stands
  /// for the test server's address. The certificate is named by a path in the home directory.
  private GitCloneCache createCacheWithHome(String config) throws IOException {
    Files.copy(tls.certificateFile(), folder.resolve("ca.pem"));
    Files.writeString(
        folder.resolve(".gitconfig"),
        "[include]\npath = ~/gitconfig\n[http]\nsslCAInfo = ~/ca.pem\n"
            + config.replace("SERVER/", server.hostAndPort() + "/"));
    Map<String, String> environment = new HashMap<>(server.createEnvironment(""));
    environment.remove("GIT_CONFIG_GLOBAL");
    environment.put("HOME", folder.toString());
    return new GitCloneCache(store, environment, new GitHostAllowlist(List.of()), retryPolicy);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "",
        "[http \"https://SERVER/o/secret\"]\nextraHeader = Authorization: Basic bWU6cHc=",
        "[credential]\nhelper = \"!echo username=me; echo password=pw; :\"",
        "[url \"https://me:pw@SERVER/o/\"]\ninsteadOf = https://github.com/o/",
        "[url \"ssh://127.0.0.1/\"]\ninsteadOf = https://github.com/o/\n[ssh]\nvariant = simple\n"
            + "[core]\nsshCommand = \"git upload-pack ~/o/secret; :\""
      })
  void usesLoginsOnlyForRepositoryThatUserNames(String config) throws Exception {
    server.commit("o/secret", Map.of("a", "secret"));
    server.privateRepositories.add("/o/secret");
    if (config.isEmpty()) {
      Files.writeString(folder.resolve(".netrc"), "machine 127.0.0.1 login me password pw\n");
    }
    GitCloneCache cache = createCacheWithHome(config);
    assertThatThrownBy(() -> fetchTestFile(cache, fromPackage("secret")))
        .hasMessageContaining("does not exist, or needs a login");
    assertThat(fetchTestFile(cache, fromPackage("demo"))).isEqualTo("public");
    assertThat(server.authorizationByPath).isEmpty();
    try (CachedGitClone clone = cache.open(fromUser("secret"))) {
      assertThat(clone.refs().mainBranches()).isNotEmpty();
    }
  }

  @Test
  void usesCookiesAndClientCertificateOnlyForRepositoryThatUserNames() throws Exception {
    Files.writeString(folder.resolve("cookies"), "127.0.0.1\tFALSE\t/\tTRUE\t0\tid\tme\n");
    server.commit("o/other", Map.of("a", "other"));
    // Git fails if it tries to load the missing certificate.
    GitCloneCache cache =
        createCacheWithHome(
            "cookieFile = ~/cookies\n[http \"https://SERVER/o/other\"]\nsslCert = ~/missing.pem");
    assertThat(fetchTestFile(cache, fromPackage("other"))).isEqualTo("other");
    assertThat(server.cookies).isEmpty();
    assertThat(fetchTestFile(cache, fromUser("demo"))).isEqualTo("public");
    assertThat(server.cookies).containsOnly("id=me");
    assertThatThrownBy(() -> fetchTestFile(cache, fromUser("other")))
        .isInstanceOf(AsamanException.class);
  }

  @Test
  void keepsProxyForRepositoryThatPackageNames() throws Exception {
    try (FakeGitServer proxy = new FakeGitServer(folder)) {
      GitCloneCache cache =
          createCacheWithHome(
              "proxy = %s\n[url \"http://SERVER/o/\"]\ninsteadOf = https://github.com/o/"
                  .formatted(proxy.url()));
      assertThat(fetchTestFile(cache, fromPackage("demo"))).isEqualTo("public");
      assertThat(proxy.requests).isNotEmpty();
    }
  }

  @Test
  void sendsNoTokenToPrivateSubmodule() throws Exception {
    Map<String, String> pinnedCommits = new HashMap<>();
    StringBuilder gitmodules = new StringBuilder();
    for (String name : List.of("secret", "open")) {
      pinnedCommits.put(name, server.commit("o/" + name, Map.of("a", name)));
      gitmodules.append("[submodule \"%1$s\"]\npath = %1$s\nurl = ../%1$s\n".formatted(name));
      server.git(
          "o/demo",
          "update-index",
          "--add",
          "--cacheinfo",
          "160000," + pinnedCommits.get(name) + "," + name);
    }
    server.privateRepositories.add("/o/secret");
    server.commit("o/demo", Map.of(".gitmodules", gitmodules.toString()));
    try (CachedGitClone clone = createCacheWithToken().open(fromUser("demo"))) {
      assertThat(
              fetchMainTree(clone)
                  .findSubmodule("secret")
                  .orElseThrow()
                  .unavailableReason()
                  .orElseThrow())
          .contains("needs a login");
    }
    assertThat(server.authorizationByPath.keySet()).allMatch(path -> path.startsWith("/o/demo/"));
    try (CachedGitClone clone = createCache(server, "").open(fromUser("demo"))) {
      GitCommitTree tree = fetchMainTree(clone);
      throttle(401, 100);
      assertThatThrownBy(() -> tree.findSubmodule("open"))
          .isInstanceOf(MachineSetupException.class);
    }
  }

  @Test
  void sendsNoTokenToAnotherHostOrWithoutTls() throws Exception {
    assertThat(fetchTestFile(createCache(server, "github.com=" + TOKEN), fromUser("demo")))
        .isEqualTo("public");
    assertThat(server.authorizationByPath).isEmpty();
    try (FakeGitServer httpServer = new FakeGitServer(folder)) {
      assertThat(
              fetchTestFile(
                  createCache(httpServer, httpServer.hostAndPort() + "=" + TOKEN),
                  fromUser("demo")))
          .isEqualTo("public");
      assertThat(httpServer.authorizationByPath).isEmpty();
    }
  }

  @Test
  void supportsServerWithoutProtocolV2OrPartialClone() throws Exception {
    server.supportsFilters = false;
    assertThat(fetchTestFile(createCache(server, ""), fromPackage("demo"))).isEqualTo("public");
    server.supportsProtocolV2 = false;
    server.commit("o/old", Map.of("a", "old"));
    assertThat(fetchTestFile(createCache(server, ""), fromPackage("old"))).isEqualTo("old");
  }

  @Test
  void retriesWhenRateLimitedBetweenFetches() throws Exception {
    try (CachedGitClone clone = createCache(server, "").open(fromPackage("demo"))) {
      GitCommitTree tree = fetchMainTree(clone);
      throttle(429, 2);
      assertThat(tree.readBlob(tree.findEntry("a").orElseThrow(), 100)).isPresent();
    }
  }

  @Test
  void retriesWithoutTokenAfterHttp403() throws Exception {
    server.forbidsCredentials = true;
    assertThat(fetchTestFile(createCacheWithToken(), fromPackage("demo"))).isEqualTo("public");
    assertThat(server.authorizationByPath).isNotEmpty();
  }

  @Test
  void distinguishesTagsThatDifferByUnicodeWhitespace() throws Exception {
    server.git("o/demo", "tag", "1.0");
    String otherCommit = server.commit("o/demo", Map.of("a", "marker"));
    Files.writeString(
        folder.resolve("o/demo/.git/packed-refs"), otherCommit + " refs/tags/1.0\u2003\n");
    try (CachedGitClone clone = createCache(server, "").open(fromPackage("demo"))) {
      assertThat(clone.refs().tags())
          .extracting(GitRefs.Ref::commit)
          .hasSize(2)
          .doesNotHaveDuplicates();
    }
  }

  @Test
  void reportsInvalidTokenWithoutLeakingIt() {
    server.status = 401;
    assertThatThrownBy(() -> fetchTestFile(createCacheWithToken(), fromUser("demo")))
        .isInstanceOf(MachineSetupException.class)
        .hasMessageContaining("refuses the token");
    assertThatThrownBy(() -> createCache(server, TOKEN))
        .hasMessageContaining("HOST=TOKEN")
        .hasMessageNotContaining(TOKEN);
    assertThatCode(() -> createCache(server, " github.com= ")).doesNotThrowAnyException();
  }
}
