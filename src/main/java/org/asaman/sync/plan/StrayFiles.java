package org.asaman.sync.plan;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.asaman.build.plan.OutputAsInputGuard;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.DisplayTextSanitizer;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.problem.Message;
import org.asaman.formats.problem.ProblemFormatter;
import org.asaman.formats.requirements.ArchiveFileExtensions;
import org.asaman.host.event.ProgressEvent;

/// Finds unexpected files in the wheel folder.
///
/// pip and uv read many file types from a `--find-links` folder, so only an allowlist counts as
/// harmless.
public final class StrayFiles {
  /// The names of build records, signatures, documents and git's own files.
  private static final Pattern HARMLESS =
      Pattern.compile(
          "[\\w.+!-]+\\.(json|md|rst)|README(\\.txt)?|\\.(git(ignore|attributes|keep)|keep|DS_Store)");

  private StrayFiles() {}

  /// Lists the stray files, links and subfolders.
  ///
  /// @param wanted the names of the planned wheels
  public static List<Path> in(OutputAsInputGuard folder, Set<String> wanted) {
    if (!Files.isDirectory(folder.outputFolder())) {
      return List.of();
    }
    try (Stream<Path> entries = Files.list(folder.outputFolder())) {
      return entries
          .filter(entry -> {
            String name = String.valueOf(entry.getFileName());
            return !Files.isRegularFile(entry, LinkOption.NOFOLLOW_LINKS)
                || !(wanted.contains(name)
                    || HARMLESS.matcher(name).matches()
                    || isSource(entry, folder));
          })
          .sorted()
          .toList();
    } catch (IOException e) {
      throw AsamanException.unreadable(folder.outputFolder(), e);
    }
  }

  /// Whether the application's lock lists this file as a local path dependency. A copy of a
  /// published wheel does not count.
  private static boolean isSource(Path file, OutputAsInputGuard folder) {
    String name = String.valueOf(file.getFileName());
    return name.matches("[\\w.+!-]+")
        && folder
            .findPinningRequirement(file)
            .filter(line -> ArchiveFileExtensions.isSdist(name) || folder.isSourceOf(line))
            .isPresent();
  }

  public static ProgressEvent warning(List<Path> files) {
    return new ProgressEvent.Warning(
        Message.of(
                files.getFirst().resolveSibling("") + " has files that are not your locked wheels")
            .withDetail(
                ProblemFormatter.abbreviateList(
                    files.stream()
                        .map(
                            file -> DisplayTextSanitizer.escape(String.valueOf(file.getFileName())))
                        .toList(),
                    3))
            .withHints(Hint.of("move or delete them, so that pip or uv cannot install them")));
  }
}
