package org.asaman.formats.requirements;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.asaman.fuzz.PythonReferenceParserClient;
import org.asaman.testing.RequirementsFixture;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/// Differential fuzz targets that compare asaman's parsers with Python's `packaging` and with pip.
public final class RequirementsParserFuzzTarget {
  private static final PypaPackagingComparison COMPARISON = new PypaPackagingComparison();

  private RequirementsParserFuzzTarget() {}

  /// Asserts that asaman and Python's `packaging` library parse `data` the same way. Both parsers
  /// receive the JSON query `{"op": operation, field: data}`.
  ///
  /// @param operation the parser to run, such as `version` or `marker`
  public static void compareWithPackaging(String operation, String field, byte[] data)
      throws IOException {
    ObjectNode query = JsonMapper.shared().createObjectNode();
    query.put("op", operation).put(field, new String(data, UTF_8));
    query
        .putObject("env")
        .setAll(JsonMapper.shared().<ObjectNode>valueToTree(RequirementsFixture.LINUX_MARKERS))
        .put("extra", "");
    JsonNode actual = COMPARISON.evaluate(query);
    JsonNode expected = PythonReferenceParserClient.parse("packaging", query);
    if (!PypaPackagingComparison.matchesPackaging(query, expected, actual)) {
      throw new AssertionError(query + ": packaging says " + expected + ", asaman " + actual);
    }
  }

  /// Parses `data` as a requirements file. If asaman accepts it, asserts that pip gives the same
  /// result.
  public static void compareWithPip(byte[] data, Path folder) throws IOException {
    Path file = Files.write(folder.resolve("r.txt"), data);
    JsonNode actual =
        new RequirementsToJsonConverter(folder)
            .toJson(RequirementsFixture.read(file, Map.of(), folder));
    JsonNode expected =
        PythonReferenceParserClient.parse(
            "pip", JsonMapper.shared().createObjectNode().put("folder", folder.toString()));
    if (!expected.has("ok")
        || !RequirementsToJsonConverter.moveConstraintsLast(expected.get("ok")).equals(actual)) {
      throw new AssertionError("pip reads " + expected + ", asaman " + actual);
    }
  }
}
