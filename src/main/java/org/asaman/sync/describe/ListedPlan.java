package org.asaman.sync.describe;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.asaman.build.request.BuildRequest;
import org.asaman.host.python.PythonInterpreter;
import org.asaman.sync.plan.PlanRestrictions;
import org.asaman.sync.plan.SyncPlan;
import org.asaman.sync.read.ProjectLayout;
import org.asaman.sync.read.ProjectReader;
import org.asaman.sync.read.SavedOptions;
import org.asaman.sync.read.SyncRequest;
import org.asaman.sync.render.GeneratedFiles;

/// Plans a synced project from its verified file, for `affected` and `asaman-generate`. It needs no
/// network, no cache and no wheel.
public final class ListedPlan {
  private ListedPlan() {}

  /// Returns the plan, with a placeholder for each wheel that `output` lacks. A wheel stays missing
  /// only if an older verified file does not name it.
  ///
  /// @throws AsamanException if the project needs a sync
  public static SyncPlan read(
      ProjectLayout layout,
      Path output,
      Map<String, String> variables,
      Supplier<PythonInterpreter> host)
      throws InterruptedException {
    SyncPlan committed =
        SyncPlan.of(
            ProjectReader.read(
                SavedOptions.of(
                    layout,
                    BuildRequest.of(layout.input(), output),
                    SyncRequest.Mode.DESCRIBE,
                    variables,
                    host)));
    PlanRestrictions.requireCurrentFiles(committed);
    SyncPlan plan = committed.withFetched(committed.placeholders(), _ -> true);
    List<String> outdated =
        plan.wheels().stream()
            .filter(planned -> planned.isMissing() && plan.fetchable(planned).isEmpty())
            .map(planned ->
                planned.subject() + " has no hash for the current build lock and settings")
            .distinct()
            .toList();
    if (!outdated.isEmpty()) {
      throw plan.request().wouldChange(layout.verifiedFile(), outdated);
    }
    if (plan.hasAllWheels()) {
      GeneratedFiles.requireCurrentVerifiedFile(plan);
    }
    return plan;
  }
}
