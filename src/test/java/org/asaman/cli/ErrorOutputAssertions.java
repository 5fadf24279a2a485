package org.asaman.cli;

import static org.assertj.core.api.Assertions.assertThat;

/// Assertions on what a failed command prints to standard error.
final class ErrorOutputAssertions {
  private ErrorOutputAssertions() {}

  /// Asserts that the output consists of `count` errors with their causes, details and hints.
  static void assertOnlyErrors(int count, String output) {
    assertThat(output).matches("(error: .+\n((  |hint: ).+\n)*){" + count + "}");
  }
}
