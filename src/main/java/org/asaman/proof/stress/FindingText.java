package org.asaman.proof.stress;

import java.util.stream.Collectors;
import org.asaman.proof.model.Difference;
import org.asaman.proof.model.Difference.Kind;

/// Words what a wheel depends on.
public final class FindingText {
  private FindingText() {}

  /// The inputs that are others, or the first place that differs, and what stands there.
  public static String detail(StressFinding finding) {
    Difference first = finding.differences().getFirst();
    String place = first.member().isEmpty() ? first.place() : first.member() + ", " + first.place();
    return finding.inputs().isEmpty()
        ? became(place, first.left(), first.right())
        : finding.inputs().stream()
            .map(input -> became(input.what(), input.left(), input.right()))
            .collect(Collectors.joining("; "));
  }

  private static String became(String what, String left, String right) {
    String before = left.isEmpty() ? "nothing" : left;
    String after = right.isEmpty() ? "nothing" : right;
    return what + ": " + before + " in one build, " + after + " in the other";
  }

  /// What a maintainer can do about it, in one line.
  public static String hint(StressFinding finding) {
    boolean machineCode = finding.differences().stream().anyMatch(d -> d.kind() == Kind.ELF);
    boolean modes = finding.differences().stream().anyMatch(d -> d.place().equals("modes"));
    return switch (finding.influence()) {
      case TIME ->
          "take the time from SOURCE_DATE_EPOCH instead of the clock or of files, or leave it out";
      case PATH ->
          machineCode
              ? "compile with extra_compile_args=[f\"-ffile-prefix-map={os.getcwd()}=.\"], so that no"
                  + " folder of the build gets into machine code"
              : "write paths relative to the project's root";
      case HOME -> "keep the home folder out of the wheel, and read no settings from it";
      case USER -> "keep the user name out of the wheel";
      case HOSTNAME -> "keep the host name out of the wheel";
      case UMASK ->
          modes
              ? "the build backend copies permissions from your disk: use asaman.backend, or build a"
                  + " fresh checkout under umask 022"
              : "set the modes of files instead of taking them from the umask";
      case LOCALE -> "pass encoding='utf-8' to open(), and do not sort or format by locale";
      case TIMEZONE -> "format times in UTC, such as with time.gmtime";
      case HASH_SEED -> "sort sets before writing them, such as with sorted()";
      case FILE_ORDER -> "sort what os.listdir, os.scandir and glob give";
      case CPU_COUNT -> "do not split output by the number of processors";
      case JOBS -> "sort the results of parallel jobs before you write them";
      case ENVIRONMENT ->
          "read only environment variables that you document, and keep them out of the wheel";
      case KERNEL -> "use sysconfig.get_platform() instead of platform.release()";
      case RANDOMNESS ->
          machineCode
              ? "compile in a folder with a fixed name, and use no random numbers"
              : "keep random numbers, process IDs and names of temporary files out of the wheel";
      case MACHINE -> "run asaman stress without --remote to find the cause";
      case INTERPRETER -> "use the Python that the build record names";
      case TOOLCHAIN -> "use the compiler, linker and libc that the build record names";
      case SYSTEM_PACKAGE -> "install the system packages that the build record names";
      case BUILD_REQUIREMENT -> "pin your build tools with asaman lock";
      case SOURCE ->
          "build from the source distribution that the build record names, with its settings";
    };
  }
}
