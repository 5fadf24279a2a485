package org.asaman.engine.source.sdist;

import java.util.ArrayList;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.asaman.engine.source.sdist.SourceTree.Entry;

/// Where a source has what Cargo reads; paths are relative to its top and '/'-separated.
///
/// @param manifests every `Cargo.toml` that has none in a folder above it
/// @param locks the `Cargo.lock` beside these
/// @param configurations the `.cargo/config.toml` of the top folder and beside the manifests
public record CargoFilePaths(List<String> manifests, List<String> locks, List<String> configurations) {
  /// Also refuses what another version of this program remembered without them.
  public CargoFilePaths {
    manifests = List.copyOf(manifests);
    locks = List.copyOf(locks);
    configurations = List.copyOf(configurations);
  }

  /// Only those in and above one folder of the tree.
  public static CargoFilePaths of(SourceTree tree, String directory) {
    SortedSet<String> folders = new TreeSet<>(); // with a slash at their end, but for the top
    for (String path : tree.entries().keySet()) {
      if (("/" + path).endsWith("/Cargo.toml") && tree.entries().get(path) instanceof Entry.File) {
        folders.add(path.substring(0, path.lastIndexOf('/') + 1));
      }
    }
    String own = directory.isEmpty() ? "" : directory + "/";
    folders.removeIf(folder -> !folder.startsWith(own) && !own.startsWith(folder));
    if (folders.isEmpty()) {
      return new CargoFilePaths(List.of(), List.of(), List.of());
    }
    List<String> top = new ArrayList<>();
    for (String folder : folders) { // what lies below one follows right after it
      if (top.isEmpty() || !folder.startsWith(top.getLast())) {
        top.add(folder);
      }
    }
    return new CargoFilePaths(
        top.stream().map(folder -> folder + "Cargo.toml").toList(),
        files(tree, top.stream().map(folder -> folder + "Cargo.lock")),
        Stream.concat(Stream.of(""), top.stream())
            .distinct()
            .map(folder -> Stream.of(folder + ".cargo/config", folder + ".cargo/config.toml"))
            .flatMap(either -> files(tree, either).stream().limit(1))
            .toList());
  }

  private static List<String> files(SourceTree tree, Stream<String> paths) {
    return paths.filter(path -> tree.entries().get(path) instanceof Entry.File).toList();
  }

  public boolean isEmpty() {
    return manifests.isEmpty();
  }

  public boolean lacksLock() {
    return !isEmpty() && locks.isEmpty();
  }
}
