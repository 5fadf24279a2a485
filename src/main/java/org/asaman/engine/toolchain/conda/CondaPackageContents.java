package org.asaman.engine.toolchain.conda;

import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.asaman.engine.execution.action.MerkleDirectory.Node;
import org.asaman.engine.execution.action.MerkleTreeStore;
import org.asaman.engine.host.cache.CacheStore;
import org.asaman.formats.digest.Digest;

/// What a package of conda-forge offers to a build.
///
/// @param libraries the hash or link target of each shared library in `lib`, by its file name
/// @param pkgConfig what each of its pkg-config files requires, by the name of that file
public record CondaPackageContents(
    SortedMap<String, String> libraries, SortedMap<String, List<String>> pkgConfig) {
  private static final Pattern REQUIRES = Pattern.compile("(?m)^Requires(?:\\.private)? *+:(.*)");

  static CondaPackageContents of(Digest tree, CacheStore store, CondaFileLocator files) {
    MerkleTreeStore folders = new MerkleTreeStore(store);
    CondaPackageContents found = new CondaPackageContents(new TreeMap<>(), new TreeMap<>());
    if (folders.read(tree).get("lib") instanceof Node.Folder(Digest lib)) {
      folders
          .read(lib)
          .forEach((name, node) -> {
            if (name.matches("lib.*\\.so(\\.[0-9.]+)?")) {
              found.libraries.put(
                  name, node instanceof Node.File file ? file.content().hash() : node.toString());
            }
          });
    }
    for (String parent : List.of("lib", "share")) {
      if (folders.at(tree, parent + "/pkgconfig").orElse(null)
          instanceof Node.Folder(Digest folder)) {
        folders
            .read(folder)
            .forEach((name, node) ->
                found.pkgConfig.put(
                    name.replaceFirst("\\.pc$", ""),
                    node instanceof Node.File file && file.content().size() < 1 << 20
                        ? requires(files.text(file.content()))
                        : List.of()));
      }
    }
    return found;
  }

  private static List<String> requires(String text) {
    return REQUIRES
        .matcher(text)
        .results()
        .flatMap(line -> Stream.of(line.group(1).split("[\\s,<>=!]+")))
        .filter(word -> word.matches("[A-Za-z][\\w.+-]{0,100}"))
        .distinct()
        .toList();
  }
}
