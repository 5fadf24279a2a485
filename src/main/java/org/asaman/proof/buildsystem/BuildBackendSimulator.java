package org.asaman.proof.buildsystem;

import org.asaman.proof.buildsystem.metadata.DeclaredProjectMetadata;

/// Predicts the wheel that a build backend such as hatchling would produce, by reading the
/// project's settings instead of running a build.

interface BuildBackendSimulator {
  /// Simulates a wheel build.
  ///
  /// @param context receives the files that the wheel would contain
  /// @return the metadata that the wheel would have, such as its name and requirements
  DeclaredProjectMetadata simulate(BuildSimulationContext context);
}
