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
import org.asaman.engine.host.cache.FileDigestCache;
import org.asaman.engine.host.files.FileStatus;
import org.asaman.engine.host.cache.CacheStore;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.problem.ExceptionTranslator;

/// Keeps unpacked folders in the store, and checks each before a run uses it.
///
/// A build may take a broken compiler for a missing one, and leave out an extension without an
/// error. So the check covers the names, contents, modes and links of all entries. A damaged folder
/// is removed, and the caller unpacks it again.
///
/// @param part the part of the store, such as `roots`
public record VerifiedDirectoryCache(CacheStore store, String part, FileDigestCache digests) {
  /// Returns a folder if it is as [#keep] left it, or if its name is the hash of its tree.
  public Optional<Path> find(String name) {
    Optional<Path> folder =
        find(
            name,
            /* withFolders= */ true,
            tree -> tree.hash().equals(name) || store.findValue(sealKey(name, tree)).isPresent());
    digests.save();
    return folder;
  }

  /// Returns a folder if it has exactly the files and links of a tree. Empty subfolders and the
  /// modes of subfolders do not count, so no build may see this folder itself.
  public Optional<Path> findFiles(String name, Digest tree) {
    return find(name, /* withFolders= */ false, tree::equals);
  }

  private Optional<Path> find(String name, boolean withFolders, Predicate<Digest> isExpected) {
    return store
        .findFolder(part, name)
        .filter(folder -> {
          Optional<Long> inode = inode(folder);
          try {
            if (isExpected.test(new Scan(digests, Map.of(), withFolders).digest(folder))) {
              return true;
            }
          } catch (NoSuchFileException | NotDirectoryException | AccessDeniedException _) {
            // This is damage too. Other errors, such as too many open files, say nothing of the
            // folder.
          } catch (IOException e) {
            throw store.ioError(e);
          }
          // Another run may have replaced the folder meanwhile, and be building in the new one.
          if (inode.equals(inode(folder))) {
            store.removeFolder(folder);
          }
          return false;
        });
  }

  /// Moves a new folder into the store, unless an intact one is there. Returns the one to use.
  ///
  /// @param contents the digests that the caller knows; other files are hashed
  public Path keep(Path folder, String name, Map<Path, Digest> contents) throws IOException {
    store.putValue(
        sealKey(name, new Scan(digests, contents, /* withFolders= */ true).digest(folder)), "");
    Optional<Path> existing = find(name);
    return existing.isPresent() ? existing.get() : store.commitFolder(folder, part, name);
  }

  /// The tree is part of the key, because concurrent runs may compile different bytecode.
  private Digest sealKey(String name, Digest tree) {
    return Digest.ofLines("folder seal 1", part, name, tree.toString());
  }

  private static Optional<Long> inode(Path folder) {
    return ExceptionTranslator.tryRead(() -> FileStatus.of(folder).inode());
  }

  /// Computes the digest of a folder on disk, as [MerkleTreeBuilder] would.
  private record Scan(FileDigestCache digests, Map<Path, Digest> contents, boolean withFolders) {
    Digest digest(Path folder) throws IOException {
      return digest(nodes(folder, FileStatus.of(folder)));
    }

    private static Digest digest(SortedMap<String, MerkleDirectory.Node> nodes) {
      return Digest.of(new MerkleDirectory(nodes).toBytes());
    }

    private SortedMap<String, MerkleDirectory.Node> nodes(Path folder, FileStatus folderStatus)
        throws IOException {
      SortedMap<String, MerkleDirectory.Node> nodes = new TreeMap<>();
      if (withFolders && !folderStatus.hasStandardMode()) {
        addMode(nodes, "", folderStatus);
      }
      try (DirectoryStream<Path> entries = Files.newDirectoryStream(folder)) {
        for (Path entry : entries) {
          String name = String.valueOf(entry.getFileName());
          FileStatus status = FileStatus.of(entry);
          if (status.isSymlink()) {
            nodes.put(name, new MerkleDirectory.Node.Link(Files.readSymbolicLink(entry).toString()));
          } else if (status.isDirectory()) {
            SortedMap<String, MerkleDirectory.Node> children = nodes(entry, status);
            if (withFolders || !children.isEmpty()) {
              nodes.put(name, new MerkleDirectory.Node.Folder(digest(children)));
            }
          } else {
            if (status.isRegularFile()) {
              nodes.put(
                  name, new MerkleDirectory.Node.File(content(entry, status), status.isExecutable()));
            }
            if (!status.isRegularFile() || !status.hasStandardMode()) {
              addMode(nodes, name, status);
            }
          }
        }
      }
      return nodes;
    }

    /// A [MerkleDirectory] cannot express an unusual mode, so that gets a name which no file can have.
    private static void addMode(Map<String, MerkleDirectory.Node> nodes, String name, FileStatus status) {
      nodes.put(name + "/mode", new MerkleDirectory.Node.Link(Integer.toOctalString(status.mode())));
    }

    private Digest content(Path file, FileStatus status) throws IOException {
      Digest content = contents.get(file);
      if (content == null) {
        return digests.digest(file, status);
      }
      digests.put(status, content);
      return content;
    }
  }
}
