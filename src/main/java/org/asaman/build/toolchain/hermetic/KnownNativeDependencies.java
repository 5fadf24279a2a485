package org.asaman.build.toolchain.hermetic;

import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.asaman.formats.resource.ClasspathResources;
import org.asaman.host.platform.LinuxTargetPlatform;

/// Looks up the conda packages that a build needs. The data comes from `needs.tsv`, a hand-written
/// supplement to conda-forge's metadata.
///
/// The constants select what to search by: the name of a native library, Python project or Rust
/// crate, or a word that appears in `setup.py`.
enum KnownNativeDependencies {
  LIBRARY,
  PROJECT,
  CRATE,
  WORD;

  private static final List<List<String>> ENTRIES =
      ClasspathResources.lines("engine/hermetic/needs.tsv")
          .map(line -> line.replace("PLATFORM", LinuxTargetPlatform.BUILD_HOST.condaSubdir()))
          .map(line -> List.of(line.split("\t", -1)))
          .toList();

  /// Finds the lines of `needs.tsv` whose name matches `nameFilter`, and returns the conda packages
  /// that they list. For example, the library `blas` gives `openblas`. Returns `Optional.empty()`
  /// if no line matches.
  Optional<List<String>> findPackages(Predicate<String> nameFilter) {
    return ENTRIES.stream()
        .filter(fields -> fields.get(0).equalsIgnoreCase(name()) && nameFilter.test(fields.get(1)))
        .map(fields ->
            fields.get(2).equals("-") ? List.<String>of() : List.of(fields.get(2).split(",", -1)))
        .reduce((first, second) -> Stream.concat(first.stream(), second.stream()).toList());
  }
}
