package org.asaman.cli.commands;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.asaman.check.input.VerifyCommandArgumentParser;
import org.asaman.formats.problem.ExceptionTranslator;
import org.asaman.formats.problem.SecretRedactor;
import org.asaman.formats.project.PathCanonicalizer;

/// Selects the arguments of `asaman verify` or `asaman evidence` to repeat in a suggested command.
///
/// @param options the parsed options, such as `--jobs=4`
/// @param defaults the options to omit because the project's settings have them too, such as
///   `--python=3.12`
record RepeatableVerifyArguments(List<String> options, List<String> defaults) {
  /// The options to leave out of a suggested command: those that write files or format the output.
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
          "--quiet");

  private static final Set<String> INDEX_OPTIONS =
      Set.of("--index-url", "--extra-index-url", "--find-links", "--no-index", "--trusted-host");

  /// Returns the options that make a suggested `asaman diff` command use `lockFiles` and the user's
  /// indexes. Omits `-r` if `asaman diff` would find `lockFiles` in the current directory anyway.
  List<String> forDiff(List<Path> lockFiles) {
    boolean isDefault =
        ExceptionTranslator.tryGet(
                () -> VerifyCommandArgumentParser.findProjectTargets(Path.of("")))
            .map(found -> found.dependencyFiles().stream().map(PathCanonicalizer::of).toList())
            .filter(
                found -> lockFiles.stream().map(PathCanonicalizer::of).allMatch(found::contains))
            .isPresent();
    return format(
        isDefault
            ? List.of()
            : lockFiles.stream().flatMap(file -> Stream.of("-r", file.toString())).toList(),
        INDEX_OPTIONS::contains);
  }

  /// Returns `targets`, followed by the options that the user typed. Options get their long names,
  /// and credentials are redacted.
  List<String> withTargets(List<String> targets) {
    return format(targets, _ -> true);
  }

  private List<String> format(List<String> targets, Predicate<String> filter) {
    List<String> arguments = new ArrayList<>(targets);
    for (String option : options) {
      List<String> nameAndValue = List.of(option.split("=", 2));
      String name = nameAndValue.getFirst();
      boolean hasDefaultValue = nameAndValue.size() > 1 && defaults.contains(option);
      if (!OMITTED_OPTIONS.contains(name) && filter.test(name) && !hasDefaultValue) {
        arguments.addAll(nameAndValue);
      }
    }
    return arguments.stream().map(SecretRedactor::redact).toList();
  }
}
