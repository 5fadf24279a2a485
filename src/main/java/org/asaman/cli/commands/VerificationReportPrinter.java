package org.asaman.cli.commands;

import static org.asaman.formats.problem.AsamanException.throwUsageIf;

import java.nio.file.Path;
import java.util.Locale;
import org.asaman.cli.terminal.AsamanVersion;
import org.asaman.cli.terminal.Console;
import org.asaman.cli.terminal.ReportFileWriter;
import org.asaman.formats.problem.Hint;
import org.asaman.report.VerificationJsonFormatter;
import org.asaman.report.VerificationMarkdownFormatter;
import org.asaman.report.VerificationReport;
import org.asaman.report.VerificationReportTextPrinter;
import org.asaman.report.VerificationSarifFormatter;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// Prints the verification report as text, JSON, Markdown or SARIF, as selected by `--format`.
final class VerificationReportPrinter {
  enum ReportFormat {
    TEXT,
    JSON,
    MARKDOWN,
    SARIF;

    @Override
    public String toString() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  @Option(
      names = "--format",
      paramLabel = "FORMAT",
      description = "The output format: text (the default), json, markdown or sarif.")
  ReportFormat format = ReportFormat.TEXT;

  @Mixin ReportFileWriter reportWriter = new ReportFileWriter();

  /// Validates the options. Call this before the command prints anything.
  void prepare(Console console) {
    throwUsageIf(
        format != ReportFormat.TEXT
            && format != ReportFormat.JSON
            && reportWriter.writesJsonToStdout(),
        "`--json -` and `--format " + format + "` both write to standard output",
        Hint.of("pass a file name to `--json`"));
    reportWriter.prepare(console);
  }

  void print(VerificationReport report, Console console, CommonCommandOptions commonOptions) {
    if (format != ReportFormat.TEXT) {
      console.reserveStdout();
    }
    report.warnings().forEach(console::warning);
    new VerificationReportTextPrinter(
            report.isReview()
                ? console.resultReportOutput(VerificationReportTextPrinter.MAX_ROW_WIDTH)
                : console.resultReportOutput(),
            commonOptions.quiet,
            commonOptions.verbose,
            console.isCi())
        .print(report);
    String program = AsamanVersion.nameAndVersion();
    switch (format) {
      case TEXT -> {}
      case JSON -> {
        if (!reportWriter.writesJsonToStdout()) {
          console.printJson(VerificationJsonFormatter.format(program, report));
        }
      }
      case MARKDOWN -> console.printDocument(VerificationMarkdownFormatter.format(report));
      case SARIF ->
          console.printJson(VerificationSarifFormatter.format(program, report, Path.of("")));
    }
    reportWriter.writeReports(console, () -> VerificationJsonFormatter.format(program, report));
  }
}
