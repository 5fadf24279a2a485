package org.asaman.check.repository;

import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.asaman.check.buildsystem.StaticallyAnalyzedProject;
import org.asaman.check.commit.ReleaseToCommitComparer;
import org.asaman.check.commit.ReleaseToCommitComparer.ComparisonResult;
import org.asaman.check.compare.filetree.SdistOrWheelWithGitBlobIds;
import org.asaman.check.repository.ReleaseCommitFinder.CandidateCommit;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.requirements.Release;
import org.asaman.formats.wheel.FileKind;
import org.asaman.gate.facts.FindingType;
import org.asaman.gate.facts.GitRepositoryCheckResult;
import org.asaman.gate.facts.GitRepositoryCheckResult.ProblemReason;
import org.asaman.gate.facts.GitRepositoryCheckResult.SourceRevision;
import org.asaman.gate.facts.VerificationFinding;
import org.asaman.host.git.CachedGitClone;
import org.asaman.host.git.GitRefs;
import org.asaman.host.index.DistributionFile;
import org.asaman.host.sdist.AuxiliaryFiles;

/// Searches the branches for a commit that equals a release except for its version number, ignoring
/// the release's tag. The update check uses this if the tagged or most similar commit does not
/// match, as when a release job sets the version in a commit that is on no branch.
///
/// With the version number ignored, a release of outdated code would match an old commit. So the
/// commit must not be older than the release that the update replaces.
public record BranchCommitMatcher(
    Release release,
    ReleaseCommitFinder finder,
    SdistOrWheelWithGitBlobIds files,
    Optional<ReleaseBaseline> baseline) {
  /// The maximum number of commits to compare file by file. It applies to the search of the main
  /// branches, and again to the search of all branches.
  private static final int MAX_COMPARED_COMMITS = 5;

  private static final Pattern VERSION_FILE_PATTERN =
      Pattern.compile("(?is).*(\\.py|version[^/]*|(pyproject|Cargo)\\.toml|setup\\.cfg)");

  /// A commit on a branch, and how the release differs from it.
  ///
  /// @param assumedTag a made-up release tag that was used in the comparison, because only a tagged
  ///   commit may have another version number than the release
  public record Match(
      GitRepositoryCheckResult result, ComparisonResult differences, String assumedTag) {}

  /// Whether it is worth searching for a better commit than the one in `result`. It is not if the
  /// release only adds files, such as generated ones.
  public static boolean mayImprove(GitRepositoryCheckResult result) {
    // Do not search for a generated release, such as typeshed's stubs: no commit has its build
    // files.
    if (GitRepositoryCheck.hasProblem(result, ProblemReason.GENERATED)) {
      return false;
    }
    boolean isTagged = result.source().flatMap(SourceRevision::tag).isPresent();
    // An untagged release was already compared with the most similar commit, so search again only
    // if a file that may hold the version number differs.
    return isOnNoBranch(result)
        || findDifferences(result.findings().stream())
            .anyMatch(finding ->
                isTagged
                    ? finding.existsInReference()
                    : (finding.existsInReference()
                            || finding.type() == FindingType.NOT_DECLARED_IN_COMMIT)
                        && VERSION_FILE_PATTERN.matcher(finding.path()).matches());
  }

  private static boolean isOnNoBranch(GitRepositoryCheckResult result) {
    return GitRepositoryCheck.hasProblem(result, ProblemReason.NOT_ON_BRANCH);
  }

  /// Returns the findings that guide the search. Omits files that a release job often edits
  /// together with the version, such as a changelog. The final result still has every difference.
  private static Stream<VerificationFinding> findDifferences(Stream<VerificationFinding> findings) {
    return findings.filter(finding ->
        !finding.isMinor()
            && !AuxiliaryFiles.isOutsideWheels(finding.path())
            && (finding.path().contains("/")
                || FileKind.of(finding.path()) != FileKind.DATA
                || VERSION_FILE_PATTERN.matcher(finding.path()).matches()));
  }

  /// Whether every line that the release changes in this file contains the release's version
  /// number, as a download URL may.
  private boolean changesOnlyVersionLines(VerificationFinding finding) {
    List<String> lines = VerificationFinding.toDiffLines(finding.differences());
    List<String> newLines = lines.stream().filter(line -> line.startsWith("-")).toList();
    return finding.isModifiedFile()
        && !lines.isEmpty()
        && lines.size() == 2 * newLines.size()
        && newLines.stream().allMatch(line -> line.contains(release.version().toString()));
  }

  /// Returns the most similar commit that fits the release better than the one in `original`.
  /// Returns empty if there is none, or if the repository's content is invalid.
  public static Optional<Match> search(
      CachedGitClone clone,
      Release release,
      DistributionFile file,
      SdistOrWheelWithGitBlobIds files,
      GitRepositoryCheckResult original,
      Optional<ReleaseBaseline> baseline)
      throws InterruptedException {
    try {
      ReleaseCommitFinder finder = ReleaseCommitFinder.of(clone, release, files, file.uploadTime());
      return new BranchCommitMatcher(release, finder, files, baseline).find(original);
    } catch (AsamanException e) {
      e.rethrowIfTransient();
      return Optional.empty();
    }
  }

  private Optional<Match> find(GitRepositoryCheckResult original) throws InterruptedException {
    Set<String> seenCommits = new HashSet<>();
    for (ReleaseCommitFinder.Scope scope : ReleaseCommitFinder.Scope.values()) {
      for (CandidateCommit candidate : finder.findSimilar(scope, MAX_COMPARED_COMMITS)) {
        if (seenCommits.add(candidate.commit().id())) {
          Match match = compare(candidate, original);
          if (fitsBetter(match.result(), original) && followsBaseline(candidate)) {
            return Optional.of(match);
          }
        }
      }
    }
    return Optional.empty();
  }

  /// Whether the commit in `match` fits the release better than the one in `original`. A file that
  /// differs in `original` must now match, unless the original commit is on no branch. Apart from
  /// build settings, the only differences allowed are files that the release adds, such as
  /// generated ones, and that `original` reports too.
  private boolean fitsBetter(GitRepositoryCheckResult match, GitRepositoryCheckResult original) {
    Set<String> originalPaths =
        findDifferences(original.findings().stream())
            .map(VerificationFinding::path)
            .collect(Collectors.toSet());
    List<VerificationFinding> findings =
        findDifferences(match.findings().stream())
            .filter(finding -> !changesOnlyVersionLines(finding))
            .toList();
    List<String> paths = findings.stream().map(VerificationFinding::path).toList();
    // Allow new differences in the build settings if a source file that differed from the original
    // commit matches this one. A publisher may build with edited settings, and commit them later
    // with other changes.
    boolean fixesSource =
        originalPaths.stream().anyMatch(path -> !isBuildSettings(path) && !paths.contains(path));
    return findings.stream()
            .allMatch(finding ->
                isBuildSettings(finding.path())
                    ? fixesSource || originalPaths.contains(finding.path())
                    : !finding.existsInReference() && originalPaths.contains(finding.path()))
        && (isOnNoBranch(original) || !paths.containsAll(originalPaths));
  }

  private static boolean isBuildSettings(String path) {
    return StaticallyAnalyzedProject.PROJECT_FILE_NAMES.contains(path);
  }

  private Match compare(CandidateCommit candidate, GitRepositoryCheckResult original)
      throws InterruptedException {
    String directory = finder.findProjectDirectory(candidate);
    // Pretend that the commit has the release's tag, because the comparison allows another version
    // number only for a tagged commit.
    String tag =
        (directory.isEmpty() ? "" : release.name().value() + "-") + "v" + release.version();
    ComparisonResult differences =
        ReleaseToCommitComparer.compareWithoutBuild(
            release,
            files,
            finder.gitClone().openTree(candidate.commit(), Optional.of(tag)),
            directory);
    SourceRevision source = original.source().orElseThrow();
    return new Match(
        new GitRepositoryCheckResult(
            Optional.of(
                new SourceRevision(
                    source.repositoryUrl(),
                    source.urlSource(),
                    Optional.of(candidate.commit().id()),
                    Optional.empty(),
                    candidate.branch().map(GitRefs.Ref::name),
                    directory)),
            Stream.concat(
                    differences.obstacles().stream(),
                    original.problems().stream()
                        .filter(problem ->
                            problem.reason() == ProblemReason.NO_COMMIT
                                && !differences.findings().isEmpty()))
                .toList(),
            differences.allFindings().toList(),
            Stream.concat(
                    Stream.of("the commit was found by content, apart from the version number"),
                    differences.notes().stream())
                .toList(),
            original.comparedFile()),
        differences,
        tag);
  }

  /// Whether the commit is at least as new as the replaced release's. Returns false if that
  /// release's commit is unknown, because an uploader can cause that by deleting the release.
  private boolean followsBaseline(CandidateCommit candidate) {
    return baseline.stream()
        .allMatch(old ->
            old.compare(
                    finder.gitClone(), finder.refs(), candidate.commit(), /* isOwnCommit= */ false)
                == ReleaseBaseline.Order.FOLLOWS);
  }
}
