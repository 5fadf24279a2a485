package org.asaman.proof.buildsystem;

import org.asaman.proof.buildsystem.metadata.DeclaredProjectMetadata;

/// Predicts the wheel that a build backend such as hatchling would produce, by reading the
/// project's settings instead of running a build.

interface BuildBackendSimulator {
  /// Predicts the wheel's files and adds them to `context`. Returns the wheel's predicted metadata,
  /// such as its name and requirements.
  DeclaredProjectMetadata simulate(BuildSimulationContext context);
}
