package org.asaman.build.source.patch;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.asaman.formats.archive.ArchiveMemberPaths;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.python.CythonOutput;
import org.asaman.host.cache.DiskCacheStore;
import org.asaman.host.sdist.AuxiliaryFiles;
import org.asaman.host.sdist.SourceTree;
import org.asaman.host.sdist.SourceTree.Entry;

/// The C and C++ files in an sdist that are outdated, because a patch changes the Cython source
/// that they were generated from. Many builds compile these files and ignore the Cython source.
///
/// Existing build locks depend on which files are selected, so the selection must not change. Do
/// not rename these fields: they are the JSON keys in the cache.
///
/// @param unpatchedSources maps the path of each changed Cython source to its content before the
///   patches. Files that a patch creates have no entry
public record OutdatedCythonFiles(
    List<Output> outputs, SortedMap<String, Digest> unpatchedSources) {
  public static final OutdatedCythonFiles NONE =
      new OutdatedCythonFiles(List.of(), new TreeMap<>());

  /// A C or C++ file that Cython generated.
  ///
  /// @param source the `.pyx` or `.py` file of its module
  /// @param version the version of Cython that generated it
  /// @param changedSources the patched files that it depends on
  public record Output(String path, String source, String version, List<String> changedSources) {}

  public static OutdatedCythonFiles find(
      SourceTree unpatched, SourceTree patched, DiskCacheStore store) {
    SortedSet<String> changedPaths = patched.changesFrom(unpatched);
    List<Output> outputs =
        patched.entries().keySet().stream()
            .filter(path -> !changedPaths.contains(path))
            .flatMap(path -> describe(path, changedPaths, patched, store).stream())
            .toList();
    SortedMap<String, Digest> unpatchedSources = new TreeMap<>();
    for (Output output : outputs) {
      output
          .changedSources()
          .forEach(path ->
              unpatched.findFile(path).ifPresent(content -> unpatchedSources.put(path, content)));
    }
    return new OutdatedCythonFiles(outputs, unpatchedSources);
  }

  /// Returns empty unless Cython generated this file from one of `changedPaths`.
  public static Optional<Output> describe(
      String path, Set<String> changedPaths, SourceTree tree, DiskCacheStore store) {
    String stem = path.replaceFirst("\\.(c|cc|cpp|cxx)$", "");
    Optional<String> source =
        Stream.of(stem + ".pyx", stem + ".py")
            .filter(name -> tree.entries().containsKey(name))
            .findFirst();
    if (stem.equals(path)
        || source.isEmpty()
        || !(tree.entries().get(path) instanceof Entry.File file)
        || (!changedPaths.contains(source.get())
            && changedPaths.stream().noneMatch(AuxiliaryFiles::isCython))) {
      return Optional.empty();
    }
    byte[] content = store.read(file.content());
    String text = new String(content, ISO_8859_1);
    // A generated C file mentions each `.pyx` file that went into it, but not always the `.pxd` and
    // `.pxi` files. So assume that it depends on every changed `.pxd` and `.pxi` file.
    List<String> changedSources =
        changedPaths.stream()
            .filter(changed ->
                changed.equals(source.get())
                    || (AuxiliaryFiles.isCython(changed)
                        && (!changed.endsWith(".pyx")
                            || text.contains(ArchiveMemberPaths.fileName(changed) + '"'))))
            .toList();
    return CythonOutput.parseVersion(content)
        .filter(_ -> !changedSources.isEmpty())
        .map(version -> new Output(path, source.get(), version.toString(), changedSources));
  }

  public Optional<Output> findOutputOf(String source) {
    return outputs.stream().filter(output -> output.changedSources().contains(source)).findFirst();
  }
}
