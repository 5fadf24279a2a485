package org.asaman.engine.service;

import java.util.Optional;
import org.asaman.engine.build.scheduler.BuildCompletionCallback;
import org.asaman.engine.build.scheduler.PackageBuildOutcome;
import org.asaman.engine.build.wheel.BuiltWheel;
import org.asaman.engine.build.wheel.WheelBuilder;
import org.asaman.engine.event.ProgressListener;

/// Passes each built wheel to `task`, without writing the wheel. The callback returns an outcome
/// only for a failure.
record ComparisonCallback(
    WheelBuilder builder, SingleTargetBuildPlan.ComparisonTask<?> task, ProgressListener listener)
    implements BuildCompletionCallback<Optional<PackageBuildOutcome>> {
  @Override
  public Optional<PackageBuildOutcome> onBuilt(BuiltWheel wheel) throws InterruptedException {
    var _ = task.run(builder, wheel);
    listener.onEvent(wheel.finishedEvent("to compare builds"));
    return Optional.empty();
  }

  @Override
  public boolean acceptsUncheckedPatches() {
    return true;
  }

  @Override
  public Optional<PackageBuildOutcome> onFailure(PackageBuildOutcome.Failed failure) {
    return Optional.of(failure);
  }
}
