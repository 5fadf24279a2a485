package org.asaman.rebuild.reproducibility;

import java.util.List;
import java.util.stream.Collectors;
import org.asaman.formats.buildrecord.BuildRecord;
import org.asaman.formats.problem.Hint;
import org.asaman.gate.facts.ArchiveDifference;
import org.asaman.gate.facts.ArchiveDifference.Kind;

/// Formats the messages that explain why a wheel is not reproducible and how to fix the build.
public final class NondeterminismFindingFormatter {
  private static final String BUILD_RECORD_FILE = "the wheel's " + BuildRecord.SUFFIX + " file";

  private NondeterminismFindingFormatter() {}

  /// Describes the build inputs that differ between two builds. If the inputs are equal, describes
  /// the first difference between the wheels instead.
  public static String formatDetail(NondeterminismFinding finding) {
    ArchiveDifference firstDifference = finding.differences().getFirst();
    String location =
        firstDifference.member().isEmpty()
            ? firstDifference.place()
            : firstDifference.member() + ", " + firstDifference.place();
    return finding.inputDifferences().isEmpty()
        ? formatValuePair(location, firstDifference.left(), firstDifference.right())
        : finding.inputDifferences().stream()
            .map(input -> formatValuePair(input.what(), input.left(), input.right()))
            .collect(Collectors.joining("; "));
  }

  private static String formatValuePair(String label, String left, String right) {
    String leftText = left.isEmpty() ? "nothing" : left;
    String rightText = right.isEmpty() ? "nothing" : right;
    return label + ": " + leftText + " in one build, " + rightText + " in the other";
  }

  /// Returns a one-line hint that tells the package maintainer how to fix the finding's cause.
  public static Hint formatHint(NondeterminismFinding finding) {
    boolean affectsMachineCode =
        finding.differences().stream().anyMatch(difference -> difference.kind() == Kind.ELF);
    boolean affectsFileModes =
        finding.differences().stream().anyMatch(difference -> difference.place().equals("modes"));
    return switch (finding.cause()) {
      case TIME ->
          Hint.of("use `SOURCE_DATE_EPOCH` instead of the clock or file times, or omit the time");
      case PATH ->
          affectsMachineCode
              ? Hint.snippet(
                  "to keep build paths out of machine code, add to the `Extension` in setup.py",
                  List.of(
                      "extra_compile_args=[f\"-ffile-prefix-map={os.getcwd()}=.\"],"
                          + "  # needs `import os`"))
              : Hint.of("write paths relative to the project's root");
      case HOME ->
          Hint.of("keep the home directory out of the wheel, and read no settings from it");
      case USER -> Hint.of("keep the user name out of the wheel");
      case HOSTNAME -> Hint.of("keep the host name out of the wheel");
      case UMASK ->
          affectsFileModes
              ? Hint.of(
                  "to keep local permissions out, use `asaman.backend` or a fresh clone"
                      + " under `umask 022`")
              : Hint.of("set file permissions explicitly instead of relying on the umask");
      case LOCALE ->
          Hint.of("pass `encoding='utf-8'` to `open()`, and do not sort or format by locale");
      case TIMEZONE -> Hint.of("format times in UTC, such as with `time.gmtime`");
      case HASH_SEED -> Hint.of("sort sets before writing them, such as with `sorted()`");
      case FILE_ORDER -> Hint.of("sort the results of `os.listdir`, `os.scandir` and `glob`");
      case CPU_COUNT -> Hint.of("do not split output by the number of processors");
      case JOBS -> Hint.of("sort the results of parallel jobs before you write them");
      case ENVIRONMENT ->
          Hint.of(
              "read only environment variables that you document, and keep them out of the wheel");
      case KERNEL -> Hint.of("use `sysconfig.get_platform()` instead of `platform.release()`");
      case RANDOMNESS ->
          affectsMachineCode
              ? Hint.of("compile in a directory with a fixed name, and use no random numbers")
              : Hint.of(
                  "keep random numbers, process IDs and names of temporary files out of the wheel");
      case MACHINE -> Hint.of("run `asaman stress` without `--remote` to find the cause");
      case INTERPRETER -> Hint.of("use the Python listed in " + BUILD_RECORD_FILE);
      case TOOLCHAIN -> Hint.of("use the compiler, linker and libc listed in " + BUILD_RECORD_FILE);
      case SYSTEM_PACKAGE -> Hint.of("install the system packages listed in " + BUILD_RECORD_FILE);
      case BUILD_REQUIREMENT -> Hint.of("lock your build dependencies with `asaman lock`");
      case SOURCE -> Hint.of("build with the sdist and settings listed in " + BUILD_RECORD_FILE);
    };
  }
}
