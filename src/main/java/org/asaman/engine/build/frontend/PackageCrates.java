package org.asaman.engine.build.frontend;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import org.asaman.engine.source.crates.Crate;
import org.asaman.engine.source.crates.Crates;
import org.asaman.engine.source.crates.LockedCrates;
import org.asaman.engine.source.crates.Vendored;
import org.asaman.engine.source.crates.WantedCrates;
import org.asaman.engine.buildenv.resolver.ToolWheel;
import org.asaman.engine.service.event.Event;
import org.asaman.engine.service.event.Listener;
import org.asaman.engine.source.fetch.SourcePackage;
import org.asaman.engine.host.cache.Store;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.PinFile;
import org.asaman.formats.problem.Problem;

/// The crates of the packages of one run, each package's brought into the store once.
public final class PackageCrates {
  /// What calls Cargo to build a wheel.
  private static final List<String> CALLERS = List.of("maturin", "setuptools-rust");

  private final Store store;
  private final Function<SourcePackage, Crates> crates;
  private final boolean pinned;
  private final Listener listener;
  private final Map<Crates.Order, Vendored> vendored = new ConcurrentHashMap<>();
  private final Set<String> warned = ConcurrentHashMap.newKeySet();

  /// @param pinned whether this run writes the crates that it chooses into a lock
  public PackageCrates(
      Store store, Function<SourcePackage, Crates> crates, boolean pinned, Listener listener) {
    this.pinned = pinned;
    this.store = store;
    this.crates = crates;
    this.listener = listener;
  }

  public static boolean callsCargo(List<ToolWheel> wheels) {
    return wheels.stream().anyMatch(wheel -> CALLERS.contains(wheel.name().toString()));
  }

  /// What Cargo gets, if the package has something for it and its environment something that calls
  /// it.
  ///
  /// @param installed empty where it is not known what is installed
  Optional<Vendored> of(
      SourcePackage source,
      RequirementSource requirements,
      Optional<List<ToolWheel>> installed,
      BuildVariant variant)
      throws InterruptedException {
    boolean needsCrates =
        !source.cargo().isEmpty() && installed.map(PackageCrates::callsCargo).orElse(true);
    // Locked crates are checked even if the build does not use them, as the SBOM lists them.
    if (requirements instanceof RequirementSource.Locked locked
        && locked
            .crates()
            .filter(listed -> needsCrates || !listed.crates().isEmpty())
            .isPresent()) {
      return Optional.of(vendored(source, locked.crates().get(), locked.file()))
          .filter(_ -> needsCrates);
    }
    if (!needsCrates) {
      return Optional.empty();
    }
    Vendored found = vendored(source, LockedCrates.NONE.madeLocks(), variant.crates());
    if (!pinned && !found.madeLocks().isEmpty() && warned.add(source.subject())) {
      listener.warn(
          source.subject()
              + ": has no Cargo.lock, so asaman chose the versions of its crates; "
              + howToPin(source));
    }
    return Optional.of(found);
  }

  /// A project's lock holds for later commits, so it leaves crates to Cargo.
  private static String howToPin(SourcePackage source) {
    return switch (source.kind()) {
      case ARCHIVE, COMMIT, UNVERSIONED_COMMIT ->
          "pin them with asaman lock and a requirements file";
      case FOLDER -> "to pin them, run cargo generate-lockfile and commit Cargo.lock";
      case PROJECT_SDIST -> "to pin them, include Cargo.lock in your source distribution";
    };
  }

  public Map<Crate, Digest> files(SourcePackage source, LockedCrates locked, PinFile lock)
      throws InterruptedException {
    Map<Crate, Digest> files = new TreeMap<>();
    Vendored found = vendored(source, locked, lock);
    if (found.usesGit()) {
      throw AsamanException.badFile(
          source.subject(),
          "has a crate from git, which a bundle cannot hold",
          "leave it out, and build it with a network");
    }
    found.crates().forEach(crate -> files.put(crate, store.named(crate.sha256()).orElseThrow()));
    return files;
  }

  private Vendored vendored(SourcePackage source, LockedCrates locked, PinFile lock)
      throws InterruptedException {
    Crates.Order order = order(source, locked.madeLocks(), WantedCrates.NEWEST);
    if (lock.strict()
        && lock.kind() == PinFile.Kind.REQUIREMENTS_LOCK
        && !vendored.containsKey(order)) {
      crates.apply(source).fetchAgain(order);
    }
    Vendored found = vendored(source, locked.madeLocks(), WantedCrates.NEWEST);
    if (!found.crates().equals(locked.crates())) {
      throw new AsamanException(
          new Problem.StaleLock(
              lock,
              source.subject() + ": its Cargo.lock has different crates",
              source.name().value()));
    }
    return found;
  }

  private Vendored vendored(
      SourcePackage source, SortedMap<String, String> madeLocks, WantedCrates wanted)
      throws InterruptedException {
    Crates.Order order = order(source, madeLocks, wanted);
    Vendored known = vendored.get(order);
    if (known == null) {
      listener.on(new Event.Phase(source.subject(), "crates"));
      try {
        known = crates.apply(source).vendor(order);
      } catch (AsamanException e) {
        // The user cannot edit a file of Cargo's inside an sdist, so the sdist counts as refused.
        throw e.problem() instanceof Problem.BadPlace place && !source.isOwnProject()
            ? AsamanException.badArchive(
                place.file() + ":" + place.line(),
                "",
                place.what() + (place.hint().isEmpty() ? "" : "; " + place.hint()))
            : e;
      }
      vendored.put(order, known);
    }
    return known;
  }

  private Crates.Order order(
      SourcePackage source, SortedMap<String, String> madeLocks, WantedCrates wanted) {
    SortedMap<String, Digest> locks = new TreeMap<>();
    madeLocks.forEach((path, text) -> locks.put(path, store.putText(text)));
    return new Crates.Order(
        source.subject(),
        source.sdist().fileName(),
        source.tree(),
        source.cargo(),
        locks,
        wanted,
        BuildVariables.rustFlags(source.release()));
  }

  /// What is to be written down of a package's crates, if it has some.
  public static LockedCrates locked(Optional<Vendored> vendored, Store store) {
    SortedMap<String, String> texts = new TreeMap<>();
    vendored
        .map(Vendored::madeLocks)
        .ifPresent(locks -> locks.forEach((path, lock) -> texts.put(path, store.readText(lock))));
    return new LockedCrates(vendored.map(Vendored::crates).orElse(List.of()), texts);
  }
}
