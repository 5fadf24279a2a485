package org.asaman.engine.host.process;

import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.CancellationException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Predicate;

/// One program to run to its end: its arguments, its whole environment, its folder, its input and
/// its time.
///
/// It is started from a platform thread that lives as long as the process does, whatever thread
/// asks. When the time is up or the asking thread is interrupted, it is killed with all its
/// children.
public record ChildProcess(
    List<String> command,
    Map<String, String> environment,
    Path folder,
    String input,
    Duration limit) {

  /// As much of each output stream as is kept; the rest is read and dropped.
  private static final int KEPT_BYTES = 16 << 20;

  /// Bytes of memory and of a file that a limited program may have.
  private static final long MOST = 4L << 30;

  private static final Duration LOOK_EVERY = Duration.ofMillis(200);

  private static final Duration LAST_WORDS = Duration.ofSeconds(3);

  /// 128 and the number of SIGINT.
  private static final int ENDED_BY_CTRL_C = 130;

  /// The same program with at most 4 GiB of memory and for a file, if it is one of this Linux
  /// machine: for those that read what strangers wrote.
  public ChildProcess limited() {
    if (OperatingSystem.current() != OperatingSystem.LINUX
        || !ExecutableSearchPath.isProgram(Path.of(command.getFirst()))) {
      return this;
    }
    List<String> words =
        new ArrayList<>(
            List.of(
                "prlimit",
                "--as=" + HardResourceLimit.ADDRESS_SPACE.within(MOST),
                "--fsize=" + HardResourceLimit.FILE_SIZE.within(MOST),
                "--core=0",
                "--"));
    words.addAll(command);
    return new ChildProcess(words, environment, folder, input, limit);
  }

  /// How a program ended and what it wrote; bytes that are not UTF-8 become replacement characters.
  public record Ended(int exitCode, String output, String errors) {}

  /// Makes a text of what a program writes, which it reads as it comes.
  public interface Reader {
    String read(InputStream output) throws IOException;
  }

  /// Runs the program.
  ///
  /// @throws IOException when it cannot be started
  /// @throws TimeoutException when it was killed because its time was up
  /// @throws CancellationException when the thread was interrupted (it still is, afterwards)
  public Ended run() throws IOException, TimeoutException {
    return run(ChildProcess::text, _ -> false);
  }

  /// The same, and lets `output` read its standard output; what that throws is thrown here. The
  /// program is killed as soon as it uses too much.
  public Ended run(Reader output, Predicate<Process> usesTooMuch)
      throws IOException, TimeoutException {
    FutureTask<Ended> task = new FutureTask<>(() -> runHere(output, usesTooMuch));
    Thread thread = Thread.ofPlatform().name("run " + command.getFirst()).daemon().start(task);
    try {
      return task.get();
    } catch (InterruptedException _) {
      thread.interrupt();
      awaitEnd(thread);
      throw new CancellationException("interrupted while " + command.getFirst() + " was running");
    } catch (ExecutionException e) {
      throw cause(e);
    }
  }

  private static RuntimeException cause(ExecutionException e) throws IOException, TimeoutException {
    return switch (e.getCause()) {
      case IOException cause -> throw cause;
      case TimeoutException cause -> throw cause;
      case RuntimeException cause -> cause;
      case null, default -> new IllegalStateException(e.getCause());
    };
  }

  public ProcessBuilder builder() {
    return OperatingSystem.current()
        .process(command, environment)
        .directory(folder.toAbsolutePath().toFile());
  }

  private Ended runHere(Reader reader, Predicate<Process> usesTooMuch)
      throws IOException, TimeoutException, InterruptedException {
    Process process = builder().start();
    try {
      FutureTask<String> output = drain(process.getInputStream(), reader);
      FutureTask<String> errors = drain(process.getErrorStream(), ChildProcess::text);
      feed(process, input);
      long deadline = System.nanoTime() + limit.toNanos();
      while (!process.waitFor(LOOK_EVERY)) {
        if (System.nanoTime() > deadline) {
          throw timeUp();
        }
        if (usesTooMuch.test(process)) {
          throw new IOException("it used more memory or processes than it may");
        }
      }
      awaitInterruption(process.exitValue());
      return new Ended(process.exitValue(), text(output, deadline), text(errors, deadline));
    } finally {
      end(process);
    }
  }

  /// Ctrl-C reaches the programs of a terminal before it interrupts the threads that wait for them:
  /// a program that ended by it gives them time, so that this is no failure.
  public static void awaitInterruption(int exitCode) throws InterruptedException {
    if (exitCode == ENDED_BY_CTRL_C) {
      Thread.sleep(Duration.ofSeconds(1));
    }
  }

  /// Gives a program its whole input, as fast as it wants it.
  public static void feed(Process process, String input) {
    Runnable write =
        () -> {
          try (OutputStream out = process.getOutputStream()) {
            out.write(input.getBytes(StandardCharsets.UTF_8));
          } catch (IOException _) {
            // The program does not want its input; its exit code tells what it thinks of it.
          }
        };
    if (input.isEmpty()) {
      write.run();
    } else {
      Thread.ofPlatform().daemon().start(write);
    }
  }

  private static FutureTask<String> drain(InputStream stream, Reader reader) {
    return beside(() -> {
      try (stream) {
        return reader.read(stream);
      }
    });
  }

  public static <T> FutureTask<T> beside(Callable<T> work) {
    FutureTask<T> task = new FutureTask<>(work);
    Thread.ofPlatform().daemon().start(task);
    return task;
  }

  /// The start of a stream as text; all of it is read.
  public static String text(InputStream stream) throws IOException {
    // Unwrapped, a pipe would be asked for its length, which fails under Wine.
    InputStream pipe = new BufferedInputStream(stream);
    byte[] kept = pipe.readNBytes(KEPT_BYTES);
    pipe.transferTo(OutputStream.nullOutputStream());
    return new String(kept, StandardCharsets.UTF_8);
  }

  /// The text of a stream; a grandchild may hold it open after the program has ended.
  private String text(FutureTask<String> stream, long deadline)
      throws IOException, TimeoutException, InterruptedException {
    try {
      return stream.get(Math.max(0, deadline - System.nanoTime()), TimeUnit.NANOSECONDS);
    } catch (TimeoutException _) {
      throw timeUp();
    } catch (ExecutionException e) {
      throw cause(e);
    }
  }

  private TimeoutException timeUp() {
    return new TimeoutException("no end within " + limit.toSeconds() + " s");
  }

  /// Ends a program with all that it started, and waits for it, whatever interrupts the thread.
  ///
  /// What it started is killed first: the outermost program of a sandbox, left alone, ends when the
  /// kernel has ended everything inside. One that does not end by itself is killed a few seconds
  /// later.
  public static void end(Process process) {
    boolean interrupted = false;
    long deadline = System.nanoTime() + LAST_WORDS.toNanos();
    for (boolean first = true; process.isAlive(); first = false) {
      List<ProcessHandle> started = process.descendants().toList();
      // The deepest first: in a chain, that is the one about to start another.
      for (ProcessHandle one : started.reversed()) {
        if (!one.destroyForcibly() && one.isAlive()) {
          process.toHandle().destroy(); // it is another user's, so the program must end it
        }
      }
      if ((first && started.isEmpty()) || System.nanoTime() > deadline) {
        process.destroyForcibly();
      }
      try {
        boolean _ = process.waitFor(10, TimeUnit.MILLISECONDS);
      } catch (InterruptedException _) {
        interrupted = true;
      }
    }
    if (interrupted) {
      Thread.currentThread().interrupt();
    }
  }

  /// Waits until the process is killed, then restores the interrupt of this thread.
  private static void awaitEnd(Thread thread) {
    try {
      boolean _ = thread.join(Duration.ofSeconds(5));
    } catch (InterruptedException _) {
      // Asked again: the kill is under way.
    }
    Thread.currentThread().interrupt();
  }
}
