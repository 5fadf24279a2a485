package org.asaman.apps.cli.commands;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.asaman.formats.problem.ExceptionTranslator;
import org.asaman.formats.problem.SecretRedactor;
import org.asaman.formats.project.PathCanonicalizer;
import org.asaman.proof.input.VerifyCommandArgumentParser;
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

  private static final Set<String> INDEX_OPTIONS =
      Set.of("--index-url", "--extra-index-url", "--find-links", "--no-index", "--trusted-host");

  private RepeatableVerifyArguments() {}

  /// Returns the options with which `asaman diff` reads these lock files and the same indexes. It
  /// finds the only lock file of the current directory by itself.
  static List<String> forDiff(List<Path> lockFiles, ParseResult parsed, List<String> defaults) {
    boolean isDefault =
        ExceptionTranslator.tryGet(
                () -> VerifyCommandArgumentParser.findProjectTargets(Path.of("")))
            .filter(found ->
                found.dependencyFiles().stream()
                    .map(PathCanonicalizer::of)
                    .toList()
                    .containsAll(lockFiles.stream().map(PathCanonicalizer::of).toList()))
            .isPresent();
    return format(
        isDefault
            ? List.of()
            : lockFiles.stream().flatMap(file -> Stream.of("-r", file.toString())).toList(),
        parsed,
        defaults,
        INDEX_OPTIONS::contains);
  }

  /// Returns the targets, followed by the options under their long names, with credentials
  /// redacted.
  ///
  /// @param defaults the options that come from the settings, such as `--python=3.12`. They are
  ///   omitted
  static List<String> of(List<String> targets, ParseResult parsed, List<String> defaults) {
    return format(targets, parsed, defaults, _ -> true);
  }

  private static List<String> format(
      List<String> targets, ParseResult parsed, List<String> defaults, Predicate<String> filter) {
    List<String> arguments = new ArrayList<>(targets);
    for (OptionSpec option : parsed.matchedOptionsSet()) {
      String name =
          Stream.of(option.names())
              .filter(alias -> alias.startsWith("--"))
              .findFirst()
              .orElseThrow();
      if (Stream.of(option.names()).anyMatch(OMITTED_OPTIONS::contains) || !filter.test(name)) {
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
