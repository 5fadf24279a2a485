package org.asaman.build.steps.loadtest;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.asaman.build.source.fetch.SourcePackage;
import org.asaman.build.steps.frontend.BuildFailureHint;
import org.asaman.build.steps.frontend.BuildHints;
import org.asaman.build.steps.frontend.BuildLogReporter;
import org.asaman.build.toolchain.TargetSystem;
import org.asaman.build.toolchain.hermetic.CompileTimeEstimator;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.wheel.BundledLibrary;
import org.asaman.host.index.SdistFinder;
import org.asaman.host.platform.DistroPackageLookup;

/// Suggests settings for a built wheel that does not load.
record WheelLoadFixAdvisor(TargetSystem system, BuildLogReporter logs) {
  /// Returns the path of the library that failed to load, if one of the build's conda packages
  /// contains it.
  Optional<String> findPinnedLibrary(WheelLoadFailure failure, SourcePackage source) {
    return system.libraryInspector(source.pins()).readCondaLibraryOwners().keySet().stream()
        .filter(path -> BundledLibrary.stemOf(path).equals(BundledLibrary.stemOf(failure.detail())))
        .map(path -> path.replaceFirst("^/\\w+/", ""))
        .findFirst();
  }

  Optional<BuildFailureHint> suggestSettings(WheelLoadFailure defect, SourcePackage source) {
    return Optional.of(defect)
        .filter(failure ->
            failure.kind() == WheelLoadFailure.Kind.SYMBOL
                || failure.kind() == WheelLoadFailure.Kind.SHARED_SYMBOL
                || failure.kind() == WheelLoadFailure.Kind.LOADER)
        .map(failure -> logs.explain(source, failure.toString()).hint())
        .filter(hint -> hint.suggestedSettings().isPresent());
  }

  List<Hint> manualFixHints(WheelLoadFailure defect, SourcePackage source) {
    Hint systemLibraryHint =
        source.settingsHint(
            "to load the library from the system at run time",
            Map.of("system-libraries", List.of(defect.detail())));
    return switch (defect.kind()) {
      case EMBEDS_PYTHON ->
          new EmbeddedPythonAdvisor(source, system.python().target().python()).hints();
      case SYNTAX ->
          List.of(
              logs.workaroundHint(source),
              Hint.of("to fix the code that generates it, use the package's `patches` setting"));
      case BREAKS_OTHER ->
          List.of(
              SdistFinder.onlyBinaryHint(source.name().value()),
              Hint.of("to remove the file that does this, use the package's `patches` setting"));
      case LIBRARY ->
          List.of(
              source.settingsHint(
                  "to copy the library into the wheel", includeSettings(defect, source)),
              systemLibraryHint);
      case OPENED_LIBRARY ->
          List.of(
              systemLibraryHint,
              source.settingsHint(
                  "or, if the package also searches its own directory",
                  includeSettings(defect, source)));
      default -> {
        Hint settingsHint =
            new CompileTimeEstimator(source, logs.store()).compilesNothing()
                ? source.settingsHint(
                    "to set a build option", Map.of("environment", Map.of("VARIABLE", "VALUE")))
                : source.settingsHint(
                    "to supply a library or set a build option",
                    BuildHints.LIBRARY_AND_VARIABLE_TEMPLATE);
        yield List.of(
            logs.workaroundHint(source),
            settingsHint,
            Hint.of("or fix the source with the `patches` setting"),
            source.settingsHint(
                "if your application never imports it, turn the test off",
                Map.of("imports", List.of())));
      }
    };
  }

  private Map<String, ?> includeSettings(WheelLoadFailure defect, SourcePackage source) {
    Optional<String> libraryPath = findPinnedLibrary(defect, source);
    String condaPackage =
        DistroPackageLookup.findCondaPackage(
                DistroPackageLookup.Kind.LIBRARY,
                BundledLibrary.stemOf(defect.detail()).replaceFirst("^lib", ""))
            .orElse("CONDA-PACKAGE");
    Map<String, String> include =
        Map.of(
            libraryPath.orElse("lib/" + defect.detail()),
            defect.location().replaceFirst("[./].*", "") + "/" + defect.detail());
    return libraryPath.isPresent()
        ? Map.of("include", include)
        : Map.of("libraries", List.of(condaPackage), "include", include);
  }
}
