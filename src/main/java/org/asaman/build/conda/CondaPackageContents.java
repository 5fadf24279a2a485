package org.asaman.build.conda;

import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.asaman.build.execution.action.MerkleTreeDirectory.Node;
import org.asaman.build.execution.action.MerkleTreeStore;
import org.asaman.formats.digest.Digest;
import org.asaman.host.cache.DiskCacheStore;

/// The shared libraries and pkg-config modules that a conda package provides.
///
/// Do not rename these fields: they are the JSON keys in the cache.
///
/// @param libraries maps a file name such as `libz.so.1` to its hash or symlink target
/// @param pkgConfig maps each pkg-config module to the modules that it requires
public record CondaPackageContents(
    SortedMap<String, String> libraries, SortedMap<String, List<String>> pkgConfig) {
  private static final Pattern REQUIRES_PATTERN =
      Pattern.compile("(?m)^Requires(?:\\.private)? *+:(.*)");

  static CondaPackageContents read(
      Digest tree, DiskCacheStore store, CondaFileLocator fileLocator) {
    MerkleTreeStore treeStore = new MerkleTreeStore(store);
    CondaPackageContents contents = new CondaPackageContents(new TreeMap<>(), new TreeMap<>());
    treeStore
        .readEntries(tree, "lib")
        .forEach((name, node) -> {
          if (name.matches("lib.*\\.so(\\.[0-9.]+)?")) {
            contents.libraries.put(
                name, node instanceof Node.File file ? file.content().hash() : node.toString());
          }
        });
    for (String parent : List.of("lib", "share")) {
      treeStore
          .readEntries(tree, parent + "/pkgconfig")
          .forEach((name, node) ->
              contents.pkgConfig.put(
                  name.replaceFirst("\\.pc$", ""),
                  node instanceof Node.File file && file.content().size() < 1 << 20
                      ? parseRequires(fileLocator.readText(file.content()))
                      : List.of()));
    }
    return contents;
  }

  private static List<String> parseRequires(String pkgConfigText) {
    return REQUIRES_PATTERN
        .matcher(pkgConfigText)
        .results()
        .flatMap(line -> Stream.of(line.group(1).split("[\\s,<>=!]+")))
        .filter(token -> token.matches("[A-Za-z][\\w.+-]{0,100}"))
        .distinct()
        .toList();
  }
}
