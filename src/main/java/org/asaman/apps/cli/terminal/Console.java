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
/// [#printable] here, and nothing else gets hold of the streams.
public final class Console {
  /// GitHub and others run `::name` at the start of a line of a job's log, and `##[name]` within
  /// one.
  private static final Pattern COMMAND = Pattern.compile("^( *+):(?=:)|#(?=#[A-Za-z]*+\\[)");

  private static final Pattern NOT_ASCII = Pattern.compile("[^\\x00-\\x7e]");

  /// The terminal's own reads are not tracked, as colours change no result.
  private final Map<String, String> environment;

  private final TrackedEnvironmentVariables trackedEnvironment;
  private final PrintStream out;
  private final PrintStream err;
  private boolean reserved;

  public Console(Map<String, String> environment, PrintStream out, PrintStream err) {
    this.environment = Map.copyOf(environment);
    this.trackedEnvironment = TrackedEnvironmentVariables.of(environment);
    this.out = out;
    this.err = err;
  }

  public Map<String, String> environment() {
    return trackedEnvironment;
  }

  boolean isDumb() {
    return environment
        .getOrDefault("TERM", OperatingSystem.isWindows() ? "" : "dumb")
        .equals("dumb");
  }

  /// Whether a terminal may show colours (no-color.org).
  boolean allowsColours() {
    return environment.getOrDefault("NO_COLOR", "").isEmpty() && !isDumb();
  }

  /// A line without what a terminal or a CI system would obey.
  static String printable(String line) {
    return COMMAND
        .matcher(DisplayTextSanitizer.escape(line))
        .replaceAll(found -> found.group(1) == null ? "\\\\u0023" : found.group(1) + "\\\\u003a");
  }

  /// Keeps standard output for a document. Lines and tables then go to standard error.
  public void reserveOutput() {
    reserved = true;
  }

  /// Prints a document in UTF-8, whatever the locale is.
  public void document(String text) {
    text.lines().forEach(line -> out.writeBytes((printable(line) + "\n").getBytes(UTF_8)));
  }

  /// Prints JSON in ASCII. Its escapes keep every value intact.
  public void json(String text) {
    document(JsonReportFormatter.escaped(text, NOT_ASCII));
  }

  /// Prints a line of the result.
  public void line(String text) {
    (reserved ? err : out).println(resultPrinter().escapeLine(text));
  }

  /// The same, with its end in a style such as `bold,red` where colours are seen; an empty one is
  /// none.
  public void line(String text, String end, String style) {
    boolean plain =
        style.isEmpty()
            || !allowsColours()
            || !new FfmTerminalProvider().isSystemStream(SystemStream.Output);
    String line = resultPrinter().escapeLine(text + end);
    boolean isEscaped = !line.equals(text + end);
    (reserved ? err : out)
        .println(plain || reserved || isEscaped ? line : styled(text, end, style));
  }

  public static String styled(String text, String end, String style) {
    IStyle[] styles = Style.parse(style);
    return printable(text) + Style.on(styles) + printable(end) + Style.reset.on();
  }

  /// Prints a result of several lines.
  public void lines(String text) {
    text.lines().forEach(this::line);
  }

  /// Prints rows in columns, within 80 characters. The last column is never shortened.
  ///
  /// @param rows the first has the headings; the last column says how each ended
  void table(List<List<String>> rows) {
    int last = rows.getFirst().size() - 1;
    int[] widths = widths(rows);
    for (List<String> row : rows) {
      StringBuilder line = new StringBuilder();
      for (int i = 0; i < last; i++) {
        String cell = shortened(row.get(i), widths[i]);
        line.append(cell).repeat(' ', widths[i] - cell.length() + 2);
      }
      String style =
          switch (row.getLast()) {
            case "built", "reproducible", "same" -> "green";
            case "cached" -> "cyan";
            case "failed", "different", "unbuildable" -> "bold,red";
            default -> "bold";
          };
      line(line.toString(), row.getLast(), style);
    }
  }

  /// A wheel's name gives way first, as its row repeats the start of it.
  private static int[] widths(List<List<String>> rows) {
    List<String> headings = rows.getFirst();
    int[] widths =
        IntStream.range(0, headings.size())
            .map(i -> rows.stream().mapToInt(row -> row.get(i).length()).max().orElse(0))
            .toArray();
    for (int excess =
            IntStream.of(widths).sum() + 2 * (widths.length - 1) - CommandHelpFormatter.WIDTH;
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

  private static String shortened(String cell, int width) {
    int start = cell.endsWith(".whl") ? 0 : (width - 3) / 2;
    return cell.length() <= width
        ? cell
        : cell.substring(0, start) + "..." + cell.substring(cell.length() - (width - 3 - start));
  }

  /// Prints a sentence of the result. A terminal gets it broken between words.
  public void sentence(String text) {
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

  public void note(Message message) {
    messagePrinter().note(message);
  }

  public void hint(Hint hint) {
    messagePrinter().hint(hint);
  }

  MessagePrinter messagePrinter() {
    return printer(err, SystemStream.Error);
  }

  private MessagePrinter resultPrinter() {
    return reserved ? messagePrinter() : printer(out, SystemStream.Output);
  }

  private MessagePrinter printer(PrintStream stream, SystemStream systemStream) {
    return new MessagePrinter(
        lines -> {
          stream.println(String.join(System.lineSeparator(), lines));
          stream.flush();
        },
        () -> width(systemStream),
        allowsColours());
  }

  /// 0 unless the stream is a terminal.
  private int width(SystemStream stream) {
    if (isDumb()) {
      return 0;
    }
    FfmTerminalProvider terminals = new FfmTerminalProvider();
    return terminals.isSystemStream(stream) ? terminals.systemStreamWidth(stream) : 0;
  }

  /// Whether a person can answer questions.
  public static boolean hasKeyboard() {
    return new FfmTerminalProvider().isSystemStream(SystemStream.Input);
  }

  /// Prints a question, and stays on its line.
  void prompt(String text) {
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
