package org.asaman.cluster;

import build.bazel.remote.execution.v2.Reapi;
import io.grpc.Status;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.asaman.build.execution.action.BuildAction;
import org.asaman.build.execution.action.BuildActionExecutor;
import org.asaman.build.execution.action.BuildActionResult;
import org.asaman.formats.digest.Digest;
import org.asaman.host.cache.CachePolicy;

/// Runs build steps on a remote execution server.
///
/// @param cachePolicy whether the server may return a cached result
/// @param jobs how many steps asaman submits at once. The server may run them one by one, so a step
///   may stay queued for up to `jobs` times its normal timeout
record RemoteExecutor(
    RemoteServerSession server,
    Optional<RootfsManifest> rootfs,
    RemoteActionCache actionCache,
    CachePolicy cachePolicy,
    int jobs)
    implements BuildActionExecutor {

  @Override
  public BuildActionResult execute(BuildAction action, BuildActionExecutor.Observer observer)
      throws InterruptedException {
    UploadableBlob actionBlob = server.serializeAction(action);
    Optional<RootfsManifest> rootfsToUpload = rootfs.filter(_ -> server.needsRootfsUpload(action));
    Duration timeout = action.remoteTimeout();
    boolean skipCacheLookup = cachePolicy == CachePolicy.REFRESH;
    for (int failures = 1; ; failures++) {
      try {
        observer.onPhase("upload");
        server.uploader.uploadAction(action, actionBlob, rootfsToUpload);
        RemoteActionExecution execution =
            new RemoteActionExecution(
                server.connection,
                actionBlob.digest(),
                skipCacheLookup,
                timeout,
                timeout.multipliedBy(jobs),
                observer);
        Optional<Reapi.ExecuteResponse> response = execution.run();
        if (response.isEmpty()) {
          Digest emptyLog = server.store.put(new byte[0]);
          return new BuildActionResult(
              List.of(), TIMED_OUT, emptyLog, BuildActionResult.REMOTE_WORKER, 0);
        }
        if (response.get().getResult().getExitCode() != 0
            && response.get().getCachedResult()
            && !skipCacheLookup) {
          // The server returned a failed build from its cache. Build again, because the cause may
          // have been temporary, such as lack of memory.
          skipCacheLookup = true;
          continue;
        }
        observer.onPhase("download");
        BuildActionResult result = server.resultDownloader.download(response.get().getResult());
        actionCache.actionsCachedOnServer.add(actionBlob.digest());
        return result;
      } catch (MissingBlobException e) {
        // The server has evicted an input or output file from its cache. Upload the inputs again,
        // and rerun the build.
        server.uploader.invalidate();
        skipCacheLookup = true;
        server.retrier.backOffOrThrow(
            "keep the build's files in the server's cache",
            GrpcRetrier.statusException(Status.ABORTED, "a file was lost: " + e.getMessage()),
            failures);
      }
    }
  }
}
