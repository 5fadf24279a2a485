package org.asaman.engine.build.loadtest;

import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Pattern;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.requirements.ProjectName;

/// Finds out whether an import fails because the wheel was built with another version of a locked
/// package, such as numpy.
///
/// It repeats the import with the versions that the build used. If that import succeeds, the
/// version mismatch is the cause, whatever the error message says. If it fails in the same way, for
/// example for lack of a GPU, the mismatch is not the cause.
///
/// @param dependencies the wheels that the failed import ran with
record BuildToolMismatchFinder(DependencyWheelFinder.Dependencies dependencies, ImportTest test) {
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

  /// Imports the wheel with other dependencies, and returns the failures.
  interface ImportTest {
    /// Returns the import failures, or empty if the test was skipped.
    Optional<List<WheelLoadFailure>> run(DependencyWheelFinder.Dependencies dependencies)
        throws InterruptedException;
  }

  /// Returns the first failure that a rebuild could fix.
  ///
  /// @param hasGeneratedCode true if a rebuild could also change the wheel's Python code
  static Optional<WheelLoadFailure> findSuspect(
      List<WheelLoadFailure> failures, boolean hasGeneratedCode) {
    return failures.stream()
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
  List<BuildToolMismatch> findCauses(WheelLoadFailure failure, List<BuildToolMismatch> candidates)
      throws InterruptedException {
    if (candidates.isEmpty()) {
      return List.of();
    }
    boolean hasAllWheels =
        candidates.stream().allMatch(candidate -> candidate.workingWheel().isPresent());
    Optional<List<WheelLoadFailure>> remaining =
        hasAllWheels ? importWith(candidates) : Optional.empty();
    if (remaining.filter(BuildToolMismatchFinder::loads).isPresent()) {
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
          && importWith(others).filter(BuildToolMismatchFinder::loads).isPresent()) {
        causes = others;
      }
    }
    return causes;
  }

  private Optional<List<WheelLoadFailure>> importWith(List<BuildToolMismatch> tools)
      throws InterruptedException {
    SortedMap<ProjectName, Digest> wheels = new TreeMap<>(dependencies.available());
    tools.forEach(tool -> wheels.put(tool.tool(), tool.workingWheel().orElseThrow()));
    return test.run(new DependencyWheelFinder.Dependencies(wheels, dependencies.missing()));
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
