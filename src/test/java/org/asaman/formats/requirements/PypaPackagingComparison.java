package org.asaman.formats.requirements;

import org.asaman.apps.cli.legacy.LegacyPep440;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/// Compares asaman's parsers with Python's `packaging` library. A query is a JSON request, such as
/// "parse this version", that `packaging_oracle.py` also answers.
final class PypaPackagingComparison {
  private final JsonMapper json = new JsonMapper();
  private final LegacyPep440 pep440Command = new LegacyPep440();

  /// Runs a test case, such as "parse this version", through asaman's parsers. Returns `{"ok":
  /// result}` or `{"error": message}`.
  JsonNode evaluate(JsonNode query) {
    return json.readTree(pep440Command.answer(query.toString()));
  }

  /// Returns true if asaman and Python's `packaging` library gave the same result. Where asaman is
  /// deliberately stricter, returns true if asaman gave an error.
  static boolean matchesPackaging(JsonNode query, JsonNode expected, JsonNode actual) {
    // The `packaging` library accepts invalid project names such as `foo_`, and returns `foo-`.
    // asaman rejects such names, as package indexes do.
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
