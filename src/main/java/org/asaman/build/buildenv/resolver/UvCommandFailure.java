package org.asaman.build.buildenv.resolver;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.problem.Problem;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.requirements.Requirement;
import org.asaman.host.index.PackageIndexClient;
import org.asaman.host.process.ChildProcess;

/// The stderr and exit code of a failed uv command. [#toException] strips colors, credentials and
/// advice about uv's own options from the message.
///
/// To decide whether to retry, the resolver looks only at the exit code and the wheel names in
/// stderr, because uv's wording may change between versions.
public record UvCommandFailure(String stderr, int exitCode) {
  /// uv's exit code for unsatisfiable requirements. Other nonzero codes mean that uv could not
  /// finish.
  private static final int NO_SOLUTION_EXIT_CODE = 1;

  private static final Pattern WHEEL_NAME_PATTERN =
      Pattern.compile("\\b[A-Za-z0-9][\\w.!+-]{0,250}\\.whl\\b");

  private static final Pattern ANSI_ESCAPE_PATTERN = Pattern.compile("\u001b\\[[0-9;]*[A-Za-z]");
  private static final Pattern CREDENTIALS_PATTERN = Pattern.compile("://[^/@\\s]*@");
  private static final Pattern UV_ADVICE_PATTERN =
      Pattern.compile(
          " Consider (using|adding|passing|setting) .*$| \\(i\\.e\\., with `--no-build`\\)");
  private static final Pattern NO_UPLOAD_DATE_PATTERN =
      Pattern.compile("^warning: `([A-Za-z0-9._]+)-[^`]*\\.whl` is missing an upload date");
  private static final Pattern NO_WHEEL_PATTERN =
      Pattern.compile(
          " ([a-z0-9](?:[a-z0-9-]*[a-z0-9])?)((?:,?(?:[<>]=?|[=!]=)\\d[\\w.!]*){0,4}) ha(?:s|ve) no (?:usable wheels|wheels with a matching)");
  private static final int MAX_LINES = 20;

  static final Hint NO_WHEEL_HINT =
      Hint.of(
          "pass a `--python` that the dependency has a wheel for, or a later `--exclude-newer`");
  static final Hint CHANGED_FILE_HINT =
      Hint.of("do not use the file, and tell the index's operator that it may have been replaced");

  /// Advice to show when uv's error output matches `regex`. The first matching hint is used.
  private record HintPattern(String regex, Hint advice) {}

  private static final HintPattern NETWORK_HINT =
      new HintPattern(
          "Failed to fetch|error sending request|Failed to download|network was disabled",
          Hint.of("check the network and the index URL, or pass `--find-links` with `--no-index`"));

  private static final List<HintPattern> HINTS =
      List.of(
          new HintPattern(
              "no usable wheels|Wheels are required|no wheels with a matching", NO_WHEEL_HINT),
          new HintPattern("Hash mismatch", CHANGED_FILE_HINT),
          new HintPattern(
              "40[13] |Unauthorized|Forbidden|lack of valid authentication",
              Hint.of("check the credentials of the index")),
          new HintPattern(
              "exclude-newer|there are no versions|is missing an upload date",
              Hint.of("to allow newer versions, pass a later date with `--exclude-newer`")),
          NETWORK_HINT,
          new HintPattern(
              "certificate",
              Hint.of("set pip's `cert` option to the path of the index's CA bundle")),
          new HintPattern(
              "not found in the package registry|not found in the provided package locations",
              Hint.of("pass its index with `--with-index`, or a directory with `--find-links`")));

  /// Returns the requirement for which uv reported that no usable wheel exists, if any.
  public static Optional<Requirement> findRequirementWithoutWheel(
      Problem.UnresolvedBuildRequirements problem) {
    return NO_WHEEL_PATTERN
        .matcher(joinDetails(problem))
        .results()
        .findFirst()
        .map(match -> Requirement.parse(match.group(1) + match.group(2)));
  }

  public static boolean mentionsProject(
      Problem.UnresolvedBuildRequirements problem, ProjectName project) {
    return List.of(joinDetails(problem).split("[^\\w-]+")).contains(project.value());
  }

  private static String joinDetails(Problem.UnresolvedBuildRequirements problem) {
    return String.join(" ", problem.resolverOutput()).replaceAll("\\s+", " ");
  }

  public static UvCommandFailure of(ChildProcess.ProcessResult result) {
    return new UvCommandFailure(
        result.stderr().isBlank()
            ? "uv exited with code " + result.exitCode() + " and no error message"
            : result.stderr(),
        result.exitCode());
  }

  public UvCommandFailure withoutText(String text) {
    return new UvCommandFailure(stderr.replace(text, ""), exitCode);
  }

  /// Returns true if uv could not finish, as when the index is unreachable, and false if it found
  /// the requirements unsatisfiable.
  boolean isFatal() {
    return exitCode != NO_SOLUTION_EXIT_CODE;
  }

  /// Finds the projects that `--exclude-newer` rejected for lack of an upload time. Takes the wheel
  /// names from uv's error output, and looks each one up on the index.
  Set<ProjectName> findUndatedProjects(PackageIndexClient index) {
    Set<String> wheelNames =
        WHEEL_NAME_PATTERN
            .matcher(stderr)
            .results()
            .map(match -> match.group())
            .collect(Collectors.toSet());
    return wheelNames.stream()
        .map(file -> file.split("-")[0])
        .filter(name -> name.matches("[\\w.]*[A-Za-z0-9]"))
        .map(ProjectName::of)
        .distinct()
        .filter(name ->
            index.listFiles(name).stream()
                .anyMatch(
                    file -> wheelNames.contains(file.filename()) && file.uploadTime().isEmpty()))
        .collect(Collectors.toCollection(TreeSet::new));
  }

  public AsamanException toException(String subject) {
    List<String> details =
        sanitizedLines().stream()
            .filter(line -> !line.isBlank() && !NO_UPLOAD_DATE_PATTERN.matcher(line).find())
            .filter(line -> !line.matches("(Resolved|Prepared|Using Python|Installed) .*"))
            .map(line -> UV_ADVICE_PATTERN.matcher(line).replaceFirst(""))
            .limit(MAX_LINES)
            .toList();
    Optional<HintPattern> hint =
        HINTS.stream()
            .filter(candidate -> Pattern.compile(candidate.regex()).matcher(stderr).find())
            .findFirst();
    return new AsamanException(
        new Problem.UnresolvedBuildRequirements(
            subject,
            details,
            hint.map(HintPattern::advice).stream().toList(),
            hint.map(NETWORK_HINT::equals).orElseGet(this::isFatal)));
  }

  private List<String> sanitizedLines() {
    String plain = ANSI_ESCAPE_PATTERN.matcher(stderr).replaceAll("");
    return CREDENTIALS_PATTERN
        .matcher(plain)
        .replaceAll("://")
        .lines()
        .map(String::stripTrailing)
        .toList();
  }
}
