package org.asaman.host.files;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFileAttributeView;
import java.nio.file.attribute.PosixFileAttributes;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.nio.file.attribute.UserPrincipal;

/// Sets POSIX permissions regardless of the umask. Permissions are left unchanged on file systems
/// that do not support them.
public final class FilePermissions {
  public static final String OWNER_ONLY = "rwx------";

  private FilePermissions() {}

  /// Returns the user running this process, by reading the owner of `/proc/self` or of a new
  /// temporary file. A lookup by name would fail for a UID that has no user name.
  public static UserPrincipal currentUser() throws IOException {
    Path procSelf = Path.of("/proc/self");
    if (Files.exists(procSelf)) {
      return Files.getOwner(procSelf);
    }
    Path probeFile = Files.createTempFile("asaman-", "");
    try {
      return Files.getOwner(probeFile);
    } finally {
      Files.delete(probeFile);
    }
  }

  /// Sets the permissions of a file or folder from a string such as `rw-r--r--`.
  public static void set(Path path, String mode) throws IOException {
    PosixFileAttributeView view = Files.getFileAttributeView(path, PosixFileAttributeView.class);
    if (view != null) {
      view.setPermissions(PosixFilePermissions.fromString(mode));
    }
  }

  public static void makeWorldReadable(Path file) throws IOException {
    set(file, "rw-r--r--");
  }

  /// Makes a file readable by everyone and writable by nobody.
  public static void makeReadOnly(Path file, boolean executable) throws IOException {
    set(file, executable ? "r-xr-xr-x" : "r--r--r--");
  }

  /// Returns true if the owner's execute bit is set. `Files.isExecutable` is not used, because its
  /// result depends on the current user: for root, any execute bit is enough.
  public static boolean isExecutable(Path file) throws IOException {
    PosixFileAttributeView view = Files.getFileAttributeView(file, PosixFileAttributeView.class);
    return view != null
        && view.readAttributes().permissions().contains(PosixFilePermission.OWNER_EXECUTE);
  }

  public static void makeTraversable(Path folder) throws IOException {
    set(folder, "rwxr-xr-x");
  }

  /// Creates a folder that every user can list and enter.
  public static Path createPublicFolder(Path folder) throws IOException {
    Files.createDirectory(folder);
    makeTraversable(folder);
    return folder;
  }

  /// Creates a folder with owner-only permissions in one step, so that other users never have
  /// access.
  public static Path createPrivateFolder(Path folder) throws IOException {
    return Files.createDirectory(folder, modeAttributes(folder, OWNER_ONLY));
  }

  /// Creates a folder and any missing parents with owner-only permissions. Existing folders are
  /// left unchanged.
  public static Path createPrivateFolders(Path folder) throws IOException {
    return Files.createDirectories(folder, modeAttributes(folder, OWNER_ONLY));
  }

  /// Creates an empty file with owner-only permissions. On Windows the file inherits its folder's
  /// permissions.
  public static void createPrivateFile(Path file) throws IOException {
    Files.createFile(file, modeAttributes(file, "rw-------"));
  }

  /// Returns the attributes for creating a file with `mode`, or none if the file system lacks POSIX
  /// permissions.
  public static FileAttribute<?>[] modeAttributes(Path path, String mode) {
    return path.getFileSystem().supportedFileAttributeViews().contains("posix")
        ? new FileAttribute<?>[] {
          PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString(mode))
        }
        : new FileAttribute<?>[0];
  }

  /// Returns true for a folder that the current user owns and no other user can access.
  public static boolean isPrivateFolder(PosixFileAttributes attributes) throws IOException {
    return attributes.isDirectory()
        && attributes.owner().equals(currentUser())
        && PosixFilePermissions.toString(attributes.permissions()).endsWith("------");
  }
}
