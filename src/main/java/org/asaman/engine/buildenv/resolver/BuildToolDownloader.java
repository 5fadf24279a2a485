package org.asaman.engine.buildenv.resolver;

import java.net.URI;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import org.asaman.engine.index.DistributionFile;
import org.asaman.engine.host.concurrent.OnceMap;
import org.asaman.engine.index.IndexClient;
import org.asaman.engine.index.PinnedFileCheck;
import org.asaman.engine.index.IndexProjectListing;
import org.asaman.engine.toolchain.python.Interpreter;
import org.asaman.engine.host.cache.CacheStore;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.PinFile;

/// The wheels that an index offers for pins, each fetched once and checked against its hash.
///
/// Which file was taken is remembered: doing it again needs no network.
public final class BuildToolDownloader implements BuildToolWheelProvider {
  private final CacheStore store;
  private final IndexClient index;
  private final Interpreter interpreter;
  private final BestWheelSelector choice;
  private final Function<PinnedBuildRequirement, Optional<List<DistributionFile>>> known;
  private final OnceMap<PinnedBuildRequirement, BuildToolWheel> wheels = new OnceMap<>();

  public BuildToolDownloader(CacheStore store, IndexClient index, Interpreter interpreter) {
    this(store, index, interpreter, new BestWheelSelector(interpreter::tags), _ -> Optional.empty());
  }

  private BuildToolDownloader(
      CacheStore store,
      IndexClient index,
      Interpreter interpreter,
      BestWheelSelector choice,
      Function<PinnedBuildRequirement, Optional<List<DistributionFile>>> known) {
    this.store = store;
    this.index = index;
    this.interpreter = interpreter;
    this.choice = choice;
    this.known = known;
  }

  /// The same index, with files of pins that are known without asking it, as from a lock.
  public BuildToolDownloader knowing(Function<PinnedBuildRequirement, Optional<List<DistributionFile>>> files) {
    return new BuildToolDownloader(store, index, interpreter, choice, files);
  }

  /// The same wheels, each only if the index has it under its name.
  public BuildToolWheelProvider checkedBy(PinnedFileCheck files, PinFile from) {
    return (subject, pin) -> {
      BuildToolWheel wheel = of(subject, pin);
      Optional<URI> address =
          known
              .apply(pin)
              .flatMap(locked ->
                  locked.stream()
                      .filter(file -> file.filename().equals(wheel.fileName()))
                      .findFirst())
              .map(DistributionFile::url);
      files.require(
          new PinnedFileCheck.Pin(from, pin.release(), wheel.fileName(), wheel.digest(), address));
      return wheel;
    };
  }

  @Override
  public BuildToolWheel of(String subject, PinnedBuildRequirement pin) {
    try {
      return wheels.get(pin, () -> make(subject, pin));
    } catch (AsamanException e) {
      throw e.about(subject);
    }
  }

  private BuildToolWheel make(String subject, PinnedBuildRequirement pin) {
    Optional<List<DistributionFile>> locked = known.apply(pin);
    Digest key = key(pin, locked.orElse(List.of()));
    return remembered(pin, key)
        .orElseGet(() -> {
          DistributionFile file =
              choose(subject, pin, locked.orElseGet(() -> listed(subject, pin)));
          Digest digest =
              file.content()
                  .filter(_ -> file.hashes().stream().anyMatch(pin.hashes()::contains))
                  .filter(store::has)
                  .orElseGet(() -> download(pin, file, locked.isPresent()));
          store.cache(key, file.filename() + "\n" + digest);
          return wheel(pin, file.filename(), digest);
        });
  }

  private static BuildToolWheel wheel(PinnedBuildRequirement pin, String fileName, Digest digest) {
    return new BuildToolWheel(pin.name(), pin.version(), fileName, digest, BuildToolWheel.Origin.INDEX);
  }

  private DistributionFile choose(String subject, PinnedBuildRequirement pin, List<DistributionFile> files) {
    return choice
        .best(pin.release(), files)
        .orElseThrow(() ->
            BuildRequirementResolver.unresolved(
                subject,
                pin.name() + " " + pin.version() + " has no wheel for this interpreter",
                "use a Python that it has a wheel for (--python), or a later --exclude-newer DATE"));
  }

  /// The files that an index offers now and that may have a hash of the pin.
  private List<DistributionFile> listed(String subject, PinnedBuildRequirement pin) {
    Optional<IndexProjectListing> project = index.project(pin.name());
    List<DistributionFile> files =
        project.stream()
            .flatMap(found -> found.files().stream())
            .filter(file -> file.mayHave(pin.hashes()))
            .toList();
    if (files.isEmpty()) {
      throw BuildRequirementResolver.unresolved(
          subject,
          pin.name() + " " + pin.version() + ": no file has a hash that was resolved",
          project.isEmpty()
              ? "name the index that has it with --with-index URL"
              : "a file is not the one that was resolved: do not use it, and tell who runs the"
                  + " index");
    }
    return files;
  }

  /// A file of a lock must have all its hashes, wherever it is found; one that is listed now, one
  /// that was resolved and all that the index states.
  private Digest download(PinnedBuildRequirement pin, DistributionFile file, boolean locked) {
    return locked
        ? index.exclusively(pin.name(), () -> index.downloadKnown(pin.name(), file, store))
        : index.download(file, pin.hashes(), store);
  }

  private Optional<BuildToolWheel> remembered(PinnedBuildRequirement pin, Digest key) {
    return store
        .cachedText(key)
        .map(value -> value.split("\n", -1))
        .filter(fields -> fields.length == 2)
        .flatMap(fields ->
            Digest.tryParse(fields[1])
                .filter(store::has)
                .map(digest -> wheel(pin, fields[0], digest)));
  }

  /// Which wheel fits depends on the interpreter and the C library, and for a lock on which names
  /// it gives to which hashes.
  private Digest key(PinnedBuildRequirement pin, List<DistributionFile> locked) {
    List<String> facts =
        new ArrayList<>(
            List.of(
                "wheel of pin 2", pin.toString(), interpreter.libc(), interpreter.fingerprint()));
    locked.forEach(file -> facts.add(file.filename() + " " + file.hashes()));
    return Digest.ofUtf8(String.join("\n", facts));
  }
}
