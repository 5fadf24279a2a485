package org.asaman.engine.execution.remote;

import build.bazel.remote.execution.v2.ActionCacheGrpc;
import build.bazel.remote.execution.v2.ActionCacheGrpc.ActionCacheBlockingStub;
import build.bazel.remote.execution.v2.Reapi;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.asaman.engine.execution.action.Action;
import org.asaman.engine.execution.action.ActionResult;
import org.asaman.engine.execution.action.DigestProtos;
import org.asaman.engine.host.cache.CacheStore;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.ProblemFormatter;

/// Reads and writes a server's action cache.
///
/// If the server is used only as a cache, a failure causes one warning and the run continues
/// without it.
public final class RemoteActionCache {
  private final RemoteServer server;
  private final boolean required;
  private final Consumer<String> warnings;
  private final AtomicBoolean disabled = new AtomicBoolean();
  private final AtomicBoolean readOnly;

  final Set<Digest> actionsCachedOnServer = ConcurrentHashMap.newKeySet();

  /// @param required true if a failed lookup should fail the run instead of causing a warning
  RemoteActionCache(RemoteServer server, boolean required, Consumer<String> warnings) {
    this.server = server;
    this.required = required;
    this.warnings = warnings;
    this.readOnly = new AtomicBoolean(!server.capabilities.allowsCacheUpdates());
  }

  /// Returns the server's URL and platform properties, which identify it in local cache keys.
  String serverIdentity() {
    RemoteConnectionOptions options = server.connection.options;
    return options + "\n" + options.platformProperties();
  }

  /// Looks up an action's result and downloads its files into the local cache. Returns empty if the
  /// server has no successful result, or if its files are unavailable.
  Optional<ActionResult> get(Action action) throws InterruptedException {
    if (disabled.get()) {
      return Optional.empty();
    }
    try {
      Digest actionDigest = server.serializeAction(action).digest();
      Optional<Reapi.ActionResult> remoteResult = getActionResult(actionDigest);
      if (remoteResult.isEmpty() || remoteResult.get().getExitCode() != 0) {
        return Optional.empty(); // An action that failed elsewhere may succeed here.
      }
      ActionResult result = server.resultDownloader.download(remoteResult.get());
      actionsCachedOnServer.add(actionDigest);
      return Optional.of(result);
    } catch (MissingBlobException _) {
      return Optional.empty(); // Treat evicted outputs as a cache miss.
    } catch (AsamanException e) {
      if (required) {
        throw e;
      }
      if (disabled.compareAndSet(false, true)) {
        warnings.accept(
            "building without shared results: " + ProblemFormatter.oneLine(e.problem()));
      }
      return Optional.empty();
    }
  }

  private Optional<Reapi.ActionResult> getActionResult(Digest actionDigest)
      throws InterruptedException {
    Reapi.GetActionResultRequest request =
        Reapi.GetActionResultRequest.newBuilder()
            .setInstanceName(server.connection.instance())
            .setActionDigest(DigestProtos.toProto(actionDigest))
            .setDigestFunction(Reapi.DigestFunction.Value.SHA256)
            .build();
    return server.retrier.execute(
        "a result",
        () -> {
          try {
            return Optional.of(stub().getActionResult(request));
          } catch (StatusRuntimeException e) {
            if (e.getStatus().getCode() == Status.Code.NOT_FOUND) {
              return Optional.empty();
            }
            throw e;
          }
        });
  }

  /// Uploads a successful result and its files, if the server accepts results. A failed upload
  /// causes one warning and disables further uploads.
  void put(Action action, ActionResult result) throws InterruptedException {
    UploadBlob actionBlob = server.serializeAction(action);
    if (readOnly.get()
        || disabled.get()
        || result.exitCode() != 0
        || !actionsCachedOnServer.add(actionBlob.digest())) {
      return;
    }
    CacheStore store = server.store;
    List<UploadBlob> blobs =
        new ArrayList<>(List.of(actionBlob, UploadBlob.of(action.command(), store)));
    blobs.add(UploadBlob.of(result.log(), store));
    result.outputs().forEach(file -> blobs.add(UploadBlob.of(file.digest(), store)));
    Reapi.UpdateActionResultRequest request =
        Reapi.UpdateActionResultRequest.newBuilder()
            .setInstanceName(server.connection.instance())
            .setActionDigest(DigestProtos.toProto(actionBlob.digest()))
            .setActionResult(result.toProto())
            .setDigestFunction(Reapi.DigestFunction.Value.SHA256)
            .build();
    try {
      server.uploader.uploadMissing(blobs);
      var _ = server.retrier.execute("taking a result", () -> stub().updateActionResult(request));
    } catch (AsamanException e) {
      if (readOnly.compareAndSet(false, true) && !disabled.get()) {
        warnings.accept("results are not shared: " + ProblemFormatter.oneLine(e.problem()));
      }
    }
  }

  private ActionCacheBlockingStub stub() {
    return server.connection.stub(ActionCacheGrpc::newBlockingStub, 0);
  }
}
