package org.asaman.host.process;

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

/// A subprocess to run to completion. On timeout or interrupt, the process and all its descendants
/// are killed.
///
/// A sandboxed process dies when the OS thread that started it exits. Each process is therefore
/// started by its own platform thread, which lives until the process ends.
///
/// @param environment the environment variables to set. The process inherits no others, except
///   those that every Windows program needs
/// @param input the text to write to stdin
public record ChildProcess(
    List<String> command,
    Map<String, String> environment,
    Path workingDirectory,
    String input,
    Duration timeout) {

  /// The capture limit for each of stdout and stderr. Further output is read and discarded.
  private static final int MAX_CAPTURED_BYTES = 16 << 20;

  /// The address space and file size limit that [#withResourceLimits] applies.
  private static final long RESOURCE_LIMIT_BYTES = 4L << 30;

  private static final Duration POLL_INTERVAL = Duration.ofMillis(200);

  private static final Duration KILL_GRACE_PERIOD = Duration.ofSeconds(3);

  /// The shell convention for a process killed by SIGINT: 128 plus the signal number.
  private static final int SIGINT_EXIT_CODE = 130;

  /// Returns a copy that runs under `prlimit`, with memory and file size limited to 4 GiB each. Use
  /// this for programs that read untrusted input.
  ///
  /// The limits apply only on Linux, and only if the executable exists on the host.
  public ChildProcess withResourceLimits() {
    if (OperatingSystem.current() != OperatingSystem.LINUX
        || !ExecutableSearchPath.isExecutableFile(Path.of(command.getFirst()))) {
      return this;
    }
    List<String> limitedCommand =
        new ArrayList<>(
            List.of(
                "prlimit",
                "--as=" + ProcessHardResourceLimit.ADDRESS_SPACE.clamp(RESOURCE_LIMIT_BYTES),
                "--fsize=" + ProcessHardResourceLimit.FILE_SIZE.clamp(RESOURCE_LIMIT_BYTES),
                "--core=0",
                "--"));
    limitedCommand.addAll(command);
    return new ChildProcess(limitedCommand, environment, workingDirectory, input, timeout);
  }

  /// The exit code and output of a finished process. Invalid UTF-8 is decoded as replacement
  /// characters.
  public record ProcessResult(int exitCode, String stdout, String stderr) {}

  /// Reads a subprocess's stdout while it runs. The returned text becomes [ProcessResult#stdout].
  public interface OutputReader {
    String read(InputStream stdout) throws IOException;
  }

  /// Runs the process and waits for it to exit.
  ///
  /// @throws IOException if the process cannot be started
  /// @throws TimeoutException if the process timed out and was killed
  /// @throws CancellationException if the thread was interrupted; its interrupt flag stays set
  public ProcessResult run() throws IOException, TimeoutException {
    return run(ChildProcess::readTruncated, _ -> false);
  }

  /// Runs the process and passes its stdout to `stdoutReader`, whose exceptions are rethrown here.
  /// Polls `exceedsLimits`, and kills the process as soon as that returns true.
  public ProcessResult run(OutputReader stdoutReader, Predicate<Process> exceedsLimits)
      throws IOException, TimeoutException {
    FutureTask<ProcessResult> task =
        new FutureTask<>(() -> runOnCurrentThread(stdoutReader, exceedsLimits));
    Thread thread = Thread.ofPlatform().name("run " + command.getFirst()).daemon().start(task);
    try {
      return task.get();
    } catch (InterruptedException _) {
      thread.interrupt();
      joinAndRestoreInterrupt(thread);
      throw new CancellationException("interrupted while " + command.getFirst() + " was running");
    } catch (ExecutionException e) {
      throw unwrap(e);
    }
  }

  private static RuntimeException unwrap(ExecutionException e)
      throws IOException, TimeoutException {
    return switch (e.getCause()) {
      case IOException cause -> throw cause;
      case TimeoutException cause -> throw cause;
      case RuntimeException cause -> cause;
      case null, default -> new IllegalStateException(e.getCause());
    };
  }

  public ProcessBuilder toProcessBuilder() {
    return OperatingSystem.current()
        .newProcessBuilder(command, environment)
        .directory(workingDirectory.toAbsolutePath().toFile());
  }

  private ProcessResult runOnCurrentThread(OutputReader reader, Predicate<Process> exceedsLimits)
      throws IOException, TimeoutException, InterruptedException {
    Process process = toProcessBuilder().start();
    try {
      FutureTask<String> stdout = readInBackground(process.getInputStream(), reader);
      FutureTask<String> stderr =
          readInBackground(process.getErrorStream(), ChildProcess::readTruncated);
      writeStdin(process, input);
      long deadline = System.nanoTime() + timeout.toNanos();
      while (!process.waitFor(POLL_INTERVAL)) {
        if (System.nanoTime() > deadline) {
          throw timeoutError();
        }
        if (exceedsLimits.test(process)) {
          throw new IOException("the program exceeded its memory or process limit");
        }
      }
      awaitInterruptIfSigint(process.exitValue());
      return new ProcessResult(
          process.exitValue(), awaitOutput(stdout, deadline), awaitOutput(stderr, deadline));
    } finally {
      killTree(process);
    }
  }

  /// Sleeps for a second if `exitCode` shows that a child process was killed by Ctrl-C.
  ///
  /// On Ctrl-C, asaman interrupts its own threads, but child processes get the signal first.
  /// Waiting for the thread interrupt lets asaman report a cancellation instead of a failed
  /// command.
  public static void awaitInterruptIfSigint(int exitCode) throws InterruptedException {
    if (exitCode == SIGINT_EXIT_CODE) {
      Thread.sleep(Duration.ofSeconds(1));
    }
  }

  /// Writes `input` to the process's stdin and closes it, without blocking the caller.
  public static void writeStdin(Process process, String input) {
    Runnable writeTask =
        () -> {
          try (OutputStream out = process.getOutputStream()) {
            out.write(input.getBytes(StandardCharsets.UTF_8));
          } catch (IOException _) {
            // The process closed its stdin early. Its exit code shows whether that is an error.
          }
        };
    if (input.isEmpty()) {
      writeTask.run();
    } else {
      Thread.ofPlatform().daemon().start(writeTask);
    }
  }

  private static FutureTask<String> readInBackground(InputStream stream, OutputReader reader) {
    return runInBackground(() -> {
      try (stream) {
        return reader.read(stream);
      }
    });
  }

  public static <T> FutureTask<T> runInBackground(Callable<T> callable) {
    FutureTask<T> task = new FutureTask<>(callable);
    Thread.ofPlatform().daemon().start(task);
    return task;
  }

  /// Reads the stream to its end, and returns the first [#MAX_CAPTURED_BYTES] as UTF-8 text.
  public static String readTruncated(InputStream stream) throws IOException {
    // `BufferedInputStream` is needed under Wine. Without it, `readNBytes` queries the length of
    // the pipe, which fails there.
    InputStream pipe = new BufferedInputStream(stream);
    byte[] capturedBytes = pipe.readNBytes(MAX_CAPTURED_BYTES);
    pipe.transferTo(OutputStream.nullOutputStream());
    return new String(capturedBytes, StandardCharsets.UTF_8);
  }

  /// Waits for an output stream to be read completely. The deadline is needed because a grandchild
  /// may keep the stream open after the process has exited.
  private String awaitOutput(FutureTask<String> readTask, long deadline)
      throws IOException, TimeoutException, InterruptedException {
    try {
      return readTask.get(Math.max(0, deadline - System.nanoTime()), TimeUnit.NANOSECONDS);
    } catch (TimeoutException _) {
      throw timeoutError();
    } catch (ExecutionException e) {
      throw unwrap(e);
    }
  }

  private TimeoutException timeoutError() {
    return new TimeoutException("timed out after " + timeout.toSeconds() + " s");
  }

  /// Stops an idle process by closing its stdin, and kills it if it has not exited after 100 ms.
  /// Closing stdin is much cheaper than [#killTree], which lists all processes of the machine.
  public static void closeInputAndWait(Process process) {
    try {
      process.getOutputStream().close();
      boolean _ = process.waitFor(100, TimeUnit.MILLISECONDS);
    } catch (IOException _) {
      // The process has already closed its stdin.
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
    killTree(process);
  }

  /// Kills a process and its descendants, and waits uninterruptibly for the process to exit.
  ///
  /// The descendants are killed first. The process then gets a few seconds to exit by itself before
  /// it is killed too. This matters for a sandbox process: its own exit confirms that everything
  /// inside the sandbox has stopped.
  public static void killTree(Process process) {
    boolean interrupted = false;
    long deadline = System.nanoTime() + KILL_GRACE_PERIOD.toNanos();
    for (boolean isFirstPass = true; process.isAlive(); isFirstPass = false) {
      List<ProcessHandle> descendants = process.descendants().toList();
      // Kill children before their parents. In an endless chain of forks, the newest process must
      // be killed quickly, before it forks again.
      for (ProcessHandle descendant : descendants.reversed()) {
        if (!descendant.destroyForcibly() && descendant.isAlive()) {
          // We lack permission to kill this descendant, because it runs as another user. Send
          // SIGTERM to the top-level process instead, which then stops its own children.
          process.toHandle().destroy();
        }
      }
      if ((isFirstPass && descendants.isEmpty()) || System.nanoTime() > deadline) {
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

  /// Waits up to five seconds for `thread`, which is busy killing the subprocess. Then restores the
  /// current thread's interrupt flag.
  private static void joinAndRestoreInterrupt(Thread thread) {
    try {
      boolean _ = thread.join(Duration.ofSeconds(5));
    } catch (InterruptedException _) {
      // Stop waiting on a second interrupt. The process is already being killed.
    }
    Thread.currentThread().interrupt();
  }
}
