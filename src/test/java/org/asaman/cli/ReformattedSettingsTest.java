package org.asaman.cli;

import static org.asaman.cli.SyncedProjectFixture.LOCK_FILE;
import static org.asaman.cli.SyncedProjectFixture.VERIFIED_REQUIREMENTS;
import static org.asaman.cli.SyncedProjectFixture.assertExitCode;
import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests that reformatting the settings files, such as by sorting keys or changing line endings,
/// does not change the files that `asaman sync` generates.
final class ReformattedSettingsTest {
  private static final String SETTINGS =
      """
      [verify]
      repository-hosts = ["b.example.org", "a.example.org"]
      allow = [
        { package = "b==1", result = "unexplained", reason = "read" },
        { package = "a==1", result = "unexplained", reason = "read" },
      ]
      [packages.other]
      build-requires = ["tool>=1, <9", "closed"]
      [packages."demo>=1"]
      extra-build-requires = ["tool", "closed", "tool"]
      [packages.demo]
      extra-build-requires = ["tool<9"]
      environment = { B = "1", A = "2" }
      config-settings = { b = ["y", "x"], a = "1" }
      """;
  private static final String SORTED_SETTINGS =
      """
      packages.demo.config-settings = { a = "1", b = ["y", "x"] }
      packages.demo.environment = { A = "2", B = "1" }
      packages.demo.extra-build-requires = ["tool<9"]
      packages."demo>=1".extra-build-requires = ["closed", "tool", "tool"]
      packages.other = { build-requires = ["closed", "tool>=1, <9"] }
      verify.allow = [
        { package = "a==1", reason = "read", result = "unexplained" },
        { package = "b==1", reason = "read", result = "unexplained" },
      ]
      verify.repository-hosts = ["a.example.org", "b.example.org"]
      """;
  private static final String UV_SETTINGS =
      """
      build-constraint-dependencies = ["tool<9", "closed<9"]
      no-binary-package = ["b", "a"]
      exclude-newer-package = { b = "2025-01-01T00:00:00Z", a = "2025-01-01T00:00:00Z" }
      extra-build-dependencies = { demo = ["tool", "closed"] }
      extra-build-variables = { demo = { D = "1", C = "2" } }
      config-settings = { d = ["y", "x"], c = "1" }
      """;
  private static final String SORTED_UV_SETTINGS =
      """
      build-constraint-dependencies = ["closed<9", "tool<9"]
      config-settings = { c = "1", d = ["y", "x"] }
      exclude-newer-package = { a = "2025-01-01T00:00:00Z", b = "2025-01-01T00:00:00Z" }
      extra-build-dependencies.demo = ["closed", "tool"]
      extra-build-variables.demo = { C = "2", D = "1" }
      no-binary-package = ["a", "b"]
      """;

  @TempDir Path tempDir;

  @Test
  void keepsLockFileValidAfterSettingsAreSorted() throws Exception {
    try (SyncedProjectFixture fixture = new SyncedProjectFixture(tempDir)) {
      String syncTable = fixture.read("asaman.toml");
      fixture.write("asaman.toml", syncTable + SETTINGS);
      fixture.write("uv.toml", UV_SETTINGS);
      assertExitCode(0, fixture.sync());
      fixture.commit();
      fixture.write("asaman.toml", SORTED_SETTINGS + syncTable);
      fixture.write("uv.toml", SORTED_UV_SETTINGS);
      assertNothingChanges(fixture);

      fixture.runShell("rm wheels/*.whl");
      assertExitCode(0, fixture.sync());
      fixture.runShell("git diff --exit-code");

      for (String file : List.of("asaman.toml", "uv.toml")) {
        fixture.reset();
        fixture.write(file, fixture.read(file).replace("\"y\", \"x\"", "\"x\", \"y\""));
        assertExitCode(1, fixture.sync("--locked"), "settings");
      }
    }
  }

  @Test
  void preservesByteOrderMarkAndCrlfInSettings() throws Exception {
    try (SyncedProjectFixture fixture = new SyncedProjectFixture(tempDir)) {
      fixture.write("pyproject.toml", "[project]\nname = 'app'\nversion = '1'\n");
      fixture.write("uv.toml", "pip = {\n  custom-compile-command = \"\\e\\x41\",\n}\n");
      fixture.commit();
      for (String file :
          List.of(
              "asaman.toml",
              "pyproject.toml",
              "uv.toml",
              "requirements.txt",
              LOCK_FILE,
              VERIFIED_REQUIREMENTS)) {
        fixture.write(file, "\uFEFF" + fixture.read(file).strip().replace("\n", "\r\n"));
      }
      assertNothingChanges(fixture);

      String settings = fixture.read("asaman.toml");
      fixture.switchToPublishedDemo();
      assertThat(fixture.read("asaman.toml"))
          .isEqualTo(settings.replace("\"closed\"", "\"closed\", \"demo\""));
    }
  }

  private static void assertNothingChanges(SyncedProjectFixture fixture) throws Exception {
    fixture.commit();
    assertExitCode(0, fixture.sync("--locked"), "3 kept");
    assertExitCode(0, fixture.sync(), "3 kept");
    fixture.runShell("git diff --exit-code");
    assertExitCode(0, fixture.generate("--check"));
    assertExitCode(0, fixture.verify(), "2 of 2 wheels match");
    assertThat(assertExitCode(0, fixture.verify("--since", "HEAD~")))
        .doesNotContain("match", "warning");
  }
}
