package org.asaman.formats.applock;

import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;

/// The files and commands of pip and `uv pip`.
final class PipFormatAdapter implements FormatAdapter {
  private static final Pattern SIGNATURE = Pattern.compile("(?m)^lock-version *= *[\"']");

  @Override
  public String lockName() {
    return "pylock.toml";
  }

  @Override
  public Pattern lockSignature() {
    return SIGNATURE;
  }

  @Override
  public LockContents readLock(Path file) {
    return Pylock.of(file, LockSelector.readToml(file));
  }

  @Override
  public List<String> settingsFiles() {
    return List.of();
  }

  @Override
  public String installCommand() {
    return "pip install -r";
  }

  @Override
  public List<String> pipCommands(ShellContext shell, String arguments) {
    // Ignore uv's settings, because `no-binary` would reject the wheels.
    return List.of(
        shell.hasPip().getAsBoolean() ? "pip" + arguments : "uv pip" + arguments + " --no-config");
  }

  @Override
  public String environmentExpression(ShellContext shell) {
    return "\"$VIRTUAL_ENV\"";
  }

  @Override
  public boolean recognizesName(Path file) {
    return String.valueOf(file.getFileName()).matches("pylock(\\.[^.]+)?\\.toml");
  }

  @Override
  public Precedence precedence() {
    return Precedence.PYLOCK;
  }
}
