package org.asaman.build.source.crates;

import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.ExceptionTranslator;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.problem.Message;
import org.asaman.formats.problem.Problem;
import org.asaman.formats.problem.SentenceFragments;
import org.asaman.formats.toml.TomlTableReader;
import org.asaman.host.pins.RegistryCrate;

/// Parses the registry and git dependencies in a `Cargo.lock`. Local crates, which have no `source`
/// key, are skipped.
final class CargoLockParser {
  private static final Hint HINT =
      Hint.of("report this to the package's maintainers, and use another version");

  private CargoLockParser() {}

  static List<RegistryCrate> parseRegistryCrates(String displayName, String text) {
    return parse(displayName, text, CargoLockParser::readRegistryCrates);
  }

  private static List<RegistryCrate> readRegistryCrates(TomlTableReader root) {
    Optional<TomlTableReader> metadata = root.optionalTable("metadata");
    return root.tables("package").stream()
        .flatMap(entry ->
            entry
                .optionalString("source")
                .filter(source -> !source.startsWith("git+"))
                .map(source -> parseCrate(entry, source, metadata))
                .stream())
        .distinct()
        .sorted()
        .toList();
  }

  static List<GitCrate> parseGitCrates(String displayName, String text) {
    return !text.contains("git+")
        ? List.of()
        : parse(displayName, text, CargoLockParser::readGitCrates);
  }

  private static List<GitCrate> readGitCrates(TomlTableReader root) {
    return root.tables("package").stream()
        .filter(entry -> entry.optionalString("source").orElse("").startsWith("git+"))
        .map(entry ->
            entry.parseRequired(
                "source",
                source ->
                    GitCrate.parse(
                        entry.string("name"), entry.optionalString("version").orElse(""), source)))
        .toList();
  }

  /// Reports an invalid entry as a defect of the package, because the user cannot edit the file.
  private static <T> T parse(String displayName, String text, Function<TomlTableReader, T> reader) {
    try {
      return reader.apply(TomlTableReader.parse(displayName, text, HINT));
    } catch (AsamanException e) {
      if (e.problem() instanceof Problem.InvalidInput error) {
        Message message =
            Message.of("cannot use the package's Rust lock file", HINT)
                .withCause(SentenceFragments.withSubject("this entry", error.message().summary()));
        throw new AsamanException(
            new Problem.InvalidInput(error.file(), error.line(), error.column(), message), e);
      }
      throw e;
    }
  }

  private static RegistryCrate parseCrate(
      TomlTableReader entry, String source, Optional<TomlTableReader> metadata) {
    String name = entry.string("name");
    String version = entry.string("version");

    // Lock files from before 2020 have their checksums in a separate [metadata] table.
    String legacyKey = "checksum " + name + " " + version + " (" + source + ")";
    String checksum =
        entry
            .optionalString("checksum")
            .or(() -> metadata.flatMap(table -> table.optionalString(legacyKey)))
            .orElseThrow(() ->
                entry.error("name", "the crate " + name + " " + version + " has no checksum"));
    return ExceptionTranslator.parse(
        () -> new RegistryCrate(name, version, checksum), reason -> entry.error("name", reason));
  }
}
