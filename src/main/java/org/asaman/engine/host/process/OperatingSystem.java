package org.asaman.engine.host.process;

import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.asaman.formats.archive.FileNameNormalizer;
import org.asaman.formats.problem.ExceptionTranslator;

/// The kind of system that this program runs on, with its conventions; any other Unix counts as
/// Linux.
public enum OperatingSystem {
  LINUX("Linux"),
  MACOS("macOS"),
  WINDOWS("Windows");

  /// Without these, programs on Windows find neither the network nor the processor's name.
  private static final Pattern ESSENTIAL =
      Pattern.compile(
          "(?i)SYSTEM(ROOT|DRIVE)|WINDIR|COMSPEC|PATHEXT|PROCESSOR_\\w+|NUMBER_OF_PROCESSORS|TE?MP");

  private final String name;

  OperatingSystem(String name) {
    this.name = name;
  }

  public static OperatingSystem current() {
    String told = System.getProperty("os.name", "").toLowerCase(Locale.ROOT);
    return told.startsWith("windows") ? WINDOWS : told.startsWith("mac") ? MACOS : LINUX;
  }

  public static boolean isWindows() {
    return current() == WINDOWS;
  }

  /// Windows does not tell `Path` from `PATH`; here all names are capitals then.
  public Map<String, String> variables(Map<String, String> given) {
    return this == WINDOWS
        ? given.entrySet().stream()
            .collect(
                Collectors.toMap(
                    variable -> variable.getKey().toUpperCase(Locale.ROOT),
                    Map.Entry::getValue,
                    (first, _) -> first))
        : given;
  }

  /// A process with only these variables, and those that every program of the system needs.
  public ProcessBuilder process(List<String> command, Map<String, String> variables) {
    ProcessBuilder builder = new ProcessBuilder(command);
    builder
        .environment()
        .keySet()
        .removeIf(own ->
            this != WINDOWS
                || !ESSENTIAL.matcher(own).matches()
                || variables.containsKey(own.toUpperCase(Locale.ROOT)));
    builder.environment().putAll(variables);
    if (this == WINDOWS) {
      // Or a batch file, such as a shim of pyenv, would run the programs of the current folder.
      builder.environment().put("NoDefaultCurrentDirectoryInExePath", "1");
    }
    return builder;
  }

  /// The user's home folder, as Python finds it.
  public Optional<Path> home(Map<String, String> environment) {
    return folder(environment, this == WINDOWS ? "USERPROFILE" : "HOME");
  }

  /// Where programs keep what they can make again.
  public Optional<Path> caches(Map<String, String> environment) {
    return usual(environment, "XDG_CACHE_HOME", ".cache", "Library/Caches");
  }

  /// Where programs keep the user's data.
  public Optional<Path> data(Map<String, String> environment) {
    return usual(environment, "XDG_DATA_HOME", ".local/share", "Library/Application Support");
  }

  private Optional<Path> usual(
      Map<String, String> environment, String variable, String onLinux, String onMacos) {
    return folder(environment, variable)
        .or(() ->
            switch (this) {
              case LINUX -> home(environment).map(home -> home.resolve(onLinux));
              case MACOS -> home(environment).map(home -> home.resolve(onMacos));
              case WINDOWS -> folder(environment, "LOCALAPPDATA");
            });
  }

  /// The folder that a variable names. As in the XDG specification, a relative path counts as none.
  public static Optional<Path> folder(Map<String, String> environment, String variable) {
    return ExceptionTranslator.parse(() -> Path.of(environment.getOrDefault(variable, "")))
        .filter(Path::isAbsolute);
  }

  /// The folder of a virtual environment that holds its commands.
  public String scripts() {
    return this == WINDOWS ? "Scripts" : "bin";
  }

  /// The path of a command in a virtual environment.
  public String script(String command) {
    return scripts() + "/" + command + (this == WINDOWS ? ".exe" : "");
  }

  /// Whether a plain file can have this name.
  public boolean allowsName(String file) {
    return this != WINDOWS || !FileNameNormalizer.isReservedOnWindows(file);
  }

  @Override
  public String toString() {
    return name;
  }
}
