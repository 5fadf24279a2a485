package org.asaman.proof.compare;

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
import org.asaman.proof.model.ArchiveDifference;

/// METADATA, PKG-INFO and WHEEL, field by field.
final class MetadataHeaderComparer {
  private static final Pattern WORD = Pattern.compile("(^|-)[a-z]");

  private MetadataHeaderComparer() {}

  /// One difference for each field that differs, one for the description after them.
  static List<ArchiveDifference> compare(
      String member, ArchiveDifference.Kind kind, byte[] left, byte[] right) throws IOException {
    String leftBody = body(TextLineComparer.text(left));
    String rightBody = body(TextLineComparer.text(right));
    Map<String, List<String>> leftFields = fields(left);
    Map<String, List<String>> rightFields = fields(right);
    PerFileDifferenceCollector found = new PerFileDifferenceCollector(member, kind);
    Set<String> names = new LinkedHashSet<>(leftFields.keySet());
    names.addAll(rightFields.keySet());
    for (String name : names) {
      field(
          "field " + name,
          leftFields.getOrDefault(name, List.of()),
          rightFields.getOrDefault(name, List.of()),
          found);
    }
    if (!leftBody.equals(rightBody)) {
      List<String> lines = TextLineComparer.diff(leftBody, rightBody);
      found.add(
          "description",
          TextLineComparer.first('-', lines),
          TextLineComparer.first('+', lines),
          lines);
    }
    if (found.isEmpty()) {
      String leftOrder = String.join(", ", leftFields.keySet());
      String rightOrder = String.join(", ", rightFields.keySet());
      if (!leftOrder.equals(rightOrder)) {
        found.add("field order", leftOrder, rightOrder);
      }
    }
    return found.list("fields");
  }

  /// The values by the field's name in the usual spelling, in the order of the first of each.
  private static Map<String, List<String>> fields(byte[] content) {
    Map<String, List<String>> fields = new LinkedHashMap<>();
    for (PackageMetadataHeaders.Field field : PackageMetadataHeaders.parse(content).fields()) {
      fields
          .computeIfAbsent(spelling(field.name()), _ -> new ArrayList<>())
          .add(field.value().strip());
    }
    return fields;
  }

  /// Such as `Requires-Dist`, however it is written.
  private static String spelling(String name) {
    return WORD.matcher(name.toLowerCase(Locale.ROOT))
        .replaceAll(start -> start.group().toUpperCase(Locale.ROOT))
        .replace("Url", "URL");
  }

  private static void field(
      String place, List<String> left, List<String> right, PerFileDifferenceCollector found) {
    if (left.equals(right)) {
      return;
    }
    List<String> removed = without(left, right);
    List<String> added = without(right, left);
    if (left.size() > 1 || right.size() > 1) {
      if (removed.isEmpty() && added.isEmpty()) {
        List<String> same = List.of("the same values in another order");
        found.add(place, String.join(", ", left), String.join(", ", right), same);
      } else {
        found.add(place, removed, added);
      }
      return;
    }
    String leftValue = String.join("", left);
    String rightValue = String.join("", right);
    boolean several = leftValue.contains("\n") || rightValue.contains("\n");
    found.add(
        place,
        leftValue,
        rightValue,
        several ? TextLineComparer.diff(leftValue, rightValue) : List.of());
  }

  /// What is left of some values once each of others has taken one that is equal.
  private static List<String> without(List<String> values, List<String> others) {
    Map<String, Integer> counts = new LinkedHashMap<>();
    others.forEach(other -> counts.merge(other, 1, Integer::sum));
    return values.stream().filter(value -> counts.merge(value, -1, Integer::sum) < 0).toList();
  }

  private static String body(String text) {
    String[] parts = text.split("\r?\n\r?\n", 2);
    return parts.length > 1 ? parts[1] : "";
  }
}
