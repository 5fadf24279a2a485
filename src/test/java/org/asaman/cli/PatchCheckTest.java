package org.asaman.cli;

import static org.asaman.cli.PatchedProjectFixture.FIX;
import static org.asaman.cli.SyncedProjectFixture.assertExitCode;
import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.asaman.build.source.patch.PatchWriter;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/// Tests that a sync, a verification and a VEX document count a patch only if it is in the wheel.
final class PatchCheckTest {
  private static final String OLD_C = "const char *fast(void) { return \"old\"; }\n";
  private static final String NEW_C = "const char *fast(void) { return \"MARKER\"; }\n";
  private static final String LACKS = "the wheel lacks changes of 'fix.patch'";
  private static final Map<String, String> FILES =
      Map.of(
          "src/demo/core.py", "limit = 1\n",
          "sources.txt", "fast.c\n",
          "fast.c", OLD_C,
          "windows.c", "int windows = 1;\n",
          "tests/test_core.py", "assert 1\n",
          "CHANGES.rst", "1.0\n");

  @TempDir Path directory;

  @Test
  void acceptsChangesThatAreCopiedOrCompiledOrOutsideTheWheel() throws Exception {
    try (PatchedProjectFixture project = new PatchedProjectFixture(directory, FILES)) {
      project.writePatch(
          Map.of(
              "src/demo/core.py",
              "limit = 2\n",
              "src/demo/sub/__init__.py",
              "# new\n",
              "fast.c",
              NEW_C,
              "windows.c",
              "/* A comment. */\n#include <stdio.h>\nint windows = 1; // Another.\nchar *declared(int a,\n int b);\n",
              "tests/test_core.py",
              "assert 2\n",
              ".github/workflows/ci.yml",
              "on: push\n",
              "requirements-dev.txt",
              "pytest\n",
              "setup.cfg",
              "[flake8]\nignore = E1\n",
              "CHANGES.rst",
              "1.1\n"));
      assertThat(assertExitCode(0, project.sync())).doesNotContain(LACKS);
      assertThat(project.readFromWheel("demo/_fast.so")).contains("MARKER");
      assertExitCode(0, project.verify());

      // The build lock records the check, so another machine downloads and builds nothing.
      project.commands.index.close();
      assertExitCode(0, project.syncWithCache("colleague"), "1 kept");
      assertThat(project.claimsFix("colleague")).isTrue();
    }
  }

  @Test
  void namesUnusedFileAmongUsedOnesUntilItIsAllowed() throws Exception {
    try (PatchedProjectFixture project = new PatchedProjectFixture(directory, FILES)) {
      project.writePatch(
          Map.of(
              "src/demo/core.py",
              "limit = 2\n",
              "fast.c",
              NEW_C,
              "windows.c",
              "int windows = 2;\n"));
      assertThat(
              assertExitCode(
                  1,
                  project.sync(),
                  LACKS,
                  "windows.c: the build gives the same code",
                  "allow-unused = [\"windows.c\"]"))
          .doesNotContain("fast.c", "core.py", "--only-binary");
      assertThat(directory.resolve(SyncedProjectFixture.VERIFIED_REQUIREMENTS)).doesNotExist();

      project.configure(FIX.replace(" }", ", allow-unused = ['windows.c'] }"));
      assertExitCode(0, project.sync());
      assertThat(project.claimsFixInEvidence()).isTrue();
      assertThat(project.claimsFix("store")).isTrue();

      project.configure(FIX);
      assertExitCode(1, project.sync("--locked"));
      assertExitCode(1, project.sync(), LACKS);
    }
  }

  static Stream<Arguments> changesWithoutEffect() {
    String inactiveCode = "#ifdef _WIN32\nint a = 1;\n#endif\n" + OLD_C;
    return Stream.of(
        Arguments.of(
            "inactive code, which only moves the lines in the debug information",
            Map.of("sources.txt", "fast.c", "fast.c", inactiveCode),
            Map.of("fast.c", inactiveCode.replace("int a = 1;", "int a = 2;\nint b = 2;"))),
        Arguments.of(
            "a Cython source that the wheel ships beside its compiled C file",
            Map.of("sources.txt", "fast.c", "fast.c", OLD_C, "src/demo/_fast.pyx", "limit = 1\n"),
            Map.of("src/demo/_fast.pyx", "limit = 2\n")),
        Arguments.of(
            "a module that an extension of the same name hides",
            Map.of("sources.txt", "fast.c", "fast.c", OLD_C, "src/demo/_fast.py", "limit = 1\n"),
            Map.of("src/demo/_fast.py", "limit = 2\n")),
        Arguments.of(
            "a template whose output the sdist has",
            Map.of("core.py.in", "limit = 1\n", "src/demo/core.py", "limit = 1\n"),
            Map.of("core.py.in", "limit = 2\n")),
        Arguments.of(
            "a template that the wheel ships beside its old output",
            Map.of("src/demo/core.py.in", "limit = 1 # in\n", "src/demo/core.py", "limit = 1\n"),
            Map.of("src/demo/core.py.in", "limit = 2 # in\n")),
        Arguments.of(
            "a change that breaks an optional extension",
            Map.of(
                "build.py",
                "import os; os.system('gcc -shared -o src/demo/_fast.so fast.c')",
                "fast.c",
                OLD_C),
            Map.of("fast.c", "int fast(void) { return UNDEFINED; }\n")),
        Arguments.of(
            "an unused module that gets the content of an installed one",
            Map.of("old/other.py", "limit = 1\n", "src/demo/core.py", "limit = 2\n"),
            Map.of("old/other.py", "limit = 2\n")),
        Arguments.of(
            "an unused file in a build that is never the same twice",
            Map.of(
                "build.py",
                "import os; open('src/demo/id.txt', 'w').write(os.urandom(8).hex())",
                "unused.c",
                OLD_C),
            Map.of("unused.c", NEW_C)),
        Arguments.of(
            "a file among the tests whose old copy the wheel has",
            Map.of("tests/rules.json", "[1]\n", "src/demo/rules.json", "[1]\n"),
            Map.of("tests/rules.json", "[2]\n")),
        Arguments.of(
            "only a test",
            Map.of("tests/test_a.py", "assert 1\n"),
            Map.of("tests/test_a.py", "assert 2\n")));
  }

  @ParameterizedTest(name = "{0}")
  @MethodSource("changesWithoutEffect")
  void refusesFixWithoutEffect(
      String description, Map<String, String> files, Map<String, String> changes) {
    try (PatchedProjectFixture project = new PatchedProjectFixture(directory, files)) {
      project.writePatch(changes);
      assertThat(assertExitCode(1, project.sync(), LACKS))
          .as(description)
          .contains(changes.keySet());
    }
  }

  @Test
  void acceptsTemplateAndBuildScriptThatTheBuildUses() throws Exception {
    String script =
        "open('src/demo/core.py', 'w').write(open('core.py.in').read() + 'mode = %d')\n";
    try (PatchedProjectFixture project =
        new PatchedProjectFixture(
            directory, Map.of("core.py.in", "limit = 1\n", "build.py", script.formatted(1)))) {
      project.writePatch(Map.of("core.py.in", "limit = 2\n", "build.py", script.formatted(2)));
      assertExitCode(1, project.sync("--sandbox", "none"), "build.py: not checked");
      assertExitCode(0, project.sync());
      assertThat(project.readFromWheel("demo/core.py")).isEqualTo("limit = 2\nmode = 2");
    }
  }

  @Test
  void claimsNoFixForWheelThatHasNothingOfAllowedPatch() throws Exception {
    try (PatchedProjectFixture project = new PatchedProjectFixture(directory, FILES)) {
      project.writePatch(Map.of("windows.c", "int windows = 2;\n"));
      project.configure(FIX.replace(" }", ", allow-unused = ['windows.c'] }"));
      assertExitCode(0, project.sync(), "changes nothing in this wheel");
      assertThat(project.claimsFixInEvidence()).isFalse();
      assertThat(project.claimsFix("scanner")).isFalse();
    }
  }

  @Test
  void runsNoUnpatchedBuildScriptOutsideSandbox() throws Exception {
    Path trace = directory.resolve("trace");
    try (PatchedProjectFixture project =
        new PatchedProjectFixture(directory, Map.of("build.py", "open('" + trace + "', 'w')\n"))) {
      project.writePatch(Map.of("build.py", "pass\n"));
      assertExitCode(1, project.sync("--sandbox", "none"), "build.py: not checked");
      assertThat(trace).doesNotExist();

      project.commands.writeFile(
          "asaman.toml",
          Files.readString(directory.resolve("asaman.toml"))
              .replace("patches =", "allow-network = true\npatches ="));
      assertExitCode(1, project.sync(), "build.py: not checked");
    }
  }

  @Test
  void refusesFixThatLaterPatchUndoes() {
    try (PatchedProjectFixture project =
        new PatchedProjectFixture(directory, Map.of("src/demo/core.py", "limit = 1\n"))) {
      project.writePatch(Map.of("src/demo/core.py", "limit = 2\n"));
      project.commands.writeFile(
          "undo.patch",
          PatchWriter.diff(
              "src/demo/core.py", Optional.of("limit = 2\n"), "limit = 1\nother = 1\n"));
      project.configure(FIX + ", 'undo.patch'");
      assertThat(
              assertExitCode(
                  1, project.sync(), "src/demo/core.py: a later patch undoes this change"))
          .doesNotContain("allow-unused");
    }
  }

  @Test
  void checksAgainWhenAcceptedPatchGetsAdvisories() throws Exception {
    try (PatchedProjectFixture project =
        new PatchedProjectFixture(directory, Map.of("unused.c", OLD_C))) {
      project.writePatch(Map.of("unused.c", NEW_C));
      project.configure("'fix.patch'");
      assertThat(assertExitCode(1, project.sync(), LACKS, "unused.c", "--accept"))
          .doesNotContain("warning");
      assertExitCode(0, project.sync("--accept", "--reason=test"));
      assertExitCode(0, project.verify(), LACKS);
      project.commit();

      project.configure(FIX);
      assertThat(project.claimsFix("colleague")).isFalse();
      assertExitCode(1, project.verify("--since", "HEAD"), LACKS);
      assertExitCode(1, project.sync(), LACKS);

      // A lock that falsely says that the fix was required does not pass either.
      project.commands.editLock(
          "\"patch-rules 2\",",
          "\"patch-rules 2\", \"require-patch fix.patch\", \"patch-check 2\",");
      assertExitCode(1, project.verify("--since", "HEAD"));
      assertExitCode(1, project.sync(), LACKS);
    }
  }

  @Test
  void stopsNewPatchThatLeavesTheWheelAsItWas() throws Exception {
    try (PatchedProjectFixture project =
        new PatchedProjectFixture(directory, Map.of("unused.c", OLD_C))) {
      project.writePatch(Map.of("unused.c", NEW_C));
      project.configure("");
      assertExitCode(0, project.sync());
      project.commit();

      project.configure("'fix.patch'");
      assertExitCode(1, project.sync(), LACKS);
      assertExitCode(0, project.sync("--accept", "--reason=test"));
      Files.delete(directory.resolve("asaman-accepted.toml"));
      assertExitCode(1, project.verify("--since", "HEAD"), LACKS, "--accept");
    }
  }

  @Test
  void olderLockKeepsItsWheelButClaimsNoFixUntilItIsRenewed() throws Exception {
    try (PatchedProjectFixture project =
        new PatchedProjectFixture(
            directory, Map.of("src/demo/a.py", "a = 1\n", "src/demo/b.py", "b = 1\n"))) {
      project.commands.writeFile(
          "fix.patch",
          "\uFEFF" + project.diff(Map.of("src/demo/a.py", "a = 2\n", "src/demo/b.py", "b = 2\n")));
      assertThat(assertExitCode(1, project.syncFromOlderLock()))
          .contains(LACKS, "src/demo/a.py", "asaman sync --upgrade demo");
      assertExitCode(0, project.sync("--accept", "--reason=test"));
      Files.delete(project.wheel());
      assertExitCode(0, project.syncWithCache("colleague", "--locked"), LACKS);
      assertThat(project.readFromWheel("demo/a.py")).isEqualTo("a = 1\n");
      assertThat(project.claimsFix("scanner")).isFalse();
      assertThat(assertExitCode(1, project.verify(), LACKS)).doesNotContain("--accept");

      assertThat(assertExitCode(0, project.sync("--upgrade", "demo"))).doesNotContain(LACKS);
      assertThat(project.readFromWheel("demo/a.py")).isEqualTo("a = 2\n");
      assertThat(project.claimsFix("scanner")).isTrue();
    }
  }

  @Test
  void olderLockWithGoodPatchStaysAsItIs() throws Exception {
    try (PatchedProjectFixture project = new PatchedProjectFixture(directory, FILES)) {
      project.writePatch(Map.of("fast.c", NEW_C));
      assertThat(assertExitCode(0, project.syncFromOlderLock())).doesNotContain(LACKS);
      assertExitCode(
          0,
          project.syncWithCache("production", "--locked"),
          "cannot confirm that the wheel has its patches");
      assertThat(project.claimsFix("scanner")).isTrue();
      assertExitCode(0, project.verify());
      assertThat(project.commands.readLockFile()).doesNotContain("patch-rules");
    }
  }

  @Test
  void judgesFixAgainThatPassedOlderCheck() throws Exception {
    try (PatchedProjectFixture project =
        new PatchedProjectFixture(
            directory, Map.of("src/demo/app.js", "old();\n", "src/demo/app.min.js", "old()"))) {
      project.writePatch(Map.of("src/demo/app.js", "fixed();\n"));
      assertExitCode(1, project.sync(), LACKS, "demo/app.min.js");
      String olderLock = project.commands.readLockFile().replaceAll(" *\"patch-check .*\n", "");
      project.commands.writeFile(SyncedProjectFixture.LOCK_FILE, olderLock);
      assertExitCode(1, project.sync(), LACKS);
      assertExitCode(0, project.sync("--accept", "--reason=test"));
      assertThat(project.commands.readLockFile()).isEqualTo(olderLock);
      project.commit();

      assertThat(assertExitCode(0, project.syncWithCache("production", "--locked")))
          .doesNotContain("cannot confirm", LACKS);
      assertExitCode(0, project.syncWithCache("colleague"), LACKS);
      assertThat(project.claimsFix("scanner")).isFalse();
      assertExitCode(1, project.verify("--since", "HEAD"), LACKS);

      project.configure(FIX.replace(" }", ", allow-unused = ['src/demo/app.js'] }"));
      assertExitCode(0, project.sync(), "note: demo 1.0: " + LACKS);
      assertThat(project.claimsFix("store")).isFalse();
    }
  }

  @Test
  void listsNoWheelWhileItsBuildFailsForOtherReason() throws Exception {
    Path trace = directory.resolve("trace");
    try (PatchedProjectFixture project =
        new PatchedProjectFixture(
            directory, Map.of("build.py", "open('" + trace + "', 'x')\n", "unused.c", OLD_C))) {
      project.writePatch(Map.of("unused.c", NEW_C));

      assertExitCode(1, project.sync("--sandbox", "none"), "a build that passed before now fails");
      assertThat(directory.resolve(SyncedProjectFixture.VERIFIED_REQUIREMENTS)).doesNotExist();
    }
  }

  @Test
  void takesNoBuildOnFullDiskForEvidence() throws Exception {
    String script =
        "import sys\nif 'old' in open('unused.c').read(): sys.exit('No space left on device')\n";
    try (PatchedProjectFixture project =
        new PatchedProjectFixture(directory, Map.of("build.py", script, "unused.c", OLD_C))) {
      project.writePatch(Map.of("unused.c", NEW_C));
      assertExitCode(1, project.sync(), "was stopped");
    }
  }

  @Test
  void claimsNoFixFromBuildsThatGiveAnotherWheel() throws Exception {
    Map<String, String> files = new TreeMap<>(FILES);
    files.put("build.py", "import os; open('src/demo/id.txt', 'w').write(os.urandom(8).hex())");
    try (PatchedProjectFixture project = new PatchedProjectFixture(directory, files)) {
      project.writePatch(Map.of("fast.c", NEW_C));
      assertThat(assertExitCode(0, project.syncFromOlderLock())).doesNotContain(LACKS);
      assertThat(project.claimsFix("scanner")).isFalse();

      // The repeated build has not replaced the listed wheel in the cache.
      Files.delete(project.wheel());
      assertExitCode(0, project.sync("--locked"));
    }
  }

  @Test
  void acceptsChangeOfBuildSystem() throws Exception {
    String settings =
        "[build-system]\nrequires = []\nbuild-backend = \"own\"\nbackend-path = [\"backend\"]\n";
    try (PatchedProjectFixture project =
        new PatchedProjectFixture(directory, Map.of("pyproject.toml", settings))) {
      project.writePatch(
          Map.of("pyproject.toml", settings.replace("\"backend\"", "\"backend\", \".\"")));
      assertExitCode(0, project.sync());
    }
  }

  @Test
  void trustsNoUnlistedWheelThatCannotBeChecked() throws Exception {
    Path outage = directory.resolve("outage");
    Map<String, String> files = new TreeMap<>(FILES);
    files.put("build.py", "import os; assert not os.path.exists('" + outage + "')");
    try (PatchedProjectFixture project = new PatchedProjectFixture(directory, files)) {
      project.writePatch(Map.of("fast.c", NEW_C));
      assertExitCode(0, project.sync("--sandbox", "none"));
      Files.createFile(outage);
      // Without its notes, the verified file no longer ties the wheel to the lock entry.
      Path verifiedFile = directory.resolve(SyncedProjectFixture.VERIFIED_REQUIREMENTS);
      Files.writeString(
          verifiedFile, Files.readString(verifiedFile).replaceAll("(?m)^ *#.*\\.whl.*\n", ""));
      assertExitCode(
          1,
          project.syncWithCache("colleague", "--sandbox", "none"),
          "cannot confirm that the wheel has its patches");
      project.commands.index.close();
      assertThat(project.claimsFix("scanner")).isFalse();
    }
  }
}
