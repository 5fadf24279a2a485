package org.asaman.engine.build.output;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.wheel.WheelMetadataReader;
import org.asaman.formats.wheel.WheelName;

/// What wheels need that was not built with them: pip cannot install them alone.
public final class MissingDependencyCheck {
  private MissingDependencyCheck() {}

  /// A sentence for each wheel that needs more.
  public static Stream<String> of(BuildResult.Python python) {
    return of(
            python.outcomes().stream().flatMap(outcome -> outcome.placed().stream()).toList(),
            python.interpreter().markers())
        .entrySet()
        .stream()
        .map(wheel ->
            wheel.getKey()
                + " needs "
                + wheel.getValue().stream()
                    .map(ProjectName::value)
                    .collect(Collectors.joining(", "))
                + ", which you did not list: pip cannot install it");
  }

  /// The same as names, by the project that needs them.
  public static SortedMap<ProjectName, List<ProjectName>> of(
      List<Path> wheels, Map<String, String> markers) {
    Map<ProjectName, Path> built = new TreeMap<>();
    wheels.forEach(file -> built.put(WheelName.of(file).name(), file));
    SortedMap<ProjectName, List<ProjectName>> missing = new TreeMap<>();
    built.forEach((project, file) ->
        missing.put(
            project,
            WheelMetadataReader.requirements(file).stream()
                .filter(one -> one.appliesTo(markers, Set.of()))
                .map(one -> one.name())
                .filter(name -> !built.containsKey(name))
                .distinct()
                .toList()));
    missing.values().removeIf(List::isEmpty);
    return missing;
  }
}
