package org.asaman.check.input;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.asaman.check.result.DependencyToVerify;
import org.asaman.formats.applock.DependencyFileReader;
import org.asaman.formats.applock.GroupAndExtraSelection;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.ExceptionTranslator;
import org.asaman.formats.problem.Problem;
import org.asaman.formats.requirements.Marker;
import org.asaman.formats.requirements.RequirementLine;
import org.asaman.formats.requirements.RequirementTarget;
import org.asaman.formats.requirements.RequirementsFile;
import org.asaman.host.project.InterpreterFilteredRequirements;

/// Finds the requirements in a lock or requirements file that apply only to other platforms or
/// Python versions.
final class OtherPlatformRequirementFinder {
  private OtherPlatformRequirementFinder() {}

  static List<RequirementLine> findRequirements(
      InterpreterFilteredRequirements input, GroupAndExtraSelection selection) {
    List<Problem> problems = new ArrayList<>();
    RequirementsFile file =
        DependencyFileReader.isLock(input.path())
            ? new DependencyFileReader(Map.of(), () -> Marker.ANY_PLATFORM, selection)
                .read(input.path(), problems)
            : input.file();
    AsamanException.throwIfAny(problems);
    Set<List<?>> currentPlatformKeys =
        input.lines().stream()
            .map(OtherPlatformRequirementFinder::createComparisonKey)
            .collect(Collectors.toSet());
    return file.lines().stream()
        .filter(line ->
            !(line.target() instanceof RequirementTarget.WorkspaceProject)
                && line.appliesTo(Marker.ANY_PLATFORM))
        .flatMap(line -> applyEachConstraint(line, file))
        .filter(line -> !currentPlatformKeys.contains(createComparisonKey(line)))
        .toList();
  }

  private static List<?> createComparisonKey(RequirementLine line) {
    return List.of(
        line.origin(),
        line.target().name(),
        DependencyToVerify.of(line).map(DependencyToVerify::release));
  }

  /// Applies each of the file's constraints separately to a requirement. For example, `foo` may
  /// become `foo==1` for Linux and `foo==2` for Windows.
  private static Stream<RequirementLine> applyEachConstraint(
      RequirementLine line, RequirementsFile file) {
    List<RequirementLine> pinnedLines = new ArrayList<>();
    // Apply the constraints one at a time, because each platform may pin a different version.
    for (RequirementLine constraint : file.constraints()) {
      if (constraint.target().name().equals(line.target().name())) {
        RequirementsFile singleConstraintFile =
            new RequirementsFile(file.path(), List.of(), List.of(), List.of(constraint), List.of());
        // Skip a constraint that conflicts with the requirement, because no platform can install
        // that combination.
        ExceptionTranslator.tryGet(
                () -> singleConstraintFile.applyConstraints(line, Marker.ANY_PLATFORM))
            .ifPresent(pinnedLines::add);
      }
    }
    pinnedLines.removeIf(pinnedLine -> DependencyToVerify.of(pinnedLine).isEmpty());
    return pinnedLines.isEmpty() ? Stream.of(line) : pinnedLines.stream();
  }
}
