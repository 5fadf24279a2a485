package org.asaman.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;
import org.asaman.testing.CliTestRunner;
import org.asaman.testing.SdistBuilder;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests how a build compares its wheel's contents with those of the published wheel.
final class PublishedWheelContentTest {
  private static final String METADATA = "Metadata-Version: 2.1\nName: demo\nVersion: 1.0\n";

  @TempDir Path tempDir;

  @Test
  void warnsAboutLostEntryPointsRequirementsAndVersion() throws IOException {
    Map<String, String> published = new LinkedHashMap<>();
    published.put("demo-1.0.dist-info/METADATA", METADATA + "Requires-Dist: idna>=3\n");
    published.put("demo-1.0.dist-info/entry_points.txt", "[pytest11]\ndemo = demo\n");
    published.put("demo.py", "__version__ = '1.0'\n");

    CliTestRunner.Result result =
        build(
            new SdistBuilder("demo", "1.0").file("module.py", "__version__ = '1.0.dev0'\n"),
            published);

    assertThat(result.exitCode()).isZero();
    assertThat(result.err())
        .containsSubsequence(
            "demo 1.0: reports another version: only the published wheel has 1.0 in demo.py",
            "lacks the entry point [pytest11] demo = demo",
            "lacks the requirement idna>=3");
  }

  @Test
  void comparesListsOfFilesIfPublishedWheelIsMalformed() throws IOException {
    CliTestRunner.Result result =
        build(
            new SdistBuilder("demo", "1.0"),
            Map.of(
                "../outside.txt", "",
                "demo.py", "answer = 41\n",
                "demo-1.0.dist-info/entry_points.txt", "[pytest11]\ndemo = demo\n"));

    assertThat(result.err())
        .contains(
            "only in part", "changes demo.py", "lacks the entry point [pytest11] demo = demo");
  }

  @Test
  void doesNotImportCodeThatTheSdistHas() throws IOException {
    CliTestRunner.Result result =
        build(
            new SdistBuilder("demo", "1.0").file("module.py", "1 / 0\n"),
            Map.of("demo.py", "1 / 0\r\n", "demo-1.0.dist-info/METADATA", METADATA));

    assertThat(result.exitCode()).isZero();
    assertThat(result.err()).doesNotContain("ZeroDivisionError", "published wheel");
  }

  @Test
  void importsCodeThatMatchesNeitherSdistNorPublishedWheel() throws IOException {
    CliTestRunner.Result result =
        build(
            new SdistBuilder("demo", "1.0")
                .appendToBackend("open('module.py', 'w').write('1 / 0')"),
            Map.of("demo.py", "answer = 42\n"));

    assertThat(result.err()).contains("import demo fails: ZeroDivisionError");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          ``                           | answer = 42              | changes demo.py
          def f(:                      | answer = 42              | demo.py is not valid Python
          __version__  = '0' # for 1.0 | __version__  = '1.0'     | reports another version
          VERSION = (0, 0, 0)          | VERSION = (1, 0, 0)      | reports another version
          version: str = '1.0-dev0'    | version: str = '1.00'    | reports another version
          """)
  void reportsBrokenGeneratedModule(String built, String published, String expectedMessage)
      throws IOException {
    CliTestRunner.Result result =
        build(
            new SdistBuilder("demo", "1.0")
                .appendToBackend("open('module.py', 'w').write(\"" + built + "\")"),
            Map.of("demo.py", published));

    assertThat(result.err()).contains(expectedMessage);
  }

  @Test
  void warnsOfSkippedProgramIfNoWheelIsPublished() {
    SdistBuilder sdist =
        new SdistBuilder("demo", "1.0")
            .appendToBackend("print('msgfmt not found, skipping translations')");
    try (LockAndBuildCommandFixture fixture = new LockAndBuildCommandFixture(tempDir)) {
      fixture.writeRequirements(fixture.publishSdist(sdist, "demo", "1.0"));

      assertThat(fixture.build().err()).contains("did not find the program msgfmt");
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "demo.py", "_fast.abi3.so"})
  void quotesTheErrorOfOptionalExtensionOnce(String publishedFile) throws IOException {
    SdistBuilder sdist =
        new SdistBuilder("demo", "1.0")
            .file("fast.c", "#include <absent.h>\n")
            .appendToBackend("import os; os.system('cc -c fast.c')");
    try (LockAndBuildCommandFixture fixture = new LockAndBuildCommandFixture(tempDir)) {
      fixture.writeRequirements(fixture.publishSdist(sdist, "demo", "1.0"));
      CliTestRunner.Result result =
          publishedFile.isEmpty() ? fixture.build() : build(sdist, Map.of(publishedFile, ""));
      assertThat(result.exitCode()).isZero();
      assertThat(result.err())
          .containsSubsequence("warning:", "an optional extension module failed to compile")
          .containsOnlyOnce("| fast.c:1:10: fatal error: absent.h");
    }
  }

  @Test
  void namesTheVariableThatTurnsMissingSpeedupsOn() throws IOException {
    SdistBuilder sdist =
        new SdistBuilder("demo", "1.0").file("setup.py", "os.getenv('DEMO_USE_MYPYC')\n");
    assertThat(build(sdist, Map.of("demo.abi3.so", "")).err())
        .contains(
            "only if DEMO_USE_MYPYC is set",
            "DEMO_USE_MYPYC = \"1\"",
            "extra-build-requires = [\"mypy\"]");
  }

  @Test
  void refusesWheelThatItsPythonCannotInstall() throws IOException {
    SdistBuilder sdist = new SdistBuilder("demo", "1.0");
    sdist.file("backend/own.py", sdist.files().get("backend/own.py").replace("py3-", "py2-"));

    CliTestRunner.Result result = build(sdist, Map.of("demo.py", "answer = 42\n"));

    assertThat(result.exitCode()).isOne();
    assertThat(result.err())
        .contains("cannot install demo-1.0-py2-none-any.whl", "--only-binary demo");
    assertThat(tempDir.resolve("wheels/demo-1.0-py2-none-any.whl")).doesNotExist();
  }

  private CliTestRunner.Result build(SdistBuilder sdist, Map<String, String> publishedFiles)
      throws IOException {
    ByteArrayOutputStream wheel = new ByteArrayOutputStream();
    try (ZipOutputStream zip = new ZipOutputStream(wheel)) {
      for (var file : publishedFiles.entrySet()) {
        zip.putNextEntry(new ZipEntry(file.getKey()));
        zip.write(file.getValue().getBytes(UTF_8));
      }
    }
    try (LockAndBuildCommandFixture fixture = new LockAndBuildCommandFixture(tempDir)) {
      fixture.writeRequirements(fixture.publishSdist(sdist, "demo", "1.0"));
      fixture.index.add("demo", "demo-1.0-py3-none-any.whl", wheel.toByteArray());
      return fixture.build();
    }
  }
}
