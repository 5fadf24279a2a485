package org.asaman.host.packagemanager;

import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import org.asaman.formats.applock.PackageManager;
import org.asaman.formats.config.VerificationConfig;
import org.asaman.formats.requirements.DependencyCooldown;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.toml.TomlTableReader;
import org.asaman.host.index.settings.PackageManagerConfigReader;

/// How long a new release waits if asaman cannot fully check it, or if it can do something new.
///
/// @param byPackage the periods that differ, with zero for an exempt package
public record ProjectCooldown(Duration period, Map<ProjectName, Duration> byPackage) {
  public static final ProjectCooldown DEFAULT = new ProjectCooldown(Duration.ofDays(3), Map.of());

  /// Reads the cooldown of a lock or requirements file: asaman's `cooldown` setting, or else that
  /// of the package manager. Only the project's own files count, so that all machines agree.
  public static ProjectCooldown read(Path input, VerificationConfig settings) {
    if (settings.cooldown().filter(Duration::isZero).isPresent()) {
      return new ProjectCooldown(Duration.ZERO, Map.of());
    }
    Path file = input.toAbsolutePath().normalize();
    ProjectCooldown own =
        PackageManagerSettings.adapter(PackageManager.ownerOf(file))
            .readCooldown(file, PackageManagerConfigReader.forInputFile(file, Map.of(), Map.of()));
    return new ProjectCooldown(settings.cooldown().orElse(own.period), own.byPackage);
  }

  /// Interprets a limit such as uv's `exclude-newer`, and the table of its exceptions.
  ///
  /// A date is no cooldown, as it allows a release of that very day. A date for one package is how
  /// users exempt an urgent fix from a cooldown.
  static ProjectCooldown of(Optional<String> limit, TomlTableReader exceptions) {
    Optional<Duration> period =
        limit.flatMap(DependencyCooldown::parseDuration).filter(Duration::isPositive);
    Map<ProjectName, Duration> byPackage = new HashMap<>();
    for (String key : exceptions.keys()) {
      String value = exceptions.stringBooleanOrTime(key);
      DependencyCooldown.parseDuration(value)
          .or(() ->
              Optional.of(Duration.ZERO)
                  .filter(_ -> period.isPresent() || value.equalsIgnoreCase("false")))
          .ifPresent(own -> ProjectName.tryParse(key).ifPresent(name -> byPackage.put(name, own)));
    }
    return new ProjectCooldown(period.orElse(DEFAULT.period), byPackage);
  }

  /// Returns the value of a limit, if `table` has the key.
  static Optional<String> readLimit(TomlTableReader table, String key) {
    return Optional.of(key).filter(table::has).map(table::stringBooleanOrTime);
  }

  public Duration periodOf(ProjectName name) {
    return byPackage.getOrDefault(name, period);
  }
}
