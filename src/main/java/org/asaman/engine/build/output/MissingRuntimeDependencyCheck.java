package org.asaman.engine.build.output;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.asaman.formats.problem.Message;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.wheel.WheelMetadataReader;
import org.asaman.formats.wheel.WheelName;

/// Finds runtime dependencies (`Requires-Dist`) that are missing from a set of wheels. Installing
/// those wheels with `pip install --no-index` would fail.
public final class MissingRuntimeDependencyCheck {
  private MissingRuntimeDependencyCheck() {}

  /// Returns a warning for each wheel with missing dependencies.
  public static Stream<Message> warnings(BuildResult.InterpreterResult result) {
    return findMissing(
            result.outcomes().stream().flatMap(outcome -> outcome.outputFile().stream()).toList(),
            result.interpreter().markers())
        .entrySet()
        .stream()
        .map(entry ->
            entry.getKey()
                + " needs "
                + entry.getValue().stream()
                    .map(ProjectName::value)
                    .collect(Collectors.joining(", "))
                + ", which you did not list: pip cannot install it")
        .map(Message::of);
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
