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
import org.asaman.engine.service.event.Event;
import org.asaman.engine.service.event.Listener;
import org.asaman.engine.host.process.OperatingSystem;
import org.asaman.engine.source.sdist.SdistListing;
import org.asaman.engine.source.sdist.SourceTree;
import org.asaman.engine.host.cache.Store;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.Wording;
import org.asaman.formats.requirements.PortablePath;

/// A project folder as its build backend sees it: with the tracked files and the history of the
/// repository around it.
public final class Checkout {
  private final Path top;
  private final String directory;
  private final SourceTree files;
  private final List<WorkTree> trees;

  private Checkout(Snapshot snapshot, Path project, List<WorkTree> trees) throws IOException {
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
  public static Checkout read(
      Path folder,
      Path output,
      boolean detached,
      Store store,
      Map<String, String> environment,
      Listener listener,
      OperatingSystem system) {
    try {
      Path project = folder.toRealPath();
      Optional<Path> top = WorkTree.topOf(project);
      Optional<WorkTree> tree =
          top.flatMap(found -> repository(found, project, environment, listener, system));
      boolean inGit =
          tree.isPresent() || (top.isPresent() && !Files.exists(project.resolve("PKG-INFO")));
      for (Extent extent :
          tree.isPresent() ? List.of(Extent.values()) : List.of(Extent.FOLDER_ONLY)) {
        boolean withGit = extent != Extent.FOLDER_ONLY;
        Snapshot snapshot = new Snapshot(withGit ? top.orElseThrow() : project, store);
        Set<Event> events = new LinkedHashSet<>();
        CheckoutFiles chosen =
            new CheckoutFiles(
                snapshot,
                project,
                Files.exists(output) ? output.toRealPath() : output,
                inGit,
                events::add);
        List<WorkTree> trees =
            withGit ? chosen.addTracked(tree.orElseThrow(), detached) : List.of();
        if (extent != Extent.TRACKED_ONLY) {
          chosen.addFolder(project);
        }
        if (!snapshot.isTooLarge()) {
          if (tree.isPresent() && extent != Extent.ALL) {
            events.add(
                new Event.Warning(
                    "the checkout has more than "
                        + Snapshot.LIMITS
                        + ", so the build sees "
                        + (withGit
                            ? "only the files that git tracks"
                            : "only " + folder + ", without git")));
          }
          events.forEach(listener::on);
          return new Checkout(snapshot, project, trees);
        }
      }
      throw AsamanException.badFile(
          folder,
          "has more than " + Snapshot.LIMITS,
          "move data out of the project, or build a shallow clone");
    } catch (IOException e) {
      throw AsamanException.badFile(folder, "cannot be read as a project", e, "");
    }
  }

  private static Optional<WorkTree> repository(
      Path top,
      Path project,
      Map<String, String> environment,
      Listener listener,
      OperatingSystem system) {
    try {
      return Optional.of(WorkTree.at(top, environment, system)).filter(tree -> tree.owns(project));
    } catch (AsamanException e) {
      listener.warn(
          "the build sees only the project's own folder: " + Wording.oneLine(e.problem()));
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
    return trees.stream().findFirst().flatMap(WorkTree::commitTime);
  }

  /// The tracked files that differ from the commit. Those outside the project count too: they can
  /// change its version.
  public List<String> uncommitted() {
    List<String> changed = new ArrayList<>();
    try {
      for (WorkTree tree : trees) {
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
