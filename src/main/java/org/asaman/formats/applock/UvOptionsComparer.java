package org.asaman.formats.applock;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.asaman.formats.requirements.DependencyCooldown;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.toml.TomlTableReader;

/// Compares the `[options]` of `uv.lock` with uv's settings, such as `exclude-newer`.
///
/// An option is up to date if the project has it, or else if the user's own settings have it. A
/// setting that only the user has never makes a team's lock out of date.
///
/// @param project the settings of the project or script
/// @param personal the user's other settings files, and uv's environment variables
record UvOptionsComparer(UvLock lock, TomlTableReader project, List<TomlTableReader> personal) {
  /// uv ends a date at midnight of the local time zone, which is at most this long after UTC's.
  private static final Duration MAX_ZONE_OFFSET = Duration.ofHours(12);

  /// Returns the names of the settings that have changed.
  List<String> findChanged() {
    Map<String, Predicate<TomlTableReader>> matchesBySetting =
        Map.of(
            "resolution", mode("resolution", "resolution-mode", "highest"),
            "fork-strategy", mode("fork-strategy", "fork-strategy", "requires-python"),
            "prerelease", mode("prerelease", "prerelease-mode", "if-necessary"),
            "prerelease-package", this::matchesPrereleasePackages,
            "exclude-newer",
                settings -> permits(cutoffOf(settings, "exclude-newer"), lockedCutoff()));
    return Stream.concat(
            matchesBySetting.entrySet().stream()
                .filter(setting ->
                    sources(settings -> settings.has(setting.getKey()))
                        .noneMatch(setting.getValue()))
                .map(Map.Entry::getKey)
                .sorted(),
            Stream.of("exclude-newer-package").filter(_ -> !matchesPackageCutoffs()))
        .toList();
  }

  /// Returns the project's settings, and those of the user's that have a value.
  private Stream<TomlTableReader> sources(Predicate<TomlTableReader> hasValue) {
    return Stream.concat(Stream.of(project), personal.stream().filter(hasValue));
  }

  private TomlTableReader options() {
    return lock.root().tableOrEmpty("options");
  }

  private Predicate<TomlTableReader> mode(String setting, String option, String defaultMode) {
    // uv has renamed its default mode for pre-releases.
    Function<Optional<String>, String> normalize =
        mode -> mode.orElse(defaultMode).replace("if-necessary-or-explicit", "if-necessary");
    return settings ->
        normalize
            .apply(settings.optionalString(setting))
            .equals(normalize.apply(options().optionalString(option)));
  }

  private boolean matchesPrereleasePackages(TomlTableReader settings) {
    Function<TomlTableReader, Set<String>> entries =
        table ->
            GroupAndExtraSelection.normalize(
                table.tableOrEmpty("prerelease-package").toStringMap().entrySet().stream()
                    .map(String::valueOf));
    return entries.apply(settings).equals(entries.apply(options()));
  }

  /// Compares the cutoffs of the locked packages, and of those that the lock has a cutoff for.
  private boolean matchesPackageCutoffs() {
    TomlTableReader recorded = options().tableOrEmpty("exclude-newer-package");
    Set<ProjectName> lockedNames = lock.packageNames();
    return Stream.concat(
            recorded.keys().stream(),
            project.tableOrEmpty("exclude-newer-package").keys().stream()
                .map(ProjectName::normalize)
                .filter(name -> lockedNames.contains(ProjectName.of(name))))
        .allMatch(name ->
            sources(settings -> packageCutoffOf(settings, name).isPresent())
                .anyMatch(settings -> matchesPackageCutoff(settings, name)));
  }

  private boolean matchesPackageCutoff(TomlTableReader settings, String name) {
    Optional<DependencyCooldown> recorded = packageCutoffOf(options(), name);
    return packageCutoffOf(settings, name)
        .map(declared ->
            declared.equals(DependencyCooldown.NONE)
                || recorded.filter(cutoff -> permits(declared, cutoff)).isPresent())
        // A date for one package may go if the date for all packages is no earlier.
        .orElseGet(() ->
            recorded
                .filter(cutoff -> cutoff.fixedCutoff().isBefore(Instant.MAX))
                .filter(cutoff -> permits(lockedCutoff(), cutoff))
                .isPresent());
  }

  /// Returns true if a lock that was made with the `recorded` cutoff stays valid. A later date
  /// permits all its files, but a period must stay the same.
  private static boolean permits(DependencyCooldown declared, DependencyCooldown recorded) {
    boolean areDates =
        Stream.of(declared, recorded)
            .allMatch(cutoff -> cutoff.fixedCutoff().isBefore(Instant.MAX));
    return areDates
        ? !declared.fixedCutoff().isBefore(recorded.fixedCutoff())
        : declared.equals(recorded);
  }

  private DependencyCooldown lockedCutoff() {
    return cutoffOf(
        options(), options().has("exclude-newer-span") ? "exclude-newer-span" : "exclude-newer");
  }

  private static Optional<DependencyCooldown> packageCutoffOf(TomlTableReader table, String name) {
    TomlTableReader cutoffs = table.tableOrEmpty("exclude-newer-package");
    return PyprojectDependencies.matchingKeys(cutoffs, name).stream()
        .findFirst()
        .map(key ->
            cutoffs.isTable(key) ? cutoffOf(cutoffs.table(key), "span") : cutoffOf(cutoffs, key));
  }

  private static DependencyCooldown cutoffOf(TomlTableReader table, String key) {
    if (!table.has(key)) {
      return DependencyCooldown.NONE;
    }
    String text = table.stringBooleanOrTime(key);
    DependencyCooldown cutoff = table.parseValue(key, text, DependencyCooldown::parse);
    return text.matches("\\d+-\\d+-\\d+")
        ? new DependencyCooldown(cutoff.fixedCutoff().plus(MAX_ZONE_OFFSET), Optional.empty())
        : cutoff;
  }
}
