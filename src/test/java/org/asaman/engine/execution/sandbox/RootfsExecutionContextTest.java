package org.asaman.engine.execution.sandbox;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeoutException;
import org.asaman.engine.host.process.ChildProcess;
import org.asaman.engine.host.process.ExecutionContext.Mount;
import org.asaman.engine.host.cache.CacheStore;
import org.asaman.formats.digest.Digest;
import org.asaman.testing.HostRoot;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// What programs of a root can do to folders of this machine that they are to write to.
class RootfsExecutionContextTest {
  @TempDir Path folder;

  private CacheStore store;
  private RootfsExecutionContext system;
  private Path shown;

  @BeforeEach
  void startSystem() throws IOException {
    store = CacheStore.open(folder.resolve("store"));
    Path root = HostRoot.withoutPython(folder.resolve("root"));
    system =
        RootfsExecutionContext.start(
            store,
            new RootfsDirectory(root, Digest.ofUtf8("")),
            "root",
            SandboxKind.AUTO,
            System.getenv());
    shown = store.createTempFolder("shown");
    Files.writeString(shown.resolve("old"), "of the host");
    Files.createSymbolicLink(shown.resolve("link"), Path.of("/nowhere"));
  }

  @AfterEach
  void closeStore() {
    store.close();
  }

  private ChildProcess.ProcessResult run(String script) throws IOException, TimeoutException {
    Map<String, String> environment = Map.of("HERE", system.toGuestPath(shown).toString());
    ChildProcess process =
        new ChildProcess(
            List.of("sh", "-euc", "cd $HERE\n" + script),
            environment,
            Path.of("/"),
            "input",
            Duration.ofMinutes(1));
    return system.run(process, List.of(Mount.writable(shown)));
  }

  @Test
  void whatAProgramChangesAndPrintsComesBack() throws Exception {
    ChildProcess.ProcessResult ended =
        run(
            """
            read -r word || :
            echo "$word"; echo error >&2
            cp old new; rm old; mkdir -p a/b; echo 1 > a/b/c; chmod 700 a/b/c
            exit 3
            """);
    assertThat(ended).isEqualTo(new ChildProcess.ProcessResult(3, "input\n", "error\n"));
    assertThat(shown.resolve("new")).hasContent("of the host");
    assertThat(shown.resolve("old")).doesNotExist();
    assertThat(shown.resolve("a/b/c")).hasContent("1").isExecutable();
    assertThat(shown.resolve("link")).isSymbolicLink();
    assertThat(Files.getOwner(shown.resolve("a/b/c"))).isEqualTo(Files.getOwner(folder));
  }

  @Test
  void namesThatAreNoTextStayInTheSandbox() {
    assertThatThrownBy(() -> run("mkdir \"$(printf 'z\\200')\" \"$(printf 'z\\201')\""))
        .hasMessageContaining("what a program of the root made");
    assertThat(shown).isDirectoryContaining("glob:**/old");
  }

  @Test
  void aLinkInThePlaceOfTheFolderChangesNothing() throws Exception {
    ChildProcess.ProcessResult ended = run("cd /tmp; mv $HERE /tmp/away; cp -P /tmp/away/link $HERE");
    assertThat(ended.exitCode()).as(ended.stderr()).isZero();
    assertThat(shown.resolve("old")).hasContent("of the host");
  }

  @Test
  void nothingOfTheHostIsWritable() throws Exception {
    String writable =
        """
        while read -r _ _ _ _ point options rest; do
          rest=${rest#*- }
          case $options in rw*) [ -c "$point" ] || echo "${rest%% *}" ;; esac
        done < /proc/self/mountinfo
        """;
    assertThat(run(writable).stdout().lines()).isNotEmpty().isSubsetOf("tmpfs", "devpts");
  }
}
