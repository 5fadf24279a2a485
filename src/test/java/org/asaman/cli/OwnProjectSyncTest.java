package org.asaman.cli;

import static org.asaman.cli.SyncedProjectFixture.assertExitCode;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.stream.Stream;
import org.asaman.cli.terminal.Console;
import org.asaman.host.git.GitTestCommands;
import org.asaman.host.process.ExecutableSearchPath;
import org.asaman.testing.CliTestRunner;
import org.asaman.testing.TestPrerequisites;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests how a sync installs the user's own project, on a machine with no uv on `PATH`.
final class OwnProjectSyncTest {
  private static final String PYPROJECT =
      """
      [project]
      name = "app"
      version = "1"
      [build-system]
      requires = []
      build-backend = "backend"
      backend-path = ["."]
      [tool.asaman.sync."requirements.txt"]
      hermetic = false
      [tool.uv]
      """;
  private static final String BACKEND =
      """
      import zipfile
      def build_editable(folder, config_settings=None, metadata_directory=None):
          info, wheel = "app-1.dist-info/", "app-1-py3-none-any.whl"
          with zipfile.ZipFile(f"{folder}/{wheel}", "w") as archive:
              archive.writestr(info + "METADATA", "Metadata-Version: 2.1\\nName: app\\nVersion: 1\\n")
              archive.writestr(info + "WHEEL", "Wheel-Version: 1.0\\nRoot-Is-Purelib: true\\nTag: py3-none-any\\n")
              archive.writestr(info + "RECORD", "".join(f"{info}{name},,\\n" for name in ("METADATA", "WHEEL", "RECORD")))
          return wheel
      """;

  @TempDir Path tempDir;
  private Path app;

  @BeforeEach
  void createProject() throws IOException {
    System.setProperty("asaman.uv", TestPrerequisites.findUv().toString());
    app = Files.createDirectory(tempDir.resolve("app"));
    Files.writeString(app.resolve("backend.py"), BACKEND);
    Files.writeString(app.resolve("requirements.txt"), "-e " + app.toUri() + "\n");
    Files.createSymbolicLink(
        Files.createDirectory(tempDir.resolve("bin")).resolve("python3"),
        ExecutableSearchPath.of(System.getenv()).find("python3").orElseThrow().toRealPath());
  }

  private CliTestRunner.Result sync() {
    return run("sync");
  }

  private CliTestRunner.Result run(String command) {
    CliTestRunner.EntryPoint withoutUv =
        (environment, out, err, arguments) -> {
          environment.put("PATH", tempDir.resolve("bin") + ":/usr/bin:/bin");
          environment.put("UV_CACHE_DIR", tempDir.resolve("uv-cache").toString());
          return new CommandLineRunner("asaman", new Console(environment, out, err)).run(arguments);
        };
    return new CliTestRunner(tempDir, Optional.empty(), withoutUv).run(command, app.toString());
  }

  @Test
  void installsTheProjectDespiteASettingThatUvDoesNotKnow() throws IOException {
    Files.writeString(app.resolve("pyproject.toml"), PYPROJECT + "future-setting = true\n");
    assertExitCode(0, sync(), "+ app==1");
  }

  @Test
  void refusesABuildToolFromAUrlThatCanChange() throws IOException {
    Files.writeString(
        app.resolve("pyproject.toml"),
        PYPROJECT.replace("[]", "['tool @ http://127.0.0.1:9/tool-1-py3-none-any.whl']"));
    assertThat(sync().err()).contains("can change its content").doesNotContain("+ app==1");
  }

  @Test
  void followsAGitKeyAfterAnotherToolHasInstalledTheProject() throws Exception {
    Files.writeString(app.resolve("pyproject.toml"), PYPROJECT + "cache-keys = [{ git = true }]\n");
    GitTestCommands.git(app, "init", "-q");
    GitTestCommands.commitAll(app);
    assertExitCode(0, sync(), "+ app==1");
    assertExitCode(0, run("status"), "your own project: app");
    GitTestCommands.git(app, "commit", "-q", "--amend", "-m", "another commit");
    assertExitCode(1, run("status"), "out of date: app 1");
    // Only uv writes this file.
    Path cacheInfo;
    try (Stream<Path> files = Files.walk(app.resolve(".venv"))) {
      cacheInfo = files.filter(file -> file.endsWith("uv_cache.json")).findFirst().orElseThrow();
    }
    Files.delete(cacheInfo);
    Path record = cacheInfo.resolveSibling("RECORD");
    Files.writeString(record, Files.readString(record).replaceAll(".*/uv_cache.json,.*\\R", ""));
    GitTestCommands.commitAll(app);

    assertExitCode(0, sync(), "~ app==1");
  }
}
