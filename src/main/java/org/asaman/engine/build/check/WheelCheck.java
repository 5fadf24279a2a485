package org.asaman.engine.build.check;

import java.util.Optional;
import org.asaman.engine.event.ProgressListener;
import org.asaman.formats.problem.Problem;

/// One check of a wheel. An instance gets all wheels of a run, so it can print one message about
/// several of them. The checks of [NewWheelChecker] are called from several threads.
///
/// @param <W> the wheel, with what is known about it at the check's [WheelCheckStage]
public interface WheelCheck<W> {
  /// Returns the problem that rejects the wheel, or empty if the wheel passes. Warnings and notes
  /// go to the listener.
  Optional<Problem> check(W wheel) throws InterruptedException;

  /// Returns false if the result may depend on a package that is still being built. [#check] is
  /// then postponed until after the last build. Only the [NewWheelChecker#INSTALLABLE] stage calls
  /// this.
  default boolean isReady(W wheel) throws InterruptedException {
    return true;
  }

  /// Prints the messages that this check has collected. It is called after the last wheel.
  default void finish(ProgressListener listener) throws InterruptedException {}
}
