package org.asaman.cli;

import static org.asaman.cli.SyncedProjectFixture.assertExitCode;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.asaman.sync.verifiedfile.TestWheelWriter;
import org.asaman.testing.CliTestRunner;
import org.asaman.testing.SdistBuilder;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests `asaman verify wheels` on a pure published wheel (`only-binary`) whose sdist does not
/// build, and that the sync gives the same answer.
final class VerifyUnbuildablePublishedWheelTest {
  private static final String WHEEL_FILE_NAME = "plain-1.0-py3-none-any.whl";

  @TempDir Path tempDir;
  private LockAndBuildCommandFixture fixture;

  @AfterEach
  void tearDown() {
    fixture.close();
  }

  /// The index has no setuptools, so every build of this sdist fails.
  private void publish(Map<String, String> addedFiles) throws IOException {
    Path sdist =
        new SdistBuilder("plain", "1.0")
            .file("plain.py", "# " + WHEEL_FILE_NAME + "\n")
            .file(
                "pyproject.toml",
"""
[build-system]
requires = ["setuptools"]
build-backend = "setuptools.build_meta"
[project]
name = "plain"
version = "1.0"
[tool.setuptools]
py-modules = ["plain"]
""")
            .write(tempDir);
    publish(sdist, addedFiles);
  }

  private void publish(Path sdist, Map<String, String> addedFiles) throws IOException {
    fixture = new LockAndBuildCommandFixture(tempDir);
    Path wheel = new TestWheelWriter(tempDir).add(WHEEL_FILE_NAME, "plain", "1.0", "", addedFiles);
    for (Path file : List.of(sdist, wheel)) {
      fixture.index.add(
          "plain",
          file.getFileName().toString(),
          LockAndBuildCommandFixture.readBytes(file),
          Map.of("upload-time", LockAndBuildCommandFixture.SDIST_UPLOAD_TIME));
    }
    fixture.writeFile(
        "app/requirements.txt",
        SyncedProjectFixture.formatPinnedRequirement("plain", sdist, wheel));
    fixture.writeFile("app/asaman.toml", "[sync.\"requirements.txt\"]\nhermetic = false\n");
  }

  private CliTestRunner.Result sync(String... options) {
    return run(
        List.of("sync", tempDir.resolve("app").toString(), "--no-install", "--only-binary=plain"),
        options);
  }

  private CliTestRunner.Result verify(String... options) {
    return run(List.of("verify", tempDir.resolve("app/wheels").toString(), "--tries=1"), options);
  }

  private CliTestRunner.Result run(List<String> command, String... options) {
    return fixture.run(Stream.concat(command.stream(), Stream.of(options)).toArray(String[]::new));
  }

  @Test
  void passesAsTracedUnlessMoreIsRequired() throws IOException {
    publish(Map.of());
    assertExitCode(0, sync());

    assertExitCode(
        0,
        verify("-v"),
        "1 of 1 wheel traced",
        "does not build here (`-v` says why): plain 1.0",
        "setuptools");
    for (String option : List.of("--strict", "--require=compiled", "--machine-code")) {
      assertExitCode(1, verify(option), "failed to install the build dependencies");
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"tools/extra.py", "lib/plain/extra.py"})
  void failsIfOnlyABuildCouldShowThatAModuleIsCopied(String original) throws IOException {
    Path sdist =
        new SdistBuilder("plain", "1.0")
            .file("plain.py", "# " + WHEEL_FILE_NAME + "\n")
            .file("plain/__init__.py", "")
            .file(original, "MARKER = 1\n")
            .file(
                "pyproject.toml",
                "[build-system]\nrequires = ['absent']\nbuild-backend = 'absent'\n")
            .write(tempDir);
    publish(sdist, Map.of("plain/__init__.py", "", "plain/extra.py", "MARKER = 1\n"));

    assertExitCode(0, sync());
    assertExitCode(
        1,
        verify(),
        "whether " + original + " belongs in the wheel",
        "failed to install the build dependencies");
  }

  @Test
  void failsWithoutReviewedHash() throws IOException {
    publish(Map.of());
    fixture.writeFile("app/requirements.txt", "plain==1.0\n");

    assertExitCode(0, sync("--no-hash"));
    assertExitCode(1, verify(), "failed to install the build dependencies");
  }

  @Test
  void failsOnUnreadableSdistUntilItIsAllowed() throws IOException {
    publish(Files.writeString(tempDir.resolve("plain-1.0.tar.gz"), "not an archive"), Map.of());
    assertExitCode(1, sync(), "to let it pass unverified", "result = \"unknown\"");

    Files.writeString(
        tempDir.resolve("app/asaman.toml"),
        "[verify]\nallow = [{ package = 'plain==1.0', result = 'unknown', reason = 'damaged' }]\n",
        StandardOpenOption.APPEND);
    assertExitCode(0, sync());
    assertExitCode(0, verify(), "allowed: plain 1.0");
  }

  @Test
  void failsOnAddedCodeUntilItIsAccepted() throws IOException {
    publish(Map.of("extra.py", "import marker\n"));
    assertExitCode(
        1,
        sync(),
        "extra.py is not in the source distribution",
        "--accept --reason",
        "asaman sync --no-binary plain");
    assertThat(tempDir.resolve("app/wheels/" + WHEEL_FILE_NAME)).doesNotExist();
    assertExitCode(0, sync("--accept", "--reason=reviewed"));
    assertExitCode(0, verify());

    Files.delete(tempDir.resolve("app/asaman-accepted.toml"));

    assertThat(
            assertExitCode(1, verify(), "extra.py is not in the source distribution", "app/wheels"))
        .contains("--accept")
        .doesNotContain("--quick", "if a rebuild explains it");
    assertExitCode(0, verify("--accept", "--reason=reviewed"));
  }
}
