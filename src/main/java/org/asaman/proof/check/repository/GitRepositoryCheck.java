package org.asaman.proof.check.repository;

import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.asaman.engine.host.cache.DiskCacheStore;
import org.asaman.engine.host.process.ExecutableSearchPath;
import org.asaman.engine.index.DistributionFile;
import org.asaman.engine.index.PackageIndexClient;
import org.asaman.engine.index.PublisherAttestation;
import org.asaman.engine.service.event.ProgressListener;
import org.asaman.engine.source.git.CachedGitClone;
import org.asaman.engine.source.git.GitCloneCache;
import org.asaman.engine.source.git.GitCommitTree;
import org.asaman.engine.source.git.GitHostAllowlist;
import org.asaman.engine.source.git.GitRefs;
import org.asaman.engine.source.git.GitRemote;
import org.asaman.formats.config.GitRepositoryConfig;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.problem.MachineSetupException;
import org.asaman.formats.problem.Problem;
import org.asaman.formats.problem.ProblemFormatter;
import org.asaman.formats.requirements.Release;
import org.asaman.proof.check.repository.ReleaseCommitFinder.Candidate;
import org.asaman.proof.check.source.ReleaseToCommitComparer;
import org.asaman.proof.model.GitRepositoryCheckResult;
import org.asaman.proof.model.GitRepositoryCheckResult.ClaimedBy;
import org.asaman.proof.model.GitRepositoryCheckResult.Obstacle;
import org.asaman.proof.model.GitRepositoryCheckResult.Reason;
import org.asaman.proof.model.GitRepositoryCheckResult.Source;
import org.asaman.proof.tree.ReleaseFilesWithGitBlobIds;

/// Finds the repository and the commit of a release, and has its files compared with them.
///
/// Threads may share it. It remembers no outcome: branches and tags can change at any time.
public final class GitRepositoryCheck {
  private final PackageIndexClient index;
  private final GitRepositoryConfig config;
  private final GitCloneCache git;
  private final ProgressListener listener;

  /// One of the ways of [ReleaseToCommitComparer]: with or without a build.
  public interface FileComparison {
    ReleaseToCommitComparer.Outcome compare(
        Release release, ReleaseFilesWithGitBlobIds files, GitCommitTree commit, String folder)
        throws InterruptedException;
  }

  private record Subject(
      Release release,
      Optional<Instant> uploaded,
      ReleaseFilesWithGitBlobIds files,
      FileComparison comparison) {}

  private record Compared(Candidate candidate, ReleaseToCommitComparer.Outcome files) {
    boolean fits() {
      return candidate.branch().isPresent() && files.findings().isEmpty();
    }
  }

  /// @param lacksProject whether an attested repository was read, and holds nothing of the project
  private record Followed(GitRepositoryCheckResult outcome, boolean lacksProject) {}

  /// @throws MachineSetupException if git is not installed
  public GitRepositoryCheck(
      DiskCacheStore store,
      PackageIndexClient index,
      GitRepositoryConfig config,
      Map<String, String> environment,
      ProgressListener listener) {

    if (ExecutableSearchPath.of(environment).find("git").isEmpty()) {
      throw new MachineSetupException(
          AsamanException.badFile("git", "not found", Hint.of("install it, or add it to PATH")));
    }
    this.index = index;
    this.config = config;
    this.listener = listener;
    this.git = new GitCloneCache(store, environment, new GitHostAllowlist(config.hosts()));
  }

  /// Checks one release. What keeps it from comparing becomes an obstacle of the outcome.
  ///
  /// @param file the release's sdist, or a wheel if it has none
  /// @param archive the content of that file
  public GitRepositoryCheckResult check(
      Release release, DistributionFile file, Path archive, FileComparison comparison)
      throws InterruptedException {
    ReleaseFilesWithGitBlobIds files;
    try {
      files = ReleaseFilesWithGitBlobIds.read(file.filename(), archive, git.store());
    } catch (AsamanException e) {
      return GitRepositoryCheckResult.stopped(
          Reason.UNREADABLE, ProblemFormatter.oneLine(e.problem()));
    }
    try (files) {
      return check(new Subject(release, file.uploadTime(), files, comparison), file);
    }
  }

  private GitRepositoryCheckResult check(Subject subject, DistributionFile file)
      throws InterruptedException {

    String configured = config.repositories().get(subject.release().name());
    if (configured != null) {
      return follow(
              new ClaimedGitRepository(GitRemote.fromUser(configured), ClaimedBy.SETTINGS), subject)
          .outcome();
    }
    List<String> unused = new ArrayList<>();
    GitRepositoryCheckResult outcome =
        followClaims(
            subject,
            index.fetchAttestation(attested(subject.release(), file), unused::add),
            unused::add);
    for (String why : unused) {
      String remark = "the attestation was not used: " + why;
      listener.warn(subject.release().displayName() + ": " + remark);
      outcome = outcome.remarking(remark);
    }
    return outcome;
  }

  /// Whoever uploads an sdist by hand must not escape the attestation of the release's wheels.
  private DistributionFile attested(Release release, DistributionFile file) {
    if (file.provenance().isPresent() || PackageIndexClient.publicUrl(file.url()).isEmpty()) {
      return file;
    }
    return index.findProject(release.name()).stream()
        .flatMap(project -> project.files().stream())
        .filter(other ->
            other.provenance().isPresent()
                && other.version(release.name()).equals(Optional.of(release.version())))
        .findFirst()
        .orElse(file);
  }

  /// The index checks an attestation, while the uploader types the metadata.
  ///
  /// @param unused hears why the attestation does not decide
  private GitRepositoryCheckResult followClaims(
      Subject subject, Optional<PublisherAttestation> attestation, Consumer<String> unused)
      throws InterruptedException {
    ReleaseFilesWithGitBlobIds files = subject.files();
    attestation
        .flatMap(PublisherAttestation::repository)
        .filter(url -> git.allowedHosts().toRepositoryUrl(url).isEmpty())
        .ifPresent(url ->
            unused.accept(GitRemote.withoutCredentials(url) + " is not on a known code host"));
    List<ClaimedGitRepository> claims =
        ClaimedGitRepository.of(
            attestation, ClaimedGitRepository.links(files.metadata()), git.allowedHosts());
    if (claims.isEmpty()) {
      Optional<String> link =
          ClaimedGitRepository.sourceLink(files.metadata()).map(GitRemote::withoutCredentials);
      return link.isPresent()
          ? GitRepositoryCheckResult.stopped(Reason.HOST_NOT_ALLOWED, link.get())
          : followEarlierRelease(subject);
    }
    Followed first = follow(claims.getFirst(), subject);
    if (claims.size() == 1 || first.outcome().isVerified()) {
      return first.outcome();
    }
    if (!first.lacksProject() || has(first.outcome(), Reason.TAG_MOVED)) {
      return first
          .outcome()
          .remarking(
              "the metadata names "
                  + claims.getLast().remote()
                  + "; if you trust that one, add it to [tool.asaman.verify.repositories]");
    }
    // Some projects publish from a second repository, which holds only the workflow.
    unused.accept(claims.getFirst().remote() + " does not hold the project");
    return follow(claims.getLast(), subject).outcome();
  }

  private GitRepositoryCheckResult followEarlierRelease(Subject subject)
      throws InterruptedException {
    Optional<ClaimedGitRepository> claim;
    try {
      claim =
          new RepositoryUrlChangeDetector(index, git)
              .lastNamed(subject.release(), subject.uploaded());
    } catch (AsamanException e) {
      return GitRepositoryCheckResult.stopped(
          e.problem().isTransient() ? Reason.UNREACHABLE : Reason.NO_REPOSITORY,
          ProblemFormatter.oneLine(e.problem()));
    }
    return claim.isPresent()
        ? follow(claim.get(), subject).outcome()
        : GitRepositoryCheckResult.stopped(Reason.NO_REPOSITORY, "");
  }

  private static boolean has(GitRepositoryCheckResult outcome, Reason reason) {
    return outcome.obstacles().stream().anyMatch(one -> one.reason() == reason);
  }

  private Followed follow(ClaimedGitRepository claim, Subject subject) throws InterruptedException {
    List<Obstacle> obstacles = new ArrayList<>();
    List<String> notes = new ArrayList<>();
    Source source = Source.of(claim.remote().toString(), claim.by());
    Optional<Compared> found = Optional.empty();
    boolean lacksProject = false;
    try (CachedGitClone copy = git.open(claim.remote())) {
      GitRefs refs = copy.refs();
      ReleaseCommitFinder search = commitSearch(copy, refs, subject);
      Optional<Candidate> tagged = search.tagged();
      new MovedGitTagDetector(git.store(), claim.remote(), subject.release())
          .check(refs, tagged)
          .ifPresent(obstacles::add);
      // A workflow may build another commit than the one that started it.
      Optional<Compared> named = compareAttested(claim, subject, search, tagged);
      found = named.filter(Compared::fits);
      if (found.isEmpty()) {
        found = choose(subject, search, tagged);
      }
      boolean fits = found.filter(Compared::fits).isPresent();
      lacksProject =
          !fits
              && claim.by() == ClaimedBy.ATTESTATION
              && search.lacksProject(
                  Stream.concat(named.stream(), found.stream()).map(Compared::candidate).toList());
      if (!fits && !lacksProject && tagged.isEmpty() && named.isPresent()) {
        found = named;
      } else {
        obstacle(found).ifPresent(obstacles::add);
      }
      if (found.isPresent()) {
        Candidate chosen = found.get().candidate();
        source =
            new Source(
                source.repository(),
                claim.by(),
                Optional.of(chosen.commit().id()),
                chosen.tag(),
                chosen.branch().map(GitRefs.Ref::name),
                search.folder(chosen));
        notes.addAll(commitNotes(claim, source, found.get(), tagged));
        obstacles.addAll(0, found.get().files().obstacles());
        notes.addAll(found.get().files().notes());
      }
      if (claim.by() == ClaimedBy.ATTESTATION || claim.by() == ClaimedBy.METADATA) {
        Optional<GitRefs.Ref> branch =
            found
                .flatMap(one -> one.candidate().branch())
                .or(() -> refs.branches().stream().findFirst());
        new RepositoryUrlChangeDetector(index, git)
            .check(subject.release(), subject.uploaded(), claim.remote(), branch, notes::add)
            .ifPresent(obstacles::addFirst);
      }
    } catch (AsamanException e) {
      obstacles.add(
          new Obstacle(reason(claim.remote(), e.problem()), ProblemFormatter.oneLine(e.problem())));
    }
    return new Followed(outcome(source, found, obstacles, notes), lacksProject);
  }

  private static ReleaseCommitFinder commitSearch(
      CachedGitClone copy, GitRefs refs, Subject subject) {
    return new ReleaseCommitFinder(
        copy,
        refs,
        new ReleaseGitTagMatcher(subject.release()),
        new CommitSimilarityScorer(
            copy,
            subject.release(),
            subject.files(),
            refs.branches().stream().map(GitRefs.Ref::commit).findFirst().orElse("0".repeat(40))),
        subject.uploaded());
  }

  /// Compares with the commit that the attestation names, unless that is the tagged commit.
  private static Optional<Compared> compareAttested(
      ClaimedGitRepository claim,
      Subject subject,
      ReleaseCommitFinder search,
      Optional<Candidate> tagged)
      throws InterruptedException {
    return compare(
        subject,
        search,
        claim
            .commit()
            .filter(id -> tagged.filter(one -> one.commit().id().equals(id)).isEmpty())
            .flatMap(search::attested));
  }

  /// Says how the chosen commit relates to the attestation and to the release's tag.
  private static List<String> commitNotes(
      ClaimedGitRepository claim, Source source, Compared chosen, Optional<Candidate> tagged) {
    List<String> notes = new ArrayList<>();
    boolean attested = claim.commit().equals(source.commit());
    claim
        .commit()
        .ifPresent(id ->
            notes.add(
                attested
                    ? "the attestation names this commit; asaman does not check its signature"
                    : "the attestation names "
                        + id
                        + ", which is on no branch or does not explain the release"));
    if (chosen.candidate().tag().isEmpty() && chosen.fits()) {
      notes.add(
          tagged
                  .flatMap(Candidate::tag)
                  .map("the tag %s is another commit"::formatted)
                  .orElse("the release has no tag")
              + (attested ? "" : "; the commit was found by content"));
    }
    return notes;
  }

  private static GitRepositoryCheckResult outcome(
      Source source, Optional<Compared> found, List<Obstacle> obstacles, List<String> notes) {
    Optional<ReleaseToCommitComparer.Outcome> files = found.map(Compared::files);
    return new GitRepositoryCheckResult(
        Optional.of(source),
        List.copyOf(obstacles),
        files.stream()
            .flatMap(one -> Stream.concat(one.findings().stream(), one.unchecked().stream()))
            .toList(),
        List.copyOf(notes),
        Optional.empty());
  }

  /// Compares with two more commits at most, since a comparison may need a build.
  private static Optional<Compared> choose(
      Subject subject, ReleaseCommitFinder search, Optional<Candidate> tagged)
      throws InterruptedException {
    Optional<Compared> first = compare(subject, search, tagged.or(search::near));
    if (first.filter(Compared::fits).isPresent()) {
      return first;
    }
    if (tagged.isPresent()) {
      return compare(subject, search, search.insteadOf(tagged.get()))
          .filter(Compared::fits)
          .or(() -> first);
    }
    int points = first.map(one -> one.candidate().score().points()).orElse(0);
    return compare(subject, search, search.far().filter(other -> other.score().points() > points))
        .or(() -> first);
  }

  private static Optional<Compared> compare(
      Subject subject, ReleaseCommitFinder search, Optional<Candidate> found)
      throws InterruptedException {
    if (found.isEmpty()) {
      return Optional.empty();
    }
    Candidate candidate = found.get();

    return Optional.of(
        new Compared(
            candidate,
            subject
                .comparison()
                .compare(
                    subject.release(),
                    subject.files(),
                    search.files(candidate),
                    search.folder(candidate))));
  }

  private static Optional<Obstacle> obstacle(Optional<Compared> found) {
    if (found.isEmpty()) {
      return Optional.of(
          new Obstacle(
              Reason.NO_COMMIT, "the repository has none of its files, so it may be generated"));
    }
    Candidate chosen = found.get().candidate();
    if (chosen.branch().isEmpty()) {
      return Optional.of(new Obstacle(Reason.NOT_ON_BRANCH, "tag " + chosen.tag().orElseThrow()));
    }
    return chosen.tag().isPresent() || found.get().fits()
        ? Optional.empty()
        : Optional.of(
            new Obstacle(
                Reason.NO_COMMIT,
                "compared with the closest of up to " + ReleaseCommitFinder.FAR + " commits"));
  }

  private static Reason reason(GitRemote remote, Problem problem) {
    if (remote.isLimitError(problem)) {
      return Reason.TOO_LARGE;
    }
    return problem.isTransient() ? Reason.UNREACHABLE : Reason.UNREADABLE;
  }
}
