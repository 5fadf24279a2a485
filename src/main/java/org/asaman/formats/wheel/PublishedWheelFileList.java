package org.asaman.formats.wheel;

import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/// The paths of the files inside a published wheel. The list is empty if the wheel's contents are
/// unknown.
public record PublishedWheelFileList(List<String> paths) {
  public boolean hasMachineCode() {
    return paths.stream()
        .anyMatch(path -> NormalizedWheelFileList.isExtensionModule(path) || path.contains(".so."));
  }

  public boolean hasModule(String name) {
    Set<String> files = NormalizedWheelFileList.of(paths).files().keySet();
    return Stream.of(".so", ".py", "/__init__.py")
        .map(name.replace('.', '/')::concat)
        .anyMatch(files::contains);
  }

  public boolean hasLibrary(String file) {
    return libraryStems(paths).anyMatch(stem -> isSameLibrary(stem, BundledLibrary.stemOf(file)));
  }

  /// Returns the paths of the shared libraries that auditwheel has added.
  public List<String> bundledLibraryPaths() {
    return paths.stream().filter(path -> path.contains(".libs/") && path.contains(".so")).toList();
  }

  /// Returns the shared libraries that the published wheel bundles and another wheel lacks.
  ///
  /// @param otherPaths the files inside the other wheel
  public List<String> librariesNotIn(List<String> otherPaths) {
    List<String> otherStems = libraryStems(otherPaths).toList();
    return libraryStems(bundledLibraryPaths())
        .filter(stem -> !RuntimeLibraries.contains(stem))
        // conda-forge's libsz contains libaec, while other builds link to it.
        .filter(stem -> !(stem.equals("libaec") && otherStems.contains("libsz")))
        .filter(stem -> otherStems.stream().noneMatch(otherStem -> isSameLibrary(stem, otherStem)))
        .distinct()
        .sorted()
        .toList();
  }

  private static Stream<String> libraryStems(List<String> paths) {
    return paths.stream()
        .filter(path -> path.length() <= 1024 && path.contains(".so"))
        .map(BundledLibrary::stemOf)
        .filter(stem -> stem.startsWith("lib"));
  }

  /// Compares library names loosely, because they vary between builds: `libpng16` matches `libpng`,
  /// and `libscipy_openblas64_` matches `libopenblasp`.
  private static boolean isSameLibrary(String firstStem, String secondStem) {
    return Stream.of(firstStem, secondStem)
            .map(stem -> stem.replaceAll("scipy_|(?<=openblas)(64_)?p|_x86_64$|_r$|[0-9_]+$", ""))
            .distinct()
            .count()
        == 1;
  }
}
