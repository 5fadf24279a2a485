package org.asaman.engine.buildenv.venv;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.asaman.engine.host.files.ConfinedDirectory;

/// A [ConfinedDirectory] from which nothing is removed, so it looks at each subfolder only once.
final class AppendOnlyDirectory {
  private final ConfinedDirectory root;
  private final Set<String> folders = new HashSet<>(Set.of(""));

  AppendOnlyDirectory(Path path) {
    this.root = new ConfinedDirectory(path);
  }

  Path path() {
    return root.path();
  }

  /// This folder and those that were made in it.
  List<Path> folders() {
    return folders.stream().map(path()::resolve).toList();
  }

  /// Makes the folders above a file, and returns its path.
  Path place(String file) throws IOException {
    ConfinedDirectory.requireName(file);
    folder(file.substring(0, Math.max(0, file.lastIndexOf('/'))));
    return path().resolve(file);
  }

  void folder(String folder) throws IOException {
    if (!folders.contains(folder)) {
      Path _ = place(folder);
      root.folder(folder);
      folders.add(folder);
    }
  }

  /// Adds a hard link to a file elsewhere, and returns whether that worked.
  boolean link(String file, Path existing) throws IOException {
    Path place = place(file);
    try {
      Files.createLink(place, existing);
      return true;
    } catch (IOException | UnsupportedOperationException _) {
      return false;
    }
  }
}
