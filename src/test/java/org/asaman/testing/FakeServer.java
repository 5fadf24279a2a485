package org.asaman.testing;

import build.bazel.remote.execution.v2.ActionCacheGrpc;
import build.bazel.remote.execution.v2.CapabilitiesGrpc;
import build.bazel.remote.execution.v2.ExecutionGrpc;
import build.bazel.remote.execution.v2.Reapi.ActionCacheUpdateCapabilities;
import build.bazel.remote.execution.v2.Reapi.ActionResult;
import build.bazel.remote.execution.v2.Reapi.CacheCapabilities;
import build.bazel.remote.execution.v2.Reapi.DigestFunction;
import build.bazel.remote.execution.v2.Reapi.ExecuteOperationMetadata;
import build.bazel.remote.execution.v2.Reapi.ExecuteRequest;
import build.bazel.remote.execution.v2.Reapi.ExecuteResponse;
import build.bazel.remote.execution.v2.Reapi.ExecutionCapabilities;
import build.bazel.remote.execution.v2.Reapi.ExecutionStage;
import build.bazel.remote.execution.v2.Reapi.GetActionResultRequest;
import build.bazel.remote.execution.v2.Reapi.GetCapabilitiesRequest;
import build.bazel.remote.execution.v2.Reapi.ServerCapabilities;
import build.bazel.remote.execution.v2.Reapi.UpdateActionResultRequest;
import build.bazel.remote.execution.v2.Reapi.WaitExecutionRequest;
import com.google.longrunning.CancelOperationRequest;
import com.google.longrunning.Operation;
import com.google.longrunning.OperationsGrpc;
import com.google.protobuf.Any;
import com.google.protobuf.Empty;
import com.google.protobuf.MessageLite;
import io.grpc.BindableService;
import io.grpc.InsecureServerCredentials;
import io.grpc.Metadata;
import io.grpc.Server;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerCredentials;
import io.grpc.ServerInterceptor;
import io.grpc.ServerInterceptors;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.StreamObserver;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiConsumer;
import org.asaman.build.execution.remote.RemoteConnectionOptions;
import org.asaman.build.execution.remote.RemoteServerUrl;
import org.asaman.formats.digest.Digest;

/// A fake remote build server that speaks Bazel's Remote Execution API on the loopback interface.
/// It behaves correctly unless a test injects a fault. It runs no real commands: tests decide the
/// result of each build action by setting [#actionRunner].
public final class FakeServer implements AutoCloseable {
  private static final int MAX_MESSAGE_BYTES = 64 << 20;
  private static final byte[] INVALID_PROTOBUF = {-1, -1, -1, -1, -1, -1, -1, -1, -1, -1, -1, 3};

  /// Simulates running a remote build action (one command with its input files), and returns the
  /// result.
  public interface ActionRunner {
    ActionResult run(Digest action) throws Exception;
  }

  /// The server's content-addressable storage (CAS), in which clients store files by their digest.
  public final FakeBlobStorage cas = new FakeBlobStorage();

  public final Map<Digest, ActionResult> actionCache = new ConcurrentHashMap<>();

  /// The gRPC method name of each call received, such as `Execute`.
  public final List<String> calledMethods = new CopyOnWriteArrayList<>();

  /// The gRPC headers of each call received.
  public final List<Metadata> requestHeaders = new CopyOnWriteArrayList<>();

  public final List<ExecuteRequest> executeRequests = new CopyOnWriteArrayList<>();

  /// The latest state of each running or completed remote execution (an `Operation` in the API),
  /// keyed by operation name.
  public final Map<String, Operation> operations = new ConcurrentHashMap<>();

  public final List<String> cancelledOperations = new CopyOnWriteArrayList<>();

  /// Tests add the name of a gRPC method here to make the server answer it with invalid protobuf.
  public final Set<String> methodsWithCorruptResponse = ConcurrentHashMap.newKeySet();

  public volatile ServerCapabilities capabilities = defaultCapabilities();
  public volatile ActionRunner actionRunner = _ -> ActionResult.getDefaultInstance();

  /// The handler for the gRPC method `Execute`, which runs a build action. Tests replace the
  /// handler to simulate a faulty or malicious server.
  public volatile BiConsumer<ExecuteRequest, StreamObserver<Operation>> executeHandler =
      this::executeNormally;

  /// The handler for the gRPC method `WaitExecution`, with which a client reconnects to a running
  /// execution. By default, it sends that execution's current state.
  public volatile BiConsumer<WaitExecutionRequest, StreamObserver<Operation>> waitExecutionHandler =
      this::sendOperationState;

  private final Map<String, Fault> faultsByMethod = new ConcurrentHashMap<>();
  private final AtomicInteger operationCounter = new AtomicInteger();
  private final ExecutorService handlerThreads = Executors.newCachedThreadPool();
  private final ServerCredentials credentials;
  private final int port;
  private Server server;

  private record Fault(Status status, Metadata trailers, AtomicInteger remainingFailures) {}

  public FakeServer() {
    this(InsecureServerCredentials.create());
  }

  public FakeServer(ServerCredentials credentials) {
    this.credentials = credentials;
    this.server = startGrpcServer(0);
    this.port = server.getPort();
  }

  private Server startGrpcServer(int requestedPort) {
    try {
      NettyServerBuilder builder =
          NettyServerBuilder.forAddress(
                  new InetSocketAddress(InetAddress.getLoopbackAddress(), requestedPort),
                  credentials)
              .executor(handlerThreads)
              .maxInboundMessageSize(MAX_MESSAGE_BYTES)
              .intercept(new FaultInterceptor());
      for (BindableService service :
          List.of(
              cas.newStorageService(),
              cas.newByteStreamService(),
              new CapabilitiesService(),
              new ActionCacheService(),
              new ExecutionService(),
              new OperationsService())) {
        // Handle messages as raw bytes, so that FaultInterceptor can send invalid protobuf.
        builder.addService(ServerInterceptors.useInputStreamMessages(service.bindService()));
      }
      return builder.build().start();
    } catch (IOException e) {
      throw new java.io.UncheckedIOException(e);
    }
  }

  public int port() {
    return port;
  }

  public String address() {
    return "grpc://127.0.0.1:" + port();
  }

  /// Returns connection options for a server that needs no credentials, certificates or headers.
  public static RemoteConnectionOptions createConnectionOptions(String address) {
    return new RemoteConnectionOptions(
        RemoteServerUrl.parse(address),
        new TreeMap<>(),
        Optional.empty(),
        Optional.empty(),
        Optional.empty(),
        new TreeMap<>());
  }

  /// Returns the capabilities of a typical server: SHA-256 digests, a writable action cache, and
  /// remote execution.
  public static ServerCapabilities defaultCapabilities() {
    return ServerCapabilities.newBuilder()
        .setCacheCapabilities(
            CacheCapabilities.newBuilder()
                .addDigestFunctions(DigestFunction.Value.SHA256)
                .setActionCacheUpdateCapabilities(
                    ActionCacheUpdateCapabilities.newBuilder().setUpdateEnabled(true)))
        .setExecutionCapabilities(
            ExecutionCapabilities.newBuilder()
                .setDigestFunction(DigestFunction.Value.SHA256)
                .setExecEnabled(true))
        .build();
  }

  /// Makes the next `times` calls to a gRPC method fail with `status`.
  public void failCalls(String method, int times, Status status) {
    failCalls(method, times, status, new Metadata());
  }

  public void failCalls(String method, int times, Status status, Metadata trailers) {
    faultsByMethod.put(method, new Fault(status, trailers, new AtomicInteger(times)));
  }

  /// Makes all further calls to a gRPC method fail with `status`.
  public void failCalls(String method, Status status) {
    failCalls(method, Integer.MAX_VALUE, status);
  }

  /// Returns the number of calls received for a gRPC method, such as `Execute`.
  public long countCalls(String method) {
    return calledMethods.stream().filter(method::equals).count();
  }

  /// Restarts the server on the same port. Connections and running executions are lost, but stored
  /// blobs and cached results are kept.
  public void restart() {
    operations.clear();
    stop();
    server = startGrpcServer(port);
  }

  /// Stops listening and closes all connections.
  public void stop() {
    var _ = server.shutdownNow();
    try {
      var _ = server.awaitTermination(10, java.util.concurrent.TimeUnit.SECONDS);
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }

  public static Any packAny(String type, MessageLite message) {
    return Any.newBuilder()
        .setTypeUrl("type.googleapis.com/" + type)
        .setValue(message.toByteString())
        .build();
  }

  public String newOperationName() {
    return "operation-" + operationCounter.incrementAndGet();
  }

  public static Operation runningOperation(String name, ExecutionStage.Value stage) {
    return Operation.newBuilder()
        .setName(name)
        .setMetadata(
            packAny(
                "build.bazel.remote.execution.v2.ExecuteOperationMetadata",
                ExecuteOperationMetadata.newBuilder().setStage(stage).build()))
        .build();
  }

  public static Operation completedOperation(String name, ExecuteResponse response) {
    return runningOperation(name, ExecutionStage.Value.COMPLETED).toBuilder()
        .setDone(true)
        .setResponse(packAny("build.bazel.remote.execution.v2.ExecuteResponse", response))
        .build();
  }

  public static Operation completedOperation(String name, ActionResult result) {
    return completedOperation(name, ExecuteResponse.newBuilder().setResult(result).build());
  }

  /// Handles an `Execute` call as a real server does. Responds with the cached result if there is
  /// one. Otherwise runs the action, and caches the result if the action succeeds.
  public void executeNormally(ExecuteRequest request, StreamObserver<Operation> responseObserver) {
    Digest action = FakeBlobStorage.fromProto(request.getActionDigest());
    ActionResult cachedResult = actionCache.get(action);
    String name = newOperationName();
    if (cachedResult != null && !request.getSkipCacheLookup()) {
      responseObserver.onNext(
          completedOperation(
              name,
              ExecuteResponse.newBuilder().setResult(cachedResult).setCachedResult(true).build()));
      responseObserver.onCompleted();
      return;
    }
    responseObserver.onNext(runningOperation(name, ExecutionStage.Value.QUEUED));
    operations.put(name, runningOperation(name, ExecutionStage.Value.EXECUTING));
    responseObserver.onNext(runningOperation(name, ExecutionStage.Value.EXECUTING));
    Operation finalOperation;
    try {
      ActionResult result = actionRunner.run(action);
      if (result.getExitCode() == 0) {
        actionCache.put(action, result);
      }
      finalOperation = completedOperation(name, result);
    } catch (StatusRuntimeException e) {
      responseObserver.onError(e);
      return;
    } catch (Exception e) {
      responseObserver.onError(Status.INTERNAL.withDescription(e.toString()).asRuntimeException());
      return;
    }
    operations.put(name, finalOperation);
    responseObserver.onNext(finalOperation);
    responseObserver.onCompleted();
  }

  private void sendOperationState(
      WaitExecutionRequest request, StreamObserver<Operation> responseObserver) {
    Operation operation = operations.get(request.getName());
    if (operation == null) {
      responseObserver.onError(
          Status.NOT_FOUND.withDescription("no operation " + request.getName()).asException());
      return;
    }
    responseObserver.onNext(operation);
    if (operation.getDone()) {
      responseObserver.onCompleted();
    }
  }

  private final class FaultInterceptor implements ServerInterceptor {
    @Override
    public <Q, A> ServerCall.Listener<Q> interceptCall(
        ServerCall<Q, A> call, Metadata metadata, ServerCallHandler<Q, A> next) {
      String name = String.valueOf(call.getMethodDescriptor().getBareMethodName());
      calledMethods.add(name);
      requestHeaders.add(metadata);
      Fault fault = faultsByMethod.get(name);
      if (fault != null
          && fault.remainingFailures().getAndUpdate(remaining -> Math.max(0, remaining - 1)) > 0) {
        call.close(fault.status(), fault.trailers());
        return new ServerCall.Listener<>() {};
      }
      if (methodsWithCorruptResponse.contains(name)) {
        call.sendHeaders(new Metadata());
        call.sendMessage(
            call.getMethodDescriptor().parseResponse(new ByteArrayInputStream(INVALID_PROTOBUF)));
        call.close(Status.OK, new Metadata());
        return new ServerCall.Listener<>() {};
      }
      return next.startCall(call, metadata);
    }
  }

  private final class CapabilitiesService extends CapabilitiesGrpc.CapabilitiesImplBase {
    @Override
    public void getCapabilities(
        GetCapabilitiesRequest request, StreamObserver<ServerCapabilities> responseObserver) {
      responseObserver.onNext(capabilities);
      responseObserver.onCompleted();
    }
  }

  private final class ActionCacheService extends ActionCacheGrpc.ActionCacheImplBase {
    @Override
    public void getActionResult(
        GetActionResultRequest request, StreamObserver<ActionResult> responseObserver) {
      ActionResult result = actionCache.get(FakeBlobStorage.fromProto(request.getActionDigest()));
      if (result == null) {
        responseObserver.onError(Status.NOT_FOUND.asException());
        return;
      }
      responseObserver.onNext(result);
      responseObserver.onCompleted();
    }

    @Override
    public void updateActionResult(
        UpdateActionResultRequest request, StreamObserver<ActionResult> responseObserver) {
      actionCache.put(
          FakeBlobStorage.fromProto(request.getActionDigest()), request.getActionResult());
      responseObserver.onNext(request.getActionResult());
      responseObserver.onCompleted();
    }
  }

  private final class ExecutionService extends ExecutionGrpc.ExecutionImplBase {
    @Override
    public void execute(ExecuteRequest request, StreamObserver<Operation> responseObserver) {
      executeRequests.add(request);
      executeHandler.accept(request, responseObserver);
    }

    @Override
    public void waitExecution(
        WaitExecutionRequest request, StreamObserver<Operation> responseObserver) {
      waitExecutionHandler.accept(request, responseObserver);
    }
  }

  private final class OperationsService extends OperationsGrpc.OperationsImplBase {
    @Override
    public void cancelOperation(
        CancelOperationRequest request, StreamObserver<Empty> responseObserver) {
      cancelledOperations.add(request.getName());
      responseObserver.onNext(Empty.getDefaultInstance());
      responseObserver.onCompleted();
    }
  }

  @Override
  public void close() {
    stop();
    var _ = handlerThreads.shutdownNow();
  }
}
