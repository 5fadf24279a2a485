package org.asaman.check.input;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class VerifyCommandArgumentParserTest {
  @TempDir Path project;

  @ParameterizedTest
  @ValueSource(strings = {"requirements-docs.txt", "docs-requirements.txt", "requirements.txt"})
  void letsNoNewFileHideTheSyncedOne(String newFile) throws IOException {
    Files.writeString(project.resolve("pyproject.toml"), "[tool.asaman.sync.'prod.txt']\n");
    Files.writeString(project.resolve("prod.txt"), "");
    Files.writeString(project.resolve(newFile), "");

    assertThat(VerifyCommandArgumentParser.findDependencyFiles(project))
        .containsExactlyInAnyOrder(project.resolve("prod.txt"), project.resolve(newFile));
  }

  @Test
  void pairsNamedSdistWithEachWheelOfItsRelease(@TempDir Path directory) throws IOException {
    Path sdist = Files.createFile(directory.resolve("My.Tool-1.0.tar.gz"));
    Path first = directory.resolve("my_tool-1.0-cp313-cp313-linux_x86_64.whl");
    Path second = directory.resolve("my_tool-1.0-cp314-cp314-linux_x86_64.whl");

    assertThat(
            parse(first, sdist, second, directory.resolve("my_tool-2.0-py3-none-any.whl"))
                .localSdists())
        .containsExactly(
            new LocalSdistPair(WheelToVerify.OnDisk.of(first), sdist, true),
            new LocalSdistPair(WheelToVerify.OnDisk.of(second), sdist, true));
  }

  @Test
  void rejectsSdistThatFitsNoWheel(@TempDir Path directory) throws IOException {
    Path sdist = Files.createFile(directory.resolve("tool-1.0.tar.gz"));

    assertThatThrownBy(() -> parse(sdist)).hasMessageContaining("no wheel to compare with");
    assertThatThrownBy(() -> parse(directory.resolve("tool-2.0-py3-none-any.whl"), sdist))
        .hasMessageContaining("no wheel to compare with");
  }

  @Test
  void ignoresSdistAmongBuiltWheels(@TempDir Path directory) throws IOException {
    Files.createFile(directory.resolve("tool-1.0.tar.gz"));
    Path wheel = directory.resolve("tool-1.0-py3-none-any.whl");
    assertThat(parse(wheel).localSdists()).hasSize(1);

    Files.createFile(directory.resolve("other-1.0-py3-none-any.whl.build.json"));
    assertThat(parse(wheel).localSdists()).isEmpty();
  }

  private static VerifyTargets parse(Path... arguments) {
    return VerifyCommandArgumentParser.parse(
        Stream.of(arguments).map(Path::toString).toList(), InputStream.nullInputStream());
  }
}
