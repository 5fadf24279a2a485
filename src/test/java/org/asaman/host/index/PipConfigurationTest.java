package org.asaman.host.index;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.asaman.build.buildenv.resolver.DefaultIndexUrlSupplier;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.Message;
import org.asaman.formats.problem.Problem;
import org.asaman.host.cache.FileDependentResultCache;
import org.asaman.host.index.settings.IndexUrl;
import org.asaman.host.index.settings.PackageIndexOptions;
import org.asaman.testing.TestPrerequisites;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// These tests run the `python3` and pip installed on this machine, but ignore the developer's pip
/// settings.
class PipConfigurationTest {
  private static final Path PYTHON = Path.of("python3");

  @TempDir Path folder;

  private Map<String, String> environment(Map<String, String> overrides) {
    Map<String, String> environment = new HashMap<>();
    environment.put("PATH", System.getenv("PATH"));
    environment.put("HOME", folder.toString());
    // Makes pip skip all configuration files.
    environment.put("PIP_CONFIG_FILE", "/dev/null");
    environment.putAll(overrides);
    return environment;
  }

  private IndexConfiguration load(Map<String, String> overrides) {
    return load(PYTHON, environment(overrides), IndexOptionsFixture.DEFAULT);
  }

  private static IndexConfiguration load(
      Path python, Map<String, String> environment, PackageIndexOptions options) {
    return PipConfiguration.of(python.toString(), environment)
        .resolve(
            options,
            new DefaultIndexUrlSupplier(
                TestPrerequisites.findUv(), FileDependentResultCache.disabled()));
  }

  private IndexConfiguration loadWithPipConf(String content) throws IOException {
    Path file = Files.writeString(folder.resolve("pip.conf"), content);
    return load(Map.of("PIP_CONFIG_FILE", file.toString()));
  }

  @Test
  void usesPipDefaultsIfNothingIsConfigured() {
    IndexConfiguration configuration = load(Map.of());

    assertThat(configuration.indexes()).hasSize(1);
    assertThat(configuration.indexes().getFirst().url()).hasScheme("https").hasPath("/simple/");
    assertThat(configuration.timeout()).isEqualTo(IndexConfiguration.DEFAULT_TIMEOUT);
    assertThat(configuration.retries()).isEqualTo(IndexConfiguration.MAX_RETRIES);
    assertThat(configuration.caCertificates().configuredBundle()).isEmpty();
    assertThat(configuration.ignoredSettingNotes()).isEmpty();
  }

  @Test
  void readsPipEnvironmentVariables() {
    IndexConfiguration configuration =
        load(
            Map.of(
                "PIP_INDEX_URL", "http://me:p%40ss@one.example/simple",
                "PIP_EXTRA_INDEX_URL", "http://two.example/s/ http://three.example/",
                "PIP_CERT", "~/authority.pem",
                "PIP_CLIENT_CERT", "/client.pem",
                "PIP_PROXY", "u:p@proxy.example:3128",
                "PIP_TRUSTED_HOST", "one.example two.example:81",
                "PIP_DEFAULT_TIMEOUT", "3.5",
                "PIP_RETRIES", "2"));

    assertThat(configuration.indexes())
        .containsExactly(
            IndexUrl.of("http://me:p%40ss@one.example/simple/"),
            IndexUrl.of("http://two.example/s/"),
            IndexUrl.of("http://three.example/"));
    assertThat(configuration.caCertificates().configuredBundle())
        .contains(folder.resolve("authority.pem"));
    assertThat(configuration.clientCert()).contains(Path.of("/client.pem"));
    assertThat(configuration.proxy()).contains(URI.create("http://u:p@proxy.example:3128"));
    assertThat(configuration.trustedHosts()).containsExactly("one.example", "two.example:81");
    assertThat(configuration.timeout()).isEqualTo(Duration.ofMillis(3500));
    assertThat(configuration.retries()).isEqualTo(2);
    assertThat(configuration.toString()).doesNotContain("p%40ss").doesNotContain("u:p");
  }

  @Test
  void readsPipConfSectionsInOrderOfPrecedence() throws IOException {
    IndexConfiguration configuration =
        loadWithPipConf(
            """
            [global]
            index-url = http://global.example/simple
            timeout = 60
            extra-index-url =
                http://a.example/
                http://b.example/
            [install]
            index-url = http://install.example/simple
            timeout = 61
            trusted-host = install.example
            [download]
            timeout = 62
            """);

    assertThat(configuration.indexes())
        .map(IndexUrl::toString)
        .containsExactly("http://global.example/simple/", "http://a.example/", "http://b.example/");
    assertThat(configuration.timeout()).isEqualTo(Duration.ofSeconds(62));
    assertThat(configuration.trustedHosts()).containsExactly("install.example");
  }

  @Test
  void indexUrlInInstallSectionOverridesPypi() throws IOException {
    String template = "[global]\nindex-url = %s\n[install]\nindex-url = http://own.example/\n";
    assertThat(loadWithPipConf(template.formatted(load(Map.of()).indexes().getFirst())).indexes())
        .startsWith(IndexUrl.of("http://own.example/"));
  }

  @Test
  void acceptsNonBreakingSpacesInPipConf() throws IOException {
    assertThat(loadWithPipConf("[global]\nindex-url\u00A0=\u00A0http://own.example/\n").indexes())
        .startsWith(IndexUrl.of("http://own.example/"));
  }

  @Test
  void laterSpellingOfSettingWins() throws IOException {
    String text = "[global]\nindex_url = http://old.example/\nindex-url = http://own.example/\n";
    assertThat(loadWithPipConf(text).indexes()).startsWith(IndexUrl.of("http://own.example/"));
  }

  @Test
  void reportsNumberButNotTextOfLineThatPipRejects() {
    for (String line : List.of("secret", "= secret", "index-url = secret")) {
      assertThatThrownBy(() -> loadWithPipConf("[global]\nindex-url = http://a.example/\n" + line))
          .isInstanceOf(AsamanException.class)
          .hasMessageContaining("pip.conf:3")
          .hasMessageNotContaining("secret");
    }
  }

  @Test
  void reportsSettingNameForInvalidValue() {
    Map.of("timeout", "NaN", "retries", "\"2\"")
        .forEach((name, value) ->
            assertThatThrownBy(() -> loadWithPipConf("[global]\n" + name + " = " + value))
                .isInstanceOf(AsamanException.class)
                .hasMessageContaining("invalid `" + name + "` in pip's configuration, expected a"));
    assertThatThrownBy(() -> loadWithPipConf("[global]\ncert = a\0b"))
        .hasMessageContaining("it has NUL characters, so it is not UTF-8 text");
  }

  @Test
  void ignoresVenvPipConfWhenUsingDebianSystemPython() throws IOException {
    Path debianPrefix = folder.resolve("debian");
    Path activeVenv = folder.resolve("active");
    runCommand(
        environment(Map.of()),
        "python3",
        "-m",
        "venv",
        "--without-pip",
        debianPrefix.toString(),
        activeVenv.toString());
    Files.createDirectories(debianPrefix.resolve("lib/python3/dist-packages/pip"));
    Files.writeString(
        activeVenv.resolve("pip.conf"), "[global]\nindex-url = http://venv.example/\n");
    Map<String, String> environment =
        environment(Map.of("PATH", activeVenv + "/bin", "PIP_CONFIG_FILE", ""));
    assertThat(
            load(debianPrefix.resolve("bin/python3"), environment, IndexOptionsFixture.DEFAULT)
                .indexes())
        .hasSizeGreaterThan(0)
        .doesNotContain(IndexUrl.of("http://venv.example/"));
  }

  @Test
  void environmentVariablesOverrideConfigFiles() throws IOException {
    Path file =
        Files.writeString(folder.resolve("c"), "[global]\nindex-url = http://file.example/\n");
    IndexConfiguration configuration =
        load(
            Map.of(
                "PIP_CONFIG_FILE",
                file.toString(),
                "PIP_INDEX_URL",
                "http://environment.example/"));

    assertThat(configuration.indexes()).containsExactly(IndexUrl.of("http://environment.example/"));
  }

  @Test
  void ignoresPipFindLinksAndPipNoIndexVariables() {
    IndexConfiguration configuration =
        load(Map.of("PIP_FIND_LINKS", "/wheels", "PIP_NO_INDEX", "1"));

    assertThat(configuration.findLinks()).isEmpty();
    assertThat(configuration.noIndex()).isFalse();
    assertThat(configuration.indexes()).hasSize(1);
    assertThat(configuration.ignoredSettingNotes())
        .map(Message::oneLine)
        .containsExactly(
            "ignoring `no-index` in pip's configuration; to use no index, pass `--no-index`");
  }

  @Test
  void userOptionsOverridePipConfiguration() {
    PackageIndexOptions options =
        new PackageIndexOptions(
            Optional.of(IndexUrl.of("http://mine.example/")),
            List.of(IndexUrl.of("http://extra.example/")),
            List.of("mine.example"),
            /* noIndex= */ false,
            List.of(PackageIndexOptions.parseLocation(folder.toString())),
            List.of());
    IndexConfiguration configuration =
        load(
            PYTHON,
            environment(
                Map.of("PIP_INDEX_URL", "http://pip.example/", "PIP_TRUSTED_HOST", "pip.example")),
            options);

    assertThat(configuration.indexes())
        .containsExactly(IndexUrl.of("http://mine.example/"), IndexUrl.of("http://extra.example/"));
    assertThat(configuration.trustedHosts()).containsExactly("pip.example", "mine.example");
    assertThat(configuration.findLinks()).containsExactly(folder.toUri());
  }

  @Test
  void reportsMalformedPipConfWithoutTraceback() {
    assertThatThrownBy(() -> loadWithPipConf("[global\n"))
        .isInstanceOfSatisfying(
            AsamanException.class,
            e -> assertThat(e.problem()).isInstanceOf(Problem.InvalidInput.class))
        .hasMessageContaining("pip.conf")
        .hasMessageNotContaining("Traceback");
  }

  @Test
  void hidesPasswordWhenReportingInvalidIndexUrl() {
    assertThatThrownBy(() -> load(Map.of("PIP_INDEX_URL", "ftp://me:secret@h/")))
        .isInstanceOf(AsamanException.class)
        .hasMessageContaining("pip's configuration")
        .hasMessageNotContaining("secret");
  }

  /// Python treats an empty `PYTHONPATH` entry as the working directory. When asaman starts Python
  /// to locate pip's configuration, no module from that directory may run.
  @Test
  void doesNotRunPythonModulesFromWorkingDirectory() throws IOException {
    for (String module : List.of("pip", "json", "encodings")) {
      Path moduleFolder = Files.createDirectory(folder.resolve(module));
      Files.writeString(
          moduleFolder.resolve("__init__.py"), "raise SystemExit('taken from here')\n");
    }
    Path python = folder.resolve("python");
    Files.writeString(python, "#!/bin/sh\ncd '" + folder + "' && exec python3 \"$@\"\n");
    Files.setPosixFilePermissions(python, PosixFilePermissions.fromString("rwxr-xr-x"));

    for (String path : List.of(":/nowhere", "/nowhere::/elsewhere", ".", "./:/nowhere")) {
      assertThat(
              load(python, environment(Map.of("PYTHONPATH", path)), IndexOptionsFixture.DEFAULT)
                  .indexes())
          .as(path)
          .hasSize(1);
    }
  }

  @Test
  void readsVenvPipConfEvenIfPipIsNotInstalled() throws IOException {
    Path venv = folder.resolve("venv");
    runCommand(environment(Map.of()), "python3", "-m", "venv", "--without-pip", venv.toString());
    Map<String, String> environment =
        environment(Map.of("PATH", venv + "/bin", "PIP_CONFIG_FILE", ""));
    Files.writeString(venv.resolve("pip.conf"), "[global]\nindex-url = http://venv.example/\n");
    assertThat(load(PYTHON, environment, IndexOptionsFixture.DEFAULT).indexes())
        .startsWith(IndexUrl.of("http://venv.example/"));
  }

  @Test
  void readsActivatedVenvWithoutRunningItsPython() throws IOException {
    Path venv = folder.resolve("venv");
    Path marker = folder.resolve("marker");
    Path python = Files.createDirectories(venv.resolve("bin")).resolve("python3");
    Files.writeString(python, "#!/bin/sh\n: > '" + marker + "'\n");
    Files.setPosixFilePermissions(python, PosixFilePermissions.fromString("rwxr-xr-x"));
    Files.writeString(venv.resolve("pyvenv.cfg"), "home = /usr/bin\n");
    Files.writeString(venv.resolve("pip.conf"), "[global]\nindex-url = http://venv.example/\n");
    Path certifi = venv.resolve("lib/python3.14/site-packages/pip/_vendor/certifi");
    Path certificates = Files.createFile(Files.createDirectories(certifi).resolve("cacert.pem"));
    Map<String, String> environment =
        environment(Map.of("PATH", venv + "/bin", "PIP_CONFIG_FILE", ""));

    IndexConfiguration configuration =
        load(Path.of("missing-python"), environment, IndexOptionsFixture.DEFAULT);

    assertThat(configuration.indexes()).startsWith(IndexUrl.of("http://venv.example/"));
    assertThat(PipConfiguration.of("missing-python", environment).caCertificates().pipBundle())
        .contains(certificates);
    assertThat(marker).doesNotExist();
  }

  @Test
  void usesPipDefaultIndexIfPythonIsMissing() throws IOException {
    assertThat(load(Map.of("PATH", "/nowhere")).indexes())
        .containsExactly(queryPipIndexUrl(environment(Map.of())));
  }

  @Test
  void matchesConfigFilePrecedenceOfPip() throws IOException {
    Map<String, String> environment =
        environment(
            Map.of("XDG_CONFIG_DIRS", folder + "/system", "PIP_CONFIG_FILE", folder + "/named"));
    List<String> files =
        List.of("system/pip/pip.conf", ".pip/pip.conf", ".config/pip/pip.conf", "named");
    List<String> templates =
        List.of(
            "[global]\nindex-url=%s",
            "; note\r\n[global]\r\n  Index_URL : %s\r\n  retries = 1\r\n",
            "[DEFAULT]\nindex-url = %s\n[download]\n",
            "[global]\n--index-url =\n\n# note\n\t%s\n");
    for (int i = 0; i < files.size(); i++) {
      Path file = folder.resolve(files.get(i));
      Files.createDirectories(file.getParent());
      Files.writeString(file, templates.get(i).formatted("http://h.example/" + i));
      assertThat(load(PYTHON, environment, IndexOptionsFixture.DEFAULT).indexes())
          .as(files.get(i))
          .startsWith(queryPipIndexUrl(environment));
    }
  }

  private static IndexUrl queryPipIndexUrl(Map<String, String> environment) throws IOException {
    return IndexUrl.of(
        runCommand(
            environment,
            "python3",
            "-c",
            "from pip._internal.commands import create_command as c; print(c('download').parse_args([])[0].index_url)"));
  }

  private static String runCommand(Map<String, String> environment, String... command)
      throws IOException {
    ProcessBuilder builder = new ProcessBuilder(command);
    builder.environment().clear();
    builder.environment().putAll(environment);
    return builder.start().inputReader().readAllAsString().strip();
  }
}
