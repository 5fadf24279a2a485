package org.asaman.apps.report;

import java.util.Collection;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import org.asaman.formats.resource.ClasspathResources;
import tools.jackson.core.type.TypeReference;
import tools.jackson.databind.json.JsonMapper;

/// The explanation and advice for one type of verification finding. Reports embed this text,
/// because the manual has no stable URL to link to.
///
/// The text comes from `rules.json`, which is also the source of `docs/rules.md`.
record FindingTypeDocumentation(String group, String meaning, String example, String advice) {
  private static final class LazyHolder {
    static final Map<String, FindingTypeDocumentation> DOCUMENTATION_BY_ID =
        JsonMapper.shared()
            .readValue(
                readRulesJson(), new TypeReference<Map<String, FindingTypeDocumentation>>() {});
  }

  static String readRulesJson() {
    return ClasspathResources.text("apps/report/rules.json");
  }

  static Optional<FindingTypeDocumentation> findById(String id) {
    return Optional.ofNullable(LazyHolder.DOCUMENTATION_BY_ID.get(id));
  }

  static String formatManualLink(String id) {
    return "docs/rules.md#" + id;
  }

  static String formatManualLinks(Collection<String> ids) {
    return ids.stream()
        .map(FindingTypeDocumentation::formatManualLink)
        .collect(Collectors.joining(", "));
  }

  String meaningAndAdvice() {
    return meaning + " " + advice;
  }
}
