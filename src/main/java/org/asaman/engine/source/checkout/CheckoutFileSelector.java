package org.asaman.engine.source.checkout;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import org.asaman.engine.service.event.ProgressEvent;
import org.asaman.formats.archive.FileNameNormalizer;
import org.asaman.formats.buildrecord.BuildRecord;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.ProblemFormatter;
import org.asaman.formats.project.FolderListing;

/// Chooses the files of a checkout for a snapshot, and decides which links are followed.
///
/// @param output where this run writes
/// @param inGit whether git decides the version, so that old metadata must not
record CheckoutFileSelector(
    CheckoutSnapshot into, Path project, Path output, boolean inGit, Consumer<ProgressEvent> events) {

  private static final Pattern BUILT = Pattern.compile(".*\\.(whl(\\..*json.*)?|tar\\.gz)");

  /// Adds the tracked files and the history of a work tree and its submodules, and returns all
  /// these trees.
  List<GitWorkTree> addTracked(GitWorkTree tree, boolean detached) throws IOException {
    List<GitWorkTree> trees = new ArrayList<>(List.of(tree));
    Optional<WindowsCheckoutNormalizer> windows = tree.onWindows();
    new SandboxGitDirectory(tree, into, detached).add(windows);
    for (var item : tree.tracked().entrySet()) {
      Path path = tree.top().resolve(item.getKey());
      if (into.isTooLarge() || !isPlainlyInside(path, detached)) {
        continue;
      }
      if (windows.isPresent()
          && Files.isRegularFile(path, LinkOption.NOFOLLOW_LINKS)
          && isReadable(path)) {
        windows.get().add(item.getKey(), item.getValue(), into);
      } else if (!item.getValue().isSubmodule() || Files.isSymbolicLink(path)) {
        add(path);
        if (!into.has(path) && Files.isSymbolicLink(path)) {
          into.link(path, Files.readSymbolicLink(path)); // or git would see a change
        }
      } else if (Files.exists(path.resolve(".git"))) {
        trees.addAll(addTracked(tree.inner(path), detached));
      } else {
        into.folder(path);
      }
    }
    return trees;
  }

  /// git's index can name any path, also one behind a link.
  private boolean isPlainlyInside(Path path, boolean forRelease) throws IOException {
    Path folder = path.resolveSibling("");
    if (!path.equals(path.normalize())
        || !folder.startsWith(into.top())
        || !Files.isDirectory(folder)) {
      return false;
    }
    Path real = folder.toRealPath();
    // macOS finds a folder under another case or Unicode form, and git then sees no change.
    if (!real.equals(folder)
        && FileNameNormalizer.fold(real.toString()).equals(FileNameNormalizer.fold(folder.toString()))) {
      AsamanException misspelt =
          AsamanException.badFile(
              real,
              "is spelled " + into.name(folder) + " in git",
              "rename it, or use a fresh clone");
      if (forRelease) {
        throw misspelt;
      }
      events.accept(new ProgressEvent.Warning(ProblemFormatter.oneLine(misspelt.problem())));
    }
    return real.equals(folder);
  }

  /// Adds what lies in a folder, but for the results of earlier builds.
  void addFolder(Path folder) throws IOException {
    if (!folder.equals(project)
        && !into.has(folder.resolve("config"))
        && GitDirectoryCopier.isAt(folder)) {
      new GitDirectoryCopier(into, events).add(folder);
      return;
    }
    List<Path> paths = FolderListing.list(folder);
    boolean hasResults =
        (!folder.equals(project)
                && (folder.equals(output) || folder.equals(project.resolve("dist"))))
            || paths.stream()
                .anyMatch(path -> path.toString().endsWith(".whl" + BuildRecord.SUFFIX));
    for (Path path : paths) {
      if (into.isTooLarge() || (path.endsWith(".git") && into.has(path.resolve("HEAD")))) {
        continue;
      }
      if (Files.isDirectory(path, LinkOption.NOFOLLOW_LINKS)) {
        if (!isMade(path) && isReadable(path)) {
          addFolder(path);
        }
      } else if (!hasResults || !BUILT.matcher(String.valueOf(path.getFileName())).matches()) {
        add(path);
      }
    }
  }

  private boolean isMade(Path folder) {
    return GeneratedDirectories.includes(folder) || (inGit && folder.toString().endsWith(".egg-info"));
  }

  private boolean isReadable(Path path) {
    boolean readable = Files.isReadable(path);
    if (!readable && Files.exists(path)) {
      events.accept(
          new ProgressEvent.Warning(into.name(path) + " cannot be read, so the build does not see it"));
    }
    return readable;
  }

  private void add(Path path) throws IOException {
    if (into.has(path)) {
      return;
    }
    if (Files.isSymbolicLink(path)) {
      addLink(path);
    } else if (isReadable(path)) {
      into.file(path, path);
    }
  }

  /// A link must not show a build the user's other files. A shared licence or read-me in a folder
  /// above is the exception.
  private void addLink(Path link) throws IOException {
    Path target = Files.readSymbolicLink(link);
    if (!Files.exists(link)) {
      if (!target.isAbsolute()) {
        into.link(link, target);
      }
      return;
    }
    Path real = link.toRealPath();
    if (real.startsWith(into.top())) {
      into.link(
          link,
          target.isAbsolute()
              ? link.resolveSibling("").relativize(real).resolve(Files.isDirectory(real) ? "." : "")
              : target);
      if (!real.startsWith(project) && !("/" + into.name(real)).contains("/.")) {
        into.file(real, real);
      }
    } else if (isSharedText(real)) {
      into.file(link, real);
    } else {

      if (link.startsWith(project)) {
        events.accept(
            new ProgressEvent.Warning(
                into.name(link)
                    + " links to "
                    + target
                    + ", which the build may not read; copy it into the project if the build needs it"));
      }
    }
  }

  private boolean isSharedText(Path file) {
    return Files.isRegularFile(file)
        && project.startsWith(file.resolveSibling(""))
        && String.valueOf(file.getFileName())
            .matches(
                "(?i)(licen[cs]e|copying|notice|authors|readme|change(s|log)|history|version)\\b.*");
  }
}
