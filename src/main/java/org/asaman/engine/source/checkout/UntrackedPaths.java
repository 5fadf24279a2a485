package org.asaman.engine.source.checkout;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;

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
      // git lists a nested repository as one folder.
      if (path.endsWith("/")) {
        GitWorkTree nested = tree.openSubmodule(tree.root().resolve(path));
        nested.indexEntries().keySet().forEach(file -> notIgnored.add(nested.root().resolve(file)));
        add(nested);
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

  boolean contains(Path file) {
    return Stream.iterate(file, Objects::nonNull, Path::getParent).anyMatch(untracked::contains);
  }

  boolean isIgnored(Path file) {
    return contains(file) && !notIgnored.contains(file);
  }
}
