package org.asaman.sync.read;

import static org.asaman.sync.StoredProjectFixture.SETTINGS;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.UnaryOperator;
import org.asaman.build.request.BuildRequest;
import org.asaman.formats.applock.GroupAndExtraSelection;
import org.asaman.sync.StoredProjectFixture;
import org.asaman.sync.plan.SyncPlan;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests which options of its command line a sync saves in the settings.
final class SettingsUpdateTest {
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

  private Optional<SettingsUpdate> findUpdate(
      SyncRequest.Mode mode, UnaryOperator<BuildRequest> options) throws InterruptedException {
    SyncPlan plan = project.plan(project.request(mode, options));
    return SettingsUpdate.pending(plan.project(), plan.request());
  }

  private Map<String, Object> savedInTable(UnaryOperator<BuildRequest> options)
      throws InterruptedException {
    SettingsUpdate update = findUpdate(SyncRequest.Mode.DEFAULT, options).orElseThrow();
    assertThat(update.topLevel().values()).isEmpty();
    return update.table().values();
  }

  private BuildRequest withOtherOutput(BuildRequest build) {
    return build.withSettings(build.settings().withOutput(project.root.resolve("vendor/wheels")));
  }

  @Test
  void savesNothingThatTheSettingsAlreadySay() throws Exception {
    assertThat(
            findUpdate(
                SyncRequest.Mode.DEFAULT, build -> build.withPythons(List.of("3.11", "3.12"))))
        .isEmpty();
  }

  @Test
  void savesOnlyTheOptionThatDiffers() throws Exception {
    assertThat(savedInTable(build -> build.withSettings(build.settings().withEpoch(1_600_000_000))))
        .isEqualTo(Map.of("source-date-epoch", "1600000000"));
    assertThat(savedInTable(build -> build.withNoHash(true))).isEqualTo(Map.of("no-hash", true));
  }

  @Test
  void savesAnEmptyListToDropTheExtras() throws Exception {
    assertThat(
            savedInTable(build ->
                build.withPackages(
                    build
                        .packages()
                        .with(
                            GroupAndExtraSelection.BUILD_DEFAULTS, build.packages().onlyBinary()))))
        .isEqualTo(Map.of("extras", List.of()));
  }

  @Test
  void savesTheOutputRelativeToTheSettings() throws Exception {
    assertThat(savedInTable(this::withOtherOutput)).isEqualTo(Map.of("output", "vendor/wheels"));
  }

  @Test
  void appliesOutputAndNoHashOnlyToOneLockedRun() throws Exception {
    assertThat(
            findUpdate(SyncRequest.Mode.LOCKED, build -> withOtherOutput(build).withNoHash(true)))
        .isEmpty();
  }

  @Test
  void editKeepsCommentsAndLeavesNothingToSave() throws Exception {
    project.append(SETTINGS, "# Ask the team before you change this.\n");
    UnaryOperator<BuildRequest> noHash = build -> build.withNoHash(true);
    SettingsUpdate update = findUpdate(SyncRequest.Mode.DEFAULT, noHash).orElseThrow();
    List<String> oldLines = Files.readAllLines(update.file());

    Files.writeString(update.file(), SettingsUpdate.edited(update.file(), update.edits()));

    assertThat(Files.readAllLines(update.file()))
        .containsSubsequence(oldLines)
        .contains("no-hash = true");
    assertThat(findUpdate(SyncRequest.Mode.DEFAULT, noHash)).isEmpty();
  }
}
