package org.asaman.cluster;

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
import org.asaman.build.execution.action.BuildActionExecutor;
import org.asaman.build.execution.action.DigestProtobufConverter;
import org.asaman.formats.digest.Digest;

/// Runs one build step on a remote server, and waits until it finishes or times out.
///
/// The gRPC call `Execute` starts the step and streams its status. If the stream breaks or goes
/// idle, this class reconnects with `WaitExecution`.
final class RemoteActionExecution {
  /// The retry counter is reset if a gRPC stream has stayed open for this long.
  private static final Duration HEALTHY_STREAM_DURATION = Duration.ofMinutes(1);

  private static final Metadata.Key<com.google.rpc.Status> STATUS_DETAILS_KEY =
      Metadata.Key.of(
          "grpc-status-details-bin",
          ProtoLiteUtils.metadataMarshaller(com.google.rpc.Status.getDefaultInstance()));

  private static final String EXECUTE_RESPONSE_TYPE =
      "build.bazel.remote.execution.v2.ExecuteResponse";

  private final GrpcConnection connection;
  private final Digest actionDigest;
  private final boolean skipCacheLookup;
  private final BuildActionExecutor.Observer observer;
  private final Duration executionTimeout;
  private final Duration timeoutIncludingQueue;

  private String operationName = "";
  private String phase = "";
  private int failures;
  private int restarts;
  private Instant deadline;
  private boolean executing;

  /// Prepares to run one build command on a remote server.
  ///
  /// @param executionTimeout the time limit for running the command, counted from when the server
  ///   reports its start
  /// @param timeoutIncludingQueue the time limit for queueing plus running. It applies as long as
  ///   the server has not reported the start, which some servers never do
  RemoteActionExecution(
      GrpcConnection connection,
      Digest actionDigest,
      boolean skipCacheLookup,
      Duration executionTimeout,
      Duration timeoutIncludingQueue,
      BuildActionExecutor.Observer observer) {
    this.connection = connection;
    this.actionDigest = actionDigest;
    this.skipCacheLookup = skipCacheLookup;
    this.observer = observer;
    this.executionTimeout = executionTimeout;
    this.timeoutIncludingQueue = timeoutIncludingQueue;
    this.deadline = Instant.now().plus(timeoutIncludingQueue);
  }

  /// Runs the build command on the server. Returns the server's response, or empty after a timeout.
  ///
  /// @throws MissingBlobException if the server lacks one of the build's input files
  Optional<Reapi.ExecuteResponse> run() throws InterruptedException {
    try {
      while (Instant.now().isBefore(deadline)) {
        Instant startTime = Instant.now();
        try {
          Optional<Reapi.ExecuteResponse> response = awaitResponse();
          if (response.isPresent()) {
            return response.filter(reply -> reply.getStatus().getCode() == 0);
          }
          if (operationName.isEmpty() && Instant.now().isBefore(deadline)) {
            throw GrpcRetrier.statusException(
                Status.UNAVAILABLE, "the server sent no status for the build");
          }
        } catch (StatusRuntimeException e) {
          handleFailure(e, startTime);
        }
      }
      return Optional.empty();
    } finally {
      cancel();
    }
  }

  private BlockingClientCall<?, Operation> openStream() {
    ExecutionGrpc.ExecutionBlockingV2Stub stub = connection.stub(ExecutionGrpc::newBlockingV2Stub);
    return operationName.isEmpty()
        ? stub.execute(
            Reapi.ExecuteRequest.newBuilder()
                .setInstanceName(connection.instance())
                .setActionDigest(DigestProtobufConverter.toProto(actionDigest))
                .setSkipCacheLookup(skipCacheLookup)
                .build())
        : stub.waitExecution(
            Reapi.WaitExecutionRequest.newBuilder().setName(operationName).build());
  }

  /// Waits for the result of the remote build by reading the server's status updates. Returns empty
  /// if the server is silent for too long or the build times out.
  private Optional<Reapi.ExecuteResponse> awaitResponse() throws InterruptedException {
    BlockingClientCall<?, Operation> stream = openStream();
    try {
      while (true) {
        Operation operation = readUpdate(stream);
        operationName = operation.getName();
        connection.retrier.markReachable();
        trackStage(operation);
        if (operation.getDone()) {
          operationName = ""; // A finished operation must not be resumed or cancelled.
          return Optional.of(parseResponse(operation));
        }
      }
    } catch (TimeoutException _) {
      return Optional.empty();
    } finally {
      stream.cancel("not needed any more", null);
    }
  }

  private Operation readUpdate(BlockingClientCall<?, Operation> stream)
      throws InterruptedException, TimeoutException {
    long remainingMillis = Duration.between(Instant.now(), deadline).toMillis();
    long idleTimeoutMillis = connection.retryPolicy.idleTimeout().toMillis();
    try {
      Operation operation =
          stream.read(Math.min(remainingMillis, idleTimeoutMillis), TimeUnit.MILLISECONDS);
      if (operation == null) {
        throw GrpcRetrier.statusException(
            Status.UNAVAILABLE, "the server closed the connection before the build finished");
      }
      return operation;
    } catch (StatusException e) {
      throw e.getStatus().asRuntimeException(e.getTrailers());
    }
  }

  /// Reports whether the remote build step is queued or running. Starts the execution timeout when
  /// the step begins to run.
  private void trackStage(Operation operation) {
    Reapi.ExecutionStage.Value stage;
    try {
      stage =
          Reapi.ExecuteOperationMetadata.parseFrom(operation.getMetadata().getValue()).getStage();
    } catch (InvalidProtocolBufferException _) {
      return; // Ignore metadata of an unknown type.
    }
    if (stage == Reapi.ExecutionStage.Value.EXECUTING && !executing) {
      executing = true;
      deadline = Instant.now().plus(executionTimeout);
    }
    String newPhase =
        switch (stage) {
          case CACHE_CHECK, QUEUED -> "queue";
          default -> BuildActionExecutor.BUILD_PHASE;
        };
    if (!newPhase.equals(phase)) {
      phase = newPhase;
      observer.onPhase(newPhase);
    }
  }

  private Reapi.ExecuteResponse parseResponse(Operation operation) {
    if (operation.hasError()) {
      throw toException(operation.getError());
    }
    Reapi.ExecuteResponse response;
    try {
      response = Reapi.ExecuteResponse.parseFrom(operation.getResponse().getValue());
      if (!operation.getResponse().getTypeUrl().endsWith("/" + EXECUTE_RESPONSE_TYPE)) {
        throw invalidResponse();
      }
    } catch (InvalidProtocolBufferException _) {
      throw invalidResponse();
    }
    int code = response.getStatus().getCode();
    if (code != 0 && code != Status.Code.DEADLINE_EXCEEDED.value()) {
      throw toException(response.getStatus());
    }
    if (code == 0 && !response.hasResult()) {
      throw invalidResponse();
    }
    return response;
  }

  private static StatusRuntimeException invalidResponse() {
    return GrpcRetrier.statusException(
        Status.INTERNAL, "the server's response is not a valid build result");
  }

  private static StatusRuntimeException toException(com.google.rpc.Status status) {
    Metadata trailers = new Metadata();
    trailers.put(STATUS_DETAILS_KEY, status);
    return Status.fromCodeValue(status.getCode())
        .withDescription(status.getMessage())
        .asRuntimeException(trailers);
  }

  private void handleFailure(StatusRuntimeException e, Instant startTime)
      throws InterruptedException {
    Status.Code code = e.getStatus().getCode();
    if (isMissingBlobError(e)) {
      throw new MissingBlobException(String.valueOf(e.getStatus().getDescription()));
    }
    if (Duration.between(startTime, Instant.now()).compareTo(HEALTHY_STREAM_DURATION) > 0) {
      failures = 0;
    }
    // The server lost the operation in a restart, or does not implement WaitExecution.
    boolean operationLost =
        !operationName.isEmpty()
            && (code == Status.Code.NOT_FOUND || code == Status.Code.UNIMPLEMENTED);
    boolean serverResponded = code != Status.Code.UNAVAILABLE && code != Status.Code.CANCELLED;
    if (operationLost || serverResponded) {
      operationName = "";
    }
    failures++;
    if (operationName.isEmpty()) {
      // The remote build cannot be resumed, so restart it with a fresh timeout. Count the restarts
      // to avoid retrying forever.
      restarts++;
      executing = false;
      deadline = Instant.now().plus(timeoutIncludingQueue);
    }
    connection.retrier.backOffOrThrow(
        "run the build",
        operationLost ? Status.UNAVAILABLE.asRuntimeException() : e,
        Math.max(failures, restarts));
  }

  /// Returns true if the server refused to run a build because it lacks an input file. The gRPC
  /// status is then `FAILED_PRECONDITION`, with an error detail of type `MISSING`.
  private static boolean isMissingBlobError(StatusRuntimeException e) {
    if (e.getStatus().getCode() != Status.Code.FAILED_PRECONDITION || e.getTrailers() == null) {
      return false;
    }
    com.google.rpc.Status status = e.getTrailers().get(STATUS_DETAILS_KEY);
    List<Any> details = status == null ? List.of() : status.getDetailsList();
    return details.stream().anyMatch(RemoteActionExecution::hasMissingViolation);
  }

  private static boolean hasMissingViolation(Any detail) {
    try {
      return detail.getTypeUrl().endsWith("google.rpc.PreconditionFailure")
          && PreconditionFailure.parseFrom(detail.getValue()).getViolationsList().stream()
              .anyMatch(violation -> violation.getType().equals("MISSING"));
    } catch (InvalidProtocolBufferException _) {
      return false;
    }
  }

  /// Asks the server to cancel this build step if it is still running. Ignores errors, because not
  /// every server supports cancellation.
  private void cancel() {
    if (operationName.isEmpty()) {
      return;
    }
    // gRPC aborts calls on an interrupted thread, so clear the interrupt flag during this call.
    boolean interrupted = Thread.interrupted();
    try {
      var _ =
          connection
              .stub(OperationsGrpc::newBlockingStub)
              .withDeadlineAfter(2, TimeUnit.SECONDS)
              .cancelOperation(CancelOperationRequest.newBuilder().setName(operationName).build());
    } catch (StatusRuntimeException _) {
      // Cancelling is best effort, so leave the operation running.
    }
    if (interrupted) {
      Thread.currentThread().interrupt();
    }
  }
}
