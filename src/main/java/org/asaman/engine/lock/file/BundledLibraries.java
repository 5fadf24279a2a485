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

/// The packages of conda-forge that existing wheels bundle, as the wheels' own SBOMs name them. A
/// lock cannot tell: it also pins libraries that only the build's tools use.
public final class BundledLibraries {
  public static final BundledLibraries UNKNOWN = new BundledLibraries(List.of());

  private final Lazy<Map<WheelName, Set<String>>> byWheel;

  public BundledLibraries(List<Path> wheels) {
    this.byWheel = new Lazy<>(() -> read(wheels));
  }

  private static Map<WheelName, Set<String>> read(List<Path> wheels) {
    Map<WheelName, Set<String>> byWheel = new HashMap<>();
    for (Path wheel : wheels) {
      Set<String> names =
          WheelSbom.read(wheel).components().stream()
              .filter(component -> component.is("conda"))
              .map(SbomComponent::name)
              .collect(Collectors.toSet());
      // A damaged wheel, or one with libraries that no SBOM names, counts as unknown.
      if (!names.isEmpty()
          || ZipArchive.listFileNames(wheel)
              .filter(files -> files.stream().allMatch(file -> BundledLibrary.at(file).isEmpty()))
              .isPresent()) {
        WheelName.tryParse(String.valueOf(wheel.getFileName()))
            .ifPresent(name -> byWheel.computeIfAbsent(name, _ -> new HashSet<>()).addAll(names));
      }
    }
    return byWheel;
  }

  /// Returns what a package's wheels for this Python and platform bundle; empty if there is no such
  /// wheel.
  public Optional<Set<String>> of(ProjectName name, LockedInterpreter python) {
    return byWheel.get().entrySet().stream()
        .filter(wheel -> wheel.getKey().name().equals(name) && python.installs(wheel.getKey()))
        .map(Map.Entry::getValue)
        .reduce((first, second) ->
            Stream.concat(first.stream(), second.stream()).collect(Collectors.toSet()));
  }

  /// Whether this name means a library, as opposed to a tool such as `rust`.
  public boolean isLibrary(ProjectName name) {
    return UpstreamProject.meantBy(name).isPresent()
        || byWheel.get().values().stream()
            .flatMap(Set::stream)
            .anyMatch(library -> UpstreamProject.isMeant(name, library));
  }
}
