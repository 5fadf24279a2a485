package org.asaman.cli;

import static org.asaman.cli.IndexAndGitRepositoryFixture.REPOSITORY_URL;
import static org.asaman.cli.IndexAndGitRepositoryFixture.createProject;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.asaman.testing.SdistBuilder;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Replays techniques from real supply chain attacks with a harmless payload, and checks that
/// `asaman verify --repository` detects each one.
final class SupplyChainAttackReplayTest {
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

  private static final String INJECTED_CODE = "print('not in the source')";

  private void assertOnlyRepositoryCheckFails(String... expectedMessages) throws IOException {
    fixture.verifyExpectingExitCode(0, "--quick");
    assertRepositoryCheckFails(expectedMessages);
  }

  private void assertRepositoryCheckFails(String... expectedMessages) throws IOException {
    assertThat(fixture.verifyExpectingExitCode(1, "--quick", "--repository"))
        .contains(expectedMessages);
    assertThat(fixture.readResultField("/repository/result")).isEqualTo("differs");
  }

  @Test
  void detectsTamperedReleaseWithoutGitTag() throws Exception {
    fixture.commitAndTag(REPOSITORY_URL, release, "v0.9");
    fixture.publish(release.file("tool.py", SinglePackageIndexFixture.TAMPERED_MODULE));
    assertOnlyRepositoryCheckFails("no tag", "tool.py", INJECTED_CODE);
  }

  @Test
  void detectsSdistThatDiffersFromTaggedCommit() throws Exception {
    String commit = fixture.commitAndTag(REPOSITORY_URL, release, "v1.0");
    fixture.publish(release.file("tool.py", SinglePackageIndexFixture.TAMPERED_MODULE));
    assertOnlyRepositoryCheckFails("tool.py", INJECTED_CODE, commit);
  }

  @Test
  void detectsTaggedCommitThatIsOnNoBranch() throws Exception {
    fixture.commitAndTag(REPOSITORY_URL, createProject("0.9", REPOSITORY_URL), "v0.9");
    fixture.commitAndTag(
        REPOSITORY_URL, release.file("tool.py", SinglePackageIndexFixture.TAMPERED_MODULE), "v1.0");
    fixture.runGit(REPOSITORY_URL, "reset", "--hard", "v0.9");
    fixture.publish(release);
    assertOnlyRepositoryCheckFails("on no branch");
  }

  @Test
  void detectsCodeInjectedIntoVersionFile() throws Exception {
    fixture.commitAndTag(REPOSITORY_URL, release, "v1.0");
    fixture.publish(release.file("_version.py", "__version__ = '1.0'\n" + INJECTED_CODE + "\n"));
    assertOnlyRepositoryCheckFails("_version.py", INJECTED_CODE);
  }

  @Test
  void detectsCodeInjectedIntoBuildScript() throws Exception {
    fixture.commitAndTag(REPOSITORY_URL, release, "v1.0");
    fixture.publish(release.appendToBackend(INJECTED_CODE));
    assertOnlyRepositoryCheckFails("backend/own.py", INJECTED_CODE);
  }

  @ParameterizedTest
  @ValueSource(strings = {"pyproject.toml", "PKG-INFO"})
  void detectsDependencyInjectedIntoSdist(String file) throws Exception {
    release.file(
        "pyproject.toml",
        release.files().get("pyproject.toml") + "[project]\nname = 'tool'\nversion = '1.0'\n");
    fixture.commitAndTag(REPOSITORY_URL, release, "v1.0");
    release.file(
        file,
        release.files().get(file)
            + (file.equals("PKG-INFO")
                ? "Requires-Dist: added-marker\n"
                : "dependencies = ['added-marker']\n"));
    fixture.releaseFixture.publish(List.of(fixture.releaseFixture.createSdist(release)));
    assertThat(fixture.verifyExpectingExitCode(1, "--quick")).contains("no wheel was verified");
    assertRepositoryCheckFails(file, "added-marker");
  }

  @Test
  void detectsRepositoryUrlChangedSincePreviousRelease() throws Exception {
    String forkUrl = "https://code.test/other/tool";
    SdistBuilder previousRelease = createProject("0.9", REPOSITORY_URL);
    SdistBuilder forkedRelease =
        createProject("1.0", forkUrl).file("tool.py", SinglePackageIndexFixture.TAMPERED_MODULE);
    fixture.commitAndTag(REPOSITORY_URL, previousRelease, "v0.9");
    fixture.runGit(forkUrl, "clone", REPOSITORY_URL, ".");
    fixture.commitAndTag(forkUrl, forkedRelease, "v1.0");
    fixture.publish(previousRelease, forkedRelease);
    assertOnlyRepositoryCheckFails("another repository", REPOSITORY_URL, forkUrl);
  }
}
