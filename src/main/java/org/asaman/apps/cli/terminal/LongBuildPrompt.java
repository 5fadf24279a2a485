package org.asaman.apps.cli.terminal;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.Scanner;
import java.util.stream.Collectors;
import org.asaman.formats.problem.Message;
import org.asaman.sync.build.LongBuildsException;

/// Asks whether a sync should compile for more than ten minutes.
public final class LongBuildPrompt {
  private LongBuildPrompt() {}

  /// Returns true if somebody can read the question and answer it.
  public static boolean canAsk(Console console) {
    return !console.isCi() && Console.isStdinTerminal() && Console.isStderrTerminal();
  }

  /// Shows the times, and returns true unless the user says no. So an empty answer builds.
  public static boolean confirmsCompiling(LongBuildsException builds, Console console) {
    console.note(builds.note());
    String offers =
        builds.offers().stream().map(Object::toString).collect(Collectors.joining(", "));
    console.status(
        offers.isEmpty()
            ? "If you answer no, the sync ends."
            : "If you answer no, the sync uses the published wheels of " + offers + ".");
    Scanner input = new Scanner(System.in, UTF_8);
    String answer;
    do {
      console.printPrompt("Compile now? [Y/n] ");
      answer = input.hasNextLine() ? input.nextLine().strip() : "";
    } while (!answer.matches("(?i)|y|yes|n|no"));
    boolean confirms = !answer.matches("(?i)no?");
    if (!confirms && !offers.isEmpty()) {
      console.note(Message.of("using the published wheels for now", builds.buildLaterHint()));
    }
    return confirms;
  }
}
