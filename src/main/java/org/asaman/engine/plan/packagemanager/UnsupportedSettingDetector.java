package org.asaman.engine.plan.packagemanager;

import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.stream.Stream;
import org.asaman.engine.index.settings.PackageManagerConfigReader;
import org.asaman.engine.index.settings.PipConfigReader;
import org.asaman.formats.config.PackageSettingsFile;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.problem.Message;
import org.asaman.formats.requirements.PipOption;
import org.asaman.formats.requirements.PipOptionLine;
import org.asaman.formats.requirements.RequirementsFileOptions;
import org.asaman.formats.toml.TomlTableReader;

/// Collects warnings about package manager settings that asaman ignores, such as uv's
/// `no-build-isolation`.
public final class UnsupportedSettingDetector {
  static final Hint BUILD_REQUIRES_HINT =
      PackageSettingsFile.DEFAULT.packageHint(
          "if a package needs a specific build dependency",
          "PACKAGE",
          "extra-build-requires",
          List.of("REQUIREMENT"));
  static final Hint ONLY_BINARY_HINT =
      Hint.of("to use a published wheel, pass `--only-binary` with the package name to asaman");
  static final Hint EXCLUDE_NEWER_HINT = Hint.of("pass `--exclude-newer` with a date instead");
  static final Hint FROM_SOURCE_HINT =
      Hint.of("to build all build dependencies from source, pass `--build-deps=source`");
  private static final Hint NO_SOURCES_HINT =
      Hint.of("to use the index for a package, remove it from `[tool.uv.sources]`");

  /// A configuration key that asaman ignores, with a hint on what to use instead.
  private record UnsupportedKey(String name, Hint hint) {
    String variableName() {
      return "UV_" + name.toUpperCase(Locale.ROOT).replace('-', '_');
    }
  }

  private static final List<UnsupportedKey> UNSUPPORTED_UV_KEYS =
      List.of(
          new UnsupportedKey("no-build-isolation", BUILD_REQUIRES_HINT),
          new UnsupportedKey("no-build-isolation-package", BUILD_REQUIRES_HINT),
          new UnsupportedKey("no-build", ONLY_BINARY_HINT),
          new UnsupportedKey("no-build-package", ONLY_BINARY_HINT),
          new UnsupportedKey("only-binary", ONLY_BINARY_HINT),
          new UnsupportedKey(
              "require-build-hashes",
              Hint.of("commit asaman's lock file, which has a hash for every build dependency")),
          new UnsupportedKey("no-sources", NO_SOURCES_HINT),
          new UnsupportedKey("no-sources-package", NO_SOURCES_HINT),
          new UnsupportedKey("dependency-metadata", BUILD_REQUIRES_HINT),
          new UnsupportedKey("find-links", Hint.of("pass `--find-links` to asaman instead")));

  private static final List<UnsupportedKey> UNSUPPORTED_PIP_KEYS =
      List.of(
          new UnsupportedKey("no-build-isolation", BUILD_REQUIRES_HINT),
          new UnsupportedKey("only-binary", ONLY_BINARY_HINT));

  private final Set<Message> warnings = new LinkedHashSet<>();

  public List<Message> warnings() {
    return List.copyOf(warnings);
  }

  public void warn(String location, String setting, Hint... hints) {
    warn(Message.of("asaman does not apply `" + setting + "`", hints).at(location));
  }

  void warn(Message warning) {
    warnings.add(warning);
  }

  void checkUv(List<TomlTableReader> files, PackageManagerConfigReader settings) {
    for (TomlTableReader file : files) {
      UNSUPPORTED_UV_KEYS.forEach(key -> warnIfSet(file, key.name(), key.hint()));
      if (file.tables("index").stream().anyMatch(index -> index.has("exclude-newer"))) {
        warn(
            Message.of(
                    "asaman does not apply a per-index `exclude-newer`",
                    Hint.of("set `exclude-newer-package` for its packages instead"))
                .at(file.file()));
      }
    }
    Stream.concat(
            UNSUPPORTED_UV_KEYS.stream(),
            Stream.of(new UnsupportedKey("no-binary", FROM_SOURCE_HINT)))
        .filter(key ->
            settings
                .environmentVariable(key.variableName())
                .filter(value -> !value.matches("(?i)0|false"))
                .isPresent())
        .forEach(key -> warn("the environment", key.variableName(), key.hint()));
  }

  void checkPip(PipConfigReader pip, List<PipOptionLine> options) {
    UNSUPPORTED_PIP_KEYS.stream()
        .filter(key -> pip.installValue(key.name()).isPresent())
        .forEach(key -> warn("pip's configuration", key.name(), key.hint()));
    if (pip.installValue("constraint").isPresent()
        && pip.installValue("build-constraint").isEmpty()) {
      warn(
          Message.of(
              "asaman does not apply pip's `constraint` setting (`PIP_CONSTRAINT`)",
              Hint.of("to constrain build dependencies, set `PIP_BUILD_CONSTRAINT`")));
    }
    options.stream()
        .filter(line ->
            !RequirementsFileOptions.optionValues(List.of(line), PipOption.ONLY_BINARY).isEmpty())
        .forEach(line -> warn(line.origin().toString(), "--only-binary", ONLY_BINARY_HINT));
  }

  public void warnIfSet(TomlTableReader table, String key, Hint... hints) {
    if (table.isBoolean(key) ? table.isTrue(key) : table.has(key)) {
      warn(table.file(), key, hints);
    }
  }
}
