package org.asaman.sync.build;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.asaman.formats.config.OnlyBinaryOptionValue;
import org.junit.jupiter.api.Test;

final class SyncCommandLineTest {
  @Test
  void dropsTheNoBinaryValuesThatAnAddedOnlyBinaryContradicts() {
    SyncCommandLine command =
        new SyncCommandLine(
            List.of("asaman", "sync", "--no-binary", "Foo_Bar,other", "--no-binary=foo-bar", "-q"));

    assertThat(command.withOnlyBinary(List.of(OnlyBinaryOptionValue.parse("foo-bar"))).arguments())
        .containsExactly(
            "asaman", "sync", "--no-binary", "other", "-q", "--only-binary", "foo-bar");
  }
}
