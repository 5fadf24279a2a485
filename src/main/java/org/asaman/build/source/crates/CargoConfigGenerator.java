package org.asaman.build.source.crates;

import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Set;
import org.asaman.formats.toml.TomlTableReader;
import org.asaman.formats.toml.TomlValueFormatter;

/// Generates a Cargo `config.toml` that points to the vendored crates and adds rustc flags. The
/// file goes into a parent directory of the package's source.
///
/// Cargo merges the flags in this file with the package's own flags. The `RUSTFLAGS` variable is
/// unsuitable, because it would replace the package's flags.
///
/// @param sourceConfigs the `.cargo/config.toml` files in the package's source
record CargoConfigGenerator(List<TomlTableReader> sourceConfigs) {
  /// Makes Cargo read crates from a local directory instead of its default registry. That
  /// directory, `crates`, is next to `.cargo`.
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
        .anyMatch(table -> table.tableAt("source.crates-io").has("replace-with"));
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
            + TomlValueFormatter.array(rustFlags)
            + "\n";
    return text.getBytes(StandardCharsets.UTF_8);
  }

  private boolean hasTargetRustFlags() {
    return sourceConfigs.stream()
        .map(table -> table.tableOrEmpty("target"))
        .flatMap(targets -> targets.keys().stream().map(targets::tableOrEmpty))
        .anyMatch(target -> target.has("rustflags"));
  }
}
