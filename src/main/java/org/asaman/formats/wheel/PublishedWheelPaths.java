package org.asaman.formats.wheel;

import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/// The paths in the published wheel of a release; none if that is not known.
public record PublishedWheelPaths(List<String> paths) {
  public boolean hasMachineCode() {
    return paths.stream()
        .anyMatch(path -> WheelContents.isExtension(path) || path.contains(".so."));
  }

  public boolean hasModule(String name) {
    Set<String> files = WheelContents.of(paths).files().keySet();
    return Stream.of(".so", ".py", "/__init__.py")
        .map(name.replace('.', '/')::concat)
        .anyMatch(files::contains);
  }

  public boolean hasLibrary(String file) {
    return libraries(paths).anyMatch(own -> isSame(own, BundledLibrary.stemOf(file)));
  }

  /// The libraries that it bundles, and a wheel with these paths does not.
  public List<String> librariesNotIn(List<String> others) {
    List<String> there = libraries(others).toList();
    return libraries(paths.stream().filter(path -> path.contains(".libs/")).toList())
        .filter(name -> there.stream().noneMatch(other -> isSame(name, other)))
        .distinct()
        .sorted()
        .toList();
  }

  private static Stream<String> libraries(List<String> paths) {
    return paths.stream()
        .filter(path -> path.length() <= 1024 && path.contains(".so"))
        .map(BundledLibrary::stemOf)
        .filter(name -> name.startsWith("lib"));
  }

  /// Builders vary names: `libpng16` is `libpng`, and `libscipy_openblas64_` is `libopenblasp`.
  private static boolean isSame(String one, String other) {
    return Stream.of(one, other)
            .map(name -> name.replaceAll("scipy_|(?<=openblas)(64_)?p|_x86_64$|_r$|[0-9_]+$", ""))
            .distinct()
            .count()
        == 1;
  }
}
