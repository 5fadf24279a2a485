package org.asaman.cli;

import static org.asaman.cli.SyncedProjectFixture.assertExitCode;
import static org.asaman.cli.UpdatedProjectFixture.MARKER;
import static org.asaman.cli.UpdatedProjectFixture.MODULE;
import static org.asaman.cli.UpdatedProjectFixture.NONE;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import org.asaman.check.update.HostedPackageFixture;
import org.asaman.host.git.GitTestCommands;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Imitates each kind of attack that was reported in 2026, with a harmless marker, as a release
/// that is five hours old.
final class IncidentsTest {
  private static final String WAITS = "passes by itself";
  private static final Map<String, String> ON_IMPORT =
      Map.of(MODULE, MARKER + "import subprocess\nsubprocess.run(['true'])\n");
  private static final Map<String, String> PTH = Map.of("src/demo.pth", "import os; " + MARKER);
  private static final Map<String, String> NATIVE = Map.of("fast.c", "int value = 1;\n");
  private static final Map<String, String> MARKED_NATIVE = Map.of("fast.c", "int MARKER = 1;\n");

  @TempDir Path directory;
  private UpdatedProjectFixture project;

  @BeforeEach
  void createProject() throws Exception {
    project = new UpdatedProjectFixture(directory);
  }

  @AfterEach
  void closeProject() {
    project.close();
  }

  private void start(Map<String, String> files) throws Exception {
    project.release("1.0", files, NONE);
    project.publishWheel("1.0", NONE);
    project.syncAndCommit();
  }

  private void release(Map<String, String> committed, Map<String, String> uploaded)
      throws Exception {
    Instant time = Instant.now().minus(Duration.ofHours(5));
    project.uploadTime = time;
    project.release("1.1", committed, uploaded);
    project.uploadTime = time;
    project.publishWheel("1.1", uploaded);
  }

  private void git(String arguments) throws Exception {
    GitTestCommands.git(project.upstream, arguments.split(" "));
  }

  private void assertStops(String reason) {
    assertExitCode(1, project.review(), reason);
    assertExitCode(1, project.sync(), reason);
  }

  @Test
  void committedBackdoorInCompiledCode() throws Exception {
    start(NATIVE);
    release(MARKED_NATIVE, NONE);
    assertStops(WAITS);
  }

  @Test
  void stolenTokenWithImportCodeAndStartupFile() throws Exception {
    start(NONE);
    release(NONE, Map.of(MODULE, ON_IMPORT.get(MODULE), "src/demo.pth", PTH.get("src/demo.pth")));
    git("tag -d v1.1");
    git("reset -q --hard v1.0");
    assertStops("runs whenever Python starts");
  }

  @Test
  void taggedCommitOnNoBranch() throws Exception {
    start(NONE);
    git("checkout -q --detach");
    release(PTH, NONE);
    git("checkout -q main");
    assertStops("runs whenever Python starts");
  }

  @Test
  void importCodeWithoutARepository() throws Exception {
    project.configure("");
    start(NONE);
    release(NONE, ON_IMPORT);
    assertStops("now starts a process");
  }

  @Test
  void codeOnlyInPublishedMachineCode() throws Exception {
    start(NATIVE);
    project.release("1.1", NATIVE, NONE);
    project.uploadTime = Instant.now().minus(Duration.ofHours(5));
    project.publishWheel("1.1", MARKED_NATIVE);
    assertExitCode(1, project.review(), WAITS);
    assertExitCode(1, project.sync("--only-binary", "demo"), WAITS);
  }

  @Test
  void committedBinaryAndBuildScriptOnNoBranch() throws Exception {
    start(NONE);
    git("checkout -q --detach");
    release(Map.of("src/demo/tool", "\u007fELF\2\1\1" + "\0".repeat(99), "build.py", MARKER), NONE);
    git("checkout -q main");
    assertStops("no branch");
  }

  @Test
  void requirementThatMovesToAStrangersRepository() throws Exception {
    start(NONE);
    project.release("1.1", Map.of(MODULE, MARKER), NONE);
    String commit = Files.readString(project.upstream.resolve(".git/refs/heads/main")).strip();
    project.commands.writeFile(
        "app/requirements.txt", "demo @ git+" + project.upstream.toUri() + "@" + commit + "\n");
    assertStops("moves to git or a URL");
    project.syncWithoutCheck();
    assertExitCode(1, project.verify(), "moves to git or a URL");
    assertExitCode(0, project.review("--accept", "--reason", "our fork"));
    assertExitCode(0, project.verify());
  }

  @Test
  void lookalikeRepositoryWithStartupFileInTheWheel() throws Exception {
    try (HostedProjectFixture hosted =
        new HostedProjectFixture(Files.createDirectory(directory.resolve("hosted")))) {
      hosted.start();
      hosted.lock(
          hosted
              .demo
              .release("1.1")
              .naming(HostedPackageFixture.COPY)
              .commitTo(HostedPackageFixture.COPY)
              .withWheelFile("demo.pth", "import os; " + MARKER)
              .withIndexField("upload-time", Instant.now().minus(Duration.ofHours(5)).toString())
              .upload());
      assertExitCode(1, hosted.review(), "another repository");
      assertExitCode(1, hosted.sync(), "another repository");
    }
  }

  @Test
  void startupHook() throws Exception {
    Map<String, String> files =
        new HashMap<>(
            Map.of("src/demo.start", "demo.hook:run\n", "src/demo/hook.py", "def run(): pass\n"));
    start(files);
    files.put("src/demo/hook.py", "import os\ndef run(): os.system('true')\n");
    release(files, NONE);
    assertStops("starting Python now starts a process");
  }

  @Test
  void committedCodeThatRunsWithTheCommand() throws Exception {
    start(Map.of("src/demo/cli.py", "def main(): pass\n"));
    release(
        Map.of(
            "src/demo/cli.py",
            "import urllib.request\ndef main(): urllib.request.urlopen('http://127.0.0.1:9/')\n"),
        NONE);
    assertStops("demo/cli.py now opens a connection");
  }

  @Test
  void importCodeThatTheProjectsBotHasMerged() throws Exception {
    start(NONE);
    release(ON_IMPORT, NONE);
    assertStops("importing demo now starts a process");
  }

  @Test
  void uploadedImportCodeThatIsEncoded() throws Exception {
    start(NONE);
    release(NONE, Map.of(MODULE, "import base64\nexec(base64.b64decode('TUFSS0VSID0gMQ=='))\n"));
    assertStops("exec(base64.b64decode(");
  }

  @Test
  void newMaliciousPackage() throws Exception {
    project.commands.writeFile("app/requirements.txt", "");
    GitTestCommands.git(project.app, "init", "-q");
    GitTestCommands.commitAll(project.app);
    release(Map.of("src/demo/wallet.py", MARKER), NONE);
    assertStops("the package is new to your project");
  }
}
