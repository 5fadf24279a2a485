package org.asaman.build.steps.frontend;

import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.problem.Message;
import org.asaman.formats.requirements.Requirement;
import org.asaman.formats.requirements.Version;
import org.asaman.formats.resource.ClasspathResources;
import org.asaman.host.platform.DistroPackageLookup;
import org.asaman.host.platform.DistroPackageLookup.Kind;

/// A regular expression that recognizes one known error in a build log. A match may span two lines,
/// because some tools wrap their messages.
///
/// @param kind the type of error, such as `header` for a missing C header
/// @param argument a detail for the hint, such as the header's name. It may contain `$1` and `$2`,
///   the regex's capture groups
record BuildFailurePattern(String kind, Pattern regex, String argument) {
  static final List<BuildFailurePattern> ALL =
      ClasspathResources.lines("engine/frontend/log-causes.tsv")
          .map(line -> line.split("\t", -1))
          .map(fields -> new BuildFailurePattern(fields[0], Pattern.compile(fields[1]), fields[2]))
          .toList();

  /// How many log lines before and after a download error to search for the URL or file name.
  private static final int DOWNLOAD_CONTEXT_LINES = 20;

  private static final Pattern URL_PATTERN =
      Pattern.compile(
          "((?:https?|git|ftp)://[^ '\"<>,;)\\]]+?(?:\\.tar\\.[a-z0-9]+|\\.tgz|\\.zip|\\.tar|\\.git|\\.whl|\\.crate))(?![A-Za-z0-9])");
  private static final Pattern FILE_PATTERN =
      Pattern.compile("for file: \\[(?:[^\\]]*/)?([^/\\]]+)\\]");
  private static final Pattern SUBPROJECT_PATTERN =
      Pattern.compile("Subproject ([^ ]+) is buildable: NO");
  private static final Pattern HOST_PATTERN =
      Pattern.compile("resolve host(?: address)?:? [‘'\"]?([A-Za-z0-9.-]+\\.[A-Za-z0-9-]+)");

  private static final String RUST_VERSION_REGEX = "([0-9]{1,4}\\.[0-9]{1,6}(?:\\.[0-9]{1,6})?)";
  private static final Pattern INSTALLED_RUST_PATTERN =
      Pattern.compile(
          "(?:rustc (?=[0-9.][^ ]*+ is not supported)|rustc version is |Cargo \\()"
              + RUST_VERSION_REGEX);
  private static final Pattern REQUIRED_RUST_PATTERN =
      Pattern.compile("requires rustc " + RUST_VERSION_REGEX);

  /// The Rust version to suggest if the build log does not say which one is needed. This is the
  /// first version that supports both the 2024 edition and `Cargo.lock` version 4.
  private static final String DEFAULT_REQUIRED_RUST = "1.85";

  /// Whether the pattern can also match a harmless message, such as `git: not found` from a build
  /// that continues without git.
  boolean isLoose() {
    return Set.of("tool", "command", "version", "variable").contains(kind);
  }

  boolean isMissingFile() {
    return kind.equals("file");
  }

  /// Returns the hint for a match of this pattern at `lineIndex` in the log.
  BuildFailureHint createHint(
      Matcher match, List<String> log, int lineIndex, BuildFixAdvisor advisor) {
    String capturedText = match.groupCount() > 0 ? match.group(1) : "";
    String expandedArgument = argument;
    for (int group = match.groupCount(); group > 0; group--) {
      expandedArgument = expandedArgument.replace("$" + group, match.group(group));
    }
    // The match may start in the line after `lineIndex`.
    String matchedLine =
        log.get(match.start() > log.get(lineIndex).length() ? lineIndex + 1 : lineIndex);
    return switch (kind) {
      case "do" -> BuildFailureHint.of(parseDiagnosis(capturedText), Optional.empty());
      case "requires" -> advisor.buildRequirements().suggestBuildRequirement(expandedArgument);
      case "bound" -> advisor.buildRequirements().suggestVersionBound(Requirement.parse(argument));
      case "api" -> advisor.pythonSupport().explainApiError(expandedArgument, matchedLine);
      case "assigns" -> advisor.pythonSupport().explainAssignment(capturedText, argument);
      case "gil" -> advisor.pythonSupport().explainNeedsGil(argument);
      case "pyo3" -> advisor.pythonSupport().explainOldPyo3(capturedText);
      case "cython" -> advisor.pythonSupport().suggestNewerCython(matchedLine);
      case "crates" -> advisor.explainOutdatedCargoLock(capturedText);
      case "older" -> advisor.systemPackages().suggestOlderProgram(argument);
      case "removed" -> advisor.pythons().explainRemovedFeature(capturedText, argument);
      case "exception" -> advisor.pythons().suggestOlderPython();
      case "link" -> advisor.systemPackages().suggestLinkerFlag(argument);
      case "folder" -> advisor.systemPackages().suggestIncludePath(capturedText, argument);
      case "fetch" ->
          advisor.explainDownload(
              match.groupCount() > 0 ? expandedArgument : describeDownload(log, lineIndex));
      case "command" -> advisor.systemPackages().suggestSystemPackage(Kind.PROGRAM, capturedText);
      case "network" -> advisor.explainDownload(expandedArgument);
      case "wrap" ->
          advisor.explainDownload(
              expandedArgument, BuildHints.hermeticUpgrade("to fetch Meson's .wrap downloads"));
      case "file" -> advisor.explainMissingFile(capturedText);
      case "variable" -> advisor.explainUnsetVariable(capturedText);
      case "version" -> advisor.suggestVersionOverride();
      case "strict" ->
          advisor.suggestCompilerFlags(
              "since version 14, GCC refuses this old C code", "-fpermissive", "CFLAGS");
      case "cflag" ->
          advisor.suggestCompilerFlags(
              "the build needs the compiler option " + argument, argument, "CFLAGS");
      case "flag" ->
          advisor.suggestCompilerFlags(
              "the build needs the compiler option " + argument, argument, "CFLAGS", "CXXFLAGS");
      case "cmake" ->
          advisor.suggestVariable(
              "since version 4, CMake refuses this old project",
              "CMAKE_POLICY_VERSION_MINIMUM",
              "3.5");
      case "tool" ->
          advisor.systemPackages().suggestKnownProgram(capturedText.toLowerCase(Locale.ROOT));
      case "cargo" ->
          advisor.usesCondaForge()
              ? advisor.systemPackages().suggestSystemPackage(Kind.PROGRAM, "cargo")
              : BuildFailureHint.of(
                  "it needs a Rust compiler",
                  Hint.of("install Rust so that cargo and rustc are on PATH"));
      case "rust" -> rustUpgradeHint(log, advisor.distro());
      default ->
          advisor
              .systemPackages()
              .suggestSystemPackage(Kind.valueOf(kind.toUpperCase(Locale.ROOT)), expandedArgument);
    };
  }

  /// Parses an argument of the form `CAUSE | HINT | HINT`. Only the cause can quote the log.
  private Message parseDiagnosis(String capturedText) {
    List<String> parts = List.of(argument.split(" \\| ", -1));
    return Message.of(parts.getFirst().replace("$1", capturedText))
        .withHints(parts.stream().skip(1).map(Hint::of).toList());
  }

  private static String describeDownload(List<String> log, int lineIndex) {
    return findNearestCapture(URL_PATTERN, log, lineIndex)
        .or(() -> findNearestCapture(FILE_PATTERN, log, lineIndex).map(file -> "the file " + file))
        .or(() ->
            findNearestCapture(SUBPROJECT_PATTERN, log, lineIndex)
                .map(name -> "the subproject " + name))
        .or(() ->
            findNearestCapture(HOST_PATTERN, log, lineIndex).map(host -> "something from " + host))
        .orElse("something");
  }

  /// Finds the match of `pattern` that is closest to line `lineIndex` of the log, and returns its
  /// first capture group.
  private static Optional<String> findNearestCapture(
      Pattern pattern, List<String> log, int lineIndex) {
    return IntStream.rangeClosed(0, DOWNLOAD_CONTEXT_LINES)
        .flatMap(distance -> IntStream.of(lineIndex - distance, lineIndex + distance))
        .filter(i -> i >= 0 && i < log.size())
        .mapToObj(log::get)
        .flatMap(line -> findCaptures(List.of(line), pattern))
        .findFirst();
  }

  private static BuildFailureHint rustUpgradeHint(List<String> log, DistroPackageLookup distro) {
    String requiredVersion =
        findCaptures(log, REQUIRED_RUST_PATTERN)
            .max(Comparator.comparing(Version::parse))
            .orElse(DEFAULT_REQUIRED_RUST);
    Optional<String> installedVersion =
        findCaptures(log, INSTALLED_RUST_PATTERN).reduce((_, last) -> last);
    return BuildFailureHint.of(
        "it needs Rust "
            + requiredVersion
            + " or newer"
            + installedVersion.map(version -> ", but " + version + " is installed").orElse(""),
        distro.rustUpgradeHints(requiredVersion));
  }

  private static Stream<String> findCaptures(List<String> log, Pattern pattern) {
    return log.stream()
        .flatMap(line -> pattern.matcher(line).results())
        .map(match -> match.group(1));
  }
}
