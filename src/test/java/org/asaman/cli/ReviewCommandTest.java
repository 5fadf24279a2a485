package org.asaman.cli;

import static org.asaman.check.update.HostedPackageFixture.MARKER;
import static org.asaman.check.update.HostedPackageFixture.REAL;
import static org.asaman.cli.SyncedProjectFixture.assertExitCode;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.asaman.check.update.HostedPackageFixture.Upload;
import org.asaman.sync.verifiedfile.TestWheelWriter;
import org.asaman.testing.TestVenv;
import org.junit.jupiter.api.Test;

class ReviewCommandTest extends ReviewWithoutSettingsTestBase {
  private static final String WINDOWS = "py3-none-win_amd64";

  @Test
  void showsOneRowForAnUpdateSinceTheBranchLeftMain() throws Exception {
    Upload first = start(demo.publish("1.0"));
    project.git("checkout -q -b bot");
    Upload update =
        project.lock(demo.release("1.1").append("module.py", "A = 1\n").commitTo(REAL).upload());
    project.commit();
    project.git("checkout -q main");
    project.lock(update);
    project.git("commit -q -a -m later");
    project.git("checkout -q bot");

    assertExitCode(
        0,
        runReview(),
        "requirements.txt with main",
        "passed  demo  1.0 -> 1.1  +2 -1  tag v1.1",
        "1 update: 1 passed",
        "asaman diff demo==1.0 demo==1.1");
    assertThat(runReview("--format", "markdown").out())
        .startsWith("## asaman review: 1 update passed")
        .contains("[compare](" + REAL + "/compare/" + first.commit + "..." + update.commit + ")");
    assertExitCode(0, runReview("--since", "HEAD"), "no updates since HEAD");
  }

  @Test
  void checksNoOldReleaseAfterAChangeOfTheSettings() throws Exception {
    start(demo.release("1.0").commitTo(REAL).withWheelFile("extra.py", MARKER).upload());
    project.write(".python-version", "3.99\n");
    project.write(HostedProjectFixture.SETTINGS, "[verify]\nrepository-hosts = ['example.org']\n");

    assertExitCode(0, runReview(), "no updates", "example.org");
  }

  @Test
  void asksForARevisionIfThereIsNoDefaultBranch() throws Exception {
    start(demo.publish("1.0"));
    project.git("branch -m work");

    assertExitCode(
        2, runReview(), "no default branch", "main:refs/remotes/origin/main", "--since main");
  }

  @Test
  void asksForAnOlderLockFileOutsideARepository() throws Exception {
    Path file = Files.writeString(directory.resolve("requirements.txt"), "demo==1.0\n");

    assertExitCode(
        2,
        project.run(List.of("review", file.toString())),
        "not in a Git repository",
        "--since uv.lock.old");
  }

  @Test
  void saysOnceThatTheProjectsPythonIsMissing() throws Exception {
    project.write(
        "pylock.toml",
        "lock-version = '1.0'\ncreated-by = 'test'\nrequires-python = '==3.99.*'\npackages = []\n");
    project.commit();
    project.write("pylock.toml", project.read("pylock.toml") + "# changed\n");

    String warning = "but this run uses Python";
    String note = "the project's is not installed";
    String pathWithoutVenvs =
        Stream.of(System.getenv("PATH").split(File.pathSeparator))
            .filter(folder -> !Files.exists(Path.of(folder).resolveSibling("pyvenv.cfg")))
            .collect(Collectors.joining(File.pathSeparator));

    project.variables.put("PATH", pathWithoutVenvs);
    assertExitCode(0, runReview(), warning);
    assertThat(runReview("-v").err()).containsOnlyOnce(warning).doesNotContain(note);

    // An active virtual environment selects the Python, which leaves only the note.
    Path venv = directory.resolve("active");
    TestVenv.create(venv);
    project.variables.put("PATH", venv.resolve("bin") + File.pathSeparator + pathWithoutVenvs);
    assertThat(runReview("-v").err()).containsOnlyOnce(note).doesNotContain(warning);
  }

  @Test
  void namesTheUpdateThatItIsComparing() throws Exception {
    start(demo.publish("1.0"));
    project.lock(demo.publish("1.1"));

    assertExitCode(0, runReview("-v"), "compare  demo 1.1");
  }

  @Test
  void startsANewFileOfAcceptedFindingsOnlyOnce() throws Exception {
    start(demo.publish("1.0"));
    List<String> pins = new ArrayList<>();
    for (String version : List.of("1.1", "1.2")) {
      Upload upload = demo.release(version).commitTo(REAL).withMarker().upload();
      pins.add(
          "%s ; python_version == '3.1%s' --hash=%s --hash=%s"
              .formatted(
                  upload.release(),
                  pins.size(),
                  upload.hashes().getFirst(),
                  upload.hashes().getLast()));
    }
    project.write("requirements.txt", String.join("\n", pins));

    assertThat(runReview("--format", "markdown").out())
        .contains("2 of 2 updates stopped", "Hint: to accept an update that you trust, put ")
        .containsOnlyOnce("\nversion = 1\n");
  }

  @Test
  void checksAReleaseForAnotherPlatform() throws Exception {
    for (Upload upload :
        List.of(
            demo.release("1.0").wheelFor(WINDOWS).commitTo(REAL),
            demo.release("1.1").wheelFor(WINDOWS).commitTo(REAL).withMarker())) {
      project.commit();
      project.lock(upload.upload());
      project.replace("requirements.txt", "(demo==\\S+)", "$1 ; sys_platform == 'win32'");
    }

    assertExitCode(1, runReview("-v"), "1.0 -> 1.1", "MARKER = 1", "demo-1.1-" + WINDOWS + ".whl");
  }

  @Test
  void checksAReleaseThatHasOnlyWheelsForAnotherPlatform() throws Exception {
    lockWheelOnly(demo.release("1.0").wheelFor(WINDOWS).commitTo(REAL).upload());
    project.commit();

    lockWheelOnly(demo.release("1.1").wheelFor(WINDOWS).commitTo(REAL).upload());
    assertExitCode(0, runReview("-v"), "passed  demo  1.0 -> 1.1", "demo-1.1-" + WINDOWS + ".whl");

    lockWheelOnly(demo.release("1.2").wheelFor(WINDOWS).commitTo(REAL).withMarker().upload());
    assertExitCode(1, runReview(), "stopped  demo  1.0 -> 1.2", "MARKER = 1");
  }

  @Test
  void readsTheWheelsForOtherPlatforms() throws Exception {
    start(demo.publish("1.0"));
    project.lock(demo.publish("1.1"));
    addHash(demo.release("1.1").wheelFor(WINDOWS).withMarker().uploadWheel());

    assertExitCode(1, runReview(), "in demo-1.1-" + WINDOWS + ".whl", "MARKER = 1");
  }

  @Test
  void doesNotPassAnUpdateWithAWheelVariant() throws Exception {
    start(demo.publish("1.0"));
    project.lock(demo.publish("1.1"));
    addHash(demo.release("1.1").wheelFor("py3-none-any-v3").withMarker().uploadWheel());

    assertExitCode(1, runReview(), "demo-1.1-py3-none-any-v3.whl", "does not read wheel variants");
  }

  @Test
  void readsAWheelThatTheLockGainsForAnOldRelease() throws Exception {
    start(demo.publish("1.0"));
    addHash(demo.release("1.0").wheelFor(WINDOWS).withMarker().uploadWheel());

    assertExitCode(1, runReview(), "1.0, other files", "MARKER = 1");
  }

  private void addHash(Upload upload) throws IOException {
    project.replace(
        "requirements.txt", "\n", " --hash=" + TestWheelWriter.hash(upload.wheel) + "\n");
  }

  @Test
  void comparesTheSdistOfAReleaseWithoutAWheel() throws Exception {
    start(demo.publish("1.0"));
    lockSdistOnly(demo.publish("1.1"));
    assertExitCode(0, runReview("-v"), "passed  demo  1.0 -> 1.1", "read the source distribution");

    lockSdistOnly(demo.release("1.2").commitTo(REAL).append("tests/hook.py", MARKER).upload());
    assertExitCode(1, runReview(), "tests/hook.py is not in the commit");
  }

  private void lockSdistOnly(Upload upload) throws IOException {
    project.write("requirements.txt", upload.release() + " --hash=" + upload.hashes().getFirst());
    demo.delete(upload.wheel);
  }

  private void lockWheelOnly(Upload upload) throws IOException {
    project.write("requirements.txt", upload.release() + " --hash=" + upload.hashes().getLast());
    demo.delete(upload.sdist);
  }

  @Test
  void needsAnSdistOnlyIfTheOldReleaseHadOneAndThereIsNoCommit() throws Exception {
    start(demo.release("1.0").naming("").upload());
    lockWheelOnly(demo.release("1.1").naming("").upload());
    assertExitCode(1, runReview(), "has no source distribution, but 1.0 had one");

    project.commit();
    lockWheelOnly(demo.release("1.2").naming("").upload());
    assertExitCode(0, runReview(), "unchecked  demo  1.1 -> 1.2  +1 -1  names no repository");
  }

  @Test
  void stopsOnlyForANewFindingAndShowsItAgainstTheOldVersion() throws Exception {
    String table = "A = 1\n".repeat(40);
    start(demo.release("1.0").naming("").withWheelFile("table.py", table).upload());
    project.lock(demo.release("1.1").naming("").withWheelFile("table.py", table).upload());
    assertExitCode(0, runReview("-v"), "passed, unchanged: 1 file");
    assertThat(runReview("--format", "markdown").out())
        .startsWith("## asaman review: 1 of 1 update unchecked");

    project.lock(
        demo.release("1.2").naming("").withWheelFile("table.py", table + "print(1)\n").upload());
    assertExitCode(1, runReview(), "stopped  demo  1.0 -> 1.2", "| print(1)");
    assertThat(runReview("--format", "markdown").out()).contains("  | print(1)\n```");
  }

  @Test
  void passesAfterTheEntryFromTheReportIsPasted() throws Exception {
    start(demo.publish("1.0"));
    for (String version : List.of("1.1", "1.2")) {
      project.lock(
          demo.release(version)
              .commitTo(REAL)
              .append("module.py", "# " + version + "\n" + MARKER)
              .upload());
      String report = runReview("--format", "markdown").out();
      Matcher entry =
          Pattern.compile("(?s)```text\n((version = 1\n\n)?\\[\\[.*?)```").matcher(report);
      assertThat(entry.find()).as(report).isTrue();
      Files.writeString(
          project.app.resolve("asaman-accepted.toml"),
          entry.group(1).replace("WHY", "harmless"),
          StandardOpenOption.CREATE,
          StandardOpenOption.APPEND);

      assertExitCode(0, runReview(), "accepted, tag", "newly accepted for demo", "(harmless)");
    }
  }

  @Test
  void acceptKeepsTheEntriesOfPackagesThatItHasNotRead() throws Exception {
    start(demo.publish("1.0"));
    project.write(
        "asaman-accepted.toml",
        "version = 1\n[[accepted.other]]\nreason = 'kept'\ncheck = 'quick'\npaths = 'a/*'\n");
    project.lock(demo.release("1.1").commitTo(REAL).withMarker().upload());

    assertExitCode(0, runReview("--accept", "--reason", "harmless"), "added 1 accepted finding");
    assertThat(project.read("asaman-accepted.toml")).contains("kept", "harmless");
    assertExitCode(0, runReview());
  }

  @Test
  void failsDuringAnOutageWhateverTheUserAccepts() throws Exception {
    start(demo.publish("1.0"));
    project.lock(demo.publish("1.1"));
    demo.setHostAnswers(false);

    assertExitCode(
        1,
        runReview("--accept", "--reason", "hurry"),
        "repository unreachable",
        "1 update: 1 stopped",
        "to use a local clone");
  }

  @Test
  void verifyFailsIfOnlyTheOldReleaseNeedsTheIndexThatIsDown() throws Exception {
    start(demo.publish("1.0"));
    project.lock(demo.publish("1.1"));
    List<String> verify =
        List.of("verify", project.app.resolve("requirements.txt").toString(), "--quick");
    assertExitCode(0, project.run(verify));
    demo.index.close();

    assertExitCode(1, project.run(verify, "--since", "HEAD"), "with the old release");
    assertExitCode(
        1, project.run(verify, "--since", "HEAD", "--check-updates"), "cannot be reached");
  }

  @Test
  void stopsAReleaseThatTheIndexHasDropped() throws Exception {
    start(demo.publish("1.0"));
    project.lock(demo.publish("1.1")).delete();

    assertExitCode(1, runReview(), "stopped  demo  1.0 -> 1.1  could not be read");
  }

  @Test
  void listsANewRequirementWithoutAReleaseAsUnchecked() throws Exception {
    project.write("requirements.txt", "old>=1\n");
    project.commit();
    project.write("requirements.txt", "old>=1\nnew>=1\ntool @ https://example.org/tool-1.zip\n");

    assertExitCode(0, runReview(), "not pinned", "not from an index", "2 updates: 2 unchecked");
    assertExitCode(1, runReview("--strict"));
  }

  @Test
  void reportsACommitOnANewBranchAsText() throws Exception {
    start(demo.publish("1.0"));
    demo.host.git("team/demo", "checkout", "-q", "-b", "a|`<b>@me");
    project.lock(demo.publish("1.1"));

    assertExitCode(0, runReview(), "new: commit on the branch a|`<b>@me");
    assertThat(runReview("--format", "markdown").out())
        .contains(": `` commit on the branch a|`<b>@me ``\n");
    assertThat(runReview("--format", "json").out()).contains("\"new-branch\"");
  }
}
