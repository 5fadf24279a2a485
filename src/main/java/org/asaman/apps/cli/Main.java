package org.asaman.apps.cli;

import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;
import org.asaman.engine.index.HttpClients;
import org.asaman.engine.process.OperatingSystem;

/// The entry point of `asaman` and `asaman-generate`: the system property `asaman.program` says
/// which.
public final class Main {
  private Main() {}

  public static void main(String[] args) {
    String name = System.getProperty("asaman.program", "asaman");
    try {
      Map<String, String> environment = environment(System.getenv(), OperatingSystem.current());
      int exitCode = new Program(name, new Console(environment, System.out, System.err)).run(args);
      HttpClients.closeAll();
      System.exit(exitCode);
    } catch (LinkageError e) {
      System.err.println(
          "error: asaman cannot read its own program ("
              + e
              + "); allow more open files with ulimit -n");
      System.exit(ExitCode.BUG);
    }
  }

  /// Windows does not tell `Path` from `PATH`; here all names are capitals then.
  static Map<String, String> environment(Map<String, String> variables, OperatingSystem system) {
    return system == OperatingSystem.WINDOWS
        ? variables.entrySet().stream()
            .collect(
                Collectors.toMap(
                    variable -> variable.getKey().toUpperCase(Locale.ROOT), Map.Entry::getValue))
        : variables;
  }
}
