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

/// The action cache of a server.
///
/// Where it only shares results a failure of it is told once, and the run goes on without it.
public final class RemoteActionCache {
  private final RemoteServer server;
  private final boolean needed;
  private final Consumer<String> warnings;
  private final AtomicBoolean unusable = new AtomicBoolean();
  private final AtomicBoolean keepsOwn;

  /// Actions whose results the server has.
  final Set<Digest> there = ConcurrentHashMap.newKeySet();

  /// @param needed whether the run cannot go on without the server
  RemoteActionCache(RemoteServer server, boolean needed, Consumer<String> warnings) {
    this.server = server;
    this.needed = needed;
    this.warnings = warnings;
    this.keepsOwn = new AtomicBoolean(!server.facts.takesResults());
  }

  /// What tells the server from others.
  String from() {
    RemoteConnectionOptions access = server.connection.access;
    return access + "\n" + access.properties();
  }

  /// The result of an action, if the server has one and all that it names could be had: that is in
  /// the store then.
  Optional<ActionResult> get(Action action) throws InterruptedException {
    if (unusable.get()) {
      return Optional.empty();
    }
    try {
      Digest digest = server.sent(action).digest();
      Optional<Reapi.ActionResult> told = ask(digest);
      if (told.isEmpty() || told.get().getExitCode() != 0) {
        return Optional.empty(); // what failed there may succeed here
      }
      ActionResult result = server.results.take(told.get());
      there.add(digest);
      return Optional.of(result);
    } catch (MissingBlobException _) {
      return Optional.empty(); // evicted: as if there were no result
    } catch (AsamanException e) {
      if (needed) {
        throw e;
      }
      if (unusable.compareAndSet(false, true)) {
        warnings.accept("building without shared results: " + ProblemFormatter.oneLine(e.problem()));
      }
      return Optional.empty();
    }
  }

  private Optional<Reapi.ActionResult> ask(Digest digest) throws InterruptedException {
    Reapi.GetActionResultRequest request =
        Reapi.GetActionResultRequest.newBuilder()
            .setInstanceName(server.connection.instance())
            .setActionDigest(DigestProtos.message(digest))
            .setDigestFunction(Reapi.DigestFunction.Value.SHA256)
            .build();
    return server.retry.of(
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

  /// Shares a result with all that it names, where that can be.
  void put(Action action, ActionResult result) throws InterruptedException {
    UploadBlob sent = server.sent(action);
    if (keepsOwn.get() || unusable.get() || result.exitCode() != 0 || !there.add(sent.digest())) {
      return;
    }
    CacheStore store = server.store;
    List<UploadBlob> content = new ArrayList<>(List.of(sent, UploadBlob.of(action.command(), store)));
    content.add(UploadBlob.of(result.log(), store));
    result.outputs().forEach(file -> content.add(UploadBlob.of(file.digest(), store)));
    Reapi.UpdateActionResultRequest request =
        Reapi.UpdateActionResultRequest.newBuilder()
            .setInstanceName(server.connection.instance())
            .setActionDigest(DigestProtos.message(sent.digest()))
            .setActionResult(result.toMessage())
            .setDigestFunction(Reapi.DigestFunction.Value.SHA256)
            .build();
    try {
      server.uploads.ensure(content);
      var _ = server.retry.of("taking a result", () -> stub().updateActionResult(request));
    } catch (AsamanException e) {
      if (keepsOwn.compareAndSet(false, true) && !unusable.get()) {
        warnings.accept("results are not shared: " + ProblemFormatter.oneLine(e.problem()));
      }
    }
  }

  private ActionCacheBlockingStub stub() {
    return server.connection.stub(ActionCacheGrpc::newBlockingStub, 0);
  }
}
