package org.asaman.engine.execution.sandbox;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.concurrent.TimeUnit;
import org.asaman.formats.problem.AsamanException;
import org.asaman.testing.Needed;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The folder of a build without a sandbox, which all users of a machine share.
final class HostBuildDirectoryTest {
  @TempDir Path folder;

  private Path builds() {
    return folder.resolve("builds");
  }

  private HostBuildDirectory enter(String name) throws Exception {
    return HostBuildDirectory.enter(builds().resolve(name).toString());
  }

  /// The JVM calls a user `?` who has no entry in /etc/passwd.
  @Test
  void isForAUserWithoutANameToo() throws Exception {
    String name = System.getProperty("user.name");
    System.setProperty("user.name", "?");
    try (HostBuildDirectory one = enter("one-1.0");
        HostBuildDirectory other = enter("other-1.0")) {
      assertThat(one.folder()).isEmptyDirectory();
      assertThat(other.folder()).isEmptyDirectory();
    } finally {
      System.setProperty("user.name", name);
    }
    assertThat(builds()).doesNotExist();
  }

  @Test
  void isRefusedWhereItIsAnothersAndStaysAsItWas() throws Exception {
    Needed.require(UnprivilegedSandbox.isRoot(), "root, to give a folder away");
    Files.setAttribute(Files.createDirectory(builds()), "unix:uid", 65534);
    assertThatThrownBy(() -> enter("demo-1.0")).isInstanceOf(AsamanException.class);
    assertThat(builds()).isEmptyDirectory();
  }

  /// As it happens when the folder was deleted and made again by somebody else.
  @Test
  void isNotLockedInAFolderThatIsNotPrivate() throws Exception {
    Path file = folder.resolve("lock");
    Files.setAttribute(folder, "unix:mode", 0777);
    try (FileChannel open =
        FileChannel.open(file, StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
      assertThatThrownBy(() -> HostBuildDirectory.locks(open, file))
          .isInstanceOf(AsamanException.class)
          .hasMessageContaining("leave out --sandbox none");
    }
  }

  /// The other process has the second lock and waits for the first, of which this one needs both.
  /// The system takes that for a deadlock, though another build has the first one.
  @Test
  void twoRunsMayWaitForEachOther() throws Exception {
    Path first = folder.resolve("first");
    Path second = folder.resolve("second");
    String other =
        """
        import fcntl, sys
        first, second = (open(name, "w") for name in sys.argv[1:])
        fcntl.lockf(second, fcntl.LOCK_EX)
        print("ready", flush=True)
        fcntl.lockf(first, fcntl.LOCK_EX)
        """;
    try (FileChannel mine =
            FileChannel.open(first, StandardOpenOption.CREATE, StandardOpenOption.WRITE);
        FileChannel wanted =
            FileChannel.open(second, StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
      assertThat(HostBuildDirectory.locks(mine, first)).isTrue();
      Process process =
          new ProcessBuilder("python3", "-c", other, first.toString(), second.toString())
              .redirectError(ProcessBuilder.Redirect.INHERIT)
              .start();
      assertThat(process.getInputStream().readNBytes(5)).hasSize(5);
      assertThat(process.waitFor(500, TimeUnit.MILLISECONDS)).isFalse(); // it waits
      Thread build = Thread.ofPlatform().start(() -> close(mine));
      assertThat(HostBuildDirectory.locks(wanted, second)).isTrue();
      build.join();
      assertThat(process.waitFor()).isZero();
    }
  }

  /// Ends a build that takes a second.
  private static void close(FileChannel lock) {
    try {
      Thread.sleep(1000);
      lock.close();
    } catch (IOException | InterruptedException e) {
      throw new IllegalStateException(e);
    }
  }

  /// As it happens when whoever had the lock deletes the file while another one opens it.
  @Test
  void isNotLockedByAFileThatWasReplaced() throws Exception {
    Path file = folder.resolve("lock");
    try (FileChannel open =
        FileChannel.open(file, StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
      assertThat(HostBuildDirectory.locks(open, file)).isTrue();
    }
    try (FileChannel open = FileChannel.open(file, StandardOpenOption.WRITE)) {
      Files.delete(file);
      Files.createFile(file);
      assertThat(HostBuildDirectory.locks(open, file)).isFalse();
    }
  }
}
