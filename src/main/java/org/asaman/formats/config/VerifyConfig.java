package org.asaman.formats.config;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.requirements.Release;
import org.asaman.formats.requirements.Version;

/// A project's verification policy for the wheels that it installs, from `[tool.asaman.verify]`.
///
/// @param require the weakest result that passes, if configured
/// @param flags the enabled boolean settings
/// @param acceptedFindings the entries of the [AcceptedFindingsFile]
public record VerifyConfig(
    Optional<ResultLabel> require,
    Set<VerifyFlag> flags,
    List<AllowEntry> allow,
    RepositoryConfig repository,
    List<AcceptedFinding> acceptedFindings) {
  public static final VerifyConfig NONE =
      new VerifyConfig(Optional.empty(), Set.of(), List.of(), RepositoryConfig.NONE, List.of());

  /// An `allow` entry, which lets a package pass verification with a known result.
  ///
  /// @param version if empty, the entry covers only generated paths, or a dependency that is not
  ///   from an index
  /// @param sha256 if present, limits the entry to the wheel with this hash
  /// @param paths generated files that need not be in the repository
  public record AllowEntry(
      ProjectName name,
      Optional<Version> version,
      ResultLabel result,
      Optional<String> sha256,
      String reason,
      List<PathPattern> paths) {

    /// Returns the package and version as a requirement, such as `six==1.16.0`.
    public String requirement() {
      return name + version.map(exactVersion -> "==" + exactVersion).orElse("");
    }
  }

  /// Returns the `allow` entry that accepts this result for the wheel with the given hash, if any.
  public Optional<AllowEntry> findAllowEntry(Release release, ResultLabel result, String sha256) {
    return findAllowEntry(release.name(), Optional.of(release.version()), result, sha256);
  }

  private Optional<AllowEntry> findAllowEntry(
      ProjectName name, Optional<Version> version, ResultLabel result, String sha256) {
    return allow.stream()
        .filter(entry ->
            entry.name.equals(name) && entry.version.equals(version) && entry.result == result)
        .filter(entry -> entry.sha256.map(sha256::equals).orElse(true))
        .findFirst();
  }

  /// Returns the `allow` entry that accepts every version of a git, URL or path dependency, if any.
  public Optional<AllowEntry> findUnversionedAllowEntry(ProjectName name) {
    return findAllowEntry(name, Optional.empty(), ResultLabel.UNKNOWN, "");
  }

  /// Returns a copy with `flag` enabled if `condition` is true. The command line can thus enable a
  /// flag, but never disable one.
  public VerifyConfig withFlagIf(VerifyFlag flag, boolean condition) {
    return condition
        ? new VerifyConfig(
            require,
            Stream.concat(flags.stream(), Stream.of(flag)).collect(Collectors.toSet()),
            allow,
            repository,
            acceptedFindings)
        : this;
  }

  public VerifyConfig withAcceptedFindings(List<AcceptedFinding> findings) {
    return new VerifyConfig(require, flags, allow, repository, findings);
  }

  /// Returns a value for equality checks that ignores `acceptedFindings` and the order of arrays.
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
        require, flags, allowEntries, repository.repositories(), Set.copyOf(repository.hosts()));
  }

  public boolean isEnabled(VerifyFlag flag) {
    return flags.contains(flag);
  }

  /// Returns true if `text` is neither blank nor the placeholder `...`.
  public static boolean isValidReason(String text) {
    return !text.isBlank() && !text.equals("...");
  }
}
