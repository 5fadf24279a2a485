package org.asaman.engine.host.files;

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

/// A file that is written as a whole or not at all: beside its place, then renamed.
///
/// So the file is always the writer's own, whoever else may write in its folder: what was there is
/// neither opened nor followed. Until it is whole it lies in a folder that nobody else can look
/// into. Both folders are opened once, and what others put in their places is not looked at.
public final class AtomicFile {
  /// The prefix of temporary files.
  public static final String TEMPORARY = ".asaman-";

  private static final Pattern TEMPORARY_NAME =
      Pattern.compile(
          Pattern.quote(TEMPORARY) + "\\p{XDigit}{8}(-\\p{XDigit}{4}){3}-\\p{XDigit}{12}");

  private AtomicFile() {}

  /// Whether a name has the exact form of this class's temporary files.
  public static boolean isTemporary(Path file) {
    return TEMPORARY_NAME.matcher(String.valueOf(file.getFileName())).matches();
  }

  public interface Content {
    void writeTo(OutputStream out) throws IOException;
  }

  /// Puts the content at a path, in place of what is there; its mode is what the umask makes of it.
  public static void write(Path target, Content content) throws IOException {
    write(target, content, (_, _) -> {});
  }

  /// The same, and lets everyone read it, whatever the umask is.
  public static void publish(Path target, Content content) throws IOException {
    write(
        target,
        content,
        (_, made) -> made.setPermissions(PosixFilePermissions.fromString("rw-r--r--")));
  }

  /// Writes a file that the user edits too. A link stays a link.
  public static void save(Path target, Content content) throws IOException {
    if (Files.exists(target)) {
      replace(target.toRealPath(), content);
    } else {
      write(target, content);
    }
  }

  /// Puts other content into a file that is there: its mode stays, and its owner where that can be.
  public static void replace(Path target, Content content) throws IOException {
    write(target, content, AtomicFile::copyModes);
  }

  /// What is done to the new file before it takes the place of what is there.
  private interface Finish {
    void apply(PosixFileAttributeView there, PosixFileAttributeView made) throws IOException;
  }

  private static void write(Path target, Content content, Finish finish) throws IOException {
    Path absolute = target.toAbsolutePath();
    Path made = absolute.resolveSibling(TEMPORARY + UUID.randomUUID());
    try (DirectoryStream<Path> opened =
        Files.newDirectoryStream(Objects.requireNonNull(absolute.getParent()))) {
      if (opened instanceof SecureDirectoryStream<Path> folder) {
        Path name = Objects.requireNonNull(absolute.getFileName());
        write(folder, name, FilePermissions.privateFolder(made), content, finish);
      } else {
        write(made, absolute, content);
      }
    }
  }

  private static void write(Path made, Path target, Content content) throws IOException {
    try {
      // Unwrapped, Java would copy files with a call that Wine lacks.
      try (OutputStream out =
          new BufferedOutputStream(Files.newOutputStream(made, CREATE_NEW, WRITE))) {
        content.writeTo(out);
      }
      WindowsFileRetry.move(made, target);
    } finally {
      Files.deleteIfExists(made);
    }
  }

  private static void write(
      SecureDirectoryStream<Path> folder, Path name, Path closed, Content content, Finish finish)
      throws IOException {
    Path made = Objects.requireNonNull(closed.getFileName());
    try (SecureDirectoryStream<Path> own = folder.newDirectoryStream(made, NOFOLLOW_LINKS)) {
      try {
        try (OutputStream out =
            Channels.newOutputStream(own.newByteChannel(made, Set.of(CREATE_NEW, WRITE)))) {
          content.writeTo(out);
        }
        // Elsewhere somebody could exchange the file, or the file system knows no modes.
        if (FilePermissions.isPrivate(
            own.getFileAttributeView(PosixFileAttributeView.class).readAttributes())) {
          finish.apply(view(folder, name), view(own, made));
        }
        own.move(made, folder, name);
      } finally {
        // This fails if it is gone, or is not what was made here.
        ExceptionTranslator.quietly(() -> own.deleteFile(made));
      }
    } finally {
      // Never remove more than one file or empty folder: others may have put a folder full of
      // files there.
      ExceptionTranslator.quietly(() -> folder.deleteDirectory(made));
    }
  }

  private static PosixFileAttributeView view(SecureDirectoryStream<Path> folder, Path name) {
    return folder.getFileAttributeView(name, PosixFileAttributeView.class, NOFOLLOW_LINKS);
  }

  private static void copyModes(PosixFileAttributeView from, PosixFileAttributeView to)
      throws IOException {
    PosixFileAttributes wanted = from.readAttributes();
    if (!wanted.isRegularFile()) {
      throw new FileSystemException(null, null, "something else was put in its place");
    }
    try {
      to.setGroup(wanted.group());
      to.setOwner(wanted.owner());
    } catch (FileSystemException _) {
      // Only root gives files away.
    }
    to.setPermissions(wanted.permissions());
  }
}
