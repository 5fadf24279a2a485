package org.asaman.apps.cli;

import static org.asaman.apps.cli.SyncedProjectFixture.ends;

import java.nio.file.Path;
import java.util.Optional;
import java.util.function.UnaryOperator;
import org.asaman.testing.Commands;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// The revision of `--since` and the result of the last sync are checked before they are trusted.
final class BaselineAndLastSyncValidationTest {
  private static SyncedProjectFixture world;

  @BeforeAll
  static void open(@TempDir Path folder) throws Exception {
    world = new SyncedProjectFixture(folder);
  }

  @AfterEach
  void reset() throws Exception {
    world.shell(
        "git for-each-ref --format='delete %(refname)' | grep -vE ' refs/(tags/honest|heads/main)$' | git update-ref --stdin");
    world.reset();
  }

  @AfterAll
  static void close() {
    world.close();
  }

  /// Adds a commit to the trusted one, and returns the hash of the trusted one.
  private static String propose() throws Exception {
    world.shell(
        "git config core.warnAmbiguousRefs false; git rev-parse HEAD > ../base;"
            + " git update-ref refs/remotes/origin/trunk HEAD; git branch stable; git commit -q --allow-empty -m change");
    return world.read("../base").strip();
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
  void sinceRefusesAnAmbiguousName(String ref, String since) throws Exception {
    String base = propose();
    UnaryOperator<String> withHash =
        text -> text.replace("FULL", base).replace("SHORT", base.substring(0, 6));
    world.shell("git update-ref refs/" + withHash.apply(ref) + " HEAD");
    ends(
        2,
        world.verify("--since", withHash.apply(since)),
        "is ambiguous",
        "refs/" + withHash.apply(ref));
  }

  @ParameterizedTest
  @ValueSource(strings = {"refs/remotes/origin/trunk", "stable", "20240131", "HEAD~1", "@^"})
  void sincePrintsTheCommitOfANameWithOneMeaning(String since) throws Exception {
    String base = propose();
    world.shell("git tag origin/trunk; git tag stable HEAD~; git tag 20240131 HEAD~");
    ends(0, world.verify("--since", since), "comparing with commit " + base);
  }

  @Test
  void aSyncNoticesAVariableOfTheRequirementsFile() throws Exception {
    world.shell(
        "mv requirements.txt all.txt; grep -v ^other all.txt > few.txt; echo '-r ${PINS}.txt' > requirements.txt");
    ends(0, syncLocked("all"));
    ends(0, syncLocked("all"));
    ends(1, syncLocked("few"), "other");
  }

  private static Commands.Result syncLocked(String pins) {
    return new Commands(
            world.files.folder,
            Optional.of(world.files.index),
            (variables, out, err, arguments) -> {
              variables.put("PINS", pins);
              return PublishedWheelFixture.program(variables, out, err, arguments);
            })
        .run("sync", world.app.toString(), "--locked", "--no-install");
  }
}
