package org.asaman.apps.cli.commands;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.asaman.engine.execution.sandbox.SandboxKind;
import org.asaman.engine.host.cache.DiskCacheStore;
import org.asaman.engine.host.files.UnixFileOwnership;
import org.asaman.engine.service.request.BuildRequest;
import org.asaman.engine.service.request.RemoteServerOptions.Server;
import org.asaman.engine.toolchain.SharedBuildResources;
import org.asaman.engine.toolchain.TargetSystem;
import org.asaman.engine.toolchain.python.PythonInterpreter;
import org.asaman.formats.config.ProjectConfig;
import org.asaman.formats.problem.AsamanException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;

/// Which server is used, whoever names it.
final class RemoteExecutionOptionsTest {
  @TempDir Path folder;

  private static final BuildRequest REQUEST = request();

  private static RemoteExecutionOptions options(String... args) {
    RemoteExecutionOptions options = new RemoteExecutionOptions();
    var _ = new CommandLine(options).parseArgs(args);
    return options;
  }

  private List<ProjectConfig> settings(String toml) throws Exception {
    Path requirements = Files.writeString(folder.resolve("requirements.txt"), "");
    Path _ = Files.writeString(folder.resolve("asaman.toml"), toml);
    return List.of(UnixFileOwnership.readConfigBeside(requirements));
  }

  private Optional<Server> one(String toml, Map<String, String> environment, String... args)
      throws Exception {
    return options(args).choice(environment).selectServer(REQUEST, system(), settings(toml));
  }

  private static final String FILE =
      """
      [remote]
      address = "grpc://file.example:1/instance"
      headers = { X-From = "file" }
      properties = { OSFamily = "linux", pool = "a" }
      jobs = 3
      """;

  @Test
  void aServerOfTheSettingsFileIsUsedWithAllThatItSays() throws Exception {
    Server server = one(FILE, Map.of()).orElseThrow();
    assertThat(server.connection()).hasToString("grpc://file.example:1/instance");
    assertThat(server.connection().headers()).containsExactly(Map.entry("x-from", "file"));
    assertThat(server.connection().platformProperties())
        .containsExactly(Map.entry("OSFamily", "linux"), Map.entry("pool", "a"));
    assertThat(server.jobs()).isEqualTo(3);
    assertThat(server.executes()).isTrue();
    assertThat(server.origin()).isEqualTo("from " + folder.resolve("asaman.toml") + ":1");
  }

  @Test
  void optionsAddToIt() throws Exception {
    Server server =
        one(FILE, Map.of(), "--remote-property", "pool=b=c", "--remote-jobs", "64").orElseThrow();
    assertThat(server.connection().platformProperties()).containsEntry("pool", "b=c").hasSize(2);
    assertThat(server.jobs()).isEqualTo(64);
  }

  @Test
  void theEnvironmentIsBeforeTheFileAndOptionsBeforeBoth() throws Exception {
    Map<String, String> environment =
        Map.of(
            "ASAMAN_REMOTE_CACHE", "grpc://environment.example:2",
            "ASAMAN_REMOTE_HEADER", "authorization=Bearer one=two\nx-more=3\n",
            "ASAMAN_REMOTE_JOBS", "5");
    Server server = one(FILE, environment).orElseThrow();
    assertThat(server.connection().url()).hasToString("grpc://environment.example:2");
    assertThat(server.connection().headers())
        .containsExactly(Map.entry("authorization", "Bearer one=two"), Map.entry("x-more", "3"));
    assertThat(server.connection().platformProperties()).isEmpty();
    assertThat(server.executes()).isFalse();
    assertThat(server.jobs()).isEqualTo(5);
    Server named =
        one(FILE, environment, "--remote", "grpc://[::1]:4", "--remote-header", "X-More=4")
            .orElseThrow();
    assertThat(named.connection().url()).hasToString("grpc://[::1]:4");
    assertThat(named.connection().headers()).containsEntry("x-more", "4").hasSize(2);
    assertThat(named.executes()).isTrue();
  }

  @Test
  void withoutAnyNothingIsRemote() throws Exception {
    assertThat(one("", Map.of())).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(strings = {"_HEADER", "_CERT", "_KEY"})
  void aSettingsFileDoesNotDecideWhoGetsCredentials(String name) {
    assertThatThrownBy(() -> one(FILE, Map.of("ASAMAN_REMOTE" + name, "a=s3cret")))
        .isInstanceOf(AsamanException.class)
        .hasMessageContaining("names a server, and ASAMAN_REMOTE" + name + " is set; name the")
        .hasMessageNotContaining("s3cret");
  }

  private void refused(String toml, String message, String... args) {
    assertThatThrownBy(() -> one(toml, Map.of(), args))
        .isInstanceOf(AsamanException.class)
        .hasMessageContaining(message)
        .hasMessageNotContaining("s3cret");
  }

  @Test
  void whatDoesNotFitIsRefused() throws Exception {
    String pem = Files.writeString(folder.resolve("some.pem"), "").toString();
    String to = "--remote=grpc://a:1";
    refused("", "cannot be combined", to, "--remote-cache", "grpc://b:1");
    refused("", "given several times", to, "--remote", "grpc://b:1");
    refused("", "options of a server are given, and no server", "--remote-jobs", "3");
    refused("", "is not between 1 and 10000", to, "--remote-jobs", "0");
    refused("", "--remote-header holds no NAME=VALUE", to, "--remote-header", "s3cret");
    refused("", "is not the name of a header", to, "--remote-header", "a b=s3cret");
    refused("", "holds what is not plain ASCII", to, "--remote-header", "a=s3cret\n");
    refused("", "holds credentials", "--remote", "grpc://user:s3cret@a:1");
    refused("", "is not the address of such a server", "--remote", "https://a:1");
    refused("", "is not encrypted, and certificates", to, "--remote-ca", pem);
    refused("", "is without --remote-cert", "--remote=grpcs://a:1", "--remote-key", pem);
    refused("", "cannot be read", "--remote=grpcs://a:1", "--remote-ca", "/nowhere");
    refused("", "cannot be read", "--remote=grpcs://a:1", "--remote-ca", "/dev/zero");
    refused("", "is one that asaman sets", to, "--remote-property", "chrootRootDigest=x");
    refused("", "is one that asaman sets", to, "--remote-property", "network=on");
  }

  @Test
  void aTableThatDoesNotFitIsRefusedWithItsPlace() {
    refused("[remote]\nadress = 'grpc://a:1'\n", "asaman.toml:2:");
    refused("[remote]\njobs = 1\n", "either an 'address' or a 'cache'");
    refused(
        "[remote]\naddress = 'grpc://a:1'\ncache = 'grpc://b:1'\n",
        "either an 'address' or a 'cache'");
    refused("[remote]\naddress = 'grpc://a:1'\nheaders = { a = 1 }\n", "asaman.toml:3:");
  }

  @Test
  void workersCannotDoWhatNeedsALookIntoTheirSystem() throws Exception {
    RemoteExecutionOptions options = options("--remote=grpc://a:1");
    List<ProjectConfig> none = settings("");
    assertThatThrownBy(
            () -> options.choice(Map.of()).selectServer(request("--no-isolation"), system(), none))
        .hasMessageContaining("--no-isolation on a server needs --root");
    assertThatThrownBy(
            () -> options.choice(Map.of()).selectServer(request("--repair"), system(), none))
        .hasMessageContaining("--repair on a server needs --root");
  }

  private static BuildRequest request(String... options) {
    BuildCommand command = new BuildCommand();
    var _ = new CommandLine(command).parseArgs(options);
    return command.request();
  }

  @Test
  void severalMachinesAreForVerifying() {
    RemoteExecutionOptions options = options("--remote=grpc://a:1", "--remote=grpc://b:1");
    assertThat(options.choice(Map.of()).selectRebuildServers(REQUEST, system()))
        .extracting(server -> server.connection().toString())
        .containsExactly("grpc://a:1", "grpc://b:1");
    assertThatThrownBy(() ->
            options("--remote=grpc://a:1", "--remote=grpc://b:1", "--remote-header=a=s3cret")
                .choice(Map.of())
                .selectRebuildServers(REQUEST, system()))
        .hasMessageContaining("credentials are given for several servers")
        .hasMessageNotContaining("s3cret");
    assertThatThrownBy(() ->
            options("--remote-cache=grpc://a:1")
                .choice(Map.of())
                .selectRebuildServers(REQUEST, system()))
        .hasMessageContaining("--remote-cache cannot be used to compare builds");
  }

  private TargetSystem system() {
    try (DiskCacheStore store = DiskCacheStore.open(folder.resolve("store"))) {
      return TargetSystem.of(
          PythonInterpreter.probe("python3", System.getenv()),
          new SharedBuildResources("asaman", Path.of("uv"), store, Map.of()),
          SandboxKind.AUTO);
    }
  }
}
