package org.asaman.apps.cli;

import static org.asaman.apps.cli.SyncedProjectFixture.DEMO;
import static org.asaman.apps.cli.SyncedProjectFixture.LOCK;
import static org.asaman.apps.cli.SyncedProjectFixture.VERIFIED;
import static org.asaman.apps.cli.SyncedProjectFixture.ends;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.asaman.testing.Commands;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// In a synced project, no command believes a build record, or a file that the verified file lacks.
final class UntrustedGeneratedFilesTest {
  private static final String RECORD = DEMO + ".build.json";
  private static final String DROP_NOTES = "sed -i -E '/# (wheel|inputs):/d' " + VERIFIED;
  private static final String IGNORE_WHEELS =
      "git rm -q --cached wheels/*.whl*; echo '*.whl*' > .gitignore; git add -A; git commit -qm ignore";
  private static SyncedProjectFixture world;
  private static List<String> honestListings;
  private static String honestSbom;

  @BeforeAll
  static void open(@TempDir Path folder) throws Exception {
    world = new SyncedProjectFixture(folder);
    world.syncMarked();
    honestListings = listings();
    honestSbom = sbom();
  }

  @AfterEach
  void reset() throws Exception {
    world.reset();
  }

  @AfterAll
  static void close() {
    world.close();
  }

  private static Commands.Result affected(String requirement, String folder) {
    return world.runWithoutCache(
        "asaman", "affected", requirement, world.app.resolve(folder).toString());
  }

  private static String part() throws IOException {
    ends(0, world.generate("-o", world.app.resolve("../part.txt").toString()));
    return world.read("../part.txt");
  }

  /// The output of the commands that need no wheel file.
  private static List<String> listings() throws IOException {
    Commands.Result wheels = affected("tool<2", "wheels");
    ends(1, wheels, "built with tool 1.0");
    return List.of(part(), wheels.out(), affected("tool<2", ".").out());
  }

  private static String sbom() {
    return ends(0, world.files.run("sbom", world.app.toString(), "-q"), "pkg:pypi/demo@1.0");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "rm wheels/*.json",
        "echo damaged > " + RECORD,
        "sed -i s/tool/other/ " + RECORD,
        "cp ../marked/" + RECORD + " wheels",
        "cp " + RECORD + " wheels/closed-1.0-py3-none-any.whl.build.json",
        "cp " + RECORD + " wheels/gone-1.0-py3-none-any.whl.build.json"
      })
  void aBuildRecordChangesNoResult(String change) throws Exception {
    world.shell(change);
    assertThat(listings()).isEqualTo(honestListings);
    assertThat(sbom()).isEqualTo(honestSbom);
    ends(0, world.generate("--check"));
    ends(0, world.sync("--locked"), "3 kept");
    ends(0, world.verify("--since", "HEAD"), "3 wheels unchanged");
    ends(0, world.verify(), "2 of 2 wheels match");
    ends(0, world.sync());
    world.shell("git diff --exit-code -- . ':!*.json'");
  }

  @Test
  void aRecordChangesNoDescriptionOfAFileWithoutNotes() throws Exception {
    world.shell(DROP_NOTES + "; sed -i s/tool/forged/ " + RECORD);
    assertThat(listings()).isEqualTo(honestListings);
    assertThat(sbom()).isEqualTo(honestSbom);
  }

  @Test
  void theToolsOfABuildToolAreListedToo() throws Exception {
    world.files.sdist("maker", "1.0", "tool");
    world.write(
        "requirements.txt",
        SyncedProjectFixture.pin("user", world.files.sdist("user", "1.0", "maker")));
    ends(0, world.sync("--exclude-newer", "2025-01-01"));
    ends(1, affected("tool", "wheels"), "user-1.0", "built with tool 1.0");
  }

  @Test
  void evidenceDescribesTheRebuildInsteadOfTheRecord() throws Exception {
    world.shell("sed -i s/tool/forged/ " + RECORD);
    ends(
        0,
        world.files.run(
            "evidence",
            world.app.resolve("wheels").toString(),
            "-o",
            world.app.resolve("../evidence.zip").toString()));
    world.shell("python3 -m zipfile -e ../evidence.zip ../evidence");
    assertThat(world.read("../evidence/bom.cdx.json"))
        .contains("pkg:pypi/tool@1.0")
        .doesNotContain("forged");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "rm wheels/*.whl*",
        "cp ../marked/wheels/demo* wheels",
        "cp ../marked/" + DEMO + " wheels/demo-1.0-1-py3-none-any.whl"
      })
  void theWheelFolderAddsNoHash(String change) throws Exception {
    world.shell(change);
    assertThat(listings()).isEqualTo(honestListings);
    ends(0, world.generate());
    world.shell("git diff --exit-code " + VERIFIED + "; " + DROP_NOTES);
    assertThat(part()).isEqualTo(honestListings.getFirst());
    ends(1, affected("tool<2", "wheels"), "built with tool 1.0");
  }

  @Test
  void aChangedWheelCountsAsMissingWhereTheFileIsNeeded() throws Exception {
    world.shell("cp ../marked/wheels/demo* wheels");
    String missing = "wheel of demo==1.0: not found";
    ends(1, world.generate("--check"), missing);
    ends(1, affected("tool", "wheels"), "not searched, as no verified file lists them: demo-1.0");
    ends(1, world.generate("--format", "pylock"), missing);
    ends(1, world.generate("-w", world.app.resolve("wheels").toString()), missing);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "rm " + VERIFIED,
        "rm " + LOCK,
        "sed -i \"0,/--hash/s//--hash=sha256:$(printf %064d 0) --hash/\" " + VERIFIED,
        "sed -i -E 's/tool(==|-)1.0/tool\\12.0/; /name = \"tool\"/{n;s/1.0/2.0/}' " + LOCK,
        "sed -i \"1i build-tag = 'auto'\" asaman.toml"
      })
  void noCommandDescribesAProjectThatNeedsASync(String change) throws Exception {
    world.shell(change);
    ends(1, world.generate("-o", world.app.resolve("part.txt").toString()), "run asaman sync");
    ends(1, affected("tool<2", "wheels"), "built with tool 1.0", "run asaman sync");
    ends(1, world.files.run("sbom", world.app.toString()), "run asaman sync");
    assertThat(world.app.resolve("part.txt")).doesNotExist();
  }

  @Test
  void affectedNamesWhatItCannotSearchInAProjectThatNeedsASync() throws Exception {
    world.shell("rm " + LOCK + " " + RECORD);
    assertThat(
            ends(
                1,
                affected("unused", "wheels"),
                "unverified build records",
                "not known",
                "demo-1.0"))
        .doesNotContain("built with unused");
  }

  @Test
  void aNewBuildSettingOfTheInstallerStopsTheSbom() {
    world.write("uv.toml", "extra-build-dependencies.demo = ['extra']\n");
    ends(
        1,
        world.files.run("sbom", world.app.toString()),
        "your installer changed",
        "run asaman sync");
  }

  @Test
  void aMissingWheelFailsOnlyWhereWheelsAreCommitted() throws Exception {
    world.shell("rm wheels/*.json " + DEMO);
    ends(1, world.verify(), "its wheel is missing");
    world.shell("git rm -rq --cached wheels");
    ends(0, world.verify(), "2 of 2 wheels match");
  }

  @Test
  void aForgedRecordDoesNotMakeASyncKeepAWheel() throws Exception {
    world.shell(world.forgery());
    ends(1, world.sync("--locked"), "lists another for the same inputs");
  }

  @Test
  void aRenamedWheelFailsAlsoWithoutItsNote() throws Exception {
    world.shell(DROP_NOTES + "; mv " + DEMO + " wheels/demo-1.0-1-py3-none-any.whl");
    ends(1, world.verify(), "demo 1.0");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "sed -i /^other/d requirements.txt",
        "echo \"source-date-epoch = '1700000000'\" >> asaman.toml"
      })
  void anIgnoredWheelOfAnEarlierCommitIsOnlyOutdated(String update, @TempDir Path before)
      throws Exception {
    world.shell(IGNORE_WHEELS + "; cp wheels/*.whl " + before + "; " + update);
    ends(0, world.sync());
    world.shell("git commit -qam update; rm wheels/*.whl*; cp " + before + "/* wheels");
    // An empty cache does not know which wheels earlier syncs wrote.
    String cache = before.resolve("cache").toString();
    String wheels = world.app.resolve("wheels").toString();
    assertThat(
            ends(
                1,
                world.files.runWithStore(cache, "verify", wheels, "--accept", "--reason=update"),
                "other-1.0-py3-none-any.whl",
                "is outdated",
                "run asaman sync"))
        .doesNotContain("who ", "changed", "differs");
    ends(
        0,
        world.files.runWithStore(cache, "sync", world.app.toString(), "--no-install", "--locked"));
    ends(0, world.verify("--since", "HEAD"));
  }

  @Test
  void anIgnoredWheelThatNoCommitListsIsStillReportedAsChanged() throws Exception {
    world.shell(IGNORE_WHEELS + "; rm " + RECORD + "; cp ../offered/demo*.whl wheels");
    assertThat(ends(1, world.verify("--since", "HEAD"), "was changed")).doesNotContain("outdated");
  }
}
