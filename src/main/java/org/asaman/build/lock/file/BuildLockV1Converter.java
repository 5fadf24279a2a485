package org.asaman.build.lock.file;

import static org.asaman.build.lock.file.BuildLockReader.RECREATE_HINT;

import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import org.asaman.formats.requirements.Release;
import org.asaman.formats.toml.TomlTableReader;
import org.asaman.host.pins.HermeticBuildRules;

/// Reads a build lock of format 1.0, which differs from today's format in three ways:
///
/// - The file is its only target, and has the first revision of the build rules.
/// - It has one list of build tools, to which the packages refer as `NAME==VERSION`.
/// - Its `options` are in a comment.
final class BuildLockV1Converter {
  static final String FORMAT = "1.0";

  /// The first line of the earliest locks.
  static final String HEADER =
      "# Every input of the builds of a requirements file: made by asaman lock, used by asaman -r.";

  private BuildLockV1Converter() {}

  static MultiTargetBuildLock read(TomlTableReader root, BuildLockReader reader) {
    BuildLockTomlSchema.rejectUnknownKeys(
        root, BuildLockTomlSchema.TOP_OF_V1, reader.targetSchema());
    SortedMap<Release, LockedBuildRequirement> tools = new TreeMap<>();
    for (TomlTableReader table : root.tables("build-requirements")) {
      LockedBuildRequirement tool = reader.readRequirement(table);
      if (tools.putIfAbsent(tool.release(), tool) != null && !reader.isMergeSide()) {
        throw table.error("name", tool.release() + " is listed twice", RECREATE_HINT);
      }
    }
    Function<TomlTableReader, List<Release>> toolReader =
        entry -> {
          List<Release> releases = entry.parseEach("build-requirements", Release::parse);
          for (Release release : releases) {
            if (!tools.containsKey(release) && !reader.isMergeSide()) {
              throw entry.error(
                  "build-requirements",
                  "a package needs " + release + ", but no file is locked for it",
                  RECREATE_HINT);
            }
          }
          return releases;
        };
    boolean fromSource = BuildLockReader.readFromSource(root);
    BuildLock lock =
        reader.readOwnEntries(root, fromSource, HermeticBuildRules.FIRST, tools, toolReader);
    return new MultiTargetBuildLock(List.of(lock));
  }

  /// Returns the tables of the targets, in either format.
  static List<TomlTableReader> targets(TomlTableReader root) {
    return root.has("targets") ? root.tables("targets") : List.of(root);
  }

  /// Turns the comment `# options = ["--extra=db"]` into a key, and returns any other line as it
  /// is.
  static String uncommentOptions(String line) {
    return line.startsWith("# options") ? line.substring(2) : line;
  }
}
