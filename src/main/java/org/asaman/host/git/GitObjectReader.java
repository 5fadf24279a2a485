package org.asaman.host.git;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.Objects;
import java.util.concurrent.CancellationException;
import org.apache.commons.io.IOUtils;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.problem.MachineSetupException;
import org.asaman.host.process.ChildProcess;
import org.asaman.host.process.ShutdownHook;
import org.jspecify.annotations.Nullable;

/// Asks one long-running `git cat-file` process about git objects.
final class GitObjectReader implements AutoCloseable {
  private final GitRunner git;
  private final String mode;
  private @Nullable Process process;
  private @Nullable ShutdownHook shutdownHook;

  enum CopyResult {
    COPIED,
    MISSING,
    TOO_LARGE,
    WRONG_TYPE
  }

  /// @param mode `--batch` for [#copy], or `--batch-check` for [#has]
  GitObjectReader(GitRunner git, String mode) {
    this.git = git;
    this.mode = mode;
  }

  synchronized boolean has(String id) {
    try {
      return readHeader(id).length == 3;
    } catch (IOException e) {
      throw closeAfter(e);
    }
  }

  synchronized CopyResult copy(String id, String type, long maxBytes, OutputStream out) {
    try {
      String[] header = readHeader(id);
      InputStream stdout = Objects.requireNonNull(process).getInputStream();
      if (header.length != 3) {
        return CopyResult.MISSING;
      }
      long size = Long.parseLong(header[2]);
      if (size > maxBytes || !header[1].equals(type)) {
        close();
        return header[1].equals(type) ? CopyResult.TOO_LARGE : CopyResult.WRONG_TYPE;
      }
      IOUtils.copyLarge(stdout, out, 0, size);
      // Consume the trailing newline. This throws if the content was truncated.
      var _ = readLine(stdout);
      return CopyResult.COPIED;
    } catch (IOException e) {
      throw closeAfter(e);
    } catch (RuntimeException | Error e) {
      // Unread bytes of this object may still be in the pipe. Stop git, so that the next call does
      // not parse them as a header.
      close();
      throw e;
    }
  }

  /// Returns git's header line, split into `ID TYPE SIZE` or `ID missing`.
  private String[] readHeader(String id) throws IOException {
    if (Thread.currentThread().isInterrupted()) {
      throw new CancellationException("interrupted while reading a repository");
    }
    if (process == null) {
      Process newProcess =
          git.processBuilder("cat-file", mode)
              .redirectError(ProcessBuilder.Redirect.DISCARD)
              .start();
      process = newProcess;
      shutdownHook = new ShutdownHook(() -> ChildProcess.killTree(newProcess));
    }
    process.getOutputStream().write((id + "\n").getBytes(UTF_8));
    process.getOutputStream().flush();
    return readLine(process.getInputStream()).split(" ", -1);
  }

  private MachineSetupException closeAfter(IOException error) {
    close();
    return GitCloneCache.asCacheError(
        AsamanException.badFile(
            git.folder(), "cannot be read", error, Hint.of("delete it, and try again")));
  }

  private static String readLine(InputStream in) throws IOException {
    StringBuilder line = new StringBuilder();
    for (int nextByte = in.read(); nextByte != '\n'; nextByte = in.read()) {
      if (nextByte < 0) {
        throw new EOFException("git ended early");
      }
      line.append((char) nextByte);
    }
    return line.toString();
  }

  /// Stops the git process. The reader stays usable: the next read starts a new process.
  @Override
  public synchronized void close() {
    if (process != null) {
      ChildProcess.closeInputAndWait(process);
      process.destroy(); // Closes the pipes.
      process = null;
    }
    if (shutdownHook != null) {
      shutdownHook.close();
      shutdownHook = null;
    }
  }
}
