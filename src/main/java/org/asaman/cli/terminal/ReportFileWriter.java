package org.asaman.cli.terminal;

import static org.asaman.formats.problem.AsamanException.throwUsageIf;

import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Optional;
import java.util.function.Supplier;
import org.asaman.formats.problem.ExceptionTranslator;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.problem.UrlVariables;
import org.asaman.host.concurrent.Lazy;
import org.asaman.host.files.AtomicFile;
import org.asaman.report.HtmlReportFormatter;
import picocli.CommandLine.Option;

/// Declares the `--json` and `--html` options, and writes the report files that they request.
public final class ReportFileWriter {
  private static final Path STANDARD_OUTPUT = Path.of("-");

  @Option(
      names = "--json",
      paramLabel = "FILE",
      description = "Write the result as JSON (- for standard output).")
  Optional<Path> jsonFile = Optional.empty();

  @Option(names = "--html", paramLabel = "FILE", description = "Write the result as a web page.")
  public Optional<Path> htmlFile = Optional.empty();

  /// Writes `reportJson` to the `--json` file and renders it into the `--html` file, if those
  /// options are set.
  public void writeReports(Console console, Supplier<String> reportJson) {
    Supplier<String> json = new Lazy<>(reportJson);
    writeReports(console, json, json);
  }

  /// Writes `reportJson` to the `--json` file, and renders the more detailed `pageJson` into the
  /// `--html` file. Each supplier is called only if its option is set.
  public void writeReports(
      Console console, Supplier<String> reportJson, Supplier<String> pageJson) {
    jsonFile.ifPresent(file -> writeJson(console, file, reportJson.get()));
    htmlFile.ifPresent(file ->
        writeFile(
            file, HtmlReportFormatter.render(UrlVariables.conceal(pageJson.get())), "--html"));
  }

  /// Writes `text` to `file` atomically.
  ///
  /// @param optionName the option that named the file, such as `--html`, for the error hint
  public static void writeFile(Path file, String text, String optionName) {
    byte[] content = UrlVariables.conceal(text).getBytes(StandardCharsets.UTF_8);
    ExceptionTranslator.write(
        file,
        Hint.of("pass a writable path to `" + optionName + "`"),
        () -> AtomicFile.write(file, out -> out.write(content)));
  }

  public boolean writesJsonToStdout() {
    return jsonFile.filter(STANDARD_OUTPUT::equals).isPresent();
  }

  /// Validates the options and, for `--json -`, reserves standard output for the report. Call this
  /// before the command prints anything.
  public void prepare(Console console) {
    throwUsageIf(
        htmlFile.filter(STANDARD_OUTPUT::equals).isPresent(),
        "`--html` cannot write to standard output",
        Hint.of("pass a file name, as in `--html report.html`"));
    if (writesJsonToStdout()) {
      console.reserveStdout();
    }
  }

  private static void writeJson(Console console, Path file, String text) {
    if (file.equals(STANDARD_OUTPUT)) {
      console.printJson(text);
    } else {
      writeFile(file, text, "--json");
    }
  }
}
