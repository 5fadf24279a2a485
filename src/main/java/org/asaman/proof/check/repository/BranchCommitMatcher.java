package org.asaman.proof.check.repository;

import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.asaman.engine.source.git.GitRefs;
import org.asaman.engine.source.patch.AuxiliaryFiles;
import org.asaman.formats.requirements.Release;
import org.asaman.formats.wheel.FileKind;
import org.asaman.proof.buildsystem.StaticallyAnalyzedProject;
import org.asaman.proof.check.commit.ReleaseToCommitComparer.ComparisonResult;
import org.asaman.proof.check.repository.ReleaseCommitFinder.CandidateCommit;
import org.asaman.proof.compare.filetree.SdistOrWheelWithGitBlobIds;
import org.asaman.proof.result.FindingType;
import org.asaman.proof.result.GitRepositoryCheckResult;
import org.asaman.proof.result.GitRepositoryCheckResult.ProblemReason;
import org.asaman.proof.result.GitRepositoryCheckResult.SourceRevision;
import org.asaman.proof.result.VerificationFinding;

/// Searches the branches for a commit that equals a release apart from its version number, whatever
/// the release's tag. The check of updates uses this if the usual commit does not fit, as when a
/// release job sets the version in a commit that it pushes to no branch.
///
/// Without its version number, outdated code matches a commit too. So a commit counts only if it
/// comes after the release that the update replaces.
public final class BranchCommitMatcher {
  /// The number of commits to compare in full, once for the main branches and once for all.
  private static final int MAX_COMPARED_COMMITS = 5;

  private static final Pattern VERSION_FILE_PATTERN =
      Pattern.compile("(?is).*(\\.py|version[^/]*|(pyproject|Cargo)\\.toml|setup\\.cfg)");

  /// A commit on a branch, and how the release differs from it.
  ///
  /// @param assumedTag the tag that the commit is assumed to have, so that its version number may
  ///   differ
  public record Match(
      GitRepositoryCheckResult result, ComparisonResult differences, String assumedTag) {}

  private final ReleaseCommitFinder finder;
  private final SdistOrWheelWithGitBlobIds files;
  private final GitRepositoryCheck.FileComparison comparison;
  private final Optional<ReleaseBaseline> baseline;
  private final Release release;

  BranchCommitMatcher(
      ReleaseCommitFinder finder,
      SdistOrWheelWithGitBlobIds files,
      GitRepositoryCheck.FileComparison comparison,
      Optional<ReleaseBaseline> baseline) {
    this.finder = finder;
    this.files = files;
    this.comparison = comparison;
    this.baseline = baseline;
    this.release = finder.tagMatcher().release();
  }

  /// Whether another commit may fit better than the one in `result`. A file that is only added, as
  /// a generated one is, does not justify the search.
  public static boolean mayImprove(GitRepositoryCheckResult result) {
    // Do not search for a generated release, such as typeshed's stubs: no commit has its build
    // files.
    if (result.problems().stream()
        .anyMatch(problem -> problem.reason() == ProblemReason.GENERATED)) {
      return false;
    }
    boolean isTagged = result.source().flatMap(SourceRevision::tag).isPresent();
    // For an untagged release, the closest commit is already chosen. Only its version number can be
    // wrong.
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
    return result.problems().stream()
        .anyMatch(problem -> problem.reason() == ProblemReason.NOT_ON_BRANCH);
  }

  /// Leaves out the files that a release job often edits together with the version, such as a
  /// changelog. This only guides the search: the caller still gets every difference.
  private static Stream<VerificationFinding> findDifferences(Stream<VerificationFinding> findings) {
    return findings.filter(finding ->
        !finding.isNote()
            && !AuxiliaryFiles.isOutsideWheels(finding.path())
            && (finding.path().contains("/")
                || FileKind.of(finding.path()) != FileKind.DATA
                || VERSION_FILE_PATTERN.matcher(finding.path()).matches()));
  }

  /// Whether each line that the release changes has its version number, as in a download URL.
  private boolean changesOnlyVersionLines(VerificationFinding finding) {
    List<String> lines = VerificationFinding.toDiffLines(finding.differences());
    List<String> newLines = lines.stream().filter(line -> line.startsWith("-")).toList();
    return finding.isModifiedFile()
        && !lines.isEmpty()
        && lines.size() == 2 * newLines.size()
        && newLines.stream().allMatch(line -> line.contains(release.version().toString()));
  }

  /// Returns the most similar commit that fits the release better than the one in `original`.
  Optional<Match> find(GitRepositoryCheckResult original) throws InterruptedException {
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

  /// Whether the release changes none of the commit's files, and adds only what it adds to the
  /// original commit too, such as generated files.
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
    // A publisher may build from edited build settings, and commit them later with other changes.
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
    // Assume the release's tag, because only a tagged commit may have another version number.
    String tag =
        (directory.isEmpty() ? "" : release.name().value() + "-") + "v" + release.version();
    ComparisonResult differences =
        comparison.compare(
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
    boolean isOnMainBranch =
        candidate.branch().filter(finder.refs().mainBranches()::contains).isPresent();
    return baseline.stream()
        .allMatch(old ->
            old.compare(finder.gitClone(), finder.refs(), candidate.commit(), isOnMainBranch)
                == ReleaseBaseline.Order.FOLLOWS);
  }
}
