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

/// Keeps processes of one program between tasks, where starting it takes as long as a task.
///
/// A worker reads a task from its standard input, and writes one line feed when it is done. It ends
/// with its input, so it does not outlive a killed asaman.
public final class WorkerProcessPool {
  private static final Duration LONGEST_IDLE = Duration.ofSeconds(3);
  private final ChildProcess program;
  private final Deque<Idle> idle = new ConcurrentLinkedDeque<>();

  /// @param since keeps the timer of an earlier pause from ending this one
  private record Idle(Worker worker, long since) {}

  private record Worker(Process process, ShutdownHook atExit) {
    void end() {
      ChildProcess.end(process);
      atExit.close();
    }

    boolean run(String task) {
      try {
        process.getOutputStream().write(task.getBytes(UTF_8));
        process.getOutputStream().flush();
        return process.getInputStream().read() == '\n';
      } catch (IOException _) {
        return false; // it has ended
      }
    }
  }

  /// @param program its time limit holds for each task
  public WorkerProcessPool(ChildProcess program) {
    this.program = program;
  }

  /// Returns whether a worker finished the task. One that did not is killed.
  public boolean run(String task) throws IOException {
    Worker worker = take();
    boolean done = false;
    try {
      done =
          ChildProcess.beside(() -> worker.run(task))
              .get(program.limit().toNanos(), TimeUnit.NANOSECONDS);
      if (!done) {
        // Ctrl-C ends the worker before it interrupts this thread.
        Thread.sleep(Duration.ofSeconds(1));
      }
      return done;
    } catch (ExecutionException | TimeoutException _) {
      return false;
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
      throw interrupted();
    } finally {
      if (done) {
        keep(worker);
      } else {
        worker.end();
      }
    }
  }

  private Worker take() throws IOException {
    for (Idle next = idle.poll(); next != null; next = idle.poll()) {
      if (next.worker.process.isAlive()) {
        return next.worker;
      }
      next.worker.end();
    }
    Process process = program.builder().redirectError(ProcessBuilder.Redirect.DISCARD).start();
    try {
      return new Worker(process, new ShutdownHook(() -> ChildProcess.end(process)));
    } catch (CancellationException _) {
      ChildProcess.end(process);
      throw interrupted();
    }
  }

  private void keep(Worker worker) {
    Idle waiting = new Idle(worker, System.nanoTime());
    idle.push(waiting);
    CompletableFuture.delayedExecutor(LONGEST_IDLE.toMillis(), TimeUnit.MILLISECONDS)
        .execute(() -> {
          if (idle.remove(waiting)) {
            worker.end();
          }
        });
  }

  private CancellationException interrupted() {
    return new CancellationException(
        "interrupted while " + program.command().getFirst() + " was running");
  }
}
