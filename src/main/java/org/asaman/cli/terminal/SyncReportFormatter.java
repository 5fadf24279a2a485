package org.asaman.cli.terminal;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import org.asaman.check.venv.OverwrittenFile;
import org.asaman.formats.problem.ProblemFormatter;
import org.asaman.host.platform.LinuxTargetPlatform;
import org.asaman.report.LineWrapper;
import org.asaman.sync.SyncReport;

/// Formats the summary of `asaman sync`, such as `3 wheels for Python 3.12: 1 built, 2 kept`.
public final class SyncReportFormatter {
  private static final int MAX_LINE_LENGTH = 100;

  private SyncReportFormatter() {}

  public static List<String> formatLines(SyncReport report) {
    String counts =
        report.wheelCounts().entrySet().stream()
            .map(entry -> entry.getValue() + " " + entry.getKey().name().toLowerCase(Locale.ROOT))
            .collect(Collectors.joining(", "));
    List<String> lines = new ArrayList<>();
    lines.add(
        ProblemFormatter.pluralize(report.totalWheels(), "wheel")
            + " for Python "
            + String.join(", ", report.pythons())
            + LinuxTargetPlatform.messageSuffix(report.platforms())
            + (counts.isEmpty() ? "" : ": " + counts));
    addDetail(lines, "not built from source", report.publishedPackages(), Integer.MAX_VALUE);
    report
        .environment()
        .ifPresent(environment -> {
          lines.add("installed and verified in " + environment.folder());
          addDetail(lines, "required, but not installed", environment.missingDependencies(), 8);
          if (!environment.packages().isEmpty()) {
            lines.add(
                "  unchecked: "
                    + ProblemFormatter.abbreviateList(environment.packages(), 4)
                    + " (not from your wheels; to check one, add it or its group)");
          }
          addDetail(
              lines, "unchecked files that run when Python starts", environment.startup(), 10);
          addDetail(
              lines,
              "overwritten, as two wheels have the same file",
              environment.overwritten().stream().map(OverwrittenFile::describe).toList(),
              3);
          addDetail(lines, "data files that belong to no package", environment.dataFiles(), 3);
        });
    return lines.stream()
        .flatMap(line -> LineWrapper.wrapProse(line, MAX_LINE_LENGTH).stream())
        .toList();
  }

  private static void addDetail(
      List<String> lines, String label, List<String> items, int maxItems) {
    if (!items.isEmpty()) {
      lines.add("  " + label + ": " + ProblemFormatter.abbreviateList(items, maxItems));
    }
  }
}
