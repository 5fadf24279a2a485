package org.asaman.host.checkout;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.ExceptionTranslator;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.problem.Message;
import org.asaman.formats.problem.ProblemFormatter;
import org.asaman.formats.requirements.PortablePath;
import org.asaman.formats.requirements.Version;
import org.asaman.host.cache.DiskCacheStore;
import org.asaman.host.event.ProgressEvent;
import org.asaman.host.event.ProgressListener;
import org.asaman.host.process.OperatingSystem;
import org.asaman.host.sdist.SourceTree;

/// A copy of a local project, used as the input of a build. It includes the tracked files and
/// history of the project's git repository.
///
/// @param subdirectory the project's path relative to the repository root, or an empty string if
///   the project is at the root
public record LocalProjectCheckout(
    Path root, String subdirectory, SourceTree files, List<GitWorkTree> workTrees) {
  private static final Hint SHRINK_HINT =
      Hint.of("move large data out of the project, or build from a shallow clone");

  /// How much of a checkout to copy for the build. The options are tried in order until the files
  /// fit the size limit.
  private enum Scope {
    TRACKED_AND_PROJECT_FOLDER,
    TRACKED_ONLY,
    PROJECT_FOLDER_ONLY
  }

  /// Copies a project and its enclosing git repository into the cache. Skips the wheels and sdists
  /// in `outputFolder`.
  ///
  /// @param detachHead true to detach `HEAD` in the copy. Otherwise setuptools-scm embeds the
  ///   branch name, and two clones of one commit could build different files
  /// @param isHidden selects the files to leave out, such as those that git ignores
  public static LocalProjectCheckout read(
      Path folder,
      Path outputFolder,
      boolean detachHead,
      Predicate<Path> isHidden,
      DiskCacheStore store,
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
        CheckoutFileCollector collector =
            new CheckoutFileCollector(withGit ? root.orElseThrow() : project, store);
        Set<ProgressEvent> events = new LinkedHashSet<>();
        CheckoutFileSelector selector =
            new CheckoutFileSelector(
                collector,
                project,
                Files.exists(outputFolder) ? outputFolder.toRealPath() : outputFolder,
                versionFromGit,
                isHidden,
                events::add);
        List<GitWorkTree> workTrees =
            withGit ? selector.addTracked(workTree.orElseThrow(), detachHead) : List.of();
        if (scope != Scope.TRACKED_ONLY) {
          selector.addFolder(project);
        }
        if (!collector.isTooLarge()) {
          if (workTree.isPresent() && scope != Scope.TRACKED_AND_PROJECT_FOLDER) {
            String visible = withGit ? "the files that git tracks" : folder + ", without git";
            Message warning =
                Message.of("the build sees only " + visible, SHRINK_HINT)
                    .withCause(
                        "the checkout has more than " + CheckoutFileCollector.LIMITS_DESCRIPTION);
            events.add(new ProgressEvent.Warning(warning));
          }
          events.forEach(listener::onEvent);
          return new LocalProjectCheckout(
              collector.root(),
              collector.relativePath(project),
              collector.readIntoCache(),
              workTrees);
        }
      }
      throw AsamanException.badFile(
          folder,
          "the project has more than " + CheckoutFileCollector.LIMITS_DESCRIPTION,
          SHRINK_HINT);
    } catch (IOException e) {
      throw AsamanException.badFile(
          folder, "failed to read the project", e, Hint.of("check the path and its permissions"));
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
          Message.of("the build sees only the project directory, without its git repository")
              .withCause(ProblemFormatter.message(e.problem()))
              .withDetail("this matters if the build takes its version or files from git")
              .withHints(Hint.of("check that `git status` works in the project directory")));
      return Optional.empty();
    }
  }

  public Optional<Instant> readCommitTime() {
    return workTrees.stream().findFirst().flatMap(GitWorkTree::readCommitTime);
  }

  /// Returns true for a shallow clone in which no tag of `HEAD` ends with this version. Its history
  /// cannot tell the version.
  public boolean isShallowWithoutTag(Version version) {
    return workTrees.stream()
        .limit(1)
        .filter(tree -> tree.head().isPresent())
        .map(GitWorkTree::git)
        .anyMatch(git ->
            git.run("rev-parse", "--is-shallow-repository").equals("true")
                && git.run(
                        "for-each-ref",
                        "--points-at=HEAD",
                        "--format=%(refname:strip=2)",
                        "refs/tags")
                    .lines()
                    .map(tag -> tag.replaceFirst("^(.*[/@_-](?=v?\\d+[.]))?\\D*", ""))
                    .noneMatch(text -> Version.tryParse(text).equals(Optional.of(version))));
  }

  /// Returns the files without git's own.
  public SourceTree filesWithoutGit() {
    SortedMap<String, SourceTree.Entry> entries = new TreeMap<>(files.entries());
    entries.keySet().removeIf(path -> path.startsWith(".git/"));
    return new SourceTree(entries);
  }

  /// Returns the tracked files that differ from `HEAD`, as paths relative to the project. Checks
  /// the whole repository, because any change can affect a version that comes from `git describe
  /// --dirty`.
  public List<String> findUncommittedChanges() {
    List<String> changedPaths = new ArrayList<>();
    for (GitWorkTree workTree : workTrees) {
      for (String path : ExceptionTranslator.read(root, workTree::findChangedPaths)) {
        changedPaths.add(
            PortablePath.relativize(root.resolve(subdirectory), workTree.root().resolve(path)));
      }
    }
    return changedPaths;
  }

  /// Returns the content of each file, by path relative to the project. A symlink has the content
  /// of its target.
  public Map<String, Digest> contents() {
    Map<String, Digest> contents = new TreeMap<>();
    for (String path : files.entries().keySet()) {
      files.findFile(path).ifPresent(content -> contents.put(relativeToProject(path), content));
    }
    return contents;
  }

  /// Returns the files without these, whose paths are relative to the project.
  public SourceTree filesWithout(Set<String> paths) {
    SortedMap<String, SourceTree.Entry> entries = new TreeMap<>(files.entries());
    entries.keySet().removeIf(path -> paths.contains(relativeToProject(path)));
    return new SourceTree(entries);
  }

  private String relativeToProject(String path) {
    return PortablePath.relativize(root.resolve(subdirectory), root.resolve(path));
  }
}
