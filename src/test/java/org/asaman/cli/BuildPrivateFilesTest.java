package org.asaman.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.asaman.cli.SyncedProjectFixture.assertExitCode;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.stream.Stream;
import java.util.zip.ZipFile;
import org.asaman.cli.terminal.Console;
import org.asaman.host.files.RecursiveDeleter;
import org.asaman.host.git.GitTestCommands;
import org.asaman.testing.CliTestRunner;
import org.asaman.testing.SdistBuilder;
import org.asaman.testing.TestPrerequisites;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Tests that `asaman build` keeps a project's private files out of its archives, and what else
/// stops a release.
final class BuildPrivateFilesTest {
  /// Replaces the sdist's version with the output of `git describe`, if the build has a history.
  private static final String VERSION_FROM_GIT =
      """
      import subprocess
      tag = subprocess.run("git describe --tags", shell=True, capture_output=True, text=True).stdout
      if os.path.exists(".git"):
          VERSION = tag.strip() or "0.1.dev1"
          open("PKG-INFO", "w").write("Metadata-Version: 2.1\\nName: demo\\nVersion: " + VERSION)
      else:
          VERSION = open("PKG-INFO").read().split()[-1]
      """;

  @TempDir Path tempDir;

  private Path commit(SdistBuilder files) throws Exception {
    Path project = files.writeProject(tempDir.resolve("project"));
    GitTestCommands.git(project, "init", "-q");
    GitTestCommands.commitAll(project);
    return project;
  }

  private CliTestRunner.Result build(Path project, String... options) {
    System.setProperty("asaman.uv", TestPrerequisites.findUv().toString());
    return new CliTestRunner(
            tempDir,
            Optional.empty(),
            (environment, out, err, arguments) ->
                new CommandLineRunner("asaman", new Console(environment, out, err)).run(arguments))
        .run(
            Stream.concat(Stream.of("build", project.toString()), Stream.of(options))
                .toArray(String[]::new));
  }

  @Test
  void refusesAnIgnoredFileButNotAStaleCopyOfWhatTheBuildWrites() throws Exception {
    Path project =
        commit(
            new SdistBuilder("demo", "1.0")
                .file(".gitignore", ".env\n_version.py\n")
                .file(".env", "secret")
                .file("_version.py", "version = 1")
                .appendToBackend("open('_version.py', 'w').write('version = 1')"));
    String output = tempDir.resolve("out").toString();

    assertThat(assertExitCode(2, build(project, "-o", output), ".env: git ignores it"))
        .contains("allow-in-archives = [\".env\"]")
        .doesNotContain("_version.py");
  }

  @Test
  void releaseReadsAnIgnoredFileOnlyIfTheSettingsNameIt() throws Exception {
    Path project =
        commit(
            new SdistBuilder("demo", "1.0")
                .file(".gitignore", ".env\ndist\n")
                .file(".env", "PASSWORD = 1")
                .appendToBackend(
                    "if os.path.exists('.env'): open('module.py', 'w').write(open('.env').read())"));
    assertExitCode(0, build(project, "--release"));
    assertThat(readModule(project)).isEqualTo("answer = 42\n");

    Files.writeString(project.resolve("asaman.toml"), "allow-in-archives = ['.env', 'app.js']\n");
    GitTestCommands.commitAll(project);
    assertExitCode(2, build(project, "--release"), "app.js: no file matches");

    Files.writeString(project.resolve("asaman.toml"), "allow-in-archives = ['.env']\n");
    GitTestCommands.commitAll(project);
    RecursiveDeleter.delete(project.resolve("dist"));
    assertExitCode(0, build(project, "--release"));
    assertThat(readModule(project)).isEqualTo("PASSWORD = 1");
  }

  private static String readModule(Path project) throws IOException {
    try (ZipFile wheel = new ZipFile(project.resolve("dist/demo-1.0-py3-none-any.whl").toFile())) {
      return new String(wheel.getInputStream(wheel.getEntry("demo.py")).readAllBytes(), UTF_8);
    }
  }

  @Test
  void releaseFailsOnAVersionThatWasGuessedInAShallowClone() throws Exception {
    Path project = commit(new SdistBuilder("demo", "1.0").appendToBackend(VERSION_FROM_GIT));
    GitTestCommands.git(project, "tag", "1.1");
    Path clone = tempDir.resolve("clone");
    GitTestCommands.git(
        tempDir, "clone", "-q", "--depth=1", "--no-tags", project.toUri() + "", "clone");

    assertExitCode(2, build(clone, "--release"), "guessed the version 0.1.dev1 in a shallow clone");
    assertThat(clone.resolve("dist/demo-0.1.dev1.tar.gz")).doesNotExist();

    GitTestCommands.git(clone, "fetch", "-q", "--tags");
    assertExitCode(0, build(clone, "--release"), "demo-1.1.tar.gz");
  }

  @ParameterizedTest
  @CsvSource({"1.0+local, '', refuses the local version", "1.0, data.bin, Git LFS pointers"})
  void releaseFailsIfItIsUnfitForAnUpload(String version, String pointer, String error)
      throws Exception {
    SdistBuilder files = new SdistBuilder("demo", version);
    if (!pointer.isEmpty()) {
      String text = "version https://git-lfs.github.com/spec/v1\noid sha256:%s\nsize 5\n";
      files = files.file(pointer, text.formatted("0".repeat(64)));
    }
    assertExitCode(2, build(commit(files), "--release"), error);
  }
}
