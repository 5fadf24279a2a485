package org.asaman.build.steps.wheel;

import java.util.Optional;
import java.util.UUID;
import java.util.function.Supplier;
import org.asaman.build.buildenv.BuildVariant;
import org.asaman.build.execution.action.BuildAction;
import org.asaman.build.execution.action.BuildActionExecutor;
import org.asaman.build.execution.action.BuildActionResult;
import org.asaman.build.execution.action.SandboxExecutionSettings;
import org.asaman.build.execution.remote.ActionResultCache;
import org.asaman.build.source.fetch.PatchedSource;
import org.asaman.build.source.fetch.SourcePackage;
import org.asaman.build.steps.frontend.BuildActionRunner;
import org.asaman.build.steps.frontend.BuildBackendResponse;
import org.asaman.build.steps.frontend.BuildFrontend;
import org.asaman.build.steps.frontend.BuildHints;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.Message;
import org.asaman.formats.problem.Problem;
import org.asaman.formats.wheel.WheelName;
import org.asaman.host.cache.DiskCacheStore;
import org.asaman.host.comparison.ComparisonBuild;
import org.asaman.host.comparison.WheelDigests;
import org.asaman.host.sdist.SourceTree;

/// Builds a changed source tree with the tools and settings that built `original`.
///
/// These builds have the same cache keys as ordinary builds. So if the package was built before the
/// user added a patch, that cached wheel is reused.
record ChangedSourceBuilder(
    WheelBuilder builder, BuiltWheel original, Supplier<PatchedSource> originalFiles)
    implements ComparisonBuild.Builder {
  private static final String PHASE = "compare builds";

  ComparisonBuild comparison() {
    return new ComparisonBuild(
        this,
        () -> originalFiles.get().tree(),
        () -> read(original.source(), original.attempt().result()).orElseThrow());
  }

  @Override
  public boolean isConfined() {
    return builder.frontend().actionFactory().isSandboxed()
        && !original.source().config().allowsNetwork();
  }

  @Override
  public boolean needsOtherTools(SourceTree tree) {
    return toPackage(tree)
        .filter(source -> !source.buildSystem().equals(original.source().buildSystem()))
        .isPresent();
  }

  @Override
  public Optional<WheelDigests> findCached(SourceTree tree) throws InterruptedException {
    Optional<SourcePackage> source = toPackage(tree);
    if (source.isEmpty()) {
      return Optional.empty();
    }
    ActionResultCache cache = builder.frontend().runner().cache();
    BuildAction action = createAction(source.get(), BuildVariant.NONE);
    Optional<BuildActionResult> pureResult = cache.get(action);
    return (pureResult.isPresent() ? pureResult : cache.get(withToolchain(action)))
        .flatMap(result -> read(source.get(), result));
  }

  @Override
  public Optional<WheelDigests> build(SourceTree tree) throws InterruptedException {
    Optional<SourcePackage> source = toPackage(tree);
    if (source.isEmpty()) {
      return Optional.empty();
    }
    // Add a random nonce, so that a remote cluster really runs the build instead of returning a
    // cached result.
    BuildVariant variant =
        BuildVariant.NONE.withExecutionProperty(
            SandboxExecutionSettings.NONCE, UUID.randomUUID().toString());
    BuildActionRunner runner = builder.frontend().runner();
    BuildActionResult result =
        runner.execute(
            source.get(),
            PHASE,
            withToolchain(createAction(source.get(), variant)),
            original.attempt().environment());
    requireFinished(result);
    Optional<WheelDigests> wheel = read(source.get(), result);
    // Never replace a cached wheel, because a project's requirements may already pin its hash.
    if (wheel.isPresent() && findCached(tree).isEmpty()) {
      runner.cache().put(withToolchain(createAction(source.get(), BuildVariant.NONE)), result);
    }
    return wheel;
  }

  /// Returns the original package with `tree` as its source, or empty if the tree's metadata is
  /// invalid.
  private Optional<SourcePackage> toPackage(SourceTree tree) {
    PatchedSource files = originalFiles.get();
    try {
      return Optional.of(
          builder.sourcePreparer().sourceFetcher().withTree(original.source(), files, tree));
    } catch (AsamanException e) {
      return rethrowIfCacheFailed(e);
    }
  }

  private BuildAction createAction(SourcePackage source, BuildVariant variant) {
    return builder.frontend().actionFactory().createRebuild(source, original.attempt(), variant);
  }

  private BuildAction withToolchain(BuildAction action) {
    BuildFrontend frontend = builder.frontend();
    return frontend.actionFactory().withToolchain(frontend.runner().systemToolchain(), action);
  }

  /// Throws if the build was killed, or ran out of disk space or memory. Such a failure does not
  /// show whether the change matters.
  private void requireFinished(BuildActionResult result) {
    if (result.exitCode() == BuildActionExecutor.TIMED_OUT
        || result.exitCode() == BuildActionExecutor.OUTPUT_LIMIT_EXCEEDED
        || result.exitCode() == BuildActionExecutor.RESOURCE_LIMIT_EXCEEDED
        || builder.logs().wasCutShort(result)) {
      String summary = "a second build, which shows what a change does to the wheel, was stopped";
      Message failure = Message.of(summary, BuildHints.RAISE_TIMEOUT);
      throw builder.logs().buildError(original.source(), result, failure);
    }
  }

  private Optional<WheelDigests> read(SourcePackage source, BuildActionResult result) {
    DiskCacheStore store = builder.resources().store();
    if (!(BuildBackendResponse.fromResult(result, store)
        instanceof BuildBackendResponse.Built rawWheel)) {
      return Optional.empty();
    }
    try {
      CachingWheelCanonicalizer.CanonicalForm form =
          builder.canonicalizer().canonicalize(source, rawWheel);
      return Optional.of(
          WheelDigests.read(store.verifiedPath(form.digest()), WheelName.parse(form.fileName())));
    } catch (AsamanException e) {
      return rethrowIfCacheFailed(e);
    }
  }

  /// Rethrows a file error from the cache. Returns empty for any other error, which means that the
  /// changed source or its wheel is invalid.
  private static <T> Optional<T> rethrowIfCacheFailed(AsamanException error) {
    if (error.problem() instanceof Problem.BadFile) {
      throw error;
    }
    return Optional.empty();
  }
}
