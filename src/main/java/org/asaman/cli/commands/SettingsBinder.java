package org.asaman.cli.commands;

import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.asaman.build.request.BuildDepsInstallMode;
import org.asaman.formats.config.OptionSetting;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/// Copies a project's settings into the picocli `@Option` fields of a command, converting each
/// value to the field's type.
final class SettingsBinder {
  private SettingsBinder() {}

  /// Sets the options of `target` that `settings` name.
  ///
  /// @throws IllegalArgumentException if a value does not suit its option
  static void bind(List<OptionSetting> settings, CommandSpec target) {
    settings.stream()
        .collect(Collectors.groupingBy(OptionSetting::key, TreeMap::new, Collectors.toList()))
        .forEach((key, values) ->
            Optional.ofNullable(target.findOption(key.option()))
                .ifPresent(option -> set(option, values)));
  }

  private static void set(OptionSpec option, List<OptionSetting> settings) {
    List<Object> values =
        settings.stream().map(setting -> convert(option, setting.value())).toList();
    if (option.isMultiValue()) {
      option.setValue(values);
    } else if (values.size() == 1) {
      option.setValue(
          option.typeInfo().isOptional() ? Optional.of(values.getFirst()) : values.getFirst());
    } else {
      throw new IllegalArgumentException(
          "option '%s' (%s) should be specified only once"
              .formatted(option.longestName(), option.paramLabel()));
    }
  }

  private static Object convert(OptionSpec option, String text) {
    try {
      Class<?> type = option.auxiliaryTypes()[0];
      if (option.converters().length > 0) {
        return option.converters()[0].convert(text);
      } else if (type == boolean.class) {
        return true;
      } else if (type == Long.class) {
        return Long.valueOf(text);
      } else if (type == BuildDepsInstallMode.class) {
        return BuildDepsInstallMode.valueOf(text.toUpperCase(Locale.ROOT));
      }
      return type == Path.class ? Path.of(text) : text;
    } catch (Exception e) {
      throw new IllegalArgumentException(
          "Invalid value for option '%s': %s".formatted(option.longestName(), e.getMessage()), e);
    }
  }
}
