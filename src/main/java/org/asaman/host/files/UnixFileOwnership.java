package org.asaman.host.files;

import java.io.IOException;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFileAttributes;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.UserPrincipal;
import java.util.List;
import java.util.Objects;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.problem.Message;
import org.asaman.formats.project.ProjectDependencyFiles;
import org.jspecify.annotations.Nullable;

/// Checks file owners and write permissions, to guard against other users of a shared machine. On a
/// file system without POSIX owners, every file counts as private to the current user.
///
/// For a symlink, the owner of the link is checked, not the owner of its target.
public final class UnixFileOwnership {
  private static final Message UNTRUSTED_FILE =
      Message.of("refusing to use a file that another user may have changed");
  private static final int STICKY_BIT = 01000;

  private UnixFileOwnership() {}

  /// Throws if another user may have planted `file`. The trusted owners are the current user, root
  /// and the owner of `userPath`.
  ///
  /// The check applies only inside shared folders with the sticky bit, such as `/tmp`. Other shared
  /// folders are exempt, because teams use them to work together. A check would not help there
  /// anyway: an attacker could replace `userPath` itself.
  ///
  /// @param file a file that asaman found by itself, such as `/tmp/asaman.toml`
  /// @param userPath the path that the user passed, such as `/tmp/requirements.txt`
  public static void requireTrusted(Path file, Path userPath) {
    Path absoluteFile = file.toAbsolutePath().normalize();
    Path absoluteUserPath = userPath.toAbsolutePath().normalize();
    try {
      for (Path path = absoluteFile;
          path != null && !absoluteUserPath.startsWith(path);
          path = path.getParent()) {
        if (isSharedStickyFolder(path.getParent())) {
          requireTrustedOwner(file, path, userPath);
        }
      }
      if (isSharedStickyFolder(absoluteFile.getParent())
          && !Files.isSymbolicLink(absoluteFile)
          && isWritableByOthers(absoluteFile)) {
        // In a shared folder such as /tmp, checking the owner is not enough. An attacker could take
        // any writable file of a trusted user, hard-link it here, and overwrite its content.
        throw AsamanException.badFile(
            file,
            UNTRUSTED_FILE
                .withCause("other users can write to it and to its directory")
                .withHints(Hint.command("if you trust its contents, run", "chmod", "go-w", file)));
      }
    } catch (IOException e) {
      throw AsamanException.unreadable(file, e);
    }
  }

  /// Like [ProjectDependencyFiles#resolveDependencyFile], but throws if another user may have
  /// planted a script's lock.
  public static Path resolveDependencyFile(Path userPath) {
    Path file = ProjectDependencyFiles.resolveDependencyFile(userPath);
    if (!file.equals(userPath)) {
      requireTrusted(file, userPath);
    }
    return file;
  }

  /// Returns the lock or requirements files that asaman found in `folder`. Throws if another user
  /// may have planted one of them.
  public static List<Path> requireAllTrusted(List<Path> files, Path folder) {
    files.forEach(file -> requireTrusted(file, folder));
    return files;
  }

  private static void requireTrustedOwner(Path file, Path path, Path userPath) throws IOException {
    if (!hasTrustedOwner(path) && !owner(path).equals(owner(userPath))) {
      String subject =
          path.equals(file.toAbsolutePath().normalize()) ? "it" : "the directory " + path;
      throw AsamanException.badFile(
          file,
          UNTRUSTED_FILE
              .withCause(
                  "%s belongs to %s, not to you or the owner of %s"
                      .formatted(
                          subject,
                          owner(path).getName(),
                          userPath.toString().isEmpty() ? "this directory" : userPath))
              .withHints(Hint.of("if you trust the file, copy it into a directory that you own")));
    }
  }

  /// Returns true if other users can add files to the folder but cannot replace existing ones, as
  /// in `/tmp`.
  private static boolean isSharedStickyFolder(@Nullable Path folder) throws IOException {
    return folder != null
        && isWritableByOthers(folder)
        && ((int) Files.getAttribute(folder, "unix:mode") & STICKY_BIT) != 0;
  }

  public static boolean isOwnedByCurrentUser(Path path) throws IOException {
    return !supportsOwners(path) || owner(path).equals(FilePermissions.currentUser());
  }

  /// Returns true if the current user or root owns the path. Inside a user namespace, root's UID
  /// may not be 0, so the owner of `/` is taken to be root.
  public static boolean hasTrustedOwner(Path path) throws IOException {
    return isOwnedByCurrentUser(path)
        || owner(path).equals(owner(Objects.requireNonNull(path.toAbsolutePath().getRoot())));
  }

  /// Returns true if users other than the owner have write permission. Group permission does not
  /// count for the owner's personal group, as in `alice:alice`.
  public static boolean isWritableByOthers(Path path) throws IOException {
    if (!supportsOwners(path)) {
      return false;
    }
    PosixFileAttributes attributes = Files.readAttributes(path, PosixFileAttributes.class);
    return attributes.permissions().contains(PosixFilePermission.OTHERS_WRITE)
        || (attributes.permissions().contains(PosixFilePermission.GROUP_WRITE)
            && !attributes.group().getName().equals(attributes.owner().getName()));
  }

  /// Returns true if another user can rename or replace entries of the folder.
  public static boolean canOthersReplaceEntries(Path folder) throws IOException {
    return !hasTrustedOwner(folder)
        || (isWritableByOthers(folder) && !isSharedStickyFolder(folder));
  }

  private static boolean supportsOwners(Path path) {
    return path.getFileSystem().equals(FileSystems.getDefault())
        && path.getFileSystem().supportedFileAttributeViews().contains("posix");
  }

  private static UserPrincipal owner(Path path) throws IOException {
    return Files.getOwner(path, LinkOption.NOFOLLOW_LINKS);
  }
}
