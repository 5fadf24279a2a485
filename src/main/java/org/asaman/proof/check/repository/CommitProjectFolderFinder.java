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
import org.asaman.proof.model.FileExecutionRisk;
import org.asaman.proof.project.StaticallyAnalyzedProject;
import org.asaman.proof.tree.ArchiveMemberPaths;
import org.asaman.proof.tree.CommitFileTree;
import org.asaman.proof.tree.ReleaseFilesWithGitBlobIds;

/// Finds the folders of a commit whose settings declare a release's name.
final class CommitProjectFolderFinder {

  private static final int MOST_FOLDERS = 500;

  private final Release release;
  private final ReleaseFilesWithGitBlobIds files;
  private final Map<String, List<String>> byCommit = new HashMap<>();

  CommitProjectFolderFinder(Release release, ReleaseFilesWithGitBlobIds files) {
    this.release = release;
    this.files = files;
  }

  /// Tests and samples count only if there is no other. Empty if code computes the name.
  List<String> in(GitCommitTree tree) {
    return byCommit.computeIfAbsent(tree.commit(), _ -> search(tree));
  }

  private List<String> search(GitCommitTree tree) {
    CommitFileTree.some(tree, "", StaticallyAnalyzedProject.USUAL_FILES, files)
        .prefetch(StaticallyAnalyzedProject.USUAL_FILES);
    CommitFileTree top = CommitFileTree.some(tree, "", StaticallyAnalyzedProject.SETTINGS, files);
    if (top.paths().stream().anyMatch(top::isInRelease) && declares(top)) {
      return List.of("");
    }
    Map<String, List<GitCommitTree.Entry>> settings = new TreeMap<>();
    tree.walk(
        "",
        entry -> {
          if (StaticallyAnalyzedProject.SETTINGS.contains(ArchiveMemberPaths.name(entry.path()))) {
            settings
                .computeIfAbsent(ArchiveMemberPaths.folder(entry.path()), _ -> new ArrayList<>())
                .add(entry);
          }
        });
    List<CommitFileTree> projects =
        settings.keySet().stream()
            .sorted(
                Comparator.comparing(FileExecutionRisk::isTestOrSample)
                    .thenComparing(
                        folder -> !ProjectName.normalize(folder).contains(release.name().value())))
            .limit(MOST_FOLDERS)
            .map(folder ->
                CommitFileTree.some(tree, folder, StaticallyAnalyzedProject.SETTINGS, files))
            .toList();
    // What the release has byte for byte costs no request.
    List<String> named =
        named(
            projects.stream()
                .filter(one -> one.paths().stream().allMatch(one::isInRelease))
                .toList());
    if (named.stream().allMatch(FileExecutionRisk::isTestOrSample)) {
      tree.prefetch(
          projects.stream()
              .flatMap(one -> settings.getOrDefault(one.folder(), List.of()).stream())
              .toList());
      named = named(projects);
    }
    boolean onlySamples = named.stream().allMatch(FileExecutionRisk::isTestOrSample);
    return named.stream()
        .filter(folder -> onlySamples || !FileExecutionRisk.isTestOrSample(folder))
        .map(ArchiveMemberPaths::normal)
        .toList();
  }

  private List<String> named(List<CommitFileTree> projects) {
    return projects.stream().filter(this::declares).map(CommitFileTree::folder).toList();
  }

  private boolean declares(CommitFileTree settings) {
    settings.prefetch(StaticallyAnalyzedProject.SETTINGS);
    try {
      return StaticallyAnalyzedProject.read(settings, release).declaresRelease();
    } catch (AsamanException e) {
      if (e.problem().isTransient()) {
        throw e;
      }
      return false; // such as a template for other projects
    }
  }
}
