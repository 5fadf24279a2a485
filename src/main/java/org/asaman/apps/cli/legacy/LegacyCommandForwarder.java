package org.asaman.apps.cli.legacy;

import java.util.stream.Stream;
import picocli.CommandLine;

/// What the old commands need of today's program.
public interface LegacyCommandForwarder {
  /// Runs a command line, and returns its exit code.
  int run(String... args);

  /// `asaman`, `asaman-generate` and every subcommand.
  Stream<CommandLine> listCommands();
}
