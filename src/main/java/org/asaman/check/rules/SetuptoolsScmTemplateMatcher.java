package org.asaman.check.rules;

import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.asaman.check.buildsystem.PredictedWheelContents;
import org.asaman.formats.archive.ArchiveMemberPaths;
import org.asaman.formats.wheel.FileKind;

/// Checks that a generated file such as `_version.py` matches the template in the project's
/// setuptools-scm settings.
final class SetuptoolsScmTemplateMatcher {
  private static final int MAX_TEMPLATE_CHARS = 8192;
  private static final Pattern FORMAT_FIELD_PATTERN = Pattern.compile("\\{\\{|}}|\\{[^{}]*}|[{}]");
  private static final Pattern VERSION_COMPONENT_PATTERN =
      Pattern.compile("(?<=\\+).+|[a-z]*\\d+!?");

  private SetuptoolsScmTemplateMatcher() {}

  /// Returns true if the published file at `path`, such as `_version.py`, equals the project's
  /// setuptools-scm template with the version filled in.
  static boolean matchesRenderedTemplate(PublishedAndExpectedFileTrees trees, String path) {
    PredictedWheelContents predictedContents = trees.prediction();
    Optional<String> template =
        (trees.isSdist()
                ? Optional.of(path)
                : predictedContents
                    .findSourcePath(path)
                    .filter(_ ->
                        trees.expected.hasFile(path)
                            || predictedContents.isInstalledPathInPackage(path)))
            .flatMap(predictedContents::findVersionTemplate)
            .filter(text -> text.length() <= MAX_TEMPLATE_CHARS);
    if (template.isEmpty()
        || trees.shadowsModuleOrPackage(path)
        || FileKind.mayRunAtPythonStartup(path)) {
      return false;
    }
    String version = trees.release().version().toString();
    List<String> renderedTexts =
        computeVersionTuples(version)
            .flatMap(versionTuple -> renderTemplate(template.get(), version, versionTuple).stream())
            .toList();
    // The configuration may contain a template that no build uses. So if the expected file exists,
    // that file must match the template too.
    return renderedTexts.contains(trees.published.readText(path))
        && (trees.expected.hasFile(path)
            ? renderedTexts.contains(trees.expected.readText(path))
            : trees.comparisonKind != FileTreeComparisonKind.REBUILD
                && ArchiveMemberPaths.fileName(path).toLowerCase(Locale.ROOT).contains("version"));
  }

  static boolean matchesVersionTuple(String version, String text) {
    return computeVersionTuples(version)
        .map(SetuptoolsScmTemplateMatcher::toPythonLiteral)
        .anyMatch(text::equals);
  }

  /// Returns the two `version_tuple` values that setuptools-scm may write for a version. Older
  /// setuptools-scm releases omit the epoch, pre-release and post-release parts.
  private static Stream<List<String>> computeVersionTuples(String version) {
    return Stream.of(
            version,
            version.replaceFirst(
                "^(?:\\d+!)?([\\d.]*\\d)(?:(?:a|b|rc)\\d+)?(?:\\.post\\d+)?", "$1"))
        .map(text ->
            VERSION_COMPONENT_PATTERN.matcher(text).results().map(MatchResult::group).toList());
  }

  /// Substitutes the version into the template. Returns empty if a placeholder needs other data,
  /// such as the Git commit.
  private static Optional<String> renderTemplate(
      String template, String version, List<String> versionTuple) {
    Map<String, String> valuesByPlaceholder = new HashMap<>(Map.of("{{", "{", "}}", "}"));
    valuesByPlaceholder.put("{version}", version);
    valuesByPlaceholder.put("{version!r}", "'" + version + "'");
    valuesByPlaceholder.put("{version_tuple}", toPythonLiteral(versionTuple));
    valuesByPlaceholder.put("{version_tuple!r}", toPythonLiteral(versionTuple));
    for (int i = 0; i < versionTuple.size(); i++) {
      valuesByPlaceholder.put("{version_tuple[" + i + "]}", versionTuple.get(i));
      valuesByPlaceholder.put("{version_tuple[" + i + "]!r}", toPythonLiteral(versionTuple.get(i)));
    }
    Matcher fields = FORMAT_FIELD_PATTERN.matcher(template);
    return fields.results().map(MatchResult::group).allMatch(valuesByPlaceholder::containsKey)
        ? Optional.of(
            fields.replaceAll(field -> valuesByPlaceholder.getOrDefault(field.group(), "")))
        : Optional.empty();
  }

  private static String toPythonLiteral(List<String> versionTuple) {
    return versionTuple.stream()
        .map(SetuptoolsScmTemplateMatcher::toPythonLiteral)
        .collect(Collectors.joining(", ", "(", versionTuple.size() == 1 ? ",)" : ")"));
  }

  private static String toPythonLiteral(String component) {
    return component.matches("\\d+") ? component : "'" + component + "'";
  }
}
