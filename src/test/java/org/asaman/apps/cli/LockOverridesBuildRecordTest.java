package org.asaman.apps.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.asaman.apps.cli.UntrustedBuilderFixture.JSON;
import static org.asaman.apps.cli.UntrustedBuilderFixture.LOCK;
import static org.asaman.apps.cli.UntrustedBuilderFixture.RECORD;
import static org.asaman.apps.cli.UntrustedBuilderFixture.fails;
import static org.asaman.apps.cli.UntrustedBuilderFixture.passes;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.asaman.apps.cli.UntrustedBuilderFixture.Delivery;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/// The user's files decide what a wheel is rebuilt from, whatever its record says.
final class LockOverridesBuildRecordTest {
  private static final String PATCH = "[tool.asaman.packages.demo]\npatches = ['fix.patch']\n";

  @TempDir Path folder;
  private UntrustedBuilderFixture world;

  @BeforeEach
  void open() throws IOException {
    world = new UntrustedBuilderFixture(folder);
  }

  @AfterEach
  void close() {
    world.close();
  }

  @Test
  void aWheelWithSettingsMatchesWithAndWithoutALock() throws IOException {
    String settings =
        PATCH
            + "environment = { MODE = 'small' }\nextra-build-requires = ['optional']\n[tool.uv]\nconfig-settings = { a = 'b' }\n";
    Delivery built = world.builtWith(settings);
    world.files.file("pyproject.toml", settings);
    world.deliver(built);
    passes(world.verify("--strict"), "versions of tools from the build record");
    world.files.file(LOCK, built.lock());
    passes(world.verify("--strict"), "inputs of 1 wheel: from your lock");
    passes(world.generate());
  }

  @Test
  void eachInputThatDiffersIsNamedAndNobodyCanAllowIt() throws IOException {
    world.files.file(
        "pyproject.toml",
        "[tool.asaman.verify]\nallow = [{ package = 'demo==1.0', result = 'differs', reason = 'published' }]\n");
    passes(world.files.lock());
    Delivery other =
        world.builtWith(
            PATCH
                + "environment = { MODE = 'small' }\nextra-build-requires = ['helper', 'tool<2']");
    world.deliver(other);
    String[] inputs = {
      "build tool helper 2.0 is only in the record",
      "build tool tool is 1.0 in the record, not 2.0",
      "patch fix.patch",
      "variable MODE small"
    };
    fails(world.verify(), inputs);
    fails(world.generate(), inputs);
    fails(world.verify("--accept", "--reason", "none"), "cannot accept demo 1.0");

    world.deliver(
        other.wheel(), other.record().set("inputs", world.builtWith("").record().path("inputs")));
    fails(world.verify(), "differs", "demo.py");
  }

  @Test
  void aWheelFromBeforeAPatchIsOutOfDateUntilItIsRebuilt() throws IOException {
    passes(world.files.lock());
    passes(world.files.build());
    passes(world.generate());
    world.files.file("pyproject.toml", PATCH);
    passes(world.files.lock());
    fails(world.generate("--check"), "demo-1.0", "patch fix.patch", "run asaman build");
    passes(world.files.build());
    passes(world.generate());
    Files.delete(world.path(RECORD));
    passes(world.generate("--check"));
  }

  @Test
  void withoutALockARecordChoosesOnlyWhatTheSourceAndTheSettingsAllow() throws IOException {
    world.deliver(world.builtWithTools("tool", "lib", "helper"));
    fails(world.verify(), "leads to the build tool helper 2.0");
    world.deliver(world.builtWithTools("tool==0.5", "lib"));
    fails(world.verify(), "do not meet tool>=1");
    world.deliver(world.builtWithTools("tool==1.0", "lib"));
    passes(world.verify());
    world.files.file("pyproject.toml", "[tool.uv]\nbuild-constraint-dependencies = ['tool>=2']\n");
    fails(world.verify(), "do not meet tool>=2");
  }

  @Test
  void aWheelThatTheLockLacksIsNamed() throws IOException {
    world.deliver(world.builtWith(""));
    world.files.requirements(world.files.sdist("other", "1.0"));
    passes(world.files.lock());
    passes(world.files.build());
    passes(
        world.verify(),
        "not in your lock, so compared only with its source on your index: demo 1.0");
  }

  @Test
  void aWheelCannotShedItsRecordOrBringItsOwnSettings() throws IOException {
    world.files.requirements(world.sdist, world.files.sdist("other", "1.0"));
    passes(world.files.lock());
    passes(world.files.build());
    Delivery patched = world.builtWith(PATCH);
    world.deliver(patched);
    for (String name : List.of("pyproject.toml", "fix.patch", "requirements.txt", LOCK)) {
      Files.copy(patched.wheel().resolveSibling("../" + name), world.path("wheels/" + name));
    }

    fails(world.verify(), "patch fix.patch");
    Files.delete(world.path(RECORD));
    fails(world.verify(), "has no build record, and");
    world.files.file("wheels/pyvenv.cfg", "home = /usr/bin\n");
    assertThat(world.verify().err())
        .contains("is both a folder of your wheels and a virtual environment");
  }

  @Test
  void toolsFromSourceAreRebuiltAsTheLockSays() {
    world.files.wheel("maker", "1.0");
    world.files.sdist("maker", "1.0");
    world.files.requirements(world.files.sdist("other", "1.0", "maker"));
    passes(world.files.lock("--build-deps=source"));
    passes(world.files.build("--build-deps=source"));
    passes(world.verify(), "build tools built from source: 1");
  }

  @Test
  void evidenceHasTheInputsOfTheRebuildAndNotTheClaims() throws IOException {
    Delivery built = world.builtWith("");
    built.record().withArray("/inputs/toolchain").add("cc: marker");
    built.record().withObject("/inputs/python").put("version", "3.marker");
    world.deliver(built);
    passes(
        world.files.run(
            "evidence", world.path("wheels").toString(), "-o", world.path("all.zip").toString()));
    StringBuilder all = new StringBuilder();
    try (java.util.zip.ZipFile zip = new java.util.zip.ZipFile(world.path("all.zip").toFile())) {
      for (var entry : zip.stream().toList()) {
        all.append(new String(zip.getInputStream(entry).readAllBytes(), UTF_8));
      }
    }
    assertThat(all).contains("internalParameters").doesNotContain("3.marker", "cc: marker");
  }

  @Test
  void aRecipeChoosesOnlyWhatTheSourceAllows() throws IOException {
    Delivery honest = world.builtWith("");
    String name = String.valueOf(honest.wheel().getFileName());
    world.files.index.add(
        "demo",
        name,
        BuildLockFixture.bytes(honest.wheel()),
        Map.of("upload-time", BuildLockFixture.UPLOADED));
    passes(world.files.run("verify", "demo==1.0", "--recipes", folder.toString()));
    Path file = world.path(name + ".recipe.json");
    JsonNode recipe = JSON.readTree(file);
    passes(world.files.run("verify", file.toString()));

    JsonNode tools =
        world.builtWithTools("tool", "lib", "helper").record().at("/inputs/build-requirements");
    Map<String, Consumer<ObjectNode>> changes =
        Map.of(
            "leads to the build tool helper 2.0", changed -> changed.set("tools", tools),
            "has no switch USE_CYTHON", changed -> changed.putArray("switches").add("USE_CYTHON"),
            "runs setup.py", changed -> changed.put("front-end", "bdist_wheel"));
    for (var change : changes.entrySet()) {
      ObjectNode changed = (ObjectNode) recipe.deepCopy();
      change.getValue().accept(changed);
      fails(
          world.files.run("verify", Files.writeString(file, changed.toString()).toString()),
          change.getKey());
    }
  }

  @Test
  void aLockCannotDropTheUsersConstraint() throws IOException {
    Delivery free = world.builtWith("");
    world.deliver(free);
    world.files.file(LOCK, free.lock());
    world.files.file("pyproject.toml", "[tool.uv]\nbuild-constraint-dependencies = ['tool<2']\n");
    fails(world.verify(), "build-constraint-dependencies tool<2");
  }

  @Test
  void aRecordChoosesTheTimeUnlessASettingDoes() {
    passes(world.files.build("--source-date-epoch", "1500000000"));
    passes(
        world.verify(), "only the build record asks for --source-date-epoch=1500000000: demo 1.0");
    world.files.file("asaman.toml", "source-date-epoch = '1600000000'");
    fails(world.verify(), "source-date-epoch is 1500000000 in the record, not 1600000000");
    passes(world.generate());
  }
}
