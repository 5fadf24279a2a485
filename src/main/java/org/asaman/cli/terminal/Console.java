package org.asaman.cli.terminal;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.PrintStream;
import java.io.PrintWriter;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.IntSupplier;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.asaman.formats.problem.DisplayTextSanitizer;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.problem.Message;
import org.asaman.formats.problem.Problem;
import org.asaman.formats.problem.ProblemFormatter;
import org.asaman.formats.problem.UrlVariables;
import org.asaman.formats.snapshot.TrackedEnvironmentVariables;
import org.asaman.host.process.OperatingSystem;
import org.asaman.report.JsonReportFormatter;
import org.asaman.report.TextReportSink;
import org.jline.terminal.impl.ffm.FfmTerminalProvider;
import org.jline.terminal.spi.SystemStream;
import picocli.CommandLine;
import picocli.CommandLine.Help.Ansi.IStyle;
import picocli.CommandLine.Help.Ansi.Style;

/// Gives commands access to environment variables, standard output (for results) and standard error
/// (for messages).
///
/// Printed text may come from a malicious archive, index page or build log. The streams are
/// therefore private, and each line passes through [#sanitize].
public final class Console {
  /// Matches log text that CI systems such as GitHub Actions execute as a command: `::name` at the
  /// start of a line, or `##[name]` anywhere.
  private static final Pattern CI_LOG_COMMAND = Pattern.compile("^( *+):(?=:)|#(?=#[A-Za-z]*+\\[)");

  private static final Pattern NON_ASCII_CHARACTER = Pattern.compile("[^\\x00-\\x7e]");

  /// The environment variables, for reading display settings such as `NO_COLOR`.
  private final Map<String, String> environment;

  private final TrackedEnvironmentVariables trackedEnvironment;
  private final PrintStream out;
  private final PrintStream err;
  private boolean isStdoutReserved;
  private boolean isSyncedProject;

  public Console(Map<String, String> environment, PrintStream out, PrintStream err) {
    // Read display settings from a plain copy. A change to any variable that is read through
    // `trackedEnvironment` invalidates cached results.
    this.environment = Map.copyOf(environment);
    this.trackedEnvironment = TrackedEnvironmentVariables.of(environment);
    this.out = out;
    this.err = err;
  }

  public Map<String, String> environment() {
    return trackedEnvironment;
  }

  /// Returns a console that formats its output like this one, but writes to the given streams.
  public Console redirectTo(PrintStream otherOut, PrintStream otherErr) {
    Console copy = new Console(environment, otherOut, otherErr);
    copy.isSyncedProject = isSyncedProject;
    return copy;
  }

  boolean isDumbTerminal() {
    return environment
        .getOrDefault("TERM", OperatingSystem.isWindows() ? "" : "dumb")
        .equals("dumb");
  }

  /// Returns true unless `NO_COLOR` is set (see no-color.org) or the terminal type is `dumb`.
  boolean allowsColours() {
    return environment.getOrDefault("NO_COLOR", "").isEmpty() && !isDumbTerminal();
  }

  /// Escapes control characters and CI log commands, so that untrusted text cannot control a
  /// terminal or a CI job. Also hides the values of variables in URLs.
  static String sanitize(String line) {
    return CI_LOG_COMMAND
        .matcher(DisplayTextSanitizer.escape(UrlVariables.conceal(line)))
        .replaceAll(match -> match.group(1) == null ? "\\\\u0023" : match.group(1) + "\\\\u003a");
  }

  /// Reserves standard output for a machine-readable report such as JSON. Ordinary lines and tables
  /// then go to standard error.
  public void reserveStdout() {
    isStdoutReserved = true;
  }

  /// Prints `text` to standard output in UTF-8, regardless of the locale.
  public void printDocument(String text) {
    text.lines().forEach(line -> out.writeBytes((sanitize(line) + "\n").getBytes(UTF_8)));
  }

  /// Prints JSON to standard output, with non-ASCII characters written as JSON escapes.
  public void printJson(String text) {
    // Without JSON escapes, `sanitize` could rewrite an unusual character and corrupt a value.
    printDocument(JsonReportFormatter.escapeCharacters(text, NON_ASCII_CHARACTER));
  }

  /// Prints a line of the command's result to standard output. Uses standard error instead if
  /// standard output is reserved for a report such as JSON.
  public void printLine(String text) {
    (isStdoutReserved ? err : out).println(resultPrinter().escapeLine(text));
  }

  /// Prints `text` followed by `styledSuffix`, and styles the suffix if the terminal supports
  /// colours.
  ///
  /// @param style a picocli style such as `bold,red`, or an empty string for no style
  public void printStyledLine(String text, String styledSuffix, String style) {
    boolean isUnstyled = style.isEmpty() || !allowsColours() || !isTerminal(SystemStream.Output);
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

  public void printLines(String text) {
    text.lines().forEach(this::printLine);
  }

  /// Prints a table, truncating cells to fit 80 characters. The last column holds a status such as
  /// `built`, which is coloured and never truncated.
  ///
  /// @param rows the heading row, followed by the data rows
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

  /// Returns the width of each table column. Narrows columns if the table would be wider than 80
  /// characters.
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
      // Shrink the `WHEEL` column first, because other columns repeat the package name and version.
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

  /// Prints a line of the command's result, word-wrapped if the output is a terminal.
  public void printWrapped(String text) {
    resultPrinter().status(text);
  }

  /// Prints a `hint:` line to the same stream as the command's result.
  public void printResultHint(Hint hint) {
    resultPrinter().hint(hint);
  }

  /// Returns an output that prints a text report as the command's result.
  public TextReportSink resultReportOutput() {
    return resultPrinter().toReportOutput();
  }

  /// Like [#resultReportOutput()], but lines are at most `maxWidth` wide.
  public TextReportSink resultReportOutput(int maxWidth) {
    return resultPrinter().toReportOutput(maxWidth);
  }

  /// Prints a line to standard error, without a prefix such as `error:`.
  public void status(String text) {
    messagePrinter().status(text);
  }

  /// Returns true if the `CI` environment variable is set, which means that nobody can answer a
  /// prompt.
  public boolean isCi() {
    return !environment.getOrDefault("CI", "").matches("(?i)|0|false");
  }

  public boolean isSyncedProject() {
    return isSyncedProject;
  }

  /// Makes hints suggest `asaman sync` instead of `asaman build` or `asaman lock`. Call this when
  /// the user's project is managed with `asaman sync`.
  public void suggestSyncCommandInHints() {
    isSyncedProject = true;
  }

  public void error(Message message) {
    messagePrinter().error(message);
  }

  public void warning(Message message) {
    messagePrinter().warning(message);
  }

  public void note(Message message) {
    messagePrinter().note(message);
  }

  public void hint(Hint hint) {
    messagePrinter().hint(hint);
  }

  MessagePrinter messagePrinter() {
    return createPrinter(err, SystemStream.Error);
  }

  MessagePrinter resultPrinter() {
    return isStdoutReserved ? messagePrinter() : createPrinter(out, SystemStream.Output);
  }

  private MessagePrinter createPrinter(PrintStream stream, SystemStream systemStream) {
    return createPrinter(
        lines -> {
          stream.println(String.join(System.lineSeparator(), lines));
          stream.flush();
        },
        () -> queryTerminalWidth(systemStream));
  }

  /// Returns a printer that passes the lines of each message to `output`.
  MessagePrinter createPrinter(Consumer<List<String>> output, IntSupplier terminalWidth) {
    return new MessagePrinter(output, terminalWidth, allowsColours(), isSyncedProject);
  }

  /// Returns the terminal's width in columns, or 0 if `stream` is not a terminal or the terminal
  /// type is `dumb`.
  private int queryTerminalWidth(SystemStream stream) {
    return isDumbTerminal() || !isTerminal(stream)
        ? 0
        : new FfmTerminalProvider().systemStreamWidth(stream);
  }

  private static boolean isTerminal(SystemStream stream) {
    try {
      return new FfmTerminalProvider().isSystemStream(stream);
    } catch (RuntimeException | LinkageError _) {
      // JLine cannot load the C library if too many files are open, and that error must be printed.
      return false;
    }
  }

  public static boolean isStdinTerminal() {
    return isTerminal(SystemStream.Input);
  }

  static boolean isStderrTerminal() {
    return isTerminal(SystemStream.Error);
  }

  /// Prints a prompt to standard error without a trailing newline.
  void printPrompt(String text) {
    err.print(messagePrinter().escapeLine(text));
    err.flush();
  }

  /// Prints `problem` to standard error as one or more `error:` messages.
  public void printProblem(Problem problem) {
    ProblemFormatter.messages(problem).forEach(this::error);
  }

  /// Executes a parsed command on this console's streams, and returns the exit code.
  public int execute(CommandLine.ParseResult parsed) {
    CommandLine command = parsed.commandSpec().commandLine();
    // Picocli's help output is trusted, so it is printed without escaping.
    command.setOut(new PrintWriter(out, true, out.charset()));
    command.setErr(new PrintWriter(err, true, err.charset()));
    try {
      return command.getExecutionStrategy().execute(parsed);
    } finally {
      out.flush();
      err.flush();
    }
  }
}
