package org.asaman.cli;

import static org.asaman.cli.SyncedProjectFixture.assertExitCode;
import static org.asaman.cli.UpdatedProjectFixture.NONE;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.asaman.host.git.GitTestCommands;
import org.asaman.sync.verifiedfile.TestWheelWriter;
import org.asaman.testing.CliTestRunner;
import org.asaman.testing.FakeIndex;
import org.asaman.testing.SdistBuilder;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests what a sync and its dry run print for an update.
final class UpdateOutputTest {
  private static final int MAX_OTHER_LINES = 10;

  @TempDir Path tempDir;
  private UpdatedProjectFixture project;

  @BeforeEach
  void createProject() throws Exception {
    project = new UpdatedProjectFixture(tempDir);
  }

  @AfterEach
  void tearDown() {
    project.close();
  }

  private void pin(Path file, String name, String version) throws IOException {
    project.commands.writeFile(
        "app/requirements.txt",
        project.read("requirements.txt")
            + "%s==%s --hash=sha256:%s\n"
                .formatted(name, version, LockAndBuildCommandFixture.sha256(file)));
  }

  /// Pins `demo`, which has a repository, and three packages without one.
  private void pinReleases(String version, String otherName) throws Exception {
    project.release(version, NONE, NONE);
    pin(project.commands.publishSdist("plain", version), "plain", version);
    pin(project.commands.publishWheel("closed", version), "closed", version);
    pin(project.commands.publishSdist(otherName, version), otherName, version);
  }

  private String syncWithOneLineEach(String... options) {
    String output =
        assertExitCode(0, project.run(List.of("sync", project.app.toString()), options));
    List<String> names = List.of("demo", "plain", "closed", "leaving", "arriving");
    for (String name : names) {
      assertThat(output.lines().filter(line -> line.matches("( [-+] |\\w+ {2,})" + name + "\\b.*")))
          .as(output)
          .hasSize(1);
    }
    assertThat(output.lines()).as(output).hasSizeLessThanOrEqualTo(names.size() + MAX_OTHER_LINES);
    return output;
  }

  @Test
  void printsOneLineForEachPackageAndAtMostTenMore() throws Exception {
    pinReleases("1.0", "leaving");
    assertExitCode(
        0, project.run(List.of("sync", project.app.toString(), "--only-binary", "closed")));
    GitTestCommands.commitAll(project.app);
    pinReleases("1.1", "arriving");
    assertThat(assertExitCode(1, project.sync("--locked"), "it is for closed 1.0, but"))
        .doesNotContain("only-binary");

    assertThat(syncWithOneLineEach("--dry-run"))
        .contains(" + demo==1.1 (replaces 1.0)", " + closed==1.1 (replaces 1.0)", " - leaving==1.0")
        .doesNotContain("is locked", "not locked", "it is for", ".whl");
    assertThat(syncWithOneLineEach())
        .containsPattern("passed +demo +1.0 -> 1.1 +\\+1 -1 +tag v1.1")
        .containsPattern("unchecked +plain +1.0 -> 1.1");

    project.edit("asaman.toml", "check-updates = true", "check-updates = false");
    pinReleases("1.2", "leaving");
    assertThat(syncWithOneLineEach()).contains(" + demo==1.2 (replaces 1.1)");
  }

  @Test
  void warnsOfAYankedReleaseWithOrWithoutDryRun() throws Exception {
    project.release("1.0", NONE, NONE);
    Path sdist = new SdistBuilder("pulled", "1.0").write(tempDir);
    FakeIndex _ =
        project.commands.index.add(
            "pulled",
            "pulled-1.0.tar.gz",
            LockAndBuildCommandFixture.readBytes(sdist),
            Map.of("upload-time", "2024-01-01T00:00:00Z", "yanked", "broken"));
    pin(sdist, "pulled", "1.0");

    for (CliTestRunner.Result result : List.of(project.sync("--dry-run"), project.sync())) {
      assertThat(assertExitCode(0, result, "pulled 1.0: the index has yanked", "reason: broken"))
          .containsOnlyOnce("yanked");
    }
  }

  @Test
  void warnsOfAYankedPublishedWheelWithOrWithoutDryRun() throws Exception {
    project.release("1.0", NONE, NONE);
    Path wheel = new TestWheelWriter(tempDir).add("pulled", "1.0");
    FakeIndex _ =
        project.commands.index.add(
            "pulled",
            "pulled-1.0-py3-none-any.whl",
            LockAndBuildCommandFixture.readBytes(wheel),
            Map.of("upload-time", "2024-01-01T00:00:00Z", "yanked", "broken"));
    pin(wheel, "pulled", "1.0");

    for (CliTestRunner.Result result :
        List.of(
            project.sync("--only-binary", "pulled", "--dry-run"),
            project.sync("--only-binary", "pulled"))) {
      assertThat(assertExitCode(0, result, "pulled 1.0: the index has yanked", "reason: broken"))
          .containsOnlyOnce("yanked");
    }
  }

  @Test
  void warnsOfAnAlpineImageOnlyIfAWheelIsCompiled() throws Exception {
    project.commands.writeFile("app/Dockerfile", "FROM python:3-alpine\n");
    project.release("1.0", NONE, NONE);
    assertThat(assertExitCode(0, project.sync("--dry-run")) + project.syncAndCommit())
        .doesNotContain("musl");

    project.release("1.1", Map.of("fast.c", "int fast;\n"), NONE);
    for (CliTestRunner.Result result : List.of(project.sync(), project.sync("--dry-run"))) {
      assertExitCode(
          0, result, "do not work in the image python:3-alpine", "need glibc: demo==1.1");
    }
  }
}
