package org.asaman.sync.update;

import java.util.Collections;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.asaman.build.source.fetch.PatchedSource;
import org.asaman.check.update.UpdateBuild;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.Message;
import org.asaman.formats.problem.ProblemFormatter;
import org.asaman.host.comparison.ComparisonBuild;
import org.asaman.host.concurrent.Lazy;
import org.asaman.host.sdist.SourceTree;
import org.asaman.sync.build.ComparisonBuildRunner;
import org.asaman.sync.build.SdistPrefetcher;
import org.asaman.sync.plan.PlannedWheel;

/// Lets the update check rebuild a wheel from modified source code, and tells it which files the
/// user has patched.
final class PlannedUpdateBuild implements UpdateBuild {
  private final ProjectUpdateCheck check;
  private final PlannedWheel planned;
  private final Supplier<Map<String, String>> patchedFiles = new Lazy<>(this::findPatchedFiles);

  PlannedUpdateBuild(ProjectUpdateCheck check, PlannedWheel planned) {
    this.check = check;
    this.planned = planned;
  }

  @Override
  public Map<String, String> patchedFiles() {
    return patchedFiles.get();
  }

  @Override
  public Optional<ComparisonBuild.Result> compare(UnaryOperator<SourceTree> change)
      throws InterruptedException {
    if (!check.mayBuild()) {
      return reportSkippedBuild(Message.of("this run builds nothing"));
    }
    // Run one build at a time. Updates are checked concurrently, but each build may use all
    // processors.
    synchronized (check) {
      try {
        return new ComparisonBuildRunner(check.engine(), check.planner(), check.plan())
            .run(planned, (builder, wheel) -> compare(builder.newComparison(wheel), change));
      } catch (AsamanException e) {
        e.rethrowIfTransient();
        return reportSkippedBuild(Message.of(ProblemFormatter.oneLine(e.problem())));
      }
    }
  }

  private Optional<ComparisonBuild.Result> compare(
      ComparisonBuild build, UnaryOperator<SourceTree> change) throws InterruptedException {
    SourceTree tree = change.apply(build.source());
    // If `tree` changes a file that the user has patched, build only in a sandbox without a
    // network. The user's patch may have removed harmful build code.
    return build.isConfined()
            || Collections.disjoint(tree.changesFrom(build.source()), patchedFiles().keySet())
        ? Optional.of(build.compare(tree))
        : reportSkippedBuild(
            Message.of("a build without your patch needs a sandbox without a network"));
  }

  private Optional<ComparisonBuild.Result> reportSkippedBuild(Message cause) {
    check
        .planner()
        .listener()
        .note(
            Message.of(
                    "cannot build "
                        + planned.lockedRelease().displayName()
                        + " without its differences from the commit")
                .withCause(cause));
    return Optional.empty();
  }

  private Map<String, String> findPatchedFiles() {
    if (planned.entry().isEmpty() || !planned.config().changesSource()) {
      return Map.of();
    }
    SdistPrefetcher sources = new SdistPrefetcher(check.engine().store(), check.files().index());
    PatchedSource patched = sources.fetcher(planned).readPatched(sources.fetch(planned));
    Map<String, String> hashes = new HashMap<>();
    for (String path : patched.tree().changesFrom(patched.sdist().tree())) {
      patched.tree().findFile(path).ifPresent(content -> hashes.put(path, content.hash()));
    }
    return Collections.unmodifiableMap(hashes);
  }
}
