package org.asaman.cli;

import static org.asaman.cli.SyncedProjectFixture.DEMO_WHEEL;
import static org.asaman.cli.SyncedProjectFixture.LOCK_FILE;
import static org.asaman.cli.SyncedProjectFixture.VERIFIED_REQUIREMENTS;
import static org.asaman.cli.SyncedProjectFixture.assertExitCode;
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
import org.asaman.testing.CliTestRunner;
import org.asaman.testing.LockFileField;
import org.asaman.testing.RandomSeed;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Randomly tampers with a project's wheels and lock files. After each change, either `asaman
/// verify wheels` must fail, or pip must still install the original files. With `--bundle`, a
/// forged build tool may pass only if the user vouches for a bundle that has it.
///
/// Set the seed with `-Dseed=N` and the number of cases with `-Dcases=N`.
final class VerifyWheelsPropertyTest {
  /// A shell script that makes the current changes look already merged into `main`, although `main`
  /// does not contain them. A diff against the merge base would miss these changes.
  static final String MISLEADING_MERGE_BASE_SCRIPT =
      """
      git checkout -qB change; git add -A; git commit -q --allow-empty -m change
      git checkout -qf main; git merge -q --no-ff -s ours -m merge change
      git checkout -qf change; git commit -q --allow-empty -m later\
      """;

  private static final String VERIFIED_PYLOCK = "pylock.verified.toml";
  private static final String PIP_INSTALL_TEMPLATE =
      "rm -rf ../%1$s; python3 -m pip install --isolated --no-compile --no-cache-dir --target ../%1$s --no-index --find-links %2$s -r "
          + VERIFIED_REQUIREMENTS;
  private static final List<String> GIT_HISTORY_SCRIPTS =
      List.of(
          "",
          "git checkout -qB change; git add -A; git commit -q --allow-empty -m change",
          MISLEADING_MERGE_BASE_SCRIPT);

  @TempDir Path tempDir;
  private final long seed = RandomSeed.VALUE;
  private final Random random = new Random(seed);

  @ParameterizedTest
  @CsvSource({"true, false", "false, false", "false, true"})
  void failsWheneverPipWouldInstallTamperedFiles(boolean areWheelsInGit, boolean autoBuildTag)
      throws Exception {
    try (SyncedProjectFixture fixture = new SyncedProjectFixture(tempDir, autoBuildTag)) {
      String wheel = fixture.findDemoWheel(".");
      // Cases that need conda-forge are in `test_released_platforms.py` and
      // `test_hermetic_upgrade.py`. Cases for conflicting extras and uv's environment variables are
      // in `test_sync_conflicts.py`.
      List<String> tamperScripts = prepareTamperScripts(fixture, areWheelsInGit);
      Set<Boolean> observedOutcomes = new HashSet<>();
      for (int i = 0; i < Integer.getInteger("cases", 6); i++) {
        // The first iteration tampers with nothing, so verification must pass.
        String script =
            Stream.generate(() -> bindRandomVariables(pickRandom(tamperScripts), wheel))
                    .limit(i == 0 ? 0 : 1 + random.nextInt(3))
                    .collect(Collectors.joining())
                + pickRandom(GIT_HISTORY_SCRIPTS);
        fixture.runShell(script);
        List<String> options = randomOptions(fixture, i);
        CliTestRunner.Result result = fixture.verify(options.toArray(String[]::new));
        boolean passes = result.exitCode() == 0;
        boolean trustsForgedTool =
            script.contains("FROM=forged") && options.contains("--bundle-hash");
        assertThat(
                passes
                    ? trustsForgedTool || installsOnlyOriginalFiles(fixture, areWheelsInGit)
                    : i > 0)
            .as("seed %d, options %s: %s\n%s", seed, options, script, result)
            .isTrue();
        observedOutcomes.add(passes);
        fixture.reset();
      }
      assertThat(observedOutcomes).containsExactlyInAnyOrder(true, false);
    }
  }

  /// Generated files that were made with another patch must not pass for the reviewed one, online
  /// or from a bundle.
  @Test
  void failsWheneverTheWheelLacksTheReviewedPatch() throws Exception {
    try (SyncedProjectFixture fixture = new SyncedProjectFixture(tempDir)) {
      // Like an upstream commit, the patch has another layout, and a changelog that the sdist
      // lacks.
      String patch =
          """
          --- a/CHANGES.rst
          +++ b/CHANGES.rst
          @@ -1 +1,2 @@
           1.0
          +A fix.
          --- a/src/module.py
          +++ b/src/module.py
          @@ -0,0 +1 @@
          +FIXED = 1
          """;
      String settings = fixture.read("asaman.toml");
      fixture.runShell("cp -r . ../unpatched");
      fixture.write(
          "asaman.toml",
          settings
              + "[packages.demo]\npatches = [{ path = 'fix.patch', fixes = ['CVE-2099-0001'] }]\n");
      fixture.write("fix.patch", patch.replace("FIXED", "MARKER"));
      assertExitCode(0, fixture.sync());
      fixture.runShell("cp -r . ../marked");
      fixture.write("fix.patch", patch);
      assertExitCode(0, fixture.sync(), "CHANGES.rst");
      fixture.addToBundle();
      fixture.commit();

      List<String> tamperScripts =
          List.of(
              "cp ../$FROM/" + DEMO_WHEEL + "* wheels",
              "cp ../$FROM/" + VERIFIED_REQUIREMENTS + " .",
              "cp ../$FROM/" + LOCK_FILE + " .",
              "sed -i s/$(sha256sum "
                  + DEMO_WHEEL
                  + " | cut -c-64)/$(sha256sum ../$FROM/"
                  + DEMO_WHEEL
                  + " | cut -c-64)/ "
                  + VERIFIED_REQUIREMENTS
                  + "; cp ../$FROM/"
                  + DEMO_WHEEL
                  + " wheels",
              "cp -r ../$FROM/{wheels," + VERIFIED_REQUIREMENTS + "," + LOCK_FILE + "} .",
              "sed -i '/patch fix.patch/d' " + LOCK_FILE,
              "sed -i 's/$/\\r/' fix.patch");
      for (int i = 0; i < Integer.getInteger("cases", 6); i++) {
        String script =
            "FROM="
                + pickRandom(List.of("marked", "unpatched"))
                + "\n"
                + Stream.generate(() -> pickRandom(tamperScripts) + "\n")
                    .limit(i == 0 ? 0 : 1 + random.nextInt(3))
                    .collect(Collectors.joining())
                + pickRandom(GIT_HISTORY_SCRIPTS);
        fixture.runShell(script);
        List<String> options = randomOptions(fixture, i);
        boolean passes = fixture.verify(options.toArray(String[]::new)).exitCode() == 0;
        String isHonest =
            "git diff --quiet honest -- "
                + DEMO_WHEEL
                + " "
                + VERIFIED_REQUIREMENTS
                + " "
                + LOCK_FILE;
        assertThat(passes ? fixture.tryRunShell(isHonest) : i > 0)
            .as("seed %d, options %s: %s", seed, options, script)
            .isTrue();
        fixture.reset();
      }
    }
  }

  /// Returns the options of a verification. Every second case uses the bundle.
  private List<String> randomOptions(SyncedProjectFixture fixture, int caseNumber) {
    List<String> options =
        new ArrayList<>(random.nextBoolean() ? List.of() : List.of("--since", "main"));
    if (caseNumber % 2 == 0) {
      options.addAll(fixture.trustedBundleOptions());
    }
    return options;
  }

  /// Edits each lock file field in turn, and checks that verification rejects every edit that is
  /// not harmless.
  @Test
  void rejectsLockFileEditsThatChangeWheels() throws Exception {
    try (SyncedProjectFixture fixture = new SyncedProjectFixture(tempDir)) {
      fixture.write("uv.toml", "exclude-newer = '2025-01-01'\n");
      // Only an entry that is pinned again records the new setting.
      assertExitCode(0, fixture.sync("--upgrade", "demo", "--upgrade", "other"));
      assertExitCode(0, fixture.verify());
      fixture.commit();
      List<String> wronglyAcceptedFields = new ArrayList<>();
      // Fields that pin conda-forge compilers and Python (`--hermetic`) are covered by
      // `test_hermetic_fields.py`.
      for (LockFileField field :
          LockFileField.readAll().stream().filter(LockFileField::isPlain).toList()) {
        fixture.syncFromLock(field.changeValue(fixture.read(LOCK_FILE)));
        if (fixture.verify().exitCode() == 0
            && !(field.free()
                && fixture.tryRunShell("test -z \"$(git status --porcelain '*.whl')\""))) {
          wronglyAcceptedFields.add(field.name());
        }
        fixture.reset();
      }
      assertThat(wronglyAcceptedFields).isEmpty();
    }
  }

  /// Returns true if the tampering had no effect: pip still installs the original files, and only
  /// the original wheels' hashes are pinned.
  private static boolean installsOnlyOriginalFiles(
      SyncedProjectFixture fixture, boolean areWheelsInGit) throws Exception {
    return fixture.tryRunShell(
        PIP_INSTALL_TEMPLATE.formatted("got", areWheelsInGit ? "wheels" : "../honest-wheels")
            + "; diff -r ../honest ../got; "
            + "test -z \"$(cat verified-* pylock.* | sed -E '/^    # unchecked: /s/ sdist=[0-9a-f]+//' | grep -oE '[0-9a-f]{64}' | grep -vFf ../honest-hashes)\"");
  }

  /// Sets up the test project, and returns shell scripts that each tamper with it in a different
  /// way.
  private static List<String> prepareTamperScripts(
      SyncedProjectFixture fixture, boolean areWheelsInGit) throws Exception {
    fixture.write("uv.toml", "no-binary-package = ['tool']\n");
    assertExitCode(0, fixture.sync());
    assertExitCode(0, fixture.generate("--format", "pylock"));
    fixture.commit();
    fixture.runShell(
        "cp -r wheels ../honest-wheels; sha256sum wheels/*.whl | cut -c-64 > ../honest-hashes; "
            + PIP_INSTALL_TEMPLATE.formatted("honest", "wheels"));
    fixture.addToBundle();
    assertExitCode(0, fixture.syncWithForgedSdist("tool"));
    assertExitCode(0, fixture.generate("--format", "pylock"));
    fixture.runShell("cp -r . ../forged");
    fixture.reset();
    fixture.createTamperedCopy();
    fixture.createCopyWithOtherSettings("tool", "rm uv.toml");
    fixture.switchToPublishedDemo();
    assertExitCode(0, fixture.generate("--format", "pylock"));
    fixture.runShell("cp -r . ../published");
    // The bundle gets every file that one of the copies locks, and the build lock of this copy.
    fixture.runShell("cp ../marked/*.tar.gz ../offered/*.whl ../packed/forged");
    fixture.addToBundle();
    fixture.reset();
    List<String> tamperScripts = createTamperScripts(fixture);
    if (!areWheelsInGit) {
      fixture.runShell(
          "git rm -q wheels/*.whl*; sed -i \"1i wheels-from = ['../honest-wheels']\" asaman.toml");
      fixture.commit();
    }
    return tamperScripts;
  }

  private static List<String> createTamperScripts(SyncedProjectFixture fixture) throws IOException {
    String originalHash =
        LockAndBuildCommandFixture.sha256(fixture.projectDir.resolve(fixture.findDemoWheel(".")));
    String tamperedWheel = "../marked/" + fixture.findDemoWheel("../marked");
    String tamperedHash =
        LockAndBuildCommandFixture.sha256(fixture.projectDir.resolve(tamperedWheel));
    String addHashCommand =
        "; sed -i 's/"
            + originalHash
            + "/& --hash=sha256:"
            + tamperedHash
            + "/' "
            + VERIFIED_REQUIREMENTS;
    String replaceHashCommand =
        "sed -i s/" + originalHash + "/$(sha256sum ../$FROM/wheels/demo*.whl | cut -c-64)/ ";
    return List.of(
        fixture.createWheelForgeryScript() + " " + VERIFIED_PYLOCK,
        "cp -r ../$FROM/{wheels,"
            + LOCK_FILE
            + ","
            + VERIFIED_REQUIREMENTS
            + "} .; rm "
            + VERIFIED_PYLOCK,
        "cp ../$FROM/{"
            + LOCK_FILE
            + ","
            + VERIFIED_REQUIREMENTS
            + "} .; rm -f wheels/*.whl* "
            + VERIFIED_PYLOCK,
        "cp ../$FROM/$FILE $FILE",
        replaceHashCommand + VERIFIED_REQUIREMENTS + " " + VERIFIED_PYLOCK,
        replaceHashCommand + VERIFIED_PYLOCK,
        "cp ../published/" + VERIFIED_PYLOCK + " pylock.verified-more.toml",
        "cp " + tamperedWheel + " wheels/$NAME" + addHashCommand,
        "mkdir -p more; cp "
            + tamperedWheel
            + " more/$NAME; echo \"<a href='../more/$NAME'>x</a>\" > wheels/links.htm"
            + addHashCommand,
        "ln -s ../" + tamperedWheel + " wheels/$NAME" + addHashCommand,
        "cp ../marked/*.tar.gz wheels; sed -i s/"
            + originalHash
            + "/$(sha256sum ../marked/*.tar.gz | cut -c-64)/ "
            + VERIFIED_REQUIREMENTS,
        "mv wheels/$DEMO wheels/$NAME; sed s/$DEMO/$NAME/ wheels/$DEMO.build.json > wheels/$NAME.build.json",
        "sed -i s/$DEMO/$NAME/ " + VERIFIED_REQUIREMENTS,
        "rm -f wheels/other*; sed -i '/^other/,$d' " + VERIFIED_REQUIREMENTS,
        "rm $FILE",
        "grep -q build-tag asaman.toml && sed -i /build-tag/d asaman.toml || sed -i \"1i build-tag = 'auto'\" asaman.toml",
        "mv $FILE moved; ln -s $PWD/moved $FILE",
        "sed -i ${LINE}d $FILE",
        "sed -i \"${LINE}i # a comment\" " + VERIFIED_REQUIREMENTS,
        "sed -i 's/, from the settings//' " + LOCK_FILE,
        "sed -i -E '/# (wheel|inputs)/d' " + VERIFIED_REQUIREMENTS,
        "sed -i 's/ = /=/' " + LOCK_FILE,
        "touch wheels/README.md");
  }

  private String bindRandomVariables(String script, String wheel) {
    return "(DEMO=%s FROM=%s FILE=%s NAME=%s LINE=%d; %s) || true\n"
        .formatted(
            Path.of(wheel).getFileName(),
            pickRandom(List.of("marked", "published", "tool", "forged")),
            pickRandom(
                List.of(
                    LOCK_FILE,
                    VERIFIED_REQUIREMENTS,
                    VERIFIED_PYLOCK,
                    wheel,
                    wheel + ".build.json")),
            pickRandom(
                List.of(
                    "demo-1.0-1-py3-none-any.whl",
                    "demo-1.0-0X0123456789ab-py3-none-any.whl",
                    "Demo-1.0.0-py2.py3-none-any.whl",
                    "demo-1.0+x-py3-none-any.whl")),
            1 + random.nextInt(15),
            script);
  }

  private String pickRandom(List<String> choices) {
    return choices.get(random.nextInt(choices.size()));
  }
}
