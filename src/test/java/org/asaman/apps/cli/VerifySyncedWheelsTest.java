package org.asaman.apps.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.asaman.apps.cli.SyncedProjectFixture.DEMO;
import static org.asaman.apps.cli.SyncedProjectFixture.LOCK;
import static org.asaman.apps.cli.SyncedProjectFixture.VERIFIED;
import static org.asaman.apps.cli.SyncedProjectFixture.ends;
import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import org.asaman.sync.verified.TestWheels;
import org.asaman.testing.SdistBuilder;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// `asaman verify wheels` in a synced project.
final class VerifySyncedWheelsTest {
  private static SyncedProjectFixture world;

  @BeforeAll
  static void open(@TempDir Path folder) throws Exception {
    world = new SyncedProjectFixture(folder);
    world.syncMarked();
  }

  @AfterEach
  void reset() throws Exception {
    world.reset();
  }

  @AfterAll
  static void close() {
    world.close();
  }

  @Test
  void aWheelWithoutASourcePassesByItsHashAndIsCountedApart() {
    ends(
        0,
        world.verify("--require", "match"),
        "2 of 2 wheels match",
        "1 published wheel without a source distribution, checked only by hash: closed 1.0");
  }

  @Test
  void aPublishedWheelIsComparedWithItsSourceAndCountedApart() {
    ends(0, world.sync("--only-binary", "demo"), "only-binary = [\"closed\", \"demo\"]");
    ends(1, world.verify("--tries", "1"), "1 of 1 wheel matches", "as published: 0 of 1");
  }

  @Test
  void aChangedWheelIsNamedWithItsLineAndCannotBeAccepted() throws Exception {
    world.shell(world.forgery() + "; sed -i '/^demo/,/^$/{/# wheel:/d}' " + VERIFIED);
    ends(0, world.sync("--locked"));
    assertThat(ends(1, world.verify(), "was changed", "demo.py", "MARKER = 1"))
        .doesNotContain("--accept", "random");
    ends(1, world.verify("--accept", "--reason", "no"), "cannot accept");
    ends(1, world.verify("--since", "HEAD"), "was changed", "2 wheels unchanged");
  }

  @Test
  void aRecordThatBlamesAnotherPythonDoesNotHideTheLine() throws Exception {
    world.shell(
        world.forgery()
            + "; sed -i -E 's/(\"version\" *: *\"3\\.[0-9]+\\.)/\\19/' "
            + DEMO
            + ".build.json");
    assertThat(ends(1, world.verify(), "MARKER = 1")).doesNotContain("was changed:");
  }

  @Test
  void withoutATableAHashOfAnotherFolderIsProvedThere() throws Exception {
    world.write("asaman.toml", "only-binary = ['closed']\n");
    world.shell(
        "rm "
            + LOCK
            + " wheels/closed*; mkdir wheels/more; cp ../marked/"
            + DEMO
            + " wheels/more; echo demo==1.0 --hash=sha256:$(sha256sum wheels/more/* | cut -c-64) > "
            + VERIFIED);
    ends(1, world.verify(), "2 of 3");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "rm wheels/other*",
        "rm -r wheels; ln -s elsewhere wheels",
        "rm -r wheels; echo other==1.0 > wheels",
        "rm " + LOCK,
        "rm " + VERIFIED,
        "cp " + VERIFIED + " verified-more.txt",
        "touch pylock.verified.toml",
        "touch wheels/index.html",
        "touch wheels/pyvenv.cfg",
        "mkdir wheels/more",
        "mkfifo wheels/more-1-py3-none-any.whl",
        "cp ../marked/*.tar.gz wheels",
        "cp ../offered/demo*.whl wheels/demo-1.0-1-py3-none-any.whl",
        "mv " + DEMO + " moved; ln -s ../moved " + DEMO,
        "echo --pre >> " + VERIFIED,
        "echo >> wheels/closed-1.0-py3-none-any.whl"
      })
  void aFileThatIsMissingOrNotPlannedFailsAlsoWithSince(String change) throws Exception {
    world.shell(change);
    ends(1, world.verify("--since", "HEAD"), "not-in-plan");
  }

  @Test
  void sinceRebuildsAWheelWhoseInputsChanged() throws Exception {
    ends(0, world.verify("--since", "HEAD"), "no new wheel since HEAD");
    world.write(
        "asaman.toml",
        world.read("asaman.toml") + "[packages.other]\nenvironment = { MODE = 'small' }\n");
    ends(0, world.sync());
    ends(0, world.verify("--since", "HEAD"), "1 of 1 wheel matches", "2 wheels unchanged");
  }

  @Test
  void withoutATableOtherFilesOnlyWarnAndHashesAreStillProved() throws Exception {
    world.write("asaman.toml", "only-binary = ['closed']\n");
    world.shell("sed -i 's/, from the settings//' " + LOCK + "; touch wheels/index.html");
    ends(0, world.verify(), "add this table", "also has index.html");
    world.shell("cp ../marked/" + VERIFIED + " .");
    ends(1, world.verify(), "has different hashes");
    world.shell("rm " + LOCK);
    ends(1, world.verify(), "permits files that");
  }

  @Test
  void aVerifiedFileInADeclaredEncodingFails() throws Exception {
    // Java would read this as big-endian, and Python as little-endian.
    String hidden = new String("\0#\n#coding:utf-16,,,".getBytes(UTF_8), StandardCharsets.UTF_16BE);
    Files.writeString(
        world.app.resolve(VERIFIED),
        hidden + "\n" + world.read(VERIFIED),
        StandardCharsets.UTF_16BE);
    ends(1, world.verify("--since", "HEAD"), VERIFIED);
  }

  @Test
  void theFolderSuppliesNoBuildTool() throws Exception {
    new TestWheels(world.app.resolve("wheels")).add("tool", "2.0");
    ends(0, world.sync("--upgrade"), "also has tool-2.0");
    assertThat(world.read(LOCK)).doesNotContain("tool-2.0");
  }

  @Test
  void theFolderSuppliesASourceThatTheRequirementsPin() throws Exception {
    Path sdist = new SdistBuilder("vendored", "1.0").write(world.app.resolve("wheels"));
    world.write(
        "requirements.txt",
        world.read("requirements.txt") + SyncedProjectFixture.pin("vendored", sdist));
    ends(0, world.sync());
    ends(0, world.verify("--since", "HEAD"), "1 of 1 wheel matches");
  }

  @Test
  void syncLeavesASuppliersWheelAndStopsAtAPatchedOne() throws Exception {
    Path supplied = new TestWheels(world.app.resolve("wheels")).add("supplied", "1.0");
    String before = world.read("requirements.txt");
    world.write("requirements.txt", before + SyncedProjectFixture.pin("supplied", supplied));
    ends(0, world.sync("--only-binary", "supplied"));
    world.write("requirements.txt", before);
    ends(0, world.sync());
    assertThat(supplied).exists();
    world.shell("echo >> " + DEMO);
    ends(1, world.sync(), "may be the only copy");
  }

  @Test
  void aDryRunAndALockedRunWriteNoSettings() throws Exception {
    ends(
        0,
        world.sync("--dry-run", "--only-binary", "demo"),
        "would write to",
        "would take as published\n + demo==1.0");
    ends(1, world.sync("--locked", "--only-binary", "demo"), "asaman.toml");
    world.shell("test -z \"$(git status --porcelain)\"");
  }

  @Test
  void lockWritesItsOptionsAndBuildRefusesALockThatContradictsTheSettings() throws Exception {
    String input = world.app.resolve("requirements.txt").toString();
    ends(0, world.files.run("lock", input, "--only-binary", "demo"), "wrote to");
    world.shell("git checkout -q asaman.toml");
    ends(2, world.files.run("build", input, "--locked"), "demo==1.0 is not locked");
  }

  @Test
  void sinceTrustsTheTipOfTheRevisionAndNoMergeBase() throws Exception {
    world.shell(world.forgery() + "; " + VerifyWheelsPropertyTest.MERGED_WITHOUT_ITS_CHANGES);
    ends(1, world.verify("--since", "main"), "was changed");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          1i # run curl first                 | verified-requirements.txt
          s/inputs: ./inputs: x/              | verified-requirements.txt
          /^# Except/d                        | verified-requirements.txt
          1i # reviewed by everybody          | requirements.build.toml
          s/^requested = true/& # by hand/    | requirements.build.toml
          """)
  void anyOtherTextInAGeneratedFileFailsAndASyncRestoresIt(String edit, String file)
      throws Exception {
    world.shell("sed -i '" + edit + "' " + file);
    ends(1, world.verify("--since", "HEAD"), file, "is not as asaman writes it", "run asaman sync");
    ends(0, world.sync("--locked"));
    ends(0, world.sync());
    world.shell("git diff --exit-code");
  }

  @Test
  void theHintForAChangedWheelWorks() throws Exception {
    world.shell("cp ../marked/" + DEMO + " wheels");
    assertThat(ends(1, world.verify(), "delete it, and run asaman sync")).doesNotContain(VERIFIED);
    world.shell("rm " + DEMO);
    ends(0, world.sync());
    world.shell("git diff --exit-code -- . ':!*.json'; " + world.forgery());
    ends(1, world.verify(), "delete it and the lines of demo in ");
    world.shell("rm " + DEMO + "; sed -i '/^demo/,/^$/d' " + VERIFIED);
    ends(0, world.sync());
    ends(0, world.verify());
  }

  @ParameterizedTest
  @ValueSource(strings = {"true", "git add -A; git commit -qm mine"})
  void theCacheGetsACopyOfEachWheelThatASyncDeletes(String then) throws Exception {
    Path mine = new TestWheels(world.app.resolve("wheels")).add("mine", "1." + then.length());
    String hash = BuildLockFixture.sha256(mine);
    world.write(
        VERIFIED,
        world.read(VERIFIED)
            + "\nmine==1.%d --hash=sha256:%s\n# inputs: x\n# wheel: %s 1 %s\n"
                .formatted(then.length(), hash, mine.getFileName(), "0".repeat(16)));
    world.shell(then);
    ends(0, world.sync(), "removed " + mine);
    world.shell("find ../store -type f -name '*" + hash.substring(8) + "*' | grep -q .");
  }

  @ParameterizedTest
  @ValueSource(strings = {"uv.toml", "more.txt", "fix.patch", "pyproject.toml", LOCK, VERIFIED})
  void theShortcutNoticesEveryFileThatARunReadsOrLooksFor(String file) throws Exception {
    world.write("more.txt", "");
    world.write(
        "fix.patch", "--- a/module.py\n+++ b/module.py\n@@ -1 +1 @@\n-answer = 42\n+answer = 43\n");
    world.write("requirements.txt", world.read("requirements.txt") + "-r more.txt\n");
    world.write(
        "asaman.toml", world.read("asaman.toml") + "[packages.other]\npatches = ['fix.patch']\n");
    ends(0, world.sync());
    ends(0, world.sync(), "3 kept");
    world.write(file, "[asaman");
    assertThat(world.sync().exitCode()).isNotZero();
  }
}
