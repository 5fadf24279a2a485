package org.asaman.proof.check.repository;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.net.URI;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BinaryOperator;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.asaman.engine.index.DistributionFile;
import org.asaman.engine.index.IndexProjectPage;
import org.asaman.engine.index.PackageIndexClient;
import org.asaman.engine.source.git.CachedGitClone;
import org.asaman.engine.source.git.GitCloneCache;
import org.asaman.engine.source.git.GitRefs.Ref;
import org.asaman.engine.source.git.GitRemote;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.ProblemFormatter;
import org.asaman.formats.requirements.PackageMetadataHeaders;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.requirements.Release;
import org.asaman.formats.requirements.Version;
import org.asaman.proof.model.GitRepositoryCheckResult;
import org.asaman.proof.model.GitRepositoryCheckResult.Obstacle;
import org.asaman.proof.model.GitRepositoryCheckResult.Reason;
import org.asaman.proof.tree.ReleaseFilesWithGitBlobIds;

/// Checks that a project's earlier releases name the same repository.
///
/// A takeover often brings several releases. So it asks the release before, and also the last one
/// that is 30 days older. Of a younger project it takes the first, and without dates the fifth
/// before.
record RepositoryUrlChangeDetector(PackageIndexClient index, GitCloneCache git) {
  private static final Duration SETTLED = Duration.ofDays(30);
  private static final int SETTLED_RELEASES = 5;
  private static final int MOST_SEARCHED = 10;
  private static final int MOST_METADATA = 8 << 20;

  /// @param branch holds the release's commit in the claimed repository
  Optional<Obstacle> check(
      Release release,
      Optional<Instant> uploaded,
      GitRemote claimed,
      Optional<Ref> branch,
      Consumer<String> notes) {
    Set<String> same = new HashSet<>(Set.of(claimed.canonicalUrl()));
    List<DistributionFile> witnesses = witnesses(release, uploaded);
    Optional<Obstacle> unconfirmed = Optional.empty();
    for (DistributionFile file : witnesses) {
      PackageMetadataHeaders links = links(release.name(), file);
      Version version = file.version(release.name()).orElseThrow();
      List<GitRemote> earlier =
          ClaimedGitRepository.of(
                  index.fetchAttestation(
                      file, why -> notes.accept("an earlier attestation was not used: " + why)),
                  ClaimedGitRepository.links(links),
                  git.allowedHosts())
              .stream()
              .map(ClaimedGitRepository::remote)
              .toList();
      if (earlier.isEmpty()) {
        Optional<String> elsewhere = ClaimedGitRepository.sourceLink(links);
        if (elsewhere.isPresent()) {
          return Optional.of(
              new Obstacle(
                  Reason.OTHER_REPOSITORY,
                  version + " names " + GitRemote.withoutCredentials(elsewhere.get())));
        }
        unconfirmed =
            Optional.of(
                new Obstacle(
                    Reason.NEW_REPOSITORY,
                    version
                        + " names none; if it is the right one, add it to [tool.asaman.verify.repositories]"));
        continue;
      }
      if (earlier.stream().map(GitRemote::canonicalUrl).anyMatch(same::contains)) {
        continue;
      }
      GitRemote old = earlier.getLast();
      String fact = version + " names " + old;
      // A host forwards the old name of a repository. A fork cannot change the original's branches.
      try {
        if (branch.filter(one -> share(git, old, claimed, one)).isEmpty()) {
          return Optional.of(new Obstacle(Reason.OTHER_REPOSITORY, fact));
        }
      } catch (AsamanException e) {
        return Optional.of(
            new Obstacle(
                Reason.UNREACHABLE,
                "the earlier release "
                    + version
                    + " names another one, "
                    + ProblemFormatter.oneLine(e.problem())));
      }
      same.add(old.canonicalUrl());
      notes.accept("the repository was renamed or mirrored: " + fact);
    }
    if (witnesses.isEmpty()) {
      notes.accept("no earlier release confirms the repository");
    }
    return unconfirmed;
  }

  /// Whether two addresses have the same branch. It may have advanced since this run listed them.
  static boolean share(GitCloneCache git, GitRemote old, GitRemote claimed, Ref branch) {
    try (CachedGitClone before = git.open(old);
        CachedGitClone copy = git.open(claimed)) {
      if (before.refs().branches().contains(branch)) {
        return true;
      }
      List<Ref> now =
          copy.fetchRefs().branches().stream()
              .filter(one -> one.name().equals(branch.name()))
              .filter(before.fetchRefs().branches()::contains)
              .toList();
      copy.fetchHistory(now);
      return now.stream().anyMatch(tip -> copy.isAncestor(branch.commit(), tip.commit()));
    }
  }

  /// For a release that names no repository: the last one that an earlier release names. That
  /// release must be 30 days older, so that one takeover cannot bring both.
  Optional<ClaimedGitRepository> lastNamed(Release release, Optional<Instant> uploaded) {
    Instant settled = uploaded.map(time -> time.minus(SETTLED)).orElse(Instant.MIN);
    for (DistributionFile file :
        newestFirst(release, uploaded).stream()
            .filter(one -> one.uploadTime().filter(settled::isAfter).isPresent())
            .limit(MOST_SEARCHED)
            .toList()) {
      PackageMetadataHeaders links = links(release.name(), file);
      List<ClaimedGitRepository> claims =
          ClaimedGitRepository.of(
              Optional.empty(), ClaimedGitRepository.links(links), git.allowedHosts());
      if (!claims.isEmpty() || ClaimedGitRepository.sourceLink(links).isPresent()) {
        return claims.stream()
            .findFirst()
            .map(claim ->
                new ClaimedGitRepository(
                    claim.remote(), GitRepositoryCheckResult.ClaimedBy.EARLIER_RELEASE));
      }
    }
    return Optional.empty();
  }

  /// One file of each earlier release.
  private List<DistributionFile> newestFirst(Release release, Optional<Instant> uploaded) {
    // A file that was added on a later day does not speak for its release.
    Comparator<DistributionFile> cheapest =
        Comparator.comparing((DistributionFile file) ->
                file.uploadTime().orElse(Instant.EPOCH).truncatedTo(ChronoUnit.DAYS))
            .thenComparing(file -> file.metadataHash().isEmpty())
            .thenComparingLong(file -> file.size().orElse(file.isWheel() ? 0 : 1));
    SortedMap<Version, DistributionFile> earlier = new TreeMap<>();
    for (DistributionFile file :
        index.findProject(release.name()).map(IndexProjectPage::files).orElse(List.of())) {
      file.version(release.name())
          .filter(version -> !version.equals(release.version()))
          .filter(version ->
              uploaded
                  .flatMap(time -> file.uploadTime().map(time::isAfter))
                  .orElseGet(() -> version.compareTo(release.version()) < 0))
          .ifPresent(version -> earlier.merge(version, file, BinaryOperator.minBy(cheapest)));
    }
    return earlier.values().stream()
        .sorted(Comparator.comparing(file -> file.uploadTime().orElse(Instant.MIN)))
        .toList()
        .reversed();
  }

  private List<DistributionFile> witnesses(Release release, Optional<Instant> uploaded) {
    List<DistributionFile> files = newestFirst(release, uploaded);
    if (files.isEmpty()) {
      return files;
    }
    Instant settled = uploaded.map(time -> time.minus(SETTLED)).orElse(Instant.MIN);
    return Stream.of(
            files.getFirst(),
            files.stream()
                .filter(file -> file.uploadTime().filter(settled::isAfter).isPresent())
                .findFirst()
                .orElse(
                    uploaded.isPresent()
                        ? files.getLast()
                        : files.get(Math.min(SETTLED_RELEASES, files.size()) - 1)))
        .distinct()
        .toList();
  }

  /// The URL fields alone. If they name no repository, that of the description counts as one.
  private PackageMetadataHeaders links(ProjectName project, DistributionFile file) {
    Optional<Digest> key = file.sha256().map(hash -> Digest.ofUtf8("links of a release 3 " + hash));
    return PackageMetadataHeaders.parse(
        key.flatMap(git.store()::findValue)
            .orElseGet(() -> {
              byte[] content = metadata(project, file);
              PackageMetadataHeaders all = PackageMetadataHeaders.parse(content);
              String described =
                  ClaimedGitRepository.inDescription(
                          new String(content, UTF_8), project, git.allowedHosts())
                      .filter(_ ->
                          ClaimedGitRepository.of(
                                      Optional.empty(),
                                      ClaimedGitRepository.links(all),
                                      git.allowedHosts())
                                  .isEmpty()
                              && ClaimedGitRepository.sourceLink(all).isEmpty())
                      .map(address -> "Home-page: " + address + "\n")
                      .orElse("");
              byte[] fields =
                  Stream.of("Project-URL", "Home-page", "Download-URL")
                      .flatMap(field ->
                          all.values(field).stream()
                              .filter(value -> !value.contains("\n"))
                              .map(value -> field + ": " + value + "\n"))
                      .collect(Collectors.joining("", "", described))
                      .getBytes(UTF_8);
              key.ifPresent(known -> git.store().putValue(known, fields));
              return fields;
            }));
  }

  private byte[] metadata(ProjectName project, DistributionFile file) {
    return file.metadataHash()
        .flatMap(hash ->
            index
                .fetchBytes(URI.create(file.url() + ".metadata"), MOST_METADATA)
                .filter(content -> Digest.of(content).hash().equals(hash.hex())))
        .orElseGet(() -> {
          try (ReleaseFilesWithGitBlobIds files =
              ReleaseFilesWithGitBlobIds.read(
                  file.filename(),
                  git.store().verifiedPath(index.downloadPinned(project, file, git.store())),
                  git.store())) {
            return files.metadataFile();
          }
        });
  }
}
