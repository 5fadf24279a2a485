package org.asaman.cli;

import static org.asaman.cli.IndexAndGitRepositoryFixture.REPOSITORY_URL;
import static org.asaman.cli.IndexAndGitRepositoryFixture.createProject;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.asaman.formats.evidence.InTotoStatement;
import org.asaman.formats.evidence.SigningKey;
import org.asaman.testing.CliTestRunner;
import org.asaman.testing.SdistBuilder;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

final class VerifyAgainstGitRepositoryTest {
  @TempDir Path tempDir;
  private IndexAndGitRepositoryFixture fixture;
  private final SdistBuilder release = createProject("1.0", REPOSITORY_URL);

  @BeforeEach
  void setUp() throws IOException {
    fixture = new IndexAndGitRepositoryFixture(tempDir);
  }

  @AfterEach
  void tearDown() {
    fixture.close();
  }

  private String verifyAgainstRepository(int exitCode) throws IOException {
    return fixture.verifyExpectingExitCode(exitCode, "--quick", "--repository");
  }

  @Test
  void reportsSourceCommitOnceRepositoryBecomesReachable() throws Exception {
    fixture.publish(release);
    assertThat(fixture.verifyExpectingExitCode(0, "--quick")).doesNotContain("repository");
    assertThat(verifyAgainstRepository(1)).contains("repository-unknown", "could not fetch");
    String commit = fixture.commitAndTag(REPOSITORY_URL, release, "v1.0");
    fixture.writeSettings("repository = true");
    for (String format : List.of("text", "markdown", "sarif", "json")) {
      assertThat(fixture.verifyExpectingExitCode(0, "--quick", "--format", format))
          .contains(REPOSITORY_URL, commit, "main", "metadata");
    }
    assertThat(fixture.readResultField("/repository/result")).isEqualTo("verified");
  }

  @Test
  void rejectsSdistThatDiffersFromCommit() throws Exception {
    fixture.commitAndTag(REPOSITORY_URL, release, "v1.0");
    fixture.publish(release.file("tool.py", SinglePackageIndexFixture.TAMPERED_MODULE));
    fixture.writeSettings(
        "allow = [{ package = 'tool==1.0', result = 'differs', reason = 'x' }, { package = 'tool==1.0', result = 'repository-unknown', reason = 'x' }]");
    for (String format : List.of("markdown", "sarif", "json")) {
      assertThat(fixture.verifyExpectingExitCode(1, "--quick", "--repository", "--format", format))
          .contains("print('not in the source')", REPOSITORY_URL);
    }
    assertThat(fixture.readResultField("/decision")).isEqualTo("fails");
    assertThat(fixture.readResultField("/decisions/wheel")).isEqualTo("passes");
    fixture.writeSettings(
        "allow = [{ package = 'tool==1.0', result = 'repository-differs', reason = 'read' }]");
    assertThat(verifyAgainstRepository(0)).contains("allowed: tool 1.0: repository-differs (read)");
    fixture.writeSettings("");
    assertThat(
            fixture.verifyExpectingExitCode(
                0, "--quick", "--repository", "--accept", "--reason", "read"))
        .contains("accepted in");
    fixture.publish(release.appendToBackend("print('more')"));
    verifyAgainstRepository(1);
  }

  @Test
  void rejectsSdistThatOmitsCommittedLockFile() throws Exception {
    fixture.commitAndTag(
        REPOSITORY_URL,
        createProject("1.0", REPOSITORY_URL).file("pyproject.build.toml", "spec = 'python=3.11'\n"),
        "v1.0");
    fixture.publish(release);
    assertThat(verifyAgainstRepository(1)).contains("repository-differs", "pyproject.build.toml");
  }

  @Test
  void reportsModifiedFileEvenIfDeclaredAsGenerated() throws Exception {
    fixture.commitAndTag(REPOSITORY_URL, release, "v1.0");
    fixture.publish(release.file("backend/table.py", "print('table')\n"));
    verifyAgainstRepository(1);
    fixture.writeSettings(
        "allow = [{ package = 'tool', result = 'generated', paths = ['backend/*.py'], reason = 'tables' }]");
    assertThat(verifyAgainstRepository(0))
        .contains("0 of 1 release verified", "generated (tables)");
    fixture.publish(release.appendToBackend("print('more')"));
    assertThat(verifyAgainstRepository(1)).contains("backend/own.py").doesNotContain("table.py");
  }

  @ParameterizedTest
  @ValueSource(strings = {"--quick", "--rebuild"})
  void comparesWheelWithCommitWhenSdistIsMissing(String modeOption) throws Exception {
    fixture.commitAndTag(REPOSITORY_URL, release, "v1.0");
    fixture.writeSettings("repositories.Tool = 'hosts/code.test/team/tool'");
    fixture.releaseFixture.publish(
        List.of(
            fixture.releaseFixture.createWheel(
                "1.0-py3-none-any", SinglePackageIndexFixture.CLEAN_MODULE)));
    assertThat(
            CliTestRunner.unwrapLines(
                fixture.verifyExpectingExitCode(0, modeOption, "--repository")))
        .contains("the commit explains the wheel", "named by the settings");
    fixture.verifyExpectingExitCode(1, modeOption);
    fixture.verifyExpectingExitCode(1, modeOption, "--repository", "--require", "match");
    fixture.releaseFixture.publish(
        List.of(
            fixture.releaseFixture.createWheel(
                "1.0-py3-none-any", SinglePackageIndexFixture.TAMPERED_MODULE)));
    assertThat(fixture.verifyExpectingExitCode(1, modeOption, "--repository"))
        .contains("repository-differs", "print(");
  }

  @Test
  void detectsLocalWheelBuiltFromTamperedSdist() throws Exception {
    fixture.commitAndTag(REPOSITORY_URL, release, "v1.0");
    SinglePackageIndexFixture.IndexFile sdist =
        fixture.releaseFixture.createSdist(release.appendToBackend("print('more')"));
    fixture.releaseFixture.publish(List.of(sdist));
    Path wheels = tempDir.resolve("wheels");
    assertThat(
            fixture
                .releaseFixture
                .cliRunner
                .run(
                    "build",
                    fixture
                        .releaseFixture
                        .writeRequirements("tool==1.0", List.of(sdist))
                        .toString(),
                    "--python",
                    fixture.releaseFixture.pythonPath,
                    "-o",
                    wheels.toString())
                .exitCode())
        .isZero();
    fixture.verifyExpectingExitCode(1, wheels.toString(), "--repository");
    JsonNode builtWheelResult = fixture.releaseFixture.readResults().getLast();
    assertThat(builtWheelResult.path("result").asString()).isEqualTo("match");
    assertThat(builtWheelResult.at("/repository/summary").asString()).contains("print('more')");
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void attestsSuccessOnlyIfSdistMatchesCommit(boolean matchesCommit) throws Exception {
    String commit = fixture.commitAndTag(REPOSITORY_URL, release, "v1.0");
    fixture.publish(matchesCommit ? release : release.appendToBackend("print('more')"));
    SigningKey key = SigningKey.generate();
    Path privateKeyFile =
        Files.writeString(Files.createTempFile(tempDir, "key", ".pem"), key.toPem(new char[0]));
    Path archive = tempDir.resolve("evidence.zip");
    CliTestRunner.Result result =
        fixture.releaseFixture.cliRunner.run(
            "evidence",
            fixture.requirementsFile().toString(),
            "--repository",
            "--python",
            fixture.releaseFixture.pythonPath,
            "--sign",
            privateKeyFile.toString(),
            "-o",
            archive.toString());
    assertThat(result.exitCode()).as(result.out() + result.err()).isEqualTo(matchesCommit ? 0 : 1);
    String expectedStatus = matchesCommit ? "verified" : "differs";
    try (var zip = java.nio.file.FileSystems.newFileSystem(archive)) {
      JsonNode component =
          JsonMapper.shared()
              .readTree(Files.readString(zip.getPath("bom.cdx.json")))
              .at("/components/0");
      assertThat(component.path("properties").toString()).contains(expectedStatus, commit);
      assertThat(component.has("pedigree")).isEqualTo(matchesCommit);
      Path statements = zip.getPath("evidence/tool/1.0/tool-1.0-py3-none-any.whl");
      String fileNameSuffix = key.verifyingKey().shortId() + InTotoStatement.SUFFIX;
      assertThat(
              InTotoStatement.readVerified(
                      Files.readAllBytes(statements.resolve("rebuild-" + fileNameSuffix)),
                      key.verifyingKey())
                  .predicate()
                  .at("/runDetails/byproducts/0/annotations/repository")
                  .toString())
          .contains(expectedStatus, commit);
      assertThat(Files.exists(statements.resolve("summary-" + fileNameSuffix)))
          .isEqualTo(matchesCommit);
    }
  }

  @Test
  void reportsSettingChangesThatWeakenVerification() throws Exception {
    fixture.publish(release);
    Files.writeString(
        tempDir.resolve("pyproject.toml"),
        "[tool.asaman.verify]\nrepository = true\nallow = [{ package = 'tool', result = 'unknown', reason = 'x' }]");
    fixture.runGit(".", "init");
    fixture.runGit(".", "add", "pyproject.toml", "requirements.txt");
    fixture.runGit(".", "commit", "-m", "Start");
    fixture.writeSettings(
        "repositories.tool = 'https://me:secret@code.test/a/b'\nallow = [{ package = 'tool', result = 'generated', paths = ['*.c'], reason = 'x' }]");
    assertThat(
            CliTestRunner.unwrapLines(
                fixture.verifyExpectingExitCode(0, "--quick", "--since", "HEAD")))
        .contains(
            "repository turned off",
            "new code host: code.test",
            "changed repository for tool: https://code.test/a/b",
            "generated, [*.c]")
        .doesNotContain("secret");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "repositories.tool = 'helper::x' | expected a directory",
        "repositories.'a b' = 'x' | a b",
        "allow = [{ package = 'tool', result = 'generated', reason = 'x' }] | list the generated files",
        "allow = [{ package = 'tool', result = 'generated', paths = ['**'], reason = 'x' }] | matches every file"
      })
  void rejectsInvalidRepositorySettings(String line, String message) throws IOException {
    fixture.writeSettings(line);
    CliTestRunner.Result result =
        fixture.releaseFixture.verify(fixture.requirementsFile(), "--quick");
    assertThat(result.exitCode()).isEqualTo(2);
    assertThat(result.err()).contains("pyproject.toml:3", message);
  }

  @Test
  void rejectsUncommittedFileThatEndsUpInWheel() throws Exception {
    fixture.commitAndTag(REPOSITORY_URL, release, "v1.0");
    fixture.publish(release.file("tests/table.json", "marker\n"));
    verifyAgainstRepository(0);
    fixture.releaseFixture.publish(
        List.of(
            fixture.releaseFixture.createSdist(release),
            fixture.releaseFixture.createWheel(
                "1.0-py3-none-any",
                Map.of(
                    "tool.py", SinglePackageIndexFixture.CLEAN_MODULE, "data.json", "marker\n"))));
    assertThat(verifyAgainstRepository(1)).contains("repository-differs", "tests/table.json");
  }
}
