package org.asaman.engine.build.frontend;

import static org.assertj.core.api.Assertions.assertThat;

import org.asaman.formats.digest.Digest;
import org.asaman.formats.resource.Resource;
import org.junit.jupiter.api.Test;

/// What decides the hashes of wheels stays as it is from version 1 on.
///
/// The canonical form is in `DeflationTest`, `CanonicalZipTest` and `CanonicalWheelTest`, and
/// `examples/wheels.sha256` has the hashes of real wheels.
class FrozenTest {
  private static final String WHY =
      "runner.py is an input of every build: with another one each package is built anew, and two"
          + " builders with different versions of asaman no longer have equal inputs. Put what only"
          + " some builds need into variant.py.";

  @Test
  void theProgramThatBuildsIsTheSameForEver() {
    assertThat(Digest.ofUtf8(Resource.text("engine/frontend/runner.py")).hash())
        .as(WHY)
        .isEqualTo("9445ec903d66211c846f611caeb081af2f6c1cf7252f5c31e0b8c773a325ca6b");
  }
}
