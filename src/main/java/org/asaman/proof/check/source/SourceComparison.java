package org.asaman.proof.check.source;

import java.util.List;
import java.util.Set;
import org.asaman.engine.build.RecipeBuilds;
import org.asaman.engine.git.CommitTree;
import org.asaman.formats.config.Config;
import org.asaman.formats.requirements.Release;
import org.asaman.proof.check.content.FilePaths;
import org.asaman.proof.model.Finding;
import org.asaman.proof.model.RepositoryOutcome;
import org.asaman.proof.model.Rule;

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
      Set<String> strays) {
    public boolean isExplained() {
      return obstacles.isEmpty() && findings.isEmpty() && unchecked.isEmpty();
    }
  }

  /// Compares without running any code.
  ///
  /// @param folder of the project in the repository; empty for the top
  public static Outcome compare(
      Release release, ReleaseFiles files, CommitTree tree, String folder) {
    return leftovers(release, files, new ProjectTree(tree, FilePaths.asFolder(folder))).outcome();
  }

  /// Compares, and builds the commit in the sandbox if any file remains.
  ///
  /// @param builds one for each Python, the preferred one first
  public static Outcome compare(
      Release release,
      ReleaseFiles files,
      CommitTree tree,
      String folder,
      List<RecipeBuilds> builds,
      Config config)
      throws InterruptedException {
    ProjectTree project = new ProjectTree(tree, FilePaths.asFolder(folder));
    Leftovers left = leftovers(release, files, project);
    for (RecipeBuilds python : builds) {
      if (left.all().isEmpty()) {
        break;
      }
      new CommitBuild(release, files, project, python, left).run(config);
      if (!dependsOnPython(project, left) && !isCythonOutput(project, left)) {
        break;
      }
    }
    return left.outcome();
  }

  private static Leftovers leftovers(Release release, ReleaseFiles files, ProjectTree project) {
    Leftovers left = new Leftovers();
    if (files.isWheel()) {
      new WheelComparison(release, files, project, left).run();
    } else {
      new SdistComparison(release, files, project, left).run();
    }
    return left;
  }

  /// `setup.py` can compute requirements and commands from the version of the publisher's Python.
  private static boolean dependsOnPython(ProjectTree project, Leftovers left) {
    return left.all().stream()
            .map(Finding::member)
            .allMatch(path -> GeneratedMetadata.covers(path) || Finding.isInfo(path))
        && project.text("setup.py").contains("version_info");
  }

  /// Cython compresses strings with the methods that its Python has.
  private static boolean isCythonOutput(ProjectTree project, Leftovers left) {
    return left.all().stream()
        .allMatch(found ->
            found.rule() == Rule.NOT_CHECKED && CythonOutput.hasSource(found.member(), project));
  }
}
