package org.asaman.host.checkout;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.ExceptionTranslator;
import org.asaman.host.files.RecursiveDeleter;
import org.asaman.host.git.GitRunner;

/// The paths of a checkout that git does not track, including those in submodules and nested
/// repositories. git itself applies the ignore rules, so nested and global ones count.
final class UntrackedPaths {
  /// Files and whole folders that are not in the index.
  private final Set<Path> untracked = new HashSet<>();

  /// Those of the untracked files that no rule ignores.
  private final Set<Path> notIgnored = new HashSet<>();

  /// Adds the paths of a work tree, and of the work trees inside it.
  void add(GitWorkTree tree) {
    tree.git()
        .runForEntries("ls-files", "-z", "--others", "--directory")
        .forEach(path -> untracked.add(tree.root().resolve(path)));
    for (String path :
        tree.git().runForEntries("ls-files", "-z", "--others", "--exclude-standard")) {
      notIgnored.add(tree.root().resolve(path));
      // git lists a nested repository as one folder. If it cannot be read, its files count as
      // ignored.
      if (path.endsWith("/")) {
        ExceptionTranslator.tryGet(() -> tree.openSubmodule(tree.root().resolve(path)))
            .ifPresent(nested -> addNested(tree, nested));
      }
    }
    tree.indexEntries()
        .forEach((path, entry) -> {
          Path folder = tree.root().resolve(path);
          if (entry.isSubmodule()
              && !Files.isSymbolicLink(folder)
              && Files.exists(folder.resolve(".git"))) {
            add(tree.openSubmodule(folder));
          }
        });
  }

  /// Adds what the `.gitignore` files of a folder without a repository name.
  void addIgnoredWithoutRepository(Path folder, Map<String, String> environment) {
    try {
      Path empty = Files.createTempDirectory("asaman-");
      try {
        GitRunner git = new GitRunner(empty, environment, Duration.ofMinutes(2), 256L << 20);
        String _ = git.run("init", "--quiet");
        String _ = git.run("config", "core.worktree", folder.toString());
        git.runForEntries("ls-files", "-z", "--others", "--ignored", "--exclude-standard")
            .forEach(path -> untracked.add(folder.resolve(path)));
      } finally {
        RecursiveDeleter.delete(empty);
      }
    } catch (IOException e) {
      throw AsamanException.unreadable(folder, e);
    }
  }

  /// The rules of the outer work tree apply to a nested repository too.
  private void addNested(GitWorkTree outer, GitWorkTree nested) {
    nested.indexEntries().keySet().forEach(file -> notIgnored.add(nested.root().resolve(file)));
    add(nested);
    List<Path> files = notIgnored.stream().filter(file -> file.startsWith(nested.root())).toList();
    notIgnored.removeAll(outer.git().findIgnored(files).keySet());
  }

  boolean contains(Path file) {
    return Stream.iterate(file, Objects::nonNull, Path::getParent).anyMatch(untracked::contains);
  }

  boolean isIgnored(Path file) {
    return contains(file) && !notIgnored.contains(file);
  }
}
