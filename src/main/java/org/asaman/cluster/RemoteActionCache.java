package org.asaman.cluster;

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
import org.asaman.build.execution.action.BuildAction;
import org.asaman.build.execution.action.BuildActionResult;
import org.asaman.build.execution.action.DigestProtobufConverter;
import org.asaman.build.execution.remote.BuildServer;
import org.asaman.build.execution.remote.RemoteConnectionOptions;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.Message;
import org.asaman.formats.problem.ProblemFormatter;
import org.asaman.host.cache.DiskCacheStore;

/// Reads and writes the build results cached on a remote server.
///
/// With `--remote-cache`, a server failure causes only one warning, and the build continues without
/// the remote cache.
final class RemoteActionCache implements BuildServer.ResultCache {
  private final RemoteServerSession server;
  private final boolean failOnError;
  private final Consumer<Message> warnings;
  private final AtomicBoolean disabled = new AtomicBoolean();
  private final AtomicBoolean readOnly;

  final Set<Digest> actionsCachedOnServer = ConcurrentHashMap.newKeySet();

  /// Creates a client for the server's cache of build results.
  ///
  /// @param failOnError true to throw if the server fails during a lookup; false to only warn
  RemoteActionCache(RemoteServerSession server, boolean failOnError, Consumer<Message> warnings) {
    this.server = server;
    this.failOnError = failOnError;
    this.warnings = warnings;
    this.readOnly = new AtomicBoolean(!server.capabilities.allowsCacheUpdates());
  }

  @Override
  public String serverIdentity() {
    RemoteConnectionOptions options = server.connection.options;
    return options + "\n" + options.platformProperties();
  }

  @Override
  public Optional<BuildActionResult> get(BuildAction action) throws InterruptedException {
    if (disabled.get()) {
      return Optional.empty();
    }
    try {
      Digest actionDigest = server.serializeAction(action).digest();
      Optional<Reapi.ActionResult> remoteResult = getActionResult(actionDigest);
      if (remoteResult.isEmpty() || remoteResult.get().getExitCode() != 0) {
        // Treat a cached failure as a cache miss, because the build may succeed when run again.
        return Optional.empty();
      }
      BuildActionResult result = server.resultDownloader.download(remoteResult.get());
      actionsCachedOnServer.add(actionDigest);
      return Optional.of(result);
    } catch (MissingBlobException _) {
      return Optional.empty(); // Treat evicted outputs as a cache miss.
    } catch (AsamanException e) {
      if (failOnError) {
        throw e;
      }
      if (disabled.compareAndSet(false, true)) {
        warnings.accept(
            Message.of("building without the remote cache")
                .withCause(ProblemFormatter.message(e.problem())));
      }
      return Optional.empty();
    }
  }

  private Optional<Reapi.ActionResult> getActionResult(Digest actionDigest)
      throws InterruptedException {
    Reapi.GetActionResultRequest request =
        Reapi.GetActionResultRequest.newBuilder()
            .setInstanceName(server.connection.instance())
            .setActionDigest(DigestProtobufConverter.toProto(actionDigest))
            .setDigestFunction(Reapi.DigestFunction.Value.SHA256)
            .build();
    return server.retrier.execute(
        "look up a cached build result",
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

  @Override
  public void put(BuildAction action, BuildActionResult result) throws InterruptedException {
    UploadableBlob actionBlob = server.serializeAction(action);
    if (readOnly.get()
        || disabled.get()
        || result.exitCode() != 0
        || !actionsCachedOnServer.add(actionBlob.digest())) {
      return;
    }
    DiskCacheStore store = server.store;
    List<UploadableBlob> blobs =
        new ArrayList<>(List.of(actionBlob, UploadableBlob.of(action.command(), store)));
    blobs.add(UploadableBlob.of(result.log(), store));
    result.outputs().forEach(file -> blobs.add(UploadableBlob.of(file.digest(), store)));
    Reapi.UpdateActionResultRequest request =
        Reapi.UpdateActionResultRequest.newBuilder()
            .setInstanceName(server.connection.instance())
            .setActionDigest(DigestProtobufConverter.toProto(actionBlob.digest()))
            .setActionResult(result.toProto())
            .setDigestFunction(Reapi.DigestFunction.Value.SHA256)
            .build();
    try {
      server.uploader.uploadMissing(blobs);
      var _ =
          server.retrier.execute("upload a build result", () -> stub().updateActionResult(request));
    } catch (AsamanException e) {
      if (readOnly.compareAndSet(false, true) && !disabled.get()) {
        warnings.accept(
            Message.of("build results will not be uploaded to the remote cache")
                .withCause(ProblemFormatter.message(e.problem())));
      }
    }
  }

  private ActionCacheBlockingStub stub() {
    return server.connection.stub(ActionCacheGrpc::newBlockingStub, 0);
  }
}
