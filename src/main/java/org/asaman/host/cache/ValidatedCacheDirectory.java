package org.asaman.host.cache;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.problem.Message;
import org.asaman.formats.project.DirectoryLister;
import org.asaman.host.files.AtomicFile;
import org.asaman.host.files.FilePermissions;
import org.asaman.host.files.UnixFileOwnership;

/// A cache directory that has passed two safety checks.
///
/// It contains asaman's `CACHEDIR.TAG`, so it really is an asaman cache. Only the current user can
/// write to it, so other users cannot forge build results.
///
/// @param root the cache directory, with symlinks resolved
/// @param unsafeAncestor a parent folder to warn about, because other users can modify it. asaman
///   looks for such a folder only when it creates the cache
record ValidatedCacheDirectory(Path root, Optional<Path> unsafeAncestor) {
  /// The standard marker that tells backup tools to skip a directory. See
  /// <https://bford.info/cachedir/>.
  private static final String TAG_FILE_NAME = "CACHEDIR.TAG";

  private static final String TAG_CONTENT =
      """
      Signature: 8a477f597d28d172789f06886806bc55
      # This folder is a store of asaman. Delete it as a whole, when no asaman runs.
      """;

  private static final Set<String> IGNORED_NAMES = Set.of("lost+found", ".gitkeep");

  private static final List<String> SECTIONS =
      List.of(
          "ac",
          "cas",
          FailedBuildCache.FOLDER,
          "git",
          "logs",
          "roots",
          DiskCacheStore.BACKUP_FOLDER,
          "tmp",
          "trees",
          "uv");

  /// Validates an existing cache directory, or initializes a missing or empty one. Throws for any
  /// other folder.
  static ValidatedCacheDirectory open(Path requestedPath) throws IOException {
    Hint hint = Hint.of("choose a new directory with `--cache-dir` or `XDG_CACHE_HOME`");
    require(
        !Files.isSymbolicLink(requestedPath) || UnixFileOwnership.hasTrustedOwner(requestedPath),
        requestedPath,
        "it is another user's symlink",
        hint);
    Path root = FilePermissions.createPrivateFolders(requestedPath).toRealPath();
    require(
        UnixFileOwnership.isOwnedByCurrentUser(root),
        requestedPath,
        "it belongs to another user",
        hint);
    boolean isNew = isEmpty(root);
    if (isNew) {
      FilePermissions.set(root, FilePermissions.OWNER_ONLY);
    }
    // Check again that the folder is empty. Another user could have added files before its
    // permissions were restricted.
    if (isNew && isEmpty(root)) {
      AtomicFile.write(
          root.resolve(TAG_FILE_NAME),
          out -> out.write(TAG_CONTENT.getBytes(StandardCharsets.UTF_8)));
    }
    require(hasTagFile(root), requestedPath, "it is not empty, and asaman did not create it", hint);
    require(
        !UnixFileOwnership.isWritableByOthers(root),
        requestedPath,
        "other users can write to it",
        hint,
        Hint.command("or, if you trust those users, run", "chmod", "go-w", root));
    FilePermissions.set(root, FilePermissions.OWNER_ONLY);
    for (String section : SECTIONS) {
      Path folder = FilePermissions.createPrivateFolders(root.resolve(section));
      require(
          Files.isDirectory(folder, LinkOption.NOFOLLOW_LINKS),
          requestedPath,
          "its subdirectory '" + section + "' is a symlink",
          hint);
    }
    return new ValidatedCacheDirectory(root, isNew ? findUnsafeAncestor(root) : Optional.empty());
  }

  /// Returns true if the folder is empty, ignoring `lost+found`, `.gitkeep` and the temporary files
  /// of concurrent runs.
  private static boolean isEmpty(Path root) throws IOException {
    return DirectoryLister.listUntracked(root).stream()
        .map(entry -> String.valueOf(entry.getFileName()))
        .allMatch(name -> name.startsWith(AtomicFile.TEMP_PREFIX) || IGNORED_NAMES.contains(name));
  }

  private static boolean hasTagFile(Path root) throws IOException {
    Path tagFile = root.resolve(TAG_FILE_NAME);
    return Files.isRegularFile(tagFile) && Files.readString(tagFile).equals(TAG_CONTENT);
  }

  private static Optional<Path> findUnsafeAncestor(Path root) throws IOException {
    for (Path ancestor = root.getParent(); ancestor != null; ancestor = ancestor.getParent()) {
      if (UnixFileOwnership.canOthersReplaceEntries(ancestor)) {
        return Optional.of(ancestor);
      }
    }
    return Optional.empty();
  }

  private static void require(boolean condition, Path requestedPath, String reason, Hint... hints) {
    if (!condition) {
      throw AsamanException.badFile(
          requestedPath,
          Message.of("this directory cannot be used as the cache", hints).withCause(reason));
    }
  }
}
