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

/// Chooses the uv that installs the user's own projects. That uv reads the user's settings, which
/// may have a `required-version`, or a key that the bundled uv does not know.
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

  /// Returns the bundled uv if it accepts the settings, or else the first uv on `PATH` that does.
  /// If every uv skips a setting, this warns as `uv sync` would, and prefers the user's own uv.
  ///
  /// @param skipHint says how to sync without installing the projects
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

  /// Runs a command of uv that reads the settings, and changes nothing.
  private ChildProcess.ProcessResult readSettings(Path program) {
    return EnvironmentInstaller.run(
        program, List.of("cache", "dir", "--color=never"), host.environment(), project, "");
  }

  private static boolean acceptsAll(ChildProcess.ProcessResult result) {
    return result.exitCode() == 0 && !UvRunner.reportsBadSettings(result);
  }

  /// Returns the start of uv's error. Omits the advice to update uv, because asaman bundles it.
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
            // The user may paste the hint into a shell.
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
