package org.asaman.check.buildsystem;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import org.asaman.check.buildsystem.metadata.DeclaredRequirement;
import org.asaman.check.buildsystem.metadata.PartiallyKnownList;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SetupPyStaticEvaluatorTest {
  private static PartiallyKnownList<String> evaluateRequirements(String script) {
    return ProjectBuildSettingsFuzzTarget.analyzeProject(
            Map.of("setup.py", script.replace("|", "\n").getBytes(UTF_8)))
        .metadata()
        .requirements()
        .map(DeclaredRequirement::text);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "setup(install_requires=['a>=1'])  # install_requires=['marker']",
        "'''setup(install_requires=['marker'])'''|v = '1'|setup(install_requires=[f'a>={v}'])",
        "def main():|  k = dict(tests_require=['marker'])|  k['install_requires'] = ['a' + '>=%s' % '1']|  setup(**k)|if __name__ == '__main__':|  main()",
        "with open('requirements.txt') as f:|  r = [x.strip() for x in f if not x.startswith('#')]|setup(install_requires=r)",
        "r = ['a>=1']|if False:|  r.append('marker')|setup(install_requires=r)"
      })
  void resolvesInstallRequiresFromStaticExpressions(String script) {
    assertThat(evaluateRequirements(script)).isEqualTo(PartiallyKnownList.of(List.of("a>=1")));
  }

  @Test
  void marksRequirementInsideIfStatementAsUncertain() {
    assertThat(
            evaluateRequirements(
                "r = ['a']|if sys.platform == 'win32':|  r += ['b']|setup(install_requires=r)"))
        .isEqualTo(new PartiallyKnownList<>(List.of("a"), List.of("a", "b"), false));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "r = ['a']|change(r)|setup(install_requires=r)",
        "setup(**options())",
        "print 'old'|setup()",
        "# coding: utf-7|setup()",
        "s = 'ab'|for a in s.split() * 9:|  pass|r = [1]|r.append(r)|setup(install_requires=r)"
      })
  void marksRequirementsUnknownIfSetupPyCannotBeEvaluated(String script) {
    assertThat(evaluateRequirements(script).mayHaveUnknownItems()).isTrue();
  }

  @Test
  void stopsEvaluatingSetupPyAtSizeOrNestingLimit() {
    assertThat(
            evaluateRequirements(
                    "s = 'ab'|" + "s = s + s|".repeat(60) + "setup(install_requires=[s])")
                .mayHaveUnknownItems())
        .isTrue();
    assertThat(
            evaluateRequirements(
                    "setup(install_requires=" + "[".repeat(5000) + "]".repeat(5000) + ")")
                .mayHaveUnknownItems())
        .isTrue();
    assertThat(
            evaluateRequirements("setup(install_requires=x" + ".a".repeat(50_000) + ")")
                .mayHaveUnknownItems())
        .isTrue();
  }
}
