package org.asaman.apps.cli;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.net.URLDecoder;
import java.util.Map;
import java.util.stream.Stream;
import org.asaman.apps.cli.terminal.Console;
import org.asaman.apps.cli.terminal.ExitCode;
import org.asaman.apps.cli.terminal.MessagePrinter;
import org.asaman.engine.host.process.OperatingSystem;

/// The entry point of `asaman` and `asaman-generate`: the system property `asaman.program` says
/// which.
public final class Main {
  private Main() {}

  public static void main(String[] args) {
    // Or Java drops the quotes in the arguments of other programs on Windows.
    System.setProperty("jdk.lang.Process.allowAmbiguousCommands", "false");
    String programName = System.getProperty("asaman.program", "asaman");
    try {
      Map<String, String> environment =
          OperatingSystem.current().normalizeEnvironment(System.getenv());
      int exitCode =
          new CommandLineRunner(programName, new Console(environment, System.out, System.err))
              .run(decodeArguments(args));
      System.exit(exitCode);
    } catch (LinkageError e) {
      System.err.printf(
          MessagePrinter.FATAL_ERROR_FORMAT,
          "asaman cannot read its own program (" + e + ")",
          "allow more open files with ulimit -n");
      System.exit(ExitCode.USAGE);
    } catch (VirtualMachineError e) {
      // Java would exit with 1, which means a finding.
      System.err.printf(
          MessagePrinter.FATAL_ERROR_FORMAT,
          "asaman ran out of memory or threads (" + e + ")",
          "raise the limits of ulimit or your container");
      System.exit(ExitCode.BUG);
    }
  }

  /// On Windows, Java loses what the system's code page lacks. So the launcher escapes it.
  private static String[] decodeArguments(String[] rawArguments) {
    return Boolean.getBoolean("asaman.escaped")
        ? Stream.of(rawArguments)
            .map(argument -> URLDecoder.decode(argument, UTF_8))
            .toArray(String[]::new)
        : rawArguments;
  }
}
