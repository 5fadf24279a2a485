package org.asaman.engine.build.output;

import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.asaman.engine.build.frontend.BuildLogReporter;
import org.asaman.engine.build.scheduler.WheelCheckResults;
import org.asaman.engine.build.wheel.BuiltWheel;
import org.asaman.engine.buildenv.resolver.BestWheelSelector;
import org.asaman.engine.host.cache.DiskCacheStore;
import org.asaman.engine.host.concurrent.ComputeOnceMap;
import org.asaman.engine.host.concurrent.Lazy;
import org.asaman.engine.index.DistributionFile;
import org.asaman.engine.index.PackageIndexClient;
import org.asaman.engine.service.event.ProgressEvent;
import org.asaman.engine.service.event.ProgressListener;
import org.asaman.engine.source.fetch.SourcePackage;
import org.asaman.engine.source.sdist.SdistFileListing;
import org.asaman.engine.toolchain.TargetSystem;
import org.asaman.formats.archive.ZipArchive;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.problem.MachineSetupException;
import org.asaman.formats.problem.ProblemFormatter;
import org.asaman.formats.requirements.Hash;
import org.asaman.formats.wheel.NormalizedWheelFileList;
import org.asaman.formats.wheel.PublishedWheelFileList;

/// Detects files that are missing from a built wheel, by comparing its file list with that of the
/// wheel on the package index. Many builds silently omit modules that they cannot compile.
public final class MissingWheelFilesCheck {
  private static final int MAX_LISTED_FILES = 8;

  private final BestWheelSelector wheelSelector;
  private final ComputeOnceMap<Digest, List<String>> pathsBySdist = new ComputeOnceMap<>();

  /// True once a request to the package index has failed. Later packages then skip the request
  /// instead of waiting for it to fail again.
  private final AtomicBoolean indexUnreachable = new AtomicBoolean();

  private final AtomicBoolean skipReported = new AtomicBoolean();

  private final DiskCacheStore store;
  private final PackageIndexClient sdistIndex;
  private final TargetSystem system;
  private final ProgressListener listener;

  public MissingWheelFilesCheck(
      DiskCacheStore store,
      PackageIndexClient sdistIndex,
      TargetSystem system,
      ProgressListener listener) {
    this.store = store;
    this.sdistIndex = sdistIndex;
    this.system = system;
    this.listener = listener;
    this.wheelSelector = new BestWheelSelector(system.python()::tags);
  }

  /// Compares a built wheel with the wheel published on the index. Reports any files and shared
  /// libraries that the built wheel lacks.
  ///
  /// @throws AsamanException if the built wheel is empty although the published wheel has files
  WheelCheckResults check(BuiltWheel wheel) {
    PublishedWheelFileList publishedPaths = publishedPaths(wheel.source());
    if (publishedPaths.paths().isEmpty()) {
      return new WheelCheckResults(
          Optional.empty(), List.of(), wheel.prebuiltBinaries(), Optional.empty());
    }
    List<String> paths = ZipArchive.listFileNames(store.verifiedPath(wheel.digest())).orElseThrow();
    NormalizedWheelFileList builtContents = NormalizedWheelFileList.of(paths);
    List<String> missingFiles =
        builtContents.findMissingPaths(NormalizedWheelFileList.of(publishedPaths.paths()));
    if (!missingFiles.isEmpty()) {
      String message =
          "lacks "
              + ProblemFormatter.pluralize(missingFiles.size(), "file")
              + " of the published wheel: "
              + ProblemFormatter.abbreviateList(missingFiles, MAX_LISTED_FILES);
      if (builtContents.files().isEmpty()) {
        throw BuildLogReporter.errorWithoutLog(
            wheel.source(),
            "its wheel is empty, and " + message,
            missingFilesHint(wheel, missingFiles));
      }
      listener.warn(wheel.subject() + ": " + message, missingFilesHint(wheel, missingFiles));
    }
    List<String> missingLibraries = publishedPaths.librariesNotIn(paths);
    Supplier<PublishedWheelFileList> pinnedLibraries =
        new Lazy<>(() ->
            new PublishedWheelFileList(
                List.copyOf(
                    system
                        .libraryInspector(wheel.source().pins())
                        .readCondaLibraryOwners()
                        .keySet())));
    missingLibraries.stream()
        .collect(
            Collectors.groupingBy(
                library -> missingLibraryHint(wheel, paths, pinnedLibraries, library),
                () -> new TreeMap<Hint, List<String>>(Comparator.comparing(Hint::oneLine)),
                Collectors.toList()))
        .forEach((hint, names) ->
            listener.note(
                "%s: only the published wheel bundles %s"
                    .formatted(
                        wheel.subject(),
                        ProblemFormatter.abbreviateList(names, 3 * MAX_LISTED_FILES)),
                hint));
    return new WheelCheckResults(
        Optional.of(missingFiles), missingLibraries, wheel.prebuiltBinaries(), Optional.empty());
  }

  /// Returns advice about a shared library that is in the published wheel but missing from the
  /// built wheel.
  ///
  /// The usual advice is to add the library to the `libraries` setting. If the library was already
  /// available to the build, the advice is to use the published wheel.
  private Hint missingLibraryHint(
      BuiltWheel wheel,
      List<String> paths,
      Supplier<PublishedWheelFileList> pinnedLibraries,
      String library) {
    if (!system.bundlesLibraries()) {
      return Hint.of("this one does without them, or takes them from your system");
    }
    if (library.startsWith("libbrotli")
        && new PublishedWheelFileList(paths).hasLibrary("libfreetype.so")) {
      return Hint.of(
          "conda-forge's FreeType is built without them, so if you need WOFF2 fonts, "
              + publishedWheelHint(wheel).oneLine());
    }
    return pinnedLibraries.get().hasLibrary(library + ".so")
        ? Hint.of(
            "this build had them and did not use them, so if you miss a feature, "
                + publishedWheelHint(wheel).oneLine())
        : Hint.of("if you miss a feature, set 'libraries' in " + wheel.source().settingsLocation());
  }

  private Hint publishedWheelHint(BuiltWheel wheel) {
    return system.buildStrategy().onlyBinaryHint(wheel.release().name());
  }

  private Hint missingFilesHint(BuiltWheel wheel, List<String> missingFiles) {
    Hint fallbackHint = publishedWheelHint(wheel);
    if (missingFiles.stream().anyMatch(NormalizedWheelFileList::isExtensionModule)) {
      return Hint.of(
          "its build probably missed a library, a compiler or a switch; "
              + system
                  .distroPackageLookup()
                  .missingExtensionHint(wheel.source().settingsLocation())
                  .oneLine()
              + ", or "
              + fallbackHint.oneLine());
    }
    SourcePackage.SdistFile sdist = wheel.source().sdist();
    Set<String> sdistPaths =
        SdistFileListing.read(sdist.fileName(), sdist.digest(), store).files().keySet();
    return sdistPaths.stream()
            .anyMatch(path -> ("/" + path).endsWith("/" + missingFiles.getFirst()))
        ? Hint.of(
            "its build backend probably needs a git checkout or other build tools to find them; set extra-build-requires or patches for it, or "
                + fallbackHint.oneLine())
        : Hint.of(
            "its sdist does not have them; if you need them, add them with the setting sources, or "
                + fallbackHint.oneLine());
  }

  PublishedWheelFileList publishedPaths(SourcePackage source) {
    return new PublishedWheelFileList(
        source.kind() == SourcePackage.Kind.ARCHIVE
            ? pathsBySdist.get(source.sdist().digest(), () -> loadPublishedPaths(source))
            : List.of());
  }

  /// Lists the files inside the package's published wheel, and caches the list. If the index has no
  /// wheel, that answer is cached only until the end of the day, because a wheel may be uploaded
  /// later.
  private List<String> loadPublishedPaths(SourcePackage source) {
    String cacheKey =
        String.join(
            "\n",
            "published names 1",
            source.sdist().digest().toString(),
            system.python().cacheTag(),
            system.python().platform(),
            system.python().libc());
    Optional<String> cachedPaths = store.findText(Digest.ofUtf8(cacheKey));
    if (cachedPaths.isPresent()) {
      return List.of(cachedPaths.get().split("\0"));
    }
    Digest noWheelKey =
        Digest.ofLines(
            cacheKey, sdistIndex.describeLocations(), LocalDate.now(ZoneOffset.UTC).toString());
    if (indexUnreachable.get() || store.findValue(noWheelKey).isPresent()) {
      return List.of();
    }
    try {
      Optional<DistributionFile> wheel = findPublishedWheel(source);
      List<String> names =
          wheel.flatMap(file -> sdistIndex.listWheelEntries(file, store)).orElse(List.of());
      if (wheel.isPresent() && names.isEmpty()) {
        listener.verbose(
            source.subject()
                + " is not compared: its published wheel is too large or cannot be read");
      } else if (wheel.isEmpty() && sdistIndex.isIndexDisabled()) {
        reportSkippedOnce("no index is used");
      } else if (!sdistIndex.isIndexDisabled()) {
        store.putValue(
            wheel.isEmpty() ? noWheelKey : Digest.ofUtf8(cacheKey), String.join("\0", names));
      }
      return names;
    } catch (AsamanException | MachineSetupException _) {
      indexUnreachable.set(true);
      listener.onEvent(new ProgressEvent.UncacheableRun());
      reportSkippedOnce("the index does not answer");
      return List.of();
    }
  }

  /// Returns the published wheel of this release that best matches the current Python and platform.
  ///
  /// Normally skips `--find-links` folders, because they may contain the user's own builds. With
  /// `--no-index`, those folders are the only source, so they are searched.
  private Optional<DistributionFile> findPublishedWheel(SourcePackage source) {
    PackageIndexClient index =
        sdistIndex.isIndexDisabled() ? sdistIndex : sdistIndex.withoutFindLinks();
    List<Hash> sdistHashes = List.of(Hash.sha256(source.sdist().digest().hash()));
    List<DistributionFile> files =
        index.listFiles(source.name()).stream()
            .filter(file -> file.belongsTo(source.release()))
            .toList();
    return files.stream().anyMatch(file -> !file.isWheel() && file.mayHaveAnyHash(sdistHashes))
        ? wheelSelector.select(source.release(), files)
        : Optional.empty();
  }

  private void reportSkippedOnce(String reason) {
    if (!skipReported.getAndSet(true)) {
      listener.note(
          "wheels are not compared with the published ones, as "
              + reason
              + "; they may lack modules");
    }
  }
}
