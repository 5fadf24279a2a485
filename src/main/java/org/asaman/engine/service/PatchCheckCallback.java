package org.asaman.engine.service;

import java.util.Optional;
import java.util.function.BiConsumer;
import org.asaman.engine.build.patch.PatchCheckResult;
import org.asaman.engine.build.scheduler.BuildCompletionCallback;
import org.asaman.engine.build.scheduler.PackageBuildOutcome;
import org.asaman.engine.build.wheel.BuiltWheel;
import org.asaman.engine.build.wheel.WheelBuilder;
import org.asaman.engine.event.ProgressEvent;
import org.asaman.engine.event.ProgressListener;

/// Checks that each built wheel contains the changes of its patches, without writing the wheel. The
/// callback returns an outcome only for a failed build.
record PatchCheckCallback(
    WheelBuilder builder,
    BiConsumer<BuiltWheel, PatchCheckResult> results,
    ProgressListener listener)
    implements BuildCompletionCallback<Optional<PackageBuildOutcome>> {
  @Override
  public Optional<PackageBuildOutcome> onBuilt(BuiltWheel wheel) throws InterruptedException {
    results.accept(wheel, builder.checkPatches(wheel));
    ProgressEvent.Outcome outcome =
        wheel.cached() ? ProgressEvent.Outcome.CACHED : ProgressEvent.Outcome.BUILT;
    listener.onEvent(new ProgressEvent.Finished(wheel.subject(), outcome, "to check its patches"));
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
