package org.asaman.check.result;

import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.asaman.formats.problem.DisplayTextSanitizer;
import org.asaman.gate.facts.ArchiveDifference;
import org.asaman.gate.facts.FileExecutionRisk;
import org.asaman.gate.facts.FileTextExcerpt;
import org.asaman.gate.facts.FindingCategory;
import org.asaman.gate.facts.FindingType;
import org.asaman.gate.facts.VerificationFinding;
import org.asaman.gate.facts.VerificationFindingDetail;

/// Selects the most relevant lines of a differing file, to show as a short preview in reports.
public final class DiffPreviewSelector {
  /// The maximum number of lines in the JSON report's preview of one differing file.
  public static final int MAX_LINES_IN_JSON = 6;

  private static final int MAX_LINE_CHARS = 200;
  private static final Pattern DOCSTRING_START_PATTERN =
      Pattern.compile("(?s)\\s*[ru]?(\"{3}|'{3})(.*)");
  private static final Pattern C_STYLE_SOURCE_PATTERN =
      Pattern.compile("(?is).*\\.([cm]?js|[jt]sx?|s?css|[ch](pp|xx)?|cc|rs|java|go)");

  private static final Pattern IMPORT_LINE_PATTERN =
      Pattern.compile("\\s*(from [\\w.]+ )?import [\\w., (*]+|\\s*(\\w+,|[)\\]}],?)\\s*");
  private static final Pattern RISKY_CALL_PATTERN =
      Pattern.compile(
          "\\b((exec\\w*|eval|__(lazy_)?import__|system|[pP]open|urlopen|b64decode|CDLL)\\(|(subprocess|socket|marshal|requests)\\.\\w)");

  private DiffPreviewSelector() {}

  /// A preview line, truncated for display.
  ///
  /// @param published true if the line comes from the published file, false if the line comes from
  ///   the source
  public record Line(boolean published, String text) {}

  /// Returns up to `maxLines` preview lines: a diff for a changed file, or code lines for an added
  /// file.
  public static List<Line> selectLines(VerificationFinding finding, int maxLines) {
    if (finding.isMinor()) {
      return selectLines(finding.escalateMinor(), maxLines);
    }
    if (finding.newBehavior().isPresent()) {
      return List.of(new Line(true, finding.newBehavior().get().code()));
    }
    List<String> removedLines = findDiffLinesWithPrefix(finding, "+");
    List<String> addedLines = preferCodeLines(findPublishedOnlyLines(finding));
    int sourceLineCount =
        Math.min(removedLines.size(), Math.max(maxLines / 2, maxLines - addedLines.size()));
    return Stream.concat(
            preferCodeLines(removedLines).stream()
                .limit(sourceLineCount)
                .map(line -> toPreviewLine(false, line)),
            selectRiskiestLines(
                    addedLines,
                    maxLines - sourceLineCount,
                    !finding.existsInReference()
                        && finding.executionRisk() != FileExecutionRisk.STARTUP)
                .map(line -> toPreviewLine(true, line)))
        .toList();
  }

  /// Returns up to `maxLines` lines in their original order, preferring lines that execute code or
  /// access the network.
  ///
  /// @param rankImportsLast true to pick `import` lines only when no other lines are left
  private static Stream<String> selectRiskiestLines(
      List<String> lines, int maxLines, boolean rankImportsLast) {
    int[] ranks =
        lines.stream()
            .map(line -> toPreviewLine(true, line).text())
            .mapToInt(line ->
                RISKY_CALL_PATTERN.matcher(line).find()
                    ? 0
                    : rankImportsLast && IMPORT_LINE_PATTERN.matcher(line).matches() ? 2 : 1)
            .toArray();
    return IntStream.range(0, ranks.length)
        .boxed()
        .sorted(Comparator.comparingInt(i -> ranks[i]))
        .limit(maxLines)
        .sorted()
        .map(lines::get);
  }

  /// Truncates a line for display. Long runs of spaces are collapsed first, so that an attacker
  /// cannot hide code behind padding.
  private static Line toPreviewLine(boolean published, String text) {
    return new Line(
        published,
        DisplayTextSanitizer.truncate(
            text.replace("\t", "    ").replaceAll(" {25,}", " ... "), MAX_LINE_CHARS));
  }

  private static List<String> preferCodeLines(List<String> lines) {
    List<String> codeLines =
        lines.stream().filter(line -> !line.isBlank() && !line.strip().startsWith("#")).toList();
    return codeLines.isEmpty()
        ? lines.stream().filter(line -> !line.isBlank()).toList()
        : codeLines;
  }

  private static List<String> findPublishedOnlyLines(VerificationFinding finding) {
    Optional<String> addedLine =
        finding
            .detailText(VerificationFindingDetail.AddedLine.class)
            .filter(_ -> finding.type() != FindingType.NOT_IN_COMMIT);
    boolean isUnrecognizedInstalledFile =
        finding.type() == FindingType.INSTALLED_LAUNCHER
            || finding.type() == FindingType.INSTALLED_OWN_FILE;
    if (finding.type() == FindingType.INSTALLED_CHANGED
        || (isUnrecognizedInstalledFile && addedLine.isPresent())) {
      return addedLine.stream().toList();
    }
    if (finding.category() != FindingCategory.NOT_IN_SDIST
        && !(finding.type() == FindingType.NOT_BUILT_FROM_COMMIT && !finding.existsInReference())
        && finding.type() != FindingType.INSTALLED_STRAY
        && !(finding.type() == FindingType.NEW_IN_UPDATE && finding.excerpt().isPresent())
        && !isUnrecognizedInstalledFile) {
      return findDiffLinesWithPrefix(finding, "-");
    }
    List<String> bodyLines =
        skipFileHeader(
            finding.path(), finding.excerpt().map(FileTextExcerpt::lines).orElse(List.of()));

    Predicate<String> isAddedLine = line -> addedLine.equals(Optional.of(line.strip()));
    // Show the added line first. `addedLine` is stripped, so prefer its copy in `bodyLines`, which
    // is still indented.
    return Stream.concat(
            bodyLines.stream().filter(isAddedLine).findFirst().or(() -> addedLine).stream(),
            bodyLines.stream().filter(isAddedLine.negate()))
        .toList();
  }

  private static List<String> findDiffLinesWithPrefix(
      VerificationFinding finding, String diffPrefix) {
    return switch (finding.category()) {
      case OTHER_CODE, ENTRY_POINTS, REQUIREMENTS, LESS ->
          findChangedLines(finding)
              .filter(line -> line.startsWith(diffPrefix))
              .map(line -> line.substring(1).stripTrailing())
              .toList();
      default -> List.of();
    };
  }

  /// Returns the non-blank lines of the finding's diff. Lines from the published file start with
  /// `-`, and lines from the source or rebuild start with `+`.
  public static Stream<String> findChangedLines(VerificationFinding finding) {
    return VerificationFinding.toDiffLines(
            finding.differences().stream()
                .filter(difference ->
                    difference.kind() == ArchiveDifference.Kind.TEXT
                        || !difference.lines().isEmpty())
                .toList())
        .stream()
        .filter(line -> !line.substring(1).isBlank());
  }

  /// Returns the file's lines from the first line of code onward, skipping leading comments and
  /// docstrings.
  private static List<String> skipFileHeader(String path, List<String> lines) {
    boolean isPython = path.endsWith(".py") || path.endsWith(".pyi");
    boolean usesCStyleComments = C_STYLE_SOURCE_PATTERN.matcher(path).matches();
    String closingDelimiter = "";
    for (int i = 0; i < lines.size(); i++) {
      String line = lines.get(i).strip();
      Matcher docstringMatcher = DOCSTRING_START_PATTERN.matcher(line);
      if (closingDelimiter.isEmpty()) {
        if (isPython && docstringMatcher.matches()) {
          closingDelimiter = docstringMatcher.group(1);
          line = docstringMatcher.group(2);
        } else if (usesCStyleComments && line.startsWith("/*")) {
          closingDelimiter = "*/";
          line = line.substring(2);
        } else if (!line.isEmpty()
            && !line.startsWith(usesCStyleComments ? "//" : "#")
            && !line.matches("from __future__ import [\\w, ]+")) {
          return lines.subList(i, lines.size());
        }
      }
      int delimiterIndex = closingDelimiter.isEmpty() ? -1 : line.indexOf(closingDelimiter);
      if (delimiterIndex >= 0 && delimiterIndex + closingDelimiter.length() < line.length()) {
        return lines.subList(i, lines.size());
      }
      closingDelimiter = delimiterIndex >= 0 ? "" : closingDelimiter;
    }
    return lines;
  }
}
