package org.asaman.engine.host.files;

import static org.assertj.core.api.Assertions.assertThatNoException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.asaman.formats.problem.AsamanException;
import org.asaman.testing.OtherUser;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class FileOwnershipTest {
  @TempDir Path folder;
  private Path requirementsFile;
  private Path configFile;

  @BeforeEach
  void createFiles() throws IOException {
    requirementsFile = Files.createFile(folder.resolve("requirements.txt"));
    configFile = Files.createFile(folder.resolve("asaman.toml"));
  }

  /// The modes represent a user's own folder, a checkout shared by a group, and a checkout that a
  /// container or CI job gets from another user.
  @ParameterizedTest
  @ValueSource(ints = {0755, 02775, 0777})
  void acceptsAnyOwnerInNonStickyFolder(int mode) throws IOException {
    Files.setAttribute(folder, "unix:mode", mode);
    Files.setAttribute(configFile, "unix:mode", 0666);
    OtherUser.owns(configFile);
    assertThatNoException()
        .isThrownBy(() -> FileOwnership.requireTrusted(configFile, requirementsFile));
    OtherUser.owns(folder);
    assertThatNoException()
        .isThrownBy(() -> FileOwnership.requireTrusted(configFile, requirementsFile));
  }

  @Test
  void rejectsOtherUsersSubfolderInStickyFolder() throws IOException {
    Path otherUsersFolder = Files.createDirectory(folder.resolve("theirs"));
    Path nestedFile = Files.createFile(otherUsersFolder.resolve("file"));
    OtherUser.owns(otherUsersFolder);
    assertThatNoException()
        .isThrownBy(() -> FileOwnership.requireTrusted(nestedFile, requirementsFile));
    Files.setAttribute(folder, "unix:mode", 01777);
    assertRejected(nestedFile, "lies in " + otherUsersFolder + ", which belongs to ");
    assertThatNoException()
        .isThrownBy(() -> FileOwnership.requireTrusted(nestedFile, otherUsersFolder));
  }

  /// Anyone who can write to a file can also plant a hard link to it, and that link has the file's
  /// trusted owner.
  @Test
  void rejectsWorldWritableFileInStickyFolder() throws IOException {
    Files.setAttribute(folder, "unix:mode", 01777);
    assertThatNoException()
        .isThrownBy(() -> FileOwnership.requireTrusted(configFile, requirementsFile));
    Files.setAttribute(configFile, "unix:mode", 0666);
    assertRejected(configFile, "other users can write to it");
  }

  private void assertRejected(Path path, String expectedMessage) {
    assertThatThrownBy(() -> FileOwnership.requireTrusted(path, requirementsFile))
        .isInstanceOf(AsamanException.class)
        .hasMessageContaining(path + ": " + expectedMessage);
  }
}
