package org.asaman.apps.cli.commands;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.asaman.formats.problem.SecretRedactor;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.ParseResult;

/// Selects the arguments of `asaman verify` or `asaman evidence` to repeat in a suggested command.
final class RepeatableVerifyArguments {
  /// Hints omit the options that write files or format the output. They also omit `--requirement`,
  /// because its files are already listed as targets.
  private static final Set<String> OMITTED_OPTIONS =
      Set.of(
          "--accept",
          "--reason",
          "--format",
          "--json",
          "--html",
          "--output",
          "--sign",
          "--evidence",
          "--recipes",
          "--quiet",
          "--requirement");

  private RepeatableVerifyArguments() {}

  /// Returns the targets, followed by the options under their long names, with credentials
  /// redacted.
  ///
  /// @param defaults the options that come from the settings, such as `--python=3.12`. They are
  ///   omitted
  static List<String> of(List<String> targets, ParseResult parsed, List<String> defaults) {
    List<String> arguments = new ArrayList<>(targets);
    for (OptionSpec option : parsed.matchedOptionsSet()) {
      String name =
          Stream.of(option.names())
              .filter(alias -> alias.startsWith("--"))
              .findFirst()
              .orElseThrow();
      if (Stream.of(option.names()).anyMatch(OMITTED_OPTIONS::contains)) {
        continue;
      }
      if (option.arity().max() == 0) {
        arguments.add(name);
      } else {
        option.originalStringValues().stream()
            .filter(value -> !defaults.contains(name + "=" + value))
            .forEach(value -> arguments.addAll(List.of(name, value)));
      }
    }
    return arguments.stream().map(SecretRedactor::redact).toList();
  }
}
