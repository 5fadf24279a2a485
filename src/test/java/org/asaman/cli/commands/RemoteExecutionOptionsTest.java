package org.asaman.cli.commands;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.asaman.build.execution.sandbox.SandboxKind;
import org.asaman.build.request.BuildRequest;
import org.asaman.build.request.RemoteServerOptions.Server;
import org.asaman.build.toolchain.SharedBuildResources;
import org.asaman.build.toolchain.TargetSystem;
import org.asaman.formats.config.ProjectConfig;
import org.asaman.formats.problem.AsamanException;
import org.asaman.host.cache.DiskCacheStore;
import org.asaman.host.files.SettingsFiles;
import org.asaman.host.python.PythonInterpreter;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;

/// Tests how the remote execution server is selected from command-line options, environment
/// variables and `asaman.toml`.
final class RemoteExecutionOptionsTest {
  @TempDir Path tempDir;

  private static final BuildRequest REQUEST = parseBuildRequest();

  private static RemoteExecutionOptions parseOptions(String... args) {
    RemoteExecutionOptions options = new RemoteExecutionOptions();
    var _ = new CommandLine(options).parseArgs(args);
    return options;
  }

  private List<ProjectConfig> loadSettings(String toml) throws Exception {
    Path requirements = Files.writeString(tempDir.resolve("requirements.txt"), "");
    Path _ = Files.writeString(tempDir.resolve("asaman.toml"), toml);
    return List.of(SettingsFiles.beside(requirements));
  }

  private Optional<Server> selectServer(
      String toml, Map<String, String> environment, String... args) throws Exception {
    return parseOptions(args)
        .toServerOptions(environment)
        .selectServer(REQUEST, createTargetSystem(), loadSettings(toml));
  }

  private static final String REMOTE_SETTINGS =
      """
      [remote]
      address = "grpc://file.example:1/instance"
      headers = { X-From = "file" }
      properties = { OSFamily = "linux", pool = "a" }
      jobs = 3
      """;

  @Test
  void readsRemoteServerFromSettingsFile() throws Exception {
    Server server = selectServer(REMOTE_SETTINGS, Map.of()).orElseThrow();
    assertThat(server.connection()).hasToString("grpc://file.example:1/instance");
    assertThat(server.connection().headers()).containsExactly(Map.entry("x-from", "file"));
    assertThat(server.connection().platformProperties())
        .containsExactly(Map.entry("OSFamily", "linux"), Map.entry("pool", "a"));
    assertThat(server.jobs()).isEqualTo(3);
    assertThat(server.executes()).isTrue();
    assertThat(server.origin()).isEqualTo("from " + tempDir.resolve("asaman.toml") + ":1");
  }

  @Test
  void combinesCommandLineOptionsWithSettingsFile() throws Exception {
    Server server =
        selectServer(
                REMOTE_SETTINGS, Map.of(), "--remote-property", "pool=b=c", "--remote-jobs", "64")
            .orElseThrow();
    assertThat(server.connection().platformProperties()).containsEntry("pool", "b=c").hasSize(2);
    assertThat(server.jobs()).isEqualTo(64);
  }

  @Test
  void prefersCommandLineThenEnvironmentThenSettingsFile() throws Exception {
    Map<String, String> environment =
        Map.of(
            "ASAMAN_REMOTE_CACHE", "grpc://environment.example:2",
            "ASAMAN_REMOTE_HEADER", "authorization=Bearer one=two\nx-more=3\n",
            "ASAMAN_REMOTE_JOBS", "5");
    Server server = selectServer(REMOTE_SETTINGS, environment).orElseThrow();
    assertThat(server.connection().url()).hasToString("grpc://environment.example:2");
    assertThat(server.connection().headers())
        .containsExactly(Map.entry("authorization", "Bearer one=two"), Map.entry("x-more", "3"));
    assertThat(server.connection().platformProperties()).isEmpty();
    assertThat(server.executes()).isFalse();
    assertThat(server.jobs()).isEqualTo(5);
    Server commandLineServer =
        selectServer(
                REMOTE_SETTINGS,
                environment,
                "--remote",
                "grpc://[::1]:4",
                "--remote-header",
                "X-More=4")
            .orElseThrow();
    assertThat(commandLineServer.connection().url()).hasToString("grpc://[::1]:4");
    assertThat(commandLineServer.connection().headers()).containsEntry("x-more", "4").hasSize(2);
    assertThat(commandLineServer.executes()).isTrue();
  }

  @Test
  void selectsNoServerByDefault() throws Exception {
    assertThat(selectServer("", Map.of())).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(strings = {"_HEADER", "_CERT", "_KEY"})
  void doesNotSendUserCredentialsToServerChosenByProject(String variableSuffix) {
    assertThatThrownBy(() ->
            selectServer(REMOTE_SETTINGS, Map.of("ASAMAN_REMOTE" + variableSuffix, "a=s3cret")))
        .isInstanceOf(AsamanException.class)
        .hasMessageContaining(
            "refusing to use `ASAMAN_REMOTE" + variableSuffix + "` with a server chosen by")
        .hasMessageContaining("pass its URL with `--remote`")
        .hasMessageNotContaining("s3cret");
  }

  private void assertRejected(String toml, String message, String... args) {
    assertThatThrownBy(() -> selectServer(toml, Map.of(), args))
        .isInstanceOf(AsamanException.class)
        .hasMessageContaining(message)
        .hasMessageNotContaining("s3cret");
  }

  @Test
  void rejectsInvalidRemoteOptions() throws Exception {
    String pem = Files.writeString(tempDir.resolve("some.pem"), "").toString();
    String remoteOption = "--remote=grpc://a:1";
    assertRejected("", "cannot be combined", remoteOption, "--remote-cache", "grpc://b:1");
    assertRejected("", "only one `--remote`", remoteOption, "--remote", "grpc://b:1");
    assertRejected("", "were passed, but no server URL", "--remote-jobs", "3");
    assertRejected("", "must be between 1 and 10000", remoteOption, "--remote-jobs", "0");
    assertRejected(
        "", "`--remote-header`: expected NAME=VALUE", remoteOption, "--remote-header", "s3cret");
    assertRejected("", "invalid header name", remoteOption, "--remote-header", "a b=s3cret");
    assertRejected("", "must be printable ASCII", remoteOption, "--remote-header", "a=s3cret\n");
    assertRejected("", "contains credentials", "--remote", "grpc://user:s3cret@a:1");
    assertRejected("", "the scheme is not `grpc` or `grpcs`", "--remote", "https://a:1");
    assertRejected(
        "", "certificates with the unencrypted server", remoteOption, "--remote-ca", pem);
    assertRejected("", "requires `--remote-cert`", "--remote=grpcs://a:1", "--remote-key", pem);
    assertRejected("", "cannot read the TLS", "--remote=grpcs://a:1", "--remote-ca", "/nowhere");
    assertRejected("", "cannot read the TLS", "--remote=grpcs://a:1", "--remote-ca", "/dev/zero");
    assertRejected(
        "", "is reserved for asaman", remoteOption, "--remote-property", "chrootRootDigest=x");
    assertRejected("", "is reserved for asaman", remoteOption, "--remote-property", "network=on");
  }

  @Test
  void rejectsInvalidRemoteServerSettings() {
    assertRejected("[remote]\nadress = 'grpc://a:1'\n", "asaman.toml:2:");
    assertRejected("[remote]\njobs = 1\n", "exactly one of `address` and `cache`");
    assertRejected(
        "[remote]\naddress = 'grpc://a:1'\ncache = 'grpc://b:1'\n",
        "exactly one of `address` and `cache`");
    assertRejected("[remote]\naddress = 'grpc://a:1'\nheaders = { a = 1 }\n", "asaman.toml:3:");
  }

  @Test
  void requiresContainerImageWhenBuildUsesSystemPackages() throws Exception {
    RemoteExecutionOptions options = parseOptions("--remote=grpc://a:1");
    List<ProjectConfig> emptySettings = loadSettings("");
    assertThatThrownBy(() ->
            options
                .toServerOptions(Map.of())
                .selectServer(
                    parseBuildRequest("--no-isolation"), createTargetSystem(), emptySettings))
        .hasMessageContaining("`--no-isolation` needs `--root` on a build server");
    assertThatThrownBy(() ->
            options
                .toServerOptions(Map.of())
                .selectServer(parseBuildRequest("--repair"), createTargetSystem(), emptySettings))
        .hasMessageContaining("`--repair` needs `--root` on a build server");
  }

  private static BuildRequest parseBuildRequest(String... options) {
    BuildCommand command = new BuildCommand();
    var _ = new CommandLine(command).parseArgs(options);
    return command.createRequest();
  }

  @Test
  void acceptsMultipleServersForComparingRebuilds() {
    RemoteExecutionOptions options = parseOptions("--remote=grpc://a:1", "--remote=grpc://b:1");
    assertThat(
            options.toServerOptions(Map.of()).selectRebuildServers(REQUEST, createTargetSystem()))
        .extracting(server -> server.connection().toString())
        .containsExactly("grpc://a:1", "grpc://b:1");
    assertThatThrownBy(() ->
            parseOptions("--remote=grpc://a:1", "--remote=grpc://b:1", "--remote-header=a=s3cret")
                .toServerOptions(Map.of())
                .selectRebuildServers(REQUEST, createTargetSystem()))
        .hasMessageContaining("cannot use credentials with several servers")
        .hasMessageNotContaining("s3cret");
    assertThatThrownBy(() ->
            parseOptions("--remote-cache=grpc://a:1")
                .toServerOptions(Map.of())
                .selectRebuildServers(REQUEST, createTargetSystem()))
        .hasMessageContaining("`--remote-cache` cannot be used to compare builds");
  }

  private TargetSystem createTargetSystem() {
    try (DiskCacheStore store = DiskCacheStore.open(tempDir.resolve("store"))) {
      return TargetSystem.of(
          PythonInterpreter.probe("python3", System.getenv()),
          new SharedBuildResources("asaman", Path.of("uv"), store, Map.of()),
          SandboxKind.AUTO);
    }
  }
}
