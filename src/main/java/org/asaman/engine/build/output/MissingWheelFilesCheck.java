package org.asaman.engine.build.output;

import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.asaman.engine.build.frontend.BuildLogReporter;
import org.asaman.engine.build.scheduler.WheelCheckResults;
import org.asaman.engine.build.wheel.BuiltWheel;
import org.asaman.engine.event.ProgressEvent;
import org.asaman.engine.host.cache.DiskCacheStore;
import org.asaman.engine.host.concurrent.Lazy;
import org.asaman.engine.toolchain.TargetSystem;
import org.asaman.formats.archive.ZipArchive;
import org.asaman.formats.config.PackageSettings;
import org.asaman.formats.problem.AsamanException;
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

  private final List<Message> programWarnings = new CopyOnWriteArrayList<>();
  private final DiskCacheStore store;
  private final TargetSystem system;
  private final MissingWheelFilesAdvisor advisor;

  public MissingWheelFilesCheck(DiskCacheStore store, TargetSystem system, BuildLogReporter logs) {
    this.advisor = new MissingWheelFilesAdvisor(store, system, logs);
    this.store = store;
    this.system = system;
  }

  /// Compares a built wheel with the wheel published on the index. Collects missing files and
  /// shared libraries for [#groupedMessages].
  ///
  /// @throws AsamanException if the built wheel is empty although the published wheel has files
  WheelCheckResults check(BuiltWheel wheel, PublishedWheelFileList publishedPaths) {
    if (publishedPaths.paths().isEmpty()) {
      advisor.warnOfSkippedProgram(wheel).ifPresent(programWarnings::add);
      return new WheelCheckResults(
          Optional.empty(), List.of(), wheel.prebuiltBinaries(), Optional.empty());
    }
    List<String> paths = ZipArchive.listFileNames(store.verifiedPath(wheel.digest())).orElseThrow();
    NormalizedWheelFileList builtContents = NormalizedWheelFileList.of(paths);
    List<String> missingFiles =
        builtContents.findMissingPaths(NormalizedWheelFileList.of(publishedPaths.paths()));
    if (!missingFiles.isEmpty()) {
      String names = ProblemFormatter.abbreviateList(missingFiles, MAX_LISTED_FILES);
      Message diagnosis = advisor.diagnoseMissingFiles(wheel, missingFiles);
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
                library -> advisor.diagnoseMissingLibrary(wheel, paths, pinnedLibraries, library)))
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
            Stream.concat(
                    WheelOmission.groupByCause(fileOmissions, "files"),
                    programWarnings.stream()
                        .distinct()
                        .sorted(Comparator.comparing(Message::summary)))
                .map(ProgressEvent.Warning::new),
            WheelOmission.groupByCause(libraryOmissions, "shared libraries")
                .map(ProgressEvent.Note::new))
        .toList();
  }
}
