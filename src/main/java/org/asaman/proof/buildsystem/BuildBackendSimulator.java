package org.asaman.proof.buildsystem;

import org.asaman.proof.buildsystem.metadata.DeclaredProjectMetadata;

/// Predicts the wheel that a build backend would produce, without running the backend. Each
/// implementation reads only its own backend's settings, with that backend's defaults and
/// precedence rules.

interface BuildBackendSimulator {
  /// Records the predicted wheel contents in the context, and returns the metadata that a build
  /// would write.
  DeclaredProjectMetadata simulate(BuildSimulationContext context);
}
