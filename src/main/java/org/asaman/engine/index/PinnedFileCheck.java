package org.asaman.engine.index;

import org.asaman.engine.host.concurrent.OnceMap;
import org.asaman.engine.index.http.Urls;
import java.net.URI;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Predicate;
import org.asaman.engine.service.event.ProgressEvent;
import org.asaman.engine.service.event.ProgressListener;
import org.asaman.engine.host.cache.CacheStore;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.PinFile;
import org.asaman.formats.problem.Problem;
import org.asaman.formats.problem.SetupException;
import org.asaman.formats.requirements.ArchiveExtensions;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.requirements.Release;

/// Checks that a pinned file is one of its release on the user's index. An address and a hash alone
/// could name any file. For builds, the cache remembers each file that the index has confirmed. A
/// verification asks the index again, as the file may have been deleted since.
public final class PinnedFileCheck {
  private static final String REMEDY =
      "name the index or folder that has it with --index-url or --find-links";

  /// A run without an index relies on the last one that answered.
  private static final String ANY_INDEX = "";

  private static final String UNDATED = "none";

  private final CacheStore store;
  private final IndexClient index;
  private final ProgressListener listener;
  private final OnceMap<Pin, Pin> checked = new OnceMap<>();

  /// After one failure, no other file of a build waits for the index.
  private final AtomicBoolean unreached = new AtomicBoolean();

  private final AtomicBoolean warned = new AtomicBoolean();

  public PinnedFileCheck(CacheStore store, IndexClient index, ProgressListener listener) {
    this.store = store;
    this.index = index;
    this.listener = listener;
  }

  /// A file in the store, with what a lock, a record or a recipe says of it.
  ///
  /// @param address where a lock says that it is
  public record Pin(
      PinFile from, Release release, String filename, Digest content, Optional<URI> address) {
    boolean isWheel() {
      return ArchiveExtensions.isWheel(filename);
    }

    AsamanException notListed() {
      return from.refuse(
          "the index lacks the %s %s with sha256 %s"
              .formatted(isWheel() ? "wheel" : "source distribution", filename, content.hash()),
          REMEDY);
    }
  }

  /// Throws, or warns if the index cannot tell. `asaman bundle` has checked the files of a bundle.
  public void require(Pin pin) {
    if (pin.from().kind() != PinFile.Kind.BUNDLE) {
      Pin _ =
          checked.get(
              pin,
              () -> {
                check(pin);
                return pin;
              });
    }
  }

  private void check(Pin pin) {
    Optional<Digest> confirmed =
        store
            .findDigest(key(pin, index.places()))
            .or(() ->
                index.isOffline() ? store.findDigest(key(pin, ANY_INDEX)) : Optional.empty())
            .filter(_ -> !pin.from().strict());
    if (confirmed.equals(Optional.of(pin.content()))) {
      return;
    }
    ProjectName name = pin.release().name();
    List<DistributionFile> linked = List.of();
    List<DistributionFile> project = List.of();
    try {
      if (pin.from().strict() || !unreached.get()) {
        linked = index.linked(name);
        boolean isLinked = isAmong(pin, linked);
        project = isLinked ? List.of() : index.indexed(name).map(IndexProjectListing::files).orElse(List.of());
        if (isLinked || isAmong(pin, project)) {
          store.putValue(key(pin, index.places()), pin.content());
          if (!isLinked) {
            store.putValue(key(pin, ANY_INDEX), pin.content());
          }
          return;
        }
      }
    } catch (AsamanException | SetupException e) {
      if (pin.from().strict()) {
        throw e;
      }
      unreached.set(true);
    }
    boolean hasOther =
        confirmed.isPresent()
            || project.stream().anyMatch(file -> file.isOf(pin.release()))
            || linked.stream().anyMatch(file -> file.filename().equals(pin.filename()));
    if (hasOther
        || pin.address()
            .filter(address -> hasName(DistributionFile.of(address), pin.release(), pin.filename()))
            .isEmpty()) {
      throw pin.notListed();
    }
    if (pin.from().strict() && project.isEmpty()) {
      throw AsamanException.notFound(pin.filename(), index.places(), REMEDY);
    }
    requireHostOfIndex(pin, project);
    warn(pin);
  }

  /// Returns when the index got a pinned file. The time in a lock is only a claim.
  ///
  /// @param filename empty for the first file of the release
  /// @return empty if the index does not say, or if the file comes from a bundle or `--find-links`
  public Optional<Instant> uploadTime(PinFile from, Release release, Optional<String> filename) {
    if (from.kind() == PinFile.Kind.BUNDLE) {
      return Optional.empty();
    }
    Digest key =
        Digest.ofLines("upload time 1", index.places(), release.toString(), filename.orElse(""));
    Optional<String> cached = store.findText(key);
    if (!from.strict() && (cached.isPresent() || unreached.get())) {
      return cached.filter(text -> !text.equals(UNDATED)).map(Instant::parse);
    }
    try {
      Optional<Instant> time = listedTime(release, filename);
      store.putValue(key, time.map(Instant::toString).orElse(UNDATED));
      return time;
    } catch (AsamanException | SetupException e) {
      if (from.strict()) {
        throw e;
      }
      unreached.set(true);
      return Optional.empty();
    }
  }

  private Optional<Instant> listedTime(Release release, Optional<String> filename) {
    Predicate<DistributionFile> matches =
        file ->
            filename.map(name -> hasName(file, release, name)).orElseGet(() -> file.isOf(release));
    if (index.linked(release.name()).stream().anyMatch(matches)) {
      return Optional.empty();
    }
    return index.indexed(release.name()).stream()
        .flatMap(project -> project.files().stream())
        .filter(matches)
        .flatMap(file -> file.uploadTime().stream())
        .min(Comparator.naturalOrder());
  }

  private static Digest key(Pin pin, String places) {
    return Digest.ofLines("listed file 1", places, pin.release().toString(), pin.filename());
  }

  /// A lock may spell the name of an sdist differently than the index.
  private static boolean hasName(DistributionFile file, Release release, String filename) {
    return file.isOf(release)
        && (ArchiveExtensions.isWheel(filename) ? file.filename().equals(filename) : !file.isWheel());
  }

  private boolean isAmong(Pin pin, List<DistributionFile> files) {
    return files.stream()
        .anyMatch(file ->
            hasName(file, pin.release(), pin.filename()) && hasContent(file, pin.content()));
  }

  /// Where the index states no hash, only a new download shows what it has.
  private boolean hasContent(DistributionFile file, Digest content) {
    return file.hashes().isEmpty()
        ? index.download(file, List.of(), store).equals(content)
        : file.sha256()
            .map(content.hash()::equals)
            .orElseGet(() -> file.has(FileHasher.of(store.verifiedPath(content), FileHasher.ALGORITHMS)));
  }

  /// Anybody can invent a deleted release. So its file must lie where the project's other files do,
  /// and a verification downloads it from there.
  private void requireHostOfIndex(Pin pin, List<DistributionFile> project) {
    URI address = IndexClient.place(pin.address().orElseThrow());
    boolean onHost = project.stream().anyMatch(file -> host(file.url()).equals(host(address)));
    if (pin.from().strict()
        ? !onHost || !isServed(address, pin.content())
        : !onHost && !project.isEmpty()) {
      throw pin.notListed();
    }
  }

  private static String host(URI file) {
    return Urls.isFile(file)
        ? Urls.toPath(file).normalize().resolveSibling("").toString()
        : Urls.origin(file);
  }

  private boolean isServed(URI address, Digest content) {
    try {
      return hasContent(DistributionFile.of(address), content);
    } catch (AsamanException e) {
      if (e.problem() instanceof Problem.NotFound) {
        return false;
      }
      throw e;
    }
  }

  private void warn(Pin pin) {
    listener.onEvent(new ProgressEvent.UncacheableRun());
    if (!unreached.get() && !index.isOffline()) {
      listener.warn(
          "%s: the index does not list %s, so only the lock vouches for %s; if it was deleted, find out why, then run asaman lock --upgrade %s"
              .formatted(
                  pin.from().path(),
                  pin.release().subject(),
                  pin.filename(),
                  pin.release().name()));
    } else if (!warned.getAndSet(true)) {
      listener.warn(
          "%s: no index confirms its files, such as %s; to check them, build once with your index"
              .formatted(pin.from().path(), pin.filename()));
    }
  }
}
