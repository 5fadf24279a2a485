package org.asaman.sync.install;

import java.nio.file.Path;
import java.util.List;
import org.asaman.formats.problem.Wording;

/// What the check of an environment left out.
///
/// @param packages those of others, and own projects in a form that asaman does not know
/// @param atStart those of their files that run when Python starts
/// @param data the data files that belong to no package
public record EnvironmentReport(
    Path folder, List<String> packages, List<String> atStart, List<String> data) {
  public String summary() {
    return "; installed and verified in "
        + folder
        + (packages.isEmpty() ? "" : "; unchecked: " + Wording.some(packages, 4))
        + (atStart.isEmpty() ? "" : " (Python starts with " + Wording.some(atStart, 10) + ")")
        + (data.isEmpty() ? "" : "; data of no package: " + Wording.some(data, 3));
  }
}
