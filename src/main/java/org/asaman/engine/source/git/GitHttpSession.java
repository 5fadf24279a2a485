package org.asaman.engine.source.git;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.asaman.engine.host.process.ShutdownHook;
import org.asaman.engine.host.process.ChildProcess;
import org.asaman.engine.host.concurrent.ParallelTasks;
import org.asaman.formats.problem.ExceptionTranslator;
import org.jspecify.annotations.Nullable;

/// Asks a server many things over one connection, where each git command would open its own.
///
/// Git's HTTP helper carries the requests, so the user's proxy and certificates apply. See
/// gitprotocol-v2(5), and `stateless-connect` in gitremote-helpers(7).
final class GitHttpSession implements AutoCloseable {
  private static final int END_OF_RESPONSE = 2;
  private static final int MOST_TEXT = 32 << 20;

  private final Process helper;
  private final InputStream answers;
  private final FutureTask<String> errors;
  private final ShutdownHook atExit;
  private final List<String> capabilities = new ArrayList<>();
  private boolean greeted;

  GitHttpSession(GitRunner git) throws IOException {
    Process started = git.builder("remote-https", GitRemoteClient.NAME).start();
    helper = started;
    answers = started.getInputStream();
    errors = ChildProcess.beside(() -> ChildProcess.text(started.getErrorStream()));
    atExit = new ShutdownHook(() -> ChildProcess.end(started));
  }

  /// False once a request has failed.
  boolean isUsable() {
    return helper.isAlive();
  }

  /// Branches and tags, as `git ls-remote` prints them. Empty if the server lacks protocol 2.
  Optional<ChildProcess.Ended> list(Duration limit) {
    return within(
        limit,
        () ->
            offers("ls-refs")
                ? Optional.of(
                    ask(
                            "ls-refs",
                            List.of("peel", "ref-prefix refs/heads/", "ref-prefix refs/tags/"),
                            OutputStream.nullOutputStream(),
                            0)
                        .replaceAll("(?md)^(\\w+) (\\S+) peeled:(\\w+)$", "$1 $2\n$3 $2^{}")
                        .replace(' ', '\t'))
                : Optional.empty());
  }

  /// Writes a pack with these objects and the folders below them. The output has a line `shallow
  /// ID` for each commit without its parents. Empty if the server has no filters.
  ///
  /// @param depth how many generations of commits to send; 0 if no commit is wanted
  Optional<ChildProcess.Ended> fetch(
      Collection<String> ids, int depth, OutputStream pack, long mostBytes, Duration limit) {
    List<String> arguments =
        new ArrayList<>(List.of("ofs-delta", "no-progress", "filter blob:none"));
    if (depth > 0) {
      arguments.add("deepen " + depth);
    }
    ids.forEach(id -> arguments.add("want " + id));
    arguments.add("done");
    return within(
        limit,
        () ->
            offers("fetch", "shallow", "filter")
                ? Optional.of(ask("fetch", arguments, pack, mostBytes))
                : Optional.empty());
  }

  private Optional<ChildProcess.Ended> within(Duration limit, Callable<Optional<String>> request) {
    try {
      return ChildProcess.beside(request)
          .get(limit.toMillis(), TimeUnit.MILLISECONDS)
          .map(output -> new ChildProcess.Ended(0, output, ""));
    } catch (ExecutionException e) {
      return failed(Objects.requireNonNullElse(e.getCause(), e).getMessage());
    } catch (TimeoutException _) {
      return failed("no end within " + limit.toSeconds() + " s");
    } catch (InterruptedException _) {
      close();
      throw ParallelTasks.cancelled("interrupted while git was running");
    }
  }

  /// The helper's own errors come first: they have the server's status.
  private Optional<ChildProcess.Ended> failed(@Nullable String why) {
    String said = "";
    // The helper ends with its input. This fails only if it has ended already.
    ExceptionTranslator.quietly(helper.getOutputStream()::close);
    try {
      said = errors.get(2, TimeUnit.SECONDS);
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    } catch (ExecutionException | TimeoutException _) {
      // It still waits for the server.
    }
    ChildProcess.end(helper);
    return Optional.of(new ChildProcess.Ended(1, "", said + "\nfatal: " + why));
  }

  /// The lines of the answer, up to a pack.
  private String ask(String command, List<String> arguments, OutputStream pack, long mostBytes)
      throws IOException {
    StringBuilder request = new StringBuilder(packet("command=" + command));
    capabilities.stream()
        .filter(line -> line.matches("object-format=sha(1|256)"))
        .map(GitHttpSession::packet)
        .forEach(request::append);
    request.append("0001");
    arguments.stream().map(GitHttpSession::packet).forEach(request::append);
    send(request + "0000");

    StringBuilder lines = new StringBuilder();
    boolean inPack = false;
    boolean whole = false;
    long written = 0;
    for (int length = length(); length != END_OF_RESPONSE; length = length()) {
      byte[] content = content(length);
      whole = length == 0;
      if (content.length == 0) {
        continue;
      }
      if (inPack && content[0] == 1) {
        pack.write(content, 1, content.length - 1);
        written += content.length - 1;
      } else {
        String line = line(content);
        if (line.startsWith("ERR ") || (inPack && content[0] == 3)) {
          throw new IOException("remote error: " + line.substring(inPack ? 1 : 4));
        }
        inPack |= line.equals("packfile");
        lines.append(line).append('\n');
      }
      if (written > mostBytes || lines.length() > MOST_TEXT) {
        throw new IOException("the answer is too large");
      }
    }
    // The helper also ends a response that it did not get.
    if (!whole) {
      throw new EOFException("the answer is incomplete");
    }
    return lines.toString();
  }

  /// Whether the server has a command with all these features.
  private boolean offers(String command, String... features) throws IOException {
    if (!greeted) {
      greeted = true;
      send("stateless-connect git-upload-pack\n");
      // An empty line, or the word "fallback".
      if (read(1)[0] == '\n') {
        for (int length = length(); length != 0 && capabilities.size() < 1000; length = length()) {
          capabilities.add(line(content(length)));
        }
      }
    }
    return capabilities.stream()
        .map(line -> List.of(line.split("[= ]")))
        .anyMatch(words -> words.indexOf(command) == 0 && words.containsAll(List.of(features)));
  }

  /// Other white space stays: it may be part of a ref's name.
  private static String line(byte[] content) {
    return new String(content, UTF_8).replaceFirst("\n\\z", "");
  }

  private static String packet(String line) {
    return "%04x%s\n".formatted(line.length() + 5, line);
  }

  private void send(String text) throws IOException {
    helper.getOutputStream().write(text.getBytes(UTF_8));
    helper.getOutputStream().flush();
  }

  private int length() throws IOException {
    return HexFormat.fromHexDigits(new String(read(4), UTF_8));
  }

  private byte[] content(int length) throws IOException {
    return read(Math.max(0, length - 4));
  }

  private byte[] read(int count) throws IOException {
    byte[] bytes = answers.readNBytes(count);
    if (bytes.length < count) {
      throw new EOFException("the server hung up");
    }
    return bytes;
  }

  @Override
  public void close() {
    ChildProcess.end(helper);
    helper.destroy(); // closes the pipes
    atExit.close();
  }
}
