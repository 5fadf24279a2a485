package org.asaman.engine.toolchain.hermetic;

import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.asaman.engine.toolchain.platform.Platform;
import org.asaman.formats.resource.Resource;

/// The table `needs.tsv`, which says what its kinds mean.
enum KnownNativeDependencies {
  LIBRARY,
  PROJECT,
  CRATE,
  WORD;

  private static final List<List<String>> ROWS =
      Resource.lines("engine/hermetic/needs.tsv")
          .map(line -> line.replace("PLATFORM", Platform.BUILD_HOST.condaSubdir()))
          .map(line -> List.of(line.split("\t", -1)))
          .toList();

  /// The packages of all rows of this kind whose names fit; empty if there is no such row.
  Optional<List<String>> of(Predicate<String> fits) {
    return ROWS.stream()
        .filter(row -> row.get(0).equalsIgnoreCase(name()) && fits.test(row.get(1)))
        .map(row -> row.get(2).equals("-") ? List.<String>of() : List.of(row.get(2).split(",", -1)))
        .reduce((one, other) -> Stream.concat(one.stream(), other.stream()).toList());
  }
}
