package org.asaman.engine.source.crates;

import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Set;
import org.asaman.formats.toml.TomlTableReader;
import org.asaman.formats.toml.TomlLiterals;

/// What Cargo is told for a build, in a file above the source: where crates are, and which flags
/// rustc gets beside the source's own.
///
/// The variable RUSTFLAGS would take the place of flags that a source states; a file adds to them.
///
/// @param own the configurations that the source has
record CargoConfiguration(List<TomlTableReader> own) {
  /// Their folder is beside the one that the file lies in.
  private static final String CRATES =
      """
      [source.crates-io]
      replace-with = "asaman"

      [source.asaman]
      directory = "crates"

      """;

  /// Whether the source brings its crates along.
  boolean vendors() {
    return own.stream()
        .flatMap(table -> table.optionalTable("source").stream())
        .flatMap(sources -> sources.optionalTable("crates-io").stream())
        .anyMatch(source -> source.has("replace-with"));
  }

  /// Whether rustc is asked for code for the processor that it runs on.
  boolean isForOwnProcessor() {
    return own.stream()
        .map(table -> table.toToml(Set.of("build", "target", "profile"), Set.of()))
        .anyMatch(text -> text.contains("target-cpu=native"));
  }

  byte[] text(List<String> flags, String repositories) {
    // Cargo heeds the flags of [build] only where no [target] has any.
    String text =
        (vendors() ? "" : CRATES + repositories)
            + (targetHasFlags() ? "[target.'cfg(all())']\n" : "[build]\n")
            + "rustflags = "
            + TomlLiterals.array(flags)
            + "\n";
    return text.getBytes(StandardCharsets.UTF_8);
  }

  private boolean targetHasFlags() {
    return own.stream()
        .flatMap(table -> table.optionalTable("target").stream())
        .flatMap(
            targets -> targets.keys().stream().flatMap(key -> targets.optionalTable(key).stream()))
        .anyMatch(target -> target.has("rustflags"));
  }
}
