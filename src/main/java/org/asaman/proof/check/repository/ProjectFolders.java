package org.asaman.proof.check.repository;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.asaman.engine.source.git.GitCommitTree;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.requirements.Release;
import org.asaman.proof.model.FileRole;
import org.asaman.proof.project.Project;
import org.asaman.proof.tree.CommitFiles;
import org.asaman.proof.tree.FilePaths;
import org.asaman.proof.tree.ReleaseFiles;

/// Finds the folders of a commit whose settings declare a release's name.
final class ProjectFolders {

  private static final int MOST_FOLDERS = 500;

  private final Release release;
  private final ReleaseFiles files;
  private final Map<String, List<String>> byCommit = new HashMap<>();

  ProjectFolders(Release release, ReleaseFiles files) {
    this.release = release;
    this.files = files;
  }

  /// Tests and samples count only if there is no other. Empty if code computes the name.
  List<String> in(GitCommitTree tree) {
    return byCommit.computeIfAbsent(tree.commit(), _ -> search(tree));
  }

  private List<String> search(GitCommitTree tree) {
    CommitFiles.some(tree, "", Project.USUAL_FILES, files).prefetch(Project.USUAL_FILES);
    CommitFiles top = CommitFiles.some(tree, "", Project.SETTINGS, files);
    if (top.paths().stream().anyMatch(top::isInRelease) && declares(top)) {
      return List.of("");
    }
    Map<String, List<GitCommitTree.Entry>> settings = new TreeMap<>();
    tree.walk(
        "",
        entry -> {
          if (Project.SETTINGS.contains(FilePaths.name(entry.path()))) {
            settings
                .computeIfAbsent(FilePaths.folder(entry.path()), _ -> new ArrayList<>())
                .add(entry);
          }
        });
    List<CommitFiles> projects =
        settings.keySet().stream()
            .sorted(
                Comparator.comparing(FileRole::isTestOrSample)
                    .thenComparing(
                        folder -> !ProjectName.normalize(folder).contains(release.name().value())))
            .limit(MOST_FOLDERS)
            .map(folder -> CommitFiles.some(tree, folder, Project.SETTINGS, files))
            .toList();
    // What the release has byte for byte costs no request.
    List<String> named =
        named(
            projects.stream()
                .filter(one -> one.paths().stream().allMatch(one::isInRelease))
                .toList());
    if (named.stream().allMatch(FileRole::isTestOrSample)) {
      tree.prefetch(
          projects.stream()
              .flatMap(one -> settings.getOrDefault(one.folder(), List.of()).stream())
              .toList());
      named = named(projects);
    }
    boolean onlySamples = named.stream().allMatch(FileRole::isTestOrSample);
    return named.stream()
        .filter(folder -> onlySamples || !FileRole.isTestOrSample(folder))
        .map(FilePaths::normal)
        .toList();
  }

  private List<String> named(List<CommitFiles> projects) {
    return projects.stream().filter(this::declares).map(CommitFiles::folder).toList();
  }

  private boolean declares(CommitFiles settings) {
    settings.prefetch(Project.SETTINGS);
    try {
      return Project.read(settings, release).declaresRelease();
    } catch (AsamanException e) {
      if (e.problem().isTransient()) {
        throw e;
      }
      return false; // such as a template for other projects
    }
  }
}
