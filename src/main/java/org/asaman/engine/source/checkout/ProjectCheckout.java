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
import org.asaman.engine.service.event.ProgressEvent;
import org.asaman.engine.service.event.ProgressListener;
import org.asaman.engine.host.process.OperatingSystem;
import org.asaman.engine.source.sdist.SdistListing;
import org.asaman.engine.source.sdist.SourceTree;
import org.asaman.engine.host.cache.CacheStore;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.ProblemFormatter;
import org.asaman.formats.requirements.PortablePath;

/// A project folder as its build backend sees it: with the tracked files and the history of the
/// repository around it.
public final class ProjectCheckout {
  private final Path top;
  private final String directory;
  private final SourceTree files;
  private final List<GitWorkTree> trees;

  private ProjectCheckout(CheckoutSnapshot snapshot, Path project, List<GitWorkTree> trees) throws IOException {
    this.top = snapshot.top();
    this.directory = project.equals(top) ? "" : snapshot.name(project);
    this.files = snapshot.read();
    this.trees = trees;
  }

  /// How much is read: the first of these that fits the limits.
  private enum Extent {
    ALL,
    TRACKED_ONLY,
    FOLDER_ONLY
  }

  /// Reads a project into the store.
  ///
  /// @param output where this run writes its results
  /// @param detached whether to hide the current branch, which differs between clones of a commit
  ///   and which setuptools-scm writes down
  public static ProjectCheckout read(
      Path folder,
      Path output,
      boolean detached,
      CacheStore store,
      Map<String, String> environment,
      ProgressListener listener,
      OperatingSystem system) {
    try {
      Path project = folder.toRealPath();
      Optional<Path> top = GitWorkTree.topOf(project);
      Optional<GitWorkTree> tree =
          top.flatMap(found -> repository(found, project, environment, listener, system));
      boolean inGit =
          tree.isPresent() || (top.isPresent() && !Files.exists(project.resolve("PKG-INFO")));
      for (Extent extent :
          tree.isPresent() ? List.of(Extent.values()) : List.of(Extent.FOLDER_ONLY)) {
        boolean withGit = extent != Extent.FOLDER_ONLY;
        CheckoutSnapshot snapshot = new CheckoutSnapshot(withGit ? top.orElseThrow() : project, store);
        Set<ProgressEvent> events = new LinkedHashSet<>();
        CheckoutFileSelector chosen =
            new CheckoutFileSelector(
                snapshot,
                project,
                Files.exists(output) ? output.toRealPath() : output,
                inGit,
                events::add);
        List<GitWorkTree> trees =
            withGit ? chosen.addTracked(tree.orElseThrow(), detached) : List.of();
        if (extent != Extent.TRACKED_ONLY) {
          chosen.addFolder(project);
        }
        if (!snapshot.isTooLarge()) {
          if (tree.isPresent() && extent != Extent.ALL) {
            events.add(
                new ProgressEvent.Warning(
                    "the checkout has more than "
                        + CheckoutSnapshot.LIMITS
                        + ", so the build sees "
                        + (withGit
                            ? "only the files that git tracks"
                            : "only " + folder + ", without git")));
          }
          events.forEach(listener::onEvent);
          return new ProjectCheckout(snapshot, project, trees);
        }
      }
      throw AsamanException.badFile(
          folder,
          "has more than " + CheckoutSnapshot.LIMITS,
          "move data out of the project, or build a shallow clone");
    } catch (IOException e) {
      throw AsamanException.badFile(folder, "cannot be read as a project", e, "");
    }
  }

  private static Optional<GitWorkTree> repository(
      Path top,
      Path project,
      Map<String, String> environment,
      ProgressListener listener,
      OperatingSystem system) {
    try {
      return Optional.of(GitWorkTree.at(top, environment, system)).filter(tree -> tree.owns(project));
    } catch (AsamanException e) {
      listener.warn(
          "the build sees only the project's own folder: " + ProblemFormatter.oneLine(e.problem()));
      return Optional.empty();
    }
  }

  public SourceTree files() {
    return files;
  }

  /// Where the project lies in [#files]; empty for the top.
  public String directory() {
    return directory;
  }

  public Optional<Instant> commitTime() {
    return trees.stream().findFirst().flatMap(GitWorkTree::commitTime);
  }

  /// The tracked files that differ from the commit. Those outside the project count too: they can
  /// change its version.
  public List<String> uncommitted() {
    List<String> changed = new ArrayList<>();
    try {
      for (GitWorkTree tree : trees) {
        tree.changed()
            .forEach(path ->
                changed.add(
                    PortablePath.between(top.resolve(directory), tree.top().resolve(path))));
      }
    } catch (IOException e) {
      throw AsamanException.unreadable(top, e);
    }
    return changed;
  }

  /// The files of a source distribution that are copies of files which git does not track.
  public List<String> untrackedIn(SdistListing sdist) {
    Set<Path> tracked = new HashSet<>();
    trees.forEach(
        tree -> tree.tracked().keySet().forEach(path -> tracked.add(tree.top().resolve(path))));
    SourceTree own = files.below(directory);
    Stream<String> copies =
        sdist.files().entrySet().stream()
            .filter(file ->
                own.file(file.getKey()).stream()
                    .allMatch(content -> content.hash().equals(file.getValue().sha256())))
            .map(Map.Entry::getKey);
    return Stream.concat(copies, sdist.links().stream())
        .filter(path ->
            own.entries().containsKey(path)
                && !tracked.contains(top.resolve(directory).resolve(path)))
        .sorted()
        .toList();
  }
}
