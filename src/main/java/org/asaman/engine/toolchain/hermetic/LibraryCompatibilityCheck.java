package org.asaman.engine.toolchain.hermetic;

import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Comparator;
import java.util.Deque;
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
import org.asaman.engine.toolchain.conda.CondaPackage;
import org.asaman.engine.toolchain.conda.CondaRequirement;
import org.asaman.engine.toolchain.conda.CondaPackageContents;
import org.asaman.formats.requirements.Version;

/// Whether the libraries of one build fit together, as their files show.
record LibraryCompatibilityCheck(SequencedMap<CondaPackage, CondaPackageContents> packages) {
  /// Two packages with different files of one name.
  record Clash(CondaPackage older, CondaPackage newer, String file) {}

  /// All that the pkg-config files of these libraries require, directly or not.
  SortedSet<String> required(Collection<CondaRequirement> libraries) {
    Set<String> families = families(libraries);
    Map<String, List<String>> requires = new HashMap<>();
    Deque<String> open = new ArrayDeque<>();
    packages.forEach((one, contents) -> {
      requires.putAll(contents.pkgConfig());
      if (families.contains(family(one.name()))) {
        contents.pkgConfig().values().forEach(open::addAll);
      }
    });
    SortedSet<String> found = new TreeSet<>();
    while (!open.isEmpty()) {
      String name = open.remove();
      if (found.add(name)) {
        open.addAll(requires.getOrDefault(name, List.of()));
      }
    }
    return found;
  }

  /// Those of them that no package has.
  List<String> missing(Collection<CondaRequirement> libraries) {
    return required(libraries).stream()
        .filter(
            name -> packages.values().stream().noneMatch(one -> one.pkgConfig().containsKey(name)))
        .toList();
  }

  /// conda-forge splits a project into packages such as `libxml2`, `libxml2-16` and
  /// `libxml2-devel`.
  static String family(String name) {
    return name.replaceAll("^lib|-(devel|core|base|global|\\d+)$", "");
  }

  static Set<String> families(Collection<CondaRequirement> requests) {
    return requests.stream()
        .flatMap(CondaRequirement::names)
        .map(LibraryCompatibilityCheck::family)
        .collect(Collectors.toSet());
  }

  Optional<Clash> clash() {
    Map<String, Map.Entry<CondaPackage, String>> owners = new HashMap<>();
    for (var one : packages.entrySet()) {
      for (var file : one.getValue().libraries().entrySet()) {
        var other = owners.put(file.getKey(), Map.entry(one.getKey(), file.getValue()));
        if (other != null && !other.getValue().equals(file.getValue())) {
          List<CondaPackage> both =
              Stream.of(one.getKey(), other.getKey())
                  .sorted(
                      Comparator.comparing(each ->
                          each.version().flatMap(Version::tryParse).orElse(Version.parse("0"))))
                  .toList();
          return Optional.of(new Clash(both.getFirst(), both.getLast(), file.getKey()));
        }
      }
    }
    return Optional.empty();
  }

  boolean hasSharedLibrary(CondaPackage one) {
    return !Objects.requireNonNull(packages.get(one)).libraries().isEmpty();
  }
}
