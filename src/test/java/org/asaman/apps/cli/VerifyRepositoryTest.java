package org.asaman.apps.cli;

import static org.asaman.apps.cli.IndexAndGitRepositoryFixture.URL;
import static org.asaman.apps.cli.IndexAndGitRepositoryFixture.project;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.asaman.formats.evidence.InTotoStatement;
import org.asaman.formats.evidence.SigningKey;
import org.asaman.testing.Commands;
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

final class VerifyRepositoryTest {
  @TempDir Path folder;
  private IndexAndGitRepositoryFixture world;
  private final SdistBuilder release = project("1.0", URL);

  @BeforeEach
  void open() throws IOException {
    world = new IndexAndGitRepositoryFixture(folder);
  }

  @AfterEach
  void close() {
    world.close();
  }

  private String check(int exitCode) throws IOException {
    return world.verify(exitCode, "--quick", "--repository");
  }

  @Test
  void namesTheCommitOnlyWhenAskedAndForgetsAHostThatWasDown() throws Exception {
    world.publish(release);
    assertThat(world.verify(0, "--quick")).doesNotContain("repository");
    assertThat(check(1)).contains("repository-unknown", "could not fetch");
    String commit = world.commit(URL, release, "v1.0");
    world.settings("repository = true");
    for (String format : List.of("text", "markdown", "sarif", "json")) {
      assertThat(world.verify(0, "--quick", "--format", format))
          .contains(URL, commit, "main", "metadata");
    }
    assertThat(world.field("/repository/result")).isEqualTo("verified");
  }

  @Test
  void everyFormatShowsTheLineAndOnlyItsOwnExceptionAcceptsIt() throws Exception {
    world.commit(URL, release, "v1.0");
    world.publish(release.file("tool.py", RepublishableReleaseFixture.MARKED));
    world.settings(
        "allow = [{ package = 'tool==1.0', result = 'differs', reason = 'x' }, { package = 'tool==1.0', result = 'repository-unknown', reason = 'x' }]");
    for (String format : List.of("markdown", "sarif", "json")) {
      assertThat(world.verify(1, "--quick", "--repository", "--format", format))
          .contains("print('not in the source')", URL);
    }
    assertThat(world.field("/decision")).isEqualTo("fails");
    assertThat(world.field("/decisions/wheel")).isEqualTo("passes");
    world.settings(
        "allow = [{ package = 'tool==1.0', result = 'repository-differs', reason = 'read' }]");
    assertThat(check(0)).contains("allowed: tool 1.0: repository-differs (read)");
    world.settings("");
    assertThat(world.verify(0, "--quick", "--repository", "--accept", "--reason", "read"))
        .contains("accepted in");
    world.publish(release.backend("print('more')"));
    check(1);
  }

  @Test
  void anSdistMustHaveTheHermeticLockOfItsCommit() throws Exception {
    world.commit(
        URL, project("1.0", URL).file("pyproject.build.toml", "spec = 'python=3.11'\n"), "v1.0");
    world.publish(release);
    assertThat(check(1)).contains("repository-differs", "pyproject.build.toml");
  }

  @Test
  void generatedPathsAcceptOnlyWhatTheyName() throws Exception {
    world.commit(URL, release, "v1.0");
    world.publish(release.file("backend/table.py", "print('table')\n"));
    check(1);
    world.settings(
        "allow = [{ package = 'tool', result = 'generated', paths = ['backend/*.py'], reason = 'tables' }]");
    assertThat(check(0)).contains("0 of 1 release verified", "generated (tables)");
    world.publish(release.backend("print('more')"));
    assertThat(check(1)).contains("backend/own.py").doesNotContain("table.py");
  }

  @ParameterizedTest
  @ValueSource(strings = {"--quick", "--rebuild"})
  void aWheelWithoutAnSdistIsComparedWithTheCommit(String depth) throws Exception {
    world.commit(URL, release, "v1.0");
    world.settings("repositories.Tool = 'hosts/code.test/team/tool'");
    world.releases.publish(
        List.of(world.releases.wheel("1.0-py3-none-any", RepublishableReleaseFixture.HONEST)));
    assertThat(world.verify(0, depth, "--repository"))
        .contains("the commit explains the wheel", "named by the settings");
    world.verify(1, depth);
    world.verify(1, depth, "--repository", "--require", "match");
    world.releases.publish(
        List.of(world.releases.wheel("1.0-py3-none-any", RepublishableReleaseFixture.MARKED)));
    assertThat(world.verify(1, depth, "--repository")).contains("repository-differs", "print(");
  }

  @Test
  void aWheelWithABuildRecordIsComparedByItsSdist() throws Exception {
    world.commit(URL, release, "v1.0");
    RepublishableReleaseFixture.Upload sdist =
        world.releases.sdist(release.backend("print('more')"));
    world.releases.publish(List.of(sdist));
    Path wheels = folder.resolve("wheels");
    assertThat(
            world
                .releases
                .commands
                .run(
                    "build",
                    world.releases.requirements("tool==1.0", List.of(sdist)).toString(),
                    "--python",
                    world.releases.python,
                    "-o",
                    wheels.toString())
                .exitCode())
        .isZero();
    world.verify(1, wheels.toString(), "--repository");
    JsonNode built = world.releases.results().getLast();
    assertThat(built.path("result").asString()).isEqualTo("match");
    assertThat(built.at("/repository/summary").asString()).contains("print('more')");
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void evidenceHoldsTheOutcomeAndApprovesOnlyAVerifiedRelease(boolean honest) throws Exception {
    String commit = world.commit(URL, release, "v1.0");
    world.publish(honest ? release : release.backend("print('more')"));
    SigningKey key = SigningKey.generate();
    Path secret =
        Files.writeString(Files.createTempFile(folder, "key", ".pem"), key.toPem(new char[0]));
    Path archive = folder.resolve("evidence.zip");
    Commands.Result run =
        world.releases.commands.run(
            "evidence",
            world.requirements().toString(),
            "--repository",
            "--python",
            world.releases.python,
            "--sign",
            secret.toString(),
            "-o",
            archive.toString());
    assertThat(run.exitCode()).as(run.out() + run.err()).isEqualTo(honest ? 0 : 1);
    String word = honest ? "verified" : "differs";
    try (var zip = java.nio.file.FileSystems.newFileSystem(archive)) {
      JsonNode component =
          JsonMapper.shared()
              .readTree(Files.readString(zip.getPath("bom.cdx.json")))
              .at("/components/0");
      assertThat(component.path("properties").toString()).contains(word, commit);
      assertThat(component.has("pedigree")).isEqualTo(honest);
      Path statements = zip.getPath("evidence/tool/1.0/tool-1.0-py3-none-any.whl");
      String end = key.verifyingKey().shortId() + InTotoStatement.SUFFIX;
      assertThat(
              InTotoStatement.readVerified(
                      Files.readAllBytes(statements.resolve("rebuild-" + end)), key.verifyingKey())
                  .predicate()
                  .at("/runDetails/byproducts/0/annotations/repository")
                  .toString())
          .contains(word, commit);
      assertThat(Files.exists(statements.resolve("summary-" + end))).isEqualTo(honest);
    }
  }

  @Test
  void sinceListsLoosenedSettings() throws Exception {
    world.publish(release);
    Files.writeString(
        folder.resolve("pyproject.toml"),
        "[tool.asaman.verify]\nrepository = true\nallow = [{ package = 'tool', result = 'unknown', reason = 'x' }]");
    world.git(".", "init");
    world.git(".", "add", "pyproject.toml", "requirements.txt");
    world.git(".", "commit", "-m", "Start");
    world.settings(
        "repositories.tool = 'https://me:secret@code.test/a/b'\nallow = [{ package = 'tool', result = 'generated', paths = ['*.c'], reason = 'x' }]");
    assertThat(world.verify(0, "--quick", "--since", "HEAD"))
        .contains(
            "repository turned off",
            "new code host: code.test",
            "other repository for tool: https://code.test/a/b",
            "generated, [*.c]")
        .doesNotContain("secret");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "repositories.tool = 'helper::x' | use a folder",
        "repositories.'a b' = 'x' | a b",
        "allow = [{ package = 'tool', result = 'generated', reason = 'x' }] | list the generated files",
        "allow = [{ package = 'tool', result = 'generated', paths = ['**'], reason = 'x' }] | accepts any file"
      })
  void refusesBadSettings(String line, String message) throws IOException {
    world.settings(line);
    Commands.Result run = world.releases.verify(world.requirements(), "--quick");
    assertThat(run.exitCode()).isEqualTo(2);
    assertThat(run.err()).contains("pyproject.toml:3", message);
  }

  @Test
  void aStrayFileFailsOnceTheWheelInstallsIt() throws Exception {
    world.commit(URL, release, "v1.0");
    world.publish(release.file("tests/table.json", "marker\n"));
    check(0);
    world.releases.publish(
        List.of(
            world.releases.sdist(release),
            world.releases.wheel(
                "1.0-py3-none-any",
                Map.of("tool.py", RepublishableReleaseFixture.HONEST, "data.json", "marker\n"))));
    assertThat(check(1)).contains("repository-differs", "tests/table.json");
  }
}
