package org.asaman.cli;

import static org.asaman.cli.TwoWheelReleaseFixture.files;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.stream.Stream;
import org.asaman.formats.applock.DependencyFileReader;
import org.asaman.formats.applock.GroupAndExtraSelection;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.testing.CliTestRunner;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Tests that a sync compares the requirements of a built wheel with the application's lock.
final class BuiltWheelRequirementsTest {
  private static final String ALL_EXTRAS = "extra[fast]; extra == 'all'\nRequires-Dist: ";

  @TempDir Path tempDir;

  @Test
  void failsOnEachSyncIfOnlyTheBuiltWheelNeedsAnotherPackage() throws IOException {
    try (TwoWheelReleaseFixture project = new TwoWheelReleaseFixture(tempDir)) {
      project.publish("newer", requires("newer", "helper"), requires("newer", "helper>=2"));
      project.publish("more", requires("more", "helper"), requires("more", "absent"));
      project.publish("host", requires("host", "plugin"), requires("host", "plugin[fast]"));
      project.publishWithoutWheel("plugin", requires("plugin", "absent; extra == 'fast'"));
      project.publish(
          "extra",
          requires("extra", ALL_EXTRAS + "helper; extra == 'fast'"),
          requires("extra", ALL_EXTRAS + "helper>=3; extra == 'fast'"));
      project.publishWithoutWheel("helper", requires("helper", "extra[all]"));

      // The first sync writes the build lock, which must not make the second one pass.
      for (int run = 0; run < 2; run++) {
        CliTestRunner.Result result = project.sync();
        assertThat(result.exitCode()).isOne();
        assertThat(result.err())
            .contains("4 packages failed", "requirements.txt has 1.0", "--only-binary")
            .contains("newer 1.0 requires helper>=2", "more 1.0 requires absent")
            .contains("host 1.0 requires absent", "extra 1.0 requires helper>=3");
        assertThat(tempDir.resolve("verified-requirements.txt")).doesNotExist();
      }
    }
  }

  @Test
  void warnsIfTheLockIgnoresThePublishedRequirementToo() throws IOException {
    try (TwoWheelReleaseFixture project = new TwoWheelReleaseFixture(tempDir)) {
      project.publish("demo", requires("demo", "helper>=2"), requires("demo", "helper>=2"));
      project.publishWithoutWheel("alone", requires("alone", "helper<1"));
      project.publish(
          "unused",
          requires("unused", "helper; extra == 'fast'"),
          requires("unused", "helper>=3; extra == 'fast'"));
      project.publishWithoutWheel("helper", files("helper.py", ""));

      // The second sync keeps the wheels, as it does those of an older version of asaman.
      for (int run = 0; run < 2; run++) {
        CliTestRunner.Result result = project.sync();
        assertThat(result.exitCode()).as(result.err()).isZero();
        assertThat(result.err())
            .contains("warning: the lock does not meet", "demo 1.0 requires helper>=2")
            .contains("alone 1.0 requires helper<1")
            .doesNotContain("unused 1.0 requires");
      }
    }
  }

  @ParameterizedTest
  @CsvSource({"win32, 0", "linux, 1"})
  void checksAnExtraOnlyOnThePlatformThatRequestsIt(String platform, int exitCode)
      throws IOException {
    try (TwoWheelReleaseFixture project = new TwoWheelReleaseFixture(tempDir)) {
      project.publishWithoutWheel("demo", requires("demo", "helper>=2; extra == 'fast'"));
      project.publishWithoutWheel("helper", files("helper.py", ""));
      project.useUvLock(
          """
          { name = "demo" }, { name = "helper" },
          { name = "demo", extra = ["fast"], marker = "sys_platform == '%s'" },
          """
              .formatted(platform),
          "");

      CliTestRunner.Result result = project.sync();

      assertThat(result.exitCode()).as(result.err()).isEqualTo(exitCode);
      assertThat(result.err().contains("requires helper>=2")).isEqualTo(exitCode == 1);
    }
  }

  @Test
  void acceptsOverriddenRequirement() throws IOException {
    try (TwoWheelReleaseFixture project = new TwoWheelReleaseFixture(tempDir)) {
      project.publishWithoutWheel("demo", requires("demo", "helper>=2"));
      project.publishWithoutWheel("helper", files("helper.py", ""));
      project.commands.writeFile(
          "requirements.txt",
          "#    uv pip compile requirements.in --override overrides.txt\n"
              + Files.readString(tempDir.resolve("requirements.txt")));

      CliTestRunner.Result result = project.sync();

      assertThat(result.exitCode()).as(result.err()).isZero();
      assertThat(result.err()).doesNotContain("does not meet");
    }
  }

  @Test
  void readsWhichPackagesUvOverrides() throws IOException {
    Path lock =
        Files.writeString(
            tempDir.resolve("uv.lock"),
            """
            version = 1
            [manifest]
            overrides = [
                { package = { name = "requests" }, dependencies = [{ name = "urllib3", specifier = "<2" }] },
                { name = "idna", specifier = "==2.0" },
            ]
            excludes = [{ package = { name = "requests" }, dependencies = ["chardet"] }, "certifi"]
            [[package]]
            name = "app"
            version = "1"
            source = { virtual = "." }
            """);
    DependencyFileReader.ParsedFile file =
        new DependencyFileReader(Map.of(), Map::of, GroupAndExtraSelection.BUILD_DEFAULTS)
            .parse(lock);

    assertThat(Stream.of("requests", "urllib3", "idna", "chardet", "certifi", "six"))
        .filteredOn(name -> file.mayOverride(ProjectName.of(name)))
        .containsExactly("urllib3", "idna", "chardet", "certifi");
  }

  private static Map<String, String> requires(String name, String requirement) {
    return files(
        name + ".py", "", "METADATA", "Provides-Extra: fast\nRequires-Dist: " + requirement + "\n");
  }
}
