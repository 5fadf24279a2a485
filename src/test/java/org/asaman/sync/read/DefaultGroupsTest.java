package org.asaman.sync.read;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Set;
import org.asaman.formats.applock.GroupAndExtraSelection;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Tests when a sync takes the groups that the project's installer takes by default.
final class DefaultGroupsTest {
  @TempDir Path project;

  @BeforeEach
  void writeLock() throws IOException {
    Files.writeString(
        project.resolve("pyproject.toml"), "[project]\nname = 'app'\nversion = '1'\n");
    Files.writeString(
        project.resolve("uv.lock"),
        """
        version = 1
        requires-python = ">=3.11"
        [[package]]
        name = "app"
        version = "1"
        source = { virtual = "." }
        dev-dependencies = { dev = [{ name = "lint" }], docs = [{ name = "lint" }] }
        [[package]]
        name = "lint"
        version = "1"
        source = { registry = "http://127.0.0.1:9/simple/" }
        """);
  }

  private DefaultGroups read() {
    return ProjectLayout.of(project.resolve("uv.lock")).defaultGroups();
  }

  @ParameterizedTest
  @CsvSource({
    "hermetic = false, false, true",
    "hermetic = false, true, false",
    "default-groups = true, true, true",
    "default-groups = false, false, false",
    "groups = [], false, false",
    "all-groups = true, false, false"
  })
  void takesDevIfTheSettingsSaySoOrLeaveTheChoiceToAFirstSync(
      String setting, boolean wasSynced, boolean takesDev) throws IOException {
    Files.writeString(project.resolve("asaman.toml"), "[sync.'uv.lock']\n" + setting + "\n");
    if (wasSynced) {
      Files.writeString(project.resolve("verified-uv.txt"), "");
    }

    assertThat(read().isEnabled()).isEqualTo(takesDev);
    assertThat(read().names()).isEqualTo(takesDev ? Set.of("dev") : Set.of());
  }

  @Test
  void isDeclinedUnlessEveryDefaultGroupIsSelected() throws IOException {
    Files.writeString(
        project.resolve("pyproject.toml"),
        "[tool.uv]\ndefault-groups = ['dev', 'docs']\n",
        StandardOpenOption.APPEND);
    GroupAndExtraSelection onlyDev = GroupAndExtraSelection.toBuild(Set.of("dev"), Set.of());

    assertThat(read().isDeclinedBy(onlyDev)).isTrue();
    assertThat(read().isDeclinedBy(onlyDev.plusGroups(Set.of("docs")))).isFalse();
  }

  @Test
  void leavesAnUnreadableLockToTheStepThatReadsItsPackages() throws IOException {
    Files.writeString(project.resolve("uv.lock"), "version = [");

    assertThat(read().names()).isEmpty();
  }

  @Test
  void requirementsFileHasNone() throws IOException {
    Path requirements = Files.writeString(project.resolve("requirements.txt"), "lint==1\n");

    assertThat(ProjectLayout.of(requirements).defaultGroups().isEnabled()).isFalse();
  }
}
