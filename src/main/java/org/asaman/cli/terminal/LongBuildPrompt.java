package org.asaman.cli.terminal;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.ByteArrayOutputStream;
import java.io.FileInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.util.Optional;
import java.util.stream.Collectors;
import org.apache.commons.io.input.CloseShieldInputStream;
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
    String answer;
    do {
      console.printPrompt("Compile now? [Y/n] ");
      answer =
          ExceptionTranslator.read(Path.of(TERMINAL_OF_RUN), LongBuildPrompt::readLine)
              .orElseThrow(InterruptedException::new);
    } while (!answer.matches("(?i)|y|yes|n|no"));
    boolean confirms = !answer.matches("(?i)no?");
    if (!confirms && !offers.isEmpty()) {
      console.note(Message.of("using the published wheels for now", builds.buildLaterHint()));
    }
    return confirms;
  }

  /// Reads one line, or returns empty at the end of the input. A `Reader` would read on, and take
  /// the lines that the user has typed ahead for the command of `asaman run`.
  private static Optional<String> readLine() throws IOException {
    try (InputStream in =
        TERMINAL_OF_RUN.isEmpty()
            ? CloseShieldInputStream.wrap(System.in)
            : new FileInputStream(TERMINAL_OF_RUN)) {
      ByteArrayOutputStream line = new ByteArrayOutputStream();
      for (int next = in.read(); next != '\n'; next = in.read()) {
        if (next < 0) {
          return Optional.empty();
        }
        line.write(next);
      }
      return Optional.of(line.toString(UTF_8).strip());
    }
  }
}
