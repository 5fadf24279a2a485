package org.asaman.build.steps.check;

import java.nio.file.Path;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import java.util.function.Supplier;
import org.asaman.build.source.fetch.SourcePackage;
import org.asaman.build.toolchain.TargetSystem;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.problem.MachineSetupException;
import org.asaman.formats.problem.Message;
import org.asaman.formats.requirements.Hash;
import org.asaman.formats.requirements.RequirementLine;
import org.asaman.formats.wheel.WheelContents;
import org.asaman.formats.wheel.WheelName;
import org.asaman.host.cache.DiskCacheStore;
import org.asaman.host.cache.JsonCache;
import org.asaman.host.concurrent.ComputeOnceMap;
import org.asaman.host.event.ProgressEvent;
import org.asaman.host.event.ProgressListener;
import org.asaman.host.index.BestWheelSelector;
import org.asaman.host.index.DistributionFile;
import org.asaman.host.index.PackageIndexClient;

/// Downloads and lists the published wheel that a built wheel is compared with.
public final class PublishedWheelLister {
  /// For a larger wheel, only the file list and the metadata are downloaded.
  private static final long MAX_DOWNLOAD_BYTES = 256L << 20;

  private static final String WHEEL_KEY = "published wheel 1";
  private static final String INDEX_FAILED =
      "a request to the index failed; the next run tries again";

  private final BestWheelSelector wheelSelector;
  private final ComputeOnceMap<Digest, WheelContents> listingsBySdist = new ComputeOnceMap<>();

  /// True once a request to the package index has failed. Later packages then skip the request
  /// instead of waiting for it to fail again.
  private final AtomicBoolean indexUnreachable = new AtomicBoolean();

  private final AtomicBoolean skipReported = new AtomicBoolean();

  private final DiskCacheStore store;
  private final PackageIndexClient sdistIndex;
  private final TargetSystem system;
  private final List<RequirementLine> requirements;
  private final ProgressListener listener;

  /// @param requirements the application's requirements. Their hashes identify the published wheels
  ///   that its lock file pins
  public PublishedWheelLister(
      DiskCacheStore store,
      PackageIndexClient sdistIndex,
      TargetSystem system,
      List<RequirementLine> requirements,
      ProgressListener listener) {
    this.store = store;
    this.sdistIndex = sdistIndex;
    this.system = system;
    this.requirements = requirements;
    this.listener = listener;
    this.wheelSelector = new BestWheelSelector(system.python()::tags);
  }

  /// Lists the files of the package's published wheel. The listing is empty if there is no such
  /// wheel, or it cannot be read.
  WheelContents list(SourcePackage source) {
    return source.kind() == SourcePackage.Kind.ARCHIVE
        ? listingsBySdist.get(source.sdist().digest(), () -> load(source))
        : WheelContents.UNKNOWN;
  }

  /// Downloads the whole published wheel, unless it is cached. Returns empty if it is too large or
  /// unavailable.
  Optional<Path> download(SourcePackage source) {
    Optional<Digest> wheel = store.findDigest(cacheKey(WHEEL_KEY, source)).filter(store::has);
    if (wheel.isEmpty() && list(source).size() <= MAX_DOWNLOAD_BYTES && !indexUnreachable.get()) {
      wheel =
          tryDownload(
              source,
              () -> findPublishedWheel(source).filter(file -> !replacesLockedWheel(source, file)));
    }
    return wheel.map(store::verifiedPath);
  }

  private Optional<Digest> tryDownload(
      SourcePackage source, Supplier<Optional<DistributionFile>> indexFile) {
    try {
      Optional<Digest> wheel =
          indexFile
              .get()
              .map(file -> sdistIndex.download(file, expectedHashes(source, file), store));

      wheel
          .filter(_ -> !sdistIndex.isIndexDisabled())
          .ifPresent(digest -> store.putValue(cacheKey(WHEEL_KEY, source), digest));
      return wheel;
    } catch (AsamanException | MachineSetupException _) {
      listener.onEvent(new ProgressEvent.UncacheableRun());
      return Optional.empty();
    }
  }

  private Digest cacheKey(String kind, SourcePackage source) {
    return Digest.ofLines(
        kind,
        source.sdist().digest().toString(),
        findRequirement(source).map(RequirementLine::wheelHashes).orElse(List.of()).toString(),
        system.python().cacheTag(),
        system.python().platform(),
        system.python().libc());
  }

  /// Lists the package's published wheel, and caches the listing. If the index has no wheel, that
  /// answer is cached only until the end of the day, because a wheel may be uploaded later.
  private WheelContents load(SourcePackage source) {
    Digest listingKey = cacheKey("published listing 2", source);
    Optional<WheelContents> cachedListing = JsonCache.find(store, listingKey, WheelContents.class);
    if (cachedListing.isPresent()) {
      return cachedListing.get();
    }
    Digest noWheelKey =
        Digest.ofLines(
            listingKey.toString(),
            sdistIndex.describeLocations(),
            LocalDate.now(ZoneOffset.UTC).toString());
    if (store.findValue(noWheelKey).isPresent()) {
      return WheelContents.UNKNOWN;
    }
    if (indexUnreachable.get()) {
      return skip(INDEX_FAILED);
    }
    try {
      Optional<DistributionFile> wheel = findPublishedWheel(source);
      if (wheel.filter(file -> replacesLockedWheel(source, file)).isPresent()) {
        listener.warn(
            cannotCompare(source)
                .withCause("the index has replaced the wheel that your lock file names")
                .withHints(Hint.of("find out why before you rely on this release")));
        return WheelContents.UNKNOWN;
      }
      WheelContents listing =
          wheel
              .filter(file -> file.size().orElse(Long.MAX_VALUE) <= MAX_DOWNLOAD_BYTES)
              .flatMap(_ -> tryDownload(source, () -> wheel))
              .flatMap(digest -> WheelContents.read(store.verifiedPath(digest)))
              .or(() -> wheel.flatMap(file -> sdistIndex.summarizeWheel(file, store)))
              .orElse(WheelContents.UNKNOWN);
      if (wheel.isPresent() && listing.files().isEmpty()) {
        listener.note(cannotCompare(source).withCause("that wheel is too large or unreadable"));
      } else if (wheel.isEmpty() && sdistIndex.isIndexDisabled()) {
        return skip("this run uses no index");
      } else if (!sdistIndex.isIndexDisabled()) {
        return JsonCache.put(store, wheel.isEmpty() ? noWheelKey : listingKey, listing);
      }
      return listing;
    } catch (AsamanException | MachineSetupException _) {
      indexUnreachable.set(true);
      listener.onEvent(new ProgressEvent.UncacheableRun());
      return skip(INDEX_FAILED);
    }
  }

  /// Returns the published wheel of this release that best matches the current Python and platform.
  /// Prefers wheels whose hash is in the application's lock file, so that a later upload is not
  /// used instead.
  ///
  /// Normally skips `--find-links` folders, because they may contain the user's own builds. With
  /// `--no-index`, those folders are the only source, so they are searched.
  private Optional<DistributionFile> findPublishedWheel(SourcePackage source) {
    PackageIndexClient index =
        sdistIndex.isIndexDisabled() ? sdistIndex : sdistIndex.withoutFindLinks();
    List<Hash> sdistHashes = List.of(Hash.sha256(source.sdist().digest().hash()));
    List<DistributionFile> files = index.listFiles(source.release());
    return files.stream().anyMatch(file -> !file.isWheel() && file.mayHaveAnyHash(sdistHashes))
        ? findRequirement(source)
            .map(line -> files.stream().filter(file -> file.isLockedBy(line)).toList())
            .flatMap(lockedFiles -> wheelSelector.select(source.release(), lockedFiles))
            .or(() -> wheelSelector.select(source.release(), files))
        : Optional.empty();
  }

  /// Returns true if the application's lock file pins a wheel for this platform, but `file` from
  /// the index is a different wheel.
  private boolean replacesLockedWheel(SourcePackage source, DistributionFile file) {
    return findRequirement(source).filter(line -> !file.isLockedBy(line)).stream()
        .flatMap(line -> line.files().stream())
        .flatMap(locked -> WheelName.tryParse(locked.name()).stream())
        .anyMatch(name -> wheelSelector.select(List.of(name), Function.identity()).isPresent());
  }

  /// Returns the hashes to verify the download of `file` against. Prefers those in the
  /// application's lock file, because an index may provide none.
  private List<Hash> expectedHashes(SourcePackage source, DistributionFile file) {
    return findRequirement(source)
        .filter(line -> !line.files().isEmpty())
        .map(line -> line.hashesOf(file.filename()))
        .filter(hashes -> !hashes.isEmpty())
        .orElse(file.hashes());
  }

  private static Message cannotCompare(SourcePackage source) {
    return Message.of("cannot compare " + source.subject() + " with its published wheel");
  }

  /// Returns the lock's requirement for `source`. Several may match, because `torch==2` also allows
  /// version `2+cpu`, so this prefers the requirement that lists the hash of the sdist.
  private Optional<RequirementLine> findRequirement(SourcePackage source) {
    Hash sdist = Hash.sha256(source.sdist().digest().hash());
    return requirements.stream()
        .filter(line -> line.allows(source.release()))
        .min(Comparator.comparing(line -> !line.allHashes().contains(sdist)));
  }

  private WheelContents skip(String reason) {
    if (!skipReported.getAndSet(true)) {
      listener.note(
          Message.of("cannot compare the built wheels with the published wheels")
              .withCause(reason));
    }
    return WheelContents.UNKNOWN;
  }
}
