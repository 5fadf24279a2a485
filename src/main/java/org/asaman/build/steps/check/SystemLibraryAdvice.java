package org.asaman.build.steps.check;

import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.asaman.build.steps.frontend.BuildHints;
import org.asaman.formats.buildrecord.BuildRecord;
import org.asaman.formats.config.PackageSettings;
import org.asaman.formats.wheel.BundledLibrary;

/// Which bundled libraries of one wheel behave differently from a system's, and which of them the
/// wheel can take from the system.
///
/// @param affected the libraries that the user should know about
/// @param replaceable the files to name in `system-libraries`. The libraries below them follow
/// @param fitsDebian true if Debian 12 has suitable versions of those files. Otherwise the system
///   needs versions as new as the bundled ones
/// @param remaining the affected libraries that stay in a wheel for Debian 12
record SystemLibraryAdvice(
    Set<KnownSystemLibrary> affected,
    List<BuildRecord.Graft> replaceable,
    boolean fitsDebian,
    Set<KnownSystemLibrary> remaining) {
  /// Returns empty if bundling changes nothing that is known.
  static Optional<SystemLibraryAdvice> of(WheelLinkGraph graph) {
    Set<KnownSystemLibrary> candidates = findRelevant(graph, graph.findReachable(_ -> false));
    Set<KnownSystemLibrary> fitting = new HashSet<>(candidates);
    // A library that must stay may need newer versions of those below it, which then stay too.
    for (Set<KnownSystemLibrary> unfit = findUnfit(graph, fitting);
        !unfit.isEmpty();
        unfit = findUnfit(graph, fitting)) {
      fitting.removeAll(unfit);
    }
    // The system's library brings all below it, so of those only the crypto policy is worth a line.
    Set<KnownSystemLibrary> visible = findRelevant(graph, graph.findReachable(isIn(fitting)));
    Set<KnownSystemLibrary> affected =
        filter(
            candidates,
            library ->
                library.effect().isPresent()
                    && (visible.contains(library)
                        || library.kind() == KnownSystemLibrary.Kind.POLICY));
    if (affected.isEmpty()) {
      return Optional.empty();
    }
    Set<KnownSystemLibrary> remaining =
        filter(affected, library -> visible.contains(library) && !fitting.contains(library));
    // Settings for Debian help only if they solve the crypto policy and every clash.
    boolean fitsDebian =
        !remaining.equals(affected)
            && remaining.stream()
                .allMatch(library -> library.kind() == KnownSystemLibrary.Kind.SETTINGS);
    Predicate<BuildRecord.Graft> isReplaced = isIn(fitsDebian ? fitting : candidates);
    return Optional.of(
        new SystemLibraryAdvice(
            affected,
            graph.findReachable(isReplaced).stream().filter(isReplaced).toList(),
            fitsDebian,
            remaining));
  }

  /// Returns the known libraries among these files, without those whose clash cannot occur.
  private static Set<KnownSystemLibrary> findRelevant(
      WheelLinkGraph graph, Set<BuildRecord.Graft> files) {
    return files.stream()
        .flatMap(file ->
            KnownSystemLibrary.of(file)
                .filter(library ->
                    library.kind() != KnownSystemLibrary.Kind.CLASH
                        || graph.modules().libraries().contains(file))
                .stream())
        .collect(Collectors.toSet());
  }

  /// Returns those of the `replaced` libraries whose copy in Debian 12 may not satisfy the binaries
  /// that stay in the wheel.
  private static Set<KnownSystemLibrary> findUnfit(
      WheelLinkGraph graph, Set<KnownSystemLibrary> replaced) {
    Predicate<BuildRecord.Graft> isReplaced = isIn(replaced);
    Set<BuildRecord.Graft> reachable = graph.findReachable(isReplaced);
    List<WheelLinkGraph.Links> prebuilt =
        reachable.stream().filter(isReplaced.negate()).map(graph::linksOf).toList();
    return filter(
        replaced,
        library -> {
          List<BuildRecord.Graft> files = reachable.stream().filter(isIn(Set.of(library))).toList();
          boolean hasOtherName =
              files.stream().anyMatch(file -> !library.sonames().containsAll(file.sonames()));
          boolean needsNewerSymbols =
              Stream.concat(Stream.of(graph.modules()), prebuilt.stream())
                  .flatMap(links -> links.symbolVersions().stream())
                  .anyMatch(library::lacksSymbolVersion);
          // Settings change how the modules are compiled, but not conda-forge's libraries.
          boolean escapesSettings =
              library.needsBuildSettings()
                  && prebuilt.stream()
                      .anyMatch(links -> !Collections.disjoint(links.libraries(), files));
          return hasOtherName || needsNewerSymbols || escapesSettings;
        });
  }

  private static Predicate<BuildRecord.Graft> isIn(Set<KnownSystemLibrary> libraries) {
    return file -> KnownSystemLibrary.of(file).filter(libraries::contains).isPresent();
  }

  private static Set<KnownSystemLibrary> filter(
      Set<KnownSystemLibrary> libraries, Predicate<KnownSystemLibrary> condition) {
    return libraries.stream().filter(condition).collect(Collectors.toSet());
  }

  /// Returns the settings that leave the replaceable libraries to the system, by their TOML keys.
  /// The lists and `CPPFLAGS` keep their present entries, as the user replaces them.
  ///
  /// @param userLibraries the `libraries` setting without asaman's defaults
  Map<String, Object> settings(
      List<String> systemLibraries, List<String> userLibraries, Map<String, String> environment) {
    Map<String, Object> settings = new TreeMap<>();
    Stream<String> stems =
        replaceable.stream().flatMap(file -> file.sonames().stream()).map(BundledLibrary::stemOf);
    settings.put(
        PackageSettings.SYSTEM_LIBRARIES.key(),
        Stream.concat(systemLibraries.stream(), stems).distinct().toList());
    List<KnownSystemLibrary> libraries =
        replaceable.stream()
            .filter(_ -> fitsDebian)
            .flatMap(file -> KnownSystemLibrary.of(file).stream())
            .distinct()
            .toList();
    List<String> requirements =
        libraries.stream().flatMap(library -> library.requirement().stream()).toList();
    if (!requirements.isEmpty()) {
      settings.put(
          PackageSettings.LIBRARIES.key(),
          BuildHints.replaceLibraries(userLibraries, requirements));
    }
    List<String> flags = libraries.stream().flatMap(library -> library.flags().stream()).toList();
    if (!flags.isEmpty()) {
      String value = environment.getOrDefault("CPPFLAGS", "") + " " + String.join(" ", flags);
      settings.put(PackageSettings.ENVIRONMENT.key(), Map.of("CPPFLAGS", value.strip()));
    }
    return settings;
  }
}
