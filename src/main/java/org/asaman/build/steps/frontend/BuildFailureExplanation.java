package org.asaman.build.steps.frontend;

import java.util.ArrayList;
import java.util.List;
import java.util.OptionalInt;
import java.util.TreeSet;
import java.util.regex.Matcher;

/// An excerpt from a failed build's log, with a hint on how to fix the failure if its cause is
/// recognized.
///
/// @param sourceIncomplete true if the build looked for a file that its source lacks
public record BuildFailureExplanation(
    List<String> lines, BuildFailureHint hint, boolean sourceIncomplete) {

  /// Only this many characters at the end of a log are scanned, plus the line of the error that
  /// stopped the build. Huge build output could otherwise keep the regular expressions running for
  /// hours.
  private static final int MAX_SCANNED_CHARS = 1 << 20;

  /// Searches a build log for a known error, such as a missing header. Returns a suggested fix and
  /// a log excerpt without terminal escape sequences.
  ///
  /// If several errors match, prefers one whose fix is not yet in the user's settings.
  static BuildFailureExplanation fromLog(String text, BuildFixAdvisor advisor) {
    BuildLog log = BuildLog.parse(text);
    List<String> lines = log.lines();
    List<Integer> scannedLines = selectLines(log);
    List<BuildFailureExplanation> fallbacks = new ArrayList<>();
    for (BuildFailurePattern pattern : BuildFailurePattern.ALL) {
      for (int index : scannedLines) {
        String nextLine =
            index + 1 < lines.size() && !log.isIgnorableError(index + 1)
                ? " " + lines.get(index + 1).strip()
                : "";
        Matcher matcher = pattern.regex().matcher(lines.get(index) + nextLine);
        if ((pattern.isLoose() && log.isBeforeFailedStep(index)) || !matcher.find()) {
          continue;
        }
        BuildFailureHint hint = pattern.createHint(matcher, lines, index, advisor);
        if (hint.equals(BuildFailureHint.UNKNOWN)) {
          continue;
        }
        BuildFailureExplanation explanation =
            new BuildFailureExplanation(
                log.excerpt(OptionalInt.of(index)), hint, pattern.isMissingFile());
        if (!hint.isAlreadyApplied()) {
          return explanation;
        }
        fallbacks.add(explanation);
        break;
      }
    }
    return fallbacks.isEmpty()
        ? new BuildFailureExplanation(
            log.excerpt(OptionalInt.empty()),
            BuildFailureHint.UNKNOWN,
            /* sourceIncomplete= */ false)
        : fallbacks.getFirst();
  }

  /// Returns the indexes of the lines to scan, last line first, because the last match is closest
  /// to the failure.
  private static List<Integer> selectLines(BuildLog log) {
    TreeSet<Integer> indexes = new TreeSet<>();
    log.firstError().ifPresent(indexes::add);
    int chars = 0;
    for (int index = log.lines().size() - 1; index >= 0 && chars < MAX_SCANNED_CHARS; index--) {
      chars += log.lines().get(index).length() + 1;
      if (!log.isIgnorableError(index)) {
        indexes.add(index);
      }
    }
    return List.copyOf(indexes.reversed());
  }
}
