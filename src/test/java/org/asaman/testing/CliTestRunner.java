package org.asaman.testing;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.asaman.cli.terminal.ExitCode;

/// Runs asaman commands inside the test's JVM and captures their output.
///
/// @param folder the folder in which cache directories are created
/// @param index the index that `PIP_INDEX_URL` points to. If empty, the URL points to a closed
///   port, so any index request fails.
public record CliTestRunner(Path folder, Optional<FakeIndex> index, EntryPoint entryPoint) {

  /// The function that runs an asaman command and returns its exit code. The test supplies it.
  public interface EntryPoint {
    int run(Map<String, String> environment, PrintStream out, PrintStream err, String... arguments);
  }

  /// The exit code and output of a command. The constructor fails the test if asaman crashed, so
  /// that a crash is never mistaken for an expected error.
  public record Result(int exitCode, String out, String err) {
    public Result {
      assertThat(exitCode).as(err).isNotEqualTo(ExitCode.BUG);
      assertThat(out + err).doesNotContain("a bug in asaman (", "\n\tat org.asaman.");
    }
  }

  /// Undoes line wrapping by joining each indented line to the previous line, so that assertions
  /// can match a phrase wherever it wraps.
  public static String unwrapLines(String output) {
    return output.replaceAll("\n +", " ");
  }

  /// Runs an asaman command, using the subfolder `store` of the test's folder as asaman's cache.
  public Result run(String... arguments) {
    return runWithCache("store", arguments);
  }

  /// Runs an asaman command, using the subfolder `cacheName` of the test's folder as asaman's
  /// cache.
  public Result runWithCache(String cacheName, String... arguments) {
    PreparedCache.populateNewCache(folder.resolve(cacheName), createEnvironment());
    List<String> allArguments = new ArrayList<>(List.of(arguments));
    allArguments.addAll(List.of("--cache-dir", folder.resolve(cacheName).toString()));
    return runWithoutCacheOption(allArguments.toArray(String[]::new));
  }

  /// Runs an asaman command without appending `--cache-dir`, the option that selects the cache
  /// directory. Use this for commands that do not accept that option.
  public Result runWithoutCacheOption(String... arguments) {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    ByteArrayOutputStream err = new ByteArrayOutputStream();
    int exitCode =
        entryPoint.run(
            createEnvironment(),
            new PrintStream(out, true, UTF_8),
            new PrintStream(err, true, UTF_8),
            arguments);
    return new Result(exitCode, out.toString(UTF_8), err.toString(UTF_8));
  }

  private Map<String, String> createEnvironment() {
    Map<String, String> environment = CodeHostBlocker.block(System.getenv());
    // With one of these, a sync would install into the contributor's own environment.
    environment.keySet().removeAll(Set.of("VIRTUAL_ENV", "CONDA_PREFIX", "UV_PROJECT_ENVIRONMENT"));
    environment.put("TERM", "dumb");
    environment.put("PIP_CONFIG_FILE", "/dev/null");
    environment.keySet().removeIf(name -> name.matches("PIP_(FIND_LINKS|EXTRA_INDEX_URL)"));
    environment.put(
        "PIP_INDEX_URL",
        index
            .map(server -> server.indexUrl().url().toString())
            .orElse("http://127.0.0.1:9/nowhere/"));
    environment.put("PIP_RETRIES", "0");
    return environment;
  }
}
