package org.asaman.check.repository;

import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.asaman.check.commit.ReleaseToCommitComparer;
import org.asaman.check.compare.filetree.SdistOrWheelWithGitBlobIds;
import org.asaman.check.repository.ReleaseCommitFinder.CandidateCommit;
import org.asaman.check.repository.ReleaseCommitFinder.Scope;
import org.asaman.formats.config.GitRepositoryConfig;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.problem.MachineSetupException;
import org.asaman.formats.problem.Message;
import org.asaman.formats.problem.Problem;
import org.asaman.formats.problem.ProblemFormatter;
import org.asaman.formats.requirements.Release;
import org.asaman.gate.facts.GitRepositoryCheckResult;
import org.asaman.gate.facts.GitRepositoryCheckResult.ProblemReason;
import org.asaman.gate.facts.GitRepositoryCheckResult.RepositoryProblem;
import org.asaman.gate.facts.GitRepositoryCheckResult.RepositoryUrlSource;
import org.asaman.gate.facts.GitRepositoryCheckResult.SourceRevision;
import org.asaman.gate.facts.VerificationFinding;
import org.asaman.host.cache.DiskCacheStore;
import org.asaman.host.event.ProgressListener;
import org.asaman.host.git.CachedGitClone;
import org.asaman.host.git.GitCloneCache;
import org.asaman.host.git.GitCommitTree;
import org.asaman.host.git.GitHostAllowlist;
import org.asaman.host.git.GitRefs;
import org.asaman.host.git.GitRemote;
import org.asaman.host.git.GitRetryPolicy;
import org.asaman.host.git.OpenClones;
import org.asaman.host.index.DistributionFile;
import org.asaman.host.index.PackageIndexClient;
import org.asaman.host.index.PublisherAttestation;
import org.asaman.host.process.ExecutableSearchPath;

/// Finds the Git repository and commit that a release comes from, and compares the release's files
/// with that commit.
///
/// This class is thread-safe. Results are not cached, because branches and tags can change at any
/// time.
public final class GitRepositoryCheck {
  private final PackageIndexClient index;
  private final GitRepositoryConfig config;
  private final GitCloneCache cloneCache;
  private final ProgressListener listener;
  private final Set<String> ignoredAttestations = new ConcurrentSkipListSet<>();

  /// A strategy for comparing a release's files with a commit, either with or without building the
  /// commit.
  public interface FileComparison {
    ReleaseToCommitComparer.ComparisonResult compare(
        Release release,
        SdistOrWheelWithGitBlobIds files,
        GitCommitTree commit,
        String projectDirectory)
        throws InterruptedException;
  }

  /// @param checksHistory whether to report that the release's tag has moved, or that earlier
  ///   releases declare another repository
  private record CheckRequest(
      OpenClones clones,
      Release release,
      Optional<Instant> uploadTime,
      boolean checksHistory,
      SdistOrWheelWithGitBlobIds files,
      FileComparison comparison) {}

  private record ComparedCommit(
      CandidateCommit candidate, ReleaseToCommitComparer.ComparisonResult fileComparison) {
    boolean matchesRelease() {
      return candidate.branch().isPresent() && fileComparison.findings().isEmpty();
    }
  }

  /// The result of checking a release against one repository that it claims to come from.
  ///
  /// @param attestedRepositoryLacksProject true if the release's attestation names a repository
  ///   without the project's source, such as one that holds only a CI workflow
  private record ClaimCheckResult(
      GitRepositoryCheckResult result, boolean attestedRepositoryLacksProject) {}

  /// Prepares to compare releases with their Git repositories, which are cloned into `cache`.
  ///
  /// The check waits for code hosts only as long as `retryPolicy` allows. Use one instance for a
  /// whole run, because it remembers which hosts are down.
  ///
  /// @throws MachineSetupException if git is not installed
  public GitRepositoryCheck(
      DiskCacheStore cache,
      PackageIndexClient index,
      GitRepositoryConfig config,
      Map<String, String> environment,
      ProgressListener listener,
      GitRetryPolicy retryPolicy) {
    if (ExecutableSearchPath.of(environment).find("git").isEmpty()) {
      throw new MachineSetupException(
          AsamanException.badFile(
              "git",
              "the program is required to check source repositories, but was not found",
              Hint.of("install git, or add it to PATH")));
    }
    this.index = index;
    this.config = config;
    this.listener = listener;
    this.cloneCache =
        new GitCloneCache(cache, environment, new GitHostAllowlist(config.hosts()), retryPolicy);
  }

  public GitCloneCache cloneCache() {
    return cloneCache;
  }

  /// Compares a release with its Git repository. Problems such as an unreachable repository are
  /// reported in the result.
  ///
  /// @param file the index entry of the release's sdist, or of a wheel if there is no sdist
  /// @param archive the downloaded copy of `file`
  public GitRepositoryCheckResult check(
      Release release, DistributionFile file, Path archive, FileComparison comparison)
      throws InterruptedException {
    SdistOrWheelWithGitBlobIds files;
    try {
      files = SdistOrWheelWithGitBlobIds.read(file.filename(), archive, cloneCache.store());
    } catch (AsamanException e) {
      e.rethrowIfTransient();
      return GitRepositoryCheckResult.ofEarlyFailure(
          ProblemReason.UNREADABLE, ProblemFormatter.oneLine(e.problem()));
    }
    try (files;
        OpenClones clones = new OpenClones(this::cloneCache)) {
      return check(
          new CheckRequest(
              clones, release, file.uploadTime(), /* checksHistory= */ true, files, comparison),
          file);
    }
  }

  /// Compares an open archive with repositories that the caller has chosen.
  public GitRepositoryCheckResult checkIn(
      OpenClones clones,
      List<DeclaredSourceRepository> repositories,
      Release release,
      DistributionFile file,
      SdistOrWheelWithGitBlobIds files,
      FileComparison comparison)
      throws InterruptedException {
    return checkInOrder(
        repositories,
        new CheckRequest(
            clones, release, file.uploadTime(), /* checksHistory= */ false, files, comparison),
        _ -> {});
  }

  private GitRepositoryCheckResult check(CheckRequest request, DistributionFile file)
      throws InterruptedException {

    String configuredUrl = config.repositories().get(request.release().name());
    if (configuredUrl != null) {
      return checkRepository(
              new DeclaredSourceRepository(
                  GitRemote.fromUser(configuredUrl), RepositoryUrlSource.SETTINGS),
              request)
          .result();
    }
    List<String> ignoredAttestationReasons = new ArrayList<>();
    GitRepositoryCheckResult result =
        checkDeclaredRepositories(
            request,
            index.fetchAttestation(
                findAttestedFile(request.release(), file), ignoredAttestationReasons::add),
            ignoredAttestationReasons::add);
    for (String reason : ignoredAttestationReasons) {
      ignoredAttestations.add(request.release().displayName() + ": " + reason);
      result = result.withAddedRemark("the attestation was not used: " + reason);
    }
    return result;
  }

  /// Warns about the publisher attestations that could not be used to find a repository, such as
  /// those naming an unknown Git host. Each attestation is reported only once.
  public void warnOfIgnoredAttestations() {
    List<String> details =
        List.copyOf(ignoredAttestations).stream().filter(ignoredAttestations::remove).toList();
    if (!details.isEmpty()) {
      listener.warn(
          Message.of("the publisher's attestation was not used to find the repository")
              .withDetails(details)
              .withHints(Hint.of("check that each repository in the report is the project's own")));
    }
  }

  /// Returns `file` if it has an attestation, or else another file of the same release that has
  /// one. Falls back to `file` if none does.
  private DistributionFile findAttestedFile(Release release, DistributionFile file) {
    // Consider the other files too, so that an uploader cannot bypass the wheels' attestation by
    // uploading an sdist without one.
    if (file.provenance().isPresent() || PackageIndexClient.publicUrl(file.url()).isEmpty()) {
      return file;
    }
    return index.findProject(release.name()).stream()
        .flatMap(project -> project.files().stream())
        .filter(otherFile ->
            otherFile.provenance().isPresent()
                && otherFile.version(release.name()).equals(Optional.of(release.version())))
        .findFirst()
        .orElse(file);
  }

  /// Checks a release against the repository that its attestation or metadata names. The
  /// attestation takes precedence, because the index verifies attestations but not metadata.
  ///
  /// @param onAttestationIgnored receives the reason if the attestation cannot be used
  private GitRepositoryCheckResult checkDeclaredRepositories(
      CheckRequest request,
      Optional<PublisherAttestation> attestation,
      Consumer<String> onAttestationIgnored)
      throws InterruptedException {
    SdistOrWheelWithGitBlobIds files = request.files();
    attestation
        .flatMap(PublisherAttestation::repository)
        .filter(url -> cloneCache.allowedHosts().toRepositoryUrl(url).isEmpty())
        .ifPresent(url ->
            onAttestationIgnored.accept(
                GitRemote.withoutCredentials(url) + " is not on a known code host"));
    RepositoryClaims claims =
        RepositoryClaims.read(attestation, files.parseMetadata(), cloneCache.allowedHosts());
    if (claims.disallowedUrl().isPresent()) {
      return GitRepositoryCheckResult.ofEarlyFailure(
          ProblemReason.HOST_NOT_ALLOWED, claims.disallowedUrl().get());
    }
    return claims.isEmpty()
        ? checkRepositoryOfEarlierRelease(request)
        : checkInOrder(claims.repositories(), request, onAttestationIgnored);
  }

  /// Checks the release against the first repository in `claims`. Falls back to the second only if
  /// the first comes from an attestation and does not contain the project.
  private GitRepositoryCheckResult checkInOrder(
      List<DeclaredSourceRepository> claims,
      CheckRequest request,
      Consumer<String> onAttestationIgnored)
      throws InterruptedException {
    ClaimCheckResult firstResult = checkRepository(claims.getFirst(), request);
    if (claims.size() == 1 || firstResult.result().isVerified()) {
      return firstResult.result();
    }
    if (!firstResult.attestedRepositoryLacksProject()
        || hasProblem(firstResult.result(), ProblemReason.TAG_MOVED)) {
      return firstResult
          .result()
          .withAddedRemark("the metadata names another repository: " + claims.getLast().remote())
          .withAddedRemark("if you trust that one, add it to `[tool.asaman.verify.repositories]`");
    }
    // Some projects publish from a separate repository that holds only the CI workflow.
    onAttestationIgnored.accept(claims.getFirst().remote() + " does not contain the project");
    return checkRepository(claims.getLast(), request).result();
  }

  private GitRepositoryCheckResult checkRepositoryOfEarlierRelease(CheckRequest request)
      throws InterruptedException {
    Optional<DeclaredSourceRepository> claim;
    try {
      claim =
          new RepositoryUrlChangeDetector(index, cloneCache)
              .findRepositoryOfEarlierRelease(request.release(), request.uploadTime());
    } catch (AsamanException e) {
      return GitRepositoryCheckResult.ofEarlyFailure(
          e.problem().isTransient() ? ProblemReason.UNREACHABLE : ProblemReason.NO_REPOSITORY,
          ProblemFormatter.oneLine(e.problem()));
    }
    return claim.isPresent()
        ? checkRepository(claim.get(), request).result()
        : GitRepositoryCheckResult.ofEarlyFailure(ProblemReason.NO_REPOSITORY, "");
  }

  public static boolean hasProblem(GitRepositoryCheckResult result, ProblemReason reason) {
    return result.problems().stream().anyMatch(problem -> problem.reason() == reason);
  }

  private ClaimCheckResult checkRepository(DeclaredSourceRepository claim, CheckRequest request)
      throws InterruptedException {
    List<RepositoryProblem> problems = new ArrayList<>();
    List<String> remarks = new ArrayList<>();
    SourceRevision source = SourceRevision.of(claim.remote().toString(), claim.declaredBy());
    Optional<ComparedCommit> bestMatch = Optional.empty();
    boolean lacksProject = false;
    try {
      CachedGitClone gitClone = request.clones().open(claim.remote());
      ReleaseCommitFinder commitFinder =
          ReleaseCommitFinder.of(
              gitClone, request.release(), request.files(), request.uploadTime());
      GitRefs refs = commitFinder.refs();
      Optional<CandidateCommit> taggedCommit = commitFinder.findTaggedCommit();
      new MovedGitTagDetector(cloneCache.store(), claim.remote(), request.release())
          .check(refs, taggedCommit)
          .filter(_ -> request.checksHistory())
          .ifPresent(problems::add);
      // The attested commit may not match: a CI workflow can build a different commit from the one
      // that triggered it.
      Optional<ComparedCommit> attestedMatch =
          compareWithAttestedCommit(claim, request, commitFinder, taggedCommit);
      bestMatch = attestedMatch.filter(ComparedCommit::matchesRelease);
      if (bestMatch.isEmpty()) {
        bestMatch = findBestMatch(request, commitFinder, taggedCommit);
      }
      boolean matchesRelease = bestMatch.filter(ComparedCommit::matchesRelease).isPresent();
      lacksProject =
          !matchesRelease
              && claim.declaredBy() == RepositoryUrlSource.ATTESTATION
              && commitFinder.lacksProject(
                  Stream.concat(attestedMatch.stream(), bestMatch.stream())
                      .map(ComparedCommit::candidate)
                      .toList());
      if (!matchesRelease && !lacksProject && taggedCommit.isEmpty() && attestedMatch.isPresent()) {
        bestMatch = attestedMatch;
      } else {
        findCommitProblem(bestMatch).ifPresent(problems::add);
      }
      if (bestMatch.isPresent()) {
        CandidateCommit chosenCommit = bestMatch.get().candidate();
        source =
            new SourceRevision(
                source.repositoryUrl(),
                claim.declaredBy(),
                Optional.of(chosenCommit.commit().id()),
                chosenCommit.tag(),
                chosenCommit.branch().map(GitRefs.Ref::name),
                commitFinder.findProjectDirectory(chosenCommit));
        remarks.addAll(describeBestMatchingCommit(claim, source, bestMatch.get(), taggedCommit));
        problems.addAll(0, bestMatch.get().fileComparison().obstacles());
        remarks.addAll(bestMatch.get().fileComparison().notes());
      }
      if (request.checksHistory()
          && (claim.declaredBy() == RepositoryUrlSource.ATTESTATION
              || claim.declaredBy() == RepositoryUrlSource.METADATA)) {
        Optional<GitRefs.Ref> branch =
            bestMatch
                .flatMap(comparedCommit -> comparedCommit.candidate().branch())
                .or(() -> refs.branches().stream().findFirst());
        new RepositoryUrlChangeDetector(index, cloneCache)
            .check(request.release(), request.uploadTime(), claim.remote(), branch, remarks::add)
            .ifPresent(problems::addFirst);
      }
    } catch (AsamanException e) {
      MachineSetupException.throwIfExhausted(e);
      problems.add(
          new RepositoryProblem(
              classifyProblem(claim.remote(), e.problem()),
              ProblemFormatter.oneLine(e.problem()),
              claim.remote().isNotFoundError(e)));
    }
    List<VerificationFinding> findings =
        bestMatch.stream().flatMap(match -> match.fileComparison().allFindings()).toList();
    return new ClaimCheckResult(
        new GitRepositoryCheckResult(
            Optional.of(source),
            List.copyOf(problems),
            findings,
            List.copyOf(remarks),
            Optional.empty()),
        lacksProject);
  }

  /// Compares the release with the commit named in its attestation, if that commit is found.
  ///
  /// @param taggedCommit a commit to skip, because the caller compares it separately
  private static Optional<ComparedCommit> compareWithAttestedCommit(
      DeclaredSourceRepository claim,
      CheckRequest request,
      ReleaseCommitFinder commitFinder,
      Optional<CandidateCommit> taggedCommit)
      throws InterruptedException {
    return compare(
        request,
        commitFinder,
        claim
            .attestedCommit()
            .filter(id ->
                taggedCommit.filter(candidate -> candidate.commit().id().equals(id)).isEmpty())
            .flatMap(commitFinder::findAttestedCommit));
  }

  /// Returns remarks for the report about the commit that best matches the release, such as "the
  /// tag v1.2 points to another commit".
  private static List<String> describeBestMatchingCommit(
      DeclaredSourceRepository claim,
      SourceRevision source,
      ComparedCommit bestMatch,
      Optional<CandidateCommit> taggedCommit) {
    List<String> remarks = new ArrayList<>();
    boolean isAttestedCommit = claim.attestedCommit().equals(source.commit());
    claim
        .attestedCommit()
        .ifPresent(id ->
            remarks.add(
                isAttestedCommit
                    ? "the attestation names this commit (asaman does not check its signature)"
                    : "the attestation names "
                        + id
                        + ", which is on no branch or does not match the release"));
    if (bestMatch.candidate().tag().isEmpty() && bestMatch.matchesRelease()) {
      remarks.add(
          taggedCommit
                  .flatMap(CandidateCommit::tag)
                  .map("the tag %s points to another commit"::formatted)
                  .orElse("the release has no tag")
              + (isAttestedCommit ? "" : ", so the commit was found by content"));
    }
    return remarks;
  }

  /// Finds the commit that best matches the release, starting with the tagged commit. Compares at
  /// most two commits, because each comparison may need a build.
  private static Optional<ComparedCommit> findBestMatch(
      CheckRequest request,
      ReleaseCommitFinder commitFinder,
      Optional<CandidateCommit> taggedCommit)
      throws InterruptedException {
    Optional<ComparedCommit> firstResult =
        compare(
            request,
            commitFinder,
            taggedCommit.or(() -> commitFinder.findClosest(Scope.MAIN_BRANCHES)));
    if (firstResult.filter(ComparedCommit::matchesRelease).isPresent()) {
      return firstResult;
    }
    if (taggedCommit.isPresent()) {
      return compare(request, commitFinder, commitFinder.findAlternativeToTag(taggedCommit.get()))
          .filter(ComparedCommit::matchesRelease)
          .or(() -> firstResult);
    }
    int points =
        firstResult.map(comparedCommit -> comparedCommit.candidate().score().points()).orElse(0);
    return compare(
            request,
            commitFinder,
            commitFinder
                .findClosest(Scope.ALL_BRANCHES)
                .filter(candidate -> candidate.score().points() > points))
        .or(() -> firstResult);
  }

  private static Optional<ComparedCommit> compare(
      CheckRequest request,
      ReleaseCommitFinder commitFinder,
      Optional<CandidateCommit> optionalCandidate)
      throws InterruptedException {
    if (optionalCandidate.isEmpty()) {
      return Optional.empty();
    }
    CandidateCommit candidate = optionalCandidate.get();

    return Optional.of(
        new ComparedCommit(
            candidate,
            request
                .comparison()
                .compare(
                    request.release(),
                    request.files(),
                    commitFinder.openTree(candidate),
                    commitFinder.findProjectDirectory(candidate))));
  }

  private static Optional<RepositoryProblem> findCommitProblem(Optional<ComparedCommit> bestMatch) {
    if (bestMatch.isEmpty()) {
      return Optional.of(
          new RepositoryProblem(
              ProblemReason.NO_COMMIT,
              "the repository has none of its files, so it may be generated"));
    }
    CandidateCommit chosenCommit = bestMatch.get().candidate();
    if (chosenCommit.branch().isEmpty()) {
      return Optional.of(
          new RepositoryProblem(
              ProblemReason.NOT_ON_BRANCH, "tag " + chosenCommit.tag().orElseThrow()));
    }
    return chosenCommit.tag().isPresent() || bestMatch.get().matchesRelease()
        ? Optional.empty()
        : Optional.of(
            new RepositoryProblem(
                ProblemReason.NO_COMMIT,
                "compared with the closest of up to "
                    + ReleaseCommitFinder.MAX_COMMITS_ON_ALL_BRANCHES
                    + " commits"));
  }

  private static ProblemReason classifyProblem(GitRemote remote, Problem problem) {
    if (remote.isLimitError(problem)) {
      return ProblemReason.TOO_LARGE;
    }
    return problem.isTransient() ? ProblemReason.UNREACHABLE : ProblemReason.UNREADABLE;
  }
}
