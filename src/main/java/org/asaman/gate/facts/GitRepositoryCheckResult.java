package org.asaman.gate.facts;

import com.fasterxml.jackson.annotation.JsonIgnore;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.asaman.formats.config.VerificationResultLabel;
import org.asaman.formats.problem.Message;
import org.asaman.formats.requirements.Version;

/// The result of comparing a release with its Git repository.
///
/// @param source the repository and commit; empty if no repository is known
/// @param problems the problems with the repository or commit, including errors that prevented the
///   comparison
/// @param findings the files that do not match the commit or could not be checked
/// @param remarks informational messages that do not fail the check
/// @param comparedFile the sdist, or the wheel if the release has no sdist
public record GitRepositoryCheckResult(
    Optional<SourceRevision> source,
    List<RepositoryProblem> problems,
    List<VerificationFinding> findings,
    List<String> remarks,
    Optional<ComparedFile> comparedFile)
    implements VerificationCheckResult {
  /// The sdist or wheel that was compared with the commit.
  public record ComparedFile(String filename, String sha256) {}

  /// The overall result of comparing a release with its repository, ordered from best to worst.
  public enum Status {
    VERIFIED,
    UNKNOWN,
    DIFFERS;

    @Override
    public String toString() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  /// The place where asaman found the URL of a release's Git repository.
  public enum RepositoryUrlSource {
    SETTINGS,
    ATTESTATION,
    METADATA,
    EARLIER_RELEASE;

    @Override
    public String toString() {
      return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
  }

  /// The Git repository of a release, with the commit, tag and branch if known.
  ///
  /// @param repositoryUrl the URL without credentials
  /// @param subdirectory the project's directory in the repository; empty for the root
  public record SourceRevision(
      String repositoryUrl,
      RepositoryUrlSource urlSource,
      Optional<String> commit,
      Optional<String> tag,
      Optional<String> branch,
      String subdirectory) {
    /// Returns one line for reports that gives the repository URL, the commit, and where asaman
    /// found the URL.
    public String describe() {
      String details =
          Stream.of(
                  tag.map("tag "::concat),
                  branch.map("branch "::concat),
                  Optional.of(subdirectory)
                      .filter(name -> !name.isEmpty())
                      .map("directory "::concat))
              .flatMap(Optional::stream)
              .collect(Collectors.joining(", "));
      return repositoryUrl
          + commit.map(" at "::concat).orElse("")
          + (details.isEmpty() ? "" : " (" + details + ")")
          + ", named by the "
          + urlSource.toString().replace('-', ' ')
          + (urlSource == RepositoryUrlSource.ATTESTATION ? " that the index vouches for" : "");
    }

    public static SourceRevision of(String repositoryUrl, RepositoryUrlSource urlSource) {
      return new SourceRevision(
          repositoryUrl, urlSource, Optional.empty(), Optional.empty(), Optional.empty(), "");
    }
  }

  /// A reason why a release fails the repository check, other than differing files. Reports
  /// identify each reason by a stable ID, such as `tag-moved`.
  public enum ProblemReason {
    OTHER_REPOSITORY(Status.DIFFERS, "earlier releases name another repository"),
    NOT_ON_BRANCH(Status.DIFFERS, "the commit is on no branch of the repository"),
    TAG_MOVED(Status.DIFFERS, "the tag has moved"),
    OLDER_COMMIT(Status.DIFFERS, "the commit is older than that of the old release"),
    NO_COMMIT(Status.UNKNOWN, "no tag or commit matches this release"),
    GENERATED(
        Status.UNKNOWN,
        "the release seems to be generated: no directory of the repository declares this project"),
    NO_REPOSITORY(Status.UNKNOWN, "the release names no repository"),
    NEW_REPOSITORY(Status.UNKNOWN, "earlier releases do not confirm the repository"),
    HOST_NOT_ALLOWED(Status.UNKNOWN, "the repository URL is not HTTPS on a known code host"),
    UNREACHABLE(Status.UNKNOWN, "could not fetch the repository"),
    SUBMODULE(Status.UNKNOWN, "could not fetch a submodule"),
    TOO_LARGE(Status.UNKNOWN, "the repository exceeds a limit"),
    UNREADABLE(Status.UNKNOWN, "could not read the release");

    private final Status status;
    private final String description;

    ProblemReason(Status status, String description) {
      this.status = status;
      this.description = description;
    }

    @Override
    public String toString() {
      return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
  }

  /// A problem that prevents verifying a release against its repository.
  ///
  /// @param detail extra information, such as a URL or Git's error message; may be empty. SARIF
  ///   fingerprints hash this text, so its wording must not change
  /// @param repositoryNotFound true if the Git host answered that the repository does not exist
  public record RepositoryProblem(
      ProblemReason reason,
      String detail,
      @JsonInclude(JsonInclude.Include.NON_DEFAULT) @JsonProperty("not-found")
          boolean repositoryNotFound) {
    private static final String NO_EARLIER_REPOSITORY_SUFFIX =
        " names none; if it is the right one, add it to [tool.asaman.verify.repositories]";

    public RepositoryProblem(ProblemReason reason, String detail) {
      this(reason, detail, /* repositoryNotFound= */ false);
    }

    /// Creates the problem to report when a release names a Git repository, but `earlierVersion` of
    /// the same package named none.
    public static RepositoryProblem ofUnconfirmedRepository(Version earlierVersion) {
      // Without an earlier URL to compare with, the release's repository URL cannot be confirmed.
      return new RepositoryProblem(
          ProblemReason.NEW_REPOSITORY, earlierVersion + NO_EARLIER_REPOSITORY_SUFFIX);
    }

    /// Returns the error message for this problem.
    public Message message() {
      // Add no hints here. The report adds them, because they depend on the user's settings file.
      Message message = Message.of(reason.description);
      return detail.isEmpty()
          ? message
          : message.withCause(
              switch (reason) {
                case NEW_REPOSITORY ->
                    "version "
                        + detail.replace(NO_EARLIER_REPOSITORY_SUFFIX, " names no repository");
                case OTHER_REPOSITORY -> "version " + detail;
                default -> detail;
              });
    }

    public String describe() {
      return message().oneLine();
    }

    /// Returns true if the Git host could not be reached, so a retry may succeed. Returns false if
    /// the host answered that the repository does not exist.
    @JsonIgnore
    public boolean isUnanswered() {
      return reason == ProblemReason.UNREACHABLE && !repositoryNotFound;
    }
  }

  /// Creates the result of a check that failed before the release's Git repository was identified.
  public static GitRepositoryCheckResult ofEarlyFailure(ProblemReason reason, String detail) {
    return new GitRepositoryCheckResult(
        Optional.empty(),
        List.of(new RepositoryProblem(reason, detail)),
        List.of(),
        List.of(),
        Optional.empty());
  }

  public Status status() {
    if (!mismatchFindings().isEmpty()
        || problems.stream().anyMatch(problem -> problem.reason().status == Status.DIFFERS)) {
      return Status.DIFFERS;
    }
    return problems.isEmpty()
            && uncheckedFileFindings().isEmpty()
            && source.flatMap(SourceRevision::commit).isPresent()
        ? Status.VERIFIED
        : Status.UNKNOWN;
  }

  /// Returns true if the repository or a submodule could not be fetched. Such a result is never
  /// cached, because a retry may succeed.
  public boolean isTransientFailure() {
    return problems.stream()
        .anyMatch(problem ->
            problem.reason() == ProblemReason.UNREACHABLE
                || problem.reason() == ProblemReason.SUBMODULE);
  }

  /// Returns true if the host answered that the repository does not exist, or is private.
  public boolean isRepositoryNotFound() {
    return problems.stream().anyMatch(RepositoryProblem::repositoryNotFound);
  }

  /// Returns true if the repository or a submodule could not be fetched, unless the host answered
  /// that the repository does not exist.
  public boolean isUnreachable() {
    return isTransientFailure() && !isRepositoryNotFound();
  }

  public GitRepositoryCheckResult withComparedFile(ComparedFile file) {
    return new GitRepositoryCheckResult(source, problems, findings, remarks, Optional.of(file));
  }

  public GitRepositoryCheckResult withFindings(List<VerificationFinding> newFindings) {
    return new GitRepositoryCheckResult(source, problems, newFindings, remarks, comparedFile);
  }

  public GitRepositoryCheckResult withProblems(List<RepositoryProblem> newProblems) {
    return new GitRepositoryCheckResult(source, newProblems, findings, remarks, comparedFile);
  }

  public GitRepositoryCheckResult withAddedRemark(String remark) {
    return new GitRepositoryCheckResult(
        source,
        problems,
        findings,
        Stream.concat(remarks.stream(), Stream.of(remark)).toList(),
        comparedFile);
  }

  public GitRepositoryCheckResult withAddedFindings(List<VerificationFinding> additionalFindings) {
    return withFindings(
        Stream.concat(findings.stream(), additionalFindings.stream())
            .sorted(VerificationFinding.WORST_FIRST)
            .toList());
  }

  /// Returns the compared sdist or wheel, or a placeholder with empty strings if no file was
  /// compared.
  public ComparedFile comparedFileOrEmpty() {
    return comparedFile.orElse(new ComparedFile("", ""));
  }

  public List<VerificationFinding> mismatchFindings() {
    return majorFindings().stream()
        .filter(finding -> finding.type() != FindingType.NOT_CHECKED)
        .toList();
  }

  public List<VerificationFinding> uncheckedFileFindings() {
    return majorFindings().stream()
        .filter(finding -> finding.type() == FindingType.NOT_CHECKED)
        .toList();
  }

  /// Returns the findings that prevent verification: first the differing files, then the files that
  /// could not be checked.
  public List<VerificationFinding> blockingFindings() {
    return Stream.concat(mismatchFindings().stream(), uncheckedFileFindings().stream()).toList();
  }

  public boolean isVerified() {
    return status() == Status.VERIFIED;
  }

  @Override
  public VerificationResultLabel label() {
    return VerificationResultLabel.valueOf("REPOSITORY_" + status().name());
  }

  @Override
  public String summary() {
    List<VerificationFinding> blockingFindings = blockingFindings();
    return Stream.concat(
            problems.stream().map(RepositoryProblem::describe),
            blockingFindings.stream()
                .limit(1)
                .map(finding ->
                    VerificationMessageFormatter.describeWithPath(finding)
                        + VerificationMessageFormatter.formatMoreFilesSuffix(
                            blockingFindings.size() - 1)))
        .collect(Collectors.joining("; "));
  }
}
