package org.asaman.check.repository;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.asaman.check.buildsystem.StaticallyAnalyzedProject;
import org.asaman.check.compare.filetree.CommitFileTree;
import org.asaman.check.compare.filetree.SdistOrWheelWithGitBlobIds;
import org.asaman.formats.archive.ArchiveMemberPaths;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.requirements.Release;
import org.asaman.formats.wheel.TestFiles;
import org.asaman.host.git.GitCommitTree;

/// Locates a Python project within a Git commit, by looking for the project's name in files such as
/// `pyproject.toml`.
final class GitProjectDirectoryFinder {

  private static final int MAX_DIRECTORIES = 500;

  private final Release release;
  private final SdistOrWheelWithGitBlobIds releaseFiles;
  private final Map<String, List<String>> directoriesByCommit = new HashMap<>();

  GitProjectDirectoryFinder(Release release, SdistOrWheelWithGitBlobIds releaseFiles) {
    this.release = release;
    this.releaseFiles = releaseFiles;
  }

  /// Returns the directories whose build configuration statically declares the project's name. Test
  /// and example directories are returned only if nothing else matches.
  List<String> findProjectDirectories(GitCommitTree tree) {
    return directoriesByCommit.computeIfAbsent(tree.commit(), _ -> search(tree));
  }

  private List<String> search(GitCommitTree tree) {
    CommitFileTree.ofSelectedFiles(
            tree, "", StaticallyAnalyzedProject.FILES_TO_PREFETCH, releaseFiles)
        .prefetch(StaticallyAnalyzedProject.FILES_TO_PREFETCH);
    CommitFileTree rootConfigFiles =
        CommitFileTree.ofSelectedFiles(
            tree, "", StaticallyAnalyzedProject.PROJECT_FILE_NAMES, releaseFiles);
    if (rootConfigFiles.paths().stream().anyMatch(rootConfigFiles::isPublishedUnchanged)
        && declaresProjectName(rootConfigFiles)) {
      return List.of("");
    }
    Map<String, List<GitCommitTree.Entry>> configFilesByDirectory = new TreeMap<>();
    tree.walk(
        "",
        entry -> {
          if (StaticallyAnalyzedProject.PROJECT_FILE_NAMES.contains(
              ArchiveMemberPaths.fileName(entry.path()))) {
            configFilesByDirectory
                .computeIfAbsent(
                    ArchiveMemberPaths.parentDirectory(entry.path()), _ -> new ArrayList<>())
                .add(entry);
          }
        });
    List<CommitFileTree> projects =
        configFilesByDirectory.keySet().stream()
            .sorted(
                Comparator.comparing(TestFiles::isTestOrSample)
                    .thenComparing(directory ->
                        !ProjectName.normalize(directory).contains(release.name().value())))
            .limit(MAX_DIRECTORIES)
            .map(directory ->
                CommitFileTree.ofSelectedFiles(
                    tree, directory, StaticallyAnalyzedProject.PROJECT_FILE_NAMES, releaseFiles))
            .toList();
    // First try the configuration files that the release contains unchanged, because reading them
    // needs no download.
    List<String> matchingDirectories =
        findMatchingDirectories(
            projects.stream()
                .filter(project -> project.paths().stream().allMatch(project::isPublishedUnchanged))
                .toList());
    if (matchingDirectories.stream().allMatch(TestFiles::isTestOrSample)) {
      tree.prefetch(
          projects.stream()
              .flatMap(project ->
                  configFilesByDirectory
                      .getOrDefault(project.projectDirectory(), List.of())
                      .stream())
              .toList());
      matchingDirectories = findMatchingDirectories(projects);
    }
    boolean hasOnlySamples = matchingDirectories.stream().allMatch(TestFiles::isTestOrSample);
    return matchingDirectories.stream()
        .filter(directory -> hasOnlySamples || !TestFiles.isTestOrSample(directory))
        .map(ArchiveMemberPaths::normalize)
        .toList();
  }

  private List<String> findMatchingDirectories(List<CommitFileTree> projects) {
    return projects.stream()
        .filter(this::declaresProjectName)
        .map(CommitFileTree::projectDirectory)
        .toList();
  }

  private boolean declaresProjectName(CommitFileTree configFiles) {
    configFiles.prefetch(StaticallyAnalyzedProject.PROJECT_FILE_NAMES);
    try {
      return StaticallyAnalyzedProject.analyze(configFiles, release).declaresReleaseName();
    } catch (AsamanException e) {
      e.rethrowIfTransient();
      return false; // The configuration is invalid, as in a project template.
    }
  }
}
