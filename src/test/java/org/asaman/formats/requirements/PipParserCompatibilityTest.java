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
import org.asaman.testing.RequirementsFixture;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/// Checks that asaman parses requirements files as pip does. The expected results are in
/// `pip.jsonl`, which `pip_requirements_oracle.py` generates by running pip.
class PipParserCompatibilityTest {
  private static final JsonMapper JSON = new JsonMapper();

  @TempDir private Path folder;

  record RecordedCase(JsonNode json) {
    @Override
    public String toString() {
      return json.get("shown") + " " + json.get("environment");
    }
  }

  static Stream<RecordedCase> recordedCases() throws IOException {
    try (BufferedReader in =
        new BufferedReader(
            new InputStreamReader(
                Objects.requireNonNull(
                    PipParserCompatibilityTest.class.getResourceAsStream("pip.jsonl")),
                UTF_8))) {
      List<RecordedCase> cases =
          in.lines().map(line -> new RecordedCase(JSON.readTree(line))).toList();
      assertThat(cases).hasSizeGreaterThan(200);
      return cases.stream();
    }
  }

  @ParameterizedTest
  @MethodSource("recordedCases")
  void parsesLikePipExceptForKnownDifferences(RecordedCase testCase) throws IOException {
    for (Map.Entry<String, JsonNode> file : testCase.json().get("files").properties()) {
      Path path = folder.resolve(file.getKey());
      Files.createDirectories(path.getParent());
      Files.write(path, Base64.getDecoder().decode(file.getValue().asString()));
    }
    Map<String, String> environment = new HashMap<>();
    testCase
        .json()
        .get("environment")
        .forEachEntry((name, value) -> environment.put(name, value.asString()));
    Path file = folder.resolve("r.txt");
    JsonNode expected = testCase.json().get("pip");

    if (!testCase.json().get("stricter").asString().isEmpty() || expected.has("error")) {
      assertThatExceptionOfType(AsamanException.class)
          .isThrownBy(() -> RequirementsFixture.read(file, environment, folder));
    } else {
      assertThat(
              new RequirementsToJsonConverter(folder)
                  .toJson(RequirementsFixture.read(file, environment, folder)))
          .isEqualTo(RequirementsToJsonConverter.moveConstraintsLast(expected.get("ok")));
    }
  }
}
