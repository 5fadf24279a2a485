package org.asaman.formats.problem;

import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystemException;
import java.nio.file.NoSuchFileException;
import java.nio.file.NotDirectoryException;
import java.util.List;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/// Formats a [Problem] for display: one line with the location, message and hint, followed by any
/// detail lines.
public final class ProblemFormatter {
  /// Longer lines are truncated, because the names and versions in them come from untrusted input.
  private static final int MAX_LINE_LENGTH = 10_000;

  private ProblemFormatter() {}

  /// Returns the first line of the formatted problem, without its details.
  public static String oneLine(Problem problem) {
    return lines(problem).getFirst();
  }

  /// Formats the problem as a self-contained first line followed by details, with control
  /// characters escaped.
  public static List<String> lines(Problem problem) {
    return formatUnescaped(problem)
        .map(line ->
            DisplayTextSanitizer.escape(DisplayTextSanitizer.truncate(line, MAX_LINE_LENGTH)))
        .toList();
  }

  /// Returns a short reason for an I/O failure, such as "permission denied".
  public static String describe(IOException e) {
    return switch (e) {
      case FileAlreadyExistsException _ -> "a file or folder of that name is in the way";
      case AccessDeniedException _ -> "permission denied";
      case NoSuchFileException _ -> "not found";
      case NotDirectoryException _ -> "not a folder";
      case FileSystemException fileError when fileError.getReason() != null ->
          fileError.getReason();
      default -> e.getMessage() == null ? e.getClass().getSimpleName() : e.getMessage();
    };
  }

  private static Stream<String> formatUnescaped(Problem problem) {
    return switch (problem) {
      case Problem.Usage p -> Stream.of(SecretRedactor.redact(p.message() + hintSuffix(p.hint())));
      case Problem.InvalidInput p ->
          Stream.of(
              p.file()
                  + (p.line() > 0 ? ":" + p.line() : "")
                  + (p.column() > 0 ? ":" + p.column() : "")
                  + ": "
                  + p.message()
                  + hintSuffix(p.hint()));
      case Problem.BadFile p -> Stream.of(p.path() + ": " + p.message() + hintSuffix(p.hint()));
      case Problem.BadArchive p -> Stream.of(memberPrefix(p.archive(), p.member()) + p.message());
      case Problem.BadWheel p -> Stream.of(memberPrefix(p.wheel(), p.member()) + p.message());
      case Problem.HashMismatch p ->
          Stream.of(
              p.file()
                  + ": hash mismatch: expected "
                  + String.join(" or ", p.expected())
                  + ", got "
                  + p.actual()
                  + "; do not use this file: it is not the one that is listed");
      case Problem.IndexFailed p -> Stream.of(p.url() + ": " + p.message() + hintSuffix(p.hint()));
      case Problem.RemoteFailed p ->
          Stream.of(p.server() + ": " + p.message() + hintSuffix(p.hint()));
      case Problem.NotFound p ->
          Stream.of(p.description() + ": not found " + p.location() + hintSuffix(p.hint()));
      case Problem.Quarantined p ->
          Stream.of(
              p.project()
                  + ": is quarantined by the index"
                  + (p.reason().isEmpty()
                      ? ""
                      : " (" + DisplayTextSanitizer.truncate(p.reason(), 500) + ")")
                  + hintSuffix("do not install it"));
      case Problem.BadInterpreter p ->
          Stream.of(p.path() + ": " + p.message() + hintSuffix(p.hint()));
      case Problem.BadTool p -> Stream.of(p.tool() + ": " + p.message() + hintSuffix(p.hint()));
      case Problem.UnresolvedBuildRequirements p ->
          withDetails(
              p.subject() + ": cannot install its build tools" + hintSuffix(p.hint()),
              p.resolverOutput());
      case Problem.StaleLock p ->
          Stream.of(
              p.lock().path()
                  + ": is out of date: "
                  + p.message()
                  + "; check what changed, then "
                  + staleLockHint(p));
      case Problem.InvalidPin p ->
          Stream.of(
              p.file().path()
                  + ": "
                  + p.message()
                  + hintSuffix(
                      (p.hint().isEmpty() ? "" : p.hint() + ", or ") + invalidPinHint(p.file())));
      case Problem.Outdated p ->
          withDetails(p.file() + ": " + p.message() + hintSuffix(p.hint()), p.differences());
      case Problem.DependencyCycle p -> {
        boolean isSelfCycle = p.packages().size() == 1;
        yield Stream.of(
            String.join(" and ", p.packages())
                + (isSelfCycle ? " needs itself" : " need each other")
                + " to be built; take "
                + (isSelfCycle ? "it" : "one of them")
                + " as a wheel first, such as with --seed "
                + p.suggestedSeed());
      }
      case Problem.BuildFailed p -> {
        List<String> hintLines = p.hint().lines().toList();
        yield Stream.of(
                Stream.of(
                    p.subject()
                        + ": "
                        + p.message()
                        + hintSuffix(hintLines.isEmpty() ? "" : hintLines.get(0))),
                hintLines.stream().skip(1).map(line -> "  " + line),
                p.logExcerpt().stream().map(line -> "  | " + line),
                Stream.of("  log: " + p.logPath()).filter(_ -> !p.logPath().isEmpty()))
            .flatMap(lines -> lines);
      }
      case Problem.Bug p ->
          Stream.of(
              p.subject() + ": a bug in asaman (" + p.cause().getClass().getSimpleName() + ")");
      case Problem.SandboxUnavailable p ->
          Stream.of(
              p.message()
                  + hintSuffix(p.hint())
                  + (p.optional()
                      ? (p.hint().isEmpty() ? "; " : ", or ")
                          + "pass --sandbox none to build without protection"
                      : ""));
      case Problem.AtLine p ->
          mapFirstLine(p.problem(), firstLine -> p.file() + ":" + p.line() + ": " + firstLine);
      case Problem.BuildDependencyFailed p ->
          mapFirstLine(
              p.problem(),
              firstLine ->
                  (firstLine.startsWith(p.subject()) ? "" : p.subject() + ": ")
                      + firstLine
                      + " (other packages need it to build)");
      case Problem.PackagesFailed p ->
          Stream.concat(
              Stream.of(pluralize(p.summaryLines().size(), "package") + " failed"),
              p.summaryLines().stream().map("  "::concat));
      case Problem.Multiple p -> p.problems().stream().flatMap(ProblemFormatter::formatUnescaped);
    };
  }

  private static Stream<String> withDetails(String firstLine, List<String> details) {
    return Stream.concat(Stream.of(firstLine), details.stream().map(line -> "  | " + line));
  }

  private static Stream<String> mapFirstLine(Problem problem, UnaryOperator<String> mapper) {
    List<String> lines = formatUnescaped(problem).toList();
    return Stream.concat(Stream.of(mapper.apply(lines.getFirst())), lines.stream().skip(1));
  }

  private static String memberPrefix(String archive, String member) {
    return archive + (member.isEmpty() ? ": " : ": member '" + member + "': ");
  }

  private static String hintSuffix(String hint) {
    return hint.isEmpty() ? "" : "; " + hint;
  }

  private static String staleLockHint(Problem.StaleLock problem) {
    String advice =
        "run asaman lock "
            + (problem.projectToUpgrade().isEmpty()
                ? ""
                : "--upgrade " + problem.projectToUpgrade() + " ");
    return switch (problem.lock().kind()) {
      case PROJECT_LOCK -> "run asaman lock " + problem.lock().inputPath();
      case REQUIREMENTS_LOCK -> advice + problem.lock().inputPath();
      case BUNDLE -> advice + "and asaman bundle";
      case RECORD_OR_RECIPE -> "make this file again";
    };
  }

  private static String invalidPinHint(PinnedBuildInputsFile file) {
    String advice = "see who changed it, then run asaman lock --upgrade";
    return switch (file.kind()) {
      case PROJECT_LOCK -> advice + " " + file.path().resolveSibling(".");
      case REQUIREMENTS_LOCK -> advice;
      case BUNDLE -> advice + " and asaman bundle";
      case RECORD_OR_RECIPE -> "do not use its wheel";
    };
  }

  /// Formats a count with its noun, such as `1 wheel` or `2 wheels`.
  public static String pluralize(long number, String noun) {
    return number + " " + noun + (number == 1 ? "" : "s");
  }

  public static String formatMegabytes(long bytes) {
    return Math.ceilDiv(bytes, 1_000_000) + " MB";
  }

  /// Joins up to `maxItems` items and counts the rest, as in `a, b and 3 more`.
  public static String abbreviateList(List<String> items, int maxItems) {
    return items.size() > maxItems
        ? String.join(", ", items.subList(0, maxItems))
            + " and "
            + (items.size() - maxItems)
            + " more"
        : String.join(", ", items);
  }
}
