package org.asaman.report;

import java.util.Collection;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import org.asaman.formats.resource.ClasspathResources;
import tools.jackson.core.type.TypeReference;
import tools.jackson.databind.json.JsonMapper;

/// The documentation of one type of verification finding, as shown in reports and in
/// `docs/rules.md`.
///
/// @param group the heading under which `docs/rules.md` lists this type
record FindingTypeDocumentation(String group, String meaning, String example, String advice) {
  private static final class LazyHolder {
    static final Map<String, FindingTypeDocumentation> DOCUMENTATION_BY_ID =
        JsonMapper.shared()
            .readValue(
                readRulesJson(), new TypeReference<Map<String, FindingTypeDocumentation>>() {});
  }

  static String readRulesJson() {
    // Reports embed this text, because the manual has no stable URL to link to. `docs/rules.md` is
    // generated from the same file.
    return ClasspathResources.text("report/rules.json");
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
