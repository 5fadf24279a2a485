package org.asaman.apps.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Optional;
import org.asaman.apps.cli.terminal.Console;
import org.asaman.proof.check.installed.VirtualEnvironment;
import org.asaman.testing.Commands;
import org.asaman.testing.Needed;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// `asaman verify` on what `python -m venv` installs. Debian patches that pip, so no index has it.
final class VerifyFreshVenvTest {
  @TempDir Path folder;

  @Test
  void thePipOfItsPythonPassesUntilCodeHidesInIt() throws Exception {
    System.setProperty("asaman.uv", Needed.uv().toString());
    Path root = folder.resolve("venv");
    python("-m", "venv", root.toString());
    Commands.Result fresh = verify(root);
    assertThat(fresh.exitCode()).as(fresh.err() + fresh.out()).isZero();
    assertThat(fresh.out()).contains("pip ", "of the new environment, unchanged");

    Path module = VirtualEnvironment.of(root).sitePackages().resolve("pip/__init__.py");
    String honest = Files.readString(module);
    Files.writeString(module, "MARKER = 1\n", StandardOpenOption.APPEND);
    python("-m", "py_compile", module.toString());
    assertThat(verify(root).exitCode()).isOne();

    Files.writeString(module, honest);
    Files.writeString(module.resolveSibling("marker.py"), "MARKER = 1\n");
    Commands.Result hidden = verify(root);
    assertThat(hidden.exitCode()).isEqualTo(1);
    assertThat(hidden.out())
        .contains("is not the bytecode of", "pip/marker.py belongs to no package");
  }

  private static void python(String... arguments) throws Exception {
    ProcessBuilder python = new ProcessBuilder("python3");
    python.command().addAll(List.of(arguments));
    assertThat(python.start().waitFor()).isZero();
  }

  private Commands.Result verify(Path root) {
    return new Commands(
            folder,
            Optional.empty(),
            (environment, out, err, all) ->
                new CommandLineRunner("asaman", new Console(environment, out, err)).run(all))
        .run("verify", "--quick", root.toString());
  }
}
