package org.asaman.formats.problem;

import java.util.List;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/// The content of an error, a warning or a note. A terminal shows its parts in this order:
///
/// ```
/// error: SUMMARY
///   cause: CAUSE
///   | OUTPUT
///   DETAIL
/// hint: HINT
/// ```
///
/// Every part may contain untrusted text, which the code that prints it must escape.
///
/// @param summary what happened, in lower case and without a final period
/// @param causes why it happened, from the direct cause to the root cause
/// @param output lines quoted from a log or from another program
/// @param details further facts, one on each line, such as the affected files
public record Message(
    String summary,
    List<String> causes,
    List<String> output,
    List<String> details,
    List<Hint> hints) {
  private static final int MAX_LISTED_ITEMS = 20;

  public Message {
    summary = UrlVariables.conceal(summary);
    causes = causes.stream().map(UrlVariables::conceal).toList();
    output = output.stream().map(UrlVariables::conceal).toList();
    details = details.stream().map(UrlVariables::conceal).toList();
    hints = hints.stream().distinct().toList();
  }

  public static Message of(String summary, Hint... hints) {
    return new Message(summary, List.of(), List.of(), List.of(), List.of(hints));
  }

  public Message withSummary(String newSummary) {
    return new Message(newSummary, causes, output, details, hints);
  }

  public Message withCause(String cause) {
    return new Message(summary, concat(causes, List.of(cause)), output, details, hints);
  }

  /// Adds another message as the cause of this one, and keeps its output, details and hints.
  public Message withCause(Message cause) {
    return new Message(
        summary,
        concat(withCause(cause.summary).causes, cause.causes),
        concat(output, cause.output),
        concat(details, cause.details),
        concat(hints, cause.hints));
  }

  public Message withOutput(List<String> lines) {
    return new Message(summary, causes, concat(output, lines), details, hints);
  }

  public Message withDetail(String line) {
    return withDetails(List.of(line));
  }

  public Message withDetails(List<String> lines) {
    return new Message(summary, causes, output, concat(details, lines), hints);
  }

  /// Like [#withDetails], but replaces the end of a long list with "and N more".
  public Message withAbbreviatedDetails(List<String> items) {
    return withDetails(ProblemFormatter.abbreviateLines(items, MAX_LISTED_ITEMS));
  }

  public Message withHints(Hint... moreHints) {
    return withHints(List.of(moreHints));
  }

  public Message withHints(List<Hint> moreHints) {
    return new Message(summary, causes, output, details, concat(hints, moreHints));
  }

  public Message withoutHints() {
    return new Message(summary, causes, output, details, List.of());
  }

  /// Prefixes the summary with the file, URL or package that it is about.
  public Message at(Object location) {
    return withSummary(location + ": " + summary);
  }

  /// Applies `mapper` to the text of every part, for example to redact passwords.
  public Message mapText(UnaryOperator<String> mapper) {
    return new Message(
        mapper.apply(summary),
        map(causes, mapper),
        map(output, mapper),
        map(details, mapper),
        map(hints, hint -> mapHint(hint, mapper)));
  }

  private static Hint mapHint(Hint hint, UnaryOperator<String> mapper) {
    String text = mapper.apply(hint.text());
    return switch (hint) {
      case Hint.Advice(_, String textForSync) -> new Hint.Advice(text, mapper.apply(textForSync));
      case Hint.Command(_, List<String> arguments, List<String> argumentsForSync) ->
          new Hint.Command(text, map(arguments, mapper), map(argumentsForSync, mapper));
      case Hint.Snippet(_, List<String> lines) -> Hint.snippet(text, map(lines, mapper));
    };
  }

  private static <T> List<T> map(List<T> items, UnaryOperator<T> mapper) {
    return items.stream().map(mapper).toList();
  }

  /// Returns `SUMMARY: CAUSE; HINT`, for outputs that hold a single line, such as a JSON field.
  public String oneLine() {
    return String.join(": ", concat(List.of(summary), causes))
        + (hints.isEmpty() ? "" : "; " + Hint.join(hints));
  }

  /// Returns [#oneLine], followed by the indented output and details.
  public List<String> lines() {
    return Stream.of(
            Stream.of(oneLine()),
            output.stream().map("  | "::concat),
            details.stream().map("  "::concat))
        .flatMap(lines -> lines)
        .toList();
  }

  private static <T> List<T> concat(List<T> first, List<T> second) {
    return Stream.concat(first.stream(), second.stream()).toList();
  }
}
