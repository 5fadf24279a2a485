package org.asaman.build.execution.sandbox;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeoutException;
import org.asaman.formats.digest.Digest;
import org.asaman.host.cache.DiskCacheStore;
import org.asaman.host.process.ChildProcess;
import org.asaman.host.process.ProgramRunner.Mount;
import org.asaman.testing.HostRootfsBuilder;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests how a sandboxed program's changes to a shared directory are copied back to the host.
class RootfsProgramRunnerTest {
  @TempDir Path folder;

  private DiskCacheStore store;
  private RootfsProgramRunner runner;
  private Path sharedDirectory;

  @BeforeEach
  void createRunner() throws IOException {
    store = DiskCacheStore.open(folder.resolve("store"));
    Path rootfs = HostRootfsBuilder.createWithoutPython(folder.resolve("root"));
    runner =
        RootfsProgramRunner.create(
            store,
            new RootfsDirectory(rootfs, Digest.ofUtf8("")),
            "root",
            SandboxKind.AUTO,
            System.getenv());
    sharedDirectory = store.createTempFolder("shown");
    Files.writeString(sharedDirectory.resolve("old"), "of the host");
    Files.createSymbolicLink(sharedDirectory.resolve("link"), Path.of("/nowhere"));
  }

  @AfterEach
  void closeStore() {
    store.close();
  }

  private ChildProcess.ProcessResult run(String script) throws IOException, TimeoutException {
    Map<String, String> environment =
        Map.of("HERE", runner.toGuestPath(sharedDirectory).toString());
    ChildProcess process =
        new ChildProcess(
            List.of("sh", "-euc", "cd $HERE\n" + script),
            environment,
            Path.of("/"),
            "input",
            Duration.ofMinutes(1));
    return runner.run(process, List.of(Mount.writable(sharedDirectory)));
  }

  @Test
  void copiesFilesChangedInSandboxBackToHost() throws Exception {
    ChildProcess.ProcessResult result =
        run(
            """
            read -r word || :
            echo "$word"; echo error >&2
            cp old new; rm old; mkdir -p a/b; echo 1 > a/b/c; chmod 700 a/b/c
            exit 3
            """);
    assertThat(result).isEqualTo(new ChildProcess.ProcessResult(3, "input\n", "error\n"));
    assertThat(sharedDirectory.resolve("new")).hasContent("of the host");
    assertThat(sharedDirectory.resolve("old")).doesNotExist();
    assertThat(sharedDirectory.resolve("a/b/c")).hasContent("1").isExecutable();
    assertThat(sharedDirectory.resolve("link")).isSymbolicLink();
    assertThat(Files.getOwner(sharedDirectory.resolve("a/b/c"))).isEqualTo(Files.getOwner(folder));
  }

  @Test
  void rejectsFileNamesWithInvalidUtf8() {
    assertThatThrownBy(() -> run("mkdir \"$(printf 'z\\200')\" \"$(printf 'z\\201')\""))
        .hasMessageContaining("the output of a sandboxed program");
    assertThat(sharedDirectory).isDirectoryContaining("glob:**/old");
  }

  @Test
  void programCannotReplaceHostDirectoryWithSymlink() throws Exception {
    ChildProcess.ProcessResult result =
        run("cd /tmp; mv $HERE /tmp/away; cp -P /tmp/away/link $HERE");
    assertThat(result.exitCode()).as(result.stderr()).isZero();
    assertThat(sharedDirectory.resolve("old")).hasContent("of the host");
  }

  @Test
  void hasNoWritableHostMounts() throws Exception {
    String listWritableMounts =
        """
        while read -r _ _ _ _ point options rest; do
          rest=${rest#*- }
          case $options in rw*) [ -c "$point" ] || echo "${rest%% *}" ;; esac
        done < /proc/self/mountinfo
        """;
    assertThat(run(listWritableMounts).stdout().lines()).isNotEmpty().isSubsetOf("tmpfs", "devpts");
  }
}
