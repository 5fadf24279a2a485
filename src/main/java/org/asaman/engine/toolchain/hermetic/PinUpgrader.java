package org.asaman.engine.toolchain.hermetic;

import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.asaman.engine.service.event.Listener;
import org.asaman.engine.source.fetch.SourcePackage;
import org.asaman.engine.lock.file.LockedPackage;
import org.asaman.engine.host.cache.Store;
import org.asaman.engine.toolchain.conda.CondaForge;
import org.asaman.engine.toolchain.conda.CondaPackage;
import org.asaman.engine.toolchain.conda.CondaRequest;
import org.asaman.engine.toolchain.conda.PackagePins;
import org.asaman.engine.toolchain.conda.PinnedToolchain;
import org.asaman.engine.toolchain.conda.Solution;
import org.asaman.formats.problem.Attempt;
import org.asaman.formats.requirements.ProjectName;

/// Moves some packages of one hermetic build to their newest versions, and as few other pins as it
/// can. It says why a library stays behind.
///
/// @param entry the build's present pins
/// @param source its source, which may limit the versions of its libraries
public record PinUpgrader(
    Store store,
    CondaForge channel,
    Map<String, String> markers,
    UpgradeScope upgrade,
    LockedPackage entry,
    SourcePackage source,
    Listener listener) {
  /// Returns the pins after `--upgrade NAME`.
  public PackagePins move() {
    List<CondaRequest> requests = requests();
    Optional<Set<String>> linked =
        upgrade.bundledBy(entry).or(() -> Optional.of(channel.linkedBy(root(), requests)));
    List<List<CondaPackage>> libraries =
        upgrade.names().stream().map(name -> upgrade.toMove(name, entry, linked)).toList();
    Solution solution = channel.upgrade(root(), requests, flatten(libraries));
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
            .flatMap(name -> Attempt.parse(() -> ProjectName.of(name)).stream())
            .map(name -> upgrade.packagesOf(name, entry))
            .distinct()
            .toList();
    if (!libraries.isEmpty()) {
      List<CondaRequest> requests = requests();
      report(channel.heldBack(root(), requests, flatten(libraries)), root(), libraries, requests);
    }
  }

  private PinnedToolchain root() {
    return upgrade.shared().with(entry.pins());
  }

  private static List<CondaPackage> flatten(List<List<CondaPackage>> libraries) {
    return libraries.stream().flatMap(List::stream).distinct().toList();
  }

  private List<CondaRequest> requests() {
    CondaRequirements wanted =
        new CondaRequirements(source, new SourceNeeds(source, store), markers);
    return Stream.concat(wanted.added().stream(), wanted.found(channel::libraries).stream())
        .toList();
  }

  /// Prints one line for each library. It prefers a cause outside the library, as the packages of
  /// one library always require each other.
  private void report(
      List<Solution.HeldBack> heldBack,
      PinnedToolchain pinned,
      List<List<CondaPackage>> libraries,
      List<CondaRequest> requests) {
    for (List<CondaPackage> library : libraries) {
      List<String> names = library.stream().map(CondaPackage::name).toList();
      heldBack.stream()
          .filter(held -> names.contains(held.name()))
          .min(Comparator.comparing((Solution.HeldBack held) -> names.contains(held.holder())))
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
