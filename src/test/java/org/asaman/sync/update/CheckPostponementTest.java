package org.asaman.sync.update;

import static org.asaman.sync.StoredProjectFixture.VERIFIED_FILE;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.asaman.formats.requirements.Release;
import org.asaman.host.git.GitTestCommands;
import org.asaman.sync.StoredProjectFixture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests which code hosts a project counts as reached. A sync postpones no check while one of those
/// is down.
final class CheckPostponementTest {
  private static final Release UPDATE = Release.parse("web==2.0");
  private static final String REPOSITORY = " repository=https://code.example/team/web";
  private static final String COMMIT = " commit=" + "1".repeat(40);

  @TempDir static Path cache;
  private StoredProjectFixture project;

  @BeforeEach
  void copyProject(@TempDir Path directory) throws IOException {
    project = new StoredProjectFixture(directory, cache);
  }

  @AfterEach
  void closeProject() {
    project.close();
  }

  private Optional<Set<String>> findReachedHosts(Release release, String... comments)
      throws Exception {
    for (String comment : comments) {
      project.append(VERIFIED_FILE, "    # " + comment + "\n");
    }
    return new CheckPostponement(
            new ReleaseHistory(project.plan().project(), project.engine.store(), List::of))
        .findReachedHosts(release);
  }

  @Test
  void countsTheHostOfACheckedCommit() throws Exception {
    assertThat(findReachedHosts(UPDATE, "checked: web 1.0" + REPOSITORY + COMMIT))
        .contains(Set.of("code.example"));
  }

  @ParameterizedTest
  @ValueSource(strings = {"first-sync", "unreachable", "skipped", "no-commit"})
  void countsNoHostThatACommentOnlyNames(String reason) throws Exception {
    assertThat(findReachedHosts(UPDATE, "unchecked: web 1.0 reason=" + reason + REPOSITORY))
        .contains(Set.of());
  }

  @Test
  void countsTheHostOfTheReleaseBeforeAPendingOne() throws Exception {
    assertThat(
            findReachedHosts(
                UPDATE,
                "unchecked: web 1.0 reason=unreachable repository=https://other.example/team/web",
                "previous: web 0.9" + REPOSITORY + COMMIT + " wheel=" + "2".repeat(64)))
        .contains(Set.of("code.example"));
  }

  @Test
  void neverPostponesAReleaseThatTheVerifiedFileCallsStopped() throws Exception {
    assertThat(findReachedHosts(Release.parse("web==1.0"), "unchecked: web 1.0 reason=stopped"))
        .isEmpty();
    assertThat(findReachedHosts(UPDATE)).contains(Set.of());
  }

  @Test
  void neverPostponesAnUpdateThatASyncStoppedInThisClone() throws Exception {
    GitTestCommands.git(project.root, "init", "-q");
    new StoppedUpdates(project.plan().project()).add(UPDATE);

    assertThat(findReachedHosts(UPDATE)).isEmpty();
    assertThat(findReachedHosts(Release.parse("web==2.1"))).contains(Set.of());
  }
}
