package org.asaman.engine.execution.rootfs;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Collections;
import java.util.Optional;
import java.util.Set;
import org.asaman.formats.archive.DirectoryMemberValidator;
import org.asaman.formats.archive.RootfsArchiveReader;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.ExceptionTranslator;

/// The members of a root that is a folder, as a tar of it would give them; no link is followed.
final class RootfsDirectoryReader extends SimpleFileVisitor<Path> {
  private static final Set<PosixFilePermission> EXECUTABLE =
      PosixFilePermissions.fromString("--x--x--x");

  private final Path root;
  private final DirectoryMemberValidator members;

  private RootfsDirectoryReader(Path root, DirectoryMemberValidator members) {
    this.root = root;
    this.members = members;
  }

  static void read(Path root, RootfsTreeBuilder tree) throws IOException {
    DirectoryMemberValidator members = new DirectoryMemberValidator(root.toString(), RootfsArchiveReader.LIMITS, tree);
    Files.walkFileTree(root, new RootfsDirectoryReader(root, members));
  }

  @Override
  public FileVisitResult preVisitDirectory(Path folder, BasicFileAttributes attributes) {
    if (folder.equals(root)) {
      return FileVisitResult.CONTINUE;
    }
    String path = path(folder);
    members.directory(path);
    return RootfsTreeBuilder.holds(path + "/") ? FileVisitResult.CONTINUE : FileVisitResult.SKIP_SUBTREE;
  }

  @Override
  public FileVisitResult visitFile(Path file, BasicFileAttributes attributes) throws IOException {
    if (attributes.isSymbolicLink()) {
      members.symlink(path(file), text(file, Files.readSymbolicLink(file)));
    } else if (attributes.isRegularFile()) {
      boolean executable =
          !Collections.disjoint(
              Files.getPosixFilePermissions(file, LinkOption.NOFOLLOW_LINKS), EXECUTABLE);
      try (InputStream content = open(file)) {
        members.file(path(file), executable, attributes.size(), content);
      }
    }
    return FileVisitResult.CONTINUE;
  }

  private static InputStream open(Path file) {
    try {
      return Files.newInputStream(file, LinkOption.NOFOLLOW_LINKS);
    } catch (IOException e) {
      throw unreadable(file, e);
    }
  }

  @Override
  public FileVisitResult visitFileFailed(Path file, IOException failure) {
    String path = path(file);
    if (!RootfsTreeBuilder.holds(path + "/")) {
      members.directory(path); // of a folder that is not shown nothing is read
      return FileVisitResult.CONTINUE;
    }
    throw unreadable(file, failure);
  }

  private String path(Path file) {
    return text(file, root.relativize(file));
  }

  /// A name or target as text. Names that are no text would all be one name, and so a link and a
  /// folder.
  private static String text(Path file, Path name) {
    String text = name.toString();
    if (!isText(name, text)) {
      throw AsamanException.badFile(
          file, "has a name or target that is not UTF-8", "rename or remove it");
    }
    return text;
  }

  private static boolean isText(Path name, String text) {
    return ExceptionTranslator.parse(() -> Path.of(text)).equals(Optional.of(name));
  }

  private static AsamanException unreadable(Path file, IOException e) {
    return AsamanException.badFile(
        file,
        "cannot be read as part of a root",
        e,
        "let its owner make a tar of the root, and pass that with --root");
  }
}
