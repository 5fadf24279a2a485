package org.asaman.engine.source.git;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;
import org.asaman.engine.host.concurrent.Backoff;
import org.asaman.engine.host.process.ChildProcess;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.problem.Message;
import org.jspecify.annotations.Nullable;

/// Enforces [GitRetryPolicy#FAIL_FAST] for one request, including its retry and its redirects.
///
/// A failed request does not show whether the server is down or only one repository is broken. So
/// this class also sends a control request for a made-up repository, which a working server answers
/// with a status such as 404.
final class GitRequestWatchdog implements AutoCloseable {
  private static final Duration RESPONSE_TIMEOUT = Duration.ofSeconds(4);
  private static final Duration CONTROL_TIMEOUT = RESPONSE_TIMEOUT.dividedBy(2);
  private static final Duration POLL_INTERVAL = Duration.ofMillis(50);
  private static final Backoff BACKOFF = new Backoff(Duration.ofMillis(250), Duration.ofSeconds(1));
  private static final int MAX_TRACE_BYTES = 1 << 16;

  private final GitOutageTracker outages;
  private final Supplier<String> url;
  private final Supplier<Optional<GitHttpSession>> controlSessionFactory;
  private final long startNanos = System.nanoTime();
  private @Nullable GitHttpSession controlSession;
  private Duration controlDeadline = Duration.ZERO;
  private int retryCount;

  /// Starts the clock for a request.
  ///
  /// @param url gives the repository's current URL, after `insteadOf` rules and redirects
  /// @param controlSessionFactory opens a session for a made-up repository on the same server, or
  ///   returns empty if the server does not use HTTP
  GitRequestWatchdog(
      GitOutageTracker outages,
      Supplier<String> url,
      Supplier<Optional<GitHttpSession>> controlSessionFactory) {
    this.outages = outages;
    this.url = url;
    this.controlSessionFactory = controlSessionFactory;
  }

  private Duration elapsedTime() {
    return Duration.ofNanos(System.nanoTime() - startNanos);
  }

  /// Returns the time that the server has left to answer. It is negative after the deadline.
  Duration remainingTime() {
    return RESPONSE_TIMEOUT.minus(elapsedTime());
  }

  /// Waits until the server starts to answer the session's first request, or until git fails.
  void awaitResponse(GitHttpSession session) {
    while (!session.awaitFirstResponse(POLL_INTERVAL)) {
      outages.throwIfUnreachable(url.get());
      if (remainingTime().compareTo(CONTROL_TIMEOUT) < 0) {
        startControlRequest();
      }
      if (remainingTime().isNegative()) {
        throw giveUp(timeoutError());
      }
    }
  }

  /// Runs a request over SSH or the git protocol, and stops it if no packet arrives in time.
  ///
  /// @param traceFile a new file, to which git logs the packets
  ChildProcess.ProcessResult runWatchingPackets(
      GitRunner git, Path traceFile, Function<GitRunner, ChildProcess.ProcessResult> request) {
    Map<String, String> environment = new HashMap<>(git.environment());
    environment.put("GIT_TRACE_PACKET", traceFile.toAbsolutePath().toString());
    try {
      return request.apply(
          new GitRunner(
              git.folder(),
              environment,
              git.timeout(),
              git.maxOutputBytes(),
              git.config(),
              () -> isSilent(traceFile) || git.sizeLimitExceeded().getAsBoolean()));
    } catch (AsamanException e) {
      if (!isSilent(traceFile)) {
        throw e;
      }
      // Over SSH and the git protocol, the connection does not depend on the repository. So if no
      // packet arrives, the whole server is down.
      throw giveUpOnServer();
    }
  }

  private boolean isSilent(Path traceFile) {
    if (!remainingTime().isNegative()) {
      return false;
    }
    try (InputStream trace = Files.newInputStream(traceFile)) {
      return !new String(trace.readNBytes(MAX_TRACE_BYTES), ISO_8859_1).contains("< ");
    } catch (IOException _) {
      return true; // Git creates the file when it logs the first packet.
    }
  }

  /// Sleeps and returns true if there is time for another attempt. A request gets only one retry.
  boolean awaitRetry(Optional<Duration> retryAfter) {
    return elapsedTime().plus(retryAfter.orElse(Duration.ZERO)).compareTo(CONTROL_TIMEOUT) < 0
        && retryAfter.filter(delay -> delay.compareTo(BACKOFF.maxDelay()) > 0).isEmpty()
        && BACKOFF.awaitRetry(retryCount++, 1, retryAfter);
  }

  /// Marks the repository as unreachable, and also its server if that does not answer a request for
  /// a made-up repository. Returns `error` for the caller to throw.
  AsamanException giveUp(AsamanException error) {
    startControlRequest();
    if (controlSession != null && !isServerUp(controlSession)) {
      outages.markServerDown(GitRemote.toServerUrl(url.get()), error);
    }
    return giveUpOnRepository(error);
  }

  /// Marks only the repository as unreachable, and returns `error` for the caller to throw. Unlike
  /// [#giveUp], this does not test whether the whole server is down.
  AsamanException giveUpOnRepository(AsamanException error) {
    outages.markRepositoryDown(url.get(), error);
    return error;
  }

  /// Marks the whole server as unreachable after a timeout. Returns the error to throw.
  private AsamanException giveUpOnServer() {
    AsamanException error = timeoutError();
    outages.markServerDown(GitRemote.toServerUrl(url.get()), error);
    return error;
  }

  private void startControlRequest() {
    if (controlSession == null) {
      controlSession = controlSessionFactory.get().orElse(null);
      controlDeadline = elapsedTime().plus(CONTROL_TIMEOUT);
    }
  }

  private boolean isServerUp(GitHttpSession session) {
    return session.awaitFirstResponse(controlDeadline.minus(elapsedTime()))
        && session.serverStatus() != 0
        && !Backoff.isRetryableStatus(session.serverStatus());
  }

  private AsamanException timeoutError() {
    return AsamanException.badFile(
        GitRemote.toServerUrl(url.get()),
        Message.of(
            "the server did not answer within " + RESPONSE_TIMEOUT.toSeconds() + " seconds",
            Hint.of("check your network, and try again")));
  }

  @Override
  public void close() {
    if (controlSession != null) {
      controlSession.close();
    }
  }
}
