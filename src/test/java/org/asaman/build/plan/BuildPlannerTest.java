package org.asaman.build.plan;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.asaman.build.execution.action.BuildTimeouts;
import org.asaman.build.lock.file.BuildLock;
import org.asaman.build.lock.file.BuildLockFile;
import org.asaman.build.lock.file.MultiTargetBuildLock;
import org.asaman.build.plan.ToolchainPlanner.ToolchainRequest;
import org.asaman.build.request.BuildDepsInstallMode;
import org.asaman.build.request.BuildRequest;
import org.asaman.build.request.BuildSettings;
import org.asaman.build.request.FailedBuildPolicy;
import org.asaman.build.request.LockUpdateOptions;
import org.asaman.build.request.OutputFolderLayout;
import org.asaman.build.request.ToolchainOptions;
import org.asaman.build.toolchain.SharedBuildResources;
import org.asaman.formats.applock.GroupAndExtraSelection;
import org.asaman.formats.project.BuildLockPaths;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.wheel.WheelTimes;
import org.asaman.host.cache.DiskCacheStore;
import org.asaman.host.pins.PinnedToolchain;
import org.asaman.host.pins.ToolchainSpec;
import org.asaman.host.pins.WheelRepairSettings;
import org.asaman.host.python.PythonInterpreter;
import org.asaman.testing.TestPrerequisites;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests planning with the sample lock files in `src/test/frozen`. Nothing is downloaded or built.
final class BuildPlannerTest {
  private static final String TINY_REQUIREMENT =
      "tiny==1.0 --hash=sha256:e88c649ad85bbd553313d3abec939fba2aa542aa9d232cbb9b3755382b8fd582\n";
  private static final PythonInterpreter PYTHON =
      PythonInterpreter.probe("python3", System.getenv());
  private static final ToolchainOptions HERMETIC =
      new ToolchainOptions(
          Optional.empty(),
          Optional.empty(),
          /* hermetic= */ true,
          /* noHermetic= */ false,
          List.of());

  @TempDir Path folder;
  private BuildPlanner planner;

  @BeforeEach
  void createPlanner() {
    planner =
        new BuildPlanner(
            new SharedBuildResources(
                "asaman",
                TestPrerequisites.findUv(),
                DiskCacheStore.open(folder.resolve("store")),
                System.getenv()),
            GroupAndExtraSelection.BUILD_DEFAULTS,
            _ -> {});
  }

  @AfterEach
  void closeStore() {
    planner.resources().store().close();
  }

  private Path writeRequirements(String name, String lines) throws IOException {
    return Files.writeString(folder.resolve(name + ".txt"), "--no-index\n" + lines);
  }

  private Path writeLockedRequirements(String fixtureName, String lines) throws IOException {
    Path file = writeRequirements(fixtureName, lines);
    String lock =
        Files.readString(Path.of("src/test/frozen", fixtureName + ".toml"))
            .replaceFirst("(?s)name = \"asaman-speedy.*?\\[\\[packages]]\n", "")
            .replaceAll("(?s)installer-settings = \\[.*?]\n", "");
    Files.writeString(
        BuildLockPaths.pathFor(file),
        fixtureName.equals("hermetic")
            ? lock
            : lock.replace("\"3.11\"", '"' + PYTHON.version() + '"'));
    return file;
  }

  private BuildRequest request(Path... files) {
    return request(ToolchainOptions.SYSTEM, files);
  }

  private BuildRequest request(ToolchainOptions options, Path... files) {
    return BuildRequest.of(files[0], folder)
        .withRequirementsAndSettings(
            List.of(files),
            new BuildSettings(
                WheelTimes.DEFAULT_EPOCH,
                folder,
                1,
                Optional.empty(),
                BuildTimeouts.of(Duration.ofMinutes(1)),
                /* raw= */ false,
                /* isolation= */ true,
                BuildDepsInstallMode.BINARY,
                OutputFolderLayout.WHEELS,
                WheelRepairSettings.NONE,
                options,
                FailedBuildPolicy.DELETE));
  }

  private ToolchainPlanner toolchainPlanner(BuildRequest request) {
    return new ToolchainPlanner(
        request, planner.inputFiles().locks(request), planner.systemFactory().hostDiscovery());
  }

  private static LockUpdateOptions upgrade(String name) {
    return LockUpdateOptions.upgrading(Set.of(ProjectName.of(name)));
  }

  private static PinnedToolchain lockedToolchain(Path requirements) {
    return BuildLockFile.read(requirements)
        .map(MultiTargetBuildLock::first)
        .flatMap(BuildLock::toolchain)
        .orElseThrow();
  }

  @Test
  void skipsRequirementsExcludedByMarkers() throws IOException {
    BuildPlan plan =
        planner
            .planBuild(
                request(
                    writeRequirements(
                        "plain", TINY_REQUIREMENT + "old==1; python_version < '3'\n")))
            .getFirst();
    assertThat(plan.packages())
        .extracting(PackageBuildPlan::pins)
        .containsExactly(new PinnedVersionsOrigin.None());
    assertThat(plan.system().toolchain()).isEmpty();
    assertThat(plan.system().rootfs()).isEmpty();
  }

  @Test
  void plansDownloadInsteadOfBuildForOnlyBinaryPackage() throws IOException {
    Files.writeString(folder.resolve("pyproject.toml"), "[tool.asaman]\nonly-binary = ['tiny']\n");
    BuildPlan plan =
        planner.planBuild(request(writeRequirements("plain", TINY_REQUIREMENT))).getFirst();
    assertThat(plan.packages()).isEmpty();
    assertThat(plan.publishedWheels()).hasSize(1);
  }

  @Test
  void usesToolchainFromLock() throws IOException {
    Path file = writeLockedRequirements("compilers", TINY_REQUIREMENT);
    BuildPlan plan = planner.planBuild(request(file)).getFirst();
    assertThat(plan.isLocked()).isTrue();
    assertThat(plan.system().toolchain()).contains(lockedToolchain(file));
    assertThat(plan.system().bundlesLibraries()).isFalse();
  }

  @Test
  void rejectsTwoLockFilesThatRequireDifferentCompilers() throws IOException {
    BuildRequest request =
        request(
            writeLockedRequirements("compilers", TINY_REQUIREMENT),
            writeLockedRequirements("host", TINY_REQUIREMENT));
    assertThatThrownBy(() -> planner.planBuild(request))
        .hasMessageContaining("different toolchains");
  }

  @Test
  void readsRequirementsFileAndLockFileOnlyOnce() throws IOException {
    Path file = writeLockedRequirements("host", TINY_REQUIREMENT);
    List<PackageBuildPlan> originalPlans = planner.planBuild(request(file)).getFirst().packages();
    Files.writeString(file, "no requirement");
    Files.writeString(BuildLockPaths.pathFor(file), "no lock");
    assertThat(planner.planBuild(request(file)).getFirst().packages())
        .extracting(PackageBuildPlan::pins)
        .containsExactly(originalPlans.getFirst().pins());
  }

  @Test
  void relocksOnlyNewOrUpgradedRequirements() throws IOException {
    BuildRequest request =
        request(
            writeLockedRequirements(
                "host", TINY_REQUIREMENT + "more==1 --hash=sha256:" + "0".repeat(64)));
    assertThatThrownBy(() -> planner.planBuild(request)).hasMessageContaining("more");
    LockfileUpdatePlan plan = planner.planLock(request, LockUpdateOptions.DEFAULT).getFirst();
    assertThat(plan.lockedPackages())
        .extracting(packagePlan -> packagePlan.sdistRequest().project().orElseThrow().value())
        .containsExactly("tiny");
    assertThat(plan.unlockedPlan().packages()).hasSize(1);
    assertThat(planner.planLock(request, upgrade("tiny")).getFirst().unlockedPlan().packages())
        .hasSize(2);
  }

  @Test
  void usesPythonAndCompilersFromLockFileByDefault() throws IOException {
    Path file = writeLockedRequirements("hermetic", TINY_REQUIREMENT);
    assertThat(toolchainPlanner(request(file)).selectHermetic(Optional.empty()))
        .containsExactly(ToolchainRequest.exactly(lockedToolchain(file)));
    assertThatThrownBy(() -> planner.planBuild(request(file).withPython(Path.of("3.12"))))
        .hasMessageContaining("is for Python 3.11");
    assertThatThrownBy(
            () -> planner.planBuild(request(file, writeRequirements("plain", TINY_REQUIREMENT))))
        .hasMessageContaining("only some");
  }

  @Test
  void reportsMissingHashBeforeDownloading() throws IOException {
    BuildRequest request = request(writeLockedRequirements("hermetic", "tiny==1.0"));
    assertThatThrownBy(() -> planner.planBuild(request)).hasMessageContaining("--no-hash");
  }

  @Test
  void hermeticBuildFindsMissingLocksAndRejectsNonHermeticOnes() throws IOException {
    Path unlockedFile = writeRequirements("plain", TINY_REQUIREMENT);
    BuildRequest request =
        request(HERMETIC, unlockedFile, writeLockedRequirements("host", TINY_REQUIREMENT));
    assertThat(planner.findMissingLocks(request(unlockedFile))).isEmpty();
    assertThat(planner.findMissingLocks(request).keySet())
        .isEqualTo(Set.of(BuildLockPaths.pathFor(unlockedFile)));
    assertThatThrownBy(() -> planner.planBuild(request))
        .hasMessageContaining("was created without `--hermetic`");
  }

  @Test
  void keepsLockedToolchainVersionsUnlessUserUpgradesPython() throws IOException {
    Path file = writeLockedRequirements("hermetic", TINY_REQUIREMENT);
    ToolchainPlanner toolchainPlanner = toolchainPlanner(request(file));
    assertThat(toolchainPlanner.selectForLock(LockUpdateOptions.DEFAULT))
        .contains(ToolchainRequest.exactly(lockedToolchain(file)));
    assertThat(toolchainPlanner.selectForLock(upgrade("tiny")))
        .contains(ToolchainRequest.exactly(lockedToolchain(file)));
    assertThat(toolchainPlanner.selectForLock(upgrade("openssl")))
        .contains(ToolchainRequest.exactly(lockedToolchain(file)));
    assertThat(toolchainPlanner.selectForLock(upgrade("python")))
        .contains(ToolchainRequest.of(lockedToolchain(file).spec()));
  }

  @Test
  void readsRequestedToolchainFromLockFileDespiteMergeConflict() throws IOException {
    Path file = writeLockedRequirements("hermetic", TINY_REQUIREMENT);
    ToolchainSpec spec = lockedToolchain(file).spec();
    Files.writeString(BuildLockPaths.pathFor(file), "<<<<<<< ours\n", StandardOpenOption.APPEND);
    assertThat(toolchainPlanner(request(file)).selectForLock(LockUpdateOptions.DEFAULT))
        .contains(ToolchainRequest.of(spec));
  }
}
