package org.asaman.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.asaman.cli.UntrustedBuilderFixture.DEMO_BUILD_RECORD;
import static org.asaman.cli.UntrustedBuilderFixture.JSON;
import static org.asaman.cli.UntrustedBuilderFixture.LOCK_FILE;
import static org.asaman.cli.UntrustedBuilderFixture.assertFails;
import static org.asaman.cli.UntrustedBuilderFixture.assertPasses;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.asaman.cli.UntrustedBuilderFixture.BuildArtifacts;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/// Tests that `asaman verify` trusts the user's lock file and settings over a wheel's `.build.json`
/// file, which the wheel's builder could have forged.
final class VerifyBuildInputsTest {
  private static final String PATCH_SETTINGS =
      "[tool.asaman.packages.demo]\npatches = ['fix.patch']\n";

  @TempDir Path tempDir;
  private UntrustedBuilderFixture fixture;

  @BeforeEach
  void setUp() throws IOException {
    fixture = new UntrustedBuilderFixture(tempDir);
  }

  @AfterEach
  void tearDown() {
    fixture.close();
  }

  @Test
  void acceptsWheelBuiltWithProjectSettings() throws IOException {
    String settings =
        PATCH_SETTINGS
            + "environment = { MODE = 'small' }\nextra-build-requires = ['optional']\n[tool.uv]\nconfig-settings = { a = 'b' }\n";
    BuildArtifacts build = fixture.buildWithSettings(settings);
    fixture.buildFixture.writeFile("pyproject.toml", settings);
    fixture.copyIntoProject(build);
    assertPasses(
        fixture.verify("--strict"), "unlocked build dependencies from the wheel's .build.json");
    fixture.buildFixture.writeFile(LOCK_FILE, build.lock());
    assertPasses(fixture.verify("--strict"), "inputs of 1 wheel: from the build lock");
    assertPasses(fixture.generate());
  }

  @Test
  void rejectsWheelWhoseBuildInputsDifferFromLockFile() throws IOException {
    fixture.buildFixture.writeFile(
        "pyproject.toml",
        "[tool.asaman.verify]\nallow = [{ package = 'demo==1.0', result = 'differs', reason = 'published' }]\n");
    assertPasses(fixture.buildFixture.lock());
    BuildArtifacts mismatchedBuild =
        fixture.buildWithSettings(
            PATCH_SETTINGS
                + "environment = { MODE = 'small' }\nextra-build-requires = ['helper', 'tool<2']");
    fixture.copyIntoProject(mismatchedBuild);
    String[] expectedMessages = {
      "build dependency helper 2.0 is only in the build record",
      "build dependency tool is 1.0 in the build record, expected 2.0",
      "patch fix.patch",
      "variable MODE small"
    };
    assertFails(fixture.verify(), expectedMessages);
    assertFails(fixture.generate(), expectedMessages);
    assertFails(fixture.verify("--accept", "--reason", "none"), "cannot accept demo 1.0");

    fixture.copyIntoProject(
        mismatchedBuild.wheel(),
        mismatchedBuild
            .record()
            .set("inputs", fixture.buildWithSettings("").record().path("inputs")));
    assertFails(fixture.verify(), "differs", "demo.py");
  }

  @Test
  void reportsWheelAsOutdatedAfterPatchIsAdded() throws IOException {
    assertPasses(fixture.buildFixture.lock());
    assertPasses(fixture.buildFixture.build());
    assertPasses(fixture.generate());
    fixture.buildFixture.writeFile("pyproject.toml", PATCH_SETTINGS);
    assertPasses(fixture.buildFixture.lock());
    assertFails(fixture.generate("--check"), "demo-1.0", "patch fix.patch", "build it again");
    assertPasses(fixture.buildFixture.build());
    assertPasses(fixture.generate());
    Files.delete(fixture.resolve(DEMO_BUILD_RECORD));
    assertPasses(fixture.generate("--check"));
  }

  @Test
  void rejectsWheelBuiltWithUndeclaredBuildDependency() throws IOException {
    fixture.copyIntoProject(fixture.buildWithDependencies("tool", "lib", "helper"));
    assertFails(fixture.verify(), "does not need its locked build dependency helper 2.0");
    fixture.copyIntoProject(fixture.buildWithDependencies("tool==0.5", "lib"));
    assertFails(fixture.verify(), "do not satisfy tool>=1");
    fixture.copyIntoProject(fixture.buildWithDependencies("tool==1.0", "lib"));
    assertPasses(fixture.verify());
    fixture.buildFixture.writeFile(
        "pyproject.toml", "[tool.uv]\nbuild-constraint-dependencies = ['tool>=2']\n");
    assertFails(fixture.verify(), "do not satisfy tool>=2");
  }

  @Test
  void reportsWheelMissingFromLockFile() throws IOException {
    fixture.copyIntoProject(fixture.buildWithSettings(""));
    fixture.buildFixture.writeRequirements(fixture.buildFixture.publishSdist("other", "1.0"));
    assertPasses(fixture.buildFixture.lock());
    assertPasses(fixture.buildFixture.build());
    assertPasses(
        fixture.verify(),
        "not in your lock file, so compared only with its source on your index: demo 1.0");
  }

  @Test
  void rejectsWheelBuiltWithUnauthorizedPatch() throws IOException {
    fixture.buildFixture.writeRequirements(
        fixture.sdist, fixture.buildFixture.publishSdist("other", "1.0"));
    assertPasses(fixture.buildFixture.lock());
    assertPasses(fixture.buildFixture.build());
    BuildArtifacts patchedBuild = fixture.buildWithSettings(PATCH_SETTINGS);
    fixture.copyIntoProject(patchedBuild);
    for (String name : List.of("pyproject.toml", "fix.patch", "requirements.txt", LOCK_FILE)) {
      Files.copy(
          patchedBuild.wheel().resolveSibling("../" + name), fixture.resolve("wheels/" + name));
    }

    assertFails(fixture.verify(), "patch fix.patch");
    Files.delete(fixture.resolve(DEMO_BUILD_RECORD));
    assertFails(fixture.verify(), "has no build record", "requires a build from source");
    fixture.buildFixture.writeFile("wheels/pyvenv.cfg", "home = /usr/bin\n");
    assertThat(fixture.verify().err())
        .contains("is both a directory of built wheels and a virtual environment");
  }

  @Test
  void rebuildsBuildDependenciesThatAreLockedAsSdists() {
    fixture.buildFixture.publishWheel("maker", "1.0");
    fixture.buildFixture.publishSdist("maker", "1.0");
    fixture.buildFixture.writeRequirements(
        fixture.buildFixture.publishSdist("other", "1.0", "maker"));
    assertPasses(fixture.buildFixture.lock("--build-deps=source"));
    assertPasses(fixture.buildFixture.build("--build-deps=source"));
    assertPasses(fixture.verify(), "build dependencies built from source: 1");
  }

  @Test
  void keepsForgedBuildMetadataOutOfAttestation() throws IOException {
    BuildArtifacts build = fixture.buildWithSettings("");
    build.record().withArray("/inputs/toolchain").add("cc: marker");
    build.record().withObject("/inputs/python").put("version", "3.marker");
    fixture.copyIntoProject(build);
    assertPasses(
        fixture.buildFixture.run(
            "evidence",
            fixture.resolve("wheels").toString(),
            "-o",
            fixture.resolve("all.zip").toString()));
    StringBuilder archiveText = new StringBuilder();
    try (java.util.zip.ZipFile zip =
        new java.util.zip.ZipFile(fixture.resolve("all.zip").toFile())) {
      for (var entry : zip.stream().toList()) {
        archiveText.append(new String(zip.getInputStream(entry).readAllBytes(), UTF_8));
      }
    }
    assertThat(archiveText).contains("internalParameters").doesNotContain("3.marker", "cc: marker");
  }

  @Test
  void rejectsTamperedRebuildInstructions() throws IOException {
    BuildArtifacts cleanBuild = fixture.buildWithSettings("");
    String name = String.valueOf(cleanBuild.wheel().getFileName());
    fixture.buildFixture.index.add(
        "demo",
        name,
        LockAndBuildCommandFixture.readBytes(cleanBuild.wheel()),
        Map.of("upload-time", LockAndBuildCommandFixture.SDIST_UPLOAD_TIME));
    assertPasses(fixture.buildFixture.run("verify", "demo==1.0", "--recipes", tempDir.toString()));
    Path file = fixture.resolve(name + ".recipe.json");
    JsonNode recipe = JSON.readTree(file);
    assertPasses(fixture.buildFixture.run("verify", file.toString()));

    JsonNode tools =
        fixture
            .buildWithDependencies("tool", "lib", "helper")
            .record()
            .at("/inputs/build-requirements");
    Map<String, Consumer<ObjectNode>> editsByExpectedError =
        Map.of(
            "does not need its locked build dependency helper 2.0",
                editedRecipe -> editedRecipe.set("tools", tools),
            "sets USE_CYTHON, which is not a build option",
                editedRecipe -> editedRecipe.putArray("switches").add("USE_CYTHON"),
            "builds with setup.py", editedRecipe -> editedRecipe.put("front-end", "bdist_wheel"));
    for (var change : editsByExpectedError.entrySet()) {
      ObjectNode editedRecipe = (ObjectNode) recipe.deepCopy();
      change.getValue().accept(editedRecipe);
      assertFails(
          fixture.buildFixture.run(
              "verify", Files.writeString(file, editedRecipe.toString()).toString()),
          change.getKey());
    }
  }

  @Test
  void rejectsLockFileThatIgnoresBuildConstraint() throws IOException {
    BuildArtifacts unconstrainedBuild = fixture.buildWithSettings("");
    fixture.copyIntoProject(unconstrainedBuild);
    fixture.buildFixture.writeFile(LOCK_FILE, unconstrainedBuild.lock());
    fixture.buildFixture.writeFile(
        "pyproject.toml", "[tool.uv]\nbuild-constraint-dependencies = ['tool<2']\n");
    assertFails(fixture.verify(), "build-constraint-dependencies tool<2");
  }

  @Test
  void defaultsToSourceDateEpochOfOriginalBuild() {
    assertPasses(fixture.buildFixture.build("--source-date-epoch", "1500000000"));
    assertPasses(
        fixture.verify(),
        "only the wheel's .build.json specifies --source-date-epoch=1500000000: demo 1.0");
    fixture.buildFixture.writeFile("asaman.toml", "source-date-epoch = '1600000000'");
    assertFails(
        fixture.verify(),
        "source-date-epoch is 1500000000 in the build record, expected 1600000000");
    assertPasses(fixture.generate());
  }
}
