package org.asaman.apps.cli.legacy;

import java.util.stream.Stream;
import picocli.CommandLine;

/// Lets legacy commands, such as `asaman reproduce`, run and list the current commands.
public interface LegacyCommandForwarder {
  /// Runs asaman with the given arguments, and returns the exit code.
  int run(String... args);

  /// Returns the picocli parsers of `asaman`, `asaman-generate` and every subcommand.
  Stream<CommandLine> listCommands();
}
