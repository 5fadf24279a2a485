package org.asaman.build.execution.sandbox;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.asaman.formats.digest.Digest;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests that paths and symlinks resolve as in a chroot, and never escape the rootfs.
class RootfsDirectoryTest {
  @TempDir Path folder;

  private RootfsDirectory rootfs;

  @BeforeEach
  void createRootfs() throws IOException {
    rootfs = new RootfsDirectory(folder, Digest.ofUtf8("root"));
    Files.createDirectories(folder.resolve("usr/bin"));
    Files.createDirectories(folder.resolve("etc"));
    Files.writeString(folder.resolve("usr/bin/python3.11"), "");
    createSymlink("bin", "usr/bin");
    createSymlink("usr/bin/python3", "python3.11");
    createSymlink("etc/python", "/usr/bin/python3");
    createSymlink("etc/up", "../../../../etc/shadow");
    createSymlink("etc/out", "/../../" + folder.getParent());
    createSymlink("etc/loop", "loop");
  }

  private void createSymlink(String path, String target) throws IOException {
    Files.createSymbolicLink(folder.resolve(path), Path.of(target));
  }

  @Test
  void resolvesSymlinksRelativeToRootfs() {
    Path python = folder.resolve("usr/bin/python3.11");
    assertThat(rootfs.resolve("/usr/bin/python3.11")).isEqualTo(python);
    assertThat(rootfs.resolve("/bin/python3")).isEqualTo(python);
    assertThat(rootfs.resolve("/etc/python")).isEqualTo(python);
    assertThat(rootfs.resolve("bin//./../bin/python3")).isEqualTo(python);
  }

  @Test
  void pathsCannotEscapeRootfs() {
    assertThat(rootfs.resolve("/../../etc/passwd")).isEqualTo(folder.resolve("etc/passwd"));
    assertThat(rootfs.resolve("/etc/up")).isEqualTo(folder.resolve("etc/shadow"));
    assertThat(rootfs.resolve("/etc/out").toString()).startsWith(folder + "/");
    assertThat(rootfs.resolve("/")).isEqualTo(folder);
  }

  @Test
  void treatsSymlinkLoopAsMissingFile() {
    assertThat(rootfs.findProgram("loop")).isEmpty();
    assertThat(Files.exists(rootfs.resolve("/etc/loop"))).isFalse();
  }
}
