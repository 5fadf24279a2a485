package org.asaman.apps.cli;

import static org.asaman.apps.cli.UntrustedBuilderFixture.LOCK;
import static org.asaman.apps.cli.UntrustedBuilderFixture.WHEEL;
import static org.asaman.apps.cli.UntrustedBuilderFixture.fails;
import static org.asaman.apps.cli.UntrustedBuilderFixture.passes;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.asaman.apps.cli.UntrustedBuilderFixture.Delivery;
import org.asaman.sync.verified.TestWheels;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// A line of asaman's lock means what it seems to say, and honest locks keep building.
final class BuildLockPinValidationTest {
  private static final String LIB = "lib-2.0-py3-none-any.whl";
  private static final String VARIABLE =
      "[tool.uv]\nextra-build-variables = { demo = { MODE = 'small' } }\n";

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

  @ParameterizedTest
  @ValueSource(strings = {"helper", "optional", "windows"})
  void aToolThatNothingLeadsToIsRefusedEvenIfItForgesTheBackendsAnswer(String tool)
      throws IOException {
    world.files.file(LOCK, world.builtWithTools("tool", "lib", tool).lock());
    fails(world.files.build(), "leads to the build tool " + tool + " 2.0", "asaman lock --upgrade");
    world.files.editLock("[\"lib>=1\"]", "[\"lib>=1\", \"" + tool + "\"]");
    fails(
        world.files.run("stress", world.path("requirements.txt").toString()),
        "leads to the build tool " + tool);
    assertThat(world.path(WHEEL)).doesNotExist();
    passes(world.files.lock("--upgrade"));
    passes(world.files.build());
  }

  @Test
  void aToolThatTheBackendNeedsOnAnotherMachineIsFine() throws IOException {
    world.files.file(LOCK, world.builtWithTools("tool", "lib", "ls").lock());
    passes(world.files.build());
  }

  @Test
  void aDependencyOfAToolCannotBeLeftOut() {
    passes(world.files.lock());
    world.files.editLock("    \"part==2.0\",\n", "");
    fails(world.files.build(), "do not meet part>=2");
  }

  @Test
  void aVariableThatTheSettingsNeverGaveIsRefused() throws IOException {
    Delivery other = world.builtWith(VARIABLE);
    world.files.file(LOCK, other.lock());
    fails(world.files.build(), "extra-build-variables MODE=small");
    world.deliver(other);
    fails(world.verify(), "extra-build-variables MODE=small");
  }

  @Test
  void aLockBuildsWithAWarningAfterItsSettingsChanged() {
    world.files.file("pyproject.toml", VARIABLE);
    passes(world.files.lock());
    world.files.file("pyproject.toml", VARIABLE.replace("small", "large"));
    passes(
        world.files.buildWithStore("colleague"),
        "decides, though the settings of your installer changed");
    fails(world.verify(), "MODE=large", "asaman lock");
    world.files.file("pyproject.toml", "");
    passes(world.files.build(), "decides, though the settings of your installer changed");
  }

  /// Puts a file of another project in the place of the tool `lib`.
  private void swap(String version) throws IOException {
    Path real = world.path("offered/" + LIB);
    Path other =
        new TestWheels(world.path("other"))
            .add(LIB.replace("2.0", version), "lib", version, "", Map.of("marker.py", ""));
    world.files.index.add("other", "other-1.0-py3-none-any.whl", BuildLockFixture.bytes(other));
    String line = "%s\", size = %d, hashes = { sha256 = \"%s";
    world.files.editLock(
        line.formatted(LIB, Files.size(real), BuildLockFixture.sha256(real)),
        line.formatted(
            "other-1.0-py3-none-any.whl", Files.size(other), BuildLockFixture.sha256(other)));
    world.files.file(
        LOCK,
        world.files.lockText().replaceAll("lib(-|==|\"\nversion = \")2.0", "lib$1" + version));
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aFileOfAnotherProjectIsRefusedEvenFromTheCache(boolean statesHashes) throws IOException {
    passes(world.files.lock());
    if (!statesHashes) {
      world.files.index.page(
          "/simple/lib/", "text/html", "<a href='/files/%s'>%1$s</a>".formatted(LIB));
    }
    passes(world.files.build());
    swap("2.0");
    fails(world.files.build(), "the index lacks the wheel " + LIB);
    world.files.editLock("other-1.0-py3-none-any.whl", LIB);
    fails(world.files.build(), "the index lacks the wheel " + LIB);
    assertThat(
            world
                .files
                .run(
                    "bundle",
                    world.path("requirements.txt").toString(),
                    "-o",
                    world.path("b.tar").toString())
                .err())
        .contains("the index lacks the wheel");
    world.close();
    fails(world.files.build(), "the index lacks the wheel " + LIB);
  }

  @Test
  void anInventedReleaseDoesNotPassForADeletedOne() throws IOException {
    passes(world.files.lock());
    swap("2.1");
    fails(world.files.build(), "the index lacks the wheel lib-2.1");
    world.files.editLock("other-1.0", "lib-2.1");
    passes(world.files.build(), "only the lock vouches for lib-2.1");
    fails(world.verify(), "the index lacks the wheel lib-2.1");
  }

  @Test
  void aDeletedReleaseBuildsWithAWarning() {
    passes(world.files.lock());
    world.files.index.page(
        "/simple/lib/", "text/html", "<a href='/files/lib-3.0.tar.gz'>lib-3.0.tar.gz</a>");
    passes(world.files.buildWithStore("colleague"), "warning:", "the index does not list lib 2.0");
    passes(world.verify(), "the index does not list lib 2.0");
  }

  @Test
  void aLockBuildsOfflineWithAWarning() {
    passes(world.files.lock());
    world.close();
    passes(world.files.build(), "no index confirms its files");
  }

  @Test
  void aConfirmedFileStaysConfirmedWithoutAnIndex() throws IOException {
    passes(world.files.lock());
    passes(world.files.build());
    assertThat(world.files.build("--no-index").err()).doesNotContain("warning");
    swap("2.0");
    fails(world.files.build("--no-index"), "the index lacks the wheel " + LIB);
  }

  @Test
  void theHashOfAWheelDoesNotPassForThatOfTheSdist() throws IOException {
    Path other =
        UntrustedBuilderFixture.source()
            .file("marker", "")
            .write(Files.createDirectory(world.path("other")));
    world.files.index.add("demo", "demo-1.0-cp27-none-win32.whl", BuildLockFixture.bytes(other));
    world.files.requirements(other);
    passes(world.files.lock("--find-links", world.path("other").toString()));
    world.files.file(
        "requirements.txt",
        "demo==1.0 --hash=sha256:%s --hash=sha256:%s"
            .formatted(BuildLockFixture.sha256(world.sdist), BuildLockFixture.sha256(other)));
    fails(world.files.build(), "the index lacks the source distribution");
  }

  @Test
  void aLocalSdistDoesNotBecomeAPublishedWheel() {
    world.files.wheel("demo", "1.0");
    world.files.file("requirements.txt", "demo==1.0");
    passes(world.files.lock("--no-hash", "--only-binary", "demo"));
    world.files.file("requirements.txt", world.sdist.toString());
    assertThat(world.files.build("--no-hash").err()).contains("is not locked");
  }
}
