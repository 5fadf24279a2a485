package org.asaman.engine.build.frontend;

import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.asaman.engine.source.crates.VendoredCrates;

/// Detects compiler flags such as `-march=native`, which tie a wheel to the CPU of the build
/// machine.
public final class MarchNativeDetector {
  private static final int MAX_LOG_CHARS = 16 << 20;

  private static final int MAX_LINE_LENGTH = 20_000;

  private static final Pattern NATIVE_FLAG_PATTERN =
      Pattern.compile("(?<![\\w-])(-m(?:arch|tune|cpu)=native|target-cpu=native)(?![\\w-])");

  /// Matches the name of a compiler in a command line.
  private static final Pattern COMPILER_PATTERN =
      Pattern.compile(
          "(?:^|[\\s/'\"`\\[])(?:gcc|g\\+\\+|cc|c\\+\\+|clang|clang\\+\\+|gfortran|rustc|[a-z0-9_]{1,20}-linux-(?:gnu|musl)[a-z0-9]{0,10}-(?:gcc|g\\+\\+))(?:-[0-9.]{1,8})?['\"]?,?\\s");

  /// Matches options such as `-c` and `-o`, which show that a log line is a compiler command. This
  /// rules out messages like `checking whether cc accepts -march=native`.
  private static final Pattern COMPILE_OPTION_PATTERN =
      Pattern.compile("[\\s'\"](?:-c|-o|--emit|--crate-name)(?=[\\s='\"])");

  private MarchNativeDetector() {}

  /// Returns a warning if the environment or a compiler command in the log has a flag such as
  /// `-march=native`.
  ///
  /// @param environment the variables that the user's settings pass to the build
  public static Optional<String> findWarning(String log, Map<String, String> environment) {
    return environment.entrySet().stream()
        .flatMap(variable ->
            findNativeFlag(variable.getValue())
                .map(flag -> flag + " in " + variable.getKey() + ", as its settings say")
                .stream())
        .findFirst()
        .or(() ->
            log.substring(0, Math.min(log.length(), MAX_LOG_CHARS))
                .lines()
                .flatMap(line -> findInCompilerCommand(line).stream())
                .findFirst())
        .map(MarchNativeDetector::formatWarning);
  }

  /// Returns a warning if the package's Cargo configuration sets `target-cpu=native`.
  public static Optional<String> findWarning(VendoredCrates crates) {
    return crates.targetsNativeCpu()
        ? Optional.of(formatWarning("target-cpu=native in its .cargo/config.toml"))
        : Optional.empty();
  }

  private static String formatWarning(String evidence) {
    return "it is compiled for the processor of this machine ("
        + evidence
        + "): it may crash on other machines";
  }

  private static Optional<String> findInCompilerCommand(String fullLine) {
    String line = fullLine.substring(0, Math.min(fullLine.length(), MAX_LINE_LENGTH));
    return findNativeFlag(line)
        .filter(_ ->
            COMPILER_PATTERN.matcher(line).find() && COMPILE_OPTION_PATTERN.matcher(line).find())
        .map(flag -> "its compiler is called with " + flag);
  }

  private static Optional<String> findNativeFlag(String text) {
    Matcher matcher = NATIVE_FLAG_PATTERN.matcher(text);
    return matcher.find() ? Optional.of(matcher.group(1)) : Optional.empty();
  }
}
