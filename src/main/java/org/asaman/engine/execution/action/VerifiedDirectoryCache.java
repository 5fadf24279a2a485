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

/// Caches extracted directories, and verifies each one before a run uses it.
///
/// A build may mistake a corrupt compiler for a missing one, and silently omit an extension. The
/// check therefore covers the names, contents, modes and symlink targets of all entries. A corrupt
/// directory is removed, and the caller extracts it again.
///
/// @param section the subdirectory of the cache, such as `roots`
public record VerifiedDirectoryCache(
    CacheStore store, String section, FileDigestCache digestCache) {
  /// Returns a cached directory if it is unchanged since [#put], or if its tree hash equals `name`.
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

  /// Returns a cached directory if its files and symlinks match `treeDigest` exactly. Empty
  /// subdirectories and directory modes are not checked, so this directory must not be exposed to a
  /// build directly.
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
            // These errors also indicate corruption. Others, such as too many open files, do not.
          } catch (IOException e) {
            throw store.ioError(e);
          }
          // Keep the directory if another run has replaced it meanwhile, as that run may be
          // building in it.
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

  /// Returns the cache key that marks `treeDigest` as valid content for `name`. A name can have
  /// several valid trees, because concurrent runs may compile different bytecode.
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

    private static Digest digest(SortedMap<String, MerkleDirectory.Node> nodes) {
      return Digest.of(new MerkleDirectory(nodes).toBytes());
    }

    private SortedMap<String, MerkleDirectory.Node> scanEntries(
        Path folder, UnixFileStat folderStatus) throws IOException {
      SortedMap<String, MerkleDirectory.Node> nodes = new TreeMap<>();
      if (includeDirectories && !folderStatus.hasStandardMode()) {
        addModeMarker(nodes, "", folderStatus);
      }
      try (DirectoryStream<Path> entries = Files.newDirectoryStream(folder)) {
        for (Path entry : entries) {
          String name = String.valueOf(entry.getFileName());
          UnixFileStat status = UnixFileStat.of(entry);
          if (status.isSymlink()) {
            nodes.put(
                name, new MerkleDirectory.Node.Link(Files.readSymbolicLink(entry).toString()));
          } else if (status.isDirectory()) {
            SortedMap<String, MerkleDirectory.Node> children = scanEntries(entry, status);
            if (includeDirectories || !children.isEmpty()) {
              nodes.put(name, new MerkleDirectory.Node.Folder(digest(children)));
            }
          } else {
            if (status.isRegularFile()) {
              nodes.put(
                  name,
                  new MerkleDirectory.Node.File(digestFile(entry, status), status.isExecutable()));
            }
            if (!status.isRegularFile() || !status.hasStandardMode()) {
              addModeMarker(nodes, name, status);
            }
          }
        }
      }
      return nodes;
    }

    /// Records an unusual file mode, which a [MerkleDirectory] cannot express, as an extra entry
    /// whose name no real file can have.
    private static void addModeMarker(
        Map<String, MerkleDirectory.Node> nodes, String name, UnixFileStat status) {
      nodes.put(
          name + "/mode", new MerkleDirectory.Node.Link(Integer.toOctalString(status.mode())));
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
