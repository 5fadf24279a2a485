package org.asaman.sync.write;

import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.asaman.formats.config.PackageSettingsFile;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.problem.Message;
import org.asaman.formats.problem.ProblemFormatter;
import org.asaman.sync.read.ProjectGit;

/// Finds wheels that are near or over the size limit of git hosts for a committed file. asaman's CI
/// jobs use the same limits, in `large_files.py`.
record LargeWheelCheck(ProjectGit git, PackageSettingsFile settings) {
  private static final long MEBIBYTE = 1L << 20;
  private static final long WARNING_BYTES = 50 * MEBIBYTE;

  /// Returns a warning for the large wheels that git neither ignores nor stores in Git LFS.
  Optional<Message> findWarning(List<Path> wheels) {
    List<Path> large = wheels.stream().filter(wheel -> size(wheel) > WARNING_BYTES).toList();
    Set<Path> ignored = git.ignored(large).keySet();
    List<String> descriptions =
        large.stream()
            .filter(wheel -> !ignored.contains(wheel) && !git.usesLfs(wheel))
            .map(wheel ->
                wheel.getFileName() + " is " + Math.ceilDiv(size(wheel), MEBIBYTE) + " MiB")
            .toList();
    if (descriptions.isEmpty()) {
      return Optional.empty();
    }
    return Optional.of(
        Message.of(ProblemFormatter.abbreviateList(descriptions, 3))
            .withDetail("large files slow git down, and GitHub rejects files over 100 MiB")
            .withHints(
                Hint.of("before you commit, run `git lfs track \"*.whl\"`"),
                settings.globalHint(
                    "to host the wheels on your own index instead",
                    "wheels-from",
                    List.of("https://wheels.example.org/simple"))));
  }

  private static long size(Path wheel) {
    return wheel.toFile().length();
  }
}
