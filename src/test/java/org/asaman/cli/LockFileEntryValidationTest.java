package org.asaman.cli;

import static org.asaman.cli.UntrustedBuilderFixture.DEMO_WHEEL;
import static org.asaman.cli.UntrustedBuilderFixture.LOCK_FILE;
import static org.asaman.cli.UntrustedBuilderFixture.assertFails;
import static org.asaman.cli.UntrustedBuilderFixture.assertPasses;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.asaman.cli.UntrustedBuilderFixture.BuildArtifacts;
import org.asaman.sync.verifiedfile.TestWheelWriter;
import org.asaman.testing.FakeIndex;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests that asaman rejects tampered lock file entries and accepts legitimate ones.
final class LockFileEntryValidationTest {
  private static final String LIB_WHEEL = "lib-2.0-py3-none-any.whl";
  private static final String BUILD_VARIABLE_SETTINGS =
      "[tool.uv]\nextra-build-variables = { demo = { MODE = 'small' } }\n";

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

  @ParameterizedTest
  @ValueSource(strings = {"helper", "optional", "windows"})
  void rejectsBuildDependencyThatNoPackageRequires(String tool) throws IOException {
    fixture.buildFixture.writeFile(
        LOCK_FILE, fixture.buildWithDependencies("tool", "lib", tool).lock());
    assertFails(
        fixture.buildFixture.build(),
        "does not need its locked build dependency " + tool + " 2.0",
        "asaman lock --upgrade");
    fixture.buildFixture.editLock("[\"lib>=1\"]", "[\"lib>=1\", \"" + tool + "\"]");
    assertFails(
        fixture.buildFixture.run("stress", fixture.resolve("requirements.txt").toString()),
        "does not need its locked build dependency " + tool,
        "\nhint: find out who changed the build lock");
    assertThat(fixture.resolve(DEMO_WHEEL)).doesNotExist();
    assertPasses(fixture.buildFixture.lock("--upgrade"));
    assertPasses(fixture.buildFixture.build());
  }

  @Test
  void acceptsBuildDependencyNeededOnlyOnOtherMachines() throws IOException {
    fixture.buildFixture.writeFile(
        LOCK_FILE, fixture.buildWithDependencies("tool", "lib", "ls").lock());
    assertPasses(fixture.buildFixture.build());
  }

  @Test
  void rejectsLockThatOmitsTransitiveBuildDependency() {
    assertPasses(fixture.buildFixture.lock());
    fixture.buildFixture.removeLockedTool("part");
    assertFails(fixture.buildFixture.build(), "do not satisfy part>=2");
  }

  @Test
  void rejectsEnvironmentVariableInjectedIntoLockFile() throws IOException {
    BuildArtifacts buildWithVariable = fixture.buildWithSettings(BUILD_VARIABLE_SETTINGS);
    fixture.buildFixture.writeFile(LOCK_FILE, buildWithVariable.lock());
    assertFails(fixture.buildFixture.build(), "extra-build-variables MODE=small");
    fixture.copyIntoProject(buildWithVariable);
    assertFails(fixture.verify(), "extra-build-variables MODE=small");
  }

  @Test
  void warnsWhenUvSettingsChangedAfterLocking() {
    fixture.buildFixture.writeFile("pyproject.toml", BUILD_VARIABLE_SETTINGS);
    assertPasses(fixture.buildFixture.lock());
    fixture.buildFixture.writeFile(
        "pyproject.toml", BUILD_VARIABLE_SETTINGS.replace("small", "large"));
    assertPasses(
        fixture.buildFixture.buildWithCache("colleague"), "using the outdated build settings");
    assertFails(fixture.verify(), "MODE=large", "asaman lock");
    fixture.buildFixture.writeFile("pyproject.toml", "");
    assertPasses(fixture.buildFixture.build(), "using the outdated build settings");
  }

  /// Tampers with the lock file, so that the build dependency `lib` points to another project's
  /// wheel.
  ///
  /// @param version the version of `lib` that the tampered entry claims
  private void replaceLockedLibWheel(String version) throws IOException {
    Path originalWheel = fixture.resolve("offered/" + LIB_WHEEL);
    Path substituteWheel =
        new TestWheelWriter(fixture.resolve("other"))
            .add(LIB_WHEEL.replace("2.0", version), "lib", version, "", Map.of("marker.py", ""));
    fixture.buildFixture.index.add(
        "other",
        "other-1.0-py3-none-any.whl",
        LockAndBuildCommandFixture.readBytes(substituteWheel));
    String entryTemplate = "%s\", size = %d, hashes = { sha256 = \"%s";
    fixture.buildFixture.editLock(
        entryTemplate.formatted(
            LIB_WHEEL, Files.size(originalWheel), LockAndBuildCommandFixture.sha256(originalWheel)),
        entryTemplate.formatted(
            "other-1.0-py3-none-any.whl",
            Files.size(substituteWheel),
            LockAndBuildCommandFixture.sha256(substituteWheel)));
    fixture.buildFixture.writeFile(
        LOCK_FILE,
        fixture
            .buildFixture
            .readLockFile()
            .replaceAll("lib(-|\"\nversion = \")2.0", "lib$1" + version));
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void rejectsLockedWheelThatBelongsToAnotherProject(boolean indexListsHashes) throws IOException {
    assertPasses(fixture.buildFixture.lock());
    if (!indexListsHashes) {
      fixture.buildFixture.index.addPage(
          "/simple/lib/", "text/html", "<a href='/files/%s'>%1$s</a>".formatted(LIB_WHEEL));
    }
    assertPasses(fixture.buildFixture.build());
    replaceLockedLibWheel("2.0");
    assertFails(
        fixture.buildFixture.build(), "the index does not list the locked file " + LIB_WHEEL);
    fixture.buildFixture.editLock("other-1.0-py3-none-any.whl", LIB_WHEEL);
    assertFails(
        fixture.buildFixture.build(), "the index does not list the locked file " + LIB_WHEEL);
    assertThat(
            fixture
                .buildFixture
                .run(
                    "bundle",
                    fixture.resolve("requirements.txt").toString(),
                    "-o",
                    fixture.resolve("b.tar").toString())
                .err())
        .contains("the index does not list the locked file");
    fixture.close();
    assertFails(
        fixture.buildFixture.build(), "the index does not list the locked file " + LIB_WHEEL);
  }

  @Test
  void rejectsLockedVersionThatWasNeverPublished() throws IOException {
    assertPasses(fixture.buildFixture.lock());
    replaceLockedLibWheel("2.1");
    assertFails(fixture.buildFixture.build(), "the index does not list the locked file lib-2.1");
    fixture.buildFixture.editLock("other-1.0", "lib-2.1");
    assertPasses(fixture.buildFixture.build(), "cannot confirm the locked file lib-2.1");
    assertFails(fixture.verify(), "the index does not list the locked file lib-2.1");
  }

  @Test
  void warnsWhenLockedReleaseWasDeletedFromIndex() {
    assertPasses(fixture.buildFixture.lock());
    fixture.buildFixture.index.addPage(
        "/simple/lib/", "text/html", "<a href='/files/lib-3.0.tar.gz'>lib-3.0.tar.gz</a>");
    assertPasses(
        fixture.buildFixture.buildWithCache("colleague"),
        "warning:",
        "the index does not list lib 2.0");
    assertPasses(fixture.verify(), "the index does not list lib 2.0");
  }

  /// A release that the index does not list may have been deleted, or an attacker may have made it
  /// up. Only the index's own server can vouch for such a file.
  @Test
  void rejectsUnlistedReleaseThatOnlyAnotherServerHas() throws IOException {
    assertPasses(fixture.buildFixture.lock());
    assertPasses(fixture.buildFixture.build());
    FakeIndex index = fixture.buildFixture.index;
    index.addPage(
        "/simple/lib/", "text/html", "<a href='/files/lib-3.0.tar.gz'>lib-3.0.tar.gz</a>");
    try (FakeIndex otherServer = new FakeIndex()) {
      otherServer.restore(index.snapshot());
      fixture.buildFixture.editLock(
          index.url("/files/lib-").toString(), otherServer.url("/files/lib-").toString());
      assertFails(fixture.verify(), "the index does not list the locked file lib-2.0");
    }
  }

  @Test
  void warnsInsteadOfFailingWhenIndexIsOffline() {
    assertPasses(fixture.buildFixture.lock());
    fixture.close();
    assertPasses(
        fixture.buildFixture.build(), "cannot confirm that the locked files are on the index");
  }

  @Test
  void detectsTamperedLockFileWithoutIndexAccess() throws IOException {
    assertPasses(fixture.buildFixture.lock());
    assertPasses(fixture.buildFixture.build());
    assertThat(fixture.buildFixture.build("--no-index").err()).doesNotContain("warning");
    replaceLockedLibWheel("2.0");
    assertFails(
        fixture.buildFixture.build("--no-index"),
        "the index does not list the locked file " + LIB_WHEEL);
  }

  @Test
  void rejectsLockedSdistWhoseHashBelongsToWheel() throws IOException {
    Path tamperedSdist =
        UntrustedBuilderFixture.createDemoSource()
            .file("marker", "")
            .write(Files.createDirectory(fixture.resolve("other")));
    fixture.buildFixture.index.add(
        "demo",
        "demo-1.0-cp27-none-win32.whl",
        LockAndBuildCommandFixture.readBytes(tamperedSdist));
    fixture.buildFixture.writeRequirements(tamperedSdist);
    assertPasses(fixture.buildFixture.lock("--find-links", fixture.resolve("other").toString()));
    fixture.buildFixture.writeFile(
        "requirements.txt",
        "demo==1.0 --hash=sha256:%s --hash=sha256:%s"
            .formatted(
                LockAndBuildCommandFixture.sha256(fixture.sdist),
                LockAndBuildCommandFixture.sha256(tamperedSdist)));
    assertFails(
        fixture.buildFixture.build(), "the index does not list the locked file demo-1.0.tar.gz");
  }

  @Test
  void doesNotSubstitutePublishedWheelForLocalSdist() {
    fixture.buildFixture.publishWheel("demo", "1.0");
    fixture.buildFixture.writeFile("requirements.txt", "demo==1.0");
    assertPasses(fixture.buildFixture.lock("--no-hash", "--only-binary", "demo"));
    fixture.buildFixture.writeFile("requirements.txt", fixture.sdist.toString());
    assertThat(fixture.buildFixture.build("--no-hash").err()).contains("is not locked");
  }
}
