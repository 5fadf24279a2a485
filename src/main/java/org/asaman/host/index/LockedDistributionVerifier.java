package org.asaman.host.index;

import java.net.URI;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Predicate;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.problem.MachineSetupException;
import org.asaman.formats.problem.Message;
import org.asaman.formats.problem.OnlineCheck;
import org.asaman.formats.problem.PinnedBuildInputsFile;
import org.asaman.formats.problem.Problem;
import org.asaman.formats.problem.SyncedProjectHints;
import org.asaman.formats.problem.UrlVariables;
import org.asaman.formats.requirements.ArchiveFileExtensions;
import org.asaman.formats.requirements.Hash;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.requirements.Release;
import org.asaman.host.cache.DiskCacheStore;
import org.asaman.host.concurrent.ComputeOnceMap;
import org.asaman.host.event.ProgressEvent;
import org.asaman.host.event.ProgressListener;
import org.asaman.host.index.http.Urls;

/// Checks that a wheel or sdist in a lock file is really published on the user's index, under the
/// same project name and version. Otherwise an attacker who edits the lock file could substitute
/// any file.
///
/// Normal builds use cached results of this check. `asaman verify` always queries the index, to
/// notice files that have been deleted.
public final class LockedDistributionVerifier {
  private static final Hint INDEX_HINT =
      Hint.of(
          "if the file comes from elsewhere, pass that location with `--index-url` or `--find-links`");

  /// A placeholder for the index URL in a cache key. Such a cache entry means "this file was found
  /// on some index". Runs with `--no-index` rely on these entries, because they cannot query an
  /// index.
  private static final String ANY_INDEX = "";

  private static final String NO_UPLOAD_TIME = "none";

  private final DiskCacheStore store;
  private final PackageIndexClient index;
  private final OfflinePinCheck offlineCheck;
  private final ProgressListener listener;
  private final ComputeOnceMap<Pin, Pin> checkedPins = new ComputeOnceMap<>();

  /// True once a request to the package index has failed. Builds then stop checking files against
  /// the index, to avoid waiting for one timeout per file.
  private final AtomicBoolean indexUnreachable = new AtomicBoolean();

  private final AtomicBoolean hasWarned = new AtomicBoolean();

  public LockedDistributionVerifier(
      DiskCacheStore store,
      PackageIndexClient index,
      OfflinePinCheck offlineCheck,
      ProgressListener listener) {
    this.offlineCheck = offlineCheck;
    this.store = store;
    this.index = index;
    this.listener = listener;
  }

  /// A pinned wheel or sdist, which the package index is expected to list.
  ///
  /// @param pinFile the file that contains the pin, such as the build lock
  /// @param release the project name and version, as stated in that file
  /// @param url the download URL, if that file states one
  public record Pin(
      PinnedBuildInputsFile pinFile,
      Release release,
      String filename,
      Digest digest,
      Optional<URI> url) {
    boolean isWheel() {
      return ArchiveFileExtensions.isWheel(filename);
    }

    boolean matchesName(DistributionFile file) {
      return file.matchesName(release, filename);
    }

    AsamanException notListedError() {
      return pinFile.invalidPin(
          Message.of("the index does not list the locked file " + filename, INDEX_HINT)
              .withCause("no match for sha256:" + digest.hash()));
    }
  }

  /// Throws if the package index does not list a pinned wheel or sdist.
  ///
  /// If the pin has a download URL, two cases give a warning instead:
  /// - The index is down, and the pin file is not `strict`.
  /// - The index lacks the whole release, but the URL passes [#requireSameOriginAsIndex].
  ///
  /// Skips the pins of a bundle's own lock, because `asaman bundle` has already checked them. Any
  /// other pin of an offline run goes to [OfflinePinCheck].
  public void requireListed(Pin pin) {
    requireListed(pin, List.of());
  }

  /// Like [#requireListed(Pin)], which looks only at the first index that has the project. This
  /// variant also searches the remaining indexes, for a file with one of `requirementHashes` (the
  /// hashes in the user's requirements or lock file).
  public void requireListed(Pin pin, List<Hash> requirementHashes) {
    if (pin.pinFile().kind() != PinnedBuildInputsFile.Kind.BUNDLE) {
      Pin _ =
          checkedPins.get(
              pin,
              () -> {
                check(pin, requirementHashes);
                return pin;
              });
    }
  }

  private void check(Pin pin, List<Hash> requirementHashes) {
    if (index.isOffline()) {
      if (!offlineCheck.isConfirmed(pin)) {
        listener.skippedOffline(OnlineCheck.INDEX_FILES, pin.release().displayName());
      }
      return;
    }
    Optional<Digest> confirmedDigest =
        store
            .findDigest(cacheKey(pin, index.describeLocations()))
            .or(() ->
                index.isIndexDisabled()
                    ? store.findDigest(cacheKey(pin, ANY_INDEX))
                    : Optional.empty())
            .filter(_ -> !pin.pinFile().strict());
    if (confirmedDigest.equals(Optional.of(pin.digest()))) {
      return;
    }
    ProjectName name = pin.release().name();
    List<DistributionFile> findLinksFiles = List.of();
    List<DistributionFile> indexFiles = List.of();
    try {
      if (pin.pinFile().strict() || !indexUnreachable.get()) {
        findLinksFiles = index.listFindLinksFiles(name);
        boolean isInFindLinks = isListedIn(pin, findLinksFiles);
        indexFiles =
            isInFindLinks
                ? List.of()
                : index.findProjectOnIndex(name).map(IndexProjectPage::files).orElse(List.of());
        if (!isInFindLinks && pin.pinFile().strict()) {
          index.requireNotQuarantined(name);
        }
        if (isInFindLinks || isListedIn(pin, indexFiles)) {
          warnIfYanked(pin, indexFiles);
          store.putValue(cacheKey(pin, index.describeLocations()), pin.digest());
          if (!isInFindLinks) {
            store.putValue(cacheKey(pin, ANY_INDEX), pin.digest());
          }
          return;
        }
        if (!requirementHashes.isEmpty()
            && isListedIn(pin, index.listFiles(name, requirementHashes, pin::matchesName))) {
          store.putValue(cacheKey(pin, ANY_INDEX), pin.digest());
          return;
        }
      }
    } catch (AsamanException | MachineSetupException e) {
      if (pin.pinFile().strict()) {
        throw e;
      }
      indexUnreachable.set(true);
    }
    boolean hasConflictingFile =
        confirmedDigest.isPresent()
            || indexFiles.stream().anyMatch(file -> file.belongsTo(pin.release()))
            || findLinksFiles.stream().anyMatch(file -> file.filename().equals(pin.filename()));
    if (hasConflictingFile
        || pin.url().map(DistributionFile::of).filter(pin::matchesName).isEmpty()) {
      throw pin.notListedError();
    }
    if (pin.pinFile().strict() && indexFiles.isEmpty()) {
      throw AsamanException.notFound(pin.filename(), index.describeLocations(), INDEX_HINT);
    }
    requireSameOriginAsIndex(pin, indexFiles);
    warnUnconfirmed(pin);
  }

  /// Asks the package index when a wheel or sdist was uploaded. Ignores the upload time saved in
  /// `pinFile`, which could be forged.
  ///
  /// Returns empty if the time is unknown, for example for files from `--bundle` or `--find-links`.
  ///
  /// @param filename the wheel or sdist to look up, or empty for the release's oldest file
  public Optional<Instant> findUploadTime(
      PinnedBuildInputsFile pinFile, Release release, Optional<String> filename) {
    if (index.isOffline()) {
      listener.skippedOffline(OnlineCheck.EXCLUDE_NEWER, release.displayName());
      return Optional.empty();
    }
    Digest key =
        Digest.ofLines(
            "upload time 1", index.describeLocations(), release.toString(), filename.orElse(""));
    Optional<String> cachedTime = store.findText(key);
    if (!pinFile.strict() && (cachedTime.isPresent() || indexUnreachable.get())) {
      return cachedTime.filter(text -> !text.equals(NO_UPLOAD_TIME)).map(Instant::parse);
    }
    try {
      Optional<Instant> time = fetchUploadTime(release, filename);
      store.putValue(key, time.map(Instant::toString).orElse(NO_UPLOAD_TIME));
      return time;
    } catch (AsamanException | MachineSetupException e) {
      if (pinFile.strict()) {
        throw e;
      }
      indexUnreachable.set(true);
      return Optional.empty();
    }
  }

  private Optional<Instant> fetchUploadTime(Release release, Optional<String> filename) {
    Predicate<DistributionFile> matches =
        file ->
            filename
                .map(name -> file.matchesName(release, name))
                .orElseGet(() -> file.belongsTo(release));
    if (index.listFindLinksFiles(release.name()).stream().anyMatch(matches)) {
      return Optional.empty();
    }
    return index.findProjectOnIndex(release.name()).stream()
        .flatMap(page -> page.files().stream())
        .filter(matches)
        .flatMap(file -> file.uploadTime().stream())
        .min(Comparator.naturalOrder());
  }

  private static Digest cacheKey(Pin pin, String locations) {
    return Digest.ofLines("listed file 1", locations, pin.release().toString(), pin.filename());
  }

  private boolean isListedIn(Pin pin, List<DistributionFile> files) {
    return files.stream()
        .anyMatch(file -> pin.matchesName(file) && matchesDigest(file, pin.digest()));
  }

  /// Returns true if a file on the index has the given digest. If the index lists no hash,
  /// downloads the file to compute one.
  private boolean matchesDigest(DistributionFile file, Digest digest) {
    return file.hashes().isEmpty()
        ? index.download(file, List.of(), store).equals(digest)
        : file.sha256()
            .map(digest.hash()::equals)
            .orElseGet(() ->
                file.hasAnyHash(
                    FileHasher.hashFile(store.verifiedPath(digest), FileHasher.ALGORITHMS)));
  }

  /// Checks that a pinned URL points to a server that the index uses for the same package. `asaman
  /// verify` also checks that the URL can still be downloaded.
  ///
  /// This is the fallback check for a pinned version that the index does not list. The version may
  /// have been deleted from the index, or an attacker may have added it to the build lock.
  private void requireSameOriginAsIndex(Pin pin, List<DistributionFile> indexFiles) {
    URI lockedUrl = PackageIndexClient.urlForLock(pin.url().orElseThrow());
    URI url = UrlVariables.expand(lockedUrl).orElse(lockedUrl);
    boolean hasSameOrigin =
        indexFiles.stream().anyMatch(file -> origin(file.url()).equals(origin(url)));
    if (pin.pinFile().strict()
        ? !hasSameOrigin || !isServedAt(url, pin.digest())
        : !hasSameOrigin && !indexFiles.isEmpty()) {
      throw pin.notListedError();
    }
  }

  private static String origin(URI url) {
    return Urls.isFile(url)
        ? Urls.toPath(url).normalize().resolveSibling("").toString()
        : Urls.origin(url);
  }

  private boolean isServedAt(URI url, Digest digest) {
    try {
      return matchesDigest(DistributionFile.of(url), digest);
    } catch (AsamanException e) {
      if (e.problem() instanceof Problem.NotFound) {
        return false;
      }
      throw e;
    }
  }

  /// Warns if the build lock pins a wheel that the index has yanked. A yanked sdist is not reported
  /// here, because the code that builds it prints that warning.
  private void warnIfYanked(Pin pin, List<DistributionFile> indexFiles) {
    if (pin.isWheel() && pin.pinFile().kind() != PinnedBuildInputsFile.Kind.RECORD_OR_RECIPE) {
      YankedRelease.find(
              pin.release(),
              indexFiles.stream().filter(file -> file.filename().equals(pin.filename())))
          .ifPresent(yanked -> listener.warn(yanked.asPinIn(pin.pinFile().path())));
    }
  }

  private void warnUnconfirmed(Pin pin) {
    listener.onEvent(new ProgressEvent.UncacheableRun());
    if (!indexUnreachable.get() && !index.isIndexDisabled()) {
      listener.warn(
          Message.of(
                  "cannot confirm the locked file " + pin.filename(),
                  Hint.of("if the release was deleted from the index, find out why"),
                  SyncedProjectHints.syncOrLock(
                      "then run", "--upgrade", pin.release().name().value()))
              .at(pin.pinFile().path())
              .withCause("the index does not list " + pin.release().displayName()));
    } else if (!hasWarned.getAndSet(true)) {
      listener.warn(
          Message.of(
                  "cannot confirm that the locked files are on the index",
                  Hint.of("to check them, build once with access to your index"))
              .at(pin.pinFile().path())
              .withCause(
                  index.isIndexDisabled() ? "`--no-index` is set" : "a request to the index failed")
              .withDetail("first unconfirmed file: " + pin.filename()));
    }
  }
}
