package org.asaman.build.steps.output;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import org.asaman.build.steps.scheduler.PackageBuildOutcome;
import org.asaman.formats.archive.CanonicalZipWriter;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.problem.Message;
import org.asaman.host.python.PythonInterpreter;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class MissingRuntimeDependencyCheckTest {
  @TempDir Path folder;

  private PackageBuildOutcome wheel(String name, String... requirements) throws IOException {
    StringBuilder metadata = new StringBuilder("Name: " + name + "\n");
    for (String requirement : requirements) {
      metadata.append("Requires-Dist: " + requirement + "\n");
    }
    Path file = folder.resolve(name + "-1.0-py3-none-any.whl");
    byte[] content = metadata.toString().getBytes(StandardCharsets.UTF_8);
    CanonicalZipWriter.write(
        file,
        List.of(
            new CanonicalZipWriter.Item(
                name + "-1.0.dist-info/METADATA", CanonicalZipWriter.Content.of(content))),
        1_600_000_000);
    Digest digest = Digest.ofFile(file);
    return PackageBuildOutcome.Wheel.unchecked(name, "1.0", file, digest, digest);
  }

  @Test
  void reportsMissingDependenciesWhoseMarkersApply() throws IOException {
    List<PackageBuildOutcome> outcomes =
        List.of(
            wheel(
                "app",
                "lib>=1",
                "six",
                "colorama; sys_platform == 'win32'",
                "pytest; extra == 'test'"),
            wheel("lib"));
    PythonInterpreter python = PythonInterpreter.probe("python3", System.getenv());
    assertThat(
            MissingRuntimeDependencyCheck.warning(
                new BuildResult.InterpreterResult(python, outcomes))
                .stream())
        .containsExactly(
            Message.of("some dependencies are not in your requirements, so they have no wheel")
                .withDetail("app needs six")
                .withHints(Hint.of("add them, so that pip can install from these wheels alone")));
  }
}
