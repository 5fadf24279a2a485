package org.asaman.apps.cli.commands;

import static org.asaman.formats.problem.AsamanException.throwUsageIf;

import java.nio.file.Path;
import java.util.Locale;
import org.asaman.apps.cli.terminal.AsamanVersion;
import org.asaman.apps.cli.terminal.Console;
import org.asaman.apps.cli.terminal.ReportFileWriter;
import org.asaman.apps.report.VerificationJsonFormatter;
import org.asaman.apps.report.VerificationMarkdownFormatter;
import org.asaman.apps.report.VerificationReport;
import org.asaman.apps.report.VerificationSarifFormatter;
import org.asaman.apps.report.VerificationTextFormatter;
import org.asaman.formats.problem.Hint;
import picocli.CommandLine.Option;

/// Prints a verification in the format that `--format` names.
final class VerificationReportPrinter {
  enum Format {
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
      description = "Print the result as text (the default), json, markdown or sarif.")
  Format format = Format.TEXT;

  void checkUsage(ReportFileWriter files) {
    throwUsageIf(
        format != Format.TEXT && format != Format.JSON && files.printsJson(),
        "--json - and --format " + format + " both write to standard output",
        Hint.of("name a file for --json"));
  }

  void print(
      VerificationReport report,
      Console console,
      CommonCommandOptions common,
      ReportFileWriter files) {
    if (format != Format.TEXT) {
      console.reserveOutput();
    }
    report.warnings().forEach(console::warning);
    new VerificationTextFormatter(console::line, common.quiet, common.verbose).print(report);
    switch (format) {
      case TEXT -> {}
      case JSON -> {
        if (!files.printsJson()) {
          console.json(VerificationJsonFormatter.of(AsamanVersion.text(), report));
        }
      }
      case MARKDOWN -> console.document(VerificationMarkdownFormatter.of(report));
      case SARIF ->
          console.json(VerificationSarifFormatter.of(AsamanVersion.text(), report, Path.of("")));
    }
    if (files.json.isPresent() || files.html.isPresent()) {
      files.write(console, VerificationJsonFormatter.of(AsamanVersion.text(), report));
    }
  }
}
