package org.asaman.formats.applock;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.requirements.Release;
import org.asaman.formats.requirements.RequirementLine;

/// Recognizes and reads `pylock.toml`, and supplies the pip or `uv pip` commands to suggest to the
/// user.
final class PipLockFileAdapter extends LockFileAdapter {
  PipLockFileAdapter() {
    super(
        "pylock.toml",
        /* signatureRegex= */ "(?m)^lock-version *= *[\"']",
        Precedence.PYLOCK,
        List.of(),
        "pip install -r",
        Set.of());
  }

  @Override
  public ParsedLockFile readLock(Path file) {
    return PylockToml.of(file, LockedPackageSelector.readToml(file));
  }

  @Override
  public List<Hint> updateLockHints(Path lock, String python) {
    return DependencyFileReader.isLock(lock)
        ? List.of(Hint.of("regenerate it with the tool that created it"))
        : new PipCompileCommand(lock).hintsToUpdate(python);
  }

  @Override
  public Hint lockFromGitHint(String purpose, Path lock, RequirementLine line, String url) {
    Set<String> extras = line.target().extras();
    String requirement =
        line.project().orElseThrow()
            + (extras.isEmpty() ? "" : "[" + String.join(",", extras) + "]")
            + " @ "
            + url;
    if (recognizesName(lock) || PipCompileOutputReader.read(lock).isCompiled()) {
      return Hint.snippet(
          purpose + ", declare this dependency and regenerate " + lock, List.of(requirement));
    }
    return Hint.snippet(
        purpose + ", replace " + line.origin() + " with",
        List.of(requirement + line.target().marker().map(marker -> " ; " + marker).orElse("")));
  }

  @Override
  public List<String> pipCommands(CommandSuggestionInputs inputs, String arguments) {
    // Pass --no-config, because a `no-binary` setting would make uv refuse to install wheels.
    return List.of(
        inputs.hasPip().getAsBoolean() ? "pip" + arguments : "uv pip" + arguments + " --no-config");
  }

  @Override
  public String environmentExpression(CommandSuggestionInputs inputs) {
    return "\"$VIRTUAL_ENV\"";
  }

  @Override
  public boolean recognizesName(Path file) {
    return String.valueOf(file.getFileName()).matches("pylock(\\.[^.]+)?\\.toml");
  }

  @Override
  public Hint lockOlderHint(Path lock, List<Release> older, Duration cooldown) {
    return new PipCompileCommand(lock)
        .hintToLimit("to lock older releases", older.stream().map(LockFileAdapter::atMost).toList())
        .orElseGet(() -> super.lockOlderHint(lock, older, cooldown));
  }
}
