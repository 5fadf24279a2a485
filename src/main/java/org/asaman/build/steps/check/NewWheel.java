package org.asaman.build.steps.check;

import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.asaman.build.steps.loadtest.UntestedCode;
import org.asaman.build.steps.scheduler.WheelCheckResults;
import org.asaman.build.steps.wheel.BuiltWheel;
import org.asaman.build.steps.wheel.GeneratedFileFinder;
import org.asaman.formats.problem.Message;
import org.asaman.formats.wheel.WheelContents;
import org.asaman.formats.wheel.WheelContentsComparison;
import org.asaman.host.concurrent.Lazy;

/// A wheel that was just built, with data that several checks need, such as the comparison with the
/// published wheel.
public final class NewWheel {
  private final BuiltWheel built;
  private final NewWheelChecker.Context context;
  private final Supplier<Optional<WheelContentsComparison>> comparison = new Lazy<>(this::compare);
  private final Supplier<List<String>> generatedModules = new Lazy<>(this::findGeneratedModules);
  private volatile WheelCheckResults results;
  private volatile List<String> changedCode = List.of();

  NewWheel(BuiltWheel built, NewWheelChecker.Context context) {
    this.built = built;
    this.context = context;
    this.results = WheelCheckResults.beforeChecks(built.prebuiltBinaries());
  }

  public BuiltWheel built() {
    return built;
  }

  /// Returns the results of the checks so far, for the JSON report.
  public WheelCheckResults results() {
    return results;
  }

  void setResults(WheelCheckResults newResults) {
    results = newResults;
  }

  /// Lists the published wheel. The listing has no files if that wheel is missing or unreadable.
  WheelContents published() {
    return context.publishedWheels().list(built.source());
  }

  /// Returns the published wheel, or empty if it is too large or cannot be downloaded.
  public Optional<Path> publishedFile() {
    return context.publishedWheels().download(built.source());
  }

  /// Explains why the build may have left out these files of the published wheel.
  public Message diagnoseMissingFiles(List<String> paths) {
    return new MissingWheelFilesAdvisor(context.store(), context.system(), context.logs())
        .diagnoseMissingFiles(built, paths);
  }

  /// Stores which code files differ from the published wheel, so that the import test covers them.
  ///
  /// @param paths the changed, added and missing files, relative to `site-packages`
  public void setChangedCode(List<String> paths) {
    changedCode = paths;
  }

  /// Returns the comparison with the published wheel, or empty if either wheel cannot be read.
  public Optional<WheelContentsComparison> comparison() {
    return comparison.get();
  }

  UntestedCode untestedCode() {
    return new UntestedCode(generatedModules.get(), changedCode);
  }

  private List<String> findGeneratedModules() {
    Set<String> changedModules =
        comparison().stream()
            .flatMap(differences -> differences.changedFiles().keySet().stream())
            .filter(path -> path.endsWith(".py"))
            .collect(Collectors.toCollection(HashSet::new));
    if (built.pure()) {
      // A module that names the build directory may fail to import, as that directory is gone.
      BuildPathFinder.findIn(built, context.store()).stream()
          .filter(path -> path.endsWith(".py"))
          .forEach(changedModules::add);
    }
    return built.pure() && !changedModules.isEmpty()
        ? GeneratedFileFinder.find(built, changedModules::contains, context.store())
        : List.of();
  }

  private Optional<WheelContentsComparison> compare() {
    return published().files().isEmpty()
        ? Optional.empty()
        : WheelContents.read(context.store().verifiedPath(built.digest()))
            .map(summary -> new WheelContentsComparison(summary, published()));
  }
}
