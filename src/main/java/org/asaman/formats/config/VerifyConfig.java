package org.asaman.formats.config;

import java.util.List;
import java.util.Optional;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.requirements.Release;
import org.asaman.formats.requirements.Version;

/// What a project asks of the wheels that it installs.
///
/// @param require the weakest result that is good enough, if that is said
/// @param strict whether notes fail too
/// @param accepted the decisions of [AcceptedFile]
public record VerifyConfig(
    Optional<String> require,
    boolean strict,
    List<Allowed> allow,
    boolean allGroups,
    boolean allExtras,
    RepositoryConfig repository,
    List<Accepted> accepted) {
  public static final VerifyConfig NONE =
      new VerifyConfig(
          Optional.empty(), false, List.of(), false, false, RepositoryConfig.NONE, List.of());

  /// The result of an exception for paths, which holds for every version.
  public static final String GENERATED = "generated";

  /// The results that `require` may name, and those that an exception may have.
  public static final List<String> REQUIRED =
      List.of("match", "repacked", "equivalent", "compiled");

  public static final List<String> RESULTS =
      List.of(
          "match",
          "repacked",
          "equivalent",
          "compiled",
          "differs",
          "unknown",
          "traced",
          "unexplained",
          "repository-differs",
          "repository-unknown",
          GENERATED);

  /// A result that is known and accepted.
  ///
  /// @param version if empty, the exception covers only paths, or a dependency that is not from an
  ///   index
  /// @param sha256 of the one wheel that it is accepted of, if it is said
  /// @param paths generated files that need not be in the repository
  public record Allowed(
      ProjectName name,
      Optional<Version> version,
      String result,
      Optional<String> sha256,
      String reason,
      List<PathPattern> paths) {
    public Allowed(
        ProjectName name,
        Optional<Version> version,
        String result,
        Optional<String> sha256,
        String reason) {
      this(name, version, result, sha256, reason, List.of());
    }

    private boolean covers(
        ProjectName name, Optional<Version> version, String result, String sha256) {
      return this.name.equals(name)
          && this.version.equals(version)
          && this.result.equals(result)
          && this.sha256.filter(hash -> !hash.equals(sha256)).isEmpty();
    }
  }

  /// The exception that accepts the result of a wheel.
  public Optional<Allowed> exception(Release release, String result, String sha256) {
    return allow.stream()
        .filter(one -> one.covers(release.name(), Optional.of(release.version()), result, sha256))
        .findFirst();
  }

  /// The exception that accepts any version of a dependency from a repository, a URL or a path.
  public Optional<Allowed> exceptionWithoutVersion(ProjectName name) {
    return allow.stream()
        .filter(one -> one.covers(name, Optional.empty(), "unknown", ""))
        .findFirst();
  }

  /// These settings, with what the command line turns on.
  public VerifyConfig with(boolean withRepository, boolean strictly) {
    return new VerifyConfig(
        require,
        strict || strictly,
        allow,
        allGroups,
        allExtras,
        new RepositoryConfig(
            withRepository || repository.enabled(), repository.repositories(), repository.hosts()),
        accepted);
  }

  public VerifyConfig with(List<Accepted> decisions) {
    return new VerifyConfig(require, strict, allow, allGroups, allExtras, repository, decisions);
  }

  /// Whether a text says more than a placeholder does.
  public static boolean isReason(String text) {
    return !text.isBlank() && !text.equals("...");
  }
}
