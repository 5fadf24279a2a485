package org.asaman.cli;

import static org.asaman.cli.SyncedProjectFixture.DEMO_WHEEL;
import static org.asaman.cli.SyncedProjectFixture.LOCK_FILE;
import static org.asaman.cli.SyncedProjectFixture.VERIFIED_REQUIREMENTS;
import static org.asaman.cli.SyncedProjectFixture.assertExitCode;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.asaman.testing.FakeIndex;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Tests that a change of `exclude-newer` touches only the wheels whose pins it excludes. `demo` is
/// built with `tool`, whose version 1.0 is from 1 February 2024.
final class ChangedExcludeNewerTest {
  private static final String UV_SETTINGS = "uv.toml";
  private static final String OWN_SETTINGS = "asaman.toml";
  private static final String UPLOAD_TIME = "2024-02-20T00:00:00Z";
  private static final String LATE_WHEEL = "tool-2.0-1-py3-none-any.whl";
  private static final String LATE_UPLOAD_TIME = "2024-02-28T00:00:00Z";

  @TempDir Path tempDir;
  private SyncedProjectFixture fixture;
  private String originalSettings;

  @BeforeEach
  void syncProject() throws Exception {
    fixture = new SyncedProjectFixture(tempDir);
    originalSettings = fixture.read(OWN_SETTINGS);
    Path _ =
        fixture.buildFixture.publishWheel("tool-2.0-py3-none-any.whl", "tool", "2.0", UPLOAD_TIME);
  }

  @AfterEach
  void stopIndex() {
    fixture.close();
  }

  private void setLimit(String file, String line) {
    fixture.write(file, line + "\n" + (file.equals(OWN_SETTINGS) ? originalSettings : ""));
  }

  private List<String> readGeneratedFiles() throws IOException {
    return List.of(
        fixture.read(LOCK_FILE),
        fixture.read(VERIFIED_REQUIREMENTS),
        fixture.read(DEMO_WHEEL + ".build.json"));
  }

  private void pinNewToolWith(String file, String line) throws Exception {
    setLimit(file, line);
    assertExitCode(0, fixture.sync("--upgrade"));
    assertThat(fixture.read(LOCK_FILE)).contains("tool-2.0-py3");
    fixture.commit();
  }

  @Tag("heavy")
  @ParameterizedTest
  @CsvSource({UV_SETTINGS, OWN_SETTINGS})
  void keepsEveryLineWhilePinsFit(String file) throws Exception {
    pinNewToolWith(file, "exclude-newer = '2024-06-01'");
    List<String> generatedFiles = readGeneratedFiles();
    Path _ =
        fixture.buildFixture.publishWheel(
            "tool-3.0-py3-none-any.whl", "tool", "3.0", "2024-07-01T00:00:00Z");

    for (String line :
        List.of(
            "",
            "exclude-newer = '7 days'",
            "exclude-newer = '2024-02-25'",
            "exclude-newer = '2025-01-01'")) {
      setLimit(file, line);
      assertExitCode(0, fixture.sync("--locked"), "3 kept");
      assertExitCode(0, fixture.sync(), "3 kept");
      assertThat(readGeneratedFiles()).as(line).isEqualTo(generatedFiles);
    }

    assertThat(assertExitCode(0, fixture.verify("--since", "HEAD"))).doesNotContain("match");
    fixture.runShell("rm wheels/demo*");
    String project = fixture.projectDir.toString();
    assertExitCode(
        0, fixture.buildFixture.runWithCache("empty", "sync", project, "--locked", "--no-install"));
    assertExitCode(0, fixture.buildFixture.runWithCache("other", "verify", project + "/wheels"));
    assertThat(
            assertExitCode(
                0,
                fixture.buildFixture.run(
                    "build", project + "/requirements.txt", "-o", tempDir + "/again")))
        .doesNotContain("exclude-newer");
  }

  @Test
  void keepsEveryLineWhilePinsFitDateOfUv() throws Exception {
    keepsEveryLineWhilePinsFit(UV_SETTINGS);
  }

  @Test
  void keepsEveryLineIfLimitsAreAdded() throws Exception {
    List<String> generatedFiles = readGeneratedFiles();
    setLimit(
        UV_SETTINGS, "exclude-newer = '2020-01-01'\nexclude-newer-package.tool = '2025-01-01'");

    assertExitCode(0, fixture.sync(), "3 kept");

    assertThat(readGeneratedFiles()).isEqualTo(generatedFiles);
    assertExitCode(0, fixture.verify("--since", "HEAD"));
  }

  @Tag("heavy")
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          uv.toml     | exclude-newer = "2024-02-10"
          uv.toml     | exclude-newer-package.tool = "2024-02-10"
          asaman.toml | exclude-newer = "2024-02-10"
          """)
  void pinsAgainOnlyWhatNoLongerFits(String file, String line) throws Exception {
    pinNewToolWith(file, "exclude-newer = '2024-06-01'");
    setLimit(file, line);

    assertExitCode(1, fixture.sync("--locked"), "tool 2.0 is newer than `exclude-newer` allows");
    assertExitCode(0, fixture.sync(), "2 kept");

    assertThat(fixture.read(DEMO_WHEEL + ".build.json")).contains("tool-1.0-py3");
    assertExitCode(0, fixture.sync("--locked"));
    assertExitCode(0, fixture.verify("--since", "HEAD"));
  }

  @Test
  void pinsAgainOnlyWhatNoLongerFitsOwnDate() throws Exception {
    pinsAgainOnlyWhatNoLongerFits(OWN_SETTINGS, "exclude-newer = '2024-02-10'");
  }

  @Test
  void pinsAgainIfRemovedSettingUncoversDateOfUv() throws Exception {
    setLimit(UV_SETTINGS, "exclude-newer = '2024-02-10'");
    pinNewToolWith(OWN_SETTINGS, "exclude-newer = '2024-06-01'");
    setLimit(OWN_SETTINGS, "");

    assertExitCode(0, fixture.sync(), "2 kept");

    assertThat(fixture.read(LOCK_FILE)).contains("tool-1.0-py3");
    assertExitCode(0, fixture.verify());
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          uv.toml     | exclude-newer = "2024-02-10"
          uv.toml     | exclude-newer-package.tool = "2024-02-10"
          asaman.toml | exclude-newer = "2024-02-10"
          """)
  void buildsDoNotTrustUploadTimesInBuildLock(String file, String line) throws Exception {
    pinNewToolWith(file, "exclude-newer = '2024-06-01'");
    fixture.runShell("sed -i s/2024-02-20/2024-02-02/ " + LOCK_FILE);
    fixture.commit();
    setLimit(file, line);
    assertExitCode(0, fixture.sync(), "3 kept");

    assertExitCode(1, fixture.verify("--since", "HEAD"), "uploaded on " + UPLOAD_TIME);

    fixture.runShell("rm wheels/demo*");
    String project = fixture.projectDir.toString();
    assertExitCode(
        2,
        fixture.buildFixture.runWithCache("empty", "sync", project, "--locked", "--no-install"),
        "uploaded on " + UPLOAD_TIME);
  }

  @Test
  void pinsUndatedToolAgainOnlyAfterEarlierDate() throws Exception {
    // Without an upload time, asaman takes a wheel's date from the files in it.
    fixture.runShell(
        """
        mkdir ../new; cd ../new; python3 -m zipfile -e ../offered/tool-2.0-py3-none-any.whl .
        find . -exec touch -d 2024-02-20 {} +; python3 -m zipfile -c ../2.0.whl *; rm -r *
        python3 -m zipfile -e ../offered/tool-1.0-py3-none-any.whl .
        find . -exec touch -d 2024-02-01 {} +; python3 -m zipfile -c ../1.0.whl *
        """);
    for (String version : List.of("1.0", "2.0")) {
      FakeIndex _ =
          fixture.buildFixture.index.add(
              "tool",
              "tool-" + version + "-py3-none-any.whl",
              Files.readAllBytes(tempDir.resolve(version + ".whl")),
              Map.of("core-metadata", false));
    }
    fixture.runShell("rm -r ../store wheels/*.whl* " + LOCK_FILE + " " + VERIFIED_REQUIREMENTS);
    // Both limits are after the release of Python 3.15, whose day the build tools are from.
    pinNewToolWith(UV_SETTINGS, "exclude-newer = '2026-12-01'");
    setLimit(UV_SETTINGS, "exclude-newer = '2026-11-01'");
    assertExitCode(0, fixture.sync("--locked"), "3 kept");

    setLimit(UV_SETTINGS, "exclude-newer = '2024-02-10'");
    assertExitCode(1, fixture.sync("--locked"), "tool 2.0 may be newer");
    assertExitCode(0, fixture.sync(), "2 kept");

    assertThat(fixture.read(LOCK_FILE)).contains("tool-1.0-py3");
    assertExitCode(0, fixture.sync("--locked"), "3 kept");
  }

  @Test
  void ignoresWheelThatIsNewerThanDateOfItsTool() throws Exception {
    Path _ = fixture.buildFixture.publishWheel(LATE_WHEEL, "tool", "2.0", LATE_UPLOAD_TIME);
    pinNewToolWith(UV_SETTINGS, "exclude-newer-package.tool = '2024-02-25'");
    List<String> generatedFiles = readGeneratedFiles();
    assertThat(fixture.read(DEMO_WHEEL + ".build.json")).doesNotContain(LATE_WHEEL);
    assertExitCode(0, fixture.verify());

    setLimit(UV_SETTINGS, "");
    assertExitCode(0, fixture.sync(), "3 kept");

    assertThat(readGeneratedFiles()).isEqualTo(generatedFiles);
  }

  @Test
  void checksInstalledWheelOfToolWithItsOwnDate() throws Exception {
    Path _ = fixture.buildFixture.publishWheel(LATE_WHEEL, "tool", "2.0", LATE_UPLOAD_TIME);
    pinNewToolWith(UV_SETTINGS, "exclude-newer-package.tool = '2025-01-01'");
    setLimit(OWN_SETTINGS, "exclude-newer = '2024-02-25'");
    assertExitCode(1, fixture.verify(), "uploaded on " + LATE_UPLOAD_TIME);
    fixture.commit();

    setLimit(UV_SETTINGS, "");
    assertExitCode(1, fixture.verify("--since", "HEAD"), "uploaded on " + LATE_UPLOAD_TIME);

    setLimit(UV_SETTINGS, "exclude-newer-package.tool = '2025-01-01'");
    assertExitCode(0, fixture.sync());
    assertThat(fixture.read(DEMO_WHEEL + ".build.json")).doesNotContain(LATE_WHEEL);
    assertExitCode(0, fixture.sync("--locked"), "3 kept");
  }

  @Test
  void pinsLateWheelAgainIfSourceBuildsAllowIt() throws Exception {
    Path _ = fixture.buildFixture.publishWheel(LATE_WHEEL, "tool", "2.0", LATE_UPLOAD_TIME);
    setLimit(OWN_SETTINGS, "allow-binary = ['tool']");
    assertExitCode(0, fixture.sync("--upgrade", "--build-deps", "source"));
    setLimit(UV_SETTINGS, "exclude-newer = '2024-02-25'");

    assertExitCode(1, fixture.sync("--locked"), "tool 2.0 is newer than `exclude-newer` allows");
  }
}
