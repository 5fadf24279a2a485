package org.asaman.formats.config;

import java.util.Locale;

/// The settings that give the default of a command-line option with the same name.
///
/// A settings file may be untrusted. Never add an option that weakens the sandbox or TLS
/// verification.
public enum SettingKey {
  INDEX_URL(Type.TEXT),
  EXCLUDE_NEWER(Type.TEXT),
  SOURCE_DATE_EPOCH(Type.TEXT),
  BUILD_DEPS(Type.TEXT),
  PLAT(Type.TEXT),
  TOOLCHAIN(Type.TEXT),
  BUILD_TAG(Type.TEXT),
  OUTPUT(Type.LOCATION),
  ROOT(Type.LOCATION),
  FIND_LINKS(Type.LOCATION),
  TOOLCHAIN_MIRROR(Type.LOCATION),
  WHEELS_FROM(Type.LOCATION),
  NO_INDEX(Type.FLAG),
  NO_HASH(Type.FLAG),
  LOCKED(Type.FLAG),
  REPAIR(Type.FLAG),
  STRIP(Type.FLAG),
  RAW(Type.FLAG),
  KEEP_SOURCES(Type.FLAG),
  HERMETIC(Type.FLAG),
  /// Stands for `hermetic = false`.
  NO_HERMETIC(Type.FLAG),
  TIMEOUT(Type.SPECIAL),
  PYTHON(Type.SPECIAL);

  /// How [ConfigReader] reads the value.
  enum Type {
    TEXT,
    /// One or more paths or URLs.
    LOCATION,
    FLAG,
    /// A value with a reader of its own.
    SPECIAL
  }

  final Type type;

  SettingKey(Type type) {
    this.type = type;
  }

  /// Returns the key in the settings file, such as `index-url`.
  public String key() {
    return name().toLowerCase(Locale.ROOT).replace('_', '-');
  }

  /// Returns the name of the option, such as `--index-url`.
  public String option() {
    return "--" + key();
  }
}
