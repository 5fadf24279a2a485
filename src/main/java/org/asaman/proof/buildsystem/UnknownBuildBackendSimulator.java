package org.asaman.proof.buildsystem;

import org.asaman.proof.buildsystem.metadata.DeclaredProjectMetadata;

/// Predicts the wheel of an unrecognized build backend, using only the `[project]` table and
/// conventional package locations.

final class UnknownBuildBackendSimulator implements BuildBackendSimulator {
  static final String BACKEND_NAME = "unknown";

  @Override
  public DeclaredProjectMetadata simulate(BuildSimulationContext context) {
    context.buildScripts().addEntryScript("setup.py");
    DefaultLayoutPackageFinder.addDiscoveredPackages(context);
    return DeclaredProjectMetadata.fromPyproject(
        context.pyproject(), DeclaredProjectMetadata.UNKNOWN);
  }
}
