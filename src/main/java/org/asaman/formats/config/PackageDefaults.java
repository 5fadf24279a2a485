package org.asaman.formats.config;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.asaman.formats.requirements.Release;
import org.asaman.formats.toml.TomlTableReader;

/// The settings that asaman brings for packages that need them. They have the form of the user's
/// own, each with a reason.
public final class PackageDefaults {
  private static final String KEYS =
      "reason platform together environment config-settings libraries "
          + PackageSettings.keys(setting -> setting.stage() == PackageSetting.Stage.WHEEL);

  /// @param together whether its libraries and its other settings work only with each other
  private record Default(Config.Entry entry, String reason, boolean together) {
    /// Whether the user replaces its `config-settings`, or decides against its libraries.
    boolean isContradicted(PackageConfig user, InstallerSettings installer) {
      Set<String> keys = entry.settings().configSettings().keySet();
      return !Collections.disjoint(keys, user.configSettings().keySet())
          || !Collections.disjoint(keys, installer.configSettings().keySet())
          || user.libraries()
              .filter(libraries ->
                  libraries.isEmpty() || libraries.stream().anyMatch(this::hasOpposite))
              .isPresent();
    }

    private boolean hasOpposite(String library) {
      String opposite = (library.startsWith("!") ? "" : "!") + PackageConfig.libraryName(library);
      return entry.settings().libraries().orElse(List.of()).contains(opposite);
    }
  }

  private final List<Default> defaults = new ArrayList<>();

  /// @param texts TOML files, of which a later one adds to the earlier ones
  /// @param platform the one that the wheels are for
  public PackageDefaults(List<String> texts, String platform) {
    ConfigReader reader = new ConfigReader(Path.of(""));
    for (String text : texts) {
      TomlTableReader packages = TomlTableReader.parse("asaman's defaults", text, "").tableOrEmpty("packages");
      for (String key : packages.keys()) {
        TomlTableReader table = packages.table(key);
        if (!table.has("platform") || table.text("platform").equals(platform)) {
          defaults.add(
              new Default(
                  reader.entry(packages, key, KEYS),
                  table.text("reason"),
                  table.isTrue("together")));
        }
      }
    }
  }

  public PackageConfig of(Release release) {
    return joined(applying(release), release);
  }

  /// The defaults of a release, with the user's settings over them.
  public PackageConfig under(PackageConfig user, InstallerSettings installer, Release release) {
    Stream<Default> rows =
        applying(release).filter(row -> !row.together() || !row.isContradicted(user, installer));
    return joined(rows, release).without(user, installer).with(user);
  }

  public List<String> reasons(Release release) {
    return applying(release).map(Default::reason).toList();
  }

  private Stream<Default> applying(Release release) {
    return defaults.stream()
        .filter(row -> row.entry().appliesTo(release.name(), release.version()));
  }

  private static PackageConfig joined(Stream<Default> rows, Release release) {
    String version = release.version().withoutLocal().toString();
    return rows.map(row -> row.entry().settings())
        .reduce(PackageConfig.NONE, PackageConfig::with)
        .withLibraries(library -> library.replace("VERSION", version));
  }
}
