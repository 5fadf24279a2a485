package org.asaman.engine.source.git;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.concurrent.CancellationException;
import org.apache.commons.io.IOUtils;
import org.asaman.engine.host.process.ShutdownHook;
import org.asaman.engine.host.process.ChildProcess;
import org.asaman.formats.problem.AsamanException;
import org.jspecify.annotations.Nullable;

/// Reads many objects through one `git cat-file`.
final class GitObjectReader implements AutoCloseable {
  private final GitRunner git;
  private @Nullable Process process;
  private @Nullable ShutdownHook atExit;

  enum Answer {
    COPIED,
    MISSING,
    TOO_LARGE,
    OTHER_TYPE
  }

  GitObjectReader(GitRunner git) {
    this.git = git;
  }

  synchronized Answer copy(String id, String type, long mostBytes, OutputStream target) {
    if (Thread.currentThread().isInterrupted()) {
      throw new CancellationException("interrupted while reading a repository");
    }
    try {
      if (process == null) {
        Process started =
            git.builder("cat-file", "--batch")
                .redirectError(ProcessBuilder.Redirect.DISCARD)
                .start();
        process = started;
        atExit = new ShutdownHook(() -> ChildProcess.end(started));
      }
      process.getOutputStream().write((id + "\n").getBytes(UTF_8));
      process.getOutputStream().flush();
      InputStream answer = process.getInputStream();
      String[] header = line(answer).split(" ", -1);
      if (header.length != 3) {
        return Answer.MISSING;
      }
      long size = Long.parseLong(header[2]);
      if (size > mostBytes || !header[1].equals(type)) {
        close();
        return header[1].equals(type) ? Answer.TOO_LARGE : Answer.OTHER_TYPE;
      }
      IOUtils.copyLarge(answer, target, 0, size);
      var _ = line(answer); // fails if the content was cut short
      return Answer.COPIED;
    } catch (IOException e) {
      close();
      throw AsamanException.badFile(git.folder(), "cannot be read", e, "delete it, and try again");
    }
  }

  private static String line(InputStream answer) throws IOException {
    StringBuilder line = new StringBuilder();
    for (int next = answer.read(); next != '\n'; next = answer.read()) {
      if (next < 0) {
        throw new EOFException("git ended early");
      }
      line.append((char) next);
    }
    return line.toString();
  }

  /// The next read starts git again.
  @Override
  public synchronized void close() {
    if (process != null) {
      ChildProcess.end(process);
      process.destroy(); // closes the pipes
      process = null;
    }
    if (atExit != null) {
      atExit.close();
      atExit = null;
    }
  }
}
