package org.asaman.apps.cli.terminal;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.FileInputStream;
import java.nio.file.Path;
import java.util.Scanner;
import java.util.stream.Collectors;
import org.asaman.formats.problem.ExceptionTranslator;
import org.asaman.formats.problem.Message;
import org.asaman.sync.build.LongBuildsException;

/// Asks whether a sync should compile for more than ten minutes.
public final class LongBuildPrompt {
  /// The terminal of `asaman run`, whose launcher keeps standard input for the user's command.
  private static final String TERMINAL_OF_RUN = System.getProperty("asaman.terminal", "");

  private LongBuildPrompt() {}

  /// Returns true if somebody can read the question and answer it.
  public static boolean canAsk(Console console) {
    return !console.isCi()
        && (Console.isStdinTerminal() || !TERMINAL_OF_RUN.isEmpty())
        && Console.isStderrTerminal();
  }

  /// Shows the times, and returns true unless the user says no. So an empty answer builds.
  ///
  /// @throws InterruptedException if the user ends the input with Ctrl-D
  public static boolean confirmsCompiling(LongBuildsException builds, Console console)
      throws InterruptedException {
    console.note(builds.note());
    String offers =
        builds.offers().stream().map(Object::toString).collect(Collectors.joining(", "));
    console.status(
        offers.isEmpty()
            ? "If you answer no, the sync ends."
            : "If you answer no, the sync uses the published wheels of " + offers + ".");
    Scanner input =
        new Scanner(
            ExceptionTranslator.read(
                Path.of(TERMINAL_OF_RUN),
                () -> TERMINAL_OF_RUN.isEmpty() ? System.in : new FileInputStream(TERMINAL_OF_RUN)),
            UTF_8);
    String answer;
    do {
      console.printPrompt("Compile now? [Y/n] ");
      if (!input.hasNextLine()) {
        throw new InterruptedException();
      }
      answer = input.nextLine().strip();
    } while (!answer.matches("(?i)|y|yes|n|no"));
    boolean confirms = !answer.matches("(?i)no?");
    if (!confirms && !offers.isEmpty()) {
      console.note(Message.of("using the published wheels for now", builds.buildLaterHint()));
    }
    return confirms;
  }
}
