package org.asaman.build.execution.sandbox;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.concurrent.TimeUnit;
import org.asaman.formats.problem.AsamanException;
import org.asaman.testing.TestPrerequisites;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests the file locks and ownership checks that keep different users' builds apart. They are
/// needed because the build path is the same for every user of a machine.
final class HostBuildDirectoryTest {
  @TempDir Path folder;

  private Path buildsDirectory() {
    return folder.resolve("builds");
  }

  private HostBuildDirectory acquire(String name) throws Exception {
    return HostBuildDirectory.acquire(buildsDirectory().resolve(name).toString());
  }

  /// The JVM reports the user name `?` for a user without an entry in /etc/passwd.
  @Test
  void worksForUserWithoutPasswdEntry() throws Exception {
    String originalUserName = System.getProperty("user.name");
    System.setProperty("user.name", "?");
    try (HostBuildDirectory first = acquire("one-1.0");
        HostBuildDirectory second = acquire("other-1.0")) {
      assertThat(first.folder()).isEmptyDirectory();
      assertThat(second.folder()).isEmptyDirectory();
    } finally {
      System.setProperty("user.name", originalUserName);
    }
    assertThat(buildsDirectory()).doesNotExist();
  }

  @Test
  void rejectsParentDirectoryOwnedByAnotherUser() throws Exception {
    TestPrerequisites.require(SandboxLauncher.canSwitchUser(), "root, to give a folder away");
    Files.setAttribute(Files.createDirectory(buildsDirectory()), "unix:uid", 65534);
    assertThatThrownBy(() -> acquire("demo-1.0")).isInstanceOf(AsamanException.class);
    assertThat(buildsDirectory()).isEmptyDirectory();
  }

  /// asaman creates the lock file's directory as private. If the directory is world-writable, an
  /// attacker may have replaced it.
  @Test
  void rejectsLockFileInWorldWritableDirectory() throws Exception {
    Path lockFile = folder.resolve("lock");
    Files.setAttribute(folder, "unix:mode", 0777);
    try (FileChannel channel =
        FileChannel.open(lockFile, StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
      assertThatThrownBy(() -> HostBuildDirectory.lockAndVerify(channel, lockFile))
          .isInstanceOf(AsamanException.class)
          .hasMessageContaining("if you passed `--sandbox none`, remove that option");
    }
  }

  /// This JVM and a Python process each hold a file lock that the other one wants. To the kernel,
  /// that looks like a deadlock. Waiting must still succeed, because a second JVM thread soon
  /// releases the JVM's lock.
  @Test
  void waitsForFileLockWithoutSpuriousDeadlockError() throws Exception {
    Path firstFile = folder.resolve("first");
    Path secondFile = folder.resolve("second");
    String script =
        """
        import fcntl, sys
        first, second = (open(name, "w") for name in sys.argv[1:])
        fcntl.lockf(second, fcntl.LOCK_EX)
        print("ready", flush=True)
        fcntl.lockf(first, fcntl.LOCK_EX)
        """;
    try (FileChannel firstChannel =
            FileChannel.open(firstFile, StandardOpenOption.CREATE, StandardOpenOption.WRITE);
        FileChannel secondChannel =
            FileChannel.open(secondFile, StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
      assertThat(HostBuildDirectory.lockAndVerify(firstChannel, firstFile)).isTrue();
      Process process =
          new ProcessBuilder("python3", "-c", script, firstFile.toString(), secondFile.toString())
              .redirectError(ProcessBuilder.Redirect.INHERIT)
              .start();
      assertThat(process.getInputStream().readNBytes(5)).hasSize(5);
      // The Python process is now waiting for the lock on firstFile.
      assertThat(process.waitFor(500, TimeUnit.MILLISECONDS)).isFalse();
      Thread build = Thread.ofPlatform().start(() -> releaseAfterDelay(firstChannel));
      assertThat(HostBuildDirectory.lockAndVerify(secondChannel, secondFile)).isTrue();
      build.join();
      assertThat(process.waitFor()).isZero();
    }
  }

  /// Simulates a build that releases its lock after one second.
  private static void releaseAfterDelay(FileChannel lock) {
    try {
      Thread.sleep(1000);
      lock.close();
    } catch (IOException | InterruptedException e) {
      throw new IllegalStateException(e);
    }
  }

  /// Simulates a race: another process deletes and recreates the lock file after this process has
  /// opened it.
  @Test
  void lockingFailsIfFileWasReplacedAfterOpening() throws Exception {
    Path lockFile = folder.resolve("lock");
    try (FileChannel channel =
        FileChannel.open(lockFile, StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
      assertThat(HostBuildDirectory.lockAndVerify(channel, lockFile)).isTrue();
    }
    try (FileChannel channel = FileChannel.open(lockFile, StandardOpenOption.WRITE)) {
      Files.delete(lockFile);
      Files.createFile(lockFile);
      assertThat(HostBuildDirectory.lockAndVerify(channel, lockFile)).isFalse();
    }
  }
}
