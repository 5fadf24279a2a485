package org.asaman.formats.config;

import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.asaman.formats.requirements.Release;
import org.asaman.formats.toml.Table;

/// The settings that asaman brings for packages that need them. They have the form of the user's
/// own, each with a reason.
public final class PackageDefaults {
  private final Map<Config.Entry, String> reasons = new LinkedHashMap<>();

  public PackageDefaults(String toml) {
    Table packages = Table.parse("asaman's defaults", toml, "").tableOrEmpty("packages");
    ConfigReader reader = new ConfigReader(Path.of(""));
    for (String key : packages.keys()) {
      reasons.put(
          reader.entry(
              packages, key, "reason environment config-settings libraries " + WheelSettings.KEYS),
          packages.table(key).text("reason"));
    }
  }

  public PackageConfig of(Release release) {
    return entries(release)
        .map(Config.Entry::settings)
        .reduce(PackageConfig.NONE, PackageConfig::with);
  }

  /// The defaults of a release, with the user's settings over them.
  public PackageConfig under(PackageConfig user, InstallerSettings installer, Release release) {
    return of(release).without(user, installer).with(user);
  }

  public List<String> reasons(Release release) {
    return entries(release).map(reasons::get).toList();
  }

  private Stream<Config.Entry> entries(Release release) {
    return reasons.keySet().stream()
        .filter(entry -> entry.appliesTo(release.name(), release.version()));
  }
}
