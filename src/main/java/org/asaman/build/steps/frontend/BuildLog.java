package org.asaman.build.steps.frontend;

import java.util.ArrayList;
import java.util.List;
import java.util.OptionalInt;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.asaman.formats.archive.ArchiveMemberPaths;
import org.asaman.formats.wheel.MachineCode;
import org.asaman.formats.wheel.WheelContents;

/// The lines of a build's log, without terminal escape sequences, and the first real error among
/// them.
///
/// A real error is one that stopped the build. This excludes errors in probes (small programs that
/// test the compiler), and errors after which the build went on to its next step.
///
/// @param firstError the index of the first real error of a compiler or another tool
/// @param stepStart the index at which the step with that error begins; 0 without an error
record BuildLog(List<String> lines, OptionalInt firstError, int stepStart) {
  private static final int MAX_EXCERPT_LINES = 12;
  private static final int CLOSING_LINES = 2;
  private static final int MAX_LOG_CHARS = 16 << 20;
  private static final int MAX_LINES = 200_000;
  private static final int MAX_LINE_LENGTH = 1000;
  private static final String CARGO_PROGRESS_PREFIX = "    Building [";
  private static final Pattern ESCAPE_PATTERN = Pattern.compile("\u001b\\[[0-9;?]*+[ -/]*+[@-~]");

  /// Matches a traceback frame in one of asaman's own scripts. Such frames do not help to explain a
  /// failure.
  private static final Pattern RUNNER_FRAME_PATTERN =
      Pattern.compile(
          "(?m)^  File \"\\S{1,200}pip-wheel-build/[^/\n]{1,200}/(?:runner|variant|hooks)\\.py\".*+\n(?:    .*+\n){0,2}");

  /// Matches a compiler's complaint about the code itself, as opposed to a missing file.
  private static final Pattern CODE_ERROR_PATTERN = Pattern.compile(":\\d++:\\d++: error: ");

  /// Matches an error of a C or Fortran compiler, of mypyc, of Cython or of rustc.
  private static final Pattern COMPILER_ERROR_PATTERN =
      Pattern.compile(
          "[^\\s:]++:\\d++:(?:\\d++:)? (?:fatal )?error: |\\S{1,300}\\.(?:pyx|pxd|pxi):\\d++:\\d++: (?!warning|note)|error\\[E\\d++\\]: ");

  /// Matches setuptools' line `building 'pkg.mod' extension`, and captures `mod`.
  private static final Pattern EXTENSION_PATTERN =
      Pattern.compile("building '(?:\\w++\\.)*+(\\w++)' extension");

  private static final Pattern SKIPPED_PATTERN =
      Pattern.compile("(?i)\\bfailed\\b|could not be (?:compiled|built)");
  private static final int MAX_SKIPPED_ERROR_LINES = 3;

  private static final Pattern GIT_PATTERN = Pattern.compile("\\bgit\\b");

  private static final Pattern TOOL_ERROR_PATTERN =
      Pattern.compile(
          String.join(
              "|",
              // GCC, Clang, the assembler, SWIG, Bison and Meson
              "\\s*+\\S++(?<=:) (?:fatal |internal compiler )?(?:error|Error|ERROR)(?: TS\\d++)?:",
              // The linker
              "(?:\\S++ ){1,3}(?:undefined reference to|multiple definition of|cannot find -l|relocation \\S++ against)",
              "\\S{0,200}\\bld(?:\\.\\w++)?: (?!warning|.*in function)",
              // Cython, Go and protoc
              "\\S{1,300}\\.(?:pyx|pxd|pxi|py|go|proto):\\d++:\\d++: (?!warning|note)",
              "go: (?!downloading|finding|extracting|found|warning)",
              // rustc and Cargo
              "\\s*+error(?:\\[E\\d++\\])?: (?!\\[Errno|[Cc]ommand |subprocess|`?cargo )",
              // gfortran, CMake, Meson, make, npm, Yarn, Maven and shells
              "(?:Fatal )?Error: |CMake Error|ERROR: |ninja: error|npm (?:ERR!|error)|error (?:An|Error)|\\[ERROR\\]",
              "(?:g?make(?:\\[\\d++\\])?|\\S{0,200}akefile:\\d++): (?:\\*\\*\\* (?!Waiting)|\\S++ (?:No such file|Command not found))",
              "\\S++ (?:line \\d++: |\\d++: )\\S++ (?:command )?not found"));

  private static final Pattern EXCEPTION_PATTERN =
      Pattern.compile("[\\w.]{0,100}(?:Error|Exception)(?:: |$)");

  /// Matches the final message that Python prints when a subprocess has failed.
  private static final Pattern FAILED_COMMAND_PATTERN =
      Pattern.compile(
          "CalledProcessError|CompileError|LinkError|non-zero exit|exit (?:code|status)|(?i:\\bfail(?:ed|ure))|Error \\d");

  private static final Pattern NEXT_STEP_PATTERN =
      Pattern.compile(
          "running \\w++$|building '|checking |config\\.status: |-- (?:Configuring|Generating) done|Build targets in project");
  private static final Pattern PROBE_PATTERN =
      Pattern.compile(
          "conftest|_configtest|CMakeTmp|CMakeScratch|TryCompile|meson-private|(?:^|/)(?:tmp\\w{8}|flagcheck|(?:\\w{1,30}_)?probe\\w{0,30})\\.(?:c|cc|cpp|cxx)\\b");
  private static final Pattern WARNING_PATTERN =
      Pattern.compile(
          "(?i)\\bwarning\\b[:\\[ ]|Warning: |npm warn|: In (?:member )?function|^In file included");
  private static final Pattern SOURCE_FILE_PATTERN =
      Pattern.compile("-c',? '([^']{1,300}\\.(?:c|cc|cpp|cxx))'");

  static BuildLog parse(String text) {
    String tail =
        RUNNER_FRAME_PATTERN
            .matcher(text.substring(Math.max(0, text.length() - MAX_LOG_CHARS)))
            .replaceAll("");
    List<String> lines =
        tail.lines()
            .skip(Math.max(0, tail.lines().count() - MAX_LINES))
            .map(line -> line.substring(0, Math.min(line.length(), MAX_LINE_LENGTH)))
            .map(line -> ESCAPE_PATTERN.matcher(line).replaceAll("").stripTrailing())
            .filter(line -> !line.isEmpty() && !line.startsWith(CARGO_PROGRESS_PREFIX))
            .toList();
    List<String> closingLines =
        lines.subList(Math.max(0, lines.size() - CLOSING_LINES), lines.size());
    boolean hasFailedCommand = closingLines.stream().anyMatch(FAILED_COMMAND_PATTERN.asPredicate());
    int stepEnd = lines.size();
    for (int start = lines.size() - 1; start >= 0; start--) {
      if (start == 0 || NEXT_STEP_PATTERN.matcher(lines.get(start)).lookingAt()) {
        OptionalInt error = findError(lines, start, stepEnd, hasFailedCommand, closingLines);
        if (error.isPresent()) {
          return new BuildLog(lines, error, start);
        }
        // Search the previous step only if this one builds an extension. Extensions are built
        // concurrently, so one may start after another has failed.
        if (!hasFailedCommand || !lines.get(start).startsWith("building '")) {
          break;
        }
        stepEnd = start;
      }
    }
    return new BuildLog(lines, OptionalInt.empty(), 0);
  }

  private static OptionalInt findError(
      List<String> lines, int start, int end, boolean hasFailedCommand, List<String> closingLines) {
    List<Integer> errors =
        IntStream.range(start, end)
            .filter(
                i -> isToolError(lines.get(i)) || (hasFailedCommand && endsToolTraceback(lines, i)))
            .filter(i ->
                !PROBE_PATTERN.matcher(lines.get(i)).find()
                    && !lines.get(i).endsWith(" git: not found"))
            .boxed()
            .toList();
    // If the failed command names its source file, prefer errors after the log first mentions that
    // file. Earlier errors are probably in other files, and did not stop the build.
    int fileStart =
        closingLines.stream()
            .flatMap(line -> SOURCE_FILE_PATTERN.matcher(line).results())
            .flatMap(match ->
                IntStream.range(start, end)
                    .filter(i -> lines.get(i).contains(match.group(1)))
                    .boxed())
            .findFirst()
            .orElse(start);
    return Stream.concat(errors.stream().filter(i -> i >= fileStart), errors.stream())
        .mapToInt(i -> i)
        .findFirst();
  }

  /// If a successful build skipped an extension module, returns the log lines of the error.
  /// Otherwise returns an empty list.
  ///
  /// Many builds compile test programs that are expected to fail. So an error is returned only if
  /// the wheel lacks a module that the build started to compile, or has no machine code at all.
  List<String> findSkippedExtensionError(WheelContents wheel) {
    Set<String> modules =
        wheel.files().keySet().stream()
            .filter(MachineCode::isExtensionModule)
            .map(path -> ArchiveMemberPaths.fileName(path).split("\\.", 2)[0])
            .collect(Collectors.toSet());
    OptionalInt lostModule =
        findLine(
            0,
            line -> {
              Matcher matcher = EXTENSION_PATTERN.matcher(line);
              return matcher.matches() && !modules.contains(matcher.group(1));
            });
    OptionalInt error;
    if (lostModule.isPresent()) {
      // A missing compiler prints no error itself, so fall back to the build tool's message.
      error = findLine(lostModule.getAsInt(), BuildLog::isToolError);
      if (error.isEmpty() && modules.isEmpty()) {
        error = findLine(lostModule.getAsInt(), SKIPPED_PATTERN.asPredicate());
      }
    } else {
      error =
          wheel.hasMachineCode()
              ? OptionalInt.empty()
              : findLine(0, line -> COMPILER_ERROR_PATTERN.matcher(line).lookingAt());
    }
    return error.stream()
        .flatMap(start ->
            IntStream.range(start, Math.min(lines.size(), start + MAX_SKIPPED_ERROR_LINES))
                .takeWhile(i -> i == start || lines.get(i).startsWith(" ")))
        .mapToObj(lines::get)
        .toList();
  }

  /// Returns the index of the first line from `start` on that matches `filter`. Skips lines about
  /// probes (test programs for the compiler).
  private OptionalInt findLine(int start, Predicate<String> filter) {
    return IntStream.range(start, lines.size())
        .filter(i -> filter.test(lines.get(i)) && !PROBE_PATTERN.matcher(lines.get(i)).find())
        .findFirst();
  }

  private static boolean isToolError(String line) {
    return TOOL_ERROR_PATTERN.matcher(line).lookingAt();
  }

  /// Whether this line ends the traceback of a Python program that the build ran. Returns false if
  /// a chained exception follows, because the program then caught this one.
  private static boolean endsToolTraceback(List<String> lines, int index) {
    return index > 0
        && index + CLOSING_LINES < lines.size()
        && lines.get(index - 1).startsWith(" ")
        && EXCEPTION_PATTERN.matcher(lines.get(index)).lookingAt()
        && !lines.get(index + 1).matches("(During handling of the above|The above exception).*");
  }

  /// Whether a line belongs to a step or a probe that ended before the real error.
  boolean isBeforeFailedStep(int index) {
    return firstError.isPresent() && index < stepStart;
  }

  /// Whether a line is an error that came before the real error, and so did not stop the build. If
  /// the real error is a compile error, this includes any earlier line that mentions git: many
  /// builds ask git for a version, and continue if that fails.
  boolean isIgnorableError(int index) {
    if (firstError.isEmpty() || index >= firstError.getAsInt()) {
      return false;
    }
    return isToolError(lines.get(index))
        || (GIT_PATTERN.matcher(lines.get(index)).find()
            && CODE_ERROR_PATTERN.matcher(lines.get(firstError.getAsInt())).find());
  }

  /// Returns the log lines to show to the user: the first real error with its details, and the last
  /// line. If there is no real error, returns the end of the log, or the lines starting at `cause`
  /// if those come earlier.
  ///
  /// @param cause the index of the line that the diagnosis is based on
  List<String> excerpt(OptionalInt cause) {
    if (firstError.isEmpty()) {
      int start =
          Math.max(0, Math.min(cause.orElse(lines.size()), lines.size() - MAX_EXCERPT_LINES));
      return lines.subList(start, Math.min(lines.size(), start + MAX_EXCERPT_LINES));
    }
    int error = firstError.getAsInt();
    TreeSet<Integer> shown = new TreeSet<>(List.of(error, lines.size() - 1));
    cause.ifPresent(shown::add);
    // Cython, gfortran and Python print the source before their message.
    if (lines.get(error).matches("\\S+\\.(pyx|pxd|pxi|py):\\d.*|(Fatal )?Error: .*")
        || EXCEPTION_PATTERN.matcher(lines.get(error)).lookingAt()) {
      IntStream.range(Math.max(0, error - 3), error).forEach(shown::add);
    }
    for (int i = error + 1;
        i < lines.size()
            && shown.size() < MAX_EXCERPT_LINES - CLOSING_LINES
            && !endsDetails(lines.get(i));
        i++) {
      shown.add(i);
    }
    // An error in the last lines may be only a summary. Also show the lines before it, where an
    // unrecognized tool may have printed the cause.
    for (int i = error - 1;
        error >= lines.size() - CLOSING_LINES
            && i >= stepStart
            && shown.size() < MAX_EXCERPT_LINES
            && isContext(i);
        i--) {
      shown.add(i);
    }
    List<String> excerpt = new ArrayList<>();
    for (int index : shown) {
      if (index > shown.first() && !shown.contains(index - 1)) {
        excerpt.add("...");
      }
      excerpt.add(lines.get(index));
    }
    return excerpt;
  }

  private boolean isContext(int index) {
    String line = lines.get(index);
    return !isIgnorableError(index)
        && !WARNING_PATTERN.matcher(line).find()
        && !line.matches(" *+\\d*+ *+\\|.*");
  }

  private static boolean endsDetails(String line) {
    return line.startsWith("Traceback (most recent") || WARNING_PATTERN.matcher(line).find();
  }
}
