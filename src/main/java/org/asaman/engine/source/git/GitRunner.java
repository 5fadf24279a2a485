package org.asaman.engine.source.git;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.OutputStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.apache.commons.io.function.IOConsumer;
import org.apache.commons.io.input.ProxyInputStream;
import org.asaman.engine.host.process.ShutdownHook;
import org.asaman.engine.host.process.ChildProcess;
import org.asaman.engine.host.process.ExecutableSearchPath;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.Problem;

/// Runs the user's git without hooks, filters or prompts, within limits of time, size and
/// processes. It ends, with all that it started, when asaman stops.
///
/// @param folder where git starts; it alone decides which repository is meant
/// @param mostBytes the limit of one command's standard output
/// @param settings further configuration, each as `name=value`
/// @param tooLarge asked while git runs; git is ended if it says yes
public record GitRunner(
    Path folder,
    Map<String, String> environment,
    Duration limit,
    long mostBytes,
    List<String> settings,
    BooleanSupplier tooLarge) {
  public GitRunner(Path folder, Map<String, String> environment, Duration limit, long mostBytes) {
    this(folder, environment, limit, mostBytes, List.of(), () -> false);
  }

  /// An ordinary fetch has about five at a time.
  private static final int MOST_PROCESSES = 24;

  /// These apply no filter unless an option asks for it.
  private static final Set<String> COMMANDS =
      Set.of(
          "cat-file",
          "check-attr",
          "check-ignore",
          "config",
          "diff-index",
          "fetch",
          "for-each-ref",
          "index-pack",
          "init",
          "log",
          "ls-files",
          "ls-remote",
          "ls-tree",
          "merge-base",
          "remote-https",
          "rev-parse",
          "symbolic-ref",
          "update-index",
          "update-ref");

  private static final List<String> SETTINGS =
      List.of(
          "core.fsmonitor=false",
          "core.longpaths=true",
          "gc.auto=0",
          "maintenance.auto=false",
          "protocol.ext.allow=never",
          "fetch.recurseSubmodules=false",
          "safe.bareRepository=explicit");

  /// A hook that starts asaman passes these on, for its own repository and folder.
  private static final Set<String> LOCATIONS =
      Set.of(
          "GIT_DIR",
          "GIT_WORK_TREE",
          "GIT_COMMON_DIR",
          "GIT_INDEX_FILE",
          "GIT_PREFIX",
          "GIT_OBJECT_DIRECTORY",
          "GIT_ALTERNATE_OBJECT_DIRECTORIES",
          "GIT_NAMESPACE",
          "GIT_SHALLOW_FILE");

  private static final Map<String, String> UNATTENDED =
      Map.of(
          "GIT_TERMINAL_PROMPT",
          "0",
          "GIT_ASKPASS",
          "",
          "GCM_INTERACTIVE",
          "never",
          "SSH_ASKPASS",
          "false",
          "SSH_ASKPASS_REQUIRE",
          "force",
          "LC_ALL",
          "C");

  /// The same git with more settings, and other variables.
  GitRunner with(List<String> more, Map<String, String> variables) {
    return new GitRunner(
        folder,
        variables,
        limit,
        mostBytes,
        Stream.concat(settings.stream(), more.stream()).toList(),
        tooLarge);
  }

  /// The output of a command that must succeed, without its last line break.
  public String text(String... arguments) {
    return succeeded(attempt(folder, "", arguments)).output();
  }

  /// Like [#text], but empty if git exits with 1, its way to say "not found".
  public Optional<String> find(String... arguments) {
    ChildProcess.Ended ended = attempt(folder, "", arguments);
    return ended.exitCode() == 1 ? Optional.empty() : Optional.of(succeeded(ended).output());
  }

  /// Runs a command that may fail.
  ///
  /// @param subject what an error is about
  ChildProcess.Ended attempt(Object subject, String input, String... arguments) {
    return run(subject, input, GitRunner::asText, arguments);
  }

  /// Runs a command that must succeed, without keeping its output in memory.
  public void stream(String input, IOConsumer<InputStream> output, String... arguments) {
    var _ =
        succeeded(
            run(
                folder,
                input,
                stream -> {
                  output.accept(stream);
                  stream.transferTo(OutputStream.nullOutputStream());
                  return "";
                },
                arguments));
  }

  private static String asText(InputStream output) throws IOException {
    return new String(output.readAllBytes(), UTF_8).replaceFirst("\n\\z", "");
  }

  /// Passes on each line of a command that must succeed.
  void lines(String input, Consumer<String> reader, String... arguments) {
    stream(
        input,
        output -> {
          BufferedReader lines = new BufferedReader(new InputStreamReader(output, UTF_8));
          for (String line = lines.readLine(); line != null; line = lines.readLine()) {
            reader.accept(line);
          }
        },
        arguments);
  }

  /// For a command that answers questions until the caller ends it.
  ProcessBuilder builder(String... arguments) {
    return child("", arguments).builder();
  }

  private ChildProcess child(String input, String... arguments) {
    if (!COMMANDS.contains(arguments[0])) {
      throw new IllegalArgumentException("git " + arguments[0] + " may run filters");
    }
    Path program =
        ExecutableSearchPath.of(environment)
            .find("git")
            .orElseThrow(
                () -> AsamanException.badFile("git", "not found", "install it, or add it to PATH"));
    // No hook can lie below a regular file.
    List<String> command =
        new ArrayList<>(
            List.of(program.toString(), "--no-replace-objects", "-c", "core.hooksPath=" + program));
    SETTINGS.forEach(setting -> command.addAll(List.of("-c", setting)));
    settings.forEach(setting -> command.addAll(List.of("-c", setting)));
    command.addAll(List.of(arguments));
    Map<String, String> variables = new HashMap<>(environment);
    variables.keySet().removeAll(LOCATIONS);
    variables.remove(GitHostTokens.VARIABLE);
    variables.putAll(UNATTENDED);
    return new ChildProcess(command, variables, folder, input, limit);
  }

  private ChildProcess.Ended run(
      Object subject, String input, ChildProcess.Reader reader, String... arguments) {
    Thread caller = Thread.currentThread();
    CompletableFuture<Boolean> over = new CompletableFuture<>();
    Runnable stop =
        () -> {
          caller.interrupt();
          boolean _ = over.completeOnTimeout(false, 10, TimeUnit.SECONDS).join();
        };
    try (ShutdownHook _ = new ShutdownHook(stop)) {
      return child(input, arguments)
          .run(output -> reader.read(new Limited(output, mostBytes)), this::usesTooMuch);
    } catch (IOException | TimeoutException e) {
      throw new AsamanException(failure(subject, String.valueOf(e.getMessage())), e);
    } finally {
      boolean _ = over.complete(true);
    }
  }

  private boolean usesTooMuch(Process git) {
    return git.descendants().count() > MOST_PROCESSES || tooLarge.getAsBoolean();
  }

  private ChildProcess.Ended succeeded(ChildProcess.Ended ended) {
    if (ended.exitCode() != 0) {
      throw failure(folder, ended);
    }
    return ended;
  }

  static AsamanException failure(Object subject, ChildProcess.Ended ended) {
    return new AsamanException(
        failure(
            subject,
            ended
                .errors()
                .lines()
                .filter(line -> line.matches("(fatal|error): .*"))
                .findFirst()
                .map(line -> line.replaceFirst("\\w+: ", "").replaceAll("//\\S*@", "//"))
                .orElse("exit code " + ended.exitCode())));
  }

  private static Problem failure(Object subject, String why) {
    return new Problem.BadFile(subject.toString(), "git failed: " + why, "");
  }

  @Override
  public String toString() {
    return "git in " + folder;
  }

  /// Fails at the limit, so that nobody takes a part for the whole.
  private static final class Limited extends ProxyInputStream {
    private final long most;
    private long count;

    Limited(InputStream output, long most) {
      super(output);
      this.most = most;
    }

    @Override
    public long skip(long bytes) throws IOException {
      return readNBytes(Math.clamp(bytes, 0, 8192)).length;
    }

    @Override
    protected void afterRead(int bytes) throws IOException {
      count += Math.max(0, bytes);
      if (count > most) {
        throw new IOException("its output exceeds " + most + " bytes");
      }
    }
  }
}
