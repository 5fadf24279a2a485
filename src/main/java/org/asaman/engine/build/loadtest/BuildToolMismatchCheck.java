package org.asaman.engine.build.loadtest;

import java.util.List;
import java.util.Optional;
import org.asaman.engine.build.loadtest.WheelLoadActionFactory.WheelUnderTest;
import org.asaman.engine.build.wheel.BuiltWheel;
import org.asaman.engine.build.wheel.GeneratedFileFinder;
import org.asaman.engine.source.fetch.SourcePackage;
import org.asaman.formats.config.InstallerBuildSettings;
import org.asaman.formats.config.PackageSettingsFile;
import org.asaman.formats.problem.Problem;

/// Rejects a wheel that fails to import because it was built with another version of a locked
/// package.
record BuildToolMismatchCheck(ImportTestRunner importTest, DependencyWheelFinder wheels) {
  Optional<Problem.BuildFailed> checkBuilt(
      BuiltWheel wheel, WheelUnderTest testedWheel, ImportTestResponse response)
      throws InterruptedException {
    SourcePackage source = wheel.source();
    List<BuildToolMismatch> candidates =
        wheel.attempt().toolWheels().stream()
            .filter(tool -> !wheel.pure() || !PackagingTools.contains(tool.name()))
            .flatMap(tool ->
                wheels
                    .findMismatch(
                        tool.toPin().release(), Optional.of(tool.digest()), response.dependencies())
                    .stream())
            .toList();
    if (candidates.isEmpty() || response.failures().isEmpty()) {
      return Optional.empty();
    }
    List<String> generatedFiles = GeneratedFileFinder.find(wheel, _ -> true, importTest.store());
    if (generatedFiles.isEmpty()) {
      // All files are copies from the sdist, so other build tools would give the same wheel.
      return Optional.empty();
    }
    return findError(
        testedWheel,
        BuildToolMismatchFinder.findSuspect(
            response.failures(), generatedFiles.stream().anyMatch(path -> path.endsWith(".py"))),
        response,
        ImportTestRunner.configuredImports(source),
        candidates,
        source.installer(),
        source.config().file());
  }

  Optional<Problem.BuildFailed> checkKept(
      KeptWheel kept, WheelUnderTest testedWheel, ImportTestResponse response)
      throws InterruptedException {
    List<BuildToolMismatch> candidates =
        kept.entry().buildRequirements().stream()
            .filter(tool -> kept.updatedTools().contains(tool.name()))
            .flatMap(tool ->
                wheels
                    .findMismatch(
                        tool,
                        Optional.ofNullable(kept.workingWheels().get(tool.name()))
                            .map(wheels::cache),
                        response.dependencies())
                    .stream())
            .toList();
    return findError(
        testedWheel,
        BuildToolMismatchFinder.findSuspect(response.failures(), /* hasGeneratedCode= */ false),
        response,
        importTest.configuredImports(testedWheel.release()),
        candidates,
        kept.entry().installer(),
        kept.settingsFile());
  }

  /// Returns an error if the import failed because of any of these mismatches.
  private Optional<Problem.BuildFailed> findError(
      WheelUnderTest wheel,
      Optional<WheelLoadFailure> failure,
      ImportTestResponse response,
      Optional<List<String>> imports,
      List<BuildToolMismatch> candidates,
      InstallerBuildSettings installer,
      PackageSettingsFile settingsFile)
      throws InterruptedException {
    if (failure.isEmpty() || imports.filter(List::isEmpty).isPresent()) {
      return Optional.empty();
    }
    List<BuildToolMismatch> causes =
        new BuildToolMismatchFinder(
                response.dependencies(),
                dependencies ->
                    Optional.of(importTest.run(wheel, dependencies, imports))
                        .filter(retry -> retry.skipReason().isEmpty())
                        .map(ImportTestResponse::failures))
            .findCauses(failure.get(), candidates);
    return causes.isEmpty()
        ? Optional.empty()
        : Optional.of(
            BuildToolMismatch.toProblem(
                wheel.release(),
                causes,
                failure.get(),
                installer,
                settingsFile,
                response.logPath()));
  }
}
