package org.asaman.proof.check.source;

import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import org.asaman.engine.build.rebuild.PublishedWheelRebuilder;
import org.asaman.engine.source.git.GitCommitTree;
import org.asaman.formats.config.ProjectConfig;
import org.asaman.formats.requirements.Release;
import org.asaman.formats.requirements.Version;
import org.asaman.formats.wheel.WheelName;
import org.asaman.proof.check.content.WheelToSdistComparer;
import org.asaman.proof.model.FileExecutionRisk;
import org.asaman.proof.model.FindingType;
import org.asaman.proof.model.GitRepositoryCheckResult;
import org.asaman.proof.model.QuickCheckResult;
import org.asaman.proof.model.VerificationFinding;
import org.asaman.proof.model.WheelMemberSource;
import org.asaman.proof.project.CommitToSdistPathMapper;
import org.asaman.proof.project.StaticallyAnalyzedProject;
import org.asaman.proof.rules.FindingCollector;
import org.asaman.proof.rules.VersionFromGitTagRule;
import org.asaman.proof.tree.CommitFileTree;
import org.asaman.proof.tree.FileTree;
import org.asaman.proof.tree.ReleaseFilesWithGitBlobIds;
import org.asaman.proof.tree.SdistFileTree;
import org.asaman.proof.tree.WheelFileTree;

/// Explains every file of a release by one commit.
public final class ReleaseToCommitComparer {

  private ReleaseToCommitComparer() {}

  /// The parts of a [GitRepositoryCheckResult] that the files decide.
  ///
  /// @param obstacles submodules that the release has files of, and that could not be fetched
  /// @param strays files that pass only as long as no wheel installs them
  public record Outcome(
      List<GitRepositoryCheckResult.Obstacle> obstacles,
      List<VerificationFinding> findings,
      List<VerificationFinding> unchecked,
      List<String> notes,
      StraySdistFileInWheelDetector strays,
      AlreadyComparedReleaseFiles screened) {}

  /// Compares, and builds the commit in the sandbox if any file remains.
  ///
  /// @param folder of the project in the repository; empty for the top
  /// @param builds one for each Python, the preferred one first. Without any, no code runs
  public static Outcome compare(
      Release release,
      ReleaseFilesWithGitBlobIds files,
      GitCommitTree tree,
      String folder,
      List<PublishedWheelRebuilder> builds,
      ProjectConfig config)
      throws InterruptedException {
    CommitFileTree commit = new CommitFileTree(tree, folder, files);
    StaticallyAnalyzedProject project = read(commit, files.files(), release);
    ReleaseToCommitFindingCollector left = new ReleaseToCommitFindingCollector();
    if (files.files() instanceof WheelFileTree wheel) {
      compareWheel(WheelName.parse(files.fileName()), wheel, project, left.ledger);
    } else if (files.files() instanceof SdistFileTree sdist) {
      new SdistToCommitComparer(sdist, commit, project, left).run();
    }
    for (PublishedWheelRebuilder python : builds) {
      if (left.ledger.all().isEmpty()) {
        break;
      }
      new BuildGeneratedFileVerifier(release, files, commit, python, left).run(config);
      if (!dependsOnPython(commit, left.ledger) && !isCythonOutput(commit, left.ledger)) {
        break;
      }
    }
    otherProject(commit, project)
        .ifPresent(fact ->
            left.ledger.undeclared(
                StaticallyAnalyzedProject.SETTINGS.stream()
                    .filter(commit::has)
                    .findFirst()
                    .orElse("PKG-INFO"),
                fact));
    if (!files.isWheel()
        && !left.ledger.all().stream().allMatch(VerificationFinding::isNote)
        && isGenerated(files.files(), project)) {
      left.generated();
    }
    return left.outcome(files.files(), commit);
  }

  /// A submodule inside a package counts even if the release leaves it out.
  private static StaticallyAnalyzedProject read(
      CommitFileTree commit, FileTree published, Release release) {
    commit.prefetch(StaticallyAnalyzedProject.USUAL_FILES);
    if (published instanceof SdistFileTree sdist) {
      CommitToSdistPathMapper.apply(commit, sdist);
    }
    StaticallyAnalyzedProject project = StaticallyAnalyzedProject.read(commit, release);
    return commit.enter(project.plan()::isInPackage)
        ? StaticallyAnalyzedProject.read(commit, release)
        : project;
  }

  /// Whether the release's settings are not the commit's, and the commit has none with its name.
  private static boolean isGenerated(FileTree sdist, StaticallyAnalyzedProject project) {
    FileTree commit = project.files();
    return StaticallyAnalyzedProject.SETTINGS.stream()
            .noneMatch(path ->
                sdist.has(path)
                    && commit.has(path)
                    && sdist.fingerprint(path).sameLines(commit.fingerprint(path)))
        && project
            .metadata()
            .name()
            .map(name -> !project.release().hasName(name))
            .orElse(!commit.has("setup.py"));
  }

  /// A repository may hold other projects, such as samples. No build makes one of them the release.
  private static Optional<String> otherProject(
      CommitFileTree commit, StaticallyAnalyzedProject project) {
    Release release = project.release();

    Optional<String> name = project.metadata().name();
    boolean amongTests = FileExecutionRisk.isTestOrSample(commit.folder());
    boolean sample =
        (name.isEmpty() && amongTests)
            || ((name.isEmpty() || amongTests)
                && commit.outer(StaticallyAnalyzedProject.SETTINGS).stream()
                    .anyMatch(outer ->
                        (name.isEmpty() && !commit.has("setup.py"))
                            || StaticallyAnalyzedProject.read(outer, release).declaresRelease()));
    return name.filter(Predicate.not(release::hasName))
        .map("it is the project "::concat)
        .or(() ->
            project
                .metadata()
                .version()
                .filter(text ->
                    Version.tryParse(text)
                        .filter(version -> !version.equals(release.version()))
                        .isPresent())
                .filter(text -> !VersionFromGitTagRule.outweighs(project, text))
                .map("it has the version "::concat))
        .or(() ->
            Optional.of(commit.folder() + " is not the project's own folder").filter(_ -> sample));
  }

  /// For a wheel that has no source distribution.
  private static void compareWheel(
      WheelName name,
      WheelFileTree wheel,
      StaticallyAnalyzedProject project,
      FindingCollector ledger) {
    QuickCheckResult outcome = WheelToSdistComparer.compare(name, wheel, project);
    for (VerificationFinding found : outcome.findings()) {
      FindingType rule =
          switch (found.rule()) {
            case ADDED_FILE, UNEXPECTED_MACHINE_CODE -> FindingType.NOT_IN_COMMIT;
            case CHANGED_FILE -> FindingType.CHANGED_SINCE_COMMIT;
            case MISSING_MODULE -> FindingType.ONLY_IN_COMMIT;
            default -> found.rule();
          };
      ledger.add(found.as(rule));
    }
    outcome.origins().stream()
        .filter(origin -> origin.kind() == WheelMemberSource.Kind.MACHINE_CODE)
        .forEach(origin -> ledger.notChecked(origin.path(), "it is machine code"));
  }

  /// `setup.py` can compute requirements and commands from the version of the publisher's Python.
  private static boolean dependsOnPython(CommitFileTree commit, FindingCollector ledger) {
    return ledger.all().stream()
            .map(VerificationFinding::member)
            .allMatch(BuildGeneratedFileVerifier::isMetadata)
        && commit.text("setup.py").contains("version_info");
  }

  /// Cython compresses strings with the methods that its Python has.
  private static boolean isCythonOutput(CommitFileTree commit, FindingCollector ledger) {
    return ledger.all().stream()
        .allMatch(found ->
            found.rule() == FindingType.NOT_CHECKED
                && CythonGeneratedFileDetector.hasSource(found.member(), commit));
  }
}
