package org.asaman.build.execution.rootfs;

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
import org.asaman.formats.archive.RootfsArchiveReader;
import org.asaman.formats.archive.RootfsEntryValidator;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.ExceptionTranslator;
import org.asaman.formats.problem.Hint;

/// Walks a root file system folder, and passes each file, folder and symlink to a
/// [RootfsMerkleTreeBuilder]. Does not follow symlinks.
final class RootfsDirectoryReader extends SimpleFileVisitor<Path> {
  private static final Set<PosixFilePermission> EXECUTE_PERMISSIONS =
      PosixFilePermissions.fromString("--x--x--x");

  private final Path root;
  private final RootfsEntryValidator validator;

  private RootfsDirectoryReader(Path root, RootfsEntryValidator validator) {
    this.root = root;
    this.validator = validator;
  }

  static void read(Path root, RootfsMerkleTreeBuilder tree) throws IOException {
    RootfsEntryValidator validator =
        new RootfsEntryValidator(root.toString(), RootfsArchiveReader.LIMITS, tree);
    Files.walkFileTree(root, new RootfsDirectoryReader(root, validator));
  }

  @Override
  public FileVisitResult preVisitDirectory(Path folder, BasicFileAttributes attributes) {
    if (folder.equals(root)) {
      return FileVisitResult.CONTINUE;
    }
    String path = relativePath(folder);
    validator.directory(path);
    return RootfsMerkleTreeBuilder.isIncluded(path + "/")
        ? FileVisitResult.CONTINUE
        : FileVisitResult.SKIP_SUBTREE;
  }

  @Override
  public FileVisitResult visitFile(Path file, BasicFileAttributes attributes) throws IOException {
    if (attributes.isSymbolicLink()) {
      validator.symlink(relativePath(file), requireUtf8(file, Files.readSymbolicLink(file)));
    } else if (attributes.isRegularFile()) {
      boolean executable =
          !Collections.disjoint(
              Files.getPosixFilePermissions(file, LinkOption.NOFOLLOW_LINKS), EXECUTE_PERMISSIONS);
      try (InputStream content = open(file)) {
        validator.file(relativePath(file), executable, attributes.size(), content);
      }
    }
    return FileVisitResult.CONTINUE;
  }

  private static InputStream open(Path file) {
    try {
      return Files.newInputStream(file, LinkOption.NOFOLLOW_LINKS);
    } catch (IOException e) {
      throw readError(file, e);
    }
  }

  @Override
  public FileVisitResult visitFileFailed(Path file, IOException failure) {
    String path = relativePath(file);
    if (!RootfsMerkleTreeBuilder.isIncluded(path + "/")) {
      // The contents of folders such as /root are never copied, so a read error there is harmless.
      validator.directory(path);
      return FileVisitResult.CONTINUE;
    }
    throw readError(file, failure);
  }

  private String relativePath(Path file) {
    return requireUtf8(file, root.relativize(file));
  }

  /// Returns a file name or symlink target as a string, and throws if it is not UTF-8.
  ///
  /// With invalid UTF-8, the names of a folder and a symlink could decode to the same string. Files
  /// meant for the folder would then be written through the symlink.
  private static String requireUtf8(Path file, Path name) {
    String text = name.toString();
    if (!decodesLosslessly(name, text)) {
      throw AsamanException.badFile(
          file,
          "the file name or symlink target is not UTF-8",
          Hint.of("rename or remove it, since it is part of the `--root` directory"));
    }
    return text;
  }

  private static boolean decodesLosslessly(Path name, String text) {
    return ExceptionTranslator.tryParse(() -> Path.of(text)).equals(Optional.of(name));
  }

  private static AsamanException readError(Path file, IOException e) {
    return AsamanException.badFile(
        file,
        "failed to read this part of the `--root` directory",
        e,
        Hint.of("ask the directory's owner for a tar archive of it, and pass that with `--root`"));
  }
}
