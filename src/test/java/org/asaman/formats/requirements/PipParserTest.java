package org.asaman.formats.requirements;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.asaman.formats.problem.AsamanException;
import org.asaman.testing.Requirements;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/// Every row of the table that `pip_requirements_oracle.py` made with pip's own parser.
class PipParserTest {
  private static final JsonMapper JSON = new JsonMapper();

  @TempDir private Path folder;

  record Row(JsonNode json) {
    @Override
    public String toString() {
      return json.get("shown") + " " + json.get("environment");
    }
  }

  static Stream<Row> rows() throws IOException {
    try (BufferedReader in =
        new BufferedReader(
            new InputStreamReader(
                Objects.requireNonNull(PipParserTest.class.getResourceAsStream("pip.jsonl")),
                UTF_8))) {
      List<Row> rows = in.lines().map(line -> new Row(JSON.readTree(line))).toList();
      assertThat(rows).hasSizeGreaterThan(200);
      return rows.stream();
    }
  }

  @ParameterizedTest
  @MethodSource("rows")
  void readsAsPipDoesOrRefusesOnPurpose(Row row) throws IOException {
    for (Map.Entry<String, JsonNode> file : row.json().get("files").properties()) {
      Path path = folder.resolve(file.getKey());
      Files.createDirectories(path.getParent());
      Files.write(path, Base64.getDecoder().decode(file.getValue().asString()));
    }
    Map<String, String> environment = new HashMap<>();
    row.json().get("environment").forEachEntry((k, v) -> environment.put(k, v.asString()));
    Path file = folder.resolve("r.txt");
    JsonNode expected = row.json().get("pip");

    if (row.json().get("shown").asString().equals("foo==1.0 # \u00e4\n") && expected.has("error")) {
      // pip reads this comment on Windows, and the table was made on Linux.
      assertThat(Requirements.read(file, environment, folder).lines().getFirst().target())
          .hasToString("foo==1.0");
    } else if (!row.json().get("stricter").asString().isEmpty() || expected.has("error")) {
      assertThatExceptionOfType(AsamanException.class)
          .isThrownBy(() -> Requirements.read(file, environment, folder));
    } else {
      assertThat(new PipAnswers(folder).described(Requirements.read(file, environment, folder)))
          .isEqualTo(PipAnswers.constraintsLast(expected.get("ok")));
    }
  }
}
