package org.asaman.build.source.crates;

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
import org.asaman.build.conda.InstalledToolchain;
import org.asaman.build.execution.action.BuildActionResult;
import org.asaman.build.execution.action.MerkleTreeBuilder;
import org.asaman.build.execution.action.MerkleTreeStore;
import org.asaman.build.execution.sandbox.LocalActionExecutor;
import org.asaman.build.source.fetch.SourceFetcher;
import org.asaman.formats.archive.FileNameNormalizer;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.problem.Message;
import org.asaman.formats.problem.Problem;
import org.asaman.formats.problem.SyncedProjectHints;
import org.asaman.formats.toml.TomlTableReader;
import org.asaman.host.cache.DiskCacheStore;
import org.asaman.host.pins.RegistryCrate;
import org.asaman.host.process.OperatingSystem;
import org.asaman.host.python.PythonLdLibraryPath;
import org.asaman.host.sdist.CargoFilePaths;
import org.asaman.host.sdist.GitCommitArchiver;
import org.asaman.host.sdist.SdistReader;
import org.asaman.host.sdist.SourceTree;

/// Vendors a package's Rust crates, so that its build needs no network. Each crate is verified
/// against its checksum in `Cargo.lock`.
///
/// Cargo runs only to download uncached crates or to generate a `Cargo.lock`.
///
/// @param systemFingerprint identifies the system that Cargo runs on, for use in cache keys
/// @param offlineLocation text for "crate not found" errors, such as `in bundle.tar`; present only
///   in offline mode
public record CrateVendorer(
    DiskCacheStore store,
    Supplier<LocalActionExecutor> executor,
    String python,
    PythonLdLibraryPath libraryPath,
    String systemFingerprint,
    Map<String, String> environment,
    Supplier<Optional<Path>> certificates,
    Optional<String> offlineLocation,
    Supplier<Optional<InstalledToolchain>> rustToolchain) {

  /// A request to vendor the Rust crates of one Python package.
  ///
  /// @param subject identifies the package in errors, such as `foo 1.0`
  /// @param displayName identifies the sdist in errors, such as `foo-1.0.tar.gz`
  /// @param generatedLocks the `Cargo.lock` files generated earlier for an sdist that ships none.
  ///   Pass an empty map to generate new ones
  public record Request(
      String subject,
      String displayName,
      Digest sourceTree,
      CargoFilePaths cargoFiles,
      SortedMap<String, Digest> generatedLocks,
      CrateVersionConstraints constraints,
      List<String> rustFlags) {}

  /// Returns the package's vendored crates, with the Cargo configuration that points to them.
  public VendoredCrates vendor(Request request) throws InterruptedException {
    validateGeneratedLocks(request);
    CargoFileReader fileReader = new CargoFileReader(store, request.displayName());
    CargoConfigGenerator configGenerator =
        new CargoConfigGenerator(readConfigurations(request, fileReader));
    SortedMap<String, Digest> generatedLocks = new TreeMap<>();
    TreeSet<RegistryCrate> crates = new TreeSet<>();
    List<GitCrate> gitCrates = new ArrayList<>();
    if (!configGenerator.hasVendoredCrates()) {
      SortedMap<String, Digest> locks = new TreeMap<>();
      request
          .cargoFiles()
          .locks()
          .forEach(path -> locks.put(path, sourceFileDigest(request, path)));
      if (locks.isEmpty()) {
        generatedLocks.putAll(
            request.generatedLocks().isEmpty() ? generateLocks(request) : request.generatedLocks());
        locks.putAll(generatedLocks);
      }
      locks.forEach((path, content) -> {
        String text = fileReader.read(path, content);
        crates.addAll(
            CargoLockParser.parseRegistryCrates(request.displayName() + ": " + path, text));
        gitCrates.addAll(CargoLockParser.parseGitCrates(request.displayName() + ": " + path, text));
      });
      // Cargo runs only if a crate is not cached yet.
      if (!crates.stream().allMatch(crate -> findCachedCrate(request, crate).isPresent())) {
        fetch(request, locks.keySet(), generatedLocks);
      }
    }
    MerkleTreeBuilder vendorTree = new MerkleTreeBuilder();
    Set<String> folderNames = new HashSet<>();
    for (RegistryCrate crate : crates) {
      if (!folderNames.add(crate.folderName())) {
        throw vendoringError(
            request, "its Cargo.lock files list two different crates as " + crate.folderName());
      }
      Digest archive =
          findCachedCrate(request, crate)
              .orElseThrow(() ->
                  vendoringError(
                      request,
                      "no registry has the crate %s %s with the checksum in Cargo.lock"
                          .formatted(crate.name(), crate.version())));
      vendorTree.addDirectory(crate.folderName(), unpack(crate, archive));
    }
    String gitReplacements =
        new GitCrateVendorer(store, environment, offlineLocation)
            .addTo(vendorTree, gitCrates, request.displayName());
    return new VendoredCrates(
        List.copyOf(crates),
        new OtherCrateFinder(store, request).find(crates, gitCrates),
        !gitCrates.isEmpty(),
        vendorTree.store(store),
        store.put(configGenerator.render(request.rustFlags(), gitReplacements)),
        configGenerator.targetsNativeCpu(),
        generatedLocks);
  }

  /// Packs the commits of the crates from git for a bundle. Returns each archive by its commit id.
  public Map<String, Digest> packGitCrates(Request request) {
    GitCrateVendorer gitVendorer = new GitCrateVendorer(store, environment, offlineLocation);
    Map<String, Digest> archives = new TreeMap<>();
    readLocks(request)
        .forEach((path, text) -> {
          for (GitCrate crate :
              CargoLockParser.parseGitCrates(request.displayName() + ": " + path, text)) {
            archives.computeIfAbsent(
                crate.commit(),
                _ -> gitVendorer.pack(crate, GitCommitArchiver.GitDirectory.INCLUDE));
          }
        });
    return archives;
  }

  /// Returns the text of the source's `Cargo.lock` files, or else of those that the build lock
  /// holds for it.
  SortedMap<String, String> readLocks(Request request) {
    validateGeneratedLocks(request);
    SortedMap<String, Digest> files = new TreeMap<>(request.generatedLocks());
    request.cargoFiles().locks().forEach(path -> files.put(path, sourceFileDigest(request, path)));
    CargoFileReader fileReader = new CargoFileReader(store, request.displayName());
    SortedMap<String, String> locks = new TreeMap<>();
    files.forEach((path, content) -> locks.put(path, fileReader.read(path, content)));
    return locks;
  }

  /// Validates the paths of the generated `Cargo.lock` files that are embedded in the build lock
  /// file. They get written into the source tree, so a tampered path could overwrite source code.
  ///
  /// Each generated file must go next to a `Cargo.toml`. If the package ships its own `Cargo.lock`,
  /// all generated files are rejected.
  private static void validateGeneratedLocks(Request request) {
    Set<String> allowedPaths =
        request.cargoFiles().manifests().stream()
            .map(CrateVendorer::lockPathFor)
            .collect(Collectors.toSet());
    boolean valid =
        request.cargoFiles().locks().isEmpty()
            && allowedPaths.containsAll(request.generatedLocks().keySet());
    if (!request.generatedLocks().isEmpty() && !valid) {
      throw AsamanException.badFile(
          request.displayName(),
          Message.of(
                  "the build lock adds an unexpected Cargo.lock to this package",
                  Hint.of("check who changed the build lock"),
                  SyncedProjectHints.syncOrLock("then recreate it with", "--upgrade"))
              .withDetail(
                  request.cargoFiles().locks().isEmpty()
                      ? "its path matches no Cargo.toml of the package"
                      : "the package already has its own Cargo.lock")
              .withDetail("the entry could change what is built, so it may be tampering"));
    }
  }

  static String manifestPathFor(String lock) {
    return lock.replaceAll("Cargo\\.lock$", "Cargo.toml");
  }

  private static String lockPathFor(String manifest) {
    return manifest.replaceAll("Cargo\\.toml$", "Cargo.lock");
  }

  private List<TomlTableReader> readConfigurations(Request request, CargoFileReader fileReader) {
    return request.cargoFiles().configurations().stream()
        .map(path ->
            TomlTableReader.parse(
                request.displayName() + ": " + path,
                fileReader.read(path, sourceFileDigest(request, path)),
                Hint.of("report this to the package's maintainers")))
        .toList();
  }

  private Digest sourceFileDigest(Request request, String path) {
    return new MerkleTreeStore(store).findFile(request.sourceTree(), path).orElseThrow();
  }

  /// Finds a `.crate` file in the cache by its checksum.
  ///
  /// For a package without a `Cargo.lock`, the checksum may come from the build lock or a
  /// `.build.json` file. An attacker could edit it to pass off any cached file as this crate. So in
  /// that case, Cargo must have downloaded the file under this crate's name and version. Offline
  /// builds cannot download crates, so they report this check as skipped.
  private Optional<Digest> findCachedCrate(Request request, RegistryCrate crate) {
    return store
        .findBySha256(crate.sha256())
        .filter(_ ->
            request.generatedLocks().isEmpty()
                || offlineLocation.isPresent()
                || store.findValue(downloadKey(crate.fileName(), crate.sha256())).isPresent());
  }

  private static Digest downloadKey(String fileName, String sha256) {
    return Digest.ofLines("fetched crate 1", fileName, sha256);
  }

  /// Generates the `Cargo.lock` files for a package that has none. They are cached, so that later
  /// builds use the same crate versions.
  private SortedMap<String, Digest> generateLocks(Request request) throws InterruptedException {
    SortedMap<String, Digest> locks = new TreeMap<>();
    Optional<BuildActionResult> cargoResult = Optional.empty();
    List<String> manifests = request.cargoFiles().manifests();
    for (int i = 0; i < manifests.size(); i++) {
      String path = lockPathFor(manifests.get(i));
      Digest key =
          Digest.ofLines(
              "cargo lock 2",
              request.sourceTree().toString(),
              path,
              newFetcher(request).cacheKey(),
              systemFingerprint + request.constraints().cacheKey());
      Optional<Digest> lock = store.findDigest(key).filter(store::has);
      if (lock.isEmpty()) {
        if (cargoResult.isEmpty()) {
          cargoResult = Optional.of(runCargo(request, request.sourceTree(), manifests, manifests));
        }
        lock = CrateFetcher.findOutput(cargoResult.get(), i + ".lock");
        store.putValue(
            key, lock.orElseThrow(() -> vendoringError(request, "Cargo failed to create " + path)));
      }
      locks.put(path, lock.get());
    }
    return locks;
  }

  /// Downloads crates again, bypassing the cache, and throws if the registry has deleted one.
  /// Covers only the crates in `Cargo.lock` files that asaman generated.
  public void refetch(Request request) throws InterruptedException {
    if (!request.generatedLocks().isEmpty()) {
      validateGeneratedLocks(request);
      fetch(request, request.generatedLocks().keySet(), request.generatedLocks());
    }
  }

  private void fetch(
      Request request, Collection<String> lockPaths, SortedMap<String, Digest> generatedLocks)
      throws InterruptedException {
    BuildActionResult _ =
        runCargo(
            request,
            withGeneratedLocks(request.sourceTree(), generatedLocks),
            lockPaths.stream().map(CrateVendorer::manifestPathFor).toList(),
            List.of());
  }

  Digest withGeneratedLocks(Digest sourceTree, SortedMap<String, Digest> generatedLocks) {
    Digest tree = sourceTree;
    for (var lock : generatedLocks.entrySet()) {
      tree = new MerkleTreeStore(store).withFile(tree, lock.getKey(), lock.getValue());
    }
    return tree;
  }

  /// Runs Cargo to download crates. Each crate is hashed and cached, so that it can later be found
  /// by its SHA-256.
  private BuildActionResult runCargo(
      Request request, Digest sourceTree, List<String> manifests, List<String> manifestsToLock)
      throws InterruptedException {
    if (offlineLocation.isPresent()) {
      throw vendoringError(request, "some of its Rust crates are not " + offlineLocation.get());
    }
    BuildActionResult result = newFetcher(request).fetch(sourceTree, manifests, manifestsToLock);
    result.outputs().stream()
        .filter(output -> output.path().endsWith(".crate"))
        .forEach(output -> {
          store.indexBySha256(output.digest());
          store.putValue(
              downloadKey(output.path().replaceFirst(".*/", ""), output.digest().hash()),
              output.digest());
        });
    return result;
  }

  CrateFetcher newFetcher(Request request) {
    return new CrateFetcher(this, request, rustToolchain.get());
  }

  private AsamanException vendoringError(Request request, String message) {
    return new AsamanException(
        new Problem.BuildFailed(
            request.subject(),
            Message.of(
                message,
                offlineLocation.isPresent()
                    ? Hint.of("create the bundle again with `asaman bundle`")
                    : Hint.of("report this to the package's maintainers"))));
  }

  /// Unpacks a crate into the cache and returns the directory's digest. Adds the
  /// `.cargo-checksum.json` that Cargo requires of vendored crates.
  private Digest unpack(RegistryCrate crate, Digest archive) {
    return storeTreeOnce(
        store, Digest.ofUtf8("crate 1\n" + crate), () -> readCrate(crate, archive));
  }

  private SourceTree readCrate(RegistryCrate crate, Digest archive) {
    SortedMap<String, SourceTree.Entry> entries =
        new TreeMap<>(SdistReader.readCrate(crate.fileName(), archive, store).entries());
    if (OperatingSystem.current() != OperatingSystem.LINUX) {
      // The file system may be case-insensitive, so keep only the first of any paths that differ
      // only in case.
      Set<String> foldedPaths = new HashSet<>();
      entries.keySet().removeIf(path -> !foldedPaths.add(FileNameNormalizer.fold(path)));
    }
    String checksumJson = "{\"files\":{},\"package\":\"" + crate.sha256() + "\"}";
    Digest content = store.putText(checksumJson);
    entries.keySet().removeIf(path -> path.startsWith(".cargo-checksum.json/"));
    entries.put(".cargo-checksum.json", new SourceTree.Entry.File(content));
    return new SourceTree(entries);
  }

  /// Returns the directory that is cached under `key`. Calls `loader` if any of its files is
  /// missing.
  static Digest storeTreeOnce(DiskCacheStore store, Digest key, Supplier<SourceTree> loader) {
    Optional<Digest> cachedFolder =
        store.findDigest(key).filter(folder -> MerkleTreeBuilder.isFullyCached(folder, store));
    if (cachedFolder.isPresent()) {
      return cachedFolder.get();
    }
    Digest folder = SourceFetcher.storeTree(loader.get(), store);
    store.putValue(key, folder);
    return folder;
  }
}
