package org.asaman.cluster;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import build.bazel.remote.execution.v2.Reapi;
import build.bazel.remote.execution.v2.Reapi.ExecuteResponse;
import build.bazel.remote.execution.v2.Reapi.ExecutionStage;
import com.google.longrunning.Operation;
import com.google.protobuf.ByteString;
import com.google.rpc.PreconditionFailure;
import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.protobuf.lite.ProtoLiteUtils;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.asaman.build.execution.action.BuildAction;
import org.asaman.build.execution.action.BuildActionExecutor;
import org.asaman.build.execution.action.BuildActionResult;
import org.asaman.build.execution.action.MerkleTreeDirectory;
import org.asaman.build.execution.remote.RemoteConnectionOptions;
import org.asaman.formats.digest.Digest;
import org.asaman.testing.FakeServer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// Tests that a server failure during execution ends in either the correct result or a one-line
/// error.
final class RemoteExecutionFailureTest {
  private static final Metadata.Key<com.google.rpc.Status> STATUS_DETAILS_KEY =
      Metadata.Key.of(
          "grpc-status-details-bin",
          ProtoLiteUtils.metadataMarshaller(com.google.rpc.Status.getDefaultInstance()));

  private static final RetryPolicy SHORT_TIMEOUTS =
      new RetryPolicy(
          5,
          5,
          Duration.ofMillis(1),
          Duration.ofMillis(2),
          Duration.ofMillis(300),
          Duration.ofMillis(200));

  @TempDir Path folder;
  private RemoteServerFixture fixture;
  private FakeServer fakeServer;

  @BeforeEach
  void setUp() {
    fixture = new RemoteServerFixture(folder);
    fakeServer = fixture.fakeServer;
  }

  @AfterEach
  void tearDown() {
    fixture.close();
  }

  @Test
  void returnsResultFromHealthyServer() throws Exception {
    fixture.assertHasWheel(fixture.execute());
    assertThat(fakeServer.countCalls("Execute")).isEqualTo(1);
    assertThat(fakeServer.cancelledOperations).isEmpty();
  }

  @Test
  void concurrentBuildsDoNotMixUpInputsOrResults() throws Exception {
    Map<Digest, BuildAction> actions = new HashMap<>();
    for (int i = 0; i < 200; i++) {
      BuildAction action = fixture.action(Duration.ofMinutes(5), ("input " + i).getBytes(UTF_8));
      actions.put(action.digest(), action);
    }
    fakeServer.actionRunner =
        digest -> {
          BuildAction action = Objects.requireNonNull(actions.get(digest));
          boolean complete =
              fakeServer.cas.blobs.keySet().containsAll(List.of(digest, action.command()))
                  && serverHasTree(action.inputRoot());
          if (!complete) {
            throw new IllegalStateException("content is missing");
          }
          return fixture.resultWithWheel(digest.toString().getBytes(UTF_8)).build();
        };
    BuildActionExecutor executor = fixture.executor();
    Map<Digest, Future<BuildActionResult>> results = new HashMap<>();
    try (ExecutorService threads = Executors.newFixedThreadPool(16)) {
      actions.forEach((digest, action) ->
          results.put(digest, threads.submit(() -> executor.execute(action, _ -> {}))));
    }
    for (var result : results.entrySet()) {
      Digest wheel =
          result.getValue().get().findOutput(RemoteServerFixture.WHEEL_PATH).orElseThrow().digest();
      assertThat(fixture.readText(wheel)).isEqualTo(result.getKey().toString());
    }
    assertThat(fakeServer.countCalls("Execute")).isEqualTo(200);
    assertThat(fakeServer.cas.uploadedDigests).doesNotHaveDuplicates();
  }

  /// Returns true if the folder is fully uploaded to the server, including all files and
  /// subfolders.
  private boolean serverHasTree(Digest folder) throws IOException {
    byte[] message = fakeServer.cas.blobs.get(folder);
    if (message == null) {
      return false;
    }
    for (MerkleTreeDirectory.Node node : MerkleTreeDirectory.parse(message).nodes().values()) {
      boolean complete =
          switch (node) {
            case MerkleTreeDirectory.Node.File(Digest content, boolean _) ->
                fakeServer.cas.blobs.containsKey(content);
            case MerkleTreeDirectory.Node.Folder(Digest subfolder) -> serverHasTree(subfolder);
            case MerkleTreeDirectory.Node.Link _ -> true;
          };
      if (!complete) {
        return false;
      }
    }
    return true;
  }

  @Test
  void reportsUnreachableServer() {
    fakeServer.stop();
    assertThat(fixture.expectServerError(() -> fixture.executor()))
        .contains("does not answer")
        .contains("check that the server is running");
  }

  @Test
  void givesUpOnUnavailableServerAfterFiveAttempts() throws Exception {
    BuildActionExecutor executor = fixture.executor();
    fakeServer.failCalls("Execute", Status.UNAVAILABLE.withDescription("down for a while"));
    assertThat(fixture.expectServerError(() -> executor.execute(fixture.action(), _ -> {})))
        .contains("does not answer: down for a while");
    assertThat(fakeServer.countCalls("Execute")).isEqualTo(5);
  }

  @Test
  void givesUpAfterRequestTimesOutTwice() {
    fakeServer.failCalls("GetCapabilities", Status.DEADLINE_EXCEEDED);
    assertThat(fixture.expectServerError(() -> fixture.executor()))
        .contains("the request timed out");
    assertThat(fakeServer.countCalls("GetCapabilities")).isEqualTo(2);
  }

  @Test
  void timesOutWhenServerHangs() throws Exception {
    RemoteServerSession server = fixture.server(SHORT_TIMEOUTS);
    CountDownLatch unblockServer = new CountDownLatch(1);
    fakeServer.cas.downloadTransform =
        content -> {
          await(unblockServer);
          return content;
        };
    Digest digest = fakeServer.cas.put(RemoteServerFixture.WHEEL_BYTES);
    assertThat(
            fixture.expectServerError(() ->
                new ContentAddressableStorageClient(
                        server.connection, server.capabilities, fixture.store)
                    .download(List.of(digest))))
        .contains("failed to download files: the request timed out");
    assertThat(fakeServer.countCalls("BatchReadBlobs")).isEqualTo(2);
    unblockServer.countDown();
  }

  @Test
  void rerunsBuildAfterServerRestart() throws Exception {
    AtomicInteger executions = new AtomicInteger();
    fakeServer.executeHandler =
        (request, responses) -> {
          if (executions.incrementAndGet() > 1) {
            fakeServer.executeNormally(request, responses);
            return;
          }
          responses.onNext(
              FakeServer.runningOperation(
                  fakeServer.newOperationName(), ExecutionStage.Value.EXECUTING));
          // Restarting also drops the connection.
          Thread.ofPlatform().start(fakeServer::restart);
        };
    RetryPolicy slowRetries =
        new RetryPolicy(
            5,
            5,
            Duration.ofMillis(500),
            Duration.ofSeconds(2),
            Duration.ofSeconds(30),
            Duration.ofSeconds(60));
    fixture.assertHasWheel(fixture.executor(slowRetries).execute(fixture.action(), _ -> {}));
    assertThat(executions).hasValue(2);
    assertThat(fakeServer.calledMethods).containsSubsequence("Execute", "WaitExecution", "Execute");
  }

  @Test
  void reconnectsToRunningBuildAfterConnectionError() throws Exception {
    fakeServer.executeHandler =
        (_, responses) -> {
          String name = fakeServer.newOperationName();
          responses.onNext(FakeServer.runningOperation(name, ExecutionStage.Value.EXECUTING));
          fakeServer.operations.put(
              name, FakeServer.completedOperation(name, fixture.wheelResult()));
          responses.onError(Status.UNAVAILABLE.asException());
        };
    fixture.assertHasWheel(fixture.execute());
    assertThat(fakeServer.countCalls("Execute")).isEqualTo(1);
    assertThat(fakeServer.countCalls("WaitExecution")).isEqualTo(1);
  }

  @Test
  void givesUpWhenServerKeepsRestarting() throws Exception {
    BuildActionExecutor executor = fixture.executor();
    fakeServer.executeHandler =
        (_, responses) -> {
          responses.onNext(
              FakeServer.runningOperation(
                  fakeServer.newOperationName(), ExecutionStage.Value.EXECUTING));
          responses.onError(Status.UNAVAILABLE.asException());
        };
    assertThat(fixture.expectServerError(() -> executor.execute(fixture.action(), _ -> {})))
        .contains("does not answer");
    assertThat(fakeServer.countCalls("Execute") + fakeServer.countCalls("WaitExecution"))
        .isEqualTo(5);
  }

  @Test
  void reexecutesAfterWorkerIsLost() throws Exception {
    AtomicInteger executions = new AtomicInteger();
    fakeServer.executeHandler =
        (request, responses) -> {
          if (executions.incrementAndGet() > 1) {
            fakeServer.executeNormally(request, responses);
            return;
          }
          String name = fakeServer.newOperationName();
          Operation failedOperation =
              FakeServer.completedOperation(
                  name,
                  ExecuteResponse.newBuilder()
                      .setStatus(
                          com.google.rpc.Status.newBuilder()
                              .setCode(Status.Code.UNAVAILABLE.value())
                              .setMessage("the worker was lost"))
                      .build());
          fakeServer.operations.put(name, failedOperation);
          responses.onNext(failedOperation);
          responses.onCompleted();
        };
    fixture.assertHasWheel(fixture.execute());
    assertThat(fakeServer.calledMethods)
        .containsSubsequence("Execute", "Execute")
        .doesNotContain("WaitExecution");
  }

  @Test
  void reconnectsIfServerClosesStreamBeforeSendingResult() throws Exception {
    fakeServer.executeHandler =
        (_, responses) -> {
          String name = fakeServer.newOperationName();
          responses.onNext(FakeServer.runningOperation(name, ExecutionStage.Value.QUEUED));
          fakeServer.operations.put(
              name, FakeServer.completedOperation(name, fixture.wheelResult()));
          responses.onCompleted();
        };
    fixture.assertHasWheel(fixture.execute());
    assertThat(fakeServer.countCalls("Execute")).isEqualTo(1);
  }

  @Test
  void reconnectsWhenStreamGoesIdle() throws Exception {
    BuildActionExecutor executor = fixture.executor(SHORT_TIMEOUTS);
    fakeServer.executeHandler =
        (_, responses) -> {
          String name = fakeServer.newOperationName();
          responses.onNext(FakeServer.runningOperation(name, ExecutionStage.Value.EXECUTING));
          fakeServer.operations.put(
              name, FakeServer.completedOperation(name, fixture.wheelResult()));
        };
    fixture.assertHasWheel(executor.execute(fixture.action(), _ -> {}));
    assertThat(fakeServer.countCalls("Execute")).isEqualTo(1);
    assertThat(fakeServer.countCalls("WaitExecution")).isEqualTo(1);
  }

  @ParameterizedTest
  @EnumSource(names = {"STREAM", "RESPONSE", "OPERATION"})
  void reuploadsInputThatServerEvicted(ErrorLocation errorLocation) throws Exception {
    Digest input = Digest.ofUtf8("input");
    AtomicInteger executions = new AtomicInteger();
    fakeServer.executeHandler =
        (request, responses) -> {
          if (executions.incrementAndGet() > 1) {
            fakeServer.executeNormally(request, responses);
            return;
          }
          fakeServer.cas.blobs.remove(input);
          errorLocation.sendError(fakeServer, responses, missingBlobStatus(input));
        };
    fixture.assertHasWheel(fixture.execute());
    assertThat(executions).hasValue(2);
    assertThat(fakeServer.cas.uploadedDigests.stream().filter(input::equals)).hasSize(2);
    assertThat(fakeServer.cas.blobs).containsKey(input);
  }

  /// Where the fake server puts an error: in the gRPC stream's status, in the `ExecuteResponse`, or
  /// in the `Operation`.
  enum ErrorLocation {
    STREAM,
    RESPONSE,
    OPERATION;

    void sendError(
        FakeServer fakeServer,
        io.grpc.stub.StreamObserver<Operation> responses,
        com.google.rpc.Status status) {
      String name = fakeServer.newOperationName();
      if (this == STREAM) {
        Metadata trailers = new Metadata();
        trailers.put(STATUS_DETAILS_KEY, status);
        responses.onError(Status.FAILED_PRECONDITION.asException(trailers));
        return;
      }
      responses.onNext(
          this == RESPONSE
              ? FakeServer.completedOperation(
                  name, ExecuteResponse.newBuilder().setStatus(status).build())
              : Operation.newBuilder().setName(name).setDone(true).setError(status).build());
      responses.onCompleted();
    }
  }

  private static com.google.rpc.Status missingBlobStatus(Digest digest) {
    return com.google.rpc.Status.newBuilder()
        .setCode(Status.Code.FAILED_PRECONDITION.value())
        .setMessage("content is missing")
        .addDetails(
            FakeServer.packAny(
                "google.rpc.PreconditionFailure",
                PreconditionFailure.newBuilder()
                    .addViolations(
                        PreconditionFailure.Violation.newBuilder()
                            .setType("MISSING")
                            .setSubject("blobs/" + digest))
                    .build()))
        .build();
  }

  @Test
  void givesUpWhenServerKeepsLosingUploadedFiles() throws Exception {
    BuildActionExecutor executor = fixture.executor();
    fakeServer.executeHandler =
        (_, responses) ->
            ErrorLocation.STREAM.sendError(
                fakeServer, responses, missingBlobStatus(Digest.ofUtf8("x")));
    assertThat(fixture.expectServerError(() -> executor.execute(fixture.action(), _ -> {})))
        .contains("failed to keep the build's files in the server's cache: a file was lost");
    assertThat(fakeServer.countCalls("Execute")).isEqualTo(5);
  }

  @Test
  void doesNotRetryWhenServerRefusesBuild() throws Exception {
    BuildActionExecutor executor = fixture.executor();
    fakeServer.failCalls(
        "Execute", Status.FAILED_PRECONDITION.withDescription("no worker has a moon"));
    assertThat(fixture.expectServerError(() -> executor.execute(fixture.action(), _ -> {})))
        .contains("failed to run the build: the server rejected the request: no worker has a moon");
    assertThat(fakeServer.countCalls("Execute")).isEqualTo(1);
  }

  @Test
  void rebuildsIfOutputIsMissingFromServerCache() throws Exception {
    fakeServer.actionCache.put(
        fixture.action().digest(),
        RemoteServerFixture.resultWithFile("out/a", Digest.ofUtf8("gone")));
    fixture.assertHasWheel(fixture.execute());
    assertThat(fakeServer.executeRequests.stream().map(request -> request.getSkipCacheLookup()))
        .containsExactly(false, true);
  }

  @Test
  void givesUpIfServerKeepsLosingBuildOutputs() throws Exception {
    BuildActionExecutor executor = fixture.executor();
    fakeServer.actionRunner =
        _ -> RemoteServerFixture.resultWithFile("out/a", Digest.ofUtf8("gone"));
    assertThat(fixture.expectServerError(() -> executor.execute(fixture.action(), _ -> {})))
        .contains("failed to keep the build's files in the server's cache: a file was lost");
    assertThat(fakeServer.countCalls("Execute")).isEqualTo(5);
  }

  @Test
  void rerunsBuildIfServerReturnsCachedFailure() throws Exception {
    fakeServer.actionCache.put(
        fixture.action().digest(), Reapi.ActionResult.newBuilder().setExitCode(1).build());
    fixture.assertHasWheel(fixture.execute());
    assertThat(fakeServer.executeRequests.stream().map(request -> request.getSkipCacheLookup()))
        .containsExactly(false, true);
  }

  @Test
  void doesNotRetryBuildThatExitsWithError() throws Exception {
    fakeServer.actionRunner =
        _ ->
            Reapi.ActionResult.newBuilder()
                .setExitCode(3)
                .setStderrRaw(ByteString.copyFromUtf8("it failed"))
                .build();
    BuildActionResult result = fixture.execute();
    assertThat(result.exitCode()).isEqualTo(3);
    assertThat(fixture.readText(result.log())).isEqualTo("it failed");
    assertThat(fakeServer.countCalls("Execute")).isEqualTo(1);
  }

  @Test
  void cancelsRemoteBuildOnTimeout() throws Exception {
    fakeServer.executeHandler =
        (_, responses) ->
            responses.onNext(FakeServer.runningOperation("slow", ExecutionStage.Value.EXECUTING));
    BuildActionResult result =
        fixture.executor().execute(fixture.action(Duration.ofSeconds(1)), _ -> {});
    assertThat(result.exitCode()).isEqualTo(BuildActionExecutor.TIMED_OUT);
    assertThat(fakeServer.cancelledOperations).containsExactly("slow");
  }

  @Test
  void discardsOutputsAfterServerSideTimeout() throws Exception {
    fakeServer.executeHandler =
        (_, responses) -> {
          responses.onNext(
              FakeServer.completedOperation(
                  "late",
                  ExecuteResponse.newBuilder()
                      .setResult(fixture.wheelResult())
                      .setStatus(
                          com.google.rpc.Status.newBuilder()
                              .setCode(Status.Code.DEADLINE_EXCEEDED.value()))
                      .build()));
          responses.onCompleted();
        };
    BuildActionResult result = fixture.execute();
    assertThat(result.exitCode()).isEqualTo(BuildActionExecutor.TIMED_OUT);
    assertThat(result.outputs()).isEmpty();
  }

  @Test
  void resetsTimeoutWhenRemoteBuildRestarts() throws Exception {
    AtomicInteger executions = new AtomicInteger();
    fakeServer.executeHandler =
        (request, responses) -> {
          if (executions.incrementAndGet() > 1) {
            sleep(Duration.ofSeconds(2));
            fakeServer.executeNormally(request, responses);
            return;
          }
          responses.onNext(FakeServer.runningOperation("lost", ExecutionStage.Value.EXECUTING));
          sleep(Duration.ofSeconds(2));
          responses.onError(Status.UNAVAILABLE.asException());
        };
    fixture.assertHasWheel(
        fixture.executor().execute(fixture.action(Duration.ofMillis(3500)), _ -> {}));
  }

  @Test
  void cancelsRemoteBuildWhenThreadIsInterrupted() throws Exception {
    CountDownLatch executionStarted = new CountDownLatch(1);
    fakeServer.executeHandler =
        (_, responses) ->
            responses.onNext(FakeServer.runningOperation("left", ExecutionStage.Value.EXECUTING));
    BuildActionExecutor executor = fixture.executor();
    CompletableFuture<Object> outcome = new CompletableFuture<>();
    Thread thread =
        Thread.ofPlatform()
            .start(() -> {
              try {
                outcome.complete(
                    executor.execute(
                        fixture.action(),
                        phase -> {
                          if (phase.equals(BuildActionExecutor.BUILD_PHASE)) {
                            executionStarted.countDown();
                          }
                        }));
              } catch (Throwable e) {
                outcome.complete(e);
              }
            });
    await(executionStarted);
    thread.interrupt();
    assertThat(outcome.get(60, TimeUnit.SECONDS)).isInstanceOf(InterruptedException.class);
    assertThat(fakeServer.cancelledOperations).containsExactly("left");
  }

  @Test
  void reportsExecutionPhasesInOrder() throws Exception {
    List<String> phases = new java.util.ArrayList<>();
    fixture.assertHasWheel(fixture.executor().execute(fixture.action(), phases::add));
    assertThat(phases)
        .containsExactly("upload", "queue", BuildActionExecutor.BUILD_PHASE, "download");
  }

  @ParameterizedTest
  @EnumSource
  void givesUpAfterFiveInvalidResponses(InvalidResponse invalidResponse) throws Exception {
    BuildActionExecutor executor = fixture.executor();
    fakeServer.executeHandler =
        (_, responses) -> {
          responses.onNext(invalidResponse.operation(fakeServer.newOperationName(), fixture));
          responses.onCompleted();
        };
    assertThat(fixture.expectServerError(() -> executor.execute(fixture.action(), _ -> {})))
        .contains("failed to run the build")
        .contains("the server's response is not a valid build result");
    assertThat(fakeServer.countCalls("Execute")).isEqualTo(5);
  }

  /// The kinds of invalid response that the fake server can send for a finished build.
  enum InvalidResponse {
    NOTHING,
    NO_RESULT,
    GARBAGE,
    ANOTHER_TYPE;

    Operation operation(String name, RemoteServerFixture fixture) {
      Operation.Builder builder = Operation.newBuilder().setName(name).setDone(true);
      String type = "build.bazel.remote.execution.v2.ExecuteResponse";
      return switch (this) {
        case NOTHING -> builder.build();
        case NO_RESULT -> FakeServer.completedOperation(name, ExecuteResponse.getDefaultInstance());
        case GARBAGE ->
            builder
                .setResponse(
                    FakeServer.packAny(type, ExecuteResponse.getDefaultInstance()).toBuilder()
                        .setValue(ByteString.copyFrom(new byte[] {-1, -1, -1, 7})))
                .build();
        case ANOTHER_TYPE ->
            builder
                .setResponse(
                    FakeServer.packAny(
                        "google.rpc.Status",
                        ExecuteResponse.newBuilder()
                            .setResult(
                                RemoteServerFixture.resultWithFile(
                                    "out/a", Digest.of(RemoteServerFixture.WHEEL_BYTES)))
                            .build()))
                .build();
      };
    }
  }

  @Test
  void redactsCredentialsFromAuthenticationError() throws Exception {
    for (Status.Code code : List.of(Status.Code.UNAUTHENTICATED, Status.Code.PERMISSION_DENIED)) {
      fakeServer.calledMethods.clear();
      String secret = "Bearer a-very-secret-token";
      fakeServer.failCalls(
          "GetCapabilities", code.toStatus().withDescription("'" + secret + "' is not good here"));
      RemoteConnectionOptions options =
          new RemoteConnectionOptions(
              fixture.connectionOptions().url(),
              new java.util.TreeMap<>(java.util.Map.of("authorization", secret)),
              java.util.Optional.empty(),
              java.util.Optional.empty(),
              java.util.Optional.empty(),
              new java.util.TreeMap<>());
      String message =
          fixture.expectServerError(() -> fixture.connectForExecution(options).close());
      assertThat(message)
          .contains("is not good here")
          .contains(
              code == Status.Code.UNAUTHENTICATED
                  ? "does not accept the credentials"
                  : "permission denied")
          .doesNotContain("secret");
      assertThat(options.toString()).doesNotContain("secret");
      assertThat(fakeServer.countCalls("GetCapabilities")).isEqualTo(1);
      assertThat(
              fakeServer
                  .requestHeaders
                  .getLast()
                  .get(Metadata.Key.of("authorization", Metadata.ASCII_STRING_MARSHALLER)))
          .isEqualTo(secret);
    }
  }

  @Test
  void reportsExpiredCredentialsWithoutRetry() throws Exception {
    BuildActionExecutor executor = fixture.executor();
    fixture.assertHasWheel(executor.execute(fixture.action(), _ -> {}));
    fakeServer.failCalls(
        "Execute", Status.UNAUTHENTICATED.withDescription("the token has expired"));
    assertThat(catchThrowable(() -> executor.execute(fixture.action().withSalt("other"), _ -> {})))
        .hasMessageContaining("does not accept the credentials: the token has expired")
        .hasMessageContaining("pass a valid token with `--remote-header`");
    assertThat(fakeServer.countCalls("Execute")).isEqualTo(2);
  }

  @Test
  void stripsControlCharactersFromServerErrors() throws Exception {
    fakeServer.failCalls(
        "GetCapabilities", Status.PERMISSION_DENIED.withDescription("a\u001b[2Jb\nsecond line"));
    assertThat(fixture.expectServerError(() -> fixture.executor()))
        .doesNotContain("\u001b", "\n", "second");
  }

  @Test
  void throttlesServerThatSendsUpdatesTooFast() throws Exception {
    AtomicInteger sentCount = new AtomicInteger();
    ByteString payload = ByteString.copyFrom(new byte[1 << 20]);
    fakeServer.executeHandler =
        (_, responses) -> {
          var stream = (io.grpc.stub.ServerCallStreamObserver<Operation>) responses;
          Operation largeUpdate =
              FakeServer.runningOperation("flood", ExecutionStage.Value.EXECUTING).toBuilder()
                  .setResponse(
                      com.google.protobuf.Any.newBuilder().setTypeUrl("x").setValue(payload))
                  .build();
          while (sentCount.get() < 100 && !Thread.currentThread().isInterrupted()) {
            if (stream.isReady()) {
              stream.onNext(largeUpdate);
              sentCount.incrementAndGet();
            } else {
              sleep(Duration.ofMillis(5));
            }
          }
        };
    CountDownLatch firstUpdateReceived = new CountDownLatch(1);
    Thread thread =
        Thread.ofPlatform()
            .start(() -> {
              try {
                var _ =
                    fixture
                        .executor()
                        .execute(
                            fixture.action(),
                            phase -> {
                              if (phase.equals(BuildActionExecutor.BUILD_PHASE)) {
                                firstUpdateReceived.countDown();
                                // Simulate a slow consumer.
                                sleep(Duration.ofMinutes(5));
                              }
                            });
              } catch (Exception _) {
                // Expected: the test interrupts this thread.
              }
            });
    await(firstUpdateReceived);
    sleep(Duration.ofSeconds(1));
    assertThat(sentCount.get()).isLessThan(20);
    thread.interrupt();
    thread.join();
  }

  @Test
  void reportsNonGrpcServer() throws Exception {
    try (java.net.ServerSocket socket =
        new java.net.ServerSocket(0, 50, java.net.InetAddress.getLoopbackAddress())) {
      Thread _ =
          Thread.ofPlatform()
              .daemon()
              .start(() -> {
                while (!socket.isClosed()) {
                  try (java.net.Socket client = socket.accept()) {
                    client.getOutputStream().write("HTTP/1.1 200 OK\r\n\r\nhello".getBytes(UTF_8));
                  } catch (java.io.IOException _) {
                    // Continue with the next connection.
                  }
                }
              });
      RemoteConnectionOptions options =
          FakeServer.createConnectionOptions("grpc://127.0.0.1:" + socket.getLocalPort());
      assertThat(fixture.expectServerError(() -> fixture.connectForExecution(options).close()))
          .containsAnyOf("does not answer", "failed to query the server's capabilities");
    }
  }

  @Test
  void reportsMalformedCapabilitiesResponse() {
    fakeServer.methodsWithCorruptResponse.add("GetCapabilities");
    assertThat(
            fixture.expectServerError(
                () -> fixture.connectForExecution(fixture.connectionOptions()).close()))
        .contains("failed to query the server's capabilities");
    assertThat(fakeServer.calledMethods).hasSize(3);
  }

  @Test
  void reportsMalformedResponseToExecuteCall() throws Exception {
    BuildActionExecutor executor = fixture.executor();
    fakeServer.methodsWithCorruptResponse.add("Execute");
    assertThat(fixture.expectServerError(() -> executor.execute(fixture.action(), _ -> {})))
        .contains("failed to run the build");
    assertThat(fakeServer.countCalls("Execute")).isEqualTo(5);
  }

  private static void await(CountDownLatch latch) {
    try {
      assertThat(latch.await(60, TimeUnit.SECONDS)).isTrue();
    } catch (InterruptedException e) {
      throw new IllegalStateException(e);
    }
  }

  private static void sleep(Duration duration) {
    try {
      Thread.sleep(duration);
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }
}
