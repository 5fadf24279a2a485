package org.asaman.host.process;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.EOFException;
import java.io.IOException;
import java.time.Duration;
import java.util.Deque;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import java.util.stream.Stream;

/// Keeps worker processes running between requests, to avoid paying their startup time for each.
///
/// A worker replies to each request on stdin with one line on stdout. It exits when stdin is
/// closed, so it also stops if asaman is killed.
public final class RequestResponseProcessPool {
  private static final long POLL_INTERVAL_MILLIS = 500;

  private final Supplier<WorkerSpec> specFactory;
  private final Semaphore permits;
  private final Duration idleTimeout;
  private final Deque<IdleWorker> idleWorkers = new ConcurrentLinkedDeque<>();

  /// Describes how to run a worker process. A worker may depend on a service, such as a local HTTP
  /// proxy.
  ///
  /// @param program the command that starts the worker. Its timeout applies to each request
  ///   separately
  /// @param serviceFailure returns the service's error, if any
  /// @param stopService shuts down the service after the worker has stopped
  public record WorkerSpec(
      ChildProcess program,
      Supplier<Optional<RuntimeException>> serviceFailure,
      Runnable stopService) {
    public WorkerSpec(ChildProcess program) {
      this(program, Optional::empty, () -> {});
    }
  }

  private record Worker(
      WorkerSpec spec, Process process, FutureTask<String> stderr, ShutdownHook shutdownHook) {
    void stop() {
      ChildProcess.killTree(process);
      shutdownHook.close();
      spec.stopService().run();
    }
  }

  /// A worker that is waiting for its next request.
  ///
  /// @param idleSinceNanos when the worker became idle. This distinguishes the worker's idle
  ///   periods, so that the timeout of an earlier period cannot stop the worker
  private record IdleWorker(Worker worker, long idleSinceNanos) {}

  public RequestResponseProcessPool(
      int maxWorkers, Duration idleTimeout, Supplier<WorkerSpec> specFactory) {
    this.idleTimeout = idleTimeout;
    this.permits = new Semaphore(maxWorkers, true);
    this.specFactory = specFactory;
  }

  /// Sends a request to a worker, and returns its response line. A worker that fails is killed.
  ///
  /// @param abortCheck called periodically while waiting; may throw to abort the request
  /// @throws EOFException if the worker started, but ended without a response
  public String send(String request, Runnable abortCheck)
      throws IOException, TimeoutException, InterruptedException {
    permits.acquire();
    try {
      IdleWorker idleWorker = idleWorkers.poll();
      if (idleWorker != null && !idleWorker.worker().process().isAlive()) {
        idleWorker.worker().stop();
        idleWorker = null;
      }
      Worker worker = idleWorker == null ? startWorker() : idleWorker.worker();
      try {
        String response = exchange(worker, request, abortCheck);
        returnToPool(new IdleWorker(worker, System.nanoTime()));
        return response;
      } catch (IOException | TimeoutException | InterruptedException | RuntimeException e) {
        worker.stop();
        throw e;
      }
    } finally {
      permits.release();
    }
  }

  private Worker startWorker() throws IOException {
    WorkerSpec spec = specFactory.get();
    Process process;
    try {
      process = spec.program().toProcessBuilder().start();
    } catch (IOException e) {
      spec.stopService().run();
      throw e;
    }
    try {
      return new Worker(
          spec,
          process,
          ChildProcess.runInBackground(() -> ChildProcess.readTruncated(process.getErrorStream())),
          new ShutdownHook(() -> ChildProcess.killTree(process)));
    } catch (CancellationException e) {
      ChildProcess.killTree(process);
      throw e;
    }
  }

  private void returnToPool(IdleWorker idleWorker) {
    idleWorkers.push(idleWorker);
    CompletableFuture.delayedExecutor(idleTimeout.toMillis(), TimeUnit.MILLISECONDS)
        .execute(() -> {
          if (idleWorkers.remove(idleWorker)) {
            idleWorker.worker().stop();
          }
        });
  }

  private static String exchange(Worker worker, String request, Runnable abortCheck)
      throws IOException, TimeoutException, InterruptedException {
    Process process = worker.process();
    FutureTask<String> responseTask =
        ChildProcess.runInBackground(() -> {
          process.outputWriter(UTF_8).append(request).flush();
          String response = process.inputReader(UTF_8).readLine();
          if (response == null) {
            int exitCode = process.waitFor();
            Stream<String> errorLines = worker.stderr().get().strip().lines();
            throw new IOException(
                errorLines.reduce("exit code " + exitCode, (_, lastLine) -> lastLine));
          }
          return response;
        });
    Duration timeout = worker.spec().program().timeout();
    for (long waitedMillis = 0;
        waitedMillis < timeout.toMillis();
        waitedMillis += POLL_INTERVAL_MILLIS) {
      try {
        String response = responseTask.get(POLL_INTERVAL_MILLIS, TimeUnit.MILLISECONDS);
        Optional<RuntimeException> failure = worker.spec().serviceFailure().get();
        if (failure.isPresent()) {
          throw failure.get();
        }
        return response;
      } catch (TimeoutException _) {
        abortCheck.run();
      } catch (ExecutionException e) {
        // Ctrl-C kills the worker shortly before this thread is interrupted. Give the interrupt
        // time to arrive, so that the user sees a cancellation instead of a failure.
        Thread.sleep(Duration.ofSeconds(1));
        throw new EOFException(Objects.requireNonNull(e.getCause()).getMessage());
      }
    }
    throw new TimeoutException("timed out after " + timeout.toSeconds() + " s");
  }
}
