package org.asaman.check.commit;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.asaman.check.buildsystem.CommitToSdistPathMapper;
import org.asaman.check.buildsystem.PredictedWheelContents;
import org.asaman.check.buildsystem.StaticallyAnalyzedProject;
import org.asaman.check.compare.filetree.CommitFileTree;
import org.asaman.check.compare.filetree.FileTree;
import org.asaman.check.compare.filetree.SdistFileTree;
import org.asaman.check.compare.filetree.SdistOrWheelWithGitBlobIds;
import org.asaman.check.compare.filetree.WheelFileTree;
import org.asaman.check.quick.WheelToSdistComparer;
import org.asaman.check.rules.AllowVersionFromGitTagRule;
import org.asaman.check.rules.FindingCollector;
import org.asaman.formats.problem.ReasonCode;
import org.asaman.formats.requirements.Release;
import org.asaman.formats.requirements.Version;
import org.asaman.formats.wheel.TestFiles;
import org.asaman.formats.wheel.WheelName;
import org.asaman.formats.wheel.WheelPath;
import org.asaman.gate.facts.FindingType;
import org.asaman.gate.facts.GitRepositoryCheckResult;
import org.asaman.gate.facts.QuickVerificationResult;
import org.asaman.gate.facts.VerificationFinding;
import org.asaman.gate.facts.WheelFileOrigin;
import org.asaman.host.git.GitCommitTree;

/// Checks that every file of a release comes from a given Git commit.
public final class ReleaseToCommitComparer {

  private ReleaseToCommitComparer() {}

  /// The result of comparing a release's files with its Git commit.
  ///
  /// @param obstacles the reasons why the comparison is incomplete, such as a submodule that could
  ///   not be fetched
  /// @param uncheckedFindings one finding per file that could not be checked, such as a compiled
  ///   binary
  /// @param equalPaths the files that were found to have the same content as in the commit
  /// @param ruleNames the name of the rule that explains a file's difference, by path
  /// @param filledLines the lines of such files that have a value which the commit lacks, by path
  /// @param layout where the commit's build settings install each file
  /// @param declaredVersion the version in those settings
  /// @param declaresProject whether those settings declare the release's name, and are not in a
  ///   test or sample directory
  public record ComparisonResult(
      List<GitRepositoryCheckResult.RepositoryProblem> obstacles,
      List<VerificationFinding> findings,
      List<VerificationFinding> uncheckedFindings,
      List<String> notes,
      UncommittedFileInWheelDetector uncommittedFileDetector,
      FilesKnownToDifferFromCommit knownDifferences,
      Set<String> equalPaths,
      Map<String, String> ruleNames,
      Map<String, List<String>> filledLines,
      PredictedWheelContents layout,
      Optional<String> declaredVersion,
      boolean declaresProject,
      UnexplainedFiles unexplainedFiles) {
    /// Whether the release differs from the commit, even if only in files that are tolerated
    /// because they seem to be unused.
    public boolean hasDifferences() {
      return !findings.isEmpty() || !unexplainedFiles.findings().isEmpty();
    }

    public Stream<VerificationFinding> allFindings() {
      return Stream.concat(findings.stream(), uncheckedFindings.stream());
    }
  }

  /// Compares a release's files with its Git commit. If some files differ, builds the commit in a
  /// sandbox to check whether the build generates them.
  ///
  /// @param projectDirectory the project's directory in the repository; empty for the root
  /// @param builders the builders to try, one per Python version; pass an empty list to skip the
  ///   build
  public static ComparisonResult compare(
      Release release,
      SdistOrWheelWithGitBlobIds releaseFiles,
      GitCommitTree tree,
      String projectDirectory,
      List<SourceBuilder> builders)
      throws InterruptedException {
    CommitFileTree commit = new CommitFileTree(tree, projectDirectory, releaseFiles);
    StaticallyAnalyzedProject project = analyzeProject(commit, releaseFiles.files(), release);
    ReleaseToCommitDifferenceCollector collector = new ReleaseToCommitDifferenceCollector();
    if (releaseFiles.files() instanceof WheelFileTree wheel) {
      compareWheel(WheelName.parse(releaseFiles.fileName()), wheel, project, collector);
    } else if (releaseFiles.files() instanceof SdistFileTree sdist) {
      new SdistToCommitComparer(sdist, commit, project, collector).compare();
    }
    for (SourceBuilder builder : builders) {
      if (collector.findings.sortedFindings().isEmpty()) {
        break;
      }
      builder.explainGeneratedFiles(release, releaseFiles, commit, collector);
      if (!mayDependOnPythonVersion(commit, collector.findings)
          && !hasOnlyCythonFindings(commit, collector.findings)) {
        break;
      }
    }
    reportProjectMismatch(commit, project, collector.findings);
    if (!releaseFiles.isWheel()
        && !collector.findings.sortedFindings().stream().allMatch(VerificationFinding::isMinor)
        && hasGeneratedBuildConfig(releaseFiles.files(), project)) {
      collector.reportGeneratedBuildConfig();
    }
    return collector.toResult(releaseFiles.files(), commit, project);
  }

  /// Like [#compare], but never builds the commit.
  public static ComparisonResult compareWithoutBuild(
      Release release, SdistOrWheelWithGitBlobIds files, GitCommitTree tree, String directory)
      throws InterruptedException {
    return compare(release, files, tree, directory, List.of());
  }

  /// Analyzes the build settings in a Git commit, in preparation for comparing the commit with
  /// `publishedFiles`.
  private static StaticallyAnalyzedProject analyzeProject(
      CommitFileTree commit, FileTree publishedFiles, Release release) {
    commit.prefetch(StaticallyAnalyzedProject.FILES_TO_PREFETCH);
    // A file may have a different path in the sdist than in the commit, so align the paths first.
    if (publishedFiles instanceof SdistFileTree sdist) {
      CommitToSdistPathMapper.remapCommitPaths(commit, sdist);
    }
    CommitToSdistPathMapper.addDirectoriesOfParents(commit, publishedFiles);
    StaticallyAnalyzedProject project = StaticallyAnalyzedProject.analyze(commit, release);
    // Git submodules inside a Python package are loaded too, even if the release omits them.
    return commit.loadSubmodules(project.predictedContents()::isSourcePathInPackage)
        ? StaticallyAnalyzedProject.analyze(commit, release)
        : project;
  }

  /// Returns true if the sdist's build files, such as `setup.py`, appear to have been generated at
  /// release time instead of coming from the Git commit.
  private static boolean hasGeneratedBuildConfig(
      FileTree sdist, StaticallyAnalyzedProject project) {
    FileTree commit = project.files();
    return StaticallyAnalyzedProject.PROJECT_FILE_NAMES.stream()
            .noneMatch(path -> sdist.hasSameLines(commit, path))
        && project
            .metadata()
            .name()
            .map(name -> !project.release().hasName(name))
            .orElse(!commit.hasFile("setup.py"));
  }

  /// Checks that the Git commit holds the released project, rather than another version or a sample
  /// project in the same repository.
  private static void reportProjectMismatch(
      CommitFileTree commit, StaticallyAnalyzedProject project, FindingCollector findings) {
    Release release = project.release();

    Optional<String> name = project.metadata().name();
    boolean isInTestOrSampleDirectory = TestFiles.isTestOrSample(commit.projectDirectory());
    boolean isSampleProject =
        (name.isEmpty() && isInTestOrSampleDirectory)
            || ((name.isEmpty() || isInTestOrSampleDirectory)
                && commit
                    .findAncestorTreesContaining(StaticallyAnalyzedProject.PROJECT_FILE_NAMES)
                    .stream()
                    .anyMatch(parentTree ->
                        (name.isEmpty() && !commit.hasFile("setup.py"))
                            || StaticallyAnalyzedProject.analyze(parentTree, release)
                                .declaresReleaseName()));
    Optional<String> otherName = name.filter(Predicate.not(release::hasName));
    Optional<String> otherVersion =
        project
            .metadata()
            .version()
            .filter(text ->
                Version.tryParse(text).filter(Predicate.not(release.version()::equals)).isPresent())
            .filter(text -> !AllowVersionFromGitTagRule.mayTagOverrideVersion(project, text));
    String path =
        StaticallyAnalyzedProject.PROJECT_FILE_NAMES.stream()
            .filter(commit::hasFile)
            .findFirst()
            .orElse("PKG-INFO");
    if (otherName.isPresent()) {
      findings.addUndeclaredInCommit(
          path,
          ReasonCode.OTHER_PROJECT.with(otherName.get()),
          "it is the project " + otherName.get());
    } else if (otherVersion.isPresent()) {
      findings.addUndeclaredInCommit(
          path,
          ReasonCode.OTHER_VERSION.with(otherVersion.get()),
          "it has the version " + otherVersion.get());
    } else if (isSampleProject) {
      String directory = commit.projectDirectory();
      findings.addUndeclaredInCommit(
          path,
          ReasonCode.SAMPLE_PROJECT.with(directory),
          directory + " is not the project's own folder");
    }
  }

  /// Compares a wheel directly with the commit, for a release that has no sdist.
  private static void compareWheel(
      WheelName name,
      WheelFileTree wheel,
      StaticallyAnalyzedProject project,
      ReleaseToCommitDifferenceCollector collector) {
    FindingCollector findings = collector.findings;
    QuickVerificationResult quickCheckResult = WheelToSdistComparer.compare(name, wheel, project);
    for (WheelFileOrigin origin : quickCheckResult.memberSources()) {
      if (origin.explainedBy().isPresent()) {
        collector.addRuleName(origin.path(), origin.explainedBy().get());
      } else if (origin.kind() == WheelFileOrigin.Kind.COPIED) {
        collector.addEqualFile(origin.path());
      }
    }
    for (VerificationFinding finding : quickCheckResult.findings()) {
      FindingType findingType =
          switch (finding.type()) {
            case ADDED_FILE, UNEXPECTED_MACHINE_CODE -> FindingType.NOT_IN_COMMIT;
            case CHANGED_FILE -> FindingType.CHANGED_SINCE_COMMIT;
            case MISSING_MODULE -> FindingType.ONLY_IN_COMMIT;
            default -> finding.type();
          };
      findings.add(finding.withType(findingType));
    }
    quickCheckResult.memberSources().stream()
        .filter(memberSource -> memberSource.kind() == WheelFileOrigin.Kind.MACHINE_CODE)
        .forEach(
            memberSource -> findings.addUncheckedFile(memberSource.path(), "it is machine code"));
  }

  /// Returns true if all findings are about package metadata that `setup.py` might generate
  /// differently for each Python version.
  private static boolean mayDependOnPythonVersion(
      CommitFileTree commit, FindingCollector findings) {
    // A `setup.py` that reads `sys.version_info` may choose its requirements and entry points by
    // Python version.
    return findings.sortedFindings().stream()
            .map(VerificationFinding::path)
            .allMatch(ReleaseToCommitComparer::isMetadata)
        && commit.readText("setup.py").contains("version_info");
  }

  /// Returns true if every finding is about a file that Cython appears to have generated.
  private static boolean hasOnlyCythonFindings(CommitFileTree commit, FindingCollector findings) {
    // Another Python version may reproduce such files, because Cython compresses strings
    // differently depending on the Python version.
    return findings.sortedFindings().stream()
        .allMatch(finding ->
            finding.type() == FindingType.NOT_CHECKED && hasCythonSource(finding.path(), commit));
  }

  public static boolean isMetadata(String path) {
    return path.matches("PKG-INFO|.*\\.egg-info/[^/]+") || WheelPath.isInDistInfo(path);
  }

  /// Returns true if `path` is a C or C++ file that Cython may have generated from a committed
  /// file.
  public static boolean hasCythonSource(String path, CommitFileTree commitFiles) {
    String stem = path.replaceFirst("(_api\\.h|\\.(c|cpp|cxx|h))$", "");
    return !stem.equals(path)
        && Stream.of(".pyx", ".py").anyMatch(suffix -> commitFiles.hasFile(stem + suffix));
  }
}
