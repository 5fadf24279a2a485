package org.asaman.host.packagemanager;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.asaman.formats.applock.PackageManager;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.requirements.RequirementsFile;
import org.asaman.formats.toml.TomlTableReader;
import org.asaman.host.index.settings.ConfiguredPackageIndex;
import org.asaman.host.index.settings.IndexUrl;
import org.asaman.host.index.settings.PackageManagerConfigReader;

/// Detects which package manager a lock or requirements file belongs to, and reads that manager's
/// settings.
public final class PackageManagerSettings {
  private PackageManagerSettings() {}

  static PackageManagerSettingsAdapter adapter(PackageManager manager) {
    return switch (manager) {
      case UV -> new UvSettingsAdapter();
      case POETRY -> new PoetrySettingsAdapter();
      case PDM -> new PdmSettingsAdapter();
      case PIPENV -> new PipenvSettingsAdapter();
      case PIP -> new PipSettingsAdapter();
    };
  }

  /// Returns the package indexes configured for a lock or requirements file, in the order in which
  /// the package manager queries them.
  public static List<ConfiguredPackageIndex> readIndexes(
      Path input,
      Map<String, String> environment,
      Map<String, String> markers,
      Supplier<IndexUrl> publicIndex) {
    Path file = input.toAbsolutePath().normalize();
    PackageManagerConfigReader settings =
        PackageManagerConfigReader.forInputFile(file, environment, markers);
    Optional<TomlTableReader> script = PipAndUvSettingsReader.readScriptSettings(file);
    if (script.isPresent()) {
      return UvIndexConfigReader.forSync(settings, script).read();
    }
    PackageManager manager =
        PackageManager.ofLockName(file).orElseGet(() -> detectFromIndexSettings(settings.folder()));
    return adapter(manager).readIndexes(settings, publicIndex);
  }

  private static PackageManager detectFromIndexSettings(Path project) {
    return Stream.of(PackageManager.values())
        .filter(manager -> adapter(manager).declaresIndexes(project))
        .findFirst()
        .orElse(PackageManager.PIP);
  }

  /// Returns a predicate for the packages that `no-binary` forces to be built from source. Ignores
  /// user and system configuration, so that the result is the same on every machine.
  public static Predicate<ProjectName> noBinary(RequirementsFile file) {
    return adapter(PackageManager.ofLockName(file.path()).orElse(PackageManager.PIP))
        .noBinary(file);
  }
}
