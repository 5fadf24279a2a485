package org.asaman.build.steps.frontend;

import static org.assertj.core.api.Assertions.assertThat;

import org.asaman.formats.problem.Hint;
import org.asaman.formats.problem.SyncedProjectHints;
import org.junit.jupiter.api.Test;

final class BuildHintsTest {
  @Test
  void suggestsOnlyTheUpgradeCommandThatFitsTheProject() {
    Hint hint = BuildHints.hermeticUpgrade("to fix it");
    assertThat(hint.text()).isEqualTo("to fix it, run `asaman lock --hermetic --upgrade`");
    assertThat(SyncedProjectHints.adaptHint(hint))
        .contains(Hint.of("to fix it, run `asaman sync --hermetic --upgrade`"));
  }
}
