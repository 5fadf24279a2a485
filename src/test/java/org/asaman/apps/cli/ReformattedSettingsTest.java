package org.asaman.apps.cli;

import static org.asaman.apps.cli.SyncedProjectFixture.LOCK;
import static org.asaman.apps.cli.SyncedProjectFixture.VERIFIED;
import static org.asaman.apps.cli.SyncedProjectFixture.ends;
import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Editors and formatters change the text of the settings, and that changes no generated file.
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
  private static final String UV =
      """
      build-constraint-dependencies = ["tool<9", "closed<9"]
      no-binary-package = ["b", "a"]
      exclude-newer-package = { b = "2025-01-01T00:00:00Z", a = "2025-01-01T00:00:00Z" }
      extra-build-dependencies = { demo = ["tool", "closed"] }
      extra-build-variables = { demo = { D = "1", C = "2" } }
      config-settings = { d = ["y", "x"], c = "1" }
      """;
  private static final String SORTED_UV =
      """
      build-constraint-dependencies = ["closed<9", "tool<9"]
      config-settings = { c = "1", d = ["y", "x"] }
      exclude-newer-package = { a = "2025-01-01T00:00:00Z", b = "2025-01-01T00:00:00Z" }
      extra-build-dependencies.demo = ["closed", "tool"]
      extra-build-variables.demo = { C = "2", D = "1" }
      no-binary-package = ["a", "b"]
      """;

  @TempDir Path folder;

  @Test
  void onlyAnOrderWithMeaningOutdatesTheLock() throws Exception {
    try (SyncedProjectFixture world = new SyncedProjectFixture(folder)) {
      String table = world.read("asaman.toml");
      world.write("asaman.toml", table + SETTINGS);
      world.write("uv.toml", UV);
      ends(0, world.sync());
      world.commit();
      world.write("asaman.toml", SORTED_SETTINGS + table);
      world.write("uv.toml", SORTED_UV);
      assertNothingChanges(world);

      world.shell("rm wheels/*.whl");
      ends(0, world.sync());
      world.shell("git diff --exit-code");

      for (String file : List.of("asaman.toml", "uv.toml")) {
        world.reset();
        world.write(file, world.read(file).replace("\"y\", \"x\"", "\"x\", \"y\""));
        ends(1, world.sync("--locked"), "settings");
      }
    }
  }

  @Test
  void acceptsAndKeepsAByteOrderMarkAndCrlf() throws Exception {
    try (SyncedProjectFixture world = new SyncedProjectFixture(folder)) {
      world.write("pyproject.toml", "[project]\nname = 'app'\nversion = '1'\n");
      world.write("uv.toml", "pip = {\n  custom-compile-command = \"\\e\\x41\",\n}\n");
      world.commit();
      for (String file :
          List.of("asaman.toml", "pyproject.toml", "uv.toml", "requirements.txt", LOCK, VERIFIED)) {
        world.write(file, "\uFEFF" + world.read(file).strip().replace("\n", "\r\n"));
      }
      assertNothingChanges(world);

      String settings = world.read("asaman.toml");
      ends(0, world.sync("--only-binary", "demo"));
      assertThat(world.read("asaman.toml"))
          .isEqualTo(settings.replace("\"closed\"", "\"closed\", \"demo\""));
    }
  }

  private static void assertNothingChanges(SyncedProjectFixture world) throws Exception {
    world.commit();
    ends(0, world.sync("--locked"), "3 kept");
    ends(0, world.sync(), "3 kept");
    world.shell("git diff --exit-code");
    ends(0, world.generate("--check"));
    ends(0, world.verify(), "2 of 2 wheels match");
    assertThat(ends(0, world.verify("--since", "HEAD~"))).doesNotContain("match", "warning");
  }
}
