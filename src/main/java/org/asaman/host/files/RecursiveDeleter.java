package org.asaman.host.files;

import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.DirectoryStream;
import java.nio.file.FileSystemException;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.SecureDirectoryStream;
import java.nio.file.attribute.PosixFileAttributeView;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import org.asaman.formats.problem.ExceptionTranslator;
import org.asaman.formats.project.DirectoryLister;

/// Deletes folders recursively. An attacker cannot redirect the deletion by replacing a folder with
/// a symlink, because this class uses open directory handles and never follows symlinks.
///
/// An unreadable folder cannot be opened as a handle. If the current user owns such a folder, this
/// class first calls `chmod` on its path.
public final class RecursiveDeleter {
  private RecursiveDeleter() {}

  /// Deletes a file or folder recursively, if it exists.
  public static void delete(Path path) throws IOException {
    if (tryDelete(path)) {
      return;
    }
    Path absolutePath = path.toAbsolutePath();
    try (DirectoryStream<Path> stream =
        Files.newDirectoryStream(Objects.requireNonNull(absolutePath.getParent()))) {
      if (stream instanceof SecureDirectoryStream<Path> parent) {
        Path name = Objects.requireNonNull(absolutePath.getFileName());
        if (!unlinkOrMakeWritable(parent, absolutePath)) {
          try (SecureDirectoryStream<Path> folder = open(parent, name)) {
            deleteContents(folder, absolutePath);
          }
          deleteEmptyFolder(parent, absolutePath);
        }
      } else {
        deleteByPath(absolutePath);
      }
    }
  }

  /// Attempts a non-recursive delete, and returns true if the path no longer exists. This normally
  /// fails only for a non-empty folder.
  private static boolean tryDelete(Path path) {
    return ExceptionTranslator.tryRead(() -> Files.deleteIfExists(path)).isPresent();
  }

  /// Deletes recursively on a file system without [SecureDirectoryStream], as on Windows.
  ///
  /// Tries a plain delete before descending into a path. If the path is a symlink or Windows
  /// junction, that removes the link and leaves its target untouched.
  private static void deleteByPath(Path path) throws IOException {
    if (tryDelete(path)) {
      return;
    }
    if (path.getFileSystem().equals(FileSystems.getDefault())) {
      boolean _ = path.toFile().setWritable(true);
    }
    if (Files.isDirectory(path, LinkOption.NOFOLLOW_LINKS)) {
      for (Path entry : DirectoryLister.globUntracked(path, "*")) {
        deleteByPath(entry);
      }
    }
    WindowsFileOperationRetrier.delete(path);
  }

  /// Deletes everything inside `root`. Recursing into a very deep tree could exhaust the stack or
  /// the file descriptors. Instead, each nested folder is moved up into `root` and emptied there.
  private static void deleteContents(SecureDirectoryStream<Path> root, Path path)
      throws IOException {
    Deque<Path> pendingFolders = new ArrayDeque<>(deleteFilesAndListFolders(root));
    while (!pendingFolders.isEmpty()) {
      Path folder = pendingFolders.pop();
      try (SecureDirectoryStream<Path> stream = open(root, folder)) {
        for (Path subfolder : deleteFilesAndListFolders(stream)) {
          Path newName = subfolder.resolveSibling(UUID.randomUUID().toString());
          stream.move(subfolder, root, newName);
          pendingFolders.push(newName);
        }
      }
      deleteEmptyFolder(root, path.resolve(folder));
    }
  }

  /// Deletes every entry that is not a folder, and returns the names of the subfolders.
  private static List<Path> deleteFilesAndListFolders(SecureDirectoryStream<Path> folder)
      throws IOException {
    List<Path> subfolders = new ArrayList<>();
    for (Path entry : folder) {
      Path name = Objects.requireNonNull(entry.getFileName());
      if (!unlinkOrMakeWritable(folder, entry)) {
        subfolders.add(name);
      }
    }
    return subfolders;
  }

  /// If `entry` is a file, deletes it and returns true. If it is a folder, makes it writable so
  /// that the caller can empty it, and returns false.
  private static boolean unlinkOrMakeWritable(SecureDirectoryStream<Path> parent, Path entry)
      throws IOException {
    Path name = Objects.requireNonNull(entry.getFileName());
    try {
      parent.deleteFile(name);
      return true;
    } catch (IOException _) {
      PosixFileAttributeView attributeView =
          parent.getFileAttributeView(
              name, PosixFileAttributeView.class, LinkOption.NOFOLLOW_LINKS);
      try {
        attributeView.setPermissions(PosixFilePermissions.fromString("rwx------"));
      } catch (AccessDeniedException e) {
        // `setPermissions` on the attribute view has to open the folder, which fails without read
        // permission. Fall back to a chmod by path.
        if (!attributeView.readAttributes().isDirectory()
            || !attributeView.getOwner().equals(FilePermissions.currentUser())) {
          throw e;
        }
        FilePermissions.set(entry, "rwx------");
      }
      return false;
    }
  }

  /// Deletes an empty folder. If another process has replaced the folder with a file or symlink,
  /// deletes that instead.
  private static void deleteEmptyFolder(SecureDirectoryStream<Path> parent, Path entry)
      throws IOException {
    try {
      parent.deleteDirectory(Objects.requireNonNull(entry.getFileName()));
    } catch (FileSystemException e) {
      if (!unlinkOrMakeWritable(parent, entry)) {
        throw e;
      }
    }
  }

  private static SecureDirectoryStream<Path> open(SecureDirectoryStream<Path> parent, Path name)
      throws IOException {
    return parent.newDirectoryStream(name, LinkOption.NOFOLLOW_LINKS);
  }
}
