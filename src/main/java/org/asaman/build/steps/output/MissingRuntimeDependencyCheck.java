package org.asaman.build.steps.output;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.problem.Message;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.wheel.WheelMetadataReader;
import org.asaman.formats.wheel.WheelName;

/// Finds runtime dependencies (`Requires-Dist`) that are missing from a set of wheels. Installing
/// those wheels with `pip install --no-index` would fail.
public final class MissingRuntimeDependencyCheck {
  private MissingRuntimeDependencyCheck() {}

  /// Returns one warning that lists the wheels with missing dependencies, if there are any.
  public static Optional<Message> warning(BuildResult.InterpreterResult result) {
    List<Path> wheels =
        result.outcomes().stream().flatMap(outcome -> outcome.outputFile().stream()).toList();
    List<String> details = new ArrayList<>();
    findMissing(wheels, result.interpreter().markers())
        .forEach((project, missing) ->
            details.add(
                project
                    + " needs "
                    + missing.stream().map(ProjectName::value).collect(Collectors.joining(", "))));
    return details.isEmpty()
        ? Optional.empty()
        : Optional.of(
            Message.of("some dependencies are not in your requirements, so they have no wheel")
                .withAbbreviatedDetails(details)
                .withHints(Hint.of("add them, so that pip can install from these wheels alone")));
  }

  /// Maps each package to its runtime dependencies that have no wheel in `wheels`.
  public static SortedMap<ProjectName, List<ProjectName>> findMissing(
      List<Path> wheels, Map<String, String> markers) {
    Map<ProjectName, Path> wheelsByProject = new TreeMap<>();
    wheels.forEach(file -> wheelsByProject.put(WheelName.of(file).name(), file));
    SortedMap<ProjectName, List<ProjectName>> missingByProject = new TreeMap<>();
    wheelsByProject.forEach((project, file) ->
        missingByProject.put(
            project,
            WheelMetadataReader.readRequirements(file).stream()
                .filter(requirement -> requirement.appliesTo(markers, Set.of()))
                .map(requirement -> requirement.name())
                .filter(name -> !wheelsByProject.containsKey(name))
                .distinct()
                .toList()));
    missingByProject.values().removeIf(List::isEmpty);
    return missingByProject;
  }
}
