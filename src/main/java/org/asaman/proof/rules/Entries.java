package org.asaman.proof.rules;

import java.util.List;
import org.asaman.proof.model.Difference;
import org.asaman.proof.model.Finding;
import org.asaman.proof.model.Rule;
import org.asaman.proof.tree.Content;

/// Differences that are in an archive's entries, and in no file's content. Honest tools cause most
/// of them, so they are notes.
public final class Entries {
  private Entries() {}

  /// `executable` says whether the published file is.
  public static Finding executableBit(String path, boolean executable) {
    List<String> lines =
        executable
            ? List.of("-executable", "+not executable")
            : List.of("-not executable", "+executable");
    return new Finding(
            Rule.EXECUTABLE_BIT,
            path,
            true,
            true,
            List.of(new Difference(path, Difference.Kind.MEMBER, "mode", "", "", lines)))
        .asNote();
  }

  /// A folder that a wheel adds at its top is no note: Python imports it as a new package.
  public static Finding emptyFolder(String folder, boolean added) {
    Finding finding = new Finding(Rule.EMPTY_FOLDER, folder, added, !added, List.of());
    return added && folder.matches("\\w+/") ? finding : finding.asNote();
  }

  /// Whether a script or program can be started, and its source cannot.
  public static boolean becameExecutable(Sides sides, String path) {
    return sides.found.has(path)
        && sides.expected.has(path)
        && sides.found.isExecutable(path)
        && !sides.expected.isExecutable(path)
        && sides.isInstalled(path)
        && !path.startsWith(".data/scripts/")
        && Content.isProgram(sides.found.head(path, 4));
  }
}
