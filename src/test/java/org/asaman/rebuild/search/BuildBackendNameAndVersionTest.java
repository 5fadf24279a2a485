package org.asaman.rebuild.search;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.asaman.host.sdist.PyprojectBuildSystem;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class BuildBackendNameAndVersionTest {
  @ParameterizedTest(name = "{0} {1}, {2}")
  @CsvSource({
    "bdist_wheel, 0.37.1, setuptools.build_meta, wheel==0.37.1 setuptools<70.1",
    "setuptools, 75.1.0, setuptools.build_meta, setuptools==75.1.0",
    "setuptools, 75.1.0.post20240916, setuptools.build_meta, setuptools==75.1.0",
    "flit, 3.9.0, flit_core.buildapi, flit-core==3.9.0",
    "flit, 2.3.0, flit.buildapi, flit-core==2.3.0 flit==2.3.0",
    "hatchling, 1.21.0, hatchling.build, hatchling==1.21.0",
    "poetry-core, 1.9.0, poetry.core.masonry.api, poetry-core==1.9.0",
    "poetry, 1.0.5, poetry.masonry.api, poetry==1.0.5",
    "uv, 0.9.9, uv_build, uv-build==0.9.9",
    "maturin, 1.9.4, maturin, maturin==1.9.4",
    "own, 1.0, own, ''",
    "setuptools, '', setuptools.build_meta, ''",
    "setuptools, no version, setuptools.build_meta, ''",
  })
  void pinsBuildBackendToVersionRecordedInWheel(
      String name, String version, String backend, String expectedRequirements) {
    List<String> expected =
        expectedRequirements.isEmpty() ? List.of() : List.of(expectedRequirements.split(" "));
    assertThat(
            new BuildBackendNameAndVersion(name, version)
                .toBuildRequirements(
                    new PyprojectBuildSystem(
                        List.of(), backend, List.of(), /* canonical= */ false)))
        .isEqualTo(expected);
  }
}
