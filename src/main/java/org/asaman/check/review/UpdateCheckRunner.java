package org.asaman.check.review;

import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.Supplier;
import org.asaman.check.commit.SourceBuilder;
import org.asaman.check.input.PublishedDistributionFetcher;
import org.asaman.check.repository.GitRepositoryCheck;
import org.asaman.check.result.UpdateCheckResult;
import org.asaman.check.update.PackageUpdate;
import org.asaman.check.update.UpdateCheck;
import org.asaman.formats.config.VerificationConfig;
import org.asaman.formats.requirements.Release;
import org.asaman.host.cache.DiskCacheStore;
import org.asaman.host.concurrent.Lazy;
import org.asaman.host.event.ProgressEvent;
import org.asaman.host.event.ProgressListener;
import org.asaman.host.git.GitRetryPolicy;
import org.asaman.host.index.PackageIndexClient;
import org.asaman.host.python.PythonInterpreter;

/// Sets up the [UpdateCheck] for one run.
///
/// @param builders supplies a builder for each Python; none if this run does not build
/// @param pythons supplies the installed Pythons
public record UpdateCheckRunner(
    String asamanVersion,
    DiskCacheStore store,
    Map<String, String> environment,
    PackageIndexClient index,
    Supplier<List<SourceBuilder>> builders,
    Supplier<List<PythonInterpreter>> pythons,
    VerificationConfig verifyConfig,
    ProgressListener listener) {
  /// Checks the updates, and returns one result per release. Local version labels are stripped from
  /// the keys, so `1.0+cpu` becomes `1.0`.
  ///
  /// @param onResult receives each result as soon as it is known, on any thread
  public Map<Release, UpdateCheckResult> run(
      List<PackageUpdate> updates, BiConsumer<Release, UpdateCheckResult> onResult)
      throws InterruptedException {
    return updates.isEmpty() ? Map.of() : start(index).run(updates, listener, onResult);
  }

  /// Shows the check as a new stage in the progress display, and creates the check for the updates
  /// that come from `updateIndex`.
  UpdateCheck start(PackageIndexClient updateIndex) {
    listener.onEvent(new ProgressEvent.Stage("comparing updates with their repositories"));
    return new UpdateCheck(
        new UpdateCheck.Resources(
            new PublishedDistributionFetcher(store, updateIndex),
            new Lazy<>(() ->
                new GitRepositoryCheck(
                    store,
                    updateIndex,
                    verifyConfig.repository(),
                    environment,
                    listener,
                    GitRetryPolicy.FAIL_FAST)),
            builders,
            pythons,
            verifyConfig.repository()));
  }
}
