package org.asaman.build.buildenv.resolver;

import java.net.URI;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.problem.PinnedBuildInputsFile;
import org.asaman.host.cache.DiskCacheStore;
import org.asaman.host.concurrent.ComputeOnceMap;
import org.asaman.host.index.BestWheelSelector;
import org.asaman.host.index.DistributionFile;
import org.asaman.host.index.IndexProjectPage;
import org.asaman.host.index.LockedDistributionVerifier;
import org.asaman.host.index.PackageIndexClient;
import org.asaman.host.pins.BuildToolWheel;
import org.asaman.host.pins.PinnedBuildRequirement;
import org.asaman.host.python.PythonInterpreter;

/// Downloads the wheel of each pinned build requirement, and verifies its hash.
///
/// The cache stores which wheel was selected for a requirement, so later runs need not query the
/// index.
public final class BuildToolDownloader implements BuildToolWheelProvider {
  private final DiskCacheStore store;
  private final PackageIndexClient index;
  private final PythonInterpreter interpreter;
  private final BestWheelSelector wheelSelector;
  private final Function<PinnedBuildRequirement, Optional<List<DistributionFile>>> lockedFileLookup;
  private final ComputeOnceMap<PinnedBuildRequirement, BuildToolWheel> wheels =
      new ComputeOnceMap<>();

  public BuildToolDownloader(
      DiskCacheStore store, PackageIndexClient index, PythonInterpreter interpreter) {
    this(
        store, index, interpreter, new BestWheelSelector(interpreter::tags), _ -> Optional.empty());
  }

  private BuildToolDownloader(
      DiskCacheStore store,
      PackageIndexClient index,
      PythonInterpreter interpreter,
      BestWheelSelector wheelSelector,
      Function<PinnedBuildRequirement, Optional<List<DistributionFile>>> lockedFileLookup) {
    this.store = store;
    this.index = index;
    this.interpreter = interpreter;
    this.wheelSelector = wheelSelector;
    this.lockedFileLookup = lockedFileLookup;
  }

  /// Returns a downloader that uses the URLs and hashes in the build lock. It queries the index
  /// only if a requirement is not locked, or if its locked URL fails.
  public BuildToolDownloader withLockedFiles(
      Function<PinnedBuildRequirement, Optional<List<DistributionFile>>> lookup) {
    return new BuildToolDownloader(store, index, interpreter, wheelSelector, lookup);
  }

  /// Returns a provider that also verifies that the package index really publishes each wheel.
  /// Without this check, a tampered lock file could supply the URL and hash of any file.
  public BuildToolWheelProvider withIndexCheck(
      LockedDistributionVerifier distributionVerifier, PinnedBuildInputsFile pinFile) {
    return (packageLabel, pin) -> {
      BuildToolWheel wheel = fetch(packageLabel, pin);
      Optional<URI> url =
          lockedFileLookup.apply(pin).orElse(List.of()).stream()
              .filter(file -> file.filename().equals(wheel.fileName()))
              .map(DistributionFile::url)
              .findFirst();
      distributionVerifier.requireListed(
          new LockedDistributionVerifier.Pin(
              pinFile, pin.release(), wheel.fileName(), wheel.digest(), url));
      return wheel;
    };
  }

  @Override
  public BuildToolWheel fetch(String packageLabel, PinnedBuildRequirement pin) {
    try {
      return wheels.get(pin, () -> findOrDownload(packageLabel, pin));
    } catch (AsamanException e) {
      throw e.forPackage(packageLabel);
    }
  }

  private BuildToolWheel findOrDownload(String packageLabel, PinnedBuildRequirement pin) {
    Optional<List<DistributionFile>> lockedFiles = lockedFileLookup.apply(pin);
    Digest key = cacheKey(pin, lockedFiles.orElse(List.of()));
    Optional<BuildToolWheel> cachedWheel = readCache(pin, key);
    if (cachedWheel.isPresent()) {
      return cachedWheel.get();
    }
    List<DistributionFile> files =
        lockedFiles.orElseGet(() -> listMatchingFiles(packageLabel, pin));
    DistributionFile file = wheelSelector.select(pin.release(), files).orElse(null);
    if (file == null) {
      throw BuildRequirementResolver.resolutionError(
          packageLabel,
          pin.name() + " " + pin.version() + " has no wheel for this interpreter",
          UvCommandFailure.NO_WHEEL_HINT);
    }
    Digest digest =
        file.digest()
            .filter(_ -> file.hashes().stream().anyMatch(pin.hashes()::contains))
            .filter(store::has)
            .orElseGet(() -> download(pin, file, lockedFiles.isPresent()));
    store.putValue(key, file.filename() + "\n" + digest);
    return BuildToolWheel.fromIndex(pin, file.filename(), digest);
  }

  /// Lists a build tool's files on the index, skipping those whose listed hash contradicts the
  /// pinned hashes. Throws if no file remains.
  private List<DistributionFile> listMatchingFiles(
      String packageLabel, PinnedBuildRequirement pin) {
    Optional<IndexProjectPage> project =
        index.findProject(
            pin.name(), pin.hashes(), file -> file.isWheel() && file.belongsTo(pin.release()));
    List<DistributionFile> listedFiles = project.map(IndexProjectPage::files).orElse(List.of());
    List<DistributionFile> files =
        listedFiles.stream().filter(file -> file.mayHaveAnyHash(pin.hashes())).toList();
    if (files.isEmpty()) {
      throw BuildRequirementResolver.resolutionError(
          packageLabel,
          pin.name() + " " + pin.version() + ": no file on the index has the expected hash",
          listedFiles.stream().noneMatch(file -> file.belongsTo(pin.release()))
              ? Hint.of("pass the URL of the index that has it with `--with-index`")
              : UvCommandFailure.CHANGED_FILE_HINT);
    }
    return files;
  }

  /// Downloads a build tool's file, and checks it against all of `file.hashes()`. A file that was
  /// found on the package index must also match one of `pin.hashes()`.
  ///
  /// @param fromLock true if the file was found in the build lock rather than on the package index
  private Digest download(PinnedBuildRequirement pin, DistributionFile file, boolean fromLock) {
    return fromLock
        ? store.withFetchLock(pin.name(), () -> index.downloadPinned(pin.name(), file, store))
        : index.download(file, pin.hashes(), store);
  }

  private Optional<BuildToolWheel> readCache(PinnedBuildRequirement pin, Digest key) {
    String[] fields = store.findText(key).orElse("").split("\n", -1);
    Optional<Digest> wheel = fields.length == 2 ? Digest.tryParse(fields[1]) : Optional.empty();
    return wheel.filter(store::has).map(digest -> BuildToolWheel.fromIndex(pin, fields[0], digest));
  }

  /// Returns the cache key for remembering which wheel was selected for a build tool. The key must
  /// include everything that affects the selection.
  private Digest cacheKey(PinnedBuildRequirement pin, List<DistributionFile> lockedFiles) {
    List<String> keyParts =
        new ArrayList<>(
            List.of(
                "wheel of pin 2", pin.toString(), interpreter.libc(), interpreter.fingerprint()));
    lockedFiles.forEach(file -> keyParts.add(file.filename() + " " + file.hashes()));
    return Digest.ofUtf8(String.join("\n", keyParts));
  }
}
