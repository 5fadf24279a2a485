package org.asaman.host.checkout;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import org.asaman.formats.archive.FileNameNormalizer;
import org.asaman.formats.buildrecord.BuildRecord;
import org.asaman.formats.buildrecord.BuildRecordIgnoreFile;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.problem.Message;
import org.asaman.formats.problem.ProblemFormatter;
import org.asaman.formats.project.DirectoryLister;
import org.asaman.host.event.ProgressListener;

/// Selects which files and symlinks of a local project are copied into the build sandbox.
///
/// Previously built wheels and sdists in `outputFolder` are skipped. If the version number comes
/// from git, `.egg-info` folders are skipped too, because they may contain an outdated version
/// number.
///
/// @param isHidden selects the files that the build must not read
record CheckoutFileSelector(
    CheckoutFileCollector collector,
    Path project,
    Path outputFolder,
    boolean versionFromGit,
    Predicate<Path> isHidden,
    ProgressListener listener) {

  private static final Pattern BUILD_OUTPUT_PATTERN =
      Pattern.compile(".*\\.(whl(\\..*json.*)?|tar\\.gz)");

  /// Adds a git checkout's tracked files, history and submodules to the build's copy of the
  /// project.
  ///
  /// @return the given work tree, followed by the work tree of each submodule
  List<GitWorkTree> addTracked(GitWorkTree tree, boolean detached) throws IOException {
    List<GitWorkTree> trees = new ArrayList<>(List.of(tree));
    Optional<WindowsCheckoutNormalizer> normalizer = tree.createWindowsNormalizer();
    new SandboxGitDirectoryWriter(tree, collector, detached).write(normalizer);
    for (var entry : tree.indexEntries().entrySet()) {
      Path path = tree.root().resolve(entry.getKey());
      if (collector.isTooLarge() || !isSafeTrackedPath(path, detached)) {
        continue;
      }
      if (normalizer.isPresent()
          && Files.isRegularFile(path, LinkOption.NOFOLLOW_LINKS)
          && checkReadable(path)) {
        normalizer.get().addFile(entry.getKey(), entry.getValue(), collector);
      } else if (!entry.getValue().isSubmodule() || Files.isSymbolicLink(path)) {
        addFileOrSymlink(path);
        if (!collector.contains(path) && Files.isSymbolicLink(path)) {
          // The symlink points to a path that the build cannot access. Add the symlink anyway, so
          // that git does not report a deleted file.
          collector.addSymlink(path, Files.readSymbolicLink(path));
        }
      } else if (Files.exists(path.resolve(".git"))) {
        trees.addAll(addTracked(tree.openSubmodule(path), detached));
      } else {
        collector.addFolder(path);
      }
    }
    return trees;
  }

  /// Returns true if `path` is inside the repository and no parent folder is a symlink. Without
  /// this check, a malicious git index could make asaman read any file on the machine.
  ///
  /// Also warns about a spelling mismatch, such as a folder that is `Data` on disk but `data` in
  /// git.
  ///
  /// @param forRelease true when building a release for publishing. A spelling mismatch is then an
  ///   error
  private boolean isSafeTrackedPath(Path path, boolean forRelease) throws IOException {
    Path folder = path.resolveSibling("");
    if (!path.equals(path.normalize())
        || !folder.startsWith(collector.root())
        || !Files.isDirectory(folder)) {
      return false;
    }
    Path realPath = folder.toRealPath();
    // On macOS, a folder can be `Data` on disk and `data` in git without git noticing. The same
    // goes for different Unicode forms of a name.
    if (!realPath.equals(folder)
        && FileNameNormalizer.fold(realPath.toString())
            .equals(FileNameNormalizer.fold(folder.toString()))) {
      AsamanException spellingError =
          AsamanException.badFile(
              realPath,
              "the directory is spelled " + collector.relativePath(folder) + " in git",
              Hint.of("rename it to match git, or use a fresh clone"));
      if (forRelease) {
        throw spellingError;
      }
      listener.warn(ProblemFormatter.message(spellingError.problem()));
    }
    return realPath.equals(folder);
  }

  /// Adds a folder's contents recursively. Skips caches, virtual environments, and previously built
  /// wheels and sdists.
  void addFolder(Path folder) throws IOException {
    if (!folder.equals(project)
        && !collector.contains(folder.resolve("config"))
        && GitDirectoryCopier.needsFiltering(folder)) {
      if (!isHidden.test(folder.resolve("HEAD"))) {
        new GitDirectoryCopier(collector, listener).copy(folder);
      }
      return;
    }
    List<Path> paths = DirectoryLister.list(folder);
    boolean hasBuildOutputs =
        (!folder.equals(project)
                && (folder.equals(outputFolder) || folder.equals(project.resolve("dist"))))
            || paths.stream()
                .anyMatch(path -> path.toString().endsWith(".whl" + BuildRecord.SUFFIX));
    for (Path path : paths) {
      if (collector.isTooLarge()
          || (path.endsWith(".git") && collector.contains(path.resolve("HEAD")))) {
        continue;
      }
      if (Files.isDirectory(path, LinkOption.NOFOLLOW_LINKS)) {
        if (!isGenerated(path) && checkReadable(path)) {
          addFolder(path);
        }
      } else if (!BuildRecordIgnoreFile.matches(path)
          && (!hasBuildOutputs
              || !BUILD_OUTPUT_PATTERN.matcher(String.valueOf(path.getFileName())).matches())) {
        addFileOrSymlink(path);
      }
    }
  }

  private boolean isGenerated(Path folder) {
    return GeneratedDirectoryDetector.isGenerated(folder)
        || (versionFromGit && folder.toString().endsWith(".egg-info"));
  }

  private boolean checkReadable(Path path) {
    boolean readable = Files.isReadable(path);
    if (!readable && Files.exists(path)) {
      listener.warn(
          collector.relativePath(path) + " cannot be read, so the build does not see it",
          Hint.of("if the build needs it, fix its permissions"));
    }
    return readable;
  }

  private void addFileOrSymlink(Path path) throws IOException {
    if (collector.contains(path) || (Files.isRegularFile(path) && isHidden.test(path))) {
      return;
    }
    if (Files.isSymbolicLink(path)) {
      addSymlink(path);
    } else if (checkReadable(path)) {
      collector.addFile(path, path);
    }
  }

  /// Adds a symlink to the files that the build will see.
  ///
  /// A link that points outside the checkout is normally skipped, because it would expose the
  /// user's other files. But if it points to a document such as `../LICENSE`, the build gets a copy
  /// of that document.
  private void addSymlink(Path link) throws IOException {
    Path target = Files.readSymbolicLink(link);
    if (!Files.exists(link)) {
      if (!target.isAbsolute()) {
        collector.addSymlink(link, target);
      }
      return;
    }
    Path realPath = link.toRealPath();
    if (realPath.startsWith(collector.root())) {
      collector.addSymlink(
          link,
          target.isAbsolute()
              ? link.resolveSibling("")
                  .relativize(realPath)
                  .resolve(Files.isDirectory(realPath) ? "." : "")
              : target);
      // If the link is visible and its target is hidden, `allow-in-archives` names the link.
      if (isHidden.test(realPath)
          || (!realPath.startsWith(project)
              && !("/" + collector.relativePath(realPath)).contains("/."))) {
        collector.addFile(realPath, realPath);
      }
    } else if (isDocumentInParentFolder(realPath, project)) {
      collector.addFile(link, realPath);
    } else if (link.startsWith(project)) {
      listener.warn(
          Message.of(
                  "the build does not see the symlink " + collector.relativePath(link),
                  Hint.of("if the build needs it, copy the target into the project"))
              .withCause("it links to " + target + ", which the build may not read"));
    }
  }

  static boolean isDocumentInParentFolder(Path file, Path project) {
    return Files.isRegularFile(file)
        && project.startsWith(file.resolveSibling(""))
        && String.valueOf(file.getFileName())
            .matches(
                "(?i)(licen[cs]e|copying|notice|authors|readme|change(s|log)|history|version)\\b.*");
  }
}
