package org.asaman.apps.cli;

import static org.asaman.apps.cli.SyncedProjectFixture.ends;
import static org.asaman.apps.cli.SyncedProjectFixture.pin;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.stream.Stream;
import org.asaman.testing.Commands;
import org.asaman.testing.FakeIndex;
import org.asaman.testing.SdistBuilder;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The first runs of `asaman sync` for tiny packages, some of which fail.
final class FirstSyncTest {
  @TempDir Path folder;
  private BuildLockFixture world;

  @BeforeEach
  void makeProject() {
    world = new BuildLockFixture(folder);
    world.file("app/asaman.toml", "[sync.\"requirements.txt\"]\nhermetic = false\n");
  }

  @AfterEach
  void close() {
    world.close();
  }

  private void require(String... pins) {
    world.file("app/requirements.txt", String.join("", pins));
  }

  /// A release whose backend first runs this code, and that also has a published wheel.
  private String release(String name, String code) {
    return pin(name, source(name, code), world.wheel(name, "1.0"));
  }

  private Path source(String name, String code) {
    return world.sdist(new SdistBuilder(name, "1.0").backend(code), name, "1.0");
  }

  private Commands.Result sync(String... options) {
    return world.run(
        Stream.concat(
                Stream.of("sync", folder.resolve("app").toString(), "--no-install"),
                Stream.of(options))
            .toArray(String[]::new));
  }

  private String read(String name) throws IOException {
    return Files.readString(folder.resolve("app").resolve(name));
  }

  @Test
  void aBackendStartsOnceAndGivesTheLockOfAsamanLock() throws IOException {
    world.wheel("tool", "1.0");
    require(
        pin("demo", world.sdist("demo", "1.0", "tool")), pin("other", world.sdist("other", "1.0")));

    String said =
        ends(
            0,
            sync("-v"),
            "2 packages: keeping 0, building 2 (0 compiled)",
            "commit these files: ");

    assertThat(said.lines().filter("build  demo 1.0"::equals)).hasSize(1);
    String lock = read("requirements.build.toml");
    Files.delete(folder.resolve("app/requirements.build.toml"));
    ends(0, world.runWithStore("empty", "lock", folder.resolve("app/requirements.txt").toString()));
    assertThat(read("requirements.build.toml")).isEqualTo(lock);
    assertThat(ends(0, sync("--locked"), "2 kept")).doesNotContain("commit", "keeping");
  }

  @Test
  void allFailuresComeAtOnceWithOneCommandAndFinishedWorkStays() throws IOException {
    world.wheel("django", "1.0");
    require(
        release("good", ""),
        release("broken", "assert False, 'no good'"),
        release("needy", "import django"),
        pin("closed", world.wheel("closed", "1.0")),
        pin("django", world.wheel("django", "1.0")),
        pin("lonely", source("lonely", "assert False")));

    Commands.Result failed = sync("--only-binary", "django");

    ends(1, failed);
    assertThat(failed.err())
        .containsSubsequence(
            "error: 4 packages failed\n",
            "  broken 1.0: the build failed (exit code 1): AssertionError: no good\n",
            "  closed 1.0: no source distribution\n",
            "  lonely 1.0: ",
            "no published wheel fits\n",
            "  needy 1.0: the build needs django, which the package does not declare\n")
        .endsWith(" --fix --only-binary broken,closed\n");
    assertThat(read("asaman.toml")).contains("only-binary = [\"django\"]");
    assertThat(folder.resolve("app/wheels")).doesNotExist();

    require(read("requirements.txt").replaceFirst("lonely.*\n", ""));
    String said =
        ends(0, sync("--fix", "--only-binary", "broken,closed"), "1 built, 1 cached, 3 downloaded");
    assertThat(said.lines().filter(line -> line.contains("good"))).hasSize(1);
    assertThat(read("asaman.toml"))
        .endsWith(
            """
            [packages.needy]
            # The build needs django, which the package does not declare.
            extra-build-requires = ["django==1.0"]
            """);
    ends(0, sync("--locked"), "5 kept");
  }

  @Test
  void adviceThatIsNotEnoughIsNotWritten() throws IOException {
    world.wheel("six", "1.0");
    world.wheel("toml", "1.0");
    world.wheel("marker", "1.0");
    require(release("greedy", "import six, marker"), release("twice", "import six, toml"));

    Commands.Result fixed = sync("--fix");

    ends(1, fixed, "greedy 1.0: that was not enough", "error: 1 package failed");
    assertThat(fixed.err().lines().toList().getLast())
        .endsWith(" --only-binary greedy")
        .doesNotContain("--fix");
    assertThat(read("asaman.toml"))
        .contains("[\"six\", \"toml\"]")
        .doesNotContain("greedy", "marker", "only-binary");
    assertThat(folder.resolve("app/requirements.build.toml"))
        .as("greedy fails when it is asked")
        .doesNotExist();
  }

  @Test
  void aToolThatSettingsNameMayBeNewerThanTheSource() {
    world.wheel("six-1.0-py3-none-any.whl", "six", "1.0", "2025-01-01T00:00:00Z");
    require(release("needy", "import six"));

    ends(0, sync("--fix"), "1 built");
  }

  @Test
  void fixMendsABuildToolThatIsBuiltFromSource() throws IOException {
    world.sdist("six", "1.0");
    source("toml", "import six");
    require(pin("demo", world.sdist("demo", "1.0", "toml")));
    world.file(
        "app/asaman.toml",
        "build-deps = 'source'\nexclude-newer = '2025-01-01'\n" + read("asaman.toml"));

    assertThat(ends(1, sync(), "the build needs six")).contains("--fix");
    ends(0, sync("--fix"), "1 built");

    assertThat(read("asaman.toml")).contains("[packages.toml]");
    ends(0, sync("--locked"), "1 kept");
  }

  @Test
  void oneBuildProvesAWheelButNotTheBuildThatMadeIt() {
    require(release("demo", ""));
    ends(0, sync());
    String[] verify = {"verify", folder.resolve("app/wheels").toString(), "-v"};

    assertThat(ends(0, world.run(verify))).contains("rebuild  demo 1.0");
    assertThat(ends(0, world.runWithStore("empty", verify))).containsOnlyOnce("\nbuild  demo 1.0");
  }

  @Test
  void aBuildThatVariesFailsTheProofWithTheCacheOfItsSync() {
    require(
        pin(
            "demo",
            world.sdist(
                new SdistBuilder("demo", "1.0")
                    .backend("import os; open('module.py', 'w').write('#' + os.urandom(8).hex())"),
                "demo",
                "1.0")));
    ends(0, sync());

    ends(1, world.run("verify", folder.resolve("app/wheels").toString()), "randomness");
  }

  @Test
  void aWheelForANewerSystemLeadsToThePublishedOne() {
    String tag =
        "py3-none-manylinux_2_99_" + System.getProperty("os.arch").replace("amd64", "x86_64");
    SdistBuilder demo = new SdistBuilder("demo", "1.0");
    demo.file("backend/own.py", demo.files().get("backend/own.py").replace("py3-none-any", tag));
    require(pin("demo", world.sdist(demo, "demo", "1.0"), world.wheel("demo", "1.0")));

    ends(
        2,
        world.run("sync", folder.resolve("app").toString()),
        "newer system",
        "--only-binary demo");
  }

  @Test
  void eachRefusedSdistLeadsToThePublishedWheel() {
    world.wheel("maturin", "1.0");
    SdistBuilder broken =
        new SdistBuilder("broken", "1.0").file("Cargo.toml", "").file("Cargo.lock", "[");
    SdistBuilder large =
        new SdistBuilder("large", "1.0")
            .file("Cargo.toml", "")
            .file("Cargo.lock", "#".repeat(1 << 21));
    SdistBuilder outside = new SdistBuilder("outside", "1.0").file("../../module.py", "");
    require(
        pin(
            "broken",
            world.sdist(broken, "broken", "1.0", "maturin"),
            world.wheel("broken", "1.0")),
        pin("large", world.sdist(large, "large", "1.0", "maturin"), world.wheel("large", "1.0")),
        pin("outside", world.sdist(outside, "outside", "1.0"), world.wheel("outside", "1.0")));

    ends(1, sync(), "Cargo.lock:1", "larger than 1 MiB", "--only-binary broken,large,outside");
    ends(0, sync("--only-binary", "broken,large,outside"), "3 downloaded");
  }

  @Test
  void aWrongHashGetsNoPublishedWheel() {
    Path wheel = world.wheel("demo", "1.0");
    Path sdist = world.sdist("demo", "1.0");
    require(pin("demo", sdist, wheel));
    world.index.failing(
        "/files/" + sdist.getFileName(),
        new FakeIndex.Fault.Other(new byte[BuildLockFixture.bytes(sdist).length]));

    assertThat(ends(1, sync(), "hash mismatch")).doesNotContain("only-binary", "to go on");
  }

  @Test
  void aPublishedWheelIsComparedOnceAndAnIgnoredFolderIsNamed() throws Exception {
    require(release("demo", ""));
    world.file("app/.gitignore", "dist\n*.whl\n");
    assertThat(
            new ProcessBuilder("git", "init", "-q", folder.resolve("app").toString())
                .start()
                .waitFor())
        .isZero();

    ends(
        0,
        sync("--only-binary", "demo"),
        "demo 1.0: in its published wheel, demo",
        "git ignores ",
        ".gitignore:2");

    org.apache.commons.io.file.PathUtils.deleteDirectory(folder.resolve("app/wheels"));
    assertThat(ends(0, sync(), "1 downloaded")).doesNotContain("warning");
  }

  @Test
  void aKnownLongCompilationIsNamedWithThePlan() {
    Path wheel =
        world.wheel(
            "orjson-1.0-py3-none-"
                + "manylinux2014_"
                + System.getProperty("os.arch").replace("amd64", "x86_64")
                + ".whl",
            "orjson",
            "1.0",
            BuildLockFixture.UPLOADED);
    require(pin("orjson", world.sdist("orjson", "1.0"), wheel));

    assertThat(sync().err())
        .startsWith(
            "1 package: keeping 0, building 1 (1 compiled)\nnote: compiling orjson may take minutes, once for the whole team")
        .contains("\n  --only-binary orjson\n");
  }

  @Test
  void fixWritesSettingsAgainThatAKeptWheelNeeds() throws IOException {
    world.wheel("six", "1.0");
    require(release("needy", "import six"));
    ends(0, sync("--fix"));
    String settings = read("asaman.toml");
    world.file("app/asaman.toml", settings.replaceFirst("(?s)\n\\[packages.*", ""));

    ends(0, sync("--fix"), "1 kept");

    assertThat(read("asaman.toml")).isEqualTo(settings);
  }

  @Test
  void aSourceCannotPutItsOwnToolIntoTheSettings() throws IOException {
    world.wheel("six", "1.0");
    Path tool = new SdistBuilder("marker", "1.0").backend("import six").write(folder);
    world.index.add(
        "marker",
        tool.getFileName().toString(),
        BuildLockFixture.bytes(tool),
        Map.of("upload-time", "2024-01-01T00:00:00Z"));
    require(pin("demo", world.sdist("demo", "1.0", "marker")));

    ends(1, sync("--fix"), "the build needs six");

    assertThat(read("asaman.toml")).doesNotContain("marker");
  }

  @Test
  void theSettingsKeepNoPublishedWheelThatIsNotThere() throws IOException {
    require(pin("demo", world.sdist("demo", "1.0")));

    ends(1, sync("--only-binary", "demo"), "take demo out of --only-binary");

    assertThat(read("asaman.toml")).doesNotContain("demo");
  }
}
