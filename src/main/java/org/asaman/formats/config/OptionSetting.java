package org.asaman.formats.config;

/// One value of a [SettingKey]. The value of a flag is the empty string.
public record OptionSetting(SettingKey key, String value) {
  /// Shows the setting as the option that it stands for, such as `--output=wheels`.
  @Override
  public String toString() {
    return key.type == SettingKey.Type.FLAG ? key.option() : key.option() + "=" + value;
  }
}
