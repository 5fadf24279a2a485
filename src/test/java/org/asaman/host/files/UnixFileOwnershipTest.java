package org.asaman.host.files;

import static org.assertj.core.api.Assertions.assertThatNoException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.asaman.formats.problem.AsamanException;
import org.asaman.testing.FileOwnerChanger;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class UnixFileOwnershipTest {
  @TempDir Path folder;
  private Path requirementsFile;
  private Path configFile;

  @BeforeEach
  void createFiles() throws IOException {
    requirementsFile = Files.createFile(folder.resolve("requirements.txt"));
    configFile = Files.createFile(folder.resolve("asaman.toml"));
  }

  /// Tests three common folder modes: a user's own folder (0755), a checkout shared by a group
  /// (02775), and a checkout handed to a container or CI job (0777).
  @ParameterizedTest
  @ValueSource(ints = {0755, 02775, 0777})
  void trustsOtherUsersFileOutsideSharedTmpFolder(int mode) throws IOException {
    Files.setAttribute(folder, "unix:mode", mode);
    Files.setAttribute(configFile, "unix:mode", 0666);
    FileOwnerChanger.assignToOtherUser(configFile);
    assertThatNoException()
        .isThrownBy(() -> UnixFileOwnership.requireTrusted(configFile, requirementsFile));
    FileOwnerChanger.assignToOtherUser(folder);
    assertThatNoException()
        .isThrownBy(() -> UnixFileOwnership.requireTrusted(configFile, requirementsFile));
  }

  @Test
  void rejectsFileInTmpSubfolderOwnedByAnotherUser() throws IOException {
    Path otherUsersFolder = Files.createDirectory(folder.resolve("theirs"));
    Path nestedFile = Files.createFile(otherUsersFolder.resolve("file"));
    FileOwnerChanger.assignToOtherUser(otherUsersFolder);
    assertThatNoException()
        .isThrownBy(() -> UnixFileOwnership.requireTrusted(nestedFile, requirementsFile));
    Files.setAttribute(folder, "unix:mode", 01777);
    assertRejected(nestedFile, "the directory " + otherUsersFolder + " belongs to ");
    assertThatNoException()
        .isThrownBy(() -> UnixFileOwnership.requireTrusted(nestedFile, otherUsersFolder));
  }

  /// An attacker could hard-link one of the victim's world-writable files into `/tmp`, and then
  /// edit it. The victim would still own the file, so checking the owner is not enough.
  @Test
  void rejectsWorldWritableFileInSharedTmpFolder() throws IOException {
    Files.setAttribute(folder, "unix:mode", 01777);
    assertThatNoException()
        .isThrownBy(() -> UnixFileOwnership.requireTrusted(configFile, requirementsFile));
    Files.setAttribute(configFile, "unix:mode", 0666);
    assertRejected(configFile, "other users can write to it");
  }

  private void assertRejected(Path path, String expectedCause) {
    assertThatThrownBy(() -> UnixFileOwnership.requireTrusted(path, requirementsFile))
        .isInstanceOf(AsamanException.class)
        .hasMessageContaining(
            path + ": refusing to use a file that another user may have changed: " + expectedCause);
  }
}
