package org.asaman.build.steps.frontend;

import java.util.regex.Pattern;
import java.util.stream.Stream;

/// Finds the compiler commands that a build has printed.
final class CompilerCommands {
  private static final int MAX_LOG_CHARS = 16 << 20;
  private static final int MAX_LINE_LENGTH = 20_000;

  /// Matches the name of a compiler in a command line.
  private static final Pattern COMPILER_PATTERN =
      Pattern.compile(
          "(?:^|[\\s/'\"`\\[])(?:gcc|g\\+\\+|cc|c\\+\\+|clang|clang\\+\\+|gfortran|rustc|[a-z0-9_]{1,20}-linux-(?:gnu|musl)[a-z0-9]{0,10}-(?:gcc|g\\+\\+))(?:-[0-9.]{1,8})?['\"]?,?\\s");

  /// Matches options such as `-c` and `-o`, which show that a log line is a compiler command. This
  /// rules out messages like `checking whether cc accepts -march=native`.
  private static final Pattern COMPILE_OPTION_PATTERN =
      Pattern.compile("[\\s'\"](?:-c|-o|--emit|--crate-name)(?=[\\s='\"])");

  private CompilerCommands() {}

  static Stream<String> findIn(String log) {
    return log.substring(0, Math.min(log.length(), MAX_LOG_CHARS))
        .lines()
        .map(line -> line.substring(0, Math.min(line.length(), MAX_LINE_LENGTH)))
        .filter(line ->
            COMPILE_OPTION_PATTERN.matcher(line).find() && COMPILER_PATTERN.matcher(line).find());
  }
}
