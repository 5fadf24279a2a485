package org.asaman.sync.check;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.BiConsumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.asaman.build.request.BuildRequest;
import org.asaman.build.steps.check.NewWheel;
import org.asaman.build.steps.check.NewWheelChecker;
import org.asaman.build.steps.check.WheelCheck;
import org.asaman.build.steps.wheel.BuiltWheel;
import org.asaman.check.compare.filetree.FileTreeWithRenamedPaths;
import org.asaman.check.compare.filetree.WheelFileTree;
import org.asaman.formats.problem.ExceptionTranslator;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.problem.Problem;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.wheel.FileKind;
import org.asaman.formats.wheel.WheelContents;
import org.asaman.formats.wheel.WheelContentsComparison;
import org.asaman.formats.wheel.WheelName;
import org.asaman.host.concurrent.Lazy;
import org.asaman.host.event.ProgressListener;

/// Compares each built wheel with the published wheel of the same release, and reports every
/// difference that no rule shows to be harmless. It never rejects a wheel, which is left to
/// [BuiltWheelCheck]. It saves which modules differ, so that a later check can test that they still
/// import.
final class PublishedWheelCheck implements WheelCheck<NewWheel> {
  private final NewWheelChecker.Context context;

  /// The wheels that differ, by file name. Each is evaluated only after the last build, because
  /// that needs the wheels of its dependencies.
  private final SortedMap<String, Supplier<DifferingWheel>> wheelsByFileName =
      new ConcurrentSkipListMap<>();

  PublishedWheelCheck(NewWheelChecker.Context context) {
    this.context = context;
  }

  @Override
  public Optional<Problem> check(NewWheel wheel) {
    wheel.comparison().ifPresent(listings -> compare(wheel, listings));
    return Optional.empty();
  }

  private void compare(NewWheel wheel, WheelContentsComparison listings) {
    BuiltWheel built = wheel.built();
    Path builtFile = context.store().verifiedPath(built.digest());
    Optional<Path> publishedFile = wheel.publishedFile();
    Set<ProjectName> lostPackages =
        listings.lostRequirements(built.release().name(), context.system().python().markers());

    List<WheelDifference> differences = new ArrayList<>();
    new ReportedVersionCheck(built.source().version(), publishedFile)
        .findMismatch(WheelName.parse(built.fileName()), builtFile, listings.changedFiles())
        .ifPresent(cause ->
            differences.add(new WheelDifference(WheelDifference.Kind.OTHER_VERSION, cause, false)));
    Optional<List<WheelDifference>> contentDifferences =
        publishedFile.flatMap(file ->
            ExceptionTranslator.tryGet(
                () -> findDifferences(built, builtFile, file, lostPackages)));
    differences.addAll(
        contentDifferences.orElseGet(() -> compareListings(built, listings, lostPackages)));
    listings
        .reversed()
        .missingLibraries()
        .forEach(name ->
            differences.add(new WheelDifference(WheelDifference.Kind.ADDED_LIBRARY, name, true)));
    if (differences.isEmpty()) {
      return;
    }

    wheel.setChangedCode(
        differences.stream().flatMap(WheelDifference::codeToImport).distinct().toList());
    wheelsByFileName.put(built.fileName(), () -> judge(wheel, listings, differences));
  }

  private DifferingWheel judge(
      NewWheel wheel, WheelContentsComparison listings, List<WheelDifference> found) {
    BuiltWheel built = wheel.built();
    Supplier<Set<String>> filesOfDependencies = new Lazy<>(() -> listFilesOfDependencies(built));
    List<WheelDifference> differences =
        found.stream()
            .map(difference ->
                difference.kind() == WheelDifference.Kind.MISSING_FILE
                        && !difference.isMinor()
                        && filesOfDependencies.get().contains(difference.name())
                    ? new WheelDifference(difference.kind(), difference.name(), true)
                    : difference)
            .toList();
    List<String> missingFiles =
        listings.missingFiles().stream()
            .filter(member -> differences.contains(missingFile(member)))
            .toList();
    return new DifferingWheel(
        built.release(),
        differences,
        missingFiles.isEmpty()
            ? Optional.empty()
            : Optional.of(wheel.diagnoseMissingFiles(missingFiles)),
        diffHint(built),
        context.system().buildStrategy().onlyBinaryHint(built.release().name()));
  }

  /// Returns the files that the wheel's dependencies install. If the built wheel lacks one of these
  /// files, that is only a minor difference.
  private Set<String> listFilesOfDependencies(BuiltWheel wheel) {
    return context.loadChecker().wheels().resolveDependencies(wheel).available().values().stream()
        .flatMap(digest -> WheelContents.read(context.store().verifiedPath(digest)).stream())
        .flatMap(contents -> contents.files().keySet().stream())
        .map(WheelDifference::displayPath)
        .collect(Collectors.toSet());
  }

  private record Differences(List<WheelDifference> list) {}

  private List<WheelDifference> findDifferences(
      BuiltWheel wheel, Path builtFile, Path publishedFile, Set<ProjectName> lostPackages) {
    List<?> inputs =
        List.of(
            wheel.fileName(),
            wheel.digest(),
            wheel.release(),
            wheel.pure(),
            wheel.prebuiltBinaries(),
            context.store().identify(publishedFile).orElseThrow(),
            WheelSourceFiles.identify(wheel.source()),
            lostPackages);
    return context
        .store()
        .facts()
        .get(
            Differences.class,
            inputs,
            () -> new Differences(compareArchives(wheel, builtFile, publishedFile, lostPackages)))
        .list();
  }

  private List<WheelDifference> compareArchives(
      BuiltWheel wheel, Path builtFile, Path publishedFile, Set<ProjectName> lostPackages) {
    WheelName name = WheelName.parse(wheel.fileName());
    try (WheelFileTree publishedArchive =
            new WheelFileTree("the published wheel", publishedFile, context.store());
        WheelFileTree builtArchive =
            new WheelFileTree(wheel.fileName(), builtFile, context.store());
        WheelSourceFiles source = new WheelSourceFiles(wheel.source(), context.store())) {
      FileTreeWithRenamedPaths publishedFiles =
          ComparedWheel.layOut(publishedArchive, wheel.release());
      FileTreeWithRenamedPaths builtFiles = ComparedWheel.layOut(builtArchive, name.release());
      ComparedWheel published =
          ComparedWheel.of(publishedArchive, publishedFiles, builtFiles, name, source);
      ComparedWheel built =
          ComparedWheel.of(builtArchive, builtFiles, publishedFiles, name, source);
      return Stream.concat(
              new WheelFileComparer(wheel, published, built, source).findDifferences().stream(),
              new WheelMetadataComparer(published, built).findDifferences(lostPackages).stream())
          .toList();
    }
  }

  /// Compares only the two file lists, for when the published wheel cannot be downloaded. Without
  /// the contents, no rule can show that a difference is harmless.
  private List<WheelDifference> compareListings(
      BuiltWheel wheel, WheelContentsComparison listings, Set<ProjectName> lostPackages) {
    context
        .listener()
        .note(
            "compared %s only in part: its published wheel is too large, malformed or unavailable"
                .formatted(wheel.subject()));
    List<WheelDifference> differences = new ArrayList<>();
    listings.missingFiles().forEach(member -> differences.add(missingFile(member)));
    BiConsumer<WheelDifference.Kind, String> add =
        (kind, name) -> differences.add(new WheelDifference(kind, name, /* isMinor= */ false));
    listings
        .changedFiles()
        .forEach((member, publishedMember) -> {
          if (publishedMember.isEmpty()) {
            add.accept(WheelDifference.Kind.ADDED_FILE, WheelDifference.displayPath(member));
          } else if (FileKind.of(member) != FileKind.MACHINE_CODE) {
            add.accept(WheelDifference.Kind.CHANGED_FILE, WheelDifference.displayPath(member));
          }
        });
    listings
        .lostEntryPoints()
        .forEach(line -> add.accept(WheelDifference.Kind.MISSING_ENTRY_POINT, line));
    listings
        .reversed()
        .lostEntryPoints()
        .forEach(line -> add.accept(WheelDifference.Kind.ADDED_ENTRY_POINT, line));
    lostPackages.forEach(
        name -> add.accept(WheelDifference.Kind.MISSING_REQUIREMENT, name.value()));
    return differences;
  }

  private static WheelDifference missingFile(String member) {
    return new WheelDifference(
        WheelDifference.Kind.MISSING_FILE, WheelDifference.displayPath(member), false);
  }

  private Hint diffHint(BuiltWheel wheel) {
    BuildRequest request = context.request();
    List<String> command =
        new ArrayList<>(
            List.of(
                "asaman",
                "diff",
                wheel.release().toString(),
                request.settings().output().normalize().resolve(wheel.fileName()).toString()));
    request.requirements().forEach(file -> command.addAll(List.of("-r", file.toString())));
    return Hint.command("to see the lines, run this once the wheel is written", command);
  }

  @Override
  public void finish(ProgressListener listener) {
    DifferingWheel.report(wheelsByFileName.values().stream().map(Supplier::get).toList(), listener);
  }
}
