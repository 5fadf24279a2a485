package org.asaman.formats.problem;

import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystemException;
import java.nio.file.NoSuchFileException;
import java.nio.file.NotDirectoryException;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/// Turns a [Problem] into messages for display, with control characters escaped.
public final class ProblemFormatter {
  /// Longer lines are truncated, because the names and versions in them come from untrusted input.
  private static final int MAX_LINE_LENGTH = 10_000;

  private static final Hint REBUNDLE_HINT = Hint.command("then run", "asaman", "bundle");

  private ProblemFormatter() {}

  /// Returns the problem's summary, causes and hints as one line.
  public static String oneLine(Problem problem) {
    return message(problem).oneLine();
  }

  /// Formats each of the problem's messages as a self-contained line followed by details.
  public static List<String> lines(Problem problem) {
    return messages(problem).stream().flatMap(message -> message.lines().stream()).toList();
  }

  /// Returns the problem's main message. For [Problem.Multiple], that is the first one.
  public static Message message(Problem problem) {
    return formatUnescaped(problem)
        .mapText(text ->
            DisplayTextSanitizer.escape(DisplayTextSanitizer.truncate(text, MAX_LINE_LENGTH)));
  }

  /// Returns one message for each error that the problem contains.
  public static List<Message> messages(Problem problem) {
    return flatten(problem).map(ProblemFormatter::message).toList();
  }

  private static Stream<Problem> flatten(Problem problem) {
    return switch (problem) {
      case Problem.Multiple p -> p.problems().stream().flatMap(ProblemFormatter::flatten);
      case Problem.PackagesFailed p ->
          Stream.concat(p.problems().stream().flatMap(ProblemFormatter::flatten), Stream.of(p));
      case Problem.AtLine p ->
          flatten(p.problem()).map(cause -> new Problem.AtLine(p.file(), p.line(), cause));
      case Problem.BuildDependencyFailed p ->
          flatten(p.problem()).map(cause -> new Problem.BuildDependencyFailed(p.subject(), cause));
      default -> Stream.of(problem);
    };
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

  private static Message formatUnescaped(Problem problem) {
    return switch (problem) {
      case Problem.Usage p -> p.message().mapText(SecretRedactor::redact);
      case Problem.InvalidInput p ->
          p.message()
              .at(
                  p.file()
                      + (p.line() > 0 ? ":" + p.line() : "")
                      + (p.column() > 0 ? ":" + p.column() : ""));
      case Problem.BadFile p -> p.message().at(p.path());
      case Problem.BadArchive p -> Message.of(memberPrefix(p.archive(), p.member()) + p.message());
      case Problem.BadWheel p -> Message.of(memberPrefix(p.wheel(), p.member()) + p.message());
      case Problem.HashMismatch p ->
          Message.of(p.file() + ": hash mismatch")
              .withCause("expected " + String.join(" or ", p.expected()) + ", got " + p.actual())
              .withHints(Hint.of("do not use this file: it is not the one that is listed"));
      case Problem.IndexFailed p -> p.message().at(p.url());
      case Problem.RemoteFailed p -> p.message().at(p.server());
      case Problem.NotFound p ->
          Message.of(p.description() + ": not found " + p.location()).withHints(p.hints());
      case Problem.Quarantined p ->
          Message.of(
              p.project()
                  + ": is quarantined by the index"
                  + (p.reason().isEmpty()
                      ? ""
                      : " (" + DisplayTextSanitizer.truncate(p.reason(), 500) + ")"),
              Hint.of("do not install it"));
      case Problem.BadInterpreter p -> p.message().at(p.path());
      case Problem.BadTool p -> p.message().at(p.tool());
      case Problem.UnresolvedBuildRequirements p ->
          Message.of(p.subject() + ": cannot install its build tools")
              .withOutput(p.resolverOutput())
              .withHints(p.hints());
      case Problem.StaleLock p ->
          Message.of(p.lock().path() + ": is out of date")
              .withCause(p.message())
              .withHints(staleLockHints(p));
      case Problem.InvalidPin p ->
          p.message().at(p.file().path()).withHints(invalidPinHints(p.file()));
      case Problem.Outdated p -> p.message().at(p.file()).withOutput(p.differences());
      case Problem.DependencyCycle p -> {
        boolean isSelfCycle = p.packages().size() == 1;
        yield Message.of(
            String.join(" and ", p.packages())
                + (isSelfCycle ? " needs itself" : " need each other")
                + " to be built",
            Hint.of(
                "take "
                    + (isSelfCycle ? "it" : "one of them")
                    + " as a wheel first, such as with --seed "
                    + p.suggestedSeed()));
      }
      case Problem.BuildFailed p ->
          Message.of("cannot build " + p.subject())
              .withCause(p.message())
              .withOutput(p.logExcerpt())
              .withDetails(p.logPath().isEmpty() ? List.of() : List.of("log: " + p.logPath()));
      case Problem.Bug p ->
          Message.of(
              p.subject() + ": a bug in asaman (" + p.cause().getClass().getSimpleName() + ")");
      case Problem.SandboxUnavailable p ->
          p.optional()
              ? p.message().withHints(Hint.of("pass --sandbox none to build without protection"))
              : p.message();
      case Problem.AtLine p -> formatUnescaped(p.problem()).at(p.file() + ":" + p.line());
      case Problem.BuildDependencyFailed p -> {
        Message cause = formatUnescaped(p.problem());
        Message message = cause.withSummary(cause.summary() + " (other packages need it to build)");
        yield cause.summary().contains(p.subject()) ? message : message.at(p.subject());
      }
      case Problem.PackagesFailed p ->
          Message.of(pluralize(p.summaryLines().size(), "package") + " failed")
              .withDetails(p.summaryLines())
              .withHints(p.command().stream().toArray(Hint[]::new));
      case Problem.Multiple p -> formatUnescaped(p.problems().getFirst());
    };
  }

  private static String memberPrefix(String archive, String member) {
    return archive + (member.isEmpty() ? ": " : ": member '" + member + "': ");
  }

  private static List<Hint> staleLockHints(Problem.StaleLock problem) {
    PinnedBuildInputsFile lock = problem.lock();
    List<String> command = new ArrayList<>(List.of("asaman", "lock"));
    if (!problem.projectToUpgrade().isEmpty()
        && lock.kind() != PinnedBuildInputsFile.Kind.PROJECT_LOCK) {
      command.addAll(List.of("--upgrade", problem.projectToUpgrade()));
    }
    String advice = "check what changed, then run";
    return switch (lock.kind()) {
      case PROJECT_LOCK, REQUIREMENTS_LOCK -> {
        command.add(lock.inputPath());
        yield List.of(Hint.command(advice, command));
      }
      case BUNDLE -> List.of(Hint.command(advice, command), REBUNDLE_HINT);
      case RECORD_OR_RECIPE -> List.of(Hint.of("check what changed, then make this file again"));
    };
  }

  private static List<Hint> invalidPinHints(PinnedBuildInputsFile file) {
    String advice = "see who changed it, then run";
    Hint upgradeHint = Hint.command(advice, "asaman", "lock", "--upgrade");
    return switch (file.kind()) {
      case PROJECT_LOCK ->
          List.of(
              Hint.command(advice, "asaman", "lock", "--upgrade", file.path().resolveSibling(".")));
      case REQUIREMENTS_LOCK -> List.of(upgradeHint);
      case BUNDLE -> List.of(upgradeHint, REBUNDLE_HINT);
      case RECORD_OR_RECIPE -> List.of(Hint.of("do not use its wheel"));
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
