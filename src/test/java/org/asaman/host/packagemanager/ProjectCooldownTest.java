package org.asaman.host.packagemanager;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import org.asaman.formats.config.VerificationConfig;
import org.asaman.formats.problem.ProblemFormatter;
import org.asaman.formats.requirements.ProjectName;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class ProjectCooldownTest {
  @TempDir Path directory;

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          uv.lock          | pyproject.toml | [project]                                                                              | 3 days   | 3 days
          uv.lock          | pyproject.toml | [tool.uv];exclude-newer = '1 week';exclude-newer-package = { Demo = false }            | 7 days   | none
          uv.lock          | uv.toml        | exclude-newer = 'P1D';exclude-newer-package = { demo = '2027-01-09' }                  | 1 day    | none
          uv.lock          | uv.toml        | exclude-newer = '2027-01-09';exclude-newer-package = { demo = '2027-01-09' }           | 3 days   | 3 days
          uv.lock          | uv.toml        | exclude-newer-package = { demo = '36 hours' }                                          | 3 days   | 36 hours
          requirements.txt | uv.toml        | exclude-newer = '5 days';[pip];exclude-newer = '6 days'                                | 6 days   | 6 days
          poetry.lock      | poetry.toml    | [solver];min-release-age = 9;min-release-age-exclude = ['other', 'Demo']               | 9 days   | none
          poetry.lock      | poetry.toml    | [solver];min-release-age = 0                                                           | 3 days   | 3 days
          pdm.lock         | pyproject.toml | [tool.pdm.resolution];exclude-newer = '2w';exclude-newer-override = { demo = false }   | 14 days  | none
          pdm.lock         | pdm.toml       | [strategy];exclude-newer = '12h'                                                       | 12 hours | 12 hours
          Pipfile.lock     | Pipfile        | [pipenv];cool-down-period = '30d'                                                      | 30 days  | 30 days
          """)
  void takesThePeriodOfTheProjectsOwnTool(
      String lock, String file, String text, String period, String periodOfDemo) throws Exception {
    Files.writeString(directory.resolve(lock), "");
    Files.writeString(directory.resolve(file), text.replace(';', '\n'));
    ProjectCooldown cooldown =
        ProjectCooldown.read(directory.resolve(lock), VerificationConfig.NONE);
    assertThat(ProblemFormatter.formatPeriod(cooldown.period())).isEqualTo(period);
    assertThat(ProblemFormatter.formatPeriod(cooldown.periodOf(ProjectName.of("demo"))))
        .isEqualTo(periodOfDemo);
  }
}
