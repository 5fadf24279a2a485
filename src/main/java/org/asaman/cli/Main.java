package org.asaman.cli;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.net.URLDecoder;
import java.util.Map;
import java.util.stream.Stream;
import org.asaman.cli.terminal.Console;
import org.asaman.cli.terminal.ExitCode;
import org.asaman.cli.terminal.MessagePrinter;
import org.asaman.host.process.OperatingSystem;

/// The entry point of both `asaman` and `asaman-generate`. The system property `asaman.program`
/// selects the program to run.
public final class Main {
  private Main() {}

  public static void main(String[] args) {
    // Without this property, Java on Windows drops quotes from subprocess arguments.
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
          "failed to load asaman's own program files (" + e + ")",
          "raise the limit on open files with `ulimit -n`, or reinstall asaman");
      System.exit(ExitCode.USAGE);
    } catch (VirtualMachineError e) {
      // An uncaught error would exit with 1, which asaman reserves for failed builds and checks.
      System.err.printf(
          MessagePrinter.FATAL_ERROR_FORMAT,
          "asaman ran out of memory or threads (" + e + ")",
          "raise the memory and process limits of your shell (`ulimit`) or container");
      System.exit(ExitCode.BUG);
    }
  }

  /// Decodes the command-line arguments. The Windows launcher URL-encodes them, because Java would
  /// lose characters outside the system code page.
  private static String[] decodeArguments(String[] rawArguments) {
    return Boolean.getBoolean("asaman.escaped")
        ? Stream.of(rawArguments)
            .map(argument -> URLDecoder.decode(argument, UTF_8))
            .toArray(String[]::new)
        : rawArguments;
  }
}
