package org.asaman.cli.commands;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.asaman.formats.problem.AsamanException;
import org.asaman.testing.FileOwnerChanger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class BuildInputOptionsTest {
  @TempDir Path tempDir;

  @Test
  void rejectsSdistOwnedByOtherUserInWorldWritableDirectory() throws IOException {
    BuildInputOptions options = new BuildInputOptions();
    options.sdistDirectories = List.of(tempDir);
    Path otherUsersSdist = Files.createFile(tempDir.resolve("demo-1.0.tar.gz"));
    FileOwnerChanger.assignToOtherUser(otherUsersSdist);
    assertThat(options.listSdists()).containsExactly(otherUsersSdist);
    Files.setAttribute(tempDir, "unix:mode", 01777);
    assertThatThrownBy(options::listSdists)
        .isInstanceOf(AsamanException.class)
        .hasMessageContaining(otherUsersSdist + ": refusing to use")
        .hasMessageContaining("it belongs to ");
  }
}
