package org.asaman.proof.model;

import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.asaman.formats.config.VerificationResultLabel;

/// What a comparison of a release with its repository found.
///
/// @param source empty if no repository is known
/// @param obstacles what is wrong with the repository or the commit, or kept the check from running
/// @param findings the files that the commit does not explain, or that could not be checked
/// @param remarks what is worth knowing and fails nothing
/// @param compared the source distribution, or the wheel if there is none
public record GitRepositoryCheckResult(
    Optional<Source> source,
    List<Obstacle> obstacles,
    List<VerificationFinding> findings,
    List<String> remarks,
    Optional<Compared> compared)
    implements SdistToCommitStageResult {
  /// A file of the release.
  public record Compared(String filename, String sha256) {}

  /// The outcome, the best first.
  public enum Status {
    VERIFIED,
    UNKNOWN,
    DIFFERS;

    @Override
    public String toString() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  /// Who names the repository.
  public enum ClaimedBy {
    SETTINGS,
    ATTESTATION,
    METADATA,
    EARLIER_RELEASE;

    @Override
    public String toString() {
      return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
  }

  /// Where the release comes from, as far as that was found.
  ///
  /// @param repository its address, without a login
  /// @param folder of the project in the repository; empty for the top
  public record Source(
      String repository,
      ClaimedBy claimedBy,
      Optional<String> commit,
      Optional<String> tag,
      Optional<String> branch,
      String folder) {
    /// Such as `URL at COMMIT (tag v1, branch main), from the metadata`.
    public String sentence() {
      String place =
          Stream.of(
                  tag.map("tag "::concat),
                  branch.map("branch "::concat),
                  Optional.of(folder).filter(name -> !name.isEmpty()).map("folder "::concat))
              .flatMap(Optional::stream)
              .collect(Collectors.joining(", "));
      return repository
          + commit.map(" at "::concat).orElse("")
          + (place.isEmpty() ? "" : " (" + place + ")")
          + ", named by the "
          + claimedBy.toString().replace('-', ' ')
          + (claimedBy == ClaimedBy.ATTESTATION ? " that the index vouches for" : "");
    }

    public static Source of(String repository, ClaimedBy claimedBy) {
      return new Source(
          repository, claimedBy, Optional.empty(), Optional.empty(), Optional.empty(), "");
    }
  }

  /// Why a release is not verified, apart from its files. Reports name it by an id that never
  /// changes.
  public enum Reason {
    OTHER_REPOSITORY(Status.DIFFERS, "earlier releases name another repository"),
    NOT_ON_BRANCH(Status.DIFFERS, "the commit is on no branch"),
    TAG_MOVED(Status.DIFFERS, "the tag has moved"),
    NO_COMMIT(Status.UNKNOWN, "no tag or commit has this release"),
    GENERATED(
        Status.UNKNOWN,
        "the release seems to be generated: no folder of the repository declares this project"),
    NO_REPOSITORY(Status.UNKNOWN, "the release names no repository"),
    NEW_REPOSITORY(Status.UNKNOWN, "earlier releases do not confirm the repository"),
    HOST_NOT_ALLOWED(Status.UNKNOWN, "the address is not https on a known code host"),
    UNREACHABLE(Status.UNKNOWN, "could not fetch the repository"),
    SUBMODULE(Status.UNKNOWN, "could not fetch a submodule"),
    TOO_LARGE(Status.UNKNOWN, "the repository exceeds a limit"),
    UNREADABLE(Status.UNKNOWN, "could not read the release");

    private final Status status;
    private final String words;

    Reason(Status status, String words) {
      this.status = status;
      this.words = words;
    }

    @Override
    public String toString() {
      return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
  }

  /// A reason with its detail, such as an address or git's message. The detail may be empty.
  public record Obstacle(Reason reason, String detail) {
    public String sentence() {
      return reason.words + (detail.isEmpty() ? "" : ": " + detail);
    }
  }

  /// The outcome of a check that stopped before it chose a repository.
  public static GitRepositoryCheckResult stopped(Reason reason, String detail) {
    return new GitRepositoryCheckResult(
        Optional.empty(),
        List.of(new Obstacle(reason, detail)),
        List.of(),
        List.of(),
        Optional.empty());
  }

  public Status status() {
    if (!differing().isEmpty()
        || obstacles.stream().anyMatch(one -> one.reason().status == Status.DIFFERS)) {
      return Status.DIFFERS;
    }
    return obstacles.isEmpty()
            && unchecked().isEmpty()
            && source.flatMap(Source::commit).isPresent()
        ? Status.VERIFIED
        : Status.UNKNOWN;
  }

  /// Whether a host did not answer. Such an outcome is never remembered.
  public boolean isTemporary() {
    return obstacles.stream()
        .anyMatch(one -> one.reason() == Reason.UNREACHABLE || one.reason() == Reason.SUBMODULE);
  }

  public GitRepositoryCheckResult about(Compared file) {
    return new GitRepositoryCheckResult(source, obstacles, findings, remarks, Optional.of(file));
  }

  public GitRepositoryCheckResult with(List<VerificationFinding> others) {
    return new GitRepositoryCheckResult(source, obstacles, others, remarks, compared);
  }

  public GitRepositoryCheckResult remarking(String remark) {
    return new GitRepositoryCheckResult(
        source,
        obstacles,
        findings,
        Stream.concat(remarks.stream(), Stream.of(remark)).toList(),
        compared);
  }

  public GitRepositoryCheckResult plus(List<VerificationFinding> more) {
    return with(
        Stream.concat(findings.stream(), more.stream())
            .sorted(VerificationFinding.WORST_FIRST)
            .toList());
  }

  public GitRepositoryCheckResult without(
      Predicate<VerificationFinding> accepted, Predicate<Obstacle> settled) {
    return new GitRepositoryCheckResult(
        source,
        obstacles.stream().filter(settled.negate()).toList(),
        findings.stream().filter(accepted.negate()).toList(),
        remarks,
        compared);
  }

  /// The compared file; its parts are empty if there is none.
  public Compared file() {
    return compared.orElse(new Compared("", ""));
  }

  public List<VerificationFinding> differing() {
    return withoutNotes().stream().filter(one -> one.rule() != FindingType.NOT_CHECKED).toList();
  }

  public List<VerificationFinding> unchecked() {
    return withoutNotes().stream().filter(one -> one.rule() == FindingType.NOT_CHECKED).toList();
  }

  /// Every file that keeps the release from being verified, the worst first.
  public List<VerificationFinding> files() {
    return Stream.concat(differing().stream(), unchecked().stream()).toList();
  }

  public boolean isVerified() {
    return status() == Status.VERIFIED;
  }

  @Override
  public VerificationResultLabel word() {
    return VerificationResultLabel.valueOf("REPOSITORY_" + status().name());
  }

  @Override
  public String summary() {
    List<VerificationFinding> files = files();
    return Stream.concat(
            obstacles.stream().map(Obstacle::sentence),
            files.stream()
                .limit(1)
                .map(file ->
                    file.member()
                        + " "
                        + ResultAndFindingFormatter.what(file)
                        + ResultAndFindingFormatter.andMore(files.size() - 1)))
        .collect(Collectors.joining("; "));
  }
}
