package org.asaman.build.lock.file;

import java.nio.file.Path;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.asaman.formats.archive.ZipArchive;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.sbom.KnownNativeLibrary;
import org.asaman.formats.sbom.SbomComponent;
import org.asaman.formats.sbom.WheelSbom;
import org.asaman.formats.wheel.BundledLibrary;
import org.asaman.formats.wheel.WheelName;
import org.asaman.host.concurrent.Lazy;

/// Lists the conda libraries, such as OpenSSL, that are bundled in built wheels.
///
/// The names come from each wheel's software bill of materials (SBOM). The build lock is not used,
/// because it also lists libraries that are needed only during the build.
public final class BundledLibraryFinder {
  public static final BundledLibraryFinder UNKNOWN = new BundledLibraryFinder(List.of());

  private final Lazy<Map<WheelName, Set<String>>> librariesByWheel;

  public BundledLibraryFinder(List<Path> wheels) {
    this.librariesByWheel = new Lazy<>(() -> readSboms(wheels));
  }

  private static Map<WheelName, Set<String>> readSboms(List<Path> wheels) {
    Map<WheelName, Set<String>> librariesByWheel = new HashMap<>();
    for (Path wheel : wheels) {
      Set<String> names =
          WheelSbom.read(wheel).components().stream()
              .filter(component -> component.hasPurlType("conda"))
              .map(SbomComponent::name)
              .collect(Collectors.toSet());
      // If the SBOM names no libraries, include the wheel only if its file list confirms that it
      // bundles none. The wheel could instead be damaged, or have an incomplete SBOM.
      if (!names.isEmpty()
          || ZipArchive.listFileNames(wheel)
              .filter(
                  files -> files.stream().allMatch(file -> BundledLibrary.fromPath(file).isEmpty()))
              .isPresent()) {
        WheelName.tryParse(String.valueOf(wheel.getFileName()))
            .ifPresent(
                name -> librariesByWheel.computeIfAbsent(name, _ -> new HashSet<>()).addAll(names));
      }
    }
    return librariesByWheel;
  }

  /// Returns the names of the conda libraries bundled in a package's wheels for the given Python.
  /// Returns empty if no such wheel is known.
  public Optional<Set<String>> find(ProjectName name, LockedInterpreter python) {
    return librariesByWheel.get().entrySet().stream()
        .filter(wheel -> wheel.getKey().name().equals(name) && python.canInstall(wheel.getKey()))
        .map(Map.Entry::getValue)
        .reduce((first, second) ->
            Stream.concat(first.stream(), second.stream()).collect(Collectors.toSet()));
  }

  /// Returns true if `name` is a native library such as `openssl`, rather than a tool such as
  /// `rust`.
  public boolean isLibrary(ProjectName name) {
    return KnownNativeLibrary.findByNameOrLibrary(name).isPresent()
        || librariesByWheel.get().values().stream()
            .flatMap(Set::stream)
            .anyMatch(library -> KnownNativeLibrary.matchesPackage(name, library));
  }
}
