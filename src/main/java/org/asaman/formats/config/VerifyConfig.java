package org.asaman.formats.config;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.requirements.Release;
import org.asaman.formats.requirements.Version;

/// What a project asks of the wheels that it installs.
///
/// @param require the weakest result that is good enough, if that is said
/// @param switches those that are on
/// @param accepted the decisions of [AcceptedFindingsFile]
public record VerifyConfig(
    Optional<ResultLabel> require,
    Set<VerifyFlag> switches,
    List<Allowed> allow,
    RepositoryConfig repository,
    List<AcceptedFinding> accepted) {
  public static final VerifyConfig NONE =
      new VerifyConfig(Optional.empty(), Set.of(), List.of(), RepositoryConfig.NONE, List.of());

  /// A result that is known and accepted.
  ///
  /// @param version if empty, the exception covers only paths, or a dependency that is not from an
  ///   index
  /// @param sha256 of the one wheel that it is accepted of, if it is said
  /// @param paths generated files that need not be in the repository
  public record Allowed(
      ProjectName name,
      Optional<Version> version,
      ResultLabel result,
      Optional<String> sha256,
      String reason,
      List<PathPattern> paths) {

    /// Such as `six==1.16.0`.
    public String requirement() {
      return name + version.map(one -> "==" + one).orElse("");
    }
  }

  /// The exception that accepts the result of a wheel.
  public Optional<Allowed> exception(Release release, ResultLabel result, String sha256) {
    return exception(release.name(), Optional.of(release.version()), result, sha256);
  }

  private Optional<Allowed> exception(
      ProjectName name, Optional<Version> version, ResultLabel result, String sha256) {
    return allow.stream()
        .filter(one -> one.name.equals(name) && one.version.equals(version) && one.result == result)
        .filter(one -> one.sha256.map(sha256::equals).orElse(true))
        .findFirst();
  }

  /// The exception that accepts any version of a dependency from a repository, a URL or a path.
  public Optional<Allowed> exceptionWithoutVersion(ProjectName name) {
    return exception(name, Optional.empty(), ResultLabel.UNKNOWN, "");
  }

  /// These settings, with what the command line turns on.
  public VerifyConfig with(VerifyFlag option, boolean given) {
    return given
        ? new VerifyConfig(
            require,
            Stream.concat(switches.stream(), Stream.of(option)).collect(Collectors.toSet()),
            allow,
            repository,
            accepted)
        : this;
  }

  public VerifyConfig with(List<AcceptedFinding> decisions) {
    return new VerifyConfig(require, switches, allow, repository, decisions);
  }

  /// Returns the settings without `accepted`, in a form that is equal for any order of their
  /// arrays.
  List<?> unordered() {
    Set<List<?>> exceptions =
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
        require, switches, exceptions, repository.repositories(), Set.copyOf(repository.hosts()));
  }

  public boolean isOn(VerifyFlag option) {
    return switches.contains(option);
  }

  /// Whether a text says more than a placeholder does.
  public static boolean isReason(String text) {
    return !text.isBlank() && !text.equals("...");
  }
}
