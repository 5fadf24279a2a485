package org.asaman.cli;

import static org.asaman.cli.SyncedProjectFixture.assertExitCode;
import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.asaman.testing.CliTestRunner;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/// Tests `asaman status` on one synced project, which goes through each state in turn.
final class StatusCommandTest {
  private static final String SITE = ".venv/lib/python*/site-packages";

  @TempDir Path tempDir;

  private static CliTestRunner.Result status(SyncedProjectFixture project, String... options) {
    return project.buildFixture.run(
        Stream.concat(Stream.of("status", project.projectDir.toString()), Stream.of(options))
            .toArray(String[]::new));
  }

  /// Returns the package states and the kinds of work, such as `demo=built` and `wheels`.
  private static List<String> describe(SyncedProjectFixture project) {
    CliTestRunner.Result result = status(project, "--json", "-");
    JsonNode json = JsonMapper.shared().readTree(result.out());
    assertThat(json.path("schema").asString()).isEqualTo("asaman/status/1");
    assertThat(result.exitCode()).isEqualTo(json.path("work").isEmpty() ? 0 : 1);
    return Stream.concat(
            json.path("packages")
                .valueStream()
                .map(row -> row.path("name").asString() + "=" + row.path("state").asString()),
            json.path("work").valueStream().map(work -> work.path("kind").asString()))
        .toList();
  }

  /// Returns a script that installs an empty package, as another installer would.
  private static String installEmpty(String name) {
    return """
    (cd %s; mkdir %2$s-2.0.dist-info
    printf 'Name: %2$s\\nVersion: 2.0\\n' > %2$s-2.0.dist-info/METADATA
    printf '%2$s-2.0.dist-info/METADATA,,\\n' > %2$s-2.0.dist-info/RECORD)
    """
        .formatted(SITE, name);
  }

  @Test
  void reportsEachStateAndChangesNothing() throws Exception {
    try (SyncedProjectFixture project = new SyncedProjectFixture(tempDir)) {
      assertThat(describe(project))
          .containsExactly("closed=missing", "demo=missing", "other=missing", "environment");
      assertExitCode(0, project.buildFixture.run("sync", project.projectDir.toString()));

      project.runShell(installEmpty("pip"));
      String summary =
          assertExitCode(
              0,
              status(project, "-v"),
              "2 built from source, 1 published, 1 not covered; all up to date",
              "3 never compared with their commit",
              "asaman sync --check-all");
      assertThat(summary).containsPattern("demo +1.0 +1.0 +never compared +built");
      assertThat(summary).as("`closed` has no sdist").doesNotContain("--no-binary");

      project.runShell(
          "sed -i 's/# unchecked: other 1.0 reason=first-sync/# unchecked: other 1.0 reason=no-commit/' "
              + SyncedProjectFixture.VERIFIED_REQUIREMENTS);
      assertExitCode(0, status(project), "2 never compared", "unchecked (no-commit): other 1.0");

      project.runShell("mv " + SyncedProjectFixture.DEMO_WHEEL + " ..");
      assertThat(describe(project)).contains("demo=unknown", "other=built", "wheels");
      project.runShell(
          "mv ../demo-1.0-py3-none-any.whl wheels; echo '# mine' >> "
              + SyncedProjectFixture.LOCK_FILE);
      assertThat(describe(project))
          .contains("demo=built", "build-lock")
          .doesNotContain("environment");

      // `sed -i` replaces the file, and so leaves uv's hard-linked cache alone.
      project.runShell(
          "git checkout -q -- .; sed -i '$a Changed: yes' %s/other-1.0.dist-info/METADATA\n"
                  .formatted(SITE)
              + "(cd %s; cut -d, -f1 demo-1.0.dist-info/RECORD | xargs rm; touch stray.py)\n"
                  .formatted(SITE)
              + installEmpty("demo")
              + installEmpty("extra")
              + "find . -printf '%p %C@\\n' > ../before");
      assertThat(describe(project))
          .containsExactly(
              "closed=published",
              "demo=foreign",
              "extra=extraneous",
              "other=modified",
              "pip=unchecked",
              "environment",
              "environment");
      assertExitCode(1, status(project), "demo 2.0 (locked: 1.0)", "no package: stray.py");
      project.runShell("find . -printf '%p %C@\\n' | diff - ../before");

      project.runShell("sed -i 's/^other==1.0/other==1.1/' requirements.txt");
      assertThat(describe(project)).contains("build-lock", "wheels", "verified-file");

      project.runShell(
          "git checkout -q -- .; rm -r wheels/*.whl* "
              + SyncedProjectFixture.LOCK_FILE
              + " "
              + SyncedProjectFixture.VERIFIED_REQUIREMENTS);
      assertThat(describe(project)).contains("demo=foreign", "first-sync");
    }
  }
}
