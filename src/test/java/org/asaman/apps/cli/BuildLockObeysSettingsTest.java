package org.asaman.apps.cli;

import static org.asaman.apps.cli.SyncedProjectFixture.LOCK;
import static org.asaman.apps.cli.SyncedProjectFixture.VERIFIED;
import static org.asaman.apps.cli.SyncedProjectFixture.ends;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import org.asaman.apps.cli.terminal.Console;
import org.asaman.testing.Commands;
import org.asaman.testing.FakeIndex;
import org.asaman.testing.SdistBuilder;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// A lock that fits its wheels must still keep within the reviewed files.
final class BuildLockObeysSettingsTest {
  private static final String LATE = "2024-02-20T00:00:00Z";
  @TempDir Path folder;
  private SyncedProjectFixture world;

  @BeforeEach
  void syncProject() throws Exception {
    world = new SyncedProjectFixture(folder);
  }

  @AfterEach
  void stopIndex() {
    world.close();
  }

  private void prepend(String file, String line) throws IOException {
    world.write(
        file, line + "\n" + (Files.exists(world.app.resolve(file)) ? world.read(file) : ""));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          uv.toml     | exclude-newer = "2024-02-10"              | 2.0 | tool-2.0-py3-none-any.whl
          uv.toml     | exclude-newer = "2024-02-10"              | 1.0 | tool-1.0-1-py3-none-any.whl
          uv.toml     | exclude-newer-package.tool = "2024-02-10" | 2.0 | tool-2.0-py3-none-any.whl
          asaman.toml | exclude-newer = "2024-02-10"              | 2.0 | tool-2.0-py3-none-any.whl
          """)
  void aToolAfterTheDateFailsUntilTheNextSync(
      String file, String setting, String version, String wheel) throws Exception {
    world.files.wheel(wheel, "tool", version, LATE);
    Files.delete(world.app.resolve(VERIFIED));
    ends(0, world.sync("--upgrade", "--exclude-newer", "2025-01-01"));
    prepend(file, setting);
    ends(1, world.verify(), "was uploaded on " + LATE, "run asaman sync");
    ends(0, world.sync());
    ends(0, world.verify());
  }

  @ParameterizedTest
  @ValueSource(strings = {"binary", "source"})
  void theDateAlsoLimitsAToolThatIsBuiltFromSource(String buildDeps) throws Exception {
    world.files.wheel("tool-2.0-py3-none-any.whl", "tool", "2.0", LATE);
    world.files.sdist("tool", "2.0");
    world.write("uv.toml", buildDeps.equals("binary") ? "no-binary-package = ['tool']\n" : "");
    ends(0, world.sync("--upgrade", "--exclude-newer", "2025-01-01", "--build-deps", buildDeps));
    prepend("uv.toml", "exclude-newer = '2024-02-10'");
    ends(1, world.verify(), "tool 2.0 was uploaded on");
    prepend("asaman.toml", "exclude-newer = '2025-01-01'");
    ends(0, world.verify());
  }

  @Test
  void aSyncTakesTheUploadTimeFromTheIndex() throws Exception {
    world.files.wheel("tool-2.0-py3-none-any.whl", "tool", "2.0", LATE);
    world.write("uv.toml", "exclude-newer = '2024-02-25'\n");
    ends(0, world.sync("--upgrade"));
    world.shell("rm wheels/demo*; sed -i 's/02-25/02-10/; s/02-20/02-02/' uv.toml " + LOCK);
    assertThat(world.sync().err()).contains("tool 2.0 was uploaded on " + LATE);
  }

  @Test
  void aCooldownOfTheVerifierOnlyWarns() {
    world.write("uv.toml", "exclude-newer = '7 days'\n");
    ends(0, world.sync());
    assertThat(ends(0, world.verify())).doesNotContain("rules out");
    world.write("uv.toml", "exclude-newer = '9000 weeks'\n");
    ends(0, world.verify(), "which exclude-newer rules out");
  }

  private Commands withVariable(String name, String value) {
    return new Commands(
        folder,
        Optional.of(world.files.index),
        (variables, out, err, arguments) -> {
          variables.put(name, value);
          return new CommandLineRunner("asaman", new Console(variables, out, err)).run(arguments);
        });
  }

  @ParameterizedTest
  @CsvSource({"UV_NO_CONFIG, 1", "UV_EXCLUDE_NEWER, 2025-01-01"})
  void theVerifiersMachineCannotLiftTheProjectsDate(String name, String value) {
    world.write("uv.toml", "exclude-newer = '2020-01-01'\n");
    ends(
        1,
        withVariable(name, value).run("verify", world.app.resolve("wheels").toString()),
        "which exclude-newer rules out");
  }

  @Test
  void aDateOfTheVerifiersMachineOnlyWarns() {
    Commands commands = withVariable("UV_EXCLUDE_NEWER", "2020-01-01");
    ends(
        0,
        commands.run("verify", world.app.resolve("wheels").toString()),
        "which exclude-newer rules out");
    ends(0, commands.run("sbom", world.app.toString()), "pkg:pypi/demo@1.0");
  }

  @Test
  void anIndexWithoutUploadTimesPasses() {
    FakeIndex _ =
        world
            .files
            .index
            .remove("tool")
            .add(
                "tool",
                "tool-1.0-py3-none-any.whl",
                BuildLockFixture.bytes(folder.resolve("offered/tool-1.0-py3-none-any.whl")));
    world.write("uv.toml", "exclude-newer = '2020-01-01'\n");
    ends(0, world.verify());
  }

  @Test
  void aVerificationAppliesTheSettingToolchain() throws Exception {
    prepend("asaman.toml", "toolchain = 'gcc=14'");
    ends(1, world.verify(), "has another toolchain");
  }

  @Test
  void thePublishedWheelIsTheBestForASystemLikeThisOne() throws Exception {
    String machine = System.getProperty("os.arch").replace("amd64", "x86_64");
    Map<Path, String> errors = new LinkedHashMap<>();
    Path chosen = closed("py3-none-manylinux_2_24_" + machine);
    errors.put(chosen, "");
    errors.put(closed("py3-none-manylinux2014_" + machine), "");
    errors.put(closed("py3-none-musllinux_1_2_" + machine), "does not fit");
    errors.put(closed("cp399-abi3-manylinux2014_" + machine), "does not fit");
    errors.put(closed("cp36-cp36m-manylinux2014_" + machine), "lacks the published wheel");
    errors.put(closed("py3-none-win_amd64"), "lacks the published wheel");
    errors.put(closed("py30-none-any"), "fits better");
    world.write(
        "requirements.txt",
        SyncedProjectFixture.pin("closed", errors.keySet().toArray(Path[]::new)));
    ends(0, world.sync());
    world.commit();
    for (var entry : errors.entrySet()) {
      Path wheel = entry.getKey();
      world.shell(
          "rm wheels/*.whl; cp %s wheels; sed -i 's/%s/%s/g; s/%s/%s/; s/size = [0-9]*/size = %d/' %s %s"
              .formatted(
                  wheel,
                  chosen.getFileName(),
                  wheel.getFileName(),
                  BuildLockFixture.sha256(chosen),
                  BuildLockFixture.sha256(wheel),
                  Files.size(wheel),
                  LOCK,
                  VERIFIED));
      ends(entry.getValue().isEmpty() ? 0 : 1, world.verify(), entry.getValue());
      world.reset();
    }
  }

  private Path closed(String tag) {
    return world.files.wheel("closed-1.0-" + tag + ".whl", "closed", "1.0", LATE);
  }

  @Test
  void theVersionOfACommitComesFromItsRepository() throws Exception {
    new SdistBuilder("demo", "1.0")
        .backend("VERSION = os.popen('git describe --tags').read().strip().lstrip('v') or '1.0'\n")
        .writeProject(folder.resolve("upstream"));
    world.shell(
        """
        cd ../upstream; rm PKG-INFO; git init -q; git add -A
        git -c user.name=t -c user.email=t@example.org commit -qm first
        echo "demo @ git+file://$PWD@$(git rev-parse HEAD)" > ../app/requirements.txt
        """);
    ends(0, world.sync());
    world.shell("git -C ../upstream tag v2.0");
    ends(0, verifyWithEmptyCache("tagged"));

    prepend("asaman.toml", "packages.'demo>=2'.environment.MODE = 'safe'");
    ends(1, verifyWithEmptyCache("settings"), "has version 2.0, not 1.0", "--upgrade demo");
    ends(0, world.sync("--upgrade", "demo"), "2.0");
    ends(0, verifyWithEmptyCache("renewed"));

    world.shell("cd ../upstream; git tag -d v2.0; git tag v3.0");
    ends(1, verifyWithEmptyCache("invented"), "has version 3.0, not 2.0");
  }

  private Commands.Result verifyWithEmptyCache(String name) {
    return world.files.runWithStore(name, "verify", world.app.resolve("wheels").toString());
  }

  @Test
  void theLockCannotRenameAnArchiveThatStatesNoVersion() throws Exception {
    new SdistBuilder("demo", "1.0").writeProject(folder.resolve("source"));
    world.shell("tar czf demo-1.0.tar.gz --exclude PKG-INFO -C .. source");
    Path archive = world.app.resolve("demo-1.0.tar.gz");
    world.write(
        "requirements.txt",
        "demo @ " + archive.toUri() + " --hash=sha256:" + BuildLockFixture.sha256(archive));
    ends(0, world.sync());
    world.write(
        LOCK,
        world
            .read(LOCK)
            .replace("\nversion = \"1.0", "\nversion = \"2.0")
            .replace("name = \"demo-1.0", "name = \"demo-2.0"));
    assertThat(world.sync().err()).contains("its sdist is demo 1.0");
  }
}
