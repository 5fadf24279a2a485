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
import org.asaman.proof.check.repository.ReleaseGitTagMatcher.Prefix;

/// Finds the commits that a release may come from, and a branch that holds them.
record ReleaseCommitFinder(
    CachedGitClone copy,
    GitRefs refs,
    ReleaseGitTagMatcher tags,
    CommitSimilarityScorer overlap,
    Optional<Instant> uploaded) {
  /// How many commits before the upload are searched: first on the main branch, then on all.
  private static final int NEAR = 100;

  static final int FAR = 2000;

  /// Some maintainers upload first, and commit afterwards.
  private static final Duration LATE = Duration.ofDays(2);

  /// @param place the folder that corresponds to the top of the release
  /// @param branch holds the commit, or another one with the same tree
  record Candidate(
      GitCommit commit, Optional<String> tag, Optional<Ref> branch, String place, Score score) {
    Candidate on(Optional<Ref> other) {
      return new Candidate(commit, tag, other, place, score);
    }
  }

  private static final Comparator<Candidate> BEST_FIRST =
      Comparator.comparing(Candidate::score, Score.BEST_FIRST);

  private Candidate scored(GitCommit commit, Optional<String> tag, String place) {
    return new Candidate(commit, tag, Optional.empty(), place, overlap.score(commit, place));
  }

  GitCommitTree files(Candidate candidate) {
    // Another project's tag says nothing of this one's version.
    return copy.openTree(
        candidate.commit(),
        candidate
            .tag()
            .filter(
                name -> tags.prefix(name).filter(prefix -> prefix != Prefix.OTHER).isPresent()));
  }

  String folder(Candidate candidate) {
    return overlap.project(candidate.commit(), candidate.place());
  }

  /// Of the tags with the release's version, the one that has most of its files.
  Optional<Candidate> tagged() {
    List<Ref> named = tags.among(refs.tags());
    if (named.isEmpty()) {
      return Optional.empty();
    }
    copy.fetchHistory(Stream.concat(named.stream(), refs.mainBranches().stream()).toList());
    List<Candidate> candidates = new ArrayList<>();
    for (Ref tag : named) {
      copy.findCommit(tag.commit())
          .map(commit -> scored(commit, Optional.of(tag.name()), overlap.place(commit)))
          .ifPresent(candidates::add);
    }
    // A second tag must not take the place of the one that people read.
    if (candidates.stream().anyMatch(this::hasOwnTag)) {
      candidates.removeIf(candidate -> !hasOwnTag(candidate));
    }
    return candidates.stream()
        .max(Comparator.comparingInt(candidate -> candidate.score().points()))
        .map(best -> best.on(branchOfTag(best)));
  }

  /// That the user's shallow clone shows no branch says nothing against the release.
  private Optional<Ref> branchOfTag(Candidate tagged) {
    Optional<Ref> branch = branch(tagged.commit());
    if (branch.isEmpty() && copy.remote().fromUser() && copy.isShallow(refs.branches())) {
      throw AsamanException.badFile(
          copy.remote(),
          "is a shallow clone, in which no branch reaches the tag " + tagged.tag().orElseThrow(),
          Hint.of("run git fetch --unshallow there"));
    }
    return branch;
  }

  /// The commit that an attestation names. A host also serves the commits of forks, so only a
  /// branch's history is searched.
  Optional<Candidate> attested(String id) {
    return search(commit -> commit.id().equals(id))
        .map(found ->
            scored(found.getKey(), Optional.empty(), overlap.place(found.getKey()))
                .on(Optional.of(found.getValue())));
  }

  /// Whether neither these commits nor the main branches have the project.
  boolean lacksProject(List<Candidate> tried) {
    copy.fetchHistory(refs.mainBranches());
    return Stream.concat(
            tried.stream().map(Candidate::commit),
            refs.mainBranches().stream()
                .flatMap(branch -> copy.findCommit(branch.commit()).stream()))
        .noneMatch(overlap::hasProject);
  }

  /// Whether the tag cannot be that of another project in the repository.
  private boolean hasOwnTag(Candidate candidate) {
    return candidate
        .tag()
        .flatMap(tags::prefix)
        .filter(prefix ->
            prefix == Prefix.PROJECT
                || prefix == Prefix.PART_OF_NAME
                || (prefix == Prefix.NONE && folder(candidate).isEmpty()))
        .isPresent();
  }

  private Optional<Ref> mainBranch(GitCommit commit) {
    return refs.mainBranches().stream()
        .filter(branch -> copy.isAncestor(commit.id(), branch.commit()))
        .findFirst();
  }

  private Optional<Ref> branch(GitCommit wanted) {
    return mainBranch(wanted)
        .or(() ->
            search(commit -> commit.treeId().equals(wanted.treeId())).map(Map.Entry::getValue));
  }

  /// The newest such commit of the main branches, or else of any, with its branch.
  private Optional<Map.Entry<GitCommit, Ref>> search(Predicate<GitCommit> wanted) {
    LinkedHashMap<GitCommit, Ref> found = new LinkedHashMap<>();
    for (List<Ref> branches : List.of(refs.mainBranches(), refs.branches())) {
      if (found.isEmpty()) {
        copy.walkHistory(
            branches,
            Optional.empty(),
            Integer.MAX_VALUE,
            (commit, branch) -> {
              if (found.isEmpty() && wanted.test(commit)) {
                found.put(commit, branch);
              }
            });
      }
    }
    return Optional.ofNullable(found.firstEntry());
  }

  /// The closest of the main branch's last commits before the upload.
  Optional<Candidate> near() {
    return closest(refs.mainBranches(), NEAR).map(this::notBeforeLastRelease);
  }

  /// The closest of many commits on all branches.
  Optional<Candidate> far() {
    return closest(refs.branches(), FAR).map(this::notBeforeLastRelease);
  }

  /// A commit of the main branch to try when a tag does not explain the release.
  ///
  /// A commit from before the project's own tag does not count: it could lack a fix that the tag
  /// has.
  Optional<Candidate> insteadOf(Candidate tagged) {
    int least = tagged.score().points() + (tagged.branch().isPresent() ? 1 : 0);
    return near()
        .filter(other -> other.score().points() >= least)
        .filter(other ->
            !hasOwnTag(tagged) || !copy.mayBeAncestor(other.commit().id(), tagged.commit().id()));
  }

  private Optional<Candidate> closest(List<Ref> branches, int most) {
    LinkedHashMap<GitCommit, Ref> commits = new LinkedHashMap<>();
    copy.walkHistory(branches, uploaded.map(time -> time.plus(LATE)), most, commits::put);
    if (commits.isEmpty()) {
      copy.walkHistory(branches, Optional.empty(), most, commits::put);
    }
    if (commits.isEmpty()) {
      return Optional.empty();
    }
    List<GitCommit> all = List.copyOf(commits.keySet());
    copy.fetchObjects(all.stream().map(GitCommit::treeId).toList());
    List<String> places =
        Stream.of(all.getFirst(), all.get(all.size() / 2), all.getLast())
            .distinct()
            .map(overlap::place)
            .distinct()
            .toList();
    return all.stream()
        .flatMap(commit -> places.stream().map(place -> scored(commit, Optional.empty(), place)))
        .filter(candidate -> candidate.score().points() > 0)
        .min(
            BEST_FIRST.thenComparing(
                candidate -> uploaded.filter(candidate.commit().time()::isAfter).isPresent()))
        .map(best ->
            best.on(
                mainBranch(best.commit())
                    .or(() -> Optional.ofNullable(commits.get(best.commit())))));
  }

  /// A commit from before the previous release could lack its fixes, so that release's commit takes
  /// its place.
  private Candidate notBeforeLastRelease(Candidate found) {
    Optional<Ref> previous = tags.previous(refs.tags(), folder(found).isEmpty());
    copy.fetchHistory(previous.stream().toList());
    return previous
        .flatMap(tag -> copy.findCommit(tag.commit()))
        .filter(commit -> copy.mayBeAncestor(found.commit().id(), commit.id()))
        .map(commit ->
            new Candidate(
                commit,
                Optional.empty(),
                branch(commit),
                found.place(),
                overlap.score(commit, found.place())))
        .filter(later -> later.branch().isPresent())
        .orElse(found);
  }
}
