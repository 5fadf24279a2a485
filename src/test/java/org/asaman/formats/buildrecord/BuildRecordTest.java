package org.asaman.formats.buildrecord;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.asaman.formats.problem.AsamanException;
import org.asaman.testing.SampleBuildRecord;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class BuildRecordTest {
  private static final BuildRecord RECORD = SampleBuildRecord.withCompiler("gcc 12");

  @TempDir Path folder;

  @Test
  void roundTripsThroughJson() throws IOException {
    Path file = Files.write(folder.resolve("a.build.json"), RECORD.toBytes());
    assertThat(BuildRecord.read(file)).isEqualTo(RECORD);
    assertThat(BuildRecord.read(file).toBytes()).isEqualTo(RECORD.toBytes());
  }

  @Test
  void rejectsInvalidRecordWithOneLineError() throws IOException {
    String validJson = new String(RECORD.toBytes(), UTF_8);
    for (String invalidJson :
        new String[] {
          "",
          "[]",
          "{",
          "{\"schema\": 1}",
          validJson.replace("build-record/2", "build-record/1"),
          validJson.replace("\"name\" : \"demo\",", ""),
          validJson.replace("\"toolchain\" : [", "\"toolchain\" : 1, \"other\" : ["),
          validJson.replace("\"size\" : 5", "\"size\" : \"x\"")
        }) {
      Path file = Files.writeString(folder.resolve("a.build.json"), invalidJson);
      assertThatThrownBy(() -> BuildRecord.read(file))
          .isInstanceOf(AsamanException.class)
          .hasMessageStartingWith(file + ": the file is not a ")
          .hasMessageContaining("build record")
          .hasMessageNotContaining("\n");
    }
    assertThatThrownBy(() -> BuildRecord.read(folder.resolve("missing")))
        .isInstanceOf(AsamanException.class);
  }
}
