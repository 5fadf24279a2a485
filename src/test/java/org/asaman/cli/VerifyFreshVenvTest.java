package org.asaman.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Optional;
import org.asaman.check.input.venv.VirtualEnvironment;
import org.asaman.cli.terminal.Console;
import org.asaman.testing.CliTestRunner;
import org.asaman.testing.TestPrerequisites;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests that `asaman verify` accepts the pip that `python -m venv` preinstalls. This needs special
/// handling, because Debian's patched pip matches no published wheel.
final class VerifyFreshVenvTest {
  @TempDir Path tempDir;

  @Test
  void acceptsUnmodifiedPreinstalledPip() throws Exception {
    System.setProperty("asaman.uv", TestPrerequisites.findUv().toString());
    Path venvDir = tempDir.resolve("venv");
    runPython("-m", "venv", venvDir.toString());
    CliTestRunner.Result freshVenvResult = verify(venvDir);
    assertThat(freshVenvResult.exitCode())
        .as(freshVenvResult.err() + freshVenvResult.out())
        .isZero();
    assertThat(CliTestRunner.unwrapLines(freshVenvResult.out()))
        .contains("pip ", "(preinstalled and unchanged)");

    Path module = VirtualEnvironment.of(venvDir).sitePackages().resolve("pip/__init__.py");
    String originalSource = Files.readString(module);
    Files.writeString(module, "MARKER = 1\n", StandardOpenOption.APPEND);
    runPython("-m", "py_compile", module.toString());
    assertThat(verify(venvDir).exitCode()).isOne();

    Files.writeString(module, originalSource);
    Files.writeString(module.resolveSibling("marker.py"), "MARKER = 1\n");
    CliTestRunner.Result tamperedVenvResult = verify(venvDir);
    assertThat(tamperedVenvResult.exitCode()).isEqualTo(1);
    assertThat(CliTestRunner.unwrapLines(tamperedVenvResult.out()))
        .contains("is not the bytecode of", "pip/marker.py belongs to no package");
  }

  private static void runPython(String... arguments) throws Exception {
    ProcessBuilder processBuilder = new ProcessBuilder("python3");
    processBuilder.command().addAll(List.of(arguments));
    assertThat(processBuilder.start().waitFor()).isZero();
  }

  private CliTestRunner.Result verify(Path venvDir) {
    return new CliTestRunner(
            tempDir,
            Optional.empty(),
            (environment, out, err, arguments) ->
                new CommandLineRunner("asaman", new Console(environment, out, err)).run(arguments))
        .run("verify", "--quick", venvDir.toString());
  }
}
