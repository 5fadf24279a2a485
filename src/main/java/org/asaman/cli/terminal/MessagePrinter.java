package org.asaman.cli.terminal;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.IntSupplier;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.asaman.formats.problem.DisplayTextSanitizer;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.problem.Message;
import org.asaman.formats.problem.ShellQuoter;
import org.asaman.formats.problem.SyncedProjectHints;
import org.asaman.report.LineWrapper;
import org.asaman.report.TextReportSink;
import org.jline.utils.AttributedString;
import picocli.CommandLine.Help.Ansi.Style;

/// Prints errors, warnings, notes and hints. Escapes all text, so that a malicious package cannot
/// forge a `hint:` line.
///
/// @param out receives all lines of a message at once, so that messages do not interleave
/// @param terminalWidth supplies the width in columns, or 0 for a file or pipe, which disables
///   wrapping and colours
/// @param isSyncedProject true to suggest `asaman sync` instead of `asaman lock` or `asaman build`
public record MessagePrinter(
    Consumer<List<String>> out,
    IntSupplier terminalWidth,
    boolean allowsColours,
    boolean isSyncedProject) {
  /// The format string for a fatal error and its hint. This is a compile-time constant, so that
  /// even a failure to load classes can be reported.
  public static final String FATAL_ERROR_FORMAT = "error: %s%nhint: %s%n";

  /// Matches `hint:` and its look-alikes. Any non-ASCII letter may stand for a letter, and any
  /// non-ASCII sign for the colon. A word that is wholly in another script, such as Russian, does
  /// not match.
  private static final Pattern HINT_LABEL =
      Pattern.compile(
          "(?!(?:[\\p{L}&&\\P{IsLatin}&&\\P{IsCommon}]\\p{M}*+){4})"
              + "([hH@]\\p{M}*+[iIl1@]\\p{M}*+[nN@]\\p{M}*+[tT@]\\p{M}*)"
                  .replace("@", "[\\p{L}\\p{Nl}&&\\P{ASCII}]")
              + "([:[\\P{ASCII}&&\\P{LC}&&\\P{Lo}]])");

  private static final Pattern LEADING_HINT_LABEL =
      Pattern.compile("^[ \\p{M}]*+" + HINT_LABEL.pattern());

  /// A line of up to this many characters is assumed to fit on any terminal.
  private static final int ALWAYS_FITTING_LINE_CHARS = 40;

  private static final int MAX_REPORT_WIDTH = 100;

  /// Returns callbacks that print a text report through this printer. Sentences are wrapped at 100
  /// columns, or at the terminal's width if that is smaller.
  TextReportSink toReportOutput() {
    return toReportOutput(MAX_REPORT_WIDTH);
  }

  TextReportSink toReportOutput(int maxWidth) {
    int columns = terminalWidth.getAsInt();
    int width = columns > 0 ? Math.min(columns, maxWidth) : maxWidth;
    MessagePrinter printer =
        new MessagePrinter(out, () -> width, allowsColours && columns > 0, isSyncedProject);
    return new TextReportSink(
        printer::status, line -> out.accept(List.of(escapeLine(line))), printer::hint, width);
  }

  void error(Message message) {
    print("error:", "bold,red", message);
  }

  void warning(Message message) {
    print("warning:", "bold,yellow", message);
  }

  void note(Message message) {
    print("note:", "bold", message);
  }

  void hint(Hint hint) {
    Optional<Hint> adaptedHint =
        isSyncedProject ? SyncedProjectHints.adaptHint(hint) : Optional.of(hint);
    adaptedHint.map(withCurrentWidth()::formatHint).ifPresent(out);
  }

  /// Prints a line without a prefix such as `error:`. The line is word-wrapped if the output is a
  /// terminal.
  void status(String text) {
    out.accept(formatProse(text));
  }

  /// Prints a line such as `built six 1.16.0`, with its first word in a style such as `green`.
  void status(String text, String style) {
    List<String> lines = new ArrayList<>(formatProse(text));
    String word = lines.getFirst().split(" ", 2)[0];
    lines.set(0, applyStyle(word, style) + lines.getFirst().substring(word.length()));
    out.accept(lines);
  }

  /// Escapes a line of untrusted text, so that the text cannot control the terminal or pose as a
  /// `hint:` line.
  String escapeLine(String text) {
    return escapeLine("", text);
  }

  private String escapeLine(String label, String text) {
    // If the line is too long, the terminal breaks it, and any `hint:` could land at the start of a
    // screen line. All of them are then escaped.
    String line = Console.sanitize(text);
    return HINT_LABEL.matcher(line).find()
            && (LEADING_HINT_LABEL.matcher(line).find() || overflows(label + line))
        ? HINT_LABEL
            .matcher(line)
            .replaceAll(match -> "$1\\\\u%04x".formatted(match.group(2).codePointAt(0)))
        : line;
  }

  private boolean overflows(String line) {
    int width = terminalWidth.getAsInt();
    return width > 0 && Math.max(line.length(), new AttributedString(line).columnLength()) > width;
  }

  private void print(String label, String style, Message message) {
    Message adaptedMessage = isSyncedProject ? SyncedProjectHints.adapt(message) : message;
    out.accept(withCurrentWidth().formatMessage(label, style, adaptedMessage));
  }

  /// Returns a printer for one message, which does not query the terminal again for each line.
  private MessagePrinter withCurrentWidth() {
    int width = terminalWidth.getAsInt();
    return new MessagePrinter(out, () -> width, allowsColours, isSyncedProject);
  }

  private List<String> formatMessage(String label, String style, Message message) {
    List<String> lines = new ArrayList<>(formatLabeled(label, style, message.summary()));
    message.causes().forEach(cause -> lines.addAll(formatLabeled("  cause:", style, cause)));
    message.output().forEach(line -> lines.addAll(formatProse("  | " + line)));
    message.details().forEach(line -> lines.addAll(formatProse("  " + line)));
    message.hints().forEach(hint -> lines.addAll(formatHint(hint)));
    return lines;
  }

  private List<String> formatHint(Hint hint) {
    List<String> block =
        switch (hint) {
          case Hint.Advice _ -> List.of();
          case Hint.Command command -> formatCommand(command.arguments());
          case Hint.Snippet snippet ->
              snippet.lines().stream().map(line -> line.isEmpty() ? "" : "  " + line).toList();
        };
    String text = hint.text() + (block.isEmpty() ? "" : ":");
    List<String> lines = new ArrayList<>(formatLabeled("hint:", "bold,cyan", text));
    block.forEach(line -> lines.add(escapeLine(line)));
    return lines;
  }

  /// Quotes and wraps a command, keeping each option on the same line as its value.
  private List<String> formatCommand(List<String> arguments) {
    List<String> parts = new ArrayList<>();
    boolean followsOption = false;
    for (String argument : ShellQuoter.quoteCommand(arguments)) {
      boolean isOption = argument.startsWith("-");
      parts.add(followsOption && !isOption ? parts.removeLast() + " " + argument : argument);
      followsOption = isOption;
    }
    return LineWrapper.wrapShellCommand(parts, terminalWidth.getAsInt());
  }

  private List<String> formatLabeled(String label, String style, String text) {
    int width = terminalWidth.getAsInt();
    List<String> lines =
        LineWrapper.wrapProse(label + " " + DisplayTextSanitizer.escape(text), width);
    String firstLine = escapeLine(label, lines.getFirst().substring(label.length()));
    return Stream.concat(
            Stream.of(applyStyle(label, style) + firstLine),
            lines.stream().skip(1).map(this::escapeLine))
        .toList();
  }

  private String applyStyle(String text, String style) {
    return allowsColours && terminalWidth.getAsInt() > 0
        ? Style.on(Style.parse(style)) + text + Style.reset.on()
        : text;
  }

  private List<String> formatProse(String text) {
    // Avoid the cost of querying the terminal for a short line.
    int width = text.length() > ALWAYS_FITTING_LINE_CHARS ? terminalWidth.getAsInt() : 0;
    return LineWrapper.wrapProse(DisplayTextSanitizer.escape(text), width).stream()
        .map(this::escapeLine)
        .toList();
  }
}
