package org.asaman.engine.build.scheduler;

import java.util.Optional;
import org.asaman.engine.build.wheel.BuiltWheel;
import org.asaman.engine.source.fetch.SourcePackage;

/// What a run does with each wheel that it made, and what that gives.
public interface WheelHandler<T> {

  /// Takes a wheel that was asked for, on a thread that lives as long as the call.
  T wheel(BuiltWheel wheel) throws InterruptedException;

  /// What stands for a package without building it, if there is something.
  default Optional<T> known(SourcePackage source) {
    return Optional.empty();
  }

  /// Gets ready for the wheel of a package, while that is built.
  default void expect(SourcePackage source) {}

  /// Takes a package that there is no wheel of.
  T failed(PackageOutcome.Failed why);
}
