package org.asaman.engine.toolchain.hermetic;

import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.asaman.engine.service.event.ProgressListener;
import org.asaman.engine.source.fetch.SourcePackage;
import org.asaman.engine.lock.file.LockedPackage;
import org.asaman.engine.host.cache.CacheStore;
import org.asaman.engine.toolchain.conda.CondaToolchainProvider;
import org.asaman.engine.toolchain.conda.CondaPackage;
import org.asaman.engine.toolchain.conda.CondaRequirement;
import org.asaman.engine.toolchain.conda.PackagePins;
import org.asaman.engine.toolchain.conda.PinnedToolchain;
import org.asaman.engine.toolchain.conda.CondaSolution;
import org.asaman.formats.problem.ExceptionTranslator;
import org.asaman.formats.requirements.ProjectName;

/// Moves some packages of one hermetic build to their newest versions, and as few other pins as it
/// can. It says why a library stays behind.
///
/// @param entry the build's present pins
/// @param source its source, which may limit the versions of its libraries
public record CondaPinUpgrader(
    CacheStore store,
    CondaToolchainProvider channel,
    Map<String, String> markers,
    CondaUpgradeScope upgrade,
    LockedPackage entry,
    SourcePackage source,
    ProgressListener listener) {
  /// Returns the pins after `--upgrade NAME`.
  public PackagePins move() {
    List<CondaRequirement> requests = requests();
    Optional<Set<String>> linked =
        upgrade.bundledBy(entry).or(() -> Optional.of(channel.linkedBy(root(), requests)));
    List<List<CondaPackage>> libraries =
        upgrade.names().stream().map(name -> upgrade.toMove(name, entry, linked)).toList();
    CondaSolution solution = channel.upgrade(root(), requests, flatten(libraries));
    PinnedToolchain moved = root().with(new PackagePins(solution.packages(), List.of()));
    report(solution.heldBack(), moved, libraries, requests);
    return new PackagePins(
        moved.packages().stream()
            .filter(pin -> !upgrade.shared().packages().contains(pin))
            .toList(),
        entry.pins().switches(),
        entry.pins().wraps());
  }

  /// For pins that an upgrade has just chosen: reports each bundled library that is not the newest.
  public void reportHeldBack() {
    List<List<CondaPackage>> libraries =
        upgrade.bundledBy(entry).orElse(Set.of()).stream()
            .sorted()
            .flatMap(name -> ExceptionTranslator.parse(() -> ProjectName.of(name)).stream())
            .map(name -> upgrade.packagesOf(name, entry))
            .distinct()
            .toList();
    if (!libraries.isEmpty()) {
      List<CondaRequirement> requests = requests();
      report(channel.heldBack(root(), requests, flatten(libraries)), root(), libraries, requests);
    }
  }

  private PinnedToolchain root() {
    return upgrade.shared().with(entry.pins());
  }

  private static List<CondaPackage> flatten(List<List<CondaPackage>> libraries) {
    return libraries.stream().flatMap(List::stream).distinct().toList();
  }

  private List<CondaRequirement> requests() {
    CondaRequirementCollector wanted =
        new CondaRequirementCollector(source, new NativeDependencyScanner(source, store), markers);
    return Stream.concat(wanted.added().stream(), wanted.found(channel::libraries).stream())
        .toList();
  }

  /// Prints one line for each library. It prefers a cause outside the library, as the packages of
  /// one library always require each other.
  private void report(
      List<CondaSolution.HeldBack> heldBack,
      PinnedToolchain pinned,
      List<List<CondaPackage>> libraries,
      List<CondaRequirement> requests) {
    for (List<CondaPackage> library : libraries) {
      List<String> names = library.stream().map(CondaPackage::name).toList();
      heldBack.stream()
          .filter(held -> names.contains(held.name()))
          .min(Comparator.comparing((CondaSolution.HeldBack held) -> names.contains(held.holder())))
          .ifPresent(held ->
              listener.note(
                  "%s: %s cannot move to %s, as %s; it is pinned at %s"
                      .formatted(
                          source.subject(),
                          held.name(),
                          held.newest(),
                          held.cause(requests),
                          version(held.name(), pinned))));
    }
  }

  private static String version(String name, PinnedToolchain pinned) {
    return pinned.on(pinned.spec().platform()).stream()
        .filter(pin -> pin.name().equals(name))
        .flatMap(pin -> pin.version().stream())
        .findFirst()
        .orElse("");
  }
}
