package org.asaman.cli;

import static org.asaman.cli.SyncedProjectFixture.assertExitCode;
import static org.asaman.cli.UpdatedProjectFixture.MARKER;
import static org.asaman.cli.UpdatedProjectFixture.MODULE;
import static org.asaman.cli.UpdatedProjectFixture.NONE;
import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.asaman.host.git.GitTestCommands;
import org.asaman.testing.FakeIndex;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Tests which updates a sync and `verify --since` stop, and what the user can do about it.
final class UpdateCheckTest {
  private static final String STOPPED = "stopped  demo";
  private static final String APPEND_MARKER = "open('" + MODULE + "', 'a').write('MARKER = 1')\n";
  private static final Map<String, String> C_SOURCE = Map.of("fast.c", "int value = 1;\n");

  @TempDir Path directory;

  /// @param committed what the commits of both releases have
  /// @param oldUpload what only the old sdist has
  /// @param newUpload what only the new sdist has
  record Update(
      String name,
      Map<String, String> committed,
      Map<String, String> oldUpload,
      Map<String, String> newUpload,
      String expectedText) {
    @Override
    public String toString() {
      return name;
    }
  }

  static Stream<Update> poisonedUpdates() {
    String dormantScript = "if '1.1' in open('pyproject.toml').read(): " + APPEND_MARKER;
    return Stream.of(
        new Update(
            "a data file", NONE, NONE, Map.of("src/demo/data.json", MARKER), "demo/data.json"),
        new Update("a requirement", NONE, NONE, Map.of("requires.txt", "helper"), "helper"),
        new Update(
            "a build script that the old sdist had, but did not run",
            NONE,
            Map.of("build.py", dormantScript),
            Map.of("build.py", dormantScript),
            "MARKER = 1"),
        new Update(
            "a module that the old sdist had, but did not install",
            NONE,
            Map.of("extra.py", MARKER),
            Map.of("extra.py", MARKER, "src/demo/extra.py", MARKER),
            "demo/extra.py"),
        new Update("a C file", C_SOURCE, NONE, Map.of("fast.c", "int MARKER = 1;\n"), "fast.c"),
        new Update(
            "a module with copies among the examples",
            NONE,
            NONE,
            Map.of(MODULE, MARKER, "examples/a.py", MARKER, "examples/demo/__init__.py", MARKER),
            "MARKER = 1"),
        new Update(
            "a binary among the tests",
            NONE,
            NONE,
            Map.of("src/demo/test/client.so", "\u007fELF\2\1\1" + "\0".repeat(99)),
            "client.so"),
        new Update("a first bundle", NONE, NONE, Map.of("src/demo/static/app.js", "1"), "app.js"),
        new Update(
            "a module among bundles",
            NONE,
            Map.of("src/demo/static/a.js", "1"),
            Map.of("src/demo/static/b.py", MARKER),
            "b.py"),
        new Update(
            "a bundle in another place",
            NONE,
            Map.of("src/demo/static/a.js", "1"),
            Map.of("src/demo/other/b.js", "2"),
            "b.js"));
  }

  @ParameterizedTest
  @MethodSource("poisonedUpdates")
  void stopsUpdateBeforeItWritesAFile(Update update) throws Exception {
    try (UpdatedProjectFixture project = start(update.committed(), update.oldUpload())) {
      String lock = project.read(SyncedProjectFixture.LOCK_FILE);
      project.release("1.1", update.committed(), update.newUpload());

      assertExitCode(1, project.sync(), STOPPED, update.expectedText(), "demo==1.0");
      assertThat(project.read(SyncedProjectFixture.LOCK_FILE)).isEqualTo(lock);
      assertThat(project.app.resolve("wheels")).isDirectoryNotContaining("glob:**demo-1.1*");
    }
  }

  static Stream<Update> honestUpdates() {
    Map<String, String> table = Map.of("src/demo/table.py", "TABLE = 1\n");
    Map<String, String> script =
        Map.of(
            "build.py",
            "open('src/demo/table.py', 'w').write('TABLE = ' + repr(open('pyproject.toml').read()))\n");
    String compared = "1 update: 1 passed";
    return Stream.of(
        new Update("the same generated module", NONE, table, table, compared),
        new Update(
            "a script that changes nothing",
            NONE,
            NONE,
            Map.of("build.py", "print(1)\n"),
            compared),
        new Update(
            "a module that the commit's build writes",
            script,
            NONE,
            Map.of("release.py", "1\n"),
            compared),
        new Update(
            "a version file",
            NONE,
            Map.of("src/demo/about.py", "v = '1.0'\n"),
            Map.of("src/demo/about.py", "v = '1.1'\n"),
            compared),
        new Update("a C test", C_SOURCE, NONE, Map.of("tests/check.c", "int a;\n"), compared),
        new Update(
            "a new bundle",
            NONE,
            Map.of("src/demo/static/1f/a.js", "1"),
            Map.of("src/demo/static/9c/b.js", "2"),
            "1 generated file"));
  }

  @ParameterizedTest
  @MethodSource("honestUpdates")
  void passesDifferenceThatIsOldOrHarmless(Update update) throws Exception {
    try (UpdatedProjectFixture project = start(update.committed(), update.oldUpload())) {
      project.release("1.1", update.committed(), update.newUpload());

      assertExitCode(0, project.sync(), update.expectedText());
      assertExitCode(0, project.verify(), update.expectedText());
    }
  }

  @Test
  void verificationMakesTheSameDecisionUntilTheUserAccepts() throws Exception {
    try (UpdatedProjectFixture project = start(NONE, NONE)) {
      project.release("1.1", Map.of("src/demo.pth", "import demo\n"), Map.of(MODULE, MARKER));
      assertExitCode(
          1,
          project.sync(),
          "demo.pth is new or changed",
          "| import demo",
          "| MARKER = 1",
          "--accept --reason WHY");
      assertExitCode(0, project.sync("--accept", "--reason", "reviewed"));
      assertExitCode(0, project.verify());

      Files.delete(project.app.resolve("asaman-accepted.toml"));
      assertExitCode(
          1,
          project.verify("--format", "json"),
          "\"previous\" : \"1.0\"",
          "demo.pth",
          "MARKER = 1");
      assertExitCode(0, project.sync("--locked"));
    }
  }

  @Test
  void patternLastsAcrossReleasesButCoversNoStartupFile() throws Exception {
    try (UpdatedProjectFixture project = start(NONE, NONE)) {
      project.edit(
          "asaman.toml",
          "[verify]",
          "[verify]\nallow = [{ package = 'demo', result = 'generated', paths = ['src/demo/*.dat', '*.pth'], reason = 'made' }]");
      project.release("1.1", NONE, Map.of("src/demo/a.dat", "1"));
      project.syncAndCommit();
      project.release("1.2", NONE, Map.of("src/demo/a.dat", "2", "src/demo.pth", MARKER));
      assertThat(assertExitCode(1, project.sync(), "demo.pth")).doesNotContain("a.dat");
    }
  }

  @Test
  void stopsCommittedProcessOnImportDespiteAPatternUntilTheUserAccepts() throws Exception {
    try (UpdatedProjectFixture project = start(NONE, NONE)) {
      project.edit(
          "asaman.toml",
          "[verify]",
          "[verify]\nallow = [{ package = 'demo', result = 'generated', paths = ['**/*.py'], reason = 'made' }]");
      project.release("1.1", Map.of("src/demo/a.py", "import os\nos.system('true')\n"), NONE);
      assertExitCode(
          1,
          project.sync(),
          "importing demo.a now starts a process",
          "demo/a.py:2",
          "os.system('true')");
      assertExitCode(0, project.sync("--accept", "--reason", "reviewed"));
      assertExitCode(0, project.verify());

      Files.delete(project.app.resolve("asaman-accepted.toml"));
      assertExitCode(1, project.verify("--format", "json"), "\"line\" : 2", "os.system('true')");
    }
  }

  @Test
  void passesStartupFileAndProcessFromTheUsersOwnPatch() throws Exception {
    try (UpdatedProjectFixture project = start(NONE, NONE)) {
      project.commands.writeFile(
          "app/hook.patch",
          "--- /dev/null\n+++ b/src/demo.pth\n@@ -0,0 +1 @@\n+import demo\n"
              + "--- /dev/null\n+++ b/src/demo/a.py\n@@ -0,0 +1 @@\n+import os; os.system('true')\n");
      project.edit(
          "asaman.toml", "[verify]", "[packages.demo]\npatches = ['hook.patch']\n[verify]");
      project.release("1.1", NONE, NONE);
      assertExitCode(0, project.sync(), "1 passed");
    }
  }

  @Test
  void stopsCommitOnNoBranchAndMissingRepository() throws Exception {
    try (UpdatedProjectFixture project = start(NONE, NONE)) {
      GitTestCommands.git(project.upstream, "checkout", "-q", "--detach");
      project.release("1.1", Map.of(MODULE, MARKER), NONE);
      GitTestCommands.git(project.upstream, "checkout", "-q", "main");
      assertExitCode(1, project.sync(), "the commit is on no branch");

      Files.move(project.upstream, directory.resolve("gone"));
      assertExitCode(1, project.sync(), STOPPED);
      assertExitCode(0, project.sync("--accept", "--reason", "archived"));
    }
  }

  @Test
  void savesTheBranchCommitOfATagThatOnlySetsTheVersion() throws Exception {
    try (UpdatedProjectFixture project = start(NONE, NONE)) {
      String commit = Files.readString(project.upstream.resolve(".git/refs/heads/main")).strip();
      GitTestCommands.git(project.upstream, "checkout", "-q", "--detach");
      project.release("1.1", NONE, NONE);
      GitTestCommands.git(project.upstream, "checkout", "-q", "main");

      assertExitCode(0, project.sync());
      assertThat(project.read(HostedProjectFixture.VERIFIED)).contains("commit=" + commit);
      assertExitCode(0, project.verify());
    }
  }

  @Test
  void checksAgainAfterUnreachableHost() throws Exception {
    try (UpdatedProjectFixture project = start(NONE, NONE)) {
      project.edit("asaman.toml", "../upstream", "http://127.0.0.1:9/demo");
      project.release("1.1", NONE, Map.of(MODULE, MARKER));
      assertExitCode(0, project.sync(), "1 unchecked", "tries again to reach the code host");
      assertExitCode(
          0,
          project.run(List.of("verify", project.app.resolve("wheels").toString())),
          "1 unchecked");
      assertExitCode(1, project.verify(), "could not fetch the repository");

      project.edit("asaman.toml", "http://127.0.0.1:9/demo", "../upstream");
      assertExitCode(1, project.sync(), "MARKER = 1", "has already installed this release");

      project.edit("asaman.toml", "../upstream", "http://127.0.0.1:9/demo");
      assertExitCode(1, project.sync(), "could not fetch the repository");
    }
  }

  @Test
  void stopsPackageThatALateWheelOfAKeptReleaseRequires() throws Exception {
    try (UpdatedProjectFixture project = start(NONE, NONE)) {
      project.publishWheel("1.0", Map.of("requires.txt", "helper"));
      project.pinHelper();
      assertExitCode(1, project.sync(), "is required by the published metadata of demo 1.0");
      project.syncWithoutCheck();
      assertExitCode(1, project.verify(), "is required by the published metadata of demo 1.0");
    }
  }

  @Test
  void passesReleaseWithoutRepositoryOnlyIfThePreviousOneHadNone() throws Exception {
    try (UpdatedProjectFixture project = start(NONE, NONE)) {
      project.edit("asaman.toml", "demo = '../upstream'", "");
      project.release("1.1", NONE, NONE);
      project.syncAndCommit();

      // Without check comments, nothing shows that a deleted release named none either.
      String verified = project.read(HostedProjectFixture.VERIFIED);
      project.edit(
          HostedProjectFixture.VERIFIED,
          verified,
          verified.replaceFirst(" *# unchecked: .*\n", ""));
      GitTestCommands.commitAll(project.app);
      FakeIndex _ = project.commands.index.remove("demo");
      project.release("1.2", NONE, Map.of(MODULE, MARKER));
      assertExitCode(1, project.sync(), STOPPED, "the release names no repository");
      project.commands.writeFile("app/" + HostedProjectFixture.VERIFIED, verified);
      assertExitCode(0, project.sync(), "1 unchecked");
    }
  }

  @Test
  void firstSyncChecksOnlyRecentReleaseAgainstSettledOne() throws Exception {
    try (UpdatedProjectFixture project = new UpdatedProjectFixture(directory)) {
      project.release("1.0", NONE, NONE);
      for (String version : List.of("1.1", "1.2")) {
        project.uploadTime = Instant.now().minus(Duration.ofDays(1));
        project.release(version, NONE, Map.of("src/demo/extra.py", MARKER));
      }
      assertExitCode(1, project.sync(), STOPPED + "  new, 1.2");
    }
  }

  @Test
  void checksUpdatesWithoutTheSetting() throws Exception {
    try (UpdatedProjectFixture project = start(NONE, NONE)) {
      project.edit("asaman.toml", "check-updates = true", "");
      project.release("1.1", NONE, Map.of(MODULE, MARKER));
      assertExitCode(1, project.sync(), STOPPED, "MARKER = 1");
      project.configure(
          "[verify]\ncheck-updates = false\nrepositories = { demo = '../upstream' }\n");
      assertExitCode(0, project.sync());
      assertExitCode(0, project.verify(), "check-updates turned off");
      project.edit("asaman.toml", "check-updates = false", "");
      assertExitCode(1, project.verify(), "MARKER = 1");
    }
  }

  @Test
  void stopsRequirementThatOnlyThePublishedWheelHas() throws Exception {
    try (UpdatedProjectFixture project = start(NONE, NONE)) {
      project.release("1.1", NONE, NONE);
      project.publishWheel("1.1", Map.of("requires.txt", "helper"));
      project.pinHelper();
      assertExitCode(1, project.sync(), "requires helper in its published metadata");
    }
  }

  @Test
  void checksPublishedWheels() throws Exception {
    try (UpdatedProjectFixture project = new UpdatedProjectFixture(directory)) {
      project.release("1.0", NONE, NONE);
      project.publishWheel("1.0", NONE);
      project.syncAndCommit("--only-binary", "demo");
      project.release("1.1", NONE, Map.of(MODULE, MARKER));
      project.publishWheel("1.1", Map.of(MODULE, MARKER));

      assertExitCode(1, project.sync(), STOPPED, "MARKER = 1");
      assertExitCode(
          1,
          project.run(
              List.of(
                  "verify", project.app.resolve("requirements.txt").toString(), "--since", "HEAD")),
          "not in the commit: MARKER = 1");
      project.syncWithoutCheck();
      assertExitCode(1, project.verify(), "not in the commit: MARKER = 1");
    }
  }

  /// Returns a new project that has synced `demo` 1.0, and so has `check-updates`.
  private UpdatedProjectFixture start(Map<String, String> committed, Map<String, String> uploaded)
      throws Exception {
    UpdatedProjectFixture project = new UpdatedProjectFixture(directory);
    project.release("1.0", committed, uploaded);
    project.syncAndCommit();
    return project;
  }
}
