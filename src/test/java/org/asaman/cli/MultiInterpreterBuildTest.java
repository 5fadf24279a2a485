package org.asaman.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.asaman.cli.terminal.Console;
import org.asaman.testing.PreparedCache;
import org.asaman.testing.SdistBuilder;
import org.asaman.testing.TestPrerequisites;
import org.asaman.testing.TestVenv;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/// Tests builds with several `--python` options. A virtual environment of `python3` serves as the
/// second interpreter.
final class MultiInterpreterBuildTest {
  @TempDir static Path sharedTempDir;
  @TempDir Path tempDir;

  @BeforeAll
  static void createSecondInterpreter() throws IOException, InterruptedException {
    System.setProperty("asaman.uv", TestPrerequisites.findUv().toString());
    TestVenv.create(sharedTempDir.resolve("venv"));
  }

  private static String secondPythonPath() {
    return sharedTempDir.resolve("venv/bin/python").toString();
  }

  private record CommandResult(int exitCode, String out, String err) {}

  private CommandResult run(String... arguments) {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    ByteArrayOutputStream err = new ByteArrayOutputStream();
    Map<String, String> environment = new HashMap<>(System.getenv());
    environment.put("TERM", "dumb");
    Console console =
        new Console(
            environment, new PrintStream(out, true, UTF_8), new PrintStream(err, true, UTF_8));
    List<String> allArguments = new ArrayList<>(List.of(arguments));
    allArguments.addAll(List.of("-o", tempDir.resolve("wheels").toString()));
    PreparedCache.populateNewCache(tempDir.resolve("store"), environment);
    allArguments.addAll(List.of("--cache-dir", tempDir.resolve("store").toString()));
    int exitCode =
        new CommandLineRunner("asaman", console).run(allArguments.toArray(String[]::new));
    return new CommandResult(exitCode, out.toString(UTF_8), err.toString(UTF_8));
  }

  /// The build writes random bytes into the wheel, so equal hashes prove that the wheel was built
  /// only once.
  @Test
  void buildsPureWheelOnceForAllInterpreters() throws IOException {
    Path sdist =
        new SdistBuilder("demo", "1.0")
            .appendToBackend("import os\nopen('module.py', 'w').write(repr(os.urandom(9)))")
            .write(tempDir);
    Path json = tempDir.resolve("out.json");
    CommandResult result =
        run(
            "-s",
            sdist.toString(),
            "--python",
            "python3",
            "--python",
            secondPythonPath(),
            "--json",
            json.toString());
    assertThat(result.exitCode()).as(result.err()).isZero();
    assertThat(result.out()).contains("PYTHON", "built", "cached");
    assertThat(result.err()).contains("for " + secondPythonPath());
    JsonNode wheels = new JsonMapper().readTree(Files.readString(json)).path("wheels");
    assertThat(wheels.size()).isEqualTo(2);
    assertThat(wheels.get(0).path("sha256")).isEqualTo(wheels.get(1).path("sha256"));
    assertThat(wheels.get(1).path("python").asString()).matches("3\\.[0-9]+\\.[0-9]+.*");
  }

  @Test
  void ignoresDuplicatePythonOption() throws IOException {
    Path sdist = new SdistBuilder("demo", "1.0").write(tempDir);
    CommandResult result =
        run("-s", sdist.toString(), "--python", "python3", "--python", "python3");
    assertThat(result.exitCode()).as(result.err()).isZero();
    assertThat(result.out()).doesNotContain("PYTHON");
  }

  @Test
  void requiresSingleInterpreterForReproducibilityCheck() throws IOException {
    Path sdist = new SdistBuilder("demo", "1.0").write(tempDir);
    CommandResult result =
        run(
            "-s",
            sdist.toString(),
            "--check",
            "--python",
            "python3",
            "--python",
            secondPythonPath());
    assertThat(result.exitCode()).isEqualTo(2);
    assertThat(result.err()).contains("accepts only one `--python`", "once for each Python");
  }

  @Test
  void buildsAllReleaseWheelsFromSameSdist() throws IOException {
    // The backend writes random bytes into the sdist. If asaman created the sdist twice, the hashes
    // below would differ.
    String project =
        new SdistBuilder("demo", "1.0")
            .appendToBackend("open('stamp', 'w').write(repr(os.urandom(9)))")
            .writeProject(tempDir.resolve("project"))
            .toString();
    CommandResult result =
        run("build", project, "--release", "--python", "python3", "--python", secondPythonPath());
    assertThat(result.exitCode()).as(result.err()).isZero();
    assertThat(result.out()).containsOnlyOnce(" built\n");
    Path sdist = tempDir.resolve("wheels/demo-1.0.tar.gz");
    String sdistHash = LockAndBuildCommandFixture.sha256(sdist);
    assertThat(tempDir.resolve("wheels/.records/demo-1.0-py3-none-any.whl.build.json"))
        .content()
        .contains(sdistHash);

    assertThat(run("build", project, "--release", "--python", secondPythonPath()).err())
        .contains("demo-1.0.tar.gz, which had different content", "in one run");
    assertThat(LockAndBuildCommandFixture.sha256(sdist)).isNotEqualTo(sdistHash);
  }
}
