package org.asaman.engine.host.concurrent;

import java.util.Optional;
import java.util.stream.Stream;
import org.asaman.engine.service.event.Event;
import org.asaman.engine.service.event.Listener;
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
  public static <T> ValueOrProblem<T> of(String subject, Listener listener, Step<T> step)
      throws InterruptedException {
    try {
      return new ValueOrProblem<>(Optional.of(step.run()), Optional.empty());
    } catch (AsamanException e) {
      listener.on(new Event.Finished(subject, Event.Outcome.FAILED, ""));
      return new ValueOrProblem<>(Optional.empty(), Optional.of(e.problem()));
    } catch (OutOfMemoryError _) {
      listener.on(new Event.Finished(subject, Event.Outcome.FAILED, ""));
      return new ValueOrProblem<>(Optional.empty(), Optional.of(Problem.tooLarge(subject)));
    }
  }

  /// Throws every problem at once, if there is any.
  public static void requireAll(Stream<? extends ValueOrProblem<?>> results) {
    AsamanException.throwIfAny(results.flatMap(result -> result.problem().stream()).toList());
  }
}
