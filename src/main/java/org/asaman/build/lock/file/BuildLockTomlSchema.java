package org.asaman.build.lock.file;

import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.asaman.formats.toml.TomlTableReader;

/// The allowed keys of each TOML table in a build lock file.
///
/// An attacker could edit any value in a build lock file. So when you add a key, document in
/// `lock-fields.txt` whether asaman verifies its value, for example by comparing it with
/// `pyproject.toml`. `LockFieldsTest` fails for undocumented keys.
enum BuildLockTomlSchema {
  TOP("lock-version created-by build-deps build-rules options targets build-pythons"),
  TOP_OF_V1("lock-version created-by build-deps build-requirements"),
  TARGET("interpreter toolchain packages projects only-binary plat"),
  BUILD_PYTHON("interpreter toolchain packages"),
  PROJECT_TARGET("interpreter toolchain project"),
  INTERPRETER("implementation version platform free-threaded"),
  TOOLCHAIN("spec packages"),
  PACKAGE(
      "name version requested sdist build-backend backend-path requires dynamic-requires"
          + " as-of as-of-reason undated build-requirements settings crates cargo-locks"
          + " other-crates toolchain switches wraps installer-settings"),
  OWN_PROJECT(
      "path build-backend backend-path requires dynamic-requires as-of as-of-reason undated"
          + " build-requirements installer-settings"),
  SHARED_PACKAGE("name version built-with"),
  CARGO_LOCK("path text"),
  BUILD_REQUIREMENT("name version binary from-project sdist wheels"),
  FILE("name upload-time url path size hashes");

  final String keys;

  BuildLockTomlSchema(String keys) {
    this.keys = keys;
  }

  /// Throws if the table has a key that none of the schemas allows.
  static void rejectUnknownKeys(TomlTableReader table, BuildLockTomlSchema... schemas) {
    table.rejectUnknownKeys(
        Stream.of(schemas).map(schema -> schema.keys).collect(Collectors.joining(" ")),
        BuildLockReader.RECREATE_HINT);
  }
}
