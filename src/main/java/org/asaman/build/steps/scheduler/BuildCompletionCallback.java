package org.asaman.build.steps.scheduler;

import java.util.Optional;
import org.asaman.build.source.fetch.SourcePackage;
import org.asaman.build.steps.wheel.BuiltWheel;

/// Receives each built wheel or failed build, and turns it into a result of type `T`.
public interface BuildCompletionCallback<T> {

  /// Handles a successfully built wheel.
  T onBuilt(BuiltWheel wheel) throws InterruptedException;

  /// Returns a result to reuse instead of building the package, such as a pure wheel already built
  /// for another Python.
  default Optional<T> findExisting(SourcePackage source) {
    return Optional.empty();
  }

  /// Prefetches data that [#onBuilt] will need. Runs in the background while the package is being
  /// built.
  default void prepare(SourcePackage source) {}

  /// Whether [#onBuilt] also takes a wheel whose patches have not been checked yet.
  default boolean acceptsUncheckedPatches() {
    return false;
  }

  /// Handles a package that produced no wheel.
  T onFailure(PackageBuildOutcome.Failed failure);
}
