package org.asaman.engine.lock.file;

import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.asaman.formats.toml.TomlTableReader;

/// The allowed keys of each TOML table in a build lock.
///
/// Anyone may edit a lock, so each key must be checked against the files that people review, such
/// as the settings. `LockFieldsTest` fails until `lock-fields.txt` classifies a new key as either
/// derived from those files or freely chosen.
enum LockTableSchema {
  TOP("lock-version created-by build-deps"),
  TOP_WITH_TARGETS("build-rules options targets"),
  TOP_WITHOUT_TARGETS("build-requirements"),
  TARGET("interpreter toolchain packages only-binary"),
  PROJECT_TARGET("interpreter toolchain project"),
  INTERPRETER("implementation version platform free-threaded"),
  TOOLCHAIN("spec packages"),
  PACKAGE(
      "name version requested sdist build-backend backend-path requires dynamic-requires"
          + " as-of as-of-reason undated build-requirements settings crates cargo-locks"
          + " toolchain switches wraps installer-settings"),
  CARGO_LOCK("path text"),
  BUILD_REQUIREMENT("name version binary from-project sdist wheels"),
  FILE("name upload-time url path size hashes");

  final String keys;

  LockTableSchema(String keys) {
    this.keys = keys;
  }

  /// Throws if the table has a key that none of the schemas allows.
  static void rejectUnknownKeys(TomlTableReader table, LockTableSchema... schemas) {
    table.rejectUnknownKeys(
        Stream.of(schemas).map(schema -> schema.keys).collect(Collectors.joining(" ")),
        BuildLockReader.RECREATE_HINT);
  }
}
