package org.asaman.formats.config;

/// Where the user writes the settings of one package.
///
/// @param hasTable whether the file already has a table for that package
public record SettingsFile(String path, boolean hasTable) {
  static final SettingsFile USUAL = new SettingsFile(ConfigReader.PYPROJECT, false);

  /// The name of the package's table in this file.
  public String table(String project) {
    return (path.endsWith(ConfigReader.FILE) ? "" : "tool.asaman.") + "packages." + project;
  }

  /// The lines that follow a hint, and show a setting in its table.
  public String advice(String project, String setting) {
    return "\nadd to "
        + path
        + (hasTable ? ", merged with what this table already has:" : ":")
        + ("\n[" + table(project) + "]\n" + setting).replace("\n", "\n  ");
  }
}
