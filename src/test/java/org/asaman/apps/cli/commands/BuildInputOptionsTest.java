package org.asaman.apps.cli.commands;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.asaman.formats.problem.AsamanException;
import org.asaman.testing.OtherUser;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class BuildInputOptionsTest {
  @TempDir Path folder;

  @Test
  void anSdistThatAStrangerPutIntoASharedFolderIsRefused() throws IOException {
    BuildInputOptions options = new BuildInputOptions();
    options.directories = List.of(folder);
    Path theirs = Files.createFile(folder.resolve("demo-1.0.tar.gz"));
    OtherUser.owns(theirs);
    assertThat(options.sdists()).containsExactly(theirs);
    Files.setAttribute(folder, "unix:mode", 01777);
    assertThatThrownBy(options::sdists)
        .isInstanceOf(AsamanException.class)
        .hasMessageContaining(theirs + ": belongs to ");
  }
}
