package org.asaman.host.git;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import org.asaman.formats.problem.AsamanException;

/// Stops a git command if the server sends no packet in time.
///
/// Git has no setting for this. Its `http.lowSpeedTime` does not cover SSH or connecting, and a
/// limit for the whole command would also stop a large download.
final class GitResponseTimeout {
  static final Duration LIMIT = Duration.ofSeconds(4);
  static final Duration RETRY_LIMIT = Duration.ofSeconds(8);
  private static final int MAX_TRACE_BYTES = 1 << 16;

  private final Path traceFile;
  private final long deadlineNanos;

  /// Starts the clock.
  ///
  /// @param traceFile a new file, to which git logs the packets
  GitResponseTimeout(Path traceFile, Duration limit) {
    // Git only warns if it cannot write its trace, so a full disk would look like a silent server.
    try {
      Files.writeString(traceFile, "\n");
    } catch (IOException e) {
      throw GitCloneCache.asCacheError(AsamanException.badFile(traceFile, "cannot be written", e));
    }
    this.traceFile = traceFile;
    this.deadlineNanos = System.nanoTime() + limit.toNanos();
  }

  /// Returns a copy of `git` whose command is killed once this timeout has expired.
  GitRunner applyTo(GitRunner git) {
    Map<String, String> environment = new HashMap<>(git.environment());
    environment.put("GIT_TRACE_PACKET", traceFile.toAbsolutePath().toString());
    return new GitRunner(
        git.folder(),
        environment,
        git.timeout(),
        git.maxOutputBytes(),
        git.config(),
        () -> hasExpired() || git.sizeLimitExceeded().getAsBoolean());
  }

  boolean hasExpired() {
    if (System.nanoTime() < deadlineNanos) {
      return false;
    }
    try (InputStream trace = Files.newInputStream(traceFile)) {
      return !new String(trace.readNBytes(MAX_TRACE_BYTES), ISO_8859_1).contains("< ");
    } catch (IOException e) {
      throw GitCloneCache.asCacheError(AsamanException.unreadable(traceFile, e));
    }
  }
}
