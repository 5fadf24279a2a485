package org.asaman.proof.project;

/// A backend that has no model. Only `[project]` and the usual layout say what it does.
final class FallbackBackendSimulator implements BuildBackendSimulator {
  static final String NAME = "unknown";

  @Override
  public DeclaredProjectMetadata read(BuildSimulationContext build) {
    build.code().add("setup.py");
    ConventionalPackageLayout.install(build);
    return DeclaredProjectMetadata.of(build.pyproject(), DeclaredProjectMetadata.UNKNOWN);
  }
}
