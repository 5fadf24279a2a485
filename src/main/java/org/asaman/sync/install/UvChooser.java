package org.asaman.sync.install;

import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.asaman.engine.buildenv.resolver.UvRunner;
import org.asaman.engine.event.ProgressListener;
import org.asaman.engine.host.process.ChildProcess;
import org.asaman.engine.host.process.ExecutableSearchPath;
import org.asaman.engine.toolchain.SharedBuildResources;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.problem.Message;
import org.asaman.formats.toml.TomlTableReader;

/// Chooses the uv executable that installs the user's local projects. asaman's bundled uv may
/// reject the user's uv settings, because of a `required-version` or an unsupported key.
///
/// @param settings uv's settings files, in order of precedence
record UvChooser(
    SharedBuildResources host,
    Path project,
    List<TomlTableReader> settings,
    ProgressListener listener) {
  private static final int MAX_COMPLAINT_LINES = 6;
  private static final Hint SETTING_HINT =
      Hint.of("correct the setting, or put a uv that knows it on PATH");

  /// Returns the bundled uv if it accepts all of the user's settings, or else the first uv on
  /// `PATH` that does. If none does, warns and returns a uv that merely ignores the unsupported
  /// settings, preferring one on `PATH`.
  ///
  /// @param skipHint a hint on how to sync without the local projects, shown if every uv fails
  Path choose(Hint skipHint) {
    if (settings.stream().allMatch(file -> file.keys().isEmpty())) {
      return host.uv();
    }
    ChildProcess.ProcessResult bundled = readSettings(host.uv());
    if (acceptsAll(bundled)) {
      return host.uv();
    }
    Map<Path, ChildProcess.ProcessResult> results = new LinkedHashMap<>();
    for (Path program : findOnPath()) {
      ChildProcess.ProcessResult result = readSettings(program);
      if (acceptsAll(result)) {
        listener.verbose("using " + program + " for your project, because of your uv settings");
        return program;
      }
      results.put(program, result);
    }
    results.put(host.uv(), bundled);
    Map.Entry<Path, ChildProcess.ProcessResult> tolerant =
        results.entrySet().stream()
            .filter(entry -> entry.getValue().exitCode() == 0)
            .findFirst()
            .orElseThrow(() -> noFittingUv(bundled, skipHint));
    listener.warn(
        Message.of("uv ignores some of your settings when it installs your project")
            .withOutput(complaint(tolerant.getValue()))
            .withHints(SETTING_HINT));
    return tolerant.getKey();
  }

  private List<Path> findOnPath() {
    return ExecutableSearchPath.of(host.environment())
        .candidates("uv")
        .filter(Path::isAbsolute)
        .filter(ExecutableSearchPath::isExecutableFile)
        .toList();
  }

  /// Runs `uv cache dir`, which has no side effects, to see whether this uv accepts the user's
  /// settings.
  private ChildProcess.ProcessResult readSettings(Path program) {
    return EnvironmentInstaller.run(
        program, List.of("cache", "dir", "--color=never"), host.environment(), project, "");
  }

  private static boolean acceptsAll(ChildProcess.ProcessResult result) {
    return result.exitCode() == 0 && !UvRunner.reportsBadSettings(result);
  }

  /// Returns the first lines of uv's error output. Removes uv's advice to update itself, which the
  /// user cannot follow for the uv that is bundled with asaman.
  private static List<String> complaint(ChildProcess.ProcessResult result) {
    return result
        .stderr()
        .lines()
        .map(line -> line.replaceFirst("(?:\\. Update `uv`|, expected one of).*", ""))
        .limit(MAX_COMPLAINT_LINES)
        .toList();
  }

  private AsamanException noFittingUv(ChildProcess.ProcessResult bundled, Hint skipHint) {
    Hint installHint =
        settings.stream()
            .filter(file -> file.isString("required-version"))
            .map(file -> file.string("required-version").replace(" ", ""))
            // Allow only harmless characters, because the user may paste this text into a shell.
            .filter(range -> range.matches("[\\w.*,<>=!~]+"))
            .map(range -> "uv" + range.replaceFirst("^(?=\\d)", "=="))
            .map(requirement ->
                Hint.of("put a uv that fits on PATH, as with `pipx install '" + requirement + "'`"))
            .findFirst()
            .orElse(SETTING_HINT);
    return AsamanException.badTool(
        "uv",
        Message.of("cannot install your project", installHint, skipHint)
            .withCause("neither asaman's uv nor one on PATH accepts your uv settings")
            .withOutput(complaint(bundled)));
  }
}
