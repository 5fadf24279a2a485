package org.asaman.build.conda.cross;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;
import org.asaman.formats.wheel.WheelName;
import org.asaman.host.platform.LinuxTargetPlatform;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class CrossBuildStrategyTest {
  private static final NativeOrCrossBuildStrategy ARM =
      NativeOrCrossBuildStrategy.of(LinuxTargetPlatform.LINUX_AARCH64);
  private static final Map<String, String> FILE_CONTENTS =
      Map.of(
          "x86", elfHeader(62),
          "i386", elfHeader(3),
          "arm", elfHeader(183),
          "ppc", elfHeader(21),
          "static-x86", "!<arch>\n" + arMember("odd") + arMember(elfHeader(62)),
          "static-arm", "!<arch>\n" + arMember("odd") + arMember(elfHeader(183)),
          "cut", "!<arch>\n" + arMember("x".repeat(99)).substring(0, 70));

  @TempDir Path folder;

  private static String elfHeader(int machine) {
    return "\177ELF" + "\0".repeat(14) + (char) machine + "\0rest";
  }

  private static String arMember(String content) {
    return "%-48s%-10d`\n%s%s"
        .formatted("name", content.length(), content, "\n".repeat(content.length() % 2));
  }

  /// The second column lists the binaries in the wheel. A `*` marks a binary that was shipped in
  /// the sdist instead of compiled by the build.
  @ParameterizedTest
  @CsvSource({
    "linux_aarch64, arm static-arm cut, ''",
    "linux_aarch64, arm x86, x86 was compiled for x86",
    "linux_aarch64, arm i386, i386 was compiled for x86",
    "linux_aarch64, arm static-x86, static-x86 was compiled for x86",
    "linux_aarch64, *arm *x86, ''",
    "linux_aarch64, *x86 *ppc, x86 was compiled for x86",
    "any, *x86, ''",
    "any, x86, x86 was compiled for x86",
    "manylinux_2_17_x86_64, arm, the built wheel has the wrong platform tag manylinux_2_17_x86_64"
  })
  void rejectsX86WheelWhenBuildingForArm(String platform, String files, String expectedError)
      throws IOException {
    String name = "a-1-py3-none-" + platform + ".whl";
    List<String> sdistBinaries = new ArrayList<>();
    try (ZipOutputStream zip = new ZipOutputStream(Files.newOutputStream(folder.resolve(name)))) {
      for (String fileSpec : files.split(" ", -1)) {
        String file = fileSpec.replace("*", "");
        zip.putNextEntry(new ZipEntry(file));
        zip.write(FILE_CONTENTS.get(file).getBytes(ISO_8859_1));
        if (fileSpec.startsWith("*")) {
          sdistBinaries.add(file);
        }
      }
    }
    assertThat(
            ARM.findPlatformMismatch(WheelName.parse(name), folder.resolve(name), sdistBinaries)
                .orElse(""))
        .isEqualTo(expectedError);
  }

  @Test
  void acceptsOnlyPureWheelsAsBuildTools() {
    assertThat(ARM.findBuildToolProblem(WheelName.parse("a-1-py3-none-any.whl"))).isEmpty();
    assertThat(ARM.findBuildToolProblem(WheelName.parse("a-1-cp311-abi3-linux_aarch64.whl")))
        .isPresent();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          gxx_impl_linux-64 14.2.* | true  | [gxx_impl_linux-aarch64 >=14.2,14.*, gcc_impl_linux-64 14.2.*] | []
          gfortran_impl_linux-64   | false | [gfortran_impl_linux-aarch64] | [libgfortran5]
          python 3.11.*            | true  | [python 3.11.*] | [python 3.11.*]
          make                     | true  | [make]          | []
          zlib                     | true  | []              | [zlib]
          cmake <4                 | false | [cmake <4]      | []
          libffi >=3.5             | false | []              | [libffi >=3.5]
          """)
  void splitsRequirementsBetweenBuildAndTargetPlatform(
      String requirement, boolean isTool, String expectedForBuildHost, String expectedForTarget) {
    assertThat(
            ARM.translateRequirement(LinuxTargetPlatform.BUILD_HOST, requirement, isTool).toList())
        .hasToString(expectedForBuildHost);
    assertThat(
            ARM.translateRequirement(LinuxTargetPlatform.LINUX_AARCH64, requirement, isTool)
                .toList())
        .hasToString(expectedForTarget);
  }
}
