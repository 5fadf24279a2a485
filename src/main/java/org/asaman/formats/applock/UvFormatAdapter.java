package org.asaman.formats.applock;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.asaman.formats.project.InlineScript;
import org.asaman.formats.requirements.ShellTokenizer;
import org.asaman.formats.toml.TomlTableReader;

/// The files and commands of uv.
final class UvFormatAdapter implements FormatAdapter {
  private static final Pattern SIGNATURE = Pattern.compile("(?m)^version *= *\\d+$");

  @Override
  public String lockName() {
    return "uv.lock";
  }

  @Override
  public Pattern lockSignature() {
    return SIGNATURE;
  }

  @Override
  public LockContents readLock(Path file) {
    return UvLock.of(LockSelector.readToml(file));
  }

  @Override
  public List<String> settingsFiles() {
    return List.of("uv.toml");
  }

  @Override
  public String installCommand() {
    return "uv sync";
  }

  @Override
  public List<String> pipCommands(ShellContext shell, String arguments) {
    String venv = environmentExpression(shell);
    // Ignore uv's settings, because `no-binary` would reject the wheels.
    String pipCommand = "uv pip" + arguments + " --no-config --python " + venv;
    return Files.exists(venvPath(shell))
        ? List.of(pipCommand)
        : List.of("uv venv --python " + shell.pythonVersion().get() + " " + venv, pipCommand);
  }

  @Override
  public String environmentExpression(ShellContext shell) {
    return ShellTokenizer.quote(venvPath(shell));
  }

  @Override
  public String updateCommand() {
    return installCommand() + " --inexact";
  }

  @Override
  public boolean recognizesName(Path file) {
    String name = String.valueOf(file.getFileName());
    return name.equals(lockName())
        || name.endsWith(".py.lock")
        || InlineScript.readForLock(file).isPresent();
  }

  @Override
  public Precedence precedence() {
    return Precedence.BEFORE_PYLOCK;
  }

  @Override
  public boolean isLockIgnoredByBuilds() {
    return true;
  }

  @Override
  public ToolDeclarations declarations(TomlTableReader pyproject) {
    return new UvDeclarations(pyproject);
  }

  private static Path venvPath(ShellContext shell) {
    return shell
        .project()
        .resolve(shell.environment().getOrDefault("UV_PROJECT_ENVIRONMENT", ".venv"));
  }

  private record UvDeclarations(TomlTableReader pyproject) implements ToolDeclarations {

    @Override
    public boolean hasOverrides() {
      return Stream.of("override-dependencies", "exclude-dependencies")
          .anyMatch(pyproject.tableAt("tool.uv")::has);
    }
  }
}
