package org.asaman.proof.model;

import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.asaman.formats.requirements.Origin;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.requirements.Version;
import org.asaman.formats.requirements.Whence;

/// All that the checks found out about one wheel. Whether that is good enough is for the policy to
/// say.
///
/// @param listedAt the line of the lock or requirements file that asks for it
public record VerificationResult(
    Artifact artifact,
    RebuildOutcome rebuild,
    RebuildAttempt attempt,
    Publication publication,
    Optional<Votes> votes,
    Optional<Origin> listedAt,
    Optional<ContentOutcome> contents,
    Optional<RepositoryOutcome> repository) {
  public static VerificationResult of(Artifact artifact, RebuildOutcome rebuild) {
    return new VerificationResult(
        artifact,
        rebuild,
        RebuildAttempt.NONE,
        Publication.NOT_ASKED,
        Optional.empty(),
        Optional.empty(),
        Optional.empty(),
        Optional.empty());
  }

  public static VerificationResult unknown(Artifact artifact, String why) {
    return of(artifact, RebuildOutcome.unknown(why));
  }

  public Result result() {
    return rebuild.result();
  }

  /// The comparison without a build, if the result rests on it alone.
  public Optional<ContentOutcome> quick() {
    return contents.filter(_ -> rebuild.equals(RebuildOutcome.NOT_RUN));
  }

  /// What decides the link to the wheel: its rebuild, or else its contents.
  public Outcome outcome() {
    return quick().<Outcome>map(contents -> contents).orElse(rebuild);
  }

  public String word() {
    return outcome().word();
  }

  public String summary() {
    return outcome().summary();
  }

  /// The findings of the rebuild or, where none could be compared, of the quick check.
  public List<Finding> findings() {
    return contents
        .filter(_ -> result() == Result.UNKNOWN)
        .map(ContentOutcome::findings)
        .orElse(rebuild.findings());
  }

  /// The inert files that the checks could not explain.
  public List<Finding> notes() {
    return Stream.concat(
            contents
                .filter(_ -> result() == Result.UNKNOWN)
                .map(ContentOutcome::notes)
                .orElse(rebuild.findings())
                .stream()
                .filter(Finding::isNote),
            repository.stream().flatMap(outcome -> outcome.inert().stream()))
        .toList();
  }

  /// The same with each finding exchanged for another about the same file.
  public VerificationResult replacing(UnaryOperator<Finding> change) {
    UnaryOperator<List<Finding>> all = findings -> findings.stream().map(change).toList();
    return new VerificationResult(
        artifact,
        new RebuildOutcome(
            rebuild.result(),
            rebuild.summary(),
            rebuild.timesCopied(),
            rebuild.causes(),
            rebuild.remarks(),
            all.apply(rebuild.findings())),
        attempt,
        publication,
        votes,
        listedAt,
        contents.map(one ->
            new ContentOutcome(
                all.apply(one.findings()),
                one.notes(),
                one.origins(),
                one.hasMachineCode(),
                one.openPlan())),
        repository.map(one ->
            new RepositoryOutcome(
                one.source(),
                one.obstacles(),
                all.apply(one.findings()),
                one.unchecked(),
                one.inert(),
                one.notes(),
                one.compared())));
  }

  /// The same with every note as a finding.
  public VerificationResult strictly() {
    return new VerificationResult(
        artifact,
        rebuild.strictly(),
        attempt,
        publication,
        votes,
        listedAt,
        contents.map(ContentOutcome::strictly),
        repository.map(RepositoryOutcome::strictly));
  }

  /// Whether it is not the published file, or was changed after installation.
  public boolean isAltered() {
    return publication.status() == Publication.Status.ALTERED;
  }

  /// Adds the votes of others, and the rebuild here as one more.
  public VerificationResult countedWith(Votes others) {
    return with(others.with(result(), summary()));
  }

  public VerificationResult with(RebuildOutcome other) {
    return new VerificationResult(
        artifact, other, attempt, publication, votes, listedAt, contents, repository);
  }

  public VerificationResult with(RebuildAttempt other) {
    return new VerificationResult(
        artifact, rebuild, other, publication, votes, listedAt, contents, repository);
  }

  public VerificationResult with(Publication other) {
    return new VerificationResult(
        artifact, rebuild, attempt, other, votes, listedAt, contents, repository);
  }

  public VerificationResult with(Votes other) {
    return new VerificationResult(
        artifact,
        rebuild,
        attempt,
        publication,
        Optional.of(other),
        listedAt,
        contents,
        repository);
  }

  public VerificationResult at(Optional<Origin> other) {
    return new VerificationResult(
        artifact, rebuild, attempt, publication, votes, other, contents, repository);
  }

  /// The result of a dependency from a repository, a URL or a path.
  public static VerificationResult directReference(
      ProjectName name, Optional<Version> version, Whence whence) {
    return of(
        Artifact.of(name, version),
        new RebuildOutcome(
            Result.UNKNOWN,
            "does not come from an index",
            false,
            List.of(Cause.DIRECT_REFERENCE),
            Stream.of(whence.address()).filter(address -> !address.isEmpty()).toList(),
            List.of()));
  }

  public VerificationResult with(ContentOutcome other) {
    return new VerificationResult(
        artifact, rebuild, attempt, publication, votes, listedAt, Optional.of(other), repository);
  }

  public VerificationResult with(RepositoryOutcome other) {
    return new VerificationResult(
        artifact, rebuild, attempt, publication, votes, listedAt, contents, Optional.of(other));
  }

  /// Whether this very wheel was compared with a commit, for lack of a source distribution.
  public boolean isComparedWithCommit() {
    return result() == Result.UNKNOWN
        && !isAltered()
        && repository
            .flatMap(RepositoryOutcome::compared)
            .filter(file -> file.sha256().equals(artifact.sha256()))
            .isPresent();
  }
}
