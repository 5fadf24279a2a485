package org.asaman.cli;

import static org.asaman.check.update.HostedPackageFixture.COPY;
import static org.asaman.check.update.HostedPackageFixture.REAL;
import static org.asaman.cli.HostedProjectFixture.SETTINGS;
import static org.asaman.cli.HostedProjectFixture.VERIFIED;
import static org.asaman.cli.SyncedProjectFixture.assertExitCode;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.Map;
import org.asaman.check.update.HostedPackageFixture;
import org.asaman.check.update.HostedPackageFixture.Upload;
import org.asaman.testing.FakeIndex;
import org.asaman.testing.SdistBuilder;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests the check comments of the verified file: what a sync writes, and what later runs make of
/// them.
final class CheckCommentsTest {
  private static final String FOUND = "MARKER = 1";
  private static final String WRONG_COMMENT = "does not say what its update check found";
  private static final String UNCONFIRMED = "cannot confirm what";
  private static final String UPDATE_TOTALS = "\\d updates?: ";
  private static final String BUILD_LOCK = "requirements.build.toml";
  private static final String APPEND_VERSION =
      "build = build_wheel\ndef build_wheel(*arguments, **options):\n  open('module.py', 'a').write('# ' + VERSION)\n  return build(*arguments, **options)\n";

  @TempDir Path directory;
  private HostedProjectFixture project;
  private HostedPackageFixture demo;

  @BeforeEach
  void setUp() throws Exception {
    project = new HostedProjectFixture(directory);
    demo = project.demo;
  }

  @AfterEach
  void tearDown() {
    project.close();
  }

  private Upload lockMarker(String version) throws Exception {
    return project.lock(demo.release(version).commitTo(REAL).withMarker().upload());
  }

  @Test
  void commentsOnEachReleaseAndConfirmsEachChangedComment() throws Exception {
    Upload old = project.start();
    assertThat(project.read(VERIFIED))
        .endsWith(
            "    # unchecked: demo 1.0 reason=first-sync repository=%s sdist=%s\n"
                .formatted(REAL, old.hashes().getFirst().hex()));
    assertThat(demo.host.requests).isEmpty();
    project.replace(VERIFIED, REAL, COPY);
    assertExitCode(1, project.verifyChange(), WRONG_COMMENT);
    project.git("checkout .");

    Upload update = project.lock(demo.publish("1.1"));
    assertExitCode(0, project.sync());
    String comment =
        "# checked: demo 1.1 repository=%s commit=%s sdist=%s"
            .formatted(REAL, update.commit, update.hashes().getFirst().hex());
    assertThat(project.read(VERIFIED)).endsWith(comment + "\n");
    assertThat(assertExitCode(0, project.verifyChange())).doesNotContain("review");
    project.replace(VERIFIED, update.commit, old.commit);
    assertExitCode(1, project.verifyChange(), WRONG_COMMENT, comment);
    project.replace(VERIFIED, old.commit, update.commit);
    demo.setHostAnswers(false);
    assertExitCode(1, project.verifyChange(), UNCONFIRMED);

    project.commit();
    project.useNewCache();
    demo.host.requests.clear();
    assertExitCode(0, project.sync());
    assertExitCode(0, project.verify("--since", "HEAD", "--strict"));
    assertThat(assertExitCode(0, project.sync("--locked"))).doesNotContain("unchecked");
    assertThat(demo.host.requests).isEmpty();
    project.git("diff --exit-code");

    project.git("revert --no-commit HEAD");
    assertExitCode(1, project.verifyChange(), UNCONFIRMED);
    demo.setHostAnswers(true);
    assertExitCode(0, project.verifyChange(), "1 passed");
  }

  @Test
  void everyLaterRunRetriesAgainstTheLastCheckedRelease() throws Exception {
    Upload old = project.start();
    String verified = project.read(VERIFIED);
    lockMarker("1.1");
    project.syncDuringOutage();
    project.commit();
    lockMarker("1.2");
    project.syncDuringOutage();
    assertThat(project.read(VERIFIED))
        .contains("# unchecked: demo 1.2 reason=unreachable", "# previous: demo 1.0 ");
    project.commit();
    project.useNewCache();

    assertExitCode(0, project.sync("--locked"), "still unchecked: demo 1.2");
    assertExitCode(1, project.verify(), FOUND);
    assertExitCode(1, project.verifyChange(), FOUND);
    project.removeRecord();
    assertExitCode(1, project.sync(), FOUND, "1.0 -> ");
    project.useNewCache();
    demo.setHostAnswers(false);
    assertExitCode(1, project.sync(), "could not fetch the repository");
    project.git("checkout .");
    assertExitCode(1, project.verifyChange(), "could not fetch the repository");

    project.lock(old);
    assertExitCode(0, project.sync());
    assertThat(project.read(VERIFIED)).isEqualTo(verified);
  }

  @Test
  void syncFailsDuringAnOutageOnceTheProjectHasACheckedReleaseFromTheHost() throws Exception {
    project.start();
    project.lock(demo.publish("1.1"));
    assertExitCode(0, project.sync(), "1 passed");
    project.commit();
    lockMarker("1.2");
    demo.setHostAnswers(false);
    project.useNewCache();
    Files.delete(project.app.resolve(VERIFIED));

    assertExitCode(
        1, project.sync("--accept", "--reason", "hurry"), "could not fetch the repository");
    assertThat(project.hasMarker()).isFalse();
  }

  @Test
  void acceptingAStopDuringAnOutageLeavesThePostponedCheckInForce() throws Exception {
    project.start();
    project.lock(
        demo.release("1.1")
            .append("module.py", "import os\nos.system('true')\n")
            .commitTo(REAL)
            .withMarker()
            .upload());
    demo.setHostAnswers(false);
    assertExitCode(0, project.sync("--accept", "--reason", "harmless"), "added 1 accepted finding");

    demo.setHostAnswers(true);
    assertExitCode(1, project.sync(), FOUND);
  }

  @Test
  void pullRequestCannotEditOrDropAPendingComment() throws Exception {
    project.start();
    project.lock(demo.publish("1.1"));
    project.syncDuringOutage();
    String verified = project.read(VERIFIED);
    assertExitCode(0, project.verifyChange(), "1 passed");
    project.replace(VERIFIED, "first-sync repository=\\S+", "first-sync");
    assertExitCode(1, project.verifyChange(), UNCONFIRMED);

    project.removeRecord();
    assertExitCode(1, project.verifyChange(), WRONG_COMMENT);
    demo.setHostAnswers(false);
    assertExitCode(1, project.verifyChange(), UNCONFIRMED, "could not fetch the repository");

    demo.setHostAnswers(true);
    project.write(VERIFIED, verified);
    assertExitCode(0, project.sync(), "1 passed");
    assertThat(project.read(VERIFIED)).contains("# checked: demo 1.1").doesNotContain("previous");
  }

  @Test
  void retryFindsTheDeletedOldWheelInGit() throws Exception {
    Upload old =
        project.lock(
            demo.release("1.0").commitTo(REAL).append("backend/own.py", APPEND_VERSION).upload());
    assertExitCode(0, project.sync());
    project.commit();
    project.lock(
        demo.release("1.1").commitTo(REAL).append("backend/own.py", APPEND_VERSION).upload());
    project.syncDuringOutage();
    project.commit();
    old.delete();
    project.useNewCache();

    // Without the old commit, nothing shows that the old wheel's file is still the right one.
    assertExitCode(1, project.sync(), "1.0 -> 1.1  +2 -2");
  }

  @Test
  void acceptedMoveStopsOnlyOnceAndIsShownToTheReviewer() throws Exception {
    project.start();
    project.lock(demo.release("1.1").commitTo(COPY).naming(COPY).upload());
    assertExitCode(1, project.sync(), "1.0 names " + REAL);
    assertExitCode(0, project.sync("--accept", "--reason", "announced"));
    assertExitCode(0, project.verifyChange(), "newly accepted for demo", "announced");

    project.lock(demo.release("1.2").commitTo(COPY).naming(COPY).upload());
    assertExitCode(0, project.sync(), "1 passed");
  }

  @Test
  void remembersUpdateWhileTheCheckIsTurnedOff() throws Exception {
    project.start();
    lockMarker("1.1");
    project.replace(
        SETTINGS, "check-updates = true", "check-updates = false\nonly-binary = ['demo']");
    assertExitCode(0, project.sync());
    assertThat(project.verifyChange().out())
        .contains("check-updates turned off", "new option: --only-binary=demo");
    assertThat(assertExitCode(0, project.sync("--locked"))).doesNotContain("unchecked");
    project.commit();

    project.replace(SETTINGS, "check-updates = false", "check-updates = true");
    assertExitCode(1, project.sync(), FOUND);
  }

  @Test
  void asksGitForADeletedOrRenamedRecord() throws Exception {
    project.start();
    lockMarker("1.1");
    project.git("rm -qr wheels " + VERIFIED + " " + BUILD_LOCK);
    project.git("mv requirements.txt prod.txt");
    project.replace(SETTINGS, "requirements.txt", "prod.txt");
    assertExitCode(1, project.sync(), FOUND);

    project.git("mv prod.txt requirements.txt");
    project.git("checkout HEAD " + SETTINGS);
    project.commit();
    assertExitCode(1, project.sync("-v"), FOUND);
  }

  @ParameterizedTest
  @ValueSource(strings = {"demo", ":none:"})
  void changedPinIsNoFirstSync(String onlyBinary) throws Exception {
    project.lock(demo.publish("1.0"));
    assertExitCode(0, project.sync("--only-binary", onlyBinary));
    assertExitCode(0, project.sync());
    Files.delete(project.app.resolve(VERIFIED));
    assertExitCode(0, project.sync());
    assertThat(demo.host.requests).isEmpty();
    Files.delete(project.app.resolve(VERIFIED));
    lockMarker("1.1");

    assertExitCode(1, project.sync(), FOUND);
  }

  @Test
  void verificationTakesTheAgeOfAReleaseFromTheIndex() throws Exception {
    project.commit();
    Upload upload = lockMarker("1.0");
    assertExitCode(0, project.sync());
    assertThat(assertExitCode(0, project.verifyChange())).doesNotContainPattern(UPDATE_TOTALS);

    upload.recent().upload();
    assertExitCode(1, project.verifyChange(), FOUND);
    demo.setHostAnswers(false);
    assertExitCode(1, project.verifyChange(), UNCONFIRMED);
  }

  @Test
  void projectWithoutCheckCommentsKeepsItsBytesButNoPinMakesAnSdistKnown() throws Exception {
    project.start();
    project.removeRecord();
    project.commit();
    assertExitCode(0, project.sync());
    project.git("diff --exit-code");
    assertExitCode(0, project.verifyChange(), "1 wheel unchanged");
    assertExitCode(0, project.sync("--source-date-epoch", "1600000000"));
    assertThat(demo.host.requests).isEmpty();
    project.commit();

    project.lock(demo.release("1.0").withMarker().upload());
    assertExitCode(
        0, project.run(List.of("lock", project.app.resolve("requirements.txt").toString())));
    project.commit();
    assertExitCode(1, project.sync("-v"), FOUND);
  }

  @Test
  void checksEachNewWheelOfAnSdistThatDiffersFromItsCommit() throws Exception {
    project.start();
    String script =
        "if os.environ['SOURCE_DATE_EPOCH'] == '1600000000': open('module.py', 'a').write('MARKER = 1')\n";
    project.lock(demo.release("1.1").commitTo(REAL).append("backend/own.py", script).upload());
    assertExitCode(0, project.sync(), "1 passed");
    project.commit();
    assertThat(assertExitCode(0, project.sync())).doesNotContainPattern(UPDATE_TOTALS);
    project.replace(VERIFIED, " scope=wheels", "");
    assertExitCode(1, project.verifyChange(), WRONG_COMMENT);
    project.removeRecord();
    assertExitCode(1, project.verifyChange(), WRONG_COMMENT);
    project.git("checkout .");

    assertExitCode(1, project.sync("--source-date-epoch", "1600000000"), FOUND);
  }

  @Test
  void publishedWheelDoesNotVouchForABuildOfItsSdist() throws Exception {
    project.lock(
        demo.release("1.0")
            .commitTo(REAL)
            .append("backend/own.py", "open('module.py', 'a').write('MARKER = 1')\n")
            .upload());
    assertExitCode(0, project.sync("--only-binary", "demo"));

    assertExitCode(1, project.sync("--only-binary", ":none:"), FOUND);
  }

  @Test
  void firstSyncSavesTheRepositoryOfAnEarlierRelease() throws Exception {
    Upload earlier = demo.publish("0.9");
    project.lock(demo.release("1.0").naming("").upload());
    assertExitCode(0, project.sync());
    earlier.delete();
    project.lock(demo.release("1.1").commitTo(REAL).naming("").withMarker().upload());

    assertExitCode(1, project.sync(), FOUND);
  }

  @Test
  void confirmsTheRepositoryOfAPendingNewPackage() throws Exception {
    project.commit();
    Upload first = project.lock(demo.release("1.0").commitTo(REAL).lastWeek().upload());
    project.syncDuringOutage();
    assertExitCode(0, project.verifyChange());
    project.replace(VERIFIED, REAL, COPY);
    assertExitCode(1, project.verifyChange(), UNCONFIRMED);

    project.replace(VERIFIED, COPY, REAL);
    first.delete();
    project.lock(demo.release("1.1").commitTo(COPY).naming(COPY).upload());
    assertExitCode(1, project.sync(), "does not name " + REAL);
  }

  @Test
  void firstRepositoryCanBeNamedOrReverted() throws Exception {
    project.lock(demo.release("1.0").commitTo(REAL).naming("").upload());
    assertExitCode(0, project.sync());
    project.commit();
    project.lock(demo.publish("1.1"));
    assertExitCode(0, project.sync(), "1 unchecked");
    project.write(
        SETTINGS, project.read(SETTINGS) + "[verify.repositories]\ndemo = '" + REAL + "'\n");
    assertExitCode(0, project.verifyChange(), "1 passed", "changed repository for demo");
    String verified = project.read(VERIFIED);
    project.replace(VERIFIED, " sdist=.*", "");
    demo.setHostAnswers(false);
    assertExitCode(1, project.verifyChange(), UNCONFIRMED);
    demo.setHostAnswers(true);
    project.write(VERIFIED, verified);
    project.replace(VERIFIED, "unchecked: .* sdist", "checked: demo 1.1 sdist");
    assertExitCode(1, project.verifyChange(), WRONG_COMMENT);
    project.write(VERIFIED, verified);

    project.git("checkout " + SETTINGS);
    project.commit();
    project.git("revert --no-commit HEAD");
    assertExitCode(0, project.verifyChange(), "1 unchecked");
  }

  @Test
  void takesTheOldReleaseFromAnotherLockFile() throws Exception {
    project.start().delete();
    project.lock(demo.release("1.1").commitTo(COPY).naming(COPY).upload());
    project.write("dev.txt", project.read("requirements.txt"));
    project.git("checkout .");
    project.write(SETTINGS, project.read(SETTINGS) + "[sync.'dev.txt']\nhermetic = false\n");

    assertExitCode(
        1,
        project.run(List.of("sync", project.app.resolve("dev.txt").toString(), "--no-install")),
        "1.0 names " + REAL);
  }

  @Test
  void movedProjectGetsNoFirstSync() throws Exception {
    project.start();
    lockMarker("1.1");
    Path moved = Files.createDirectory(project.app.resolve("moved"));
    project.git("rm -qr wheels " + VERIFIED + " " + BUILD_LOCK);
    for (String name : List.of(SETTINGS, "requirements.txt")) {
      Files.move(project.app.resolve(name), moved.resolve(name));
    }

    assertExitCode(1, project.run(List.of("sync", moved.toString(), "--no-install")), FOUND);
  }

  @Test
  void oldWheelForAnotherPlatformExcusesNothing() throws Exception {
    Upload foreign = demo.release("1.0").withMarker().wheelFor("py2-none-any").upload();
    Upload old = project.lock(demo.publish("1.0"));
    project.replace("requirements.txt", "\n", " --hash=" + foreign.hashes().getLast() + "\n");
    project.commit();
    demo.delete(old.wheel);
    lockMarker("1.1");

    assertExitCode(
        1,
        project.run(
            List.of(
                "verify",
                project.app.resolve("requirements.txt").toString(),
                "--quick",
                "--since",
                "HEAD")),
        "not in the commit: " + FOUND);
  }

  @Test
  void deletingAPendingReleaseDoesNotEndItsCheck() throws Exception {
    project.start();
    project.removeRecord();
    project.commit();
    Upload update = lockMarker("1.1");
    project.syncDuringOutage();
    update.delete();
    project.useNewCache();

    assertExitCode(1, project.sync(), "stopped the update", "could not read the release");
    assertExitCode(0, project.sync("--accept", "--reason", "reviewed"));
    assertThat(project.read(VERIFIED)).contains("demo 1.1 reason=unreadable repository=" + REAL);
  }

  @Test
  void buildsTheOldSdistIfItsWheelIsGone() throws Exception {
    project.write(".gitignore", "wheels\n");
    Upload old =
        project.lock(
            demo.release("1.0")
                .replace("demo.py", "# constant\n")
                .commitTo(REAL)
                .append("backend/own.py", APPEND_VERSION)
                .upload());
    assertExitCode(0, project.sync());
    project.commit();
    project.lock(
        demo.release("1.1")
            .replace("demo.py", "# constant\n")
            .commitTo(REAL)
            .append("backend/own.py", APPEND_VERSION)
            .upload());
    assertExitCode(0, project.sync());
    assertExitCode(0, project.verifyChange(), "1 passed");

    old.delete();
    assertExitCode(1, project.verifyChange(), "module.py is not in the commit");
  }

  @Test
  void sdistThatTheLockLacksDoesNotSpeakForAPublishedWheel() throws Exception {
    Upload old = project.lock(demo.publish("1.0"));
    demo.release("1.0").naming(COPY).wheelNaming(REAL).upload();
    // The index lacks the locked sdist, which stops the sync until the user accepts it.
    assertExitCode(0, project.sync("--only-binary", "demo", "--accept", "--reason=test"));
    assertThat(project.read(VERIFIED))
        .contains(old.hashes().getLast().hex())
        .doesNotContain("sdist=");

    project.lock(demo.release("1.1").commitTo(COPY).naming(COPY).upload());
    assertExitCode(1, project.sync(), "1.0 names " + REAL);
  }

  @Test
  void pullRequestMayNarrowACommentButNotHideItsRepository() throws Exception {
    project.start();
    project.lock(demo.release("1.1").commitTo(REAL).naming("").upload());
    assertExitCode(0, project.sync());
    project.replace(VERIFIED, "sdist=\\w+", "$0 scope=wheels");
    assertExitCode(0, project.verifyChange());

    project.replace(
        VERIFIED, "checked: .* sdist", "unchecked: demo 1.1 reason=no-repository sdist");
    assertExitCode(1, project.verifyChange(), WRONG_COMMENT);
  }

  @Test
  void updateWithoutACommentMustBeComparedUnlessNoSyncWritesComments() throws Exception {
    project.start();
    project.removeRecord();
    project.replace(SETTINGS, "check-updates = true", "check-updates = false");
    project.commit();
    project.lock(demo.publish("1.1"));
    assertExitCode(0, project.sync());
    assertThat(project.read(VERIFIED)).doesNotContain("checked");
    demo.setHostAnswers(false);
    assertExitCode(
        1, project.verify("--since", "HEAD", "--check-updates"), "repository unreachable");

    project.replace(SETTINGS, "check-updates = false\n", "");
    assertExitCode(1, project.verifyChange(), UNCONFIRMED);
    demo.setHostAnswers(true);
    assertExitCode(0, project.verifyChange(), "1 passed");
    assertThat(assertExitCode(0, project.sync())).doesNotContainPattern(UPDATE_TOTALS);
  }

  @Test
  void checksAnUpdateThatComesTogetherWithTheFirstSync() throws Exception {
    project.lock(demo.publish("1.0"));
    project.commit();
    assertExitCode(0, project.sync());
    assertThat(assertExitCode(0, project.verifyChange())).doesNotContainPattern(UPDATE_TOTALS);

    project.git("clean -qfdx");
    project.lock(demo.release("1.0").append("README", "new").upload());
    assertExitCode(0, project.sync());
    assertExitCode(0, project.verifyChange(), "1 passed");
    project.replace(VERIFIED, REAL, COPY);
    assertExitCode(1, project.verifyChange(), WRONG_COMMENT);
  }

  @Test
  void revertMustRestoreTheSameSdist() throws Exception {
    project.start();
    project.removeRecord();
    project.git("commit -qa --amend -m change");
    project.lock(demo.publish("1.1"));
    assertExitCode(0, project.sync());
    project.commit();
    project.lock(demo.release("1.0").append("backend/own.py", "x = 1\n").upload());
    assertExitCode(0, project.sync());
    project.removeRecord();

    assertExitCode(1, project.verifyChange(), WRONG_COMMENT);
  }

  @Test
  void retriesOnlyPendingReleasesAndAsksGitForDeletedLines() throws Exception {
    project.otherRequirements = publishHelper();
    Upload old = project.start();
    project.lock(demo.publish("1.1"));
    project.syncDuringOutage();
    assertExitCode(0, project.verify(), "1 passed");

    old.delete();
    project.replace(VERIFIED, "(?s)demo==.*(?=helper==)", "");
    project.lock(demo.release("1.2").commitTo(COPY).naming(COPY).upload());
    assertExitCode(1, project.sync(), "1.0 names " + REAL);
  }

  @Test
  void oldWheelCountsOnlyWithItsListedHash() throws Exception {
    Upload old = project.start("--only-binary", "demo");
    Upload forged = demo.release("1.0").withWheelFile("extra.py", FOUND).upload();
    Files.copy(
        forged.wheel,
        project.app.resolve("wheels").resolve(old.wheel.getFileName()),
        StandardCopyOption.REPLACE_EXISTING);
    project.commit();
    project.lock(demo.release("1.1").commitTo(REAL).withWheelFile("extra.py", FOUND).upload());

    assertExitCode(1, project.sync(), "1 stopped", "extra.py is not in the commit");
  }

  @ParameterizedTest
  @ValueSource(strings = {"demo", ":none:"})
  void projectWithoutCheckCommentsFindsItsOldSdistInGit(String onlyBinary) throws Exception {
    project.lock(demo.release("1.0").commitTo(REAL).wheelNaming("").upload());
    assertExitCode(0, project.sync("--only-binary", onlyBinary));
    project.removeRecord();
    project.commit();
    project.lock(demo.publish("1.1"));
    project.git("rm -q " + BUILD_LOCK);
    project.commit();

    assertExitCode(0, project.sync(), "1 passed");
  }

  @Test
  void verifiedFileWithoutSealsTakesItsSdistFromTheBuildLock() throws Exception {
    project.start();
    project.replace(VERIFIED, " +# (unchecked|wheel|inputs): .*\n", "");
    project.commit();

    assertThat(assertExitCode(0, project.sync())).doesNotContainPattern(UPDATE_TOTALS);
  }

  @Test
  void skippedCheckDoesNotReuseTheCommentOfAnotherWheel() throws Exception {
    project.start();
    project.lock(demo.publish("1.1"));
    assertExitCode(0, project.sync());
    project.replace(SETTINGS, "check-updates = true", "check-updates = false");
    assertExitCode(0, project.sync("--only-binary", "demo"));

    assertThat(project.read(VERIFIED)).contains("# unchecked: demo 1.1 reason=skipped");
  }

  @Test
  void offlineSyncLeavesARecentReleasePending() throws Exception {
    project.lock(demo.release("1.0").commitTo(REAL).withMarker().lastWeek().upload());
    project.syncDuringOutage();
    String bundle = directory.resolve("bundle.tar").toString();
    assertExitCode(
        0,
        project.run(
            List.of("bundle", project.app.resolve("requirements.txt").toString(), "-o", bundle)));
    Files.delete(project.app.resolve(VERIFIED));

    assertExitCode(0, project.sync("--bundle", bundle));
    assertExitCode(1, project.sync(), FOUND);
  }

  @Test
  void dependencyFromAUrlGetsNoComment() throws Exception {
    Upload upload = demo.release("1.0").recent().upload();
    project.write(
        "requirements.txt",
        "demo @ "
            + demo.index.url("/files/demo-1.0.tar.gz")
            + " --hash="
            + upload.hashes().getFirst()
            + "\n");
    assertExitCode(0, project.sync());
    assertThat(project.read(VERIFIED)).doesNotContain("checked");
    project.commit();

    project.write(VERIFIED, project.read(VERIFIED) + "    # checked: demo 1.0\n");
    assertExitCode(
        1, project.verifyChange(), "it has the line '# checked: demo 1.0'", "1 wheel unchanged");
  }

  @Test
  void onlyALockFileThatWasNeverSyncedGetsAFirstSync() throws Exception {
    project.write("notes.txt", "");
    project.start();
    project.git("rm -q notes.txt");
    project.write("dev.txt", publishHelper());
    project.write(SETTINGS, project.read(SETTINGS) + "[sync.'dev.txt']\nhermetic = false\n");
    assertExitCode(
        0, project.run(List.of("sync", project.app.resolve("dev.txt").toString(), "--no-install")));
    assertThat(project.read("verified-dev.txt")).contains("helper 1.0 reason=first-sync");

    project.git("clean -qfdx");
    project.git("checkout " + SETTINGS);
    project.git("rm -q " + VERIFIED);
    project.commit();
    project.write("requirements.txt", project.read("requirements.txt") + publishHelper());
    assertExitCode(0, project.sync(), "1 update: 1 unchecked");
    assertThat(project.read(VERIFIED)).contains("helper 1.0 reason=no-repository");
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void releaseThatTheFirstSyncDidNotBuildIsNoUpdate(boolean isCommitted) throws Exception {
    String helper = publishHelper();
    project.otherRequirements = forNoPython(helper);
    Upload first = project.lock(demo.publish("1.0"));
    assertExitCode(0, project.sync());
    if (isCommitted) {
      project.commit();
      project.useNewCache();
    }

    project.otherRequirements = helper;
    project.lock(first);
    assertThat(assertExitCode(0, project.sync())).doesNotContainPattern(UPDATE_TOTALS);
    assertThat(project.read(VERIFIED)).contains("helper 1.0 reason=first-sync");
    if (isCommitted) {
      assertThat(assertExitCode(0, project.verifyChange())).doesNotContainPattern(UPDATE_TOTALS);
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"committed", "uncommitted", "shallow", "replaced"})
  void releaseThatTheLockGainedIsCheckedWhenItIsFirstBuilt(String history) throws Exception {
    String helper = publishHelper();
    Upload first = project.lock(demo.publish("1.0"));
    assertExitCode(0, project.sync());
    if (!history.equals("uncommitted")) {
      project.commit();
      project.useNewCache();
    }
    project.otherRequirements = forNoPython(helper);
    project.lock(first);
    assertExitCode(0, project.sync());
    if (history.equals("replaced")) {
      project.git("mv " + VERIFIED + " verified-old.txt");
      project.git("checkout -q --orphan other");
      project.commit();
      project.git("mv verified-old.txt " + VERIFIED);
    }
    project.commit();
    if (history.equals("shallow")) {
      project.write(".git/shallow", project.read(".git/refs/heads/main"));
    }

    project.otherRequirements = helper;
    project.lock(first);
    assertExitCode(0, project.sync(), "1 update: 1 unchecked");
  }

  @Test
  void changeWithTheFirstSyncCannotAddAReleaseThatItDoesNotBuild() throws Exception {
    String helper = publishHelper();
    Upload first = project.lock(demo.publish("1.0"));
    project.commit();
    project.otherRequirements = forNoPython(helper);
    project.lock(first);
    assertExitCode(0, project.sync());
    project.commit();

    project.otherRequirements = helper;
    project.lock(first);
    assertExitCode(0, project.sync(), "1 update: 1 unchecked");
  }

  @Test
  void mergeIntoAnOlderBranchIsNoFirstSync() throws Exception {
    String helper = publishHelper();
    Upload first = project.lock(demo.publish("1.0"));
    project.commit();
    project.git("branch older");
    assertExitCode(0, project.sync());
    project.commit();
    project.git("checkout -q older");
    project.otherRequirements = helper;
    project.lock(first);
    project.commit();
    project.git("merge -q --no-edit main");
    project.useNewCache();

    assertExitCode(0, project.sync(), "1 update: 1 unchecked");
  }

  @Test
  void firstSyncThatIsRunAgainIsStillTheFirst() throws Exception {
    // The build lock spells this file's name with an underscore.
    byte[] sdist = Files.readAllBytes(new SdistBuilder("old_name", "1.0").write(directory));
    FakeIndex _ =
        demo.index.add("old-name", "old-name-1.0.tar.gz", sdist, Map.of("core-metadata", false));
    project.otherRequirements = "old-name==1.0 --hash=sha256:" + FakeIndex.sha256(sdist) + "\n";
    project.lock(demo.publish("1.0"));
    assertExitCode(0, project.sync());
    // A sync that fails leaves only the build lock.
    project.git("clean -qfdx wheels " + VERIFIED);

    project.lock(demo.publish("1.1"));
    assertThat(assertExitCode(0, project.sync())).doesNotContainPattern(UPDATE_TOTALS);
    assertThat(project.read(VERIFIED))
        .contains("demo 1.1 reason=first-sync", "old-name 1.0 reason=first-sync");
  }

  private static String forNoPython(String requirement) {
    return requirement.replace(" --hash", " ; python_version < '3' --hash");
  }

  /// Uploads a second package, and returns its requirement.
  private String publishHelper() throws IOException {
    byte[] sdist = Files.readAllBytes(new SdistBuilder("helper", "1.0").write(directory));
    FakeIndex _ =
        demo.index.add("helper", "helper-1.0.tar.gz", sdist, Map.of("core-metadata", false));
    return "helper==1.0 --hash=sha256:" + FakeIndex.sha256(sdist) + "\n";
  }
}
