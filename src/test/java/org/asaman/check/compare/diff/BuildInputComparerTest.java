package org.asaman.check.compare.diff;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.asaman.formats.buildrecord.BuildRecord;
import org.asaman.testing.SampleBuildRecord;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class BuildInputComparerTest {
  private final BuildRecord record = SampleBuildRecord.withCompiler("gcc 12");

  @TempDir Path tempDir;

  @Test
  void ignoresSandboxTypeWhenComparingBuildInputs() throws IOException {
    assertThat(BuildInputComparer.findDifferences(record, copyRecordReplacing("bwrap", "remote")))
        .isEmpty();
  }

  @Test
  void reportsChangesInEveryBuildInputCategory() throws IOException {
    assertThat(
            BuildInputComparer.findDifferences(
                record,
                copyRecordReplacing(
                    "3.13.1", "3.13.2",
                    "gcc 12", "gcc 13",
                    "libfoo-dev 1.0", "libfoo-dev 1.1",
                    "\"80.0\"", "\"81.0\"",
                    "libc 0.2", "libc 0.3",
                    "\"aa\"", "\"bb\"",
                    "\"opt\" : [ \"1\" ]", "\"opt\" : [ \"2\" ]",
                    "\"LANG\" : \"C\"", "\"LANG\" : \"de\"")))
        .containsExactly(
            new BuildInputDifference(
                BuildDifferenceCause.INTERPRETER, "version", "3.13.1", "3.13.2"),
            new BuildInputDifference(BuildDifferenceCause.TOOLCHAIN, "cc", "gcc 12", "gcc 13"),
            new BuildInputDifference(
                BuildDifferenceCause.SYSTEM_PACKAGE, "libfoo-dev", "1.0 amd64", "1.1 amd64"),
            new BuildInputDifference(
                BuildDifferenceCause.BUILD_REQUIREMENT,
                "crate libc",
                "0.2 sha256:55",
                "0.3 sha256:55"),
            new BuildInputDifference(
                BuildDifferenceCause.BUILD_REQUIREMENT,
                "setuptools",
                "80.0 s.whl 11",
                "81.0 s.whl 11"),
            new BuildInputDifference(BuildDifferenceCause.SOURCE, "config-settings opt", "1", "2"),
            new BuildInputDifference(BuildDifferenceCause.SOURCE, "environment LANG", "C", "de"),
            new BuildInputDifference(BuildDifferenceCause.SOURCE, "sdist", "aa", "bb"));
    assertThat(BuildDifferenceCause.SYSTEM_PACKAGE).hasToString("system-package");
  }

  @Test
  void reportsChangedPatchelfVersionAndBundledLibraries() throws IOException {
    assertThat(
            BuildInputComparer.findDifferences(
                record,
                copyRecordReplacing(
                    "\"0.1\"", "\"0.2\"", "\"33\"", "\"44\"", "auto", "manylinux_2_28")))
        .containsExactly(
            new BuildInputDifference(
                BuildDifferenceCause.TOOLCHAIN, "patchelf", "0.1 22", "0.2 22"),
            new BuildInputDifference(
                BuildDifferenceCause.SYSTEM_PACKAGE, "libfoo1", "1.0 33", "1.0 44"),
            new BuildInputDifference(
                BuildDifferenceCause.SOURCE, "repair asked", "auto", "manylinux_2_28"));
  }

  @Test
  void reportsSystemPackagePresentInOnlyOneBuild() throws IOException {
    BuildRecord recordWithoutPackage =
        copyRecordReplacing(", \"packages: libfoo-dev 1.0 amd64\"", "");
    assertThat(BuildInputComparer.findDifferences(record, recordWithoutPackage))
        .containsExactly(
            new BuildInputDifference(
                BuildDifferenceCause.SYSTEM_PACKAGE, "libfoo-dev", "1.0 amd64", ""));
  }

  /// Returns a copy of the sample build record with text replaced in its JSON. The arguments
  /// alternate between old and new text.
  private BuildRecord copyRecordReplacing(String... replacementPairs) throws IOException {
    String text = new String(record.toBytes(), java.nio.charset.StandardCharsets.UTF_8);
    for (int i = 0; i < replacementPairs.length; i += 2) {
      assertThat(text).contains(replacementPairs[i]);
      text = text.replace(replacementPairs[i], replacementPairs[i + 1]);
    }
    return BuildRecord.read(Files.writeString(tempDir.resolve("changed.json"), text));
  }
}
