package org.asaman.host.sdist;

import java.util.ArrayList;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.asaman.formats.archive.ArchiveMemberPaths;
import org.asaman.host.sdist.SourceTree.Entry;

/// The '/'-separated paths of Cargo's files, relative to the source root.
///
/// Do not rename these fields: they are the JSON keys in the cache.
///
/// @param manifests the `Cargo.toml` files, except those nested inside another crate or workspace
/// @param locks the `Cargo.lock` files next to the manifests
/// @param configurations the `.cargo/config.toml` files in the source root or in a manifest's
///   folder
public record CargoFilePaths(
    List<String> manifests, List<String> locks, List<String> configurations) {
  /// Rejects null lists, so that cached JSON with a missing field counts as a cache miss. Another
  /// asaman version may have written such JSON.
  public CargoFilePaths {
    manifests = List.copyOf(manifests);
    locks = List.copyOf(locks);
    configurations = List.copyOf(configurations);
  }

  /// Finds the Cargo files in `directory`, its subfolders and its parent folders.
  public static CargoFilePaths find(SourceTree tree, String directory) {
    // Collect the folders that contain a Cargo.toml, such as "rust/", or "" for the root.
    SortedSet<String> folders = new TreeSet<>();
    for (String path : tree.entries().keySet()) {
      if (("/" + path).endsWith("/Cargo.toml") && tree.entries().get(path) instanceof Entry.File) {
        folders.add(ArchiveMemberPaths.parentDirectory(path));
      }
    }
    String projectPrefix = directory.isEmpty() ? "" : directory + "/";
    folders.removeIf(
        folder -> !folder.startsWith(projectPrefix) && !projectPrefix.startsWith(folder));
    if (folders.isEmpty()) {
      return new CargoFilePaths(List.of(), List.of(), List.of());
    }
    List<String> outermostFolders = new ArrayList<>();
    // Skip nested folders. They sort directly after their parent, so comparing with the last kept
    // folder is enough.
    for (String folder : folders) {
      if (outermostFolders.isEmpty() || !folder.startsWith(outermostFolders.getLast())) {
        outermostFolders.add(folder);
      }
    }
    return new CargoFilePaths(
        outermostFolders.stream().map(folder -> folder + "Cargo.toml").toList(),
        existingFiles(tree, outermostFolders.stream().map(folder -> folder + "Cargo.lock")),
        Stream.concat(Stream.of(""), outermostFolders.stream())
            .distinct()
            .map(folder -> Stream.of(folder + ".cargo/config", folder + ".cargo/config.toml"))
            .flatMap(candidates -> existingFiles(tree, candidates).stream().limit(1))
            .toList());
  }

  private static List<String> existingFiles(SourceTree tree, Stream<String> paths) {
    return paths.filter(path -> tree.entries().get(path) instanceof Entry.File).toList();
  }

  public boolean isEmpty() {
    return manifests.isEmpty();
  }

  public boolean lacksLock() {
    return !isEmpty() && locks.isEmpty();
  }
}
