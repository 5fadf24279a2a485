package org.asaman.host.index.settings;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.asaman.formats.problem.MachineSetupException;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.host.cache.FileDependentResultCache;
import org.asaman.host.index.DistributionFile;
import org.asaman.host.index.PackageIndexClient;
import org.asaman.host.index.PipConfiguration;
import org.asaman.host.packagemanager.PackageManagerSettings;
import org.asaman.host.process.ChildProcess;
import org.asaman.testing.FakeIndex;
import org.asaman.testing.TestPrerequisites;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PackageManagerConfigReaderTest {
  private static final ProjectName FOO = ProjectName.of("foo");
  private static final ProjectName BAR = ProjectName.of("bar");
  @TempDir Path folder;
  private final FakeIndex publicIndex =
      new FakeIndex()
          .add("foo", "foo-9.tar.gz", new byte[1])
          .add("bar", "bar-1.tar.gz", new byte[1]);
  private final FakeIndex privateIndex =
      new FakeIndex()
          .add("foo", "foo-1.tar.gz", new byte[1])
          .requireAuthorization("Basic bWU6c2VjcmV0");
  private final Map<String, String> environment =
      new HashMap<>(
          Map.of(
              "PIP_CONFIG_FILE",
              "/dev/null",
              "UV_DEFAULT_INDEX",
              publicIndex.indexUrl().toString()));

  @AfterEach
  void close() {
    publicIndex.close();
    privateIndex.close();
  }

  private PackageIndexClient createClient(String lockName) {
    PackageIndexOptions options =
        new PackageIndexOptions(
            Optional.empty(),
            List.of(),
            List.of(),
            /* noIndex= */ false,
            List.of(),
            PackageManagerSettings.readIndexes(
                folder.resolve(lockName), environment, Map.of(), publicIndex::indexUrl));
    return new PackageIndexClient(
        options,
        () ->
            PipConfiguration.of(Optional.empty(), environment, FileDependentResultCache.disabled())
                .resolve(options, publicIndex::indexUrl),
        environment);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          uv.lock | pyproject.toml | [tool.uv];sources.Foo = {index = 'my-own'};index = [{name = 'my-own', url = 'http://OWN', explicit = true}]
          poetry.lock | pyproject.toml | [tool.poetry];dependencies = {bar = '*', foo = [{source = 'my-own'}]};source = [{name = 'my-own', url = 'http://OWN', priority = 'explicit'}]
          pdm.lock | pyproject.toml | [[tool.pdm.source]];name = 'own';url = 'http://me:${TOKEN}@OWN';include_packages = ['f*']
          Pipfile.lock | Pipfile | source = [{url = 'OPEN'}, {name = 'own', url = 'http://me:$TOKEN@OWN'}];packages.foo = {index = 'own'}
          """)
  void fetchesPackageOnlyFromItsAssignedIndex(String lockName, String settingsFile, String settings)
      throws IOException {
    Files.writeString(
        folder.resolve(settingsFile),
        settings
            .replace(';', '\n')
            .replace("OWN", privateIndex.authority() + "/simple")
            .replace("OPEN", publicIndex.indexUrl().toString()));
    environment.put("TOKEN", "secret");
    for (String prefix : List.of("UV_INDEX", "POETRY_HTTP_BASIC")) {
      environment.put(prefix + "_MY_OWN_USERNAME", "me");
      environment.put(prefix + "_MY_OWN_PASSWORD", "secret");
    }
    PackageIndexClient index = createClient(lockName);

    assertThat(index.listFilesFromAllIndexes(FOO))
        .extracting(DistributionFile::filename)
        .containsExactly("foo-1.tar.gz");
    assertThat(index.findProject(BAR)).isPresent();
    assertThat(publicIndex.countRequests("/simple/foo/")).isZero();
    assertThat(publicIndex.requests())
        .allMatch(request -> request.header("Authorization").isEmpty());
    assertThat(index.describeLocations())
        .contains(privateIndex.indexUrl() + " for f")
        .doesNotContain("secret");
  }

  @Test
  void failsOnMissingCredentialsWithoutTryingNextIndex() {
    environment.put("UV_INDEX", privateIndex.indexUrl().toString());
    assertThatThrownBy(() -> createClient("uv.lock").findProject(FOO))
        .isInstanceOf(MachineSetupException.class)
        .hasMessageContaining("status 401");
    assertThat(privateIndex.requests()).hasSize(1);
    assertThat(publicIndex.requests()).isEmpty();
  }

  @Test
  void triesNextIndexIfAnonymousRequestGets403() {
    try (FakeIndex bucket =
        new FakeIndex().injectFaults("/simple/bar/", new FakeIndex.Fault.Status(403, Map.of()))) {
      environment.put("UV_INDEX", bucket.indexUrl().toString());
      assertThat(createClient("uv.lock").findProject(BAR)).isPresent();
    }
  }

  @Test
  void usesKeyringToolOnlyIfInstalledOutsideActiveVenv() throws Exception {
    Path tools = folder.resolve("tools");
    Map<String, String> installEnvironment = new HashMap<>(System.getenv());
    installEnvironment.put(
        "UV_DEFAULT_INDEX",
        TestPrerequisites.readConfiguredIndexes().indexes().getFirst().url().toString());
    run(
        installEnvironment,
        "",
        TestPrerequisites.findUv().toString(),
        "pip",
        "install",
        "--target",
        tools.toString(),
        "keyring==25.6.0",
        "keyrings.alt==5.0.2");
    environment.putAll(
        Map.of(
            "PATH",
            tools.resolve("bin").toString(),
            "PYTHONPATH",
            tools.toString(),
            "HOME",
            folder.toString(),
            "PYTHON_KEYRING_BACKEND",
            "keyrings.alt.file.PlaintextKeyring",
            "UV_INDEX",
            "http://me@" + privateIndex.authority() + "/simple"));
    run(
        environment,
        "secret\n",
        tools.resolve("bin/keyring").toString(),
        "set",
        privateIndex.indexUrl().toString(),
        "me");

    assertThat(createClient("uv.lock").findProject(FOO).orElseThrow().location())
        .contains(privateIndex.authority());
    environment.put("VIRTUAL_ENV", tools.toString());
    assertThatThrownBy(() -> createClient("uv.lock").findProject(FOO))
        .isInstanceOf(MachineSetupException.class);
  }

  private void run(Map<String, String> variables, String input, String... command)
      throws Exception {
    ChildProcess.ProcessResult result =
        new ChildProcess(List.of(command), variables, folder, input, Duration.ofMinutes(3)).run();
    assertThat(result.exitCode()).as(result.stderr()).isZero();
  }
}
