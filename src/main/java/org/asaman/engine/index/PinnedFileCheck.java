package org.asaman.engine.index;

import java.net.URI;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Predicate;
import org.asaman.engine.host.cache.CacheStore;
import org.asaman.engine.host.concurrent.ComputeOnceMap;
import org.asaman.engine.index.http.Urls;
import org.asaman.engine.service.event.ProgressEvent;
import org.asaman.engine.service.event.ProgressListener;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.PinFile;
import org.asaman.formats.problem.Problem;
import org.asaman.formats.problem.SetupException;
import org.asaman.formats.requirements.ArchiveExtensions;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.requirements.Release;

/// Checks that the user's index lists a pinned file under its release, since a URL and a hash alone
/// could point to any file.
///
/// Builds reuse cached confirmations. A verification always queries the index again, because the
/// file may have been deleted since.
public final class PinnedFileCheck {
  private static final String INDEX_HINT =
      "name the index or folder that has it with --index-url or --find-links";

  /// Replaces the index locations in a cache key, so that an offline run can reuse the latest
  /// confirmation from any index.
  private static final String ANY_INDEX = "";

  private static final String NO_UPLOAD_TIME = "none";

  private final CacheStore store;
  private final IndexClient index;
  private final ProgressListener listener;
  private final ComputeOnceMap<Pin, Pin> checkedPins = new ComputeOnceMap<>();

  /// Set after the first failed request, so that a build does not wait for the index again for each
  /// remaining file.
  private final AtomicBoolean indexUnreachable = new AtomicBoolean();

  private final AtomicBoolean hasWarned = new AtomicBoolean();

  public PinnedFileCheck(CacheStore store, IndexClient index, ProgressListener listener) {
    this.store = store;
    this.index = index;
    this.listener = listener;
  }

  /// A cached file, with the release and name that a lock, build record or recipe claims for it.
  ///
  /// @param url the download URL in the lock, if any
  public record Pin(
      PinFile pinFile, Release release, String filename, Digest digest, Optional<URI> url) {
    boolean isWheel() {
      return ArchiveExtensions.isWheel(filename);
    }

    AsamanException notListedError() {
      return pinFile.invalidPin(
          "the index lacks the %s %s with sha256 %s"
              .formatted(isWheel() ? "wheel" : "source distribution", filename, digest.hash()),
          INDEX_HINT);
    }
  }

  /// Throws if the index contradicts the pin, and warns if the index cannot confirm it. Skips the
  /// files of a bundle, which `asaman bundle` has already checked.
  public void requireListed(Pin pin) {
    if (pin.pinFile().kind() != PinFile.Kind.BUNDLE) {
      Pin _ =
          checkedPins.get(
              pin,
              () -> {
                check(pin);
                return pin;
              });
    }
  }

  private void check(Pin pin) {
    Optional<Digest> confirmedDigest =
        store
            .findDigest(cacheKey(pin, index.describeLocations()))
            .or(() ->
                index.isOffline() ? store.findDigest(cacheKey(pin, ANY_INDEX)) : Optional.empty())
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
                : index.findProjectOnIndex(name).map(IndexProjectListing::files).orElse(List.of());
        if (isInFindLinks || isListedIn(pin, indexFiles)) {
          store.putValue(cacheKey(pin, index.describeLocations()), pin.digest());
          if (!isInFindLinks) {
            store.putValue(cacheKey(pin, ANY_INDEX), pin.digest());
          }
          return;
        }
      }
    } catch (AsamanException | SetupException e) {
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
        || pin.url()
            .filter(url -> matchesName(DistributionFile.of(url), pin.release(), pin.filename()))
            .isEmpty()) {
      throw pin.notListedError();
    }
    if (pin.pinFile().strict() && indexFiles.isEmpty()) {
      throw AsamanException.notFound(pin.filename(), index.describeLocations(), INDEX_HINT);
    }
    requireSameOriginAsIndex(pin, indexFiles);
    warnUnconfirmed(pin);
  }

  /// Returns a pinned file's upload time according to the index, since the time in a lock is only a
  /// claim.
  ///
  /// @param filename empty to get the earliest upload time of the release
  /// @return empty if the index provides no time, or if the file comes from a bundle or
  ///   `--find-links`
  public Optional<Instant> findUploadTime(
      PinFile pinFile, Release release, Optional<String> filename) {
    if (pinFile.kind() == PinFile.Kind.BUNDLE) {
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
    } catch (AsamanException | SetupException e) {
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
                .map(name -> matchesName(file, release, name))
                .orElseGet(() -> file.belongsTo(release));
    if (index.listFindLinksFiles(release.name()).stream().anyMatch(matches)) {
      return Optional.empty();
    }
    return index.findProjectOnIndex(release.name()).stream()
        .flatMap(listing -> listing.files().stream())
        .filter(matches)
        .flatMap(file -> file.uploadTime().stream())
        .min(Comparator.naturalOrder());
  }

  private static Digest cacheKey(Pin pin, String locations) {
    return Digest.ofLines("listed file 1", locations, pin.release().toString(), pin.filename());
  }

  /// Matches a wheel by its exact name, but an sdist only by its release, because a lock may spell
  /// an sdist's name differently from the index.
  private static boolean matchesName(DistributionFile file, Release release, String filename) {
    return file.belongsTo(release)
        && (ArchiveExtensions.isWheel(filename)
            ? file.filename().equals(filename)
            : !file.isWheel());
  }

  private boolean isListedIn(Pin pin, List<DistributionFile> files) {
    return files.stream()
        .anyMatch(file ->
            matchesName(file, pin.release(), pin.filename()) && matchesDigest(file, pin.digest()));
  }

  /// Returns true if a listed file has this digest. Downloads the file if the index lists no hash
  /// for it.
  private boolean matchesDigest(DistributionFile file, Digest digest) {
    return file.hashes().isEmpty()
        ? index.download(file, List.of(), store).equals(digest)
        : file.sha256()
            .map(digest.hash()::equals)
            .orElseGet(() ->
                file.hasAnyHash(
                    FileHasher.hashFile(store.verifiedPath(digest), FileHasher.ALGORITHMS)));
  }

  /// Throws unless an unlisted file has the same origin as the project's other files, because a
  /// forged lock could pass off any file as a deleted release. A verification also downloads the
  /// file from there.
  private void requireSameOriginAsIndex(Pin pin, List<DistributionFile> indexFiles) {
    URI url = IndexClient.urlForLock(pin.url().orElseThrow());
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

  private void warnUnconfirmed(Pin pin) {
    listener.onEvent(new ProgressEvent.UncacheableRun());
    if (!indexUnreachable.get() && !index.isOffline()) {
      listener.warn(
          "%s: the index does not list %s, so only the lock vouches for %s; if it was deleted, find out why, then run asaman lock --upgrade %s"
              .formatted(
                  pin.pinFile().path(),
                  pin.release().displayName(),
                  pin.filename(),
                  pin.release().name()));
    } else if (!hasWarned.getAndSet(true)) {
      listener.warn(
          "%s: no index confirms its files, such as %s; to check them, build once with your index"
              .formatted(pin.pinFile().path(), pin.filename()));
    }
  }
}
