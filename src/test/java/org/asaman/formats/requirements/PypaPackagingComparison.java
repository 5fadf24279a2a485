package org.asaman.formats.requirements;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/// Checks that asaman's parsers give the same results as Python's `packaging` library. Both are
/// given the same test cases, encoded as JSON.
final class PypaPackagingComparison {
  private final JsonMapper json = new JsonMapper();
  private final PackagingQueryEvaluator evaluator = new PackagingQueryEvaluator();

  /// Runs a test case, such as "parse this version", through asaman's parsers. Returns `{"ok":
  /// result}` or `{"error": message}`.
  JsonNode evaluate(JsonNode query) {
    return json.readTree(evaluator.handleQuery(query.toString()));
  }

  /// Returns true if asaman's result (`actual`) agrees with that of Python's `packaging` library
  /// (`expected`). asaman deliberately rejects some inputs that `packaging` accepts. For those
  /// inputs, `actual` must be an error.
  static boolean matchesPackaging(JsonNode query, JsonNode expected, JsonNode actual) {
    // The `packaging` library accepts invalid project names such as `foo_`, and returns `foo-`.
    // asaman rejects such names, as package indexes do.
    boolean hasInvalidName = expected.at("/ok/name").asString("").endsWith("-");
    return expected.has("ok") && !isDeliberatelyRejected(query) && !hasInvalidName
        ? actual.equals(expected)
        : actual.has("error");
  }

  /// Returns true for a wheel file name that asaman rejects even if Python's `packaging` accepts
  /// it. Such a name has a path separator, a control character or an invalid project name.
  private static boolean isDeliberatelyRejected(JsonNode query) {
    String fileName = query.path("f").asString("a");
    String project = fileName.replaceFirst("-.*", "");
    return !project.matches("(?i)[a-z0-9]([a-z0-9._]*[a-z0-9])?")
        || fileName.matches("(?s).*[/\\\\\\p{Cc}].*");
  }
}
