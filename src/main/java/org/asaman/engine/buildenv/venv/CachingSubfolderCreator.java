package org.asaman.engine.buildenv.venv;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.asaman.engine.host.files.ExtractionDirectory;
import org.asaman.formats.archive.ArchiveMemberPaths;

/// A directory that is being filled with files. This class remembers which subfolders it has
/// created, to avoid repeated file system calls. Callers must therefore not delete anything from
/// the directory.
final class CachingSubfolderCreator {
  private final ExtractionDirectory root;
  private final Set<String> createdFolders = new HashSet<>(Set.of(""));

  CachingSubfolderCreator(Path path) {
    this.root = new ExtractionDirectory(path);
  }

  Path path() {
    return root.path();
  }

  /// Returns this folder and all subfolders created through this object.
  List<Path> folders() {
    return createdFolders.stream().map(path()::resolve).toList();
  }

  /// Creates the parent folders of a file, and returns the file's path.
  Path prepareFile(String file) throws IOException {
    ExtractionDirectory.requireValidPath(file);
    createFolder(ArchiveMemberPaths.parent(file));
    return path().resolve(file);
  }

  void createFolder(String folder) throws IOException {
    if (!createdFolders.contains(folder)) {
      Path _ = prepareFile(folder);
      root.createFolders(folder);
      createdFolders.add(folder);
    }
  }

  /// Creates `file` as a hard link to `existing`. Returns false if linking fails.
  boolean tryHardLink(String file, Path existing) throws IOException {
    Path link = prepareFile(file);
    try {
      Files.createLink(link, existing);
      return true;
    } catch (IOException | UnsupportedOperationException _) {
      return false;
    }
  }
}
