package org.asaman.host.files;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.nio.file.LinkOption.NOFOLLOW_LINKS;
import static java.nio.file.StandardOpenOption.CREATE_NEW;
import static java.nio.file.StandardOpenOption.WRITE;

import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.channels.Channels;
import java.nio.file.DirectoryStream;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.SecureDirectoryStream;
import java.nio.file.attribute.PosixFileAttributeView;
import java.nio.file.attribute.PosixFileAttributes;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import java.util.regex.Pattern;
import org.asaman.formats.problem.ExceptionTranslator;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.snapshot.FileAccessTracker;

/// Writes files atomically, by writing a temporary file and renaming it to the target. An existing
/// file or symlink at the target is never opened.
///
/// On file systems with [SecureDirectoryStream], this is safe even if other users can write to the
/// target's folder. The temporary file is kept in a private subfolder. Folders are accessed through
/// open handles, so replacing one with a symlink cannot redirect the write.
public final class AtomicFile {
  public static final String TEMP_PREFIX = ".asaman-";

  private static final Pattern TEMP_NAME_PATTERN =
      Pattern.compile(
          Pattern.quote(TEMP_PREFIX) + "\\p{XDigit}{8}(-\\p{XDigit}{4}){3}-\\p{XDigit}{12}");

  private AtomicFile() {}

  /// Returns true if the file is named exactly like this class's temporary files: `.asaman-UUID`.
  public static boolean isTemporary(Path file) {
    return TEMP_NAME_PATTERN.matcher(String.valueOf(file.getFileName())).matches();
  }

  public interface ContentWriter {
    void writeTo(OutputStream out) throws IOException;
  }

  /// Creates or replaces `target`. The umask determines the new file's permissions.
  public static void write(Path target, ContentWriter writer) throws IOException {
    write(target, writer, (_, _) -> {});
  }

  /// Creates or replaces `target` with permissions `rw-r--r--`, regardless of the umask.
  public static void writeWorldReadable(Path target, ContentWriter writer) throws IOException {
    write(
        target,
        writer,
        (_, newFile) -> newFile.setPermissions(PosixFilePermissions.fromString("rw-r--r--")));
  }

  /// Writes a file that the user maintains, such as a configuration file, and preserves its
  /// permissions. If `target` is a symlink, the file that it points to is replaced and the symlink
  /// stays.
  public static void writeFollowingSymlink(Path target, String text) {
    ContentWriter writer = out -> out.write(text.getBytes(UTF_8));
    ExceptionTranslator.write(
        target,
        Hint.of("check the permissions of its directory"),
        () -> {
          if (Files.exists(target)) {
            replace(target.toRealPath(), writer);
          } else {
            write(target, writer);
          }
        });
  }

  /// Replaces the content of an existing file, preserving its permissions and, if possible, its
  /// owner.
  public static void replace(Path target, ContentWriter writer) throws IOException {
    write(target, writer, AtomicFile::copyOwnerAndPermissions);
  }

  /// Sets the new file's attributes just before it replaces the old file.
  private interface AttributeSetter {
    void apply(PosixFileAttributeView oldFile, PosixFileAttributeView newFile) throws IOException;
  }

  private static void write(Path target, ContentWriter writer, AttributeSetter attributeSetter)
      throws IOException {
    Path absoluteTarget = target.toAbsolutePath();
    Path tempPath = absoluteTarget.resolveSibling(TEMP_PREFIX + UUID.randomUUID());
    try (DirectoryStream<Path> parentStream =
        Files.newDirectoryStream(Objects.requireNonNull(absoluteTarget.getParent()))) {
      if (parentStream instanceof SecureDirectoryStream<Path> folder) {
        Path name = Objects.requireNonNull(absoluteTarget.getFileName());
        writeSecurely(
            folder, name, FilePermissions.createPrivateFolder(tempPath), writer, attributeSetter);
      } else {
        writeByPath(tempPath, absoluteTarget, writer);
      }
    }
    FileAccessTracker.forget(absoluteTarget);
  }

  private static void writeByPath(Path tempPath, Path target, ContentWriter writer)
      throws IOException {
    try {
      // `BufferedOutputStream` is needed under Wine. With a plain file stream, `transferTo` uses a
      // system call that Wine lacks.
      try (OutputStream out =
          new BufferedOutputStream(Files.newOutputStream(tempPath, CREATE_NEW, WRITE))) {
        writer.writeTo(out);
      }
      WindowsFileOperationRetrier.move(tempPath, target);
    } finally {
      Files.deleteIfExists(tempPath);
    }
  }

  private static void writeSecurely(
      SecureDirectoryStream<Path> folder,
      Path name,
      Path tempFolderPath,
      ContentWriter writer,
      AttributeSetter attributeSetter)
      throws IOException {
    Path tempName = Objects.requireNonNull(tempFolderPath.getFileName());
    try (SecureDirectoryStream<Path> tempFolder =
        folder.newDirectoryStream(tempName, NOFOLLOW_LINKS)) {
      try {
        try (OutputStream out =
            Channels.newOutputStream(
                tempFolder.newByteChannel(tempName, Set.of(CREATE_NEW, WRITE)))) {
          writer.writeTo(out);
        }
        // Run chmod and chown only if the temporary folder is private to the current user.
        // Otherwise an attacker could swap the temporary file for a link to another file. On a file
        // system without permissions, no folder counts as private.
        if (FilePermissions.isPrivateFolder(
            tempFolder.getFileAttributeView(PosixFileAttributeView.class).readAttributes())) {
          attributeSetter.apply(attributeView(folder, name), attributeView(tempFolder, tempName));
        }
        tempFolder.move(tempName, folder, name);
      } finally {
        // Clean up after a failed write. After a successful rename the temporary file is gone, so
        // ignore errors.
        ExceptionTranslator.runQuietly(() -> tempFolder.deleteFile(tempName));
      }
    } finally {
      // Delete the temporary folder only if it is empty. An attacker could have moved a folder with
      // valuable files into its place.
      ExceptionTranslator.runQuietly(() -> folder.deleteDirectory(tempName));
    }
  }

  private static PosixFileAttributeView attributeView(
      SecureDirectoryStream<Path> folder, Path name) {
    return folder.getFileAttributeView(name, PosixFileAttributeView.class, NOFOLLOW_LINKS);
  }

  private static void copyOwnerAndPermissions(
      PosixFileAttributeView source, PosixFileAttributeView target) throws IOException {
    PosixFileAttributes attributes = source.readAttributes();
    if (!attributes.isRegularFile()) {
      throw new FileSystemException(null, null, "the path is no longer a regular file");
    }
    try {
      target.setGroup(attributes.group());
      target.setOwner(attributes.owner());
    } catch (FileSystemException _) {
      // Keeping the original owner is best effort, because only root may change a file's owner.
    }
    target.setPermissions(attributes.permissions());
  }
}
