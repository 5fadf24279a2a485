package org.asaman.build.steps.loadtest;

import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.asaman.build.steps.loadtest.WheelLoadActionFactory.WheelUnderTest;
import org.asaman.build.steps.wheel.BuiltWheel;
import org.asaman.build.steps.wheel.GeneratedFileFinder;
import org.asaman.formats.config.InstallerBuildSettings;
import org.asaman.formats.config.PackageSettingsFile;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.problem.Problem;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.requirements.Release;

/// Rejects a wheel that fails to import because it was built with another version of a locked
/// package, such as numpy.
///
/// It repeats the import with the versions that the build used. If that import succeeds, the
/// version mismatch is the cause, whatever the error message says. If it fails in the same way, for
/// example for lack of a GPU, the mismatch is not the cause.
///
/// @param response the result of the import that may have failed
record BuildToolMismatchCheck(
    ImportTestRunner importTest,
    DependencyWheelFinder wheels,
    WheelUnderTest testedWheel,
    ImportTestResponse response) {
  /// Matches the ABI mismatch errors of numpy, Cython and the dynamic loader.
  private static final Pattern ABI_ERROR_PATTERN =
      Pattern.compile(
          "(?:multiarray|umath) failed to import|_ARRAY_API|compiled (?:against|using) (?:A[BP]I|NumPy)|binary incompatibility|size changed"
              + "|does not export expected C|has wrong signature|undefined symbol");

  /// Matches errors about a missing module or attribute. A rebuild cannot fix these if the failing
  /// Python code is copied unchanged from the sdist.
  private static final Pattern MISSING_NAME_PATTERN =
      Pattern.compile(
          "No module named|cannot import name|has no attribute|does not find (?:the|its own) module");

  Optional<Problem.BuildFailed> checkBuilt(BuiltWheel wheel) throws InterruptedException {
    List<BuildToolMismatch> candidates =
        wheel.attempt().toolWheels().stream()
            .filter(tool -> !wheel.pure() || !PackagingTools.contains(tool.name()))
            .flatMap(tool -> findMismatch(tool.toPin().release(), Optional.of(tool.digest())))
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
        findSuspect(generatedFiles.stream().anyMatch(path -> path.endsWith(".py"))),
        candidates,
        wheel.source().installer(),
        wheel.source().config().file());
  }

  Optional<Problem.BuildFailed> checkKept(KeptWheel kept) throws InterruptedException {
    List<BuildToolMismatch> candidates =
        kept.entry().buildRequirements().stream()
            .filter(tool -> kept.updatedTools().contains(tool.name()))
            .flatMap(tool ->
                findMismatch(
                    tool,
                    Optional.ofNullable(kept.workingWheels().get(tool.name())).map(wheels::cache)))
            .toList();
    return findError(
        findSuspect(/* hasGeneratedCode= */ false),
        candidates,
        kept.entry().installer(),
        kept.settingsFile());
  }

  private Stream<BuildToolMismatch> findMismatch(Release tool, Optional<Digest> workingWheel) {
    return wheels.findMismatch(tool, workingWheel, response.dependencies()).stream();
  }

  /// Returns an error if the import failed because of any of these mismatches.
  private Optional<Problem.BuildFailed> findError(
      Optional<WheelLoadFailure> failure,
      List<BuildToolMismatch> candidates,
      InstallerBuildSettings installer,
      PackageSettingsFile settingsFile)
      throws InterruptedException {
    if (failure.isEmpty() || candidates.isEmpty() || testedWheel.isTestDisabled()) {
      return Optional.empty();
    }
    List<BuildToolMismatch> causes = findCauses(failure.get(), candidates);
    return causes.isEmpty()
        ? Optional.empty()
        : Optional.of(
            BuildToolMismatch.toProblem(
                testedWheel.release(),
                causes,
                failure.get(),
                installer,
                settingsFile,
                response.logPath()));
  }

  /// Returns the first failure that a rebuild could fix.
  ///
  /// @param hasGeneratedCode true if a rebuild could also change the wheel's Python code
  private Optional<WheelLoadFailure> findSuspect(boolean hasGeneratedCode) {
    return response.failures().stream()
        .filter(failure ->
            switch (failure.kind()) {
              case EMBEDS_PYTHON, SYSTEM_LIBRARY, NEEDS_HOST, SYNTAX, BREAKS_OTHER, TIMEOUT ->
                  false;
              default ->
                  hasGeneratedCode
                      || isAbiError(failure)
                      || !MISSING_NAME_PATTERN.matcher(failure.toString()).find();
            })
        .findFirst();
  }

  /// Returns the candidates that cause the failure, or an empty list if none does.
  private List<BuildToolMismatch> findCauses(
      WheelLoadFailure failure, List<BuildToolMismatch> candidates) throws InterruptedException {
    boolean hasAllWheels =
        candidates.stream().allMatch(candidate -> candidate.workingWheel().isPresent());
    Optional<List<WheelLoadFailure>> remaining =
        hasAllWheels ? importWith(candidates) : Optional.empty();
    if (remaining.filter(BuildToolMismatchCheck::loads).isPresent()) {
      return minimize(candidates);
    }
    if (remaining.orElse(List.of()).stream()
        .anyMatch(other -> withoutNumbers(other).equals(withoutNumbers(failure)))) {
      return List.of();
    }
    // The retry was inconclusive, so blame the tools that the error message names. This happens if
    // another dependency rejects the older version, or if the tool's wheel is for another CPU.
    return candidates.stream().filter(candidate -> isNamed(candidate.tool(), failure)).toList();
  }

  private List<BuildToolMismatch> minimize(List<BuildToolMismatch> candidates)
      throws InterruptedException {
    List<BuildToolMismatch> causes = candidates;
    for (BuildToolMismatch candidate : candidates) {
      List<BuildToolMismatch> others =
          causes.stream().filter(cause -> !cause.equals(candidate)).toList();
      if (!others.isEmpty()
          && importWith(others).filter(BuildToolMismatchCheck::loads).isPresent()) {
        causes = others;
      }
    }
    return causes;
  }

  /// Repeats the import after replacing each of `tools` with its [BuildToolMismatch#workingWheel].
  /// Returns the failures, or empty if the test was skipped.
  private Optional<List<WheelLoadFailure>> importWith(List<BuildToolMismatch> tools)
      throws InterruptedException {
    SortedMap<ProjectName, Digest> available = new TreeMap<>(response.dependencies().available());
    tools.forEach(tool -> available.put(tool.tool(), tool.workingWheel().orElseThrow()));
    DependencyWheelFinder.Dependencies dependencies =
        new DependencyWheelFinder.Dependencies(available, response.dependencies().missing());
    ImportTestResponse retry = importTest.run(testedWheel, dependencies);
    return retry.skipReason().isPresent() ? Optional.empty() : Optional.of(retry.failures());
  }

  /// Whether the import succeeded. Ignores failures of binaries that are plug-ins for another
  /// program, because those cannot load on their own.
  private static boolean loads(List<WheelLoadFailure> failures) {
    return failures.stream()
        .allMatch(failure -> failure.kind() == WheelLoadFailure.Kind.NEEDS_HOST);
  }

  private static boolean isAbiError(WheelLoadFailure failure) {
    return ABI_ERROR_PATTERN.matcher(failure.toString()).find();
  }

  private static boolean isNamed(ProjectName tool, WheelLoadFailure failure) {
    String text = ProjectName.normalize(failure.detail());
    return Pattern.compile("(?<![a-z0-9])" + Pattern.quote(tool.value()) + "(?![a-z0-9])")
            .matcher(text)
            .find()
        || (tool.value().equals("numpy") && text.matches(".*(array-api|against a[bp]i version).*"));
  }

  private static String withoutNumbers(WheelLoadFailure failure) {
    return failure.toString().replaceAll("[0-9]+", "");
  }
}
