package org.asaman.check.compare.diff;

import java.io.IOException;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import org.asaman.gate.facts.ArchiveDifference;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.core.StreamReadFeature;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/// Compares two JSON documents, such as SBOMs, field by field.
record JsonFieldComparer(PerFileDifferenceCollector differences) {
  private static final int MAX_JSON_BYTES = 16 << 20;
  private static final Pattern UNQUOTED_FIELD_NAME = Pattern.compile("[A-Za-z_][A-Za-z0-9_-]*");

  private static final JsonMapper JSON =
      JsonMapper.builder()
          .enable(StreamReadFeature.STRICT_DUPLICATE_DETECTION)
          .enable(
              DeserializationFeature.FAIL_ON_TRAILING_TOKENS,
              DeserializationFeature.USE_BIG_DECIMAL_FOR_FLOATS)
          .build();

  /// Returns one difference per differing JSON value. Formatting and key order are ignored.
  static List<ArchiveDifference> compare(String pathInArchive, byte[] left, byte[] right)
      throws IOException {
    JsonFieldComparer comparer =
        new JsonFieldComparer(
            new PerFileDifferenceCollector(pathInArchive, ArchiveDifference.Kind.JSON));
    comparer.compareNodes("$", parseJson(left), parseJson(right));
    return comparer.differences.finish("fields");
  }

  private static JsonNode parseJson(byte[] content) throws IOException {
    if (content.length > MAX_JSON_BYTES) {
      throw new IOException("is too long for JSON");
    }
    try {
      return JSON.readTree(content);
    } catch (JacksonException e) {
      throw new IOException("is not JSON", e);
    }
  }

  private void compareNodes(String path, @Nullable JsonNode left, @Nullable JsonNode right) {
    if (left != null && right != null && left.isObject() && right.isObject()) {
      Set<String> names = new LinkedHashSet<>(left.propertyNames());
      names.addAll(right.propertyNames());
      for (String name : names) {
        compareNodes(
            appendPathSegment(path, formatPathSegment(name)), left.get(name), right.get(name));
      }
    } else if (left != null && right != null && left.isArray() && right.isArray()) {
      for (int i = 0; i < Math.max(left.size(), right.size()); i++) {
        compareNodes(appendPathSegment(path, "[" + i + "]"), left.get(i), right.get(i));
      }
    } else if (left == null || right == null || !left.equals(right)) {
      differences.add("field " + path, formatValue(left), formatValue(right));
    }
  }

  /// Appends a segment to a JSON path, unless the path is already too long to display.
  private static String appendPathSegment(String path, String segment) {
    return path.length() > DifferenceSnippets.MAX_CHARS
        ? path
        : path + segment.substring(0, Math.min(segment.length(), DifferenceSnippets.MAX_CHARS));
  }

  private static String formatPathSegment(String name) {
    return UNQUOTED_FIELD_NAME.matcher(name).matches() ? "." + name : "[\"" + name + "\"]";
  }

  private static String formatValue(@Nullable JsonNode node) {
    return node == null ? "" : node.isString() ? node.stringValue() : node.toString();
  }
}
