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
import org.asaman.engine.source.crates.CrateVendorer;
import org.asaman.engine.source.crates.LockedCrates;
import org.asaman.engine.source.crates.VendoredCrates;
import org.asaman.engine.source.crates.CrateVersionConstraints;
import org.asaman.engine.buildenv.resolver.BuildToolWheel;
import org.asaman.engine.service.event.ProgressEvent;
import org.asaman.engine.service.event.ProgressListener;
import org.asaman.engine.source.fetch.SourcePackage;
import org.asaman.engine.host.cache.CacheStore;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.PinFile;
import org.asaman.formats.problem.Problem;

/// The crates of the packages of one run, each package's brought into the store once.
public final class CrateProvider {
  /// What calls Cargo to build a wheel.
  private static final List<String> CALLERS = List.of("maturin", "setuptools-rust");

  private final CacheStore store;
  private final Function<SourcePackage, CrateVendorer> crates;
  private final boolean pinned;
  private final ProgressListener listener;
  private final Map<CrateVendorer.Order, VendoredCrates> vendored = new ConcurrentHashMap<>();
  private final Set<String> warned = ConcurrentHashMap.newKeySet();

  /// @param pinned whether this run writes the crates that it chooses into a lock
  public CrateProvider(
      CacheStore store, Function<SourcePackage, CrateVendorer> crates, boolean pinned, ProgressListener listener) {
    this.pinned = pinned;
    this.store = store;
    this.crates = crates;
    this.listener = listener;
  }

  public static boolean callsCargo(List<BuildToolWheel> wheels) {
    return wheels.stream().anyMatch(wheel -> CALLERS.contains(wheel.name().toString()));
  }

  /// What Cargo gets, if the package has something for it and its environment something that calls
  /// it.
  ///
  /// @param installed empty where it is not known what is installed
  Optional<VendoredCrates> of(
      SourcePackage source,
      BuildRequirementProvider requirements,
      Optional<List<BuildToolWheel>> installed,
      BuildVariant variant)
      throws InterruptedException {
    boolean needsCrates =
        !source.cargo().isEmpty() && installed.map(CrateProvider::callsCargo).orElse(true);
    // Locked crates are checked even if the build does not use them, as the SBOM lists them.
    if (requirements instanceof BuildRequirementProvider.Locked locked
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
    VendoredCrates found = vendored(source, LockedCrates.NONE.madeLocks(), variant.crates());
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
    VendoredCrates found = vendored(source, locked, lock);
    if (found.usesGit()) {
      throw AsamanException.badFile(
          source.subject(),
          "has a crate from git, which a bundle cannot hold",
          "leave it out, and build it with a network");
    }
    found.crates().forEach(crate -> files.put(crate, store.named(crate.sha256()).orElseThrow()));
    return files;
  }

  private VendoredCrates vendored(SourcePackage source, LockedCrates locked, PinFile lock)
      throws InterruptedException {
    CrateVendorer.Order order = order(source, locked.madeLocks(), CrateVersionConstraints.NEWEST);
    if (lock.strict()
        && lock.kind() == PinFile.Kind.REQUIREMENTS_LOCK
        && !vendored.containsKey(order)) {
      crates.apply(source).fetchAgain(order);
    }
    VendoredCrates found = vendored(source, locked.madeLocks(), CrateVersionConstraints.NEWEST);
    if (!found.crates().equals(locked.crates())) {
      throw new AsamanException(
          new Problem.StaleLock(
              lock,
              source.subject() + ": its Cargo.lock has different crates",
              source.name().value()));
    }
    return found;
  }

  private VendoredCrates vendored(
      SourcePackage source, SortedMap<String, String> madeLocks, CrateVersionConstraints wanted)
      throws InterruptedException {
    CrateVendorer.Order order = order(source, madeLocks, wanted);
    VendoredCrates known = vendored.get(order);
    if (known == null) {
      listener.onEvent(new ProgressEvent.Phase(source.subject(), "crates"));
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

  private CrateVendorer.Order order(
      SourcePackage source, SortedMap<String, String> madeLocks, CrateVersionConstraints wanted) {
    SortedMap<String, Digest> locks = new TreeMap<>();
    madeLocks.forEach((path, text) -> locks.put(path, store.putText(text)));
    return new CrateVendorer.Order(
        source.subject(),
        source.sdist().fileName(),
        source.tree(),
        source.cargo(),
        locks,
        wanted,
        BuildEnvironmentVariables.rustFlags(source.release()));
  }

  /// What is to be written down of a package's crates, if it has some.
  public static LockedCrates locked(Optional<VendoredCrates> vendored, CacheStore store) {
    SortedMap<String, String> texts = new TreeMap<>();
    vendored
        .map(VendoredCrates::madeLocks)
        .ifPresent(locks -> locks.forEach((path, lock) -> texts.put(path, store.readText(lock))));
    return new LockedCrates(vendored.map(VendoredCrates::crates).orElse(List.of()), texts);
  }
}
