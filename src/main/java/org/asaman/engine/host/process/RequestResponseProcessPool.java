package org.asaman.engine.host.process;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.time.Duration;
import java.util.Deque;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import java.util.stream.Stream;

/// A pool of worker processes that reply to each line on stdin with one line on stdout. A worker
/// stops after a minute of inactivity, or when its stdin is closed.
public final class RequestResponseProcessPool {
  private static final long POLL_INTERVAL_MILLIS = 500;

  private final Supplier<WorkerSpec> specFactory;
  private final Semaphore permits;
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
      Runnable stopService) {}

  private record Worker(WorkerSpec spec, Process process, FutureTask<String> stderr) {
    void stop() {
      ChildProcess.killTree(process);
      spec.stopService().run();
    }
  }

  private record IdleWorker(Worker worker, long idleSinceNanos) {}

  public RequestResponseProcessPool(int maxWorkers, Supplier<WorkerSpec> specFactory) {
    this.permits = new Semaphore(maxWorkers, true);
    this.specFactory = specFactory;
  }

  /// Sends one request line to a worker, and returns its response line.
  ///
  /// @param abortCheck called periodically while waiting; may throw to abort the request
  public String send(String request, Runnable abortCheck) throws IOException, InterruptedException {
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
      } catch (IOException | InterruptedException | RuntimeException e) {
        worker.stop();
        throw e;
      }
    } finally {
      permits.release();
    }
  }

  private Worker startWorker() throws IOException {
    WorkerSpec spec = specFactory.get();
    try {
      Process process = spec.program().toProcessBuilder().start();
      return new Worker(
          spec,
          process,
          ChildProcess.runInBackground(() -> ChildProcess.readTruncated(process.getErrorStream())));
    } catch (IOException e) {
      spec.stopService().run();
      throw e;
    }
  }

  private void returnToPool(IdleWorker idleWorker) {
    idleWorkers.push(idleWorker);
    CompletableFuture.delayedExecutor(1, TimeUnit.MINUTES)
        .execute(() -> {
          if (idleWorkers.remove(idleWorker)) {
            idleWorker.worker().stop();
          }
        });
  }

  private static String exchange(Worker worker, String request, Runnable abortCheck)
      throws IOException, InterruptedException {
    Process process = worker.process();
    FutureTask<String> responseTask =
        ChildProcess.runInBackground(() -> {
          process.outputWriter(UTF_8).append(request).append('\n').flush();
          String response = process.inputReader(UTF_8).readLine();
          if (response == null) {
            ChildProcess.awaitInterruptIfSigint(process.waitFor());
            Stream<String> errorLines = worker.stderr().get().strip().lines();
            throw new IOException(
                errorLines.reduce("exit code " + process.exitValue(), (_, lastLine) -> lastLine));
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
        throw e.getCause() instanceof IOException cause ? cause : new IOException(e);
      }
    }
    throw new IOException("timed out after " + timeout.toSeconds() + " s");
  }
}
