package org.asaman.build.execution.rootfs;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.Set;
import org.apache.commons.io.function.Uncheck;
import org.asaman.build.execution.sandbox.ArchiveExtractor;
import org.asaman.build.execution.sandbox.RootfsDirectory;
import org.asaman.formats.archive.ArchiveMemberPaths;
import org.asaman.formats.archive.ArchiveMemberSink;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.project.DirectoryLister;
import org.asaman.host.files.ExtractionDirectory;
import org.asaman.host.files.RecursiveDeleter;

/// Extracts one layer of a container image over the lower layers. Regular entries replace existing
/// files. A whiteout entry, named `.wh.NAME`, deletes the file `NAME`.
final class ImageLayerExtractor implements ArchiveMemberSink {
  private static final String WHITEOUT_PREFIX = ".wh.";

  /// A file with this name in an image layer clears its folder of all content from lower layers.
  private static final String OPAQUE_WHITEOUT = ".wh..wh..opq";

  private final RootfsDirectory rootfs;
  private final ArchiveExtractor extractor;

  /// The paths written by this image layer, including their parent folders. The layer's deletion
  /// markers ("whiteouts") apply only to earlier layers, and must leave these paths alone.
  private final Set<String> layerPaths = new HashSet<>();

  long bytesWritten;

  ImageLayerExtractor(Path folder) {
    this.rootfs = new RootfsDirectory(folder, Digest.ofUtf8(""));
    this.extractor = new ArchiveExtractor(new ExtractionDirectory(folder));
  }

  /// Resolves an entry's parent folders within the rootfs, since a lower layer may have made them
  /// symlinks. For example, `lib/a` becomes `usr/lib/a` if `lib` links to `usr/lib`.
  private String resolveParentSymlinks(String path) {
    Path parent = rootfs.resolve(ArchiveMemberPaths.parent(path));
    return rootfs.folder().relativize(parent.resolve(ArchiveMemberPaths.fileName(path))).toString();
  }

  /// Makes room for a tar entry by deleting whatever is at its path. An existing directory is kept
  /// if the entry is also a directory. Returns the destination, relative to the rootfs.
  private String prepareDestination(String path, boolean directory) {
    String resolvedPath = resolveParentSymlinks(path);
    for (String ancestor = resolvedPath; !ancestor.isEmpty() && layerPaths.add(ancestor); ) {
      ancestor = ArchiveMemberPaths.parent(ancestor);
    }
    Path destination = rootfs.folder().resolve(resolvedPath);
    if (!directory || !Files.isDirectory(destination, LinkOption.NOFOLLOW_LINKS)) {
      Uncheck.run(() -> RecursiveDeleter.delete(destination));
    }
    return resolvedPath;
  }

  @Override
  public void directory(String path) {
    extractor.directory(prepareDestination(path, /* directory= */ true));
  }

  @Override
  public void file(String path, boolean executable, InputStream content) throws IOException {
    String name = ArchiveMemberPaths.fileName(path);
    if (!name.startsWith(WHITEOUT_PREFIX)) {
      try (OutputStream out =
          extractor.createFile(prepareDestination(path, /* directory= */ false), executable)) {
        bytesWritten += content.transferTo(out);
      }
      return;
    }
    String deletedName = name.substring(WHITEOUT_PREFIX.length());
    if (name.equals(OPAQUE_WHITEOUT)) {
      applyOpaqueWhiteout(ArchiveMemberPaths.parent(resolveParentSymlinks(path)));
    } else if (Set.of("", ".", "..").contains(deletedName)) {
      throw new IOException("an image layer has an invalid deletion marker (whiteout): " + path);
    } else {
      applyWhiteout(
          resolveParentSymlinks(path.substring(0, path.length() - name.length()) + deletedName));
    }
  }

  @Override
  public void symlink(String path, String target) {
    extractor.symlink(prepareDestination(path, /* directory= */ false), target);
  }

  @Override
  public void hardLink(String path, String target) {
    extractor.hardLink(
        prepareDestination(path, /* directory= */ false), resolveParentSymlinks(target));
  }

  private void applyWhiteout(String path) throws IOException {
    if (!layerPaths.contains(path)) {
      RecursiveDeleter.delete(rootfs.folder().resolve(path));
    } else if (Files.isDirectory(rootfs.folder().resolve(path), LinkOption.NOFOLLOW_LINKS)) {
      applyOpaqueWhiteout(path);
    }
  }

  private void applyOpaqueWhiteout(String path) throws IOException {
    Path folder = rootfs.folder().resolve(path);
    if (Files.isDirectory(folder, LinkOption.NOFOLLOW_LINKS)) {
      for (Path entry : DirectoryLister.listUntracked(folder)) {
        applyWhiteout(rootfs.folder().relativize(entry).toString());
      }
    }
  }
}
