package org.asaman.build.service;

import java.util.Optional;
import org.asaman.build.steps.scheduler.BuildCompletionCallback;
import org.asaman.build.steps.scheduler.PackageBuildOutcome;
import org.asaman.build.steps.wheel.BuiltWheel;
import org.asaman.build.steps.wheel.WheelBuilder;
import org.asaman.host.event.ProgressListener;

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
