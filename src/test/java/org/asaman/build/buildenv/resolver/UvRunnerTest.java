package org.asaman.build.buildenv.resolver;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.problem.Problem;
import org.asaman.host.cache.DiskCacheStore;
import org.asaman.host.index.IndexConfiguration;
import org.asaman.host.index.auth.Keyring;
import org.asaman.host.index.http.CaCertificates;
import org.asaman.host.index.settings.IndexUrl;
import org.asaman.host.index.settings.PackageIndexSelector;
import org.asaman.testing.FakeIndex;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class UvRunnerTest {
  @TempDir Path folder;

  private IndexConfiguration configuration(String... indexes) {
    return new IndexConfiguration(
        List.of(indexes).stream().map(URI::create).map(IndexUrl::new).toList(),
        new CaCertificates(Optional.of(folder.resolve("cert.pem")), Optional.empty()),
        Optional.of(folder.resolve("client.pem")),
        Optional.empty(),
        List.of(),
        Duration.ofMillis(100),
        5,
        /* noIndex= */ false,
        List.of(),
        List.of(),
        PackageIndexSelector.NONE,
        Keyring.NONE);
  }

  private Map<String, String> variables(
      IndexConfiguration configuration, Map<String, String> userEnvironment) {
    return new UvEnvironmentVariables(configuration, userEnvironment)
        .forResolve(folder, folder.resolve("cache"));
  }

  @Test
  void passesIndexSettingsAsEnvironmentVariables() throws Exception {
    Files.writeString(folder.resolve(".netrc"), "default login me password secret");
    Map<String, String> userEnvironment =
        Map.of(
            "HOME",
            folder.toString(),
            "https_proxy",
            "http://p:1",
            "NO_PROXY",
            "x",
            "UV_INDEX",
            "no",
            "PYTHONPATH",
            "no");

    Map<String, String> variables =
        variables(
            configuration("http://a.invalid/1/", "http://u:p@b.invalid/2/", "http://c.invalid/"),
            userEnvironment);

    assertThat(variables)
        .containsEntry("UV_INDEX", "http://a.invalid/1/ http://u:p@b.invalid/2/")
        .containsEntry("UV_DEFAULT_INDEX", "http://c.invalid/")
        .containsEntry("SSL_CERT_FILE", folder.resolve("cert.pem").toString())
        .containsEntry("SSL_CLIENT_CERT", folder.resolve("client.pem").toString())
        .containsEntry("UV_HTTP_TIMEOUT", "1")
        .containsEntry("https_proxy", "http://p:1")
        .containsEntry("NO_PROXY", "x")
        .doesNotContainKeys("PYTHONPATH", "NETRC");
  }

  @Test
  void doesNotSetUvIndexEnvVariablesIfNoIndexIsConfigured() {
    assertThat(variables(configuration(), Map.of()))
        .doesNotContainKeys("UV_INDEX", "UV_DEFAULT_INDEX", "NETRC");
    assertThat(UvRunner.hasNoIndex(configuration())).isTrue();
  }

  /// asaman must hide the netrc file from uv. Otherwise uv would send the file's `default` login to
  /// any host that asks for credentials.
  @Test
  void sendsNetrcCredentialsOnlyToIndexHost() throws Exception {
    Path netrc = Files.writeString(folder.resolve("n"), "default login me password se%c/r@t");
    byte[] fooWheel =
        Files.readAllBytes(
            RequirementResolverFixture.writeWheel(folder.resolve("offered"), "foo", "1.0"));
    byte[] barWheel =
        Files.readAllBytes(
            RequirementResolverFixture.writeWheel(folder.resolve("offered"), "bar", "1.0"));
    String externalWheelName = "bar-1.0-py3-none-any.whl";
    Map<String, String> userEnvironment =
        Map.of("PATH", System.getenv("PATH"), "NETRC", netrc.toString(), "HOME", folder.toString());
    try (DiskCacheStore store = DiskCacheStore.open(folder.resolve("store"));
        FakeIndex otherHost = new FakeIndex().requireAuthorization("a login");
        FakeIndex index = new FakeIndex().requireAuthorization("Basic bWU6c2UlYy9yQHQ=")) {
      URI externalUrl = otherHost.url("/files/" + externalWheelName);
      index
          .add("foo", "foo-1.0-py3-none-any.whl", fooWheel, Map.of("core-metadata", false))
          .add(
              "bar",
              externalWheelName,
              barWheel,
              Map.of("url", externalUrl.toString(), "core-metadata", false));
      UvRunner uv =
          new UvRunner(
              RequirementResolverFixture.uvBinary(),
              "test",
              store,
              () -> RequirementResolverFixture.indexConfig(index.indexUrl().url().toString()),
              userEnvironment);
      BuildRequirementResolver resolver =
          RequirementResolverFixture.resolver(uv, InstantSource.system());

      ResolvedBuildRequirements resolved =
          resolver.resolve(
              "x 1.0",
              RequirementResolverFixture.requirements("foo"),
              () -> RequirementResolverFixture.CUTOFF_NOW,
              RequirementResolverFixture.NO_CONSTRAINTS);
      assertThat(resolved.pins()).hasSize(1);
      assertThatThrownBy(() ->
              resolver.resolve(
                  "x 1.0",
                  RequirementResolverFixture.requirements("bar"),
                  () -> RequirementResolverFixture.CUTOFF_NOW,
                  RequirementResolverFixture.NO_CONSTRAINTS))
          .isInstanceOf(AsamanException.class);

      assertThat(otherHost.requests())
          .isNotEmpty()
          .allMatch(request -> request.header("authorization").isEmpty());
      try (Stream<Path> files = Files.walk(store.root())) {
        assertThat(files.filter(Files::isRegularFile).toList())
            .noneMatch(
                file -> fileContains(file, "se%c/r@t") || fileContains(file, "se%25c%2Fr%40t"));
      }
    }
  }

  private static boolean fileContains(Path file, String text) {
    try {
      return Files.readString(file, StandardCharsets.ISO_8859_1).contains(text);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Test
  void detectsUvVersion() {
    try (DiskCacheStore store = DiskCacheStore.open(folder.resolve("store"))) {
      UvRunner uv =
          UvRunner.of(RequirementResolverFixture.uvBinary(), store, this::configuration, Map.of());

      assertThat(uv.version()).matches("uv \\d+\\.\\d+\\.\\d+ .*");
    }
  }

  @Test
  void reportsMissingUvWithHint() {
    try (DiskCacheStore store = DiskCacheStore.open(folder.resolve("store"))) {
      AsamanException e =
          catchThrowableOfType(
              AsamanException.class,
              () -> UvRunner.of(Path.of("/no/such/uv"), store, this::configuration, Map.of()));

      assertThat(e.problem())
          .isInstanceOfSatisfying(
              Problem.BadTool.class,
              problem -> {
                assertThat(problem.tool()).isEqualTo("/no/such/uv");
                assertThat(Hint.join(problem.message().hints())).contains(".tools");
              });
    }
  }
}
