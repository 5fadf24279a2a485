package org.asaman.engine.plan.packagemanager;

import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.asaman.engine.index.settings.PackageManagerConfigReader;
import org.asaman.engine.index.settings.PipConfigReader;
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
      Hint.of("list what a build needs in extra-build-requires");
  static final Hint ONLY_BINARY_HINT =
      Hint.of("to take a published wheel, use asaman's --only-binary NAME");
  static final Hint EXCLUDE_NEWER_HINT = Hint.of("use --exclude-newer DATE");

  /// A configuration key that asaman ignores, with a hint on what to use instead.
  private record UnsupportedKey(String name, Hint hint) {}

  private static final List<UnsupportedKey> UNSUPPORTED_UV_KEYS =
      List.of(
          new UnsupportedKey("no-build-isolation", BUILD_REQUIRES_HINT),
          new UnsupportedKey("no-build-isolation-package", BUILD_REQUIRES_HINT),
          new UnsupportedKey("no-build", ONLY_BINARY_HINT),
          new UnsupportedKey("no-build-package", ONLY_BINARY_HINT),
          new UnsupportedKey("only-binary", ONLY_BINARY_HINT),
          new UnsupportedKey(
              "require-build-hashes", Hint.of("asaman lock pins every build tool by its hash")),
          new UnsupportedKey("no-sources", Hint.of("remove the source")),
          new UnsupportedKey("no-sources-package", Hint.of("remove the source")),
          new UnsupportedKey("dependency-metadata", Hint.of("build tools keep their own metadata")),
          new UnsupportedKey("find-links", Hint.of("use asaman's --find-links")));

  private static final List<UnsupportedKey> UNSUPPORTED_PIP_KEYS =
      List.of(
          new UnsupportedKey("no-build-isolation", BUILD_REQUIRES_HINT),
          new UnsupportedKey("only-binary", ONLY_BINARY_HINT));

  private final Set<Message> warnings = new LinkedHashSet<>();

  public List<Message> warnings() {
    return List.copyOf(warnings);
  }

  public void warn(String location, String setting, Hint... hints) {
    warnings.add(Message.of("asaman does not apply " + setting, hints).at(location));
  }

  void checkUv(List<TomlTableReader> files, PackageManagerConfigReader settings) {
    for (TomlTableReader file : files) {
      UNSUPPORTED_UV_KEYS.forEach(key -> warnIfSet(file, key.name(), key.hint()));
      if (file.tables("index").stream().anyMatch(index -> index.has("exclude-newer"))) {
        warn(file.file(), "exclude-newer of one index", Hint.of("use exclude-newer-package"));
      }
    }
    Stream.concat(
            UNSUPPORTED_UV_KEYS.stream(),
            Stream.of(
                new UnsupportedKey(
                    "no-binary", Hint.of("to build all build tools, use --build-deps=source"))))
        .filter(key ->
            settings
                .environmentVariable("UV_" + key.name())
                .filter(value -> !value.matches("(?i)0|false"))
                .isPresent())
        .forEach(key -> warn("the environment", "uv's " + key.name(), key.hint()));
  }

  void checkPip(PipConfigReader pip, List<PipOptionLine> options) {
    UNSUPPORTED_PIP_KEYS.stream()
        .filter(key -> pip.installValue(key.name()).isPresent())
        .forEach(key -> warn("pip's configuration", key.name(), key.hint()));
    if (pip.installValue("constraint").isPresent()
        && pip.installValue("build-constraint").isEmpty()) {
      warn(
          "pip's configuration",
          "constraint (PIP_CONSTRAINT)",
          Hint.of("to limit build tools, set PIP_BUILD_CONSTRAINT"));
    }
    options.stream()
        .filter(line ->
            !RequirementsFileOptions.optionValues(List.of(line), PipOption.ONLY_BINARY).isEmpty())
        .forEach(line -> warn(line.origin().toString(), "this --only-binary", ONLY_BINARY_HINT));
  }

  public void warnIfSet(TomlTableReader table, String key, Hint... hints) {
    if (table.isBoolean(key) ? table.isTrue(key) : table.has(key)) {
      warn(table.file(), key, hints);
    }
  }
}
