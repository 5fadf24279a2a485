package org.asaman.check.buildsystem.metadata;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.asaman.formats.requirements.ProjectName;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RequirementSetComparerTest {
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      textBlock =
          """
                  a~=1.2 | A (>=1.2,<2.0) | true
                  a>=1 | a>1 | false
                  a[x] | a | false
          a; platform_system == 'Windows' | a; sys_platform == 'win32' | true
          a; platform_system == 'Windows' | a; sys_platform == 'linux' | false
                  a; python_version < '3.10' | a; python_full_version < '3.10.0' | true
                  a; python_version >= '3.6' | a | true
                  a; python_version >= '3.9' | a | false
                  a; extra == 'x' | a | false
                  a; extra == 'x' | a; extra == 'x' or os_name != '' | false
                  a; extra == 'x' and os_name == 'nt' | a; os_name == 'nt' and extra == 'X' | true
                  a; os_name == 'nt' | a; os_name == 'nt' or ('po' in os_name and 'six' in os_name) | false
                  a | b; os_name != '' and os_name != '0' and os_name != '999' | false
              a | b; '.12.1' in python_full_version | false
              a>=2 | a>=2,>=1a0 | false
              a; extra ~= 'x' | demo[x]; extra == 'y' | false
              a; os_name == 'nt' | a; implementation_version == '3.*' and implementation_version == '3.11.*' | false
              a; os_name == 'nt' | a; python_full_version == '3.14.0rc1' | false
              a; implementation_version != '3.*' or implementation_version != '3.11.*' | a | false
              a; os_name != 'nt' | a; os_name == 'posix' | true
              a; extra == 'x_y' | demo[x_y]; extra != 'other' | false
              a | a @ https://example.org/a.zip | false
          """)
  void comparesRequirementsByMeaningRatherThanSpelling(
      String declaredRequirement, String actualRequirement, boolean expectCovered) {
    RequirementSetComparer comparer =
        new RequirementSetComparer(
            List.of(DeclaredRequirement.parse(declaredRequirement)),
            ProjectName.of("demo"),
            DeclaredRequirement.tryParseSpecifiers(">=3.8"));
    assertThat(
            comparer
                .findWithoutEquivalent(List.of(DeclaredRequirement.parse(actualRequirement)))
                .isEmpty())
        .isEqualTo(expectCovered);
  }
}
