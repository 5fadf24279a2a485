package org.asaman.engine.execution.rootfs;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.Set;
import org.apache.commons.io.function.Uncheck;
import org.asaman.engine.execution.sandbox.ArchiveExtractor;
import org.asaman.engine.execution.sandbox.RootfsDirectory;
import org.asaman.engine.host.files.RecursiveDeleter;
import org.asaman.engine.host.files.ConfinedDirectory;
import org.asaman.formats.archive.ArchiveMemberSink;
import org.asaman.formats.digest.Digest;

/// Unpacks one layer of an image over those below it: what has its name goes, and what it marks as
/// deleted.
final class ImageLayerExtractor implements ArchiveMemberSink {
  /// `.wh.NAME` deletes NAME of the layers below.
  private static final String DELETED = ".wh.";

  /// Deletes all that the layers below have in the folder.
  private static final String ALL_DELETED = ".wh..wh..opq";

  private final RootfsDirectory root;
  private final ArchiveExtractor writer;

  /// What this layer has, with the folders above it.
  private final Set<String> own = new HashSet<>();

  /// How much was written.
  long bytes;

  ImageLayerExtractor(Path folder) {
    this.root = new RootfsDirectory(folder, Digest.ofUtf8(""));
    this.writer = new ArchiveExtractor(new ConfinedDirectory(folder));
  }

  /// Where a member belongs: a link of a layer below may stand for a folder above it, and leads to
  /// where it leads in the root.
  private String real(String path) {
    Path parent = root.at(above(path));
    return root.folder().relativize(parent.resolve(name(path))).toString();
  }

  /// Makes room for a member where it belongs, and tells where that is.
  private String room(String path, boolean directory) {
    String place = real(path);
    for (String at = place; !at.isEmpty() && own.add(at); ) {
      at = above(at);
    }
    Path there = root.folder().resolve(place);
    if (!directory || !Files.isDirectory(there, LinkOption.NOFOLLOW_LINKS)) {
      Uncheck.run(() -> RecursiveDeleter.delete(there));
    }
    return place;
  }

  private static String name(String path) {
    return path.substring(path.lastIndexOf('/') + 1);
  }

  private static String above(String path) {
    return path.substring(0, Math.max(0, path.lastIndexOf('/')));
  }

  @Override
  public void directory(String path) {
    writer.directory(room(path, /* directory= */ true));
  }

  @Override
  public void file(String path, boolean executable, InputStream content) throws IOException {
    String name = name(path);
    if (!name.startsWith(DELETED)) {
      try (OutputStream out = writer.newFile(room(path, /* directory= */ false), executable)) {
        bytes += content.transferTo(out);
      }
      return;
    }
    String deleted = name.substring(DELETED.length());
    if (name.equals(ALL_DELETED)) {
      clear(above(real(path)));
    } else if (Set.of("", ".", "..").contains(deleted)) {
      throw new IOException(path + " deletes nothing that a layer can have");
    } else {
      delete(real(path.substring(0, path.length() - name.length()) + deleted));
    }
  }

  @Override
  public void symlink(String path, String target) {
    writer.symlink(room(path, /* directory= */ false), target);
  }

  @Override
  public void hardLink(String path, String existing) {
    writer.hardLink(room(path, /* directory= */ false), real(existing));
  }

  private void delete(String path) throws IOException {
    if (!own.contains(path)) {
      RecursiveDeleter.delete(root.folder().resolve(path));
    } else if (Files.isDirectory(root.folder().resolve(path), LinkOption.NOFOLLOW_LINKS)) {
      clear(path);
    }
  }

  private void clear(String path) throws IOException {
    Path cleared = root.folder().resolve(path);
    if (Files.isDirectory(cleared, LinkOption.NOFOLLOW_LINKS)) {
      try (DirectoryStream<Path> entries = Files.newDirectoryStream(cleared)) {
        for (Path entry : entries) {
          delete(root.folder().relativize(entry).toString());
        }
      }
    }
  }
}
