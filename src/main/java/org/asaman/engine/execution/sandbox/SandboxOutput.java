package org.asaman.engine.execution.sandbox;

import org.asaman.engine.execution.action.ActionResult;
import org.asaman.engine.execution.action.BuildStepCount;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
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
import org.asaman.engine.execution.action.ActionResult.OutputFile;
import org.asaman.engine.host.process.ChildProcess;
import org.asaman.engine.host.cache.CacheStore;
import org.asaman.formats.archive.BulkInputStream;
import org.asaman.formats.archive.ArchiveLimits;
import org.asaman.formats.archive.ArchiveMemberSink;
import org.asaman.formats.archive.RootfsArchiveReader;
import org.asaman.formats.digest.Digest;

/// All that comes out of a box: its log, and an archive of its output folder.
///
/// Both come through pipes and are read as they come, so that a build can write to no file of the
/// host.
final class SandboxOutput {
  /// Of the archive; its bytes are counted as they come, and its time is the action's.
  private static final ArchiveLimits LIMITS = new ArchiveLimits(Long.MAX_VALUE, 4096, 1000);

  private static final long SHORT_LOG = 1 << 20;

  private final CacheStore store;
  private final Metered logged;
  private final Metered archived;
  private final LogEnd end = new LogEnd();
  private final BuildProgressParser steps = new BuildProgressParser();
  private volatile long lastOutput = System.nanoTime();
  private final FutureTask<Long> log;
  private final FutureTask<List<OutputFile>> outputs;

  /// Begins to read what a process sends.
  ///
  /// @param folder the box's output folder, to name its files by
  SandboxOutput(
      Process process,
      InputStream printed,
      InputStream archive,
      String folder,
      SandboxLimits limits,
      CacheStore store) {
    this.store = store;
    this.logged = new Metered(printed, limits.log());
    this.archived = new Metered(archive, limits.output());
    this.log = ChildProcess.runInBackground(() -> readLog(process));
    this.outputs =
        ChildProcess.runInBackground(() -> {
          try {
            return Files.read(archived, folder, store);
          } finally {
            long _ = archived.transferTo(OutputStream.nullOutputStream()); // or it never ends
          }
        });
  }

  /// Lets a slow log gather in the pipe. Waking up for each line would slow the build down.
  private long readLog(Process process) throws IOException, InterruptedException {
    byte[] buffer = new byte[1 << 16];
    long sum = 0;
    for (int n = logged.read(buffer); n >= 0; n = logged.read(buffer)) {
      end.write(buffer, n);
      steps.read(buffer, n);
      lastOutput = System.nanoTime();
      sum += n;
      if (n < buffer.length / 8 && sum < SHORT_LOG) {
        boolean _ = process.waitFor(20, TimeUnit.MILLISECONDS);
      }
    }
    return sum;
  }

  Optional<BuildStepCount> step() {
    return steps.latest();
  }

  /// How long the log has not grown.
  Duration silence() {
    return Duration.ofNanos(System.nanoTime() - lastOutput);
  }

  /// Whether it is more than a box may send.
  boolean isTooMuch() {
    return logged.isOver || archived.isOver;
  }

  /// Stores the log, or its end where it is very long: that is where a failure is explained.
  Digest log() throws InterruptedException {
    try {
      long _ = log.get(1, TimeUnit.SECONDS);
    } catch (TimeoutException | ExecutionException _) {
      // Without a sandbox a forgotten process may still hold the pipe; it has nothing to add.
    }
    return store.put(end.bytes());
  }

  /// The regular files directly in the output folder; links and what lies deeper are no output.
  List<OutputFile> outputs() throws IOException, InterruptedException {
    try {
      return outputs.get(1, TimeUnit.MINUTES);
    } catch (TimeoutException e) {
      throw new IOException("its output does not end", e);
    } catch (ExecutionException e) {
      switch (e.getCause()) {
        case IOException cause -> throw cause;
        case RuntimeException cause -> throw cause;
        case null, default -> throw new IllegalStateException(e.getCause());
      }
    }
  }

  /// Keeps the end of what is written to it: numpy's log has 100 MB.
  private static final class LogEnd {
    private static final int KEPT = 16 << 20;

    private ByteArrayOutputStream before = new ByteArrayOutputStream();
    private ByteArrayOutputStream last = new ByteArrayOutputStream();

    synchronized void write(byte[] bytes, int length) {
      if (last.size() >= KEPT) {
        before = last;
        last = new ByteArrayOutputStream();
      }
      last.write(bytes, 0, length);
    }

    synchronized byte[] bytes() {
      ByteArrayOutputStream both = new ByteArrayOutputStream();
      both.writeBytes(before.toByteArray());
      both.writeBytes(last.toByteArray());
      byte[] all = both.toByteArray();
      return Arrays.copyOfRange(all, Math.max(0, all.length - KEPT), all.length);
    }
  }

  /// A stream that ends at its limit.
  private static final class Metered extends BulkInputStream {
    private final InputStream in;
    private long left;
    private volatile boolean isOver;

    Metered(InputStream in, long limit) {
      this.in = in;
      this.left = limit;
    }

    @Override
    public int read(byte[] bytes, int offset, int length) throws IOException {
      int n = isOver ? -1 : in.read(bytes, offset, length);
      left -= Math.max(n, 0);
      isOver |= left < 0;
      return n;
    }
  }

  /// Puts the files of an archive into the store.
  private record Files(CacheStore store, SortedMap<String, OutputFile> found, String folder)
      implements ArchiveMemberSink {

    static List<OutputFile> read(InputStream archive, String folder, CacheStore store)
        throws IOException {
      Files files = new Files(store, new TreeMap<>(), folder);
      RootfsArchiveReader.readTarStream(archive, "the output of the build", LIMITS, files);
      return List.copyOf(files.found.values());
    }

    @Override
    public void file(String path, boolean executable, InputStream content) {
      if (path.indexOf('/') < 0) {
        found.put(path, new OutputFile(folder + "/" + path, store.put(content), executable));
      }
    }

    @Override
    public void symlink(String path, String target) {}

    @Override
    public void hardLink(String path, String existing) {
      OutputFile file = found.get(existing);
      if (path.indexOf('/') < 0 && file != null) {
        found.put(path, new OutputFile(folder + "/" + path, file.digest(), file.executable()));
      }
    }
  }
}
