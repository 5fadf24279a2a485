package org.asaman.formats.requirements;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import org.junit.jupiter.api.Test;

/// Tests edge cases of versions. [PypaPackagingCompatibilityTest] checks compatibility with
/// Python's `packaging`.
class VersionTest {

  @Test
  void equalVersionsHaveEqualHashCodes() {
    for (String equivalentVersion : new String[] {"1.0.0", "v1", "1.0.0.0", "0!1"}) {
      assertThat(Version.parse(equivalentVersion))
          .isEqualTo(Version.parse("1"))
          .hasSameHashCodeAs(Version.parse("1"));
    }
    assertThat(Version.parse("1+A.01")).hasSameHashCodeAs(Version.parse("1.0+a-1"));
  }

  @Test
  void distinguishesVersionsWithCommonPrefix() {
    assertThat(Version.parse("1.1")).isNotEqualTo(Version.parse("1.10"));
    assertThat(Version.parse("1.0")).isNotEqualTo(Version.parse("1.0.post1"));
    assertThat(Version.parse("1.0")).isNotEqualTo(Version.parse("1.0+local"));
  }

  @Test
  void parsesAllVersionSegments() {
    Version version = Version.parse("1!2.3rc4.post5.dev6+Ubuntu_1");
    assertThat(version.release()).hasToString("[2, 3]");
    assertThat(version.local()).contains("ubuntu.1");
    assertThat(version.withoutLocal()).hasToString("1!2.3rc4.post5.dev6");
    assertThat(version.isPrerelease()).isTrue();
    assertThat(version.post()).isEqualTo(5);
    assertThat(version.dev()).isEqualTo(6);
  }

  @Test
  void handlesVeryLongVersionsWithoutStackOverflow() {
    String longVersion = "1" + ".1".repeat(100_000);
    assertThat(Version.parse(longVersion).release()).hasSize(100_001);
    assertThat(Version.parse("1+a" + ".b".repeat(100_000)).local()).isPresent();
    assertThatIllegalArgumentException().isThrownBy(() -> Version.parse("1".repeat(5000)));
    assertThatIllegalArgumentException().isThrownBy(() -> Version.parse(longVersion + "!"));
  }
}
