package org.asaman.engine.source.crates;

import java.util.List;
import java.util.Optional;
import org.asaman.formats.problem.ExceptionTranslator;
import org.asaman.formats.toml.TomlTableReader;

/// Reads the crates that a `Cargo.lock` takes from a registry or from git; those of the source
/// itself are left out.
final class CargoLock {
  private static final String HINT = "tell the maintainers of the package";

  private CargoLock() {}

  static List<Crate> read(String shown, String text) {
    TomlTableReader root = TomlTableReader.parse(shown, text, HINT);
    Optional<TomlTableReader> metadata = root.optionalTable("metadata");
    return root.tables("package").stream()
        .flatMap(entry ->
            entry
                .optionalString("source")
                .filter(source -> !source.startsWith("git+"))
                .map(source -> crate(entry, source, metadata))
                .stream())
        .distinct()
        .sorted()
        .toList();
  }

  static List<GitCrate> fromGit(String shown, String text) {
    return !text.contains("git+")
        ? List.of()
        : TomlTableReader.parse(shown, text, HINT).tables("package").stream()
            .filter(entry -> entry.optionalString("source").orElse("").startsWith("git+"))
            .map(entry -> entry.parseRequired("source", source -> GitCrate.of(entry.string("name"), source)))
            .toList();
  }

  private static Crate crate(TomlTableReader entry, String source, Optional<TomlTableReader> metadata) {
    String name = entry.string("name");
    String version = entry.string("version");

    // Until 2020 checksums stood in a table of their own.
    String key = "checksum " + name + " " + version + " (" + source + ")";
    String checksum =
        entry
            .optionalString("checksum")
            .or(() -> metadata.flatMap(table -> table.optionalString(key)))
            .orElseThrow(() ->
                entry.error(
                    "name", "the crate " + name + " " + version + " has no checksum", HINT));
    return ExceptionTranslator.parse(
        () -> new Crate(name, version, checksum), reason -> entry.error("name", reason, HINT));
  }
}
