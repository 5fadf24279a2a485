package org.asaman.engine.source.git;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.concurrent.CancellationException;
import org.apache.commons.io.IOUtils;
import org.asaman.engine.host.process.ChildProcess;
import org.asaman.engine.host.process.ShutdownHook;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.Hint;
import org.jspecify.annotations.Nullable;

/// Reads git objects through one long-running `git cat-file --batch` process.
final class GitObjectReader implements AutoCloseable {
  private final GitRunner git;
  private @Nullable Process process;
  private @Nullable ShutdownHook shutdownHook;

  enum CopyResult {
    COPIED,
    MISSING,
    TOO_LARGE,
    WRONG_TYPE
  }

  GitObjectReader(GitRunner git) {
    this.git = git;
  }

  synchronized CopyResult copy(String id, String type, long maxBytes, OutputStream out) {
    if (Thread.currentThread().isInterrupted()) {
      throw new CancellationException("interrupted while reading a repository");
    }
    try {
      if (process == null) {
        Process newProcess =
            git.processBuilder("cat-file", "--batch")
                .redirectError(ProcessBuilder.Redirect.DISCARD)
                .start();
        process = newProcess;
        shutdownHook = new ShutdownHook(() -> ChildProcess.killTree(newProcess));
      }
      process.getOutputStream().write((id + "\n").getBytes(UTF_8));
      process.getOutputStream().flush();
      InputStream stdout = process.getInputStream();
      String[] header = readLine(stdout).split(" ", -1);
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
      close();
      throw GitCloneCache.asCacheError(
          AsamanException.badFile(
              git.folder(), "cannot be read", e, Hint.of("delete it, and try again")));
    }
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
