package org.asaman.apps.cli;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.asaman.apps.cli.RepublishableReleaseFixture.HONEST;
import static org.asaman.apps.cli.RepublishableReleaseFixture.MARKED;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.asaman.apps.cli.RepublishableReleaseFixture.Upload;
import org.asaman.testing.Commands;
import org.asaman.testing.SdistBuilder;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// `verify` checks every wheel that an installer could take, against the source that is locked.
class VerifyAllInstallableWheelsTest {
  private static final String PURE = "1.0-py3-none-any";
  private static final String HERE = "os_name == 'posix'";
  private static final String C = "int fast(int n) { return n * 3; }\n";

  @TempDir static Path folder;
  private static RepublishableReleaseFixture world;

  @BeforeAll
  static void open() throws IOException {
    world = new RepublishableReleaseFixture(folder);
  }

  @AfterAll
  static void close() {
    world.close();
  }

  private static void assertPasses(Commands.Result result, int wheels) {
    assertThat(result.exitCode()).as("%s", result).isZero();
    assertThat(world.results()).hasSize(wheels);
  }

  private static void assertDiffers(Commands.Result result, Upload wheel) {
    assertThat(result.exitCode()).as("%s", result).isOne();
    assertThat(world.results())
        .filteredOn(one -> one.path("result").asString().equals("differs"))
        .singleElement()
        .asString()
        .contains(wheel.statedHash(), "tool.py");
  }

  @ParameterizedTest
  @CsvSource({
    "1.0-py30-none-any, data-yanked",
    "1.0-py30-none-any, data-requires-python=\"&gt;=3.99\"",
    "1.0-py2.py3-none-any, ''",
    "1.0-cp3MINOR-none-any, ''",
    "1.0-1-py3-none-any, ''",
    "1.0+local-py3-none-any, ''"
  })
  void findsAChangedWheelBesideAnHonestOne(String name, String attributesOfHonest)
      throws IOException {
    Upload marked = world.wheel(name, MARKED);
    world.publish(List.of(world.sdist, world.wheel(PURE, HONEST).with(attributesOfHonest), marked));
    assertDiffers(world.verify("tool==1.0"), marked);
  }

  @Test
  void looksAtEveryIndex() throws IOException {
    Upload marked = world.wheel("1.0-1-py3-none-any", MARKED);
    world.publish(List.of(world.sdist, world.wheel(PURE, HONEST)));
    world.publish("/extra/", List.of(marked));
    assertDiffers(
        world.verify(
            world.requirements(
                "--extra-index-url " + world.index.url("/extra/") + "\ntool==1.0", List.of())),
        marked);
  }

  @Test
  void leavesOutOtherPlatformsAndWhatIsNotLocked() throws IOException {
    Upload honest = world.wheel(PURE, HONEST);
    Upload windows = world.wheel("1.0-py3-none-win_amd64", MARKED);
    world.publish(List.of(world.sdist, honest, windows, world.wheel("1.0-1-py3-none-any", MARKED)));
    assertPasses(world.verify(world.requirements("tool==1.0", List.of(honest, windows))), 1);
  }

  @Test
  void refusesOneHashUnderTwoNamesEvenAfterAGoodRun() throws IOException {
    Upload honest = world.wheel(PURE, HONEST);
    Upload windows = world.wheel("1.0-py3-none-win_amd64", MARKED);
    Upload renamed = windows.named("tool-1.0-1-py3-none-any.whl");
    world.publish(List.of(world.sdist, honest, windows));
    assertPasses(world.verify(world.uvLock(List.of(honest, windows), "", HERE)), 1);
    Commands.Result result =
        world.verify(world.uvLock(List.of(honest, windows, renamed), "", HERE));
    assertThat(result.exitCode()).isOne();
    assertThat(result.out()).contains(renamed.name());
  }

  @Test
  void rebuildsTheLockedSourceEvenAfterAnotherMatched() throws IOException {
    Upload marked = world.wheel(PURE, MARKED);
    Upload second = world.sdist(new SdistBuilder("tool", "1.0").file("module.py", MARKED));
    Upload locked = world.sdist.named("tool-1.0.tgz");
    world.publish(List.of(second, locked, marked));
    assertPasses(world.verify(world.requirements("tool==1.0", List.of(second, marked))), 1);
    assertDiffers(world.verify(world.requirements("tool==1.0", List.of(locked, marked))), marked);
  }

  /// The files of a native wheel, compiled with other options than the rebuild uses.
  private static Map<String, String> compiled() throws Exception {
    Files.writeString(folder.resolve("_fast.c"), C);
    Process gcc =
        new ProcessBuilder("gcc", "-shared", "-O2", "-o", "_fast.so", "_fast.c")
            .directory(folder.toFile())
            .start();
    assertThat(gcc.waitFor()).isZero();
    return Map.of(
        "tool.py", HONEST, "_fast.so", Files.readString(folder.resolve("_fast.so"), ISO_8859_1));
  }

  /// A source whose build always adds an extension module.
  private static Upload nativeSdist() throws IOException {
    return world.sdist(
        new SdistBuilder("tool", "1.0")
            .extension(C, world.here("cp3MINOR-cp3MINOR-linux_MACHINE")));
  }

  @Test
  void passesAPureFallbackBesideANativeWheel() throws Exception {
    world.publish(
        List.of(
            nativeSdist(),
            world.wheel("1.0-cp3MINOR-cp3MINOR-linux_MACHINE", compiled()),
            world.wheel(PURE, HONEST)));
    assertPasses(world.verify("tool==1.0"), 2);
  }

  @Test
  void excusesOnlyTheMissingExtensionOfAPureWheel() throws IOException {
    Upload marked = world.wheel(PURE, MARKED);
    world.publish(List.of(nativeSdist(), marked));
    assertDiffers(world.verify("tool==1.0"), marked);
    for (Upload wheel :
        List.of(
            world.wheel(PURE, Map.of("tool.py", HONEST, "_fast.py", MARKED)),
            world.wheel("1.0-cp3MINOR-cp3MINOR-linux_MACHINE", HONEST))) {
      world.publish(List.of(nativeSdist(), wheel));
      assertThat(world.verify("tool==1.0").out()).containsPattern("differs +tool 1.0 +_fast");
    }
  }

  @Test
  void sharesOneBuildBetweenWheels() throws Exception {
    world.publish(
        List.of(
            nativeSdist(),
            world.wheel("1.0-cp3MINOR-cp3MINOR-manylinux2014_MACHINE", compiled()),
            world.wheel("1.0-cp3MINOR-cp3MINOR-manylinux_2_24_MACHINE", compiled())));
    assertPasses(world.verify("tool==1.0"), 2);
    assertThat(world.results())
        .extracting(one -> one.findPath("tries").asInt(0) == 0)
        .containsExactlyInAnyOrder(true, false);
  }
}
