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
  private Path named;
  private Path file;

  @BeforeEach
  void write() throws IOException {
    named = Files.createFile(folder.resolve("requirements.txt"));
    file = Files.createFile(folder.resolve("asaman.toml"));
  }

  /// A folder of one's own, a checkout that a group shares, and one that a container or a CI job
  /// has from another user.
  @ParameterizedTest
  @ValueSource(ints = {0755, 02775, 0777})
  void whoWorksTogetherIsNotBothered(int mode) throws IOException {
    Files.setAttribute(folder, "unix:mode", mode);
    Files.setAttribute(file, "unix:mode", 0666);
    OtherUser.owns(file);
    assertThatNoException().isThrownBy(() -> FileOwnership.require(file, named));
    OtherUser.owns(folder);
    assertThatNoException().isThrownBy(() -> FileOwnership.require(file, named));
  }

  @Test
  void aFolderOfAStrangersIsRefusedWhereEveryoneMayMakeOne() throws IOException {
    Path theirs = Files.createDirectory(folder.resolve("theirs"));
    Path inside = Files.createFile(theirs.resolve("file"));
    OtherUser.owns(theirs);
    assertThatNoException().isThrownBy(() -> FileOwnership.require(inside, named));
    Files.setAttribute(folder, "unix:mode", 01777);
    assertRefused(inside, "lies in " + theirs + ", which belongs to ");
    assertThatNoException().isThrownBy(() -> FileOwnership.require(inside, theirs));
  }

  /// Whoever may write to a file may also make a hard link to it, which has the file's owner.
  @Test
  void aFileThatOthersMayWriteToIsRefusedWhereOwnersCount() throws IOException {
    Files.setAttribute(folder, "unix:mode", 01777);
    assertThatNoException().isThrownBy(() -> FileOwnership.require(file, named));
    Files.setAttribute(file, "unix:mode", 0666);
    assertRefused(file, "other users can write to it");
  }

  private void assertRefused(Path refused, String why) {
    assertThatThrownBy(() -> FileOwnership.require(refused, named))
        .isInstanceOf(AsamanException.class)
        .hasMessageContaining(refused + ": " + why);
  }
}
