package org.asaman.apps.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import org.asaman.engine.service.request.BuildSettings;
import org.asaman.formats.archive.CanonicalZipWriter;
import org.asaman.sync.verified.TestWheels;
import org.asaman.testing.Commands;
import org.asaman.testing.SdistBuilder;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// What a build does with published wheels, build tools without one, and the installer's settings.
final class BuildApplicationDependenciesTest {
  private static final String DEMO = "demo-1.0-py3-none-any.whl";

  @TempDir Path folder;

  private static Commands.Result passing(Commands.Result result) {
    assertThat(result.exitCode()).as(result.err()).isZero();
    return result;
  }

  private static Path tool(BuildLockFixture world, String version, String day) {
    return world.wheel(
        "tool-" + version + "-py3-none-any.whl", "tool", version, day + "T00:00:00Z");
  }

  /// Offers a wheel of demo with these files, each of which is larger than a first request.
  private void publish(BuildLockFixture world, String... paths) throws IOException {
    byte[] content = new byte[100_000];
    new Random(1).nextBytes(content);
    Path wheel = folder.resolve("published.zip");
    CanonicalZipWriter.write(
        wheel,
        Stream.of(paths)
            .map(path -> new CanonicalZipWriter.Item(path, CanonicalZipWriter.Content.of(content)))
            .toList(),
        BuildSettings.DEFAULT_EPOCH);
    world.index.add("demo", DEMO, Files.readAllBytes(wheel));
  }

  @Test
  void namesWhatAWheelLacksAlsoFromTheCache() throws IOException {
    try (BuildLockFixture world = new BuildLockFixture(folder)) {
      world.requirements(world.sdist("demo", "1.0"));
      publish(
          world,
          "demo.py",
          "_fast.abi3.so",
          "data.json",
          "_fast.c",
          "demo.libs/libz-01234567.so.1");
      for (String word : List.of("built", "cached")) {
        Commands.Result result =
            passing(world.build("--json", folder.resolve("report.json").toString()));
        assertThat(result.err())
            .contains(
                "lacks 2 files of the published wheel: _fast.abi3.so, data.json", "--hermetic");
        assertThat(result.out()).contains(word + ", lacks 2 files");
        assertThat(folder.resolve("report.json")).content().contains("data.json");
      }
      assertThat(passing(world.build("--sde", "1700000000")).out()).contains("lacks 2 files");
      assertThat(world.index.requests())
          .filteredOn(one -> one.path().endsWith(DEMO))
          .singleElement()
          .satisfies(
              one -> assertThat(one.header("range").or(() -> one.header("Range"))).isPresent());
    }
  }

  @Test
  void anEmptyWheelFailsAndThePublishedOneIsCheckedByItsHash() {
    try (BuildLockFixture world = new BuildLockFixture(folder)) {
      SdistBuilder empty = new SdistBuilder("demo", "1.0");
      empty.file(
          "backend/own.py",
          empty.files().get("backend/own.py").replace("NAME + \".py\"", "info + \"/notes\""));
      Path sdist = world.sdist(empty, "demo", "1.0");
      Path other = world.sdist("other", "1.0");
      world.requirements(sdist, other);
      Path wheel = world.wheel("demo", "1.0");
      assertThat(world.build().err()).contains("its wheel is empty", "--only-binary demo");
      assertThat(world.build("--only-binary", "demo").err())
          .contains("with a listed hash: not found");
      assertThat(folder.resolve("wheels/" + DEMO)).doesNotExist();

      world.file(
          "requirements.txt",
          "demo==1.0 --hash=sha256:%s\nother==1.0 --hash=sha256:%s"
              .formatted(BuildLockFixture.sha256(wheel), BuildLockFixture.sha256(other)));
      passing(world.lock("--only-binary", "demo"));
      Commands.Result offline = fromBundle(world);
      assertThat(offline.err()).containsOnlyOnce("wheels are not compared");
      assertThat(offline.out()).contains("demo 1.0 is the published wheel");
      assertThat(world.hash(DEMO)).isEqualTo(BuildLockFixture.sha256(wheel));
    }
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          pylock.toml | wheels = [{name='q-1-py3-none-any.whl', hashes.sha256='HASH'}] | 1 | pip lock needs --no-binary :all:
          pylock.toml | wheels = []                        | 1 | pinned git commit of q 1: not found
          pylock.toml | vcs = {}                           | 1 | pinned git commit of q 1: not found
          pylock.toml | directory.path = '../q'            | 0 | left out your own project folders (q)
          uv.lock     | source.directory = '../q'          | 0 | left out your own project folders (q)
          uv.lock     | source.git = 'x'                   | 1 | pinned git commit of q 1: not found
          uv.lock     | source.registry = 'x'              | 2 | --no-hash
          uv.lock     | source.path = 'q-1-py3-none-any.whl', wheels = [{hash='sha256:HASH'}] | 1 | --only-binary q
          poetry.lock | files = []                         | 2 | --no-hash
          poetry.lock | source.type = 'git'                | 1 | pinned git commit of q 1: not found
          """)
  void anEntryWithoutASourceIsNamedAndStopsNoOther(
      String name, String entry, int exitCode, String says) {
    try (BuildLockFixture world = new BuildLockFixture(folder)) {
      String hash = BuildLockFixture.sha256(world.sdist("demo", "1.0"));
      world.file("pyproject.toml", "project.name = 'p'");
      String start =
          switch (name) {
            case "uv.lock" ->
                "version=1\npackage=[{name='p', source.virtual='.', dependencies=[{name='q'}, {name='demo'}]}, {name='demo', version='1.0', source.path='demo-1.0.tar.gz', sdist.hash='sha256:HASH'},";
            case "poetry.lock" ->
                "metadata.lock-version='2.1'\npackage=[{name='demo', version='1.0', files=[{file='demo-1.0.tar.gz', hash='sha256:HASH'}]},";
            default ->
                "lock-version='1.0'\npackages=[{name='demo', archive={path='demo-1.0.tar.gz', hashes.sha256='HASH'}},";
          };
      Path lock =
          world.file(
              name, (start + "{name='q', version='1', " + entry + "}]").replace("HASH", hash));
      Commands.Result result =
          world.run("build", lock.toString(), "-o", folder.resolve("wheels").toString());
      assertThat(result.err()).contains(lock + ":", says);
      assertThat(result.exitCode()).isEqualTo(exitCode);
      assertThat(Files.exists(folder.resolve("wheels/" + DEMO))).isEqualTo(exitCode < 2);
    }
  }

  private Commands.Result fromBundle(BuildLockFixture world) {
    String bundle = folder.resolve("bundle.tar").toString();
    passing(world.run("bundle", folder.resolve("requirements.txt").toString(), "-o", bundle));
    return passing(world.buildWithStore("empty", "--bundle", bundle));
  }

  @Test
  void aToolWithOnlyAnSdistIsBuiltFirstAndLocked() {
    try (BuildLockFixture world = new BuildLockFixture(folder)) {
      world.wheel("tool", "1.0");
      world.sdist("inner", "1.0", "tool");
      world.sdist("plugin", "1.0", "inner");
      world.sdist("plugin", "2.0", "plugin");
      world.requirements(
          world.sdist(
              new SdistBuilder("demo", "1.0").backend("import plugin"), "demo", "1.0", "plugin<2"));
      passing(world.lock("--exclude-newer", "2025-01-01"));
      assertThat(passing(world.lock()).out()).contains("did not change", "(2 built from source)");
      fromBundle(world);
      assertThat(world.record(DEMO)).contains("plugin-1.0-py3-none-any.whl", "\"source\"");

      world.requirements(world.sdist("circle", "1.0", "plugin"));
      assertThat(world.lock("--exclude-newer", "2025-01-01").err())
          .contains("need each other to be built: plugin, plugin");
    }
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          exclude-newer = '1 week'                                                 | 2
          exclude-newer = '2023-06-01'                                             | 1
          exclude-newer-package = { tool = '2023-06-01' }                          | 1
          exclude-newer = '2020-01-01' ; exclude-newer-package = { tool = false }  | 2
          build-constraint-dependencies = ['tool>=3']                              | 3
          """)
  void theSettingsChooseTheTool(String settings, int version) {
    try (BuildLockFixture world = new BuildLockFixture(folder)) {
      for (int i = 1; i <= 4; i++) {
        tool(world, i + ".0", (2022 + i) + "-01-01");
      }
      world.requirements(world.sdist("demo", "1.0", "tool"));
      world.file("pyproject.toml", "[tool.uv]\n" + settings.replace(';', '\n'));
      passing(world.lock());
      passing(world.build());
      assertThat(world.record(DEMO)).contains("tool-" + version + ".0-py3", settings.split(" ")[0]);
    }
  }

  @Test
  void aWheelThatTheProjectNamesIsItsBuildTool() throws IOException {
    try (BuildLockFixture world = new BuildLockFixture(folder)) {
      world.wheel("tool", "9.0");
      Path own = new TestWheels(folder).add("tool", "1.0");
      String demo = Files.readString(world.requirements(world.sdist("demo", "1.0", "tool")));
      world.file("requirements.txt", demo + own + " --hash=sha256:" + BuildLockFixture.sha256(own));
      world.file("asaman.toml", "only-binary = ['tool']");
      passing(world.lock());
      fromBundle(world);
      assertThat(world.record(DEMO)).contains(BuildLockFixture.sha256(own));
    }
  }

  @Test
  void aLockDecidesUntilItIsRenewed() {
    try (BuildLockFixture world = new BuildLockFixture(folder)) {
      Path first = tool(world, "1.0", "2023-01-01");
      tool(world, "2.0", "2024-01-01");
      world.requirements(world.sdist("demo", "1.0", "tool"));
      passing(world.lock());
      String settings =
          "no-build-isolation = true\nbuild-constraint-dependencies = [{ requirement = 'tool==1.0', hashes = ['sha256:%s'] }]";
      world.file("uv.toml", settings.formatted("0".repeat(64)));
      assertThat(passing(world.build("--locked")).err())
          .contains("decides, though", "does not apply no-build-isolation");
      assertThat(world.record(DEMO)).contains("tool-2.0");
      assertThat(world.lock().err()).contains("no file has a hash of its build constraint");

      world.file("uv.toml", settings.formatted(BuildLockFixture.sha256(first)));
      passing(world.lock());
      passing(world.build());
      assertThat(world.record(DEMO)).contains("tool-1.0");

      world.file("pyproject.toml", "[tool.uv.sources]\ntool = { path = 'missing' }");
      assertThat(world.build().err())
          .contains("its build tool tool 1.0 is not the one that your project names");
    }
  }
}
