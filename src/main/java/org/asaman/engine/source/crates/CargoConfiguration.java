package org.asaman.engine.source.crates;

import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Set;
import org.asaman.formats.toml.TomlLiterals;
import org.asaman.formats.toml.TomlTableReader;

/// Generates the Cargo `config.toml` that a build gets in a parent directory of its source. The
/// file points Cargo to the vendored crates and adds rustc flags.
///
/// The `RUSTFLAGS` variable would override the package's own flags, whereas Cargo merges the flags
/// of configuration files.
///
/// @param sourceConfigs the package's own `.cargo/config.toml` files
record CargoConfiguration(List<TomlTableReader> sourceConfigs) {
  /// Replaces Cargo's default registry with the `crates` directory, a sibling of the directory that
  /// holds the generated file.
  private static final String CRATES_IO_REPLACEMENT =
      """
      [source.crates-io]
      replace-with = "asaman"

      [source.asaman]
      directory = "crates"

      """;

  /// Returns true if the package ships its own crates, as shown by a `replace-with` setting for the
  /// default registry.
  boolean hasVendoredCrates() {
    return sourceConfigs.stream()
        .flatMap(table -> table.optionalTable("source").stream())
        .flatMap(sources -> sources.optionalTable("crates-io").stream())
        .anyMatch(source -> source.has("replace-with"));
  }

  /// Returns true if the package tells rustc to optimize for the build machine's CPU.
  boolean targetsNativeCpu() {
    return sourceConfigs.stream()
        .map(table -> table.toToml(Set.of("build", "target", "profile"), Set.of()))
        .anyMatch(text -> text.contains("target-cpu=native"));
  }

  byte[] render(List<String> rustFlags, String gitReplacements) {
    // Cargo ignores the rustflags in [build] if a [target] table also sets rustflags.
    String text =
        (hasVendoredCrates() ? "" : CRATES_IO_REPLACEMENT + gitReplacements)
            + (hasTargetRustFlags() ? "[target.'cfg(all())']\n" : "[build]\n")
            + "rustflags = "
            + TomlLiterals.array(rustFlags)
            + "\n";
    return text.getBytes(StandardCharsets.UTF_8);
  }

  private boolean hasTargetRustFlags() {
    return sourceConfigs.stream()
        .flatMap(table -> table.optionalTable("target").stream())
        .flatMap(
            targets -> targets.keys().stream().flatMap(key -> targets.optionalTable(key).stream()))
        .anyMatch(target -> target.has("rustflags"));
  }
}
