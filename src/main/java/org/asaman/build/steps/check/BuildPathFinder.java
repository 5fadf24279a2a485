package org.asaman.build.steps.check;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import org.asaman.build.buildenv.BuildEnvironmentVariables;
import org.asaman.build.steps.wheel.BuiltWheel;
import org.asaman.formats.archive.ArchiveLimits;
import org.asaman.formats.archive.ZipArchive;
import org.asaman.formats.archive.ZipMember;
import org.asaman.host.cache.DiskCacheStore;

/// Finds the text files of a wheel that point into its build directory, which is gone after the
/// build. It reads the first 4 MiB of each file.
final class BuildPathFinder {
  private static final int MAX_FILE_BYTES = 4 << 20;

  /// Matches metadata and the input of compilers, which no installed program follows.
  private static final Pattern UNUSED_FILE_PATTERN =
      Pattern.compile("[^/]*\\.dist-info/.*|.*\\.(c|cc|cpp|cxx|h|hpp)", Pattern.DOTALL);

  private static final Pattern COMMENT_PATTERN = Pattern.compile("\\s*+(#(?!!)|//|/?\\*)");

  private BuildPathFinder() {}

  private record Mentions(List<String> paths) {}

  /// Returns the paths of the files that mention the directory in which the wheel was built.
  static List<String> findIn(BuiltWheel wheel, DiskCacheStore store) {
    String directory = BuildEnvironmentVariables.buildDirectory(wheel.release());
    return store
        .facts()
        .get(
            Mentions.class,
            List.of(wheel.digest(), directory),
            () -> new Mentions(findIn(store.verifiedPath(wheel.digest()), directory)))
        .paths();
  }

  /// Returns the paths of the files that have `directory` outside a comment line.
  static List<String> findIn(Path wheel, String directory) {
    try (ZipArchive archive = ZipArchive.open(wheel, ArchiveLimits.DEFAULT)) {
      return archive.members().stream()
          .filter(member -> !UNUSED_FILE_PATTERN.matcher(member.name()).matches())
          .filter(member -> mentions(archive.readFirstBytes(member, MAX_FILE_BYTES), directory))
          .map(ZipMember::name)
          .toList();
    }
  }

  /// Binary files do not count, as their debug information names the files that they came from.
  private static boolean mentions(byte[] content, String directory) {
    String text = new String(content, ISO_8859_1);
    return text.contains(directory)
        && text.indexOf('\0') < 0
        && text.lines()
            .anyMatch(
                line -> line.contains(directory) && !COMMENT_PATTERN.matcher(line).lookingAt());
  }
}
