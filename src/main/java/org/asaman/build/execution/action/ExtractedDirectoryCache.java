package org.asaman.build.execution.action;

import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.NotDirectoryException;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.problem.ExceptionTranslator;
import org.asaman.formats.snapshot.UnixFileStat;
import org.asaman.host.cache.DiskCacheStore;
import org.asaman.host.cache.FileDigestCache;

/// Caches extracted directories, such as compiler installations.
///
/// Before a directory is used, its file names, contents, modes and symlinks are verified. A corrupt
/// directory is deleted, and the caller must extract it again. Without this check, a broken
/// compiler could make a build silently skip an optional C extension.
///
/// @param section the name of the cache subdirectory to use
public record ExtractedDirectoryCache(
    DiskCacheStore store, String section, FileDigestCache digestCache) {
  /// Returns the cached directory with this name, or empty if it is missing or corrupt.
  ///
  /// To detect corruption, this method hashes the directory's content. The hash must equal either
  /// the directory's name or the hash that [#put] saved.
  public Optional<Path> find(String name) {
    Optional<Path> folder =
        find(
            name,
            /* includeDirectories= */ true,
            treeDigest ->
                treeDigest.hash().equals(name)
                    || store.findValue(integrityKey(name, treeDigest)).isPresent());
    digestCache.save();
    return folder;
  }

  /// Returns the cached directory with this name, if its files and symlinks match `treeDigest`.
  ///
  /// This check misses extra empty subdirectories and changed directory permissions. Both could
  /// affect a build, so do not mount the returned directory into a sandbox.
  public Optional<Path> findWithExactFiles(String name, Digest treeDigest) {
    return find(name, /* includeDirectories= */ false, treeDigest::equals);
  }

  private Optional<Path> find(
      String name, boolean includeDirectories, Predicate<Digest> isExpected) {
    return store
        .findFolder(section, name)
        .filter(folder -> {
          Optional<Long> inode = inode(folder);
          try {
            if (isExpected.test(
                new TreeHasher(digestCache, Map.of(), includeDirectories).digest(folder))) {
              return true;
            }
          } catch (NoSuchFileException | NotDirectoryException | AccessDeniedException _) {
            // A file is missing or inaccessible, so the cached directory is corrupt and is deleted
            // below. Other I/O errors, such as "too many open files", are no reason to delete it.
          } catch (IOException e) {
            throw store.ioError(e);
          }
          // Delete the corrupt directory, unless another process has just replaced it with a fresh
          // copy. A fresh copy has a different inode, and may be in use.
          if (inode.equals(inode(folder))) {
            store.removeFolder(folder);
          }
          return false;
        });
  }

  /// Moves a new directory into the cache, unless an intact copy is already there, and returns the
  /// cached path.
  ///
  /// @param knownDigests the digests of files that need not be hashed again
  public Path put(Path folder, String name, Map<Path, Digest> knownDigests) throws IOException {
    store.putValue(
        integrityKey(
            name,
            new TreeHasher(digestCache, knownDigests, /* includeDirectories= */ true)
                .digest(folder)),
        "");
    Optional<Path> cachedFolder = find(name);
    return cachedFolder.isPresent()
        ? cachedFolder.get()
        : store.commitFolder(folder, section, name);
  }

  /// Returns the key of a marker entry in the cache. If the marker exists, `treeDigest` is a valid
  /// checksum for the named directory.
  ///
  /// A directory can have several valid checksums, because concurrent runs may generate different
  /// `.pyc` files.
  private Digest integrityKey(String name, Digest treeDigest) {
    return Digest.ofLines("folder seal 1", section, name, treeDigest.toString());
  }

  private static Optional<Long> inode(Path folder) {
    return ExceptionTranslator.tryRead(() -> UnixFileStat.of(folder).inode());
  }

  /// Computes the Merkle tree digest of a folder on disk.
  private record TreeHasher(
      FileDigestCache digestCache, Map<Path, Digest> knownDigests, boolean includeDirectories) {
    Digest digest(Path folder) throws IOException {
      return digest(scanEntries(folder, UnixFileStat.of(folder)));
    }

    private static Digest digest(SortedMap<String, MerkleTreeDirectory.Node> nodes) {
      return Digest.of(new MerkleTreeDirectory(nodes).toBytes());
    }

    private SortedMap<String, MerkleTreeDirectory.Node> scanEntries(
        Path folder, UnixFileStat folderStatus) throws IOException {
      SortedMap<String, MerkleTreeDirectory.Node> nodes = new TreeMap<>();
      if (includeDirectories && !folderStatus.hasStandardMode()) {
        addModeMarker(nodes, "", folderStatus);
      }
      try (DirectoryStream<Path> entries = Files.newDirectoryStream(folder)) {
        for (Path entry : entries) {
          String name = String.valueOf(entry.getFileName());
          UnixFileStat status = UnixFileStat.of(entry);
          if (status.isSymlink()) {
            nodes.put(
                name, new MerkleTreeDirectory.Node.Link(Files.readSymbolicLink(entry).toString()));
          } else if (status.isDirectory()) {
            SortedMap<String, MerkleTreeDirectory.Node> children = scanEntries(entry, status);
            if (includeDirectories || !children.isEmpty()) {
              nodes.put(name, new MerkleTreeDirectory.Node.Folder(digest(children)));
            }
          } else {
            if (status.isRegularFile()) {
              nodes.put(
                  name,
                  new MerkleTreeDirectory.Node.File(
                      digestFile(entry, status), status.isExecutable()));
            }
            if (!status.isRegularFile() || !status.hasStandardMode()) {
              addModeMarker(nodes, name, status);
            }
          }
        }
      }
      return nodes;
    }

    /// Makes a directory's hash depend on a file's permissions, by adding a fake entry named
    /// `NAME/mode`. Normal entries store only the executable bit. The slash prevents a clash with a
    /// real file name.
    private static void addModeMarker(
        Map<String, MerkleTreeDirectory.Node> nodes, String name, UnixFileStat status) {
      nodes.put(
          name + "/mode", new MerkleTreeDirectory.Node.Link(Integer.toOctalString(status.mode())));
    }

    private Digest digestFile(Path file, UnixFileStat status) throws IOException {
      Digest content = knownDigests.get(file);
      if (content == null) {
        return digestCache.digest(file, status);
      }
      digestCache.put(status, content);
      return content;
    }
  }
}
