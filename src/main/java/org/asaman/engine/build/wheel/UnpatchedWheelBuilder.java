package org.asaman.engine.build.wheel;

import java.util.Optional;
import java.util.regex.Pattern;
import org.asaman.engine.build.frontend.BuildActionFactory;
import org.asaman.engine.build.frontend.BuildActionRunner;
import org.asaman.engine.build.frontend.BuildBackendResponse;
import org.asaman.engine.build.frontend.BuildFrontend;
import org.asaman.engine.build.frontend.BuildHints;
import org.asaman.engine.build.patch.UnpatchedComparison;
import org.asaman.engine.build.patch.WheelFiles;
import org.asaman.engine.buildenv.BuildVariant;
import org.asaman.engine.buildenv.venv.BuildEnvironmentFactory.PreparedEnvironment;
import org.asaman.engine.execution.action.BuildAction;
import org.asaman.engine.execution.action.BuildActionExecutor;
import org.asaman.engine.execution.action.BuildActionResult;
import org.asaman.engine.execution.action.SandboxExecutionSettings;
import org.asaman.engine.host.cache.DiskCacheStore;
import org.asaman.engine.host.concurrent.Lazy;
import org.asaman.engine.source.fetch.PatchedSource;
import org.asaman.engine.source.fetch.SourcePackage;
import org.asaman.engine.source.sdist.SourceTree;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.Message;
import org.asaman.formats.problem.Problem;
import org.asaman.formats.wheel.WheelName;

/// Builds a package without some changes of its patches, for comparison with the patched wheel.
///
/// These builds have the same cache keys as ordinary builds. So if the package was built before the
/// user added the patch, that result is reused.
record UnpatchedWheelBuilder(WheelBuilder builder, BuiltWheel patchedWheel)
    implements UnpatchedComparison.Builder {
  private static final String PHASE = "check patches";
  private static final Pattern EXHAUSTED_PATTERN =
      Pattern.compile(
          "No space left on device|Cannot allocate memory|Killed signal|signal: 9, SIGKILL");

  UnpatchedComparison comparison() {
    return new UnpatchedComparison(
        this,
        new Lazy<>(
            () -> read(patchedWheel.source(), patchedWheel.attempt().result()).orElseThrow()),
        builder.frontend().actionFactory().isSandboxed()
            && !patchedWheel.source().config().allowsNetwork());
  }

  @Override
  public Optional<WheelFiles> build(PatchedSource patched, SourceTree tree)
      throws InterruptedException {
    SourcePackage source;
    try {
      source =
          builder.sourcePreparer().sourceFetcher().withTree(patchedWheel.source(), patched, tree);
    } catch (AsamanException e) {
      return rethrowIfCacheFailed(e);
    }
    return source.buildSystem().equals(patchedWheel.source().buildSystem())
        ? build(source, BuildVariant.NONE)
        : Optional.empty();
  }

  @Override
  public Optional<WheelFiles> repeat() throws InterruptedException {
    return build(
        patchedWheel.source(),
        BuildVariant.NONE.withExecutionProperty(SandboxExecutionSettings.NONCE, PHASE));
  }

  private Optional<WheelFiles> build(SourcePackage source, BuildVariant variant)
      throws InterruptedException {
    BuildFrontend.Attempt attempt = patchedWheel.attempt();
    BuildActionFactory actions = builder.frontend().actionFactory();
    BuildActionRunner runner = builder.frontend().runner();
    BuildAction pureAction =
        actions.create(
            source,
            attempt.environment().map(PreparedEnvironment::directoryDigest),
            attempt.crates(),
            attempt.satisfiedRequirements(),
            BuildActionFactory.Goal.BUILD,
            variant);
    Optional<BuildActionResult> pureResult = runner.cache().get(pureAction);
    if (pureResult.isPresent()) {
      return read(source, pureResult.get());
    }
    BuildAction action = actions.withToolchain(runner.systemToolchain(), pureAction);
    Optional<BuildActionResult> cachedResult = runner.cache().get(action);
    if (cachedResult.isPresent()) {
      return read(source, cachedResult.get());
    }
    // Cache a failed comparison under a separate key, so that ordinary builds never reuse it.
    Digest failureKey =
        Digest.ofLines(
            "failed comparison 1", action.digest().toString(), "" + runner.executesRemotely());
    if (builder.resources().store().findValue(failureKey).isPresent()) {
      return Optional.empty();
    }
    BuildActionResult result = runner.execute(source, PHASE, action, attempt.environment());
    requireFinished(result);
    Optional<WheelFiles> files = read(source, result);
    if (files.isPresent()) {
      runner.cache().put(action, result);
    } else if (!source.config().allowsNetwork()) {
      builder.resources().store().putValue(failureKey, failureKey);
    }
    return files;
  }

  /// Throws if the build was killed, or ran out of disk space or memory. Such a failure does not
  /// show whether the reverted change matters.
  private void requireFinished(BuildActionResult result) {
    if (result.exitCode() == BuildActionExecutor.TIMED_OUT
        || result.exitCode() == BuildActionExecutor.OUTPUT_LIMIT_EXCEEDED
        || result.exitCode() == BuildActionExecutor.RESOURCE_LIMIT_EXCEEDED
        || result.exitCode() == BuildBackendResponse.SIGNAL_EXIT_CODE_BASE + 9
        || (result.exitCode() != 0
            && EXHAUSTED_PATTERN.matcher(builder.logs().read(result)).find())) {
      throw builder
          .logs()
          .buildError(
              patchedWheel.source(),
              result,
              Message.of(
                  "cannot check the patches, because the build without them was stopped",
                  BuildHints.RAISE_TIMEOUT));
    }
  }

  private Optional<WheelFiles> read(SourcePackage source, BuildActionResult result) {
    DiskCacheStore store = builder.resources().store();
    if (!(BuildBackendResponse.fromResult(result, store)
        instanceof BuildBackendResponse.Built rawWheel)) {
      return Optional.empty();
    }
    try {
      CachingWheelCanonicalizer.CanonicalForm form =
          builder.canonicalizer().canonicalize(source, rawWheel);
      return Optional.of(
          WheelFiles.read(store.verifiedPath(form.digest()), WheelName.parse(form.fileName())));
    } catch (AsamanException e) {
      return rethrowIfCacheFailed(e);
    }
  }

  /// Rethrows a file error from the cache. Returns empty for any other error, which means that the
  /// unpatched source or its wheel is invalid.
  private static Optional<WheelFiles> rethrowIfCacheFailed(AsamanException error) {
    if (error.problem() instanceof Problem.BadFile) {
      throw error;
    }
    return Optional.empty();
  }
}
