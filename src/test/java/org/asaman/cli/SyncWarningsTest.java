package org.asaman.cli;

import static org.asaman.cli.TwoWheelReleaseFixture.files;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.asaman.formats.digest.Digest;
import org.asaman.testing.CliTestRunner;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// A sync warns only if there is something to do.
final class SyncWarningsTest {
  @TempDir Path tempDir;

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      textBlock =
          """
          no-build-isolation-package = ['absent', 'Demo'] | --jobs=1    | true
          no-build-isolation-package = ['Demo']   | --only-binary=demo  | false
          no-build-isolation-package = ['absent'] | --jobs=1            | false
          index = [{ name = 'a', url = 'file:///a', explicit = true, exclude-newer = false }] | --jobs=1 | true
          index = [{ name = 'a', url = 'file:///a', explicit = true, exclude-newer-package = { b = false } }] | --jobs=1 | true
          pip.only-binary = [':all:']             | --jobs=1            | true
          pip.no-binary = [':all:']               | --jobs=1            | true
          pip.no-binary = [':all:']               | --build-deps=source | false
          """)
  void warnsOfIgnoredSettingOnlyIfItMatters(String setting, String option, boolean warns)
      throws IOException {
    try (TwoWheelReleaseFixture project = new TwoWheelReleaseFixture(tempDir)) {
      project.publishWithoutWheel("demo", files("demo.py", ""));
      Digest wheel = project.upload("demo", "1.0", files("demo.py", ""));
      Path requirements = project.commands.directory.resolve("requirements.txt");
      Files.writeString(
          requirements, Files.readString(requirements).strip() + " --hash=sha256:" + wheel.hash());
      project.commands.writeFile("uv.toml", setting);

      // The published wheel has no `RECORD`, which stops a sync that takes it.
      String output = sync(project, option, "--accept", "--reason=test");
      assertThat(output.contains("does not apply")).as(output).isEqualTo(warns);
    }
  }

  @Test
  void namesWhatToDoIfAModuleIsMissingThatNoCompiledProgramProvides() {
    try (TwoWheelReleaseFixture project = new TwoWheelReleaseFixture(tempDir)) {
      project.publishWithoutWheel(
          "demo", files("helper.py", "import demo\n", "demo-1.0.data/scripts/demo*", "#!python\n"));
      project.configure("[packages.demo]\nimports = ['helper']\n");

      assertThat(sync(project))
          .contains("warning: could not confirm that demo 1.0", "hint: install the wheel and test");
    }
  }

  @Test
  void onlyNotesAMissingModuleThatTheWheelsProgramProvides() {
    try (TwoWheelReleaseFixture project = new TwoWheelReleaseFixture(tempDir)) {
      project.publishWithoutWheel(
          "demo", files("helper.py", "import demo\n", "demo-1.0.data/scripts/demo*", "\177ELF"));
      project.configure("[packages.demo]\nimports = ['helper']\n");

      assertThat(sync(project))
          .contains(
              "note: could not confirm that demo 1.0 can be imported: import helper does not find")
          .doesNotContain("warning: could not confirm", "hint: install the wheel and test");
    }
  }

  private static String sync(TwoWheelReleaseFixture project, String... options) {
    CliTestRunner.Result result = project.sync(options);
    assertThat(result.exitCode()).as(result.err()).isZero();
    return result.err();
  }
}
