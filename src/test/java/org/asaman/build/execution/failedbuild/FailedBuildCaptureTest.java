package org.asaman.build.execution.failedbuild;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.asaman.build.execution.action.BuildAction;
import org.asaman.build.execution.action.BuildActionCommand;
import org.asaman.build.execution.action.BuildActionExecutor;
import org.asaman.build.execution.action.BuildActionResult;
import org.asaman.build.execution.action.MerkleTreeBuilder;
import org.asaman.build.execution.action.SandboxExecutionSettings;
import org.asaman.build.execution.sandbox.LocalActionExecutor;
import org.asaman.build.execution.sandbox.SandboxKind;
import org.asaman.build.execution.sandbox.SystemToolchain;
import org.asaman.formats.problem.FailedBuildDirectory;
import org.asaman.host.cache.DiskCacheStore;
import org.asaman.host.process.ExecutableSearchPath;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// Tests `--keep-failed` in each kind of sandbox.
final class FailedBuildCaptureTest {
  private static final String WORKING_DIRECTORY = "tmp/pip-wheel-build/kept-1.0";
  private static final Duration AMPLE_TIME = Duration.ofMinutes(1);

  @TempDir Path folder;
  private DiskCacheStore store;

  @BeforeEach
  void openStore() {
    store = DiskCacheStore.open(folder.resolve("store"));
  }

  @AfterEach
  void closeStore() {
    store.close();
  }

  @ParameterizedTest
  @EnumSource(mode = EnumSource.Mode.EXCLUDE, names = "AUTO")
  void keepsOnlyPlainFilesThatBuildWrote(SandboxKind kind) throws Exception {
    BuildActionResult result =
        execute(
            kind,
            AMPLE_TIME,
            """
            import os
            os.makedirs("src/.git")
            os.makedirs("src/locked")
            os.chdir("src")
            for name in ("locked/config.log", "line\\nbreak", "program"):
                with open(name, "w") as file:
                    file.write("content")
            os.chmod("program", 0o4777)
            os.chmod("locked/config.log", 0)
            os.chmod("locked", 0)
            os.symlink("/usr", "link")
            os.mkfifo("pipe")
            os.makedirs("d/" * 80)
            raise SystemExit(3)
            """);
    assertThat(result.exitCode()).as(store.readText(result.log())).isEqualTo(3);
    Path kept = publish(result);
    assertThat(kept.toFile().list()).containsExactlyInAnyOrder("out", "src");
    assertThat(kept.resolve("src").toFile().list())
        .containsExactlyInAnyOrder("%.git", "locked", "line%u000abreak", "program", "d");
    assertThat(kept.resolve("src/locked/config.log")).hasContent("content");
    assertThat(Files.getAttribute(kept.resolve("src/program"), "unix:mode"))
        .isEqualTo(Integer.parseInt("100700", 8));
    assertThat(((FailedBuildDirectory.Kept) result.directory()).omissions())
        .hasSize(2)
        .anyMatch(line -> line.startsWith("left out below 50 levels of directories: src/d/d/"))
        .contains("left out as symlinks or special files: src/link and 1 more");
  }

  @ParameterizedTest
  @EnumSource(names = {"BWRAP", "UNSHARE", "LANDLOCK"})
  void keepsFilesOfBuildThatTimedOut(SandboxKind kind) throws Exception {
    BuildActionResult result =
        execute(kind, Duration.ofSeconds(2), "import os, time; os.mkdir('src'); time.sleep(600)");
    assertThat(result.exitCode()).isEqualTo(BuildActionExecutor.TIMED_OUT);
    assertThat(publish(result).resolve("src")).isDirectory();
  }

  @ParameterizedTest
  @EnumSource(names = {"BWRAP", "UNSHARE"})
  void leavesSuccessfulBuildUnchanged(SandboxKind kind) throws Exception {
    BuildActionResult result =
        execute(kind, AMPLE_TIME, "import sys; open('out/a', 'w').write(sys.stdin.read() + 'a')");
    assertThat(store.readText(result.findOutput("out/a").orElseThrow().digest())).isEqualTo("a");
    assertThat(store.readText(result.log())).isEmpty();
    assertThat(result.directory()).isEqualTo(FailedBuildDirectory.NotKept.NOT_APPLICABLE);
  }

  @Test
  void cacheHoldsOnlyPublishedDirectoriesUntilItIsPruned() throws Exception {
    var _ = execute(SandboxKind.NONE, AMPLE_TIME, "raise SystemExit('first attempt')");
    String script = "raise SystemExit('second attempt')";
    Path kept = publish(execute(SandboxKind.NONE, AMPLE_TIME, script));
    assertThat(publish(execute(SandboxKind.NONE, AMPLE_TIME, script))).isEqualTo(kept);
    assertThat(Objects.requireNonNull(store.cleaner().sizesBySection().get("failed")).count())
        .isEqualTo(1);
    var _ = store.cleaner().prune(Duration.ZERO, 0);
    assertThat(kept).doesNotExist();
  }

  private Path publish(BuildActionResult result) throws IOException {
    assertThat(result.directory()).isInstanceOf(FailedBuildDirectory.Kept.class);
    Path path = ((FailedBuildDirectory.Kept) result.directory()).path();
    store.failedBuilds().publish(path);
    return path;
  }

  private BuildActionResult execute(SandboxKind kind, Duration timeout, String script)
      throws InterruptedException {
    assumeTrue(
        kind != SandboxKind.BWRAP
            || ExecutableSearchPath.of(System.getenv()).find("bwrap").isPresent()
            || "true".equals(System.getenv("CI")),
        "bubblewrap is not installed");
    MerkleTreeBuilder tree = new MerkleTreeBuilder();
    tree.addFile(WORKING_DIRECTORY + "/env/tool", store.putText("an input"));
    tree.addFile(WORKING_DIRECTORY + "/run.py", store.putText(script));
    BuildActionCommand command =
        new BuildActionCommand(
            List.of("/usr/bin/python3", "run.py"),
            new TreeMap<>(Map.of("PATH", "/usr/bin:/bin")),
            WORKING_DIRECTORY,
            List.of("out"));
    BuildAction action =
        new BuildAction(
            store.put(command.toBytes()),
            tree.store(store),
            "",
            SandboxExecutionSettings.DEFAULT,
            timeout);
    return LocalActionExecutor.create(store, kind, List.of(), SystemToolchain.NONE, System.getenv())
        .executeKeepingFailed(action, _ -> {}, "kept-1.0");
  }
}
