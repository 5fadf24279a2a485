package org.asaman.cli;

import static org.asaman.check.update.HostedPackageFixture.COPY;
import static org.asaman.check.update.HostedPackageFixture.DISALLOWED;
import static org.asaman.check.update.HostedPackageFixture.HOST;
import static org.asaman.check.update.HostedPackageFixture.REAL;
import static org.asaman.check.update.HostedPackageFixture.SILENT;
import static org.asaman.cli.HostedProjectFixture.VERIFIED;
import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.LongStream;
import org.asaman.check.update.HostedPackageFixture.Upload;
import org.asaman.host.git.GitTestCommands;
import org.asaman.testing.CliTestRunner;
import org.asaman.testing.RandomSeed;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Plays an uploader who makes up to three random moves, against a user who accepts nothing.
///
/// A wheel may have the marker only while the real repository's host does not answer, and the check
/// comment must then say so. Pass `-Dgames=N` for a longer run.
final class UploaderPropertyTest {
  private static final List<String> URLS =
      List.of(REAL, REAL, COPY, COPY, SILENT, DISALLOWED, HOST + "stranger/missing", "");

  private enum Move {
    HARMLESS_RELEASE,
    RELEASE_WITH_MARKER,
    REPLACE_LOCKED_FILES,
    DELETE_OLD_SDISTS_AND_RELEASE,
    DELETE_OLD_FILES_AND_RELEASE
  }

  private enum UserAction {
    SYNC,
    SYNC_DURING_OUTAGE,
    SWITCH_BRANCH,
    CLEAN_CACHE,
    DELETE_VERIFIED_FILE
  }

  @TempDir Path directory;
  private final List<Upload> uploads = new ArrayList<>();
  private final List<Object> steps = new ArrayList<>();
  private HostedProjectFixture project;
  private Random random;
  private boolean isOnMain = true;

  static LongStream seeds() {
    return new Random(RandomSeed.VALUE).longs(Integer.getInteger("games", 4));
  }

  @AfterEach
  void tearDown() {
    project.close();
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void installsNoMarkerUnlessTheCheckCommentNamesAnOutage(long seed) throws Exception {
    random = new Random(seed);
    project = new HostedProjectFixture(directory);
    uploads.add(decide("only-binary") ? project.start("--only-binary", "demo") : project.start());
    if (decide("no record")) {
      project.removeRecord();
      project.commit();
    }
    project.git("branch other");
    GitTestCommands.git(project.demo.hostDirectory, "clone", "-q", "team/demo", "stranger/demo");

    for (int remainingMoves = choose(List.of(1, 2, 2, 3, 3, 3));
        remainingMoves > 0;
        remainingMoves--) {
      // The last move always brings the marker.
      move(
          choose(
              List.of(Move.values()).subList(remainingMoves == 1 ? 1 : 0, Move.values().length)));
      act(choose(List.of(UserAction.values())));
      if (remainingMoves > 1) {
        act(
            choose(
                List.of(
                    UserAction.SYNC,
                    UserAction.SYNC,
                    UserAction.SYNC_DURING_OUTAGE,
                    UserAction.SWITCH_BRANCH)));
      }
    }
    act(UserAction.SYNC);
  }

  private <T> T choose(List<T> choices) {
    T choice = choices.get(random.nextInt(choices.size()));
    steps.add(choice);
    return choice;
  }

  private boolean decide(String option) {
    return choose(List.of(option, "-")).equals(option);
  }

  private void move(Move move) throws Exception {
    switch (move) {
      case DELETE_OLD_SDISTS_AND_RELEASE -> uploads.forEach(old -> project.demo.delete(old.sdist));
      case DELETE_OLD_FILES_AND_RELEASE -> uploads.forEach(Upload::delete);
      default -> {}
    }
    Upload upload =
        project.demo.release(
            move == Move.REPLACE_LOCKED_FILES ? uploads.getLast().version : "1." + uploads.size());
    // The maintainers may have tagged this version, as when their release job is poisoned.
    if (move == Move.HARMLESS_RELEASE || (move != Move.REPLACE_LOCKED_FILES && decide("tagged"))) {
      upload.commitTo(REAL);
    }
    if (move == Move.HARMLESS_RELEASE) {
      project.demo.host.git("stranger/demo", "fetch", "-qf", "--tags");
      project.demo.host.git("stranger/demo", "reset", "-q", "--hard", "origin/main");
    } else {
      upload.withMarker().commitTo(COPY);
    }
    upload.naming(choose(URLS));
    switch (choose(List.of("-", "-", "attested", "other URL in the wheel", "recent"))) {
      case "attested" -> upload.attestedBy(COPY);
      case "other URL in the wheel" -> upload.wheelNaming(choose(URLS));
      case "recent" -> upload.recent();
      default -> {}
    }
    uploads.add(upload.upload());
  }

  private void act(UserAction action) throws Exception {
    switch (action) {
      case SYNC, SYNC_DURING_OUTAGE -> sync(action == UserAction.SYNC);
      case SWITCH_BRANCH -> {
        isOnMain = !isOnMain;
        project.git("checkout -qf " + (isOnMain ? "main" : "other"));
      }
      case CLEAN_CACHE -> project.useNewCache();
      case DELETE_VERIFIED_FILE -> Files.deleteIfExists(project.app.resolve(VERIFIED));
    }
  }

  private void sync(boolean hostAnswers) throws Exception {
    project.demo.setHostAnswers(hostAnswers);
    Upload upload = project.lock(uploads.getLast());
    boolean hadMarker = project.hasMarker();
    CliTestRunner.Result result = project.sync();
    String description = steps + "\n" + result;
    if (result.exitCode() != 0) {
      assertThat(project.hasMarker()).as(description).isEqualTo(hadMarker);
      assertThat(result.err()).as(description).contains("error: stopped the");
      return;
    }
    if (project.hasMarker()) {
      assertThat(hostAnswers).as(description).isFalse();
      assertThat(project.read(VERIFIED))
          .as(description)
          .contains(
              "# unchecked: demo " + upload.version + " reason=unreachable repository=" + REAL);
    }
    project.commit();
  }
}
