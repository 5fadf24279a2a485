package org.asaman.build.source.crates;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.asaman.build.execution.action.BuildActionResult;
import org.asaman.build.source.patch.PatchWriter;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.problem.Message;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.host.cache.DiskCacheStore;
import org.asaman.host.pins.RegistryCrate;
import tools.jackson.databind.json.JsonMapper;

/// Has Cargo update some crates of a package, and describes the result as a patch of `Cargo.lock`.
///
/// @param request the package. Its constraints give the latest publication time
public record CrateUpdater(CrateVendorer vendorer, CrateVendorer.Request request) {
  /// Updates the crates as far as the manifests allow. Other crates move only if these need it.
  ///
  /// @param names if this is empty, only adds the crates that the source's own `Cargo.lock` lacks
  public CrateUpdate update(LockedCrates lockedCrates, Set<ProjectName> names)
      throws InterruptedException {
    List<Message> heldBack = new ArrayList<>();
    lockedCrates.otherCrates().stream()
        .filter(crate -> LockedCrates.isAnyOf(crate.name(), names))
        .forEach(crate ->
            heldBack.add(
                cannotUpdate(
                    crate.name() + " " + crate.version(),
                    crate.origin() == OtherCrate.Origin.GIT
                        ? "it comes from a git commit"
                        : "the source distribution has its own copy of it")));
    List<String> crates =
        lockedCrates.crates().stream()
            .map(RegistryCrate::name)
            .filter(name -> LockedCrates.isAnyOf(name, names))
            .distinct()
            .toList();

    SortedMap<String, String> oldLocks = vendorer.readLocks(request);
    if (oldLocks.entrySet().stream()
        .anyMatch(
            lock -> !CargoLockParser.parseGitCrates(lock.getKey(), lock.getValue()).isEmpty())) {
      crates.forEach(crate ->
          heldBack.add(
              cannotUpdate(
                  crate, "other crates come from git, which asaman does not let Cargo contact")));
    } else if (names.isEmpty() ? !request.cargoFiles().locks().isEmpty() : !crates.isEmpty()) {
      return runCargo(oldLocks, crates, heldBack);
    }
    return new CrateUpdate("", List.of(), heldBack);
  }

  private static Message cannotUpdate(String crate, String cause) {
    return Message.of("cannot upgrade the crate " + crate)
        .withCause(cause)
        .withHints(
            Hint.of("change it in a copy of the package's source, and add the diff to `patches`"));
  }

  private CrateUpdate runCargo(
      SortedMap<String, String> oldLocks, List<String> crates, List<Message> heldBack)
      throws InterruptedException {
    DiskCacheStore store = vendorer.store();
    List<String> paths = List.copyOf(oldLocks.keySet());
    BuildActionResult result =
        vendorer
            .newFetcher(request)
            .update(paths.stream().map(CrateVendorer::manifestPathFor).toList(), crates);
    CargoFileReader reader = new CargoFileReader(store, request.displayName());
    SortedMap<String, String> newLocks = new TreeMap<>(oldLocks);
    for (int i = 0; i < paths.size(); i++) {
      String path = paths.get(i);
      CrateFetcher.findOutput(result, i + ".lock")
          .ifPresent(content -> newLocks.put(path, reader.read(path, content)));
    }
    Stream<Message> reasons =
        Stream.of(
                JsonMapper.shared()
                    .readValue(
                        store.read(CrateFetcher.findOutput(result, "held-back.json").orElseThrow()),
                        HeldBackCrate[].class))
            .map(HeldBackCrate::describe);
    // If the source has no Cargo.lock, the patch creates each one.
    StringBuilder patch = new StringBuilder();
    if (!newLocks.equals(oldLocks)) {
      Map<String, String> sourceLocks = request.generatedLocks().isEmpty() ? oldLocks : Map.of();
      newLocks.forEach((path, text) ->
          patch.append(PatchWriter.diff(path, Optional.ofNullable(sourceLocks.get(path)), text)));
    }
    return new CrateUpdate(
        patch.toString(),
        changes(parseCrates(oldLocks), parseCrates(newLocks)),
        Stream.concat(heldBack.stream(), reasons).distinct().toList());
  }

  private List<RegistryCrate> parseCrates(SortedMap<String, String> locks) {
    return locks.entrySet().stream()
        .flatMap(lock ->
            CargoLockParser.parseRegistryCrates(
                request.displayName() + ": " + lock.getKey(), lock.getValue())
                .stream())
        .distinct()
        .sorted()
        .toList();
  }

  private static List<CrateUpdate.Change> changes(
      List<RegistryCrate> oldCrates, List<RegistryCrate> newCrates) {
    List<RegistryCrate> removedCrates = new ArrayList<>(oldCrates);
    removedCrates.removeAll(newCrates);
    List<CrateUpdate.Change> changes = new ArrayList<>();
    for (RegistryCrate crate : newCrates) {
      if (!oldCrates.contains(crate)) {
        // A lock can have several incompatible versions of a crate. The longest common start shows
        // which one has moved.
        String oldVersion =
            removedCrates.stream()
                .filter(oldCrate -> oldCrate.name().equals(crate.name()))
                .map(RegistryCrate::version)
                .max(
                    Comparator.comparingInt(version ->
                        Arrays.mismatch(version.toCharArray(), crate.version().toCharArray())))
                .orElse("");
        changes.add(new CrateUpdate.Change(crate.name(), oldVersion, crate.version()));
      }
    }
    return changes;
  }
}
