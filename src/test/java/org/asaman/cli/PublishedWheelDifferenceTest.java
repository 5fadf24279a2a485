package org.asaman.cli;

import static org.asaman.cli.SyncedProjectFixture.assertExitCode;
import static org.asaman.cli.TwoWheelReleaseFixture.files;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Map;
import java.util.stream.IntStream;
import org.asaman.formats.digest.Digest;
import org.asaman.host.git.GitTestCommands;
import org.asaman.testing.CliTestRunner;
import org.asaman.testing.FakeIndex;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests that a sync names each difference between a built wheel and the published wheel.
final class PublishedWheelDifferenceTest {
  @TempDir Path tempDir;

  @Test
  void namesEveryKindOfDifferenceInOneWarning() throws IOException {
    try (TwoWheelReleaseFixture project = new TwoWheelReleaseFixture(tempDir)) {
      project.publish(
          "demo",
          files(
              "demo/__init__.py", "LIMIT = 1\n",
              "demo/py.typed", "",
              "demo/run.sh*", "#!/bin/sh\n",
              "demo/table.json", "[1]",
              "/LICENSE", "MIT",
              "/entry_points.txt", "[console_scripts]\na = demo:a\n",
              "METADATA", "Requires-Python: >=3.8\nProvides-Extra: fast\nRequires-Dist: other\n"),
          files(
              "demo/__init__.py", "LIMIT = 2\n",
              "demo/empty.py", "",
              "demo/run.sh", "#!/bin/sh\n",
              "demo/table.json*", "[2]",
              "/entry_points.txt", "[console_scripts]\nb = demo:b\n",
              "METADATA", "Requires-Python: >=3.9\n"));
      project.publish("other", files("other.py", "", "other.dat", "1"), files("other.py", ""));

      String output = assertSync(project, "--accept", "--reason=test");

      // The sync runs again after `--accept`.
      assertThat(output.substring(output.indexOf("accepted finding")))
          .containsOnlyOnce("warning:")
          .contains(
              "2 built wheels differ from the published wheels",
              "demo 1.0: changes demo/__init__.py, demo/table.json;",
              "lacks demo-1.0.dist-info/LICENSE, demo/py.typed; adds demo/empty.py;",
              "lacks the executable bit of demo/run.sh; adds the executable bit to demo/table.json;",
              "lacks the entry point [console_scripts] a = demo:a;",
              "adds the entry point [console_scripts] b = demo:b;",
              "lacks the requirements other, Requires-Python >=3.8;",
              "adds the requirement Requires-Python >=3.9; lacks the extra fast",
              "other 1.0: lacks other.dat");
      String[] command =
          output
              .lines()
              .filter(line -> line.contains("asaman diff"))
              .findFirst()
              .orElseThrow()
              .replace("asaman diff", "diff")
              .strip()
              .split(" ");
      assertThat(project.commands.run(command).out()).contains("-LIMIT = 1", "+LIMIT = 2");
    }
  }

  @Test
  void staysSilentAboutWhatRulesShowToBeHarmless() throws IOException {
    try (TwoWheelReleaseFixture project = new TwoWheelReleaseFixture(tempDir)) {
      project.publish(
          "demo",
          files(
              "demo/__init__.py", "a = 1\r\n",
              "demo/_version.py", "# old template\nversion = '1.0'\n",
              "/LICENSE", "MIT",
              "/top_level.txt", "demo\n",
              "METADATA", "Summary: old\nRequires-Python: ~=3.8\n"),
          files(
              "demo/__init__.py", "a = 1\n",
              "demo/_version.py", "version = \"1.0\"\nversion_tuple = (1, 0)\n",
              "/licenses/LICENSE", "MIT",
              "METADATA", "Summary: new\nRequires-Python: >=3.8,<4\n"));

      assertThat(assertSync(project)).doesNotContain("published wheel");
    }
  }

  @Test
  void warnsOfCodeBehindTheNameOfHarmlessFile() throws IOException {
    try (TwoWheelReleaseFixture project = new TwoWheelReleaseFixture(tempDir)) {
      String version = "version = '1.0'\n";
      String usesTests = "import tested.tests.util\n";
      project.publish(
          "demo",
          files("demo/__init__.py", "", "demo/_version.py", version + "def describe(): pass\n"),
          files("demo/__init__.py", "", "demo/_version.py", version));
      project.publish(
          "script",
          files("script/run.sh", "#!/bin/sh\nexit\n"),
          files("script/run.sh", "#!/bin/sh\r\nexit\r\n"));
      project.publish(
          "hook", files("hook.py", ""), files("hook.py", "", "hook-nspkg.pth", "import os\n"));
      project.publish(
          "tested",
          files("tested/__init__.py", "", "tested/a.py", usesTests, "tested/tests/util.py", ""),
          files("tested/__init__.py", "", "tested/a.py", usesTests));

      project.publish(
          "small",
          files(
              "small/__init__.py", "A = b'a'\n",
              "small/.config/defaults.json", "{}",
              "small/test/client.py", "",
              "small/tool.py*", "#!/usr/bin/env python3\n"),
          files("small/__init__.py", "A = b'a'\n", "small/tool.py*", "#!/usr/bin/env python3\r\n"));
      project.publish("prefix", files("prefix.py", "A = b'a'\n"), files("prefix.py", "A = 'a'\n"));
      project.publish(
          "commit",
          files("commit.py", version + "__commit_id__ = commit_id = None\n"),
          files("commit.py", version));

      assertThat(assertExitCode(1, project.sync()))
          .contains(
              "because of 1 package",
              "small 1.0: changes small/tool.py; lacks small/.config/defaults.json, small/test/client.py",
              "warning: 7 built wheels differ",
              "demo 1.0: changes demo/_version.py",
              "script 1.0: changes script/run.sh",
              "hook 1.0: adds hook-nspkg.pth",
              "tested 1.0: lacks tested/tests/util.py");
    }
  }

  @Test
  void givesOnlyNoteForMinorDifferences() throws IOException {
    try (TwoWheelReleaseFixture project = new TwoWheelReleaseFixture(tempDir)) {
      Map<String, String> built = files("demo/__init__.py", "a = 1  # one\n");
      IntStream.range(0, 10).forEach(i -> built.put("tests/test_" + i + ".py", "1 / 0\n"));
      project.publish("demo", files("demo/__init__.py", "a = 1\n", "demo/py.typed", ""), built);
      project.publish(
          "space",
          files("space/a.py", "", "space-1.0-py3.6-nspkg.pth", "\n"),
          files("space/a.py", "", "space-1.0-py3.14-nspkg.pth", "\n"));

      assertThat(assertSync(project, "--verbose"))
          .doesNotContain("warning:")
          .contains(
              "note: 2 built wheels differ slightly",
              "| space 1.0: renames space-1.0-py3.6-nspkg.pth to space-1.0-py3.14-nspkg.pth",
              "demo 1.0: changes demo/__init__.py; lacks demo/py.typed; adds tests/test_0.py",
              "and 2 more",
              "tests/test_9.py");
    }
  }

  @Test
  void warnsOfMissingFilesOnlyIfNothingMakesUpForThem() throws IOException {
    try (TwoWheelReleaseFixture project = new TwoWheelReleaseFixture(tempDir)) {
      String requires = "Requires-Dist: zbase\n";
      String usesDocs = "def f():\n    from . import docs\n";
      project.publish(
          "copies",
          files("copies.py", "", "zbase/core.py", "", "METADATA", requires),
          files("copies.py", "", "METADATA", requires));
      project.publish("stranger", files("s.py", "", "zbase/core.py", ""), files("s.py", ""));
      project.publish("zbase", files("zbase/core.py", ""), files("zbase/core.py", ""));
      project.publish("idle", files("i/a.py", "", "i/sphinx/b.py", ""), files("i/a.py", ""));
      project.publish(
          "used", files("u/a.py", usesDocs, "u/docs/b.py", ""), files("u/a.py", usesDocs));

      assertThat(assertExitCode(1, project.sync()))
          .containsSubsequence(
              "warning: 2 built wheels differ",
              "stranger 1.0: lacks zbase/core.py",
              "used 1.0: lacks u/docs/b.py",
              "note: 2 built wheels differ slightly",
              "copies 1.0: lacks zbase/core.py | idle 1.0: lacks i/sphinx/b.py",
              "because of 2 packages");
    }
  }

  @Test
  void stopsAtAllWheelsThatLackFilesUntilTheyAreAccepted() throws Exception {
    try (TwoWheelReleaseFixture project = new TwoWheelReleaseFixture(tempDir)) {
      project.publish("demo", files("demo.py", "", "demo.json", "1"), files("demo.py", ""));
      project.publish("other", files("other.py", "", "more.py", ""), files("other.py", ""));
      GitTestCommands.git(tempDir, "init", "-q");
      GitTestCommands.git(tempDir, "add", "requirements.txt");
      GitTestCommands.git(
          tempDir, "-c", "user.name=t", "-c", "user.email=t@example.org", "commit", "-qm", "start");
      String wheels = tempDir.resolve("wheels").toString();

      assertExitCode(
          1,
          project.sync(),
          "because of 2 packages",
          "demo.json",
          "more.py",
          "--only-binary other");
      assertThat(tempDir.resolve(SyncedProjectFixture.VERIFIED_REQUIREMENTS)).doesNotExist();
      assertExitCode(0, project.sync("--accept", "--reason=test"), "added 2 accepted findings");
      assertExitCode(
          0,
          project.commands.run("verify", wheels, "--accept", "--reason=test"),
          "no accepted finding was");
      assertExitCode(0, project.commands.run("verify", wheels, "--since", "HEAD"));

      // The wheels are still new to the last commit, but no longer to the project.
      Files.delete(tempDir.resolve("asaman-accepted.toml"));
      assertSync(project);
      assertExitCode(
          1,
          project.commands.run("verify", wheels, "--since", "HEAD"),
          "2 of 2 wheels match",
          "lacks files");
    }
  }

  @Test
  void stopsAtCodeThatOnlyTheBuildHasButNotAtAVersionOrAComment() throws IOException {
    try (TwoWheelReleaseFixture project = new TwoWheelReleaseFixture(tempDir)) {
      project.publishWithBuildStep(
          "demo",
          files(
              "demo/a.py", "a = 1\n",
              "demo/b.py", "GIT_VERSION = 'git'\n",
              "demo/_version.py", "version = '1.0'\n",
              "demo-1.0.data/scripts/run", "#!python\npass\n"),
          files(
              "demo/a.py", "a = 1\nprint('marker')\n",
              "demo/_version.py", "version = '1.0'\nprint('marker')\n",
              "demo/added.py", "print('marker')\n",
              "demo/b.py", "GIT_VERSION = 'echo marker'\n",
              "demo-1.0.data/scripts/run", "#!/usr/bin/env -S python3 -c print(1)\npass\n",
              "demo-1.0.dist-info/entry_points.txt", "[console_scripts]\nls = demo:a\n",
              "sitecustomize.py", "a = 1\n",
              "start.pth", "import os\n"));
      project.publishWithBuildStep(
          "honest",
          files("honest/a.py", "a = 1\n", "honest/b.py", "__version__ = '0'\ndef f(): pass\n"),
          files(
              "honest/a.py", "# Generated.\na = 1\r\n",
              "honest/b.py", "__version__ = '1.0'\ndef f(): pass\n",
              "honest/_version.py", "version = '1.0'\n"));

      String output = assertExitCode(1, project.sync(), "because of 1 package");
      assertThat(output.substring(output.indexOf("the build put in code")))
          .contains(
              "demo/a.py", "demo/_version.py", "demo/added.py", "start.pth", "+print('marker')")
          .contains("demo/b.py", "scripts/run", "entry_points.txt", "sitecustomize.py")
          .doesNotContain("honest/");
      assertThat(tempDir.resolve("wheels/demo-1.0-py3-none-any.whl")).doesNotExist();
      assertSync(project, "--accept", "--reason=test");
    }
  }

  @Test
  void failsIfTheIndexDoesNotServeThePublishedWheel() throws IOException {
    try (TwoWheelReleaseFixture project = new TwoWheelReleaseFixture(tempDir)) {
      project.publish("demo", files("demo.py", "a = 1\n"), files("demo.py", "a = 2\n"));
      FakeIndex.Fault[] refusals = new FakeIndex.Fault[100];
      Arrays.fill(refusals, new FakeIndex.Fault.Status(404, Map.of()));
      FakeIndex _ =
          project.commands.index.injectFaults("/files/demo-1.0-py3-none-any.whl", refusals);

      assertExitCode(
          1, project.sync("--accept", "--reason=test"), "cannot compare the built wheel with");
      assertExitCode(0, project.sync("--no-index", "--find-links", tempDir.toString()));
    }
  }

  @Test
  void comparesWithTheLockedWheelAndNotWithLaterUpload() throws IOException {
    try (TwoWheelReleaseFixture project = new TwoWheelReleaseFixture(tempDir)) {
      Map<String, String> built = files("demo.py", "a = 2\n");
      project.publishWithoutWheel("demo", built);
      Digest locked = project.upload("demo", "1.0", files("demo.py", "a = 1\n"));
      project.upload("demo", "1.0-1", built);
      String line = Files.readString(tempDir.resolve("requirements.txt")).strip();
      project.commands.writeFile("requirements.txt", line + " --hash=sha256:" + locked.hash());

      assertThat(assertSync(project)).contains("demo 1.0: changes demo.py");
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"1.0", "1.0-1"})
  void warnsIfTheIndexHasReplacedTheLockedWheel(String versionAndBuildTag) throws IOException {
    try (TwoWheelReleaseFixture project = new TwoWheelReleaseFixture(tempDir)) {
      Map<String, String> built = files("demo.py", "a = 2\n");
      project.publishWithoutWheel("demo", built);
      project.upload("demo", versionAndBuildTag, built);
      project.useUvLock(
          "{ name = 'demo' }",
          "{ url = 'https://files.invalid/demo-1.0-py3-none-any.whl', hash = 'sha256:%s' }"
              .formatted("0".repeat(64)));

      assertThat(assertSync(project))
          .contains("warning: cannot compare demo 1.0", "has replaced the wheel");
    }
  }

  @Test
  void namesOnlyTheDifferencesThatNoPatchExplains() throws IOException {
    try (TwoWheelReleaseFixture project = new TwoWheelReleaseFixture(tempDir)) {
      project.publish(
          "demo",
          files("demo/a.py", "a = 1\n", "demo/b.py", "b = 0\n"),
          files("demo/a.py", "a = 1\n", "demo/b.py", "b = 1\n"));
      String hunk = "--- a/src/demo/X.py\n+++ b/src/demo/X.py\n@@ -1 +1 @@\n-X = 1\n+X = 2\n";
      project.commands.writeFile("fix.patch", hunk.replace("X", "a") + hunk.replace("X", "b"));
      project.configure("[packages.demo]\npatches = ['fix.patch']\n");

      assertThat(assertSync(project)).contains("warning:", "demo 1.0: changes demo/b.py\n");
    }
  }

  @Test
  void importsChangedModulesAndTheRestOfTheirNamespace() throws IOException {
    try (TwoWheelReleaseFixture project = new TwoWheelReleaseFixture(tempDir)) {
      Map<String, String> neighbor = files("space/other/__init__.py", "");
      project.publish("other", neighbor, neighbor);
      project.publish(
          "demo",
          files("space/demo/__init__.py", ""),
          files("space/demo/__init__.py", "", "space/__init__.py", "__path__ = []\n"));
      project.publish(
          "deep",
          files("deep/__init__.py", "", "deep/old.py", ""),
          files("deep/__init__.py", "", "deep/old.py", "print 'Python 2'\n"));

      assertThat(assertSync(project))
          .contains(
              "breaks the import of space.other, which is in the same namespace: No module named",
              "import deep.old fails: SyntaxError");
    }
  }

  @Test
  void callsWheelBrokenIfOnlyThePublishedWheelImports() throws IOException {
    try (TwoWheelReleaseFixture project = new TwoWheelReleaseFixture(tempDir)) {
      project.publish(
          "demo",
          files("demo/__init__.py", ""),
          files("demo/__init__.py", "raise ImportError('the library is too old')\n"));

      assertThat(assertSync(project))
          .contains("the built wheel does not load", "the library is too old")
          .doesNotContain("could not confirm");
    }
  }

  @Test
  void doesNotCallWheelBrokenIfItsNamespaceNeedsAVariable() throws IOException {
    try (TwoWheelReleaseFixture project = new TwoWheelReleaseFixture(tempDir)) {
      Map<String, String> plugin = files("demo/plugin/__init__.py", "");
      project.publish("plugin", plugin, plugin);
      String code = "import os\nKEY = os.environ['DEMO_KEY']\n";
      project.publish(
          "demo", files("demo/__init__.py", code + "a = 1\n"), files("demo/__init__.py", code));

      assertThat(assertSync(project))
          .contains("could not confirm that demo 1.0", "DEMO_KEY")
          .doesNotContain("does not load");
    }
  }

  private static String assertSync(TwoWheelReleaseFixture project, String... options) {
    CliTestRunner.Result result = project.sync(options);
    assertThat(result.exitCode()).as(result.err()).isZero();
    return result.err();
  }
}
