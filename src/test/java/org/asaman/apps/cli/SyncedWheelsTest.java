package org.asaman.apps.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.asaman.apps.cli.SyncWorld.DEMO;
import static org.asaman.apps.cli.SyncWorld.LOCK;
import static org.asaman.apps.cli.SyncWorld.VERIFIED;
import static org.asaman.apps.cli.SyncWorld.ends;
import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.asaman.sync.verified.TestWheels;
import org.asaman.testing.SdistBuilder;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// `asaman verify wheels` in a synced project. `-Dseed=N` and `-Dcases=N` choose the random cases.
final class SyncedWheelsTest {
  private static SyncWorld world;

  @BeforeAll
  static void open(@TempDir Path folder) throws Exception {
    world = new SyncWorld(folder);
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
    world.shell(world.forgery());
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
        "requirements.txt", world.read("requirements.txt") + SyncWorld.pin("vendored", sdist));
    ends(0, world.sync());
    ends(0, world.verify("--since", "HEAD"), "1 of 1 wheel matches");
  }

  @Test
  void syncLeavesASuppliersWheelAndStopsAtAPatchedOne() throws Exception {
    Path supplied = new TestWheels(world.app.resolve("wheels")).add("supplied", "1.0");
    String before = world.read("requirements.txt");
    world.write("requirements.txt", before + SyncWorld.pin("supplied", supplied));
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
  void afterAnyChangeOfGeneratedFilesVerifyFailsOrPipInstallsTheHonestFiles() throws Exception {
    String install =
        "rm -rf ../%1$s; ../pip/bin/pip install --isolated --no-compile --no-cache-dir --target ../%1$s --no-index --find-links wheels -r "
            + VERIFIED;
    world.shell("python3 -m venv ../pip; " + install.formatted("honest"));
    ends(0, world.sync("--only-binary", "demo"));
    world.shell("cp -r . ../published");
    world.reset();
    String honest = LockWorld.sha256(world.app.resolve(DEMO));
    String marked = LockWorld.sha256(world.app.resolve("../marked/" + DEMO));
    String permit = "; sed -i 's/" + honest + "/& --hash=sha256:" + marked + "/' " + VERIFIED;
    List<String> changes =
        List.of(
            world.forgery(),
            "cp -r ../$FROM/{wheels," + LOCK + "," + VERIFIED + "} .",
            "cp ../$FROM/$FILE $FILE",
            "cp ../marked/" + DEMO + " wheels/$NAME" + permit,
            "mkdir -p more; cp ../marked/"
                + DEMO
                + " more/$NAME; echo \"<a href='../more/$NAME'>x</a>\" > wheels/links.htm"
                + permit,
            "ln -s ../../marked/" + DEMO + " wheels/$NAME" + permit,
            "cp ../marked/*.tar.gz wheels; sed -i s/"
                + honest
                + "/$(sha256sum ../marked/*.tar.gz | cut -c-64)/ "
                + VERIFIED,
            "mv "
                + DEMO
                + " wheels/$NAME; sed s/demo-1.0-py3-none-any.whl/$NAME/ "
                + DEMO
                + ".build.json > wheels/$NAME.build.json",
            "rm wheels/other*; sed -i '/^other/,$d' " + VERIFIED,
            "rm $FILE",
            "mv $FILE moved; ln -s $PWD/moved $FILE",
            "sed -i ${LINE}d $FILE",
            "sed -i \"${LINE}i # a comment\" " + VERIFIED,
            "sed -i 's/, from the settings//' " + LOCK,
            "sed -i /#/d " + VERIFIED,
            "sed -i 's/ = /=/' " + LOCK,
            "touch wheels/README.md");
    long seed = Long.getLong("seed", 1);
    Random random = new Random(seed);
    Function<List<String>, String> any = all -> all.get(random.nextInt(all.size()));
    Set<Boolean> verdicts = new HashSet<>();
    for (int i = 0; i < Integer.getInteger("cases", 30); i++) {
      String script =
          Stream.generate(() ->
                  "(FROM=%s FILE=%s NAME=%s LINE=%d; %s) || true\n"
                      .formatted(
                          any.apply(List.of("marked", "published")),
                          any.apply(List.of(LOCK, VERIFIED, DEMO, DEMO + ".build.json")),
                          any.apply(
                              List.of(
                                  "demo-1.0-1-py3-none-any.whl",
                                  "Demo-1.0.0-py2.py3-none-any.whl",
                                  "demo-1.0+x-py3-none-any.whl")),
                          1 + random.nextInt(15),
                          any.apply(changes)))
              .limit(1 + random.nextInt(3))
              .collect(Collectors.joining());
      world.shell(script);
      boolean passes =
          (random.nextBoolean() ? world.verify() : world.verify("--since", "HEAD")).exitCode() == 0;
      assertThat(!passes || world.tries(install.formatted("got") + "; diff -r ../honest ../got"))
          .as("seed %d: %s", seed, script)
          .isTrue();
      verdicts.add(passes);
      world.reset();
    }
    assertThat(verdicts).containsExactlyInAnyOrder(true, false);
  }
}
