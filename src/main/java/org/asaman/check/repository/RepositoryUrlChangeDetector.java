package org.asaman.check.repository;

import java.time.Duration;
import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.ProblemFormatter;
import org.asaman.formats.requirements.PackageMetadataHeaders;
import org.asaman.formats.requirements.Release;
import org.asaman.formats.requirements.Version;
import org.asaman.gate.facts.GitRepositoryCheckResult.ProblemReason;
import org.asaman.gate.facts.GitRepositoryCheckResult.RepositoryProblem;
import org.asaman.host.git.CachedGitClone;
import org.asaman.host.git.GitCloneCache;
import org.asaman.host.git.GitRefs.Ref;
import org.asaman.host.git.GitRemote;
import org.asaman.host.index.DistributionFile;
import org.asaman.host.index.PackageIndexClient;
import org.asaman.host.index.PublisherAttestation;

/// Detects a release that names a different Git repository than earlier releases did, which can
/// indicate an account takeover.
record RepositoryUrlChangeDetector(PackageIndexClient index, GitCloneCache cloneCache) {
  private static final Duration TRUSTED_RELEASE_AGE = Duration.ofDays(30);
  private static final int UNDATED_LOOKBACK_RELEASES = 5;

  /// Checks that earlier releases declare the same Git repository as `release`, and returns a
  /// problem if they do not.
  ///
  /// @param branch the branch that contains the release's commit
  /// @param remarks receives remarks for the report, such as "the repository was renamed or
  ///   mirrored"
  Optional<RepositoryProblem> check(
      Release release,
      Optional<Instant> uploadTime,
      GitRemote declaredRemote,
      Optional<Ref> branch,
      Consumer<String> remarks) {
    Set<String> equivalentUrls = new HashSet<>(Set.of(declaredRemote.canonicalUrl()));
    List<DistributionFile> referenceFiles = selectReferenceReleases(release, uploadTime);
    Optional<RepositoryProblem> unconfirmedProblem = Optional.empty();
    for (DistributionFile file : referenceFiles) {
      PackageMetadataHeaders urlFields = finder().loadUrlFields(release.name(), file);
      Version version = file.version(release.name()).orElseThrow();
      Optional<PublisherAttestation> attestation =
          index.fetchAttestation(
              file, reason -> remarks.accept("an earlier attestation was not used: " + reason));
      RepositoryClaims claims =
          RepositoryClaims.read(attestation, urlFields, cloneCache.allowedHosts());
      if (claims.disallowedUrl().isPresent()) {
        return otherRepository(version + " names " + claims.disallowedUrl().get());
      }
      List<GitRemote> earlierRemotes = claims.remotes();
      if (earlierRemotes.isEmpty()) {
        unconfirmedProblem = Optional.of(RepositoryProblem.ofUnconfirmedRepository(version));
        continue;
      }
      if (earlierRemotes.stream().map(GitRemote::canonicalUrl).anyMatch(equivalentUrls::contains)) {
        continue;
      }
      GitRemote oldRemote = earlierRemotes.getLast();
      String message = version + " names " + oldRemote;
      // Tell a rename from a fork: after a rename, the old URL redirects and shows the same branch.
      // A fork's owner cannot change the original's branches.
      try {
        if (branch
            .filter(ref -> haveSameBranch(cloneCache, oldRemote, declaredRemote, ref))
            .isEmpty()) {
          return otherRepository(message);
        }
      } catch (AsamanException e) {
        if (oldRemote.isNotFoundError(e)) {
          // A renamed repository would redirect, so the old one was deleted or made private.
          return otherRepository(message);
        }
        return Optional.of(
            new RepositoryProblem(
                ProblemReason.UNREACHABLE,
                "the earlier release "
                    + version
                    + " names another one, "
                    + ProblemFormatter.oneLine(e.problem())));
      }
      equivalentUrls.add(oldRemote.canonicalUrl());
      remarks.accept("the repository was renamed or mirrored: version " + message);
    }
    if (referenceFiles.isEmpty()) {
      remarks.accept("no earlier release confirms the repository");
    }
    return unconfirmedProblem;
  }

  private static Optional<RepositoryProblem> otherRepository(String detail) {
    return Optional.of(new RepositoryProblem(ProblemReason.OTHER_REPOSITORY, detail));
  }

  /// Returns true if the branch points to the same commit in both remotes, as it does after a
  /// repository is renamed.
  static boolean haveSameBranch(
      GitCloneCache cloneCache, GitRemote oldRemote, GitRemote declaredRemote, Ref branch) {
    try (CachedGitClone oldClone = cloneCache.open(oldRemote);
        CachedGitClone declaredClone = cloneCache.open(declaredRemote)) {
      if (oldClone.refs().branches().contains(branch)) {
        return true;
      }
      // Someone may have pushed since `branch` was read, so compare the current branch tips.
      List<Ref> sharedTips =
          declaredClone.fetchRefs().branches().stream()
              .filter(ref -> ref.name().equals(branch.name()))
              .filter(oldClone.fetchRefs().branches()::contains)
              .toList();
      declaredClone.fetchHistory(sharedTips);
      return sharedTips.stream()
          .anyMatch(tip -> declaredClone.isAncestor(branch.commit(), tip.commit()));
    }
  }

  /// Finds a repository for a release whose metadata names none, by looking at the project's
  /// earlier releases.
  Optional<DeclaredSourceRepository> findRepositoryOfEarlierRelease(
      Release release, Optional<Instant> uploadTime) {
    // Skip releases from shortly before this one, which an attacker with the same stolen account
    // could have published.
    return uploadTime.flatMap(time ->
        finder()
            .findInEarlierReleases(release, time.minus(TRUSTED_RELEASE_AGE), _ -> true)
            .repositories()
            .stream()
            .findFirst());
  }

  private List<DistributionFile> selectReferenceReleases(
      Release release, Optional<Instant> uploadTime) {
    // An attacker may publish several consecutive releases, so select both the previous release and
    // a much older one. For a young project that is the first release. Without upload times, go
    // back a fixed number of releases.
    List<DistributionFile> files = finder().listOneFilePerEarlierRelease(release, uploadTime);
    if (files.isEmpty()) {
      return files;
    }
    Instant trustCutoff =
        uploadTime.map(time -> time.minus(TRUSTED_RELEASE_AGE)).orElse(Instant.MIN);
    return Stream.of(
            files.getFirst(),
            files.stream()
                .filter(file -> file.uploadTime().filter(trustCutoff::isAfter).isPresent())
                .findFirst()
                .orElse(
                    uploadTime.isPresent()
                        ? files.getLast()
                        : files.get(Math.min(UNDATED_LOOKBACK_RELEASES, files.size()) - 1)))
        .distinct()
        .toList();
  }

  private ReleaseRepositoryFinder finder() {
    return new ReleaseRepositoryFinder(index, cloneCache.store(), cloneCache.allowedHosts());
  }
}
