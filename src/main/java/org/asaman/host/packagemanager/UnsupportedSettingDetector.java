package org.asaman.host.packagemanager;

import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.function.Predicate;
import org.asaman.formats.config.InstallerBuildSettings;
import org.asaman.formats.config.PackageSettingsFile;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.problem.Message;
import org.asaman.formats.requirements.PipOption;
import org.asaman.formats.requirements.PipOptionLine;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.requirements.RequirementsFileOptions;
import org.asaman.formats.toml.TomlTableReader;
import org.asaman.host.index.settings.PackageManagerConfigReader;
import org.asaman.host.index.settings.PipConfigReader;
import org.asaman.host.packagemanager.PackageManagerBuildConfig.UserSetting;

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
  public static final Hint EXCLUDE_NEWER_HINT =
      Hint.of("pass `--exclude-newer` with a date instead");
  public static final Hint FROM_SOURCE_HINT =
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
          new UnsupportedKey("only-binary", ONLY_BINARY_HINT),
          new UnsupportedKey("no-sources", NO_SOURCES_HINT),
          new UnsupportedKey("no-sources-package", NO_SOURCES_HINT),
          new UnsupportedKey("dependency-metadata", BUILD_REQUIRES_HINT),
          new UnsupportedKey("find-links", Hint.of("pass `--find-links` to asaman instead")));

  private static final List<UnsupportedKey> UNSUPPORTED_PIP_KEYS =
      List.of(
          new UnsupportedKey("no-build-isolation", BUILD_REQUIRES_HINT),
          new UnsupportedKey("only-binary", ONLY_BINARY_HINT));

  /// The settings whose value is a list of packages. Ignoring such a setting matters only if asaman
  /// builds one of those packages.
  private static final Set<String> PACKAGE_LIST_KEYS =
      Set.of("no-build-isolation-package", "only-binary");

  /// The warning about one ignored setting.
  ///
  /// @param packages the packages that the setting applies to; empty if it applies to all
  public record Warning(Message message, List<String> packages) {
    /// Whether applying the setting could have changed the result. A value such as `:all:` matches
    /// every package.
    boolean matters(Predicate<ProjectName> isBuilt) {
      return packages.isEmpty()
          || packages.stream()
              .anyMatch(name -> ProjectName.tryParse(name).map(isBuilt::test).orElse(true));
    }
  }

  private final Set<Warning> warnings = new LinkedHashSet<>();

  List<Warning> all() {
    return List.copyOf(warnings);
  }

  public List<Message> warnings() {
    return warnings.stream().map(Warning::message).distinct().toList();
  }

  public void warn(String location, String setting, Hint... hints) {
    warn(notApplied(location, setting, hints));
  }

  void warn(Message warning) {
    warnings.add(new Warning(warning, List.of()));
  }

  /// Warns of a setting from the user's own configuration, without showing its value.
  void warnOfUserSetting(String location, UserSetting user) {
    InstallerBuildSettings.Kind kind = user.setting().kind();
    String key =
        kind == InstallerBuildSettings.Kind.CONFIG_SETTINGS_PACKAGE && user.project().isEmpty()
            ? "config-settings"
            : kind.toString();
    Message message =
        Message.of(
                "asaman does not apply `" + key + "` from outside the project",
                Hint.of(
                    "if a build needs it and it is no secret, move it to the project's settings"))
            .at(location)
            .withCause("its value would get into the build lock, and differ between machines")
            .withDetail(
                "a build lock that already has the value keeps it until you renew the lock");
    warnings.add(new Warning(message, user.project().map(ProjectName::value).stream().toList()));
  }

  private void warnOfValue(String key, String value, Message warning) {
    warnings.add(
        new Warning(
            warning,
            PACKAGE_LIST_KEYS.contains(key) ? List.of(value.split("[,\\s]+")) : List.of()));
  }

  private static Message notApplied(String location, String setting, Hint... hints) {
    return Message.of("asaman does not apply `" + setting + "`", hints).at(location);
  }

  void checkUv(List<TomlTableReader> files, PackageManagerConfigReader settings) {
    for (TomlTableReader file : files) {
      UNSUPPORTED_UV_KEYS.forEach(key -> warnIfSet(file, key.name(), key.hint()));
      for (String key : List.of("exclude-newer", "exclude-newer-package")) {
        if (file.tables("index").stream().anyMatch(index -> index.has(key))) {
          warn(
              Message.of(
                      "asaman does not apply a per-index `" + key + "`",
                      Hint.of("set the top-level `exclude-newer-package` for its packages instead"))
                  .at(file.file()));
        }
      }
    }
    List<UnsupportedKey> variableKeys = new ArrayList<>(UNSUPPORTED_UV_KEYS);
    variableKeys.add(new UnsupportedKey("no-binary", FROM_SOURCE_HINT));
    for (UnsupportedKey key : variableKeys) {
      Message warning = notApplied("the environment", key.variableName(), key.hint());
      settings
          .environmentVariable(key.variableName())
          .filter(value -> !value.matches("(?i)0|false"))
          .ifPresent(value -> warnOfValue(key.name(), value, warning));
    }
  }

  void checkPip(PipConfigReader pip, List<PipOptionLine> options) {
    for (UnsupportedKey key : UNSUPPORTED_PIP_KEYS) {
      Message warning = notApplied("pip's configuration", key.name(), key.hint());
      pip.installValue(key.name()).ifPresent(value -> warnOfValue(key.name(), value, warning));
    }
    if (pip.installValue("constraint").isPresent()
        && pip.installValue("build-constraint").isEmpty()) {
      warn(
          Message.of(
              "asaman does not apply pip's `constraint` setting (`PIP_CONSTRAINT`)",
              Hint.of("to constrain build dependencies, set `PIP_BUILD_CONSTRAINT`")));
    }
    for (PipOptionLine line : options) {
      Message warning = notApplied(line.origin().toString(), "--only-binary", ONLY_BINARY_HINT);
      RequirementsFileOptions.optionValues(List.of(line), PipOption.ONLY_BINARY)
          .forEach(value -> warnOfValue("only-binary", value, warning));
    }
  }

  /// Warns unless the key is missing, false or an empty list.
  public void warnIfSet(TomlTableReader table, String key, Hint... hints) {
    if (table.isBoolean(key) ? table.isTrue(key) : table.has(key)) {
      Message warning = notApplied(table.file(), key, hints);
      switch (table.toMap().get(key)) {
        case List<?> values -> values.forEach(value -> warnOfValue(key, value.toString(), warning));
        case String value -> warnOfValue(key, value, warning);
        case null, default -> warn(warning);
      }
    }
  }
}
