package org.asaman.engine.buildenv.resolver;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.asaman.engine.index.IndexClient;
import org.asaman.engine.host.process.ChildProcess;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.Problem;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.requirements.Requirement;

/// Why uv refused, in its own words, without colours, credentials and what only its own users could
/// do about it.
///
/// Where uv words something differently, its exit code and the files that it names still decide.
public record UvError(String errors, int exitCode) {
  /// uv's exit code when it could look at everything and nothing fits; others are failures.
  private static final int NO_SOLUTION = 1;

  private static final Pattern WHEEL = Pattern.compile("\\b[A-Za-z0-9][\\w.!+-]{0,250}\\.whl\\b");

  private static final Pattern COLOUR = Pattern.compile("\u001b\\[[0-9;]*[A-Za-z]");
  private static final Pattern CREDENTIALS = Pattern.compile("://[^/@\\s]*@");
  private static final Pattern UV_ADVICE =
      Pattern.compile(
          " Consider (using|adding|passing|setting) .*$| \\(i\\.e\\., with `--no-build`\\)");
  private static final Pattern UNDATED =
      Pattern.compile("^warning: `([A-Za-z0-9._]+)-[^`]*\\.whl` is missing an upload date");
  private static final Pattern NO_WHEEL =
      Pattern.compile(
          " ([a-z0-9](?:[a-z0-9-]*[a-z0-9])?)((?:,?(?:[<>]=?|[=!]=)\\d[\\w.!]*){0,4}) ha(?:s|ve) no (?:usable wheels|wheels with a matching)");
  private static final int MOST_LINES = 20;

  /// One sign in uv's words, and what a user can do when it is there; the first that fits counts.
  private record Hint(String sign, String advice) {}

  private static final Hint UNREACHED =
      new Hint(
          "Failed to fetch|error sending request|Failed to download|network was disabled",
          "check the network and the index, or use --find-links DIR with --no-index");

  private static final List<Hint> HINTS =
      List.of(
          new Hint(
              "no usable wheels|Wheels are required|no wheels with a matching",
              "a build tool has no wheel for this Python; use another --python, or a later --exclude-newer DATE"),
          new Hint(
              "Hash mismatch",
              "a file is not the one that was resolved: do not use it, and tell who runs the index"),
          new Hint(
              "40[13] |Unauthorized|Forbidden|lack of valid authentication",
              "check the credentials of the index"),
          new Hint(
              "exclude-newer|there are no versions|is missing an upload date",
              "they were not on the index at that date: choose a later one with --exclude-newer DATE"),
          UNREACHED,
          new Hint("certificate", "name the index's certificates in pip's setting cert"),
          new Hint(
              "not found in the package registry|not found in the provided package locations",
              "name the index that has it with --with-index URL, or a folder with --find-links DIR"));

  /// The versions of a tool that uv would take, if they had a wheel.
  public static Optional<Requirement> lacksWheel(Problem.Unresolved problem) {
    return NO_WHEEL
        .matcher(text(problem))
        .results()
        .findFirst()
        .map(found -> Requirement.parse(found.group(1) + found.group(2)));
  }

  /// Whether uv's explanation names a project.
  public static boolean names(Problem.Unresolved problem, ProjectName project) {
    return List.of(text(problem).split("[^\\w-]+")).contains(project.value());
  }

  private static String text(Problem.Unresolved problem) {
    return String.join(" ", problem.detail()).replaceAll("\\s+", " ");
  }

  public static UvError of(ChildProcess.Ended ended) {
    return new UvError(
        ended.errors().isBlank()
            ? "uv ended with exit code " + ended.exitCode() + " and said nothing"
            : ended.errors(),
        ended.exitCode());
  }

  public UvError without(String text) {
    return new UvError(errors.replace(text, ""), exitCode);
  }

  /// Whether uv could not finish its work, as when no index answers.
  boolean isFailure() {
    return exitCode != NO_SOLUTION;
  }

  /// The projects of the wheels that uv names and that the index gives no upload time for.
  Set<ProjectName> undated(IndexClient index) {
    Set<String> named =
        WHEEL.matcher(errors).results().map(found -> found.group()).collect(Collectors.toSet());
    return named.stream()
        .map(file -> file.split("-")[0])
        .filter(name -> name.matches("[\\w.]*[A-Za-z0-9]"))
        .map(ProjectName::of)
        .distinct()
        .filter(name ->
            index.files(name).stream()
                .anyMatch(file -> named.contains(file.filename()) && file.uploadTime().isEmpty()))
        .collect(Collectors.toCollection(TreeSet::new));
  }

  public AsamanException about(String subject) {
    List<String> words =
        lines().stream()
            .filter(line -> !line.isBlank() && !UNDATED.matcher(line).find())
            .filter(line -> !line.matches("(Resolved|Prepared|Using Python|Installed) .*"))
            .map(line -> UV_ADVICE.matcher(line).replaceFirst(""))
            .limit(MOST_LINES)
            .toList();
    Optional<Hint> hint =
        HINTS.stream()
            .filter(one -> Pattern.compile(one.sign()).matcher(errors).find())
            .findFirst();
    return new AsamanException(
        new Problem.Unresolved(
            subject,
            words,
            hint.map(Hint::advice).orElse(""),
            hint.map(UNREACHED::equals).orElseGet(this::isFailure)));
  }

  private List<String> lines() {
    String plain = COLOUR.matcher(errors).replaceAll("");
    return CREDENTIALS.matcher(plain).replaceAll("://").lines().map(String::stripTrailing).toList();
  }
}
