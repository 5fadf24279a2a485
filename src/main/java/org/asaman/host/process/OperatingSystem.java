package org.asaman.host.process;

import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.asaman.formats.archive.FileNameNormalizer;
import org.asaman.formats.problem.ExceptionTranslator;

/// The host operating system and its conventions. Any Unix other than macOS counts as Linux.
///
/// The constant names appear in stored data, so do not rename them.
public enum OperatingSystem {
  LINUX("Linux"),
  MACOS("macOS"),
  WINDOWS("Windows");

  /// The environment variables that Windows programs need, for example to use the network or
  /// identify the processor.
  private static final Pattern ESSENTIAL_WINDOWS_VARIABLES =
      Pattern.compile(
          "(?i)SYSTEM(ROOT|DRIVE)|WINDIR|COMSPEC|PATHEXT|PROCESSOR_\\w+|NUMBER_OF_PROCESSORS|TE?MP");

  private final String displayName;

  OperatingSystem(String displayName) {
    this.displayName = displayName;
  }

  public static OperatingSystem current() {
    String osName = System.getProperty("os.name", "").toLowerCase(Locale.ROOT);
    return osName.startsWith("windows") ? WINDOWS : osName.startsWith("mac") ? MACOS : LINUX;
  }

  public static boolean isWindows() {
    return current() == WINDOWS;
  }

  /// Converts variable names to upper case on Windows, where they are case-insensitive (`Path` is
  /// `PATH`).
  public Map<String, String> normalizeEnvironment(Map<String, String> environment) {
    return this == WINDOWS
        ? environment.entrySet().stream()
            .collect(
                Collectors.toMap(
                    variable -> variable.getKey().toUpperCase(Locale.ROOT),
                    Map.Entry::getValue,
                    (first, _) -> first))
        : environment;
  }

  /// Returns a process builder whose environment has only `variables`, plus those that every
  /// Windows program needs.
  public ProcessBuilder newProcessBuilder(List<String> command, Map<String, String> variables) {
    ProcessBuilder builder = new ProcessBuilder(command);
    builder
        .environment()
        .keySet()
        .removeIf(inheritedName ->
            this != WINDOWS
                || !ESSENTIAL_WINDOWS_VARIABLES.matcher(inheritedName).matches()
                || variables.containsKey(inheritedName.toUpperCase(Locale.ROOT)));
    builder.environment().putAll(variables);
    if (this == WINDOWS) {
      // Stop batch files, such as pyenv shims, from looking for executables in the current
      // directory.
      builder.environment().put("NoDefaultCurrentDirectoryInExePath", "1");
    }
    return builder;
  }

  /// Returns the user's home folder, from the same variable that Python uses.
  public Optional<Path> home(Map<String, String> environment) {
    return folderFromVariable(environment, this == WINDOWS ? "USERPROFILE" : "HOME");
  }

  /// Returns the user's cache folder, such as `~/.cache`.
  public Optional<Path> cacheHome(Map<String, String> environment) {
    return xdgFolder(environment, "XDG_CACHE_HOME", ".cache", "Library/Caches");
  }

  /// Returns the user's application data folder, such as `~/.local/share`.
  public Optional<Path> dataHome(Map<String, String> environment) {
    return xdgFolder(environment, "XDG_DATA_HOME", ".local/share", "Library/Application Support");
  }

  private Optional<Path> xdgFolder(
      Map<String, String> environment, String variable, String linuxDefault, String macosDefault) {
    return folderFromVariable(environment, variable)
        .or(() ->
            switch (this) {
              case LINUX -> home(environment).map(home -> home.resolve(linuxDefault));
              case MACOS -> home(environment).map(home -> home.resolve(macosDefault));
              case WINDOWS -> folderFromVariable(environment, "LOCALAPPDATA");
            });
  }

  /// Returns the path in an environment variable. A relative path is ignored, as in the XDG
  /// specification.
  public static Optional<Path> folderFromVariable(
      Map<String, String> environment, String variable) {
    return ExceptionTranslator.tryParse(() -> Path.of(environment.getOrDefault(variable, "")))
        .filter(Path::isAbsolute);
  }

  /// Returns the name of the folder that holds a virtual environment's executables.
  public String scriptsFolder() {
    return this == WINDOWS ? "Scripts" : "bin";
  }

  /// Returns the path of an executable relative to its virtual environment, such as `bin/pip`.
  public String scriptPath(String command) {
    return scriptsFolder() + "/" + command + (this == WINDOWS ? ".exe" : "");
  }

  /// Returns true if this OS allows a regular file to have this name.
  public boolean isValidFileName(String fileName) {
    return this != WINDOWS || !FileNameNormalizer.isReservedOnWindows(fileName);
  }

  @Override
  public String toString() {
    return displayName;
  }
}
