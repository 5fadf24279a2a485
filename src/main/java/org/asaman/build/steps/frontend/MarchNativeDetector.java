package org.asaman.build.steps.frontend;

import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.asaman.build.source.crates.VendoredCrates;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.problem.Message;

/// Detects compiler flags such as `-march=native`, which tie a wheel to the CPU of the build
/// machine.
public final class MarchNativeDetector {

  private static final Pattern NATIVE_FLAG_PATTERN =
      Pattern.compile("(?<![\\w-])(-m(?:arch|tune|cpu)=native|target-cpu=native)(?![\\w-])");

  private static final Hint PATCH_HINT =
      Hint.of("use the wheel only on this machine, or remove that flag from the package's build");

  private static final Hint SETTING_HINT = Hint.of("to get a portable wheel, remove that flag");

  private MarchNativeDetector() {}

  /// Returns a warning if the environment or a compiler command in the log has a flag such as
  /// `-march=native`.
  ///
  /// @param environment the variables that the user's settings pass to the build
  public static Optional<RecordedBuildWarning> findWarning(
      String log, Map<String, String> environment) {
    for (Map.Entry<String, String> variable : environment.entrySet()) {
      Optional<String> flag = findNativeFlag(variable.getValue());
      if (flag.isPresent()) {
        String setting = flag.get() + " in " + variable.getKey();
        return Optional.of(
            createWarning(
                setting + ", as its settings say",
                "its build settings have " + setting,
                SETTING_HINT));
      }
    }
    return CompilerCommands.findIn(log)
        .flatMap(line -> findNativeFlag(line).stream())
        .map(flag -> "its compiler is called with " + flag)
        .map(cause -> createWarning(cause, cause, PATCH_HINT))
        .findFirst();
  }

  /// Returns a warning if the package's Cargo configuration sets `target-cpu=native`.
  public static Optional<RecordedBuildWarning> findWarning(VendoredCrates crates) {
    return crates.targetsNativeCpu()
        ? Optional.of(
            createWarning(
                "target-cpu=native in its .cargo/config.toml",
                "its .cargo/config.toml sets target-cpu=native",
                PATCH_HINT))
        : Optional.empty();
  }

  private static RecordedBuildWarning createWarning(String evidence, String cause, Hint hint) {
    return new RecordedBuildWarning(
        "it is compiled for the processor of this machine ("
            + evidence
            + "): it may crash on other machines",
        Message.of("the wheel is compiled for this machine's CPU, and may crash on others", hint)
            .withCause(cause));
  }

  private static Optional<String> findNativeFlag(String text) {
    Matcher matcher = NATIVE_FLAG_PATTERN.matcher(text);
    return matcher.find() ? Optional.of(matcher.group(1)) : Optional.empty();
  }
}
