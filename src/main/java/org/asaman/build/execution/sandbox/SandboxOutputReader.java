package org.asaman.build.execution.sandbox;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PushbackInputStream;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.asaman.build.execution.action.BuildActionResult.OutputFile;
import org.asaman.build.execution.action.BuildStepProgress;
import org.asaman.build.execution.failedbuild.FailedBuildCapture;
import org.asaman.formats.archive.ArchiveLimits;
import org.asaman.formats.archive.ArchiveMemberSink;
import org.asaman.formats.archive.BulkReadInputStream;
import org.asaman.formats.archive.RootfsArchiveReader;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.problem.ExceptionTranslator;
import org.asaman.host.cache.DiskCacheStore;
import org.asaman.host.process.ChildProcess;

/// Reads the output of a sandbox: the build log and a tar archive of the output directory.
///
/// Both are streamed through pipes, so that a build needs no write access to any host file.
final class SandboxOutputReader {
  /// Limits the tar archive of build outputs to 4096 entries and a compression ratio of 1000. Its
  /// size in bytes is limited separately, by [SizeLimitedStream].
  private static final ArchiveLimits ARCHIVE_LIMITS = new ArchiveLimits(Long.MAX_VALUE, 4096, 1000);

  private static final long MAX_BATCHED_LOG_BYTES = 1 << 20;

  private final DiskCacheStore store;
  private final SizeLimitedStream logStream;
  private final SizeLimitedStream archiveStream;
  private final LogTail logTail = new LogTail();
  private final BuildProgressParser progressParser = new BuildProgressParser();
  private volatile long lastOutputNanos = System.nanoTime();
  private volatile boolean isCopyFinished;

  /// The sandbox's stdin, through which asaman requests the files of a failed build from
  /// `file_server.py`. Empty if the sandbox does not run that script.
  private final Optional<OutputStream> sandboxInput;

  private final FutureTask<Long> logTask;
  private final FutureTask<List<OutputFile>> outputsTask;

  /// Starts background threads that read a sandboxed build's log and output files.
  ///
  /// @param archive a tar stream of the output files
  /// @param outputDirectory the folder name to prepend to each output file's name
  /// @param capture present if the sandbox starts a file server when its build fails
  SandboxOutputReader(
      Process process,
      InputStream log,
      InputStream archive,
      String outputDirectory,
      SandboxLimits limits,
      DiskCacheStore store,
      Optional<FailedBuildCapture> capture) {
    this.store = store;
    this.sandboxInput = capture.map(_ -> process.getOutputStream());
    this.logStream = new SizeLimitedStream(log, limits.logBytes());
    this.archiveStream = new SizeLimitedStream(archive, limits.outputBytes());
    this.logTask = ChildProcess.runInBackground(() -> readLog(process));
    this.outputsTask =
        ChildProcess.runInBackground(() -> {
          try {
            PushbackInputStream output = new PushbackInputStream(archiveStream);
            return capture.isPresent()
                    && capture.get().copyFromSandbox(process.getOutputStream(), output)
                ? List.of()
                : OutputFileSink.read(output, outputDirectory, store);
          } finally {
            isCopyFinished = true;
            // Drain the pipe, or the sandbox would block and never exit.
            long _ = archiveStream.transferTo(OutputStream.nullOutputStream());
          }
        });
  }

  /// Reads the log to its end, and returns its size. Pauses after short reads to let output
  /// accumulate in the pipe, because waking up for each line would slow the build down.
  private long readLog(Process process) throws IOException, InterruptedException {
    byte[] buffer = new byte[1 << 16];
    long totalBytes = 0;
    for (int bytesRead = logStream.read(buffer);
        bytesRead >= 0;
        bytesRead = logStream.read(buffer)) {
      logTail.write(buffer, bytesRead);
      progressParser.feed(buffer, bytesRead);
      lastOutputNanos = System.nanoTime();
      totalBytes += bytesRead;
      if (bytesRead < buffer.length / 8 && totalBytes < MAX_BATCHED_LOG_BYTES) {
        boolean _ = process.waitFor(20, TimeUnit.MILLISECONDS);
      }
    }
    return totalBytes;
  }

  boolean hasFileServer() {
    return sandboxInput.isPresent();
  }

  /// Returns true once asaman has finished reading files from the sandbox.
  boolean isCopyFinished() {
    return isCopyFinished;
  }

  /// Starts the sandbox's file server while the build is still running.
  void startFileServer() {
    sandboxInput.ifPresent(input ->
        ExceptionTranslator.runQuietly(() -> {
          input.write('\n');
          input.flush();
        }));
  }

  /// After the sandbox has exited, waits until the files that it sent are written to disk.
  void awaitCopy() throws InterruptedException {
    try {
      var _ = outputsTask.get(1, TimeUnit.MINUTES);
    } catch (TimeoutException | ExecutionException _) {
      // Ignore the error, so that it does not replace the build's own failure. The message about
      // the failed build tells the user if its files could not be copied.
    }
  }

  Optional<BuildStepProgress> progress() {
    return progressParser.progress();
  }

  /// Returns the time since the build last wrote to its log.
  Duration idleTime() {
    return Duration.ofNanos(System.nanoTime() - lastOutputNanos);
  }

  /// Returns true if the log or the output archive has exceeded its size limit.
  boolean exceedsLimit() {
    return logStream.isOverLimit || archiveStream.isOverLimit;
  }

  /// Caches the log and returns its digest. A very long log is truncated to its tail, where
  /// failures are explained.
  Digest storeLog() throws InterruptedException {
    try {
      long _ = logTask.get(1, TimeUnit.SECONDS);
    } catch (TimeoutException | ExecutionException _) {
      // Use the log as read so far. Without a sandbox, an orphaned process may keep the pipe open
      // forever.
    }
    return store.put(logTail.bytes());
  }

  /// Waits until the sandbox has sent all output files, and returns them. Symlinks and
  /// subdirectories of the output directory are ignored.
  List<OutputFile> awaitOutputs() throws IOException, InterruptedException {
    try {
      return outputsTask.get(1, TimeUnit.MINUTES);
    } catch (TimeoutException e) {
      throw new IOException("timed out waiting for the build's output files", e);
    } catch (ExecutionException e) {
      switch (e.getCause()) {
        case IOException cause -> throw cause;
        case RuntimeException cause -> throw cause;
        case null, default -> throw new IllegalStateException(e.getCause());
      }
    }
  }

  /// Buffers only the tail of a log, since logs can be huge: numpy's is 100 MB.
  private static final class LogTail {
    private static final int MAX_BYTES = 16 << 20;

    private ByteArrayOutputStream previousChunk = new ByteArrayOutputStream();
    private ByteArrayOutputStream currentChunk = new ByteArrayOutputStream();

    synchronized void write(byte[] bytes, int length) {
      if (currentChunk.size() >= MAX_BYTES) {
        previousChunk = currentChunk;
        currentChunk = new ByteArrayOutputStream();
      }
      currentChunk.write(bytes, 0, length);
    }

    synchronized byte[] bytes() {
      ByteArrayOutputStream buffer = new ByteArrayOutputStream();
      buffer.writeBytes(previousChunk.toByteArray());
      buffer.writeBytes(currentChunk.toByteArray());
      byte[] bytes = buffer.toByteArray();
      return Arrays.copyOfRange(bytes, Math.max(0, bytes.length - MAX_BYTES), bytes.length);
    }
  }

  /// A stream that reports end of file once its size limit is exceeded.
  private static final class SizeLimitedStream extends BulkReadInputStream {
    private final InputStream in;
    private long remainingBytes;
    private volatile boolean isOverLimit;

    SizeLimitedStream(InputStream in, long maxBytes) {
      this.in = in;
      this.remainingBytes = maxBytes;
    }

    @Override
    public int read(byte[] bytes, int offset, int length) throws IOException {
      int bytesRead = isOverLimit ? -1 : in.read(bytes, offset, length);
      remainingBytes -= Math.max(bytesRead, 0);
      isOverLimit |= remainingBytes < 0;
      return bytesRead;
    }
  }

  /// Stores the top-level files of the output archive in the cache.
  private record OutputFileSink(
      DiskCacheStore store, SortedMap<String, OutputFile> filesByPath, String outputDirectory)
      implements ArchiveMemberSink {

    static List<OutputFile> read(InputStream archive, String outputDirectory, DiskCacheStore store)
        throws IOException {
      OutputFileSink sink = new OutputFileSink(store, new TreeMap<>(), outputDirectory);
      RootfsArchiveReader.readTarStream(archive, "the output of the build", ARCHIVE_LIMITS, sink);
      return List.copyOf(sink.filesByPath.values());
    }

    @Override
    public void file(String path, boolean executable, InputStream content) {
      if (path.indexOf('/') < 0) {
        filesByPath.put(
            path, new OutputFile(outputDirectory + "/" + path, store.put(content), executable));
      }
    }

    @Override
    public void hardLink(String path, String existingPath) {
      OutputFile file = filesByPath.get(existingPath);
      if (path.indexOf('/') < 0 && file != null) {
        filesByPath.put(
            path, new OutputFile(outputDirectory + "/" + path, file.digest(), file.executable()));
      }
    }
  }
}
