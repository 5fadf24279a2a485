package org.asaman.engine.execution.remote;

import build.bazel.remote.execution.v2.ExecutionGrpc;
import build.bazel.remote.execution.v2.Reapi;
import com.google.longrunning.CancelOperationRequest;
import com.google.longrunning.Operation;
import com.google.longrunning.OperationsGrpc;
import com.google.protobuf.Any;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.rpc.PreconditionFailure;
import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.StatusException;
import io.grpc.StatusRuntimeException;
import io.grpc.protobuf.lite.ProtoLiteUtils;
import io.grpc.stub.BlockingClientCall;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.asaman.engine.execution.action.ActionExecutor;
import org.asaman.engine.execution.action.DigestProtos;
import org.asaman.formats.digest.Digest;

/// One action on its way through a server: Execute, and WaitExecution whenever the stream breaks or
/// falls silent, until the operation is done or its time is over.
final class RemoteOperation {
  /// A stream that lived this long was a good one: failures before it do not count any more.
  private static final Duration GOOD = Duration.ofMinutes(1);

  private static final Metadata.Key<com.google.rpc.Status> DETAILS =
      Metadata.Key.of(
          "grpc-status-details-bin",
          ProtoLiteUtils.metadataMarshaller(com.google.rpc.Status.getDefaultInstance()));

  private static final String RESPONSE = "build.bazel.remote.execution.v2.ExecuteResponse";

  private final GrpcConnection connection;
  private final Digest action;
  private final boolean anew;
  private final ActionExecutor.Observer phases;
  private final Duration limit;
  private final Duration limitWithQueue;

  private String name = "";
  private String phase = "";
  private int failures;
  private int restarts;
  private Instant deadline;
  private boolean executing;

  /// @param anew whether a result that the server has already is no answer
  /// @param limitWithQueue how long it may take where the server does not say when it runs
  RemoteOperation(
      GrpcConnection connection,
      Digest action,
      boolean anew,
      Duration limit,
      Duration limitWithQueue,
      ActionExecutor.Observer phases) {
    this.connection = connection;
    this.action = action;
    this.anew = anew;
    this.phases = phases;
    this.limit = limit;
    this.limitWithQueue = limitWithQueue;
    this.deadline = Instant.now().plus(limitWithQueue);
  }

  /// What the server answers; empty when the action's time was over.
  ///
  /// @throws MissingBlob when the server lacks some of the action's content
  Optional<Reapi.ExecuteResponse> run() throws InterruptedException {
    try {
      while (Instant.now().isBefore(deadline)) {
        Instant began = Instant.now();
        try {
          Optional<Reapi.ExecuteResponse> response = follow();
          if (response.isPresent()) {
            return response.filter(answer -> answer.getStatus().getCode() == 0);
          }
          if (name.isEmpty() && Instant.now().isBefore(deadline)) {
            throw GrpcRetrier.failure(Status.UNAVAILABLE, "it says nothing of the build");
          }
        } catch (StatusRuntimeException e) {
          failed(e, began);
        }
      }
      return Optional.empty();
    } finally {
      cancel();
    }
  }

  private BlockingClientCall<?, Operation> open() {
    ExecutionGrpc.ExecutionBlockingV2Stub stub = connection.stub(ExecutionGrpc::newBlockingV2Stub);
    return name.isEmpty()
        ? stub.execute(
            Reapi.ExecuteRequest.newBuilder()
                .setInstanceName(connection.instance())
                .setActionDigest(DigestProtos.message(action))
                .setSkipCacheLookup(anew)
                .build())
        : stub.waitExecution(Reapi.WaitExecutionRequest.newBuilder().setName(name).build());
  }

  /// Reads a stream until the operation is done; empty when it fell silent.
  private Optional<Reapi.ExecuteResponse> follow() throws InterruptedException {
    BlockingClientCall<?, Operation> stream = open();
    try {
      while (true) {
        Operation operation = next(stream);
        name = operation.getName();
        connection.retry.answered();
        tell(operation);
        if (operation.getDone()) {
          name = ""; // there is nothing left of it to wait for, or to end
          return Optional.of(response(operation));
        }
      }
    } catch (TimeoutException _) {
      return Optional.empty();
    } finally {
      stream.cancel("not needed any more", null);
    }
  }

  private Operation next(BlockingClientCall<?, Operation> stream)
      throws InterruptedException, TimeoutException {
    long left = Duration.between(Instant.now(), deadline).toMillis();
    long silence = connection.patience.silence().toMillis();
    try {
      Operation operation = stream.read(Math.min(left, silence), TimeUnit.MILLISECONDS);
      if (operation == null) {
        throw GrpcRetrier.failure(
            Status.UNAVAILABLE, "it ended the connection before the build had ended");
      }
      return operation;
    } catch (StatusException e) {
      throw e.getStatus().asRuntimeException(e.getTrailers());
    }
  }

  private void tell(Operation operation) {
    Reapi.ExecutionStage.Value stage;
    try {
      stage =
          Reapi.ExecuteOperationMetadata.parseFrom(operation.getMetadata().getValue()).getStage();
    } catch (InvalidProtocolBufferException _) {
      return; // metadata of another kind
    }
    if (stage == Reapi.ExecutionStage.Value.EXECUTING && !executing) {
      executing = true;
      deadline = Instant.now().plus(limit);
    }
    String now =
        switch (stage) {
          case CACHE_CHECK, QUEUED -> "queue";
          default -> ActionExecutor.RUNS;
        };
    if (!now.equals(phase)) {
      phase = now;
      phases.phase(now);
    }
  }

  private Reapi.ExecuteResponse response(Operation operation) {
    if (operation.hasError()) {
      throw status(operation.getError());
    }
    Reapi.ExecuteResponse response;
    try {
      response = Reapi.ExecuteResponse.parseFrom(operation.getResponse().getValue());
      if (!operation.getResponse().getTypeUrl().endsWith("/" + RESPONSE)) {
        throw nonsense();
      }
    } catch (InvalidProtocolBufferException _) {
      throw nonsense();
    }
    int code = response.getStatus().getCode();
    if (code != 0 && code != Status.Code.DEADLINE_EXCEEDED.value()) {
      throw status(response.getStatus());
    }
    if (code == 0 && !response.hasResult()) {
      throw nonsense();
    }
    return response;
  }

  private static StatusRuntimeException nonsense() {
    return GrpcRetrier.failure(Status.INTERNAL, "its answer is not the result of a build");
  }

  private static StatusRuntimeException status(com.google.rpc.Status status) {
    Metadata trailers = new Metadata();
    trailers.put(DETAILS, status);
    return Status.fromCodeValue(status.getCode())
        .withDescription(status.getMessage())
        .asRuntimeException(trailers);
  }

  private void failed(StatusRuntimeException e, Instant began) throws InterruptedException {
    Status.Code code = e.getStatus().getCode();
    if (isAboutMissingContent(e)) {
      throw new MissingBlobException(String.valueOf(e.getStatus().getDescription()));
    }
    if (Duration.between(began, Instant.now()).compareTo(GOOD) > 0) {
      failures = 0;
    }
    // The server was restarted and knows nothing of the operation, or it does not know the call.
    boolean lost =
        !name.isEmpty() && (code == Status.Code.NOT_FOUND || code == Status.Code.UNIMPLEMENTED);
    boolean answered = code != Status.Code.UNAVAILABLE && code != Status.Code.CANCELLED;
    if (lost || answered) {
      name = "";
    }
    failures++;
    if (name.isEmpty()) {
      // It begins anew, and has all its time again; not for ever, however long each one ran.
      restarts++;
      executing = false;
      deadline = Instant.now().plus(limitWithQueue);
    }
    connection.retry.failed(
        "the build",
        lost ? Status.UNAVAILABLE.asRuntimeException() : e,
        Math.max(failures, restarts));
  }

  /// REAPI, Execute: FAILED_PRECONDITION with violations of the type MISSING.
  private static boolean isAboutMissingContent(StatusRuntimeException e) {
    if (e.getStatus().getCode() != Status.Code.FAILED_PRECONDITION || e.getTrailers() == null) {
      return false;
    }
    com.google.rpc.Status status = e.getTrailers().get(DETAILS);
    List<Any> details = status == null ? List.of() : status.getDetailsList();
    return details.stream().anyMatch(RemoteOperation::namesMissing);
  }

  private static boolean namesMissing(Any detail) {
    try {
      return detail.getTypeUrl().endsWith("google.rpc.PreconditionFailure")
          && PreconditionFailure.parseFrom(detail.getValue()).getViolationsList().stream()
              .anyMatch(violation -> violation.getType().equals("MISSING"));
    } catch (InvalidProtocolBufferException _) {
      return false;
    }
  }

  /// Nobody waits for the operation any more; a server that cannot cancel finds out by itself.
  private void cancel() {
    if (name.isEmpty()) {
      return;
    }
    boolean interrupted = Thread.interrupted(); // an interrupted thread makes no calls
    try {
      var _ =
          connection
              .stub(OperationsGrpc::newBlockingStub)
              .withDeadlineAfter(2, TimeUnit.SECONDS)
              .cancelOperation(CancelOperationRequest.newBuilder().setName(name).build());
    } catch (StatusRuntimeException _) {
      // It goes on without anyone to wait for it.
    }
    if (interrupted) {
      Thread.currentThread().interrupt();
    }
  }
}
