package org.asaman.sync.plan;

import static org.asaman.sync.StoredProjectFixture.SETTINGS;
import static org.asaman.sync.StoredProjectFixture.VERIFIED_FILE;
import static org.asaman.sync.StoredProjectFixture.wheelOf;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.ProblemFormatter;
import org.asaman.sync.StoredProjectFixture;
import org.asaman.sync.read.SyncRequest;
import org.asaman.sync.read.WheelSources;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests which plans `--locked`, `--bundle` and `--no-build` refuse.
final class PlanRestrictionsTest {
  private static final String OTHER_BUILD_SETTINGS =
      "[tool.asaman.packages.web]\nenvironment = { MODE = 'small' }\n";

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

  private SyncPlan planWithoutBuilding(URI... wheelhouses) throws InterruptedException {
    SyncRequest request = project.request(SyncRequest.Mode.DEFAULT, UnaryOperator.identity());
    return project.plan(
        new SyncRequest(
            request.layout(),
            request.build(),
            request.upgrade(),
            request.kind(),
            request.mode(),
            request.install(),
            new WheelSources(List.of(wheelhouses), /* mayBuild= */ false)));
  }

  private static String catchRefusal(ThrowingCallable action) {
    return String.join(
        "\n",
        ProblemFormatter.lines(catchThrowableOfType(AsamanException.class, action).problem()));
  }

  @Test
  void allowsACurrentProjectWithoutBuilding() throws Exception {
    SyncPlan plan = planWithoutBuilding();

    PlanRestrictions.requireCurrentFiles(plan);
    PlanRestrictions.requireMayBuild(plan, List.of(), List.of());
    assertThat(plan.hasAllWheels()).isTrue();
  }

  @Test
  void refusesAnOutdatedBuildLockThatTheRunCannotUpdate() throws Exception {
    project.append(SETTINGS, OTHER_BUILD_SETTINGS);
    SyncRequest offline =
        project.request(
            SyncRequest.Mode.DEFAULT,
            build -> build.withBundle(Optional.of(project.root.resolve("bundle.tar"))));

    assertThat(project.plan().project().needsNewLock()).isTrue();
    assertThat(catchRefusal(this::planWithoutBuilding))
        .contains("`--no-build` cannot update it", "web 1.0 has different settings");
    assertThat(catchRefusal(() -> project.plan(offline)))
        .contains("`--bundle` cannot update it", "web 1.0 has different settings");
  }

  @Test
  void namesAReleaseThatTheVerifiedFileLacksOnceForAllPythons() throws Exception {
    project.replace(VERIFIED_FILE, "(?s)web==.*", "");
    SyncPlan plan = project.plan();

    assertThat(catchRefusal(() -> PlanRestrictions.requireCurrentFiles(plan)))
        .contains(VERIFIED_FILE)
        .containsOnlyOnce("web==1.0 is missing");
  }

  @Test
  void refusesListedWheelsThatLackTheBuildTagOfTheSettings() throws Exception {
    project.append(SETTINGS, "[tool.asaman]\nbuild-tag = 'auto'\n");
    SyncPlan plan = project.plan();

    assertThat(catchRefusal(() -> PlanRestrictions.requireCurrentFiles(plan)))
        .contains("do not match the `build-tag` setting");
  }

  @Test
  void refusesToBuildOverAGitLfsPointer() throws Exception {
    Files.writeString(
        project.root.resolve(wheelOf("web")),
        "version https://git-lfs.github.com/spec/v1\noid sha256:"
            + "0".repeat(64)
            + "\nsize 900\n");

    assertThat(catchRefusal(project::plan)).contains("web-1.0-py3-none-any.whl", "LFS");
  }

  @Test
  void suggestsAWheelhouseForAMissingWheelOnlyIfTheProjectHasNone() throws Exception {
    Files.delete(project.root.resolve(wheelOf("web")));

    assertThat(refuseToBuildWeb(planWithoutBuilding()))
        .contains("missing: web==1.0", "`--wheels-from`")
        .doesNotContain("asaman verify");
    assertThat(refuseToBuildWeb(planWithoutBuilding(URI.create("http://127.0.0.1:9/"))))
        .contains("upload the wheels")
        .doesNotContain("`--wheels-from`");
  }

  @Test
  void tellsAChangedWheelFromAMissingOne() throws Exception {
    project.append(wheelOf("web"), "x");

    assertThat(refuseToBuildWeb(planWithoutBuilding())).contains("lacks its hash", "asaman verify");
  }

  private static String refuseToBuildWeb(SyncPlan plan) {
    return catchRefusal(
        () -> PlanRestrictions.requireMayBuild(plan, List.of("web==1.0"), List.of()));
  }
}
