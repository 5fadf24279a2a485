package org.asaman.build.steps.frontend;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.asaman.build.source.fetch.SourcePackage;
import org.asaman.formats.config.PackageSettings;
import org.asaman.formats.problem.Message;
import org.asaman.host.concurrent.Lazy;
import org.asaman.host.pins.BuildToolWheel;

/// Detects that a variable such as `CFLAGS` has turned off the compiler's optimizations.
///
/// The last `-O` of a command counts, and each build system puts the variables elsewhere:
/// - setuptools replaces Python's flags, with their `-O3`, by `CFLAGS` since 75.7 and by `CXXFLAGS`
///   since 72.2. Autoconf replaces its `-O2` too. A project may add its own, so only the commands
///   in the log show the result.
/// - Meson puts them after its `-O3`, so only `-O0` has an effect. It prints no commands.
/// - CMake puts them before the `-O3` of a release build, so they have no effect.
public final class UnoptimizedBuildDetector {
  private static final String NO_OPTIMIZATION = "-O0";
  private static final Pattern LEVEL_PATTERN = Pattern.compile("-O(\\d*|[gsz]|fast)");

  /// The names of the source files that each variable applies to.
  private enum Variable {
    CFLAGS(".*\\.c"),
    CXXFLAGS(".*\\.(C|cc|cpp|cxx|c\\+\\+)"),
    CPPFLAGS(".*\\.(c|C|cc|cpp|cxx|c\\+\\+)"),
    FFLAGS("(?i).*\\.f(\\d\\d)?");

    private final Pattern sourcePattern;

    Variable(String sourceRegex) {
      this.sourcePattern = Pattern.compile(sourceRegex);
    }
  }

  private UnoptimizedBuildDetector() {}

  /// Returns a warning if the variables from the user's settings left code unoptimized.
  ///
  /// @param log reads the build's log; called only if such a variable is set
  public static Optional<Message> findWarning(
      SourcePackage source, List<BuildToolWheel> tools, Supplier<String> log) {
    boolean usesMeson = tools.stream().anyMatch(tool -> tool.name().value().equals("meson"));
    SortedMap<String, String> corrections =
        findCorrections(source.environment(), usesMeson, new Lazy<>(log));
    return corrections.isEmpty()
        ? Optional.empty()
        : Optional.of(
            Message.of("the wheel was compiled without optimization, so it may be much slower")
                .withCause(
                    corrections.keySet().stream()
                            .map(name -> name + "=\"" + source.environment().get(name) + "\"")
                            .collect(Collectors.joining(" and "))
                        + " overrides the default optimization level")
                .withHints(
                    source.settingsHint(
                        "to optimize it", Map.of(PackageSettings.ENVIRONMENT.key(), corrections))));
  }

  /// Returns a better value for each variable that turned the optimizations off.
  static SortedMap<String, String> findCorrections(
      Map<String, String> environment, boolean usesMeson, Supplier<String> log) {
    SortedMap<String, String> corrections = new TreeMap<>();
    for (Variable variable : Variable.values()) {
      String value = environment.get(variable.name());
      if (value == null) {
        continue;
      }
      Optional<String> level = findLevel(split(value));
      if (level.equals(Optional.of(NO_OPTIMIZATION))) {
        if (usesMeson || hasCommandWithLevel(log.get(), variable, level)) {
          corrections.put(variable.name(), value.replaceAll("(?<!\\S)-O0(?!\\S)", "-O3"));
        }
      } else if (level.isEmpty()
          && variable != Variable.CPPFLAGS
          && hasCommandWithLevel(log.get(), variable, level)) {
        corrections.put(
            variable.name(), (BuildFixAdvisor.PYTHON_DEFAULT_CFLAGS + " " + value).strip());
      }
    }
    return corrections;
  }

  /// Leaves out the programs in a folder named `tmp`, with which builds only test the compiler.
  private static boolean hasCommandWithLevel(
      String log, Variable variable, Optional<String> level) {
    return CompilerCommands.findIn(log)
        .map(UnoptimizedBuildDetector::split)
        .filter(arguments -> arguments.contains("-c") && findLevel(arguments).equals(level))
        .flatMap(List::stream)
        .anyMatch(argument ->
            variable.sourcePattern.matcher(argument).matches() && !argument.matches(".+/tmp/.*"));
  }

  private static Optional<String> findLevel(List<String> arguments) {
    return arguments.reversed().stream().filter(LEVEL_PATTERN.asMatchPredicate()).findFirst();
  }

  private static List<String> split(String command) {
    return List.of(command.split("[\\s'\",]+", -1));
  }
}
