package org.asaman.engine.build.output;

import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.asaman.engine.build.wheel.BuiltWheel;
import org.asaman.engine.buildenv.resolver.BestWheelSelector;
import org.asaman.engine.service.event.ProgressEvent;
import org.asaman.engine.service.event.ProgressListener;
import org.asaman.engine.source.fetch.SourcePackage;
import org.asaman.engine.build.frontend.BuildLogs;
import org.asaman.engine.index.DistributionFile;
import org.asaman.engine.host.concurrent.Lazy;
import org.asaman.engine.host.concurrent.OnceMap;
import org.asaman.engine.index.IndexClient;
import org.asaman.engine.build.scheduler.WheelCheckResults;
import org.asaman.engine.source.sdist.SdistListing;
import org.asaman.engine.host.cache.CacheStore;
import org.asaman.engine.toolchain.TargetSystem;
import org.asaman.formats.archive.ZipArchive;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.SetupException;
import org.asaman.formats.problem.ProblemFormatter;
import org.asaman.formats.requirements.Hash;
import org.asaman.formats.wheel.PublishedWheelPaths;
import org.asaman.formats.wheel.WheelContents;

/// Compares the file names of each wheel with those of the published wheel for this platform. Many
/// builds silently leave out what they cannot compile.
public final class IncompleteWheelCheck {
  private static final int MOST_SHOWN = 8;

  private final BestWheelSelector choice;
  private final OnceMap<Digest, List<String>> listings = new OnceMap<>();

  /// After one failure, no other package waits for the index.
  private final AtomicBoolean unreached = new AtomicBoolean();

  private final AtomicBoolean told = new AtomicBoolean();

  private final CacheStore store;
  private final IndexClient sdistIndex;
  private final TargetSystem system;
  private final ProgressListener listener;

  public IncompleteWheelCheck(
      CacheStore store, IndexClient sdistIndex, TargetSystem system, ProgressListener listener) {
    this.store = store;
    this.sdistIndex = sdistIndex;
    this.system = system;
    this.listener = listener;
    this.choice = new BestWheelSelector(system.python()::tags);
  }

  /// Names the files and libraries that only the published wheel has, and returns them.
  ///
  /// @throws AsamanException if the wheel has no content, and the published one has
  WheelCheckResults check(BuiltWheel wheel) {
    PublishedWheelPaths published = published(wheel.source());
    if (published.paths().isEmpty()) {
      return new WheelCheckResults(Optional.empty(), List.of(), wheel.prebuiltBinaries(), Optional.empty());
    }
    List<String> paths = ZipArchive.listFileNames(store.verifiedPath(wheel.digest())).orElseThrow();
    WheelContents ours = WheelContents.of(paths);
    List<String> lacks = ours.lacks(WheelContents.of(published.paths()));
    if (!lacks.isEmpty()) {
      String what =
          "lacks "
              + ProblemFormatter.count(lacks.size(), "file")
              + " of the published wheel: "
              + ProblemFormatter.some(lacks, MOST_SHOWN);
      if (ours.files().isEmpty()) {
        throw BuildLogs.errorWithoutLog(
            wheel.source(), "its wheel is empty, and " + what, advice(wheel, lacks));
      }
      listener.warn(wheel.subject() + ": " + what + "; " + advice(wheel, lacks));
    }
    List<String> libraries = published.librariesNotIn(paths);
    Supplier<PublishedWheelPaths> pinned =
        new Lazy<>(() ->
            new PublishedWheelPaths(
                List.copyOf(system.libraries(wheel.source().pins()).pinned().keySet())));
    libraries.stream()
        .collect(
            Collectors.groupingBy(
                library -> libraryAdvice(wheel, paths, pinned, library),
                TreeMap::new,
                Collectors.toList()))
        .forEach((advice, names) ->
            listener.note(
                "%s: only the published wheel bundles %s; %s"
                    .formatted(wheel.subject(), ProblemFormatter.some(names, 3 * MOST_SHOWN), advice)));
    return new WheelCheckResults(Optional.of(lacks), libraries, wheel.prebuiltBinaries(), Optional.empty());
  }

  /// The setting `libraries` helps only where the package itself would link a library that its
  /// build did not have.
  private String libraryAdvice(
      BuiltWheel wheel, List<String> paths, Supplier<PublishedWheelPaths> pinned, String library) {
    if (!system.bundlesLibraries()) {
      return "this one does without them, or takes them from your system";
    }
    if (library.startsWith("libbrotli") && new PublishedWheelPaths(paths).hasLibrary("libfreetype.so")) {
      return "conda-forge's FreeType is built without them, so if you need WOFF2 fonts, "
          + takeWheel(wheel);
    }
    return pinned.get().hasLibrary(library + ".so")
        ? "this build had them and did not use them, so if you miss a feature, " + takeWheel(wheel)
        : "if you miss a feature, set 'libraries' in " + wheel.source().settingsTable();
  }

  private String takeWheel(BuiltWheel wheel) {
    return system.buildStrategy().onlyBinaryHint(wheel.release().name());
  }

  private String advice(BuiltWheel wheel, List<String> lacks) {
    String published = takeWheel(wheel);
    if (lacks.stream().anyMatch(WheelContents::isExtension)) {
      return "its build probably missed a library, a compiler or a switch; "
          + system.packageNames().missingExtensionHint(wheel.source().settingsTable())
          + ", or "
          + published;
    }
    SourcePackage.SdistFile sdist = wheel.source().sdist();
    Set<String> sources =
        SdistListing.read(sdist.fileName(), sdist.digest(), store).files().keySet();
    return sources.stream().anyMatch(path -> ("/" + path).endsWith("/" + lacks.getFirst()))
        ? "its build backend probably needs a git checkout or other build tools to find them; set extra-build-requires or patches for it, or "
            + published
        : "its sdist does not have them; if you need them, add them with the setting sources, or "
            + published;
  }

  PublishedWheelPaths published(SourcePackage source) {
    return new PublishedWheelPaths(
        source.kind() == SourcePackage.Kind.ARCHIVE
            ? listings.get(source.sdist().digest(), () -> remembered(source))
            : List.of());
  }

  /// A release may still get its wheel, so the answer that it has none holds for a day.
  private List<String> remembered(SourcePackage source) {
    String question =
        String.join(
            "\n",
            "published names 1",
            source.sdist().digest().toString(),
            system.python().cacheTag(),
            system.python().platform(),
            system.python().libc());
    Optional<String> known = store.findText(Digest.ofUtf8(question));
    if (known.isPresent()) {
      return List.of(known.get().split("\0"));
    }
    Digest none =
        Digest.ofLines(question, sdistIndex.describeLocations(), LocalDate.now(ZoneOffset.UTC).toString());
    if (unreached.get() || store.findValue(none).isPresent()) {
      return List.of();
    }
    try {
      Optional<DistributionFile> wheel = wheel(source);
      List<String> names = wheel.flatMap(file -> sdistIndex.listWheelEntries(file, store)).orElse(List.of());
      if (wheel.isPresent() && names.isEmpty()) {
        listener.onEvent(
            new ProgressEvent.VerboseMessage(
                source.subject()
                    + " is not compared: its published wheel is too large or cannot be read"));
      } else if (wheel.isEmpty() && sdistIndex.isOffline()) {
        notCompared("no index is used");
      } else if (!sdistIndex.isOffline()) {
        store.putValue(wheel.isEmpty() ? none : Digest.ofUtf8(question), String.join("\0", names));
      }
      return names;
    } catch (AsamanException | SetupException _) {
      unreached.set(true);
      listener.onEvent(new ProgressEvent.UncacheableRun());
      notCompared("the index does not answer");
      return List.of();
    }
  }

  /// A folder of `--find-links` may hold your own wheels, so it counts only without an index.
  private Optional<DistributionFile> wheel(SourcePackage source) {
    IndexClient index = sdistIndex.isOffline() ? sdistIndex : sdistIndex.withoutFindLinks();
    List<Hash> hash = List.of(Hash.sha256(source.sdist().digest().hash()));
    List<DistributionFile> files =
        index.listFiles(source.name()).stream().filter(file -> file.belongsTo(source.release())).toList();
    return files.stream().anyMatch(file -> !file.isWheel() && file.mayHaveAnyHash(hash))
        ? choice.select(source.release(), files)
        : Optional.empty();
  }

  private void notCompared(String why) {
    if (!told.getAndSet(true)) {
      listener.note(
          "wheels are not compared with the published ones, as " + why + "; they may lack modules");
    }
  }
}
