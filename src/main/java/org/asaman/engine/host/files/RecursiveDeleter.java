package org.asaman.engine.host.files;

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
import org.asaman.formats.project.FolderListing;

/// Deletes folders with all that is in them, whoever may write there meanwhile.
///
/// Everything is named relative to an open folder, and no link is followed: what others put in the
/// place of a folder is not looked at. Only the mode of an unreadable folder of this user's is set
/// by path.
public final class RecursiveDeleter {
  private RecursiveDeleter() {}

  /// Deletes a file or folder, if it is there.
  public static void of(Path path) throws IOException {
    if (isDeleted(path)) {
      return;
    }
    Path absolute = path.toAbsolutePath();
    try (DirectoryStream<Path> opened =
        Files.newDirectoryStream(Objects.requireNonNull(absolute.getParent()))) {
      if (opened instanceof SecureDirectoryStream<Path> parent) {
        Path name = Objects.requireNonNull(absolute.getFileName());
        if (!isDeleted(parent, absolute)) {
          try (SecureDirectoryStream<Path> folder = open(parent, name)) {
            empty(folder, absolute);
          }
          deleteEmpty(parent, absolute);
        }
      } else {
        deleteByPath(absolute);
      }
    }
  }

  /// Whether it is gone; only a folder that is not empty has a good reason to stay.
  private static boolean isDeleted(Path path) {
    return ExceptionTranslator.orEmpty(() -> Files.deleteIfExists(path)).isPresent();
  }

  /// A link or a junction goes at the first try, so none is followed.
  private static void deleteByPath(Path path) throws IOException {
    if (isDeleted(path)) {
      return;
    }
    if (path.getFileSystem().equals(FileSystems.getDefault())) {
      boolean _ = path.toFile().setWritable(true);
    }
    if (Files.isDirectory(path, LinkOption.NOFOLLOW_LINKS)) {
      for (Path entry : FolderListing.globUntracked(path, "*")) {
        deleteByPath(entry);
      }
    }
    WindowsFileRetry.delete(path);
  }

  /// Folders are moved up before they are emptied, so that trees of any depth end.
  private static void empty(SecureDirectoryStream<Path> top, Path path) throws IOException {
    Deque<Path> folders = new ArrayDeque<>(foldersOf(top));
    while (!folders.isEmpty()) {
      Path folder = folders.pop();
      try (SecureDirectoryStream<Path> opened = open(top, folder)) {
        for (Path inner : foldersOf(opened)) {
          Path name = inner.resolveSibling(UUID.randomUUID().toString());
          opened.move(inner, top, name);
          folders.push(name);
        }
      }
      deleteEmpty(top, path.resolve(folder));
    }
  }

  /// The names of its folders; all else in it is deleted.
  private static List<Path> foldersOf(SecureDirectoryStream<Path> folder) throws IOException {
    List<Path> folders = new ArrayList<>();
    for (Path entry : folder) {
      Path name = Objects.requireNonNull(entry.getFileName());
      if (!isDeleted(folder, entry)) {
        folders.add(name);
      }
    }
    return folders;
  }

  /// Deletes a file, or lets its owner change a folder.
  private static boolean isDeleted(SecureDirectoryStream<Path> parent, Path entry)
      throws IOException {
    Path name = Objects.requireNonNull(entry.getFileName());
    try {
      parent.deleteFile(name);
      return true;
    } catch (IOException _) {
      PosixFileAttributeView folder =
          parent.getFileAttributeView(
              name, PosixFileAttributeView.class, LinkOption.NOFOLLOW_LINKS);
      try {
        folder.setPermissions(PosixFilePermissions.fromString("rwx------"));
      } catch (AccessDeniedException e) {
        // Java opens the folder for that. One that its owner may not read takes its path.
        if (!folder.readAttributes().isDirectory()
            || !folder.getOwner().equals(FilePermissions.user())) {
          throw e;
        }
        FilePermissions.set(entry, "rwx------");
      }
      return false;
    }
  }

  /// Deletes an empty folder, or what somebody has put in its place.
  private static void deleteEmpty(SecureDirectoryStream<Path> parent, Path entry)
      throws IOException {
    try {
      parent.deleteDirectory(Objects.requireNonNull(entry.getFileName()));
    } catch (FileSystemException e) {
      if (!isDeleted(parent, entry)) {
        throw e;
      }
    }
  }

  private static SecureDirectoryStream<Path> open(SecureDirectoryStream<Path> parent, Path name)
      throws IOException {
    return parent.newDirectoryStream(name, LinkOption.NOFOLLOW_LINKS);
  }
}
