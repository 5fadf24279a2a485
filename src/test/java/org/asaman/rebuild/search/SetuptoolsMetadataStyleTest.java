package org.asaman.rebuild.search;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Set;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class SetuptoolsMetadataStyleTest {
  @ParameterizedTest
  @CsvSource({
    "setuptools, 75.4.0, Requires-Dist: vine<6, wheel==0.44.0",
    "setuptools, 75.1.0, Requires-Dist: a[b] (<2), wheel==0.37.1",
    "setuptools, 75.1.0, Requires-Dist: vine <6, none",
    "setuptools, 75.6.0, Requires-Dist: vine<6, none",
    "setuptools, 70.3.0, Requires-Dist: vine<6, none",
    "bdist_wheel, 0.37.1, Platform: UNKNOWN, setuptools<57",
    "bdist_wheel, 0.37.1, License-File: LICENSE||Text|||, setuptools<62.2",
    "bdist_wheel, 0.37.1, Name: a||Platform: UNKNOWN|, none",
    "hatchling, 1.0, Platform: UNKNOWN, none"
  })
  void infersBuildDependencyVersionFromMetadataFormatting(
      String generatorName, String version, String metadataLines, String expectedRequirement) {
    assertThat(
            SetuptoolsMetadataStyle.detect(
                    new BuildBackendNameAndVersion(generatorName, version),
                    metadataLines.replace('|', '\n'),
                    Set.of("a-1.dist-info/LICENSE"))
                .map(style -> style.buildRequirement)
                .orElse("none"))
        .isEqualTo(expectedRequirement);
  }
}
