package org.asaman.engine.lock.file;

import java.nio.file.Path;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.asaman.engine.host.concurrent.Lazy;
import org.asaman.formats.archive.ZipArchive;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.sbom.SbomComponent;
import org.asaman.formats.sbom.UpstreamProject;
import org.asaman.formats.sbom.WheelSbom;
import org.asaman.formats.wheel.BundledLibrary;
import org.asaman.formats.wheel.WheelName;

/// Finds the conda packages that existing wheels bundle, by reading the wheels' SBOMs. The build
/// lock is not enough for this, because it also pins libraries that only build tools use.
public final class BundledLibraries {
  public static final BundledLibraries UNKNOWN = new BundledLibraries(List.of());

  private final Lazy<Map<WheelName, Set<String>>> librariesByWheel;

  public BundledLibraries(List<Path> wheels) {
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
      // Skip a wheel that is damaged, or that bundles libraries without an SBOM: its libraries are
      // unknown.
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

  /// Returns the conda packages bundled in a project's wheels for this Python and platform, or
  /// empty if no such wheel is known.
  public Optional<Set<String>> find(ProjectName name, LockedInterpreter python) {
    return librariesByWheel.get().entrySet().stream()
        .filter(wheel -> wheel.getKey().name().equals(name) && python.canInstall(wheel.getKey()))
        .map(Map.Entry::getValue)
        .reduce((first, second) ->
            Stream.concat(first.stream(), second.stream()).collect(Collectors.toSet()));
  }

  /// Returns true if the name refers to a library, as opposed to a tool such as `rust`.
  public boolean isLibrary(ProjectName name) {
    return UpstreamProject.findByNameOrLibrary(name).isPresent()
        || librariesByWheel.get().values().stream()
            .flatMap(Set::stream)
            .anyMatch(library -> UpstreamProject.matchesPackage(name, library));
  }
}
