package org.asaman.host.concurrent;

import java.util.Optional;
import java.util.stream.Stream;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.Problem;
import org.asaman.host.event.ProgressEvent;
import org.asaman.host.event.ProgressListener;

/// The result of a step that may fail: either its value or the [Problem] that occurred.
public record ValueOrProblem<T>(Optional<T> value, Optional<Problem> problem) {

  public interface Step<T> {
    T run() throws InterruptedException;
  }

  /// Runs `step`, and returns either its value or its error. Catches only [AsamanException] and
  /// [OutOfMemoryError]. Bugs and interrupts propagate, because they must stop the caller too.
  ///
  /// @param subject the name to report to the listener if the step fails, such as `numpy 2.0`
  public static <T> ValueOrProblem<T> capture(
      String subject, ProgressListener listener, Step<T> step) throws InterruptedException {
    try {
      return new ValueOrProblem<>(Optional.of(step.run()), Optional.empty());
    } catch (AsamanException e) {
      listener.onEvent(new ProgressEvent.Finished(subject, ProgressEvent.Outcome.FAILED, ""));
      return new ValueOrProblem<>(Optional.empty(), Optional.of(e.problem()));
    } catch (OutOfMemoryError _) {
      listener.onEvent(new ProgressEvent.Finished(subject, ProgressEvent.Outcome.FAILED, ""));
      return new ValueOrProblem<>(Optional.empty(), Optional.of(Problem.tooLarge(subject)));
    }
  }

  /// Throws one exception that lists the problems of all failed results, if there are any.
  public static void throwIfAnyFailed(Stream<? extends ValueOrProblem<?>> results) {
    AsamanException.throwIfAny(results.flatMap(result -> result.problem().stream()).toList());
  }
}
