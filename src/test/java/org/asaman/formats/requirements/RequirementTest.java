package org.asaman.formats.requirements;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

/// Tests edge cases of requirements and markers. [PypaPackagingCompatibilityTest] checks
/// compatibility with Python's `packaging`.
class RequirementTest {

  @Test
  void findsPinnedVersionOnlyForExactSpecifiers() {
    assertThat(pinnedVersion("a==1.0")).contains(Version.parse("1"));
    assertThat(pinnedVersion("a===1.0")).contains(Version.parse("1"));
    assertThat(pinnedVersion("a==1.0,==1.0.0")).contains(Version.parse("1"));
    assertThat(pinnedVersion("a>=1,==1.5")).contains(Version.parse("1.5"));
    assertThat(pinnedVersion("a==1.0,==1.0+x")).contains(Version.parse("1.0+x"));
    for (String requirement : new String[] {"a", "a>=1", "a==1.*", "a==1,==2", "a~=1.0", "a===x"}) {
      assertThat(pinnedVersion(requirement)).as(requirement).isEmpty();
    }
  }

  private static Optional<Version> pinnedVersion(String requirement) {
    return Requirement.parse(requirement).specifier().pinnedVersion();
  }

  @Test
  void requirementAppliesOnlyIfItsEnvironmentMarkerIsTrue() {
    Requirement posixOnly = Requirement.parse("a; os_name == 'posix'");
    assertThat(posixOnly.appliesTo(Map.of("os_name", "posix"), Set.of())).isTrue();
    assertThat(posixOnly.appliesTo(Map.of("os_name", "nt"), Set.of())).isFalse();
    Requirement extraOnly = Requirement.parse("a; extra == 'Foo_Bar'");
    assertThat(extraOnly.appliesTo(Map.of(), Set.of())).isFalse();
    assertThat(extraOnly.appliesTo(Map.of(), Set.of("x", "foo.bar"))).isTrue();
  }

  @Test
  void reportsUndefinedMarkerVariable() {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> Marker.parse("os_name == 'nt'").evaluate(Map.of()))
        .withMessageContaining("os_name");
  }

  @Test
  void rejectsDeeplyNestedMarkerWithoutStackOverflow() {
    String nestedMarker = "(".repeat(100_000) + "os_name == 'nt'" + ")".repeat(100_000);
    assertThatIllegalArgumentException().isThrownBy(() -> Marker.parse(nestedMarker));
  }

  @Test
  void suggestsDoubleEqualsForSingleEquals() {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> Requirement.parse("foo=1.0"))
        .withMessage("'foo=1.0': expected '==' rather than '=' at '=1.0'");
    assertThatIllegalArgumentException()
        .isThrownBy(() -> VersionSpecifierSet.parse("=1.0"))
        .withMessage("'=1.0' is not a version specifier (PEP 440); did you mean '=='?");
  }

  @Test
  void rejectsInvalidAndPathLikeProjectNames() {
    for (String name : new String[] {"", "..", "a/b", "-a", "a\n", "a b", "../../a", "\u00e4"}) {
      assertThatIllegalArgumentException().as(name).isThrownBy(() -> ProjectName.of(name));
    }
  }
}
