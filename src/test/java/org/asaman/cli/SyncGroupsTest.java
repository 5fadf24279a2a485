package org.asaman.cli;

import static org.asaman.cli.SyncedProjectFixture.assertExitCode;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.asaman.sync.verifiedfile.OutputFormat;
import org.asaman.testing.CliTestRunner;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests which dependency groups a sync takes, and the verified file that leaves them out.
final class SyncGroupsTest {
  private static final String DEV = "dev = [{ name = 'lint' }]";
  private static final String PRODUCTION_FILE = "verified-uv.prod.txt";

  @TempDir Path project;
  private TwoWheelReleaseFixture fixture;
  private String lockWithoutGroups;

  @BeforeEach
  void createProject() throws IOException {
    fixture = new TwoWheelReleaseFixture(project);
    for (String name : new String[] {"web", "lint"}) {
      fixture.publishWithoutWheel(name, TwoWheelReleaseFixture.files(name + ".py", ""));
    }
    fixture.useUvLock("{ name = 'web' }", "");
    lockWithoutGroups = read("uv.lock");
  }

  @AfterEach
  void tearDown() {
    fixture.close();
  }

  private void lockGroups(String groups) {
    fixture.commands.writeFile(
        "uv.lock",
        lockWithoutGroups.replace(
            "dependencies =", "dev-dependencies = { " + groups + " }\ndependencies ="));
  }

  private String read(String name) throws IOException {
    return Files.readString(project.resolve(name));
  }

  private CliTestRunner.Result sync(String... options) {
    return fixture.commands.run(
        Stream.concat(Stream.of("sync", project.toString(), "--no-install"), Stream.of(options))
            .toArray(String[]::new));
  }

  private CliTestRunner.Result verifyWheels() {
    return fixture.commands.run("verify", project.resolve("wheels").toString());
  }

  @Test
  void followsTheDefaultGroupsAsTheyComeAndGo() throws IOException {
    assertExitCode(0, sync(), "default-groups = true");
    assertThat(project.resolve(PRODUCTION_FILE)).doesNotExist();
    String settings = read("asaman.toml");

    lockGroups(DEV);
    assertExitCode(1, sync("--locked"), "lint==1.0 is not locked");
    assertExitCode(0, sync());
    assertThat(read("verified-uv.txt")).contains("web==1.0", "lint==1.0");
    String production = read(PRODUCTION_FILE);
    assertThat(production).contains("web==1.0").doesNotContain("lint");

    lockGroups("dev = []");
    assertExitCode(0, sync(), "deleted: ", PRODUCTION_FILE);
    assertThat(project.resolve(PRODUCTION_FILE)).doesNotExist();
    assertThat(project.resolve("wheels/lint-1.0-py3-none-any.whl")).doesNotExist();
    assertThat(read("asaman.toml")).isEqualTo(settings);

    fixture.commands.writeFile(PRODUCTION_FILE, production);
    assertExitCode(1, sync("--locked"), "left over");
    assertExitCode(1, verifyWheels(), "left over");
  }

  @Test
  void savesThatAFirstSyncLeavesOutDev() throws IOException {
    lockGroups(DEV);
    assertThat(assertExitCode(0, sync("--no-dev"), "default-groups = false"))
        .doesNotContain("--group");
    // Without the key, the settings are those that asaman 1.2.0 wrote.
    fixture.commands.writeFile(
        "asaman.toml", read("asaman.toml").replace("default-groups = false", ""));
    assertThat(assertExitCode(0, sync())).doesNotContain("wrote", "lint");
  }

  @Test
  void addsANamedGroupAndChecksTheFileWithoutGroups() throws IOException {
    lockGroups(DEV + ", docs = [{ name = 'web' }]");
    assertExitCode(
        0, sync("--group", "docs"), "default-groups = true", "groups = [\"docs\"]", "lint==1.0");
    String production = read(PRODUCTION_FILE);
    assertExitCode(0, verifyWheels());

    String edited = production + "other==1 --hash=sha256:" + "a".repeat(64) + "\n";
    fixture.commands.writeFile(PRODUCTION_FILE, edited);
    assertExitCode(1, sync("--locked"), "other==1 is listed, but not required");
    assertExitCode(1, verifyWheels(), PRODUCTION_FILE);

    fixture.commands.writeFile(
        PRODUCTION_FILE, "<<<<<<< ours\n" + edited + "=======\n" + production + ">>>>>>> theirs\n");
    assertExitCode(0, sync());
    assertThat(read(PRODUCTION_FILE)).isEqualTo(production);

    Files.delete(project.resolve(PRODUCTION_FILE));
    assertExitCode(0, sync("--locked"));
    assertThat(project.resolve(PRODUCTION_FILE)).doesNotExist();
  }

  @Test
  void leavesTheNameToTheVerifiedFileOfAnotherInput() {
    Path lock = project.resolve("pylock.toml");
    Path file = project.resolve("verified-pylock.prod.txt");
    fixture.commands.writeFile("pylock.toml", "");
    assertThat(OutputFormat.productionFileOf(lock)).contains(file);
    assertThat(OutputFormat.inputOf(file)).isEqualTo(lock);

    fixture.commands.writeFile("pylock.prod.toml", "");
    assertThat(OutputFormat.productionFileOf(lock)).isEmpty();
    assertThat(OutputFormat.inputOf(file)).isEqualTo(project.resolve("pylock.prod.toml"));
    assertThat(OutputFormat.productionFileOf(project.resolve("requirements.txt"))).isEmpty();
  }
}
