package org.asaman.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.asaman.cli.SinglePackageIndexFixture.IndexFile;
import org.asaman.formats.evidence.SigningKey;
import org.asaman.testing.CliTestRunner;
import org.asaman.testing.SdistBuilder;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.JsonNode;

final class VerifyWithoutBuildingTest {
  private static final String PURE_VERSION_AND_TAG = "1.0-py3-none-any";

  @TempDir Path tempDir;
  private SinglePackageIndexFixture fixture;

  @BeforeEach
  void setUp() throws IOException {
    fixture = new SinglePackageIndexFixture(tempDir);
  }

  @AfterEach
  void tearDown() {
    fixture.close();
  }

  private Path publishAndPin(IndexFile... files) throws IOException {
    fixture.publish(List.of(files));
    return fixture.writeRequirements("tool==1.0", List.of(files));
  }

  private CliTestRunner.Result verifyExpectingExitCode(
      int exitCode, Object target, String... options) throws IOException {
    CliTestRunner.Result result = fixture.verify(target, options);
    assertThat(result.exitCode()).as(result.out() + result.err()).isEqualTo(exitCode);
    return result;
  }

  private List<String> readResultFields(String jsonPointer) {
    return fixture.readResults().stream().map(wheel -> wheel.at(jsonPointer).asString("")).toList();
  }

  @Test
  void acceptsWheelWhoseFilesAreAllInSdist() throws IOException {
    Path file =
        publishAndPin(
            fixture.sdist,
            fixture.createWheel(PURE_VERSION_AND_TAG, SinglePackageIndexFixture.CLEAN_MODULE));
    verifyExpectingExitCode(0, file, "--quick");
    assertThat(readResultFields("/contents/result")).containsExactly("traced");
    assertThat(readResultFields("/tries")).containsExactly("0");
    List<JsonNode> firstResults = fixture.readResults();
    assertThat(firstResults.getFirst().at("/contents/origins").toString())
        .contains("tool.py", "copied");
    fixture.publish(List.of());
    verifyExpectingExitCode(0, file, "--quick", "--require", "repacked");
    assertThat(fixture.readResults()).isEqualTo(firstResults);
    verifyExpectingExitCode(1, file, "--quick", "--require", "match");
    assertThat(verifyExpectingExitCode(2, file, "--quick", "--sign", "key.pem").err())
        .contains("`--sign` requires a rebuild");
  }

  @ParameterizedTest
  @CsvSource({"unexplained, 0", "differs, 0", "unknown, 1", "traced, 1"})
  void acceptsModifiedWheelThatSettingsExplicitlyAllow(String allowedResult, int exitCode)
      throws IOException {
    Path file =
        publishAndPin(
            fixture.sdist,
            fixture.createWheel(PURE_VERSION_AND_TAG, SinglePackageIndexFixture.TAMPERED_MODULE));
    Files.writeString(
        file.resolveSibling("pyproject.toml"),
        "[tool.asaman.verify]\nallow = [{ package = 'tool==1.0', result = '"
            + allowedResult
            + "', reason = 'read' }]\n");
    verifyExpectingExitCode(exitCode, file, "--quick");
    assertThat(readResultFields("/contents/result")).containsExactly("unexplained");
  }

  @ParameterizedTest
  @CsvSource({
    "any-x86_64_v3, 1, does not read wheel variants",
    "any.other-v3, 1, does not read wheel variants",
    "any-a-b, 1, has an invalid name"
  })
  void reportsWheelWithNonStandardFileName(
      String fileNameSuffix, int exitCode, String expectedMessage) throws IOException {
    IndexFile variant =
        fixture
            .createWheel(PURE_VERSION_AND_TAG, SinglePackageIndexFixture.TAMPERED_MODULE)
            .withName("tool-1.0-py3-none-" + fileNameSuffix + ".whl");
    Path file =
        publishAndPin(
            fixture.sdist,
            fixture.createWheel(PURE_VERSION_AND_TAG, SinglePackageIndexFixture.CLEAN_MODULE),
            variant);
    assertThat(verifyExpectingExitCode(exitCode, file, "--quick").out())
        .contains(expectedMessage, variant.name());
    assertThat(readResultFields("/outcome")).contains("traced");
  }

  @Test
  void acceptsMultilineInlineTableInPyproject() throws IOException {
    SdistBuilder source =
        new SdistBuilder("tool", "1.0").file("tool.py", SinglePackageIndexFixture.CLEAN_MODULE);
    source.file(
        "pyproject.toml",
        source.files().get("pyproject.toml") + "\n[tool.other]\na = {\n b = 1,\n}\n");
    verifyExpectingExitCode(
        0,
        publishAndPin(
            fixture.createSdist(source),
            fixture.createWheel(PURE_VERSION_AND_TAG, SinglePackageIndexFixture.CLEAN_MODULE)),
        "--quick");
  }

  @Test
  void reportsModifiedFileWithoutWaitingForRebuild() throws IOException {
    Path file =
        publishAndPin(
            fixture.sdist,
            fixture.createWheel(PURE_VERSION_AND_TAG, SinglePackageIndexFixture.TAMPERED_MODULE));
    assertThat(verifyExpectingExitCode(1, file).err())
        .containsSubsequence("tool 1.0: the wheel differs from its sdist", "differs tool");
    assertThat(readResultFields("/tries")).containsExactly("1");
    assertThat(verifyExpectingExitCode(1, file, "--quick").out()).contains("unexplained tool");
  }

  @Test
  void checksWindowsWheelsWithAllPlatformsOption() throws IOException {
    IndexFile pureWheel =
        fixture.createWheel(PURE_VERSION_AND_TAG, SinglePackageIndexFixture.CLEAN_MODULE);
    IndexFile windowsWheel =
        fixture.createWheel("1.0-cp39-cp39-win_amd64", SinglePackageIndexFixture.TAMPERED_MODULE);
    List<IndexFile> wheels = List.of(pureWheel, windowsWheel);
    String marker = "os_name == 'nt' and python_version < '3.10'";
    Path unconditional = publishAndPin(fixture.sdist, pureWheel, windowsWheel);
    for (Path file :
        List.of(
            unconditional,
            fixture.writeRequirements("tool==1.0; " + marker, wheels),
            fixture.writeUvLock(wheels, "", marker))) {
      if (file.equals(unconditional)) {
        verifyExpectingExitCode(0, file, "--quick");
      } else {
        assertThat(verifyExpectingExitCode(1, file, "--quick").out())
            .contains("no wheel was verified");
      }
      verifyExpectingExitCode(1, file, "--quick", "--all-platforms");
      assertThat(readResultFields("/contents/result")).containsExactly("unexplained", "traced");
    }
    assertThat(
            verifyExpectingExitCode(
                    0,
                    fixture.writeUvLock(wheels, "", marker),
                    "--quick",
                    "--all-platforms",
                    "--since",
                    fixture.writeUvLock(wheels, "", marker).toString())
                .out())
        .contains("1 package unchanged")
        .doesNotContain("markers");
    assertThat(
            verifyExpectingExitCode(
                    1, fixture.writeUvLock(wheels, "docs", marker), "--quick", "--all-platforms")
                .out())
        .contains("no wheel was verified");
    verifyExpectingExitCode(1, fixture.writeRequirements("tool==1.0", wheels), "--all-platforms");
    assertThat(readResultFields("/tries").stream().map("0"::equals)).containsExactly(true, false);
  }

  @Test
  void detectsMissingWindowsWheelWhenCheckingAllPlatforms() throws IOException {
    IndexFile pureWheel =
        fixture.createWheel(PURE_VERSION_AND_TAG, SinglePackageIndexFixture.CLEAN_MODULE);
    fixture.publish(List.of(fixture.sdist, pureWheel));
    Path lock =
        fixture.writeUvLock(
            List.of(
                pureWheel,
                fixture.createWheel(
                    "1.0-cp39-cp39-win_amd64", SinglePackageIndexFixture.TAMPERED_MODULE)),
            "",
            "os_name != 'nt'");
    verifyExpectingExitCode(0, lock, "--quick");
    verifyExpectingExitCode(1, lock, "--quick", "--all-platforms");
  }

  @Test
  void rejectsLocalWheelThatDiffersFromPublishedWheel() throws IOException {
    IndexFile wheel =
        fixture.createWheel(PURE_VERSION_AND_TAG, SinglePackageIndexFixture.CLEAN_MODULE);
    Path file = Files.write(tempDir.resolve(wheel.name()), wheel.content());
    fixture.publish(List.of(fixture.sdist, wheel));
    verifyExpectingExitCode(0, file, "--quick");
    fixture.publish(
        List.of(
            fixture.sdist,
            fixture.createWheel(PURE_VERSION_AND_TAG, SinglePackageIndexFixture.TAMPERED_MODULE)));
    assertThat(verifyExpectingExitCode(1, file, "--quick").out())
        .contains("is not the published wheel");
  }

  @Test
  void acceptsWheelAlreadyVerifiedByEarlierRebuild() throws IOException {
    Path file =
        publishAndPin(
            fixture.createSdist(new SdistBuilder("tool", "1.0")),
            fixture.createWheel(PURE_VERSION_AND_TAG, SinglePackageIndexFixture.CLEAN_MODULE));
    verifyExpectingExitCode(1, file, "--quick");
    verifyExpectingExitCode(0, file);
    verifyExpectingExitCode(0, file, "--quick");
    assertThat(readResultFields("/contents/result")).containsExactly("unexplained");
  }

  @ParameterizedTest
  @CsvSource({"42, 1, 0", "42, 2, 1", "43, 2, 1"})
  void requiresAttestationsFromEnoughTrustedBuilders(int answer, int quorum, int exitCode)
      throws IOException {
    // The sdist's `tool.py` says `answer = 43`, but a build generates `answer = 42`. So a wheel
    // with 42 matches only the rebuild, and a wheel with 43 matches only the sdist.
    String module = "answer = " + answer + "\n";
    IndexFile sdist =
        fixture.createSdist(new SdistBuilder("tool", "1.0").file("tool.py", "answer = 43\n"));
    List<IndexFile> files = List.of(sdist, fixture.createWheel(PURE_VERSION_AND_TAG, module));
    fixture.publish(files);
    SigningKey key = SigningKey.generate();
    Path privateKeyFile =
        Files.writeString(Files.createTempFile(tempDir, "key", ".pem"), key.toPem(new char[0]));
    Path attestationDirectory = tempDir.resolve("lab");
    verifyExpectingExitCode(
        answer == 42 ? 0 : 1,
        "tool==1.0",
        "--sign",
        privateKeyFile.toString(),
        "--evidence",
        attestationDirectory.toString());
    try (SinglePackageIndexFixture consumerFixture =
        new SinglePackageIndexFixture(Files.createDirectory(tempDir.resolve("other")))) {
      consumerFixture.publish(files);
      Path file = consumerFixture.writeRequirements("tool==1.0", files);
      Files.writeString(
          file.resolveSibling("pyproject.toml"),
          "[tool.asaman.trust]\nquorum = %d\nbuilder = [{ name = 'lab', key = '%s', evidence = '%s' }]\n"
              .formatted(quorum, key.verifyingKey(), attestationDirectory));
      CliTestRunner.Result result = consumerFixture.verify(file, "--quick");
      assertThat(result.exitCode()).as(result.out() + result.err()).isEqualTo(exitCode);
      assertThat(consumerFixture.readResults().getFirst().at("/contents/result").asString())
          .isEqualTo(answer == 42 ? "unexplained" : "traced");
    }
  }
}
