package org.asaman.sync.read;

import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.asaman.formats.applock.DependencyFileReader;
import org.asaman.formats.applock.GroupAndExtraSelection;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.Hint;

/// Refuses an empty requirements file, such as a failed export leaves behind. A sync of it would
/// delete the wheels and uninstall every package.
public final class EmptyRequirementsCheck {
  private EmptyRequirementsCheck() {}

  /// Throws if the file seems empty by mistake, unless the project was last synced without
  /// packages.
  ///
  /// @param installs whether the sync changes an environment
  public static void run(
      ProjectLayout layout,
      boolean installs,
      Map<String, String> environment,
      List<String> command) {
    if (DependencyFileReader.isLock(layout.input())) {
      return;
    }
    DependencyFileReader.ParsedFile input =
        new DependencyFileReader(environment, Map::of, GroupAndExtraSelection.BUILD_DEFAULTS)
            .parse(layout.input(), layout.root());
    if (!input.problems().isEmpty() || !input.requirements().orElseThrow().isUnexpectedlyEmpty()) {
      return;
    }
    VerifiedFileIndex listed = VerifiedFileIndex.read(layout.verifiedFile(), layout.input());
    if (listed.text().isEmpty() ? installs : !listed.hashes().isEmpty()) {
      throw AsamanException.badFile(
          layout.input(),
          "the file lists no package, so a sync would remove all packages and their wheels",
          Hint.of(
              "if the file is empty by mistake, restore it, or repeat the command that wrote it"),
          Hint.command(
              "to remove them, run",
              Stream.concat(
                      command.stream().filter(word -> !word.equals("--locked")),
                      Stream.of("--allow-empty-requirements"))
                  .toList()));
    }
  }
}
