package org.asaman.formats.config;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.requirements.Version;

/// The settings for `asaman verify`, from `[tool.asaman.verify]`.
///
/// @param require the minimum result that a wheel needs to pass, such as `equivalent`
/// @param flags the on/off settings that are enabled
/// @param declinesUpdateCheck whether `check-updates` is false, rather than absent
/// @param cooldown how long a young release waits; zero for `cooldown = false`
/// @param acceptedFindings the reported problems that the user has accepted in
///   `asaman-accepted.toml`
public record VerificationConfig(
    Optional<VerificationResultLabel> require,
    Set<BooleanVerificationSetting> flags,
    boolean declinesUpdateCheck,
    Optional<Duration> cooldown,
    List<AllowEntry> allow,
    GitRepositoryConfig repository,
    List<AcceptedFinding> acceptedFindings) {
  public static final VerificationConfig NONE =
      new VerificationConfig(
          Optional.empty(),
          Set.of(),
          false,
          Optional.empty(),
          List.of(),
          GitRepositoryConfig.NONE,
          List.of());

  /// A `[[tool.asaman.verify.allow]]` entry, which tells `asaman verify` to tolerate one kind of
  /// failure for a package.
  ///
  /// @param version the version that the entry applies to. Entries for generated files have no
  ///   version, and neither do entries for git, URL or path dependencies
  /// @param sha256 if present, limits the entry to the wheel with this hash
  /// @param paths generated files that are allowed to be missing from the package's git repository
  public record AllowEntry(
      ProjectName name,
      Optional<Version> version,
      VerificationResultLabel result,
      Optional<String> sha256,
      String reason,
      List<PathGlob> paths) {

    /// Returns the package and version as a requirement, such as `six==1.16.0`.
    public String requirement() {
      return name + version.map(exactVersion -> "==" + exactVersion).orElse("");
    }
  }

  /// Returns a copy with `flag` enabled if `condition` is true. Never disables a flag, so
  /// command-line options can only make verification stricter.
  public VerificationConfig withFlagIf(BooleanVerificationSetting flag, boolean condition) {
    return condition
        ? new VerificationConfig(
            require,
            Stream.concat(flags.stream(), Stream.of(flag)).collect(Collectors.toSet()),
            declinesUpdateCheck,
            cooldown,
            allow,
            repository,
            acceptedFindings)
        : this;
  }

  public VerificationConfig withAcceptedFindings(List<AcceptedFinding> findings) {
    return new VerificationConfig(
        require, flags, declinesUpdateCheck, cooldown, allow, repository, findings);
  }

  /// Returns a key for testing whether two configurations are equivalent. The key ignores
  /// `acceptedFindings` and the order of list entries.
  List<?> comparisonKey() {
    Set<List<?>> allowEntries =
        allow.stream()
            .map(entry ->
                List.of(
                    entry.name,
                    entry.version,
                    entry.result,
                    entry.sha256,
                    entry.reason,
                    Set.copyOf(entry.paths)))
            .collect(Collectors.toSet());
    return List.of(
        require,
        flags,
        allowEntries,
        repository.repositories(),
        Set.copyOf(repository.hosts()),
        declinesUpdateCheck,
        cooldown);
  }

  public boolean isEnabled(BooleanVerificationSetting flag) {
    return flags.contains(flag);
  }

  /// Whether the settings leave `check-updates` unset.
  public boolean omitsUpdateCheck() {
    return !declinesUpdateCheck && !isEnabled(BooleanVerificationSetting.CHECK_UPDATES);
  }

  /// Whether `asaman sync` and `asaman verify wheels` check updates, as they do unless
  /// `check-updates` is false.
  public boolean checksUpdates() {
    return omitsUpdateCheck() || isEnabled(BooleanVerificationSetting.CHECK_UPDATES);
  }

  /// Returns true if `text` is neither blank nor the placeholder `...`.
  public static boolean isValidReason(String text) {
    return !text.isBlank() && !text.equals("...");
  }
}
