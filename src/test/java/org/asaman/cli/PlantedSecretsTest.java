package org.asaman.cli;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import org.asaman.cli.terminal.Console;
import org.asaman.testing.CliTestRunner;
import org.asaman.testing.FakeIndex;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Plants a different secret in each source of settings and logins, and searches all that the
/// commands print and write.
class PlantedSecretsTest {
  private static final String SECRET = "pl4nted";

  @TempDir Path directory;
  private final Map<String, String> variables = new HashMap<>();

  @Test
  void noCommandPrintsOrWritesASecret() throws IOException {
    try (LockAndBuildCommandFixture fixture = new LockAndBuildCommandFixture(directory)) {
      plantSecrets(fixture);
      String app = directory.resolve("app").toString();
      assertThat(run(0, "sync", app, "--no-install", "--verbose"))
          .contains("uv.toml: asaman does not apply `config-settings` from outside the project")
          .contains("configuration: asaman does not apply `config-settings` from outside");
      assertThat(directory.resolve("app/requirements.build.toml"))
          .content()
          .contains("/${PATH_TOKEN}/files/tool-1.0", "/${PATH_TOKEN}/files/demo-1.0");

      // With another cache, the files must come from the URLs in the build lock.
      String json = app + "/report.json";
      String html = app + "/report.html";
      run(0, "verify", app + "/wheels", "--json", json, "--html", html);
      run(0, "bundle", app, "-o", app + "/bundle.tar");
      run(0, "sbom", app);
      run(0, "evidence", app + "/wheels", "-o", app + "/evidence.zip");
      run(1, "status", app);
      assertThat(fixture.index.requests()).noneMatch(request -> request.path().contains("$"));

      // The index has no such package, so the errors name its URL.
      Path missing =
          fixture.writeFile("app/missing.txt", indexLine(fixture.index) + "missing==1.0\n");
      assertThat(run(1, "build", "--no-hash", "-r", missing.toString(), "-o", app + "/built"))
          .contains("/${PATH_TOKEN}/simple");
      run(1, "verify", missing.toString(), "--json", app + "/missing.json");

      try (Stream<Path> files = Files.walk(directory.resolve("app"))) {
        for (Path file : files.filter(Files::isRegularFile).toList()) {
          assertThat(readUnpacked(file)).as(file.toString()).doesNotContain(SECRET);
        }
      }
    }
  }

  @Test
  void anOldLockKeepsTheUsersSettingUntilItIsRenewed() throws IOException {
    try (LockAndBuildCommandFixture fixture = new LockAndBuildCommandFixture(directory)) {
      Path sdist = fixture.publishSdist("demo", "1.0");
      fixture.writeFile(
          "app/requirements.txt", SyncedProjectFixture.formatPinnedRequirement("demo", sdist));
      fixture.writeFile("app/asaman.toml", "[sync.\"requirements.txt\"]\nhermetic = false\n");
      variables.put("PIP_INDEX_URL", fixture.index.indexUrl().toString());
      variables.put("XDG_CONFIG_HOME", directory.resolve("user").toString());
      String app = directory.resolve("app").toString();
      // The project's setting gives the lock that asaman 1.2.0 wrote for the user's setting.
      Path setting = fixture.writeFile("app/uv.toml", "config-settings = { a = '" + SECRET + "' }");
      run(0, "sync", app, "--no-install");
      Path lock = directory.resolve("app/requirements.build.toml");
      String oldLock = Files.readString(lock);
      assertThat(oldLock).contains(SECRET);
      Files.move(setting, Files.createDirectories(directory.resolve("user/uv")).resolve("uv.toml"));

      run(0, "sync", app, "--no-install");
      assertThat(lock).hasContent(oldLock);
      run(0, "verify", app + "/wheels");
      run(0, "sync", app, "--no-install", "--upgrade");
      assertThat(lock).content().doesNotContain(SECRET);
    }
  }

  private void plantSecrets(LockAndBuildCommandFixture fixture) {
    Path sdist = fixture.publishSdist("demo", "1.0", "tool");
    publishBelowToken(fixture.index, "demo", sdist);
    publishBelowToken(fixture.index, "tool", fixture.publishWheel("tool", "1.0"));
    byte[] login = ("me:" + SECRET + "-password").getBytes(UTF_8);
    FakeIndex _ =
        fixture.index.requireAuthorization("Basic " + Base64.getEncoder().encodeToString(login));
    fixture.writeFile(
        "app/requirements.txt",
        indexLine(fixture.index) + SyncedProjectFixture.formatPinnedRequirement("demo", sdist));
    fixture.writeFile("app/asaman.toml", "[sync.\"requirements.txt\"]\nhermetic = false\n");
    Map.of(
            "user/uv/uv.toml",
            """
            config-settings = { a = "SECRET-user" }
            config-settings-package = { demo = { b = "SECRET-package" } }
            extra-build-variables = { demo = { C = "SECRET-variable" } }
            extra-build-dependencies = { demo = ["d @ https://me:SECRET-tool@127.0.0.1:9/d.zip"] }
            """,
            "system/uv/uv.toml",
            "config-settings = { e = 'SECRET-system' }",
            "pip.conf",
            "[global]\nconfig-settings = f=SECRET-pip SECRET-invalid\n",
            "netrc",
            "machine 127.0.0.1 login other password SECRET-netrc\n")
        .forEach((name, text) -> fixture.writeFile(name, text.replace("SECRET", SECRET)));
    Map.of(
            "XDG_CONFIG_HOME",
            "user",
            "XDG_CONFIG_DIRS",
            "system",
            "PIP_CONFIG_FILE",
            "pip.conf",
            "NETRC",
            "netrc")
        .forEach((name, path) -> variables.put(name, directory.resolve(path).toString()));
    variables.put("PASSWORD", SECRET + "-password");
    variables.put("PATH_TOKEN", SECRET + "-path");
    variables.put("ASAMAN_GIT_TOKENS", "git.example.org=" + SECRET + "-git");
    variables.put("ASAMAN_KEY_PASSPHRASE", SECRET + "-passphrase");
  }

  private static String indexLine(FakeIndex index) {
    return "--index-url http://me:${PASSWORD}@" + index.authority() + "/${PATH_TOKEN}/simple/\n";
  }

  private static void publishBelowToken(FakeIndex index, String name, Path file) {
    FakeIndex _ =
        index.addPage(
            "/" + SECRET + "-path/simple/" + name + "/",
            "application/vnd.pypi.simple.v1+json",
            """
            {"meta": {"api-version": "1.1"}, "name": "%1$s", "files": [{"filename": "%2$s",
              "url": "../../files/%2$s?signature=%3$s-query", "hashes": {"sha256": "%4$s"},
              "upload-time": "%5$s"}]}
            """
                .formatted(
                    name,
                    file.getFileName(),
                    SECRET,
                    LockAndBuildCommandFixture.sha256(file),
                    name.equals("tool") ? "2024-02-01T00:00:00Z" : "2024-03-01T00:00:00Z"));
  }

  /// Runs a command, checks its exit code and that it prints no secret, and returns its output.
  private String run(int exitCode, String... commandLine) {
    CliTestRunner runner =
        new CliTestRunner(
            directory,
            Optional.empty(),
            (environment, out, err, arguments) -> {
              environment.putAll(variables);
              return new CommandLineRunner("asaman", new Console(environment, out, err))
                  .run(arguments);
            });
    String output =
        SyncedProjectFixture.assertExitCode(
            exitCode,
            commandLine[0].equals("verify")
                ? runner.runWithCache("other", commandLine)
                : runner.run(commandLine));
    assertThat(output).doesNotContain(SECRET);
    return output;
  }

  private static String readUnpacked(Path file) throws IOException {
    StringBuilder text = new StringBuilder(Files.readString(file, ISO_8859_1));
    if (file.toString().matches(".*\\.(zip|whl)")) {
      try (ZipFile zip = new ZipFile(file.toFile())) {
        for (ZipEntry entry : zip.stream().toList()) {
          text.append(new String(zip.getInputStream(entry).readAllBytes(), ISO_8859_1));
        }
      }
    }
    return text.toString();
  }
}
