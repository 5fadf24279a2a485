package org.asaman.engine.plan;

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
import org.asaman.engine.execution.action.ActionTimeout;
import org.asaman.engine.lock.file.BuildLock;
import org.asaman.engine.lock.file.BuildLockFile;
import org.asaman.engine.lock.file.MultiTargetLock;
import org.asaman.engine.plan.ToolchainPlanner.Wanted;
import org.asaman.engine.toolchain.python.Interpreter;
import org.asaman.engine.service.request.BuildDepsMode;
import org.asaman.engine.service.request.BuildRequest;
import org.asaman.engine.service.request.LockUpdateOptions;
import org.asaman.engine.service.request.OutputLayout;
import org.asaman.engine.service.request.BuildSettings;
import org.asaman.engine.service.request.ToolchainOptions;
import org.asaman.engine.host.cache.CacheStore;
import org.asaman.engine.toolchain.BuildContext;
import org.asaman.engine.toolchain.WheelRepairSettings;
import org.asaman.engine.toolchain.conda.PinnedToolchain;
import org.asaman.engine.toolchain.conda.ToolchainSpec;
import org.asaman.formats.applock.DependencySelection;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.testing.Needed;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Plans from the frozen locks. Nothing is downloaded or built.
final class BuildPlannerTest {
  private static final String TINY =
      "tiny==1.0 --hash=sha256:e88c649ad85bbd553313d3abec939fba2aa542aa9d232cbb9b3755382b8fd582\n";
  private static final Interpreter PYTHON = Interpreter.probe("python3", System.getenv());
  private static final ToolchainOptions HERMETIC =
      new ToolchainOptions(Optional.empty(), Optional.empty(), /* hermetic= */ true, List.of());

  @TempDir Path folder;
  private BuildPlanner planner;

  @BeforeEach
  void open() {
    planner =
        new BuildPlanner(
            new BuildContext(
                "asaman", Needed.uv(), CacheStore.open(folder.resolve("store")), System.getenv()),
            DependencySelection.BUILD_DEFAULTS,
            _ -> {});
  }

  @AfterEach
  void close() {
    planner.host().store().close();
  }

  private Path requirements(String name, String lines) throws IOException {
    return Files.writeString(folder.resolve(name + ".txt"), "--no-index\n" + lines);
  }

  private Path locked(String kind, String lines) throws IOException {
    Path file = requirements(kind, lines);
    String lock =
        Files.readString(Path.of("src/test/frozen", kind + ".toml"))
            .replaceFirst("(?s)name = \"asaman-speedy.*?\\[\\[packages]]\n", "")
            .replaceAll("(?s)installer-settings = \\[.*?]\n", "");
    Files.writeString(
        BuildLockFile.pathFor(file),
        kind.equals("hermetic") ? lock : lock.replace("\"3.11\"", '"' + PYTHON.version() + '"'));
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
                BuildSettings.DEFAULT_EPOCH,
                folder,
                1,
                Optional.empty(),
                ActionTimeout.of(Duration.ofMinutes(1)),
                /* raw= */ false,
                /* isolation= */ true,
                BuildDepsMode.BINARY,
                OutputLayout.WHEELS,
                WheelRepairSettings.NONE,
                options));
  }

  private ToolchainPlanner toolchains(BuildRequest request) {
    return new ToolchainPlanner(
        request, planner.files().locks(request), planner.systems().onHost());
  }

  private static LockUpdateOptions upgrade(String name) {
    return LockUpdateOptions.upgrading(Set.of(ProjectName.of(name)));
  }

  private static PinnedToolchain toolchain(Path requirements) {
    return BuildLockFile.read(requirements)
        .map(MultiTargetLock::first)
        .flatMap(BuildLock::toolchain)
        .orElseThrow();
  }

  @Test
  void plansOnlyTheLinesThatApply() throws IOException {
    BuildPlan plan =
        planner
            .toBuild(request(requirements("plain", TINY + "old==1; python_version < '3'\n")))
            .getFirst();
    assertThat(plan.packages()).extracting(PackagePlan::pins).containsExactly(new PinSource.None());
    assertThat(plan.system().toolchain()).isEmpty();
    assertThat(plan.system().rootfs()).isEmpty();
  }

  @Test
  void onlyBinaryTakesThePublishedWheel() throws IOException {
    Files.writeString(folder.resolve("pyproject.toml"), "[tool.asaman]\nonly-binary = ['tiny']\n");
    BuildPlan plan = planner.toBuild(request(requirements("plain", TINY))).getFirst();
    assertThat(plan.packages()).isEmpty();
    assertThat(plan.published()).hasSize(1);
  }

  @Test
  void theLockChoosesTheCompilers() throws IOException {
    Path file = locked("compilers", TINY);
    BuildPlan plan = planner.toBuild(request(file)).getFirst();
    assertThat(plan.isLocked()).isTrue();
    assertThat(plan.system().toolchain()).contains(toolchain(file));
    assertThat(plan.system().bundlesLibraries()).isFalse();
  }

  @Test
  void oneRunHasOneToolchain() throws IOException {
    BuildRequest both = request(locked("compilers", TINY), locked("host", TINY));
    assertThatThrownBy(() -> planner.toBuild(both)).hasMessageContaining("different toolchains");
  }

  @Test
  void readsEachFileOnce() throws IOException {
    Path file = locked("host", TINY);
    List<PackagePlan> first = planner.toBuild(request(file)).getFirst().packages();
    Files.writeString(file, "no requirement");
    Files.writeString(BuildLockFile.pathFor(file), "no lock");
    assertThat(planner.toBuild(request(file)).getFirst().packages())
        .extracting(PackagePlan::pins)
        .containsExactly(first.getFirst().pins());
  }

  @Test
  void aNewLineIsAllThatLockHasToAsk() throws IOException {
    BuildRequest request =
        request(locked("host", TINY + "more==1 --hash=sha256:" + "0".repeat(64)));
    assertThatThrownBy(() -> planner.toBuild(request)).hasMessageContaining("more");
    LockPlan plan = planner.toLock(request, LockUpdateOptions.DEFAULT).getFirst();
    assertThat(plan.requested())
        .extracting(one -> one.wanted().project().orElseThrow().value())
        .containsExactly("tiny");
    assertThat(plan.unlocked().packages()).hasSize(1);
    assertThat(planner.toLock(request, upgrade("tiny")).getFirst().unlocked().packages())
        .hasSize(2);
  }

  @Test
  void aHermeticLockNeedsNoOption() throws IOException {
    Path file = locked("hermetic", TINY);
    assertThat(toolchains(request(file)).hermetic(Optional.empty()))
        .containsExactly(Wanted.exactly(toolchain(file)));
    assertThatThrownBy(() -> planner.toBuild(request(file).withPython(Path.of("3.12"))))
        .hasMessageContaining("is for Python 3.11");
    assertThatThrownBy(() -> planner.toBuild(request(file, requirements("plain", TINY))))
        .hasMessageContaining("only some");
  }

  @Test
  void aMissingHashIsReportedBeforeAnyDownload() throws IOException {
    BuildRequest request = request(locked("hermetic", "tiny==1.0"));
    assertThatThrownBy(() -> planner.toBuild(request)).hasMessageContaining("--no-hash");
  }

  @Test
  void theOptionWritesMissingLocksAndReplacesNone() throws IOException {
    Path plain = requirements("plain", TINY);
    BuildRequest both = request(HERMETIC, plain, locked("host", TINY));
    assertThat(planner.missingLocks(request(plain))).isEmpty();
    assertThat(planner.missingLocks(both).keySet()).isEqualTo(Set.of(BuildLockFile.pathFor(plain)));
    assertThatThrownBy(() -> planner.toBuild(both)).hasMessageContaining("has no hermetic pins");
  }

  @Test
  void theSharedPinsStayUntilAnUpgradeNamesPython() throws IOException {
    Path file = locked("hermetic", TINY);
    ToolchainPlanner toolchains = toolchains(request(file));
    assertThat(toolchains.toLock(LockUpdateOptions.DEFAULT)).contains(Wanted.exactly(toolchain(file)));
    assertThat(toolchains.toLock(upgrade("tiny"))).contains(Wanted.exactly(toolchain(file)));
    assertThat(toolchains.toLock(upgrade("openssl"))).contains(Wanted.exactly(toolchain(file)));
    assertThat(toolchains.toLock(upgrade("python"))).contains(Wanted.of(toolchain(file).spec()));
  }

  @Test
  void aLockThatAMergeDamagedStaysHermetic() throws IOException {
    Path file = locked("hermetic", TINY);
    ToolchainSpec spec = toolchain(file).spec();
    Files.writeString(BuildLockFile.pathFor(file), "<<<<<<< ours\n", StandardOpenOption.APPEND);
    assertThat(toolchains(request(file)).toLock(LockUpdateOptions.DEFAULT)).contains(Wanted.of(spec));
  }
}
