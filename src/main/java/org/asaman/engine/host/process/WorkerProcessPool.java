package org.asaman.engine.host.process;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.time.Duration;
import java.util.Deque;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/// Keeps worker processes running between tasks, to avoid paying their startup time for each task.
///
/// A worker reads a task from stdin, and prints a newline when it is done. It exits when stdin is
/// closed, so it also stops if asaman is killed.
public final class WorkerProcessPool {
  private static final Duration IDLE_TIMEOUT = Duration.ofSeconds(3);
  private final ChildProcess program;
  private final Deque<IdleWorker> idleWorkers = new ConcurrentLinkedDeque<>();

  /// A worker that is waiting for its next task.
  ///
  /// @param idleSinceNanos when the worker became idle. This distinguishes the worker's idle
  ///   periods, so that the timeout of an earlier period cannot stop the worker
  private record IdleWorker(Worker worker, long idleSinceNanos) {}

  private record Worker(Process process, ShutdownHook shutdownHook) {
    void stop() {
      ChildProcess.killTree(process);
      shutdownHook.close();
    }

    boolean run(String task) {
      try {
        process.getOutputStream().write(task.getBytes(UTF_8));
        process.getOutputStream().flush();
        return process.getInputStream().read() == '\n';
      } catch (IOException _) {
        return false; // The worker has exited.
      }
    }
  }

  /// Creates a pool that starts `program` whenever it needs a worker. The program's timeout applies
  /// to each task.
  public WorkerProcessPool(ChildProcess program) {
    this.program = program;
  }

  /// Runs a task on a worker, and returns true if it completed. A worker that fails or times out is
  /// killed.
  public boolean run(String task) throws IOException {
    Worker worker = acquireWorker();
    boolean done = false;
    try {
      done =
          ChildProcess.runInBackground(() -> worker.run(task))
              .get(program.timeout().toNanos(), TimeUnit.NANOSECONDS);
      if (!done) {
        // Ctrl-C kills the worker shortly before this thread is interrupted. Give the interrupt
        // time to arrive, so that the user sees a cancellation instead of a failure.
        Thread.sleep(Duration.ofSeconds(1));
      }
      return done;
    } catch (ExecutionException | TimeoutException _) {
      return false;
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
      throw cancellationError();
    } finally {
      if (done) {
        returnToPool(worker);
      } else {
        worker.stop();
      }
    }
  }

  private Worker acquireWorker() throws IOException {
    for (IdleWorker candidate = idleWorkers.poll();
        candidate != null;
        candidate = idleWorkers.poll()) {
      if (candidate.worker.process.isAlive()) {
        return candidate.worker;
      }
      candidate.worker.stop();
    }
    Process process =
        program.toProcessBuilder().redirectError(ProcessBuilder.Redirect.DISCARD).start();
    try {
      return new Worker(process, new ShutdownHook(() -> ChildProcess.killTree(process)));
    } catch (CancellationException _) {
      ChildProcess.killTree(process);
      throw cancellationError();
    }
  }

  private void returnToPool(Worker worker) {
    IdleWorker idleWorker = new IdleWorker(worker, System.nanoTime());
    idleWorkers.push(idleWorker);
    CompletableFuture.delayedExecutor(IDLE_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)
        .execute(() -> {
          if (idleWorkers.remove(idleWorker)) {
            worker.stop();
          }
        });
  }

  private CancellationException cancellationError() {
    return new CancellationException(
        "interrupted while " + program.command().getFirst() + " was running");
  }
}
