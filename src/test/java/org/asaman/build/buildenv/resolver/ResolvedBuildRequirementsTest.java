package org.asaman.build.buildenv.resolver;

import static org.asaman.build.buildenv.resolver.RequirementResolverFixture.requirements;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeSet;
import org.asaman.host.pins.PinnedBuildRequirement;
import org.junit.jupiter.api.Test;

class ResolvedBuildRequirementsTest {
  private static final String HASH = " --hash=sha256:" + "0a".repeat(32);
  private static final Map<String, String> MARKERS = RequirementResolverFixture.PYTHON.markers();
  private final ResolvedBuildRequirements resolved =
      new ResolvedBuildRequirements(
          requirements("Setup-Tools[Core_x]>=61"),
          List.of(
              PinnedBuildRequirement.parse("wheel==0.42" + HASH),
              PinnedBuildRequirement.parse("setup.tools==69.0rc1" + HASH)),
          Optional.empty(),
          new TreeSet<>());

  private boolean satisfies(String... requirements) {
    return resolved.satisfiesAll(requirements(requirements), MARKERS);
  }

  @Test
  void requirementIsSatisfiedIfResolvedVersionIsInRange() {
    assertThat(satisfies()).isTrue();
    assertThat(satisfies("wheel", "SETUP_tools>=60", "wheel==0.42.0")).isTrue();
  }

  @Test
  void requirementIsUnsatisfiedIfNoResolvedPackageMatches() {
    assertThat(satisfies("wheel", "numpy")).isFalse();
    assertThat(satisfies("wheel>=0.43")).isFalse();
    assertThat(satisfies("wheel @ https://example.invalid/wheel.whl")).isFalse();
    assertThat(satisfies("wheel[test]")).isFalse();
  }

  @Test
  void satisfiesRequirementOnlyIfAllItsExtrasWereResolved() {
    assertThat(satisfies("setup-tools[core.X]")).isTrue();
    assertThat(satisfies("setup-tools[core-x,other]")).isFalse();
  }

  @Test
  void ignoresRequirementsWithFalseMarkers() {
    assertThat(satisfies("numpy; python_version < '3'", "numpy; extra == 'x'")).isTrue();
    assertThat(satisfies("numpy; python_version > '3'")).isFalse();
  }

  @Test
  void sortsPinsByNameAndRequiresExactVersionAndHash() {
    assertThat(resolved.pins())
        .extracting(pin -> pin.name().value())
        .containsExactly("setup-tools", "wheel");
    assertThat(resolved.pins().getFirst()).hasToString("setup-tools==69.0rc1" + HASH);
    assertThatThrownBy(() -> PinnedBuildRequirement.parse("wheel==1"))
        .hasMessageContaining("has no hash");
    assertThatThrownBy(() -> PinnedBuildRequirement.parse("wheel>=1" + HASH))
        .hasMessageContaining("is not NAME==VERSION");
  }
}
