package org.asaman.engine.build.output;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.asaman.engine.build.frontend.BuildHints;
import org.asaman.engine.build.scheduler.WheelCheckResults;
import org.asaman.engine.build.wheel.BuiltWheel;
import org.asaman.engine.event.ProgressEvent;
import org.asaman.engine.host.cache.DiskCacheStore;
import org.asaman.engine.host.concurrent.Lazy;
import org.asaman.engine.source.fetch.SourcePackage;
import org.asaman.engine.source.sdist.SdistFileListing;
import org.asaman.engine.toolchain.TargetSystem;
import org.asaman.formats.archive.ZipArchive;
import org.asaman.formats.config.PackageSettings;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.problem.Message;
import org.asaman.formats.problem.Problem;
import org.asaman.formats.problem.ProblemFormatter;
import org.asaman.formats.wheel.NormalizedWheelFileList;
import org.asaman.formats.wheel.PublishedWheelFileList;

/// Detects files that are missing from a built wheel, by comparing its file list with that of the
/// wheel on the package index. Many builds silently omit modules that they cannot compile.
public final class MissingWheelFilesCheck {
  private static final int MAX_LISTED_FILES = 8;

  private final List<WheelOmission> fileOmissions = new CopyOnWriteArrayList<>();
  private final List<WheelOmission> libraryOmissions = new CopyOnWriteArrayList<>();

  private final DiskCacheStore store;
  private final TargetSystem system;

  public MissingWheelFilesCheck(DiskCacheStore store, TargetSystem system) {
    this.store = store;
    this.system = system;
  }

  /// Compares a built wheel with the wheel published on the index. Collects missing files and
  /// shared libraries for [#groupedMessages].
  ///
  /// @throws AsamanException if the built wheel is empty although the published wheel has files
  WheelCheckResults check(BuiltWheel wheel, PublishedWheelFileList publishedPaths) {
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
      fileOmissions.add(new WheelOmission(wheel.subject(), names, diagnosis));
    }
    // A library from the system brings its own dependencies, so any of them may be left out.
    boolean usesSystemLibraries =
        system.rules().bundlesExtraFiles()
            && !wheel
                .source()
                .config()
                .get(PackageSettings.SYSTEM_LIBRARIES)
                .orElse(List.of())
                .isEmpty();
    List<String> missingLibraries =
        usesSystemLibraries ? List.of() : publishedPaths.librariesNotIn(paths);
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
                new WheelOmission(
                    wheel.subject(),
                    ProblemFormatter.abbreviateList(names, 3 * MAX_LISTED_FILES),
                    diagnosis)));
    return new WheelCheckResults(
        Optional.of(missingFiles), missingLibraries, wheel.prebuiltBinaries(), Optional.empty());
  }

  /// Returns warnings about missing files and notes about missing libraries, one for each cause.
  List<ProgressEvent> groupedMessages() {
    return Stream.<ProgressEvent>concat(
            WheelOmission.groupByCause(fileOmissions, "files").map(ProgressEvent.Warning::new),
            WheelOmission.groupByCause(libraryOmissions, "shared libraries")
                .map(ProgressEvent.Note::new))
        .toList();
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
}
