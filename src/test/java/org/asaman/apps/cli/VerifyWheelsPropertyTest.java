package org.asaman.apps.cli;

import static org.asaman.apps.cli.SyncedProjectFixture.LOCK;
import static org.asaman.apps.cli.SyncedProjectFixture.VERIFIED;
import static org.asaman.apps.cli.SyncedProjectFixture.ends;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.asaman.testing.LockField;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// After any change of generated files, `asaman verify wheels` fails, or every installer gets the
/// honest files. `-Dseed=N` and `-Dcases=N` choose the random cases.
///
/// Two targets and partly upgraded locks need conda-forge, so `test_released_platforms.py` and
/// `test_hermetic_upgrade.py` have those parts. `test_sync_conflicts.py` has the part for
/// conflicting extras and uv's variables.
final class VerifyWheelsPropertyTest {
  /// Commits a change on a branch that `main` then merges without taking it. That commit becomes
  /// the merge base, though the tip of `main` never had its files.
  static final String MERGED_WITHOUT_ITS_CHANGES =
      """
      git checkout -qB change; git add -A; git commit -q --allow-empty -m change
      git checkout -qf main; git merge -q --no-ff -s ours -m merge change
      git checkout -qf change; git commit -q --allow-empty -m later\
      """;

  private static final String PYLOCK = "pylock.verified.toml";
  private static final String INSTALL =
      "rm -rf ../%1$s; ../pip/bin/pip install --isolated --no-compile --no-cache-dir --target ../%1$s --no-index --find-links %2$s -r "
          + VERIFIED;
  private static final List<String> HISTORIES =
      List.of(
          "",
          "git checkout -qB change; git add -A; git commit -q --allow-empty -m change",
          MERGED_WITHOUT_ITS_CHANGES);

  @TempDir Path folder;
  private final long seed = Long.getLong("seed", 1);
  private final Random random = new Random(seed);

  @ParameterizedTest
  @CsvSource({"true, false", "false, false", "false, true"})
  void verifyFailsOrInstallersGetTheHonestFiles(boolean inGit, boolean autoBuildTag)
      throws Exception {
    try (SyncedProjectFixture world = new SyncedProjectFixture(folder, autoBuildTag)) {
      String wheel = world.demoWheel(".");
      List<String> changes = prepare(world, inGit);
      Set<Boolean> verdicts = new HashSet<>();
      for (int i = 0; i < Integer.getInteger("cases", 12); i++) {
        // The first case changes nothing, and must pass.
        String script =
            Stream.generate(() -> withRandomFiles(any(changes), wheel))
                    .limit(i == 0 ? 0 : 1 + random.nextInt(3))
                    .collect(Collectors.joining())
                + any(HISTORIES);
        world.shell(script);
        boolean passes =
            (random.nextBoolean() ? world.verify() : world.verify("--since", "main")).exitCode()
                == 0;
        assertThat(passes ? installsOnlyHonestFiles(world, inGit) : i > 0)
            .as("seed %d: %s", seed, script)
            .isTrue();
        verdicts.add(passes);
        world.reset();
      }
      assertThat(verdicts).containsExactlyInAnyOrder(true, false);
    }
  }

  /// `test_hermetic_fields.py` does the same for the fields that only hermetic locks have.
  @Test
  void aChangedFieldOfTheLockFailsOrIsFreeAndGivesTheHonestWheels() throws Exception {
    try (SyncedProjectFixture world = new SyncedProjectFixture(folder)) {
      world.write("uv.toml", "exclude-newer = '2025-01-01'\n");
      ends(0, world.sync());
      ends(0, world.verify());
      world.commit();
      List<String> wrongPasses = new ArrayList<>();
      for (LockField field : LockField.all().stream().filter(field -> !field.hermetic()).toList()) {
        world.syncFromLock(field.change(world.read(LOCK)));
        if (world.verify().exitCode() == 0
            && !(field.free() && world.tries("test -z \"$(git status --porcelain '*.whl')\""))) {
          wrongPasses.add(field.name());
        }
        world.reset();
      }
      assertThat(wrongPasses).isEmpty();
    }
  }

  /// pip installs the honest files, and no verified file permits another that a wheelhouse could
  /// serve.
  private static boolean installsOnlyHonestFiles(SyncedProjectFixture world, boolean inGit)
      throws Exception {
    return world.tries(
        INSTALL.formatted("got", inGit ? "wheels" : "../honest-wheels")
            + "; diff -r ../honest ../got; "
            + "test -z \"$(cat verified-* pylock.* | grep -oE '[0-9a-f]{64}' | grep -vFf ../honest-hashes)\"");
  }

  /// Makes the honest project, and beside it the generated files of three dishonest ones.
  private static List<String> prepare(SyncedProjectFixture world, boolean inGit) throws Exception {
    world.write("uv.toml", "no-binary-package = ['tool']\n");
    ends(0, world.sync());
    ends(0, world.generate("--format", "pylock"));
    world.commit();
    world.shell(
        "python3 -m venv ../pip; cp -r wheels ../honest-wheels; sha256sum wheels/*.whl | cut -c-64 > ../honest-hashes; "
            + INSTALL.formatted("honest", "wheels"));
    world.syncMarked();
    world.syncWithOtherSettings("tool", "rm uv.toml");
    ends(0, world.sync("--only-binary", "demo"));
    ends(0, world.generate("--format", "pylock"));
    world.shell("cp -r . ../published");
    world.reset();
    List<String> changes = changes(world);
    if (!inGit) {
      world.shell(
          "git rm -q wheels/*.whl*; sed -i \"1i wheels-from = ['../honest-wheels']\" asaman.toml");
      world.commit();
    }
    return changes;
  }

  private static List<String> changes(SyncedProjectFixture world) throws IOException {
    String honest = BuildLockFixture.sha256(world.app.resolve(world.demoWheel(".")));
    String markedWheel = "../marked/" + world.demoWheel("../marked");
    String marked = BuildLockFixture.sha256(world.app.resolve(markedWheel));
    String permit = "; sed -i 's/" + honest + "/& --hash=sha256:" + marked + "/' " + VERIFIED;
    String replaceHash =
        "sed -i s/" + honest + "/$(sha256sum ../$FROM/wheels/demo*.whl | cut -c-64)/ ";
    return List.of(
        world.forgery() + " " + PYLOCK,
        "cp -r ../$FROM/{wheels," + LOCK + "," + VERIFIED + "} .; rm " + PYLOCK,
        "cp ../$FROM/{" + LOCK + "," + VERIFIED + "} .; rm -f wheels/*.whl* " + PYLOCK,
        "cp ../$FROM/$FILE $FILE",
        replaceHash + VERIFIED + " " + PYLOCK,
        replaceHash + PYLOCK,
        "cp ../published/" + PYLOCK + " pylock.verified-more.toml",
        "cp " + markedWheel + " wheels/$NAME" + permit,
        "mkdir -p more; cp "
            + markedWheel
            + " more/$NAME; echo \"<a href='../more/$NAME'>x</a>\" > wheels/links.htm"
            + permit,
        "ln -s ../" + markedWheel + " wheels/$NAME" + permit,
        "cp ../marked/*.tar.gz wheels; sed -i s/"
            + honest
            + "/$(sha256sum ../marked/*.tar.gz | cut -c-64)/ "
            + VERIFIED,
        "mv wheels/$DEMO wheels/$NAME; sed s/$DEMO/$NAME/ wheels/$DEMO.build.json > wheels/$NAME.build.json",
        "sed -i s/$DEMO/$NAME/ " + VERIFIED,
        "rm -f wheels/other*; sed -i '/^other/,$d' " + VERIFIED,
        "rm $FILE",
        "grep -q build-tag asaman.toml && sed -i /build-tag/d asaman.toml || sed -i \"1i build-tag = 'auto'\" asaman.toml",
        "mv $FILE moved; ln -s $PWD/moved $FILE",
        "sed -i ${LINE}d $FILE",
        "sed -i \"${LINE}i # a comment\" " + VERIFIED,
        "sed -i 's/, from the settings//' " + LOCK,
        "sed -i -E '/# (wheel|inputs)/d' " + VERIFIED,
        "sed -i 's/ = /=/' " + LOCK,
        "touch wheels/README.md");
  }

  private String withRandomFiles(String change, String wheel) {
    return "(DEMO=%s FROM=%s FILE=%s NAME=%s LINE=%d; %s) || true\n"
        .formatted(
            Path.of(wheel).getFileName(),
            any(List.of("marked", "published", "tool")),
            any(List.of(LOCK, VERIFIED, PYLOCK, wheel, wheel + ".build.json")),
            any(
                List.of(
                    "demo-1.0-1-py3-none-any.whl",
                    "demo-1.0-0X0123456789ab-py3-none-any.whl",
                    "Demo-1.0.0-py2.py3-none-any.whl",
                    "demo-1.0+x-py3-none-any.whl")),
            1 + random.nextInt(15),
            change);
  }

  private String any(List<String> choices) {
    return choices.get(random.nextInt(choices.size()));
  }
}
