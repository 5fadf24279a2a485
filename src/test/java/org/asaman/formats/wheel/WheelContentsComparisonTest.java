package org.asaman.formats.wheel;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.asaman.formats.requirements.ProjectName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class WheelContentsComparisonTest {
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          idna>=3                       | IDNA (>=3.0,<4)                       | ``
          idna                          | ``                                    | idna
          idna                          | idna; extra == 'dns'                  | idna
          idna; extra == 'dns'          | idna; extra == 'other'                | idna (for the extra dns)
          idna; extra == 'all'          | demo[dns]; extra == 'all'             | ``
          demo[dns]; extra == 'all'     | idna; extra == 'all'                  | ``
          requests[socks]               | requests                              | requests[socks]
          six; python_version ~= '3'    | ``                                    | ``
          pytest; extra == 'test'       | ``                                    | ``
          six; python_version < '3'     | ``                                    | ``
          """)
  void findsRequirementsThatOnlyThePublishedWheelHas(String published, String built, String lost) {
    WheelContentsComparison comparison =
        new WheelContentsComparison(summary(built, ""), summary(published, ""));

    assertThat(
            String.join(
                ", ",
                comparison.lostRequirements(
                    ProjectName.of("demo"), Map.of("python_version", "3.14"))))
        .isEqualTo(lost);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          [console_scripts] pip3.9 = a:b | [console_scripts] pip3.14 = a:b | 0
          [console_scripts] a = a:b[cli] | [console_scripts] a = a:b       | 0
          [console_scripts] a = a:b      | [console_scripts] a = a:c       | 1
          [pytest11] a = a               | [console_scripts] a = a         | 1
          """)
  void findsEntryPointsThatOnlyThePublishedWheelHas(String published, String built, int lostCount) {
    assertThat(
            new WheelContentsComparison(summary("", built), summary("", published))
                .lostEntryPoints())
        .hasSize(lostCount);
  }

  @Test
  void ignoresMissingGzFileIfWheelHasUncompressedVersion() {
    assertThat(missingFiles(List.of("demo/a.json"), List.of("demo/a.json.gz", "demo/b.json.gz")))
        .containsExactly("demo/b.json.gz");
  }

  @Test
  void recognizesAbi3ModuleWithPlatformSuffix() {
    assertThat(missingFiles(List.of("stable.abi3-x86_64-linux-gnu.so"), List.of("stable.abi3.so")))
        .isEmpty();
    assertThat(MachineCode.needsPython315("stable.abi3-x86_64-linux-gnu.so")).isTrue();
    assertThat(MachineCode.needsPython315("stable.abi3.so")).isFalse();
  }

  @Test
  void wheelComparisonIgnoresInitPyInHeaderFolders() {
    assertThat(
            missingFiles(
                List.of(), List.of("lxml/includes/libxml/__init__.py", "lxml/html/__init__.py")))
        .containsExactly("lxml/html/__init__.py");
  }

  private static List<String> missingFiles(List<String> built, List<String> published) {
    return new WheelContentsComparison(
            WheelContents.ofPaths(built), WheelContents.ofPaths(published))
        .missingFiles();
  }

  private static WheelContents summary(String requirement, String entryPoint) {
    return new WheelContents(
        1,
        new TreeMap<>(),
        Optional.of(new WheelContents.Metadata(List.of(requirement), List.of(entryPoint))));
  }
}
