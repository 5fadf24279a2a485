package org.asaman.apps.report;

import java.util.Collection;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import org.asaman.formats.resource.ClasspathResources;
import tools.jackson.core.type.TypeReference;
import tools.jackson.databind.json.JsonMapper;

/// What a rule or cause means, and what to do. `tools/rules` writes docs/rules.md from the same
/// file. The manual has no fixed address, so reports carry the text and name its place.
record FindingTypeDocumentation(String group, String meaning, String example, String advice) {
  private static final class Loaded {
    static final Map<String, FindingTypeDocumentation> ALL =
        JsonMapper.shared()
            .readValue(json(), new TypeReference<Map<String, FindingTypeDocumentation>>() {});
  }

  static String json() {
    return ClasspathResources.text("apps/report/rules.json");
  }

  static Optional<FindingTypeDocumentation> of(String id) {
    return Optional.ofNullable(Loaded.ALL.get(id));
  }

  static String link(String id) {
    return "docs/rules.md#" + id;
  }

  static String links(Collection<String> ids) {
    return "In asaman's manual: "
        + ids.stream().map(FindingTypeDocumentation::link).collect(Collectors.joining(", "));
  }

  String text() {
    return meaning + " " + advice;
  }
}
