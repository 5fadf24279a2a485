package org.asaman.build.steps.frontend;

import static org.assertj.core.api.Assertions.assertThat;

import org.asaman.formats.digest.Digest;
import org.asaman.formats.resource.ClasspathResources;
import org.junit.jupiter.api.Test;

/// Fails if `runner.py`, the script that calls the build backend, is edited. The script is an input
/// of every build, so any change invalidates all cached builds and may change wheel hashes.
///
/// Wheel hashes must stay the same across asaman releases. See also `CanonicalZipWriterTest`,
/// `CanonicalWheelTest` and `examples/wheels.sha256`.
class RunnerScriptStabilityTest {
  private static final String FAILURE_MESSAGE =
      "runner.py is an input of every build: if it changes, every package is rebuilt, and two"
          + " builders with different versions of asaman no longer have equal inputs. Put what only"
          + " newer rules or some builds need into variant.py.";

  @Test
  void buildRunnerScriptMatchesHardCodedHash() {
    assertThat(Digest.ofUtf8(ClasspathResources.text("engine/frontend/runner.py")).hash())
        .as(FAILURE_MESSAGE)
        .isEqualTo("9445ec903d66211c846f611caeb081af2f6c1cf7252f5c31e0b8c773a325ca6b");
  }
}
