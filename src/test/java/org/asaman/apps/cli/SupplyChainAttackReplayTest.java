package org.asaman.apps.cli;

import static org.asaman.apps.cli.IndexAndGitRepositoryFixture.URL;
import static org.asaman.apps.cli.IndexAndGitRepositoryFixture.project;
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

/// Replays how real projects were taken over, with a harmless marker.
final class SupplyChainAttackReplayTest {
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

  private static final String MARKER = "print('not in the source')";

  private void onlyTheRepositoryShows(String... cause) throws IOException {
    world.verify(0, "--quick");
    assertThat(world.verify(1, "--quick", "--repository")).contains(cause);
    assertThat(world.field("/repository/result")).isEqualTo("differs");
  }

  @Test
  void aReleaseWithoutATag() throws Exception {
    world.commit(URL, release, "v0.9");
    world.publish(release.file("tool.py", RepublishableReleaseFixture.MARKED));
    onlyTheRepositoryShows("no tag", "tool.py", MARKER);
  }

  @Test
  void aCleanTagWithAChangedSdist() throws Exception {
    String commit = world.commit(URL, release, "v1.0");
    world.publish(release.file("tool.py", RepublishableReleaseFixture.MARKED));
    onlyTheRepositoryShows("tool.py", MARKER, commit);
  }

  @Test
  void aTagOnNoBranch() throws Exception {
    world.commit(URL, project("0.9", URL), "v0.9");
    world.commit(URL, release.file("tool.py", RepublishableReleaseFixture.MARKED), "v1.0");
    world.git(URL, "reset", "--hard", "v0.9");
    world.publish(release);
    onlyTheRepositoryShows("on no branch");
  }

  @Test
  void codeInAVersionFile() throws Exception {
    world.commit(URL, release, "v1.0");
    world.publish(release.file("_version.py", "__version__ = '1.0'\n" + MARKER + "\n"));
    onlyTheRepositoryShows("_version.py", MARKER);
  }

  @Test
  void aChangedBuildScript() throws Exception {
    world.commit(URL, release, "v1.0");
    world.publish(release.backend(MARKER));
    onlyTheRepositoryShows("backend/own.py", MARKER);
  }

  @ParameterizedTest
  @ValueSource(strings = {"pyproject.toml", "PKG-INFO"})
  void anAddedDependency(String file) throws Exception {
    release.file(
        "pyproject.toml",
        release.files().get("pyproject.toml") + "[project]\nname = 'tool'\nversion = '1.0'\n");
    world.commit(URL, release, "v1.0");
    release.file(
        file,
        release.files().get(file)
            + (file.equals("PKG-INFO")
                ? "Requires-Dist: added-marker\n"
                : "dependencies = ['added-marker']\n"));
    world.releases.publish(List.of(world.releases.sdist(release)));
    onlyTheRepositoryShows(file, "added-marker");
  }

  @Test
  void anotherRepositoryInTheMetadata() throws Exception {
    String other = "https://code.test/other/tool";
    SdistBuilder earlier = project("0.9", URL);
    SdistBuilder moved = project("1.0", other).file("tool.py", RepublishableReleaseFixture.MARKED);
    world.commit(URL, earlier, "v0.9");
    world.git(other, "clone", URL, ".");
    world.commit(other, moved, "v1.0");
    world.publish(earlier, moved);
    onlyTheRepositoryShows("another repository", URL, other);
  }
}
