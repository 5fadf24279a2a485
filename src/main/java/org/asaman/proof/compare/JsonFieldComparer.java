package org.asaman.proof.compare;

import java.io.IOException;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import org.asaman.proof.model.ArchiveDifference;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.core.StreamReadFeature;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/// JSON, such as an SBOM, by the paths of its fields.
record JsonFieldComparer(PerFileDifferenceCollector found) {
  private static final int MOST_BYTES = 16 << 20;
  private static final Pattern PLAIN = Pattern.compile("[A-Za-z_][A-Za-z0-9_-]*");

  private static final JsonMapper JSON =
      JsonMapper.builder()
          .enable(StreamReadFeature.STRICT_DUPLICATE_DETECTION)
          .enable(
              DeserializationFeature.FAIL_ON_TRAILING_TOKENS,
              DeserializationFeature.USE_BIG_DECIMAL_FOR_FLOATS)
          .build();

  /// One difference for each value that differs; none if only the writing does.
  static List<ArchiveDifference> compare(String member, byte[] left, byte[] right)
      throws IOException {
    JsonFieldComparer fields =
        new JsonFieldComparer(new PerFileDifferenceCollector(member, ArchiveDifference.Kind.JSON));
    fields.walk("$", read(left), read(right));
    return fields.found.list("fields");
  }

  private static JsonNode read(byte[] content) throws IOException {
    if (content.length > MOST_BYTES) {
      throw new IOException("is too long for JSON");
    }
    try {
      return JSON.readTree(content);
    } catch (JacksonException e) {
      throw new IOException("is not JSON", e);
    }
  }

  private void walk(String path, @Nullable JsonNode left, @Nullable JsonNode right) {
    if (left != null && right != null && left.isObject() && right.isObject()) {
      Set<String> names = new LinkedHashSet<>(left.propertyNames());
      names.addAll(right.propertyNames());
      for (String name : names) {
        walk(extended(path, step(name)), left.get(name), right.get(name));
      }
    } else if (left != null && right != null && left.isArray() && right.isArray()) {
      for (int i = 0; i < Math.max(left.size(), right.size()); i++) {
        walk(extended(path, "[" + i + "]"), left.get(i), right.get(i));
      }
    } else if (left == null || right == null || !left.equals(right)) {
      found.add("field " + path, text(left), text(right));
    }
  }

  /// A path that is too long to be told is not made longer.
  private static String extended(String path, String step) {
    return path.length() > DifferenceSnippets.MOST_CHARS
        ? path
        : path + step.substring(0, Math.min(step.length(), DifferenceSnippets.MOST_CHARS));
  }

  private static String step(String name) {
    return PLAIN.matcher(name).matches() ? "." + name : "[\"" + name + "\"]";
  }

  private static String text(@Nullable JsonNode node) {
    return node == null ? "" : node.isString() ? node.stringValue() : node.toString();
  }
}
