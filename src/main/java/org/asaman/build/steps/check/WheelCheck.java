package org.asaman.build.steps.check;

import java.util.Optional;
import org.asaman.formats.problem.Problem;
import org.asaman.host.event.ProgressListener;

/// A check that runs on each wheel. One instance checks all wheels of a run, so it can print a
/// single message about several of them. [NewWheelChecker] calls it from several threads.
///
/// @param <W> the type that describes the wheel at this check's [WheelCheckStage], such as
///   [NewWheel]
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
