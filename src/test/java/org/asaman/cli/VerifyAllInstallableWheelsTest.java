package org.asaman.cli;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.asaman.cli.SinglePackageIndexFixture.CLEAN_MODULE;
import static org.asaman.cli.SinglePackageIndexFixture.TAMPERED_MODULE;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.asaman.cli.SinglePackageIndexFixture.IndexFile;
import org.asaman.testing.CliTestRunner;
import org.asaman.testing.SdistBuilder;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Tests that `asaman verify` checks every wheel of a release that pip or uv might install.
class VerifyAllInstallableWheelsTest {
  private static final String PURE_VERSION_AND_TAG = "1.0-py3-none-any";
  private static final String POSIX_MARKER = "os_name == 'posix'";
  private static final String C_SOURCE = "int fast(int n) { return n * 3; }\n";

  @TempDir static Path tempDir;
  private static SinglePackageIndexFixture fixture;

  @BeforeAll
  static void setUp() throws IOException {
    fixture = new SinglePackageIndexFixture(tempDir);
  }

  @AfterAll
  static void tearDown() {
    fixture.close();
  }

  private static void assertPasses(CliTestRunner.Result result, int expectedWheelCount) {
    assertThat(result.exitCode()).as("%s", result).isZero();
    assertThat(fixture.readResults()).hasSize(expectedWheelCount);
  }

  private static void assertDiffers(CliTestRunner.Result result, IndexFile wheel) {
    assertThat(result.exitCode()).as("%s", result).isOne();
    assertThat(fixture.readResults())
        .filteredOn(wheelResult -> wheelResult.path("result").asString().equals("differs"))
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
  void detectsTamperedWheelPublishedAlongsideCleanWheel(String name, String cleanLinkAttributes)
      throws IOException {
    IndexFile tamperedWheel = fixture.createWheel(name, TAMPERED_MODULE);
    fixture.publish(
        List.of(
            fixture.sdist,
            fixture
                .createWheel(PURE_VERSION_AND_TAG, CLEAN_MODULE)
                .withAttributes(cleanLinkAttributes),
            tamperedWheel));
    assertDiffers(fixture.verify("tool==1.0"), tamperedWheel);
  }

  @Test
  void detectsTamperedWheelOnExtraIndex() throws IOException {
    IndexFile tamperedWheel = fixture.createWheel("1.0-1-py3-none-any", TAMPERED_MODULE);
    fixture.publish(
        List.of(fixture.sdist, fixture.createWheel(PURE_VERSION_AND_TAG, CLEAN_MODULE)));
    fixture.publish("/extra/", List.of(tamperedWheel));
    assertDiffers(
        fixture.verify(
            fixture.writeRequirements(
                "--extra-index-url " + fixture.index.url("/extra/") + "\ntool==1.0", List.of())),
        tamperedWheel);
  }

  @Test
  void skipsWheelsThatPipWouldNotInstall() throws IOException {
    IndexFile cleanWheel = fixture.createWheel(PURE_VERSION_AND_TAG, CLEAN_MODULE);
    IndexFile windowsWheel = fixture.createWheel("1.0-py3-none-win_amd64", TAMPERED_MODULE);
    fixture.publish(
        List.of(
            fixture.sdist,
            cleanWheel,
            windowsWheel,
            fixture.createWheel("1.0-1-py3-none-any", TAMPERED_MODULE)));
    assertPasses(
        fixture.verify(fixture.writeRequirements("tool==1.0", List.of(cleanWheel, windowsWheel))),
        1);
  }

  @Test
  void rejectsLockThatListsSameHashUnderTwoFileNames() throws IOException {
    IndexFile cleanWheel = fixture.createWheel(PURE_VERSION_AND_TAG, CLEAN_MODULE);
    IndexFile windowsWheel = fixture.createWheel("1.0-py3-none-win_amd64", TAMPERED_MODULE);
    IndexFile renamedWheel = windowsWheel.withName("tool-1.0-1-py3-none-any.whl");
    fixture.publish(List.of(fixture.sdist, cleanWheel, windowsWheel));
    assertPasses(
        fixture.verify(fixture.writeUvLock(List.of(cleanWheel, windowsWheel), "", POSIX_MARKER)),
        1);
    CliTestRunner.Result result =
        fixture.verify(
            fixture.writeUvLock(List.of(cleanWheel, windowsWheel, renamedWheel), "", POSIX_MARKER));
    assertThat(result.exitCode()).isOne();
    assertThat(result.out()).contains(renamedWheel.name());
  }

  @Test
  void usesLockedSdistWhenReleaseHasSeveralSdists() throws IOException {
    IndexFile tamperedWheel = fixture.createWheel(PURE_VERSION_AND_TAG, TAMPERED_MODULE);
    IndexFile tamperedSdist =
        fixture.createSdist(new SdistBuilder("tool", "1.0").file("module.py", TAMPERED_MODULE));
    IndexFile lockedSdist = fixture.sdist.withName("tool-1.0.tgz");
    fixture.publish(List.of(tamperedSdist, lockedSdist, tamperedWheel));
    assertPasses(
        fixture.verify(
            fixture.writeRequirements("tool==1.0", List.of(tamperedSdist, tamperedWheel))),
        1);
    assertDiffers(
        fixture.verify(fixture.writeRequirements("tool==1.0", List.of(lockedSdist, tamperedWheel))),
        tamperedWheel);
  }

  /// Compiles a C extension and returns the contents of a wheel that holds it, keyed by path.
  private static Map<String, String> compileNativeWheelFiles() throws Exception {
    Files.writeString(tempDir.resolve("_fast.c"), C_SOURCE);
    // Use different compiler options than asaman's rebuild does.
    Process gcc =
        new ProcessBuilder("gcc", "-shared", "-O2", "-o", "_fast.so", "_fast.c")
            .directory(tempDir.toFile())
            .start();
    assertThat(gcc.waitFor()).isZero();
    return Map.of(
        "tool.py",
        CLEAN_MODULE,
        "_fast.so",
        Files.readString(tempDir.resolve("_fast.so"), ISO_8859_1));
  }

  /// Returns an sdist whose build always compiles a C extension module.
  private static IndexFile createNativeSdist() throws IOException {
    return fixture.createSdist(
        new SdistBuilder("tool", "1.0")
            .withCExtension(
                C_SOURCE, fixture.expandPlaceholders("cp3MINOR-cp3MINOR-linux_MACHINE")));
  }

  @Test
  void acceptsPurePythonFallbackAlongsideNativeWheel() throws Exception {
    fixture.publish(
        List.of(
            createNativeSdist(),
            fixture.createWheel("1.0-cp3MINOR-cp3MINOR-linux_MACHINE", compileNativeWheelFiles()),
            fixture.createWheel(PURE_VERSION_AND_TAG, CLEAN_MODULE)));
    assertPasses(fixture.verify("tool==1.0"), 2);
  }

  @Test
  void rejectsTamperedPurePythonFallbackWheel() throws IOException {
    IndexFile tamperedWheel = fixture.createWheel(PURE_VERSION_AND_TAG, TAMPERED_MODULE);
    fixture.publish(List.of(createNativeSdist(), tamperedWheel));
    assertDiffers(fixture.verify("tool==1.0"), tamperedWheel);
    for (IndexFile wheel :
        List.of(
            fixture.createWheel(
                PURE_VERSION_AND_TAG, Map.of("tool.py", CLEAN_MODULE, "_fast.py", TAMPERED_MODULE)),
            fixture.createWheel("1.0-cp3MINOR-cp3MINOR-linux_MACHINE", CLEAN_MODULE))) {
      fixture.publish(List.of(createNativeSdist(), wheel));
      assertThat(fixture.verify("tool==1.0").out()).containsPattern("differs +tool 1.0\\s+_fast");
    }
  }

  @Test
  void reusesOneRebuildForTwoManylinuxWheels() throws Exception {
    fixture.publish(
        List.of(
            createNativeSdist(),
            fixture.createWheel(
                "1.0-cp3MINOR-cp3MINOR-manylinux2014_MACHINE", compileNativeWheelFiles()),
            fixture.createWheel(
                "1.0-cp3MINOR-cp3MINOR-manylinux_2_24_MACHINE", compileNativeWheelFiles())));
    assertPasses(fixture.verify("tool==1.0"), 2);
    assertThat(fixture.readResults())
        .extracting(wheelResult -> wheelResult.findPath("tries").asInt(0) == 0)
        .containsExactlyInAnyOrder(true, false);
  }
}
