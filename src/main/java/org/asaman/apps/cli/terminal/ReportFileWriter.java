package org.asaman.apps.cli.terminal;

import static org.asaman.formats.problem.AsamanException.throwUsageIf;

import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Optional;
import org.asaman.apps.report.HtmlReportFormatter;
import org.asaman.engine.host.files.AtomicFile;
import org.asaman.formats.problem.ExceptionTranslator;
import org.asaman.formats.problem.Hint;
import picocli.CommandLine.Option;

/// The files that a command leaves its result in, beside what it prints.
public final class ReportFileWriter {
  private static final Path STANDARD_OUTPUT = Path.of("-");

  @Option(
      names = "--json",
      paramLabel = "FILE",
      description = "Write the result as JSON (- for standard output).")
  public Optional<Path> json = Optional.empty();

  @Option(names = "--html", paramLabel = "FILE", description = "Write the result as a web page.")
  public Optional<Path> html = Optional.empty();

  /// Writes a result as [org.asaman.apps.report.JsonReportFormatter] has it
  public void write(Console console, String result) {
    json.ifPresent(file -> writeJson(console, file, result));
    html.ifPresent(file -> write(file, HtmlReportFormatter.of(result), "--html"));
  }

  /// Writes the file that `option` names.
  public static void write(Path file, String text, String option) {
    ExceptionTranslator.write(
        file,
        Hint.of("name another " + option),
        () -> AtomicFile.write(file, out -> out.write(text.getBytes(StandardCharsets.UTF_8))));
  }

  public boolean printsJson() {
    return json.filter(STANDARD_OUTPUT::equals).isPresent();
  }

  /// Call this before the command prints anything.
  public void prepare(Console console) {
    throwUsageIf(
        html.filter(STANDARD_OUTPUT::equals).isPresent(),
        "--html cannot write to standard output",
        Hint.of("name a file"));
    if (printsJson()) {
      console.reserveOutput();
    }
  }

  public static void writeJson(Console console, Path file, String text) {
    if (file.equals(STANDARD_OUTPUT)) {
      console.json(text);
    } else {
      write(file, text, "--json");
    }
  }
}
