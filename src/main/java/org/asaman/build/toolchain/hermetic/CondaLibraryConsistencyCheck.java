package org.asaman.build.toolchain.hermetic;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.asaman.build.conda.CondaPackageContents;
import org.asaman.build.conda.CondaRequirement;
import org.asaman.formats.graph.Graphs;
import org.asaman.formats.requirements.Version;
import org.asaman.host.pins.CondaPackage;

/// Checks the conda packages of one build for conflicting shared libraries and missing pkg-config
/// modules.
record CondaLibraryConsistencyCheck(SequencedMap<CondaPackage, CondaPackageContents> packages) {
  /// Two packages that contain different shared libraries with the same file name.
  record Conflict(CondaPackage older, CondaPackage newer, String file) {}

  /// Returns the transitive pkg-config dependencies of the given libraries, as listed in their
  /// `.pc` files.
  SortedSet<String> findRequiredModules(Collection<CondaRequirement> libraries) {
    Set<String> baseNames = baseNames(libraries);
    Map<String, List<String>> moduleDependencies = new HashMap<>();
    List<String> roots = new ArrayList<>();
    packages.forEach((pkg, contents) -> {
      moduleDependencies.putAll(contents.pkgConfig());
      if (baseNames.contains(baseName(pkg.name()))) {
        contents.pkgConfig().values().forEach(roots::addAll);
      }
    });
    return new TreeSet<>(
        Graphs.findReachable(
            roots.stream(), name -> moduleDependencies.getOrDefault(name, List.of()).stream()));
  }

  /// Returns the pkg-config modules (`.pc` files) that the given libraries need, but that are
  /// missing from the build's conda packages.
  List<String> findMissingModules(Collection<CondaRequirement> libraries) {
    return findRequiredModules(libraries).stream()
        .filter(name ->
            packages.values().stream()
                .noneMatch(contents -> contents.pkgConfig().containsKey(name)))
        .toList();
  }

  /// Strips conda's package name prefixes and suffixes: `libxml2`, `libxml2-16` and `libxml2-devel`
  /// all become `xml2`.
  static String baseName(String name) {
    return name.replaceAll("^lib|-(devel|core|base|global|\\d+)$", "");
  }

  static Set<String> baseNames(Collection<CondaRequirement> requirements) {
    return requirements.stream()
        .flatMap(CondaRequirement::names)
        .map(CondaLibraryConsistencyCheck::baseName)
        .collect(Collectors.toSet());
  }

  static boolean hasBaseNameIn(CondaRequirement requirement, Set<String> baseNames) {
    return requirement.names().anyMatch(name -> baseNames.contains(baseName(name)));
  }

  Optional<Conflict> findConflict() {
    Map<String, Map.Entry<CondaPackage, String>> owners = new HashMap<>();
    for (var entry : packages.entrySet()) {
      for (var file : entry.getValue().libraries().entrySet()) {
        var previousOwner = owners.put(file.getKey(), Map.entry(entry.getKey(), file.getValue()));
        if (previousOwner != null && !previousOwner.getValue().equals(file.getValue())) {
          List<CondaPackage> ownersByVersion =
              Stream.of(entry.getKey(), previousOwner.getKey())
                  .sorted(
                      Comparator.comparing(pkg ->
                          pkg.version().flatMap(Version::tryParse).orElse(Version.parse("0"))))
                  .toList();
          return Optional.of(
              new Conflict(ownersByVersion.getFirst(), ownersByVersion.getLast(), file.getKey()));
        }
      }
    }
    return Optional.empty();
  }

  boolean hasSharedLibrary(CondaPackage pkg) {
    return !Objects.requireNonNull(packages.get(pkg)).libraries().isEmpty();
  }
}
