package org.asaman.engine.build.frontend;

import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;

/// The lines of a build's log that explain its failure, and what to do where the cause is a known
/// one.
public record BuildFailureExplanation(List<String> lines, BuildFailureHint hint) {

  private static final String CARGO_BAR = "    Building [";
  private static final int LINES = 12;

  /// As much as is looked at: what a build prints must not make the patterns run for hours.
  private static final int TAIL = 1 << 20;

  private static final int WIDTH = 1000;

  /// Reads the explanation off the end of a log; terminal control sequences are dropped.
  static BuildFailureExplanation of(String log, BuildFixAdvisor advisor) {

    List<String> all =
        log.substring(Math.max(0, log.length() - TAIL))
            .lines()
            .map(line -> line.substring(0, Math.min(line.length(), WIDTH)))
            .map(line -> line.replaceAll("\u001b\\[[0-9;?]*[ -/]*[@-~]", "").stripTrailing())
            .filter(line -> !line.isEmpty() && !line.startsWith(CARGO_BAR))
            .toList();
    List<BuildFailureExplanation> followed = new ArrayList<>();
    for (BuildFailurePattern cause : BuildFailurePattern.ALL) {
      // From the end: the last line that matches is nearest to the failure.
      for (int at = all.size() - 1; at >= 0; at--) {
        String next = at + 1 < all.size() ? " " + all.get(at + 1).strip() : "";
        Matcher match = cause.line().matcher(all.get(at) + next);
        if (match.find()) {
          BuildFailureExplanation found =
              new BuildFailureExplanation(shown(all, at), cause.hint(match, all, at, advisor));
          if (!found.hint().followed()) {
            return found;
          }
          followed.add(found);
          break;
        }
      }
    }
    return followed.isEmpty()
        ? new BuildFailureExplanation(shown(all, all.size()), BuildFailureHint.of(""))
        : followed.getFirst();
  }

  /// The end of the log; from further above where the cause is there.
  private static List<String> shown(List<String> log, int cause) {
    int from = Math.max(0, Math.min(cause, log.size() - LINES));
    return log.subList(from, Math.min(log.size(), from + LINES));
  }
}
