package org.asaman.proof.check.repository;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.asaman.engine.source.git.CachedGitClone;
import org.asaman.engine.source.git.GitCommit;
import org.asaman.engine.source.git.GitCommitTree;
import org.asaman.engine.source.git.GitRefs;
import org.asaman.engine.source.git.GitRefs.Ref;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.Hint;
import org.asaman.proof.check.repository.CommitSimilarityScorer.Score;
import org.asaman.proof.check.repository.ReleaseGitTagMatcher.TagPrefixKind;

/// Finds the commits that a release may come from, and a branch that holds them.
record ReleaseCommitFinder(
    CachedGitClone gitClone,
    GitRefs refs,
    ReleaseGitTagMatcher tagMatcher,
    CommitSimilarityScorer scorer,
    Optional<Instant> uploadTime) {
  /// How many commits before the upload are searched: first on the main branch, then on all.
  private static final int MAX_COMMITS_ON_MAIN = 100;

  static final int MAX_COMMITS_ON_ALL_BRANCHES = 2000;

  /// Some maintainers upload first, and commit afterwards.
  private static final Duration LATE_COMMIT_TOLERANCE = Duration.ofDays(2);

  /// @param releaseRoot the folder that corresponds to the top of the release
  /// @param branch holds the commit, or another one with the same tree
  record CandidateCommit(
      GitCommit commit,
      Optional<String> tag,
      Optional<Ref> branch,
      String releaseRoot,
      Score score) {
    CandidateCommit withBranch(Optional<Ref> newBranch) {
      return new CandidateCommit(commit, tag, newBranch, releaseRoot, score);
    }
  }

  private static final Comparator<CandidateCommit> BEST_FIRST =
      Comparator.comparing(CandidateCommit::score, Score.BEST_FIRST);

  private CandidateCommit createCandidate(
      GitCommit commit, Optional<String> tag, String releaseRoot) {
    return new CandidateCommit(
        commit, tag, Optional.empty(), releaseRoot, scorer.score(commit, releaseRoot));
  }

  GitCommitTree openTree(CandidateCommit candidate) {
    // Another project's tag says nothing of this one's version.
    return gitClone.openTree(
        candidate.commit(),
        candidate
            .tag()
            .filter(name ->
                tagMatcher
                    .classifyPrefix(name)
                    .filter(prefix -> prefix != TagPrefixKind.OTHER)
                    .isPresent()));
  }

  String findProjectDirectory(CandidateCommit candidate) {
    return scorer.findProjectDirectory(candidate.commit(), candidate.releaseRoot());
  }

  /// Of the tags with the release's version, the one that has most of its files.
  Optional<CandidateCommit> findTaggedCommit() {
    List<Ref> matchingTags = tagMatcher.findMatchingTags(refs.tags());
    if (matchingTags.isEmpty()) {
      return Optional.empty();
    }
    gitClone.fetchHistory(
        Stream.concat(matchingTags.stream(), refs.mainBranches().stream()).toList());
    List<CandidateCommit> candidates = new ArrayList<>();
    for (Ref tag : matchingTags) {
      gitClone
          .findCommit(tag.commit())
          .map(commit ->
              createCandidate(commit, Optional.of(tag.name()), scorer.findReleaseRoot(commit)))
          .ifPresent(candidates::add);
    }
    // A second tag must not take the place of the one that people read.
    if (candidates.stream().anyMatch(this::hasProjectSpecificTag)) {
      candidates.removeIf(candidate -> !hasProjectSpecificTag(candidate));
    }
    return candidates.stream()
        .max(Comparator.comparingInt(candidate -> candidate.score().points()))
        .map(best -> best.withBranch(findBranchOfTag(best)));
  }

  /// That the user's shallow clone shows no branch says nothing against the release.
  private Optional<Ref> findBranchOfTag(CandidateCommit taggedCommit) {
    Optional<Ref> branch = findBranchContaining(taggedCommit.commit());
    if (branch.isEmpty() && gitClone.remote().fromUser() && gitClone.isShallow(refs.branches())) {
      throw AsamanException.badFile(
          gitClone.remote(),
          "is a shallow clone, in which no branch reaches the tag "
              + taggedCommit.tag().orElseThrow(),
          Hint.of("run git fetch --unshallow there"));
    }
    return branch;
  }

  /// The commit that an attestation names. A host also serves the commits of forks, so only a
  /// branch's history is searched.
  Optional<CandidateCommit> findAttestedCommit(String commitId) {
    return searchHistory(commit -> commit.id().equals(commitId))
        .map(commitAndBranch ->
            createCandidate(
                    commitAndBranch.getKey(),
                    Optional.empty(),
                    scorer.findReleaseRoot(commitAndBranch.getKey()))
                .withBranch(Optional.of(commitAndBranch.getValue())));
  }

  /// Whether neither these commits nor the main branches have the project.
  boolean lacksProject(List<CandidateCommit> candidates) {
    gitClone.fetchHistory(refs.mainBranches());
    return Stream.concat(
            candidates.stream().map(CandidateCommit::commit),
            refs.mainBranches().stream()
                .flatMap(branch -> gitClone.findCommit(branch.commit()).stream()))
        .noneMatch(scorer::hasProject);
  }

  /// Whether the tag cannot be that of another project in the repository.
  private boolean hasProjectSpecificTag(CandidateCommit candidate) {
    return candidate
        .tag()
        .flatMap(tagMatcher::classifyPrefix)
        .filter(prefix ->
            prefix == TagPrefixKind.PROJECT
                || prefix == TagPrefixKind.PART_OF_NAME
                || (prefix == TagPrefixKind.NONE && findProjectDirectory(candidate).isEmpty()))
        .isPresent();
  }

  private Optional<Ref> findMainBranchContaining(GitCommit commit) {
    return refs.mainBranches().stream()
        .filter(branch -> gitClone.isAncestor(commit.id(), branch.commit()))
        .findFirst();
  }

  private Optional<Ref> findBranchContaining(GitCommit targetCommit) {
    return findMainBranchContaining(targetCommit)
        .or(() ->
            searchHistory(commit -> commit.treeId().equals(targetCommit.treeId()))
                .map(Map.Entry::getValue));
  }

  /// The newest such commit of the main branches, or else of any, with its branch.
  private Optional<Map.Entry<GitCommit, Ref>> searchHistory(Predicate<GitCommit> predicate) {
    LinkedHashMap<GitCommit, Ref> matches = new LinkedHashMap<>();
    for (List<Ref> branches : List.of(refs.mainBranches(), refs.branches())) {
      if (matches.isEmpty()) {
        gitClone.walkHistory(
            branches,
            Optional.empty(),
            Integer.MAX_VALUE,
            (commit, branch) -> {
              if (matches.isEmpty() && predicate.test(commit)) {
                matches.put(commit, branch);
              }
            });
      }
    }
    return Optional.ofNullable(matches.firstEntry());
  }

  /// The closest of the main branch's last commits before the upload.
  Optional<CandidateCommit> findClosestOnMainBranches() {
    return findClosest(refs.mainBranches(), MAX_COMMITS_ON_MAIN).map(this::clampToPreviousRelease);
  }

  /// The closest of many commits on all branches.
  Optional<CandidateCommit> findClosestOnAllBranches() {
    return findClosest(refs.branches(), MAX_COMMITS_ON_ALL_BRANCHES)
        .map(this::clampToPreviousRelease);
  }

  /// A commit of the main branch to try when a tag does not explain the release.
  ///
  /// A commit from before the project's own tag does not count: it could lack a fix that the tag
  /// has.
  Optional<CandidateCommit> findAlternativeToTag(CandidateCommit taggedCommit) {
    int minPoints = taggedCommit.score().points() + (taggedCommit.branch().isPresent() ? 1 : 0);
    return findClosestOnMainBranches()
        .filter(candidate -> candidate.score().points() >= minPoints)
        .filter(candidate ->
            !hasProjectSpecificTag(taggedCommit)
                || !gitClone.mayBeAncestor(candidate.commit().id(), taggedCommit.commit().id()));
  }

  private Optional<CandidateCommit> findClosest(List<Ref> branches, int maxCommits) {
    LinkedHashMap<GitCommit, Ref> branchesByCommit = new LinkedHashMap<>();
    gitClone.walkHistory(
        branches,
        uploadTime.map(time -> time.plus(LATE_COMMIT_TOLERANCE)),
        maxCommits,
        branchesByCommit::put);
    if (branchesByCommit.isEmpty()) {
      gitClone.walkHistory(branches, Optional.empty(), maxCommits, branchesByCommit::put);
    }
    if (branchesByCommit.isEmpty()) {
      return Optional.empty();
    }
    List<GitCommit> commitList = List.copyOf(branchesByCommit.keySet());
    gitClone.fetchObjects(commitList.stream().map(GitCommit::treeId).toList());
    List<String> releaseRoots =
        Stream.of(
                commitList.getFirst(), commitList.get(commitList.size() / 2), commitList.getLast())
            .distinct()
            .map(scorer::findReleaseRoot)
            .distinct()
            .toList();
    return commitList.stream()
        .flatMap(commit ->
            releaseRoots.stream()
                .map(releaseRoot -> createCandidate(commit, Optional.empty(), releaseRoot)))
        .filter(candidate -> candidate.score().points() > 0)
        .min(
            BEST_FIRST.thenComparing(
                candidate -> uploadTime.filter(candidate.commit().time()::isAfter).isPresent()))
        .map(best ->
            best.withBranch(
                findMainBranchContaining(best.commit())
                    .or(() -> Optional.ofNullable(branchesByCommit.get(best.commit())))));
  }

  /// A commit from before the previous release could lack its fixes, so that release's commit takes
  /// its place.
  private CandidateCommit clampToPreviousRelease(CandidateCommit candidate) {
    Optional<Ref> previousReleaseTag =
        tagMatcher.findPreviousReleaseTag(refs.tags(), findProjectDirectory(candidate).isEmpty());
    gitClone.fetchHistory(previousReleaseTag.stream().toList());
    return previousReleaseTag
        .flatMap(tag -> gitClone.findCommit(tag.commit()))
        .filter(commit -> gitClone.mayBeAncestor(candidate.commit().id(), commit.id()))
        .map(commit ->
            new CandidateCommit(
                commit,
                Optional.empty(),
                findBranchContaining(commit),
                candidate.releaseRoot(),
                scorer.score(commit, candidate.releaseRoot())))
        .filter(replacement -> replacement.branch().isPresent())
        .orElse(candidate);
  }
}
