package org.asaman.host.git;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.BufferedReader;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.OutputStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.commons.io.function.IOConsumer;
import org.apache.commons.io.input.ProxyInputStream;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.problem.MachineSetupException;
import org.asaman.formats.problem.Message;
import org.asaman.formats.problem.Problem;
import org.asaman.host.process.ChildProcess;
import org.asaman.host.process.ExecutableSearchPath;
import org.asaman.host.process.ShutdownHook;

/// Runs git with hooks, filters and prompts disabled. Limits git's run time, output size and number
/// of subprocesses, and kills git when asaman exits.
///
/// @param folder the directory to run git in. Variables such as `GIT_DIR` cannot select another
///   repository
/// @param maxOutputBytes the size limit for each command's stdout
/// @param config additional git config entries, each as `key=value`
/// @param sizeLimitExceeded a check that is polled while git runs. A true result kills git
public record GitRunner(
    Path folder,
    Map<String, String> environment,
    Duration timeout,
    long maxOutputBytes,
    List<String> config,
    BooleanSupplier sizeLimitExceeded) {
  public GitRunner(
      Path folder, Map<String, String> environment, Duration timeout, long maxOutputBytes) {
    this(folder, environment, timeout, maxOutputBytes, List.of(), () -> false);
  }

  /// Returns a runner with the time that is left after earlier attempts and pauses. A retry after a
  /// long pause still gets ten seconds.
  GitRunner afterUsing(Duration time) {
    long seconds = Math.max(timeout.toSeconds() - time.toSeconds(), 10);
    Duration left = Collections.min(List.of(timeout, Duration.ofSeconds(seconds)));
    return new GitRunner(folder, environment, left, maxOutputBytes, config, sizeLimitExceeded);
  }

  /// Limits git's concurrent subprocesses. A normal fetch uses about five.
  private static final int MAX_PROCESSES = 24;

  private static final Pattern MACHINE_FAILURE_PATTERN =
      Pattern.compile(
          "(?m)(?:^(?:fatal|error): |^/).*?("
              + MachineSetupException.EXHAUSTED_REGEX
              + "|failed to write new configuration file"
              + "|Out of diskspace|Out of memory|Read-only file system|\\S+ died of signal \\d+)");

  /// The git subcommands that asaman may run. With their default options, none of them runs git's
  /// clean or smudge filters, which can execute arbitrary programs.
  private static final Set<String> ALLOWED_COMMANDS =
      Set.of(
          "cat-file",
          "check-attr",
          "check-ignore",
          "config",
          "diff-index",
          "fetch",
          "for-each-ref",
          "init",
          "log",
          "ls-files",
          "ls-remote",
          "ls-tree",
          "merge-base",
          "remote-https",
          "rev-parse",
          "symbolic-ref",
          "update-index");

  private static final List<String> BASE_CONFIG =
      List.of(
          "core.fsmonitor=false",
          "core.longpaths=true",
          "gc.auto=0",
          "maintenance.auto=false",
          "protocol.ext.allow=never",
          "fetch.recurseSubmodules=false",
          "safe.bareRepository=explicit");

  /// The environment variables to remove before running git. asaman inherits them when it runs in a
  /// git hook, and they would point git at the wrong repository.
  private static final Set<String> REPOSITORY_VARIABLES =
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

  private static final Map<String, String> NON_INTERACTIVE_ENVIRONMENT =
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

  /// Returns a copy of this runner with `extraConfig` appended and the environment replaced.
  GitRunner withConfig(List<String> extraConfig, Map<String, String> newEnvironment) {
    return new GitRunner(
        folder,
        newEnvironment,
        timeout,
        maxOutputBytes,
        Stream.concat(config.stream(), extraConfig.stream()).toList(),
        sizeLimitExceeded);
  }

  GitRunner withConfig(String... extraConfig) {
    return withConfig(List.of(extraConfig), environment);
  }

  GitRunner withTimeout(Duration newTimeout) {
    return new GitRunner(
        folder, environment, newTimeout, maxOutputBytes, config, sizeLimitExceeded);
  }

  /// Runs a git command and returns its stdout without the final newline. Throws if the command
  /// fails.
  public String run(String... arguments) {
    return requireSuccess(runAllowingFailure(folder, "", arguments)).stdout();
  }

  /// Like [#run], for a command with `-z`. Returns the NUL-separated entries of its output.
  public List<String> runForEntries(String... arguments) {
    return Stream.of(run(arguments).split("\0")).filter(entry -> !entry.isEmpty()).toList();
  }

  /// Like [#run], but returns empty for exit code 1, which git uses for "not found".
  public Optional<String> runOptional(String... arguments) {
    ChildProcess.ProcessResult result = runAllowingFailure(folder, "", arguments);
    return result.exitCode() == 1 ? Optional.empty() : Optional.of(requireSuccess(result).stdout());
  }

  /// Runs a git command and returns its result without checking the exit code.
  ///
  /// @param subject the folder or remote to name in error messages
  ChildProcess.ProcessResult runAllowingFailure(Object subject, String input, String... arguments) {
    return execute(subject, input, GitRunner::readText, arguments);
  }

  /// Runs a git command and streams its stdout to `outputConsumer`. Throws if the command fails.
  public void runStreaming(
      String input, IOConsumer<InputStream> outputConsumer, String... arguments) {
    var _ =
        requireSuccess(
            execute(
                folder,
                input,
                stream -> {
                  outputConsumer.accept(stream);
                  stream.transferTo(OutputStream.nullOutputStream());
                  return "";
                },
                arguments));
  }

  /// Returns the untracked files that git ignores, each with its rule, such as `.gitignore:17`.
  public Map<Path, String> findIgnored(Collection<Path> files) {
    if (files.isEmpty()) {
      return Map.of();
    }
    Map<String, Path> byName = new LinkedHashMap<>();
    files.forEach(file -> byName.put(file.toAbsolutePath().normalize().toString(), file));
    ByteArrayOutputStream output = new ByteArrayOutputStream();
    try {
      runStreaming(
          String.join("\0", byName.keySet()) + "\0",
          in -> in.transferTo(output),
          "check-ignore",
          "-z",
          "--verbose",
          "--stdin");
    } catch (AsamanException _) {
      // git also fails if it ignores nothing, or if this is no repository.
    }
    // Each match has four fields: the file of the rule, its line, its pattern, and the path.
    String[] fields = output.toString(UTF_8).split("\0");
    Map<Path, String> rules = new LinkedHashMap<>();
    for (int at = 0; at + 3 < fields.length; at += 4) {
      if (!fields[at + 2].startsWith("!") && byName.containsKey(fields[at + 3])) {
        rules.put(byName.get(fields[at + 3]), fields[at] + ":" + fields[at + 1]);
      }
    }
    return Collections.unmodifiableMap(rules);
  }

  private static String readText(InputStream output) throws IOException {
    return new String(output.readAllBytes(), UTF_8).replaceFirst("\n\\z", "");
  }

  /// Runs a git command and passes each line of its stdout to `lineConsumer`. Throws if the command
  /// fails.
  void forEachOutputLine(String input, Consumer<String> lineConsumer, String... arguments) {
    runStreaming(
        input,
        output -> {
          BufferedReader reader = new BufferedReader(new InputStreamReader(output, UTF_8));
          for (String line = reader.readLine(); line != null; line = reader.readLine()) {
            lineConsumer.accept(line);
          }
        },
        arguments);
  }

  /// Returns a builder for a long-running command such as `cat-file --batch`. The caller must
  /// enforce limits and stop the process.
  ProcessBuilder processBuilder(String... arguments) {
    return createProcess("", arguments).toProcessBuilder();
  }

  private ChildProcess createProcess(String input, String... arguments) {
    if (!ALLOWED_COMMANDS.contains(arguments[0])) {
      throw new IllegalArgumentException("git " + arguments[0] + " may run filters");
    }
    Path executable =
        ExecutableSearchPath.of(environment)
            .find("git")
            .orElseThrow(() ->
                AsamanException.badFile(
                    "git", "not found", Hint.of("install it, or add it to PATH")));
    // Disable hooks by pointing core.hooksPath at a regular file, which cannot contain any.
    List<String> command =
        new ArrayList<>(
            List.of(
                executable.toString(),
                "--no-replace-objects",
                "-c",
                "core.hooksPath=" + executable));
    BASE_CONFIG.forEach(setting -> command.addAll(List.of("-c", setting)));
    config.forEach(setting -> command.addAll(List.of("-c", setting)));
    command.addAll(List.of(arguments));
    Map<String, String> childEnvironment = new HashMap<>(environment);
    childEnvironment.keySet().removeAll(REPOSITORY_VARIABLES);
    childEnvironment.remove(GitHostTokens.ENVIRONMENT_VARIABLE);
    childEnvironment.putAll(NON_INTERACTIVE_ENVIRONMENT);
    return new ChildProcess(command, childEnvironment, folder, input, timeout);
  }

  private ChildProcess.ProcessResult execute(
      Object subject, String input, ChildProcess.OutputReader reader, String... arguments) {
    Thread caller = Thread.currentThread();
    CompletableFuture<Boolean> completion = new CompletableFuture<>();
    Runnable interruptAndWait =
        () -> {
          caller.interrupt();
          boolean _ = completion.completeOnTimeout(false, 10, TimeUnit.SECONDS).join();
        };
    try (ShutdownHook _ = new ShutdownHook(interruptAndWait)) {
      ChildProcess.ProcessResult result =
          createProcess(input, arguments)
              .run(
                  output -> reader.read(new SizeLimitedInputStream(output, maxOutputBytes)),
                  this::exceedsLimits);
      throwIfMachineFailed(result);
      return result;
    } catch (IOException e) {
      MachineSetupException.throwIfExhausted(e);
      String reason = String.valueOf(e.getMessage());
      Message message = Message.of("git failed").withCause(reason);
      throw new AsamanException(
          new Problem.BadFile(
              subject.toString(),
              message
                  .withDetail(
                      "asaman limits git's output, its downloads and its number of processes")
                  .withHints(
                      Hint.of("check that `git` runs, and that no wrapper or helper of it loops"),
                      Hint.of(
                          "if the repository is very large, use an sdist of the package instead")),
              message),
          e);
    } catch (TimeoutException e) {
      throw new AsamanException(toProblem(subject, String.valueOf(e.getMessage())), e);
    } finally {
      boolean _ = completion.complete(true);
    }
  }

  /// Aborts the run if git was killed, or ran out of disk space or memory. Callers would take such
  /// a failure for a missing commit, or for a server that is down.
  private void throwIfMachineFailed(ChildProcess.ProcessResult result) {
    if (result.exitCode() == 0) {
      return;
    }
    Matcher line = MACHINE_FAILURE_PATTERN.matcher(result.stderr());
    boolean hasCause = line.find();
    // Signal N gives the exit code 128 + N. Git itself uses 129 for invalid options, and 255.
    if (hasCause || (result.exitCode() > 129 && result.exitCode() < 255)) {
      throw new MachineSetupException(
          AsamanException.badFile(
              folder,
              Message.of(
                      "git could not finish",
                      Hint.of(
                          "check that the machine has free disk space and memory, and run again"))
                  .withCause(
                      hasCause
                          ? line.group(1)
                          : "it was killed by signal " + (result.exitCode() - 128))));
    }
  }

  private boolean exceedsLimits(Process git) {
    return git.descendants().count() > MAX_PROCESSES || sizeLimitExceeded.getAsBoolean();
  }

  private ChildProcess.ProcessResult requireSuccess(ChildProcess.ProcessResult result) {
    if (result.exitCode() != 0) {
      throw toException(folder, result);
    }
    return result;
  }

  static AsamanException toException(Object subject, ChildProcess.ProcessResult result) {
    return new AsamanException(
        toProblem(
            subject,
            result
                .stderr()
                .lines()
                .filter(line -> line.matches("(fatal|error): .*"))
                .findFirst()
                .map(line -> line.replaceFirst("\\w+: ", "").replaceAll("//\\S*@", "//"))
                .orElse("exit code " + result.exitCode())));
  }

  private static Problem toProblem(Object subject, String reason) {
    Hint hint =
        Hint.of(
            subject instanceof GitRemote
                ? "try again, and if it still fails, check your network and that `git clone` works"
                : "check that `git status` and `git log` work in this directory");
    return new Problem.BadFile(
        subject.toString(),
        Message.of("git failed", hint).withCause(reason),
        Message.of("git failed").withCause(reason));
  }

  @Override
  public String toString() {
    return "git in " + folder;
  }

  /// Throws once the size limit is exceeded, so that truncated output is never mistaken for
  /// complete output.
  private static final class SizeLimitedInputStream extends ProxyInputStream {
    private final long maxBytes;
    private long bytesRead;

    SizeLimitedInputStream(InputStream in, long maxBytes) {
      super(in);
      this.maxBytes = maxBytes;
    }

    @Override
    public long skip(long bytes) throws IOException {
      return readNBytes(Math.clamp(bytes, 0, 8192)).length;
    }

    @Override
    protected void afterRead(int bytes) throws IOException {
      bytesRead += Math.max(0, bytes);
      if (bytesRead > maxBytes) {
        throw new IOException("its output exceeds " + maxBytes + " bytes");
      }
    }
  }
}
