package org.asaman.engine.host.files;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFileAttributeView;
import java.nio.file.attribute.PosixFileAttributes;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.nio.file.attribute.UserPrincipal;

/// Modes of files and folders, whatever the caller's umask is; where a file system knows none, they
/// stay as they are.
public final class FilePermissions {
  public static final String PRIVATE = "rwx------";

  private FilePermissions() {}

  /// Who runs this program; not every user has a name.
  public static UserPrincipal user() throws IOException {
    Path process = Path.of("/proc/self");
    if (Files.exists(process)) {
      return Files.getOwner(process);
    }
    Path made = Files.createTempFile("asaman-", "");
    try {
      return Files.getOwner(made);
    } finally {
      Files.delete(made);
    }
  }

  /// Gives a file or folder a mode such as `rw-r--r--`.
  public static void set(Path path, String mode) throws IOException {
    PosixFileAttributeView view = Files.getFileAttributeView(path, PosixFileAttributeView.class);
    if (view != null) {
      view.setPermissions(PosixFilePermissions.fromString(mode));
    }
  }

  /// Lets everyone read a file, and its owner write it.
  public static void readable(Path file) throws IOException {
    set(file, "rw-r--r--");
  }

  /// Lets everyone read a file, and nobody write it.
  public static void readOnly(Path file, boolean executable) throws IOException {
    set(file, executable ? "r-xr-xr-x" : "r--r--r--");
  }

  /// Whether its owner may run it by its mode; root may run what anyone may.
  public static boolean isExecutable(Path file) throws IOException {
    PosixFileAttributeView view = Files.getFileAttributeView(file, PosixFileAttributeView.class);
    return view != null
        && view.readAttributes().permissions().contains(PosixFilePermission.OWNER_EXECUTE);
  }

  public static void enterable(Path folder) throws IOException {
    set(folder, "rwxr-xr-x");
  }

  /// Makes a folder that anyone may list and enter.
  public static Path folder(Path folder) throws IOException {
    Files.createDirectory(folder);
    enterable(folder);
    return folder;
  }

  /// Makes a folder that is its owner's alone from the first moment on.
  public static Path privateFolder(Path folder) throws IOException {
    return Files.createDirectory(folder, privacy(folder, PRIVATE));
  }

  /// The same, with those above it, where they are not there yet.
  public static Path privateFolders(Path folder) throws IOException {
    return Files.createDirectories(folder, privacy(folder, PRIVATE));
  }

  /// Makes an empty file for its owner alone. On Windows it has the permissions of its folder.
  public static void privateFile(Path file) throws IOException {
    Files.createFile(file, privacy(file, "rw-------"));
  }

  /// What gives a new file a mode, where the file system has modes.
  public static FileAttribute<?>[] privacy(Path path, String mode) {
    return path.getFileSystem().supportedFileAttributeViews().contains("posix")
        ? new FileAttribute<?>[] {
          PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString(mode))
        }
        : new FileAttribute<?>[0];
  }

  /// Whether something is a folder that is this user's alone.
  public static boolean isPrivate(PosixFileAttributes folder) throws IOException {
    return folder.isDirectory()
        && folder.owner().equals(user())
        && PosixFilePermissions.toString(folder.permissions()).endsWith("------");
  }
}
