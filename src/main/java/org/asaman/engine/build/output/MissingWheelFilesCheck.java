package org.asaman.engine.build.output;

import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.asaman.engine.build.frontend.BuildHints;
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
import org.asaman.formats.problem.Message;
import org.asaman.formats.problem.Problem;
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
  private final List<Omission> fileOmissions = new CopyOnWriteArrayList<>();
  private final List<Omission> libraryOmissions = new CopyOnWriteArrayList<>();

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

  /// The files or libraries that one built wheel is missing for one reason.
  record Omission(String subject, String names, Message diagnosis) {}

  /// Compares a built wheel with the wheel published on the index. Collects missing files and
  /// shared libraries for [#groupedMessages].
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
      String names = ProblemFormatter.abbreviateList(missingFiles, MAX_LISTED_FILES);
      Message diagnosis = diagnoseMissingFiles(wheel, missingFiles);
      if (builtContents.files().isEmpty()) {
        throw new AsamanException(
            new Problem.BuildFailed(
                wheel.source().subject(),
                Message.of("its wheel is empty, but the published wheel has files")
                    .withCause(diagnosis)
                    .withDetail("missing: " + names),
                List.of(),
                "",
                Optional.empty(),
                /* sourceIncomplete= */ true));
      }
      fileOmissions.add(new Omission(wheel.subject(), names, diagnosis));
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
                library -> diagnoseMissingLibrary(wheel, paths, pinnedLibraries, library)))
        .forEach((diagnosis, names) ->
            libraryOmissions.add(
                new Omission(
                    wheel.subject(),
                    ProblemFormatter.abbreviateList(names, 3 * MAX_LISTED_FILES),
                    diagnosis)));
    return new WheelCheckResults(
        Optional.of(missingFiles), missingLibraries, wheel.prebuiltBinaries(), Optional.empty());
  }

  /// Returns warnings about missing files and notes about missing libraries, one for each cause.
  List<ProgressEvent> groupedMessages() {
    return Stream.<ProgressEvent>concat(
            groupByCause(fileOmissions, "files").map(ProgressEvent.Warning::new),
            groupByCause(libraryOmissions, "shared libraries").map(ProgressEvent.Note::new))
        .toList();
  }

  static Stream<Message> groupByCause(List<Omission> omissions, String noun) {
    return omissions.stream()
        .distinct()
        .sorted(Comparator.comparing(Omission::subject))
        .collect(
            Collectors.groupingBy(
                omission -> omission.diagnosis().summary(), TreeMap::new, Collectors.toList()))
        .values()
        .stream()
        .map(group -> describeGroup(group, noun));
  }

  /// Lists every package of the group, and shows the hints for the first one as an example.
  private static Message describeGroup(List<Omission> group, String noun) {
    return Message.of(
            group.size() == 1
                ? "a built wheel is missing " + noun + " that the published wheel has"
                : "%d built wheels are missing %s that the published wheels have"
                    .formatted(group.size(), noun))
        .withCause(group.getFirst().diagnosis())
        .withDetails(
            group.stream().map(omission -> omission.subject() + ": " + omission.names()).toList())
        .withHints(Hint.onlyIf(group.size() > 1, "do the same for the other packages, if needed"));
  }

  /// Returns advice about a shared library that is in the published wheel but missing from the
  /// built wheel.
  ///
  /// The usual advice is to add the library to the `libraries` setting. If the library was already
  /// available to the build, the advice is to use the published wheel.
  private Message diagnoseMissingLibrary(
      BuiltWheel wheel,
      List<String> paths,
      Supplier<PublishedWheelFileList> pinnedLibraries,
      String library) {
    if (!system.bundlesLibraries()) {
      return Message.of(
          "the build either does not use them, or links to those of your system",
          publishedWheelHint(wheel));
    }
    if (library.startsWith("libbrotli")
        && new PublishedWheelFileList(paths).hasLibrary("libfreetype.so")) {
      return Message.of(
          "conda-forge's FreeType is built without them, so WOFF2 fonts do not work",
          publishedWheelHint(wheel));
    }
    return pinnedLibraries.get().hasLibrary(library + ".so")
        ? Message.of(
            "they were available, but the build did not use them, so a feature may be missing",
            publishedWheelHint(wheel))
        : Message.of(
            "they were not available to the build, so a feature may be missing",
            wheel
                .source()
                .settingsHint(
                    "if you need one from conda-forge",
                    Map.of("libraries", List.of("CONDA-PACKAGE"))));
  }

  private Hint publishedWheelHint(BuiltWheel wheel) {
    return system.buildStrategy().onlyBinaryHint(wheel.release().name());
  }

  private Message diagnoseMissingFiles(BuiltWheel wheel, List<String> missingFiles) {
    Hint fallbackHint = publishedWheelHint(wheel);
    if (missingFiles.stream().anyMatch(NormalizedWheelFileList::isExtensionModule)) {
      return Message.of(
          "the build probably needs a library, a compiler or a build option to compile them",
          system
              .distroPackageLookup()
              .missingExtensionHint(
                  wheel
                      .source()
                      .settingsHint(
                          "to supply a library or set a build option",
                          BuildHints.LIBRARY_AND_VARIABLE_TEMPLATE)),
          fallbackHint);
    }
    SourcePackage.SdistFile sdist = wheel.source().sdist();
    Set<String> sdistPaths =
        SdistFileListing.read(sdist.fileName(), sdist.digest(), store).files().keySet();
    return sdistPaths.stream()
            .anyMatch(path -> ("/" + path).endsWith("/" + missingFiles.getFirst()))
        ? Message.of(
            "the build backend probably needs a git checkout or a plugin to find them",
            fallbackHint,
            wheel
                .source()
                .settingsHint(
                    "to build with a plugin", Map.of("extra-build-requires", List.of("PLUGIN"))),
            Hint.of("or fix the build with `patches` in the same table"))
        : Message.of(
            "the source distribution does not contain them",
            fallbackHint,
            wheel
                .source()
                .settingsHint(
                    "or, to supply the files yourself",
                    Map.of("sources", BuildHints.SOURCES_TEMPLATE)));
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
            Message.of("skipped checking " + source.subject() + " for missing files")
                .withCause("the published wheel to compare with is too large or unreadable"));
      } else if (wheel.isEmpty() && sdistIndex.isIndexDisabled()) {
        reportSkippedOnce("this run uses no index");
      } else if (!sdistIndex.isIndexDisabled()) {
        store.putValue(
            wheel.isEmpty() ? noWheelKey : Digest.ofUtf8(cacheKey), String.join("\0", names));
      }
      return names;
    } catch (AsamanException | MachineSetupException _) {
      indexUnreachable.set(true);
      listener.onEvent(new ProgressEvent.UncacheableRun());
      reportSkippedOnce(
          "a request to the index failed", Hint.of("test the wheels before you rely on them"));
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

  private void reportSkippedOnce(String reason, Hint... hints) {
    if (!skipReported.getAndSet(true)) {
      listener.note(
          Message.of("cannot check that the built wheels have all modules of the published wheels")
              .withCause(reason)
              .withHints(hints));
    }
  }
}
