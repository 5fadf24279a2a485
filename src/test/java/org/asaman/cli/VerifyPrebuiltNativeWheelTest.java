package org.asaman.cli;

import static org.asaman.cli.SyncedProjectFixture.assertExitCode;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.asaman.formats.archive.ZipArchive;
import org.asaman.sync.verifiedfile.TestWheelWriter;
import org.asaman.testing.CliTestRunner;
import org.asaman.testing.SdistBuilder;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests the verification of native wheels that a project downloads instead of building
/// (`only-binary`). By default, asaman compares such wheels with their sdists without compiling
/// them.
final class VerifyPrebuiltNativeWheelTest {
  private static final String WHEEL_FILE_NAME = "fast-1.0-py3-none-manylinux2014_x86_64.whl";
  private static final String FAKE_ELF_CONTENT = "\177ELF" + "\0".repeat(100);
  private static final Map<String, String> PACKAGE_FILES =
      Map.of(
          "fast_core/__init__.py",
          "VALUE = 1\n",
          "fast_core/api.h",
          "int old;\n",
          "fast_core/roots.pem",
          "trusted\n",
          "fast_core/run",
          "#!python\n");

  @TempDir Path tempDir;
  private LockAndBuildCommandFixture fixture;

  @AfterEach
  void tearDown() {
    fixture.close();
  }

  /// Adds a wheel to the fake index, and runs `asaman sync` to download it.
  ///
  /// @param changedFiles the files to add or replace in the wheel, as content by path
  private CliTestRunner.Result publishAndSync(Map<String, String> changedFiles, String... options)
      throws IOException {
    fixture = new LockAndBuildCommandFixture(tempDir);
    // The fake index has no setuptools, so any attempt to build this sdist fails.
    SdistBuilder source =
        new SdistBuilder("fast", "1.0")
            .file("fast.py", "# " + WHEEL_FILE_NAME + "\n")
            .file(
                "pyproject.toml",
                """
                [build-system]
                requires = ["setuptools"]
                build-backend = "setuptools.build_meta"
                [project]
                name = "fast"
                version = "1.0"
                [tool.setuptools]
                py-modules = ["fast"]
                packages = ["fast_core"]
                package-data = { fast_core = ["*"] }
                """);
    PACKAGE_FILES.forEach(source::file);
    Map<String, String> files = new HashMap<>(PACKAGE_FILES);
    files.put("fast_core/_speed.so", FAKE_ELF_CONTENT);
    files.putAll(changedFiles);
    Path sdist = source.write(tempDir);
    Path wheel = new TestWheelWriter(tempDir).add(WHEEL_FILE_NAME, "fast", "1.0", "", files);
    for (Path file : List.of(sdist, wheel)) {
      fixture.index.add(
          "fast",
          file.getFileName().toString(),
          LockAndBuildCommandFixture.readBytes(file),
          Map.of("upload-time", LockAndBuildCommandFixture.SDIST_UPLOAD_TIME));
    }
    fixture.writeFile(
        "app/requirements.txt", SyncedProjectFixture.formatPinnedRequirement("fast", sdist, wheel));
    fixture.writeFile(
        "app/asaman.toml",
        "[sync.\"requirements.txt\"]\nhermetic = false\nonly-binary = ['fast']\n");
    return fixture.run(
        Stream.concat(
                Stream.of("sync", tempDir.resolve("app").toString(), "--no-install"),
                Stream.of(options))
            .toArray(String[]::new));
  }

  private CliTestRunner.Result verify(String option) {
    return fixture.run("verify", tempDir.resolve("app/wheels").toString(), "--tries=1", option);
  }

  @Test
  void doesNotRecompileNativeCodeByDefault() throws IOException {
    assertExitCode(
        0,
        publishAndSync(
            Map.of(
                "fast.libs/libssl-0123abcd.so.3",
                FAKE_ELF_CONTENT,
                "fast_ext.abi3.so",
                FAKE_ELF_CONTENT,
                "fast-1.0.data/scripts/fast",
                FAKE_ELF_CONTENT,
                "fast_core/api.h",
                "int newer;\n",
                "fast_core/table.npz",
                "data")));
    assertThat(
            assertExitCode(
                0, verify("-v"), "without a build", "not proven, only checked by hash: fast 1.0"))
        .doesNotContain("unexplained");
    Path archive = tempDir.resolve("evidence.zip");
    assertExitCode(
        0,
        fixture.run(
            "evidence", tempDir.resolve("app/wheels").toString(), "-o", archive.toString()));
    assertThat(ZipArchive.listFileNames(archive).orElseThrow())
        .contains("wheels/" + WHEEL_FILE_NAME, "sources/fast-1.0.tar.gz");
    for (String option : List.of("--strict", "--require=compiled", "--machine-code")) {
      assertExitCode(1, verify(option), "failed to install the build dependencies");
    }
  }

  @Test
  void rejectsWheelWithInjectedFiles() throws IOException {
    Map<String, String> changedFiles = new HashMap<>();
    Stream.of(
            "fast_core/__init__.py",
            "fast_core/added.py",
            "fast_core/text.so",
            "fast_core/roots.pem",
            "certifi/cacert.pem",
            "start.pth")
        .forEach(path -> changedFiles.put(path, "import marker\n"));
    Stream.of(
            "sitecustomize.so",
            "_virtualenv.so",
            "numpy.libs/libopenblas.so",
            "fast_core/binary.py",
            "fast_core/run",
            "other/__init__.so",
            "fast-1.0.data/scripts/pytest")
        .forEach(path -> changedFiles.put(path, FAKE_ELF_CONTENT));
    assertExitCode(
        0,
        publishAndSync(changedFiles, "--accept", "--reason=test"),
        "added " + changedFiles.size() + " accepted findings");
    Files.delete(tempDir.resolve("app/asaman-accepted.toml"));
    assertExitCode(
        1,
        verify("-v"),
        "(and " + (changedFiles.size() - 1) + " more files)",
        "run:\n  asaman verify fast==1.0");
  }
}
