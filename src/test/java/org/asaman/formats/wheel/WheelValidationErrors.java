package org.asaman.formats.wheel;

import static org.assertj.core.api.Assertions.catchThrowableOfType;

import java.nio.file.Path;
import java.util.List;
import org.asaman.formats.archive.ArchiveLimits;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.Problem;

/// Validates a wheel and returns its errors as strings for assertions, such as `demo/a.py: is not
/// listed in RECORD`.
final class WheelValidationErrors {
  private WheelValidationErrors() {}

  static List<String> collect(Path wheel) {
    AsamanException exception =
        catchThrowableOfType(
            AsamanException.class, () -> ValidatedWheel.open(wheel, ArchiveLimits.DEFAULT).close());
    if (exception == null) {
      return List.of();
    }
    return flatten(exception.problem()).stream().map(problem -> format(wheel, problem)).toList();
  }

  private static List<Problem> flatten(Problem problem) {
    return problem instanceof Problem.Multiple(List<Problem> problems)
        ? problems
        : List.of(problem);
  }

  private static String format(Path wheel, Problem problem) {
    if (problem instanceof Problem.BadWheel(String name, String member, String message, _)
        && name.equals(wheel.toString())) {
      return member.isEmpty() ? message : member + ": " + message;
    }
    throw new AssertionError("not a refusal of " + wheel + ": " + problem);
  }
}
