package org.asaman.check.rules;

import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.asaman.check.buildsystem.StaticallyAnalyzedProject;
import org.asaman.check.compare.filetree.FileTree;
import org.asaman.formats.archive.ArchiveMemberPaths;
import org.asaman.formats.requirements.Version;

/// Finds the values that a rule has let a build fill in, and that the commit does not have. The
/// rule shows that such a value is no code, but not that it is the right one.
///
/// @param project the project in the commit
public record FilledValueFinder(StaticallyAnalyzedProject project, String commitId) {
  private static final Pattern LITERAL_PATTERN =
      Pattern.compile("\"[^\"]*+\"|'[^']*+'|\\b(\\d[\\w.]*+|True\\b|False\\b|None\\b)");

  /// Matches a version, a date or a commit ID.
  private static final Pattern STAMP_PATTERN =
      Pattern.compile("[\\p{XDigit}.:+ TZUgv-]*+|(\\d[\\d.]*+)?(rc|post|dev)\\d*+|final|None");

  /// Returns the lines with such a value, by path.
  ///
  /// @param ruleNames the rule that explains each file
  public Map<String, List<String>> findLines(FileTree published, Map<String, String> ruleNames) {
    Map<String, List<String>> lines = new HashMap<>();
    ruleNames.forEach((path, rule) -> {
      if (rule.equals(AllowTemplateGeneratedFileRule.NAME)) {
        lines.put(path, findInTemplate(path, readText(published, path)));
      } else if (rule.equals(AllowVersionConstantsModuleRule.NAME)) {
        lines.put(path, findInConstants(path, readText(published, path)));
      }
    });
    return lines;
  }

  private static String readText(FileTree files, String path) {
    return Optional.ofNullable(AllowTemplateGeneratedFileRule.readText(files, path)).orElse("");
  }

  private Stream<String> readSourcesNamed(String fileName) {
    return project.files().paths().stream()
        .filter(source -> ArchiveMemberPaths.fileName(source).equals(fileName))
        .map(source -> readText(project.files(), source));
  }

  private List<String> findInTemplate(String path, String text) {
    return readSourcesNamed(ArchiveMemberPaths.fileName(path) + ".in")
        .flatMap(template -> AllowTemplateGeneratedFileRule.findValues(template, text).stream())
        .map(values ->
            values.entrySet().stream()
                .map(value -> Map.entry(findLine(text, value.getKey()), value.getValue()))
                .filter(value -> !isInCommit(value.getValue(), value.getKey()))
                .map(Map.Entry::getKey)
                .toList())
        .min(Comparator.comparingInt(List::size))
        .orElseGet(() -> text.lines().toList());
  }

  private static String findLine(String text, int offset) {
    return text.substring(
        text.lastIndexOf('\n', offset - 1) + 1, (text + "\n").indexOf('\n', offset));
  }

  private List<String> findInConstants(String path, String text) {
    Set<String> committed =
        readSourcesNamed(ArchiveMemberPaths.fileName(path))
            .flatMap(String::lines)
            .collect(Collectors.toSet());
    return text.lines()
        .filter(line -> !committed.contains(line) && !line.matches("\\s*(#.*|__all__\\b[^;]*)?"))
        .filter(line ->
            !isPlainAssignment(line)
                || !LITERAL_PATTERN
                    .matcher(line)
                    .results()
                    .map(MatchResult::group)
                    .allMatch(value -> isInCommit(value, line)))
        .toList();
  }

  /// Whether the line is one whole statement that has a literal, or only gives a stamp another
  /// name.
  private static boolean isPlainAssignment(String line) {
    String code = LITERAL_PATTERN.matcher(line).replaceAll("0");
    return code.matches(
            "0|from [\\w ,]+|\\w+(: [^=;]+)?( ?= ?\\w+)*? ?= ?(0|\\(0(, ?0)*,?\\)) *(#.*)?")
        || Stream.of(code.split("=", -1))
            .map(String::strip)
            .allMatch(
                AllowVersionConstantsModuleRule.BUILD_INFO_VARIABLE_PATTERN.asMatchPredicate());
  }

  /// Whether the value is the release's version, a stamp in a variable such as `git_hash`, or a
  /// string of the commit's build settings.
  private boolean isInCommit(String literal, String line) {
    String value = literal.replaceAll("^[\"']|[\"']$", "");
    String name = line.replaceFirst("^\\W*(\\w*).*", "$1");
    if (Version.tryParse(value).filter(project.release().version()::equals).isPresent()
        || (value.length() >= 7 && commitId.startsWith(value))
        || (AllowVersionConstantsModuleRule.BUILD_INFO_VARIABLE_PATTERN.matcher(name).matches()
            && STAMP_PATTERN.matcher(value).matches())) {
      return true;
    }
    return !value.isEmpty()
        && Stream.concat(
                project.settingsPaths().stream(), project.buildScripts().entryScripts().stream())
            .map(project.files()::readText)
            .anyMatch(
                script -> script.contains('"' + value + '"') || script.contains("'" + value + "'"));
  }
}
