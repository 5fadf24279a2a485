package org.asaman.formats.requirements;

import org.asaman.apps.cli.legacy.LegacyPep440;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/// Evaluates the queries of `packaging_oracle.py` with asaman's parsers, for comparison with
/// Python's `packaging`. Queries cover versions, specifiers, markers, requirements and names.
final class PackagingQueryEvaluator {
  private final JsonMapper json = new JsonMapper();
  private final LegacyPep440 pep440Command = new LegacyPep440();

  /// Evaluates a query and returns `{"ok": …}` or `{"error": "…"}`.
  JsonNode evaluate(JsonNode query) {
    return json.readTree(pep440Command.answer(query.toString()));
  }

  /// Returns true if asaman's result matches that of `packaging`, or is an error where asaman is
  /// deliberately stricter.
  static boolean matchesPackaging(JsonNode query, JsonNode expected, JsonNode actual) {
    // `packaging` accepts a name such as `a_`, although no index has such a project.
    boolean hasInvalidName = expected.at("/ok/name").asString("").endsWith("-");
    return expected.has("ok") && !isDeliberatelyRejected(query) && !hasInvalidName
        ? actual.equals(expected)
        : actual.has("error");
  }

  /// Returns true if the query's wheel file name is unsafe or has an invalid project name. asaman
  /// deliberately rejects both.
  private static boolean isDeliberatelyRejected(JsonNode query) {
    String fileName = query.path("f").asString("a");
    String project = fileName.replaceFirst("-.*", "");
    return !project.matches("(?i)[a-z0-9]([a-z0-9._]*[a-z0-9])?")
        || fileName.matches("(?s).*[/\\\\\\p{Cc}].*");
  }
}
