package org.asaman.proof.check.commit;

import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import org.asaman.engine.build.rebuild.PublishedWheelRebuilder;
import org.asaman.engine.source.git.GitCommitTree;
import org.asaman.formats.config.ProjectConfig;
import org.asaman.formats.requirements.Release;
import org.asaman.formats.requirements.Version;
import org.asaman.formats.wheel.WheelName;
import org.asaman.proof.buildsystem.CommitToSdistPathMapper;
import org.asaman.proof.buildsystem.StaticallyAnalyzedProject;
import org.asaman.proof.check.quick.WheelToSdistComparer;
import org.asaman.proof.check.rules.AllowVersionFromGitTagRule;
import org.asaman.proof.check.rules.FindingCollector;
import org.asaman.proof.compare.filetree.CommitFileTree;
import org.asaman.proof.compare.filetree.FileTree;
import org.asaman.proof.compare.filetree.ReleaseFilesWithGitBlobIds;
import org.asaman.proof.compare.filetree.SdistFileTree;
import org.asaman.proof.compare.filetree.WheelFileTree;
import org.asaman.proof.result.FileExecutionRisk;
import org.asaman.proof.result.FindingType;
import org.asaman.proof.result.GitRepositoryCheckResult;
import org.asaman.proof.result.QuickCheckResult;
import org.asaman.proof.result.VerificationFinding;
import org.asaman.proof.result.WheelMemberSource;

/// Checks that every file of a release comes from a given Git commit.
public final class ReleaseToCommitComparer {

  private ReleaseToCommitComparer() {}

  /// The result of comparing the files of a release with a commit.
  ///
  /// @param obstacles the reasons why the comparison is incomplete, such as a submodule that could
  ///   not be fetched
  /// @param strayFileDetector tracks added or changed files that are harmless only if no wheel
  ///   installs them
  public record ComparisonResult(
      List<GitRepositoryCheckResult.RepositoryProblem> obstacles,
      List<VerificationFinding> findings,
      List<VerificationFinding> uncheckedFindings,
      List<String> notes,
      UncommittedFileInWheelDetector strayFileDetector,
      KnownCommitDifferences knownDifferences) {}

  /// Compares the release's files with the commit. If differences remain, builds the commit in the
  /// sandbox to see whether the build generates them.
  ///
  /// @param projectDirectory the project's directory in the repository; empty for the root
  /// @param rebuilders one per Python version, in order of preference; if the list is empty, no
  ///   package code runs
  public static ComparisonResult compare(
      Release release,
      ReleaseFilesWithGitBlobIds releaseFiles,
      GitCommitTree tree,
      String projectDirectory,
      List<PublishedWheelRebuilder> rebuilders,
      ProjectConfig config)
      throws InterruptedException {
    CommitFileTree commit = new CommitFileTree(tree, projectDirectory, releaseFiles);
    StaticallyAnalyzedProject project = analyzeProject(commit, releaseFiles.files(), release);
    CommitDifferenceCollector collector = new CommitDifferenceCollector();
    if (releaseFiles.files() instanceof WheelFileTree wheel) {
      compareWheel(WheelName.parse(releaseFiles.fileName()), wheel, project, collector.findings);
    } else if (releaseFiles.files() instanceof SdistFileTree sdist) {
      new SdistToCommitComparer(sdist, commit, project, collector).compare();
    }
    for (PublishedWheelRebuilder rebuilder : rebuilders) {
      if (collector.findings.sortedFindings().isEmpty()) {
        break;
      }
      new GeneratedSourceFileVerifier(release, releaseFiles, commit, rebuilder, collector)
          .run(config);
      if (!mayDependOnPythonVersion(commit, collector.findings)
          && !hasOnlyCythonFindings(commit, collector.findings)) {
        break;
      }
    }
    describeProjectMismatch(commit, project)
        .ifPresent(description ->
            collector.findings.addUndeclaredInCommit(
                StaticallyAnalyzedProject.PROJECT_FILE_NAMES.stream()
                    .filter(commit::hasFile)
                    .findFirst()
                    .orElse("PKG-INFO"),
                description));
    if (!releaseFiles.isWheel()
        && !collector.findings.sortedFindings().stream().allMatch(VerificationFinding::isNote)
        && hasGeneratedBuildConfig(releaseFiles.files(), project)) {
      collector.reportGeneratedBuildConfig();
    }
    return collector.toResult(releaseFiles.files(), commit);
  }

  /// Reads the project's build configuration from the commit. Git submodules inside a Python
  /// package are included even if the release omits them.
  private static StaticallyAnalyzedProject analyzeProject(
      CommitFileTree commit, FileTree publishedFiles, Release release) {
    commit.prefetch(StaticallyAnalyzedProject.FILES_TO_PREFETCH);
    if (publishedFiles instanceof SdistFileTree sdist) {
      CommitToSdistPathMapper.remapCommitPaths(commit, sdist);
    }
    StaticallyAnalyzedProject project = StaticallyAnalyzedProject.analyze(commit, release);
    return commit.loadSubmodules(project.predictedContents()::isSourcePathInPackage)
        ? StaticallyAnalyzedProject.analyze(commit, release)
        : project;
  }

  /// Returns true if the sdist's build configuration appears to be generated: no configuration file
  /// matches the commit, and the commit does not declare the released project.
  private static boolean hasGeneratedBuildConfig(
      FileTree sdist, StaticallyAnalyzedProject project) {
    FileTree commit = project.files();
    return StaticallyAnalyzedProject.PROJECT_FILE_NAMES.stream()
            .noneMatch(path ->
                sdist.hasFile(path)
                    && commit.hasFile(path)
                    && sdist.fingerprint(path).equalsIgnoringLineEndings(commit.fingerprint(path)))
        && project
            .metadata()
            .name()
            .map(name -> !project.release().hasName(name))
            .orElse(!commit.hasFile("setup.py"));
  }

  /// Returns the reason why the project in the commit is not the released project, or empty if they
  /// match. A repository may contain other projects, such as samples, which must never pass as the
  /// release.
  private static Optional<String> describeProjectMismatch(
      CommitFileTree commit, StaticallyAnalyzedProject project) {
    Release release = project.release();

    Optional<String> name = project.metadata().name();
    boolean isInTestOrSampleDirectory = FileExecutionRisk.isTestOrSample(commit.projectDirectory());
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
    return name.filter(Predicate.not(release::hasName))
        .map("it is the project "::concat)
        .or(() ->
            project
                .metadata()
                .version()
                .filter(versionText ->
                    Version.tryParse(versionText)
                        .filter(version -> !version.equals(release.version()))
                        .isPresent())
                .filter(versionText ->
                    !AllowVersionFromGitTagRule.tagOverridesVersion(project, versionText))
                .map("it has the version "::concat))
        .or(() ->
            Optional.of(commit.projectDirectory() + " is not the project's own folder")
                .filter(_ -> isSampleProject));
  }

  /// Compares a wheel directly with the commit, for a release that has no sdist.
  private static void compareWheel(
      WheelName name,
      WheelFileTree wheel,
      StaticallyAnalyzedProject project,
      FindingCollector findings) {
    QuickCheckResult quickCheckResult = WheelToSdistComparer.compare(name, wheel, project);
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
        .filter(memberSource -> memberSource.kind() == WheelMemberSource.Kind.MACHINE_CODE)
        .forEach(
            memberSource -> findings.addUncheckedFile(memberSource.path(), "it is machine code"));
  }

  /// Returns true if only metadata differs and `setup.py` mentions `version_info`. The requirements
  /// and entry points may then depend on the publisher's Python version.
  private static boolean mayDependOnPythonVersion(
      CommitFileTree commit, FindingCollector findings) {
    return findings.sortedFindings().stream()
            .map(VerificationFinding::path)
            .allMatch(GeneratedSourceFileVerifier::isMetadata)
        && commit.readText("setup.py").contains("version_info");
  }

  /// Returns true if all findings concern unverified Cython output. Another Python version may
  /// reproduce that output, because Cython's string compression depends on the Python version.
  private static boolean hasOnlyCythonFindings(CommitFileTree commit, FindingCollector findings) {
    return findings.sortedFindings().stream()
        .allMatch(finding ->
            finding.type() == FindingType.NOT_CHECKED
                && CythonGeneratedFileDetector.hasCythonSource(finding.path(), commit));
  }
}
