package org.asaman.cli.commands;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;
import org.asaman.cli.terminal.Console;
import org.asaman.cli.terminal.ExitCode;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.ProblemFormatter;
import org.asaman.sync.verifiedfile.OutputFormat;
import org.asaman.sync.verifiedfile.TestWheelWriter;
import org.asaman.testing.FileOwnerChanger;
import org.asaman.testing.TestPrerequisites;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class GenerateCommandTest {
  @TempDir private Path tempDir;

  private record ProcessResult(int exitCode, String output) {}

  @Test
  void generatesRequirementsFileThatPipAccepts() throws Exception {
    TestWheelWriter wheels = new TestWheelWriter(tempDir.resolve("my wheels"));
    wheels.add("Foo.Bar-1.0-py3-none-any.whl", "Foo.Bar", "1.0");
    wheels.add("foo_bar-1.0.0-2-py2.py3-none-any.whl", "foo-bar", "1.0.0");
    wheels.add("foo_bar", "1.0.post1");
    wheels.add("qux", "2.0rc1");
    wheels.add("never", "1");
    writeRequirements(
        """
        \ufeff# -*- header -*-
        --no-binary :all:
        --prefer-binary
        FOO_bar[X] == 1.0 \\
            --hash=sha256:%s
        qux===2.0rc1 ; python_version > "3" and os_name != 'a "b'
        never==1 ; python_version < "3"
        absent==1 ; python_version < "3"
        """
            .formatted("a".repeat(64)));
    assertThat(generate("-w", tempDir.resolve("my wheels").toString())).isEqualTo(ExitCode.OK);
    ProcessResult pipResult =
        runPython(
            "-m",
            "pip",
            "download",
            "--isolated",
            "--disable-pip-version-check",
            "--no-index",
            "--no-deps",
            "--require-hashes",
            "--only-binary",
            ":all:",
            "--find-links",
            tempDir.resolve("my wheels").toString(),
            "-d",
            tempDir.resolve("downloaded").toString(),
            "-r",
            tempDir.resolve("verified-r.txt").toString());
    assertThat(pipResult.exitCode()).as(pipResult.output()).isZero();
    try (Stream<Path> downloadedFiles = Files.list(tempDir.resolve("downloaded"))) {
      assertThat(downloadedFiles.map(file -> file.getFileName().toString()))
          .containsExactlyInAnyOrder(
              "foo_bar-1.0.0-2-py2.py3-none-any.whl", "qux-2.0rc1-py3-none-any.whl");
    }
  }

  @Test
  void generatesHashesThatMakePipRejectModifiedWheel() throws Exception {
    Path wheel = new TestWheelWriter(tempDir.resolve("wheels")).add("foo", "1.0");
    writeRequirements("foo==1.0\n");
    assertThat(generate()).isEqualTo(ExitCode.OK);
    Files.write(wheel, new byte[] {0}, StandardOpenOption.APPEND);
    ProcessResult pipResult =
        runPython(
            "-m",
            "pip",
            "download",
            "--isolated",
            "--disable-pip-version-check",
            "--no-index",
            "--no-deps",
            "--find-links",
            tempDir.resolve("wheels").toString(),
            "-d",
            tempDir.resolve("downloaded").toString(),
            "-r",
            tempDir.resolve("verified-r.txt").toString());
    assertThat(pipResult.exitCode()).as(pipResult.output()).isOne();
  }

  @Test
  void writesNothingIfAWheelIsMissing() throws IOException {
    new TestWheelWriter(tempDir.resolve("wheels")).add("foo", "1.0");
    writeRequirements("foo==1.0\nbar==1.0\n");
    Files.writeString(tempDir.resolve("verified-r.txt"), "before");
    assertThatExceptionOfType(AsamanException.class)
        .isThrownBy(this::generate)
        .withMessageContaining("r.txt:2: wheel of bar==1.0: not found in ");
    assertThat(tempDir.resolve("verified-r.txt")).hasContent("before");
    assertNoTemporaryFile();
  }

  @Test
  void usesDefaultPermissionsWhenOverwritingOutputFile() throws IOException {
    new TestWheelWriter(tempDir.resolve("wheels")).add("foo", "1.0");
    writeRequirements("foo==1.0\n");
    Path output = tempDir.resolve("out.txt");
    Files.writeString(output, "a longer text that stood there before".repeat(100));
    assertThat(generate("-o", output.toString())).isEqualTo(ExitCode.OK);
    assertThat(Files.readString(output)).startsWith("# Written by asaman-generate").endsWith("\n");
    assertThat(Files.getPosixFilePermissions(output))
        .isEqualTo(Files.getPosixFilePermissions(tempDir.resolve("r.txt")));
    assertNoTemporaryFile();
  }

  @Test
  void refusesToOverwriteInputFile() throws IOException {
    writeRequirements("-r n.txt\n");
    Files.writeString(tempDir.resolve("n.txt"), "");
    for (String file : List.of("r.txt", "n.txt")) {
      assertThatExceptionOfType(AsamanException.class)
          .isThrownBy(() -> generate("-o", tempDir.resolve(file).toString()))
          .withMessageContaining("refusing to overwrite the input file");
    }
  }

  @Test
  void rejectsMarkerThatPipWouldParseAsComment() throws IOException {
    new TestWheelWriter(tempDir.resolve("wheels")).add("foo", "1.0");
    Path _ =
        Files.writeString(
            tempDir.resolve("pylock.toml"),
            """
            lock-version = "1.0"
            created-by = "a test"
            [[packages]]
            name = "foo"
            version = "1.0"
            marker = "os_name != 'a #b'"
            sdist = { name = "foo-1.0.tar.gz", url = "https://example.org/foo-1.0.tar.gz", hashes = { sha256 = "%s" } }
            """
                .formatted("0".repeat(64)));
    assertThatExceptionOfType(AsamanException.class)
        .isThrownBy(() -> generateFrom("pylock.toml", "-o", tempDir + "/verified-r.txt"))
        .withMessageContaining(
            "verified-r.txt: the file cannot be written so that pip can read it");
    assertThat(tempDir.resolve("verified-r.txt")).doesNotExist();
    assertNoTemporaryFile();
  }

  @Test
  void failsWhenOutputDirectoryIsMissing() throws IOException {
    new TestWheelWriter(tempDir.resolve("wheels")).add("foo", "1.0");
    writeRequirements("foo==1.0\n");
    assertThatExceptionOfType(AsamanException.class)
        .isThrownBy(() -> generate("-o", tempDir.resolve("no/out.txt").toString()))
        .withMessageContaining("no/out.txt: the file cannot be written");
  }

  @Test
  void generatesPylockThatUvInstallsWithHashChecking() throws Exception {
    TestWheelWriter wheels = new TestWheelWriter(tempDir.resolve("my wheels"));
    Path fooWheel = wheels.add("foo", "1.0");
    wheels.add("never", "1");
    writeRequirements(
        "foo[x]==1.0 ; python_version > '3'\nnever==1 ; python_version < '3'\n--no-binary :all:\n");

    assertThat(generate("-w", tempDir.resolve("my wheels").toString(), "--format", "PYLOCK"))
        .isEqualTo(ExitCode.OK);

    Path lock = tempDir.resolve("pylock.verified.toml");
    assertThat(lock)
        .content()
        .contains("lock-version = \"1.0\"", "created-by = \"asaman\"", "marker = \"python_version")
        .contains(
            "path = \"my wheels/foo-1.0-py3-none-any.whl\"", "size = " + Files.size(fooWheel));
    assertThat(runUvPipSync(lock, "one").exitCode()).isZero();
    assertThat(tempDir.resolve("one")).isDirectoryRecursivelyContaining("glob:**/foo.py");
    assertThat(tempDir.resolve("one")).isDirectoryNotContaining("glob:**/never.py");
    Files.writeString(
        lock, Files.readString(lock).replaceFirst("sha256 = \"....", "sha256 = \"0000"));
    assertThat(runUvPipSync(lock, "two").output()).contains("Hash mismatch");
  }

  @Test
  void requiresStandardFileNameForPylockOutput() throws IOException {
    TestWheelWriter wheels = new TestWheelWriter(tempDir.resolve("wheels"));
    wheels.add("foo", "1.0");
    writeRequirements("foo==1.0\n");

    assertThatExceptionOfType(AsamanException.class)
        .isThrownBy(
            () -> generate("--format", "PYLOCK", "-o", tempDir.resolve("x.toml").toString()))
        .withMessageContaining("'x.toml' is not a valid name for a pylock.toml");
    assertThat(generate("--format", "PYLOCK", "-o", tempDir.resolve("pylock.x.toml").toString()))
        .isEqualTo(ExitCode.OK);
    assertThat(OutputFormat.PYLOCK.nameFor("pylock.dev.toml"))
        .isEqualTo("pylock.verified-dev.toml");
    assertThat(OutputFormat.REQUIREMENTS.nameFor("uv.lock")).isEqualTo("verified-uv.txt");
    assertThat(OutputFormat.REQUIREMENTS.nameFor("r.in")).isEqualTo("verified-r.in");
  }

  @Test
  void reportsAllOutdatedFilesInCheckMode() throws IOException {
    TestWheelWriter wheels = new TestWheelWriter(tempDir.resolve("wheels"));
    wheels.add("foo", "1.0");
    wheels.add("bar", "1.0");
    Path secondRequirements = tempDir.resolve("second file.txt");
    writeRequirements("foo==1.0\n");
    Files.writeString(secondRequirements, "bar==1.0\n");
    assertThat(generate()).isEqualTo(ExitCode.OK);
    Path generatedFile = tempDir.resolve("verified-r.txt");
    String originalContent = Files.readString(generatedFile);

    assertThat(generate("--check")).isEqualTo(ExitCode.OK);
    // A pre-commit hook may pass the generated file. The command then checks the requirements file
    // that it was generated from.
    assertThat(generate("--check", generatedFile.toString())).isEqualTo(ExitCode.OK);
    assertThatExceptionOfType(AsamanException.class)
        .isThrownBy(() -> generate("--check", "-s", "qux", secondRequirements.toString()))
        .withMessage(
            "%s: the file was not found; run `asaman-generate -w %s -s qux '%s'`",
            tempDir.resolve("verified-second file.txt"),
            tempDir.resolve("wheels"),
            secondRequirements);

    writeRequirements("foo==1.0\nbar==1.0\n");
    assertThatExceptionOfType(AsamanException.class)
        .isThrownBy(() -> generate("--check", secondRequirements.toString()))
        .satisfies(e -> assertThat(ProblemFormatter.lines(e.problem())).hasSize(3))
        .satisfies(e -> assertThat(ExitCode.forProblem(e.problem())).isEqualTo(ExitCode.FAILED));
    assertThat(generatedFile).hasContent(originalContent);
    assertThat(tempDir.resolve("verified-second file.txt")).doesNotExist();
  }

  @Test
  void acceptsMultipleInputFilesOnlyInCheckMode() throws IOException {
    writeRequirements("");
    assertThatExceptionOfType(AsamanException.class)
        .isThrownBy(() -> generate("other.txt"))
        .withMessageContaining("accepts only one requirements file, except with `--check`");
    assertThatExceptionOfType(AsamanException.class)
        .isThrownBy(() -> generate("--check", "-o", "x", "other.txt"))
        .withMessageContaining("`--output` cannot be used when checking several files");
  }

  @Test
  void failsWhenWheelDirectoryIsMissing() throws IOException {
    Path wheel = new TestWheelWriter(tempDir.resolve("wheels")).add("foo", "1.0");
    writeRequirements("foo==1.0\n");
    assertThat(generate()).isEqualTo(ExitCode.OK);
    Files.delete(wheel);
    Files.delete(tempDir.resolve("wheels"));
    assertThatExceptionOfType(AsamanException.class)
        .isThrownBy(() -> generate("--check"))
        .withMessageContaining("wheels: the directory was not found");
  }

  @Test
  void rejectsFileOwnedByOtherUserInSharedDirectory() throws IOException {
    new TestWheelWriter(tempDir.resolve("wheels")).add("foo", "1.0");
    writeRequirements("foo==1.0\n");
    assertThat(generate()).isEqualTo(ExitCode.OK);
    Path generatedFile = tempDir.resolve("verified-r.txt");
    FileOwnerChanger.assignToOtherUser(generatedFile);
    assertThat(generate("--check")).isEqualTo(ExitCode.OK);
    Files.setAttribute(tempDir, "unix:mode", 01777);
    assertThatExceptionOfType(AsamanException.class)
        .isThrownBy(() -> generate("--check"))
        .withMessageContaining(generatedFile + ": refusing to use")
        .withMessageContaining("it belongs to ");
  }

  /// Installs a `pylock.toml` into the `target` directory by running the real `uv pip sync`
  /// offline.
  private ProcessResult runUvPipSync(Path lock, String target) throws Exception {
    Process process =
        new ProcessBuilder(
                TestPrerequisites.findUv().toString(),
                "pip",
                "sync",
                "--no-index",
                "--offline",
                "--no-cache",
                "--no-config",
                "--python",
                "python3",
                "--target",
                tempDir.resolve(target).toString(),
                lock.toString())
            .redirectErrorStream(true)
            .start();
    String output = new String(process.getInputStream().readAllBytes(), UTF_8);
    return new ProcessResult(process.waitFor(), output);
  }

  private void writeRequirements(String content) throws IOException {
    Files.writeString(tempDir.resolve("r.txt"), content);
  }

  /// Runs `asaman-generate` on `r.txt` and returns the exit code. An [AsamanException] is rethrown
  /// instead of printed, so that tests can inspect it.
  private int generate(String... options) {
    return generateFrom("r.txt", options);
  }

  private int generateFrom(String requirements, String... options) {
    ByteArrayOutputStream output = new ByteArrayOutputStream();
    PrintStream stream = new PrintStream(output, true, UTF_8);
    List<String> arguments = new ArrayList<>(List.of("-w", tempDir.resolve("wheels").toString()));
    if (Arrays.asList(options).contains("-w")) {
      arguments.clear();
    }
    arguments.addAll(List.of(options));
    arguments.add(tempDir.resolve(requirements).toString());
    AtomicReference<Exception> thrownException = new AtomicReference<>();
    int exitCode =
        new GenerateCommand()
            .createCommandLine(new Console(System.getenv(), stream, stream))
            .setExecutionExceptionHandler((e, _, _) -> {
              thrownException.set(e);
              return -1;
            })
            .execute(arguments.toArray(String[]::new));
    if (thrownException.get() instanceof AsamanException e) {
      throw e;
    }
    assertThat(thrownException.get()).isNull();
    return exitCode;
  }

  private void assertNoTemporaryFile() throws IOException {
    try (Stream<Path> files = Files.list(tempDir)) {
      assertThat(files.map(file -> file.getFileName().toString()))
          .noneMatch(file -> file.endsWith(".tmp"));
    }
  }

  private static ProcessResult runPython(String... arguments)
      throws IOException, InterruptedException {
    Process process =
        new ProcessBuilder(Stream.concat(Stream.of("python3"), Stream.of(arguments)).toList())
            .redirectErrorStream(true)
            .start();
    String output = new String(process.getInputStream().readAllBytes(), UTF_8);
    return new ProcessResult(process.waitFor(), output);
  }
}
