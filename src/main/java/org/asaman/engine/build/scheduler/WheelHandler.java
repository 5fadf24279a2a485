package org.asaman.engine.build.scheduler;

import java.util.Optional;
import org.asaman.engine.build.wheel.BuiltWheel;
import org.asaman.engine.source.fetch.SourcePackage;

/// Receives each wheel or failure of a run, and turns it into a result of type `T`.
public interface WheelHandler<T> {

  /// Handles the wheel of a requested package. Runs on a platform thread, so it may start
  /// subprocesses, which die with the thread that started them.
  T onBuilt(BuiltWheel wheel) throws InterruptedException;

  /// Returns an existing result that makes building the package unnecessary, if there is one.
  default Optional<T> findExisting(SourcePackage source) {
    return Optional.empty();
  }

  /// Prepares for [#onBuilt] in the background while the package is being built.
  default void prepare(SourcePackage source) {}

  /// Handles a package that produced no wheel.
  T onFailure(PackageOutcome.Failed failure);
}
