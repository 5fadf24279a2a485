package org.asaman.engine.build.frontend;

import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;

/// An excerpt from a failed build's log, with a hint on how to fix the failure if its cause is
/// recognized.
///
/// @param sourceIncomplete true if the build looked for a file that its source lacks
public record BuildFailureExplanation(
    List<String> lines, BuildFailureHint hint, boolean sourceIncomplete) {

  private static final String CARGO_PROGRESS_PREFIX = "    Building [";
  private static final int MAX_EXCERPT_LINES = 12;

  /// Only the tail of a log is scanned, so that huge build output cannot keep the regular
  /// expressions running for hours.
  private static final int MAX_LOG_CHARS = 1 << 20;

  private static final int MAX_LINE_LENGTH = 1000;

  /// Searches the end of a build log for a known error, such as a missing header. Returns a
  /// suggested fix and a log excerpt without terminal escape sequences.
  ///
  /// If several errors match, prefers one whose fix is not yet in the user's settings.
  static BuildFailureExplanation fromLog(String log, BuildFixAdvisor advisor) {

    List<String> logLines =
        log.substring(Math.max(0, log.length() - MAX_LOG_CHARS))
            .lines()
            .map(line -> line.substring(0, Math.min(line.length(), MAX_LINE_LENGTH)))
            .map(line -> line.replaceAll("\u001b\\[[0-9;?]*[ -/]*[@-~]", "").stripTrailing())
            .filter(line -> !line.isEmpty() && !line.startsWith(CARGO_PROGRESS_PREFIX))
            .toList();
    List<BuildFailureExplanation> fallbacks = new ArrayList<>();
    for (BuildFailurePattern pattern : BuildFailurePattern.ALL) {
      // Search backwards, because the last matching line is closest to the failure.
      for (int lineIndex = logLines.size() - 1; lineIndex >= 0; lineIndex--) {
        String nextLine =
            lineIndex + 1 < logLines.size() ? " " + logLines.get(lineIndex + 1).strip() : "";
        Matcher matcher = pattern.regex().matcher(logLines.get(lineIndex) + nextLine);
        if (matcher.find()) {
          BuildFailureExplanation explanation =
              new BuildFailureExplanation(
                  excerpt(logLines, lineIndex),
                  pattern.createHint(matcher, logLines, lineIndex, advisor),
                  pattern.isMissingFile());
          if (explanation.hint().equals(BuildFailureHint.UNKNOWN)) {
            break;
          }
          if (!explanation.hint().isAlreadyApplied()) {
            return explanation;
          }
          fallbacks.add(explanation);
          break;
        }
      }
    }
    return fallbacks.isEmpty()
        ? new BuildFailureExplanation(
            excerpt(logLines, logLines.size()),
            BuildFailureHint.UNKNOWN,
            /* sourceIncomplete= */ false)
        : fallbacks.getFirst();
  }

  /// Returns the log lines to show to the user, normally the last ones. If the error at
  /// `causeIndex` is further up, the excerpt starts there instead.
  private static List<String> excerpt(List<String> log, int causeIndex) {
    int start = Math.max(0, Math.min(causeIndex, log.size() - MAX_EXCERPT_LINES));
    return log.subList(start, Math.min(log.size(), start + MAX_EXCERPT_LINES));
  }
}
