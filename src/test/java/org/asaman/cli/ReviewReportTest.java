package org.asaman.cli;

import static org.asaman.check.update.HostedPackageFixture.MARKER;
import static org.asaman.check.update.HostedPackageFixture.REAL;
import static org.asaman.cli.SyncedProjectFixture.assertExitCode;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.stream.Collectors;
import org.asaman.check.update.HostedPackageFixture.Upload;
import org.asaman.formats.digest.Digest;
import org.asaman.sync.verifiedfile.TestWheelWriter;
import org.junit.jupiter.api.Test;

/// Tests what a review prints, and the entry that accepts a release.
class ReviewReportTest extends ReviewTestBase {
  private static final String ACCEPTED = "asaman-accepted.toml";

  private void commitLock(Upload upload) throws Exception {
    project.lock(upload.upload());
    project.commit();
  }

  @Test
  void acceptsAReleaseWithOneEntryForEveryCommand() throws Exception {
    project.start();
    Upload update =
        project.lock(
            demo.release("1.1").commitTo(REAL).withMarker().append("demo.py", MARKER).upload());
    assertExitCode(0, runReview("--accept", "--reason", "read it"), "accepted, tag v1.1");
    String hashes =
        update.hashes().stream().sorted().map(hash -> hash + "\n").collect(Collectors.joining());
    assertThat(project.read(ACCEPTED))
        .containsOnlyOnce("[[accepted.")
        .contains(
            "[[accepted.demo]]\nreason = \"read it\"\nrelease = \"1.1\"\nfiles = \"%s\"\n\n"
                .formatted(Digest.ofUtf8(hashes).hash()));

    project.useNewCache();
    assertExitCode(0, project.sync(), "1 passed");
    assertExitCode(0, project.verifyChange(), "newly accepted for demo: release 1.1");
  }

  @Test
  void entryOfASyncCoversOnlyAPublishedWheelThatMatchesTheSdist() throws Exception {
    project.start();
    project.lock(demo.release("1.1").commitTo(REAL).withMarker().upload());
    assertExitCode(0, project.sync("--accept", "--reason", "read it"), "added 1 accepted");
    assertExitCode(0, runReview(), "accepted");

    project.lock(
        demo.release("1.2")
            .commitTo(REAL)
            .append("module.py", "SEEN = 1\n")
            .withWheelFile("unseen.pth", "import unseen\n")
            .upload());
    assertExitCode(0, project.sync("--accept", "--reason", "read it"), "accepted");
    assertExitCode(1, runReview(), "unseen.pth");
  }

  @Test
  void acceptsTheSameFilesForASyncIfTheLockNamesThem() throws Exception {
    project.replace(HostedProjectFixture.SETTINGS, "requirements.txt", "pylock.toml");
    writePylock(demo.publish("1.0"));
    assertExitCode(0, project.sync());
    project.commit();
    writePylock(demo.release("1.1").commitTo(REAL).withMarker().upload());
    assertExitCode(0, runReview("--accept", "--reason", "read it"), "accepted");
    assertExitCode(0, project.sync(), "accepted");
  }

  private void writePylock(Upload upload) throws Exception {
    String file = "{ url = 'https://files.invalid/%s', hashes = { sha256 = '%s' } }";
    project.write(
        "pylock.toml",
        "lock-version = '1.0'\ncreated-by = 'test'\n[[packages]]\nname = 'demo'\nversion = '%s'\nsdist = %s\nwheels = [%s]\n"
            .formatted(
                upload.version,
                file.formatted(upload.sdist.getFileName(), upload.hashes().getFirst().hex()),
                file.formatted(upload.wheel.getFileName(), upload.hashes().getLast().hex())));
  }

  @Test
  void acceptsNoOtherFileOfTheRelease() throws Exception {
    commitLock(demo.release("1.0").commitTo(REAL));
    project.lock(demo.release("1.1").commitTo(REAL).withMarker().upload());
    assertExitCode(0, runReview("--accept", "--reason", "read it"));
    Upload added = demo.release("1.1").wheelFor("py3-none-win_amd64").withMarker().uploadWheel();
    project.replace(
        "requirements.txt", "\n", " --hash=" + TestWheelWriter.hash(added.wheel) + "\n");
    assertExitCode(1, runReview(), "MARKER = 1");
  }

  @Test
  void acceptsOnlyTheListedFilesOfALockWithoutHashes() throws Exception {
    demo.publish("1.0");
    project.write("requirements.txt", "demo==1.0\n");
    project.commit();
    demo.release("1.1").commitTo(REAL).withMarker().upload();
    project.write("requirements.txt", "demo==1.1\n");
    assertExitCode(0, runReview("--accept", "--reason", "read it"));
    demo.release("1.1").wheelFor("py3-none-win_amd64").withMarker().uploadWheel();
    project.useNewCache();
    assertExitCode(1, runReview(), "MARKER = 1");
  }

  @Test
  void showsAStopInEightLinesWithItsIndentation() throws Exception {
    commitLock(demo.release("1.0").commitTo(REAL));
    Upload update =
        demo.release("1.1").commitTo(REAL).recent().append("module.py", "if True:\n    " + MARKER);
    for (int i = 0; i < 20; i++) {
      update.withWheelFile("part" + i + "/code.py", MARKER.repeat(9));
    }
    project.lock(update.upload());
    List<String> lines =
        runReview().out().lines().takeWhile(line -> !line.startsWith("1 update")).toList();
    assertThat(lines).hasSizeLessThanOrEqualTo(8).allMatch(line -> line.length() <= 80);
    assertThat(String.join("\n", lines))
        .contains("|     MARKER = 1", " more files", "new: released 24 hours ago");
  }

  @Test
  void reportsAnotherWorkflow() throws Exception {
    commitLock(demo.release("1.0").commitTo(REAL).attestedBy(REAL, "release.yml"));
    project.lock(demo.release("1.1").commitTo(REAL).attestedBy(REAL, "debug.yml").upload());
    assertExitCode(0, runReview(), "new: publishing workflow debug.yml");
  }

  @Test
  void reportsOnlyABranchThatIsNoReleaseBranch() throws Exception {
    commitLock(demo.release("1.0").commitTo(REAL));
    demo.host.git("team/demo", "checkout", "-qb", "maintenance/1.x");
    project.lock(demo.publish("1.1"));
    assertThat(assertExitCode(0, runReview()).lines())
        .hasSizeLessThanOrEqualTo(6)
        .noneMatch(line -> line.contains("new:"));
    demo.host.git("team/demo", "checkout", "-qb", "experiment");
    project.lock(demo.publish("1.2"));
    assertExitCode(0, runReview(), "new: commit on the branch experiment");
  }
}
