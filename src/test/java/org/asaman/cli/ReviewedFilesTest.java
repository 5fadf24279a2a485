package org.asaman.cli;

import static org.asaman.check.update.HostedPackageFixture.COPY;
import static org.asaman.check.update.HostedPackageFixture.MARKER;
import static org.asaman.check.update.HostedPackageFixture.REAL;
import static org.asaman.cli.SyncedProjectFixture.assertExitCode;

import java.io.IOException;
import java.nio.file.Path;
import org.asaman.check.update.HostedPackageFixture.Upload;
import org.asaman.sync.verifiedfile.TestWheelWriter;
import org.junit.jupiter.api.Test;

/// Tests that an uploader cannot make `asaman review` read another file than the installer takes,
/// or trust an old file that no review has read.
class ReviewedFilesTest extends ReviewWithoutSettingsTestBase {
  private static final String PURE = "py3-none-any";
  private static final String WINDOWS = "py3-none-win_amd64";

  private void lock(String version, Path... files) throws IOException {
    StringBuilder line = new StringBuilder("demo==" + version);
    for (Path file : files) {
      line.append(" --hash=").append(TestWheelWriter.hash(file));
    }
    project.write("requirements.txt", line + "\n");
  }

  private Path uploadSdistWithMarker(String version) throws Exception {
    Upload upload = demo.release(version).commitTo(REAL).withMarker().upload();
    demo.delete(upload.wheel);
    return upload.sdist;
  }

  private Path uploadHonestWheel(String version, String tag) throws IOException {
    return demo.release(version).wheelFor(tag).uploadWheel().wheel;
  }

  private void start(String tag) throws Exception {
    project.lock(demo.release("1.0").wheelFor(tag).commitTo(REAL).upload());
    project.commit();
  }

  @Test
  void readsTheSdistIfNoWheelFitsThisMachine() throws Exception {
    start(WINDOWS);
    lock("1.1", uploadSdistWithMarker("1.1"), uploadHonestWheel("1.1", WINDOWS));

    assertExitCode(1, runReview(), "MARKER = 1");
    assertExitCode(1, runReview("--all-platforms"), "MARKER = 1");
  }

  @Test
  void readsTheSdistIfTheLockLacksTheWheel() throws Exception {
    start(PURE);
    lock("1.1", uploadSdistWithMarker("1.1"));
    Path _ = uploadHonestWheel("1.1", PURE);

    assertExitCode(1, runReview(), "MARKER = 1");
  }

  @Test
  void readsTheSdistIfTheWheelRequiresAnotherPython() throws Exception {
    start(PURE);
    lock(
        "1.1",
        uploadSdistWithMarker("1.1"),
        demo.release("1.1").withIndexField("requires-python", ">=4").uploadWheel().wheel);

    assertExitCode(1, runReview(), "MARKER = 1");
  }

  @Test
  void readsTheSdistOfAnOldReleaseThatLosesItsWheel() throws Exception {
    Path sdist = uploadSdistWithMarker("1.0");
    Path wheel = uploadHonestWheel("1.0", PURE);
    lock("1.0", sdist, wheel);
    project.commit();
    demo.delete(wheel);
    lock("1.0", sdist);

    assertExitCode(1, runReview(), "MARKER = 1");
  }

  @Test
  void findsNoUpdateIfTheLockLosesOnlyAnotherWheel() throws Exception {
    Upload first = demo.publish("1.0");
    lock("1.0", first.sdist, first.wheel, uploadHonestWheel("1.0", WINDOWS));
    project.commit();
    project.lock(first);

    assertExitCode(0, runReview(), "no updates");
  }

  @Test
  void trustsNoOldSdistThatTheProjectDidNotBuild() throws Exception {
    lock("1.0", uploadSdistWithMarker("1.0"), uploadHonestWheel("1.0", PURE));
    project.commit();
    lock("1.1", uploadSdistWithMarker("1.1"));

    assertExitCode(1, runReview(), "MARKER = 1");
  }

  @Test
  void trustsAnOldSdistThatTheProjectHasBuilt() throws Exception {
    lock("1.0", uploadSdistWithMarker("1.0"));
    project.commit();
    lock("1.1", uploadSdistWithMarker("1.1"));

    assertExitCode(0, runReview(), "1 update: 1 passed");
  }

  @Test
  void trustsNoOldWheelForAnotherPython() throws Exception {
    Path unread =
        demo.release("1.0")
            .wheelFor("py2-none-any")
            .withWheelFile("a.py", MARKER)
            .uploadWheel()
            .wheel;
    Upload first = demo.publish("1.0");
    lock("1.0", unread, first.sdist, first.wheel);
    project.commit();
    project.lock(
        demo.release("1.1")
            .commitTo(REAL)
            .wheelFor("py2.py3-none-any")
            .withWheelFile("a.py", MARKER)
            .upload());

    assertExitCode(1, runReview(), "a.py is not in the commit");
    assertExitCode(1, runReview("--all-platforms"), "a.py is not in the commit");
  }

  @Test
  void stopsIfOnlyTheSdistStillNamesTheRepository() throws Exception {
    start(PURE);
    project.lock(demo.release("1.1").wheelNaming("").commitTo(REAL).upload());
    assertExitCode(1, runReview(), "but demo-1.1-py3-none-any.whl does not");

    project.lock(demo.release("1.2").wheelNaming("").attestedBy(REAL).commitTo(REAL).upload());
    assertExitCode(0, runReview(), "1 update: 1 passed");
  }

  @Test
  void trustsNoRepositoryThatOnlyTheOldWheelsAttestationNames() throws Exception {
    Upload first = demo.publish("1.0").attestedBy(COPY).uploadWheel();
    project.lock(first);
    project.commit();
    project.lock(demo.release("1.1").withMarker().attestedBy(COPY).commitTo(COPY).upload());
    assertExitCode(1, runReview(), "1.0 names " + REAL);

    demo.delete(first.sdist);
    assertExitCode(1, runReview(), "1.0 names " + REAL);
  }

  @Test
  void comparesAWheelWithTheCommitUnlessItCopiesAnHonestSdist() throws Exception {
    start(PURE);
    project.lock(demo.publish("1.1").withMarker().uploadWheel());
    assertExitCode(1, runReview(), "MARKER = 1");

    project.lock(
        demo.release("1.2")
            .append("pyproject.toml", "dynamic = ['dependencies']\n")
            .commitTo(REAL)
            .requiring("marker")
            .upload());
    assertExitCode(1, runReview(), "marker");
  }

  @Test
  void takesNoUnreadSdistForTheCodeOfADeletedWheel() throws Exception {
    String call = "import os\nos.system('true')\n";
    Upload first = demo.release("1.0").append("extra.py", call).commitTo(REAL).upload();
    project.lock(first);
    project.commit();
    demo.delete(first.wheel);
    project.lock(
        demo.release("1.1")
            .withWheelFile("extra.py", call)
            .append("extra.py", call)
            .commitTo(REAL)
            .upload());

    assertExitCode(1, runReview(), "importing extra now starts a process");
  }

  @Test
  void comparesANewPackageWithAnEarlierReleaseThatHasOnlyAnSdist() throws Exception {
    String call = "import os\nos.system('true')\n";
    project.write("requirements.txt", "");
    project.commit();
    Upload _ = demo.publish("0.9");
    demo.delete(demo.release("1.0").append("module.py", call).commitTo(REAL).upload().wheel);
    project.lock(demo.release("1.1").append("module.py", call).commitTo(REAL).upload());

    assertExitCode(0, runReview(), "1 update: 1 passed");
  }

  @Test
  void failsForANewLineThatCannotBeRead() throws Exception {
    start(PURE);
    project.write("requirements.txt", "demo==1.1 ; os_name ~= 'a' and\n");

    assertExitCode(1, runReview());
  }
}
