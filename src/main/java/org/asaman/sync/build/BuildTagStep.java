package org.asaman.sync.build;

import java.util.List;
import org.asaman.build.steps.frontend.BuildBackendResponse;
import org.asaman.build.steps.wheel.CachingWheelCanonicalizer;
import org.asaman.formats.project.PathCanonicalizer;
import org.asaman.host.cache.DiskCacheStore;
import org.asaman.host.concurrent.ParallelTasks;
import org.asaman.sync.plan.PlannedWheel;
import org.asaman.sync.plan.SyncPlan;
import org.asaman.sync.read.SyncTarget;
import org.asaman.sync.read.WheelFile;

/// Adds the tag of `build-tag = "auto"` to the wheels that were built without it. The result has
/// the same bytes as a new build with that setting.
record BuildTagStep(DiskCacheStore store) {
  /// Returns the plan with the tagged wheels, which are in the cache.
  SyncPlan run(SyncPlan plan) throws InterruptedException {
    CachingWheelCanonicalizer forms =
        new CachingWheelCanonicalizer(store, plan.request().build().settings().epoch());
    SyncPlan result = plan;
    for (SyncTarget target : plan.project().targets()) {
      List<WheelFile> untagged =
          plan.wheels(target).stream()
              .filter(PlannedWheel::needsBuildTag)
              .map(PlannedWheel::chosenWheel)
              .toList();
      result =
          result.withBuilt(
              target.key(),
              ParallelTasks.map(
                  Runtime.getRuntime().availableProcessors(),
                  untagged,
                  wheel -> tag(wheel, forms)));
    }
    return result;
  }

  private WheelFile tag(WheelFile wheel, CachingWheelCanonicalizer forms) {
    BuildBackendResponse.Built tagged =
        forms.withAutoBuildTag(
            new BuildBackendResponse.Built(
                wheel.fileName(), store.putFile(PathCanonicalizer.of(wheel.file()))));
    return new WheelFile(
        store.materializeTempFile(tagged.digest(), tagged.fileName()),
        tagged.digest(),
        wheel.record().map(record -> record.withWheel(tagged.fileName(), tagged.digest())),
        wheel.inputs(),
        WheelFile.Origin.TAGGED,
        false);
  }
}
