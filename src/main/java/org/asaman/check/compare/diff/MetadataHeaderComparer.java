package org.asaman.check.compare.diff;

import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import org.asaman.formats.requirements.PackageMetadataHeaders;
import org.asaman.gate.facts.ArchiveDifference;

/// Compares two `METADATA`, `PKG-INFO` or `WHEEL` files field by field.
final class MetadataHeaderComparer {
  private static final Pattern WORD_START = Pattern.compile("(^|-)[a-z]");

  private MetadataHeaderComparer() {}

  /// Returns one difference per differing header field, plus one if the description after the
  /// headers differs.
  static List<ArchiveDifference> compare(
      String pathInArchive, ArchiveDifference.Kind kind, byte[] left, byte[] right)
      throws IOException {
    String leftBody = extractBody(TextLineComparer.decodeText(left));
    String rightBody = extractBody(TextLineComparer.decodeText(right));
    Map<String, List<String>> leftFields = parseFields(left);
    Map<String, List<String>> rightFields = parseFields(right);
    PerFileDifferenceCollector differences = new PerFileDifferenceCollector(pathInArchive, kind);
    Set<String> names = new LinkedHashSet<>(leftFields.keySet());
    names.addAll(rightFields.keySet());
    for (String name : names) {
      compareField(
          "field " + name,
          leftFields.getOrDefault(name, List.of()),
          rightFields.getOrDefault(name, List.of()),
          differences);
    }
    if (!leftBody.equals(rightBody)) {
      List<String> lines = TextLineComparer.formatUnifiedDiff(leftBody, rightBody);
      differences.add(
          "description",
          TextLineComparer.findFirstChangedLine('-', lines),
          TextLineComparer.findFirstChangedLine('+', lines),
          lines);
    }
    if (differences.isEmpty()) {
      String leftOrder = String.join(", ", leftFields.keySet());
      String rightOrder = String.join(", ", rightFields.keySet());
      if (!leftOrder.equals(rightOrder)) {
        differences.add("field order", leftOrder, rightOrder);
      }
    }
    return differences.finish("fields");
  }

  /// Returns the header values grouped by normalized field name, in order of first appearance.
  private static Map<String, List<String>> parseFields(byte[] content) {
    Map<String, List<String>> fields = new LinkedHashMap<>();
    for (PackageMetadataHeaders.Field field : PackageMetadataHeaders.parse(content).fields()) {
      fields
          .computeIfAbsent(normalizeFieldName(field.name()), _ -> new ArrayList<>())
          .add(field.value().strip());
    }
    return fields;
  }

  /// Returns a field name in its standard capitalization: `requires-dist` becomes `Requires-Dist`.
  private static String normalizeFieldName(String name) {
    return WORD_START
        .matcher(name.toLowerCase(Locale.ROOT))
        .replaceAll(match -> match.group().toUpperCase(Locale.ROOT))
        .replace("Url", "URL");
  }

  private static void compareField(
      String location,
      List<String> left,
      List<String> right,
      PerFileDifferenceCollector differences) {
    if (left.equals(right)) {
      return;
    }
    List<String> removedValues = subtract(left, right);
    List<String> addedValues = subtract(right, left);
    if (left.size() > 1 || right.size() > 1) {
      if (removedValues.isEmpty() && addedValues.isEmpty()) {
        List<String> detailLines = List.of("the same values in another order");
        differences.add(location, String.join(", ", left), String.join(", ", right), detailLines);
      } else {
        differences.add(location, removedValues, addedValues);
      }
      return;
    }
    String leftValue = String.join("", left);
    String rightValue = String.join("", right);
    boolean isMultiline = leftValue.contains("\n") || rightValue.contains("\n");
    differences.add(
        location,
        leftValue,
        rightValue,
        isMultiline ? TextLineComparer.formatUnifiedDiff(leftValue, rightValue) : List.of());
  }

  /// Returns `values` minus `others`, counting duplicates: `a, a, b` minus `a` is `a, b`.
  private static List<String> subtract(List<String> values, List<String> others) {
    Map<String, Integer> counts = new LinkedHashMap<>();
    others.forEach(other -> counts.merge(other, 1, Integer::sum));
    return values.stream().filter(value -> counts.merge(value, -1, Integer::sum) < 0).toList();
  }

  private static String extractBody(String text) {
    String[] parts = text.split("\r?\n\r?\n", 2);
    return parts.length > 1 ? parts[1] : "";
  }
}
