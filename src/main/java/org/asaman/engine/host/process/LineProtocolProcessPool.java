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

/// Keeps copies of a program running that answers each line with a line. A copy ends when it is
/// idle for a minute, or when its input ends.
public final class LineProtocolProcessPool {
  private static final long LOOK_EVERY_MILLIS = 500;

  private final Supplier<Start> starter;
  private final Semaphore free;
  private final Deque<Idle> idle = new ConcurrentLinkedDeque<>();

  /// How to start one copy.
  ///
  /// @param program its limit holds for each answer
  /// @param failure what went wrong in a service that the program uses
  /// @param afterwards ends that service
  public record Start(
      ChildProcess program, Supplier<Optional<RuntimeException>> failure, Runnable afterwards) {}

  private record Running(Start start, Process process, FutureTask<String> errors) {
    void end() {
      ChildProcess.end(process);
      start.afterwards().run();
    }
  }

  private record Idle(Running running, long since) {}

  public LineProtocolProcessPool(int most, Supplier<Start> starter) {
    this.free = new Semaphore(most, true);
    this.starter = starter;
  }

  /// Gives the answer to one line.
  ///
  /// @param check is called again and again, and may throw to end the work
  public String ask(String line, Runnable check) throws IOException, InterruptedException {
    free.acquire();
    try {
      Idle waiting = idle.poll();
      if (waiting != null && !waiting.running().process().isAlive()) {
        waiting.running().end();
        waiting = null;
      }
      Running running = waiting == null ? start() : waiting.running();
      try {
        String answer = answer(running, line, check);
        rest(new Idle(running, System.nanoTime()));
        return answer;
      } catch (IOException | InterruptedException | RuntimeException e) {
        running.end();
        throw e;
      }
    } finally {
      free.release();
    }
  }

  private Running start() throws IOException {
    Start start = starter.get();
    try {
      Process process = start.program().builder().start();
      return new Running(
          start, process, ChildProcess.beside(() -> ChildProcess.text(process.getErrorStream())));
    } catch (IOException e) {
      start.afterwards().run();
      throw e;
    }
  }

  private void rest(Idle one) {
    idle.push(one);
    CompletableFuture.delayedExecutor(1, TimeUnit.MINUTES)
        .execute(() -> {
          if (idle.remove(one)) {
            one.running().end();
          }
        });
  }

  private static String answer(Running running, String line, Runnable check)
      throws IOException, InterruptedException {
    Process process = running.process();
    FutureTask<String> answer =
        ChildProcess.beside(() -> {
          process.outputWriter(UTF_8).append(line).append('\n').flush();
          String read = process.inputReader(UTF_8).readLine();
          if (read == null) {
            ChildProcess.awaitInterruption(process.waitFor());
            throw new IOException(
                running
                    .errors()
                    .get()
                    .strip()
                    .lines()
                    .reduce("exit code " + process.exitValue(), (_, last) -> last));
          }
          return read;
        });
    Duration limit = running.start().program().limit();
    for (long waited = 0; waited < limit.toMillis(); waited += LOOK_EVERY_MILLIS) {
      try {
        String read = answer.get(LOOK_EVERY_MILLIS, TimeUnit.MILLISECONDS);
        running
            .start()
            .failure()
            .get()
            .ifPresent(fault -> {
              throw fault;
            });
        return read;
      } catch (TimeoutException _) {
        check.run();
      } catch (ExecutionException e) {
        throw e.getCause() instanceof IOException cause ? cause : new IOException(e);
      }
    }
    throw new IOException("no answer within " + limit.toSeconds() + " s");
  }
}
