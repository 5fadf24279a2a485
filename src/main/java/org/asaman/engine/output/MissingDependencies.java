package org.asaman.engine.output;

import java.nio.file.Path;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.asaman.engine.run.Outcome;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.wheel.WheelMetadata;
import org.asaman.formats.wheel.WheelName;

/// What wheels need that was not built with them: pip cannot install them alone.
public final class MissingDependencies {
  private MissingDependencies() {}

  /// A sentence for each wheel that needs more.
  public static Stream<String> of(BuildResult.Python python) {
    Map<ProjectName, Path> built = new TreeMap<>();
    for (Outcome outcome : python.outcomes()) {
      outcome
          .placed()
          .ifPresent(
              file -> built.put(WheelName.parse(String.valueOf(file.getFileName())).name(), file));
    }
    return built.entrySet().stream()
        .map(wheel ->
            WheelMetadata.requirements(wheel.getValue()).stream()
                .filter(one -> one.appliesTo(python.interpreter().markers(), Set.of()))
                .map(one -> one.name())
                .filter(name -> !built.containsKey(name))
                .map(ProjectName::value)
                .distinct()
                .collect(Collectors.joining(", ", wheel.getKey() + " needs ", "")))
        .filter(sentence -> !sentence.endsWith(" needs "))
        .map(sentence -> sentence + ", which you did not list: pip cannot install it");
  }
}
