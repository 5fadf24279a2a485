package org.asaman.check.buildsystem;

import java.util.List;
import org.asaman.check.buildsystem.metadata.DeclaredProjectMetadata;
import org.asaman.formats.problem.Hint;

/// Predicts the wheel that a build backend such as hatchling would produce, by reading the
/// project's settings instead of running a build.
interface BuildBackendSimulator {
  /// Simulates a wheel build.
  ///
  /// @param context receives the files that the wheel would contain
  /// @return the metadata that the wheel would have, such as its name and requirements
  DeclaredProjectMetadata simulate(BuildSimulationContext context);

  /// Returns the settings that keep a folder out of the project's sdist and wheel. Returns none if
  /// the backend leaves the folder out already.
  ///
  /// @param context has the result of [#simulate]
  List<Hint> hintsToExclude(BuildSimulationContext context, UnwantedFolder folder);
}
