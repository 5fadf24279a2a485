package org.asaman.formats.applock;

import java.util.List;
import java.util.Map;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.toml.TomlTableReader;

/// The keys of a lock format that asaman knows, in the tables that select or pin packages.
///
/// The tools promise that a newer minor version of their format only adds keys. asaman reads such a
/// lock unless it has a new key in one of these tables, which could change what gets installed.
///
/// @param keysByPath the keys of each such table, separated by spaces. In a path, a dot leads into
///   a table or an array of tables, and `*` stands for every key
record KnownLockKeys(Map<String, String> keysByPath) {
  static final Hint UPGRADE_HINT =
      Hint.of("upgrade asaman, or regenerate the lock file with an older release of its tool");

  /// Throws if the lock has a key that asaman does not know.
  ///
  /// @param format the lock's format, such as `uv.lock revision 6`
  void requireIn(TomlTableReader root, String format) {
    for (String path : keysByPath.keySet().stream().sorted().toList()) {
      List<String> knownKeys = List.of(keysByPath.getOrDefault(path, "").split(" "));
      List<TomlTableReader> tables = List.of(root);
      for (String segment : path.isEmpty() ? new String[0] : path.split("\\.", -1)) {
        tables =
            tables.stream()
                .flatMap(table ->
                    (segment.equals("*") ? table.keys() : List.of(segment))
                        .stream().flatMap(key -> table.tableOrTables(key).stream()))
                .toList();
      }
      for (TomlTableReader table : tables) {
        for (String key : table.keys()) {
          if (!knownKeys.contains(key)) {
            throw table.error(
                key,
                format + " has the new key '" + key + "', which may change what is installed",
                UPGRADE_HINT);
          }
        }
      }
    }
  }
}
