package org.asaman.engine.source.crates;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.asaman.engine.execution.action.ActionResult;
import org.asaman.engine.execution.action.MerkleTreeStore;
import org.asaman.engine.execution.sandbox.LocalExecutor;
import org.asaman.engine.execution.action.MerkleTreeBuilder;
import org.asaman.engine.source.fetch.SourceFetcher;
import org.asaman.engine.host.process.OperatingSystem;
import org.asaman.engine.toolchain.python.PythonLibraryPath;
import org.asaman.engine.source.sdist.CargoFilePaths;
import org.asaman.engine.source.sdist.SdistReader;
import org.asaman.engine.source.sdist.SourceTree;
import org.asaman.engine.host.cache.CacheStore;
import org.asaman.engine.toolchain.conda.InstalledToolchain;
import org.asaman.formats.archive.FileNameNormalizer;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.Problem;
import org.asaman.formats.toml.TomlTableReader;

/// Brings the crates that a source locks into the store, each checked against its checksum, so that
/// the build needs no network.
///
/// Cargo fetches them, in a step of its own; what is known from before, or was taken from a bundle,
/// is not fetched again.
///
/// @param executor runs Cargo, if something has to be fetched
/// @param salt tells the system that Cargo runs in from others
/// @param offline where everything is taken from, if no network is used
public record CrateVendorer(
    CacheStore store,
    Supplier<LocalExecutor> executor,
    String python,
    PythonLibraryPath libraryPath,
    String salt,
    Map<String, String> environment,
    Supplier<Optional<Path>> certificates,
    Optional<String> offline,
    Supplier<Optional<InstalledToolchain>> rust) {

  /// What Cargo is asked for.
  ///
  /// @param madeLocks by path, what stands for each `Cargo.lock` that the source lacks; they are
  ///   made where they are empty
  public record Order(
      String subject,
      String shown,
      Digest source,
      CargoFilePaths files,
      SortedMap<String, Digest> madeLocks,
      CrateVersionConstraints wanted,
      List<String> flags) {}

  /// The crates of a source, and how Cargo is told of them.
  public VendoredCrates vendor(Order order) throws InterruptedException {
    checkMadeLocks(order);
    CargoFileReader texts = new CargoFileReader(store, order.shown());
    CargoConfiguration configuration = new CargoConfiguration(configurations(order, texts));
    SortedMap<String, Digest> madeLocks = new TreeMap<>();
    TreeSet<Crate> crates = new TreeSet<>();
    List<GitCrate> fromGit = new ArrayList<>();
    if (!configuration.vendors()) {
      SortedMap<String, Digest> locks = new TreeMap<>();
      order.files().locks().forEach(path -> locks.put(path, file(order, path)));
      if (locks.isEmpty()) {
        madeLocks.putAll(order.madeLocks().isEmpty() ? makeLocks(order) : order.madeLocks());
        locks.putAll(madeLocks);
      }
      locks.forEach((path, content) -> {
        String text = texts.read(path, content);
        crates.addAll(CargoLock.read(order.shown() + ": " + path, text));
        fromGit.addAll(CargoLock.fromGit(order.shown() + ": " + path, text));
      });
      fetch(order, crates, locks.keySet(), madeLocks);
    }
    MerkleTreeBuilder tree = new MerkleTreeBuilder();
    Set<String> folders = new HashSet<>();
    for (Crate crate : crates) {
      if (!folders.add(crate.folder())) {
        throw missing(order, "its locks pin two different crates " + crate.folder());
      }
      Digest file =
          file(order, crate)
              .orElseThrow(() ->
                  missing(
                      order,
                      "no registry has %s %s with the checksum of its Cargo.lock"
                          .formatted(crate.name(), crate.version())));
      tree.addDirectory(crate.folder(), unpacked(crate, file));
    }
    String repositories =
        new GitCrateVendorer(store, environment, offline).addTo(tree, fromGit, order.shown());
    return new VendoredCrates(
        List.copyOf(crates),
        !fromGit.isEmpty(),
        tree.store(store),
        store.put(configuration.text(order.flags(), repositories)),
        configuration.isForOwnProcessor(),
        madeLocks);
  }

  /// A lock may be made where the source has none, and nothing else may be put in its place.
  private static void checkMadeLocks(Order order) {
    Set<String> lacking =
        order.files().manifests().stream().map(CrateVendorer::lockOf).collect(Collectors.toSet());
    boolean fits =
        order.files().locks().isEmpty() && lacking.containsAll(order.madeLocks().keySet());
    if (!order.madeLocks().isEmpty() && !fits) {
      throw AsamanException.badFile(
          order.shown(),
          "has a Cargo.lock of its own, and the lock file adds another",
          "run asaman lock again");
    }
  }

  private static String lockOf(String manifest) {
    return manifest.replaceAll("Cargo\\.toml$", "Cargo.lock");
  }

  private List<TomlTableReader> configurations(Order order, CargoFileReader texts) {
    return order.files().configurations().stream()
        .map(path ->
            TomlTableReader.parse(
                order.shown() + ": " + path,
                texts.read(path, file(order, path)),
                "tell the maintainers of the package"))
        .toList();
  }

  private Digest file(Order order, String path) {
    return new MerkleTreeStore(store).findFile(order.source(), path).orElseThrow();
  }

  /// A `Cargo.lock` from asaman's lock or a record could name any file of the cache. So its crates
  /// count only if Cargo fetched them under their names.
  private Optional<Digest> file(Order order, Crate crate) {
    return store
        .findBySha256(crate.sha256())
        .filter(_ ->
            order.madeLocks().isEmpty()
                || offline.isPresent()
                || store.findValue(fetchedKey(crate.fileName(), crate.sha256())).isPresent());
  }

  private static Digest fetchedKey(String fileName, String sha256) {
    return Digest.ofLines("fetched crate 1", fileName, sha256);
  }

  /// Locks for the manifests of a source that has none; they are remembered, so that every build
  /// with this store has the same ones.
  private SortedMap<String, Digest> makeLocks(Order order) throws InterruptedException {
    SortedMap<String, Digest> locks = new TreeMap<>();
    Optional<ActionResult> made = Optional.empty();
    List<String> manifests = order.files().manifests();
    for (int i = 0; i < manifests.size(); i++) {
      String path = lockOf(manifests.get(i));
      Digest key =
          Digest.ofLines(
              "cargo lock 2",
              order.source().toString(),
              path,
              cargo().identity(),
              salt + order.wanted().key());
      Optional<Digest> lock = store.findDigest(key).filter(store::has);
      if (lock.isEmpty()) {
        if (made.isEmpty()) {
          made = Optional.of(fetched(order, order.source(), manifests, manifests));
        }
        lock = CrateFetcher.file(made.get(), i + ".lock");
        store.putValue(key, lock.orElseThrow(() -> missing(order, "Cargo made no " + path)));
      }
      locks.put(path, lock.get());
    }
    return locks;
  }

  /// Fetches what is not known yet of the crates.
  private void fetch(
      Order order,
      Collection<Crate> crates,
      Collection<String> locks,
      SortedMap<String, Digest> madeLocks)
      throws InterruptedException {
    if (!crates.stream().allMatch(crate -> file(order, crate).isPresent())) {
      fetch(order, locks, madeLocks);
    }
  }

  /// Has Cargo fetch the crates that only asaman's lock pins, whatever the cache has. That fails if
  /// the registry has deleted one.
  public void fetchAgain(Order order) throws InterruptedException {
    if (!order.madeLocks().isEmpty()) {
      checkMadeLocks(order);
      fetch(order, order.madeLocks().keySet(), order.madeLocks());
    }
  }

  private void fetch(Order order, Collection<String> locks, SortedMap<String, Digest> madeLocks)
      throws InterruptedException {
    Digest source = order.source();
    for (var lock : madeLocks.entrySet()) {
      source = new MerkleTreeStore(store).withFile(source, lock.getKey(), lock.getValue());
    }
    List<String> manifests =
        locks.stream().map(p -> p.replaceAll("Cargo\\.lock$", "Cargo.toml")).toList();
    ActionResult _ = fetched(order, source, manifests, List.of());
  }

  /// Runs Cargo; every crate that it brought is known afterwards by the hash that it really has.
  private ActionResult fetched(
      Order order, Digest source, List<String> manifests, List<String> withoutLock)
      throws InterruptedException {
    if (offline.isPresent()) {
      throw missing(order, "its crates are not all " + offline.get());
    }
    ActionResult result =
        cargo()
            .run(executor.get(), order.subject(), source, manifests, withoutLock, order.wanted());
    result.outputs().stream()
        .filter(file -> file.path().endsWith(".crate"))
        .forEach(file -> {
          store.indexBySha256(file.digest());
          store.putValue(
              fetchedKey(file.path().replaceFirst(".*/", ""), file.digest().hash()), file.digest());
        });
    return result;
  }

  private CrateFetcher cargo() {
    return new CrateFetcher(store, python, libraryPath, environment, certificates, rust.get());
  }

  private AsamanException missing(Order order, String what) {
    return new AsamanException(
        new Problem.BuildFailed(
            order.subject(),
            what,
            List.of(),
            "",
            offline.isPresent() ? "run asaman bundle again" : "tell its maintainers"));
  }

  /// The folder of one crate, with the file that Cargo checks it by.
  private Digest unpacked(Crate crate, Digest file) {
    Digest key = Digest.ofUtf8("crate 1\n" + crate);
    Optional<Digest> remembered =
        store.findDigest(key).filter(folder -> MerkleTreeBuilder.isFullyCached(folder, store));
    if (remembered.isPresent()) {
      return remembered.get();
    }
    SortedMap<String, SourceTree.Entry> entries =
        new TreeMap<>(SdistReader.readCrate(crate.fileName(), file, store).entries());
    if (OperatingSystem.current() != OperatingSystem.LINUX) {
      // Here one file stands for all whose names differ in case alone.
      Set<String> seen = new HashSet<>();
      entries.keySet().removeIf(path -> !seen.add(FileNameNormalizer.fold(path)));
    }
    String checksum = "{\"files\":{},\"package\":\"" + crate.sha256() + "\"}";
    Digest content = store.putText(checksum);
    entries.keySet().removeIf(path -> path.startsWith(".cargo-checksum.json/"));
    entries.put(".cargo-checksum.json", new SourceTree.Entry.File(content));
    Digest folder = SourceFetcher.store(new SourceTree(entries), store);
    store.putValue(key, folder);
    return folder;
  }
}
