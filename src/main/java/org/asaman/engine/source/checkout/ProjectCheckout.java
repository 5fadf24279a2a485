package org.asaman.engine.source.checkout;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.asaman.engine.host.cache.CacheStore;
import org.asaman.engine.host.process.OperatingSystem;
import org.asaman.engine.service.event.ProgressEvent;
import org.asaman.engine.service.event.ProgressListener;
import org.asaman.engine.source.sdist.SdistListing;
import org.asaman.engine.source.sdist.SourceTree;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.ProblemFormatter;
import org.asaman.formats.requirements.PortablePath;

/// A project folder as its build backend sees it, including the tracked files and git history of
/// the enclosing repository.
public final class ProjectCheckout {
  private final Path root;
  private final String subdirectory;
  private final SourceTree files;
  private final List<GitWorkTree> workTrees;

  private ProjectCheckout(CheckoutSnapshot snapshot, Path project, List<GitWorkTree> workTrees)
      throws IOException {
    this.root = snapshot.root();
    this.subdirectory = project.equals(root) ? "" : snapshot.relativePath(project);
    this.files = snapshot.readIntoCache();
    this.workTrees = workTrees;
  }

  /// Selects the files to include in the snapshot. Scopes are tried in order until one fits the
  /// size limits.
  private enum Scope {
    TRACKED_AND_PROJECT_FOLDER,
    TRACKED_ONLY,
    PROJECT_FOLDER_ONLY
  }

  /// Copies a project and its enclosing repository into the cache.
  ///
  /// @param outputFolder this run's output folder, whose wheels and sdists are excluded
  /// @param detached if true, the build sees a detached `HEAD`. setuptools-scm records the branch
  ///   name, which can differ between clones of the same commit.
  public static ProjectCheckout read(
      Path folder,
      Path outputFolder,
      boolean detached,
      CacheStore store,
      Map<String, String> environment,
      ProgressListener listener,
      OperatingSystem operatingSystem) {
    try {
      Path project = folder.toRealPath();
      Optional<Path> root = GitWorkTree.findRoot(project);
      Optional<GitWorkTree> workTree =
          root.flatMap(
              gitRoot -> openWorkTree(gitRoot, project, environment, listener, operatingSystem));
      boolean versionFromGit =
          workTree.isPresent() || (root.isPresent() && !Files.exists(project.resolve("PKG-INFO")));
      for (Scope scope :
          workTree.isPresent() ? List.of(Scope.values()) : List.of(Scope.PROJECT_FOLDER_ONLY)) {
        boolean withGit = scope != Scope.PROJECT_FOLDER_ONLY;
        CheckoutSnapshot snapshot =
            new CheckoutSnapshot(withGit ? root.orElseThrow() : project, store);
        Set<ProgressEvent> events = new LinkedHashSet<>();
        CheckoutFileSelector selector =
            new CheckoutFileSelector(
                snapshot,
                project,
                Files.exists(outputFolder) ? outputFolder.toRealPath() : outputFolder,
                versionFromGit,
                events::add);
        List<GitWorkTree> workTrees =
            withGit ? selector.addTracked(workTree.orElseThrow(), detached) : List.of();
        if (scope != Scope.TRACKED_ONLY) {
          selector.addFolder(project);
        }
        if (!snapshot.isTooLarge()) {
          if (workTree.isPresent() && scope != Scope.TRACKED_AND_PROJECT_FOLDER) {
            events.add(
                new ProgressEvent.Warning(
                    "the checkout has more than "
                        + CheckoutSnapshot.LIMITS_DESCRIPTION
                        + ", so the build sees "
                        + (withGit
                            ? "only the files that git tracks"
                            : "only " + folder + ", without git")));
          }
          events.forEach(listener::onEvent);
          return new ProjectCheckout(snapshot, project, workTrees);
        }
      }
      throw AsamanException.badFile(
          folder,
          "has more than " + CheckoutSnapshot.LIMITS_DESCRIPTION,
          "move data out of the project, or build a shallow clone");
    } catch (IOException e) {
      throw AsamanException.badFile(folder, "cannot be read as a project", e, "");
    }
  }

  private static Optional<GitWorkTree> openWorkTree(
      Path root,
      Path project,
      Map<String, String> environment,
      ProgressListener listener,
      OperatingSystem operatingSystem) {
    try {
      return Optional.of(GitWorkTree.open(root, environment, operatingSystem))
          .filter(workTree -> workTree.owns(project));
    } catch (AsamanException e) {
      listener.warn(
          "the build sees only the project's own folder: " + ProblemFormatter.oneLine(e.problem()));
      return Optional.empty();
    }
  }

  public SourceTree files() {
    return files;
  }

  /// Returns the project's path within [#files], or an empty string if the project is at the root.
  public String subdirectory() {
    return subdirectory;
  }

  public Optional<Instant> readCommitTime() {
    return workTrees.stream().findFirst().flatMap(GitWorkTree::readCommitTime);
  }

  /// Returns the tracked files that differ from `HEAD`, relative to the project. Files outside the
  /// project are included, because they can change its git-derived version.
  public List<String> findUncommittedChanges() {
    List<String> changedPaths = new ArrayList<>();
    try {
      for (GitWorkTree workTree : workTrees) {
        workTree
            .findChangedPaths()
            .forEach(path ->
                changedPaths.add(
                    PortablePath.relativize(
                        root.resolve(subdirectory), workTree.root().resolve(path))));
      }
    } catch (IOException e) {
      throw AsamanException.unreadable(root, e);
    }
    return changedPaths;
  }

  /// Returns the files and links in `sdist` that were copied from untracked files of the project.
  public List<String> findUntrackedFiles(SdistListing sdist) {
    Set<Path> trackedPaths = new HashSet<>();
    workTrees.forEach(workTree ->
        workTree
            .indexEntries()
            .keySet()
            .forEach(path -> trackedPaths.add(workTree.root().resolve(path))));
    SourceTree projectFiles = files.subtree(subdirectory);
    Stream<String> copiedPaths =
        sdist.files().entrySet().stream()
            .filter(file ->
                projectFiles.findFile(file.getKey()).stream()
                    .allMatch(digest -> digest.hash().equals(file.getValue().sha256())))
            .map(Map.Entry::getKey);
    return Stream.concat(copiedPaths, sdist.symlinks().stream())
        .filter(path ->
            projectFiles.entries().containsKey(path)
                && !trackedPaths.contains(root.resolve(subdirectory).resolve(path)))
        .sorted()
        .toList();
  }
}
