package org.asaman.proof.project;

/// A model of one build backend. It reads that backend's settings alone, with its defaults and its
/// precedence.
interface BuildBackendSimulator {
  /// Fills in the plan, and returns the metadata that a build would write.
  DeclaredProjectMetadata simulate(BuildSimulationContext context);
}
