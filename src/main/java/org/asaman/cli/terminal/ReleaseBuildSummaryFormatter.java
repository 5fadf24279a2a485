package org.asaman.cli.terminal;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.asaman.formats.buildrecord.BuildRecord;
import org.asaman.formats.problem.ShellQuoter;
import org.asaman.formats.project.ProjectDependencyFiles;

/// Formats the summary of `asaman build --release`: the built files with their hashes, and the
/// commands with which the maintainer checks and uploads them, and users verify them.
public final class ReleaseBuildSummaryFormatter {
  private ReleaseBuildSummaryFormatter() {}

  public static List<String> formatLines(Path outputDirectory, List<BuildRecord> records) {
    Map<String, String> sha256ByFileName = new LinkedHashMap<>();
    for (BuildRecord record : records) {
      sha256ByFileName.put(record.inputs().sdist().filename(), record.inputs().sdist().sha256());
      sha256ByFileName.put(record.wheel().filename(), record.wheel().sha256());
    }
    List<String> lines = new ArrayList<>();
    sha256ByFileName.forEach(
        (name, sha256) -> lines.add(sha256 + "  " + outputDirectory.resolve(name)));
    lines.add("");
    List<String> leftoverFiles =
        ProjectDependencyFiles.glob(outputDirectory, "[!.]*").stream()
            .map(file -> String.valueOf(file.getFileName()))
            .filter(name -> !sha256ByFileName.containsKey(name))
            .toList();
    if (!leftoverFiles.isEmpty()) {
      lines.add(
          "Before you upload, remove these files, which are not from this build: "
              + String.join(", ", leftoverFiles));
    }
    lines.add("To check it:  asaman verify " + ShellQuoter.quote(outputDirectory.toString()));
    lines.add("To upload it: twine upload " + outputDirectory + "/*");
    lines.add("With these files, your users can run:");
    lines.add(
        sha256ByFileName.keySet().stream()
            .map(ShellQuoter::quote)
            .collect(Collectors.joining(" ", "  asaman verify ", "")));
    return lines;
  }
}
