package org.asaman.build.steps.frontend;

import static org.assertj.core.api.Assertions.assertThat;

import org.asaman.formats.resource.ClasspathResources;
import org.junit.jupiter.api.Test;

class BuildActionFactoryTest {

  @Test
  void buildScriptUsesProcFileSystemOnlyOnLinux() {
    assertThat(BuildActionFactory.loadRunnerScript("linux-x86_64"))
        .isEqualTo(ClasspathResources.text("engine/frontend/runner.py"))
        .contains("/proc/");
    assertThat(BuildActionFactory.loadRunnerScript("macosx-14.0-arm64")).doesNotContain("/proc/");
  }
}
