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
import org.asaman.proof.check.content.ContentCheck;
import org.asaman.proof.model.FileOrigin;
import org.asaman.proof.model.FileRole;
import org.asaman.proof.model.Finding;
import org.asaman.proof.model.RepositoryOutcome;
import org.asaman.proof.model.Rule;
import org.asaman.proof.model.Screening;
import org.asaman.proof.project.PackedLayout;
import org.asaman.proof.project.Project;
import org.asaman.proof.rules.Ledger;
import org.asaman.proof.rules.TaggedVersion;
import org.asaman.proof.tree.CommitFiles;
import org.asaman.proof.tree.FileTree;
import org.asaman.proof.tree.ReleaseFiles;
import org.asaman.proof.tree.SdistTree;
import org.asaman.proof.tree.WheelTree;

/// Explains every file of a release by one commit.
public final class SourceComparison {

  private SourceComparison() {}

  /// The parts of a [RepositoryOutcome] that the files decide.
  ///
  /// @param obstacles submodules that the release has files of, and that could not be fetched
  /// @param strays files that pass only as long as no wheel installs them
  public record Outcome(
      List<RepositoryOutcome.Obstacle> obstacles,
      List<Finding> findings,
      List<Finding> unchecked,
      List<String> notes,
      InstalledStrays strays,
      ScreenedFiles screened) {}

  /// Compares, and builds the commit in the sandbox if any file remains.
  ///
  /// @param folder of the project in the repository; empty for the top
  /// @param builds one for each Python, the preferred one first. Without any, no code runs
  public static Outcome compare(
      Release release,
      ReleaseFiles files,
      GitCommitTree tree,
      String folder,
      List<PublishedWheelRebuilder> builds,
      ProjectConfig config)
      throws InterruptedException {
    CommitFiles commit = new CommitFiles(tree, folder, files);
    Project project = read(commit, files.files(), release);
    Leftovers left = new Leftovers();
    if (files.files() instanceof WheelTree wheel) {
      compareWheel(WheelName.parse(files.fileName()), wheel, project, left.ledger);
    } else if (files.files() instanceof SdistTree sdist) {
      new SdistComparison(sdist, commit, project, left).run();
    }
    for (PublishedWheelRebuilder python : builds) {
      if (left.ledger.all().isEmpty()) {
        break;
      }
      new CommitBuild(release, files, commit, python, left).run(config);
      if (!dependsOnPython(commit, left.ledger) && !isCythonOutput(commit, left.ledger)) {
        break;
      }
    }
    otherProject(commit, project)
        .ifPresent(fact ->
            left.ledger.undeclared(
                Project.SETTINGS.stream().filter(commit::has).findFirst().orElse("PKG-INFO"),
                fact));
    if (!files.isWheel()
        && !left.ledger.all().stream().allMatch(Finding::isNote)
        && isGenerated(files.files(), project)) {
      left.generated();
    }
    return left.outcome(files.files(), commit);
  }

  /// A submodule inside a package counts even if the release leaves it out.
  private static Project read(CommitFiles commit, FileTree published, Release release) {
    commit.prefetch(Project.USUAL_FILES);
    if (published instanceof SdistTree sdist) {
      PackedLayout.apply(commit, sdist);
    }
    Project project = Project.read(commit, release);
    return commit.enter(project.plan()::isInPackage) ? Project.read(commit, release) : project;
  }

  /// Whether the release's settings are not the commit's, and the commit has none with its name.
  private static boolean isGenerated(FileTree sdist, Project project) {
    FileTree commit = project.files();
    return Project.SETTINGS.stream()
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
  private static Optional<String> otherProject(CommitFiles commit, Project project) {
    Release release = project.release();

    Optional<String> name = project.metadata().name();
    boolean amongTests = FileRole.isTestOrSample(commit.folder());
    boolean sample =
        (name.isEmpty() && amongTests)
            || ((name.isEmpty() || amongTests)
                && commit.outer(Project.SETTINGS).stream()
                    .anyMatch(outer ->
                        (name.isEmpty() && !commit.has("setup.py"))
                            || Project.read(outer, release).declaresRelease()));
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
                .filter(text -> !TaggedVersion.outweighs(project, text))
                .map("it has the version "::concat))
        .or(() ->
            Optional.of(commit.folder() + " is not the project's own folder").filter(_ -> sample));
  }

  /// For a wheel that has no source distribution.
  private static void compareWheel(
      WheelName name, WheelTree wheel, Project project, Ledger ledger) {
    Screening outcome = ContentCheck.compare(name, wheel, project);
    for (Finding found : outcome.findings()) {
      Rule rule =
          switch (found.rule()) {
            case ADDED_FILE, UNEXPECTED_MACHINE_CODE -> Rule.NOT_IN_COMMIT;
            case CHANGED_FILE -> Rule.CHANGED_SINCE_COMMIT;
            case MISSING_MODULE -> Rule.ONLY_IN_COMMIT;
            default -> found.rule();
          };
      ledger.add(found.as(rule));
    }
    outcome.origins().stream()
        .filter(origin -> origin.kind() == FileOrigin.Kind.MACHINE_CODE)
        .forEach(origin -> ledger.notChecked(origin.path(), "it is machine code"));
  }

  /// `setup.py` can compute requirements and commands from the version of the publisher's Python.
  private static boolean dependsOnPython(CommitFiles commit, Ledger ledger) {
    return ledger.all().stream().map(Finding::member).allMatch(CommitBuild::isMetadata)
        && commit.text("setup.py").contains("version_info");
  }

  /// Cython compresses strings with the methods that its Python has.
  private static boolean isCythonOutput(CommitFiles commit, Ledger ledger) {
    return ledger.all().stream()
        .allMatch(found ->
            found.rule() == Rule.NOT_CHECKED && CythonOutput.hasSource(found.member(), commit));
  }
}
