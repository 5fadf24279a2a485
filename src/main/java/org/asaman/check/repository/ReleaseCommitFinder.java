package org.asaman.check.repository;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.asaman.check.compare.filetree.SdistOrWheelWithGitBlobIds;
import org.asaman.check.repository.CommitToReleaseSimilarityScorer.Score;
import org.asaman.check.repository.ReleaseGitTagMatcher.TagPrefixKind;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.problem.Message;
import org.asaman.formats.requirements.Release;
import org.asaman.host.git.CachedGitClone;
import org.asaman.host.git.GitCommit;
import org.asaman.host.git.GitCommitTree;
import org.asaman.host.git.GitRefs;
import org.asaman.host.git.GitRefs.Ref;

/// Finds the Git commits that a release may have been built from, and the branches that contain
/// those commits.
record ReleaseCommitFinder(
    CachedGitClone gitClone,
    GitRefs refs,
    ReleaseGitTagMatcher tagMatcher,
    CommitToReleaseSimilarityScorer scorer,
    Optional<Instant> uploadTime) {
  /// The number of commits to search on branches such as `main` and `master`, going back from the
  /// release's upload time.
  private static final int MAX_COMMITS_ON_MAIN = 100;

  static final int MAX_COMMITS_ON_ALL_BRANCHES = 2000;

  /// How much later than a release's upload its source commit may be dated. Some maintainers upload
  /// first and commit afterwards.
  private static final Duration LATE_COMMIT_TOLERANCE = Duration.ofDays(2);

  /// A commit that a release may have been built from.
  ///
  /// @param branch a branch that contains this commit, or another commit with exactly the same
  ///   files
  /// @param releaseRoot the repository directory that corresponds to the root of the sdist or wheel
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

  /// The branches to search.
  enum Scope {
    MAIN_BRANCHES,
    ALL_BRANCHES
  }

  private static final Comparator<CandidateCommit> BEST_FIRST =
      Comparator.comparing(CandidateCommit::score, Score.BEST_FIRST);

  static ReleaseCommitFinder of(
      CachedGitClone gitClone,
      Release release,
      SdistOrWheelWithGitBlobIds files,
      Optional<Instant> uploadTime) {
    GitRefs refs = gitClone.refs();
    String sampleObjectId =
        refs.branches().stream().map(Ref::commit).findFirst().orElse("0".repeat(40));
    return new ReleaseCommitFinder(
        gitClone,
        refs,
        new ReleaseGitTagMatcher(release),
        new CommitToReleaseSimilarityScorer(gitClone, release, files, sampleObjectId),
        uploadTime);
  }

  private CandidateCommit createCandidate(
      GitCommit commit, Optional<String> tag, String releaseRoot) {
    return new CandidateCommit(
        commit, tag, Optional.empty(), releaseRoot, scorer.score(commit, releaseRoot));
  }

  GitCommitTree openTree(CandidateCommit candidate) {
    // Drop a tag that belongs to another project in the repository, because it does not give this
    // project's version.
    return gitClone.openTree(
        candidate.commit(),
        candidate.tag().filter(name -> tagMatcher.mayBeOwnTag(name) && !hasSharedTag(candidate)));
  }

  String findProjectDirectory(CandidateCommit candidate) {
    return scorer.findProjectDirectory(candidate.commit(), candidate.releaseRoot());
  }

  /// Returns the commit tagged with the release's version. If several tags have that version, picks
  /// the commit that best matches the release's files.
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
    candidates.removeIf(
        candidate -> hasSharedTag(candidate) && !isBestOfSharedRepository(candidate));
    // Prefer tags that clearly belong to this project, so that an obscure second tag cannot replace
    // the tag that people review.
    if (candidates.stream().anyMatch(this::hasProjectSpecificTag)) {
      candidates.removeIf(candidate -> !hasProjectSpecificTag(candidate));
    }
    return candidates.stream()
        .max(Comparator.comparingInt(candidate -> candidate.score().points()))
        .map(best -> best.withBranch(findBranchOfTag(best)));
  }

  private boolean hasSharedTag(CandidateCommit candidate) {
    return candidate
        .tag()
        .flatMap(tagMatcher::classifyPrefix)
        .equals(Optional.of(TagPrefixKind.SHARED));
  }

  /// A shared tag could also be that of an unrelated version, so the files must confirm it.
  private boolean isBestOfSharedRepository(CandidateCommit candidate) {
    return !findProjectDirectory(candidate).isEmpty()
        && findClosest(Scope.MAIN_BRANCHES).stream()
            .allMatch(closest -> closest.score().points() <= candidate.score().points());
  }

  /// Returns a branch that contains the tagged commit, if there is one.
  ///
  /// @throws AsamanException if the user's clone is too shallow to tell, which must not count
  ///   against the release
  private Optional<Ref> findBranchOfTag(CandidateCommit taggedCommit) {
    Optional<Ref> branch = findBranchContaining(taggedCommit.commit());
    if (branch.isEmpty() && gitClone.remote().fromUser() && gitClone.isShallow(refs.branches())) {
      String defect =
          "is a shallow clone, in which no branch reaches the tag "
              + taggedCommit.tag().orElseThrow();
      throw AsamanException.badFile(
          gitClone.remote(),
          Message.of(
              "the repository " + defect,
              Hint.of("run `git fetch --unshallow` in that repository")),
          Message.of(defect, Hint.of("run git fetch --unshallow there")));
    }
    return branch;
  }

  /// Finds the commit that an attestation names, provided that it is on one of the repository's
  /// branches.
  Optional<CandidateCommit> findAttestedCommit(String commitId) {
    // Do not fetch the commit by ID, because Git hosts would also serve a commit that exists only
    // in someone's fork.
    return searchHistory(commit -> commit.id().equals(commitId))
        .map(commitAndBranch ->
            createCandidate(
                    commitAndBranch.getKey(),
                    Optional.empty(),
                    scorer.findReleaseRoot(commitAndBranch.getKey()))
                .withBranch(Optional.of(commitAndBranch.getValue())));
  }

  /// Returns true if the Python project's source is missing from the given commits and from the
  /// latest commit of branches such as `main`.
  boolean lacksProject(List<CandidateCommit> candidates) {
    gitClone.fetchHistory(refs.mainBranches());
    return Stream.concat(
            candidates.stream().map(CandidateCommit::commit),
            refs.mainBranches().stream()
                .flatMap(branch -> gitClone.findCommit(branch.commit()).stream()))
        .noneMatch(scorer::mayContainProject);
  }

  /// Returns true if the candidate's tag clearly belongs to this project, rather than to another
  /// project in the same repository.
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

  /// Returns the newest commit that satisfies the predicate, with its branch. Searches the main
  /// branches first, then all branches.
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

  /// Returns the commit most similar to the release, searching around the time of the upload.
  Optional<CandidateCommit> findClosest(Scope scope) {
    return findSimilar(scope, 1).stream().findFirst();
  }

  /// Returns another commit to try when the tagged commit does not match the release.
  Optional<CandidateCommit> findAlternativeToTag(CandidateCommit taggedCommit) {
    int minPoints = taggedCommit.score().points() + (taggedCommit.branch().isPresent() ? 1 : 0);
    // Exclude ancestors of the project's tag. A release built from an ancestor could lack a fix
    // that reviewers see at the tag.
    return findClosest(Scope.MAIN_BRANCHES)
        .filter(candidate -> candidate.score().points() >= minPoints)
        .filter(candidate ->
            !hasProjectSpecificTag(taggedCommit)
                || !gitClone.mayBeAncestor(candidate.commit().id(), taggedCommit.commit().id()));
  }

  /// Returns the commits that are most similar to the release, best first. Of several commits with
  /// the same content for the release's files, returns only one.
  List<CandidateCommit> findSimilar(Scope scope, int maxResults) {
    List<Ref> branches = scope == Scope.MAIN_BRANCHES ? refs.mainBranches() : refs.branches();
    int maxCommits =
        scope == Scope.MAIN_BRANCHES ? MAX_COMMITS_ON_MAIN : MAX_COMMITS_ON_ALL_BRANCHES;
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
      return List.of();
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
    Set<List<Integer>> seenContents = new HashSet<>();
    return commitList.stream()
        .flatMap(commit ->
            releaseRoots.stream()
                .map(releaseRoot -> createCandidate(commit, Optional.empty(), releaseRoot)))
        .filter(candidate -> candidate.score().points() > 0)
        .sorted(
            BEST_FIRST.thenComparing(
                candidate -> uploadTime.filter(candidate.commit().time()::isAfter).isPresent()))
        .filter(candidate ->
            seenContents.add(List.of(candidate.score().points(), candidate.score().changesHash())))
        .limit(maxResults)
        .map(best ->
            best.withBranch(
                findMainBranchContaining(best.commit())
                    .or(() -> Optional.ofNullable(branchesByCommit.get(best.commit())))))
        .map(this::clampToPreviousRelease)
        .toList();
  }

  /// Replaces `candidate` with the previous release's commit if it may be an ancestor of that
  /// commit, so that a release of outdated code cannot pass verification.
  private CandidateCommit clampToPreviousRelease(CandidateCommit candidate) {
    // If older commits were allowed, a release that secretly reverts a fix could pass by matching a
    // commit from before that fix.
    Optional<Ref> previousReleaseTag =
        tagMatcher.findPreviousReleaseTag(refs.tags(), findProjectDirectory(candidate).isEmpty());
    gitClone.fetchHistory(previousReleaseTag.stream().toList());
    return previousReleaseTag
        .flatMap(tag -> gitClone.findCommit(tag.commit()))
        .filter(commit -> gitClone.mayBeAncestor(candidate.commit().id(), commit.id()))
        .map(commit ->
            createCandidate(commit, Optional.empty(), candidate.releaseRoot())
                .withBranch(findBranchContaining(commit)))
        .filter(replacement -> replacement.branch().isPresent())
        .orElse(candidate);
  }
}
