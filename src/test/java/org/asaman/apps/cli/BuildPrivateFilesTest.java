package org.asaman.apps.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import org.asaman.apps.cli.terminal.Console;
import org.asaman.engine.source.git.GitTestCommands;
import org.asaman.testing.CliTestRunner;
import org.asaman.testing.SdistBuilder;
import org.asaman.testing.TestPrerequisites;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests that `asaman build` keeps a project's private files out of its archives.
final class BuildPrivateFilesTest {
  @TempDir Path tempDir;

  @Test
  void refusesAnIgnoredFileButNotAStaleCopyOfWhatTheBuildWrites() throws Exception {
    System.setProperty("asaman.uv", TestPrerequisites.findUv().toString());
    Path project =
        new SdistBuilder("demo", "1.0")
            .file(".gitignore", ".env\n_version.py\n")
            .file(".env", "secret")
            .file("_version.py", "version = 1")
            .appendToBackend("open('_version.py', 'w').write('version = 1')")
            .writeProject(tempDir.resolve("project"));
    GitTestCommands.git(project, "init", "-q");
    GitTestCommands.commitAll(project);
    CliTestRunner runner =
        new CliTestRunner(
            tempDir,
            Optional.empty(),
            (environment, out, err, arguments) ->
                new CommandLineRunner("asaman", new Console(environment, out, err)).run(arguments));

    CliTestRunner.Result refused = runner.run("build", project.toString(), "--release");
    assertThat(refused.exitCode()).isEqualTo(2);
    assertThat(refused.err())
        .contains(".env: git ignores it", "allow-in-archives = [\".env\"]")
        .doesNotContain("_version.py");
    assertThat(project.resolve("dist/demo-1.0.tar.gz")).doesNotExist();

    Files.delete(project.resolve(".env"));
    CliTestRunner.Result built = runner.run("build", project.toString(), "--release");
    assertThat(built.exitCode()).as(built.err()).isZero();
    assertThat(project.resolve("dist/demo-1.0.tar.gz")).exists();
  }
}
