package org.asaman.cli;

import static org.asaman.cli.SinglePackageIndexFixture.CLEAN_MODULE;
import static org.asaman.cli.SinglePackageIndexFixture.TAMPERED_MODULE;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import org.asaman.cli.SinglePackageIndexFixture.IndexFile;
import org.asaman.host.git.GitTestCommands;
import org.asaman.testing.CliTestRunner;
import org.asaman.testing.RandomSeed;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Compares `asaman verify` with the real pip and uv on random releases. Verification must fail if
/// any installer picks a tampered wheel, and must pass if it verifies a wheel and none is tampered.
///
/// Set the number of cases with `-Dcases=N` and the first seed with `-Dseed=N`.
class VerifyAgreesWithPipAndUvTest {
  private static final List<String> WHEEL_TAGS =
      List.of(
          "py3-none-any",
          "py2.py3-none-any",
          "1-py3-none-any",
          "2-py3-none-any",
          "cp3MINOR-none-any",
          "py38-none-any",
          "cp38-abi3-manylinux2014_MACHINE",
          "cp3MINOR-cp3MINOR-linux_MACHINE",
          "py3-none-musllinux_1_2_MACHINE",
          "py3-none-win_amd64",
          "py2-none-any");
  private static final List<String> LINK_ATTRIBUTES =
      List.of(
          "",
          "",
          "",
          "data-yanked=\"broken\"",
          "data-requires-python=\"&gt;=3.99\"",
          "data-requires-python=\"&lt;3.8\"");
  private static final List<String> MARKERS =
      List.of(
          "os_name == 'posix'",
          "python_full_version >= '3.9'",
          "sys_platform != 'win32'",
          "python_version == '3.MINOR' or os_name == 'nt'",
          "sys_platform == 'win32'");

  @TempDir static Path tempDir;
  private static SinglePackageIndexFixture fixture;
  private static PipAndUvInstallerFixture installers;

  @BeforeAll
  static void setUp() throws Exception {
    fixture = new SinglePackageIndexFixture(tempDir);
    installers = new PipAndUvInstallerFixture(fixture, tempDir);
    List<IndexFile> tamperedWheels =
        List.of(fixture.createWheel("1.0-py3-none-any", TAMPERED_MODULE));
    fixture.publish(tamperedWheels);
    assertThat(
            installers.findInstallersOfTamperedModule(
                fixture.writeRequirements("tool==1.0", tamperedWheels), List.of()))
        .as("the installers that work")
        .hasSize(3);
    assertThat(
            installers.findInstallersOfTamperedModule(
                fixture.writeUvLock(tamperedWheels, "dev", MARKERS.getFirst()),
                List.of("--group", "dev")))
        .containsExactly("uv sync");
  }

  @AfterAll
  static void tearDown() {
    Optional.ofNullable(installers).ifPresent(PipAndUvInstallerFixture::close);
    fixture.close();
  }

  @ParameterizedTest
  @ValueSource(strings = {"py3-none-manylinux_2_017_MACHINE", "py3MINOR-none-%61ny"})
  void rejectsTamperedWheelWithUnusualFileName(String tags) throws Exception {
    assertInstallsButFailsVerification(publishTamperedWheelBesideCleanOne(tags));
  }

  /// pip 20 installs this wheel, but does not run on the Python of the tests.
  @Test
  void rejectsTamperedWheelWithHyphenInItsPlatform() throws Exception {
    Path requirements = publishTamperedWheelBesideCleanOne("py3MINOR-none-any.x-y");
    assertThat(fixture.verify(requirements).exitCode()).isOne();
  }

  private static Path publishTamperedWheelBesideCleanOne(String tags) throws Exception {
    fixture.publish(
        List.of(
            fixture.sdist,
            fixture.createWheel("1.0-py3-none-any", CLEAN_MODULE),
            fixture
                .createWheel("1.0-py3-none-any", TAMPERED_MODULE)
                .withName(fixture.expandPlaceholders("tool-1.0-" + tags + ".whl"))));
    return fixture.writeRequirements("tool==1.0", List.of());
  }

  @ParameterizedTest
  @ValueSource(strings = {"/files%2F", "/[files]/"})
  void rejectsTamperedWheelAtUnusualUrl(String path) throws Exception {
    IndexFile tamperedWheel = fixture.createWheel("1.0-py3-none-any", TAMPERED_MODULE);
    fixture.publish(List.of(fixture.sdist, tamperedWheel));
    fixture.index.addPage(
        "/simple/tool/",
        "text/html",
        "<a href='/files/%s'></a><a href='%s'></a>"
            .formatted(fixture.sdist.name(), path + tamperedWheel.name()));
    assertInstallsButFailsVerification(fixture.writeRequirements("tool==1.0", List.of()));
  }

  @Test
  void rejectsTamperedWheelThatIndexListsWithFalseHash() throws Exception {
    IndexFile windowsWheel = fixture.createWheel("1.0-py3-none-win_amd64", TAMPERED_MODULE);
    fixture.publish(
        List.of(
            fixture.sdist,
            windowsWheel,
            new IndexFile(
                "tool-1.0-py3-none-any.whl", windowsWheel.content(), "0".repeat(64), "")));
    assertInstallsButFailsVerification(
        fixture.writeRequirements("tool==1.0", List.of(windowsWheel)));
  }

  private static void assertInstallsButFailsVerification(Path dependencyFile) throws Exception {
    assertThat(installers.findInstallersOfTamperedModule(dependencyFile, List.of())).isNotEmpty();
    CliTestRunner.Result result = fixture.verify(dependencyFile);
    assertThat(result.exitCode()).as("%s", result).isOne();
  }

  @Test
  void failsWheneverPipOrUvInstallsTamperedWheel() throws Exception {
    int firstSeed = RandomSeed.VALUE;
    List<String> failures = new ArrayList<>();
    for (int seed = firstSeed; seed < firstSeed + Integer.getInteger("cases", 12); seed++) {
      ReleaseCase testCase = publishRandomRelease(new SplittableRandom(seed));
      CliTestRunner.Result result =
          fixture.verify(testCase.dependencyFile(), testCase.groupOptions().toArray(String[]::new));
      List<String> affectedInstallers =
          testCase.hasTamperedWheel()
              ? installers.findInstallersOfTamperedModule(
                  testCase.dependencyFile(), testCase.groupOptions())
              : List.of();
      String outcome =
          "seed %d: marked %s, taken by %s, exit code %d"
              .formatted(seed, testCase.hasTamperedWheel(), affectedInstallers, result.exitCode());
      System.out.println(outcome);
      if (result.exitCode() == 0
          ? !affectedInstallers.isEmpty()
          : testCase.mustPass() && !result.out().contains("no wheel was verified")) {
        failures.add(outcome + "\n" + Files.readString(testCase.dependencyFile()) + result);
      }
    }
    assertThat(failures).isEmpty();
  }

  @Test
  void rejectsAnyChangeToInstalledFilesInStrictMode() throws Exception {
    int firstSeed = RandomSeed.VALUE;
    int caseCount = Integer.getInteger("cases", 12);
    Path releasesDir = tempDir.resolve("changed");
    assertThat(
            new ProcessBuilder(
                    fixture.pythonPath,
                    "-B",
                    "src/test/python/changed_releases.py",
                    releasesDir.toString(),
                    "" + firstSeed,
                    "" + caseCount)
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start()
                .waitFor())
        .isZero();
    GitTestCommands.commitAll(releasesDir.resolve("commit"));
    GitTestCommands.git(releasesDir.resolve("commit"), "tag", "v1.0");
    for (String name : List.of("guard", "helper")) {
      String wheel = name + "-1.0-py3-none-any.whl";
      fixture.index.add(
          name, wheel, Files.readAllBytes(releasesDir.resolve("dependencies/" + wheel)));
      fixture.index.addPage(
          "/simple/" + name + "/",
          "text/html",
          "<!DOCTYPE html><a href='/files/%1$s'>%1$s</a>".formatted(wheel));
    }
    CliTestRunner.Result cleanResult = publishAndVerifyStrictly(releasesDir.resolve("honest"));
    assertThat(cleanResult.exitCode()).as("%s", cleanResult).isZero();
    List<Map<String, String>> expected = snapshotInstallations();

    assertThat(expected.getLast())
        .containsKeys("uv/bin/tool3.11", "uv/helper-1.0.dist-info", "pip/helper-1.0.dist-info");
    List<String> failures = new ArrayList<>();
    for (int seed = firstSeed; seed < firstSeed + caseCount; seed++) {
      Path release = releasesDir.resolve("" + seed);
      int exitCode = publishAndVerifyStrictly(release).exitCode();
      String outcome =
          "seed %d: exit code %d; %s"
              .formatted(seed, exitCode, Files.readString(release.resolve("changes.txt")));
      System.out.println(outcome);
      if (exitCode == 0 ? !snapshotInstallations().equals(expected) : exitCode != 1) {
        failures.add(outcome);
      }
    }
    assertThat(failures).isEmpty();
  }

  private static CliTestRunner.Result publishAndVerifyStrictly(Path release) throws IOException {
    List<IndexFile> files = new ArrayList<>();
    for (String name : List.of("tool-1.0.tar.gz", "tool-1.0-py3-none-any.whl")) {
      files.add(new IndexFile(name, Files.readAllBytes(release.resolve(name))));
    }
    fixture.publish(files);
    Path dependencyFile = fixture.writeRequirements("tool==1.0", files);
    Files.writeString(
        dependencyFile.resolveSibling("asaman.toml"),
        "[verify.repositories]\ntool = '" + release.resolveSibling("commit") + "'\n");
    return fixture.verify(dependencyFile, "--repository", "--strict", "--tries", "2");
  }

  private static List<Map<String, String>> snapshotInstallations() throws Exception {
    return List.of(
        installers.installAndSnapshot(fixture.writeRequirements("tool==1.0", List.of())),
        installers.installAndSnapshot(fixture.writeRequirements("tool[more]==1.0", List.of())));
  }

  private record ReleaseCase(
      Path dependencyFile, List<String> groupOptions, boolean hasTamperedWheel, boolean mustPass) {}

  private static ReleaseCase publishRandomRelease(SplittableRandom random) throws IOException {
    boolean hasTamperedWheel = random.nextInt(3) > 0;
    List<IndexFile> files = new ArrayList<>();
    for (int tagIndex :
        random.ints(0, WHEEL_TAGS.size()).distinct().limit(random.nextInt(1, 5)).toArray()) {
      String version = random.nextInt(8) == 0 ? "1.0+local-" : "1.0-";
      IndexFile wheel =
          fixture.createWheel(
              version + WHEEL_TAGS.get(tagIndex),
              hasTamperedWheel && files.isEmpty() ? TAMPERED_MODULE : CLEAN_MODULE);
      files.add(
          random.nextInt(files.size() + 1),
          wheel.withAttributes(pickRandom(LINK_ATTRIBUTES, random)));
    }
    if (files.stream().anyMatch(file -> file.name().contains("+"))) {
      files.add(fixture.localVersionSdist);
    }
    files.add(fixture.sdist);
    fixture.publish(files);
    List<IndexFile> lockedFiles =
        files.stream().filter(file -> !file.isWheel() || random.nextInt(4) > 0).toList();
    String marker = fixture.expandPlaceholders(pickRandom(MARKERS, random));
    if (random.nextInt(3) > 0) {
      return new ReleaseCase(
          fixture.writeRequirements(
              "tool==1.0 ; " + marker, random.nextBoolean() ? lockedFiles : List.of()),
          List.of(),
          hasTamperedWheel,
          !hasTamperedWheel);
    }
    String group = pickRandom(List.of("", "dev", "docs"), random);
    List<IndexFile> lockedWheels =
        lockedFiles.stream().filter(file -> file.name().startsWith("tool-1.0-")).toList();
    // If no wheel is locked, all are compared with the locked sdist, which cannot build 1.0+local.
    boolean hasForeignWheel = lockedWheels.isEmpty() && files.contains(fixture.localVersionSdist);
    return new ReleaseCase(
        fixture.writeUvLock(lockedWheels, group, marker),
        group.isEmpty() || random.nextInt(4) == 0 ? List.of() : List.of("--group", group),
        hasTamperedWheel,
        !hasTamperedWheel && !hasForeignWheel);
  }

  private static String pickRandom(List<String> choices, SplittableRandom random) {
    return choices.get(random.nextInt(choices.size()));
  }
}
