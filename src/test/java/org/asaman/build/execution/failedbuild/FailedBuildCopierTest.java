package org.asaman.build.execution.failedbuild;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import org.asaman.build.execution.failedbuild.FailedBuildCopier.Limits;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class FailedBuildCopierTest {
  @TempDir Path build;
  @TempDir Path copy;

  private final ByteArrayOutputStream answerBytes = new ByteArrayOutputStream();
  private final DataOutputStream answers = new DataOutputStream(answerBytes);

  @Test
  void prefersLogsAndSmallFilesToLargeOnes() throws IOException {
    Files.write(build.resolve("a.o"), new byte[600_000]);
    Files.write(build.resolve("config.log"), new byte[700_000]);
    Files.write(build.resolve("main.c"), new byte[100]);
    assertThat(copyFromHost(new Limits(1_000_000, 100, 5)))
        .containsExactly("left out to stay within 1 MB and 100 files: a.o");
    assertThat(copy.toFile().list()).containsExactlyInAnyOrder("config.log", "main.c");
  }

  @Test
  void keepsSourceDespiteFloodOfEmptyFiles() throws IOException {
    Path flood = Files.createDirectory(build.resolve("flood"));
    for (int i = 0; i < 100; i++) {
      Files.createFile(flood.resolve("file" + i));
    }
    Files.write(Files.createDirectory(build.resolve("src")).resolve("main.c"), new byte[5000]);
    assertThat(copyFromHost(new Limits(1_000_000, 10, 5)))
        .hasSize(2)
        .endsWith("the build left too many files to examine them all");
    assertThat(copy.resolve("src/main.c")).hasSize(5000);
    assertThat(copy.resolve("flood").toFile().list()).hasSize(7);
  }

  @Test
  void refusesWorkingDirectoryBelowSymlink() throws IOException {
    Files.createDirectory(copy.resolve("work"));
    Files.createSymbolicLink(build.resolve("tmp"), copy);
    assertThatThrownBy(() -> HostBuildFile.openDirectory(build, build.resolve("tmp/work")))
        .hasMessage("the build deleted or replaced it");
  }

  @Test
  void confinesNamesThatSandboxSends() throws IOException {
    listFile("../escaped", 0);
    listFile("..", 0);
    for (int answer = 0; answer < 3; answer++) {
      answers.writeInt(0);
    }
    assertThat(copyFromSandbox()).isEmpty();
    assertThat(copy.toFile().list()).containsExactlyInAnyOrder("..%escaped", "%..");
  }

  @Test
  void stopsWhenSandboxSendsMoreThanItListed() throws IOException {
    listFile("small", 1);
    answers.writeInt(0);
    answers.writeInt(2);
    answers.writeShort(0);
    assertThat(copyFromSandbox())
        .containsExactly("the copy is incomplete: the sandbox sent an invalid answer");
    assertThat(copy).isEmptyDirectory();
  }

  private void listFile(String name, long size) throws IOException {
    answers.writeInt(Integer.BYTES + Long.BYTES + name.length());
    answers.writeInt(0x8000); // This is the mode of a regular file.
    answers.writeLong(size);
    answers.write(name.getBytes(UTF_8));
  }

  private List<String> copyFromSandbox() throws IOException {
    SandboxFileClient client =
        new SandboxFileClient(
            OutputStream.nullOutputStream(), new ByteArrayInputStream(answerBytes.toByteArray()));
    return FailedBuildCopier.copy(client.workingDirectory(), Set.of(), copy, Limits.DEFAULT);
  }

  private List<String> copyFromHost(Limits limits) throws IOException {
    return FailedBuildCopier.copy(
        HostBuildFile.openDirectory(build, build), Set.of(), copy, limits);
  }
}
