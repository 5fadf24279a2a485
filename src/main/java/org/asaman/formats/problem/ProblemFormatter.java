package org.asaman.formats.problem;

import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystemException;
import java.nio.file.NoSuchFileException;
import java.nio.file.NotDirectoryException;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Turns a [Problem] into messages for display, with control characters escaped.
///
/// [#message] and [#messages] are for the terminal. [#oneLine] and [#lines] are for reports, and
/// use [ProblemReportWording].
public final class ProblemFormatter {
  /// Longer lines are truncated, because the names and versions in them come from untrusted input.
  private static final int MAX_LINE_LENGTH = 10_000;

  private static final Hint REBUNDLE_HINT = Hint.command("then run", "asaman", "bundle");

  private ProblemFormatter() {}

  /// Returns the problem's summary, causes and hints as one line.
  public static String oneLine(Problem problem) {
    return escape(ProblemReportWording.format(problem)).oneLine();
  }

  /// Formats each of the problem's messages as a self-contained line followed by details.
  public static List<String> lines(Problem problem) {
    return flatten(problem)
        .flatMap(part -> escape(ProblemReportWording.format(part)).lines().stream())
        .toList();
  }

  /// Returns the problem's main message. For [Problem.Multiple], that is the first one.
  public static Message message(Problem problem) {
    return escape(formatUnescaped(problem));
  }

  private static Message escape(Message message) {
    return message.mapText(
        text -> DisplayTextSanitizer.escape(DisplayTextSanitizer.truncate(text, MAX_LINE_LENGTH)));
  }

  /// Returns one message for each error that the problem contains.
  public static List<Message> messages(Problem problem) {
    return problem instanceof Problem.PackagesFailed failures
        ? failures.errors().stream().map(ProblemFormatter::escape).toList()
        : flatten(problem).map(ProblemFormatter::message).toList();
  }

  /// Returns the single errors that the problem contains.
  public static Stream<Problem> flatten(Problem problem) {
    return switch (problem) {
      case Problem.Multiple p -> p.problems().stream().flatMap(ProblemFormatter::flatten);
      case Problem.PackagesFailed p -> p.problems().stream().flatMap(ProblemFormatter::flatten);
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

  static Message formatUnescaped(Problem problem) {
    return switch (problem) {
      case Problem.Usage p -> p.message().mapText(SecretRedactor::redact);
      case Problem.InvalidInput p ->
          p.message()
              .withSummary(SentenceFragments.withSubject("this entry", p.message().summary()))
              .at(ProblemReportWording.position(p))
              .withHints(
                  Hint.onlyIf(
                      p.column() > 0 && p.message().hints().isEmpty(), invalidEntryAdvice(p)));
      case Problem.BadFile p -> p.message().at(p.path());
      case Problem.BadArchive p ->
          p.explanation()
              .orElse(
                  rejectedArchive(p.archive(), p.member(), p.message())
                      .withHints(
                          Hint.of("if you created it, correct the problem and create it again"),
                          Hint.of(
                              "otherwise, try another version and report this to its maintainers")));
      case Problem.BadWheel p ->
          p.explanation()
              .orElse(
                  Message.of("cannot use " + p.wheel())
                      .withCause(SentenceFragments.aboutMember(p.member(), p.message()))
                      .withHints(
                          Hint.of(
                              "if you maintain the package, fix its build and rebuild the wheel"),
                          Hint.of(
                              "otherwise, try another version and report this to its maintainers")));
      case Problem.HashMismatch p ->
          Message.of("hash mismatch for " + p.file())
              .withDetail("expected:")
              .withDetails(p.expected().stream().map("  "::concat).toList())
              .withDetail("actual:")
              .withDetail("  " + p.actual())
              .withHints(
                  Hint.of("do not use this file, since it may have been tampered with"),
                  Hint.of("find out whether the file or the expected hash was changed"),
                  Hint.of("compare both hashes with the one that the file's publisher lists"));
      case Problem.IndexFailed p -> p.message().at(p.url());
      case Problem.RemoteFailed p -> p.message().at(p.server());
      case Problem.NotFound p -> formatNotFound(p, Optional.empty());
      case Problem.Quarantined p ->
          Message.of(
              p.project()
                  + " is quarantined by the index as unsafe"
                  + ProblemReportWording.quarantineReason(p),
              Hint.of("do not install it, and remove it from your dependencies"));
      case Problem.BadInterpreter p -> p.message().at(p.path());
      case Problem.BadTool p -> p.message().at(p.tool());
      case Problem.UnresolvedBuildRequirements p ->
          Message.of("failed to install the build dependencies of " + p.subject())
              .withOutput(p.resolverOutput())
              .withHints(p.hints());
      case Problem.StaleLock p ->
          Message.of(p.lock().path() + ": the " + fileKind(p.lock()) + " is out of date")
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
            p.seedHint());
      }
      case Problem.IncompletePatch p -> p.message().at(p.subject());
      case Problem.BuildFailed p ->
          p.directory()
              .addTo(
                  Message.of("cannot build " + p.subject())
                      .withCause(p.message())
                      .withOutput(p.logExcerpt())
                      .withDetails(
                          p.logPath().isEmpty() ? List.of() : List.of("log: " + p.logPath())));
      case Problem.Bug p ->
          Message.of(
              p.subject() + ": a bug in asaman (" + p.cause().getClass().getSimpleName() + ")",
              Hint.of("report it to asaman's maintainers"));
      case Problem.SandboxUnavailable p ->
          p.optional()
              ? p.message()
                  .withHints(Hint.of("to let builds run without a sandbox, pass `--sandbox none`"))
              : p.message();
      case Problem.AtLine(String file, int line, Problem.NotFound missing) ->
          formatNotFound(missing, Optional.of(file + ":" + line));
      case Problem.AtLine p when hasLocationPrefix(p.problem()) ->
          formatUnescaped(p.problem()).withDetail("required by " + p.file() + ":" + p.line());
      case Problem.AtLine p -> formatUnescaped(p.problem()).at(p.file() + ":" + p.line());
      case Problem.BuildDependencyFailed p -> asBuildDependency(p, formatUnescaped(p.problem()));
      case Problem.PackagesFailed p -> p.errors().getFirst();
      case Problem.Multiple p -> formatUnescaped(p.problems().getFirst());
    };
  }

  /// Describes a rejected archive, without hints. `member` is empty if the whole archive has the
  /// defect.
  public static Message rejectedArchive(String archive, String member, String defect) {
    return Message.of("cannot use " + archive)
        .withCause("it is damaged, unsafe or in an unsupported form")
        .withCause(SentenceFragments.aboutMember(member, defect));
  }

  private static String invalidEntryAdvice(Problem.InvalidInput problem) {
    if (!problem.file().endsWith("pyproject.toml") && !problem.file().endsWith("asaman.toml")) {
      return "correct this entry, or regenerate the file if a tool wrote it";
    }
    // tomlj has no error type for a duplicate table or key.
    return problem.message().summary().contains("previously defined")
        ? "merge the two definitions into one"
        : "correct or remove this entry";
  }

  /// Returns true if the problem's summary starts with its own file, URL, tool or package.
  private static boolean hasLocationPrefix(Problem problem) {
    return switch (problem) {
      case Problem.InvalidInput _,
          Problem.BadFile _,
          Problem.IndexFailed _,
          Problem.RemoteFailed _,
          Problem.BadInterpreter _,
          Problem.BadTool _,
          Problem.StaleLock _,
          Problem.InvalidPin _,
          Problem.Outdated _,
          Problem.Bug _,
          Problem.AtLine _,
          Problem.BuildDependencyFailed _ ->
          true;
      case Problem.Multiple p -> hasLocationPrefix(p.problems().getFirst());
      default -> false;
    };
  }

  /// Formats a missing item. `origin` is the file and line of the requirement, if known.
  private static Message formatNotFound(Problem.NotFound problem, Optional<String> origin) {
    Message message = describeMissingItem(problem, origin);
    return problem.cause().map(message::withCause).orElse(message);
  }

  private static Message describeMissingItem(Problem.NotFound problem, Optional<String> origin) {
    if (problem.sdist().isEmpty()) {
      Message message =
          Message.of(problem.description() + " was not found " + problem.location())
              .withHints(problem.hints());
      return origin.map(message::at).orElse(message);
    }
    Problem.NotFound.Sdist sdist = problem.sdist().get();
    Message message =
        Message.of("cannot build " + sdist.requirement().replaceFirst(" ?===?", " "))
            .withHints(problem.hints());
    return sdist.status() == Problem.NotFound.SdistStatus.UNLISTED
        ? message.withCause(origin.orElse("the lock file") + " lists no source distribution for it")
        : message
            .withCause("no usable source distribution was found " + problem.location())
            .withDetails(origin.map("required by "::concat).stream().toList());
  }

  static Message asBuildDependency(Problem.BuildDependencyFailed problem, Message cause) {
    Message message = cause.withSummary(cause.summary() + " (other packages need it to build)");
    return cause.summary().contains(problem.subject()) ? message : message.at(problem.subject());
  }

  private static String fileKind(PinnedBuildInputsFile file) {
    return switch (file.kind()) {
      case PROJECT_LOCK, REQUIREMENTS_LOCK -> "build lock";
      case BUNDLE -> "bundle's build lock";
      case RECORD_OR_RECIPE -> "list of build inputs";
    };
  }

  private static List<Hint> staleLockHints(Problem.StaleLock problem) {
    PinnedBuildInputsFile lock = problem.lock();
    List<String> options =
        problem.projectToUpgrade().isEmpty()
            ? List.of()
            : List.of("--upgrade", problem.projectToUpgrade());
    String advice = "check what changed, then run";
    return switch (lock.kind()) {
      case PROJECT_LOCK -> List.of(Hint.command(advice, "asaman", "lock", lock.inputPath()));
      case REQUIREMENTS_LOCK ->
          List.of(SyncedProjectHints.syncOrLockCommand(advice, options, lock.inputPath()));
      case BUNDLE ->
          List.of(SyncedProjectHints.relock(advice, /* isSynced= */ false, options), REBUNDLE_HINT);
      case RECORD_OR_RECIPE ->
          List.of(Hint.of("check what changed, then generate this file again"));
    };
  }

  private static List<Hint> invalidPinHints(PinnedBuildInputsFile file) {
    String advice = "find out who changed the build lock, then regenerate it with";
    return switch (file.kind()) {
      case PROJECT_LOCK ->
          List.of(
              Hint.command(advice, "asaman", "lock", "--upgrade", file.path().resolveSibling(".")));
      case REQUIREMENTS_LOCK ->
          List.of(
              SyncedProjectHints.syncOrLockCommand(advice, List.of("--upgrade"), file.inputPath()));
      case BUNDLE -> List.of(Hint.command(advice, "asaman", "lock", "--upgrade"), REBUNDLE_HINT);
      case RECORD_OR_RECIPE -> List.of(Hint.of("do not use the wheel that this file describes"));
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
  public static String abbreviateList(Collection<?> items, int maxItems) {
    String text =
        items.stream().limit(maxItems).map(String::valueOf).collect(Collectors.joining(", "));
    return items.size() > maxItems ? text + " and " + (items.size() - maxItems) + " more" : text;
  }

  /// Returns up to `maxLines` lines, and then a line such as `and 3 more` for the rest.
  public static List<String> abbreviateLines(List<String> lines, int maxLines) {
    return lines.size() <= maxLines
        ? lines
        : Stream.concat(
                lines.stream().limit(maxLines),
                Stream.of("and " + (lines.size() - maxLines) + " more"))
            .toList();
  }

  /// Formats a period as in `3 days`, `36 hours` or `none`.
  public static String formatPeriod(Duration period) {
    return period.isZero()
        ? "none"
        : period.toMinutesPart() > 0 || period.toHours() == 0
            ? pluralize(period.toMinutes(), "minute")
            : period.toHoursPart() > 0
                ? pluralize(period.toHours(), "hour")
                : pluralize(period.toDays(), "day");
  }
}
