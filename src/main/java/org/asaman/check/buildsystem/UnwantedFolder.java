package org.asaman.check.buildsystem;

import java.util.List;
import java.util.stream.Stream;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.toml.TomlTableReader;
import org.asaman.formats.toml.TomlValueFormatter;

/// A folder of a project that does not belong in the project's own sdist or wheel.
///
/// @param path its path in the project, without a trailing slash
/// @param filesInGit its files that git does not ignore
public record UnwantedFolder(String path, List<String> filesInGit) {

  boolean contains(String file) {
    return file.startsWith(path + "/");
  }

  /// Whether the predicted wheel gets a file of this folder.
  boolean isInWheel(BuildSimulationContext context) {
    return context.predictedContents().files().values().stream()
        .anyMatch(file -> contains(file.sourcePath()));
  }

  /// Returns the files that `git archive` would pack, once the folder is committed.
  List<String> exportedFiles(BuildSimulationContext context) {
    GitAttributes attributes = new GitAttributes(context.projectFiles());
    return filesInGit.stream().filter(file -> !attributes.isExportIgnored(file)).toList();
  }

  /// Suggests a line for a file such as `MANIFEST.in`.
  Hint lineHint(String file, String line) {
    return Hint.snippet(purpose() + ", add to the end of " + file, List.of(line));
  }

  /// Suggests one more pattern for a list in `pyproject.toml`.
  Hint patternHint(BuildSimulationContext context, String table, String key, String pattern) {
    return listHint(
        context.pyproject(),
        table,
        key,
        append(context.pyproject().tableAt(table).strings(key), pattern));
  }

  /// Suggests the value of a list in a TOML file. The lines have no header if the table exists, as
  /// TOML forbids a second one.
  Hint listHint(TomlTableReader file, String table, String key, List<?> values) {
    TomlTableReader existing = file.tableAt(table);
    String line = key + " = " + TomlValueFormatter.value(values);
    return existing.keys().stream()
            .allMatch(name -> existing.isTable(name) || existing.isArrayOfTables(name))
        ? Hint.snippet(purpose() + ", add to " + file.file(), List.of("[" + table + "]", line))
        : Hint.snippet(purpose() + ", set in `[" + table + "]` of " + file.file(), List.of(line));
  }

  static List<String> append(List<String> patterns, String pattern) {
    return Stream.concat(patterns.stream(), Stream.of(pattern)).toList();
  }

  String purpose() {
    return "to keep " + path + "/ out of your own package";
  }
}
