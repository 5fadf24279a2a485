package org.asaman.formats.wheel;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.problem.Message;
import org.asaman.formats.problem.Problem;
import org.asaman.formats.problem.ProblemFormatter;

/// Collects the validation errors of one wheel, so that they are reported together.
final class WheelErrorCollector {
  /// Limits the output, because a malicious wheel can have an error in every entry.
  private static final int MAX_ERRORS = 20;

  private final String wheel;
  private final List<Problem> problems = new ArrayList<>();
  private int omittedCount;

  WheelErrorCollector(String wheel) {
    this.wheel = wheel;
  }

  void add(String member, String message) {
    if (problems.size() < MAX_ERRORS) {
      problems.add(new Problem.BadWheel(wheel, member, message));
    } else {
      omittedCount++;
    }
  }

  void addIf(boolean condition, String member, String message) {
    if (condition) {
      add(member, message);
    }
  }

  void throwIfAny() {
    if (omittedCount > 0) {
      Message explanation =
          Message.of(
              wheel + " has " + ProblemFormatter.pluralize(omittedCount, "more error"),
              Hint.of("fix or report the " + MAX_ERRORS + " errors above first"));
      problems.add(
          new Problem.BadWheel(
              wheel, "", "is wrong in " + omittedCount + " more places", Optional.of(explanation)));
    }
    AsamanException.throwIfAny(problems);
  }
}
