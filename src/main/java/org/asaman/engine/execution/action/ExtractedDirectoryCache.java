package org.asaman.engine.execution.action;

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
import org.asaman.engine.host.cache.CacheStore;
import org.asaman.engine.host.cache.FileDigestCache;
import org.asaman.engine.host.files.UnixFileStat;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.problem.ExceptionTranslator;

/// Caches extracted directories, such as toolchains, and checks them for corruption before use.
///
/// The check matters because a build may treat a corrupt compiler as missing, and silently omit a C
/// extension. It covers file names, contents, modes and symlink targets. A corrupt directory is
/// deleted, so that the caller extracts it again.
///
/// @param section the subdirectory of the cache, such as `roots`
public record ExtractedDirectoryCache(
    CacheStore store, String section, FileDigestCache digestCache) {
  /// Returns the cached directory with this name, or empty if it is missing or corrupt.
  ///
  /// To detect corruption, its content is hashed. The hash must match either the one that [#put]
  /// saved or the directory's name, since some directories are named after their hash.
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

  /// Returns the cached directory `name` if its files and symlinks match `treeDigest`.
  ///
  /// Do not mount the result into a sandbox. Empty subdirectories and directory modes are not
  /// checked, and they could affect a build.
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
            // A missing or inaccessible entry means that the directory is corrupt. Other I/O
            // errors, such as too many open files, do not.
          } catch (IOException e) {
            throw store.ioError(e);
          }
          // Delete the corrupt directory only if its inode is unchanged. Otherwise another process
          // has already replaced it, and may be using the new one.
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

  /// Returns the cache key that records `treeDigest` as a valid hash for the directory `name`.
  /// Several hashes can be valid, because concurrent runs may generate different `.pyc` files.
  private Digest integrityKey(String name, Digest treeDigest) {
    return Digest.ofLines("folder seal 1", section, name, treeDigest.toString());
  }

  private static Optional<Long> inode(Path folder) {
    return ExceptionTranslator.tryRead(() -> UnixFileStat.of(folder).inode());
  }

  /// Computes the digest of a folder on disk, as [MerkleTreeBuilder] would.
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

    /// Includes a file's permissions in the hash of its directory. Merkle tree nodes have no field
    /// for the full Unix mode, so it is stored in a fake entry named `NAME/mode`. No real file name
    /// contains a slash.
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
