package org.asaman.formats.toml;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.tomlj.MutableTomlTable;
import org.tomlj.Toml;
import org.tomlj.TomlParseResult;
import org.tomlj.TomlVersion;
import org.tomlj.TomlWriteOptions;

/// Changes the keys of one table, and keeps every other byte of its file.
///
/// @param table the path of the table, which is made if it is missing
/// @param values strings, numbers, booleans, or lists of strings
public record TomlEdit(List<String> table, Map<String, Object> values) {

  /// Python's own parser reads no later version.
  private static final TomlWriteOptions OPTIONS =
      TomlWriteOptions.defaults().withVersion(TomlVersion.V1_0_0);

  public boolean isEmpty() {
    return values.isEmpty();
  }

  public String applyTo(Path file, String text) {
    Table parent = Table.parse(file.toString(), text, "correct it");
    for (String key : table) {
      parent = parent.tableOrEmpty(key); // refuses a key that holds something else
    }
    TomlParseResult root = Toml.parse(text, TomlVersion.V1_1_0);
    MutableTomlTable changed = root.getOrCreateTable(table);
    values.forEach((key, value) -> changed.set(List.of(key), value));

    return Toml.parse(text, TomlVersion.V1_0_0).hasErrors() ? root.toToml() : root.toToml(OPTIONS);
  }

  /// The table's header, and a line for each change.
  public List<String> lines() {
    return applyTo(Path.of(""), "").lines().toList();
  }
}
