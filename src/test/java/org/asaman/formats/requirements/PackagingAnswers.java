package org.asaman.formats.requirements;

import org.asaman.apps.cli.legacy.LegacyPep440;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/// Answers the questions of `packaging_oracle.py` on versions, specifiers, markers, requirements
/// and names.
final class PackagingAnswers {
  private final JsonMapper json = new JsonMapper();
  private final LegacyPep440 program = new LegacyPep440();

  /// The answer to one question: `{"ok": …}`, or `{"error": "…"}`.
  JsonNode answer(JsonNode question) {
    return json.readTree(program.answer(question.toString()));
  }

  /// Whether our answer is that of `packaging`, or refuses on purpose.
  static boolean agree(JsonNode question, JsonNode expected, JsonNode actual) {
    // Such as `a_`: packaging takes it, and no index has it.
    boolean noProject = expected.at("/ok/name").asString("").endsWith("-");
    return expected.has("ok") && !isStricter(question) && !noProject
        ? actual.equals(expected)
        : actual.has("error");
  }

  /// Wheels whose names are no project's, or not safe as a file's name, are refused here on
  /// purpose.
  private static boolean isStricter(JsonNode question) {
    String fileName = question.path("f").asString("a");
    String project = fileName.replaceFirst("-.*", "");
    return !project.matches("(?i)[a-z0-9]([a-z0-9._]*[a-z0-9])?")
        || fileName.matches("(?s).*[/\\\\\\p{Cc}].*");
  }
}
