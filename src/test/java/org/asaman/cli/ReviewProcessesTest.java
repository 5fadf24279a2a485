package org.asaman.cli;

import static org.asaman.check.update.HostedPackageFixture.REAL;
import static org.asaman.cli.SyncedProjectFixture.assertExitCode;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.asaman.host.python.PythonInterpreter;
import org.junit.jupiter.api.Test;

/// Tests that a review starts no program whose answer it has or does not need.
class ReviewProcessesTest extends ReviewWithoutSettingsTestBase {
  @Test
  void startsEachReaderOfACloneOnce() throws Exception {
    start(demo.release("1.0").commitTo(REAL).upload());
    project.lock(demo.release("1.1").append("module.py", "A = 1\n").commitTo(REAL).upload());
    Path trace = directory.resolve("trace");
    project.variables.put("GIT_TRACE", trace.toString());

    assertExitCode(0, runReview(), "passed");
    for (String command :
        List.of("cat-file --batch", "cat-file --batch-check", "--get-url asaman")) {
      assertThat(Files.readAllLines(trace)).filteredOn(line -> line.endsWith(command)).hasSize(1);
    }
  }

  @Test
  void startsNoPythonAfterTheFirstThatFits() throws Exception {
    Path bin = Files.createDirectory(directory.resolve("bin"));
    Path started = directory.resolve("started");
    PythonInterpreter real = PythonInterpreter.probe("python3", System.getenv());
    Map<String, String> scripts =
        Map.of(
            "python3",
                "%s \"$@\" | sed 's/\"python_version\": \"[0-9.]*\"/\"python_version\": \"3.9\"/'"
                    .formatted(real.binary()),
            "python3.20", "exec %s \"$@\"".formatted(real.binary()),
            "python3.21", "touch " + started);
    for (var script : scripts.entrySet()) {
      Path file =
          Files.writeString(bin.resolve(script.getKey()), "#!/bin/sh\n" + script.getValue());
      assertThat(file.toFile().setExecutable(true)).isTrue();
    }
    project.variables.put("PATH", bin + File.pathSeparator + System.getenv("PATH"));
    project.variables.put("VIRTUAL_ENV", "");
    project.write(".python-version", real.minorVersion());
    start(demo.publish("1.0"));
    project.lock(demo.publish("1.1"));

    assertThat(runReview("--format", "json").out()).contains("\"" + real.version() + "\"");
    assertThat(started).doesNotExist();
  }
}
