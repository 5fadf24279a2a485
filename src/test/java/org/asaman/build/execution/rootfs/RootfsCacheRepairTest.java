package org.asaman.build.execution.rootfs;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.asaman.host.cache.DiskCacheStore;
import org.asaman.host.process.ChildProcess;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class RootfsCacheRepairTest {
  private static final String LIST_TREE_SCRIPT = "find . -printf '%p %M %l\\n' | sort; cat bin/gcc";
  @TempDir Path folder;

  @BeforeEach
  void createRootfsAndTar() throws Exception {
    shell(
        folder,
        "mkdir -p root/bin root/empty; cd root; echo compiler > bin/gcc; chmod +x bin/gcc; ln -s gcc bin/cc; tar cf ../root.tar .");
  }

  private static String shell(Path directory, String script) throws Exception {
    ChildProcess.ProcessResult result =
        new ChildProcess(
                List.of("sh", "-ec", script), System.getenv(), directory, "", Duration.ofMinutes(1))
            .run();
    assertThat(result.exitCode()).as(result.stderr()).isZero();
    return result.stdout();
  }

  private Path openRootfs(String source) {
    try (DiskCacheStore store = DiskCacheStore.open(folder.resolve("store"))) {
      return new RootfsCache(store).open(folder.resolve(source).toString(), Map.of()).folder();
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        ": > bin/gcc",
        "echo COMPILER > bin/gcc; touch -r bin bin/gcc",
        "rm bin/gcc",
        "touch bin/ld",
        "mkdir include",
        "rmdir empty",
        "mkfifo pipe",
        "chmod a-x bin/gcc",
        "chmod o-r bin/gcc",
        "chmod 700 bin",
        "ln -sf ld bin/cc",
        "rm bin/cc; cp bin/gcc bin/cc"
      })
  void repairsDamagedRootfsOnNextOpen(String damageScript) throws Exception {
    Path rootfs = openRootfs("root");
    String originalListing = shell(rootfs, LIST_TREE_SCRIPT);
    for (String source : List.of("root", "root.tar")) {
      shell(rootfs, damageScript);
      assertThat(shell(openRootfs(source), LIST_TREE_SCRIPT)).isEqualTo(originalListing);
    }
  }

  @Test
  void reusesCachedRootfsAfterCacheMetadataIsDeleted() throws Exception {
    shell(openRootfs("root"), "ln bin/gcc ../../../gcc; rm -r ../../ac/*");
    assertThat(Files.isSameFile(openRootfs("root").resolve("bin/gcc"), folder.resolve("gcc")))
        .isTrue();
  }
}
