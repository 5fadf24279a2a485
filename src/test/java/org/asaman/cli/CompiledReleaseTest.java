package org.asaman.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import org.asaman.cli.terminal.Console;
import org.asaman.testing.CliTestRunner;
import org.asaman.testing.SdistBuilder;
import org.asaman.testing.TestPrerequisites;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests when `asaman build --release` chooses a hermetic build. The conda-forge mirror is empty,
/// so such a build fails before it downloads anything.
final class CompiledReleaseTest {
  private static final String RESTART_NOTE = "building with conda-forge's Python and compilers";
  private static final String C_SOURCE = "int f(void) { return 1; }\n";

  @TempDir Path tempDir;

  @BeforeAll
  static void requireGcc() {
    TestPrerequisites.require(Files.isExecutable(Path.of("/usr/bin/gcc")), "gcc");
    System.setProperty("asaman.uv", TestPrerequisites.findUv().toString());
  }

  @Test
  void holdsBackMachineCodeFromThisMachineUnlessHermeticIsOff() throws IOException {
    Path project =
        new SdistBuilder("demo", "1.0")
            .withCExtension(C_SOURCE, "py3-none-linux_x86_64")
            .writeProject(tempDir.resolve("project"));
    CliTestRunner.Result restarted = release(project);
    assertThat(restarted.exitCode()).isNotZero();
    assertThat(restarted.err()).contains(RESTART_NOTE, "the release has machine code");
    assertThat(project.resolve("dist/demo-1.0.tar.gz")).doesNotExist();
    assertThat(project.resolve("dist/demo-1.0-py3-none-linux_x86_64.whl")).doesNotExist();

    Files.writeString(project.resolve("asaman.toml"), "hermetic = false\n");
    CliTestRunner.Result built = release(project);
    assertThat(built.exitCode()).as(built.err()).isZero();
    assertThat(built.err()).containsOnlyOnce("PyPI rejects").doesNotContain(RESTART_NOTE);
    assertThat(project.resolve("dist/demo-1.0-py3-none-linux_x86_64.whl")).exists();
  }

  @Test
  void restartsIfCodeDoesNotCompileHere() throws IOException {
    Path project =
        new SdistBuilder("demo", "1.0")
            .withCExtension("#include <missing.h>\n", "py3-none-linux_x86_64")
            .writeProject(tempDir.resolve("project"));
    assertThat(release(project).err()).contains(RESTART_NOTE, "its build failed here");
  }

  @Test
  void leavesPureWheelAloneEvenIfTheSourceHasC() throws IOException {
    Path project =
        new SdistBuilder("demo", "1.0")
            .file("example.c", C_SOURCE)
            .writeProject(tempDir.resolve("project"));
    CliTestRunner.Result built = release(project);
    assertThat(built.exitCode()).as(built.err()).isZero();
    assertThat(built.err()).doesNotContain("hermetic");
    assertThat(project.resolve("pyproject.build.toml")).doesNotExist();
  }

  private CliTestRunner.Result release(Path project) throws IOException {
    Path mirror = Files.createDirectories(tempDir.resolve("mirror"));
    return new CliTestRunner(
            tempDir,
            Optional.empty(),
            (environment, out, err, arguments) ->
                new CommandLineRunner("asaman", new Console(environment, out, err)).run(arguments))
        .run("build", project.toString(), "--release", "--toolchain-mirror", mirror.toString());
  }
}
