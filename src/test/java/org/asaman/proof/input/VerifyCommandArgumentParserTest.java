package org.asaman.proof.input;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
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
}
