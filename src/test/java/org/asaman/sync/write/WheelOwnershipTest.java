package org.asaman.sync.write;

import static org.asaman.sync.StoredProjectFixture.SETTINGS;
import static org.asaman.sync.StoredProjectFixture.VERIFIED_FILE;
import static org.asaman.sync.StoredProjectFixture.wheelOf;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.asaman.host.git.GitTestCommands;
import org.asaman.sync.StoredProjectFixture;
import org.asaman.sync.plan.SyncPlan;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests which wheels a sync may delete after the project has dropped their package.
final class WheelOwnershipTest {
  @TempDir static Path cache;
  private StoredProjectFixture project;

  @BeforeEach
  void copyProject(@TempDir Path directory) throws IOException {
    project = new StoredProjectFixture(directory, cache);
  }

  @AfterEach
  void closeProject() {
    project.close();
  }

  private WheelOwnership ownershipOf(SyncPlan plan) {
    return new WheelOwnership(plan.project(), project.engine.resources());
  }

  private List<String> listDeletable() throws InterruptedException {
    SyncPlan plan = project.plan();
    return ownershipOf(plan).outdated(plan).stream()
        .map(wheel -> "wheels/" + wheel.fileName())
        .toList();
  }

  /// Drops `driver` as a `git pull` does, which leaves only its wheel.
  private void pullChangeThatDropsDriver() throws IOException {
    project.replace(SETTINGS, "extras = .*", "");
    project.replace(VERIFIED_FILE, "(?s)driver==.*(?=old==)", "");
    Files.delete(project.root.resolve(wheelOf("driver") + ".build.json"));
  }

  private void rememberWheels() throws InterruptedException {
    SyncPlan plan = project.plan();
    ownershipOf(plan).remember(plan.files().stream());
  }

  @Test
  void keepsAWheelOfUnknownOrigin() throws Exception {
    pullChangeThatDropsDriver();

    assertThat(listDeletable()).isEmpty();
  }

  @Test
  void deletesAWheelThatAnEarlierSyncWroteUnlessSomebodyEditedIt() throws Exception {
    rememberWheels();
    pullChangeThatDropsDriver();
    assertThat(listDeletable()).containsExactly(wheelOf("driver"));

    project.append(wheelOf("driver"), "edited");
    assertThat(listDeletable()).isEmpty();
  }

  @Test
  void keepsAWheelThatTheVerifiedFileOfASubprojectLists() throws Exception {
    rememberWheels();
    Files.copy(
        project.root.resolve(VERIFIED_FILE),
        Files.createDirectory(project.root.resolve("api")).resolve("verified-requirements.txt"));
    pullChangeThatDropsDriver();

    assertThat(listDeletable()).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void deletesAWheelOfAnEarlierCommitOnlyIfThatCommitListsItAsBuilt(boolean isListedAsBuilt)
      throws Exception {
    if (isListedAsBuilt) {
      project.replace(
          VERIFIED_FILE,
          "(?s)driver==.*?inputs: \\w+\n",
          "$0    # wheel: driver-1.0-py3-none-any.whl 1\n");
    }
    GitTestCommands.commitAll(project.root);
    pullChangeThatDropsDriver();

    assertThat(listDeletable()).isEqualTo(isListedAsBuilt ? List.of(wheelOf("driver")) : List.of());
  }
}
