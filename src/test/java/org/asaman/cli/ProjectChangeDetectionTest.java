package org.asaman.cli;

import static org.asaman.cli.SyncedProjectFixture.assertExitCode;

import java.nio.file.Path;
import java.util.Optional;
import java.util.function.UnaryOperator;
import org.asaman.testing.CliTestRunner;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests how asaman detects changes to a project, either since a Git revision (`verify --since`) or
/// since the previous `asaman sync`.
final class ProjectChangeDetectionTest {
  private static SyncedProjectFixture fixture;

  @BeforeAll
  static void setUp(@TempDir Path tempDir) throws Exception {
    fixture = new SyncedProjectFixture(tempDir);
  }

  @AfterEach
  void reset() throws Exception {
    fixture.runShell(
        "git for-each-ref --format='delete %(refname)' | grep -vE ' refs/(tags/honest|heads/main)$' | git update-ref --stdin");
    fixture.reset();
  }

  @AfterAll
  static void tearDown() {
    fixture.close();
  }

  /// Simulates a pull request by adding an empty commit on top of `origin/trunk`. Returns the hash
  /// of the base commit.
  private static String commitOnTopOfBase() throws Exception {
    fixture.runShell(
        "git config core.warnAmbiguousRefs false; git rev-parse HEAD > ../base;"
            + " git update-ref refs/remotes/origin/trunk HEAD; git branch stable; git commit -q --allow-empty -m change");
    return fixture.read("../base").strip();
  }

  @ParameterizedTest
  @CsvSource({
    "tags/origin/trunk, origin/trunk",
    "heads/origin/trunk, origin/trunk",
    "origin/trunk, origin/trunk",
    "tags/origin/trunk, origin/trunk~1",
    "tags/origin/trunk, origin/trunk^",
    "tags/origin/trunk, HEAD...origin/trunk",
    "tags/origin/unfetched, origin/unfetched",
    "tags/origin, origin",
    "tags/upstream/main, upstream/main",
    "tags/trunk, trunk",
    "tags/stable, stable",
    "tags/HEAD, HEAD",
    "tags/FETCH_HEAD, FETCH_HEAD",
    "tags/refs/remotes/origin/trunk, refs/remotes/origin/trunk",
    "tags/refs/heads/gone, refs/heads/gone",
    "tags/SHORT, SHORT",
    "heads/FULL, FULL",
    "tags/v1-1-gSHORT, v1-1-gSHORT",
    "tags/abcdef01, abcdef01"
  })
  void rejectsAmbiguousGitRevision(String ref, String revision) throws Exception {
    String baseCommit = commitOnTopOfBase();
    UnaryOperator<String> expandHashPlaceholders =
        text -> text.replace("FULL", baseCommit).replace("SHORT", baseCommit.substring(0, 6));
    fixture.runShell("git update-ref refs/" + expandHashPlaceholders.apply(ref) + " HEAD");
    assertExitCode(
        2,
        fixture.verify("--since", expandHashPlaceholders.apply(revision)),
        "is ambiguous",
        "refs/" + expandHashPlaceholders.apply(ref));
  }

  @ParameterizedTest
  @ValueSource(strings = {"refs/remotes/origin/trunk", "stable", "20240131", "HEAD~1", "@^"})
  void printsCommitThatGitRevisionResolvesTo(String revision) throws Exception {
    String baseCommit = commitOnTopOfBase();
    fixture.runShell("git tag origin/trunk; git tag stable HEAD~; git tag 20240131 HEAD~");
    assertExitCode(0, fixture.verify("--since", revision), "comparing with commit " + baseCommit);
  }

  @Test
  void detectsChangedEnvVariableUsedInRequirementsFile() throws Exception {
    fixture.runShell(
        "mv requirements.txt all.txt; grep -v ^other all.txt > few.txt; echo '-r ${PINS}.txt' > requirements.txt");
    assertExitCode(0, syncLocked("all"));
    assertExitCode(0, syncLocked("all"));
    assertExitCode(1, syncLocked("few"), "other");
  }

  private static CliTestRunner.Result syncLocked(String includedFileStem) {
    return new CliTestRunner(
            fixture.buildFixture.directory,
            Optional.of(fixture.buildFixture.index),
            (variables, out, err, arguments) -> {
              variables.put("PINS", includedFileStem);
              return PublishedWheelFixture.runAsaman(variables, out, err, arguments);
            })
        .run("sync", fixture.projectDir.toString(), "--locked", "--no-install");
  }
}
