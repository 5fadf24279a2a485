package org.asaman.apps.cli;

import static org.asaman.apps.cli.SyncedProjectFixture.DEMO;
import static org.asaman.apps.cli.SyncedProjectFixture.LOCK;
import static org.asaman.apps.cli.SyncedProjectFixture.VERIFIED;
import static org.asaman.apps.cli.SyncedProjectFixture.ends;
import static org.asaman.apps.cli.SyncedProjectFixture.pin;
import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.asaman.testing.Commands;
import org.asaman.testing.SdistBuilder;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A project whose wheels lie in the folder `place`, and not in git.
final class SharedWheelhouseTest {
  @TempDir Path folder;
  private SyncedProjectFixture world;
  private String place;
  private int caches;

  @BeforeEach
  void moveTheWheels() throws Exception {
    world = new SyncedProjectFixture(folder);
    place = folder.resolve("place").toString();
    world.shell(
        "mkdir ../place; cp wheels/*.whl ../place; git rm -q wheels/*.whl*; echo '*.whl*' > .gitignore");
    world.commit();
  }

  @AfterEach
  void close() {
    world.close();
  }

  /// With an empty cache.
  private Commands.Result elsewhere(String command, Path target, String... options) {
    return world.files.runWithStore(
        "cache" + caches++,
        Stream.concat(Stream.of(command, target.toString()), Stream.of(options))
            .toArray(String[]::new));
  }

  private Commands.Result fetch(String... options) {
    return elsewhere(
        "sync",
        world.app,
        Stream.concat(Stream.of("--no-install", "--wheels-from", place), Stream.of(options))
            .toArray(String[]::new));
  }

  private Commands.Result prove(String... options) {
    return elsewhere("verify", world.app.resolve("wheels"), options);
  }

  private void assertNothingToCommit() throws Exception {
    world.shell("test -z \"$(git status --porcelain)\"");
  }

  @Test
  void aCheckoutFetchesKeepsAndProvesItsWheels() throws Exception {
    ends(0, fetch("--dry-run"), "would fetch, or else build\n + demo==1.0\n + other==1.0\n");
    ends(0, fetch("--no-build"), "3 fetched (as published: closed)");
    assertThat(world.app.resolve(DEMO + ".build.json")).doesNotExist();

    ends(0, elsewhere("sync", world.app, "--no-install"), "3 kept (as published: closed)");
    assertThat(ends(0, prove("-v"), "2 of 2")).containsOnlyOnce("\nbuild  demo 1.0");
    assertNothingToCommit();
  }

  @Test
  void whatThePlaceLacksIsBuiltAndTheReasonIsGiven() throws Exception {
    world.shell("rm ../place/{other,closed}*; cp ../offered/demo* ../place");
    String[] reasons = {"demo==1.0: another hash in ", "other==1.0: absent from "};

    ends(1, fetch("--no-build"), reasons);
    assertThat(world.app.resolve(DEMO)).doesNotExist();

    assertThat(ends(0, fetch("--locked"), reasons)).contains("2 built, 1 downloaded");
    assertNothingToCommit();
  }

  @Test
  void aLaterPlaceMakesUpForAnEarlierOne() throws Exception {
    world.shell("mkdir ../second; cp ../place/demo* ../second; truncate -s 100 ../place/demo*");

    String said = ends(0, fetch("--wheels-from", folder.resolve("second").toString()), "3 fetched");

    assertThat(said).doesNotContain("building");
  }

  @Test
  void anUpdateBuildsOnlyWhatChangedAndWritesTheSameFileAsAFullBuild() throws Exception {
    world.write(
        "requirements.txt",
        world.read("requirements.txt") + pin("third", world.files.sdist("third", "1.0")));

    ends(1, fetch("--no-build"), LOCK, "third==1.0 is not locked");
    ends(0, fetch(), "keeping 0, fetched 3, building 1", "1 built, 3 fetched");

    String verified = world.read(VERIFIED);
    world.shell("rm wheels/*.whl* " + VERIFIED);
    ends(0, world.sync());
    assertThat(world.read(VERIFIED)).isEqualTo(verified);
  }

  @Test
  void aWheelOfOtherSettingsIsNeitherKeptNorFetched() throws Exception {
    ends(0, fetch());
    world.write(
        "asaman.toml",
        world
            .read("asaman.toml")
            .replace("hermetic", "source-date-epoch = '1700000000'\nhermetic"));

    ends(0, fetch(), "2 built, 1 kept", "demo, other: a new wheel has the name of an old one");
    world.commit();
    world.shell("git checkout -q HEAD~");
    caches--;

    ends(0, fetch("--locked", "--no-build"), "2 fetched, 1 kept");
  }

  @Test
  void automaticTagsNeedNoBuildAndAreThoseOfABuild() throws Exception {
    String settings = world.read("asaman.toml");
    world.write("asaman.toml", "build-tag = 'auto'\n" + settings);
    ends(1, prove("--since", "HEAD"), "does not follow the setting build-tag; run asaman sync");
    ends(1, fetch("--locked"), VERIFIED);

    ends(0, fetch("--no-build"), "1 fetched, 2 tagged");
    String verified = world.read(VERIFIED);
    assertThat(verified).containsPattern("demo-1.0-0X[0-9a-f]{12}-py3");
    ends(0, prove(), "2 of 2");
    world.commit();

    world.shell("rm wheels/*.whl* " + VERIFIED);
    ends(0, world.sync());
    assertThat(world.read(VERIFIED)).isEqualTo(verified);

    world.write("asaman.toml", settings);
    ends(1, prove("--since", "HEAD"));
    ends(0, world.sync());
    ends(0, prove(), "2 of 2");
    world.shell("test -f " + DEMO + "; ! ls wheels/*0X*");
  }

  @Test
  void aWheelWithARecordGetsItsTagWithoutABuildAndAnotherWheelGetsAnother() throws Exception {
    ends(0, world.sync());
    world.write("asaman.toml", "build-tag = 'auto'\n" + world.read("asaman.toml"));
    ends(0, elsewhere("sync", world.app, "--no-install", "--dry-run"), "would add a build tag to");
    ends(0, elsewhere("sync", world.app, "--no-install", "--no-build"), "2 tagged");
    ends(0, prove(), "2 of 2");
    world.shell("cp wheels/*.whl ../place");

    assertThat(ends(0, fetch("--source-date-epoch", "1700000000"), "2 built"))
        .doesNotContain("old one");
    world.shell("cp wheels/*.whl ../place; test $(ls ../place/demo-* | wc -l) = 3");
  }

  @Test
  void onlyAFirstSyncTurnsOnAutomaticTagsAlsoWithATableThatWasWrittenByHand() throws Exception {
    world.shell("rm " + VERIFIED);
    ends(0, world.sync("--wheels-from", place));
    assertThat(world.read("asaman.toml")).doesNotContain("build-tag");

    world.shell("rm wheels/*.whl* " + VERIFIED + " " + LOCK);
    ends(0, world.sync("--wheels-from", place), "build-tag = \"auto\"");
    world.shell("ls wheels/demo-1.0-0X*");
  }

  @Test
  void theTagOfOnePackageIsNeverTakenForAnAutomaticOne() throws Exception {
    world.write(
        "asaman.toml",
        world.read("asaman.toml") + "[packages.other]\nbuild-tag = '1_fix202601011200'\n");
    ends(0, world.sync());
    ends(0, world.verify("--since", "HEAD"));

    world.write("asaman.toml", "build-tag = 'auto'\n" + world.read("asaman.toml"));
    ends(1, world.verify("--since", "HEAD"), "does not follow the setting build-tag");
    ends(0, world.sync(), "2 tagged");
    world.shell("ls wheels/other-1.0-1_fix202601011200X*");
  }

  @Test
  void theProjectsOwnWheelGetsNoAutomaticTag() throws Exception {
    Path project = new SdistBuilder("own", "1.0").writeProject(folder.resolve("own"));
    world.files.file("own/asaman.toml", "build-tag = 'auto'\n");

    ends(0, world.files.run("build", project.toString(), "-o", folder.resolve("dist").toString()));

    assertThat(folder.resolve("dist/own-1.0-py3-none-any.whl")).exists();
  }

  @Test
  void aCrateThatOnlyTheLockHasFailsTheProof() throws Exception {
    world.write(
        LOCK,
        world
            .read(LOCK)
            .replace(
                "name = \"other\"\n",
                "name = \"other\"\ncrates = ['rustls 0.23.99 sha256:" + "a".repeat(64) + "']\n"));

    ends(1, prove(), "different crates");
  }

  @Test
  void theSbomIsTheSameWithFetchedAndWithBuiltWheels() throws Exception {
    String file = folder.resolve("fetched.json").toString();
    ends(1, elsewhere("sbom", world.app, "-o", file), "lacks wheels");
    ends(0, elsewhere("sbom", world.app, "-o", file, "--wheels-from", place));
    assertThat(Path.of(file))
        .content()
        .contains("pkg:pypi/demo@1.0", "pkg:pypi/closed@1.0", "asaman:origin");

    ends(0, world.sync());
    ends(0, elsewhere("sbom", world.app, "-o", folder.resolve("built.json").toString()));
    assertThat(folder.resolve("built.json")).hasSameBinaryContentAs(Path.of(file));
    ends(2, elsewhere("sbom", world.app, "--python", "3.99"), "only for Python");
  }

  @Test
  void aPublishedHashThatABotWroteIsNeitherFetchedNorProved() throws Exception {
    Path published = folder.resolve("offered/demo-1.0-py3-none-any.whl");
    String own = BuildLockFixture.sha256(Path.of(place).resolve(published.getFileName()));
    world.write(VERIFIED, world.read(VERIFIED).replace(own, BuildLockFixture.sha256(published)));
    Files.delete(Path.of(place).resolve(published.getFileName()));
    Files.copy(published, Path.of(place).resolve(published.getFileName()));

    ends(1, fetch("--no-build"), "demo==1.0: ", "has no hash for the present lock");
    assertThat(ends(1, prove("--since", "HEAD"), "lists another hash than its source gives"))
        .doesNotContain("1 of 1");

    world.shell("sed -i '/# wheel:/d' " + VERIFIED);
    ends(1, fetch("--no-build"), "lacks demo==1.0");
  }

  @Test
  void theFileOfAnEarlierVersionServesAndGetsItsNotesFromRecords() throws Exception {
    String verified = world.read(VERIFIED);
    world.shell("sed -i '/# wheel:/d' " + VERIFIED);

    ends(0, prove(), "2 of 2");
    ends(0, fetch("--locked", "--no-build"), "3 fetched");
    assertThat(world.read(VERIFIED)).doesNotContain("# wheel:");

    ends(0, fetch(), "3 kept");
    assertThat(world.read(VERIFIED)).doesNotContain("# wheel:", "unknown");

    world.shell("rm wheels/*.whl");
    ends(0, world.sync());
    ends(0, fetch(), "3 kept");
    assertThat(world.read(VERIFIED)).isEqualTo(verified);
  }

  @Test
  void theProofNeedsNoFolderAndRebuildsOnlyWhatChanged() throws Exception {
    world.shell("sed -i 1d requirements.txt");
    ends(0, world.sync());
    world.shell("rm -r wheels");
    world.commit();
    ends(0, prove(), "2 of 2");
    world.write(
        "requirements.txt",
        world.read("requirements.txt") + pin("third", world.files.sdist("third", "1.0")));
    ends(0, fetch());
    world.shell("rm -r wheels");

    assertThat(ends(0, prove("--since", "HEAD", "-v"), "1 of 1")).doesNotContain("build  demo");
    assertThat(world.app.resolve("wheels")).doesNotExist();

    world.shell("sed -i '0,/--hash/s//--hash=sha256:" + "0".repeat(64) + " --hash/' " + VERIFIED);
    ends(1, prove("--since", "HEAD"), VERIFIED);
  }

  @Test
  void aPylockFileIsComparedWithoutTheWheels() throws Exception {
    ends(0, fetch());
    ends(0, world.generate("--format", "pylock"));
    world.shell("rm wheels/*.whl");
    ends(0, prove());
    world.shell("sed -i 's|wheels/demo|elsewhere/demo|' pylock.verified.toml");
    ends(1, prove("--since", "HEAD"), "pylock.verified.toml", "asaman-generate --format pylock");
  }

  @Test
  void aFalseNoteFailsTheProofAndLocked() throws Exception {
    world.write(
        VERIFIED, world.read(VERIFIED).replace("demo-1.0-py3-none", "demo-1.0-py2.py3-none"));

    ends(1, prove("--since", "HEAD"), "it has the line '# wheel: demo-1.0-py2.py3-none");
    ends(1, fetch("--locked"), "demo==1.0 has the note of another wheel");
    ends(0, fetch());
    assertNothingToCommit();
  }

  @Test
  void aColleagueFollowsWhenAPackageIsTakenAsPublished() throws Exception {
    ends(0, fetch());
    world.shell("mv wheels ../fetched; mkdir wheels");
    ends(0, world.sync("--only-binary", "demo"));
    world.shell("rm -r wheels; mv ../fetched wheels");
    caches--;

    ends(0, fetch("--locked"), "1 downloaded, 2 kept");
  }

  @Test
  void withoutABuildNothingStartsOne() {
    ends(1, world.sync("--no-build", "--dry-run"), "name your wheelhouse");
    assertThat(ends(2, prove("--quick", "-v"), "leave out --quick")).doesNotContain("build  demo");
  }

  @Test
  void aChangedWheelWithoutARecordShowsItsLine() throws Exception {
    world.syncMarked();
    world.shell("cp ../marked/" + DEMO + " wheels");

    ends(1, prove(), "was changed", "MARKER = 1");
  }

  @Test
  void aPointerOfGitLfsIsNamed() throws Exception {
    world.write(DEMO, "version https://git-lfs.github.com/spec/v1\noid sha256:0\nsize 1\n");

    ends(2, world.sync("--locked"), "is a pointer of Git LFS");
    ends(1, prove(), "is a pointer of Git LFS");
    world.write(DEMO + ".build.json", "{}");
    ends(2, elsewhere("verify", world.app.resolve(DEMO)), "is a pointer of Git LFS");

    world.shell("mv " + DEMO + " ../place");
    ends(1, fetch("--no-build"), "a pointer of Git LFS");
  }
}
