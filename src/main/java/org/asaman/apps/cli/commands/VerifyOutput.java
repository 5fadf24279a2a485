package org.asaman.apps.cli.commands;

import static org.asaman.formats.problem.AsamanException.throwUsageIf;

import java.nio.file.Path;
import java.util.Locale;
import org.asaman.apps.cli.terminal.Console;
import org.asaman.apps.cli.terminal.ProgramVersion;
import org.asaman.apps.cli.terminal.ResultFiles;
import org.asaman.apps.report.Report;
import org.asaman.apps.report.VerifyJson;
import org.asaman.apps.report.VerifyMarkdown;
import org.asaman.apps.report.VerifySarif;
import org.asaman.apps.report.VerifyText;
import org.asaman.formats.problem.Hint;
import picocli.CommandLine.Option;

/// Prints a verification in the format that `--format` names.
final class VerifyOutput {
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

  void checkUsage(ResultFiles files) {
    throwUsageIf(
        format != Format.TEXT && format != Format.JSON && files.printsJson(),
        "--json - and --format " + format + " both write to standard output",
        Hint.of("name a file for --json"));
  }

  void print(Report report, Console console, CommonOptions common, ResultFiles files) {
    if (format != Format.TEXT) {
      console.reserveOutput();
    }
    report.warnings().forEach(console::warning);
    new VerifyText(console::line, common.quiet, common.verbose).print(report);
    switch (format) {
      case TEXT -> {}
      case JSON -> {
        if (!files.printsJson()) {
          console.json(VerifyJson.of(ProgramVersion.text(), report));
        }
      }
      case MARKDOWN -> console.document(VerifyMarkdown.of(report));
      case SARIF -> console.json(VerifySarif.of(ProgramVersion.text(), report, Path.of("")));
    }
    if (files.json.isPresent() || files.html.isPresent()) {
      files.write(console, VerifyJson.of(ProgramVersion.text(), report));
    }
  }
}
