package org.asaman.apps.cli.terminal;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.asaman.formats.buildrecord.BuildRecord;
import org.asaman.formats.project.ProjectDependencyFiles;
import org.asaman.proof.input.VerifyTargets;

/// Lists the files of a release, and the next steps.
public final class ReleaseBuildSummaryFormatter {
  private ReleaseBuildSummaryFormatter() {}

  public static List<String> of(Path folder, List<BuildRecord> records) {
    Map<String, String> files = new LinkedHashMap<>();
    for (BuildRecord record : records) {
      files.put(record.inputs().sdist().filename(), record.inputs().sdist().sha256());
      files.put(record.wheel().filename(), record.wheel().sha256());
    }
    List<String> lines = new ArrayList<>();
    files.forEach((name, sha256) -> lines.add(sha256 + "  " + folder.resolve(name)));
    lines.add("");
    List<String> others =
        ProjectDependencyFiles.glob(folder, "[!.]*").stream()
            .map(file -> String.valueOf(file.getFileName()))
            .filter(name -> !files.containsKey(name))
            .toList();
    if (!others.isEmpty()) {
      lines.add("Not from this build, so remove before the upload: " + String.join(", ", others));
    }
    if (files.keySet().stream().anyMatch(name -> name.contains("-linux_"))) {
      lines.add("Public indexes refuse the tag linux. Add --repair to get a manylinux wheel.");
    }
    lines.add(
        "To check it:  asaman verify "
            + folder
            + (VerifyTargets.isReleaseFolder(folder) ? "" : " --find-links " + folder));
    lines.add("To upload it: twine upload " + folder + "/*");
    return lines;
  }
}
