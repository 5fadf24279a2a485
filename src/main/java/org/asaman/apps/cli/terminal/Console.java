package org.asaman.apps.cli.terminal;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.PrintStream;
import java.io.PrintWriter;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.asaman.apps.report.JsonReportFormatter;
import org.asaman.engine.host.process.OperatingSystem;
import org.asaman.formats.problem.DisplayTextSanitizer;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.problem.Message;
import org.asaman.formats.problem.Problem;
import org.asaman.formats.problem.ProblemFormatter;
import org.asaman.formats.snapshot.TrackedEnvironmentVariables;
import org.jline.terminal.impl.ffm.FfmTerminalProvider;
import org.jline.terminal.spi.SystemStream;
import picocli.CommandLine;
import picocli.CommandLine.Help.Ansi.IStyle;
import picocli.CommandLine.Help.Ansi.Style;

/// Where the program was started: the caller's variables, and what the user reads, results on one
/// stream, messages and progress on the other.
///
/// Whatever a line holds may come from a hostile archive, page or log, so every line is made
/// [#sanitize] here, and nothing else gets hold of the streams.
public final class Console {
  /// GitHub and others run `::name` at the start of a line of a job's log, and `##[name]` within
  /// one.
  private static final Pattern CI_LOG_COMMAND = Pattern.compile("^( *+):(?=:)|#(?=#[A-Za-z]*+\\[)");

  private static final Pattern NON_ASCII_CHARACTER = Pattern.compile("[^\\x00-\\x7e]");

  /// The terminal's own reads are not tracked, as colours change no result.
  private final Map<String, String> environment;

  private final TrackedEnvironmentVariables trackedEnvironment;
  private final PrintStream out;
  private final PrintStream err;
  private boolean isStdoutReserved;

  public Console(Map<String, String> environment, PrintStream out, PrintStream err) {
    this.environment = Map.copyOf(environment);
    this.trackedEnvironment = TrackedEnvironmentVariables.of(environment);
    this.out = out;
    this.err = err;
  }

  public Map<String, String> environment() {
    return trackedEnvironment;
  }

  boolean isDumbTerminal() {
    return environment
        .getOrDefault("TERM", OperatingSystem.isWindows() ? "" : "dumb")
        .equals("dumb");
  }

  /// Whether a terminal may show colours (no-color.org).
  boolean allowsColours() {
    return environment.getOrDefault("NO_COLOR", "").isEmpty() && !isDumbTerminal();
  }

  /// A line without what a terminal or a CI system would obey.
  static String sanitize(String line) {
    return CI_LOG_COMMAND
        .matcher(DisplayTextSanitizer.escape(line))
        .replaceAll(match -> match.group(1) == null ? "\\\\u0023" : match.group(1) + "\\\\u003a");
  }

  /// Keeps standard output for a document. Lines and tables then go to standard error.
  public void reserveStdout() {
    isStdoutReserved = true;
  }

  /// Prints a document in UTF-8, whatever the locale is.
  public void printDocument(String text) {
    text.lines().forEach(line -> out.writeBytes((sanitize(line) + "\n").getBytes(UTF_8)));
  }

  /// Prints JSON in ASCII. Its escapes keep every value intact.
  public void printJson(String text) {
    printDocument(JsonReportFormatter.escapeCharacters(text, NON_ASCII_CHARACTER));
  }

  /// Prints a line of the result.
  public void printLine(String text) {
    (isStdoutReserved ? err : out).println(resultPrinter().escapeLine(text));
  }

  /// The same, with its end in a style such as `bold,red` where colours are seen; an empty one is
  /// none.
  public void printStyledLine(String text, String styledSuffix, String style) {
    boolean isUnstyled =
        style.isEmpty()
            || !allowsColours()
            || !new FfmTerminalProvider().isSystemStream(SystemStream.Output);
    String line = resultPrinter().escapeLine(text + styledSuffix);
    boolean isEscaped = !line.equals(text + styledSuffix);
    (isStdoutReserved ? err : out)
        .println(
            isUnstyled || isStdoutReserved || isEscaped
                ? line
                : formatStyled(text, styledSuffix, style));
  }

  public static String formatStyled(String text, String styledSuffix, String style) {
    IStyle[] styles = Style.parse(style);
    return sanitize(text) + Style.on(styles) + sanitize(styledSuffix) + Style.reset.on();
  }

  /// Prints a result of several lines.
  public void printLines(String text) {
    text.lines().forEach(this::printLine);
  }

  /// Prints rows in columns, within 80 characters. The last column is never shortened.
  ///
  /// @param rows the first has the headings; the last column says how each ended
  void printTable(List<List<String>> rows) {
    int lastColumn = rows.getFirst().size() - 1;
    int[] widths = computeColumnWidths(rows);
    for (List<String> row : rows) {
      StringBuilder line = new StringBuilder();
      for (int i = 0; i < lastColumn; i++) {
        String cell = truncateCell(row.get(i), widths[i]);
        line.append(cell).repeat(' ', widths[i] - cell.length() + 2);
      }
      String style =
          switch (row.getLast()) {
            case "built", "reproducible", "same" -> "green";
            case "cached" -> "cyan";
            case "failed", "different", "unbuildable" -> "bold,red";
            default -> "bold";
          };
      printStyledLine(line.toString(), row.getLast(), style);
    }
  }

  /// A wheel's name gives way first, as its row repeats the start of it.
  private static int[] computeColumnWidths(List<List<String>> rows) {
    List<String> headings = rows.getFirst();
    int[] widths =
        IntStream.range(0, headings.size())
            .map(i -> rows.stream().mapToInt(row -> row.get(i).length()).max().orElse(0))
            .toArray();
    for (int excess =
            IntStream.of(widths).sum()
                + 2 * (widths.length - 1)
                - CommandHelpFormatter.MAX_LINE_WIDTH;
        excess > 0;
        excess--) {
      IntStream.range(0, widths.length - 1)
          .boxed()
          .filter(i -> widths[i] > Math.max(5, headings.get(i).length()))
          .max(
              Comparator.comparing((Integer i) -> headings.get(i).equals("WHEEL"))
                  .thenComparingInt(i -> widths[i]))
          .ifPresent(i -> widths[i]--);
    }
    return widths;
  }

  private static String truncateCell(String cell, int width) {
    int prefixLength = cell.endsWith(".whl") ? 0 : (width - 3) / 2;
    return cell.length() <= width
        ? cell
        : cell.substring(0, prefixLength)
            + "..."
            + cell.substring(cell.length() - (width - 3 - prefixLength));
  }

  /// Prints a sentence of the result. A terminal gets it broken between words.
  public void printWrapped(String text) {
    resultPrinter().status(text);
  }

  /// Prints a hint that belongs to the result, on the result's stream.
  public void resultHint(Hint hint) {
    resultPrinter().hint(hint);
  }

  /// Prints a note that belongs to the result, on the result's stream.
  void resultNote(Message message) {
    resultPrinter().note(message);
  }

  /// Prints a line without a label to standard error.
  public void status(String text) {
    messagePrinter().status(text);
  }

  public void error(Message message) {
    messagePrinter().error(message);
  }

  public void warning(Message message) {
    messagePrinter().warning(message);
  }

  public void printMessage(Message message) {
    messagePrinter().note(message);
  }

  public void hint(Hint hint) {
    messagePrinter().hint(hint);
  }

  MessagePrinter messagePrinter() {
    return printer(err, SystemStream.Error);
  }

  private MessagePrinter resultPrinter() {
    return isStdoutReserved ? messagePrinter() : printer(out, SystemStream.Output);
  }

  private MessagePrinter printer(PrintStream stream, SystemStream systemStream) {
    return new MessagePrinter(
        lines -> {
          stream.println(String.join(System.lineSeparator(), lines));
          stream.flush();
        },
        () -> terminalWidth(systemStream),
        allowsColours());
  }

  /// 0 unless the stream is a terminal.
  private int terminalWidth(SystemStream stream) {
    if (isDumbTerminal()) {
      return 0;
    }
    FfmTerminalProvider terminalProvider = new FfmTerminalProvider();
    return terminalProvider.isSystemStream(stream) ? terminalProvider.systemStreamWidth(stream) : 0;
  }

  /// Whether a person can answer questions.
  public static boolean isStdinTerminal() {
    return new FfmTerminalProvider().isSystemStream(SystemStream.Input);
  }

  /// Prints a question, and stays on its line.
  void printPrompt(String text) {
    err.print(messagePrinter().escapeLine(text));
    err.flush();
  }

  /// Prints each error that the problem contains.
  public void problem(Problem problem) {
    ProblemFormatter.messages(problem).forEach(this::error);
  }

  /// Runs a command whose help, which holds nothing of others, is printed as it is.
  public int execute(CommandLine command, String... args) {
    command.setOut(new PrintWriter(out, true, out.charset()));
    command.setErr(new PrintWriter(err, true, err.charset()));
    int exitCode = command.execute(args);
    out.flush();
    err.flush();
    return exitCode;
  }
}
