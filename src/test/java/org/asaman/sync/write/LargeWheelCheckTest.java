package org.asaman.sync.write;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.asaman.formats.config.PackageSettingsFile;
import org.asaman.formats.problem.Message;
import org.asaman.host.git.GitTestCommands;
import org.asaman.sync.read.ProjectGit;
import org.asaman.testing.CodeHostBlocker;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class LargeWheelCheckTest {
  private static final long LARGEST_WITHOUT_WARNING = 50L << 20;

  @TempDir Path project;

  private Path writeSparseFile(String name, long size) throws IOException {
    Path wheel = project.resolve(name);
    try (RandomAccessFile file = new RandomAccessFile(wheel.toFile(), "rw")) {
      file.setLength(size);
    }
    return wheel;
  }

  private Optional<String> findWarning(Path... wheels) {
    return new LargeWheelCheck(
            new ProjectGit(project, CodeHostBlocker.block(System.getenv())),
            PackageSettingsFile.withoutTable("asaman.toml"))
        .findWarning(List.of(wheels))
        .map(Message::summary);
  }

  @Test
  void warnsOfWheelOver50MebibytesBeforeTheProjectHasARepository() throws IOException {
    assertThat(
            findWarning(
                writeSparseFile("fits.whl", LARGEST_WITHOUT_WARNING),
                writeSparseFile("large.whl", LARGEST_WITHOUT_WARNING + 1)))
        .hasValue("large.whl is 51 MiB");
  }

  @Test
  void leavesOutWheelsThatGitIgnoresOrStoresInLfs() throws Exception {
    GitTestCommands.git(project, "init", "-q");
    Files.writeString(project.resolve(".gitignore"), "ignored.whl\n");
    Files.writeString(project.resolve(".gitattributes"), "stored.whl filter=lfs\n");
    Path ignored = writeSparseFile("ignored.whl", 200L << 20);
    Path stored = writeSparseFile("stored.whl", 200L << 20);

    assertThat(findWarning(ignored, stored)).isEmpty();
    assertThat(findWarning(ignored, stored, writeSparseFile("plain.whl", 200L << 20)))
        .hasValue("plain.whl is 200 MiB");
  }
}
