package org.asaman.apps.cli.terminal;

import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import org.asaman.engine.toolchain.platform.LinuxTargetPlatform;
import org.asaman.formats.problem.ProblemFormatter;
import org.asaman.sync.SyncReport;
import org.asaman.sync.install.EnvironmentReport;

/// Formats the summary line of `asaman sync`, such as `3 wheels for Python 3.12: 1 built, 2 kept`.
public final class SyncReportFormatter {
  private SyncReportFormatter() {}

  public static String format(SyncReport report) {
    String counts =
        report.wheelCounts().entrySet().stream()
            .map(entry -> entry.getValue() + " " + entry.getKey().name().toLowerCase(Locale.ROOT))
            .collect(Collectors.joining(", "));
    String publishedPackages = String.join(", ", report.publishedPackages());
    return ProblemFormatter.pluralize(report.totalWheels(), "wheel")
        + " for Python "
        + String.join(", ", report.pythons())
        + LinuxTargetPlatform.messageSuffix(report.platforms())
        + (counts.isEmpty() ? "" : ": " + counts)
        + (publishedPackages.isEmpty() ? "" : " (as published: " + publishedPackages + ")")
        + report.environment().map(SyncReportFormatter::formatEnvironment).orElse("");
  }

  private static String formatEnvironment(EnvironmentReport environment) {
    List<String> uncheckedPackages = environment.packages();
    List<String> startupFiles = environment.startup();
    List<String> dataFiles = environment.dataFiles();
    return "; installed and verified in "
        + environment.folder()
        + (uncheckedPackages.isEmpty()
            ? ""
            : "; unchecked: " + ProblemFormatter.abbreviateList(uncheckedPackages, 4))
        + (startupFiles.isEmpty()
            ? ""
            : " (Python starts with " + ProblemFormatter.abbreviateList(startupFiles, 10) + ")")
        + (dataFiles.isEmpty()
            ? ""
            : "; data of no package: " + ProblemFormatter.abbreviateList(dataFiles, 3));
  }
}
