package org.asaman.engine.execution.remote;

import build.bazel.remote.execution.v2.Reapi;
import io.grpc.Status;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.asaman.engine.execution.action.Action;
import org.asaman.engine.execution.action.ActionResult;
import org.asaman.engine.execution.action.ActionExecutor;
import org.asaman.engine.host.cache.CachePolicy;
import org.asaman.formats.digest.Digest;

/// Evaluates actions on the workers of a server.
///
/// @param cachePolicy whether what the server has evaluated before is evaluated again
/// @param jobs how many actions may wait for each other
record RemoteExecutor(
    RemoteServer server,
    Optional<RootfsManifest> root,
    RemoteActionCache results,
    CachePolicy cachePolicy,
    int jobs)
    implements ActionExecutor {

  @Override
  public ActionResult execute(Action action, ActionExecutor.Observer phases) throws InterruptedException {
    UploadBlob sent = server.sent(action);
    Optional<RootfsManifest> sentRoot = root.filter(_ -> server.sendsRoot(action));
    Duration limit = action.timeout();
    boolean again = cachePolicy == CachePolicy.REFRESH;
    for (int failures = 1; ; failures++) {
      try {
        phases.phase("upload");
        server.uploads.ensure(action, sent, sentRoot);
        RemoteOperation execution =
            new RemoteOperation(
                server.connection, sent.digest(), again, limit, limit.multipliedBy(jobs), phases);
        Optional<Reapi.ExecuteResponse> response = execution.run();
        if (response.isEmpty()) {
          Digest log = server.store.put(new byte[0]);
          return new ActionResult(List.of(), TIMED_OUT, log, ActionResult.ELSEWHERE, 0);
        }
        if (response.get().getResult().getExitCode() != 0
            && response.get().getCachedResult()
            && !again) {
          again = true; // what failed once may have failed for want of memory
          continue;
        }
        phases.phase("download");
        ActionResult result = server.results.take(response.get().getResult());
        results.there.add(sent.digest());
        return result;
      } catch (MissingBlobException e) {
        // Content was there when it was asked for, and is not any more.
        server.uploads.forget();
        again = true;
        server.retry.failed(
            "content that it had a moment ago",
            GrpcRetrier.failure(Status.ABORTED, String.valueOf(e.getMessage())),
            failures);
      }
    }
  }
}
