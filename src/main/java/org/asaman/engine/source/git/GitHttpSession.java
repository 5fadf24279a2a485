package org.asaman.engine.source.git;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.BufferedReader;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.OutputStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.apache.commons.io.input.BoundedInputStream;
import org.asaman.engine.host.concurrent.ParallelTasks;
import org.asaman.engine.host.process.ChildProcess;
import org.asaman.engine.host.process.ShutdownHook;
import org.asaman.formats.problem.ExceptionTranslator;
import org.jspecify.annotations.Nullable;

/// Sends multiple git protocol v2 requests over one HTTP connection. Separate git commands would
/// each open their own.
///
/// Requests go through `git remote-https`, so the user's proxy and certificate settings apply. See
/// gitprotocol-v2(5), and `stateless-connect` in gitremote-helpers(7).
final class GitHttpSession implements AutoCloseable {
  private static final int END_OF_RESPONSE = 2;
  private static final int MAX_RESPONSE_CHARS = 32 << 20;
  private static final int MAX_STDERR_BYTES = 16 << 20;

  private final Process helper;
  private final InputStream stdout;
  private final FutureTask<String> stderr;
  private final ShutdownHook shutdownHook;
  private final List<String> capabilities = new ArrayList<>();
  private final GitCurlTrace trace = new GitCurlTrace();
  private final CountDownLatch firstResponse = new CountDownLatch(1);
  private boolean handshakeSent;
  private boolean handshakeRead;

  GitHttpSession(GitRunner git) throws IOException {
    Process process = git.processBuilder("remote-https", GitRemoteClient.REMOTE_NAME).start();
    helper = process;
    stdout = process.getInputStream();
    stderr = ChildProcess.runInBackground(() -> readErrors(process.getErrorStream()));
    shutdownHook = new ShutdownHook(() -> ChildProcess.killTree(process));
  }

  /// Reads git's stderr to its end, and passes each line to the curl trace parser as it arrives.
  private String readErrors(InputStream stream) throws IOException {
    StringBuilder text = new StringBuilder();
    try {
      BufferedReader reader =
          new BufferedReader(
              new InputStreamReader(
                  BoundedInputStream.builder()
                      .setInputStream(stream)
                      .setMaxCount(MAX_STDERR_BYTES)
                      .get(),
                  UTF_8));
      for (String line = reader.readLine(); line != null; line = reader.readLine()) {
        text.append(line).append('\n');
        trace.addLine(line);
        if (trace.serverStatus() != 0) {
          firstResponse.countDown();
        }
      }
      stream.transferTo(OutputStream.nullOutputStream());
    } finally {
      firstResponse.countDown();
    }
    return text.toString();
  }

  /// Starts connecting to the server, without waiting for a response. Later calls do nothing.
  void startHandshake() {
    if (!handshakeSent) {
      handshakeSent = true;
      // An error here means that git has exited, which the next read reports.
      ExceptionTranslator.runQuietly(() -> send("stateless-connect git-upload-pack\n"));
    }
  }

  /// Returns true as soon as the server has sent an HTTP status or git has failed. Returns false if
  /// neither happens within `timeout`.
  boolean awaitFirstResponse(Duration timeout) {
    startHandshake();
    try {
      return firstResponse.await(timeout.toMillis(), TimeUnit.MILLISECONDS);
    } catch (InterruptedException _) {
      close();
      throw ParallelTasks.cancelled("interrupted while git was running");
    }
  }

  /// Returns the HTTP status of the server's latest response, or 0 if it has sent none.
  int serverStatus() {
    return trace.serverStatus();
  }

  /// Returns true while the `git remote-https` process is running. The process exits after any
  /// failed request.
  boolean isUsable() {
    return helper.isAlive();
  }

  /// Lists branches and tags in the format of `git ls-remote`. Returns empty if the server does not
  /// support protocol v2.
  Optional<ChildProcess.ProcessResult> listRefs(Duration timeout) {
    return runWithTimeout(
        timeout,
        () ->
            supports("ls-refs")
                ? Optional.of(
                    sendCommand(
                            "ls-refs",
                            List.of("peel", "ref-prefix refs/heads/", "ref-prefix refs/tags/"),
                            OutputStream.nullOutputStream(),
                            0)
                        .replaceAll("(?md)^(\\w+) (\\S+) peeled:(\\w+)$", "$1 $2\n$3 $2^{}")
                        .replace(' ', '\t'))
                : Optional.empty());
  }

  /// Downloads the given git objects, and writes them to `pack` as a packfile.
  ///
  /// Returns the text part of the server's response. That text has a `shallow ID` line for each
  /// commit whose parents were not sent. Returns empty if the server does not support shallow or
  /// partial clones.
  ///
  /// @param depth how many commits of history to fetch; 0 when fetching blobs or trees
  Optional<ChildProcess.ProcessResult> fetch(
      Collection<String> ids, int depth, OutputStream pack, long maxBytes, Duration timeout) {
    List<String> arguments =
        new ArrayList<>(List.of("ofs-delta", "no-progress", "filter blob:none"));
    if (depth > 0) {
      arguments.add("deepen " + depth);
    }
    ids.forEach(id -> arguments.add("want " + id));
    arguments.add("done");
    return runWithTimeout(
        timeout,
        () ->
            supports("fetch", "shallow", "filter")
                ? Optional.of(sendCommand("fetch", arguments, pack, maxBytes))
                : Optional.empty());
  }

  /// Completes the handshake. Returns git's result if that fails, and otherwise empty.
  Optional<ChildProcess.ProcessResult> findHandshakeFailure(Duration timeout) {
    return runWithTimeout(
        timeout,
        () -> {
          var _ = supports("ls-refs");
          return Optional.empty();
        });
  }

  private Optional<ChildProcess.ProcessResult> runWithTimeout(
      Duration timeout, Callable<Optional<String>> request) {
    try {
      return ChildProcess.runInBackground(request)
          .get(timeout.toMillis(), TimeUnit.MILLISECONDS)
          .map(output -> new ChildProcess.ProcessResult(0, output, ""));
    } catch (ExecutionException e) {
      return abort(Objects.requireNonNullElse(e.getCause(), e).getMessage());
    } catch (TimeoutException _) {
      return abort("no end within " + timeout.toSeconds() + " s");
    } catch (InterruptedException _) {
      close();
      throw ParallelTasks.cancelled("interrupted while git was running");
    }
  }

  /// Stops `git remote-https` and returns a failed result. The error text starts with git's stderr,
  /// which contains the HTTP status, and ends with `reason`.
  private Optional<ChildProcess.ProcessResult> abort(@Nullable String reason) {
    String helperErrors = "";
    // Close stdin to make `git remote-https` exit. An error here only means that it has already
    // exited.
    ExceptionTranslator.runQuietly(helper.getOutputStream()::close);
    try {
      helperErrors = stderr.get(2, TimeUnit.SECONDS);
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    } catch (ExecutionException | TimeoutException _) {
      // Git is still waiting for the server, so report the failure without git's stderr.
    }
    ChildProcess.killTree(helper);
    return Optional.of(new ChildProcess.ProcessResult(1, "", helperErrors + "\nfatal: " + reason));
  }

  /// Sends a protocol v2 command and returns the text lines of the response. Packfile data is
  /// written to `pack`.
  private String sendCommand(
      String command, List<String> arguments, OutputStream pack, long maxBytes) throws IOException {
    StringBuilder request = new StringBuilder(encodePacket("command=" + command));
    capabilities.stream()
        .filter(line -> line.matches("object-format=sha(1|256)"))
        .map(GitHttpSession::encodePacket)
        .forEach(request::append);
    request.append("0001");
    arguments.stream().map(GitHttpSession::encodePacket).forEach(request::append);
    send(request + "0000");

    StringBuilder lines = new StringBuilder();
    boolean inPack = false;
    boolean endedWithFlush = false;
    long packBytes = 0;
    for (int length = readPacketLength(); length != END_OF_RESPONSE; length = readPacketLength()) {
      byte[] payload = readPayload(length);
      endedWithFlush = length == 0;
      if (payload.length == 0) {
        continue;
      }
      if (inPack && payload[0] == 1) {
        pack.write(payload, 1, payload.length - 1);
        packBytes += payload.length - 1;
      } else {
        String line = decodeLine(payload);
        if (line.startsWith("ERR ") || (inPack && payload[0] == 3)) {
          throw new IOException("remote error: " + line.substring(inPack ? 1 : 4));
        }
        inPack |= line.equals("packfile");
        lines.append(line).append('\n');
      }
      if (packBytes > maxBytes || lines.length() > MAX_RESPONSE_CHARS) {
        throw new IOException("the answer is too large");
      }
    }
    // Git sends END_OF_RESPONSE even after a failed request. The response is complete only if a
    // flush packet (`0000`) came just before it.
    if (!endedWithFlush) {
      throw new EOFException("the answer is incomplete");
    }
    return lines.toString();
  }

  /// Returns true if the server advertises `command` with all of `features`. The first call
  /// performs the handshake.
  private boolean supports(String command, String... features) throws IOException {
    startHandshake();
    if (!handshakeRead) {
      handshakeRead = true;
      // `git remote-https` replies with an empty line if it has connected, and otherwise with
      // "fallback".
      if (readExactly(1)[0] == '\n') {
        for (int length = readPacketLength();
            length != 0 && capabilities.size() < 1000;
            length = readPacketLength()) {
          capabilities.add(decodeLine(readPayload(length)));
        }
      }
    }
    return capabilities.stream()
        .map(line -> List.of(line.split("[= ]")))
        .anyMatch(tokens -> tokens.indexOf(command) == 0 && tokens.containsAll(List.of(features)));
  }

  /// Decodes a packet and strips only the final newline. Other whitespace may be part of a ref
  /// name.
  private static String decodeLine(byte[] payload) {
    return new String(payload, UTF_8).replaceFirst("\n\\z", "");
  }

  private static String encodePacket(String line) {
    return "%04x%s\n".formatted(line.length() + 5, line);
  }

  private void send(String text) throws IOException {
    helper.getOutputStream().write(text.getBytes(UTF_8));
    helper.getOutputStream().flush();
  }

  private int readPacketLength() throws IOException {
    return HexFormat.fromHexDigits(new String(readExactly(4), UTF_8));
  }

  private byte[] readPayload(int length) throws IOException {
    return readExactly(Math.max(0, length - 4));
  }

  private byte[] readExactly(int count) throws IOException {
    byte[] bytes = stdout.readNBytes(count);
    if (bytes.length < count) {
      throw new EOFException("the server hung up");
    }
    return bytes;
  }

  @Override
  public void close() {
    ChildProcess.killTree(helper);
    helper.destroy(); // Closes the pipes.
    shutdownHook.close();
  }
}
