package org.asaman.apps.cli.legacy;

import java.util.stream.Stream;
import picocli.CommandLine;

/// Lets a deprecated command delegate to its replacement. For example, `asaman reproduce` runs
/// `asaman verify`.
public interface LegacyCommandForwarder {
  /// Runs asaman with the given arguments, and returns the exit code.
  int run(String... args);

  /// Returns the picocli parsers of `asaman`, `asaman-generate` and every subcommand.
  Stream<CommandLine> listCommands();
}
