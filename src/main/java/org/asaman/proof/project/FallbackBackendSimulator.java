package org.asaman.proof.project;

/// A backend that has no model. Only `[project]` and the usual layout say what it does.
final class FallbackBackendSimulator implements BuildBackendSimulator {
  static final String BACKEND_NAME = "unknown";

  @Override
  public DeclaredProjectMetadata simulate(BuildSimulationContext context) {
    context.buildScripts().addEntryScript("setup.py");
    ConventionalPackageLayout.addDiscoveredPackages(context);
    return DeclaredProjectMetadata.fromPyproject(
        context.pyproject(), DeclaredProjectMetadata.UNKNOWN);
  }
}
