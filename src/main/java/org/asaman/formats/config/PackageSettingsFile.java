package org.asaman.formats.config;

import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.asaman.formats.problem.SuggestedBuildSettings;
import org.asaman.formats.toml.TomlEdit;

/// Where the user writes the settings of one package.
///
/// @param hasTable whether the file already has a table for that package
public record PackageSettingsFile(String path, boolean hasTable) {
  static final PackageSettingsFile USUAL = withoutTable(ConfigReader.PYPROJECT);

  public static PackageSettingsFile withTable(String path) {
    return new PackageSettingsFile(path, /* hasTable= */ true);
  }

  public static PackageSettingsFile withoutTable(String path) {
    return new PackageSettingsFile(path, /* hasTable= */ false);
  }

  /// The name of the package's table in this file.
  public String table(String project) {
    return String.join(".", keys("packages", project));
  }

  /// The change to this file that follows a piece of advice.
  public TomlEdit edit(SuggestedBuildSettings advice) {
    String comment =
        advice.reason().substring(0, 1).toUpperCase(Locale.ROOT)
            + advice.reason().substring(1)
            + ".";
    Map<String, Object> changes = new TreeMap<>();
    advice
        .lists()
        .forEach((setting, added) ->
            changes.put(setting.key(), new TomlEdit.Change.Elements(added, comment)));
    if (!advice.environment().isEmpty()) {
      changes.put("environment", new TomlEdit.Change.Keys(advice.environment(), comment));
    }
    return new TomlEdit(keys("packages", advice.packages()), changes);
  }

  /// The keys that lead to one of asaman's tables in this file.
  public List<String> keys(String... keys) {
    return Stream.concat(
            path.endsWith(ConfigReader.FILE) ? Stream.empty() : Stream.of("tool", "asaman"),
            Stream.of(keys))
        .toList();
  }

  /// The lines that follow a hint, and show a setting in its table.
  public String advice(String project, String setting) {
    return shown("[" + table(project) + "]\n" + setting);
  }

  public String advice(SuggestedBuildSettings advice) {
    return shown(
        edit(advice).lines().stream()
            .filter(line -> !line.startsWith("#"))
            .collect(Collectors.joining("\n")));
  }

  private String shown(String lines) {
    return "\nadd to "
        + path
        + (hasTable ? ", merged with what this table already has:" : ":")
        + ("\n" + lines).replace("\n", "\n  ");
  }
}
