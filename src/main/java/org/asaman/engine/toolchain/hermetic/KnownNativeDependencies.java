package org.asaman.engine.toolchain.hermetic;

import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.asaman.engine.toolchain.platform.LinuxTargetPlatform;
import org.asaman.formats.resource.ClasspathResources;

/// Looks up the conda packages that a build needs in `needs.tsv`, a hand-written table that fills
/// gaps in conda-forge's metadata.
///
/// Each constant is a kind of lookup key: a native library, a Python project, a Rust crate, or a
/// word in `setup.py`.
enum KnownNativeDependencies {
  LIBRARY,
  PROJECT,
  CRATE,
  WORD;

  private static final List<List<String>> ROWS =
      ClasspathResources.lines("engine/hermetic/needs.tsv")
          .map(line -> line.replace("PLATFORM", LinuxTargetPlatform.BUILD_HOST.condaSubdir()))
          .map(line -> List.of(line.split("\t", -1)))
          .toList();

  /// Returns the conda packages from the rows of `needs.tsv` whose name passes `nameFilter`.
  /// Returns an empty `Optional` if there is no such row.
  Optional<List<String>> findPackages(Predicate<String> nameFilter) {
    return ROWS.stream()
        .filter(row -> row.get(0).equalsIgnoreCase(name()) && nameFilter.test(row.get(1)))
        .map(row -> row.get(2).equals("-") ? List.<String>of() : List.of(row.get(2).split(",", -1)))
        .reduce((first, second) -> Stream.concat(first.stream(), second.stream()).toList());
  }
}
