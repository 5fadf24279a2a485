package org.asaman.host.pins;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import org.junit.jupiter.api.Test;

class ToolchainSpecTest {
  @Test
  void parsesSpecIntoCanonicalFormWithDefaultVersions() {
    assertThat(ToolchainSpec.parse("rust=1.89")).hasToString("gcc=14.2,sysroot=2.28,rust=1.89");
    assertThat(ToolchainSpec.parse("sysroot=2.17, gcc=10"))
        .isEqualTo(ToolchainSpec.parse("gcc=10,sysroot=2.17"));
  }

  @Test
  void rejectsMalformedSpecs() {
    for (String text :
        List.of(
            "",
            "gcc",
            "gcc=",
            "gcc=14,",
            "icc=19",
            "gcc>=14",
            "gcc=14,gcc=13",
            "gcc=14[channel=other]")) {
      assertThatThrownBy(() -> ToolchainSpec.parse(text), text)
          .isInstanceOf(IllegalArgumentException.class);
    }
  }
}
