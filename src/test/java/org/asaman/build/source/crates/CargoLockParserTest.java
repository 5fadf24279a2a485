package org.asaman.build.source.crates;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.ProblemFormatter;
import org.asaman.host.pins.RegistryCrate;
import org.junit.jupiter.api.Test;

class CargoLockParserTest {
  private static final String HASH = "ab".repeat(32);

  @Test
  void parsesRegistryCratesAndSkipsLocalCrates() {
    String lockText =
        """
        version = 4

        [[package]]
        name = "own"
        version = "0.1.0"
        dependencies = ["itoa"]

        [[package]]
        name = "itoa"
        version = "1.0.1"
        source = "registry+https://registry.invalid/index"
        checksum = "%s"
        """
            .formatted(HASH);

    assertThat(CargoLockParser.parseRegistryCrates("Cargo.lock", lockText))
        .containsExactly(new RegistryCrate("itoa", "1.0.1", HASH));
  }

  @Test
  void readsChecksumsFromOldCargoLockFormat() {
    String lockText =
        """
        [[package]]
        name = "itoa"
        version = "1.0.1"
        source = "registry+https://registry.invalid/index"

        [metadata]
        "checksum itoa 1.0.1 (registry+https://registry.invalid/index)" = "%s"
        """
            .formatted(HASH);

    assertThat(CargoLockParser.parseRegistryCrates("Cargo.lock", lockText))
        .containsExactly(new RegistryCrate("itoa", "1.0.1", HASH));
  }

  @Test
  void rejectsCrateFromUnknownGitHost() {
    assertRejected(
        """
        [[package]]
        name = "fork"
        version = "1.0.0"
        source = "git+https://host.invalid/fork#0123456789012345678901234567890123456789"
        """,
        "p.tar.gz: Cargo.lock:4",
        "the crate fork is not on a known git host");
  }

  @Test
  void rejectsCrateWithoutChecksum() {
    assertRejected(
        """
        [[package]]
        name = "itoa"
        version = "1.0.1"
        source = "registry+https://registry.invalid/index"
        """,
        "the crate itoa 1.0.1 has no checksum");
  }

  @Test
  void rejectsPathTraversalInCrateName() {
    assertRejected(
        """
        [[package]]
        name = "../up"
        version = "1.0.1"
        source = "registry+https://registry.invalid/index"
        checksum = "%s"
        """
            .formatted(HASH),
        "'../up' is not a valid crate name");
  }

  private static void assertRejected(String lockText, String... messageParts) {
    assertThatThrownBy(() ->
            List.of(
                CargoLockParser.parseRegistryCrates("p.tar.gz: Cargo.lock", lockText),
                CargoLockParser.parseGitCrates("p.tar.gz: Cargo.lock", lockText)))
        .isInstanceOfSatisfying(
            AsamanException.class,
            e -> assertThat(ProblemFormatter.oneLine(e.problem())).contains(messageParts));
  }
}
