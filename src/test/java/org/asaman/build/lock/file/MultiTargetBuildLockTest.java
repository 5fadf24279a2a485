package org.asaman.build.lock.file;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.asaman.cli.terminal.SyncChangeFormatter;
import org.asaman.formats.archive.CanonicalZipWriter;
import org.asaman.formats.requirements.Release;
import org.asaman.formats.wheel.WheelName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class MultiTargetBuildLockTest {
  @TempDir Path folder;

  private static final String HEADER =
      "lock-version = \"2.0\"\nbuild-deps = \"binary\"\nbuild-rules = 2\n";

  private static String target(String python, String openssl) {
    return """
    [[targets]]
    interpreter = { implementation = "cpython", version = "PYTHON.1", platform = "linux-x86_64" }
    [targets.toolchain]
    spec = "python=PYTHON"
    packages = ["linux-64/python-PYTHON.1-0.conda @", "noarch/sysroot_linux-64-2.28-0.conda @", "linux-64/openssl-OPENSSL.conda @"]
    """
        .replace("PYTHON", python)
        .replace("OPENSSL", openssl);
  }

  private static String armTarget(String python) {
    return target(python, "3.5-0")
        .replace("linux-x86_64", "linux-aarch64")
        .replace(
            "\"python=" + python,
            "\"python=" + python + ",platform=linux-aarch64,builder=linux-x86_64")
        .replace(
            "packages = [",
            "packages = [\"linux-aarch64/python-%s.1-0.conda @\", \"noarch/sysroot_linux-aarch64-2.28-0.conda @\", "
                .formatted(python));
  }

  @ParameterizedTest
  @CsvSource({
    "py3-none-any, 3.11",
    "cp311-cp311-manylinux_2_17_x86_64, 3.11",
    "cp311-cp311-manylinux_2_17_aarch64, 3.11 on linux-aarch64"
  })
  void selectsTargetPlatformByWheelTag(String tag, String target) throws IOException {
    MultiTargetBuildLock lock = read(target("3.11", "3.5-0") + armTarget("3.11"));
    assertThat(lock.bestMatch(WheelName.parse("a-1-" + tag + ".whl")).target()).hasToString(target);
  }

  @Test
  void gitMergeKeepsPlatformAddedOnOneBranch() throws IOException {
    MultiTargetBuildLock lock = read(target("3.11", "3.5-0") + conflict("", armTarget("3.11")));
    assertThat(lock.targets()).hasToString("[3.11, 3.11 on linux-aarch64]");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          sysroot_linux-aarch64-2.28    | sysroot_linux-aarch64-2.34  | no package for sysroot 2.28 on linux-aarch64
          linux-aarch64/python-3.11.1   | linux-aarch64/python-3.11.2 | two versions
          linux-aarch64/python-         | linux-aarch64/other-        | no package for python 3.11 on linux-aarch64
          builder=linux-x86_64          | builder=linux-aarch64       | build platform 'linux-aarch64', expected linux-x86_64
          platform=linux-aarch64        | platform=linux-x86_64       | is for another platform
          platform = "linux-aarch64"    | platform = "linux-x86_64"   | does not match the Python in `toolchain`
          """)
  void rejectsArmLockFileWithWrongPlatformOrMissingPython(
      String original, String replacement, String expectedMessage) {
    assertThatThrownBy(() -> read(armTarget("3.11").replace(original, replacement)))
        .hasMessageContaining(expectedMessage);
  }

  private static String entry(String name, String version, String library) {
    return """
    [[targets.packages]]
    name = "%s"
    version = "%s"
    requested = true
    build-backend = "own"
    sdist = { name = "a-1.tar.gz", path = "a", size = 1, hashes = { sha256 = "%s" } }
    toolchain = [%s]
    """
        .formatted(
            name,
            version,
            "0".repeat(64),
            library.isEmpty() ? "" : "\"linux-64/" + library + "-0.conda @\"");
  }

  private MultiTargetBuildLock read(String text) throws IOException {
    Path file =
        Files.writeString(
            folder.resolve("r.build.toml"),
            (HEADER + text).replace("@", "1 sha256:" + "0".repeat(64)));
    return BuildLockFile.readForUpdate(file, folder.resolve("r.txt")).orElseThrow();
  }

  private static String conflict(String ours, String theirs) {
    return "<<<<<<< ours\n"
        + ours
        + "||||||| base\nanything\n=======\n"
        + theirs
        + ">>>>>>> theirs\n";
  }

  @ParameterizedTest
  @CsvSource({
    "py3-none-any, 3.11",
    "cp312-cp312-linux_x86_64, 3.12",
    "cp39-abi3-linux_x86_64, 3.11",
    "cp312-abi3-linux_x86_64, 3.12",
    "py312-none-any, 3.12",
    "cp312-none-any, 3.12"
  })
  void selectsFirstPythonCompatibleWithWheel(String tags, String python) throws IOException {
    assertThat(
            read(target("3.11", "3-0") + target("3.12", "3-0"))
                .bestMatch(WheelName.parse("a-1-" + tags + ".whl"))
                .python())
        .isEqualTo(python);
  }

  @Test
  void roundTripsLockWithSeveralPythonVersions() throws IOException {
    MultiTargetBuildLock lock =
        read(
            target("3.12", "3-0")
                + entry("a", "2", "")
                + target("3.11", "3-0")
                + entry("a", "1", ""));
    DependencySelectionOptions selection =
        DependencySelectionOptions.parse(
            List.of("--extra=db", "--all-groups", "--only-binary=b"), LockfileCreatorCommand.SYNC);
    Path file = folder.resolve("r.build.toml");
    assertThat(BuildLockFile.write(lock, selection, file)).isTrue();
    assertThat(BuildLockFile.read(folder.resolve("r.txt"))).contains(lock);
    assertThat(BuildLockFile.readSelection(file)).isEqualTo(selection);
    assertThatThrownBy(() ->
            DependencySelectionOptions.parse(
                List.of("--sandbox=none"), LockfileCreatorCommand.SYNC))
        .hasMessageContaining("is not a group or extra option");
  }

  @Test
  void resolvesGitConflictByDroppingPackagesChangedOnBothSides() throws IOException {
    MultiTargetBuildLock mergedLock =
        read(
            target("3.11", "3-0")
                + conflict(entry("a", "1", ""), entry("b", "1", ""))
                + entry("c", "1", "")
                + conflict(entry("d", "2", ""), entry("d", "3", "")));
    assertThat(mergedLock.first().releases())
        .map(Release::toString)
        .containsExactly("a==1", "b==1", "c==1");
  }

  @Test
  void lockDiffShowsLibraryChangesBeforeBuildToolChanges(@TempDir Path folder) throws IOException {
    MultiTargetBuildLock oldLock =
        read(
            target("3.11", "3.5.1-0")
                + entry("idna", "3.9", "")
                + entry("psycopg2", "2", "libpq-17")
                + entry("six", "1", ""));
    MultiTargetBuildLock newLock =
        read(
            target("3.11", "3.5.2-0")
                + entry("idna", "3.10", "")
                + entry("psycopg2", "2", "libpq-18")
                + entry("six", "1", ""));
    Path wheel = folder.resolve("psycopg2-2-cp311-cp311-manylinux_2_28_x86_64.whl");
    String sbom =
        "{\"components\": [{\"name\": \"openssl\", \"purl\": \"pkg:conda/openssl@3.5.1\"}]}";
    CanonicalZipWriter.write(
        wheel,
        List.of(
            new CanonicalZipWriter.Item(
                "psycopg2-2.dist-info/sboms/a.json",
                CanonicalZipWriter.Content.of(sbom.getBytes(UTF_8)))),
        315532800);
    BundledLibraryFinder bundledLibraries = new BundledLibraryFinder(List.of(wheel));
    assertThat(
            SyncChangeFormatter.formatLockDiff(
                BuildLockDiff.between(Optional.of(oldLock), newLock, bundledLibraries)))
        .containsExactly(
            " - idna==3.9",
            " + idna==3.10",
            "   openssl 3.5.1 -> 3.5.2 in psycopg2",
            "   build tools in all builds: libpq 17 -> 18, openssl 3.5.1 -> 3.5.2");
    assertThat(
            SyncChangeFormatter.formatLockDiff(
                BuildLockDiff.between(Optional.of(newLock), newLock, bundledLibraries)))
        .isEmpty();
  }

  @Test
  void rejectsOversizedLockBeforeParsing() {
    assertThatThrownBy(() -> read("[".repeat(16 << 20)))
        .hasMessageContaining("is larger than 16 MiB");
  }
}
