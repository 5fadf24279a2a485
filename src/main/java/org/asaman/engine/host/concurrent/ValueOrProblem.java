package org.asaman.engine.host.concurrent;

import java.util.Optional;
import java.util.stream.Stream;
import org.asaman.engine.service.event.ProgressEvent;
import org.asaman.engine.service.event.ProgressListener;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.Problem;

/// What one step of a run gave, or the problem that there is in its place.
public record ValueOrProblem<T>(Optional<T> value, Optional<Problem> problem) {

  /// One step's work.
  public interface Step<T> {
    T run() throws InterruptedException;
  }

  /// Runs a step of a subject; says that the subject failed if it does. A bug, or an interruption,
  /// ends more than the step.
  public static <T> ValueOrProblem<T> of(String subject, ProgressListener listener, Step<T> step)
      throws InterruptedException {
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

  /// Throws every problem at once, if there is any.
  public static void requireAll(Stream<? extends ValueOrProblem<?>> results) {
    AsamanException.throwIfAny(results.flatMap(result -> result.problem().stream()).toList());
  }
}
