package org.asaman.proof.model;

import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.asaman.formats.problem.DisplayTextSanitizer;

/// Chooses the few lines of a finding that a person should read first.
public final class FindingPreviewLineSelector {
  /// How many the JSON has, for the page.
  public static final int STORED = 6;

  private static final int WIDTH = 200;
  private static final Pattern DOCSTRING = Pattern.compile("(?s)\\s*[ru]?(\"{3}|'{3})(.*)");
  private static final Pattern C_LIKE =
      Pattern.compile("(?is).*\\.([cm]?js|[jt]sx?|s?css|[ch](pp|xx)?|cc|rs|java|go)");

  private static final Pattern IMPORT =
      Pattern.compile("\\s*(from [\\w.]+ )?import [\\w., (*]+|\\s*(\\w+,|[)\\]}],?)\\s*");
  private static final Pattern RISKY =
      Pattern.compile(
          "\\b((exec\\w*|eval|__import__|system|[pP]open|urlopen|b64decode|CDLL)\\(|(subprocess|socket|marshal|requests)\\.\\w)");

  private FindingPreviewLineSelector() {}

  /// One line, cut to a readable length.
  ///
  /// @param published whether the published file has it, and not the source
  public record Line(boolean published, String text) {}

  /// A diff of a changed file, or the code of an added one.
  public static List<Line> of(VerificationFinding finding, int count) {
    if (finding.isNote()) {
      return of(finding.counted(), count);
    }
    List<String> dropped = side(finding, "+");
    List<String> added = codeFirst(published(finding));
    int fromSource = Math.min(dropped.size(), Math.max(count / 2, count - added.size()));
    return Stream.concat(
            codeFirst(dropped).stream().limit(fromSource).map(line -> line(false, line)),
            chosen(
                    added,
                    count - fromSource,
                    !finding.expected() && finding.role() != FileExecutionRisk.STARTUP)
                .map(line -> line(true, line)))
        .toList();
  }

  /// Prefers lines that run or fetch something. They keep their order.
  private static Stream<String> chosen(List<String> lines, int count, boolean importsLast) {
    int[] ranks =
        lines.stream()
            .map(line -> line(true, line).text())
            .mapToInt(line ->
                RISKY.matcher(line).find()
                    ? 0
                    : importsLast && IMPORT.matcher(line).matches() ? 2 : 1)
            .toArray();
    return IntStream.range(0, ranks.length)
        .boxed()
        .sorted(Comparator.comparingInt(i -> ranks[i]))
        .limit(count)
        .sorted()
        .map(lines::get);
  }

  /// Padding must not push code out of sight.
  private static Line line(boolean published, String text) {
    return new Line(
        published,
        DisplayTextSanitizer.truncate(
            text.replace("\t", "    ").replaceAll(" {25,}", " ... "), WIDTH));
  }

  private static List<String> codeFirst(List<String> lines) {
    List<String> code =
        lines.stream().filter(line -> !line.isBlank() && !line.strip().startsWith("#")).toList();
    return code.isEmpty() ? lines.stream().filter(line -> !line.isBlank()).toList() : code;
  }

  private static List<String> published(VerificationFinding finding) {
    Optional<String> fact =
        finding
            .fact()
            .filter(one ->
                one instanceof FindingHeadlineDetail.AddedLine
                    && finding.rule() != FindingType.NOT_IN_COMMIT)
            .map(FindingHeadlineDetail::text);
    boolean unknownForm =
        finding.rule() == FindingType.INSTALLED_LAUNCHER
            || finding.rule() == FindingType.INSTALLED_OWN_FILE;
    if (finding.rule() == FindingType.INSTALLED_CHANGED || (unknownForm && fact.isPresent())) {
      return fact.stream().toList();
    }
    if (finding.concern() != FindingCategory.NOT_IN_SDIST
        && !(finding.rule() == FindingType.NOT_BUILT_FROM_COMMIT && !finding.expected())
        && finding.rule() != FindingType.INSTALLED_STRAY
        && !unknownForm) {
      return side(finding, "-");
    }
    List<String> text =
        afterHeader(
            finding.member(), finding.excerpt().map(FileTextExcerpt::lines).orElse(List.of()));

    return Stream.concat(
            fact.stream(), text.stream().filter(line -> !fact.equals(Optional.of(line.strip()))))
        .toList();
  }

  private static List<String> side(VerificationFinding finding, String sign) {
    return switch (finding.concern()) {
      case OTHER_CODE, ENTRY_POINTS, REQUIREMENTS, LESS ->
          changes(finding)
              .filter(line -> line.startsWith(sign))
              .map(line -> line.substring(1).strip())
              .toList();
      default -> List.of();
    };
  }

  /// The lines that only one side has: `-` for the published file, `+` for the other.
  public static Stream<String> changes(VerificationFinding finding) {
    return VerificationFinding.lines(
            finding.differences().stream()
                .filter(one -> one.kind() == ArchiveDifference.Kind.TEXT || !one.lines().isEmpty())
                .toList())
        .stream()
        .filter(line -> !line.substring(1).isBlank());
  }

  /// Skips the comments and the docstring at the start. A line with anything else on it stays.
  private static List<String> afterHeader(String path, List<String> lines) {
    boolean python = path.endsWith(".py") || path.endsWith(".pyi");
    boolean slashes = C_LIKE.matcher(path).matches();
    String closer = "";
    for (int i = 0; i < lines.size(); i++) {
      String line = lines.get(i).strip();
      Matcher docstring = DOCSTRING.matcher(line);
      if (closer.isEmpty()) {
        if (python && docstring.matches()) {
          closer = docstring.group(1);
          line = docstring.group(2);
        } else if (slashes && line.startsWith("/*")) {
          closer = "*/";
          line = line.substring(2);
        } else if (!line.isEmpty()
            && !line.startsWith(slashes ? "//" : "#")
            && !line.matches("from __future__ import [\\w, ]+")) {
          return lines.subList(i, lines.size());
        }
      }
      int end = closer.isEmpty() ? -1 : line.indexOf(closer);
      if (end >= 0 && end + closer.length() < line.length()) {
        return lines.subList(i, lines.size());
      }
      closer = end >= 0 ? "" : closer;
    }
    return lines;
  }
}
