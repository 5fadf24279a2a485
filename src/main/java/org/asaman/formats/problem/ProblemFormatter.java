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

/// Words every [Problem]: one line that names the file, line or member and what to do, then detail
/// lines.
public final class ProblemFormatter {
  /// The longest line; names and versions come from others.
  private static final int MOST_CHARACTERS = 10_000;

  private ProblemFormatter() {}

  /// The problem in one line, without its detail lines.
  public static String oneLine(Problem problem) {
    return lines(problem).getFirst();
  }

  /// The problem as lines: the first one complete in itself; control characters are made visible.
  public static List<String> lines(Problem problem) {
    return raw(problem).map(line -> PrintableText.of(PrintableText.cut(line, MOST_CHARACTERS))).toList();
  }

  /// Why something could not be read or written, in a few words.
  public static String why(IOException e) {
    return switch (e) {
      case FileAlreadyExistsException _ -> "a file or folder of that name is in the way";
      case AccessDeniedException _ -> "permission denied";
      case NoSuchFileException _ -> "not found";
      case NotDirectoryException _ -> "not a folder";
      case FileSystemException f when f.getReason() != null -> f.getReason();
      default -> e.getMessage() == null ? e.getClass().getSimpleName() : e.getMessage();
    };
  }

  private static Stream<String> raw(Problem problem) {
    return switch (problem) {
      case Problem.Usage p -> Stream.of(SecretRedactor.hide(p.what() + hint(p.hint())));
      case Problem.BadPlace p ->
          Stream.of(
              p.file()
                  + (p.line() > 0 ? ":" + p.line() : "")
                  + (p.column() > 0 ? ":" + p.column() : "")
                  + ": "
                  + p.what()
                  + hint(p.hint()));
      case Problem.BadFile p -> Stream.of(p.path() + ": " + p.what() + hint(p.hint()));
      case Problem.BadArchive p -> Stream.of(member(p.archive(), p.member()) + p.what());
      case Problem.BadWheel p -> Stream.of(member(p.wheel(), p.member()) + p.what());
      case Problem.HashMismatch p ->
          Stream.of(
              p.file()
                  + ": hash mismatch: expected "
                  + String.join(" or ", p.expected())
                  + ", got "
                  + p.actual()
                  + "; do not use this file: it is not the one that is listed");
      case Problem.IndexFailed p -> Stream.of(p.url() + ": " + p.what() + hint(p.hint()));
      case Problem.RemoteFailed p -> Stream.of(p.server() + ": " + p.what() + hint(p.hint()));
      case Problem.NotFound p -> Stream.of(p.what() + ": not found " + p.where() + hint(p.hint()));
      case Problem.Quarantined p ->
          Stream.of(
              p.project()
                  + ": is quarantined by the index"
                  + (p.reason().isEmpty() ? "" : " (" + PrintableText.cut(p.reason(), 500) + ")")
                  + hint("do not install it"));
      case Problem.BadInterpreter p -> Stream.of(p.path() + ": " + p.what() + hint(p.hint()));
      case Problem.BadTool p -> Stream.of(p.tool() + ": " + p.what() + hint(p.hint()));
      case Problem.Unresolved p ->
          told(p.subject() + ": cannot install its build tools" + hint(p.hint()), p.detail());
      case Problem.StaleLock p ->
          Stream.of(
              p.lock().path()
                  + ": is out of date: "
                  + p.what()
                  + "; check what changed, then "
                  + renewal(p));
      case Problem.BadPin p ->
          Stream.of(
              p.file().path()
                  + ": "
                  + p.what()
                  + hint((p.remedy().isEmpty() ? "" : p.remedy() + ", or ") + renewal(p.file())));
      case Problem.Outdated p -> told(p.file() + ": " + p.what() + hint(p.hint()), p.differences());
      case Problem.Cycle p -> {
        boolean one = p.subjects().size() == 1;
        yield Stream.of(
            String.join(" and ", p.subjects())
                + (one ? " needs itself" : " need each other")
                + " to be built; take "
                + (one ? "it" : "one of them")
                + " as a wheel first, such as with --seed "
                + p.seed());
      }
      case Problem.BuildFailed p -> {
        List<String> hint = p.hint().lines().toList();
        yield Stream.of(
                Stream.of(p.subject() + ": " + p.what() + hint(hint.isEmpty() ? "" : hint.get(0))),
                hint.stream().skip(1).map(line -> "  " + line),
                p.lines().stream().map(line -> "  | " + line),
                Stream.of("  log: " + p.log()).filter(_ -> !p.log().isEmpty()))
            .flatMap(lines -> lines);
      }
      case Problem.Bug p ->
          Stream.of(
              p.subject() + ": a bug in asaman (" + p.cause().getClass().getSimpleName() + ")");
      case Problem.NoSandbox p ->
          Stream.of(
              p.what()
                  + hint(p.hint())
                  + (p.optional()
                      ? (p.hint().isEmpty() ? "; " : ", or ")
                          + "pass --sandbox none to build without protection"
                      : ""));
      case Problem.Located p ->
          withFirst(p.problem(), first -> p.file() + ":" + p.line() + ": " + first);
      case Problem.ForBuild p ->
          withFirst(
              p.problem(),
              first ->
                  (first.startsWith(p.subject()) ? "" : p.subject() + ": ")
                      + first
                      + " (other packages need it to build)");
      case Problem.Unfinished p ->
          Stream.concat(
              Stream.of(count(p.brief().size(), "package") + " failed"),
              p.brief().stream().map("  "::concat));
      case Problem.Several p -> p.problems().stream().flatMap(ProblemFormatter::raw);
    };
  }

  /// A line with others told below it.
  private static Stream<String> told(String first, List<String> below) {
    return Stream.concat(Stream.of(first), below.stream().map(line -> "  | " + line));
  }

  /// The lines of a problem, the first of them changed.
  private static Stream<String> withFirst(Problem problem, UnaryOperator<String> change) {
    List<String> lines = raw(problem).toList();
    return Stream.concat(Stream.of(change.apply(lines.getFirst())), lines.stream().skip(1));
  }

  private static String member(String archive, String member) {
    return archive + (member.isEmpty() ? ": " : ": member '" + member + "': ");
  }

  private static String hint(String hint) {
    return hint.isEmpty() ? "" : "; " + hint;
  }

  private static String renewal(Problem.StaleLock p) {
    String lock =
        "run asaman lock " + (p.upgrade().isEmpty() ? "" : "--upgrade " + p.upgrade() + " ");
    return switch (p.lock().kind()) {
      case PROJECT_LOCK -> "run asaman lock " + p.lock().input();
      case REQUIREMENTS_LOCK -> lock + p.lock().input();
      case BUNDLE -> lock + "and asaman bundle";
      case RECORD_OR_RECIPE -> "make this file again";
    };
  }

  private static String renewal(PinFile file) {
    String lock = "see who changed it, then run asaman lock --upgrade";
    return switch (file.kind()) {
      case PROJECT_LOCK -> lock + " " + file.path().resolveSibling(".");
      case REQUIREMENTS_LOCK -> lock;
      case BUNDLE -> lock + " and asaman bundle";
      case RECORD_OR_RECIPE -> "do not use its wheel";
    };
  }

  /// A number with its noun, such as `1 wheel` or `2 wheels`.
  public static String count(long number, String noun) {
    return number + " " + noun + (number == 1 ? "" : "s");
  }

  public static String megabytes(long bytes) {
    return Math.ceilDiv(bytes, 1_000_000) + " MB";
  }

  /// The first few of a list, and how many more there are.
  public static String some(List<String> all, int most) {
    return all.size() > most
        ? String.join(", ", all.subList(0, most)) + " and " + (all.size() - most) + " more"
        : String.join(", ", all);
  }
}
