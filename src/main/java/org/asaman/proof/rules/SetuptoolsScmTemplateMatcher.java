package org.asaman.proof.rules;

import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.asaman.proof.model.FileExecutionRisk;
import org.asaman.proof.project.PredictedWheelContents;
import org.asaman.proof.tree.ArchiveMemberPaths;

/// Fills in a project's template for its version file, as setuptools-scm does.
final class SetuptoolsScmTemplateMatcher {
  private static final int MOST_CHARACTERS = 8192;
  private static final Pattern FIELD = Pattern.compile("\\{\\{|}}|\\{[^{}]*}|[{}]");
  private static final Pattern PART = Pattern.compile("(?<=\\+).+|[a-z]*\\d+!?");

  private SetuptoolsScmTemplateMatcher() {}

  /// Whether a file is the trusted template for its path, with the release's version.
  static boolean gives(PublishedAndExpectedFileTrees sides, String path) {
    PredictedWheelContents plan = sides.project().plan();
    Optional<String> template =
        (sides.link == FileTreeComparisonKind.SOURCE
                ? Optional.of(path)
                : plan.source(path).filter(_ -> sides.expected.has(path) || plan.owns(path)))
            .flatMap(plan::versionTemplate)
            .filter(text -> text.length() <= MOST_CHARACTERS);
    if (template.isEmpty() || sides.shadows(path) || FileExecutionRisk.mayRunAtStart(path)) {
      return false;
    }
    String version = sides.release().version().toString();
    List<String> forms =
        tuples(version).flatMap(tuple -> fill(template.get(), version, tuple).stream()).toList();
    // Settings can hold a template that no build uses. So it replaces only a file that it has
    // written.
    return forms.contains(sides.found.text(path))
        && (sides.expected.has(path)
            ? forms.contains(sides.expected.text(path))
            : sides.link != FileTreeComparisonKind.REBUILD
                && ArchiveMemberPaths.name(path).toLowerCase(Locale.ROOT).contains("version"));
  }

  static boolean isTuple(String version, String text) {
    return tuples(version).map(SetuptoolsScmTemplateMatcher::literal).anyMatch(text::equals);
  }

  /// Older releases leave out the epoch, and the numbers of a pre-release and a post-release.
  private static Stream<List<String>> tuples(String version) {
    return Stream.of(
            version,
            version.replaceFirst(
                "^(?:\\d+!)?([\\d.]*\\d)(?:(?:a|b|rc)\\d+)?(?:\\.post\\d+)?", "$1"))
        .map(text -> PART.matcher(text).results().map(MatchResult::group).toList());
  }

  /// Empty if a field needs more than the version, such as the repository.
  private static Optional<String> fill(String template, String version, List<String> tuple) {
    Map<String, String> fields =
        new HashMap<>(
            Map.of(
                "{{",
                "{",
                "}}",
                "}",
                "{version}",
                version,
                "{version!r}",
                "'" + version + "'",
                "{version_tuple}",
                literal(tuple),
                "{version_tuple!r}",
                literal(tuple)));
    for (int i = 0; i < tuple.size(); i++) {
      fields.put("{version_tuple[" + i + "]}", tuple.get(i));
      fields.put("{version_tuple[" + i + "]!r}", literal(tuple.get(i)));
    }
    return FIELD.matcher(template).results().map(MatchResult::group).allMatch(fields::containsKey)
        ? Optional.of(
            FIELD.matcher(template).replaceAll(field -> fields.getOrDefault(field.group(), "")))
        : Optional.empty();
  }

  private static String literal(List<String> tuple) {
    return tuple.stream()
        .map(SetuptoolsScmTemplateMatcher::literal)
        .collect(Collectors.joining(", ", "(", tuple.size() == 1 ? ",)" : ")"));
  }

  private static String literal(String part) {
    return part.matches("\\d+") ? part : "'" + part + "'";
  }
}
