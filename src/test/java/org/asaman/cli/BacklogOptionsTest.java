package org.asaman.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.asaman.check.update.HostedPackageFixture.REAL;
import static org.asaman.cli.HostedProjectFixture.SETTINGS;
import static org.asaman.cli.HostedProjectFixture.VERIFIED;
import static org.asaman.cli.SyncedProjectFixture.assertExitCode;
import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.apache.commons.io.FileUtils;
import org.asaman.check.update.HostedPackageFixture;
import org.asaman.check.update.HostedPackageFixture.Upload;
import org.asaman.sync.verifiedfile.TestWheelWriter;
import org.asaman.testing.FakeIndex;
import org.asaman.testing.SdistBuilder;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests `asaman sync --check-all` and `asaman sync --no-binary`.
final class BacklogOptionsTest {
  private static final String FOUND = "MARKER = 1";
  private static final String STOPPED_DEMO = "# unchecked: demo 1.0 reason=stopped";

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

  @Test
  void aStoppedReleaseThatIsInstalledNoLongerImports() throws Exception {
    Upload _ = project.lock(demo.release("1.0").commitTo(REAL).withMarker().upload());
    List<String> sync = List.of("sync", project.app.toString());
    assertExitCode(0, project.run(sync));

    assertExitCode(1, project.run(sync, "--check-all"), FOUND, "already installed in");
    Process python =
        new ProcessBuilder(project.app.resolve(".venv/bin/python").toString(), "-c", "import demo")
            .redirectErrorStream(true)
            .start();
    assertThat(python.inputReader(UTF_8).readAllAsString()).contains("asaman has stopped");
    assertExitCode(1, project.run(List.of("status", project.app.toString())), "has stopped:");
  }

  /// Requires a second package, whose sdist equals its commit.
  private void requireHonestPackage() throws Exception {
    String module = "# honest-1.0-py3-none-any.whl\n";
    SdistBuilder builder =
        new SdistBuilder("honest", "1.0").file("honest.py", module).file("module.py", module);
    builder.file(
        "pyproject.toml",
        builder.files().get("pyproject.toml") + "[project]\nname = 'honest'\nversion = '1.0'\n");
    Map<String, String> files = new TreeMap<>(builder.files());
    String metadata =
        files.remove("PKG-INFO")
            + "Project-URL: Source, "
            + HostedPackageFixture.HOST
            + "team/honest\n";
    String _ = demo.host.commit("team/honest", files);
    demo.host.git("team/honest", "tag", "v1.0");
    Path sdist = builder.file("PKG-INFO", metadata).write(directory);
    FakeIndex _ =
        demo.index.add("honest", "honest-1.0.tar.gz", Files.readAllBytes(sdist), Map.of());
    project.otherRequirements = "honest==1.0 --hash=" + TestWheelWriter.hash(sdist) + "\n";
  }

  @Test
  void stopsAMarkerInATrustedReleaseAndSavesTheHonestOne() throws Exception {
    requireHonestPackage();
    Upload upload = project.lock(demo.release("1.0").commitTo(REAL).withMarker().upload());
    assertExitCode(0, project.sync(), "trusted 2 locked releases", "asaman sync --check-all");
    project.commit();

    assertThat(
            assertExitCode(
                1, project.sync("--check-all"), FOUND, "commit these files", "--accept --reason"))
        .doesNotContain("undo the change");
    String verified = project.read(VERIFIED);
    assertThat(verified).contains(STOPPED_DEMO, "# checked: honest 1.0 ");
    assertExitCode(1, project.sync(), FOUND);
    demo.setHostAnswers(false);
    assertExitCode(1, project.sync(), "repository unreachable");
    demo.setHostAnswers(true);
    assertExitCode(1, project.sync("--locked"), "has stopped a locked release");
    assertThat(assertExitCode(1, project.verifyChange(), FOUND)).doesNotContain("cannot confirm");
    assertThat(project.read(VERIFIED)).isEqualTo(verified);

    // The release is not its own old release, from which it would inherit the marker.
    project.replace(
        VERIFIED,
        STOPPED_DEMO + " (\\S+)",
        "# checked: demo 1.0 $1 commit="
            + upload.commit
            + " sdist="
            + upload.hashes().getFirst().hex()
            + " scope=wheels");
    assertExitCode(1, project.verifyChange(), FOUND);
    project.write(VERIFIED, verified);

    assertExitCode(
        0, project.sync("--check-all", "--accept", "--reason", "harmless"), "comparing 1 release ");
    assertThat(project.read(VERIFIED)).contains("# checked: demo 1.0 ");
    assertExitCode(0, project.verifyChange());
    assertExitCode(0, project.sync("--check-all"), "no release is left");
  }

  @Test
  void uploaderCannotLiftAStop() throws Exception {
    demo.publish("0.9");
    project.lock(demo.release("1.0").commitTo(REAL).withMarker().upload());
    assertExitCode(0, project.sync());
    assertExitCode(1, project.sync("--check-all"), FOUND);
    project.commit();

    project.lock(demo.release("1.1").commitTo(REAL).withMarker().upload());
    assertExitCode(1, project.sync(), FOUND);

    project.git("checkout .");
    demo.host.commit("team/other", Map.of("README", "The host stays up."));
    FileUtils.deleteDirectory(demo.hostDirectory.resolve("team/demo").toFile());
    project.useNewCache();
    assertExitCode(1, project.sync(), "repository not found");
  }

  @Test
  void checksAProjectWithoutCheckCommentsAndFailsDuringAnOutage() throws Exception {
    demo.publish("0.9");
    project.start();
    project.removeRecord();
    project.replace(SETTINGS, "check-updates = true", "check-updates = false");
    assertExitCode(2, project.sync("--check-all"), "change `check-updates` to `true`");
    assertExitCode(2, project.sync("--check-all", "--locked"), "cannot be combined");
    project.replace(SETTINGS, "check-updates = false", "");
    project.commit();

    demo.setHostAnswers(false);
    assertExitCode(1, project.sync("--check-all"), "could not fetch the repository");
    project.git("diff --exit-code " + VERIFIED);
    demo.setHostAnswers(true);
    assertExitCode(0, project.sync("--check-all"), "1 passed");
    assertThat(project.read(VERIFIED)).contains("# checked: demo 1.0 ");
    assertExitCode(0, project.verifyChange(), "1 passed");
  }

  @Test
  void noBinaryRemovesAPackageFromEveryList() throws Exception {
    project.write(
        SETTINGS,
        "only-binary = ['Demo']\n"
            + project.read(SETTINGS)
            + "only-binary = ['demo', 'gone:3.15']\n");
    project.start();
    assertExitCode(2, project.sync("--no-binary", "dmeo"), "matches no package");
    assertExitCode(2, project.sync("--no-binary", "demo:3.15"), "invalid `--no-binary`");
    assertExitCode(2, project.sync("--no-binary=demo", "--only-binary=DEMO"), "both name demo");
    assertExitCode(1, project.sync("--no-binary=demo", "--locked"), "not up to date");
    assertExitCode(0, project.sync("--no-binary=:all:", "--dry-run"), "would build");
    project.git("diff --exit-code");

    assertExitCode(0, project.sync("--no-binary", "demo,gone"), "1 built");
    assertThat(project.read(SETTINGS)).doesNotContainIgnoringCase("demo").doesNotContain("gone");
    assertExitCode(0, project.sync("--no-binary=demo", "--locked"), "nothing to remove", "1 kept");
  }
}
